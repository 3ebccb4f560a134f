"""The data for a chair's dashboard: outstanding tasks, open protests, cross-check teams and a ranking preview."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.display_names import task_title
from services.portal.desk.dry_run import try_event
from services.portal.desk.tasks import tasks
from services.reporting.projections.board import board
from services.reporting.projections.scores import protests, teams
from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from datetime import date, datetime

    from services.portal.desk.display_names import Names
    from services.portal.desk.ledger import Ledger
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import Event
    from thidua.deciding import Refused

REMINDER_PERIOD: Final = timedelta(days=14)
"""The reminder period before a deadline; earlier reminders would be ignored."""


class OutstandingTask(NamedTuple):
    """A required task, its deadline and the units that have not completed it."""

    title: str
    units: tuple[str, ...]
    last_day: date | None
    is_late: bool
    is_near: bool


class ClosingPreview(NamedTuple):
    """A preview of closing the scores now: the resulting ranking, or the judge's refusal."""

    ranking: u.RankingConsolidatedV2 | None
    refused: Refused | None


class TeamProgress(NamedTuple):
    """A cross-check team: its lead, its members and the units that it has and has not checked."""

    lead: str
    members: tuple[str, ...]
    done: tuple[str, ...]
    open: tuple[str, ...]
    ends: str | None


def outstanding_tasks(
    ledger: Ledger, cycle: str, units: Sequence[str], names: Names, now: datetime
) -> tuple[OutstandingTask, ...]:
    """Return the required tasks of *units* in a cycle, merging identical tasks into one row."""
    units_by_task: dict[OutstandingTask, list[str]] = {}
    for unit in units:
        for task in tasks(ledger, f"/units/{unit}", now):
            if task.offer.owed and task.offer.subject == cycle:
                near = task.until is None or task.until - REMINDER_PERIOD <= now
                line = OutstandingTask(
                    task_title(task, names), (), task.last_day, task.is_late(now), near
                )
                units_by_task.setdefault(line, []).append(unit)
    return tuple(
        owed._replace(units=tuple(pending_units)) for owed, pending_units in units_by_task.items()
    )


def open_protests(read: ReadSnapshot, cycle: str) -> list[dict[str, Any]]:
    """Return the score protests that have not been answered."""
    return [dict(row) for row in read.rows(protests, cycle=cycle) if row["outcome"] is None]


def team_progress(read: ReadSnapshot, cycle: str) -> tuple[TeamProgress, ...]:
    """Return a cycle's cross-check teams with their progress."""
    checked = {
        row.unit
        for row in board(read, cycle).rows
        for cell in row.cells
        if cell.step == "cross-check" and cell.rx is not None
    }
    return tuple(
        TeamProgress(
            row["lead"],
            tuple(row["members"]),
            tuple(unit for unit in row["checks"] if unit in checked),
            tuple(unit for unit in row["checks"] if unit not in checked),
            row["ends"],
        )
        for row in read.rows(teams, cycle=cycle)
    )


def preview_closing(ledger: Ledger, source: str, cycle: str, now: datetime) -> ClosingPreview:
    """Simulate the chair's closing of the scoring period and return the result, without writing to the log."""
    tried = try_event(ledger, source, cycle, u.ScoringClosed(), now)
    return ClosingPreview(last_ranking(tried.follows), tried.refused)


def last_ranking(follows: Iterable[Event]) -> u.RankingConsolidatedV2 | None:
    """Return the last ranking of units among the events that a simulated submission (dry run) produced, if any."""
    rankings = [event.data for event in follows if isinstance(event.data, u.RankingConsolidatedV2)]
    return rankings[-1] if rankings else None
