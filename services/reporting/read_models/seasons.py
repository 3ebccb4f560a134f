"""
The season of a year's reports and of its end: the day from which the desks ask for them.

The judges accept these steps all year. A season changes no offer, deadline, calendar or reminder.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Final

from services.reporting.read_models.conference.standing import is_meeting_awaited
from services.reporting.read_models.registry.organisations import find_cluster_organisation
from services.reporting.read_models.rulebook.rules import cycle_regulation
from services.reporting.read_models.year.board import last_valid_day, reached_milestones
from services.reporting.read_models.year.cycles import steps
from thidua.contracts.organisation import UNSAID
from thidua.contracts.rulebook import Deadlines
from thidua.contracts.subject import parse_subject
from thidua.words.years import year_dates
lazy from services.reporting.engine.snapshot import ReadSnapshot

_LENGTH: Final = timedelta(days=45)
_YEAR_END_MILESTONES: Final = frozenset({"cross-check-planned", "ranking"})


@dataclass(frozen=True, slots=True)
class Seasons:
    """The first day of each season of a year. ``periods`` has the cluster's own reporting periods, by code."""

    half_year: date
    year_end: date
    periods: Mapping[str, date]

    def early_steps(self, today: date) -> frozenset[str]:
        """Return the progress board's steps whose season has not begun."""
        first_days = {
            "half-year-report": self.half_year,
            "report": self.year_end,
            "self-score": self.year_end,
        }
        return frozenset(step for step, first in first_days.items() if today < first)


def read_seasons(read: ReadSnapshot, cycle: str) -> Seasons:
    """Return a year's seasons. An officer's step of the year's end begins them, because somebody then waits for the units."""
    seasons = _seasons_by_calendar(read, cycle)
    if _has_scoring_begun(read, cycle) or _is_conference_under_way(read, cycle):
        return Seasons(date.min, date.min, seasons.periods)
    return seasons


def conference_season(read: ReadSnapshot, cycle: str) -> date:
    """Return the first day of the closing conference's season, which convening it does not move."""
    if _has_scoring_begun(read, cycle):
        return date.min
    return _seasons_by_calendar(read, cycle).year_end


def _seasons_by_calendar(read: ReadSnapshot, cycle: str) -> Seasons:
    """Return the seasons that end with their original deadline or, if there is none, with their period."""
    subject = parse_subject(cycle)
    year = subject.year
    organised = find_cluster_organisation(read, subject.cluster, year, subject.authority) or UNSAID
    periods = {one.code: organised.due(one, year).last_day - _LENGTH for one in organised.periods}
    # An extension gives more time for a task, and must not take the task off the desk.
    original = cycle_regulation(read, cycle, date.min)
    deadlines = Deadlines()
    if original is not None:
        deadlines = original.deadlines
    _, last_day = year_dates(year, organised.first_month)
    middle = half_year_end(year, organised.first_month)
    half_year = last_valid_day(deadlines.half_year_report) or middle
    year_end = last_valid_day(deadlines.yearly_report) or last_day
    return Seasons(half_year - _LENGTH, year_end - _LENGTH, periods)


def half_year_end(year: int, first_month: int) -> date:
    """Return the last day of the sixth month of the year that begins in *first_month* of *year*."""
    years, month = divmod(first_month + 5, 12)
    return date(year + years, month + 1, 1) - timedelta(days=1)


def _has_scoring_begun(read: ReadSnapshot, cycle: str) -> bool:
    if _YEAR_END_MILESTONES & reached_milestones(read, cycle).keys():
        return True
    return any(row["step"] == "agreed-scores" for row in read.rows(steps, cycle=cycle))


def _is_conference_under_way(read: ReadSnapshot, cycle: str) -> bool:
    if "conference-convened" not in reached_milestones(read, cycle):
        return False
    return is_meeting_awaited(read, cycle, "year-end")
