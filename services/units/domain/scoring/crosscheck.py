"""Rules for the cross-check, in which teams of member units verify other units' self-scores."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import chain
from typing import Any, Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_named_unit,
    check_publisher,
    check_scoring_open,
    first_duplicate,
    publisher_roles,
)
from services.units.domain.reports import check_not_cross_checked, points_for_report_punctuality
from services.units.domain.scoring.replanning import first_plan, needs_new_plan, revised_plan
from services.units.domain.scoring.score_checks import (
    check_measured_points,
    check_not_own_unit,
    check_points_prescribed_by_rules,
    check_score,
    check_unit_can_be_scored,
    unscored_criterion_refusal,
)
from services.units.domain.scoring.score_sheets import State as SheetState
from services.units.domain.scoring.scoring_table import ZERO, check_points_range
from services.units.domain.topic import Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.rulebook import Band, CriterionV3, ScoringTableV5
from thidua.deciding import Judgement, Recorded, Refused, role_required, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.rule_versions import POINTS_COMPUTED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score, find_score_band, is_measured
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True)
class Assessment:
    """How the cluster scored a unit: by the cross-check of ``team``, with its ``findings``, by agreement, or both."""

    team: str | None = None
    findings: tuple[Score, ...] = ()
    agreed: tuple[Score, ...] | None = None


@dataclass(frozen=True, kw_only=True)
class State(SheetState):
    """The cross-check plan, and in ``checks`` the units that the cluster has scored."""

    plan: u.CrossCheckPlanned | None = None
    checks: Mapping[str, Assessment] = field(default_factory=dict)

    @property
    def checking_teams(self) -> dict[str, str]:
        """The team of each unit that has been cross-checked."""
        return {unit: check.team for unit, check in self.checks.items() if check.team}

    def has_agreed_scores(self, unit: str) -> bool:
        """Return whether the cluster's agreed scores for *unit* are in force."""
        return unit in self.checks and self.checks[unit].agreed is not None

    def cross_checked_scores(self, unit: str) -> list[Score]:
        """Return the self-scores of *unit*, then the findings. A self-score counts only through a cross-check."""
        check = self.checks.get(unit)
        if check is None or check.team is None:
            return []
        marks = self.sheets.get(unit, {}).values()
        return [*(Score(m.criterion, "self", m.points, m.value) for m in marks), *check.findings]

    def assessed_scores(self, unit: str) -> list[Score]:
        """Return the cross-checked scores of *unit*, then the agreed ones."""
        agreed = self.checks.get(unit, Assessment()).agreed
        return [*self.cross_checked_scores(unit), *(agreed or ())]


def with_assessment(cycle: Cycle, unit: str, **parts: Any) -> Cycle:
    """Return *cycle* with some *parts* of a unit's assessment replaced; an empty assessment is removed."""
    check = replace(cycle.checks.get(unit, Assessment()), **parts)
    checks = omit(cycle.checks, unit) if check == Assessment() else {**cycle.checks, unit: check}
    return replace(cycle, checks=checks)


def decide_cross_check_planned(data: u.CrossCheckPlanned, context: CycleContext) -> Judgement:
    """
    Validate the plan that assigns teams to verify the units' self-assessed scores.

    Each unit that takes part is checked by exactly one team, of which it is not a member. A later plan replaces an
    earlier one, but a unit that was already checked must keep the same team.
    """
    if refusal := check_publisher(context, data):
        return refusal
    if context.frame.rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    if data.ends < data.starts:
        return Refused(
            Code.DATE_INVALID, {"given": str(data.ends), "expected": Phrase.FROM_DAY(data.starts)}
        )
    if twice := first_duplicate(tuple(team.team for team in data.teams)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_TEAM, "given": twice})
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
    for unit, team in sorted(context.cycle.checking_teams.items()):
        if unit in context.members and checked_by.get(unit) != team:
            return Refused(Code.ALREADY_DONE, {"what": Phrase.CROSS_CHECK_BY(unit, team)})
    missing = [
        unit
        for unit in context.scored_members
        if unit not in checked_by and not context.cycle.has_agreed_scores(unit)
    ]
    return Refused(Code.SCORES_INCOMPLETE, {"missing": missing}) if missing else None


