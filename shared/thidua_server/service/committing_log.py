"""
The event log with a commit point: a batch is stored in the bucket first and appended to Redis afterwards.

Every entry in Redis is therefore already durable, and no reader needs to know about the bucket. After a
failover Redis can be behind the commit point but never differ from it, so adding the missing batches repairs
it. See decision 14 in docs/develop/decisions.md.
"""

import asyncio
import secrets
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from dataclasses import replace
from typing import Any, Final

import structlog
from redis.exceptions import RedisError
lazy from redis.asyncio import Redis

from thidua.errors import StopError
from thidua.log import AppendAnswer, Appended, AppendRequest, Behind, Fenced, GateClosed, Names
from thidua.log.names import parse_stream_id
from thidua_server.redis_log.redis_log import Script, parse_append_reply
from thidua_server.service.commit_point import Batch, CommitPoint, CommitPointError
from thidua_server.service.place_errors import PlaceUnavailableError
from thidua_server.service.replayed_append import describe_batch
from thidua_server.service.whole_log import Sealed, WholeLog, whole_log
lazy from thidua_server.service.settings import Settings

log = structlog.get_logger(__name__)

POLL_SECONDS: Final = 5.0
"""The interval at which an idle judge looks for batches that were committed through another Redis server."""
TURN_MS: Final = 3000
"""The time after which the turn of a judge that has died or stalled ends. append.lua relies on this limit."""
TURN_POLL_SECONDS: Final = 0.005
UPLOAD_ENTRIES: Final = 250
_SKIPPED_IDS: Final = range(100_000, 10_000_000)
"""A renumbering skips more ids than an inbox holds, and a random number of them, so that two servers do not choose the same."""
_TURN_SCRIPT: Final = Script("take_turn.lua")
_RENUMBER_SCRIPT: Final = Script("renumber_inbox.lua")


