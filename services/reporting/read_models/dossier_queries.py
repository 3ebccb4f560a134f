"""A year's dossiers, each with the working-day deadlines of its steps."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.awards.progress_queries import (
    preload_award_progress,
    read_award_progress,
)
from services.reporting.read_models.dossiers import dossiers
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.year.board import last_valid_day
from thidua.clock import local_day, parse_instant
from thidua_server.rules.award_progress import DossierFacts, OwedStep, WorkingCalendar, YearProgress
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import WorkingDays


@dataclass(frozen=True, slots=True)
class DossierDeadline:
    """
    A deadline in the processing of a dossier: who must act, by which date, and when the step was done.

    ``late`` is also true if the step is not done and the deadline has passed. ``calendar`` is a year whose
    holidays are not published yet. Until they are, the real deadline may be later, so the step is never late.
    """

    step: str
    by: str
    until: str
    done: str | None
    late: bool
    calendar: int | None = None


@dataclass(frozen=True, slots=True)
class Dossier:
    """A unit's award dossier: its state, whether it arrived on time, and the deadlines of unit and authority."""

    unit: str
    state: str
    titles: list[str]
    documents: list[dict[str, Any]]
    added: list[dict[str, Any]]
    submitted: str | None
    postmark: str | None
    received_on: str | None
    until: str | None
    on_time: bool | None
    returned: str | None
    missing: list[str]
    return_reason: str | None
    completed: str | None
    appraised: str | None
    appraisal: str | None
    appraisal_reason: str | None
    limits: list[DossierDeadline]
    hash: str | None
    position: int | None
    last_at: int


def list_dossiers(read: ReadSnapshot, cycle: str, now: datetime | None = None) -> list[Dossier]:
    """Return a cycle's dossiers at *now*, which defaults to the time of the last log entry."""
    moment = now or last_arrival_time(read)
    today = local_day(moment) if moment else date.min
    progress = read_award_progress(read, cycle, today)
    rules = progress.facts.regulation
    decisions: dict[str, str] = {}
    notice_dates: dict[str, str] = {}
    awards = read_awards(read, cycle)
    for award in awards.rows:
        if award.decided_on:
            decisions[award.unit] = min(decisions.get(award.unit, "9999"), award.decided_on)
        if award.notified_on:
            notice_dates[award.unit] = award.notified_on
    voted_on: dict[str, str] = {}
    for council_vote in awards.council:
        for unit in council_vote["votes"]:
            voted_on[unit] = min(voted_on.get(unit, "9999"), council_vote["held_on"])
    deadline = rules.deadlines.dossier if rules else None
    counts = deadline.counts if deadline else "received"
    results = []
    for row in read.rows(dossiers, cycle=cycle):
        calculator = _DeadlineCalculator(today, progress.facts.calendar)
        if rules is not None:
            unit = row["unit"]
            days = rules.working_days
            appraised = _local_date(row["appraised"])
            calculator.add_appraisal_steps(progress.facts.dossiers[unit], appraised, days)
            decided = decisions.get(unit)
            calculator.add_done(
                "decide", "authority", voted_on.get(unit), days.decide_within, decided
            )
            calculator.add_owed_steps(progress, unit)
            if decided:
                calculator.add_deadline(
                    "notify", "authority", decided, days.notify_within, notice_dates.get(unit)
                )
        results.append(_build_dossier(row, last_valid_day(deadline), counts, calculator.limits))
    return results


def dossiers_awaiting_authority(
    read: ReadSnapshot, cycles: Collection[str], today: date
) -> list[tuple[str, Dossier]]:
    """Return the dossiers that the authority must receive or appraise, each with its cycle and without its deadlines."""
    preload_award_progress(read, cycles)
    waiting = []
    for cycle in cycles:
        rows = {row["unit"]: row for row in read.rows(dossiers, cycle=cycle)}
        for unit, owed in read_award_progress(read, cycle, today).dossiers.items():
            if owed.by == "authority":
                waiting.append((cycle, _build_dossier(rows[unit], None, "received", [])))
    return waiting


def count_dossiers(read: ReadSnapshot, cycles: set[str]) -> int:
    """Return the number of dossiers that were submitted in *cycles*."""
    return read.count(dossiers, cycle=cycles)


def unreceived_dossiers(read: ReadSnapshot, cycles: set[str]) -> list[tuple[str, str, int]]:
    """Return the cycle, unit and log position of each dossier whose receipt is not recorded."""
    return read.values(dossiers, "cycle", "unit", "position", cycle=cycles, state="submitted")


class _DeadlineCalculator:
    """A calculator that collects the working-day deadlines of one dossier."""

    def __init__(self, today: date, calendar: WorkingCalendar) -> None:
        self.today = today
        self.calendar = calendar
        self.limits: list[DossierDeadline] = []

    def add_appraisal_steps(
        self, dossier: DossierFacts, appraised: str | None, days: WorkingDays
    ) -> None:
        """Add the steps that were done, from the receipt of the dossier to its appraisal."""
        if dossier.received_on is None:
            return
        received = dossier.received_on.isoformat()
        complete: str | None = received
        if dossier.returned_on:
            returned = dossier.returned_on.isoformat()
            complete = dossier.completed_on.isoformat() if dossier.completed_on else None
            self.add_done("return", "authority", received, days.return_within, returned)
            self.add_done("complete", "unit", returned, days.complete_within, complete)
        self.add_done("appraise", "authority", complete, days.appraise_within, appraised)

    def add_owed_steps(self, progress: YearProgress, unit: str) -> None:
        """Add the steps that the unit's awards wait for, and a completion whose last day was missed."""
        steps = [progress.dossiers.get(unit)]
        steps += [one.owed for (holder, _), one in progress.awards.items() if holder == unit]
        if missed := progress.lapsed.get(unit):
            steps.append(OwedStep("complete", "unit", missed))
        for owed in dict.fromkeys(steps):
            if owed and owed.until:
                late = owed.is_overdue(self.today)
                self.limits.append(
                    DossierDeadline(
                        owed.step, owed.by, owed.until.isoformat(), None, late, owed.calendar
                    )
                )

    def add_done(
        self, step: str, by: str, since: str | None, within: int, done: str | None
    ) -> None:
        """Add the deadline of a step if the step was done."""
        if since and done:
            self.add_deadline(step, by, since, within, done)

    def add_deadline(self, step: str, by: str, since: str, within: int, done: str | None) -> None:
        """
        Add a deadline that falls a number of working days after a start date.

        The argument *within* is the number of days, and *since* is the start date.
        """
        last, missing = self.calendar.period(date.fromisoformat(since), within)
        until = last.isoformat()
        late = missing is None and (done or self.today.isoformat()) > until
        self.limits.append(DossierDeadline(step, by, until, done, late, missing))


def _local_date(rx: str | None) -> str | None:
    return local_day(parse_instant(rx)).isoformat() if rx else None


def _build_dossier(
    row: Row, last: date | None, counts: str, limits: list[DossierDeadline]
) -> Dossier:
    effective_date = (
        row["postmark"] if counts == "sent" else row["received_on"] or _local_date(row["submitted"])
    )
    on_time = None if last is None or effective_date is None else effective_date <= last.isoformat()
    fields = {name: row[name] for name in Dossier.__slots__ if name in row}
    for name in ("titles", "documents", "added", "missing"):
        fields[name] = fields[name] or []
    until = last.isoformat() if last else None
    return Dossier(**fields, until=until, on_time=on_time, limits=limits)
