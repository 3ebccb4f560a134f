"""Counting of an authority's pending tasks in each of its cycles, from the database alone, without running the decision rules."""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import TYPE_CHECKING, Final

from services.reporting.projections.awards.awards import awards, notices, proposals
from services.reporting.projections.commendations import commendations
from services.reporting.projections.conference.conferences import conferences
from services.reporting.projections.dossiers import dossiers
from services.reporting.projections.officers.officers import officer_steps
from services.reporting.projections.recording.records import record_responses
from thidua.contracts.base import next_year

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from services.reporting.projections.year.cycles import Cycle
    from services.reporting.snapshot import ReadSnapshot

_WORK_BY_DOSSIER_STATE: Final = {
    "submitted": "receive",
    "received": "appraise",
    "completed": "appraise",
}


def count_pending_authority_tasks(
    read: ReadSnapshot, cycles: Sequence[Cycle]
) -> dict[str, Counter[str]]:
    """
    Count the items that wait for the authority by cycle and kind, with a fixed number of queries.

    The kinds are ``receive`` and ``appraise`` (dossiers), ``decide`` (proposals), ``notify`` (units),
    ``commend`` (ad hoc proposals), ``recognise`` (elected officers), ``appoint`` (a missing chair),
    ``next-year`` (a convened conference needs the next year for its pledge) and ``answer`` (disputes over
    events entered on a unit's behalf). Nothing waits in a closed cycle.
    """
    running = [cycle for cycle in cycles if not cycle.closed]
    subjects = {cycle.cycle for cycle in running}
    work: dict[str, Counter[str]] = defaultdict(Counter)
    items = (
        *_unanswered_disputes(read, subjects),
        *_pending_award_tasks(read, subjects),
        *_pending_officer_tasks(read, running),
        *_years_to_open(read, cycles),
    )
    for subject, kind in items:
        work[subject][kind] += 1
    return dict(work)


def _years_to_open(read: ReadSnapshot, cycles: Sequence[Cycle]) -> Iterator[tuple[str, str]]:
    opened = {cycle.cycle for cycle in cycles if cycle.opened}
    latest = {
        cycle.cycle
        for cycle in cycles
        if not cycle.closed and next_year(cycle.cycle, cycle.year + 1) not in opened
    }
    states = read.values(conferences, "cycle", "state", cycle=latest)
    convened = {cycle for cycle, state in states if state != "closed"}
    return ((cycle, "next-year") for cycle in convened)


def _unanswered_disputes(read: ReadSnapshot, subjects: set[str]) -> Iterator[tuple[str, str]]:
    responses = read.values(
        record_responses, "position", "subject", "record", "state", subject=subjects
    )
    latest = {(subject, record): state for _, subject, record, state in sorted(responses)}
    return ((subject, "answer") for (subject, _), state in latest.items() if state == "disputed")


def _pending_award_tasks(read: ReadSnapshot, subjects: set[str]) -> Iterator[tuple[str, str]]:
    qualified = set()
    for cycle, unit, state, appraisal in read.values(
        dossiers, "cycle", "unit", "state", "appraisal", cycle=subjects
    ):
        if state in _WORK_BY_DOSSIER_STATE:
            yield cycle, _WORK_BY_DOSSIER_STATE[state]
        elif appraisal == "qualified":
            qualified.add((cycle, unit))
    decided = set(read.values(awards, "cycle", "unit", "award", cycle=subjects))
    appraised = {cycle for cycle, _ in qualified}
    for cycle, unit, title in read.values(proposals, "cycle", "unit", "title", cycle=appraised):
        if (cycle, unit) in qualified and (cycle, unit, title) not in decided:
            yield cycle, "decide"
    notified = read.values(notices, "cycle", "unit", cycle=subjects)
    for cycle, _ in {award[:2] for award in decided}.difference(notified):
        yield cycle, "notify"
    for (cycle,) in read.values(commendations, "cycle", cycle=subjects, state="proposed"):
        yield cycle, "commend"


def _pending_officer_tasks(
    read: ReadSnapshot, cycles: Sequence[Cycle]
) -> Iterator[tuple[str, str]]:
    previous = {cycle.cycle: next_year(cycle.cycle, cycle.year - 1) for cycle in cycles}
    columns = ("position", "cycle", "office", "unit", "status")
    steps = read.values(officer_steps, *columns, cycle={*previous, *previous.values()})
    statuses = {(cycle, office, unit): status for _, cycle, office, unit, status in sorted(steps)}
    chaired = set()
    for (subject, office, _), status in statuses.items():
        if status == "elected" and subject in previous:
            yield subject, "recognise"
        if office == "chair" and status != "refused":
            chaired.add(subject)
    for cycle in cycles:
        # Last year's chair acts until a successor takes office.
        if cycle.opened and chaired.isdisjoint((cycle.cycle, previous[cycle.cycle])):
            yield cycle.cycle, "appoint"
