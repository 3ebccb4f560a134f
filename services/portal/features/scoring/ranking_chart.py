"""
The chart of a ranking.

Totals usually differ by a few points in a hundred, which bars from zero cannot show. The chart therefore places
a dot for each unit on a labelled axis that spans only the scores.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from itertools import count
from math import ceil, floor
from typing import Final, NamedTuple

lazy from services.reporting.read_models.scoring.ranking import RankedUnit

_MAX_INTERVALS: Final = 5


class ChartPoint(NamedTuple):
    """A unit's row in the chart; the positions are percentages of the axis."""

    row: RankedUnit
    total_at: str
    self_score_at: str | None


class RankingChart(NamedTuple):
    """The dots of the units, and the labelled points of the axis with their positions."""

    dots: list[ChartPoint]
    ticks: list[tuple[int, str]]


def ranking_chart(
    rows: Sequence[RankedUnit], self_scores: Mapping[str, str]
) -> RankingChart | None:
    """Return the chart of a ranking's rows, or ``None`` if there is nothing to compare."""
    scores = {Decimal(score) for score in (*(row.total for row in rows), *self_scores.values())}
    if len(rows) < 2 or len(scores) < 2:  # noqa: PLR2004 - a comparison needs two
        return None
    step = _tick_step(max(scores) - min(scores))
    low, high = floor(min(scores) / step) * step, ceil(max(scores) / step) * step

    def axis_position(score: str | int) -> str:
        return f"{(Decimal(score) - low) * 100 / (high - low):.1f}"

    own = {unit: axis_position(score) for unit, score in self_scores.items()}
    return RankingChart(
        [ChartPoint(row, axis_position(row.total), own.get(row.unit)) for row in rows],
        [(tick, axis_position(tick)) for tick in range(low, high + 1, step)],
    )


def _tick_step(spread: Decimal) -> int:
    """Return the axis tick spacing: the smallest of 1, 2, 5, 10, 20 and so on that divides *spread* into few enough intervals."""
    steps: Iterator[int] = (base * 10**power for power in count() for base in (1, 2, 5))
    return next(step for step in steps if spread <= step * _MAX_INTERVALS)
