"""Rules for a cycle's lifecycle: opening, registrations, exceptions, suspensions, mid-year review and closing."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Final, get_args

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
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Rule
from thidua.deciding import (
    Judgement,
    Recorded,
    Refused,
    check_required_role,
    stale_fault,
    state_fault,
)
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import members_in_cycle_year, regulation_in_force
from thidua.deciding.rule_versions import SCORED_WITHOUT_REGISTRATION_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.deadlines import missed_deadline_refusal
from thidua_server.rules.joining import exempting_days, fell_due_before, owed_since
lazy from services.units.domain.state import Cycle

_FULL_PERCENT: Final = Decimal(100)


@dataclass(frozen=True)
class Participation:
    """A unit's registration for the year; *women* is the percentage of women that the unit declared."""

    women: Decimal | None
    rx: datetime


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """Who takes part in the year, by unit code."""

    exceptions: frozenset[tuple[str, str]] = frozenset()
    suspended: frozenset[str] = frozenset()
    lifted: frozenset[str] = frozenset()
    participations: Mapping[str, Participation] = field(default_factory=dict)
    reviewed: bool = False

    def is_registered(self, unit: str) -> bool:
        """Return whether *unit* registered or was exempted from registering."""
        return unit in self.participations or (unit, "registration") in self.exceptions

    def is_registration_optional(self, version: int) -> bool:
        """Return whether judge *version* scores every member of this year, registered or not."""
        rulebook = self.frame.rulebook
        if version < SCORED_WITHOUT_REGISTRATION_SINCE or rulebook is None:
            return False
        return not rulebook.requirements.registration


def decide_cycle_opened(_data: u.CycleOpened, context: CycleContext) -> Judgement:
    """Validate the opening of a cycle: the authority opens it once, for an existing cluster."""
    if context.frame.opened and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CYCLE_NAMED(context.frame.subject)})
    if context.frame.cluster not in context.registry.clusters:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Phrase.CLUSTER, "given": context.frame.cluster},
        )
    return (
        check_required_role(context.event, publisher_roles(context), context.frame.year)
        or Recorded()
    )


def decide_cycle_closed(_data: u.CycleClosed, context: CycleContext) -> Judgement:
    """Validate the closing of a cycle: the authority closes it once."""
    if context.frame.closed:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.END_OF(context.frame.subject)})
    return (
        check_cycle_open(context)
        or check_required_role(context.event, publisher_roles(context), context.frame.year)
        or Recorded()
    )


def decide_participation_registered(
    data: u.ParticipationRegistered, context: CycleContext
) -> Judgement:
    """
    Validate a member's registration for the year's competition.

    A member registers only once. It must do so before the deadline, unless it was granted an exception
    or, from judge version 9, joined after the deadline.
    """
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    regulation = regulation_in_force(context.registry, context.frame)
    if regulation is None:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Phrase.REGULATION, "given": str(context.frame.year)},
        )
    original = context.cycle.participations.get(data.unit)
    if original is not None and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.REGISTRATION_OF(data.unit)})
    # The share of women is a tie-break of the ranking.
    if (
        original
        and original.women != data.women_percent
        and (refusal := check_scoring_open(context))
    ):
        return refusal
    excepted = original is not None or (data.unit, "registration") in context.cycle.exceptions
    received = format_local_time(context.rx)
    joined = exempting_days(context.registry, context.frame, context.version).get(data.unit)
    is_exempt = fell_due_before(regulation.deadlines.registration, joined)
    if not (excepted or is_exempt) and (
        refusal := missed_deadline_refusal(regulation, "registration", context.day, received)
    ):
        return refusal
    if twice := first_duplicate(tuple((aim.title, aim.who) for aim in data.aims)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_AIM, "given": " ".join(twice)})
    titles = {title.code for title in regulation.titles}
    for aim in data.aims:
        # The province confers titles on divisions and individuals, so the regulation need not list them.
        if aim.who == "unit" and aim.title not in titles:
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TITLE, "given": aim.title})
    if data.women_percent is not None and not 0 <= data.women_percent <= _FULL_PERCENT:
        facts = {
            "criterion": Phrase.WOMEN_PERCENT,
            "min": "0",
            "max": "100",
            "given": format_points(data.women_percent),
        }
        return Refused(Code.CRITERION_OUT_OF_RANGE, facts)
    return Recorded()


