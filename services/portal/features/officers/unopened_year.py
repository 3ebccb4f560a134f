"""The page that stands in for the tabs of a year that is not open."""

lazy from fastapi import Response

from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.features.officers.hand_over import HandOver
from thidua.clock import local_day


def render_unopened_year(
    pages: DeskPages, request: DeskRequest, cycle: str, tab: str
) -> Response | None:
    """Say who opens the year, or return ``None`` if it is open, cannot be opened yet, or is the user's to open."""
    frame = request.ledger.frame(cycle)
    if (
        frame.opened
        or request.code == frame.authority
        or frame.cluster not in request.ledger.registry(frame.authority).clusters
        or abs(frame.year - local_day(request.now).year) > 1
    ):
        return None
    tabs = f"{ROOT}/{request.code}/nam/{cycle}"
    return pages.render_page(
        "year_not_open.html",
        f"{tabs}/{tab}",
        request.read,
        request.ledger,
        code=request.code,
        cycle=cycle,
        tabs_at=tabs,
        links_details=False,
        hand_over=HandOver(request, cycle),
    )
