"""The page on which an authority reads what changes in a newer version of the decision rules, and activates that version."""

import asyncio
from typing import Final

from fastapi import APIRouter, Request, Response

from services.portal.core.desk.request_context import BACK_TO_FORM_FIELD, ROOT, DeskPages, read_form
from services.portal.core.ledger.activation import pending_activations
from services.portal.core.rendering import parameters as given
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from thidua.deciding.judge_versions import CHANGES
from thidua.release import development_warning
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.language import Bilingual

_PATH: Final = "phien-ban"


def pending_rule_changes(ledger: Ledger) -> list[Bilingual]:
    """Return the changes in each version of the decision rules that some service has not activated yet, newest first."""
    versions = {activation.version for activation in pending_activations(ledger)}
    return [change for version in sorted(versions, reverse=True) for change in CHANGES[version]]


def judge_upgrade_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the page that activates the newest version of the decision rules."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _UpgradePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.show_changes)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.submit, methods=["POST"])
    return routes


class _UpgradePages(DeskPages):
    """The handlers for one language."""

    def show_changes(self, code: given.Code) -> Response:
        """Render the list of what changes in the newer versions of the decision rules."""
        return self._render(code, review=False)

    async def submit(self, request: Request, code: given.Code) -> Response:
        """Render the page on which the user reviews and signs the events that activate the new decision rules."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._render, code, review=BACK_TO_FORM_FIELD not in typed)

    def _render(self, code: str, *, review: bool) -> Response:
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            ledger, problem = request.ledger, None
            if review and (activations := pending_activations(ledger)):
                plan = EventBatchPlan(request)
                refused = next(filter(None, (plan.add(code, data) for data in activations)), None)
                if refused is None:
                    title = request.formatter.t("Áp dụng quy tắc mới", "Activate the new rules")
                    return render_batch_review(
                        self, request, plan, title=title, back=_PATH, typed={}
                    )
                problem = request.formatter.explain_refusal(
                    {"code": refused.code, "facts": refused.facts}
                )
            response = self.render_page(
                "judge_upgrade.html",
                f"{ROOT}/{code}/{_PATH}",
                read,
                ledger,
                code=code,
                founder=ledger.root_authority,
                changes=pending_rule_changes(ledger),
                development_warning=development_warning(),
                problem=problem,
            )
            response.status_code = 422 if problem else 200
            return response
