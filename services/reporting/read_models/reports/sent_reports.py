"""
The read model of units' submitted reports, used to restore the previous report when the latest is withdrawn.

It is updated before the cycles and scores read models, because they call :func:`current_report` to find
the report that remains after a withdrawal.
"""

from services.reporting.engine.columns import (
    code_column,
    define_table,
    event_hash_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.clock import format_instant
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding.rule_versions import WITHDRAWAL_RESTORES_REPORT_SINCE
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row

sent_reports = define_table(
    "sent_reports",
    "Báo cáo đã gửi, chưa rút",
    "Reports sent and not withdrawn",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("kind", key=True),
    position_column(key=True),
    text_column("summary"),
    json_column("figures"),
    json_column("evidence"),
    timestamp_column("rx"),
    event_hash_column(),
)
withdrawn_reports = define_table(
    "withdrawn_reports",
    "Báo cáo rút gần nhất",
    "Reports withdrawn last",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("kind", key=True),
    position_column(),
    text_column("summary"),
    json_column("figures"),
    json_column("evidence"),
    timestamp_column("rx"),
    event_hash_column(),
)

SENT_REPORTS = Projection(
    "sent-reports", "Báo cáo đã gửi", "Reports sent", 2, sent_reports, withdrawn_reports
)


@SENT_REPORTS.on(u.ReportSubmittedV3)
def _on_report_submitted(
    entry: ProjectedEntry, data: u.ReportSubmittedV3, rows: BufferedRows
) -> None:
    rx = entry.effective_time
    if entry.correction and (
        original := _latest_active_report(rows, entry.subject, data.unit, data.kind)
    ):
        rows.delete(sent_reports, entry.subject, data.unit, data.kind, original["position"])
        rx = rx if entry.onbehalfof else original["rx"]
    rows.put(
        sent_reports,
        cycle=entry.subject,
        unit=data.unit,
        kind=data.kind,
        position=entry.position,
        summary=data.summary,
        figures={name: format_points(value) for name, value in data.figures.items()},
        evidence=[
            {"sha256": f.sha256, "bytes": f.bytes, "name": f.name, "criterion": f.criterion}
            for f in data.evidence
        ],
        rx=rx,
        hash=entry.hash,
    )


@SENT_REPORTS.on(u.ReportDateKept)
def _on_date_kept(entry: ProjectedEntry, data: u.ReportDateKept, rows: BufferedRows) -> None:
    if report := current_report(entry, rows, data.unit, data.kind):
        rows.put(sent_reports, **{**report, "rx": format_instant(data.sent_at)})


@SENT_REPORTS.on(u.ReportWithdrawn)
def _on_report_withdrawn(
    entry: ProjectedEntry, data: u.ReportWithdrawn, rows: BufferedRows
) -> None:
    if latest := _latest_active_report(rows, entry.subject, data.unit, data.kind):
        rows.put(withdrawn_reports, **latest)
    while (report := _latest_active_report(rows, entry.subject, data.unit, data.kind)) is not None:
        rows.delete(sent_reports, entry.subject, data.unit, data.kind, report["position"])
        # Under judge version 1, a withdrawal removes the earlier reports too.
        if entry.rules_version >= WITHDRAWAL_RESTORES_REPORT_SINCE:
            return


@SENT_REPORTS.on_withdrawn(u.ReportWithdrawn)
def _on_report_restored(entry: ProjectedEntry, item: u.ReportWithdrawn, rows: BufferedRows) -> None:
    if report := rows.get(withdrawn_reports, entry.subject, item.unit, item.kind):
        rows.put(sent_reports, **report)
        rows.delete(withdrawn_reports, entry.subject, item.unit, item.kind)


def _latest_active_report(rows: BufferedRows, cycle: str, unit: str, kind: str) -> Row | None:
    """Return the latest report of *kind* that *unit* has not withdrawn, or ``None``."""
    sent = rows.where(sent_reports, cycle=cycle, unit=unit, kind=kind)
    return max(sent, key=lambda row: row["position"], default=None)


def current_report(entry: ProjectedEntry, rows: BufferedRows, unit: str, kind: str) -> Row | None:
    """
    Return a unit's latest report that is not withdrawn, as of after the log entry *entry*.

    If the entry submits the report, or directly follows that one to keep its date, no search is needed.
    """
    for position in (entry.position, entry.position - 1):
        if submitted := rows.get(sent_reports, entry.subject, unit, kind, position):
            return submitted
    return _latest_active_report(rows, entry.subject, unit, kind)