def _check_team(team: u.Team, context: CycleContext) -> Refused | None:
    outsiders = {*team.members} - {*context.members} if context.allows_outside_scorers else ()
    for unit in (team.lead, *team.members, *team.checks):
        if refusal := check_named_unit(context, unit) or (
            None if unit in outsiders else check_membership(context, unit)
        ):
            return refusal
    if team.lead not in team.members:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.MEMBER_OF_TEAM(team.team), "given": team.lead}
        )
    for unit in team.checks:
        if unit in team.members:
            return Refused(Code.SELF_SCORING, {"unit": unit})
        if refusal := check_unit_can_be_scored(context, unit):
            return refusal
    return None


def decide_cross_check_recorded(data: u.CrossCheckRecordedV3, context: CycleContext) -> Judgement:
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
    if data.unit in context.cycle.checking_teams:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CROSS_CHECK_OF(data.unit)})
    return _check_findings(data, context) or Recorded()


def _check_team_is_assigned_to_unit(
    data: u.CrossCheckRecordedV3, context: CycleContext
) -> Refused | None:
    plan = context.cycle.plan
    teams = () if plan is None else plan.teams
    team = next((team for team in teams if team.team == data.team), None)
    if plan is None or team is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TEAM, "given": data.team})
    if context.event.unit not in team.members:
        return role_required((Role.TEAM,), frozenset({Role.MEMBER}))
    if data.unit in team.members:
        return Refused(Code.SELF_SCORING, {"unit": data.unit})
    if data.unit not in team.checks:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.UNIT_CHECKED_BY(data.team), "given": data.unit}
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
    rulebook, sheet = context.frame.rulebook, context.cycle.sheets.get(data.unit)
    if sheet is None and context.allows_outside_scorers:
        sheet = {}
    if rulebook is None or sheet is None:
        needed = Phrase.SCORE_SHEET_OF(data.unit)
        return state_fault(Phrase.NO_SCORE_SHEET_OF(data.unit), needed)
    if twice := first_duplicate(tuple(finding.criterion for finding in data.findings)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_FINDING, "given": twice})
    table = rulebook.scoring.criteria_for_unit(data.unit)
    points: dict[str, Decimal] = {code: mark.points for code, mark in sheet.items()}
    values: dict[str, Decimal | None] = {code: mark.value for code, mark in sheet.items()}
    for finding in data.findings:
        criterion = table.get(finding.criterion)
        if criterion is None:
            return unscored_criterion_refusal(rulebook.scoring, data.unit, finding.criterion)
        if refusal := check_points_range(criterion, finding.points, rulebook.scoring.step):
            return refusal
        if finding.reason is None and finding.points != points.get(criterion.code, finding.points):
            return Refused(Code.REASON_REQUIRED, {"criterion": finding.criterion})
        points[finding.criterion] = finding.points
        values[finding.criterion] = (
            finding.value if finding.value is not None else values.get(finding.criterion)
        )
    if context.version >= POINTS_COMPUTED_SINCE:
        return _check_scores_complete(data, context, rulebook.scoring, values)
    for code, criterion in table.items():
        verified = points.get(code)
        if verified is None:
            return Refused(Code.SCORES_INCOMPLETE, {"missing": [code]})
        if refusal := check_points_prescribed_by_rules(
            context, data.unit, criterion, verified
        ) or check_measured_points(rulebook.scoring, criterion, verified, values.get(code)):
            return refusal
    return None


def _check_scores_complete(
    data: u.CrossCheckRecordedV3,
    context: CycleContext,
    table: ScoringTableV5,
    values: Mapping[str, Decimal | None],
) -> Refused | None:
    """Refuse findings that contradict computed points or leave a criterion without points. Computed points need no finding."""
    findings = {score.criterion: score for score in _findings(data)}
    sheet = context.cycle.sheets.get(data.unit, {})
    for code, line in table.criteria_for_unit(data.unit).items():
        if line.ladder is not None and code not in findings:
            continue
        own = None if is_measured(line) or code not in sheet else sheet[code].points
        score = findings.get(code) or Score(code, "self", own)
        if refusal := check_score(context, table, data.unit, line, score, values.get(code)):
            return refusal
    return None


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.CrossCheckPlanned() as plan:
            return replace(cycle, plan=plan)
        case u.CrossCheckRecordedV3() as record:
            return with_assessment(cycle, record.unit, team=record.team, findings=_findings(record))
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.CrossCheckPlanned():
            first = min(context.cycle.checking_teams, default="")
            return check_scoring_open(context) or check_not_cross_checked(context, first)
        case u.CrossCheckRecordedV3(unit=unit):
            return (
                check_scoring_open(context)
                or check_not_own_unit(context, unit)
                or _check_publisher_is_team_or_officer(context, context.cycle.checking_teams[unit])
            )
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.CrossCheckPlanned() if cycle.plan is not None:
            return replace(cycle, plan=None)
        case u.CrossCheckRecordedV3(unit=unit) if unit in cycle.checking_teams:
            return with_assessment(cycle, unit, team=None, findings=())
        case _:
            return None


