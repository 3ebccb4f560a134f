"""The queries that load progress boards; :mod:`services.reporting.read_models.progress` computes them."""

from collections.abc import Sequence
from datetime import date, datetime

from services.reporting.read_models import inspections
from services.reporting.read_models.awards.progress_queries import (
    preload_award_progress,
    read_award_progress,
)
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.conference.standing import read_milestone_rows
from services.reporting.read_models.evidence.signed_papers import signed_papers
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.pledge.in_force import targets_in_force
from services.reporting.read_models.pledge.pledges import drafts, is_continued, pledges
from services.reporting.read_models.pledge.pledges import results as target_results
from services.reporting.read_models.pledge.target_results import reported_values
from services.reporting.read_models.progress import Board, CycleRecords, Extension, cycle_progress
from services.reporting.read_models.registry.members import (
    read_joining_days,
    read_leaving_days,
)
from services.reporting.read_models.registry.organisations import find_cluster_organisation
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.registry.units import memberships, units
from services.reporting.read_models.reports.period_reports import period_reports
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.reporting.read_models.reports.reports import reports
from services.reporting.read_models.rulebook.cluster_rules import extensions
from services.reporting.read_models.rulebook.rules import (
    cycle_regulation,
    find_rulebook,
    is_registration_required,
    rulebooks,
)
from services.reporting.read_models.scoring.scores import teams
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.year.audiences import list_participants
from services.reporting.read_models.year.cycles import cycles as cycle_rows
from services.reporting.read_models.year.cycles import (
    milestones,
    pledge_answer_times,
    report_step_name,
    steps,
    suspensions,
)
from services.reporting.read_models.year.expected_steps import costly_reports, optional_steps
from thidua.clock import local_day
from thidua.contracts.organisation import UNSAID
from thidua.contracts.rulebook import Deadlines
from thidua.deciding.registry import Frame
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.base import Deadline


def last_valid_day(deadline: Deadline | None) -> date | None:
    """Return the last day that meets *deadline*, or ``None`` if there is no deadline."""
    return None if deadline is None else deadline.last_day


def read_progress_board(read: ReadSnapshot, cycle: str, now: datetime | None = None) -> Board:
    """Return a cycle's progress board at *now*, which defaults to the time of the last log entry."""
    return read_progress_boards(read, [cycle], now)[0]


def read_progress_boards(
    read: ReadSnapshot, cycles: Sequence[str], now: datetime | None = None
) -> list[Board]:
    """Return the progress boards of several cycles, with one query per table however many there are."""
    preload_milestones(read, cycles)
    for table in (
        suspensions, extensions, teams, period_reports, inspections.inspections, inspections.remedies,
        steps, rulebooks, drafts, reports, signed_papers, pledges, target_results,
    ):  # fmt: skip
        read.preload(table, "cycle", cycles)
    read.preload(milestones, "cycle", [Frame(cycle).before for cycle in cycles])
    preload_award_progress(read, cycles)
    _preload_earlier_answers(read, cycles)
    clusters = [cycle.split("/")[1] for cycle in cycles]
    codes = [row["unit"] for row in read.preload(memberships, "cluster", clusters)]
    read.preload(units, "unit", codes)
    get_name_lookup(read).load(codes)
    get_name_lookup(read).load_listings(cycles)
    moment = now or last_arrival_time(read)
    results = []
    for cycle in cycles:
        today = local_day(moment) if moment else date(int(cycle.rpartition("/")[2]), 1, 1)
        records = _load_cycle_records(read, cycle, today)
        results.append(cycle_progress(records, today))
    return results


def reached_milestones(read: ReadSnapshot, cycle: str) -> dict[str, str]:
    """Return the time at which a cycle first reached each of its milestones."""
    return {name: row["first"] for name, row in read_milestone_rows(read, cycle).items()}


def preload_milestones(read: ReadSnapshot, cycles: Sequence[str]) -> None:
    """Load how far several cycles have come, with one query per table however many there are."""
    for table in (cycle_rows, milestones, conferences, ballots):
        read.preload(table, "cycle", cycles)


def list_cycles_awaiting_ranking(read: ReadSnapshot, cycles: Sequence[str]) -> list[str]:
    """Return those of *cycles* that have a rulebook and have never been ranked."""
    ruled = read.values(rulebooks, "cycle", cycle=set(cycles))
    ranked = read.values(milestones, "cycle", cycle=set(cycles), milestone="ranking")
    waiting = {cycle for (cycle,) in ruled} - {cycle for (cycle,) in ranked}
    return [cycle for cycle in cycles if cycle in waiting]


