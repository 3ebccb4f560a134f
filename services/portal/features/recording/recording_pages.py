"""The pages for entering events on other units' behalf, and the page on which a unit confirms all such events at once."""

from __future__ import annotations

import asyncio
from dataclasses import replace
from typing import TYPE_CHECKING, Annotated, Any, Final

from fastapi import APIRouter, Path, Query, Request, Response

from services.portal.core.desk.display_names import DisplayNames, task_title
from services.portal.core.desk.form_validation import most_specific_errors, schema_field_error
from services.portal.core.desk.represented_tasks import (
    can_record_on_behalf,
    tasks_on_behalf_of_unit,
)
from services.portal.core.desk.request_context import (
    EDIT_FIELD,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    read_form,
    submission_time,
)
from services.portal.core.desk.tasks import Task
from services.portal.core.forms.form_parsing import FieldError, format_input, parse_form, row_keys
from services.portal.core.forms.forms import FormBuilder, RowNote, iter_field_labels
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.recording.claimed_points import (
    CLAIMS,
    ClaimsParameter,
    format_claims,
    parse_claims,
)
from services.portal.features.recording.record_responses import response_tasks
from services.portal.features.recording.recording_review import (
    source_documents_by_unit,
    units_with_missing_steps,
)
from services.portal.features.recording.recording_steps import (
    STEPS,
    UNITS,
    CloseScoringStepForm,
    OnBehalfRecorder,
)
from services.portal.features.recording.year_checklist import next_item, year_checklist
from services.portal.features.scoring.closing_preview import last_ranking
from services.reporting.projections.log.timeline import timeline_entries_at_positions
from services.reporting.projections.recording.records import read_paper_records
from services.reporting.projections.year.board import milestone_position
from thidua.clock import format_instant
from thidua.contracts.recording import (
    DisputeAnswered,
    RecordConfirmed,
    RecordingEnded,
    RecordingGranted,
)
from thidua.deciding.offers import NOTHING, Offer

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer
    from services.portal.features.recording.claimed_points import Claims
    from services.portal.features.recording.recording_steps import OnBehalfStepForm
    from services.reporting.projections.log.timeline import TimelineEntry
    from services.reporting.snapshot import ReadSnapshot

OVERVIEW: Final = f"{ROOT}/{{code}}/nhap-thay/{{authority}}/{{cluster}}/{{year}}"
_GRANT_EVENTS: Final = frozenset({RecordingGranted.word(), RecordingEnded.word()})
_NOTHING_CHOSEN: Final = FieldError("units", "Chưa chọn đơn vị nào.", "No unit is selected.")
ChosenUnit = Annotated[str | None, Query(alias="don-vi", pattern=given.CODE)]
StepName = Annotated[str, Path(max_length=40)]


def recording_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the pages for entering events on other units' behalf, except the upload of score workbooks."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _OnBehalfEntryHandlers(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{OVERVIEW}", pages.show_overview, methods=["GET", "POST"])
        routes.add_api_route(f"{prefix}{OVERVIEW}/xac-nhan", pages.confirm_all)
        routes.add_api_route(f"{prefix}{OVERVIEW}/{{step}}", pages.show_step_form)
        routes.add_api_route(f"{prefix}{OVERVIEW}/{{step}}", pages.submit_step, methods=["POST"])
    return routes


class OnBehalfEntryPages(DeskPages):
    """The base class of the handlers of the pages for entering events on other units' behalf."""

    def load_recorder(self, code: str, cycle: str, read: ReadSnapshot) -> OnBehalfRecorder:
        """Return the helper with which the user *code* enters events for other units in a cycle; an unopened cycle results in a 404."""
        request = self.build_request_context(code, read)
        require_found(request.ledger.shared_cycle_state(cycle).opened or None, cycle)
        return OnBehalfRecorder(request, cycle)

    def render(
        self, template: str, recorder: OnBehalfRecorder, suffix: str = "", **context: Any
    ) -> Response:
        """Render one of the pages for entering a cycle's events on other units' behalf."""
        request, cycle = recorder.request, recorder.cycle
        overview = f"{ROOT}/{request.code}/nhap-thay/{cycle}"
        return self.render_page(
            template,
            f"{overview}{suffix}",
            request.read,
            request.ledger,
            code=request.code,
            cycle=cycle,
            overview=f"{request.formatter.root}{overview}",
            now=request.now,
            **context,
        )

    def render_review(
        self,
        recorder: OnBehalfRecorder,
        plan: EventBatchPlan,
        title: str,
        suffix: str,
        typed: FormInput,
        *,
        board_steps: Sequence[str] = (),
        claims: Claims | None = None,
        **context: Any,
    ) -> Response:
        """
        Render the page on which the user reviews and signs a batch of events on other units' behalf.

        The page links to the next step, or back to the overview, and passes the units' claimed points
        (*claims*) along. It also names the units that will still not have completed one of the *board_steps*.
        """
        request, cycle, formatter = recorder.request, recorder.cycle, recorder.request.formatter
        ranking = last_ranking(tuple(plan.derived))
        # The conference needs a ranking, so cross-checks alone lead back to the overview.
        moves_on = suffix and (ranking or STEPS.get(suffix[1:]) is not CloseScoringStepForm)
        next_page = (
            f"{formatter.root}{ROOT}/{request.code}/nhap-thay/{cycle}",
            formatter.t("Về trang nhập thay", "Back to the records"),
        )
        return render_batch_review(
            self,
            request,
            plan,
            title=title,
            back=f"nhap-thay/{cycle}{suffix}",
            typed=typed,
            next_page=next_page,
            template="recording_review.html",
            cycle=cycle,
            ranking=ranking,
            upcoming=next_item(year_checklist(recorder), suffix) if moves_on else None,
            missing=units_with_missing_steps(recorder, plan, board_steps),
            query=f"?{CLAIMS}={format_claims(claims)}" if claims else "",
            **{"files": (), "papers": (), **context},
        )


