"""The routes of Help. They are open to everybody, so they show nothing from the log but the page frame."""

import re
from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import FileResponse, HTMLResponse

from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.navigation import EVENT_CATALOGUE, HELP, REFUSAL_CATALOGUE
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import Feature, Site
from services.portal.features.help.event_catalogue import EVENT_TYPES, MAIN_EVENTS, ROLE_NAMES
from services.portal.features.help.guide_files import PICTURES, guide_pages
from services.portal.features.help.roles import READERS
from thidua.refusals import CATALOGUE

_REFUSALS: Final = {str(code): refusal for code, refusal in CATALOGUE.items()}


def _with_gaps(message: str) -> str:
    """Return a refusal's message with an ellipsis in place of each fact."""
    return re.sub(r"\{\w+\}", "[…]", message)


def _pictures(_site: Site) -> APIRouter:
    routes = APIRouter()
    pictures = {path.name: path for path in PICTURES.glob("*.png")}

    @routes.get(f"{HELP}/pictures/{{name}}")
    def picture(name: str) -> FileResponse:
        path = require_found(pictures.get(name), name)
        return FileResponse(path, headers={"cache-control": "max-age=3600"})

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    def render(template: str, path: str, **context: Any) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            return site.renderer.render_page(template, language, path, read, **context)

    @routes.get(HELP)
    def contents() -> HTMLResponse:
        return render(
            "help.html", HELP, readers=READERS[language], pages=guide_pages(language).values()
        )

    @routes.get(EVENT_CATALOGUE)
    def event_types() -> HTMLResponse:
        return render(
            "event_types.html",
            EVENT_CATALOGUE,
            main_events=MAIN_EVENTS,
            kinds=EVENT_TYPES.values(),
            role_names=ROLE_NAMES,
        )

    @routes.get(f"{EVENT_CATALOGUE}/{{word}}")
    def event_type(word: str) -> HTMLResponse:
        kind = require_found(EVENT_TYPES.get(word), word)
        return render(
            "event_type.html", kind.path, kind=kind, kinds=EVENT_TYPES, role_names=ROLE_NAMES
        )

    @routes.get(REFUSAL_CATALOGUE)
    def refusal_codes() -> HTMLResponse:
        return render(
            "refusal_codes.html", REFUSAL_CATALOGUE, refusals=CATALOGUE.values(), gaps=_with_gaps
        )

    @routes.get(f"{REFUSAL_CATALOGUE}/{{code}}")
    def refusal_code(code: str) -> HTMLResponse:
        refusal = require_found(_REFUSALS.get(code), code)
        return render(
            "refusal_code.html", f"{REFUSAL_CATALOGUE}/{code}", refusal=refusal, gaps=_with_gaps
        )

    @routes.get(f"{HELP}/{{name}}")
    def guide_page(name: str) -> HTMLResponse:
        pages = guide_pages(language)
        page = require_found(pages.get(name), name)
        return render("guide_page.html", page.path, page=page, pages=pages.values())

    return routes


FEATURE: Final = Feature(Path(__file__).parent, files=[_pictures], pages=[_pages])
