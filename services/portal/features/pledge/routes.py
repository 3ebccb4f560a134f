"""The routes of the pledge."""

from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.bars import BarValue, build_chart_bars
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.pledge.pledge_queries import Pledge, find_pledge


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/pledge", summary="Giao ước thi đua / the pledge")
    def pledge_of(cycle: given.Cycle) -> Answer[Pledge | None]:
        """
        Return the pledge's text, signatures and targets, or null if it is not drafted.

        Each target includes its revisions and reported results.
        """
        return site.query_cycle(cycle, lambda read: find_pledge(read, cycle))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/giao-uoc")
    def pledge_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            signed = find_pledge(read, cycle)
            targets = signed.targets if signed else []
            drawn = {
                item.target: build_chart_bars(
                    BarValue(r.unit, r.counted, item.value, r.met) for r in item.results
                )
                for item in targets
            }
            return {"pledge": signed, "drawn": drawn}

        return site.render_cycle_page(
            "pledge.html", language, cycle, "/giao-uoc", "/pledge", query_page_data
        )

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], pages=[_pages])
