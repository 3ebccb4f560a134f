"""Counting of an authority's pending tasks in each of its cycles, from the database alone, without running the decision rules."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterator, Sequence
from datetime import date
from typing import NamedTuple

from services.reporting.read_models.awards.awards import awards, notices
from services.reporting.read_models.awards.progress_queries import (
    preload_award_progress,
    read_award_progress,
)
from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.conference.standing import is_meeting_awaited
from services.reporting.read_models.officers.leadership import preload_officers
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.recording.records import record_responses
from services.reporting.read_models.year.cycles import Cycle, milestones
from thidua.contracts.base import next_year
lazy from services.reporting.engine.snapshot import ReadSnapshot


class Chore(NamedTuple):
    """One piece of an authority's *work*, such as ``receive``, that concerns a unit in a cycle."""

    cycle: str
    work: str
    unit: str


def count_pending_authority_tasks(
    read: ReadSnapshot,
    cycles: Sequence[Cycle],
    idle: Container[Chore] = (),
    today: date | None = None,
) -> dict[str, Counter[str]]:
    """
    Count the items that wait for the authority by cycle and kind, with a fixed number of queries.

    The kinds are ``receive`` and ``appraise`` (dossiers), ``decide`` (proposals), ``notify`` (units),
    ``commend`` (ad hoc proposals), ``recognise`` (elected officers), ``appoint`` (a vacant seat),
    ``next-year`` (a convened conference needs the next year for its pledge), ``answer`` (disputes over
    events entered on a unit's behalf) and ``close`` (a year with nothing else left). Nothing waits in a closed
    cycle, and nobody waits for the *idle* chores.
    """
    running = [cycle for cycle in cycles if not cycle.closed]
    subjects = {cycle.cycle for cycle in running}
    work: dict[str, Counter[str]] = defaultdict(Counter)
    preload_award_progress(read, subjects)
    items = (
        *_unanswered_disputes(read, subjects),
        *_pending_award_tasks(read, subjects, idle, today),
        *_pending_officer_tasks(read, running, idle, today),
        *_years_to_open(read, cycles),
    )
    for subject, kind in items:
        work[subject][kind] += 1
    for subject in _finished_years(read, subjects - work.keys(), today):
        work[subject]["close"] = 1
    return dict(work)


def _finished_years(read: ReadSnapshot, subjects: set[str], today: date | None) -> set[str]:
    """Return the cycles whose cluster has reported, and in which no proposal can still be decided."""
    reports = read.values(milestones, "cycle", cycle=subjects, milestone="cluster-report")
    reported = {cycle for (cycle,) in reports}
    if not reported:
        return set()
    states = read.values(conferences, "cycle", "state", cycle=reported)
    meeting = {cycle for cycle, state in states if state != "closed"}
    waiting = {
        cycle
        for cycle in reported
        if any(one.is_open for one in read_award_progress(read, cycle, today).awards.values())
    }
    return reported - meeting - waiting


def _years_to_open(read: ReadSnapshot, cycles: Sequence[Cycle]) -> Iterator[tuple[str, str]]:
    opened = {cycle.cycle for cycle in cycles if cycle.opened}
    latest = {
        cycle.cycle
        for cycle in cycles
        if not cycle.closed and next_year(cycle.cycle, cycle.year + 1) not in opened
    }
    states = read.values(conferences, "cycle", "state", cycle=latest)
    convened = {cycle for cycle, state in states if state != "closed"}
    return (
        (cycle, "next-year") for cycle in convened if is_meeting_awaited(read, cycle, "year-end")
    )


def _unanswered_disputes(read: ReadSnapshot, subjects: set[str]) -> Iterator[tuple[str, str]]:
    responses = read.values(
        record_responses, "position", "subject", "record", "state", subject=subjects
    )
    latest = {(subject, record): state for _, subject, record, state in sorted(responses)}
    return ((subject, "answer") for (subject, _), state in latest.items() if state == "disputed")


def _pending_award_tasks(
    read: ReadSnapshot,
    subjects: set[str],
    idle: Container[Chore],
    today: date | None,
) -> Iterator[tuple[str, str]]:
    for cycle in subjects:
        progress = read_award_progress(read, cycle, today)
        busy = set()
        for unit, owed in progress.dossiers.items():
            if owed.by == "unit":
                busy.add(unit)
            elif Chore(cycle, owed.step, unit) not in idle:
                busy.add(unit)
                yield cycle, owed.step
        for (unit, _), award in progress.awards.items():
            if award.is_awaited and unit not in busy:
                yield cycle, "decide"
    decided = {(row["cycle"], row["unit"]) for row in read.preload(awards, "cycle", subjects)}
    notified = read.values(notices, "cycle", "unit", cycle=subjects)
    for cycle, _ in decided.difference(notified):
        yield cycle, "notify"
    for (cycle,) in read.values(commendations, "cycle", cycle=subjects, state="proposed"):
        yield cycle, "commend"


def _pending_officer_tasks(
    read: ReadSnapshot, cycles: Sequence[Cycle], idle: Container[Chore], today: date | None
) -> Iterator[tuple[str, str]]:
    preload_officers(read, [cycle.cycle for cycle in cycles])
    for cycle in cycles:
        seats = read_seats(read, cycle.cycle, today)
        for seat in seats:
            chore = Chore(cycle.cycle, "recognise", seat.holder or "")
            if seat.requires("recognition") and chore not in idle:
                yield cycle.cycle, "recognise"
        # A seat that was never filled holds nothing up while somebody acts.
        is_awaited = any(
            seat.requires("appointment") and (seat.is_vacated or seat.acting is None)
            for seat in seats
        )
        if cycle.opened and is_awaited:
            yield cycle.cycle, "appoint"