def decide_exception_granted(data: u.ExceptionGranted, context: CycleContext) -> Judgement:
    """Validate an exception that exempts one member from one rule; it can be granted only once."""
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    if (data.unit, data.rule) in context.cycle.exceptions:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.EXCEPTION_FOR(data.rule, data.unit)})
    return Recorded()


def decide_unit_suspended(data: u.UnitSuspended, context: CycleContext) -> Judgement:
    """Validate a suspension: the unit must be a member and not already suspended."""
    if refusal := check_publisher(context, data, data.unit) or check_membership(context, data.unit):
        return refusal
    if data.unit in context.cycle.suspended:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.SUSPENSION_OF(data.unit)})
    return Recorded()


def decide_suspension_lifted(data: u.SuspensionLifted, context: CycleContext) -> Judgement:
    """Validate the lifting of a suspension: the unit must currently be suspended."""
    if refusal := check_publisher(context, data):
        return refusal
    if data.unit not in context.cycle.suspended:
        return state_fault(Phrase.NOT_SUSPENDED(data.unit), Phrase.SUSPENDED(data.unit))
    return Recorded()


def decide_mid_year_review_held(data: u.MidYearReviewHeld, context: CycleContext) -> Judgement:
    """
    Validate the record of the mid-year review meeting.

    The meeting is recorded once, after it has taken place. Every attendee must have been a member on that
    day.
    """
    if refusal := check_publisher(context, data):
        return refusal
    if context.cycle.reviewed:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.MID_YEAR_REVIEW(context.frame.year)})
    if data.held_on > context.day:
        return Refused(
            Code.DATE_INVALID,
            {"given": str(data.held_on), "expected": Phrase.UNTIL_DAY(context.day)},
        )
    if refusal := stale_fault(data.held_on, context.frame.year, context.version):
        return refusal
    if twice := first_duplicate(data.present):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_PRESENT_UNIT, "given": twice})
    members = members_in_cycle_year(context.registry, context.frame, data.held_on, context.version)
    for unit in data.present:
        if unit not in members:
            facts = {
                "unit": unit,
                "cycle": context.frame.subject,
                "year": context.frame.year,
            }
            return Refused(Code.NOT_MEMBER, facts)
    return Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ExceptionGranted(unit=unit, rule=rule):
            return replace(cycle, exceptions=cycle.exceptions | {(unit, rule)})
        case u.UnitSuspended(unit=unit):
            return replace(cycle, suspended=cycle.suspended | {unit})
        case u.SuspensionLifted(unit=unit):
            return replace(cycle, suspended=cycle.suspended - {unit}, lifted=cycle.lifted | {unit})
        case u.ParticipationRegistered(unit=unit, women_percent=women):
            original = cycle.participations.get(unit)
            participation = Participation(
                women, event.effective if original is None else original.rx
            )
            return replace(cycle, participations={**cycle.participations, unit: participation})
        case u.MidYearReviewHeld():
            return replace(cycle, reviewed=True)
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.CycleOpened():
            in_use = (
                context.cycle.frame.rulebook
                or context.cycle.participations
                or any(context.cycle.reports.values())
            )
            return state_fault(Phrase.YEAR_IN_USE, Phrase.YEAR_UNUSED) if in_use else None
        case u.ParticipationRegistered(unit=unit) | u.ExceptionGranted(unit=unit):
            rest = _undo(context.cycle, item) or context.cycle
            if unit not in context.cycle.sheets or rest.can_be_scored(unit, context.version):
                return None
            return check_scoring_open(context) or state_fault(
                Phrase.SCORE_SHEETS_STAND, Phrase.SHEETS_WITHDRAWN_FIRST(unit)
            )
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.CycleOpened() if cycle.frame.opened:
            return cycle
        case u.CycleClosed() if cycle.frame.closed:
            return cycle
        case u.ExceptionGranted(unit=unit, rule=rule) if (unit, rule) in cycle.exceptions:
            return replace(cycle, exceptions=cycle.exceptions - {(unit, rule)})
        case u.UnitSuspended(unit=unit) if unit in cycle.suspended:
            return replace(cycle, suspended=cycle.suspended - {unit})
        case u.SuspensionLifted(unit=unit) if unit in cycle.lifted - cycle.suspended:
            return replace(cycle, suspended=cycle.suspended | {unit}, lifted=cycle.lifted - {unit})
        case u.ParticipationRegistered(unit=unit) if unit in cycle.participations:
            return replace(cycle, participations=omit(cycle.participations, unit))
        case u.MidYearReviewHeld() if cycle.reviewed:
            return replace(cycle, reviewed=False)
        case _:
            return None


