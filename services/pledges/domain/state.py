"""The pledges service's state of one cycle: the pledge (*giao ước thi đua*), its targets and their results."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import TYPE_CHECKING, Final, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts.base import next_year
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame

if TYPE_CHECKING:
    from thidua.deciding import View

TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(get_args(p.PledgesEvent))
"""Event types whose data changes this service's state, in addition to those that every service tracks."""


@dataclass(frozen=True)
class Draft:
    """A draft of the pledge, with the hash of the event that submitted it."""

    data: p.PledgeDraftedV2
    event: str


@dataclass(frozen=True)
class Inspection:
    """The state of an inspection: its plan, its recorded result, and the shortcomings that have been fixed."""

    plan: p.InspectionPlanned
    record: p.InspectionRecorded | None = None
    mended: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Cycle:
    """
    The pledges service's state of one cluster's year.

    ``opened`` is the event that opened the pledge for signing (or continued a multi-year pledge), with its
    roll; ``opened_by`` is that event's hash. ``concluded`` is true once every unit that could answer has
    signed or declined. ``results`` holds the date of the current result by unit and target, and ``examples``
    the good examples by name.
    """

    frame: Frame
    launched: bool = False
    draft: Draft | None = None
    opened: p.PledgeOpened | p.PledgeContinued | None = None
    opened_by: str = ""
    targets: Mapping[str, p.Target] = field(default_factory=dict)
    signed: tuple[str, ...] = ()
    declined: tuple[str, ...] = ()
    concluded: bool = False
    sent: bool = False
    results: Mapping[tuple[str, str], date] = field(default_factory=dict)
    examples: Mapping[str, p.ExampleReported] = field(default_factory=dict)
    inspections: Mapping[str, Inspection] = field(default_factory=dict)

    @property
    def in_force(self) -> bool:
        """Whether the pledge is in force: every member has answered, or it was submitted to the authority."""
        return self.concluded or self.sent

    @property
    def term(self) -> tuple[int, int]:
        """The first and the last year covered by the opened pledge."""
        if isinstance(self.opened, p.PledgeContinued):
            return self.opened.first, self.opened.until
        year = self.frame.year
        return year, (self.draft.data.until if self.draft is not None else None) or year

    @property
    def answered(self) -> frozenset[str]:
        """The units that have signed or declined the pledge."""
        return frozenset((*self.signed, *self.declined))


def start(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(Frame(subject))


def cycle_with_targets(view: View[Cycle], subject: str) -> Cycle:
    """Return the cycle with the targets that apply to it; a multi-year pledge stores them in its first year."""
    cycle = view.cycle(subject)
    if not isinstance(cycle.opened, p.PledgeContinued):
        return cycle
    draft = view.cycle(next_year(subject, cycle.opened.first)).draft
    targets = draft.data.targets if draft is not None else ()
    return replace(cycle, targets={target.target: target for target in targets})


def evolve(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911 - one line per event
    """Return the state of *cycle* after applying the recorded *event*, without validating it again."""
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if event.subject != cycle.frame.subject:
        return cycle
    data = event.data
    match data:
        case p.MovementLaunched():
            return replace(cycle, launched=True)
        case p.PledgeDraftedV2():
            return replace(cycle, draft=Draft(data, event.hash))
        case p.PledgeOpened():
            targets = cycle.draft.data.targets if cycle.draft is not None else ()
            return replace(
                cycle,
                opened=data,
                opened_by=event.hash,
                targets={target.target: target for target in targets},
            )
        case p.PledgeContinued(signed=signed):
            # A continued pledge was already submitted to the authority in its first year.
            return replace(cycle, opened=data, opened_by=event.hash, signed=signed, sent=True)
        case p.PledgeSigned(unit=unit):
            return replace(cycle, signed=(*cycle.signed, unit))
        case p.PledgeDeclined(unit=unit):
            return replace(cycle, declined=(*cycle.declined, unit))
        case p.PledgeConcluded():
            return replace(cycle, concluded=True)
        case p.PledgeSent():
            return replace(cycle, sent=True)
        case p.TargetResultReportedV2(unit=unit, target=name, as_of=day):
            return replace(cycle, results={**cycle.results, (unit, name): day})
        case p.ExampleReported(example=name):
            return replace(cycle, examples={**cycle.examples, name: data})
        case p.InspectionPlanned(inspection=name):
            return replace(cycle, inspections={**cycle.inspections, name: Inspection(data)})
        case p.InspectionRecorded() | p.ShortcomingMended() if data.inspection in cycle.inspections:
            inspections = {**cycle.inspections, data.inspection: _updated_inspection(cycle, data)}
            return replace(cycle, inspections=inspections)
        case _:
            return cycle


def _updated_inspection(
    cycle: Cycle, data: p.InspectionRecorded | p.ShortcomingMended
) -> Inspection:
    inspection = cycle.inspections[data.inspection]
    if isinstance(data, p.InspectionRecorded):
        return replace(inspection, record=data)
    return replace(inspection, mended=inspection.mended | {data.shortcoming})
