"""
The definition of done, due and overdue for a cycle, as pure functions of read-model rows and a date.

The desks, the board, a unit's page, the API, calendars, mail and the export all use it, and add no rule of their own.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from functools import lru_cache
from typing import Any, Final, Literal

from thidua.clock import local_day, parse_instant
from thidua.contracts.base import Deadline
from thidua.contracts.organisation import UNSAID, Organisation
from thidua.contracts.rulebook import Deadlines
from thidua_server.rules.award_progress import NO_AWARDS, YearProgress
from thidua_server.rules.joining import fell_due_before
from thidua_server.rules.pledge import target_applies
lazy from services.reporting.engine.rows import Row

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
PERIOD_REPORT: Final = "period-report"
TARGET_RESULTS: Final = "target-results"
_REPORT_STEPS: Final = frozenset({"half-year-report", "report", PERIOD_REPORT})
OUTSTANDING: Final = frozenset({"open", "missed"})
REMINDER_PERIOD: Final = timedelta(days=14)
"""A step is due from this long before its deadline; earlier reminders would be ignored."""


@dataclass(frozen=True, slots=True)
class Cell:
    """
    The status of one step for one unit on the progress board.

    ``late`` means done after the deadline, and ``missed`` means not done although the deadline has passed.
    ``not-needed`` applies to a step that the year has moved past without requiring it, such as the dossier of
    a unit that was not proposed for an award. ``due`` is true if an outstanding step should be done now.
    ``empty`` marks a report without text, figures or files, which is submitted, and ``due`` while its content is awaited. ``period`` is
    the code of a cluster's own reporting period. ``before_joining`` marks a step that fell due before the unit
    joined, and so has no deadline for it. ``after_leaving`` marks one that had not fallen due when the unit
    left or merged. ``returned`` marks a dossier that was sent back and not completed; ``until`` is then the last day
    for completing it. A ``missed`` step that is not ``due`` can no longer be made up.
    """

    step: str
    state: State
    rx: str | None
    sent_on: str | None
    until: str | None
    position: int | None
    said: dict[str, Any] | None
    due: bool = False
    empty: bool = False
    period: str | None = None
    before_joining: bool = False
    after_leaving: bool = False
    returned: bool = False

    @property
    def is_exempt(self) -> bool:
        """Whether the unit never owed the step, because it was not a member when the step fell due."""
        return self.state == "not-needed" and (self.before_joining or self.after_leaving)

    @property
    def is_awaited(self) -> bool:
        """Whether the unit still owes the step, or the content of its report."""
        if self.state == "missed" or self.empty:
            return self.due
        return self.state == "open"

    @property
    def is_unsent(self) -> bool:
        """Whether the unit owed the step, left it out, and can no longer make it up."""
        return self.state == "missed" and not self.due and self.step != "dossier"

    @property
    def report_days_late(self) -> int | None:
        """The days by which a report missed its deadline, or ``None`` if it is not submitted."""
        if self.rx is None:
            return None
        deadline = _deadline_on_day(self.until)
        return deadline.days_late(_arrival_day(self.rx)) if deadline else 0


@dataclass(frozen=True, slots=True)
class BoardRow:
    """One unit's row on the progress board: a cell for each step of the year, and for each extra reporting period of the cluster."""

    unit: str
    suspended: bool
    cells: list[Cell]
    periods: list[Cell] = field(default_factory=list)
    awaited_results: list[str] = field(default_factory=list)
    """The codes of the pledge's targets for which the unit should now give a result."""

    def cell(self, step: str) -> Cell:
        """Return the unit's status for one of the standard steps of the year, such as the yearly report."""
        return self.cells[STEPS.index(step)]


