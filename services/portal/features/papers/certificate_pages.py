"""The routes that print certificates and the printer's calibration page."""

from typing import Annotated, Final

from fastapi import APIRouter, Depends, Query, Request
from fastapi.exceptions import RequestValidationError
from fastapi.responses import HTMLResponse, Response
from pydantic import ValidationError

from services.portal.core.desk.request_context import read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.routing import CYCLE_PAGE, Site
from services.portal.features.papers.award_certificates import (
    award_certificates,
    conferred_awards,
)
from services.portal.features.papers.downloads import download
from services.portal.papers.certificates import (
    LAYOUTS,
    Printing,
    calibration_file,
    certificates_file,
)
from services.portal.papers.details import Details
from services.portal.papers.document_data import DocumentData
from services.portal.papers.packing import MEDIA
from services.portal.papers.subjects import YEAR
from services.reporting.read_models.year.cycles import find_cycle
from thidua.contracts.subject import parse_subject

_CERTIFICATES: Final = "/in-bang-khen"


class _Selection(Printing, frozen=True):
    which: str = ""


async def _posted_options(request: Request) -> tuple[_Selection, Details]:
    form = await read_form(request)
    options = {name: form[name][0] for name in _Selection.model_fields if name in form}
    try:
        return _Selection.model_validate(options), Details.from_form(form)
    except ValidationError as error:
        raise RequestValidationError(error.errors()) from None


def certificate_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the pages with the printing options."""
    routes = APIRouter()

    @routes.get(f"{CYCLE_PAGE}{_CERTIFICATES}")
    def certificates_page(cycle: given.Cycle, which: given.FilterText = None) -> HTMLResponse:
        return site.render_cycle_page(
            "certificates.html",
            language,
            cycle,
            _CERTIFICATES,
            "/awards",
            lambda read: {
                "conferred": [one for one in conferred_awards(read, cycle) if one.is_in_force],
                "which": which,
                "layouts": LAYOUTS,
            },
            shows_results=True,
        )

    @routes.get("/in-thu")
    def calibration_page() -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            return site.renderer.render_page(
                "calibration.html", language, "/in-thu", read, layouts=LAYOUTS
            )

    return routes


def certificate_files(site: Site) -> APIRouter:
    """Return the routes of the Word files."""
    routes = APIRouter()

    @routes.get(f"{CYCLE_PAGE}{_CERTIFICATES}.docx")
    def download_certificates(
        cycle: given.Cycle, chosen: Annotated[_Selection, Query()]
    ) -> Response:
        return download_filled_certificates(cycle, (chosen, Details()))

    @routes.post(f"{CYCLE_PAGE}{_CERTIFICATES}.docx")
    def download_filled_certificates(
        cycle: given.Cycle, posted: Annotated[tuple[_Selection, Details], Depends(_posted_options)]
    ) -> Response:
        chosen, details = posted
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            data = DocumentData(
                read, cycle, YEAR, Formatter("vi", read, cycle), site.boxes, details
            )
            certificates = award_certificates(data, chosen.which)
        require_found(certificates or None, chosen.which or cycle)
        content = certificates_file(certificates, chosen, sandbox=site.sandbox)
        subject = parse_subject(cycle)
        name = f"bang-khen-{subject.cluster}-{subject.year}"
        return download(content, f"{name}.docx", MEDIA["docx"], details)

    @routes.get("/in-thu.docx")
    def download_calibration(printing: Annotated[Printing, Query()]) -> Response:
        name = f"in-thu-{printing.layout}.docx"
        return download(calibration_file(printing), name, MEDIA["docx"], Details())

    return routes
