"""Rules for the cross-check, in which teams of member units verify other units' self-scores."""

from __future__ import annotations

from decimal import Decimal
from itertools import chain

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_named_unit,
    check_publisher,
    first_duplicate,
)
from services.units.domain.scoring.score_checks import (
    check_measured_points,
    check_not_own_unit,
    check_points_prescribed_by_rules,
    check_unit_can_be_scored,
    unscored_criterion_refusal,
)
from services.units.domain.scoring.scoring_table import check_points_range
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.deciding import Judgement, Recorded, Refused, role_required, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_cross_check_planned_event(
    data: u.CrossCheckPlanned, context: CycleContext
) -> Judgement:
    """
    Validate the plan that assigns teams to verify the units' self-assessed scores.

    Each registered unit is checked by exactly one team, of which it is not a member. A later plan replaces an
    earlier one, but a unit that was already checked must keep the same team.
    """
    if refusal := check_publisher(context, data):
        return refusal
    if context.shared_cycle_state.rulebook is None:
        return state_fault(Fact.NO_RULEBOOK, Fact.RULEBOOK)
    if data.ends < data.starts:
        return Refused(
            Code.DATE_INVALID, {"given": str(data.ends), "expected": Fact.FROM_DAY(data.starts)}
        )
    if twice := first_duplicate(tuple(team.team for team in data.teams)):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_TEAM, "given": twice})
    for team in data.teams:
        if refusal := _check_team(team, context):
            return refusal
    for units in ([team.members for team in data.teams], [team.checks for team in data.teams]):
        if unit := first_duplicate(tuple(chain.from_iterable(units))):
            return Refused(Code.TEAM_OVERLAP, {"unit": unit})
    return _check_plan_covers_all_units(data, context) or Recorded()


def _check_plan_covers_all_units(
    data: u.CrossCheckPlanned, context: CycleContext
) -> Refused | None:
    checked_by = {unit: team.team for team in data.teams for unit in team.checks}
    for unit, checked in sorted(context.cycle.checks.items()):
        if unit in context.members and checked_by.get(unit) != checked.team:
            return Refused(Code.ALREADY_DONE, {"what": Fact.CROSS_CHECK_BY(unit, checked.team)})
    missing = [unit for unit in context.scored_members if unit not in checked_by]
    return Refused(Code.SCORES_INCOMPLETE, {"missing": missing}) if missing else None


def _check_team(team: u.Team, context: CycleContext) -> Refused | None:
    for unit in (team.lead, *team.members, *team.checks):
        if refusal := check_named_unit(context, unit) or check_membership(context, unit):
            return refusal
    if team.lead not in team.members:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.MEMBER_OF_TEAM(team.team), "given": team.lead}
        )
    for unit in team.checks:
        if unit in team.members:
            return Refused(Code.SELF_SCORING, {"unit": unit})
        if refusal := check_unit_can_be_scored(context, unit):
            return refusal
    return None


def validate_cross_check_recorded_event(
    data: u.CrossCheckRecordedV3, context: CycleContext
) -> Judgement:
    """
    Validate the results of a cross-check, in which a team verifies another unit's self-assessed scores.

    A member of the assigned team must submit them, and not before the check has started.
    """
    if (
        refusal := check_publisher(context, data, data.unit)
        or check_unit_can_be_scored(context, data.unit)
        or check_not_own_unit(context, data.unit)
    ):
        return refusal
    if refusal := _check_team_is_assigned_to_unit(data, context):
        return refusal
    if data.unit in context.cycle.checks:
        return Refused(Code.ALREADY_DONE, {"what": Fact.CROSS_CHECK_OF(data.unit)})
    return _check_findings(data, context) or Recorded()


def _check_team_is_assigned_to_unit(
    data: u.CrossCheckRecordedV3, context: CycleContext
) -> Refused | None:
    plan = context.cycle.plan
    teams = () if plan is None else plan.teams
    team = next((team for team in teams if team.team == data.team), None)
    if plan is None or team is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.TEAM, "given": data.team})
    if context.event.unit not in team.members:
        return role_required((Role.TEAM,), frozenset({Role.MEMBER}))
    if data.unit in team.members:
        return Refused(Code.SELF_SCORING, {"unit": data.unit})
    if data.unit not in team.checks:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.UNIT_CHECKED_BY(data.team), "given": data.unit}
        )
    if context.day < plan.starts:
        facts = {
            "earliest": f"{plan.starts} 00:00",
            "opens": str(plan.starts),
            "received": str(context.day),
        }
        return Refused(Code.TOO_EARLY, facts)
    return None


def _check_findings(data: u.CrossCheckRecordedV3, context: CycleContext) -> Refused | None:
    rulebook, sheet = context.shared_cycle_state.rulebook, context.cycle.sheets.get(data.unit)
    if rulebook is None or sheet is None:
        needed = Fact.SCORE_SHEET_OF(data.unit)
        return state_fault(Fact.NO_SCORE_SHEET_OF(data.unit), needed)
    if twice := first_duplicate(tuple(finding.criterion for finding in data.findings)):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_FINDING, "given": twice})
    table = rulebook.scoring.criteria_for_unit(data.unit)
    points: dict[str, Decimal] = {code: mark.points for code, mark in sheet.items()}
    values: dict[str, Decimal | None] = {code: mark.value for code, mark in sheet.items()}
    for finding in data.findings:
        criterion = table.get(finding.criterion)
        if criterion is None:
            return unscored_criterion_refusal(rulebook.scoring, data.unit, finding.criterion)
        if refusal := check_points_range(criterion, finding.points, rulebook.scoring.step):
            return refusal
        if finding.points != points.get(finding.criterion) and finding.reason is None:
            return Refused(Code.REASON_REQUIRED, {"criterion": finding.criterion})
        points[finding.criterion] = finding.points
        values[finding.criterion] = (
            finding.value if finding.value is not None else values.get(finding.criterion)
        )
    for code, criterion in table.items():
        verified = points.get(code)
        if verified is None:
            return Refused(Code.SCORES_INCOMPLETE, {"missing": [code]})
        if refusal := check_points_prescribed_by_rules(
            context, data.unit, criterion, verified
        ) or check_measured_points(rulebook.scoring, criterion, verified, values.get(code)):
            return refusal
    return None
