"""The events that are in force in a year, which the tables show and the planner compares a draft with."""

from datetime import date
from functools import cached_property
from typing import Generic, NamedTuple, TypeVar

from services.portal.core.field_names import check_field_names
from services.reporting.read_models.log.entries import timeline
from thidua.contracts import Event, EventData, wire_names
from thidua.contracts.subject import parse_subject
from thidua.deciding.steps import Step, step_key
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.reporting.engine.snapshot import ReadSnapshot

E_co = TypeVar("E_co", bound="EventData", covariant=True)


class RecordedItem(NamedTuple, Generic[E_co]):  # noqa: UP046 - the inferred variance would be invariant
    """The latest event about one item of a year, with its log position and the item's date and origin."""

    position: int
    event: Event
    step: Step
    data: E_co

    def data_as[E: EventData](self, kind: type[E]) -> E:
        """Return the data of an item whose type is not declared, such as a cell's. Raise ``TypeError`` if it is no *kind*."""
        return _data_of(self.event, kind)

    @property
    def day(self) -> date:
        return self.step.day

    @property
    def signer(self) -> str | None:
        """The unit that signed the content with its own key, if one did."""
        is_own = self.step.signed is not None or not self.step.is_dated_by_record
        return self.event.unit if is_own else None


class RecordedYear:
    """The items in force in a cycle. The judges know which they are, and the archive has their content."""

    def __init__(self, ledger: Ledger, live: LiveLedger, read: ReadSnapshot, cycle: str) -> None:
        self._ledger, self._live, self._read, self._cycle = ledger, live, read, cycle
        self._events: dict[int, Event | None] = {}

    def find[E: EventData](self, kind: type[E], /, **item: object) -> RecordedItem[E] | None:
        """Return the item in force of type *kind* that has these identifying fields."""
        check_field_names(kind, item)
        step = self._ledger.steps(self._cycle, kind).get(
            step_key(kind.model_construct(None, **item))
        )
        return None if step is None else self._item(kind, step)

    def all[E: EventData](self, kind: type[E]) -> list[RecordedItem[E]]:
        """Return all items of a type that are in force."""
        word = kind.word()
        steps = self._ledger.steps(self._cycle, kind)
        found = (self._item(kind, step) for key, step in steps.items() if key[0] == word)
        return [item for item in found if item is not None]

    def history[E: EventData](self, kind: type[E]) -> list[E]:
        """Return the data of every recorded event of a type, including those that are no longer in force."""
        subject = self._cycle if kind.SCOPE == "cycle" else parse_subject(self._cycle).authority
        rows = sorted(
            row
            for name in wire_names(kind)
            for row in self._read.values(
                timeline, "position", subject=subject, outcome="recorded", type=name
            )
        )
        events = (self._live.recorded_event(position) for (position,) in rows)
        return [_data_of(event, kind) for event in events if event is not None]

    def _item[E: EventData](self, kind: type[E], step: Step) -> RecordedItem[E] | None:
        position = self._positions.get(step.event) or self._latest_positions.get(step.event, 0)
        if position not in self._events:
            self._events[position] = self._live.recorded_event(position)
        event = self._events[position]
        return None if event is None else RecordedItem(position, event, step, _data_of(event, kind))

    @cached_property
    def _positions(self) -> dict[str, int]:
        rows = self._read.values(
            timeline, "hash", "position", subject=self._cycle, outcome="recorded"
        )
        return dict(map(tuple, rows))

    @cached_property
    def _latest_positions(self) -> dict[str, int]:
        """The positions of the events that the read models have yet to reach."""
        positions = range(self._read.position + 1, self._ledger.position + 1)
        events = ((self._live.recorded_event(position), position) for position in positions)
        return {event.hash: position for event, position in events if event is not None}


def _data_of[E: "EventData"](event: Event, kind: type[E]) -> E:
    if not isinstance(event.data, kind):
        raise TypeError(f"The event {event.hash} is no {kind.__name__}.")
    return event.data