@dataclass(frozen=True, slots=True)
class PendingStep:
    """
    An outstanding step, with its deadline (if any) and the units that have not completed it.

    An empty ``units`` list means that the cluster's chair must act. An overdue step is also ``due``.
    ``empty`` means that the units have submitted the report, and owe only its content. ``returned`` means that they
    must complete a dossier that was sent back.
    """

    step: str
    until: str | None
    units: list[str]
    overdue: bool
    due: bool = False
    period: str | None = None
    empty: bool = False
    returned: bool = False

    @property
    def awaits_proposals(self) -> bool:
        """Whether this is the dossier before the first proposal, when ``units`` lists all that may come to owe it."""
        return self.step == "dossier" and not self.due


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
    deadlines that the authority has extended for this cycle. ``unused`` lists the steps that the cluster does not
    use this year, and ``idle`` all those that nobody is asked to do today.
    """

    cycle: str
    today: str
    rows: list[BoardRow]
    next: list[PendingStep]
    days_late: dict[str, int] = field(default_factory=dict)
    extensions: list[Extension] = field(default_factory=list)
    unused: list[str] = field(default_factory=list)
    idle: list[str] = field(default_factory=list)

    def headings(self) -> list[Cell]:
        """Return a cell for each step and period that has the cluster's deadline, which a new member or a returned dossier may lack."""
        columns = zip(*([*row.cells, *row.periods] for row in self.rows), strict=True)
        return [
            min(column, key=lambda cell: cell.before_joining or cell.returned) for column in columns
        ]

    def count_completed(self, step: str) -> int:
        """Return the number of units that have completed *step*."""
        return sum(row.cell(step).state in {"done", "late"} for row in self.rows)

    def count_expected(self, step: str) -> int:
        """Return the number of units that have completed *step* or should have."""
        return sum(not row.cell(step).is_exempt for row in self.rows)

    def due_steps_of(self, unit: str) -> list[PendingStep]:
        """
        Return the due steps that a unit should be reminded of.

        The check of its score is left out, because another unit does that.
        """
        return [
            step
            for step in self.next
            if step.due and unit in step.units and step.step != "cross-check"
        ]


@dataclass(frozen=True, slots=True)
class CycleRecords:
    """
    The database records about one cycle from which its progress is computed.

    ``steps`` and ``period_reports`` are keyed by unit and step or period. ``milestones`` maps each milestone
    that was reached to the time of its first occurrence.
    ``shortcomings`` holds the unit and deadline of each uncorrected inspection finding.
    ``former`` holds the last day of each unit that has left, and ``required`` the steps on which eligibility for a title depends.
    """

    cycle: str
    members: Sequence[str]
    deadlines: Deadlines = field(default_factory=Deadlines)
    organisation: Organisation = UNSAID
    steps: Mapping[tuple[str, str], Row] = field(default_factory=dict)
    period_reports: Mapping[tuple[str, str], Row] = field(default_factory=dict)
    milestones: Mapping[str, str] = field(default_factory=dict)
    teams: Sequence[Row] = ()
    awards: YearProgress = NO_AWARDS
    suspended: Collection[str] = ()
    shortcomings: Sequence[tuple[str, str | None]] = ()
    extensions: Sequence[Extension] = ()
    former: Mapping[str, date] = field(default_factory=dict)
    required: Collection[str] = ()
    is_closed: bool = False
    targets: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """The units to which each target of the pledge in force is limited, if any."""
    results: Collection[tuple[str, str]] = ()
    """The unit and target of each reported result."""
    joined: Mapping[str, date] = field(default_factory=dict)
    """The first day of each unit that joined during the year."""
    needs_registration: bool = False
    """Whether such a unit must register even if the deadline has passed."""
    optional: Collection[str] = ()
    """The steps that no rule asks for. A deadline, or a unit that begins one, still makes it everybody's."""
    costly: Collection[tuple[str, str]] = ()
    """The unit and step of each report whose absence costs points."""
    has_regulation: bool = True

    @property
    def proposed(self) -> set[str]:
        """The units that the cluster proposed for an award."""
        return {unit for unit, _ in self.awards.facts.proposals}

    @property
    def is_settled(self) -> bool:
        """Whether the year is ranked or closed, so that it no longer waits for optional steps."""
        return self.is_closed or "ranking" in self.milestones

    def awaits(self, step: str) -> bool:
        """Return whether the year still waits for a unit's step. Only the dossier matters once scoring is closed."""
        if self.is_closed:
            return False
        return step == "dossier" or "scoring-closed" not in self.milestones

    def has_any(self, cell: Cell) -> bool:
        """Return whether any unit has done a cell's step."""
        done = self.period_reports if cell.period else self.steps
        return any(name == (cell.period or cell.step) for _, name in done)

    def month_start(self, months: int) -> date:
        """Return the day that lies a number of months after the start of the cluster's year."""
        years, month = divmod(self.organisation.first_month - 1 + months, 12)
        return date(int(self.cycle.rpartition("/")[2]) + years, month + 1, 1)


@dataclass(frozen=True, slots=True)
class _StepSchedule:
    """The deadline of a step, and whether the step is expected now even if no deadline is near."""

    deadline: Deadline | None
    until: str | None
    is_overdue: bool
    is_due: bool


