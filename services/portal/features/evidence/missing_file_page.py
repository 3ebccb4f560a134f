"""The page on which an office uploads again the files that a restore has lost."""

from fastapi import APIRouter, Response

from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering import parameters as given
from services.portal.features.evidence.missing_files import PATH, missing_files
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer


def missing_file_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the page of missing files."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _MissingFilePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{PATH}", pages.show_files)
    return routes


class _MissingFilePages(DeskPages):
    """The handler for one language."""

    def show_files(self, code: given.Code) -> Response:
        """Render an office's missing files, each with a field for its upload."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            return self.render_page(
                "missing_files.html",
                f"{ROOT}/{code}/{PATH}",
                read,
                request.ledger,
                code=code,
                signer=request.source,
                missing_files=missing_files(request, self.live),
            )
