"""The API route from which a unit's program reads its reports back."""

from dataclasses import dataclass
from typing import Any, Literal

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import LogLoadingError, require_found
from services.portal.core.routing import CYCLE_API, Site
from services.reporting.read_models.registry.unit_queries import find_unit
from services.reporting.read_models.reports.replacements import (
    doubtful_replacements,
    late_withdrawals,
)
from services.reporting.read_models.reports.report_queries import (
    reports_of_all_periods,
)
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class UnitReport:
    """
    A report in force. One on a cluster's own reporting period has the kind ``period``, and that period's code.

    ``replaces_newer`` is true if it was signed before a report that it replaced, which somebody else had signed.
    It is also true if such a report was removed by a withdrawal that was signed before it.
    """

    unit: str
    kind: Literal["half-year", "yearly", "period"]
    period: str | None
    summary: str | None
    figures: dict[str, str]
    evidence: list[dict[str, Any]]
    rx: str
    hash: str
    position: int
    replaces_newer: bool


def reports_api(site: Site) -> APIRouter:
    """Return the route of a unit's current reports."""
    routes = APIRouter()

    @routes.get(
        f"{CYCLE_API}/units/{{code}}/reports",
        summary="Báo cáo hiện hành của một đơn vị / a unit's current reports",
        operation_id="list_unit_reports",
    )
    def unit_reports(cycle: given.Cycle, code: given.Code) -> Answer[list[UnitReport]]:
        """List a unit's reports in log order, as corrected, and without those that were replaced or withdrawn."""
        return site.query_cycle(cycle, lambda read: _list_reports(site, read, cycle, code))

    return routes


def _list_reports(site: Site, read: ReadSnapshot, cycle: str, unit: str) -> list[UnitReport]:
    require_found(find_unit(read, unit), unit)
    rows = reports_of_all_periods(read, cycle, unit)
    older = {one.in_force for one in doubtful_replacements(read, cycle) if one.replaces_newer}
    older |= {one.in_force for one in late_withdrawals(read, cycle) if one.in_force}
    return [
        UnitReport(
            unit=unit,
            kind=row.get("kind", "period"),
            period=row.get("period"),
            summary=row["summary"],
            figures=row["figures"] or {},
            evidence=_evidence(site, row),
            rx=row["rx"],
            hash=row["hash"],
            position=row["position"],
            replaces_newer=row["position"] in older,
        )
        for row in sorted(rows, key=lambda row: row["position"])
    ]


def _evidence(site: Site, row: Row) -> list[dict[str, Any]]:
    if "evidence" in row:
        return row["evidence"] or []
    # The read model of a period's reports does not keep their files.
    event = site.live.recorded_event(row["position"])
    if event is None:
        raise LogLoadingError
    return list(event.data.model_dump(mode="json").get("evidence", ()))
