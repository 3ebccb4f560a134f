"""An in-memory list of the recorded events that a result may depend on, searchable by type and by hash."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Generic, NamedTuple, TypeVar, cast

from thidua.contracts.remedies import item_of, withdrawn
from thidua.contracts.units import RegulationIssuedV3
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.log_index import recorded_event
from thidua.deciding.state import registry_of, touched
from thidua.log.entry import read_entry

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from thidua.contracts import Event, EventData

D = TypeVar("D", bound="EventData")


class RecordedEvent(NamedTuple, Generic[D]):
    """A recorded event with its log position and parsed data."""

    position: int
    event: Event
    data: D


@dataclass(slots=True)
class CycleEvents:
    """
    The recorded events of one cycle and of its authority's registry, in log order.

    Use ``before(position)`` to restrict a search to earlier events, since a result cannot depend on later
    ones.
    """

    cycle: str
    events: list[RecordedEvent[EventData]] = field(default_factory=list)

    def all(
        self, kind: type[D], where: Callable[[D], bool] = lambda _: True
    ) -> list[RecordedEvent[D]]:
        """Return every event of type *kind* whose data satisfies *where*, in log order."""
        return [
            cast("RecordedEvent[D]", recorded)
            for recorded in self.events
            if isinstance(recorded.data, kind) and where(recorded.data)
        ]

    def last(
        self, kind: type[D], where: Callable[[D], bool] = lambda _: True
    ) -> RecordedEvent[D] | None:
        """Return the last event of type *kind* whose data satisfies *where*, or ``None``."""
        matches = self.all(kind, where)
        return matches[-1] if matches else None

    def in_force(self, kind: type[D]) -> list[RecordedEvent[D]]:
        """Return the latest event of each item of type *kind*, leaving out the items that were withdrawn."""
        items: dict[tuple[tuple[str, str], ...], RecordedEvent[D]] = {}
        for recorded in self.events:
            data = recorded.data
            if isinstance(data, kind):
                items[tuple(item_of(data).items())] = cast("RecordedEvent[D]", recorded)
            elif isinstance(data, Withdrawal) and isinstance(item := withdrawn(data), kind):
                items.pop(tuple(item_of(item).items()), None)
        return list(items.values())

    def regulation(self) -> RecordedEvent[RegulationIssuedV3] | None:
        """Return the regulation that applies to the cycle: that of its cluster's group, or else the general one."""
        _, cluster, year = self.cycle.split("/")
        of_year = [
            item for item in self.in_force(RegulationIssuedV3) if item.data.year == int(year)
        ]
        own = (item for item in of_year if cluster in item.data.clusters)
        general = (item for item in of_year if item.data.group is None)
        return next(own, None) or next(general, None)

    def by_hash(self, event_hash: str | None) -> RecordedEvent[EventData] | None:
        """Return the event with the given hash, or ``None``."""
        return next(
            (recorded for recorded in self.events if recorded.event.hash == event_hash), None
        )

    def before(self, position: int) -> CycleEvents:
        """Return the events that precede *position* in the log."""
        return CycleEvents(
            self.cycle, [recorded for recorded in self.events if recorded.position < position]
        )


def collect_cycle_events(entries: Iterable[tuple[int, bytes]], cycle: str) -> CycleEvents:
    """
    Collect the events of *cycle* and of its authority's registry from *entries*.

    If *cycle* is a registry's subject, only the registry's events are collected.
    """
    facts, authority = CycleEvents(cycle), registry_of(cycle)
    for position, raw in entries:
        entry = read_entry(position, raw)
        if not entry.is_recorded:
            continue
        event = recorded_event(entry)
        if {cycle, authority}.intersection(touched(event)):
            facts.events.append(RecordedEvent(position, event, event.data))
    return facts
