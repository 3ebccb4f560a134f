"""
Checks that the points given to a unit are allowed by the scoring table.

This includes points that the table prescribes for late reports (ladders) and for ranges of a measured value
(bands).
"""

from decimal import Decimal

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_participation,
    check_scoring_open,
)
from services.units.domain.reports import points_for_report_punctuality
from services.units.domain.scoring.scoring_table import check_points_range
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Criterion, CriterionV3, ScoringTableV5, proportional_points
from thidua.deciding import Refused, state_fault
from thidua.deciding.rule_versions import CORRECTION_KEEPS_PLACE_SINCE, POINTS_COMPUTED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score, find_score_band, is_measured, points_of


def verified_scores(context: CycleContext, unit: str) -> dict[str, Score]:
    """Return the score of *unit* that counts for each criterion; there is none until the cluster has scored it."""
    frame = context.frame
    if frame.rulebook is None or unit not in context.cycle.checks:
        return {}
    return context.cycle.verified_scores(
        frame.rulebook.scoring, unit, context.registry, context.version
    )


def verified_points(context: CycleContext, unit: str) -> dict[str, Decimal]:
    """Return the points of *unit* by criterion, with every decision applied."""
    return points_of(verified_scores(context, unit))


def is_correction_in_place(context: CycleContext) -> bool:
    """Return whether the event is a correction that stays behind later decisions, so that they need not be undone."""
    return context.event.correction is not None and context.version >= CORRECTION_KEEPS_PLACE_SINCE


def check_unit_can_be_scored(context: CycleContext, unit: str) -> Refused | None:
    """Refuse to score *unit* if scoring is closed, or if the unit is not a member or has not registered."""
    return (
        check_scoring_open(context)
        or check_membership(context, unit)
        or check_participation(context, unit)
    )


def check_unit_can_score_itself(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a unit's own sheet or claim like any other score. Where agreed scores need no registration, these need none either."""
    if context.allows_agreed_scores:
        return check_scoring_open(context) or check_membership(context, unit)
    return check_unit_can_be_scored(context, unit)


def check_not_own_unit(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a publisher that decides on its own unit's points."""
    return Refused(Code.SELF_SCORING, {"unit": unit}) if context.event.unit == unit else None


def check_criterion_points(
    table: ScoringTableV5, unit: str, code: str, points: Decimal
) -> Refused | None:
    """
    Refuse *points* that the scoring table does not allow for one criterion of *unit*.

    The argument *code* is the criterion code. The criterion must apply to the unit, and the points must fit
    its range and score increment.
    """
    criterion = table.criteria_for_unit(unit).get(code)
    if criterion is None:
        return unscored_criterion_refusal(table, unit, code)
    return check_points_range(criterion, points, table.step)


def unscored_criterion_refusal(table: ScoringTableV5, unit: str, code: str) -> Refused:
    """Return the refusal for points on a criterion that is not in the table or does not apply to *unit*."""
    if code in table.lines:
        return state_fault(Phrase.CRITERION_EXEMPT(unit, code), Phrase.CRITERION_LEFT_OUT)
    return Refused(Code.CRITERION_UNKNOWN, {"criterion": code})


def check_not_reviewed(context: CycleContext, unit: str, code: str) -> Refused | None:
    """Refuse to contest or change points that the authority has set."""
    if (unit, "review", code) in context.cycle.changes and not is_correction_in_place(context):
        return state_fault(Phrase.REVIEW_OF(code, unit), Phrase.REVIEW_WITHDRAWN_FIRST)
    return None


def check_points_set_by_decision(
    context: CycleContext, table: ScoringTableV5, unit: str, score: Score, points: Decimal
) -> Refused | None:
    """
    Validate the *score*, with its *points*, that a protest's answer, a correction or a review gives *unit*.

    The scoring table must allow the points. Only the authority changes what it has reviewed.
    """
    code = score.criterion
    if refusal := check_criterion_points(table, unit, code, points) or (
        None if score.ground == "review" else check_not_reviewed(context, unit, code)
    ):
        return refusal
    line = table.criteria_for_unit(unit)[code]
    if context.version < POINTS_COMPUTED_SINCE:
        return check_points_prescribed_by_rules(context, unit, line, points)
    current = verified_scores(context, unit).get(code)
    return check_score(context, table, unit, line, score, current.value if current else None)


def check_score(
    context: CycleContext,
    table: ScoringTableV5,
    unit: str,
    line: CriterionV3,
    score: Score,
    value: Decimal | None,
) -> Refused | None:
    """
    Refuse a *score* that does not fit its criterion or contradicts the computed points, from judge version 4.

    The argument *value* is the measured value that applies if the score gives none.
    """
    if context.event.correction is not None and score in context.view.cycle(
        context.event.subject
    ).entered_scores(unit, context.version):
        # A correction may repeat the rest of its original, even if a date or the table has changed since.
        return None
    points = score.points
    if points is not None and (refusal := check_points_range(line, points, table.step)):
        return refusal
    if is_measured(line):
        measured = value if score.value is None else score.value
        return check_measured_points(table, line, points, measured)
    if points is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [line.code]})
    return check_points_prescribed_by_rules(context, unit, line, points)


