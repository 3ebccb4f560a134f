"""What whoever leads a cluster has to see: who has not done what, protests that wait, who checks whom, and what closing would bring."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.duties import tasks
from services.portal.desk.names import title_of
from services.portal.desk.trial import try_event
from services.reporting.projections.board import board
from services.reporting.projections.scores import protests, teams
from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from datetime import date, datetime

    from services.portal.desk.ledger import Ledger
    from services.portal.desk.names import Names
    from services.reporting.reading import Reading
    from thidua.contracts import Event
    from thidua.deciding import Refused

NEAR: Final = timedelta(days=14)
"""Who is reminded earlier reads no reminder."""


class Owed(NamedTuple):
    """Something that several units still have to do, until the end of a day."""

    title: str
    units: tuple[str, ...]
    last_day: date | None
    is_late: bool
    is_near: bool


class Closing(NamedTuple):
    """What would come of closing the scores now: the ranking, or why the judge would refuse it."""

    ranking: u.RankingConsolidatedV2 | None
    refused: Refused | None


class Checking(NamedTuple):
    """A team that checks others: who leads it, who is in it, and whom it has still to check."""

    lead: str
    members: tuple[str, ...]
    done: tuple[str, ...]
    open: tuple[str, ...]
    ends: str | None


def owed_by(
    ledger: Ledger, cycle: str, units: Sequence[str], names: Names, now: datetime
) -> tuple[Owed, ...]:
    """What each of *units* owes in a year by the judges' own word, the same for several in one line."""
    found: dict[Owed, list[str]] = {}
    for unit in units:
        for task in tasks(ledger, f"/units/{unit}", now):
            if task.offer.owed and task.offer.subject == cycle:
                near = task.until is None or task.until - NEAR <= now
                line = Owed(title_of(task, names), (), task.last_day, task.is_late(now), near)
                found.setdefault(line, []).append(unit)
    return tuple(one._replace(units=tuple(who)) for one, who in found.items())


def open_protests(read: Reading, cycle: str) -> list[dict[str, Any]]:
    """Protests against points that nobody has answered yet."""
    return [dict(row) for row in read.rows(protests, cycle=cycle) if row["outcome"] is None]


def checking(read: Reading, cycle: str) -> tuple[Checking, ...]:
    """The teams of a year and how far they are."""
    checked = {
        row.unit
        for row in board(read, cycle).rows
        for cell in row.cells
        if cell.step == "cross-check" and cell.rx is not None
    }
    return tuple(
        Checking(
            row["lead"],
            tuple(row["members"]),
            tuple(unit for unit in row["checks"] if unit in checked),
            tuple(unit for unit in row["checks"] if unit not in checked),
            row["ends"],
        )
        for row in read.rows(teams, cycle=cycle)
    )


def closing(ledger: Ledger, source: str, cycle: str, now: datetime) -> Closing:
    """Close the scores on a branch of the log, and nothing is written."""
    tried = try_event(ledger, source, cycle, u.ScoringClosed(), now)
    return Closing(ranking_in(tried.follows), tried.refused)


def ranking_in(follows: Iterable[Event]) -> u.RankingConsolidatedV2 | None:
    """The ranking that stands after what follows."""
    found = [one.data for one in follows if isinstance(one.data, u.RankingConsolidatedV2)]
    return found[-1] if found else None