def cycle_progress(records: CycleRecords, today: date) -> Board:
    """Return a cycle's progress board on the given day."""
    schedules = _step_schedules(records, today)
    checks = {
        unit: replace(
            _build_schedule(_deadline_on_day(team["ends"]), today),
            is_due=team["starts"][:10] <= today.isoformat(),
        )
        for team in records.teams
        for unit in team["checks"]
    }
    year = records.month_start(0).year
    periods = {
        period.code: _build_schedule(records.organisation.due(period, year), today)
        for period in records.organisation.periods
    }
    rows = []
    for unit in records.members:
        of_unit = {**schedules, "cross-check": checks.get(unit, schedules["cross-check"])}
        cells = [_build_unit_step_cell(records, unit, step, of_unit[step]) for step in STEPS]
        reports = [
            replace(
                _build_cell(PERIOD_REPORT, records.period_reports.get((unit, code)), schedule),
                period=code,
            )
            for code, schedule in periods.items()
        ]
        cells, reports = (
            [_until_leaving(records, unit, _since_joining(records, unit, cell)) for cell in each]
            for each in (cells, reports)
        )
        awaited = _awaited_results(records, unit, schedules)
        rows.append(BoardRow(unit, unit in records.suspended, cells, reports, awaited))
    unused = _unused_steps(records, rows)
    rows = [_as_owed(records, row, unused) for row in rows]
    idle = [
        step
        for step in (*STEPS, PERIOD_REPORT)
        if step in unused or not records.awaits(step) or _awaits_regulation(records, step)
    ]
    pending = [
        *(step for step in _pending_unit_steps(rows) if step.step not in idle),
        *_pending_results(rows),
        *_pending_shortcomings(records, today),
        *_pending_cluster_steps(records, schedules, unused),
    ]
    return Board(
        records.cycle,
        today.isoformat(),
        rows,
        sorted(pending, key=lambda step: (step.until is None, step.until or "")),
        dict(_late_milestones(records, schedules)),
        list(records.extensions),
        unused,
        idle,
    )


def _deadline_on_day(day: str | None) -> Deadline | None:
    return None if day is None else Deadline(date=date.fromisoformat(day), kind="at-latest")


def _build_schedule(
    deadline: Deadline | None, today: date, is_expected: bool = False
) -> _StepSchedule:
    if deadline is None:
        return _StepSchedule(None, None, is_overdue=False, is_due=is_expected)
    last = deadline.last_day
    return _StepSchedule(
        deadline, last.isoformat(), today > last, is_expected or today >= last - REMINDER_PERIOD
    )


def _step_schedules(records: CycleRecords, today: date) -> dict[str, _StepSchedule]:
    """
    Return the deadline of each step of the year, for units and for the cluster.

    A step without a deadline can be due but never overdue.
    """
    deadlines, reached = records.deadlines, records.milestones
    yearly = _build_schedule(deadlines.yearly_report, today, today >= records.month_start(11))
    half_year = _build_schedule(deadlines.half_year_report, today, today >= records.month_start(6))
    # Signing has no deadline of its own, but must precede the sending of the pledge.
    pledge = _build_schedule(deadlines.pledge_sent, today, "pledge-opened" in reached)
    return {
        "registration": _build_schedule(
            deadlines.registration, today, today >= records.month_start(0)
        ),
        "pledge": replace(pledge, deadline=None),
        "half-year-report": half_year,
        "report": yearly,
        "self-score": yearly,
        "cross-check": _build_schedule(None, today),
        "dossier": _build_schedule(deadlines.dossier, today, bool(records.proposed)),
        "pledge-sent": _build_schedule(deadlines.pledge_sent, today, "pledge-concluded" in reached),
        "cluster-report": _build_schedule(
            deadlines.cluster_report, today, "conference-closed" in reached
        ),
    }


@lru_cache(maxsize=8192)
def _arrival_day(rx: str) -> date:
    return local_day(parse_instant(rx))


def _build_cell(step: str, row: Row | None, schedule: _StepSchedule) -> Cell:
    if row is None:
        state: State = "missed" if schedule.is_overdue else "open"
        return Cell(step, state, None, None, schedule.until, None, None, schedule.is_due)
    deadline, sent_on, details = schedule.deadline, row.get("sent_on"), row.get("said")
    state = "done"
    if deadline is not None:
        is_by_post = deadline.counts == "sent" and sent_on
        done_on = date.fromisoformat(str(sent_on)) if is_by_post else _arrival_day(row["rx"])
        state = "late" if done_on > deadline.last_day else "done"
    if step == "pledge" and details and not details["signed"]:
        state = "declined"
    return Cell(step, state, row["rx"], sent_on, schedule.until, row["position"], details)


