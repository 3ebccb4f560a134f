"""Ingestion from publishers' Redis streams: an event added to ``in:<publisher>`` is handled like an HTTP request."""

import asyncio
import json
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field
from typing import Any, Final

import structlog
lazy from faststream.redis import RedisBroker
lazy from redis.asyncio import Redis

from services.door.admission import (
    AuthenticatedEvent,
    NotAdmittedError,
    authenticate_event,
    parse_token,
)
from services.door.responses import problem_details
from services.door.stream_entries import read_stream_event
from services.door.traces import ArrivingEvents, open_admission_spans
from thidua.errors import RetryError
from thidua.log import Drain, Names, Receipt, UnloggedAnswer
from thidua.log.names import parse_stream_id
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.service.stream_reader import Follower
lazy from services.door.door import Door
lazy from thidua_server.service.in_order import RawEntry

log = structlog.get_logger(__name__)

MAX_BATCH: Final = 32
"""The maximum number of entries read from one stream at a time, so that other requests are served in between."""
MAX_STREAM_BYTES: Final = 16 * 1024 * 1024
"""The maximum memory for one stream's unread entries. A larger stream is emptied, because all publishers share Redis."""
MAX_INBOX_BACKLOG: Final = 1000
"""The inbox length above which publisher streams are paused, so that HTTP requests do not queue behind them."""
MAX_RECEIPTS: Final = 1000
"""The number of receipts kept for each publisher."""
RETRY_SECONDS: Final = 2


class StreamPausedError(RetryError):
    """Events cannot be stored at the moment, so they remain in the publisher's stream."""

    def __init__(self, publisher: str, why: str) -> None:
        super().__init__(f"the stream of {publisher} waits: {why}")


@dataclass(slots=True)
class _StreamEntryBatch:
    """One batch of stream entries: events to admit with their traces, errors for invalid ones, and receipts to resend."""

    events: list[tuple[AuthenticatedEvent, int]] = field(default_factory=list)
    traces: list[str] = field(default_factory=list)
    answers: list[UnloggedAnswer] = field(default_factory=list)
    receipts: list[tuple[Receipt, int]] = field(default_factory=list)