def _findings(record: u.CrossCheckRecordedV3) -> tuple[Score, ...]:
    return tuple(Score(f.criterion, "cross-check", f.points, f.value) for f in record.findings)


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


def _available_cross_check_plan_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the actions that plan which teams verify which units' scores.

    One is prefilled with the current plan, if there is one, and one with that plan adjusted to the current
    members. The default plan has two teams that check each other's units.
    """
    plan = context.cycle.plan
    subject = context.frame.subject
    input_fields = frozenset(u.CrossCheckPlanned.model_fields)
    is_required = needs_new_plan(context)
    if plan is not None:
        if not is_required:
            yield Offer(plan, subject, input_fields)
        yield Offer(revised_plan(plan, context), subject, input_fields, is_required=is_required)
    if first := first_plan(context):
        yield Offer(first, subject, input_fields, is_required=is_required)


def _available_cross_check_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    plan = context.cycle.plan
    if plan is None:
        return
    for team in plan.teams:
        if unit not in team.members:
            continue
        for checked in team.checks:
            findings = tuple(_suggest_score_corrections(context, checked))
            yield Offer(
                u.CrossCheckRecordedV3(unit=checked, team=team.team, findings=findings),
                context.frame.subject,
                frozenset({"findings"}),
                Deadline(date=plan.ends, kind="at-latest"),
                is_required=not context.cycle.has_agreed_scores(checked),
            )


def _suggest_score_corrections(context: CycleContext, unit: str) -> Iterator[u.FindingV3]:
    """
    Yield a suggested correction for each self-assessed score that differs from what the scoring table prescribes.

    The table prescribes points by how late a report was or by the range in which a measured value lies.
    """
    rulebook, sheet = context.frame.rulebook, context.cycle.sheets.get(unit, {})
    if rulebook is None:
        return
    for code, line in rulebook.scoring.criteria_for_unit(unit).items():
        mark = sheet.get(code)
        if mark is None:
            if line.ladder is None:
                yield _example_finding(line)
            continue
        points, value = mark.points, mark.value
        if line.ladder is not None:
            points = points_for_report_punctuality(context, unit, line.ladder)
        elif line.bands:
            band = None if value is None else find_score_band(line.bands, value)
            if band is None:
                band = next(
                    (candidate for candidate in line.bands if candidate.points == points),
                    line.bands[0],
                )
                value = _example_value_in_score_band(band)
            points = band.points
        if (points, value) != (mark.points, mark.value):
            yield u.FindingV3(criterion=code, points=points, value=value, reason=TEXT)


def _example_finding(line: CriterionV3) -> u.FindingV3:
    """Return an example of a finding on a criterion that the unit has not scored itself."""
    points, value = measured_examples(line)[0] if is_measured(line) else (ZERO, None)
    return u.FindingV3(criterion=line.code, points=points, value=value)


def measured_examples(line: CriterionV3) -> list[tuple[Decimal, Decimal]]:
    """Return examples of the points of a computed criterion, each with a measured value that gives them."""
    if line.target is not None:
        return [(ZERO, ZERO), (line.maximum, line.target)]
    return [(band.points, _example_value_in_score_band(band)) for band in line.bands]


def _example_value_in_score_band(band: Band) -> Decimal:
    """Return an example of a measured value that lies within the scoring range *band*."""
    if band.low_belongs:
        return band.low
    return band.high if band.high_belongs else (band.low + band.high) / 2


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.CrossCheckPlanned: decide_cross_check_planned,
        u.CrossCheckRecordedV3: decide_cross_check_recorded,
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    member_actions=_available_cross_check_actions,
    chair_actions=_available_cross_check_plan_actions,
)