def _build_unit_step_cell(
    records: CycleRecords, unit: str, step: str, schedule: _StepSchedule
) -> Cell:
    row = records.steps.get((unit, step))
    cell = _build_cell(step, row, schedule)
    if step == "dossier":
        return _with_dossier_progress(records, unit, cell)
    if row is not None and row.get("empty"):
        is_replaceable = records.awaits(step) and unit not in records.former
        return replace(cell, empty=True, due=is_replaceable)
    if row is not None:
        return cell
    if _is_step_waived(records, unit, step, schedule):
        return replace(cell, state="not-needed", due=False)
    return cell


def _with_dossier_progress(records: CycleRecords, unit: str, cell: Cell) -> Cell:
    """Return the cell of a dossier according to what the unit still owes on its way to an award."""
    progress = records.awards
    if last_day := progress.lapsed.get(unit):
        return replace(cell, state="missed", until=last_day.isoformat(), due=False, returned=True)
    owed = progress.dossiers.get(unit)
    if owed and owed.step == "complete":
        until = owed.until.isoformat() if owed.until else None
        return replace(cell, state="open", until=until, due=True, returned=True)
    if owed or cell.state not in OUTSTANDING:
        return cell
    if not records.proposed:
        # No dossier is late before the cluster has made its first proposal.
        return replace(cell, state="open", due=False)
    if cell.state == "missed" and unit in records.proposed and not progress.facts.awards_of(unit):
        return replace(cell, due=False)
    return replace(cell, state="not-needed", due=False)


def _since_joining(records: CycleRecords, unit: str, cell: Cell) -> Cell:
    """Drop a deadline that passed before *unit* joined. The step stays open only if something depends on it."""
    joined = records.joined.get(unit)
    # A plan or a proposal that names the unit gives rise to these two.
    if joined is None or cell.step in {"cross-check", "dossier"}:
        return cell
    if not fell_due_before(_deadline_on_day(cell.until), joined):
        return cell
    cell = replace(cell, until=None, before_joining=True)
    if cell.empty:
        cell = replace(cell, due=False)
    if cell.state == "late":
        return replace(cell, state="done")
    if cell.state not in OUTSTANDING:
        return cell
    if _is_needed_after_joining(records, cell.step, joined):
        return replace(cell, state="open")
    return replace(cell, state="not-needed", due=False)


def _is_needed_after_joining(records: CycleRecords, step: str, joined: date) -> bool:
    if step in records.required:
        return True
    if step == "registration":
        return records.needs_registration
    if step == "pledge":
        # A pledge waits for every unit that was a member when it was opened.
        opened = records.milestones.get("pledge-opened")
        return opened is not None and joined <= _arrival_day(opened)
    return step == "self-score"


def _until_leaving(records: CycleRecords, unit: str, cell: Cell) -> Cell:
    """Waive the outstanding steps of a unit that has left, except the dossier for an award that it was proposed for."""
    last_day = records.former.get(unit)
    if last_day is None or cell.state not in OUTSTANDING:
        return cell
    if cell.step == "dossier" and unit in records.proposed:
        return cell
    after_leaving = cell.until is None or last_day.isoformat() < cell.until
    if cell.step in _REPORT_STEPS and not after_leaving:
        return replace(cell, state="missed", due=False)
    return replace(cell, state="not-needed", due=False, after_leaving=after_leaving)


def _unused_steps(records: CycleRecords, rows: Sequence[BoardRow]) -> list[str]:
    """Return the optional steps without a deadline or a beginning, and the reports without which a year was ranked."""
    cells = [cell for row in rows for cell in (*row.cells, *row.periods)]
    begun = {step for _, step in records.steps} | {PERIOD_REPORT for _ in records.period_reports}
    unused = set(records.optional) - {cell.step for cell in cells if cell.until}
    if "ranking" in records.milestones:
        unused |= _REPORT_STEPS
    unused -= begun | {step for _, step in records.costly}
    return [step for step in (*STEPS, PERIOD_REPORT) if step in unused]


def _awaits_regulation(records: CycleRecords, step: str) -> bool:
    """A registration names the regulation's titles."""
    return step == "registration" and not records.has_regulation


def _as_owed(records: CycleRecords, row: BoardRow, unused: Collection[str]) -> BoardRow:
    """Return a row without the steps that nobody owes. Those for which the year no longer waits are missed."""

    def as_owed(cell: Cell) -> Cell:
        if cell.state not in OUTSTANDING or cell.step == "dossier":
            return cell
        is_unasked = records.is_settled and not _was_asked(records, row.unit, cell)
        if cell.step in unused or is_unasked or _awaits_regulation(records, cell.step):
            return replace(cell, state="not-needed", due=False)
        if not records.awaits(cell.step):
            return replace(cell, state="missed", due=False)
        return cell

    return replace(row, cells=[*map(as_owed, row.cells)], periods=[*map(as_owed, row.periods)])


