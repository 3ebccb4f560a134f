"""A unit's result for a target as it stood on an earlier day. The read models keep only the latest."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal
from typing import TYPE_CHECKING

from services.reporting.projected_entry import read_batch
from services.reporting.projections.log.corrections import earlier_publications
from services.reporting.projections.pledge.pledge_queries import meets_target
from thidua.contracts._pass_fail import FAILED, PASSED
from thidua.contracts.base import format_points
from thidua.contracts.pledges import TargetResultReportedV2

if TYPE_CHECKING:
    from datetime import date

    from services.portal.core.documents.document_data import DocumentData
    from services.reporting.projections.pledge.pledge_queries import PledgeTarget, TargetResult


def result_until(data: DocumentData, target: PledgeTarget, until: date) -> TargetResult | None:
    """Return the last result that the document's unit reported for a day up to *until*."""
    latest = next((one for one in target.results if one.unit == data.about), None)
    if latest is None or latest.as_of <= until.isoformat():
        return latest
    earlier = earlier_publications(data.read, latest.position)
    archived = [position for position in earlier if position <= data.boxes.size()]
    newest_first = list(data.boxes.entries_at(archived))[::-1]
    for entry in read_batch(newest_first, ()):
        result = entry.data
        if not isinstance(result, TargetResultReportedV2) or result.as_of > until:
            continue
        if target.is_pass_fail and result.value not in {PASSED, FAILED}:
            return None
        earlier_years = Decimal(latest.counted) - Decimal(latest.value)
        counted = format_points(earlier_years + result.value)
        return replace(
            latest,
            value=format_points(result.value),
            counted=counted,
            met=meets_target(counted, target.value, target.sense),
            as_of=result.as_of.isoformat(),
            # The archive still has any text that was withheld.
            note=None,
            position=entry.position,
        )
    return None