def is_registration_needed(context: CycleContext) -> bool:
    """Return whether a member that does not register now may lose its eligibility or its cross-check."""
    rulebook = context.frame.rulebook
    if context.cycle.scoring_closed or context.cycle.is_registration_optional(context.version):
        return False
    if rulebook is None or rulebook.requirements.registration or context.cycle.plan is not None:
        return True
    return not context.allows_agreed_scores


def _available_registration_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    regulation = regulation_in_force(context.registry, context.frame)
    titles = () if regulation is None else regulation.titles
    aims = tuple(u.Aim(title=title.code) for title in titles[:1]) or (u.Aim(title="0"),)
    offer = Offer(
        u.ParticipationRegistered(unit=unit, aims=aims),
        context.frame.subject,
        frozenset({"aims", "goals", "women_percent"}),
        None if regulation is None else regulation.deadlines.registration,
        is_required=True,
    )
    is_needed = is_registration_needed(context)
    yield owed_since(context.joining_day(unit), offer, is_needed=is_needed)


def _available_mid_year_review_actions(context: CycleContext) -> Iterator[Offer]:
    if context.members:
        reported = (
            context.cycle.report_arrival_time(unit, "half-year", context.version)
            for unit in context.members
        )
        review = u.MidYearReviewHeld(
            held_on=context.day,
            place=TEXT,
            present=context.members,
            reports=sum(report is not None for report in reported),
        )
        yield Offer(review, context.frame.subject, frozenset(u.MidYearReviewHeld.model_fields))


def _available_authority_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the authority's candidate actions; the user chooses the unit for an exception or a suspension."""
    subject, cycle = context.frame.subject, context.cycle
    # Closing a year that has not begun can only be a mistake.
    if context.day.year >= context.frame.year:
        yield Offer(u.CycleClosed(), subject, frozenset({"reason"}))
    pairs = ((unit, rule) for unit in context.members for rule in get_args(Rule))
    if (
        ungranted := next((pair for pair in pairs if pair not in cycle.exceptions), None)
    ) is not None:
        granted = u.ExceptionGranted(unit=ungranted[0], rule=ungranted[1], reason=TEXT)
        yield Offer(granted, subject, frozenset({"unit", "rule", "reason", "basis"}))
    for unit in [unit for unit in context.members if unit not in cycle.suspended][:1]:
        suspended = u.UnitSuspended(unit=unit, reason=TEXT, basis=TEXT)
        yield Offer(suspended, subject, frozenset({"unit", "reason", "basis"}))
    for unit in sorted(cycle.suspended):
        lifted = u.SuspensionLifted(unit=unit, reason=TEXT, basis=TEXT)
        yield Offer(lifted, subject, frozenset({"reason", "basis"}))


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.CycleOpened: decide_cycle_opened,
        u.CycleClosed: decide_cycle_closed,
        u.ExceptionGranted: decide_exception_granted,
        u.UnitSuspended: decide_unit_suspended,
        u.SuspensionLifted: decide_suspension_lifted,
        u.ParticipationRegistered: decide_participation_registered,
        u.MidYearReviewHeld: decide_mid_year_review_held,
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    replacing=(u.CycleOpened, u.ParticipationRegistered),
    member_actions=_available_registration_actions,
    chair_actions=_available_mid_year_review_actions,
    authority_actions=_available_authority_actions,
)
