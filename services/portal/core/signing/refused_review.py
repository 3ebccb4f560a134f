"""The page that takes the place of a review whose checks have found an obstacle."""

from http import HTTPStatus

lazy from fastapi import Response

from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.signing.findings import Findings


def render_refused_review(
    pages: DeskPages,
    request: DeskRequest,
    findings: Findings,
    *,
    title: str,
    back: str,
    typed: FormInput,
) -> Response:
    """Name the obstacles, and offer to take the input *typed* back to the form at *back*."""
    response = pages.render_page(
        "refused_review.html",
        f"{ROOT}/{request.code}/{back}",
        request.read,
        request.ledger,
        code=request.code,
        title=title,
        back=back,
        typed=typed,
        obstacles=findings.obstacles,
    )
    response.status_code = HTTPStatus.UNPROCESSABLE_ENTITY
    return response
