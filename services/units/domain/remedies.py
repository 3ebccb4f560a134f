"""Rules for correcting and withdrawing the events of a cycle, including reopening scoring and the year."""

from __future__ import annotations

from typing import TYPE_CHECKING, cast

from services.units.domain import classes, reports
from services.units.domain import evidence as signed_documents
from services.units.domain.event_context import (
    CycleContext,
    check_cycle_open,
    check_publisher,
    check_scoring_open,
    check_unit_exists,
    publisher_roles,
)
from services.units.domain.scoring import protests, score_sheets
from services.units.domain.scoring.ranking import record_and_recompute_ranking
from services.units.domain.scoring.score_checks import check_not_own_unit
from services.units.domain.state import cycle_without_event
from thidua.contracts import classes as c
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.remedies import identifying_fields, withdrawn_event_data
from thidua.deciding import Judgement, Recorded, Refused, View, role_required, state_fault
from thidua.deciding.corrections import check_publisher_may_withdraw, unknown_item_refusal
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from services.units.domain.state import Cycle
    from thidua.contracts import EventData


def correction_context(data: EventData, context: CycleContext) -> CycleContext | Refused:
    """Return the context for validating a correction: the cycle as if the corrected event had not been recorded."""
    own = (identifying_fields(data)["unit"],) if data.ROLES == (Role.MEMBER,) else ()
    if refusal := check_publisher(context, data, *own):
        return refusal
    if not _is_event_in_force(context.cycle, data):
        return unknown_item_refusal(data)
    if isinstance(data, _REPLACING_EVENTS):
        return context
    return context._replace(cycle=cycle_without_event(context.cycle, data))


_REPLACING_EVENTS = (
    u.CycleOpened,
    u.RulebookAdoptedV3,
    u.ParticipationRegistered,
    u.ReportSubmittedV3,
    u.PointsAdjusted,
    u.ScoreProtestedV3,
    s.AdjustmentProtested,
    c.ClassesAdopted,
)
"""The event types whose rule compares a correction with the item that it replaces."""


def judge_withdrawal(
    data: u.CycleEventWithdrawn, context: CycleContext, view: View[Cycle]
) -> Judgement:
    """
    Validate the withdrawal of an event in a cluster's year.

    The event must still be in force, and no other event in force may depend on it.
    """
    item, publisher = cast("EventData", withdrawn_event_data(data)), context.event.unit
    changes_ranking = isinstance(item, s.ScoreReviewed | s.PointsDeducted)
    reopens_year = isinstance(item, u.CycleClosed) and context.shared_cycle_state.opened
    return (
        (None if reopens_year else check_cycle_open(context))
        or (check_unit_exists(context.registry, publisher, context.day) if publisher else None)
        or check_publisher_may_withdraw(context.event, item, publisher_roles(context))
        or (None if _is_event_in_force(context.cycle, item) else unknown_item_refusal(item))
        or _check_withdrawable(item, context)
        or (record_and_recompute_ranking(context, view) if changes_ranking else Recorded())
    )