def latest_result_position(read: ReadSnapshot, **filters: object) -> int:
    """Return the position at which a matching cycle last closed a conference, settled a result or ended; 0 if none did."""
    closings = dict(read.values(cycle_rows, "cycle", "closed_at", **filters))
    results = {"ranking-approved", "conference-closed", "award", "notified"}
    reached = read.values(milestones, "last_at", cycle=set(closings), milestone=results)
    positions: list[int | None] = [*closings.values(), *(position for (position,) in reached)]
    return max(filter(None, positions), default=0)


def _completed_steps(read: ReadSnapshot, cycle: str) -> dict[tuple[str, str], Row]:
    done = {(row["unit"], row["step"]): row for row in read.rows(steps, cycle=cycle)}
    for report in submitted_reports(read, cycle):
        done[report["unit"], report_step_name(report["kind"])] = report
    for unit, answered in pledge_answer_times(read, cycle).items():
        done[unit, "pledge"] = {**done[unit, "pledge"], "rx": answered}
    return done


def _preload_earlier_answers(read: ReadSnapshot, cycles: Sequence[str]) -> None:
    """Load the years from which pledges were continued, with two queries for each year back."""
    while cycles:
        continued = filter(is_continued, read.preload(pledges, "cycle", cycles))
        cycles = [Frame(row["cycle"]).before for row in continued]
        read.preload(steps, "cycle", cycles)


def _load_cycle_records(read: ReadSnapshot, cycle: str, today: date) -> CycleRecords:
    authority, cluster, digits = cycle.split("/")
    year, rules = int(digits), cycle_regulation(read, cycle)
    organised = find_cluster_organisation(read, cluster, year, authority) or UNSAID
    done = _completed_steps(read, cycle)
    codes = list_participants(read, cycle, today)
    reached = reached_milestones(read, cycle)
    is_closed = any(row["closed"] for row in read.rows(cycle_rows, cycle=cycle))
    joined = read_joining_days(read, cycle)
    book = find_rulebook(read, cycle)
    return CycleRecords(
        cycle,
        members=get_name_lookup(read).sort_as_listed(codes, cycle),
        deadlines=rules.deadlines if rules else Deadlines(),
        organisation=organised,
        steps=done,
        period_reports={
            (row["unit"], row["period"]): row for row in read.rows(period_reports, cycle=cycle)
        },
        milestones=reached,
        teams=read.rows(teams, cycle=cycle),
        awards=read_award_progress(read, cycle, today),
        suspended={
            row["unit"]
            for row in read.rows(suspensions, cycle=cycle)
            if row["state"] == "suspended"
        },
        shortcomings=_uncorrected_shortcomings(read, cycle),
        extensions=[
            Extension(row["deadline"], row["last_day"], row["reason"], row["position"])
            for row in read.rows(extensions, cycle=cycle)
            if _is_extended(read, cycle, row)
        ],
        former=read_leaving_days(read, cycle, today, codes),
        required=[
            step
            for step in ("registration", "pledge")
            if book and getattr(book.rules.requirements, step)
        ],
        is_closed=is_closed,
        targets={one["target"]: one["of"] for one in targets_in_force(read, cycle, today)},
        results=reported_values(read, cycle).keys(),
        joined=joined,
        needs_registration=bool(joined) and is_registration_required(read, cycle),
        optional=optional_steps(read, cycle, book.rules, rules, reached) if book and rules else (),
        costly=costly_reports(book.rules.scoring, codes) if book else (),
        has_regulation=rules is not None,
    )


def _uncorrected_shortcomings(read: ReadSnapshot, cycle: str) -> list[tuple[str, str | None]]:
    corrected = {
        (row["inspection"], row["shortcoming"])
        for row in read.rows(inspections.remedies, cycle=cycle)
    }
    return [
        (found["of"], found["until"])
        for row in read.rows(inspections.inspections, cycle=cycle)
        for found in row["shortcomings"] or ()
        if (row["inspection"], found["shortcoming"]) not in corrected
    ]


def _is_extended(read: ReadSnapshot, cycle: str, extension: Row) -> bool:
    """Return whether an extension is later than its deadline. One that names the deadline's own day cancels it."""
    rules = cycle_regulation(read, cycle, date.min)
    deadline = rules and getattr(rules.deadlines, extension["deadline"])
    return bool(deadline and deadline.last_day.isoformat() < extension["last_day"])
