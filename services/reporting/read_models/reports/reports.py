"""
The table of units' half-year and yearly reports, with the event handlers that fill it.

They are registered in the scores read model. Moving them to another would change the fingerprints.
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
from services.reporting.read_models.reports.sent_reports import current_report
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from thidua.contracts import units as u

reports = define_table(
    "reports",
    "Báo cáo của đơn vị",
    "Units' reports",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("kind", key=True),
    code_column("state"),
    text_column("summary"),
    json_column("figures"),
    json_column("evidence"),
    text_column("reason"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)


def on_report_submitted(
    entry: ProjectedEntry, data: u.ReportSubmittedV3, rows: BufferedRows
) -> None:
    _put_current_report(entry, rows, data.unit, data.kind)


def on_report_date_kept(entry: ProjectedEntry, data: u.ReportDateKept, rows: BufferedRows) -> None:
    _put_current_report(entry, rows, data.unit, data.kind)


def _put_current_report(entry: ProjectedEntry, rows: BufferedRows, unit: str, kind: str) -> bool:
    """Make a unit's latest report that is not withdrawn its current report, and return whether such a report exists."""
    report = current_report(entry, rows, unit, kind)
    if report is not None:
        rows.put(reports, **report, state="submitted")
    return report is not None


def on_report_withdrawn(entry: ProjectedEntry, data: u.ReportWithdrawn, rows: BufferedRows) -> None:
    if _put_current_report(entry, rows, data.unit, data.kind):
        return
    rows.upsert(
        reports,
        entry.subject,
        data.unit,
        data.kind,
        state="withdrawn",
        reason=data.reason,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


def on_report_restored(entry: ProjectedEntry, item: u.ReportWithdrawn, rows: BufferedRows) -> None:
    _put_current_report(entry, rows, item.unit, item.kind)
