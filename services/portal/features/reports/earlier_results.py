"""A unit's result for a target as it stood on an earlier day. The read models keep only the latest."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, NamedTuple

from services.portal.core.documents.dates import to_day
from services.reporting.projected_entry import read_batch
from services.reporting.projections.log.corrections import earlier_publications
from services.reporting.projections.scoring.score_queries import list_reports
from thidua.contracts._pass_fail import FAILED, PASSED
from thidua.contracts.pledges import TargetResultReportedV2

if TYPE_CHECKING:
    from datetime import date

    from services.portal.core.documents.document_data import DocumentData
    from services.reporting.projections.pledge.pledge_queries import PledgeTarget


class _Reported(NamedTuple):
    position: int
    value: Decimal


def result_until(
    data: DocumentData, target: PledgeTarget, until: date, report_kind: str
) -> Decimal | None:
    """
    Return the value that the document's unit gave for a target up to the day *until*.

    If it gave one both in its report and as the target's result, the later one is used, as in the cluster's report.
    """
    given = [
        _Reported(report["position"], Decimal(report["figures"][target.target]))
        for report in list_reports(data.read, data.cycle, data.about)
        if (report["kind"], report["state"]) == (report_kind, "submitted")
        and target.target in report["figures"]
        and to_day(report["rx"]) <= until
    ]
    if result := _last_target_result(data, target, until):
        given.append(result)
    if target.is_pass_fail:
        given = [one for one in given if one.value in {PASSED, FAILED}]
    return max(given).value if given else None


def _last_target_result(data: DocumentData, target: PledgeTarget, until: date) -> _Reported | None:
    """Return the last result that the document's unit reported for a day up to *until*."""
    latest = next((one for one in target.results if one.unit == data.about), None)
    if latest is None:
        return None
    if latest.as_of <= until.isoformat():
        return _Reported(latest.position, Decimal(latest.value))
    earlier = earlier_publications(data.read, latest.position)
    archived = [position for position in earlier if position <= data.boxes.size()]
    newest_first = list(data.boxes.entries_at(archived))[::-1]
    for entry in read_batch(newest_first, ()):
        result = entry.data
        if isinstance(result, TargetResultReportedV2) and result.as_of <= until:
            return _Reported(entry.position, result.value)
    return None
