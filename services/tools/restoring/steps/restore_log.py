"""
Restoring a lost log into Redis from its fully verified archive, without overwriting other data.

As after any restart, writes stay blocked until the archive service has compared the log with the archive. The
last entry is written in the transaction that completes the derived Redis state, so a concurrent reader sees
either a log that is too short or a complete one.
"""

from dataclasses import dataclass
from itertools import islice
from typing import Any, Final

from pydantic import TypeAdapter, ValidationError

from services.backups.verified_log import LogToRestore, NotRestoredError
from thidua.contracts import SERVICES
from thidua.contracts.base import Reason
from thidua.language import concat
from thidua.log import EntryError
lazy from thidua_server.redis_log.redis_log import RedisLog

PAGE: Final = 1000
CLIENT_NAME_PREFIX: Final = "thidua-"
"""The prefix of the Redis client names of the services."""


def validate_reason(reason: str) -> str:
    """Return the operator's *reason* for the restore, stripped of whitespace. Raise :class:`NotRestoredError` if invalid."""
    try:
        return TypeAdapter(Reason).validate_python(reason.strip())
    except ValidationError:
        raise NotRestoredError(
            "--reason: cần từ 5 đến 2000 ký tự", "--reason: 5 to 2000 characters are needed"
        ) from None


@dataclass(frozen=True, slots=True)
class RedisContents:
    """The range of log positions that is still in Redis, and the number of events that await a decision."""

    begins: int = 0
    ends: int = 0
    unjudged: int = 0


async def inspect_redis(log: RedisLog, restoration: LogToRestore) -> RedisContents:
    """Return the part of the log that Redis contains; raise :class:`NotRestoredError` unless it matches the archive."""
    meta = await log.meta()
    if meta and meta.get("origin") != restoration.origin:
        origin = meta.get("origin")
        raise NotRestoredError(f"Redis giữ sổ khác: {origin}", f"Redis holds another log: {origin}")
    found = await _compare_with_archive(log, restoration)
    if found.ends >= restoration.archived_entry_count:
        return found
    if await log.has_commit_point():
        raise NotRestoredError(
            "sổ có điểm chốt: hãy đặt THIDUA_COMMIT_POINT_URL, hoặc chạy thidua commit-point disable nếu kho đã mất",
            "the log has a commit point: set THIDUA_COMMIT_POINT_URL, or run thidua commit-point disable if the bucket is lost",
        )
    if names := await running_services(log):
        # Running services would keep state from entries that were never sealed and are now lost.
        raise NotRestoredError(f"hãy dừng các tiến trình: {names}", f"stop these first: {names}")
    if (await log.gate()).is_open:
        raise NotRestoredError("sổ đang mở để ghi", "the log is open for writing")
    if beyond := restoration.kept.describe_mismatch_with_log(
        await log.heads(), await log.chains()
    ) or await _describe_mismatching_id(log, restoration):
        raise NotRestoredError(
            f"Redis biết nhiều hơn kho lưu ({beyond})",
            f"Redis keeps what the archive does not account for ({beyond})",
        )
    unjudged = [await log.client.xlen(log.names.inbox(service)) for service in SERVICES]
    return RedisContents(found.begins, found.ends, sum(unjudged))


async def running_services(log: RedisLog) -> str:
    """Return the names of the services that are connected to Redis, separated by commas."""
    names = {connection["name"] for connection in await log.client.client_list()}
    return ", ".join(sorted(name for name in names if name.startswith(CLIENT_NAME_PREFIX)))


async def _compare_with_archive(log: RedisLog, restoration: LogToRestore) -> RedisContents:
    try:
        first = await log.read(0, 1)
        if not first:
            return RedisContents()
        begins = first[0].position
        sealed = restoration.files.entries(begins - 1)
        after = begins - 1
        while page := await log.read(after, PAGE):
            kept = list(islice(sealed, len(page)))
            for (position, raw), entry in zip(kept, page, strict=False):
                if (entry.position, entry.raw) != (position, raw):
                    raise NotRestoredError(
                        f"vị trí {position} trong Redis khác kho lưu",
                        f"position {position} in Redis is not what was sealed",
                    )
            after = page[-1].position
            if len(kept) < len(page):
                return RedisContents(begins, await log.tail())
    except EntryError as error:
        raise NotRestoredError(
            concat("Redis giữ thứ khác: ", error), concat("Redis holds something else: ", error)
        ) from None
    return RedisContents(begins, after)


