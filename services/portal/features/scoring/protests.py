"""A unit's scores during the protest period: self-assessed and current points, each with its protest task."""

from collections.abc import Iterable, Mapping
from decimal import Decimal
from typing import Any, NamedTuple

from services.portal.core.field_names import dumped_event_field
from services.reporting.read_models.scoring.score_queries import (
    ScoredCriterion,
    Scores,
    read_unit_scores,
)
from thidua.contracts.base import format_points
from thidua.contracts.scoring import AdjustmentProtested
from thidua.contracts.units import RulebookAdoptedV5, ScoreProtestedV3
lazy from services.portal.core.desk.tasks import Task
lazy from services.reporting.engine.snapshot import ReadSnapshot


class ContestableScore(NamedTuple):
    """A scored criterion and the task for protesting against it."""

    task: Task
    score: ScoredCriterion

    @property
    def is_changed(self) -> bool:
        """Whether the current points differ from the unit's self-assessment."""
        return self.score.points != self.score.self_points


def contestable_scores(
    read: ReadSnapshot, unit: str, tasks: Iterable[Task]
) -> list[ContestableScore]:
    """Return the scoring criteria on which a unit may contest its points, in the order of the given tasks."""
    result = []
    scores_by_cycle: dict[str, dict[str, ScoredCriterion]] = {}
    for task in tasks:
        data, cycle = task.offer.data, task.offer.subject
        if not isinstance(data, ScoreProtestedV3):
            continue
        if cycle not in scores_by_cycle:
            scores_by_cycle[cycle] = {
                score.criterion: score for score in read_unit_scores(read, cycle, unit).criteria
            }
        if data.criterion in scores_by_cycle[cycle]:
            result.append(ContestableScore(task, scores_by_cycle[cycle][data.criterion]))
    return result


class ProtestTasks(NamedTuple):
    """The tasks with which a unit protests, by the code of the criterion or of the bonus or penalty."""

    criteria: dict[str, Task]
    adjustments: dict[str, Task]


def protest_tasks(tasks: Iterable[Task]) -> ProtestTasks:
    """Return the protests among a unit's *tasks* in one cycle."""
    found = ProtestTasks({}, {})
    for task in tasks:
        match task.offer.data:
            case ScoreProtestedV3(criterion=code):
                found.criteria[code] = task
            case AdjustmentProtested(adjustment=code):
                found.adjustments[code] = task
            case _:
                pass
    return found


def lowered_scores(scores: Scores) -> set[str]:
    """Return the codes of the criteria and bonuses with fewer points than the unit claimed, and of its penalties."""
    claimed = {row["adjustment"]: Decimal(row["points"]) for row in scores.claims}
    criteria = {
        one.criterion
        for one in scores.criteria
        if one.points and one.self_points and Decimal(one.points) < Decimal(one.self_points)
    }
    return criteria | {
        row["adjustment"]
        for row in scores.adjustments
        if row["kind"] == "minus" or Decimal(row["points"]) < claimed.get(row["adjustment"], 0)
    }


def score_sheet_total(data: Mapping[str, Any], rulebook: RulebookAdoptedV5 | None) -> str | None:
    """Return the total points of a score sheet, or ``None`` for any other event."""
    marks = dumped_event_field(data, "marks")
    if not isinstance(marks, list) or not all("criterion" in mark for mark in marks):
        return None
    points = {mark["criterion"]: Decimal(mark["points"]) for mark in marks}
    return format_points(rulebook.scoring.sum_points(points)) if rulebook else None
