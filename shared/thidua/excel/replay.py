"""A year's rules and members, replayed from a file of events with the judges' own functions."""

from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any, Final

from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.evolve import evolve_frame, evolve_registry
from thidua.deciding.frozen import replace
from thidua.deciding.namesakes import tell_apart
from thidua.deciding.registry import Frame, Name, Registry, Unit, name_on, nearest_day_of_year

_NO_TIME: Final = datetime.fromtimestamp(0, UTC)


@dataclass(frozen=True)
class Attributes:
    """What a file says beside an event's content. Events with the same content are equal whatever these are."""

    day: date | None = field(default=None, compare=False)
    correction: str | None = field(default=None, compare=False)
    line: int = field(default=0, compare=False)
    hash: str = field(default="", compare=False)


def read_attributes(event: dict[str, Any], line: int) -> Attributes:
    """Return the attributes of an event in a file. One that was written by hand may have no time."""
    day = None
    with suppress(ValueError, OverflowError):
        day = local_day(datetime.fromisoformat(str(event.get("recordedtime") or event.get("time"))))
    return Attributes(day, event.get("correction"), line, str(event.get("eventhash", "")))


def replayed_event(subject: str, data: EventData, attributes: Attributes) -> Event:
    """Return an event of a file as the judges' functions take it, without a signer or a time."""
    return Event(
        "", "", "", subject, _NO_TIME, _NO_TIME, "", data, correction=attributes.correction
    )


class ReplayedYear:
    """A cluster's year on the day of a file's latest event, or after all its changes if the file has no times."""

    def __init__(self, cycle: str) -> None:
        self.frame = Frame(cycle)
        self.registry = Registry(self.frame.authority)
        self._days: list[date] = []
        self._cycle_events: dict[str, list[Event]] = defaultdict(list)

    def apply(self, subject: str, data: EventData, attributes: Attributes) -> None:
        event = replayed_event(subject, data, attributes)
        if attributes.day:
            self._days.append(attributes.day)
        if subject == self.frame.subject:
            self.frame = evolve_frame(self.frame, event)
        if "/" in subject:
            self._cycle_events[subject].append(event)
        # A member may be registered with another authority, and codes of units are unique in a log.
        elif subject == self.frame.authority or isinstance(
            data, u.UnitRegisteredV2 | u.UnitRenamedV2
        ):
            self._apply_to_registry(event)

    def _apply_to_registry(self, event: Event) -> None:
        # A file may be an excerpt, which lacks the registration of a unit or key that its events name.
        code = getattr(event.data, "unit", None)
        if code and code not in self.registry.units:
            unit = Unit(code, "", "", date.min, (Name("", code, None, date.min),))
            self.registry = replace(self.registry, units={**self.registry.units, code: unit})
        with suppress(KeyError):
            self.registry = evolve_registry(self.registry, event)

    def members(self) -> dict[str, Name]:
        """Return the members' names by code, in the order in which they joined."""
        registry = self.registry
        cluster = self.frame.cluster
        today = max(self._days, default=date.max)
        members = registry.members(cluster, nearest_day_of_year(registry, self.frame, today))
        return tell_apart(
            {
                one.unit: name_on(registry.units[one.unit].names, today)
                for one in registry.memberships
                if one.cluster == cluster and one.unit in members
            }
        )

    def pledge(self) -> tuple[p.PledgeDraftedV3 | None, dict[str, Decimal]]:
        """Return the pledge in force, and the values to which its targets were revised."""
        draft, revisions = self._pledge_of(self.frame)
        return draft, {target: values[-1] for target, values in revisions.items() if values}

    def _pledge_of(self, frame: Frame) -> tuple[p.PledgeDraftedV3 | None, dict[str, list[Decimal]]]:
        draft = None
        revisions: dict[str, list[Decimal]] = defaultdict(list)
        for event in self._cycle_events[frame.subject]:
            match event.data:
                case p.PledgeDraftedV3():
                    draft = event.data
                    revisions.clear()
                case p.PledgeContinued():
                    draft, revisions = self._pledge_of(Frame(frame.before))
                case p.PledgeDiscontinued():
                    draft = None
                case p.TargetRevisedV2(target=target, value=value):
                    if event.correction is not None:
                        del revisions[target][-1:]
                    revisions[target].append(value)
                case Withdrawal():
                    item = withdrawn_event_data(event.data)
                    if isinstance(item, p.TargetRevisedV2):
                        del revisions[item.target][-1:]
                case _:
                    pass
        return draft, revisions
