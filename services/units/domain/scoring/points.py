"""The later decisions on points, which protests, corrections and reviews share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import TYPE_CHECKING, Literal

from services.units.domain.scoring.adjustments import State as AdjustmentState
from services.units.domain.scoring.crosscheck import State as CrossCheckState
from thidua.deciding.frozen import omit, replace

if TYPE_CHECKING:
    from services.units.domain.state import Cycle


Ground = Literal["protest", "adjustment", "correction", "review"]
"""The kind of decision that changed points: an upheld protest on a criterion or an adjustment, a score correction or a review."""


@dataclass(frozen=True, kw_only=True)
class State(CrossCheckState, AdjustmentState):
    """
    A unit's points after protests, corrections and reviews.

    ``changes`` holds the criterion and points of each decision after a cross-check, oldest first, by unit,
    ground and the decision's name.
    """

    changes: Mapping[tuple[str, Ground, str], tuple[str, Decimal]] = field(default_factory=dict)
    deductions: Mapping[tuple[str, str], Decimal] = field(default_factory=dict)

    def verified_points(self, unit: str) -> dict[str, Decimal]:
        """Return the points of *unit* by criterion: those of its cross-check, with every later decision applied."""
        checked = self.checks.get(unit)
        if checked is None:
            return {}
        later = (
            change
            for key, change in self.changes.items()
            if key[0] == unit and key[1] != "adjustment"
        )
        return {**checked.points, **dict(later)}

    def adjusted_points(self, unit: str, kind: str) -> Decimal:
        """Return the sum of a unit's bonus or penalty points, according to *kind*, after protests and deductions."""
        points = {
            name: adjustment.points
            for (owner, name), adjustment in self.adjustments.items()
            if (owner, adjustment.kind) == (unit, kind)
        }
        for (owner, ground, _), (name, upheld) in self.changes.items():
            if (owner, ground) == (unit, "adjustment") and name in points:
                points[name] = upheld
        deducted = (
            value
            for (owner, _), value in self.deductions.items()
            if (owner, kind) == (unit, "minus")
        )
        return sum((*points.values(), *deducted), Decimal(0))


def with_points_change(
    cycle: Cycle, key: tuple[str, Ground, str], target: str, points: Decimal
) -> Cycle:
    """
    Return a copy of *cycle* with a new decision on a unit's points, which overrides earlier decisions.

    The argument *target* names what the points are for.
    """
    return replace(cycle, changes={**omit(cycle.changes, key), key: (target, points)})
