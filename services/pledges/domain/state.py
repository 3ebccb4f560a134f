"""The pledges service's state of one cycle: the pledge (*giao ước thi đua*), its targets and their results."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import TYPE_CHECKING, Final, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import omit, replace
from thidua.deciding.registry import Frame

if TYPE_CHECKING:
    from thidua.deciding import View

TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(p.PledgesEvent), u.ScoringClosed, u.CycleEventWithdrawn}
)
"""Event types whose data changes this service's state, in addition to those that every service tracks."""


@dataclass(frozen=True)
class Draft:
    """A draft of the pledge, with the hash of the event that submitted it and its stated date, if it was recorded."""

    data: p.PledgeDraftedV2
    event: str
    stated: date | None = None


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
    the good examples by name. ``revisions`` lists this year's revised values of each target. ``replaced`` is
    true once a draft has replaced an opened pledge. ``followed`` pairs an example with each stage of its
    follow-up, and ``adopted`` with each unit that adopted it.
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
    revisions: Mapping[str, tuple[Decimal, ...]] = field(default_factory=dict)
    replaced: bool = False
    followed: frozenset[tuple[str, str]] = frozenset()
    adopted: frozenset[tuple[str, str]] = frozenset()
    scoring_closed: bool = False

    @property
    def is_pledge_in_force(self) -> bool:
        """Whether the pledge is in force: every member has answered, or it was submitted to the authority."""
        return self.concluded or self.sent

    @property
    def pledge_version(self) -> int:
        """The version number of the pledge opened for signing, or of the latest draft if none is open; 0 without a draft."""
        if self.opened is not None:
            return self.opened.version
        return 0 if self.draft is None else self.draft.data.version

    @property
    def pledge_year_range(self) -> tuple[int, int]:
        """The first and the last year covered by the opened pledge."""
        if isinstance(self.opened, p.PledgeContinued):
            return self.opened.first, self.opened.until
        year = self.frame.year
        return year, (self.draft.data.until if self.draft is not None else None) or year

    @property
    def responded_units(self) -> frozenset[str]:
        """The units that have signed or declined the pledge."""
        return frozenset((*self.signed, *self.declined))


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(Frame(subject))


def cycle_with_targets(view: View[Cycle], subject: str) -> Cycle:
    """
    Return the cycle's state with the latest revised values of its pledge targets.

    The targets of a multi-year pledge are read from the pledge's first year.
    """
    cycle = view.cycle(subject)
    years, targets = [cycle], dict(cycle.targets)
    if isinstance(cycle.opened, p.PledgeContinued):
        earlier = range(cycle.opened.first, cycle.frame.year)
        years = [*(view.cycle(next_year(subject, year)) for year in earlier), cycle]
        draft = years[0].draft
        targets = {} if draft is None else {item.target: item for item in draft.data.targets}
    for year in years:
        for name, values in year.revisions.items():
            if name in targets:
                targets[name] = targets[name].model_copy(update={"value": values[-1]})
    return replace(cycle, targets=targets)


