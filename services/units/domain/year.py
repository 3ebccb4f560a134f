"""Rules for a cycle's lifecycle: opening, registrations, exceptions, suspensions, mid-year review and closing."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_cycle_open,
    check_membership,
    check_publisher,
    check_scoring_open,
    first_duplicate,
    format_local_time,
    publisher_roles,
)
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding import Judgement, Recorded, Refused, role_fault, stale_fault, state_fault
from thidua.deciding.deadlines import missed_deadline_refusal
from thidua.deciding.registry import members_in_cycle_year, regulation_in_force
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_FULL_PERCENT: Final = Decimal(100)


def validate_cycle_opened_event(context: CycleContext) -> Judgement:
    """Validate the opening of a cycle: the authority opens it once, for an existing cluster."""
    if context.shared_cycle_state.opened and context.event.correction is None:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.CYCLE_NAMED(context.shared_cycle_state.subject)}
        )
    if context.shared_cycle_state.cluster not in context.registry.clusters:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Fact.CLUSTER, "given": context.shared_cycle_state.cluster},
        )
    return (
        role_fault(context.event, publisher_roles(context), context.shared_cycle_state.year)
        or Recorded()
    )


def validate_cycle_closed_event(context: CycleContext) -> Judgement:
    """Validate the closing of a cycle: the authority closes it once."""
    if context.shared_cycle_state.closed:
        return Refused(Code.ALREADY_DONE, {"what": Fact.END_OF(context.shared_cycle_state.subject)})
    return (
        check_cycle_open(context)
        or role_fault(context.event, publisher_roles(context), context.shared_cycle_state.year)
        or Recorded()
    )


def validate_participation_registered_event(
    data: u.ParticipationRegistered, context: CycleContext
) -> Judgement:
    """
    Validate a member's registration for the year's competition.

    A member registers only once. It must do so before the deadline, unless it was granted an exception.
    """
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    regulation = regulation_in_force(context.registry, context.shared_cycle_state)
    if regulation is None:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Fact.REGULATION, "given": str(context.shared_cycle_state.year)},
        )
    original = context.cycle.participations.get(data.unit)
    if original is not None and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": Fact.REGISTRATION_OF(data.unit)})
    # The share of women is a tie-break of the ranking.
    if (
        original
        and original.women != data.women_percent
        and (refusal := check_scoring_open(context))
    ):
        return refusal
    excepted = original is not None or (data.unit, "registration") in context.cycle.exceptions
    received = format_local_time(context.rx)
    if not excepted and (
        refusal := missed_deadline_refusal(regulation, "registration", context.day, received)
    ):
        return refusal
    if twice := first_duplicate(tuple((aim.title, aim.who) for aim in data.aims)):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_AIM, "given": " ".join(twice)})
    titles = {title.code for title in regulation.titles}
    for aim in data.aims:
        # The province confers titles on divisions and individuals, so the regulation need not list them.
        if aim.who == "unit" and aim.title not in titles:
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.TITLE, "given": aim.title})
    if data.women_percent is not None and not 0 <= data.women_percent <= _FULL_PERCENT:
        facts = {
            "criterion": Fact.WOMEN_PERCENT,
            "min": "0",
            "max": "100",
            "given": format_points(data.women_percent),
        }
        return Refused(Code.CRITERION_OUT_OF_RANGE, facts)
    return Recorded()


def validate_rule_exemption_granted_event(
    data: u.ExceptionGranted, context: CycleContext
) -> Judgement:
    """Validate an exception that exempts one member from one rule; it can be granted only once."""
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    if (data.unit, data.rule) in context.cycle.exceptions:
        return Refused(Code.ALREADY_DONE, {"what": Fact.EXCEPTION_FOR(data.rule, data.unit)})
    return Recorded()


def validate_unit_suspended_event(data: u.UnitSuspended, context: CycleContext) -> Judgement:
    """Validate a suspension: the unit must be a member and not already suspended."""
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    if data.unit in context.cycle.suspended:
        return Refused(Code.ALREADY_DONE, {"what": Fact.SUSPENSION_OF(data.unit)})
    return Recorded()


def validate_suspension_lifted_event(data: u.SuspensionLifted, context: CycleContext) -> Judgement:
    """Validate the lifting of a suspension: the unit must currently be suspended."""
    if refusal := check_publisher(context, data):
        return refusal
    if data.unit not in context.cycle.suspended:
        return state_fault(Fact.NOT_SUSPENDED(data.unit), Fact.SUSPENDED(data.unit))
    return Recorded()


def validate_mid_year_review_held_event(
    data: u.MidYearReviewHeld, context: CycleContext
) -> Judgement:
    """
    Validate the record of the mid-year review meeting.

    The meeting is recorded once, after it has taken place. Every attendee must have been a member on that
    day.
    """
    if refusal := check_publisher(context, data):
        return refusal
    if context.cycle.reviewed:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.MID_YEAR_REVIEW(context.shared_cycle_state.year)}
        )
    if data.held_on > context.day:
        return Refused(
            Code.DATE_INVALID, {"given": str(data.held_on), "expected": Fact.UNTIL_DAY(context.day)}
        )
    if refusal := stale_fault(data.held_on, context.shared_cycle_state.year, context.version):
        return refusal
    if twice := first_duplicate(data.present):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_PRESENT_UNIT, "given": twice})
    members = members_in_cycle_year(
        context.registry, context.shared_cycle_state, data.held_on, context.version
    )
    for unit in data.present:
        if unit not in members:
            facts = {
                "unit": unit,
                "cycle": context.shared_cycle_state.subject,
                "year": context.shared_cycle_state.year,
            }
            return Refused(Code.NOT_MEMBER, facts)
    return Recorded()
