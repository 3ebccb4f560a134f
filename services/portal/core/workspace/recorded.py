"""The events that are in force in a year, which the tables show and the planner compares a draft with."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from services.reporting.projections.log.timeline import timeline
from thidua.contracts import service_of, wire_names
from thidua.deciding._steps import Step, step_key

if TYPE_CHECKING:
    from collections.abc import Mapping
    from datetime import date

    from services.portal.core.ledger.ledger import Ledger, LiveLedger
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import Event, EventData


class RecordedItem(NamedTuple):
    """The latest event about one item of a year, with its log position and the item's date and origin."""

    position: int
    event: Event
    step: Step

    @property
    def data(self) -> Any:
        return self.event.data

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
        self._items: dict[str, RecordedItem | None] = {}

    def find(self, kind: type[EventData], /, **item: object) -> RecordedItem | None:
        """Return the item in force of type *kind* that has these identifying fields."""
        step = self._steps(kind).get(step_key(kind.model_construct(None, **item)))
        return None if step is None else self._item(step)

    def all(self, kind: type[EventData]) -> list[RecordedItem]:
        """Return all items of a type that are in force."""
        word = kind.word()
        found = (self._item(step) for key, step in self._steps(kind).items() if key[0] == word)
        return [item for item in found if item is not None]

    def history(self, kind: type[EventData]) -> list[Any]:
        """Return the data of every recorded event of a type, including those that are no longer in force."""
        subject = self._cycle if kind.SCOPE == "cycle" else self._cycle.partition("/")[0]
        rows = sorted(
            row
            for name in wire_names(kind)
            for row in self._read.values(
                timeline, "position", subject=subject, outcome="recorded", type=name
            )
        )
        events = (self._live.recorded_event(position) for (position,) in rows)
        return [event.data for event in events if event is not None]

    def _steps(self, kind: type[EventData]) -> Mapping[Any, Step]:
        fold = self._ledger.folds[service_of(kind.TYPE) or ""]
        steps: Mapping[Any, Step] = fold.cycle(self._cycle).frame.recording.steps
        return steps

    def _item(self, step: Step) -> RecordedItem | None:
        if step.event not in self._items:
            position = self._positions.get(step.event) or self._latest_positions.get(step.event, 0)
            event = self._live.recorded_event(position)
            self._items[step.event] = None if event is None else RecordedItem(position, event, step)
        return self._items[step.event]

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
