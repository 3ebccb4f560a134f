"""
The door's in-memory view of the log.

It holds the registered signing keys, the number of events signed with each key, and the log positions of
recent events.
"""

from __future__ import annotations

import asyncio
import json
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from services.door.event_index import IndexedEvent
from thidua.clock import to_ms
from thidua.contracts import CONTRACTS, Scope
from thidua.contracts.envelope import type_of
from thidua.contracts.units import ClockCorrected
from thidua.deciding.log_index import datetime_from_ms, judged_by, open_jws
from thidua.deciding.registry import Key, Registry
from thidua.deciding.state import Registries
from thidua.signing import parse_jws
from thidua.signing.jws import read_accepted_jws
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from thidua.log import Entry
    from thidua.words.terms import Terms

_REGISTRY_TYPES: Final = frozenset(
    name for name, contract in CONTRACTS.items() if contract.scope is Scope.REGISTRY
)
MAX_ANSWERS: Final = 20_000
LATEST: Final = 10_000
"""The minimum number of recent events whose positions are kept in memory (ten pages of the log)."""


@dataclass(frozen=True, slots=True)
class UnloggedResponse:
    """A service's response to an event that was not written to the log. ``trial`` is the result of a dry run."""

    code: str
    facts: dict[str, Any]
    trial: dict[str, Any] | None = None


