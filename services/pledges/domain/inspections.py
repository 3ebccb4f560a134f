"""Inspections of a movement: their plans, findings and corrective actions."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final

from services.pledges.domain.context import Context, SharedState, unknown_reference_refusal
from services.pledges.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts.base import Deadline
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.pledges.domain.state import Cycle


@dataclass(frozen=True)
class Inspection:
    """The state of an inspection: its plan, its recorded result, and the shortcomings that have been fixed."""

    plan: p.InspectionPlanned
    record: p.InspectionRecorded | None = None
    mended: frozenset[str] = frozenset()


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    inspections: Mapping[str, Inspection] = field(default_factory=dict)


def decide_inspection_planned(data: p.InspectionPlanned, context: Context) -> Judgement:
    """
    Validate an inspection plan: members inspect other members, never themselves.

    A later plan replaces an earlier one until the result is recorded.
    """
    cycle = context.cycle
    inspection = cycle.inspections.get(data.inspection)
    if inspection is not None and inspection.record is not None:
        return Refused(Code.ALREADY_DONE, {"what": p.InspectionRecorded.word()})
    for unit in (data.lead, *data.members, *data.inspected):
        if unit not in context.members:
            return Refused(Code.NOT_MEMBER, {"unit": unit, "year": str(cycle.frame.year)})
    if data.lead not in data.members:
        return unknown_reference_refusal(Phrase.MEMBER_OF_TEAM(data.inspection), data.lead)
    if self_inspecting := sorted(set(data.members).intersection(data.inspected)):
        return Refused(Code.TEAM_OVERLAP, {"unit": self_inspecting[0]})
    return Recorded()


def decide_inspection_recorded(data: p.InspectionRecorded, context: Context) -> Judgement:
    """
    Validate the result of an inspection.

    A member of the inspection team must report it, on or after the planned date. It may only concern the
    inspected units.
    """
    today = context.day
    inspection = context.cycle.inspections.get(data.inspection)
    if inspection is None or data.unit not in inspection.plan.members:
        return unknown_reference_refusal(Phrase.INSPECTION_OF_TEAM, data.inspection)
    if inspection.mended:
        return Refused(Code.ALREADY_DONE, {"what": p.ShortcomingMended.word()})
    if data.held_on > today:
        expected = Phrase.DAY_OR_EARLIER(today)
        return Refused(Code.DATE_INVALID, {"given": str(data.held_on), "expected": expected})
    if data.held_on < inspection.plan.starts:
        expected = Phrase.DAY_OR_LATER(inspection.plan.starts)
        return Refused(Code.DATE_INVALID, {"given": str(data.held_on), "expected": expected})
    names = [item.shortcoming for item in data.shortcomings]
    if len(set(names)) != len(names):
        return Refused(Code.OVERLAP, {"what": Phrase.SHORTCOMING})
    not_inspected = [
        item.of for item in data.shortcomings if item.of not in inspection.plan.inspected
    ]
    return (
        unknown_reference_refusal(Phrase.INSPECTED_UNIT, not_inspected[0])
        if not_inspected
        else Recorded()
    )


def decide_shortcoming_mended(data: p.ShortcomingMended, context: Context) -> Judgement:
    """Validate a unit's report that it fixed a shortcoming found by an inspection; a later report replaces it."""
    inspection = context.cycle.inspections.get(data.inspection)
    shortcomings = (
        inspection.record.shortcomings
        if inspection is not None and inspection.record is not None
        else ()
    )
    if not any(
        (item.shortcoming, item.of) == (data.shortcoming, data.unit) for item in shortcomings
    ):
        return unknown_reference_refusal(Phrase.SHORTCOMING, data.shortcoming)
    return Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    data = event.data
    match data:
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


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case p.InspectionPlanned() | p.InspectionRecorded() | p.ShortcomingMended() if (
            item.inspection in cycle.inspections
        ):
            return _without_inspection_step(cycle, item)
        case _:
            return None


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


def _check_no_dependent_events(item: EventData, context: Context) -> Refused | None:
    """
    Refuse to correct or withdraw an inspection step that a later step builds on.

    The plan cannot change once the inspection has a result, and the result cannot change once a unit has
    reported a fix.
    """
    cycle = context.cycle
    match item:
        case p.InspectionPlanned(inspection=name) if cycle.inspections[name].record is not None:
            return state_fault(Phrase.INSPECTION_HAS_RESULT, Phrase.WITHDRAWN_FIRST)
        case p.InspectionRecorded(inspection=name) if cycle.inspections[name].mended:
            return state_fault(Phrase.INSPECTION_HAS_FIX, Phrase.WITHDRAWN_FIRST)
        case _:
            return None


def _member_actions(context: Context, unit: str) -> Iterator[Offer]:
    """
    Yield the actions that record an inspection's result or report that a shortcoming was fixed.

    The report of a fix is due by the shortcoming's deadline.
    """
    cycle, subject, today = context.cycle, context.cycle.frame.subject, context.day
    for name, inspection in cycle.inspections.items():
        if unit in inspection.plan.members:
            recorded = inspection.record or p.InspectionRecorded(
                unit=unit, inspection=name, held_on=today, result=TEXT
            )
            input_fields = frozenset({"held_on", "result", "shortcomings", "document"})
            prefilled = recorded.model_copy(update={"unit": unit})
            yield Offer(prefilled, subject, input_fields, is_required=inspection.record is None)
        if inspection.record is None:
            continue
        for shortcoming in inspection.record.shortcomings:
            if shortcoming.of != unit:
                continue
            fix = p.ShortcomingMended(
                unit=unit, inspection=name, shortcoming=shortcoming.shortcoming, done=TEXT
            )
            until = (
                None
                if shortcoming.until is None
                else Deadline(date=shortcoming.until, kind="at-latest")
            )
            is_required = shortcoming.shortcoming not in inspection.mended
            yield Offer(
                fix, subject, frozenset({"done", "evidence"}), until, is_required=is_required
            )


def _chair_actions(context: Context) -> Iterator[Offer]:
    """Yield the action that plans the next inspection, prefilled with one member inspecting another."""
    cycle, members, today = context.cycle, context.members, context.day
    input_fields = frozenset(p.InspectionPlanned.model_fields) - {"inspection"}
    for lead, other in pairwise(members[:2]):
        yield Offer(
            p.InspectionPlanned(
                inspection=free_name("kiem-tra", cycle.inspections),
                inspected=(other,),
                lead=lead,
                members=(lead,),
                starts=today,
                place=TEXT,
            ),
            cycle.frame.subject,
            input_fields,
        )


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        p.InspectionPlanned: decide_inspection_planned,
        p.InspectionRecorded: decide_inspection_recorded,
        p.ShortcomingMended: decide_shortcoming_mended,
    },
    evolve=_evolve,
    undo=_undo,
    member_actions=_member_actions,
    chair_actions=_chair_actions,
    check_change=_check_no_dependent_events,
)
