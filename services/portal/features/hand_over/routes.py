"""The routes of the hand-over page and its review."""

import asyncio
from pathlib import Path
from typing import Annotated, Final
from unicodedata import normalize

from fastapi import APIRouter, Query, Request, Response
from fastapi.responses import RedirectResponse

from services.portal.core.desk.request_context import BACK_TO_FORM_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import Feature
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.hand_over.plan import HandOverPlan
from services.portal.features.officers.hand_over import PATH
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer


def _desk_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _HandOverPages(read_models, renderer, live, language)
        path = f"{prefix}{ROOT}/{{code}}/{PATH}/{{authority}}/{{cluster}}/{{year}}"
        routes.add_api_route(path, pages.show_form)
        routes.add_api_route(path, pages.review, methods=["POST"])
    return routes


class _HandOverPages(DeskPages):
    """The handlers for one language."""

    def show_form(
        self,
        code: given.Code,
        cycle: given.Cycle,
        newcomer: Annotated[str, Query(alias="moi")] = "",
    ) -> Response:
        """Render the form. A *newcomer* has just made her key, and has to say where she works."""
        return self._render(code, cycle, {}, is_newcomer=bool(newcomer))

    async def review(self, request: Request, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the review, or the form again with what was typed."""
        typed = await read_form(request)
        is_submitted = BACK_TO_FORM_FIELD not in typed
        return await asyncio.to_thread(self._render, code, cycle, typed, is_submitted=is_submitted)

    def _render(
        self,
        code: str,
        cycle: str,
        typed: FormInput,
        *,
        is_submitted: bool = False,
        is_newcomer: bool = False,
    ) -> Response:
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            if code != parse_subject(cycle).authority:
                return RedirectResponse(f"{request.formatter.root}{ROOT}/{code}/nam/{cycle}", 303)
            texts = {name: normalize("NFC", values[0]).strip() for name, values in typed.items()}
            plan = HandOverPlan(request, self.live, cycle, texts)
            title = (
                f"{plan.year.t('Bàn giao', 'Hand-over')}: {plan.year.formatter.cycle_name(cycle)}"
            )
            if is_submitted and plan.is_complete:
                return render_batch_review(
                    self,
                    request,
                    plan.batch,
                    title=title,
                    back=f"{PATH}/{cycle}",
                    typed=typed,
                    template="hand_over_review.html",
                    script="hand_over_review",
                    cycle=cycle,
                    form=plan,
                    own_findings=plan.planner.findings,
                )
            response = self.render_page(
                "hand_over.html",
                f"{ROOT}/{plan.hand_over.path}",
                read,
                request.ledger,
                code=code,
                cycle=cycle,
                title=title,
                form=plan,
                is_submitted=is_submitted,
                is_newcomer=is_newcomer,
            )
            response.status_code = 422 if is_submitted else 200
            return response


FEATURE: Final = Feature(Path(__file__).parent, desk=[_desk_pages])
