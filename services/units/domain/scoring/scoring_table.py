"""Calculations on a scoring table: group sums, allowed points, and points for late reports and measured values."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from thidua.contracts.base import Value, format_points
from thidua.contracts.rulebook import Band, Criterion, Ladder, ScoringTable
from thidua.deciding import Refused
from thidua.refusals import Code

ZERO: Final = Decimal(0)


def is_same_scoring_table(first: Value, second: Value) -> bool:
    """Return whether two parts of a rulebook have the same content, even if their event schema versions differ."""
    return first.model_dump(exclude_defaults=True) == second.model_dump(exclude_defaults=True)


def sum_points_by_group(table: ScoringTable, points: dict[str, Decimal]) -> dict[str, Decimal]:
    """Return the sum of *points* (keyed by criterion) for each group, in the table's order."""
    sums: dict[str, Decimal] = {}
    for code, criterion in table.lines.items():
        sums[criterion.group] = sums.get(criterion.group, ZERO) + points.get(code, ZERO)
    return sums


def check_points_range(criterion: Criterion, points: Decimal, step: Decimal) -> Refused | None:
    """Refuse *points* that are outside the criterion's range or not a multiple of *step*."""
    if not ZERO <= points <= criterion.maximum:
        facts = {
            "min": "0",
            "max": format_points(criterion.maximum),
            "given": format_points(points),
        }
        return Refused(Code.CRITERION_OUT_OF_RANGE, {"criterion": criterion.code, **facts})
    if points % step:
        facts = {"step": format_points(step), "given": format_points(points)}
        return Refused(Code.SCORE_STEP_WRONG, {"criterion": criterion.code, **facts})
    return None


def points_for_delay(ladder: Ladder, days: int) -> Decimal:
    """Return the points for a report that is *days* days late, according to the lateness scale *ladder*."""
    return next((step.points for step in ladder.steps if days <= step.days), ladder.beyond)


def find_score_band(bands: tuple[Band, ...], value: Decimal) -> Band | None:
    """Return the scoring range (band) that contains the measured *value*, or ``None``."""
    return next((band for band in bands if _score_band_contains_value(band, value)), None)


def _score_band_contains_value(band: Band, value: Decimal) -> bool:
    above = band.low < value or (band.low_belongs and band.low == value)
    below = value < band.high or (band.high_belongs and band.high == value)
    return above and below
