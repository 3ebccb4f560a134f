"""The pages for submitting several tasks at once: one shared form, then one review of all the events to sign."""

import asyncio
from collections.abc import Collection
from typing import Annotated, Final

from fastapi import APIRouter, Path, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.desk.initial_values import initial_input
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
from services.portal.core.forms.forms import FormBuilder, iter_field_labels
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.activation_question import ACTIVATION_FIELD
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import event_title, render_batch_review
from services.portal.core.signing.batches import Batch, add_tasks, find_batch
from services.portal.core.signing.law_in_force import add_preceding_events, question_of_form
from services.portal.features.task_forms.batch_rows import describe_task, owed_tasks
from services.portal.features.task_forms.review_page import confirm_form_suggestions
from thidua.clock import format_instant
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.deciding import Refused

PATH: Final = "/{code}/cung-luc/{group}"
SELECTION_FIELD: Final = "viec"
GroupName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9]{4}(\.[A-Z0-9-]{2,16})?$")]


def batch_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the pages for submitting several tasks at once."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _BatchPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.show_form)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.submit, methods=["POST"])
    return routes


class _BatchPages(DeskPages):
    """The batch pages' handlers for one language."""

    def show_form(self, code: given.Code, group: GroupName) -> Response:
        """Render the shared fields and the list of tasks to select from."""
        with self.read_models.open_snapshot() as read:
            context = self.build_request_context(code, read)
            selected = _find_batch(context, group)
            picked = owed_tasks(context, selected)
            return self._render_form(
                context, selected, initial_input(context.ledger, selected.tasks[0]), picked
            )

    async def submit(self, request: Request, code: given.Code, group: GroupName) -> Response:
        """Handle a submitted batch form: show it again with errors, or show the review page."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._handle_submission, code, group, typed)

    def _handle_submission(self, code: str, name: str, typed: FormInput) -> Response:
        with self.read_models.open_snapshot() as read:
            context = self.build_request_context(code, read)
            group, picked = _find_batch(context, name), set(typed.get(SELECTION_FIELD, ()))
            at = submission_time(context, typed)
            if isinstance(at, FieldError):
                return self._render_form(context, group, typed, picked, (at,))
            if BACK_TO_FORM_FIELD in typed:
                return self._render_form(context, group, typed, picked)
            if not picked:
                empty_selection = FieldError(
                    SELECTION_FIELD, "Hãy chọn ít nhất một việc.", "Choose at least one."
                )
                return self._render_form(context, group, typed, picked, (empty_selection,))
            plan = EventBatchPlan(context, at)
            if faults := _plan_batch(context, plan, group, picked, typed):
                return self._render_form(context, group, typed, picked, faults)
            first = group.tasks[0]
            title = event_title(first.offer.data.TYPE, self.language)
            return render_batch_review(
                self,
                context,
                plan,
                title=title,
                back=f"cung-luc/{name}",
                typed=typed,
                own_findings=confirm_form_suggestions(context, first, typed),
            )

    def _render_form(
        self,
        context: DeskRequest,
        group: Batch,
        typed: FormInput,
        picked: Collection[str],
        faults: tuple[FieldError, ...] = (),
    ) -> Response:
        english = context.formatter.english
        errors = {fault.field: fault.en if english else fault.vi for fault in faults}
        names = context.display_names(group.tasks[0])
        builder = FormBuilder(
            english,
            names.options,
            names.label,
            names.heading,
            typed,
            errors,
            names.hidden_fields,
            own=names.use_cluster_terms,
            years=lambda: names.year_options(group.tasks[0]),
        )
        fields = builder.build_fields(input_field_specs(group.tasks[0]))
        field_labels = dict(iter_field_labels(fields))
        response = self.render_page(
            "batch_form.html",
            f"{ROOT}/{context.code}/cung-luc/{group.name}",
            context.read,
            context.ledger,
            code=context.code,
            title=event_title(group.tasks[0].offer.data.TYPE, self.language),
            group=group,
            is_again=BACK_TO_FORM_FIELD in typed,
            rows=[describe_task(context, task) for task in group.tasks],
            picked=picked,
            activation=question_of_form(context, group.tasks[0]),
            activation_answer=typed.get(ACTIVATION_FIELD, ()),
            now=context.now,
            fields=fields,
            faults=errors,
            refusals={fault.field: fault.refusal for fault in faults},
            wrong=[(name, field_labels.get(name, ""), text) for name, text in errors.items()],
            clock=(
                SANDBOX_TIME,
                typed.get(SANDBOX_TIME, (format_input("moment", format_instant(context.now)),))[0],
            ),
        )
        response.status_code = 422 if faults else 200
        return response


def _find_batch(context: DeskRequest, name: str) -> Batch:
    group: Batch = require_found(
        find_batch(context.ledger, context.source, context.now, name), name
    )
    return group


def _plan_batch(
    context: DeskRequest,
    plan: EventBatchPlan,
    group: Batch,
    picked: Collection[str],
    typed: FormInput,
) -> tuple[FieldError, ...]:
    """Add the picked tasks to *plan*, and return the form's errors."""
    # All tasks share the fields on which the preceding events depend.
    obstacle = add_preceding_events(context, plan, group.tasks[0], typed)
    if isinstance(obstacle, FieldError):
        return (obstacle,)
    if obstacle is not None:
        return (_refusal_error(context, group.tasks[0], obstacle),)
    result = add_tasks(plan, group, picked, typed)
    if result.refused_task is not None and result.refused is not None:
        return (_refusal_error(context, result.refused_task, result.refused),)
    return result.faults


def _refusal_error(context: DeskRequest, task: Task, refused: Refused) -> FieldError:
    problem = {"code": refused.code, "facts": refused.facts}
    detail = context.formatter.explain_refusal(problem, task.offer.subject)["detail"]
    message = f"{task_title(task, context.display_names(task))}: {detail}"
    return FieldError(SELECTION_FIELD, message, message, refused.code)
