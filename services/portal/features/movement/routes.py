"""The routes of good examples."""

from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.movement import (
    GoodExample,
    filter_good_practices,
    list_good_practice_examples,
)


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/examples", summary="Điển hình tiên tiến / good examples")
    def examples(
        cycle: given.Cycle, field: given.FilterText = None, place: given.FilterText = None
    ) -> Answer[list[GoodExample]]:
        """List the good examples, with their place, results, follow-up and the units that adopted them."""
        return site.query_cycle(
            cycle,
            lambda read: filter_good_practices(
                list_good_practice_examples(read, cycle), field, place
            ),
        )

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/dien-hinh")
    def examples_page(
        cycle: given.Cycle, field: given.FilterText = None, place: given.FilterText = None
    ) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            every = list_good_practice_examples(read, cycle)
            return {
                "examples": filter_good_practices(every, field, place),
                "fields": sorted({item.field for item in every}),
                "places": sorted({item.place for item in every}),
                "asked": {"field": field, "place": place},
            }

        return site.render_cycle_page(
            "examples.html", language, cycle, "/dien-hinh", "/examples", query_page_data
        )

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], pages=[_pages])
