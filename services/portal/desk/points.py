"""A unit's points while it may protest: what it gave itself, what holds now and why, each with its form."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Any, NamedTuple

from services.reporting.projections.score_queries import ScoredCriterion, scores
from services.reporting.projections.scores import protests
from thidua.contracts.base import format_points
from thidua.contracts.units import ScoreProtestedV2

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from services.portal.desk.duties import Task
    from services.reporting.reading import Reading


class Contestable(NamedTuple):
    """One criterion of a unit's score, and the task in which it protests against it."""

    task: Task
    score: ScoredCriterion

    @property
    def is_changed(self) -> bool:
        """Whether others gave the unit other points than it gave itself."""
        return self.score.points != self.score.self_points


def contestable(read: Reading, unit: str, tasks: Iterable[Task]) -> list[Contestable]:
    """What *unit* may protest against, in the order of *tasks*."""
    found = []
    known: dict[str, dict[str, ScoredCriterion]] = {}
    for task in tasks:
        data, cycle = task.offer.data, task.offer.subject
        if not isinstance(data, ScoreProtestedV2):
            continue
        if cycle not in known:
            known[cycle] = {one.criterion: one for one in scores(read, cycle, unit).criteria}
        if data.criterion in known[cycle]:
            found.append(Contestable(task, known[cycle][data.criterion]))
    return found


def unanswered(read: Reading, unit: str, cycles: Iterable[str]) -> list[dict[str, Any]]:
    """The protests of *unit* that wait for an answer."""
    sent = (row for cycle in cycles for row in read.rows(protests, cycle=cycle, unit=unit))
    return [dict(row) for row in sent if row["outcome"] is None]


def adjusted(read: Reading, unit: str, points: Iterable[Contestable]) -> list[dict[str, Any]]:
    """The bonus and minus points of *unit* in the years of *points*."""
    cycles = sorted({one.task.offer.subject for one in points})
    return [one for cycle in cycles for one in scores(read, cycle, unit).adjustments]


def total_of(data: Mapping[str, Any]) -> str | None:
    """What the marks of a score sheet add up to; none for any other event."""
    marks = data.get("marks")
    if not isinstance(marks, list) or not all("criterion" in one for one in marks):
        return None
    return format_points(sum((Decimal(one["points"]) for one in marks), Decimal(0)))
