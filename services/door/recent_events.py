"""The door's position in the log: the positions of recent events, and the number of events signed with each key."""

from collections.abc import Mapping, Sequence
from typing import Final

from services.door.event_index import IndexedEvent
from services.door.outcomes import OutcomeTracker
from services.door.registry_cache import RegistryCache
from thidua.clock import to_ms
from thidua.contracts import CONTRACTS, Scope
from thidua.contracts.envelope import type_of
from thidua.contracts.units import ClockCorrected
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.signing.jws import read_accepted_jws
lazy from thidua.log import Entry

_REGISTRY_TYPES: Final = frozenset(
    name for name, contract in CONTRACTS.items() if contract.scope is Scope.REGISTRY
)
LATEST: Final = 10_000
"""The minimum number of recent events whose positions are kept in memory (ten pages of the log)."""


class RecentEventCache:
    """
    The positions of recent events. Applying an entry also updates ``registries`` and ``outcomes``.

    Its size does not grow with the log. Only registry events are fully parsed; for others it reads just the
    hash.
    """

    def __init__(self) -> None:
        self.position = 0
        self.clock_ms = 0
        self.founded_ms = 0
        self.registries = RegistryCache()
        self.outcomes = OutcomeTracker(
            is_logged=lambda name: self.recent_position(name) is not None
        )
        self._chain_lengths: dict[tuple[str, str], int] = {}
        self._latest: dict[str, int] = {}
        self._previous: dict[str, int] = {}

    def initialise_from_entries(
        self, latest: Sequence[Entry], clock_ms: int, chains: Mapping[str, str]
    ) -> None:
        """
        Initialise the in-memory state from the most recent log entries.

        The authorities' registries of units and keys must already be loaded. *chains* gives the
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
        self.position = entry.position
        self.outcomes.mark_decided(event_hash)
        return IndexedEvent(event_hash, self.registries.publisher_of_key(kid))

    def apply_registry_entry(self, entry: Entry) -> None:
        """Apply a recorded registry event to the in-memory registries."""
        event = recorded_event(entry)
        self.registries.apply(event)
        if entry.position == 1:
            self.founded_ms = entry.rx_ms
        if isinstance(event.data, ClockCorrected):
            self.clock_ms = to_ms(event.time)

    def hash_and_publisher(self, entry: Entry) -> IndexedEvent:
        """Return the event hash and publisher of an entry that has already been applied."""
        event_hash, kid, _ = _read_event(entry)
        return IndexedEvent(event_hash, self.registries.publisher_of_key(kid))

    def recent_position(self, event_hash: str) -> int | None:
        """Return an event's log position if it is among the recent events."""
        return self._latest.get(event_hash) or self._previous.get(event_hash)

    def might_already_be_in_log(self, service: str, kid: str, seq: int) -> bool:
        """
        Return whether an event might already be in the log.

        This is possible only if the event's signing key has already used the event's sequence number.
        """
        return seq <= self._chain_lengths.get((service, kid), 0)


def _read_event(entry: Entry) -> tuple[str, str, bytes]:
    """Return an entry's event hash, key id and payload. The payload is empty if the log does not store it."""
    if entry.said is not None:
        return str(entry.said["hash"]), str(entry.said["kid"]), b""
    kid, event_hash, payload = read_accepted_jws(entry.jws or b"")
    return event_hash, kid, payload
