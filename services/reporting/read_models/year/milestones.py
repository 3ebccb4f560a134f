"""A year's milestones, dated by their acts instead of the day on which somebody entered them."""

from dataclasses import dataclass
from datetime import date
from typing import Final

lazy from sqlalchemy import Table

from services.reporting.read_models.awards.awards import awards, council_votes, notices
from services.reporting.read_models.conference.conferences import reviews
from services.reporting.read_models.conference.standing import read_milestone_rows
from services.reporting.read_models.officers.officers import officer_steps
from services.reporting.read_models.rulebook.rules import parse_rulebook, rulebooks
from services.reporting.read_models.year.cycles import MILESTONES, conclusion_time
from thidua.clock import format_instant, local_day, parse_instant, start_of_local_day
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_OWN_DATES: Final[dict[str, tuple[Table, str, dict[str, object]]]] = {
    "mid-year-review": (reviews, "held_on", {}),
    "council": (council_votes, "held_on", {}),
    "award": (awards, "decided_on", {"replaces": None}),
    "notified": (notices, "notified_on", {}),
    "officer-recognised": (officer_steps, "on", {"status": "recognised"}),
}
"""The table, column and rows in which the acts of a milestone have their own dates."""


@dataclass(frozen=True, slots=True)
class Milestone:
    """A milestone that the cluster has reached, with its first and last occurrence and the number of occurrences."""

    milestone: str
    first: str
    last: str
    times: int
    first_at: int
    last_at: int


def list_milestones(read: ReadSnapshot, cycle: str) -> list[Milestone]:
    """Return the milestones that a cycle has reached, in the usual order of a year."""
    by_name = read_milestone_rows(read, cycle)
    return [
        _build_milestone(read, by_name[name]) for name in MILESTONES.values() if name in by_name
    ]


def _build_milestone(read: ReadSnapshot, row: Row) -> Milestone:
    name = row["milestone"]
    first = row["first"]
    last = row["last"]
    if days := _days_of_acts(read, row["cycle"], name):
        first = _time_on(min(days), first)
        last = _time_on(max(days), last)
    elif name == "pledge-concluded":
        last = conclusion_time(read, row["cycle"]) or last
        if row["times"] == 1:
            first = last
    return Milestone(name, first, last, row["times"], row["first_at"], row["last_at"])


def _days_of_acts(read: ReadSnapshot, cycle: str, milestone: str) -> list[date]:
    """Return the dates that a milestone's events state, if their type has one."""
    if milestone == "rulebook":
        return [parse_rulebook(row).rules.adopted_on for row in read.rows(rulebooks, cycle=cycle)]
    if milestone not in _OWN_DATES:
        return []
    table, column, wanted = _OWN_DATES[milestone]
    # The year's page has already read most of these tables by cycle, and the snapshot keeps those rows.
    rows = (row for row in read.rows(table, cycle=cycle) if wanted.items() <= row.items())
    return [date.fromisoformat(row[column]) for row in rows if row[column] and not _is_refusal(row)]


def _is_refusal(row: Row) -> bool:
    return bool(row.get("state") == "refused")


def _time_on(day: date, entered: str) -> str:
    """Return the time of entry if it lies on *day*, or else the start of that day, as for a record from paper."""
    if local_day(parse_instant(entered)) == day:
        return entered
    return format_instant(start_of_local_day(day))
