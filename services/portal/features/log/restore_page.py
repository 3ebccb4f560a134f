"""The page on which the authority records a restore of the log, prefilled with what the operator entered."""

from __future__ import annotations

import asyncio
import unicodedata
from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Request, Response
from pydantic import ValidationError

from services.portal.core.desk.request_context import BACK_TO_FORM_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from thidua.contracts.units import LogRestored

if TYPE_CHECKING:
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer

_PATH: Final = "khoi-phuc"
_REASON_FIELD: Final = "ly-do"


def restore_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the page that publishes ``log-restored``."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _RestorePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.show_form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.submit, methods=["POST"])
    return routes


class _RestorePages(DeskPages):
    """The handlers, for one language, of the form that records the oldest restore from backup that the log does not mention yet."""

    def show_form(self, code: given.Code) -> Response:
        """Render the prefilled form."""
        return self._render(code, {})

    async def submit(self, request: Request, code: given.Code) -> Response:
        """Handle the form that records a restore: show it again with its error, or show the page for signing the event."""
        return await asyncio.to_thread(self._render, code, await read_form(request))

    def _render(self, code: str, typed: FormInput) -> Response:
        restore = next(iter(self.renderer.unannounced_restores()), None)
        reason = typed.get(_REASON_FIELD, (restore.reason if restore else "",))[0]
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            formatter, problem, is_reason_invalid = request.formatter, None, False
            if restore is not None and _REASON_FIELD in typed and BACK_TO_FORM_FIELD not in typed:
                text = unicodedata.normalize("NFC", " ".join(reason.split()))
                try:
                    data = LogRestored(position=restore.position, reason=text)
                except ValidationError:
                    is_reason_invalid = True
                else:
                    plan = EventBatchPlan(request)
                    if (refused := plan.add(code, data)) is None:
                        title = formatter.t("Ghi nhận việc khôi phục sổ", "Record the restore")
                        kept = {_REASON_FIELD: (text,)}
                        return render_batch_review(
                            self, request, plan, title=title, back=_PATH, typed=kept
                        )
                    problem = formatter.explain_refusal(
                        {"code": refused.code, "facts": refused.facts}
                    )
            response = self.render_page(
                "restore.html",
                f"{ROOT}/{code}/{_PATH}",
                read,
                request.ledger,
                code=code,
                founder=request.ledger.root_authority,
                restore=restore,
                reason=reason,
                is_reason_invalid=is_reason_invalid,
                problem=problem,
            )
            response.status_code = 422 if problem or is_reason_invalid else 200
            return response
