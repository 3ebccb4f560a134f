"""The page on which the authority records a restore of the log from a backup, or the machine's return to a snapshot."""

import asyncio
import re
import unicodedata
from typing import Final

from fastapi import APIRouter, Request, Response
from pydantic import ValidationError

from services.portal.core.desk.request_context import BACK_TO_FORM_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.reporting.read_models.log.timeline import timeline_entries
from thidua.contracts.units import LogRestored
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_PATH: Final = "khoi-phuc"
_REASON_FIELD: Final = "ly-do"
_POSITION_FIELD: Final = "muc-so"
_OVERRIDE_FIELD: Final = "van-dung"
_ENTRIES_SHOWN: Final = 10
_POSITION: Final = re.compile(r"[0-9]{1,15}|[0-9]{1,3}([., ][0-9]{3}){1,4}")
"""A whole number, with or without the thousands separators that the pages print."""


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
    """
    The handlers, for one language, of the form that records a loss.

    A restore from backup supplies the position and the reason. A snapshot leaves no such record, so the authority
    enters both.
    """

    def show_form(self, code: given.Code) -> Response:
        """Render the form."""
        return self._render(code, {})

    async def submit(self, request: Request, code: given.Code) -> Response:
        """Handle the form that records a restore: show it again with its error, or show the page for signing the event."""
        return await asyncio.to_thread(self._render, code, await read_form(request))

    def _render(self, code: str, typed: FormInput) -> Response:
        restore = next(iter(self.renderer.unannounced_restores()), None)
        signs = self.renderer.rollback_signs()
        reason = typed.get(_REASON_FIELD, (restore.reason if restore else "",))[0]
        position_text = typed.get(_POSITION_FIELD, ("",))[0].strip()
        position = restore.position if restore else _parse_position(position_text)
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            formatter = request.formatter
            problem = None
            errors: set[str] = set()
            is_past_signs = signs is not None and position > signs.kept_at_most
            if _REASON_FIELD in typed and BACK_TO_FORM_FIELD not in typed:
                if restore is None and position > request.ledger.position:
                    errors.add("position")
                # A faulty client can name any checkpoint, so the authority may overrule the signs.
                if is_past_signs and _OVERRIDE_FIELD not in typed:
                    errors.add("signs")
                text = unicodedata.normalize("NFC", " ".join(reason.split()))
                data = None
                try:
                    data = LogRestored(position=position, reason=text)
                except ValidationError as error:
                    errors.update(str(item["loc"][0]) for item in error.errors())
                if data is not None and not errors:
                    plan = EventBatchPlan(request)
                    if (refused := plan.add(code, data)) is None:
                        title = formatter.t("Ghi nhận việc khôi phục sổ", "Record the restore")
                        kept = {_REASON_FIELD: (text,), _POSITION_FIELD: (position_text,)}
                        return render_batch_review(
                            self, request, plan, title=title, back=_PATH, typed=kept
                        )
                    problem = formatter.explain_refusal(
                        {"code": refused.code, "facts": refused.facts}
                    )
            before = signs.kept_at_most + 1 if signs else None
            response = self.render_page(
                "restore.html",
                f"{ROOT}/{code}/{_PATH}",
                read,
                request.ledger,
                code=code,
                founder=request.ledger.root_authority,
                restore=restore,
                reason=reason,
                signs=signs,
                position_text=position_text,
                last_position=request.ledger.position,
                is_past_signs=is_past_signs,
                entries=timeline_entries(read, most=_ENTRIES_SHOWN, before=before),
                errors=errors,
                problem=problem,
            )
            response.status_code = 422 if problem or errors else 200
            return response


def _parse_position(text: str) -> int:
    """Return the typed position, or 0, which no entry has, if *text* is not a whole number."""
    return int(re.sub(r"\D", "", text)) if _POSITION.fullmatch(text) else 0
