"""Comparison of scoring tables, and the points that a criterion allows."""

from decimal import Decimal
from typing import Final

from thidua.contracts.base import Value, format_points
from thidua.contracts.rulebook import Criterion
from thidua.deciding import Refused
from thidua.refusals import Code

ZERO: Final = Decimal(0)


def is_same_scoring_table(first: Value, second: Value) -> bool:
    """Return whether two parts of a rulebook have the same content, even if their event schema versions differ."""
    return first.model_dump(exclude_defaults=True) == second.model_dump(exclude_defaults=True)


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
