"""The dossiers read model: each award dossier's progress, and the working-day deadlines of unit and authority."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any, Final

from services.reporting.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from services.reporting.projections.awards.award_queries import read_awards
from services.reporting.projections.log.entries import last_arrival_time
from services.reporting.projections.rulebook.rules import (
    calendar_years,
    cycle_regulation,
    holidays,
    make_up_workdays,
)
from services.reporting.projections.year.board import last_valid_day
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.deciding.working_days import add_working_days, unpublished_year

if TYPE_CHECKING:
    from collections.abc import Mapping
    from datetime import datetime

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows, Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import EventData
    from thidua.contracts.rulebook import WorkingDays

dossiers = define_table(
    "dossiers",
    "Hồ sơ đề nghị",
    "Dossiers",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("state"),
    json_column("titles", "các danh hiệu, hình thức", "titles"),
    json_column("documents", "tài liệu trong hồ sơ", "documents of the dossier"),
    timestamp_column("submitted", "lúc gửi", "when submitted"),
    date_column("postmark", "dấu bưu điện", "postmark"),
    date_column("received_on", "ngày nhận", "day received"),
    timestamp_column("received", "lúc ghi nhận đã nhận", "when receipt was recorded"),
    timestamp_column("returned", "lúc trả hồ sơ", "when it was returned"),
    json_column("missing", "tài liệu thiếu", "missing documents"),
    text_column("return_reason", "lý do trả lại", "why it was returned"),
    timestamp_column("completed", "lúc bổ sung xong", "when completed"),
    json_column("added", "tài liệu bổ sung", "documents added"),
    timestamp_column("appraised", "lúc thẩm định", "when appraised"),
    code_column("appraisal", "kết quả thẩm định", "result of the appraisal"),
    text_column("appraisal_reason", "lý do thẩm định", "reason of the appraisal"),
    event_hash_column(),
    position_column(),
    position_column("last_at"),
)

DOSSIERS = Projection("dossiers", "Hồ sơ", "Dossiers", 3, dossiers)
DOSSIERS.delete_when_withdrawn(b.DossierSubmitted, dossiers)


def _document_rows(documents: tuple[b.Document, ...]) -> list[dict[str, Any]]:
    return [
        {"kind": attachment.kind, "name": attachment.name, "sha256": attachment.sha256}
        for attachment in documents
    ]


def _processing_step_columns(entry: ProjectedEntry, step: str) -> dict[str, object]:
    """
    Return the column values that record one step in the processing of an award dossier.

    If the event only corrects an earlier one, the dossier's state stays unchanged.
    """
    reached = {"state": step} if entry.correction is None else {}
    return {**reached, **entry.dated(step), "last_at": entry.position}


@DOSSIERS.on(b.DossierSubmitted)
def _on_dossier_submitted(
    entry: ProjectedEntry, data: b.DossierSubmitted, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        titles=list(data.titles),
        documents=_document_rows(data.documents),
        hash=entry.hash,
        position=entry.position,
        **_processing_step_columns(entry, "submitted"),
    )


@DOSSIERS.on(b.DossierReceived)
def _on_dossier_received(
    entry: ProjectedEntry, data: b.DossierReceived, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        postmark=format_log_time(data.postmark),
        received_on=format_log_time(data.received_on),
        **_processing_step_columns(entry, "received"),
    )


@DOSSIERS.on(b.DossierReturned)
def _on_dossier_returned(
    entry: ProjectedEntry, data: b.DossierReturned, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        missing=list(data.missing),
        return_reason=data.reason,
        **_processing_step_columns(entry, "returned"),
    )


@DOSSIERS.on(b.DossierCompleted)
def _on_dossier_completed(
    entry: ProjectedEntry, data: b.DossierCompleted, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        added=_document_rows(data.documents),
        **_processing_step_columns(entry, "completed"),
    )


@DOSSIERS.on(b.DossierAppraised)
def _on_dossier_appraised(
    entry: ProjectedEntry, data: b.DossierAppraised, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        appraisal=data.result,
        appraisal_reason=data.reason,
        **_processing_step_columns(entry, "appraised"),
    )


_STEP_COLUMNS: Final[Mapping[type[EventData], tuple[str, ...]]] = {
    b.DossierReceived: ("received", "postmark", "received_on"),
    b.DossierReturned: ("returned", "missing", "return_reason"),
    b.DossierCompleted: ("completed", "added"),
    b.DossierAppraised: ("appraised", "appraisal", "appraisal_reason"),
}
"""The columns that each later step fills; the first holds its time and is named after the resulting state."""


@DOSSIERS.on_withdrawn(*_STEP_COLUMNS)
def _on_processing_step_withdrawn(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    cleared = dict.fromkeys(_STEP_COLUMNS[type(item)])
    row = {**(rows.get(dossiers, entry.subject, item.unit) or {}), **cleared}
    steps = [columns[0] for columns in _STEP_COLUMNS.values() if row.get(columns[0])]
    state = max(reversed(steps), key=lambda step: row[step], default="submitted")
    rows.upsert(dossiers, entry.subject, item.unit, state=state, last_at=entry.position, **cleared)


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
    authority, _, year = cycle.split("/")
    rules = cycle_regulation(read, cycle)
    days_off, worked_days = holidays(read, authority), make_up_workdays(read, authority)
    published = calendar_years(read, authority)
    moment = now or last_arrival_time(read)
    today = local_day(moment) if moment else date(int(year), 1, 1)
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
        calculator = _DeadlineCalculator(today, days_off, worked_days, published)
        if rules is not None:
            calculator.add_appraisal_deadlines(row, rules.working_days)
            decided, notified = decisions.get(row["unit"]), notice_dates.get(row["unit"])
            calculator.add_decision_deadlines(
                voted_on.get(row["unit"]), decided, notified, rules.working_days
            )
        results.append(_build_dossier(row, last_valid_day(deadline), counts, calculator.limits))
    return results


class _DeadlineCalculator:
    """A calculator that collects the working-day deadlines of one dossier."""

    def __init__(
        self,
        today: date,
        days_off: frozenset[date],
        worked_days: frozenset[date],
        published: frozenset[int],
    ) -> None:
        self.today = today
        self.days_off = days_off
        self.worked_days = worked_days
        self.published = published
        self.limits: list[DossierDeadline] = []

    def add_appraisal_deadlines(self, row: Row, days: WorkingDays) -> None:
        """Add the deadlines from the receipt of the dossier to its appraisal."""
        received, returned_on = row["received_on"], _local_date(row["returned"])
        if received is None:
            return
        if returned_on:
            self.add_deadline("return", "authority", received, days.return_within, returned_on)
            self.add_deadline(
                "complete", "unit", returned_on, days.complete_within, _local_date(row["completed"])
            )
        complete = _local_date(row["completed"]) if returned_on else received
        if complete:
            appraised = _local_date(row["appraised"])
            self.add_deadline("appraise", "authority", complete, days.appraise_within, appraised)

    def add_decision_deadlines(
        self, council: str | None, decided: str | None, notified: str | None, days: WorkingDays
    ) -> None:
        """Add the deadlines from the council's vote to the notification of the unit."""
        if council:
            self.add_deadline("decide", "authority", council, days.decide_within, decided)
        if decided:
            self.add_deadline("notify", "authority", decided, days.notify_within, notified)

    def add_deadline(self, step: str, by: str, since: str, within: int, done: str | None) -> None:
        """
        Add a deadline that falls a number of working days after a start date.

        The argument *within* is the number of days, and *since* is the start date.
        """
        first = date.fromisoformat(since)
        last = add_working_days(first, within, self.days_off, self.worked_days)
        until = last.isoformat()
        missing = unpublished_year(first, last, self.published)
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
