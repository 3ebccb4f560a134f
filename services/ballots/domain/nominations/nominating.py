"""Rules for nominating (*đề cử*) a unit for a title or an office."""

from __future__ import annotations

from services.ballots.domain.decisions import nomination_key
from services.ballots.domain.event_context import (
    EventContext,
    check_candidate,
    check_recipient_kind,
    find_title,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_nomination_submitted_event(
    data: b.NominationSubmitted, context: EventContext
) -> Judgement:
    """Validate a nomination: any member may nominate any member, including itself, but duplicates are refused."""
    if refusal := check_candidate(context, data.nominee, data.about, data.for_year):
        return refusal
    if nomination_key(data, context.shared_cycle_state.year) in context.decisions.nominations:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.NOMINATION_FOR_OFFICE(data.about, data.nominee)}
        )
    refusal = (
        _check_office_nomination(data, context)
        if data.about in OFFICES
        else _check_title_nomination(data, context)
    )
    return refusal or Recorded()


def check_eligibility(nominee: str, title: str, context: EventContext) -> Refused | None:
    """Refuse a nominee that is ineligible for *title*, citing the failed rule and the reason."""
    obstacle = context.eligibility_facts.first_failed_rule(nominee, title)
    if obstacle is None:
        return None
    rule, fact = obstacle
    return Refused(Code.NOT_ELIGIBLE, {"nominee": nominee, "rule": rule, "fact": fact})


def _check_title_nomination(data: b.NominationSubmitted, context: EventContext) -> Refused | None:
    title = find_title(context, data.about)
    if isinstance(title, Refused):
        return title
    year = context.shared_cycle_state.year
    if data.for_year not in {None, year}:
        return Refused(Code.DATE_INVALID, {"given": str(data.for_year), "expected": str(year)})
    return check_recipient_kind(title, "unit") or check_eligibility(
        data.nominee, data.about, context
    )


def _check_office_nomination(data: b.NominationSubmitted, context: EventContext) -> Refused | None:
    """
    Check the nomination of a unit as chair or deputy.

    The term of office must be this year or next year. The nominee must not be on a board that counts ballots.
    """
    year = context.shared_cycle_state.year
    if data.for_year not in {year, year + 1}:
        given = "" if data.for_year is None else str(data.for_year)
        return Refused(
            Code.DATE_INVALID, {"given": given, "expected": Fact.YEAR_OR_NEXT(year, year + 1)}
        )
    if data.nominee in context.cycle.counting_board_units:
        facts = {"needed": Fact.NOMINEES_OFF_THE_BOARD, "given": data.nominee}
        return Refused(Code.BOARD_INVALID, facts)
    return None
