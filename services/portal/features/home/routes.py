"""The routes of the home pages and the help pages."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import Feature
from services.portal.features.home.decided_results import decided_results_page
from services.portal.features.home.desk_home import home_pages
from services.portal.features.home.guide_pages import guide_pages
from services.portal.features.home.home_page import home_page

if TYPE_CHECKING:
    from services.portal.core.routing import Site


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/tro-giup")
    def help_page() -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            return site.renderer.render_page("help.html", language, "/tro-giup", read)

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    pages=[home_page, decided_results_page, _pages],
    desk=[guide_pages, home_pages],
)