def _is_event_in_force(cycle: Cycle, item: EventData) -> bool:  # noqa: C901, PLR0911, PLR0912 - one return per event
    """
    Return whether the event *item* was recorded and has been neither withdrawn nor superseded.

    Only the fields that identify *item* are read.
    """
    match item:
        case u.CycleOpened():
            return cycle.frame.opened
        case u.CycleClosed():
            return cycle.frame.closed
        case u.RulebookAdoptedV3(version=version):
            return version == max(cycle.frame.rulebooks, default=0)
        case u.ExceptionGranted(unit=unit, rule=rule):
            return (unit, rule) in cycle.exceptions
        case u.UnitSuspended(unit=unit):
            return unit in cycle.suspended
        case u.SuspensionLifted(unit=unit):
            return unit in cycle.lifted - cycle.suspended
        case u.ParticipationRegistered(unit=unit):
            return unit in cycle.participations
        case u.ReportSubmittedV3(unit=unit, kind=kind):
            return cycle.reports.get((unit, kind)) is not None
        case u.ReportWithdrawn(unit=unit, kind=kind):
            return (unit, kind) in cycle.restorable
        case u.PeriodReportedV2(unit=unit, period=period):
            return (unit, period) in cycle.periods
        case u.ScoreSheetSubmittedV3(unit=unit):
            return unit in cycle.sheets
        case u.CrossCheckPlanned():
            return cycle.plan is not None
        case u.CrossCheckRecordedV3(unit=unit):
            return unit in cycle.checks
        case u.PointsAdjusted(unit=unit, adjustment=name):
            return (unit, name) in cycle.adjustments
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            protest = cycle.protests.get((item.unit, item.protest))
            about_adjustment = isinstance(item, s.AdjustmentProtested)
            return protest is not None and (protest.adjustment is not None) == about_adjustment
        case u.ProtestResolved(unit=unit, protest=name):
            return (unit, name) in cycle.protests and not cycle.protests[unit, name].open
        case u.ScoringClosed():
            return cycle.scoring_closed
        case u.ScoreCorrectedV3(unit=unit, criterion=criterion):
            return (unit, "correction", criterion) in cycle.changes
        case s.BonusApproved(unit=unit, adjustment=name):
            return (unit, name) in cycle.adjustments and cycle.adjustments[unit, name].approved
        case s.ScoreReviewed(unit=unit, criterion=criterion):
            return (unit, "review", criterion) in cycle.changes
        case s.PointsDeducted(unit=unit, deduction=name):
            return (unit, name) in cycle.deductions
        case u.MidYearReviewHeld():
            return cycle.reviewed
        case u.PaperAttached(event=event, document=document):
            return (event, document) in cycle.signed
        case c.ClassesAdopted():
            return cycle.classes is not None
        case c.UnitClassed(unit=unit):
            return unit in cycle.classed
        case _:
            return False


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:  # noqa: PLR0911 - one return per event
    """Refuse a withdrawal if another event depends on the withdrawn one, or if the publisher is not responsible for it."""
    cycle = context.cycle
    match item:
        case u.CycleOpened():
            in_use = cycle.frame.rulebook or cycle.participations or any(cycle.reports.values())
            return state_fault(Fact.YEAR_IN_USE, Fact.YEAR_UNUSED) if in_use else None
        case u.ParticipationRegistered(unit=unit) | u.ExceptionGranted(unit=unit):
            if unit not in cycle.sheets or cycle_without_event(cycle, item).takes_part_in_scoring(
                unit
            ):
                return None
            return check_scoring_open(context) or state_fault(
                Fact.SCORE_SHEETS_STAND, Fact.SHEETS_WITHDRAWN_FIRST(unit)
            )
        case u.ReportWithdrawn(unit=unit):
            return reports.check_reports_open(context, unit)
        case u.ScoreSheetSubmittedV3(unit=unit):
            return check_scoring_open(context) or reports.check_not_cross_checked(context, unit)
        case u.CrossCheckPlanned():
            first = min(cycle.checks, default="")
            return check_scoring_open(context) or reports.check_not_cross_checked(context, first)
        case u.CrossCheckRecordedV3(unit=unit):
            return (
                check_scoring_open(context)
                or check_not_own_unit(context, unit)
                or _check_publisher_is_team_or_officer(context, cycle.checks[unit].team)
            )
        case u.PointsAdjusted(unit=unit, adjustment=name):
            return (
                check_scoring_open(context)
                or score_sheets.check_adjustment_changeable(context, unit, name)
                or protests.check_no_open_protest(context, unit, adjustment=name)
            )
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            return check_scoring_open(context) or protests.check_protest_unanswered(
                context, item.unit, item.protest
            )
        case (
            u.ProtestResolved(unit=unit)
            | u.ScoreCorrectedV3(unit=unit)
            | s.BonusApproved(unit=unit)
        ):
            return check_scoring_open(context) or check_not_own_unit(context, unit)
        case u.PaperAttached(event=event) if context.event.unit is not None:
            return signed_documents.check_may_attach_document(context, event)
        case c.ClassesAdopted():
            return classes.check_classes_can_be_withdrawn(context)
        case c.UnitClassed(unit=unit):
            return classes.check_role_may_classify_units(context) or check_not_own_unit(
                context, unit
            )
        case _:
            return None


def _check_publisher_is_team_or_officer(context: CycleContext, name: str) -> Refused | None:
    """
    Check that the publisher is a cluster officer or belongs to the cross-check team called *name*.

    Only members of other cross-check teams are refused here.
    """
    roles, plan = publisher_roles(context), context.cycle.plan
    teams = () if plan is None else plan.teams
    if roles & {Role.CHAIR, Role.DEPUTY, Role.AUTHORITY} or any(
        team.team == name and context.event.unit in team.members for team in teams
    ):
        return None
    return role_required((Role.TEAM,), frozenset({Role.MEMBER}))
