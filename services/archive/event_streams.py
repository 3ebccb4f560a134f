"""
The publisher that copies outgoing events to the bounded Redis stream of each subscriber.

Publishing resumes after the last entry in the stream itself, so a crash can neither skip nor repeat an event.
An entry's id is ``<epoch>-<position>``. The epoch is a counter that increases if the stream holds events that
the archive no longer has, such as after a restore. Several hosts may write to one stream: they give an event the
same id, and Redis accepts it once.
"""

import asyncio
import json
import time
from contextlib import suppress
from typing import Any, Final

import structlog
from redis.exceptions import ResponseError

from services.archive.event_source import Batch, EventSource, Head, position_of
from services.archive.subscribers import BUILT_IN_SUBSCRIBERS, subscribers_with_redis_user
from thidua.log.names import parse_stream_id
from thidua_server.redis_log.replication import ReplicatedRedis
from thidua_server.service.background import BackgroundTask
lazy from thidua.log import Names

log = structlog.get_logger(__name__)

BODY_FIELD: Final = b"__data__"
"""The field from which FastStream takes a message's body."""
_BATCH_SIZE: Final = 500
_POLL_SECONDS: Final = 0.05
_IDLE_SECONDS: Final = 1.0
"""The interval at which new or emptied streams are looked for while nothing is sealed."""
_BUSY_SECONDS: Final = 10.0
"""The same interval while entries keep being sealed."""