class CommittingLog(WholeLog):
    """
    A Redis log that commits each batch to *commit_point* before appending it.

    The attribute ``fault`` is the reason why nothing can be committed at present, or ``None``. The attribute
    ``numbering`` changes whenever the judge's inbox is renumbered, as it is after every failover.
    """

    def __init__(
        self, client: Redis, names: Names, sealed: Sealed | None, commit_point: CommitPoint
    ) -> None:
        super().__init__(client, names, sealed)
        self.commit_point = commit_point
        self.fault: str | None = "the commit point has not been compared with the log yet"
        self.numbering = 0
        self._identity = ""
        self._token = secrets.token_hex(8)
        self._has_turn = False
        self._is_committing = False
        self._next_poll = 0.0
        self._synchronising = asyncio.Lock()

    @asynccontextmanager
    async def turn(self, service: str, offset: str) -> AsyncIterator[Fenced | None]:
        """
        Wait until no other judge is deciding or committing, and keep the others waiting during the block.

        Provide :class:`Fenced` instead of waiting if another replica has consumed the inbox beyond *offset*.
        """
        keys, token = (self.names.offsets,), self._token
        while True:
            reply = await _TURN_SCRIPT(self.client, keys, (token, TURN_MS, service, offset))
            if reply != [b"reserved"]:
                break
            await asyncio.sleep(TURN_POLL_SECONDS)
        self._has_turn = reply == [b"ok"]
        try:
            yield None if self._has_turn else Fenced(reply[1].decode())
        finally:
            # A successful append has already ended the turn, and an unreachable Redis lets it expire.
            if self._has_turn:
                with suppress(RedisError, OSError):
                    await _TURN_SCRIPT(self.client, keys, (token, 0))

    async def append(self, request: AppendRequest) -> AppendAnswer:
        """Commit and append the entries of *request* if its preconditions are met. Nothing is appended while the bucket fails."""
        try:
            with self._recording_faults():
                answer = await self._commit_and_append(request)
        except PlaceUnavailableError, StopError:
            return GateClosed(self.fault or "")
        if isinstance(answer, Appended):
            self._has_turn = False
        if isinstance(answer, Fenced) and parse_stream_id(answer.have) < parse_stream_id(
            request.expected_offset
        ):
            return Fenced(await self.renumber_inbox(request.service, request.new_offset))
        return answer

    async def keep_up(self, service: str, offset: str, position: int) -> None:
        """
        Repair Redis if a failover has left it behind a judge or the commit point. Call this frequently.

        The judge of *service* has consumed its inbox up to *offset* and read the log up to *position*.
        """
        numbering = self.numbering
        await self.renumber_inbox(service, offset)
        if (
            numbering != self.numbering
            or time.monotonic() >= self._next_poll
            or await self.tail() < position
        ):
            await self.synchronise()

    async def renumber_inbox(self, service: str, offset: str) -> str:
        """Renumber a service's pending items if another Redis server may have used their ids, and return the inbox offset."""
        keys = (self.names.inbox(service), self.names.offsets)
        skipped = secrets.choice(_SKIPPED_IDS)
        base, new_offset = await _RENUMBER_SCRIPT(self.client, keys, (service, offset, skipped))
        self.numbering = int(base)
        return str(new_offset.decode())

    async def synchronise(self) -> None:
        """
        Make Redis and the commit point hold the same log, by copying what either lacks.

        Raise :class:`CommitPointError` if the bucket is unsuitable or holds other entries.
        """
        async with self._synchronising:
            run_id = (await self.gate()).run_id
            try:
                with self._recording_faults():
                    await self._synchronise()
                    is_whole = await self.was_compared() or await self._has_every_batch()
            except PlaceUnavailableError, StopError:
                await self._report({"failing": run_id})
                raise
            if self.fault is not None:
                log.info("commit_point_ready", position=await self.tail())
            self.fault = None
            await self._report({"failing": ""} | ({"compared": run_id} if is_whole else {}))

    async def _has_every_batch(self) -> bool:
        """Return whether Redis ends where the commit point does. If not, another judge is still filling it."""
        tail = await self.tail()
        last = await asyncio.to_thread(self.commit_point.last_batch_from, tail + 1)
        if last is None or last.last <= tail:
            return True
        self._next_poll = 0.0
        return False

    async def _synchronise(self) -> None:
        self._next_poll = time.monotonic() + POLL_SECONDS
        # A store that has failed may have lost data or become read-only, so it is checked as at the start.
        if self.fault is not None:
            await asyncio.to_thread(self.commit_point.probe)
        mark, tail = await self._mark_and_tail()
        if self.fault is not None or mark != f"{self._identity} {tail}":
            await self._compare_and_upload(mark, tail)
        else:
            await self._add_batches_after(tail)

    async def _report(self, fields: dict[str, str]) -> None:
        """Tell the other processes how the comparison ended. Redis syncs every write, so only a change is written."""
        mark, *stored = await self.client.hmget(self.names.offsets, ["committed", *fields])
        # Writing to the offsets of an empty log would prevent its initialisation.
        if mark and [(value or b"").decode() for value in stored] != [*fields.values()]:
            await self.client.hset(self.names.offsets, mapping=fields)

    async def _commit_and_append(self, request: AppendRequest) -> AppendAnswer:
        if not request.entries:
            # A Redis that is behind would tell a publisher that its recorded events are missing.
            is_final = any(not answer.hash.startswith("dry:") for answer in request.answers)
            if is_final and await self._add_batches_after(await self._synchronised_tail()):
                return Behind("", request.followed)
            reply = await self._run_append(request, "answer", token=self._token)
            return await self._handle_reply(request, reply)
        if self.fault is not None:
            await self.synchronise()
        # The preconditions need no entry's bytes.
        outline = replace(request, entries=[new._replace(raw=b"") for new in request.entries])
        reply = await self._run_append(outline, "check", self._identity)
        if reply[0] != b"free":
            return await self._handle_reply(request, reply)
        after = reply[1]
        batch = Batch(after + 1, tuple(new.raw for new in request.entries), request.clock)
        self._is_committing = True
        try:
            stored = await asyncio.to_thread(self.commit_point.commit, batch)
            if stored == batch:
                reply = await self._run_append(
                    request, "finish", self._identity, after, (), self._token
                )
        finally:
            self._is_committing = False
        if reply[0] == b"ok":
            self._next_poll = time.monotonic() + POLL_SECONDS
            return parse_append_reply(reply)
        # The judge reads these entries from the log, and finds that it has already decided any events among them.
        if await self._replay(stored):
            await self._add_batches_after(stored.last)
        return Behind("", stored.last)

    async def _handle_reply(self, request: AppendRequest, reply: list[Any]) -> AppendAnswer:
        match reply:
            case [b"unnumbered"]:
                return Fenced(await self.renumber_inbox(request.service, request.new_offset))
            case [b"unmarked"]:
                await self.synchronise()
                return GateClosed("Redis was compared with the commit point again")
            case [b"shrunk", _]:
                await self.synchronise()
                last = await asyncio.to_thread(self.commit_point.last_batch_from, request.followed)
                if last is not None and last.last >= request.followed:
                    return GateClosed("Redis was behind the commit point")
            case _:
                pass
        return parse_append_reply(reply)

    async def _synchronised_tail(self) -> int:
        """Return the log's last position, after comparing Redis with the commit point if that is due."""
        mark, tail = await self._mark_and_tail()
        if self.fault is None and mark == f"{self._identity} {tail}":
            return tail
        await self.synchronise()
        return await self.tail()

    async def _mark_and_tail(self) -> tuple[str, int]:
        """Return the commit point's mark in Redis and the log's last position, both from the same moment."""
        while True:
            mark, tail = await self.commit_mark(), await self.tail()
            if mark == await self.commit_mark():
                return mark, tail

    async def _compare_and_upload(self, mark: str, tail: int) -> None:
        commit_point = self.commit_point
        identity = await asyncio.to_thread(commit_point.identity)
        marked_identity, _, marked_position = mark.partition(" ")
        if mark and identity != marked_identity:
            raise CommitPointError(
                f"sổ đang chốt ở kho khác, không phải {commit_point.store.address}; muốn đổi kho: thidua commit-point disable",
                "the log is committed to another bucket; to move it, run thidua commit-point disable",
            )
        if not (identity or tail):
            return
        await asyncio.to_thread(commit_point.check_open)
        self._identity = (
            await asyncio.to_thread(commit_point.set_up) if identity is None else identity
        )
        if not tail:
            await self._add_batches_after(0)
            return
        batch = await asyncio.to_thread(commit_point.last_batch_from, tail) or Batch(1, ())
        await self._check_same_entries(batch, tail)
        while batch.last < tail:
            if mark and tail > int(marked_position):
                raise CommitPointError(
                    f"Redis có mục chưa chốt sau vị trí {marked_position}",
                    f"Redis has entries after position {marked_position} that were never committed",
                )
            page = await self.read(batch.last, min(UPLOAD_ENTRIES, tail - batch.last))
            if not page or (page[0].position, page[-1].position) != (
                batch.last + 1,
                batch.last + len(page),
            ):
                raise _differs(batch.last + 1)
            upload = Batch(batch.last + 1, tuple(entry.raw for entry in page))
            batch = await asyncio.to_thread(commit_point.commit, upload)
            await self._check_same_entries(batch, tail)
        # This marks Redis even if nothing follows its last entry.
        if mark == f"{self._identity} {batch.last}" or await self._replay(batch.after(tail)):
            await self._add_batches_after(batch.last)

    async def _check_same_entries(self, batch: Batch, tail: int) -> None:
        common = min(batch.last, tail) - batch.first + 1
        in_redis = await self.read(batch.first - 1, common) if common > 0 else []
        for entry, committed in zip(in_redis, batch.entries, strict=False):
            if entry.raw != committed:
                raise _differs(entry.position)

    async def _add_batches_after(self, position: int) -> bool:
        """Append to Redis the batches that follow *position*, the end of a batch. Return whether there are any."""
        batch = await asyncio.to_thread(self.commit_point.batch_at, position + 1)
        if batch is None:
            return False
        later = self.commit_point.batches(batch.last)
        while batch is not None and await self._replay(batch):
            batch = await asyncio.to_thread(next, later, None)
        # Closing waits for the reads in progress.
        await asyncio.to_thread(later.close)
        return True

    async def _replay(self, batch: Batch) -> bool:
        """Append a committed batch to Redis. Return ``False`` if another process has done so or is about to."""
        entries, chains, services, subject_arrivals = describe_batch(batch)
        clock = batch.clock
        is_sandbox = self.commit_point.origin.startswith("sandbox/")
        if is_sandbox:
            # A sandbox orders arrivals by subject, and takes their times from the publishers.
            known = await self.client.hgetall(self.names.clock)
            clock = {
                subject: max(rx_ms, int(known.get(subject.encode(), 0)))
                for subject, rx_ms in subject_arrivals.items()
            }
        if batch.first == 1 and not await self.meta():
            meta = {"origin": self.commit_point.origin, "sandbox": int(is_sandbox)}
            await self.client.hset(self.names.meta, mapping=meta)
        # While this judge is committing, a background check must leave the batch to it.
        token = "" if self._is_committing else self._token
        heads = {name: ("", head) for name, head in chains.items()}
        request = AppendRequest("", "", "", 0, chains=heads, entries=entries, clock=clock)
        reply = await self._run_append(
            request, "replay", self._identity, batch.first - 1, services, token
        )
        if reply[0] == b"ok" and entries:
            log.info("batch_recovered", first=batch.first, last=batch.last)
        return bool(reply[0] == b"ok")

    @contextmanager
    def _recording_faults(self) -> Iterator[None]:
        try:
            yield
        except (PlaceUnavailableError, StopError) as error:
            fault = str(error) if isinstance(error, CommitPointError) else f"commit point: {error}"
            if fault != self.fault:
                log.error("commit_point_failed", reason=fault, remedy=error.diagnostics())  # noqa: TRY400 - an expected fault needs no traceback
            self.fault = fault
            raise


def open_log(client: Redis, settings: Settings) -> WholeLog:
    """Return the log to append to: a :class:`CommittingLog` if *settings* name a commit point."""
    plain, commit_point = whole_log(client, settings), CommitPoint.from_settings(settings)
    if commit_point is None:
        return plain
    return CommittingLog(client, plain.names, plain.sealed, commit_point)


def _differs(position: int) -> CommitPointError:
    return CommitPointError(
        f"vị trí {position} trong Redis khác với kho", f"position {position} differs in Redis"
    )
