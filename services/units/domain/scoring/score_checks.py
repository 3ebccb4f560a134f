"""
Checks that the points given to a unit are allowed by the scoring table.

This includes points that the table prescribes for late reports (ladders) and for ranges of a measured value
(bands).
"""

from __future__ import annotations

from decimal import Decimal

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_participation,
    check_scoring_open,
)
from services.units.domain.reports import points_for_report_punctuality
from services.units.domain.scoring.scoring_table import check_points_range, find_score_band
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Criterion, CriterionV3, ScoringTableV4, proportional_points
from thidua.deciding import Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def check_unit_can_be_scored(context: CycleContext, unit: str) -> Refused | None:
    """Refuse to score *unit* if scoring is closed, or if the unit is not a member or has not registered."""
    return (
        check_scoring_open(context)
        or check_membership(context, unit)
        or check_participation(context, unit)
    )


def check_not_own_unit(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a publisher that decides on its own unit's points."""
    return Refused(Code.SELF_SCORING, {"unit": unit}) if context.event.unit == unit else None


def check_criterion_points(
    table: ScoringTableV4, unit: str, code: str, points: Decimal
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


def unscored_criterion_refusal(table: ScoringTableV4, unit: str, code: str) -> Refused:
    """Return the refusal for points on a criterion that is not in the table or does not apply to *unit*."""
    if code in table.lines:
        return state_fault(Fact.CRITERION_EXEMPT(unit, code), Fact.CRITERION_LEFT_OUT)
    return Refused(Code.CRITERION_UNKNOWN, {"criterion": code})


def check_not_reviewed(context: CycleContext, unit: str, code: str) -> Refused | None:
    """Refuse to contest or change points that the authority has set."""
    if (unit, "review", code) in context.cycle.changes:
        return state_fault(Fact.REVIEW_OF(code, unit), Fact.REVIEW_WITHDRAWN_FIRST)
    return None


def check_points_set_by_decision(
    context: CycleContext, table: ScoringTableV4, unit: str, code: str, points: Decimal
) -> Refused | None:
    """
    Validate the *points* that the cluster gives *unit* for one criterion after the cross-check.

    The argument *code* is the criterion code. The scoring table must allow the points, and the authority must
    not have set that criterion's points itself.
    """
    return (
        check_criterion_points(table, unit, code, points)
        or check_not_reviewed(context, unit, code)
        or check_points_prescribed_by_rules(context, unit, table.lines[code], points)
    )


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
    table: ScoringTableV4, criterion: CriterionV3, points: Decimal, value: Decimal | None
) -> Refused | None:
    """Refuse *points* that differ from those that the criterion prescribes for the measured *value*."""
    if not criterion.bands and criterion.target is None:
        return None
    if value is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [Fact.MEASURED_VALUE(criterion.code)]})
    if criterion.target is not None:
        expected = proportional_points(
            criterion.maximum, criterion.target, value, table.step, table.rounding
        )
        return (
            None if points == expected else _points_mismatch_refusal(criterion, (expected,), points)
        )
    band = find_score_band(criterion.bands, value)
    if band is None:
        low, high = min(b.low for b in criterion.bands), max(b.high for b in criterion.bands)
        bounds = {"min": format_points(low), "max": format_points(high)}
        return Refused(
            Code.CRITERION_OUT_OF_RANGE,
            {"criterion": criterion.code, **bounds, "given": format_points(value)},
        )
    return (
        None
        if band.points == points
        else _points_mismatch_refusal(criterion, (band.points,), points)
    )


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
            return state_fault(Fact.OPEN_PROTESTS(f"{unit} {name}"), Fact.ALL_PROTESTS_ANSWERED)
    return None
