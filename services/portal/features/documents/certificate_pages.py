"""The routes that print certificates and the printer's calibration page."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse, Response

from services.portal.core.documents.certificates import LAYOUTS, Printing, calibration_file
from services.portal.core.documents.packing import MEDIA

if TYPE_CHECKING:
    from services.portal.core.routing import Site


def certificate_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the pages with the printing options."""
    routes = APIRouter()

    @routes.get("/in-thu")
    def calibration_page() -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            return site.renderer.render_page(
                "calibration.html", language, "/in-thu", read, layouts=LAYOUTS
            )

    return routes


def certificate_files(site: Site) -> APIRouter:  # noqa: ARG001
    """Return the routes of the Word files."""
    routes = APIRouter()

    @routes.get("/in-thu.docx")
    def download_calibration(printing: Annotated[Printing, Query()]) -> Response:
        return _download(calibration_file(printing), f"in-thu-{printing.layout}")

    return routes


def _download(content: bytes, name: str) -> Response:
    headers = {"content-disposition": f'attachment; filename="{name}.docx"'}
    return Response(content, media_type=MEDIA["docx"], headers=headers)
