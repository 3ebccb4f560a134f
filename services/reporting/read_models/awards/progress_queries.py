"""The queries that load the state of a year's awards; :func:`award_progress` computes it."""

from collections.abc import Collection
from datetime import date
from typing import Any, Final

from services.reporting.read_models.awards.awards import (
    awards,
    council_votes,
    proposals,
    replaced_council_votes,
    state_titles,
)
from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.dossiers import dossiers
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.officers.leadership import read_judge_version
from services.reporting.read_models.rulebook.cluster_rules import extensions
from services.reporting.read_models.rulebook.rules import (
    calendar_years,
    cycle_regulation,
    exceptions,
    holidays,
    make_up_workdays,
    quotas,
)
from services.reporting.read_models.year.cycles import suspensions
from thidua.clock import local_day, parse_instant
from thidua.contracts.ballots import CouncilVoted
from thidua.contracts.subject import parse_subject
from thidua_server.rules.award_progress import (
    NO_AWARDS,
    AwardFacts,
    DossierFacts,
    WorkingCalendar,
    YearProgress,
    award_progress,
)
from thidua_server.rules.awards import council_votes_in_force
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_BEGINNINGS: Final = (proposals, dossiers, awards)
"""A year without a row in one of these tables has no way to an award yet."""
_CIRCUMSTANCES: Final = (
    state_titles,
    council_votes,
    replaced_council_votes,
    extensions,
    suspensions,
    exceptions,
    quotas,
    commendations,
)


def read_award_progress(read: ReadSnapshot, cycle: str, today: date | None = None) -> YearProgress:
    """Return the state of a cycle's awards *today*, which defaults to the day of the last log entry."""
    known = read.memoise(_progress_cache)
    key = (cycle, today or snapshot_day(read))
    if key not in known:
        known[key] = award_progress(_read_facts(read, cycle), key[1])
    return known[key]


def preload_award_progress(read: ReadSnapshot, cycles: Collection[str]) -> None:
    """Load what the awards of several cycles depend on, with one query per table however many there are."""
    begun = {row["cycle"] for table in _BEGINNINGS for row in read.preload(table, "cycle", cycles)}
    for table in _CIRCUMSTANCES:
        read.preload(table, "cycle", begun)


def council_sessions(read: ReadSnapshot, cycle: str) -> list[dict[str, Any]]:
    """Return the council's sessions by title, oldest first, without the votes that a later session repeated."""
    latest = read.rows(council_votes, cycle=cycle)
    if not latest:
        return []
    earlier = [
        {**row["vote"], "position": row["position"]}
        for row in read.rows(replaced_council_votes, cycle=cycle)
    ]
    held = sorted([*earlier, *map(dict, latest)], key=lambda row: row["title"])
    last = {(unit, row["title"]): row for row in held for unit in row["votes"]}
    sessions = []
    for row in held:
        votes = {
            unit: count for unit, count in row["votes"].items() if last[unit, row["title"]] is row
        }
        if votes or row in latest:
            agrees = [unit for unit in row["chair_agrees"] if unit in votes]
            sessions.append(row | {"votes": votes, "chair_agrees": agrees})
    return sessions


def _progress_cache(_: ReadSnapshot) -> dict[tuple[str, date], YearProgress]:
    return {}


def _read_facts(read: ReadSnapshot, cycle: str) -> AwardFacts:
    if not any(read.rows(table, cycle=cycle) for table in _BEGINNINGS):
        return NO_AWARDS.facts
    authority = parse_subject(cycle).authority
    return AwardFacts(
        cycle_regulation(read, cycle),
        read_judge_version(read),
        WorkingCalendar(
            holidays(read, authority),
            make_up_workdays(read, authority),
            calendar_years(read, authority),
        ),
        proposals={(row["unit"], row["title"]) for row in read.rows(proposals, cycle=cycle)},
        outcomes={
            (row["unit"], row["award"]): row["state"] for row in read.rows(awards, cycle=cycle)
        },
        state_titles=[(row["unit"], row["title"]) for row in read.rows(state_titles, cycle=cycle)],
        dossiers={row["unit"]: _dossier_facts(row) for row in read.rows(dossiers, cycle=cycle)},
        votes=council_votes_in_force(map(_session, council_sessions(read, cycle))),
        quotas={row["title"]: row["quota"] for row in read.rows(quotas, cycle=cycle)},
        commended=[
            (row["award"], row["who"])
            for row in read.rows(commendations, cycle=cycle)
            if row["state"] == "decided"
        ],
        suspended={
            row["unit"]
            for row in read.rows(suspensions, cycle=cycle)
            if row["state"] == "suspended"
        },
        excepted={
            row["unit"]
            for row in read.rows(exceptions, cycle=cycle)
            if row["rule"] == "not-suspended"
        },
    )


def _dossier_facts(row: Row) -> DossierFacts:
    returned_on = _day_of(row["returned"])
    completed_on = _day_of(row["completed"])
    # A dossier that is returned again keeps the time of its earlier completion.
    is_earlier = returned_on and completed_on and completed_on < returned_on
    if row["state"] == "returned" or (is_earlier and row["appraisal"] == "not-qualified"):
        completed_on = None
    return DossierFacts(
        postmark=row["postmark"] and date.fromisoformat(row["postmark"]),
        received_on=row["received_on"] and date.fromisoformat(row["received_on"]),
        returned_on=returned_on,
        completed_on=completed_on,
        result=row["appraisal"],
    )


def _day_of(timestamp: str | None) -> date | None:
    if timestamp is None:
        return None
    return local_day(parse_instant(timestamp))


def _session(row: dict[str, Any]) -> CouncilVoted:
    return CouncilVoted(
        title=row["title"],
        held_on=date.fromisoformat(row["held_on"]),
        present=row["present"],
        votes=row["votes"],
        chair_agrees=tuple(row["chair_agrees"]),
    )