class PublisherStreams:
    """
    The readers of the Redis streams through which some units publish events directly, without HTTP.

    A unit's reader starts when the log grants it access and stops when the log revokes it. Each unit has its
    own stream and its own receipts, so a failure in one stream affects no other publisher.
    """

    def __init__(self, broker: RedisBroker, client: Redis, names: Names, door: Door) -> None:
        self._broker = broker
        self._client: Any = client
        self._names = names
        self._door = door
        self._offsets: dict[str, str] = {}
        self.followers: dict[str, Follower] = {}

    async def refresh(self, *, start: bool) -> None:
        """Start readers for units that were granted access, stop those of revoked units, and enforce stream size limits."""
        granted = self._door.registries.publishers_with_redis_access()
        for publisher in sorted(self.followers.keys() - granted):
            follower = self.followers[publisher]
            if follower.subscriber.running:
                await follower.subscriber.stop()
                log.info("publisher_left", publisher=publisher)
        for publisher in sorted(granted):
            await self._follow_stream(publisher, start=start)
            await self._enforce_size_limit(publisher)

    def stream_errors(self) -> list[str]:
        """Return the publisher code and the reason for each stream that is not being read."""
        errors = {
            code: follower.halted or follower.failing
            for code, follower in sorted(self.followers.items())
        }
        return [f"{code}: {error}" for code, error in errors.items() if error]

    async def _follow_stream(self, publisher: str, *, start: bool) -> None:
        known = self._offsets.get(publisher, "0-0")
        offset = await self._door.log.drained(publisher)
        follower = self.followers.get(publisher) or self._create_follower(publisher)
        # The offset goes back if the stream was recreated or Redis failed over. A read that is waiting at
        # the old offset would skip the entries in between.
        if follower.subscriber.running and parse_stream_id(offset) < parse_stream_id(known):
            await follower.subscriber.stop()
        if not follower.subscriber.running:
            self._offsets[publisher] = offset
            self.followers[publisher] = follower
            follower.rewind()
        if start and not follower.subscriber.running:
            await follower.subscriber.start()
            log.info("publisher_followed", publisher=publisher)

    def _create_follower(self, publisher: str) -> Follower:
        async def handle_entries(entries: list[RawEntry]) -> None:
            await self._ingest_entries(publisher, entries)

        def current_offset() -> str:
            return self._offsets[publisher]

        stream = self._names.incoming(publisher)
        return Follower(self._broker, stream, handle_entries, current_offset, most=MAX_BATCH)

    async def _ingest_entries(self, publisher: str, entries: list[RawEntry]) -> None:
        after = self._offsets[publisher]
        fresh = [entry for entry in entries if parse_stream_id(entry[0]) > parse_stream_id(after)]
        # Access may have been revoked since these entries were read.
        if not fresh or publisher not in self._door.registries.publishers_with_redis_access():
            return
        batch = await self._classify_entries(publisher, [fields for _, fields in fresh])
        for service in {event.service for event, _ in batch.events}:
            if await self._door.log.pending(service) > MAX_INBOX_BACKLOG:
                raise StreamPausedError(publisher, f"the inbox of {service} is full")
        drain = Drain(publisher, after, fresh[-1][0], batch.answers, batch.receipts)
        try:
            with self._trace_batch(batch) as events:
                errors = await self._door.store_in_inboxes(events, drain)
        except NotAdmittedError as error:
            raise StreamPausedError(publisher, error.code) from None
        offset = await self._door.log.drained(publisher)
        self._offsets[publisher] = offset
        # Another replica may have taken only the first of these entries.
        if offset != fresh[-1][0]:
            self.followers[publisher].rewind()
        await self._publish_responses(
            [
                _rejection_response(publisher, rejection)
                for rejection in errors or ()
                if rejection is not None
            ]
        )
        if len(entries) == MAX_BATCH:
            await self._enforce_size_limit(publisher)

    def _trace_batch(self, batch: _StreamEntryBatch) -> AbstractContextManager[ArrivingEvents]:
        tracing = self._door.tracing
        if tracing is None:
            return nullcontext(batch.events)
        return open_admission_spans(tracing, batch.events, batch.traces)

    async def _classify_entries(
        self, publisher: str, entries: Sequence[Mapping[bytes, bytes]]
    ) -> _StreamEntryBatch:
        """Sort stream entries into events to admit, errors to report and receipts to resend."""
        batch = _StreamEntryBatch()
        may_catch_up = True
        for fields in entries:
            token = b""
            # Let HTTP requests run between two entries.
            await asyncio.sleep(0)
            try:
                token, traceparent = read_stream_event(fields)
                jws = parse_token(token)
                if may_catch_up and self._door.registries.find_event_signing_key(jws.kid) is None:
                    # Catch up once per batch at most, so that a stream full of unknown keys cannot cause a
                    # lookup for each.
                    may_catch_up = False
                    await self._door.log_reader.catch_up()
                key = self._door.registries.find_event_signing_key(jws.kid)
                event = authenticate_event(jws, token, key, self._door.origin)
                _check_stream_owner(publisher, event, "" if key is None else key.owner)
                owner = Phrase.UNIT_SOURCE(publisher)
                if ended := self._door.dissolved_unit_error(
                    event, owner, self._door.cached_key_directory()
                ):
                    raise ended
                rx_ms = self._door.sandbox_arrival_time(event)
            except NotAdmittedError as error:
                self._door.metrics.count_rejected(error.code)
                self._door.lines.rejected(token, error)
                batch.answers.append(_rejection_response(publisher, error))
                continue
            entry = (await self._door.log_reader.find_logged_events([event])).get(event.hash)
            if entry is None:
                batch.events.append((event, rx_ms))
                batch.traces.append(traceparent.decode("ascii", "replace"))
            else:
                code = None if entry.refused is None else str(entry.refused["code"])
                outcome = "recorded" if code is None else "refused"
                receipt = Receipt(publisher, event.hash, outcome, code)
                batch.receipts.append((receipt, entry.position))
        return batch

    async def _enforce_size_limit(self, publisher: str) -> None:
        """Empty a stream that exceeds its memory limit, and notify the publisher that those events were dropped."""
        stream = self._names.incoming(publisher)
        used_bytes = await self._client.memory_usage(stream, samples=8)
        if (used_bytes or 0) > MAX_STREAM_BYTES:
            dropped = await self._client.xtrim(stream, maxlen=0, approximate=False)
            log.warning("publisher_cut", publisher=publisher, entries=dropped, held=used_bytes)
            facts: dict[str, object] = {"seconds": RETRY_SECONDS}
            await self._publish_responses(
                [_rejection_response(publisher, NotAdmittedError(Code.BUSY, facts))]
            )

    async def _publish_responses(self, answers: Sequence[UnloggedAnswer]) -> None:
        for answer in answers:
            fields: dict[Any, Any] = {"hash": answer.hash, "answer": answer.answer}
            stream = self._names.receipts(answer.publisher)
            await self._client.xadd(stream, fields, maxlen=MAX_RECEIPTS, approximate=True)


def _check_stream_owner(publisher: str, event: AuthenticatedEvent, owner: str) -> None:
    """Raise :class:`NotAdmittedError` unless the owner of the stream signed the event."""
    expected = Phrase.UNIT_SOURCE(publisher)
    if owner != expected:
        facts: dict[str, object] = {"kid": event.kid, "given": owner, "expected": expected}
        raise NotAdmittedError(Code.SOURCE_WRONG, facts, event=event.hash)


def _rejection_response(publisher: str, error: NotAdmittedError) -> UnloggedAnswer:
    document = problem_details(error)
    return UnloggedAnswer(publisher, error.event or "", json.dumps(document, ensure_ascii=False))
