"""The door's log reader: follows the log, indexes event positions, and looks up the outcome of events."""

import asyncio
import json
from collections.abc import Iterable, Sequence
from http import HTTPStatus
from typing import Any, Final

from services.door.admission import AuthenticatedEvent, NotAdmittedError
from services.door.event_index import EventIndex, IndexedEvent
from services.door.outcomes import UnloggedResponse
from services.door.recent_events import LATEST, RecentEventCache
from services.door.responses import (
    Answer,
    build_receipt,
    busy_error,
    error_response,
    logged_event_response,
    pending_response,
)
from thidua.client.holds import COMMIT_POINT
from thidua.client.receipt_files import sign_arrivals
from thidua.client.receipts import DOOR, ReceiptClaims, hash_in, sign_receipt
from thidua.clock import format_ms
from thidua.contracts import SERVICES
from thidua.deciding.log_index import service_source
from thidua.log import Entry, read_entry
from thidua.refusals import Code
from thidua.signing import SigningKey, parse_jws
from thidua_server.redis_log.replication import ReplicatedRedis
from thidua_server.service.indexing import entries_under, standing
lazy from thidua_server.redis_log.entry_index import EntryIndex
lazy from thidua_server.redis_log.redis_log import RedisLog
lazy from thidua_server.service.in_order import RawEntry

PAGE: Final = 1000
FOLLOWERS: Final = (*SERVICES, "projector", "archive")

_SEARCH_PAGE: Final = 200
_SIGNING_ATTRIBUTES: Final = frozenset({"time", "seq", "prev", "seen", "traceparent", "tracestate"})


