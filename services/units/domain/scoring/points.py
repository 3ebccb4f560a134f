"""The later decisions on points, which protests, corrections and reviews share."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Literal

from services.units.domain.reports import State as ReportState
from services.units.domain.scoring.adjustments import State as AdjustmentState
from services.units.domain.scoring.crosscheck import State as CrossCheckState
from thidua.deciding.frozen import omit, replace
from thidua.deciding.rule_versions import CORRECTION_KEEPS_PLACE_SINCE
from thidua_server.rules.points import Score, scores_in_force
lazy from services.units.domain.state import Cycle
lazy from thidua.contracts import Event
lazy from thidua.contracts.rulebook import ScoringTableV5
lazy from thidua.deciding.registry import Registry

Ground = Literal["protest", "adjustment", "correction", "review"]
"""The kind of decision that changed points: an upheld protest on a criterion or an adjustment, a score correction or a review."""


DecisionKey = tuple[str, Ground, str]
"""A decision's unit, ground and name."""


@dataclass(frozen=True, kw_only=True)
class State(CrossCheckState, AdjustmentState, ReportState):
    """
    A unit's points after protests, corrections and reviews.

    ``changes`` holds the score of each decision after a cross-check, in the order of their latest events.
    ``places`` numbers the decisions in the order of their original events, which a correction does not change.
    """

    changes: Mapping[DecisionKey, Score] = field(default_factory=dict)
    places: Mapping[DecisionKey, int] = field(default_factory=dict, compare=False)
    deductions: Mapping[tuple[str, str], Decimal] = field(default_factory=dict)

    def decisions(self, unit: str, version: int) -> list[Score]:
        """Return the decisions on the points of *unit*, earliest first, as judge *version* orders them."""
        keys = [key for key in self.changes if key[0] == unit]
        if version >= CORRECTION_KEEPS_PLACE_SINCE:
            keys.sort(key=self.places.__getitem__)
        return [self.changes[key] for key in keys]

    def entered_scores(self, unit: str, version: int) -> list[Score]:
        """Return the scores of *unit* that count or were overridden; there are none until the cluster has scored it."""
        if unit not in self.checks:
            return []
        later = (score for score in self.decisions(unit, version) if score.ground != "adjustment")
        return [*self.assessed_scores(unit), *later]

    def verified_scores(
        self, table: ScoringTableV5, unit: str, registry: Registry, version: int
    ) -> dict[str, Score]:
        """Return the score of *unit* that counts for each criterion."""
        reporting = self.reporting(unit, registry, version)
        return scores_in_force(table, unit, self.entered_scores(unit, version), reporting, version)

    def adjustment_points(self, unit: str, kind: str, version: int) -> dict[str, Decimal]:
        """Return a unit's bonuses or penalties, according to *kind*, by name and after protests."""
        points = {
            name: adjustment.points
            for (owner, name), adjustment in self.adjustments.items()
            if (owner, adjustment.kind) == (unit, kind)
        }
        for name, ground, upheld, *_ in self.decisions(unit, version):
            if ground == "adjustment" and name in points and upheld is not None:
                points[name] = upheld
        return points

    def adjusted_points(self, unit: str, kind: str, version: int) -> Decimal:
        """Return the sum of a unit's bonus or penalty points, according to *kind*, after protests and deductions."""
        deducted = (
            value
            for (owner, _), value in self.deductions.items()
            if (owner, kind) == (unit, "minus")
        )
        return sum((*self.adjustment_points(unit, kind, version).values(), *deducted), Decimal(0))


def with_decision(cycle: Cycle, event: Event, key: DecisionKey, score: Score | None) -> Cycle:
    """Return a copy of *cycle* with the decision of *event*; *score* is ``None`` if it changes no points."""
    places, changes = cycle.places, omit(cycle.changes, key)
    if event.correction is None or key not in places:
        places = {**places, key: max(places.values(), default=0) + 1}
    return replace(
        cycle, places=places, changes=changes if score is None else {**changes, key: score}
    )
