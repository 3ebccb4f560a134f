"""Whether and when a unit submitted a report. As for the judge, one without content counts from its date."""

from typing import Any

from services.reporting.read_models.evidence.signed_papers import signed_papers
from services.reporting.read_models.reports.period_reports import period_reports
from services.reporting.read_models.reports.reports import reports
from services.reporting.read_models.reports.sent_reports import sent_reports
from thidua_server.rules.reports import has_content
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


def submitted_reports(
    read: ReadSnapshot, cycle: str, unit: str | None = None, kind: str | None = None
) -> list[Row]:
    """
    Return the half-year and yearly reports in force.

    ``rx`` is the time that counts for the points, which for a corrected report or one recorded from paper is not
    that of its log entry. ``empty`` is true if it has no summary, figures, files or signed copy.
    """
    return [
        {**row, "empty": not (has_content(row) or _has_signed_copy(read, row))}
        for row in read.rows(reports, cycle=cycle)
        if row["state"] == "submitted"
        and unit in {None, row["unit"]}
        and kind in {None, row["kind"]}
    ]


def find_report(read: ReadSnapshot, cycle: str, unit: str, kind: str) -> Row | None:
    """Return a unit's report of *kind* that is in force, if it has one."""
    return next(iter(submitted_reports(read, cycle, unit, kind)), None)


def _has_signed_copy(read: ReadSnapshot, report: Row) -> bool:
    copies = read.rows(signed_papers, cycle=report["cycle"])
    return any(copy["event"] == report["hash"] for copy in copies)


def list_reports(read: ReadSnapshot, cycle: str, unit: str | None = None) -> list[dict[str, Any]]:
    """Return a cycle's reports with their figures and evidence, optionally only those of *unit*."""
    filters = {} if unit is None else {"unit": unit}
    return [dict(row) for row in read.rows(reports, cycle=cycle, **filters)]


def reports_of_all_periods(read: ReadSnapshot, cycle: str, unit: str | None = None) -> list[Row]:
    """Return the half-year and yearly reports in force, followed by those for the cluster's own periods."""
    periodic = [
        row for row in read.rows(period_reports, cycle=cycle) if unit in {None, row["unit"]}
    ]
    return [*submitted_reports(read, cycle, unit), *periodic]


def find_sent_report(read: ReadSnapshot, cycle: str, position: int) -> Row | None:
    """Return the report that the log entry at *position* sent, unless it has been withdrawn or corrected."""
    return read.first(sent_reports, cycle=cycle, position=position)
