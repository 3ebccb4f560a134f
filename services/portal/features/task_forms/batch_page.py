"""The pages for submitting several tasks at once: one shared form, then one review of all the events to sign."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Annotated, Final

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
    read_form,
    submission_time,
)
from services.portal.core.forms.field_specs import FieldSpec
from services.portal.core.forms.form_parsing import FieldError, format_input
from services.portal.core.forms.forms import FormBuilder, iter_field_labels
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import event_title, render_batch_review
from services.portal.core.signing.batches import (
    add_tasks,
    are_tasks_selected_by_default,
    find_batch,
    tasks_outside_clusters,
    tasks_that_would_be_accepted,
)
from services.portal.features.registry.pickers import registry_search_urls
from thidua.clock import format_instant
from thidua.contracts.units import CycleOpened
from thidua.words.fields import FieldWords

if TYPE_CHECKING:
    from collections.abc import Collection

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer
    from services.portal.core.signing.batches import Batch

PATH: Final = "/{code}/cung-luc/{group}"
SELECTION_FIELD: Final = "viec"
_EXCLUSION: Final = FieldSpec(
    "tru-cum",
    "picks",
    FieldWords(
        "Áp dụng cho mọi cụm đang chờ, trừ",
        "For all waiting clusters, except",
        "Trang sau liệt kê đầy đủ các việc để xem lại trước khi ký.",
        "The next page lists every item for review before you sign.",
        known="cluster",
    ),
    required=False,
)
GroupName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9]{4}$")]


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
            by_exclusion = are_tasks_selected_by_default(context.ledger, code, group)
            # A form that lists no tasks only needs to know that there are several.
            selected = _find_batch(context, group, limit=2 if by_exclusion else None)
            picked = tasks_that_would_be_accepted(context.ledger, selected, context.now)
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
            if are_tasks_selected_by_default(context.ledger, code, name):
                excluded = typed.get(_EXCLUSION.name, ())
                picked = set(tasks_outside_clusters(context.ledger, group, excluded, context.now))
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
            result = add_tasks(plan, group, picked, typed)
            if result.faults:
                return self._render_form(context, group, typed, picked, result.faults)
            if result.refused_task is not None and result.refused is not None:
                refused = {"code": result.refused.code, "facts": result.refused.facts}
                detail = context.formatter.explain_refusal(refused)["detail"]
                title = task_title(result.refused_task, context.display_names(result.refused_task))
                message = f"{title}: {detail}"
                fault = FieldError(SELECTION_FIELD, message, message, result.refused.code)
                return self._render_form(context, group, typed, picked, (fault,))
            title = event_title(group.tasks[0].offer.data.TYPE, self.language)
            return render_batch_review(
                self,
                context,
                plan,
                title=title,
                back=f"cung-luc/{name}",
                typed=typed,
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
            search_urls={
                "cluster": registry_search_urls(context.formatter.root, context.code)["cluster"]
            },
        )
        by_exclusion = are_tasks_selected_by_default(context.ledger, context.code, group.name)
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
            tasks=[
                (
                    task,
                    # The title of a year's opening names only the year, which all the tasks share.
                    context.formatter.cycle_name(task.offer.subject)
                    if task.event_name == CycleOpened.word()
                    else task_title(task, context.display_names(task)).partition(": ")[2],
                    task.name in picked,
                )
                for task in group.tasks
                if not by_exclusion
            ],
            exclusion=builder.build_field(_EXCLUSION, _EXCLUSION.name) if by_exclusion else None,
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


def _find_batch(context: DeskRequest, name: str, limit: int | None = None) -> Batch:
    group: Batch = require_found(
        find_batch(context.ledger, context.source, context.now, name, limit), name
    )
    return group
