"""The help pages of the units' web workspace."""

from fastapi import APIRouter, Response

from services.portal.core.desk.request_context import (
    ROOT,
    DeskPages,
)
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer


def guide_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the explanatory pages."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _GuidePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/chu-ky", pages.show_signature_guide)
    return routes


class _GuidePages(DeskPages):
    """The handlers for one language."""

    def show_signature_guide(self) -> Response:
        """Render the page that explains how an electronic signature relates to the signed paper document."""
        with self.read_models.open_snapshot() as read:
            path = f"{ROOT}/chu-ky"
            return self.render_page("signature.html", path, read, self.live.latest_snapshot())