class LogReader:
    """
    A reader that follows the log for one door replica and answers queries about events and receipts.

    *key* signs receipts, but only if it is registered in the log.
    If the log *has_commit_point* or replicas, Redis can fall behind and be refilled while the door runs.
    """

    def __init__(
        self,
        event_log: RedisLog,
        *,
        origin: str,
        sandbox: bool,
        key: SigningKey | None = None,
        has_commit_point: bool = False,
    ) -> None:
        self.log = event_log
        self.origin = origin
        self.sandbox = sandbox
        self.recent = RecentEventCache()
        self.registries = self.recent.registries
        self.outcomes = self.recent.outcomes
        self.places = EventIndex(event_log.client, event_log.names)
        self.answered_to = "0-0"
        self._key = key
        self._kid: str | None = None
        self._lock = asyncio.Lock()
        self._can_fall_behind = has_commit_point or isinstance(event_log.client, ReplicatedRedis)
        self._is_commit_failing = False
        self._run_id: str | None = None

    async def load_initial_state(self, index: EntryIndex) -> None:
        """
        Load the door's initial state through the Redis index, so that the whole log need not be replayed.

        The state consists of the authorities' registries, the number of events signed with each key, and the
        latest entries.
        """
        indexed = await standing(self.log, index)
        if indexed is None or not indexed.position:
            # Only a deciding service may build the index, which it does at its first start. Until then, read
            # the whole log.
            return
        position, clock_ms, heads, chains = indexed
        async with self._lock:
            latest: list[Entry] = []
            after = max(0, position - LATEST)
            while (
                page := await self.log.read(after, min(PAGE, position - after))
                if after < position
                else []
            ):
                latest += page
                after = page[-1].position
            registries = [subject for subject in heads if "/" not in subject]
            async for entry in entries_under(self.log, index, registries, position, heads=heads):
                self.recent.apply_registry_entry(entry)
            clock_ms = clock_ms if self.sandbox else latest[-1].rx_ms
            self.recent.initialise_from_entries(latest, clock_ms, chains)
            await self._index_entries(position, [])

    async def catch_up(self) -> None:
        """Read and apply all new entries up to the end of the log."""
        async with self._lock:
            while page := await self.log.read(self.recent.position, PAGE):
                await self._apply_entries(page)

    async def repair_pending_and_index(self) -> None:
        """
        Repair what Redis may lack after a failover or a refused write: pending events and the end of the index.

        Call this periodically.
        """
        position = self.recent.position
        if self._can_fall_behind:
            previous, self._run_id = self._run_id, (await self.log.gate()).run_id
            if previous not in (None, self._run_id):
                self.outcomes.forget_pending()
            await self.places.stored_position()
            self._is_commit_failing = await self.log.is_commit_failing()
        if self.places.last_known_position < position:
            async with self._lock:
                await self._index_entries(self.recent.position, [])

    async def require_complete_log(self) -> None:
        """
        Raise :class:`NotAdmittedError` (``BUSY``) while a new Redis server may still lack recorded events.

        Call this before reporting that the log lacks something, which a client would take for a loss.
        """
        if self._can_fall_behind:
            position = self.recent.position
            if await self.log.tail() < position or not (await self.log.gate()).is_open:
                raise busy_error()

    async def on_log_entries(self, entries: list[RawEntry]) -> None:
        """Apply the new entries delivered by the log stream."""
        async with self._lock:
            fresh: list[Entry] = []
            for stream_id, fields in entries:
                position = int(stream_id.partition("-")[0])
                if position == self.recent.position + 1 + len(fresh):
                    fresh.append(read_entry(position, fields[b"e"]))
            if fresh:
                await self._apply_entries(fresh)

    async def _apply_entries(self, entries: Sequence[Entry]) -> None:
        """Apply the next entries and add their positions to the index."""
        await self._index_entries(
            entries[0].position - 1, [self.recent.apply_entry(entry) for entry in entries]
        )

    async def _index_entries(self, after: int, events: Sequence[IndexedEvent]) -> None:
        """Index the entries after position *after*, and any earlier entries that are missing from the index."""
        while (indexed := await self.places.add(after, events)) < self.recent.position:
            missing = await self.log.read(indexed, min(PAGE, self.recent.position - indexed))
            if not missing:
                return
            after, events = indexed, [self.recent.hash_and_publisher(entry) for entry in missing]

    async def on_service_responses(self, entries: list[RawEntry]) -> None:
        """Remember the services' responses to events that have no log entry: dry runs and events rejected without logging."""
        for _, fields in entries:
            answer = json.loads(fields[b"answer"])
            unlogged = UnloggedResponse(answer["code"], answer["facts"], answer.get("trial"))
            self.outcomes.store_response(fields[b"hash"].decode(), unlogged)
        self.answered_to = entries[-1][0]

    async def find_logged_events(self, events: Iterable[AuthenticatedEvent]) -> dict[str, Entry]:
        """
        Return the log entries of those *events* that are already in the log, keyed by hash.

        Events whose sequence numbers show that they are new are not looked up.
        """
        may_be_logged = self.recent.might_already_be_in_log
        old = [event.hash for event in events if may_be_logged(event.service, event.kid, event.seq)]
        return await self.entries_by_hash(old) if old else {}

    async def entries_by_hash(self, hashes: Iterable[str]) -> dict[str, Entry]:
        """Return the log entries of the given event hashes, omitting events that are not in the log."""
        positions = await self.find_positions(hashes)
        entries = await self.log.read_at(sorted(positions.values()))
        return {
            event_hash: entry for entry in entries if (event_hash := hash_in(entry)) in positions
        }

    async def find_positions(self, hashes: Iterable[str]) -> dict[str, int]:
        """Return the log positions of the given event hashes, omitting events that are not in the log."""
        recent = {event_hash: self.recent.recent_position(event_hash) for event_hash in hashes}
        missing = [event_hash for event_hash, position in recent.items() if position is None]
        older = await self.places.find(missing) if missing else {}
        return {
            event_hash: position for event_hash, position in recent.items() if position is not None
        } | older

    async def event_outcome(self, event_hash: str) -> Answer | None:
        """Look up an event and return its outcome as an HTTP response, or ``None`` if the event is unknown."""
        return self.build_outcome_response(
            event_hash, (await self.entries_by_hash([event_hash])).get(event_hash)
        )

    def build_outcome_response(self, event_hash: str, entry: Entry | None) -> Answer | None:
        """
        Return the HTTP response that reports an event's outcome, or ``None`` if the event is unknown.

        The caller passes the event's log entry, if it has one.
        """
        if entry is not None:
            return logged_event_response(
                event_hash, entry, self.registries.terminology_for_entry(entry)
            )
        answer = self.outcomes.find_unlogged_response(event_hash)
        if answer is None:
            rx_ms = self.outcomes.pending_since(event_hash)
            return None if rx_ms is None else self.pending_response(event_hash, rx_ms)
        return error_response(NotAdmittedError(Code(answer.code), answer.facts, event=event_hash))

    def pending_response(self, event_hash: str, rx_ms: int | None = None) -> Answer:
        """Return the response for an undecided event, which says so if it waits for the commit point."""
        waits_for = COMMIT_POINT if self._is_commit_failing else None
        return pending_response(event_hash, rx_ms, waits_for)

    async def signed_receipt(self, event_hash: str) -> str | None:
        """
        Return an event's signed receipt as a compact JWS, or ``None`` if the event is not in the log.

        Raise :class:`NotAdmittedError` (``RECEIPT_UNSIGNED``) if this door's key is not registered in the
        log.
        """
        entry = (await self.entries_by_hash([event_hash])).get(event_hash)
        if entry is None:
            return None
        token = self.sign_entry_receipt(event_hash, entry)
        if token is None:
            raise NotAdmittedError(Code.RECEIPT_UNSIGNED, {"given": event_hash}, event=event_hash)
        return token

    def sign_entry_receipt(self, event_hash: str, entry: Entry) -> str | None:
        """Sign the receipt for a log entry; return ``None`` if this door has no registered key."""
        signer = self._registered_receipt_signer()
        claims = ReceiptClaims.of(self.origin, event_hash, entry)
        return None if signer is None else sign_receipt(claims, *signer)

    def attach_arrival_receipts(
        self, body: dict[str, Any], results: Iterable[Answer]
    ) -> dict[str, Any]:
        """Add to a response *body* the signed arrival times of the events in *results* that are still pending."""
        pending: dict[str, list[str]] = {}
        for status, result in results:
            if status == HTTPStatus.ACCEPTED and "rx" in result:
                pending.setdefault(result["rx"], []).append(result["hash"])
        if not pending or (signer := self._registered_receipt_signer()) is None:
            return body
        tokens = [
            token
            for rx, hashes in pending.items()
            for token in sign_arrivals(self.origin, rx, hashes, *signer)
        ]
        return {**body, "arrival_receipts": tokens}

    def _registered_receipt_signer(self) -> tuple[SigningKey, str] | None:
        """Return this door's key and its id, if the key is active in the log."""
        if self._key is None:
            return None
        # The search reads every key, so it is repeated only when its result no longer applies.
        registered = self.registries.find_key(self._kid or "")
        if registered is None or registered.status != "active":
            self._kid = self.registries.find_key_id(
                service_source(DOOR), self._key.verifying_key.spki
            )
        return None if self._kid is None else (self._key, self._kid)

    async def list_publisher_receipts(
        self, publisher: str, after: int, most: int
    ) -> tuple[list[dict[str, Any]], int | None]:
        """Return a page of a publisher's receipts after position *after*, and the cursor for the next page."""
        positions = await self.places.positions_by_publisher(publisher, after, most + 1)
        entries = await self.log.read_at(positions[:most])
        terms = self.registries.terminology_for_entry
        return [build_receipt(hash_in(entry), entry, terms(entry)) for entry in entries], (
            positions[most - 1] if len(positions) > most else None
        )

    async def original_receipt(self, event_hash: str) -> dict[str, Any] | None:
        """
        Return the receipt of the recorded event that an event refused as ``DUPLICATE_ID`` repeats exactly.

        Return ``None`` for any other event, including one that reuses an id for different content.
        """
        repeat = (await self.entries_by_hash([event_hash])).get(event_hash)
        if repeat is None or (repeat.refused or {}).get("code") != Code.DUPLICATE_ID:
            return None
        content, after = _event_content(repeat), 0
        publisher = content["source"].rpartition("/")[2]
        while after < repeat.position and (
            positions := await self.places.positions_by_publisher(publisher, after, _SEARCH_PAGE)
        ):
            for entry in await self.log.read_at(positions):
                if entry.is_recorded and _event_content(entry) == content:
                    terms = self.registries.terminology_for_entry(entry)
                    return build_receipt(hash_in(entry), entry, terms)
            after = positions[-1]
        return None

    async def status(self) -> dict[str, Any]:
        """Return the log's status: last position, whether writes are allowed, inbox lengths and each consumer's progress."""
        followed, pending, tail, gate = await self.log.progress(SERVICES)
        quiet = not any(pending.values()) and all(followed.get(name) == tail for name in FOLLOWERS)
        return {
            "origin": self.origin,
            "sandbox": self.sandbox,
            "position": tail,
            "clock": format_ms(self.recent.clock_ms) if self.recent.clock_ms else None,
            "gate": "open" if gate.is_open else "closed",
            "followed": followed,
            "inboxes": pending,
            "quiet": quiet,
            "judge_version": min(map(self.registries.judge_version, SERVICES)),
        }

    async def last_events_signed_by_key(self, kid: str, service: str | None) -> dict[str, Any]:
        """Return, for each service, the sequence number and hash of the last event sent to it with the given signing key."""
        await self.require_complete_log()
        services = SERVICES if service is None else (service,)
        heads = {}
        for name in services:
            text = await self.log.chain(f"{name}/{kid}")
            seq, _, last = text.partition(" ")
            heads[name] = {"seq": int(seq or 0), "hash": last or None}
        return {"kid": kid, "heads": heads}


def _event_content(entry: Entry) -> dict[str, Any]:
    """Return an event's attributes and data, without those that change each time it is signed."""
    payload: dict[str, Any] = json.loads(parse_jws(entry.jws or b"").payload)
    return {name: value for name, value in payload.items() if name not in _SIGNING_ATTRIBUTES}
