"""The progress board of a cycle: the status of each unit's steps, and the upcoming deadlines."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import date
from typing import TYPE_CHECKING, Any, Final, Literal

from services.reporting.projections.awards import proposals
from services.reporting.projections.cluster_rules import extensions
from services.reporting.projections.cycles import milestones_of, steps, suspended_units
from services.reporting.projections.organisations import terms_of
from services.reporting.projections.rules import cycle_regulation, days_late
from services.reporting.projections.timeline import last_arrival_time
from services.reporting.projections.unit_queries import members
from thidua.clock import local_day, parse_instant

if TYPE_CHECKING:
    from datetime import datetime

    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts.base import Deadline
    from thidua.contracts.rulebook import DeadlineName, Deadlines

State = Literal["done", "late", "open", "missed", "declined", "not-needed"]

STEPS: Final = (
    "registration",
    "pledge",
    "half-year-report",
    "report",
    "self-score",
    "cross-check",
    "dossier",
)
"""The steps that each unit completes during a year, in order."""

_CLUSTER_STEPS: Final[tuple[tuple[str, DeadlineName], ...]] = (
    ("pledge-sent", "pledge_sent"),
    ("cluster-report", "cluster_report"),
)


_IMPLIED_DEADLINES: Final = {"pledge": "pledge_sent"}
"""Unit steps that have no deadline of their own, mapped to the cluster deadline that they must precede."""


@dataclass(frozen=True, slots=True)
class Cell:
    """
    The status of one step for one unit on the progress board.

    ``late`` means done after the deadline, and ``missed`` means not done although the deadline has passed.
    ``not-needed`` applies to the dossier of a unit that the cluster did not propose for an award.
    """

    step: str
    state: State
    rx: str | None
    sent_on: str | None
    until: str | None
    position: int | None
    said: dict[str, Any] | None


@dataclass(frozen=True, slots=True)
class BoardRow:
    """One unit's row on the progress board, with a cell for each step."""

    unit: str
    suspended: bool
    cells: list[Cell]


@dataclass(frozen=True, slots=True)
class PendingStep:
    """
    An outstanding step, with its deadline (if any) and the units that have not completed it.

    An empty ``units`` list means that the cluster's chair must act.
    """

    step: str
    until: str | None
    units: list[str]
    overdue: bool


@dataclass(frozen=True, slots=True)
class Extension:
    """A deadline that the authority extended for one cycle, with its new last day."""

    deadline: str
    last_day: str
    reason: str
    position: int


@dataclass(frozen=True, slots=True)
class Board:
    """
    A cycle's progress board on a given day: each unit's steps, and the outstanding steps by urgency.

    ``days_late`` lists the milestones that the cluster reached after their deadline. ``extensions`` lists the
    deadlines that the authority has extended for this cycle.
    """

    cycle: str
    today: str
    rows: list[BoardRow]
    next: list[PendingStep]
    days_late: dict[str, int] = field(default_factory=dict)
    extensions: list[Extension] = field(default_factory=list)


def last_valid_day(deadline: Deadline | None) -> date | None:
    """Return the last day that meets *deadline*, or ``None`` if there is no deadline."""
    return None if deadline is None else deadline.last_day


