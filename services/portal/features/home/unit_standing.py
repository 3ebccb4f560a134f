"""Where a unit stands in a year: its points against its own claim, its rank, and its awards."""

from collections.abc import Iterable
from dataclasses import dataclass
from decimal import Decimal
from typing import Literal

from services.portal.features.scoring.point_changes import PointChange, PointChanges
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.ranking import RankedUnit, Ranking, find_ranking
from services.reporting.read_models.scoring.score_queries import Scores, is_scored, read_unit_scores
from services.reporting.read_models.scoring.self_scores import SelfScore, read_self_scores
from services.reporting.read_models.scoring.total_parts import Line, TotalPart, unlisted_parts
from services.units import queries as units
from thidua.contracts.base import format_points
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from thidua.contracts.rulebook import ScoringTableV5
lazy from thidua.contracts.units import StandingV2

State = Literal["unscored", "provisional", "ranked", "approved", "under-review"]


@dataclass(frozen=True, kw_only=True)
class UnitStanding:
    """
    One unit's result so far. ``total`` is ``None`` until the cluster has scored every criterion, and if the unit is not ranked.

    ``place`` is its line in the latest ``ranking``. While that is under review, ``total`` is today's figure.
    """

    cycle: str
    state: State
    table: ScoringTableV5
    claim: SelfScore | None
    total: str | None
    unscored: list[str]
    changes: list[PointChange]
    parts: list[TotalPart]
    ranking: Ranking | None
    place: RankedUnit | None
    unit_class: str | None
    awards: list[Award]


def read_standing(request: DeskRequest, cycle: str, tasks: Iterable[Task]) -> UnitStanding | None:
    """Return the standing of the user's unit, or ``None`` if the year has nothing to say about it yet."""
    read = request.read
    unit = request.code
    # From the read models, so that an earlier year is not loaded into the judges' memory.
    rulebook = find_rulebook(read, cycle)
    if rulebook is None:
        return None
    table = rulebook.rules.scoring
    scores = read_unit_scores(read, cycle, unit)
    ranking = find_ranking(read, cycle)
    place = next((row for row in ranking.rows if row.unit == unit), None) if ranking else None
    awards = [one for one in read_awards(read, cycle).with_approved if one.unit == unit]
    changes = list(PointChanges(read, cycle, table, scores, tasks))
    if not (
        scores.criteria or changes or awards or place or (ranking and unit in ranking.left_out)
    ):
        return None
    has_scores = is_scored(read, cycle, unit)
    state = _state(ranking, has_scores=has_scores)
    line: RankedUnit | StandingV2 | None = place
    if state in {"provisional", "under-review"}:
        line = _provisional_line(request, cycle) if has_scores and not scores.unscored else None
    classes = read_performance_classes(read, cycle, ranking.version) if ranking else None
    classed = classes.class_for_unit(unit) if classes else None
    claim = read_self_scores(read, cycle).get(unit)
    return UnitStanding(
        cycle=cycle,
        state=state,
        table=table,
        claim=claim if claim and claim.total is not None else None,
        total=format_points(Decimal(line.total)) if line else None,
        unscored=scores.unscored,
        changes=changes,
        parts=_unlisted_parts(line, scores, table) if line else [],
        ranking=ranking,
        place=place,
        unit_class=classed.unit_class if classed else None,
        awards=awards,
    )


def _state(ranking: Ranking | None, *, has_scores: bool) -> State:
    if ranking is None:
        return "provisional" if has_scores else "unscored"
    if ranking.outdated:
        return "under-review"
    return "approved" if ranking.approved else "ranked"


def _provisional_line(request: DeskRequest, cycle: str) -> StandingV2 | None:
    standings = units.standings(request.ledger.units, cycle, request.now)
    rows = standings.ranking.rows if standings else ()
    return next((row for row in rows if row.unit == request.code), None)


def _unlisted_parts(
    line: RankedUnit | StandingV2, scores: Scores, table: ScoringTableV5
) -> list[TotalPart]:
    """Return what the total has besides the listed changes, such as the part of a bonus above its limit."""

    def given(kind: str) -> Decimal:
        points = (Decimal(row["points"]) for row in scores.adjustments if row["kind"] == kind)
        return sum(points, Decimal(0))

    counted = Line(Decimal(line.base), Decimal(line.bonus), Decimal(line.minus))
    listed = Line(Decimal(scores.total or line.base), given("bonus"), counted.minus)
    parts = unlisted_parts(counted, listed, table.bonus_cap)
    # The read models may be a moment behind the judge, which is no change to report.
    return [part for part in parts if part.reason in {"cap", "floor"} or scores.exempt]
