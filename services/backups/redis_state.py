"""An atomic snapshot of the Redis data that the archive does not contain."""

from collections.abc import Iterable
from typing import Annotated, Any, Final

from pydantic import BaseModel, ConfigDict, Field, ValidationError

from services.backups.manifest import InvalidBackupError
from thidua.contracts import SERVICES
from thidua.errors import LogCorruptError
from thidua.log.names import parse_stream_id
from thidua_server.redis_log.stray_entries import is_stray
lazy from thidua_server.redis_log.redis_log import RedisLog

FILE: Final = "redis.json"
Id = Annotated[str, Field(pattern=r"^[0-9]{1,20}-[0-9]{1,20}$")]
Service = Annotated[str, Field(pattern=rf"^({'|'.join(SERVICES)})$")]


class _SnapshotModel(BaseModel):
    model_config = ConfigDict(
        frozen=True, extra="forbid", ser_json_bytes="base64", val_json_bytes="base64"
    )


class PendingEvent(_SnapshotModel):
    """A pending event in an inbox, with its arrival time in milliseconds."""

    rx_ms: Annotated[int, Field(ge=0)]
    jws: bytes


class StreamEntry(_SnapshotModel):
    """An entry of a Redis stream."""

    id: Id
    fields: dict[str, bytes]


class RedisSnapshot(_SnapshotModel):
    """
    A snapshot of the Redis data that is not in the archive.

    ``entries`` follow the archive's last entry. ``incoming`` and ``receipts`` are keyed by publisher.
    """

    entries: list[bytes]
    waiting: dict[Service, list[PendingEvent]]
    incoming: dict[str, list[StreamEntry]]
    receipts: dict[str, list[StreamEntry]]
    answers: list[StreamEntry]
    said: dict[Annotated[int, Field(ge=1)], bytes]
    clock: dict[str, Annotated[int, Field(ge=0)]]

    @property
    def pending_event_count(self) -> int:
        """The number of events that are waiting to be accepted or refused."""
        return sum(map(len, self.waiting.values()))


def parse_snapshot(raw: bytes) -> RedisSnapshot:
    """Parse a stored Redis snapshot; raise :class:`InvalidBackupError` if it is invalid."""
    try:
        return RedisSnapshot.model_validate_json(raw)
    except ValidationError as error:
        first = error.errors(include_url=False, include_input=False, include_context=False)[0]
        place = ".".join(str(part) for part in first["loc"])
        raise InvalidBackupError(
            f"{FILE} {place}".rstrip(), "a Redis snapshot", first["msg"]
        ) from None


async def take_snapshot(log: RedisLog, sealed: int) -> RedisSnapshot:
    """
    Take an atomic snapshot of the Redis data, without the log entries that are already archived.

    The argument *sealed* is the number of archived entries.
    """
    names, client = log.names, log.client
    publishers = [
        await _redis_key_suffixes(log, names.incoming("")),
        await _redis_key_suffixes(log, names.receipts("")),
    ]
    async with client.pipeline(transaction=True) as pipe:
        pipe.xrange(names.log, min=f"{sealed + 1}-0")
        for service in SERVICES:
            pipe.xrange(names.inbox(service))
        for publisher in publishers[0]:
            pipe.xrange(names.incoming(publisher))
        for publisher in publishers[1]:
            pipe.xrange(names.receipts(publisher))
        pipe.xrange(names.answers)
        pipe.hgetall(names.said)
        pipe.hgetall(names.clock)
        pipe.hgetall(names.offsets)
        replies = iter(await pipe.execute())
    entries = _contiguous_entries(next(replies), sealed)
    inboxes = {service: next(replies) for service in SERVICES}
    incoming = {publisher: next(replies) for publisher in publishers[0]}
    receipts = {publisher: _stream_entries(next(replies)) for publisher in publishers[1]}
    answers, said, clock, offsets = (
        _stream_entries(next(replies)),
        next(replies),
        next(replies),
        next(replies),
    )
    return RedisSnapshot(
        entries=entries,
        waiting={
            service: _pending_events(service, page, offsets) for service, page in inboxes.items()
        },
        incoming={
            publisher: _stream_entries(
                _entries_after(page, offsets.get(f"in:{publisher}".encode()))
            )
            for publisher, page in incoming.items()
        },
        receipts=receipts,
        answers=answers,
        said={int(key_or_time): raw for key_or_time, raw in said.items()},
        clock={name.decode(): int(key_or_time) for name, key_or_time in clock.items()},
    )


def _pending_events(service: str, inbox: Any, offsets: dict[bytes, bytes]) -> list[PendingEvent]:
    counter = int(offsets.get(f"last:{service}".encode(), 0))
    return [
        PendingEvent(rx_ms=int(fields[b"rx"]), jws=fields[b"jws"])
        for name, fields in _entries_after(inbox, offsets.get(f"inbox:{service}".encode()))
        # Wake-ups recur on their own, no client will be waiting for a dry run, and a restore must not admit a stray entry.
        if b"jws" in fields and not is_stray(name.decode(), fields, counter)
    ]


async def _redis_key_suffixes(log: RedisLog, prefix: str) -> list[str]:
    """Return the sorted suffixes of all Redis keys that start with *prefix*."""
    keys = [name.decode() async for name in log.client.scan_iter(match=f"{prefix}*", count=1000)]
    return sorted({name.removeprefix(prefix) for name in keys})


def _contiguous_entries(page: list[Any], sealed: int) -> list[bytes]:
    for position, (name, fields) in enumerate(page, sealed + 1):
        if name != f"{position}-0".encode() or b"e" not in fields:
            raise LogCorruptError(position, "the next entry", name.decode())
    return [fields[b"e"] for _, fields in page]


def _entries_after(page: list[Any], offset: bytes | None) -> list[Any]:
    done = parse_stream_id((offset or b"0-0").decode())
    return [(name, fields) for name, fields in page if parse_stream_id(name.decode()) > done]


def _stream_entries(page: Iterable[Any]) -> list[StreamEntry]:
    return [
        StreamEntry(
            id=name.decode(),
            fields={key.decode(errors="replace"): value for key, value in fields.items()},
        )
        for name, fields in page
    ]
