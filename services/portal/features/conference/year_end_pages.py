"""The pages on which one person records a conference and then sends its proposals to the authority."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Any, Final

from fastapi import APIRouter, Request, Response

from services.ballots import queries as ballots
from services.portal.core.desk.request_context import EDIT_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.core.signing.entry_form import PaperRecordForm
from services.portal.features.conference.conference_entry import ConferenceRecordForm
from services.portal.features.conference.conference_votes import INVALID_REASONS
from services.portal.features.conference.proposal_entry import ProposalRecordForm
from thidua.contracts.ballots import VoteRecorded

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer

_CONFERENCE: Final = "ghi-hoi-nghi"
_PROPOSALS: Final = "nop-ho-so"


def year_end_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the conference form and the proposal form."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _YearEndPages(read_models, renderer, live, language)
        for name, handler in (
            (_CONFERENCE, pages.handle_conference_form),
            (_PROPOSALS, pages.handle_proposals_form),
        ):
            path = f"{prefix}{ROOT}/{{code}}/{name}/{{authority}}/{{cluster}}/{{year}}"
            routes.add_api_route(path, handler, methods=["GET", "POST"])
    return routes


class _YearEndPages(DeskPages):
    """
    The handlers of the conference and proposal forms for one language.

    A form is shown again until its input is complete and valid.
    """

    async def handle_conference_form(
        self, request: Request, code: given.Code, cycle: given.Cycle
    ) -> Response:
        """Show the form that enters a conference, or handle its submission."""
        return await self._handle(request, code, cycle, self._respond_to_conference_form)

    async def handle_proposals_form(
        self, request: Request, code: given.Code, cycle: given.Cycle
    ) -> Response:
        """Show or process the form that sends the proposals to the authority."""
        return await self._handle(request, code, cycle, self._respond_to_proposals_form)

    async def _handle(
        self,
        request: Request,
        code: str,
        cycle: str,
        respond: Callable[[PaperRecordForm, FormInput], Response],
    ) -> Response:
        typed = await read_form(request) if request.method == "POST" else {}

        def respond_in_snapshot() -> Response:
            with self.read_models.open_snapshot() as read:
                desk_request = self.build_request_context(code, read)
                require_found(desk_request.ledger.shared_cycle_state(cycle).opened or None, cycle)
                return respond(PaperRecordForm(desk_request, cycle, typed), typed)

        return await asyncio.to_thread(respond_in_snapshot)

    def _respond_to_conference_form(self, form: PaperRecordForm, typed: FormInput) -> Response:
        entry = ConferenceRecordForm(form)
        version = form.plan.ledger.folds[ballots.JUDGE.service].version()
        context = {
            "entry": entry,
            "is_supported": version >= VoteRecorded.SINCE,
            "invalid_reasons": INVALID_REASONS,
        }
        if not (context["is_supported"] and entry.presiders):
            return self._render_form(form, typed, "conference_form.html", _CONFERENCE, context)
        entry.plan_events(is_submitted=bool(typed))
        if not typed or form.errors or EDIT_FIELD in typed or entry.votes.has_new_step:
            return self._render_form(form, typed, "conference_form.html", _CONFERENCE, context)
        title = form.formatter.t("kết quả hội nghị", "the conference's results")
        return self._render_review(form, typed, "conference_review.html", _CONFERENCE, title, entry)

    def _respond_to_proposals_form(self, form: PaperRecordForm, typed: FormInput) -> Response:
        entry = ProposalRecordForm(form)
        is_submitted = bool(typed) and EDIT_FIELD not in typed
        if is_submitted and entry.sender is not None and entry.is_approved:
            entry.plan_events()
            if not form.errors:
                title = form.formatter.t("hồ sơ đề nghị khen thưởng", "the award proposals")
                template = "proposal_review.html"
                return self._render_review(form, typed, template, _PROPOSALS, title, entry)
        return self._render_form(form, typed, "proposal_form.html", _PROPOSALS, {"entry": entry})

    def _render_form(
        self,
        form: PaperRecordForm,
        typed: FormInput,
        template: str,
        name: str,
        context: dict[str, Any],
    ) -> Response:
        request = form.request
        response = self.render_page(
            template,
            f"{ROOT}/{request.code}/{name}/{form.cycle}",
            request.read,
            request.ledger,
            is_again=bool(typed),
            **form.template_context(),
            **context,
        )
        response.status_code = 422 if form.errors and EDIT_FIELD not in typed else 200
        return response

    def _render_review(
        self,
        form: PaperRecordForm,
        typed: FormInput,
        template: str,
        name: str,
        title: str,
        entry: ConferenceRecordForm | ProposalRecordForm,
    ) -> Response:
        return render_batch_review(
            self,
            form.request,
            form.plan,
            title=title,
            back=f"{name}/{form.cycle}",
            typed=typed,
            template=template,
            cycle=form.cycle,
            form=form,
            entry=entry,
        )