class RecentEventCache:
    """
    The door's in-memory state: keys by id, positions of recent events, and requests waiting for an outcome.

    Its size does not grow with the log. Only registry events are fully parsed; for others it reads just the
    hash.
    """

    def __init__(self) -> None:
        self.position = 0
        self.clock_ms = 0
        self.founded_ms = 0
        self._registries = Registries()
        self._chain_lengths: dict[tuple[str, str], int] = {}
        self._latest: dict[str, int] = {}
        self._previous: dict[str, int] = {}
        self._answers: dict[str, UnloggedResponse] = {}
        self._stored: dict[str, int] = {}
        self._waiting: dict[str, list[asyncio.Future[None]]] = {}
        self._shutting_down = False

    def initialise_from_entries(
        self, latest: Sequence[Entry], clock_ms: int, chains: Mapping[str, str]
    ) -> None:
        """
        Initialise the in-memory state from the most recent log entries.

        The authorities' registries of units and keys must already be loaded. The argument *chains* gives the
        last event that each key had signed by the end of those entries.
        """
        for entry in latest:
            self._latest[_read_event(entry)[0]] = entry.position
        for chain, text in chains.items():
            service, _, kid = chain.partition("/")
            self._chain_lengths[service, kid] = int(text.partition(" ")[0])
        self.position, self.clock_ms = latest[-1].position, clock_ms

    def apply_entry(self, entry: Entry) -> IndexedEvent:
        """Apply the next log entry and return its event hash and publisher."""
        event_hash, kid, payload = _read_event(entry)
        self.clock_ms = max(self.clock_ms, entry.rx_ms)
        if entry.is_recorded and type_of(payload) in _REGISTRY_TYPES:
            self.apply_registry_entry(entry)
        chain = judged_by(entry), kid
        self._chain_lengths[chain] = self._chain_lengths.get(chain, 0) + 1
        if len(self._latest) >= LATEST:
            self._previous, self._latest = self._latest, {}
        self._latest[event_hash] = entry.position
        self._stored.pop(event_hash, None)
        self.position = entry.position
        self._wake_waiters(event_hash)
        return IndexedEvent(event_hash, self._publisher_of_key(kid))

    def hash_and_publisher(self, entry: Entry) -> IndexedEvent:
        """Return the event hash and publisher of an entry that has already been applied."""
        event_hash, kid, _ = _read_event(entry)
        return IndexedEvent(event_hash, self._publisher_of_key(kid))

    def store_response(self, event_hash: str, response: UnloggedResponse) -> None:
        """Store a service's response to an event that was not written to the log."""
        if len(self._answers) >= MAX_ANSWERS:
            del self._answers[next(iter(self._answers))]
        self._answers[event_hash] = response
        self._stored.pop(event_hash, None)
        self._wake_waiters(event_hash)

    def mark_pending(self, arrivals: Iterable[tuple[str, int]]) -> None:
        """
        Mark events that this replica has added to an inbox, given by hash and arrival time, as awaiting a decision.

        An event that is queued twice is decided at its first arrival, so that time is kept.
        """
        for event_hash, rx_ms in arrivals:
            if len(self._stored) >= MAX_ANSWERS:
                del self._stored[next(iter(self._stored))]
            self._stored.setdefault(event_hash, rx_ms)

    def pending_since(self, event_hash: str) -> int | None:
        """Return the arrival time of an event that this replica stored, if it is still awaiting a decision."""
        return self._stored.get(event_hash)

    def forget_pending(self) -> None:
        """Stop reporting events as pending, because their inbox entries may have been lost."""
        self._stored.clear()

    def discard_response(self, event_hash: str) -> None:
        """Discard the previous response to an event, because the event is being submitted again."""
        if self._answers.pop(event_hash, None) is not None:
            self._stored.pop(event_hash, None)

    def find_key(self, kid: str) -> Key | None:
        """Return the key registered under *kid*, if any."""
        return self._registries.key(kid)

    def find_event_signing_key(self, kid: str) -> Key | None:
        """Return the registered or one-time key *kid*. Only events may be signed with a one-time key."""
        return self._registries.event_key(kid)

    def registry(self, authority: str) -> Registry | None:
        """Return an authority's registry of units and keys, or ``None`` if the log has no entries for that authority."""
        return self._registries.get(authority)

    def registries(self) -> list[Registry]:
        """Return the registries of all authorities."""
        return list(self._registries.values())

    def terminology_for_subject(self, subject: str) -> Terms:
        """
        Return the terminology, such as role names, of the cluster named in an event subject.

        Return the default terminology if the subject names no cluster.
        """
        authority, *cycle = subject.split("/")
        registry = self.registry(authority)
        return CLUSTER if registry is None or not cycle else registry.terms(cycle[0], int(cycle[1]))

    def terminology_for_entry(self, entry: Entry) -> Terms:
        """
        Return the cluster's terminology, such as role names, to use in the error message for a refused event.

        An accepted event has no error message, so the default terminology is returned for it.
        """
        if entry.is_recorded:
            return CLUSTER
        envelope = entry.said or json.loads(_read_event(entry)[2])
        return self.terminology_for_subject(envelope["subject"])

    def judge_version(self, service: str) -> int:
        """
        Return the version of the decision rules that *service* uses.

        The version is stored in the registry of the authority that initialised the log.
        """
        return max(
            (registry.judges.get(service, 1) for registry in self._registries.values()), default=1
        )

    def list_owner_keys(self, owner: str) -> list[Key]:
        """Return every key that was ever registered for *owner*."""
        registries = self._registries.values()
        return [
            key for registry in registries for key in registry.keys.values() if key.owner == owner
        ]

    def publishers(self) -> set[str]:
        """Return the codes of all key owners other than services."""
        owners = {
            key.owner for registry in self._registries.values() for key in registry.keys.values()
        }
        return {_publisher_code(owner) for owner in owners if not owner.startswith("/services/")}

    def publishers_with_redis_access(self) -> frozenset[str]:
        """Return the units that may publish directly to Redis."""
        return frozenset().union(*(registry.direct for registry in self._registries.values()))

    def find_key_id(self, owner: str, spki: str) -> str | None:
        """Return the id under which *owner*'s active public key is registered, or ``None`` if it is not registered."""
        for registry in self._registries.values():
            for key in registry.keys.values():
                if (key.owner, key.spki, key.status) == (owner, spki, "active"):
                    return key.kid
        return None

    def recent_position(self, event_hash: str) -> int | None:
        """Return an event's log position if it is among the recent events."""
        return self._latest.get(event_hash) or self._previous.get(event_hash)

    def might_already_be_in_log(self, service: str, kid: str, seq: int) -> bool:
        """
        Return whether an event might already be in the log.

        This is possible only if the event's signing key has already used the event's sequence number.
        """
        return seq <= self._chain_lengths.get((service, kid), 0)

    def find_unlogged_response(self, event_hash: str) -> UnloggedResponse | None:
        """Return the stored response to an event that was not written to the log, if any."""
        return self._answers.get(event_hash)

    async def wait_for_outcomes(self, hashes: Iterable[str], seconds: float) -> None:
        """Wait until every event is logged or has a response, the timeout expires, or the process shuts down."""
        loop = asyncio.get_running_loop()
        futures: dict[asyncio.Future[None], str] = {}
        for event_hash in () if self._shutting_down else hashes:
            if (
                self.recent_position(event_hash) is None
                and self.find_unlogged_response(event_hash) is None
            ):
                future: asyncio.Future[None] = loop.create_future()
                self._waiting.setdefault(event_hash, []).append(future)
                futures[future] = event_hash
        try:
            if futures:
                await asyncio.wait(futures, timeout=seconds)
        finally:
            for future, event_hash in futures.items():
                if not future.done():
                    future.cancel()
                    self._remove_waiter(event_hash, future)

    def wake_waiters_for_shutdown(self) -> None:
        """Wake all waiting requests and stop new ones from waiting, because the process is shutting down."""
        self._shutting_down = True
        for event_hash in list(self._waiting):
            self._wake_waiters(event_hash)

    def apply_registry_entry(self, entry: Entry) -> None:
        """Apply a recorded registry event to the in-memory registries."""
        event = open_jws(parse_jws(entry.jws or b""), datetime_from_ms(entry.rx_ms)).event
        self._registries.take(event)
        if entry.position == 1:
            self.founded_ms = entry.rx_ms
        if isinstance(event.data, ClockCorrected):
            self.clock_ms = to_ms(event.time)

    def _publisher_of_key(self, kid: str) -> str:
        key = self.find_event_signing_key(kid)
        return (
            "" if key is None or key.owner.startswith("/services/") else _publisher_code(key.owner)
        )

    def _remove_waiter(self, event_hash: str, future: asyncio.Future[None]) -> None:
        """Remove a cancelled waiter, so that events that never arrive do not leak memory."""
        waiting = self._waiting.get(event_hash, [])
        if future in waiting:
            waiting.remove(future)
        if not waiting:
            self._waiting.pop(event_hash, None)

    def _wake_waiters(self, event_hash: str) -> None:
        for future in self._waiting.pop(event_hash, ()):
            if not future.done():
                future.set_result(None)


def _read_event(entry: Entry) -> tuple[str, str, bytes]:
    """Return an entry's event hash, key id and payload. The payload is empty if the log does not store it."""
    if entry.said is not None:
        return str(entry.said["hash"]), str(entry.said["kid"]), b""
    kid, event_hash, payload = read_accepted_jws(entry.jws or b"")
    return event_hash, kid, payload


def _publisher_code(source: str) -> str:
    return source.rsplit("/", 1)[-1]