def evolve_cycle_state(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying the recorded *event*, without validating it again."""
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if event.subject != cycle.frame.subject:
        return cycle
    if isinstance(event.data, Withdrawal):
        item = withdrawn_event_data(event.data)
        return (None if item is None else cycle_without_event(cycle, item)) or cycle
    if event.correction is not None:
        cycle = _undo_corrected_event(cycle, event.data)
    return _apply_event(cycle, event)


def cycle_without_event(cycle: Cycle, item: EventData) -> Cycle | None:  # noqa: PLR0911 - one line per event
    """
    Return the state of *cycle* with the recorded event *item* undone, or ``None`` if no such event is in force.

    Only the fields that identify *item* are read.
    """
    match item:
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=False)
        case p.MovementLaunched() if cycle.launched:
            return replace(cycle, launched=False)
        case p.PledgeSigned(unit=unit) if unit in cycle.signed:
            return replace(cycle, signed=tuple(code for code in cycle.signed if code != unit))
        case p.PledgeDeclined(unit=unit) if unit in cycle.declined:
            return replace(cycle, declined=tuple(code for code in cycle.declined if code != unit))
        case p.PledgeSent() if cycle.sent and isinstance(cycle.opened, p.PledgeOpened):
            return replace(cycle, sent=False)
        case p.TargetRevisedV2(target=name) if name in cycle.revisions:
            earlier = cycle.revisions[name][:-1]
            revisions = (
                {**cycle.revisions, name: earlier} if earlier else omit(cycle.revisions, name)
            )
            return replace(cycle, revisions=revisions)
        case p.TargetResultReportedV2(unit=unit, target=name) if (unit, name) in cycle.results:
            results = omit(cycle.results, (unit, name))
            return replace(cycle, results=results)
        case p.ExampleReported(example=name) if (
            name in cycle.examples and cycle.examples[name].unit == item.unit
        ):
            examples = omit(cycle.examples, name)
            followed = frozenset(note for note in cycle.followed if note[0] != name)
            return replace(cycle, examples=examples, followed=followed)
        case p.ExampleFollowed(example=name, stage=stage) if (name, stage) in cycle.followed:
            return replace(cycle, followed=cycle.followed - {(name, stage)})
        case p.ExampleAdopted(example=name, unit=unit) if (name, unit) in cycle.adopted:
            return replace(cycle, adopted=cycle.adopted - {(name, unit)})
        case p.InspectionPlanned() | p.InspectionRecorded() | p.ShortcomingMended() if (
            item.inspection in cycle.inspections
        ):
            return _without_inspection_step(cycle, item)
        case _:
            return None


def _undo_corrected_event(cycle: Cycle, data: EventData) -> Cycle:
    """Undo the event that is being corrected, if applying the correction would otherwise create a duplicate."""
    is_appended = isinstance(data, p.PledgeSigned | p.PledgeDeclined | p.TargetRevisedV2)
    return (cycle_without_event(cycle, data) if is_appended else None) or cycle


def _without_inspection_step(
    cycle: Cycle, item: p.InspectionPlanned | p.InspectionRecorded | p.ShortcomingMended
) -> Cycle | None:
    inspections = dict(cycle.inspections)
    inspection = inspections.pop(item.inspection)
    record = inspection.record
    if isinstance(item, p.InspectionRecorded):
        if record is None or record.unit != item.unit:
            return None
        inspections[item.inspection] = replace(inspection, record=None)
    elif isinstance(item, p.ShortcomingMended):
        found = (
            {(finding.shortcoming, finding.of) for finding in record.shortcomings}
            if record
            else set()
        )
        if item.shortcoming not in inspection.mended or (item.shortcoming, item.unit) not in found:
            return None
        mended = inspection.mended - {item.shortcoming}
        inspections[item.inspection] = replace(inspection, mended=mended)
    return replace(cycle, inspections=inspections)


def _apply_event(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911, PLR0912 - one line per event
    data = event.data
    match data:
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=True)
        case p.MovementLaunched():
            return replace(cycle, launched=True)
        case p.PledgeDraftedV2() if cycle.opened is not None:
            # Nobody has agreed to the new text, so signing starts again.
            return replace(
                cycle,
                draft=Draft(data, event.hash, event.stated),
                replaced=True,
                opened=None,
                targets={},
                revisions={},
                signed=(),
                declined=(),
                concluded=False,
                sent=False,
            )
        case p.PledgeDraftedV2():
            return replace(cycle, draft=Draft(data, event.hash, event.stated))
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
        case p.TargetRevisedV2(target=name, value=value):
            values = (*cycle.revisions.get(name, ()), value)
            return replace(cycle, revisions={**cycle.revisions, name: values})
        case p.TargetResultReportedV2(unit=unit, target=name, as_of=day):
            return replace(cycle, results={**cycle.results, (unit, name): day})
        case p.ExampleReported(example=name):
            return replace(cycle, examples={**cycle.examples, name: data})
        case p.ExampleFollowed(example=name, stage=stage):
            return replace(cycle, followed=cycle.followed | {(name, stage)})
        case p.ExampleAdopted(example=name, unit=unit):
            return replace(cycle, adopted=cycle.adopted | {(name, unit)})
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
