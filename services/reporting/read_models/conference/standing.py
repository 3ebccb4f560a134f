"""Queries for the kind of a cycle's meetings, and for the milestones that only the year-end conference reaches."""

from functools import partial
from typing import Final

from services.reporting.read_models.conference.conferences import (
    Conference,
    conferences,
    list_conferences,
)
from services.reporting.read_models.officers.leadership import read_judge_version, read_seat_facts
from services.reporting.read_models.officers.officers import officer_steps, undone_namings
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.year.cycles import MILESTONES, milestones
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.subject import parse_subject
from thidua_server.rules.meetings import MeetingKind, had_vacancy, meeting_kind
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_COLUMNS_OF_MILESTONE: Final = {
    MILESTONES[b.ConferenceConvened]: ("convened", "position"),
    MILESTONES[b.ConferenceOpened]: ("opened", "opened_at"),
    MILESTONES[b.MinutesIssued]: ("minutes_issued", "minutes_at"),
    MILESTONES[b.ConferenceClosed]: ("closed", "closed_at"),
}
"""The time and the log position of each milestone in a conference's row."""


def read_meeting_kinds(read: ReadSnapshot, cycle: str) -> dict[str, MeetingKind]:
    """Return the kind of each of a cycle's meetings, by its name."""
    return {row["conference"]: _kind(read, row) for row in read.rows(conferences, cycle=cycle)}


def list_year_end_conferences(read: ReadSnapshot, cycle: str) -> list[Conference]:
    """Return a cycle's meetings without those for a by-election."""
    kinds = read_meeting_kinds(read, cycle)
    return [one for one in list_conferences(read, cycle) if kinds[one.conference] == "year-end"]


def has_held_year_end(read: ReadSnapshot, cycle: str) -> bool:
    """Return whether a year-end conference has closed."""
    rows = read.rows(conferences, cycle=cycle)
    return any(row["state"] == "closed" and _kind(read, row) == "year-end" for row in rows)


def is_meeting_awaited(read: ReadSnapshot, cycle: str, kind: MeetingKind) -> bool:
    """Return whether a meeting of this *kind* is convened and has not closed."""
    rows = read.rows(conferences, cycle=cycle)
    return any(row["state"] != "closed" and _kind(read, row) == kind for row in rows)


def read_milestone_rows(read: ReadSnapshot, cycle: str) -> dict[str, Row]:
    """Return a cycle's milestones by name. A meeting for a by-election reaches none."""
    reached = {row["milestone"]: row for row in read.rows(milestones, cycle=cycle)}
    if MILESTONES[b.ConferenceConvened] not in reached:
        return reached
    held = read.rows(conferences, cycle=cycle)
    year_end = [row for row in held if _kind(read, row) == "year-end"]
    if len(year_end) == len(held):
        return reached
    for name, (time, position) in _COLUMNS_OF_MILESTONE.items():
        acts = sorted((row[position], row[time]) for row in year_end if row[position])
        counted = reached.pop(name, None)
        if counted and acts:
            first = dict(zip(("first_at", "first"), acts[0], strict=True))
            last = dict(zip(("last_at", "last"), acts[-1], strict=True))
            reached[name] = {**counted, **first, **last, "times": len(acts)}
    return reached


def _kind(read: ReadSnapshot, row: Row) -> MeetingKind:
    cycle = row["cycle"]
    votes = (
        (one["about"], one["for_year"], one["state"] == "void")
        for one in read.rows(ballots, cycle=cycle)
        if one["conference"] == row["conference"]
    )
    return meeting_kind(
        parse_subject(cycle).year,
        votes,
        partial(_was_for_vacancy, read, row),
        has_accepted_scores=row["ranking_accepted"] is not None,
    )


def _was_for_vacancy(read: ReadSnapshot, row: Row) -> bool:
    cycle = row["cycle"]
    position = row["position"]
    is_ranked = any(
        one["milestone"] == MILESTONES[u.RankingConsolidatedV3] and one["first_at"] < position
        for one in read.rows(milestones, cycle=cycle)
    )
    if is_ranked:
        return False
    known = {
        one["hash"]
        for table in (officer_steps, undone_namings)
        for one in read.rows(table, cycle=cycle)
        if one["position"] < position
    }
    day = local_day(parse_instant(row["convened"]))
    return had_vacancy(*read_seat_facts(read, cycle), day, read_judge_version(read), known)
