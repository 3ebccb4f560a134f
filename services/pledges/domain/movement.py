"""Rules for an emulation movement's activities during the year: good examples, inspections and corrective actions."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from thidua.contracts import pledges as p
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from services.pledges.domain.state import Cycle


def validate_good_practice_report(data: p.ExampleReported, cycle: Cycle) -> Judgement:
    """Validate a report of a good example (a model practice); only the unit that first reported it may update it."""
    example = cycle.examples.get(data.example)
    if example is not None and example.unit != data.unit:
        return Refused(Code.OVERLAP, {"what": Fact.GOOD_EXAMPLE})
    return Recorded()


def validate_good_practice_follow_up(
    data: p.ExampleFollowed | p.ExampleAdopted, cycle: Cycle
) -> Judgement:
    """
    Validate an event that follows up or adopts a good-practice example reported this year.

    A unit may not adopt its own example.
    """
    example = cycle.examples.get(data.example)
    if example is None:
        return _unknown_reference_refusal(Fact.GOOD_EXAMPLE, data.example)
    if isinstance(data, p.ExampleAdopted) and data.unit == example.unit:
        return state_fault(Fact.OWN_EXAMPLE, Fact.EXAMPLE_OF_ANOTHER)
    return Recorded()


def validate_inspection_planned_event(
    data: p.InspectionPlanned, cycle: Cycle, members: tuple[str, ...]
) -> Judgement:
    """
    Validate an inspection plan: members inspect other members, never themselves.

    A later plan replaces an earlier one until the result is recorded.
    """
    inspection = cycle.inspections.get(data.inspection)
    if inspection is not None and inspection.record is not None:
        return Refused(Code.ALREADY_DONE, {"what": p.InspectionRecorded.word()})
    for unit in (data.lead, *data.members, *data.inspected):
        if unit not in members:
            return Refused(Code.NOT_MEMBER, {"unit": unit, "year": str(cycle.frame.year)})
    if data.lead not in data.members:
        return _unknown_reference_refusal(Fact.MEMBER_OF_TEAM(data.inspection), data.lead)
    if self_inspecting := sorted(set(data.members).intersection(data.inspected)):
        return Refused(Code.TEAM_OVERLAP, {"unit": self_inspecting[0]})
    return Recorded()


def validate_inspection_recorded_event(
    data: p.InspectionRecorded, cycle: Cycle, today: date
) -> Judgement:
    """
    Validate the result of an inspection.

    A member of the inspection team must report it, on or after the planned date. It may only concern the
    inspected units.
    """
    inspection = cycle.inspections.get(data.inspection)
    if inspection is None or data.unit not in inspection.plan.members:
        return _unknown_reference_refusal(Fact.INSPECTION_OF_TEAM, data.inspection)
    if inspection.mended:
        return Refused(Code.ALREADY_DONE, {"what": p.ShortcomingMended.word()})
    if data.held_on > today:
        expected = Fact.DAY_OR_EARLIER(today)
        return Refused(Code.DATE_INVALID, {"given": str(data.held_on), "expected": expected})
    if data.held_on < inspection.plan.starts:
        expected = Fact.DAY_OR_LATER(inspection.plan.starts)
        return Refused(Code.DATE_INVALID, {"given": str(data.held_on), "expected": expected})
    names = [item.shortcoming for item in data.shortcomings]
    if len(set(names)) != len(names):
        return Refused(Code.OVERLAP, {"what": Fact.SHORTCOMING})
    not_inspected = [
        item.of for item in data.shortcomings if item.of not in inspection.plan.inspected
    ]
    return (
        _unknown_reference_refusal(Fact.INSPECTED_UNIT, not_inspected[0])
        if not_inspected
        else Recorded()
    )


def validate_shortcoming_fixed_event(data: p.ShortcomingMended, cycle: Cycle) -> Judgement:
    """Validate a unit's report that it fixed a shortcoming found by an inspection; a later report replaces it."""
    inspection = cycle.inspections.get(data.inspection)
    shortcomings = (
        inspection.record.shortcomings
        if inspection is not None and inspection.record is not None
        else ()
    )
    if not any(
        (item.shortcoming, item.of) == (data.shortcoming, data.unit) for item in shortcomings
    ):
        return _unknown_reference_refusal(Fact.SHORTCOMING, data.shortcoming)
    return Recorded()


def _unknown_reference_refusal(what: str, given: str) -> Refused:
    return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": given})
