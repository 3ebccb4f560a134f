"""How a unit's points follow from the scores in force. The judge, the read models and ``explain`` all use it."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from decimal import Decimal
from typing import Final, NamedTuple

from thidua.contracts.rulebook import (
    Band,
    CriterionV3,
    Deadlines,
    Ladder,
    ScoringTableV4,
    proportional_points,
)
from thidua.deciding.rule_versions import POINTS_COMPUTED_SINCE
from thidua_server.rules.joining import fell_due_before
lazy from thidua.contracts.base import Deadline
lazy from thidua.contracts.units import RulebookAdoptedV5

_PRECEDENCE: Final = {
    "self": 0,
    "cross-check": 1,
    "agreed": 2,
    "protest": 3,
    "correction": 3,
    "review": 4,
}


class Score(NamedTuple):
    """
    The points, the measured value, or both, that one event gives a unit on one criterion.

    ``ground`` is the kind of event. ``place`` orders the answers to protests and the score corrections.
    """

    criterion: str
    ground: str
    points: Decimal | None
    value: Decimal | None = None
    place: int = 0

    @property
    def precedence(self) -> tuple[int, int]:
        """The sort key of the scores on one criterion, of which the highest counts."""
        return _PRECEDENCE[self.ground], self.place


class Exemption(NamedTuple):
    """
    A report that was ``due`` before a unit ``joined``, with the ``points`` for its punctuality by criterion.

    ``day_in_ties`` is the day on which it counts as sent, if the rulebook breaks ties by that.
    """

    unit: str
    report: str
    joined: date
    due: date
    points: Mapping[str, Decimal]
    day_in_ties: date | None


class Reporting(NamedTuple):
    """
    The deadlines in force, and the day on which each kind of a unit's reports arrived, if it did.

    ``joined`` is the first day of a new member, if the judge version exempts it from earlier deadlines.
    """

    deadlines: Deadlines
    days: Mapping[str, date]
    joined: date | None = None

    def exempt_deadline(self, kind: str) -> date | None:
        """Return the last day for reports of *kind*, if it passed before the unit joined."""
        deadline = deadline_of_report(self.deadlines, kind)
        if deadline is not None and fell_due_before(deadline, self.joined):
            return deadline.last_day
        return None

    def counted_day(self, kind: str) -> date | None:
        """Return the day on which a report counts as sent. An exempt one is punctual, but earns no lead over others."""
        if due := self.exempt_deadline(kind):
            return min(due, self.days.get(kind, due))
        return self.days.get(kind)

    def exemptions(self, rulebook: RulebookAdoptedV5, unit: str) -> Iterator[Exemption]:
        """Yield the exemptions of *unit* that can affect its rank under *rulebook*."""
        for kind in ("half-year", "yearly"):
            due = self.exempt_deadline(kind)
            if due is None or self.joined is None:
                continue
            points = {
                code: self.points(line.ladder)
                for code, line in rulebook.scoring.criteria_for_unit(unit).items()
                if line.ladder is not None and line.ladder.report == kind
            }
            day_in_ties = None
            if kind == "yearly" and any(step.by == "report-date" for step in rulebook.ties):
                day_in_ties = self.counted_day(kind)
            if points or day_in_ties:
                yield Exemption(unit, kind, self.joined, due, points, day_in_ties)

    def points(self, ladder: Ladder) -> Decimal:
        """Return the points for punctuality. A unit that still owes the report gets the minimum."""
        if (day := self.counted_day(ladder.report)) is None:
            return ladder.beyond
        deadline = deadline_of_report(self.deadlines, ladder.report)
        return points_for_delay(ladder, 0 if deadline is None else deadline.days_late(day))


def deadline_of_report(deadlines: Deadlines, kind: str) -> Deadline | None:
    """Return the deadline for reports of *kind*, or ``None`` if there is none."""
    return deadlines.yearly_report if kind == "yearly" else deadlines.half_year_report


def is_measured(line: CriterionV3) -> bool:
    """Return whether a criterion's points follow from a measured value."""
    return bool(line.bands) or line.target is not None


def scores_in_force(
    table: ScoringTableV4, unit: str, scores: Iterable[Score], reporting: Reporting, version: int
) -> dict[str, Score]:
    """
    Return the score that counts for each criterion, under judge *version*.

    From version 4, the result has exactly the criteria that apply to *unit*. Its ``points`` are ``None``
    where a score or a usable measured value is missing.
    """
    scores = list(scores)
    latest = {score.criterion: score for score in scores}
    # Most units have one score for each criterion, and then there is nothing to put in order.
    if len(latest) < len(scores) or version < POINTS_COMPUTED_SINCE:
        latest = _latest_scores(scores)
    if version < POINTS_COMPUTED_SINCE:
        return latest
    result = {}
    for code, line in table.criteria_for_unit(unit).items():
        score = latest.get(code) or Score(code, "self", None)
        if line.ladder is not None or is_measured(line):
            points = computed_points(table, line, score.value, reporting)
            # Whoever typed other points did not decide these.
            ground = (
                score.ground if score.points in {points, None} and code in latest else "computed"
            )
            score = score._replace(points=points, ground=ground)
        result[code] = score
    return result


def _latest_scores(scores: Iterable[Score]) -> dict[str, Score]:
    """Return the score with the highest precedence on each criterion. It keeps an earlier one's measured value."""
    latest: dict[str, Score] = {}
    for score in sorted(scores, key=lambda score: score.precedence):
        earlier = latest.get(score.criterion) if score.value is None else None
        latest[score.criterion] = score._replace(value=earlier.value) if earlier else score
    return latest


def computed_points(
    table: ScoringTableV4, line: CriterionV3, value: Decimal | None, reporting: Reporting
) -> Decimal | None:
    """Return the points that a ladder, bands or a target prescribe, or ``None`` if *value* gives none."""
    if line.ladder is not None:
        return reporting.points(line.ladder)
    if value is None:
        return None
    if line.target is not None:
        return proportional_points(line.maximum, line.target, value, table.step, table.rounding)
    band = find_score_band(line.bands, value)
    return None if band is None else band.points


def points_of(scores: Mapping[str, Score]) -> dict[str, Decimal]:
    """Return the points of the criteria that have some."""
    return {code: score.points for code, score in scores.items() if score.points is not None}


def sum_for_unit(table: ScoringTableV4, unit: str, points: Mapping[str, Decimal]) -> Decimal:
    """Return the sum of the *points* on the criteria that apply to *unit*, with caps but before scaling."""
    lines = table.criteria_for_unit(unit)
    return table.sum_points({code: given for code, given in points.items() if code in lines})


def sum_points_by_group(table: ScoringTableV4, points: Mapping[str, Decimal]) -> dict[str, Decimal]:
    """Return the sum of *points* (keyed by criterion) for each group, with caps, in the table's order."""
    groups: dict[str, dict[str, Decimal]] = defaultdict(dict)
    nothing = Decimal(0)
    for code, criterion in table.lines.items():
        groups[criterion.group][code] = points.get(code, nothing)
    return {group: table.sum_points(rows) for group, rows in groups.items()}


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
