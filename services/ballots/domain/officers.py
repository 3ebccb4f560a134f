"""Rules for appointing and recognising a year's chair and deputy (*Cụm trưởng, Cụm phó*)."""

from __future__ import annotations

from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_past_date,
    office_occupancy,
)
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.registry import Officer, more_deputies
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_incumbent_officer_registration(
    data: b.OfficerCarriedOver, context: EventContext
) -> Judgement:
    """
    Validate the authority's appointment of a chair or deputy without a ballot; the office must be vacant.

    From version 2 of the decision rules, an office also counts as vacant in two more cases:

    - Its holder has merged or left.
    - The authority refused to recognise the holder, and no acting chair can call a new election.
    """
    officer = _office_holder(data.office, context)
    seat = office_occupancy(
        data.office, context.shared_cycle_state, context.registry, context.day, context.version
    )
    joins = bool(seat.held) and seat.vacant_seats > 0 and data.unit not in seat.held
    if officer is not None and not joins and not _has_vacated_office(officer, context):
        return Refused(Code.ALREADY_DONE, {"what": Fact.OFFICE_OF_UNIT(data.office, officer.unit)})
    return (
        check_membership(context, data.unit)
        or _check_not_in_other_office(data.office, data.unit, context)
        or check_past_date(context, data.elected_on)
        or Recorded()
    )


def validate_officer_recognised_event(
    data: b.OfficerRecognised, context: EventContext
) -> Judgement:
    """Check that the authority recognises only the officer whom the members elected (TT 07/2019 Art 6(2))."""
    officer = _find_officer(data.office, data.unit, context)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "recognised":
        return Refused(Code.ALREADY_DONE, {"what": Fact.OFFICER_RECOGNISED(data.office, data.unit)})
    if officer.status == "refused":
        return state_fault(b.RecognitionRefused.word(), Fact.ELECTED)
    return (
        check_membership(context, data.unit)
        or _check_not_in_other_office(data.office, data.unit, context)
        or check_past_date(context, data.decided_on)
        or Recorded()
    )


def validate_officer_recognition_refusal(
    data: b.RecognitionRefused, context: EventContext
) -> Judgement:
    """Validate the authority's refusal to recognise a newly elected officer, after which the members vote again."""
    officer = _find_officer(data.office, data.unit, context)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "refused":
        return Refused(Code.ALREADY_DONE, {"what": Fact.RECOGNITION_REFUSED_TO(data.office)})
    if officer.status != "elected":
        return state_fault(officer.status, Fact.ELECTED)
    return check_past_date(context, data.decided_on) or Recorded()


def _office_holder(office: b.Office, context: EventContext) -> Officer | None:
    return (
        context.shared_cycle_state.chair if office == "chair" else context.shared_cycle_state.deputy
    )


def _has_vacated_office(officer: Officer, context: EventContext) -> bool:
    if context.version == 1:
        return False
    if officer.status == "refused":
        return context.acting is None
    return officer.unit not in context.members


def _find_officer(office: b.Office, unit: str, context: EventContext) -> Officer | Refused:
    """Return the officer record of *unit* for *office*, or a refusal if the unit does not hold that office."""
    officer = _office_holder(office, context)
    if office == "deputy" and unit in more_deputies(
        context.registry, context.shared_cycle_state, context.day, context.version
    ):
        officer = next(
            deputy for deputy in context.shared_cycle_state.further if deputy.unit == unit
        )
    if officer is None:
        elected = b.ChairElected if office == "chair" else b.DeputyElected
        return state_fault(Fact.NO_OFFICER(office), elected.word())
    if officer.unit != unit:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.OFFICE_ELECTED(office), "given": unit})
    return officer


def _check_not_in_other_office(
    office: b.Office, unit: str, context: EventContext
) -> Refused | None:
    """Refuse a unit that already holds the year's other office."""
    other: b.Office = "deputy" if office == "chair" else "chair"
    holder = _office_holder(other, context)
    further = (
        more_deputies(context.registry, context.shared_cycle_state, context.day, context.version)
        if other == "deputy"
        else ()
    )
    if unit not in further and (
        holder is None or holder.status == "refused" or holder.unit != unit
    ):
        return None
    return Refused(Code.OVERLAP, {"what": other, "given": unit})
