"""The units' results for the targets as they stood on an earlier day. The read models keep only the latest."""

from collections.abc import Iterator
from datetime import date

from services.portal.papers.subjects import YEAR
from services.reporting.engine.projected_entry import read_batch
from services.reporting.read_models.log.corrections import earlier_publications
from services.reporting.read_models.pledge.target_results import (
    ReportedValue,
    latest_results,
    reported_values,
)
from thidua.contracts.pledges import TargetResultReportedV2
lazy from services.portal.papers.document_data import DocumentData


def values_until(
    data: DocumentData, until: date, report_kind: str = "yearly"
) -> dict[tuple[str, str], ReportedValue]:
    """Return the values that count for the time up to the day *until*, by unit and code."""
    return reported_values(
        data.read, data.cycle, until, report_kind, _replaced_results(data, until)
    )


def _replaced_results(data: DocumentData, until: date) -> Iterator[ReportedValue]:
    """Yield, from the archive, the results that one for a day after *until* has replaced."""
    positions = [
        position
        for latest in latest_results(data.read, data.cycle)
        if latest.as_of > until and data.about in {YEAR, latest.unit}
        for position in earlier_publications(data.read, latest.position)
        if position <= data.boxes.size()
    ]
    for entry in read_batch(list(data.boxes.entries_at(sorted(positions))), ()):
        result = entry.data
        if isinstance(result, TargetResultReportedV2):
            yield ReportedValue(
                result.unit,
                result.target,
                result.value,
                result.as_of,
                entry.effective_date,
                entry.position,
            )
