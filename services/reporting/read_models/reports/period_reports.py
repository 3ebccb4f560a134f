"""The read model of reports for cluster-defined periods, such as quarters: the latest per unit and period."""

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
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

period_reports = define_table(
    "period_reports",
    "Báo cáo theo kỳ riêng của cụm, khối",
    "Reports of a cluster's own periods",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("period", "kỳ báo cáo", "period", key=True),
    text_column("summary"),
    json_column("figures"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)

PERIOD_REPORTS = Projection(
    "period-reports", "Báo cáo theo kỳ", "Periodic reports", 3, period_reports
)
PERIOD_REPORTS.delete_when_withdrawn(u.PeriodReportedV2, period_reports)


@PERIOD_REPORTS.on(u.PeriodReportedV2)
def _on_periodic_report_submitted(
    entry: ProjectedEntry, data: u.PeriodReportedV2, rows: BufferedRows
) -> None:
    original = rows.get(period_reports, entry.subject, data.unit, data.period)
    rows.put(
        period_reports,
        cycle=entry.subject,
        unit=data.unit,
        period=data.period,
        summary=data.summary,
        figures={name: format_points(value) for name, value in data.figures.items()},
        rx=original["rx"] if original and entry.keeps_date else entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@PERIOD_REPORTS.on(u.ReportDateKept)
def _on_date_kept(entry: ProjectedEntry, data: u.ReportDateKept, rows: BufferedRows) -> None:
    if data.period:
        rx = format_instant(data.sent_at)
        rows.upsert(period_reports, entry.subject, data.unit, data.period, rx=rx)


def list_period_reports(read: ReadSnapshot, cycle: str, unit: str) -> list[Row]:
    """Return a unit's reports for cluster-defined periods, in order of submission."""
    reports = read.rows(period_reports, cycle=cycle, unit=unit)
    return sorted(reports, key=lambda row: int(row["position"]))
