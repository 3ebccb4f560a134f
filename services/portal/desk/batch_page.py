"""The pages for submitting several tasks at once: one shared form, then one review of all the events to sign."""

from __future__ import annotations

import asyncio
import json
from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Path, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.batches import acceptable_tasks, find_batches, validate_batch
from services.portal.desk.display_names import Names, task_title
from services.portal.desk.field_specs import field_specs
from services.portal.desk.form_parsing import FieldError, format_input, to_form_input
from services.portal.desk.form_validation import input_shapes
from services.portal.desk.forms import FormBuilder, labels, selected_options
from services.portal.desk.initial_values import initial_input
from services.portal.desk.personal_data import PersonalDataMatch, find_personal_data
from services.portal.desk.request_context import (
    EDIT_FIELD,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    read_form,
    submission_time,
)
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from thidua.clock import format_instant
from thidua.contracts import CONTRACTS
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence
    from datetime import datetime

    from services.portal.desk.batches import Batch
    from services.portal.desk.form_parsing import FormInput
    from services.portal.desk.form_validation import UnsignedEvent
    from services.portal.desk.forms import Field
    from services.portal.desk.ledger import LiveLedger
    from services.portal.desk.request_context import DeskRequest
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/{code}/cung-luc/{group}"
SELECTION_FIELD: Final = "viec"
GroupName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9]{4}$")]


def batch_pages(moments: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the pages for submitting several tasks at once."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.form)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.submit, methods=["POST"])
    return routes


class _Pages(DeskPages):
    """The batch pages' handlers for one language."""

    def form(self, code: given.Code, group: GroupName) -> Response:
        """Render the shared fields and the list of tasks to select from."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            selected = _find_batch(visit, group)
            picked = acceptable_tasks(visit.ledger, selected, visit.now)
            return self._render_form(
                visit, selected, initial_input(visit.ledger, selected.tasks[0]), picked
            )

    async def submit(self, request: Request, code: given.Code, group: GroupName) -> Response:
        """Handle a submitted batch form: show it again with errors, or show the review page."""
        typed = await read_form(request)
        if typed is None:
            return Response(status_code=413)
        return await asyncio.to_thread(self._handle_submission, code, group, typed)

    def _handle_submission(self, code: str, name: str, typed: FormInput) -> Response:
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            group, picked = _find_batch(visit, name), typed.get(SELECTION_FIELD, ())
            at = submission_time(visit, typed)
            if isinstance(at, FieldError):
                return self._render_form(visit, group, typed, picked, (at,))
            if EDIT_FIELD in typed:
                return self._render_form(visit, group, typed, picked)
            if not picked:
                empty_selection = FieldError(
                    SELECTION_FIELD, "Hãy chọn ít nhất một việc.", "Choose at least one."
                )
                return self._render_form(visit, group, typed, picked, (empty_selection,))
            result = validate_batch(visit.ledger, group, picked, typed, at)
            if result.faults:
                return self._render_form(visit, group, typed, picked, result.faults)
            if result.refused_task is not None and result.refused is not None:
                refused = {"code": result.refused.code, "facts": result.refused.facts}
                detail = visit.formatter.reason(refused)["detail"]
                title = task_title(result.refused_task, visit.names(result.refused_task))
                fault = FieldError(SELECTION_FIELD, f"{title}: {detail}", f"{title}: {detail}")
                return self._render_form(visit, group, typed, picked, (fault,))
            return self.review(visit, f"cung-luc/{name}", result.events, typed, at)

    def _render_form(
        self,
        visit: DeskRequest,
        group: Batch,
        typed: FormInput,
        picked: Collection[str],
        faults: tuple[FieldError, ...] = (),
    ) -> Response:
        english = visit.formatter.english
        errors = {fault.field: fault.en if english else fault.vi for fault in faults}
        names = visit.names(group.tasks[0])
        writer = FormBuilder(
            english, names.of, names.word, names.heading, typed, errors, names.idle, own=names.own
        )
        fields = writer.fields(input_shapes(group.tasks[0]))
        field_labels = dict(labels(fields))
        response = self.page(
            "together.html",
            f"{ROOT}/{visit.code}/cung-luc/{group.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            title=_event_title(group.tasks[0].offer.data.TYPE, self.language),
            group=group,
            tasks=[
                (task, task_title(task, visit.names(task)).partition(": ")[2], task.name in picked)
                for task in group.tasks
            ],
            now=visit.now,
            fields=fields,
            faults=errors,
            wrong=[(name, field_labels.get(name, ""), text) for name, text in errors.items()],
            clock=(
                SANDBOX_TIME,
                typed.get(SANDBOX_TIME, (format_input("moment", format_instant(visit.now)),))[0],
            ),
        )
        response.status_code = 422 if faults else 200
        return response

    def review(
        self,
        visit: DeskRequest,
        path: str,
        events: Sequence[UnsignedEvent],
        typed: FormInput,
        at: datetime,
    ) -> Response:
        """Render the review page, whose summary is built from the exact events to be signed."""
        time = {"time": format_instant(at)} if visit.ledger.is_sandbox else {}
        envelopes = [
            {"type": item.type, "subject": item.subject, "data": item.data} for item in events
        ]
        types = dict.fromkeys(item.type for item in events)
        names: dict[str, str] = {}
        persons: dict[PersonalDataMatch, None] = {}
        for event in events:
            lookup, fields = _names_and_fields(visit, event)
            names |= lookup.called(event.data) | dict(selected_options(fields))
            persons |= dict.fromkeys(find_personal_data(fields))
        return self.page(
            "several.html",
            f"{ROOT}/{visit.code}/{path}",
            visit.read,
            visit.ledger,
            code=visit.code,
            speaker=visit.source,
            back=path,
            typed=typed,
            many=len(envelopes),
            events=json.dumps([{**item, **time} for item in envelopes], ensure_ascii=False),
            called=json.dumps({item: _event_title(item, self.language) for item in types}),
            labels=json.dumps(
                {item: _field_labels(item, english=visit.formatter.english) for item in types}
            ),
            names=json.dumps(names, ensure_ascii=False),
            persons=tuple(persons),
        )


def _find_batch(visit: DeskRequest, name: str) -> Batch:
    batches = find_batches(visit.tasks(visit.now))
    group: Batch = require_found(
        next((batch for batch in batches if batch.name == name), None), name
    )
    return group


def _event_title(wire_type: str, language: str) -> str:
    name = event_name(wire_type, language)
    return f"{name[:1].upper()}{name[1:]}"


def _field_labels(wire_type: str, *, english: bool) -> Mapping[str, str]:
    shapes = field_specs(CONTRACTS[wire_type].data)
    return {shape.name: shape.words.en if english else shape.words.vi for shape in shapes}


def _names_and_fields(visit: DeskRequest, event: UnsignedEvent) -> tuple[Names, tuple[Field, ...]]:
    """Return the name lookup for an event's cycle and the event's data as form fields."""
    names = Names(visit.ledger, visit.read, visit.formatter, event.subject, visit.now)
    shapes = field_specs(CONTRACTS[event.type].data)
    typed = to_form_input(shapes, event.data)
    writer = FormBuilder(
        visit.formatter.english, names.of, names.word, names.heading, typed, spare=0, own=names.own
    )
    return names, writer.fields(shapes)