def check_points_prescribed_by_rules(
    context: CycleContext, unit: str, criterion: Criterion, points: Decimal
) -> Refused | None:
    """
    Refuse *points* that differ from those that the scoring table prescribes for a criterion.

    The table can prescribe points by how late a report was or by the range in which a measured value lies.
    """
    expected: tuple[Decimal, ...]
    if criterion.ladder is not None:
        expected = (points_for_report_punctuality(context, unit, criterion.ladder),)
    else:
        expected = tuple(sorted({band.points for band in criterion.bands}))
    return (
        _points_mismatch_refusal(criterion, expected, points)
        if expected and points not in expected
        else None
    )


def check_measured_points(
    table: ScoringTableV5, criterion: CriterionV3, points: Decimal | None, value: Decimal | None
) -> Refused | None:
    """Refuse *points* that differ from those that the criterion prescribes for the measured *value*."""
    if not is_measured(criterion):
        return None
    if value is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [Phrase.MEASURED_VALUE(criterion.code)]})
    if criterion.target is not None:
        expected = proportional_points(
            criterion.maximum, criterion.target, value, table.step, table.rounding
        )
        return _check_equal_points(criterion, expected, points)
    band = find_score_band(criterion.bands, value)
    if band is None:
        low, high = min(b.low for b in criterion.bands), max(b.high for b in criterion.bands)
        bounds = {"min": format_points(low), "max": format_points(high)}
        return Refused(
            Code.CRITERION_OUT_OF_RANGE,
            {"criterion": criterion.code, **bounds, "given": format_points(value)},
        )
    return _check_equal_points(criterion, band.points, points)


def _check_equal_points(
    criterion: Criterion, expected: Decimal, given: Decimal | None
) -> Refused | None:
    if given is None or given == expected:
        return None
    return _points_mismatch_refusal(criterion, (expected,), given)


def _points_mismatch_refusal(
    criterion: Criterion, expected: tuple[Decimal, ...], given: Decimal
) -> Refused:
    facts = {"expected": " / ".join(map(format_points, expected)), "given": format_points(given)}
    return Refused(Code.LADDER_MISMATCH, {"criterion": criterion.code, **facts})


def check_no_open_protest(context: CycleContext, unit: str, *, adjustment: str) -> Refused | None:
    """
    Refuse the event while *unit* has an unanswered protest against a bonus or penalty.

    The argument *adjustment* is the identifier of that bonus or penalty.
    """
    for (owner, name), protest in context.cycle.protests.items():
        if protest.open and (owner, protest.adjustment) == (unit, adjustment):
            return state_fault(Phrase.OPEN_PROTESTS(f"{unit} {name}"), Phrase.ALL_PROTESTS_ANSWERED)
    return None
