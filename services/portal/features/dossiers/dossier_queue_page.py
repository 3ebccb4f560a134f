"""The page on which an authority receives, appraises or returns the dossiers of all its clusters, and signs once."""

import asyncio
from collections.abc import Sequence
from typing import Final

from fastapi import APIRouter, Request, Response

from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    DeskRequest,
    read_form,
    submission_time,
)
from services.portal.core.forms.form_parsing import FieldError, FormInput, format_input
from services.portal.core.forms.forms import Field, Option
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.dossiers.dossier_queue import (
    WaitingDossier,
    add_verdicts,
    confirm_receipt_day,
    dossier_task,
    initial_verdicts,
    preselect_verdict_for_complete_dossiers,
    waiting_dossiers,
)
from services.reporting.read_models.registry.cluster_order import sort_by_cluster
from thidua.clock import format_instant
from thidua.contracts.ballots import DossierAppraised
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

PATH: Final = "ho-so"
_MAX_SHOWN: Final = 25
"""The number of dossiers in one review; the others move up as these are decided."""
_QUALIFY_ALL: Final = ("du-dieu-kien",)


def dossier_queue_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the authority's list of waiting dossiers."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _QueuePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{PATH}", pages.show_form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{PATH}", pages.submit, methods=["POST"])
    return routes


class _QueuePages(DeskPages):
    """The handlers for one language."""

    def show_form(self, code: given.Code) -> Response:
        """Render the waiting dossiers, each with its documents and a choice of verdict."""
        return self._respond(code, None)

    async def submit(self, request: Request, code: given.Code) -> Response:
        """Handle the submitted verdicts: show the form again with errors, or show the page for signing the resulting events."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._respond, code, typed)

    def _respond(self, code: str, typed: FormInput | None) -> Response:
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            require_found(code if code in request.ledger.authorities() else None, code)
            waiting = waiting_dossiers(request)
            if typed is None:
                return self._render_form(request, waiting, {})
            if typed.get(BACK_TO_FORM_FIELD) == _QUALIFY_ALL:
                typed = preselect_verdict_for_complete_dossiers(waiting, typed)
            if BACK_TO_FORM_FIELD in typed:
                return self._render_form(request, waiting, typed)
            return self._render_review(request, waiting, typed)

    def _render_review(
        self, request: DeskRequest, waiting: list[WaitingDossier], typed: FormInput
    ) -> Response:
        at = submission_time(request, typed)
        if isinstance(at, FieldError):
            return self._render_form(request, waiting, typed, [at])
        plan, t = EventBatchPlan(request, at), request.formatter.t
        errors = add_verdicts(plan, request, waiting, typed)
        if waiting and not errors and not plan.events:
            message = t(
                "Hãy chọn kết quả cho ít nhất một hồ sơ.",
                "Choose a result for at least one dossier.",
            )
            errors = [FieldError(waiting[0].form_field_name("result"), message, message)]
        if errors:
            return self._render_form(request, waiting, typed, errors)
        address = f"{request.formatter.root}{ROOT}/{request.code}/{PATH}"
        return render_batch_review(
            self,
            request,
            plan,
            title=t("Xử lý hồ sơ", "Dossier verdicts"),
            back=PATH,
            typed=typed,
            next_page=(address, t("Xem hồ sơ còn chờ", "See the remaining dossiers")),
            own_findings=confirm_receipt_day(request, plan, typed),
        )

    def _render_form(
        self,
        request: DeskRequest,
        waiting: list[WaitingDossier],
        typed: FormInput,
        errors: Sequence[FieldError] = (),
    ) -> Response:
        shown, formatter = waiting[:_MAX_SHOWN], request.formatter
        values = {**initial_verdicts(request, shown), **typed}
        faults = {error.field: error.en if formatter.english else error.vi for error in errors}

        def build_field(
            name: str, kind: str, label: str, choices: Sequence[tuple[str, str]] = ()
        ) -> Field:
            texts = values.get(name, ())
            options = tuple(Option(value, text, value in texts) for value, text in choices)
            return Field(
                name, kind, label, typed=texts, fault=faults.get(name, ""), options=options
            )

        unit_of = {
            name: dossier.unit
            for dossier in shown
            for name in faults
            if name.startswith(dossier.form_field_name(""))
        }
        now = format_input("moment", format_instant(request.now))
        response = self.render_page(
            "dossier_queue.html",
            f"{ROOT}/{request.code}/{PATH}",
            request.read,
            request.ledger,
            code=request.code,
            task=shown
            and dossier_task(
                request, shown[0].cycle, DossierAppraised(unit=shown[0].unit, result="qualified")
            ),
            waiting=shown,
            cycles=sort_by_cluster(request.read, sorted({dossier.cycle for dossier in shown})),
            total=len(waiting),
            form_field=build_field,
            qualify_all=_QUALIFY_ALL[0],
            is_again=BACK_TO_FORM_FIELD in typed,
            faults=faults,
            refusals={error.field: error.refusal for error in errors},
            wrong=[
                (name, formatter.name(unit_of[name]) if name in unit_of else "", text)
                for name, text in faults.items()
            ],
            clock=(SANDBOX_TIME, typed.get(SANDBOX_TIME, (now,))[0]),
        )
        response.status_code = 422 if errors else 200
        return response
