"""The routes of recording on a unit's behalf."""

from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.portal.features.recording.recording_pages import recording_pages
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.log.timeline import timeline_entries_at_positions
from services.reporting.read_models.recording.records import Record, read_paper_records


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/records", summary="Nội dung nhập thay / records from paper")
    def records(cycle: given.Cycle) -> Answer[list[Record]]:
        """List the events that were recorded from paper, with the recorder, the source document and any dispute."""
        return site.query_cycle(cycle, lambda read: list(read_paper_records(read, cycle).values()))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/nhap-thay")
    def records_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            return {
                "entries": list(
                    timeline_entries_at_positions(read, read_paper_records(read, cycle)).values()
                )
            }

        return site.render_cycle_page(
            "record_list.html", language, cycle, "/nhap-thay", "/records", query_page_data
        )

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[_pages],
    desk=[recording_pages],
)