def _was_asked(records: CycleRecords, unit: str, cell: Cell) -> bool:
    """Return whether a settled year asked a unit for a step."""
    if cell.step in records.required or (unit, cell.step) in records.costly:
        return True
    # A ranked year in which no unit has the step was entered without it, so its deadline shows no lateness.
    return records.has_any(cell) and (cell.until is not None or cell.step == "report")


def _is_step_waived(records: CycleRecords, unit: str, step: str, schedule: _StepSchedule) -> bool:
    match step:
        case "self-score" | "cross-check" if (unit, "agreed-scores") in records.steps:
            return True
        case "cross-check":
            return "ranking" in records.milestones
        case "half-year-report":
            is_asked = schedule.deadline is not None or (unit, step) in records.costly
            return not is_asked and (unit, "report") in records.steps
        case _:
            return False


def _group_units_by_step(cells: Iterable[tuple[str, PendingStep]]) -> Iterator[PendingStep]:
    """Merge pending steps that differ only in their unit into one step that lists all those units."""
    merged: dict[tuple[object, ...], PendingStep] = {}
    for unit, step in cells:
        key = (
            step.step,
            step.period,
            step.until,
            step.overdue,
            step.due,
            step.empty,
            step.returned,
        )
        units = merged.setdefault(key, step).units
        if unit not in units:
            units.append(unit)
    return iter(merged.values())


def _pending_unit_steps(rows: Sequence[BoardRow]) -> Iterator[PendingStep]:
    columns = zip(
        *([(row.unit, cell) for cell in (*row.cells, *row.periods)] for row in rows), strict=True
    )
    return _group_units_by_step(
        (
            unit,
            PendingStep(
                cell.step,
                cell.until,
                [],
                cell.state == "missed",
                cell.due,
                cell.period,
                cell.empty,
                cell.returned,
            ),
        )
        for column in columns
        for unit, cell in column
        if cell.is_awaited
    )


def _awaited_results(
    records: CycleRecords, unit: str, schedules: Mapping[str, _StepSchedule]
) -> list[str]:
    """Return a signatory's targets without a result, from the time of its yearly report until the cluster's."""
    reached = records.milestones
    answer = records.steps.get((unit, "pledge"))
    if answer is None or not answer["said"]["signed"] or unit in records.former:
        return []
    is_due = schedules["report"].is_due or (unit, "report") in records.steps
    if not is_due or records.is_closed or "cluster-report" in reached:
        return []
    return [
        target
        for target, units in records.targets.items()
        if target_applies(units, unit) and (unit, target) not in records.results
    ]


def _pending_results(rows: Sequence[BoardRow]) -> Iterator[PendingStep]:
    if units := [row.unit for row in rows if row.awaited_results]:
        # No rule sets a deadline for results, so they are never overdue.
        yield PendingStep(TARGET_RESULTS, None, units, overdue=False, due=True)


def _pending_shortcomings(records: CycleRecords, today: date) -> Iterator[PendingStep]:
    schedules = (
        (unit, _build_schedule(_deadline_on_day(day), today))
        for unit, day in records.shortcomings
        if unit not in records.former
    )
    return _group_units_by_step(
        (unit, PendingStep("shortcoming", due.until, [], due.is_overdue, due.is_due))
        for unit, due in schedules
    )


def _pending_cluster_steps(
    records: CycleRecords, schedules: Mapping[str, _StepSchedule], unused: Collection[str]
) -> Iterator[PendingStep]:
    if records.is_closed:
        # A closed year accepts neither step.
        return
    for step in ("pledge-sent", "cluster-report"):
        # A multi-year pledge was already sent to the authority in its first year.
        is_continued = step == "pledge-sent" and "pledge-continued" in records.milestones
        schedule = schedules[step]
        # Without a deadline, sending the pledge is no longer expected once the year is settled.
        is_needless = records.is_settled or "pledge" in unused
        is_waived = step == "pledge-sent" and not schedule.deadline and is_needless
        if step not in records.milestones and not is_continued and not is_waived:
            yield PendingStep(step, schedule.until, [], schedule.is_overdue, schedule.is_due)


def _late_milestones(
    records: CycleRecords, schedules: Mapping[str, _StepSchedule]
) -> Iterator[tuple[str, int]]:
    for step in ("pledge-sent", "cluster-report"):
        deadline, reached = schedules[step].deadline, records.milestones.get(step)
        if deadline and reached and (days := deadline.days_late(_arrival_day(reached))):
            yield step, days
