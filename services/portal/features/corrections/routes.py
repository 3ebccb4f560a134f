"""The routes of corrections and withdrawals."""

from pathlib import Path
from typing import Annotated, Final

from fastapi import APIRouter, Query

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import Feature, Site
from services.portal.features.corrections.remedies_page import correction_pages
from services.reporting.read_models.log.corrections import Replacement, list_corrections
from services.reporting.read_models.typing_errors import TypingError, list_typing_errors


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/corrections", summary="Đính chính và rút lại / corrections and withdrawals")
    def corrections(
        subject: Annotated[str, Query(pattern=given.SUBJECT, examples=["BVHTTDL/BGPB/2020"])],
    ) -> Answer[list[Replacement]]:
        """List the corrections and withdrawals in a cycle or registry, with the log entries that they replace."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, list_corrections(read, subject))

    @routes.get("/typing-errors", summary="Lỗi đánh máy / typing errors")
    def typing_errors(
        subject: Annotated[str, Query(pattern=given.SUBJECT, examples=["BVHTTDL/BGPB/2020"])],
    ) -> Answer[list[TypingError]]:
        """List a cycle's typing errors, with their values before and after, who stated them and when."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, list_typing_errors(read, subject))

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], desk=[correction_pages])
