"""Checks on verified points against the scoring table, its lateness ladders and its value bands."""

from __future__ import annotations

from decimal import Decimal

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_participation,
    check_scoring_open,
)
from services.units.domain.reports import ladder_points
from services.units.domain.scoring_table import check_points_range, find_band
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Criterion, ScoringTable
from thidua.deciding import Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def check_scorable(context: CycleContext, unit: str) -> Refused | None:
    """Refuse to score *unit* if scoring is closed, or if the unit is not a member or has not registered."""
    return (
        check_scoring_open(context)
        or check_membership(context, unit)
        or check_participation(context, unit)
    )


def check_not_own_unit(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a publisher that decides on its own unit's points."""
    return Refused(Code.SELF_SCORING, {"unit": unit}) if context.event.unit == unit else None


def check_criterion_points(table: ScoringTable, code: str, points: Decimal) -> Refused | None:
    """Refuse *points* if the criterion *code* is unknown or its range and step do not allow them."""
    criterion = table.lines.get(code)
    if criterion is None:
        return Refused(Code.CRITERION_UNKNOWN, {"criterion": code})
    return check_points_range(criterion, points, table.step)


def check_decided_points(
    context: CycleContext, table: ScoringTable, unit: str, code: str, points: Decimal
) -> Refused | None:
    """Refuse *points* that a decision after the cross-check may not give *unit* on the criterion *code*."""
    return check_criterion_points(table, code, points) or check_prescribed_points(
        context, unit, table.lines[code], points
    )


def check_prescribed_points(
    context: CycleContext, unit: str, criterion: Criterion, points: Decimal
) -> Refused | None:
    """Refuse *points* that match neither the criterion's ladder result for *unit* nor any of its bands."""
    expected: tuple[Decimal, ...]
    if criterion.ladder is not None:
        expected = (ladder_points(context, unit, criterion.ladder),)
    else:
        expected = tuple(sorted({band.points for band in criterion.bands}))
    return (
        _mismatch_refusal(criterion, expected, points)
        if expected and points not in expected
        else None
    )


def check_measured_points(
    criterion: Criterion, points: Decimal, value: Decimal | None
) -> Refused | None:
    """Refuse *points* that differ from those of the band containing the measured *value*."""
    if not criterion.bands:
        return None
    if value is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [Fact.MEASURED_VALUE(criterion.code)]})
    band = find_band(criterion.bands, value)
    if band is None:
        low, high = min(b.low for b in criterion.bands), max(b.high for b in criterion.bands)
        bounds = {"min": format_points(low), "max": format_points(high)}
        return Refused(
            Code.CRITERION_OUT_OF_RANGE,
            {"criterion": criterion.code, **bounds, "given": format_points(value)},
        )
    return None if band.points == points else _mismatch_refusal(criterion, (band.points,), points)


def _mismatch_refusal(
    criterion: Criterion, expected: tuple[Decimal, ...], given: Decimal
) -> Refused:
    facts = {"expected": " / ".join(map(format_points, expected)), "given": format_points(given)}
    return Refused(Code.LADDER_MISMATCH, {"criterion": criterion.code, **facts})