def board(read: ReadSnapshot, cycle: str, now: datetime | None = None) -> Board:
    """Return a cycle's progress board at *now*, which defaults to the time of the last log entry."""
    authority, cluster, year = cycle.split("/")
    moment = now or last_arrival_time(read)
    today = local_day(moment) if moment else date(int(year), 1, 1)
    rules = cycle_regulation(read, cycle)
    deadlines = rules.deadlines if rules else None
    done = {(row["unit"], row["step"]): row for row in read.rows(steps, cycle=cycle)}
    terms = terms_of(read, cycle)
    membership_day = min(
        max(today, date(int(year), terms.first_month, 1)), terms.last_day(int(year))
    )
    units = sorted(
        {*members(read, authority, cluster, membership_day), *(unit for unit, _ in done)}
    )
    suspensions = suspended_units(read, cycle)
    proposed = {row["unit"] for row in read.rows(proposals, cycle=cycle)}
    rows = [
        BoardRow(
            unit,
            suspensions.get(unit, {}).get("state") == "suspended",
            [
                _waive_unneeded_dossier(
                    _build_cell(
                        step, done.get((unit, step)), _step_deadline(deadlines, step), today
                    ),
                    unit,
                    proposed,
                )
                for step in STEPS
            ],
        )
        for unit in units
    ]
    reached = {milestone.milestone: milestone.first for milestone in milestones_of(read, cycle)}
    late = {step: days_late(read, cycle, name, reached.get(step)) for step, name in _CLUSTER_STEPS}
    return Board(
        cycle,
        today.isoformat(),
        rows,
        _pending_steps(rows, deadlines, set(reached), today),
        {step: days for step, days in late.items() if days},
        [
            Extension(row["deadline"], row["last_day"], row["reason"], row["position"])
            for row in read.rows(extensions, cycle=cycle)
        ],
    )


def _step_deadline(deadlines: Deadlines | None, step: str) -> Deadline | None:
    if deadlines is None:
        return None
    by_step = {
        "registration": deadlines.registration,
        "half-year-report": deadlines.half_year_report,
        "report": deadlines.yearly_report,
        "self-score": deadlines.yearly_report,
        "dossier": deadlines.dossier,
    }
    return by_step.get(step)


def _build_cell(step: str, row: Row | None, deadline: Deadline | None, today: date) -> Cell:
    last = last_valid_day(deadline)
    until = last.isoformat() if last else None
    if row is None:
        state: State = "missed" if last is not None and today > last else "open"
        return Cell(step, state, None, None, until, None, None)
    done_on = local_day(parse_instant(row["rx"]))
    if deadline is not None and deadline.counts == "sent" and row["sent_on"]:
        done_on = date.fromisoformat(row["sent_on"])
    details = row["said"]
    state = "late" if last is not None and done_on > last else "done"
    if step == "pledge" and details and not details["signed"]:
        state = "declined"
    return Cell(step, state, row["rx"], row["sent_on"], until, row["position"], details)


def _waive_unneeded_dossier(cell: Cell, unit: str, proposed: set[str]) -> Cell:
    """
    Mark a unit's dossier step on the progress board as not needed if the unit is not proposed for an award.

    Return the resulting cell of the board. No dossier counts as late before the cluster has made its first
    proposal.
    """
    if cell.step != "dossier" or cell.rx is not None or unit in proposed:
        return cell
    return replace(cell, state="not-needed" if proposed else "open")


def _pending_steps(
    rows: list[BoardRow], deadlines: Deadlines | None, passed: set[str], today: date
) -> list[PendingStep]:
    waiting: list[PendingStep] = []
    for index, step in enumerate(STEPS):
        cells = [(row.unit, row.cells[index]) for row in rows]
        units = [unit for unit, cell in cells if cell.state in {"open", "missed"}]
        if units:
            until, overdue = cells[0][1].until, any(cell.state == "missed" for _, cell in cells)
            if deadlines and step in _IMPLIED_DEADLINES:
                last = last_valid_day(getattr(deadlines, _IMPLIED_DEADLINES[step]))
                until = last.isoformat() if last else None
                overdue = last is not None and today > last
            waiting.append(PendingStep(step, until, units, overdue))
    # A multi-year pledge was already sent to the authority in its first year.
    reached = passed | ({"pledge-sent"} if "pledge-continued" in passed else set())
    for milestone, name in _CLUSTER_STEPS:
        if milestone not in reached:
            last = last_valid_day(getattr(deadlines, name)) if deadlines else None
            until = last.isoformat() if last else None
            waiting.append(PendingStep(milestone, until, [], last is not None and today > last))
    return sorted(waiting, key=lambda pending: (pending.until is None, pending.until or ""))
