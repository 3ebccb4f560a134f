"""The routes of inspections."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.reporting.read_models.inspections import Inspection, list_inspections


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(
        f"{CYCLE_API}/inspections", summary="Kiểm tra phong trào / inspections of the movement"
    )
    def inspections(cycle: given.Cycle) -> Answer[list[Inspection]]:
        """List the inspections, with their participants, findings, recommendations and follow-up."""
        return site.query_cycle(cycle, lambda read: list_inspections(read, cycle))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/kiem-tra")
    def inspections_page(cycle: given.Cycle) -> HTMLResponse:
        return site.render_cycle_page(
            "inspections.html",
            language,
            cycle,
            "/kiem-tra",
            "/inspections",
            lambda read: {"inspections": list_inspections(read, cycle)},
        )

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], pages=[_pages])
