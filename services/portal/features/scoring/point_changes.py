"""How a unit's points differ from its own claim: each difference with its author, its reason and the unit's protests."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from decimal import Decimal
from functools import cache, partial
from typing import Final, Literal, NamedTuple

from services.portal.features.scoring.protests import protest_tasks
from services.portal.features.scoring.score_reasons import NO_REASON
from services.reporting.read_models.log.timeline import timeline_entries_at_positions
from services.reporting.read_models.recording.records import paper_records_at_positions
from services.reporting.read_models.registry.members import read_leaving_days
from services.reporting.read_models.scoring.score_queries import (
    ScoredCriterion,
    Scores,
    computed_changes,
    read_reporting,
    read_unit_scores,
)
from thidua_server.rules.points import deadline_of_report
lazy from services.portal.core.desk.tasks import Task
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import ScoringTableV5

_GROUNDS_BEFORE_PROTESTS: Final = frozenset({"cross-check", "agreed", "correction", "review"})


class Finding(NamedTuple):
    """The points that somebody gave. ``by`` is that office's code, and is ``None`` for computed points."""

    ground: str
    points: str | None
    reason: str | None
    position: int | None
    by: str | None = None
    scorer: str | None = None
    """The name of an office outside the cluster, whose points ``by`` only entered."""


class Protest(NamedTuple):
    row: Row
    answered_by: str | None


@dataclass(frozen=True, kw_only=True)
class PointChange:
    """
    A criterion, bonus or penalty of one unit.

    ``points`` is ``None`` for a claim that has no answer yet, and ``task`` if the unit cannot protest now.
    """

    kind: Literal["criterion", "bonus", "minus", "deduction"]
    name: str = ""
    claimed: str | None = None
    points: str | None = None
    finding: Finding | None = None
    protests: tuple[Protest, ...] = ()
    task: Task | None = None


class PointChanges:
    """The differences between a unit's *scores* and its claim. *tasks* are the unit's own in that cycle."""

    def __init__(
        self,
        read: ReadSnapshot,
        cycle: str,
        table: ScoringTableV5,
        scores: Scores,
        tasks: Iterable[Task],
    ) -> None:
        self._read = read
        self._cycle = cycle
        self._table = table
        self._scores = scores
        self._tasks = protest_tasks(tasks)
        # One entry usually gives the points of all criteria.
        self._author = cache(partial(_author, read))

    def __iter__(self) -> Iterator[PointChange]:
        yield from self._criteria()
        yield from self._adjustments()
        for row in self._scores.deductions:
            finding = self._finding("deduction", row["points"], row)
            yield PointChange(kind="deduction", points=row["points"], finding=finding)

    def _criteria(self) -> Iterator[PointChange]:
        unit = self._scores.unit
        computed = {
            row["criterion"]: row for row in computed_changes(self._read, self._cycle, unit)
        }
        excused = reasons_of_former_member(self._read, self._cycle, unit, self._table)
        # An upheld protest replaces the finding, which still explains why the points fell.
        found = self._scores
        if found.protests:
            found = read_unit_scores(self._read, self._cycle, unit, _GROUNDS_BEFORE_PROTESTS)
        findings = {score.criterion: score for score in found.criteria}
        for score in self._scores.criteria:
            code = score.criterion
            protests = self._protests("criterion", code)
            if not (protests or code in computed or _differs_from_claim(score)):
                continue
            first = findings.get(code, score)
            finding = None
            if row := computed.get(code):
                finding = Finding("computed", row["points"], excused.get(code, row["reason"]), None)
            elif first.position is not None:
                by = self._author(first.position)
                finding = Finding(
                    first.ground, first.points, first.reason, first.position, by, first.scorer
                )
            yield PointChange(
                kind="criterion",
                name=f"{code}. {self._table.lines[code].name_vi}",
                claimed=score.self_points,
                points=score.points,
                finding=finding,
                protests=protests,
                task=self._tasks.criteria.get(code),
            )

    def _adjustments(self) -> Iterator[PointChange]:
        claims = {row["adjustment"]: row for row in self._scores.claims}
        names = {code: item.name_vi for code, item in self._table.adjustments.items()}
        for row in self._scores.adjustments:
            code = row["adjustment"]
            claim = claims.pop(code, None)
            yield PointChange(
                kind=row["kind"],
                name=names.get(code, ""),
                claimed=claim["points"] if claim else None,
                points=row["points"],
                finding=self._finding(row["kind"], row["given"], row),
                protests=self._protests("adjustment", code),
                task=self._tasks.adjustments.get(code),
            )
        for code, claim in claims.items():
            name = names.get(code, claim["reason"])
            yield PointChange(kind="bonus", name=name, claimed=claim["points"])

    def _finding(self, ground: str, points: str, row: Row) -> Finding:
        position = row["position"]
        reason = None if row["reason"] == NO_REASON else row["reason"]
        return Finding(ground, points, reason, position, self._author(position))

    def _protests(
        self, about: Literal["criterion", "adjustment"], code: str
    ) -> tuple[Protest, ...]:
        rows = sorted(self._scores.protests, key=lambda row: row["rx"])
        return tuple(
            Protest(row, row["answered_at"] and self._author(row["answered_at"]))
            for row in rows
            if row[about] == code
        )


def reasons_of_former_member(
    read: ReadSnapshot, cycle: str, unit: str, table: ScoringTableV5
) -> dict[str, str]:
    """Return a reason for each criterion of punctuality whose report fell due after *unit* had left, and was not sent."""
    reporting, reasons = read_reporting(read, cycle, unit), {}
    for line in table.criteria:
        if line.ladder is None or line.ladder.report in reporting.days:
            continue
        due = deadline_of_report(reporting.deadlines, line.ladder.report)
        if due and read_leaving_days(read, cycle, due.last_day, {unit}):
            reasons[line.code] = (
                "Không có báo cáo, vì đơn vị không còn là thành viên khi đến hạn nộp"
            )
    return reasons


def _author(read: ReadSnapshot, position: int) -> str:
    """Return the code of the office whose act an entry is, even if another office recorded it."""
    record = paper_records_at_positions(read, [position]).get(position)
    if record and record.unit:
        return record.unit
    entry = timeline_entries_at_positions(read, [position])[position]
    return entry.source.rpartition("/")[2]


def _differs_from_claim(score: ScoredCriterion) -> bool:
    """Return whether a score is news to its unit. Without a self-score, only one with a reason is."""
    if score.self_points is None or score.points is None:
        return bool(score.reason)
    return Decimal(score.points) != Decimal(score.self_points)
