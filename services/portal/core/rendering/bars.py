"""Bar charts shown beside tables, with a common zero-based scale and optional target markers."""

from collections.abc import Iterable
from decimal import Decimal
from typing import NamedTuple


class BarValue(NamedTuple):
    """A unit's value for a bar chart, the target it is compared with, and whether the unit passed."""

    unit: str
    value: str
    against: str | None
    passed: bool


class Bar(NamedTuple):
    """A bar ready for drawing; lengths are percentages of the largest value."""

    unit: str
    value: str
    length: str
    mark: str | None
    passed: bool


def build_chart_bars(figures: Iterable[BarValue]) -> list[Bar]:
    """Return the chart bars for *figures*, or no bars if a value is negative or all values are zero."""
    listed = list(figures)
    values = [Decimal(figure.value) for figure in listed]
    values += [Decimal(figure.against) for figure in listed if figure.against is not None]
    largest = max(values, default=Decimal(0))
    if largest <= 0 or min(values) < 0:
        return []

    def scale_to_percent(value: str) -> str:
        return f"{Decimal(value) * 100 / largest:.1f}"

    return [
        Bar(
            figure.unit,
            figure.value,
            scale_to_percent(figure.value),
            figure.against and scale_to_percent(figure.against),
            figure.passed,
        )
        for figure in listed
    ]
