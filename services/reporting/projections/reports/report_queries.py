"""Whether and when a unit submitted a report. As for the judge, one without content counts from its date."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.projections.evidence.signed_papers import signed_papers
from services.reporting.projections.scoring.scores import reports

if TYPE_CHECKING:
    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot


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


def has_content(report: Row) -> bool:
    """Return whether a report's row or event data has a summary, figures or files."""
    return any(report.get(name) for name in ("summary", "figures", "evidence"))


def _has_signed_copy(read: ReadSnapshot, report: Row) -> bool:
    copies = read.rows(signed_papers, cycle=report["cycle"])
    return any(copy["event"] == report["hash"] for copy in copies)