async def _describe_mismatching_id(log: RedisLog, restoration: LogToRestore) -> str | None:
    """Describe the first event id in Redis that the restored log does not have at the same position."""
    async for name in log.client.scan_iter(match=log.names.ids("*"), count=PAGE):
        shard = name.decode().rpartition(":")[2]
        known = restoration.kept.history.ids(shard)
        for rest, position in (await log.client.hgetall(name)).items():
            if known.get(rest.decode()) != int(position):
                return f"ids {shard}{rest.decode()}: {int(position)}"
    return None


async def _redis_index_keys(log: RedisLog) -> list[bytes]:
    """Return the Redis keys under which the door and the services index the positions of log entries."""
    keys: list[bytes] = []
    names = log.names
    service_patterns = names.under("*"), names.links("*"), names.closed("*")
    for pattern in (names.places("*"), names.entries("*"), *service_patterns):
        keys += [name async for name in log.client.scan_iter(match=pattern, count=PAGE)]
    return keys


async def restore(
    log: RedisLog, restoration: LogToRestore, found: RedisContents, now_ms: int
) -> int:
    """Write the entries that Redis lacks and return their number."""
    names, client = log.names, log.client
    missing = restoration.entries(found.ends)
    written, last = found.ends, restoration.archived_entry_count - 1
    while written < last:
        page = list(islice(missing, min(PAGE, last - written)))
        async with client.pipeline(transaction=True) as pipe:
            for position, raw in page:
                pipe.xadd(names.log, {"e": raw}, id=f"{position}-0")
            await pipe.execute()
        written = page[-1][0]
    offsets = await client.hgetall(names.offsets)
    index_keys = [names.placed, names.indexed, *await _redis_index_keys(log)]
    async with client.pipeline(transaction=True) as pipe:
        for position, raw in missing:
            pipe.xadd(names.log, {"e": raw}, id=f"{position}-0")
        await _write_redis_bookkeeping(pipe, log, restoration)
        await _write_ids_and_receipts(pipe, log, restoration)
        # The last positions may have contained other entries, so delete the indexes to have them rebuilt.
        pipe.delete(*index_keys)
        for service in SERVICES:
            # Start above every id the inbox has used, to fence off any process that was running before the
            # loss.
            past = int(offsets.get(f"last:{service}".encode(), 0)) + 1
            start = max(now_ms, past)
            pipe.hset(names.offsets, f"last:{service}", str(start))
            pipe.hset(names.offsets, f"inbox:{service}", f"{start}-0")
            pipe.delete(names.inbox(service))
        await pipe.execute()
    return restoration.kept.position - found.ends


async def _write_redis_bookkeeping(pipe: Any, log: RedisLog, restoration: LogToRestore) -> None:
    names, kept = log.names, restoration.kept
    sandbox = str(int(kept.sandbox))
    pipe.hset(names.meta, mapping={"origin": restoration.origin, "sandbox": sandbox})
    if restoration.unannounced is not None:
        pipe.hset(names.meta, mapping=restoration.unannounced.marker())
    pipe.hset(names.heads, mapping=kept.heads)
    pipe.hset(names.chains, mapping=kept.chains)
    seen = {
        name.decode(): int(time_ms)
        for name, time_ms in (await log.client.hgetall(names.clock)).items()
    }
    clock = {name: max(time_ms, seen.get(name, 0)) for name, time_ms in kept.clock.items()}
    pipe.hset(names.clock, mapping=clock)


async def _write_ids_and_receipts(final: Any, log: RedisLog, restoration: LogToRestore) -> None:
    """
    Write a restored log's event ids and receipts to Redis.

    Those of archived entries are written at once, because one transaction could not hold them for a long log.
    Those of the entries that the restore adds go into the *final* transaction, because a repeated restore
    adds different ones.
    """
    names, history = log.names, restoration.kept.history
    archived_count = restoration.archived_entry_count
    for shard in history.shards():
        ids = history.ids(shard)
        added = {rest: position for rest, position in ids.items() if position > archived_count}
        archived: dict[Any, int] = {rest: ids[rest] for rest in ids if rest not in added}
        if archived:
            await log.client.hset(names.ids(shard), mapping=archived)
        if added:
            final.hset(names.ids(shard), mapping=added)
    for publisher, receipts in history.latest_receipts():
        stream = names.receipts(publisher)
        if await log.client.exists(stream):
            continue
        async with log.client.pipeline(transaction=True) as early:
            for receipt in receipts:
                pipe = final if receipt.position > archived_count else early
                pipe.xadd(stream, dict(receipt._asdict()))
            await early.execute()
