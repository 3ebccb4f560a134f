"""What a unit's result counts for against a target of the pledge."""

from decimal import Decimal
from typing import Literal, NamedTuple


class CountedResult(NamedTuple):
    """
    A year's ``value``, and the figure that is ``counted`` against the target.

    The verdict is ``ahead`` if the target is not reached yet, but later years of the pledge can reach it.
    """

    value: Decimal
    counted: Decimal
    verdict: Literal["met", "ahead", "missed"]


def count_result(
    value: Decimal, earlier: Decimal | int, limit: str, sense: str, *, has_years_ahead: bool
) -> CountedResult:
    """Add what the *earlier* years contribute to a *value*, and compare the sum with a minimum or a maximum."""
    counted = value + earlier
    is_met = counted <= Decimal(limit)
    if sense == "at-least":
        is_met = counted >= Decimal(limit)
    if is_met:
        return CountedResult(value, counted, "met")
    if has_years_ahead:
        return CountedResult(value, counted, "ahead")
    return CountedResult(value, counted, "missed")