class StreamPublisher:
    """
    The task that keeps about *length* recent events in each subscriber's stream.

    It writes only to streams that exist: ``thidua access subscribe`` or the subscriber itself creates them.
    """

    def __init__(self, source: EventSource, client: Any, names: Names, length: int) -> None:
        self._source, self._client, self._names, self._length = source, client, names, length
        self._masked: dict[str, frozenset[tuple[str, int]]] = {}
        self._ends: dict[str, tuple[int, str]] = {}
        self._primary: object = None
        self._published = 0
        self._inspected_at: float | None = None
        self._refusal: ResponseError | None = None
        self.task = BackgroundTask("event-streams", self._copy_new_events, _POLL_SECONDS)

    async def _copy_new_events(self) -> None:
        # After a failure the streams are inspected again, because it is unknown where they end.
        inspected_at, self._inspected_at = self._inspected_at, None
        is_behind = self._source.archive.position != self._published
        interval = _BUSY_SECONDS if is_behind else _IDLE_SECONDS
        if inspected_at is None or time.monotonic() >= inspected_at + interval:
            self._published, inspected_at = await self.publish(), time.monotonic()
        elif is_behind:
            self._published = await self.continue_streams()
        if self._refusal is not None:
            raise self._refusal
        self._inspected_at = inspected_at

    async def continue_streams(self) -> int:
        """
        Append one batch to each stream that :meth:`publish` found, and return the position that all have reached.

        This skips the inspection of the streams, whose many round trips are slow in a busy process.
        """
        if self._current_primary() != self._primary:
            return await self.publish()
        if not self._ends:
            return self._source.archive.position
        for stream, (epoch, after) in list(self._ends.items()):
            await self._append_batch(stream, epoch, after)
        return min(position_of(cursor) for _, cursor in self._ends.values())

    async def publish(self) -> int:
        """Inspect every stream, bring it up to date, and return the position reached."""
        self._ends.clear()
        self._refusal = None
        if (primary := self._current_primary()) != self._primary:
            # A new primary may lack the latest deletions too.
            self._masked.clear()
            self._primary = primary
        streams = await self._existing_streams()
        if not streams or not self._source.archive.position:
            return self._source.archive.position
        head = await asyncio.to_thread(self._source.head)
        for stream in streams:
            try:
                await self._append_new_events(stream, head)
                if self._masked.get(stream, frozenset()) != head.withheld:
                    await self._delete_withheld_events(stream, head)
                    self._masked[stream] = head.withheld
            except ResponseError as error:
                # The stream was deleted meanwhile, or another replica was faster. The others must go on.
                self._ends.pop(stream, None)
                self._refusal = error
        return head.position

    def _current_primary(self) -> object:
        return self._client.primary if isinstance(self._client, ReplicatedRedis) else None

    async def _existing_streams(self) -> list[str]:
        subscribers = set(BUILT_IN_SUBSCRIBERS)
        # A hosted Redis may forbid the command, and then has no users of ours either.
        with suppress(ResponseError):
            subscribers.update(await subscribers_with_redis_user(self._client))
        streams = map(self._names.events, sorted(subscribers))
        return [stream for stream in streams if await self._client.exists(stream)]

    async def _append_new_events(self, stream: str, head: Head) -> None:
        epoch, position = await self._read_stream_resume_position(stream)
        after = str(max(position, head.position - self._length))
        self._ends[stream] = epoch, after
        more = position < head.position
        while more:
            batch = await self._append_batch(stream, epoch, after)
            after, more = batch.cursor, batch.more and position_of(batch.cursor) < head.position

    async def _append_batch(self, stream: str, epoch: int, after: str) -> Batch:
        batch = await asyncio.to_thread(self._source.read, after, limit=_BATCH_SIZE)
        if batch.events:
            # All or nothing: an event that a full Redis refuses cannot be added once a later one is there.
            async with self._client.pipeline(transaction=True) as pipe:
                for event in batch.events:
                    entry_id = f"{epoch}-{event.position}"
                    pipe.xadd(stream, {BODY_FIELD: event.json}, entry_id, nomkstream=True)
                pipe.xtrim(stream, self._length, approximate=False)
                for reply in await pipe.execute(raise_on_error=False):
                    if isinstance(reply, Exception) and not self._was_written_by_peer(reply):
                        raise reply
        self._ends[stream] = epoch, batch.cursor
        return batch

    def _was_written_by_peer(self, error: Exception) -> bool:
        return "equal or smaller" in str(error) and self._source.archive.has_peers

    async def _read_stream_resume_position(self, stream: str) -> tuple[int, int]:
        """
        Return a subscriber stream's epoch (the first part of its entry ids) and the last log position written to it.

        If the stream holds events that the archive no longer has, it is emptied and gets a new epoch.
        """
        info = await self._client.xinfo_stream(stream)
        epoch, position = parse_stream_id(info["last-generated-id"].decode())
        if info["length"]:
            archive = self._source.archive
            if position > (sealed := archive.position) and archive.has_peers:
                return epoch, sealed
            cursor = json.loads(info["last-entry"][1][BODY_FIELD])["cursor"]
            if await asyncio.to_thread(self._source.contains, cursor):
                return epoch, position
            log.warning("event_stream_history_lost", stream=stream, position=position)
            await self._client.xtrim(stream, 0, approximate=False)
        return epoch + 1, 0

    async def _delete_withheld_events(self, stream: str, head: Head) -> None:
        """
        Delete from a stream the events whose text an authority ordered hidden after they were written.

        Subscribers can still get those events, with the text hidden, from the HTTP feed.
        """
        if not head.withheld:
            return
        first = "-"
        while entries := await self._client.xrange(stream, first, count=_BATCH_SIZE):
            written = {
                parse_stream_id(name.decode())[1]: (name, fields) for name, fields in entries
            }
            after = str(min(written) - 1)
            batch = await asyncio.to_thread(self._source.read, after, limit=_BATCH_SIZE)
            outdated = [
                written[event.position][0]
                for event in batch.events
                if event.position in written
                and _contains_newly_withheld_text(
                    written[event.position][1][BODY_FIELD], event.json
                )
            ]
            if outdated:
                await self._client.xdel(stream, *outdated)
            if not batch.more or not batch.events:
                return
            first = f"{parse_stream_id(entries[0][0].decode())[0]}-{batch.events[-1].position + 1}"


def _contains_newly_withheld_text(written: bytes, current: bytes) -> bool:
    old, new = json.loads(written), json.loads(current)
    texts = ("data", "correction", "document")
    return bool(new.get("withheld")) and any(old.get(name) != new.get(name) for name in texts)