def sandbox_time_field(request: DeskRequest, typed: FormInput) -> tuple[str, str]:
    """Return the name and value of the form field that sets the simulated time of a sandbox (test) log."""
    default = format_input("moment", format_instant(request.now))
    return SANDBOX_TIME, typed.get(SANDBOX_TIME, (default,))[0]


class _OnBehalfEntryHandlers(OnBehalfEntryPages):
    """The handlers for one language."""

    def show_overview(
        self, code: given.Code, cycle: given.Cycle, chosen: ChosenUnit = None
    ) -> Response:
        """
        Render the overview of events entered on other units' behalf in a cycle.

        It shows what the user *code* can enter for others, what others entered for the user, who has
        permission to do so, and any disputes.
        """
        with self.read_models.open_snapshot() as read:
            recorder = self.load_recorder(code, cycle, read)
            request, frame = recorder.request, recorder.frame
            own_tasks = request.tasks(request.now, cycle)
            forms = (
                tasks_on_behalf_of_unit(request.ledger, request.source, cycle, chosen, request.now)
                if chosen
                else ()
            )
            entries = _entries_recorded_for_unit(request, cycle)
            steps = year_checklist(recorder) if recorder.units else []
            return self.render(
                "recording.html",
                recorder,
                is_available=can_record_on_behalf(request.ledger),
                is_authority=request.source == f"/authorities/{frame.authority}",
                units=recorder.units,
                steps=steps,
                upcoming=next_item(steps),
                grants={
                    name: frame.recording.units_granted_to(name)
                    for name in frame.recording.recorders
                },
                chosen=chosen,
                forms=_tasks_with_titles(request, forms),
                grant_tasks=[task for task in own_tasks if task.event_name in _GRANT_EVENTS],
                answer_tasks=[
                    task for task in own_tasks if task.event_name == DisputeAnswered.word()
                ],
                entries=entries,
                responses={
                    entry.position: response_tasks(request, entry.record)
                    for entry in entries
                    if entry.record
                },
                unconfirmed=len(_unconfirmed_records(entries)),
            )

    def confirm_all(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the page on which a unit confirms all current, unanswered events entered on its behalf, with one signature."""
        with self.read_models.open_snapshot() as read:
            recorder = self.load_recorder(code, cycle, read)
            plan, entries = (
                EventBatchPlan(recorder.request),
                _unconfirmed_records(_entries_recorded_for_unit(recorder.request, cycle)),
            )
            for entry in entries:
                plan.add(cycle, RecordConfirmed(unit=code, record=entry.hash))
            title = recorder.request.formatter.t(
                "Xác nhận các nội dung nhập thay", "Confirm the records"
            )
            return self.render_review(recorder, plan, title, "", {}, confirmed=entries)

    def show_step_form(
        self, code: given.Code, cycle: given.Cycle, step: StepName, claims: ClaimsParameter = ""
    ) -> Response:
        """Render the form that enters one step of the year, such as the yearly report, for many units at once."""
        with self.read_models.open_snapshot() as read:
            form = self._load_step(code, cycle, step, read)
            claimed = (
                form.claimed_input(parse_claims(claims))
                if isinstance(form, CloseScoringStepForm)
                else {}
            )
            return self._render_step(
                form, step, {**form.initial_input(), **claimed}, has_claims=bool(claimed)
            )

    async def submit_step(
        self, request: Request, code: given.Code, cycle: given.Cycle, step: StepName
    ) -> Response:
        """Handle the form that enters one step for many units: show it again with errors, or show the page for signing."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._handle_step, code, cycle, step, typed)

    def _load_step(self, code: str, cycle: str, name: str, read: ReadSnapshot) -> OnBehalfStepForm:
        recorder = self.load_recorder(code, cycle, read)
        kind: type[OnBehalfStepForm] = require_found(
            STEPS.get(name) if recorder.units else None, name
        )
        return kind(recorder)

    def _handle_step(self, code: str, cycle: str, name: str, typed: FormInput) -> Response:
        with self.read_models.open_snapshot() as read:
            step = self._load_step(code, cycle, name, read)
            recorder = step.recorder
            if EDIT_FIELD in typed:
                return self._render_step(step, name, typed)
            specs = step.fields()
            parsed, at = parse_form(specs, typed), submission_time(recorder.request, typed)
            if isinstance(at, FieldError):
                return self._render_step(step, name, typed, [at])
            plan = EventBatchPlan(recorder.request, at)
            step.add_events(plan, parsed.data)
            invalid = [
                schema_field_error(fault, parsed, specs) for fault in recorder.invalid_values
            ]
            errors = [*parsed.faults, *recorder.errors, *most_specific_errors(invalid)]
            if errors or not (plan.events or plan.unchanged):
                return self._render_step(step, name, typed, errors or [_NOTHING_CHOSEN])
            is_closing = isinstance(step, CloseScoringStepForm)
            return self.render_review(
                recorder,
                plan,
                recorder.request.formatter.t(step.title.vi, step.title.en),
                f"/{name}",
                typed,
                board_steps=() if is_closing else step.board_steps,
                papers=()
                if is_closing
                else source_documents_by_unit(recorder, plan, step.board_steps, typed),
            )

    def _render_step(
        self,
        step: OnBehalfStepForm,
        name: str,
        typed: FormInput,
        errors: Iterable[FieldError] = (),
        *,
        has_claims: bool = False,
    ) -> Response:
        request, cycle = step.recorder.request, step.recorder.cycle
        formatter = request.formatter.for_cycle(cycle)
        messages: dict[str, str] = {}
        for error in errors:
            # A value that cannot be parsed is also missing; the first message is the useful one.
            messages.setdefault(error.field, formatter.t(error.vi, error.en))
        names = DisplayNames(request.ledger, request.read, formatter, cycle, request.now)
        units = {unit: formatter.name(unit) for unit in (*step.recorder.units, *names.units)}
        more = typed.get(EDIT_FIELD, ("",))[0]
        builder = FormBuilder(
            formatter.english,
            lambda kind: units if kind == "unit" else names.options(kind),
            names.label,
            names.heading,
            typed,
            messages,
            more=more,
            own=names.use_cluster_terms,
        )
        notes = {
            index: RowNote(guidance=step.row_note(unit))
            for index, unit in enumerate(row_keys(UNITS, typed))
        }
        fields = [
            replace(field, row_notes=notes) if field.name == UNITS else field
            for field in builder.build_fields(step.fields())
        ]
        field_labels = dict(iter_field_labels(fields))
        response = self.render(
            "recording_step.html",
            step.recorder,
            f"/{name}",
            step=name,
            title=formatter.t(step.title.vi, step.title.en),
            # The form's script needs a signer and a subject for its uploads.
            task=Task(name, request.source, Offer(NOTHING, cycle), None),
            fields=fields,
            has_units=bool(step.remaining_units) and not step.is_closed,
            is_closed=step.is_closed,
            closed_at=milestone_position(request.read, cycle, "scoring-closed")
            if step.is_closed
            else None,
            has_claims=has_claims,
            recorded=step.recorder.recorded_steps(step.board_steps),
            more=more,
            is_again=EDIT_FIELD in typed,
            faults=messages,
            wrong=[(field, field_labels.get(field, ""), text) for field, text in messages.items()],
            clock=sandbox_time_field(request, typed),
        )
        response.status_code = 422 if messages else 200
        return response


def _tasks_with_titles(request: DeskRequest, tasks: Iterable[Task]) -> list[tuple[Task, str]]:
    return [(task, task_title(task, request.display_names(task))) for task in tasks]


def _entries_recorded_for_unit(request: DeskRequest, cycle: str) -> list[TimelineEntry]:
    """Return the log entries that someone else entered on behalf of the user's unit."""
    records = read_paper_records(request.read, cycle).values()
    own = [record.position for record in records if request.source == f"/units/{record.unit}"]
    return list(timeline_entries_at_positions(request.read, own).values())


def _unconfirmed_records(entries: Iterable[TimelineEntry]) -> list[TimelineEntry]:
    return [
        entry
        for entry in entries
        if entry.replaced is None and entry.record and entry.record.state == "recorded"
    ]
