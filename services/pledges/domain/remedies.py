"""Rules for withdrawing the events of a cycle's pledge, good examples and inspections."""

from __future__ import annotations

from typing import TYPE_CHECKING, cast

from services.pledges.domain.state import Cycle, cycle_without_event
from thidua.contracts import pledges as p
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.corrections import check_publisher_may_withdraw, unknown_item_refusal
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from thidua.contracts import Event, EventData, Role


def judge_withdrawal(
    data: p.PledgeEventWithdrawn, event: Event, cycle: Cycle, roles: frozenset[Role]
) -> Judgement:
    """
    Validate the withdrawal of a recorded event.

    The event must still be in force. It cannot be withdrawn if the ranking or a later event depends on it.
    """
    item = cast("EventData", withdrawn_event_data(data))
    if refusal := check_publisher_may_withdraw(event, item, roles):
        return refusal
    if cycle_without_event(cycle, item) is None:
        return unknown_item_refusal(item)
    match item:
        case p.PledgeSigned() | p.PledgeDeclined() | p.ExampleAdopted():
            return check_scoring_open(cycle) or Recorded()
        case p.ExampleReported(example=name):
            if adopters := sorted(unit for example, unit in cycle.adopted if example == name):
                return state_fault(Fact.EXAMPLE_ADOPTED_BY(adopters[0]), Fact.WITHDRAWN_FIRST)
            return Recorded()
        case _:
            return check_inspection_has_no_dependent_events(item, cycle) or Recorded()


def check_scoring_open(cycle: Cycle) -> Refused | None:
    """Return a refusal if scoring is closed, because a change could then alter the ranking or award eligibility."""
    if not cycle.scoring_closed:
        return None
    return state_fault(Fact.RANKING_OF(cycle.frame.subject), Fact.SCORING_REOPENED_FIRST)


def check_inspection_has_no_dependent_events(item: EventData, cycle: Cycle) -> Refused | None:
    """
    Refuse to correct or withdraw an inspection step that a later step builds on.

    The plan cannot change once the inspection has a result, and the result cannot change once a unit has
    reported a fix.
    """
    match item:
        case p.InspectionPlanned(inspection=name) if cycle.inspections[name].record is not None:
            return state_fault(Fact.INSPECTION_HAS_RESULT, Fact.WITHDRAWN_FIRST)
        case p.InspectionRecorded(inspection=name) if cycle.inspections[name].mended:
            return state_fault(Fact.INSPECTION_HAS_FIX, Fact.WITHDRAWN_FIRST)
        case _:
            return None
