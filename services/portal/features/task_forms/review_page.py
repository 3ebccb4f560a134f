"""The review page, on which a user checks an event and signs it."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date, datetime
from typing import Final

lazy from fastapi import Response

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.form_validation import (
    CORRECTION,
    FormResult,
    input_field_specs,
)
from services.portal.core.desk.initial_values import initial_input, restates_record
from services.portal.core.desk.represented_tasks import tasks_on_behalf_of_unit
from services.portal.core.desk.request_context import (
    ROOT,
    DeskPages,
    DeskRequest,
)
from services.portal.core.desk.task_seasons import early_notice
from services.portal.core.desk.tasks import (
    OriginalEvent,
    Task,
    available_tasks,
    newly_available_tasks,
)
from services.portal.core.forms.draft_changes import changed_fields
from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.forms.form_parsing import (
    PENDING_FILE_PREFIX,
    FormInput,
    file_names,
    files_awaiting_upload,
    to_form_input,
)
from services.portal.core.forms.forms import FormBuilder, iter_field_labels, selected_options
from services.portal.core.forms.personal_data import find_personal_data
from services.portal.core.forms.record_source import REPRESENTED, SOURCE_FIELDS, source_field_values
from services.portal.core.ledger.dry_run import entry_to_name
from services.portal.core.signing.findings import Question
from services.portal.core.signing.refused_review import render_refused_review
from services.portal.core.signing.review_checks import Rehearsed, review_findings
from services.portal.core.signing.rule_changes import changes_since_last_year
from services.portal.core.signing.suggested_values import confirm_suggestions
from services.portal.features.home.cycle_view import CycleView
from services.portal.features.reports.late_penalties import late_penalties
from services.portal.features.rulebook.initial_rules import initial_rules, rule_templates_for_task
from services.portal.features.scoring.closing_preview import last_ranking
from services.portal.features.scoring.protests import (
    score_sheet_total,
)
from services.portal.features.task_forms.answers import submissions_that_task_responds_to
from services.portal.features.task_forms.task_context import (
    back_links,
    cluster_terminology_context,
    correction_help_context,
)
from thidua.clock import format_instant, start_of_local_day
from thidua.contracts.remedies import identifying_fields
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import UnitRegisteredV2
from thidua.signing import MAX_TOKEN_BYTES
from thidua.words.events import event_name
from thidua.words.fields import FieldWords

_NEXT_TASKS_SHOWN: Final = 3


def render_review(
    pages: DeskPages,
    desk_request: DeskRequest,
    task: Task,
    typed: FormInput,
    filled: FormResult,
    at: datetime,
) -> Response | None:
    """Render the page on which the user reviews and signs a form's event; return ``None`` if the form produced no event."""
    event, tried = filled.event, filled.tried
    if event is None or tried is None:
        return None
    names = desk_request.display_names(task)
    shapes = _review_field_specs(task)
    if task.represented:
        shapes = (
            REPRESENTED,
            *SOURCE_FIELDS,
            *(item for item in shapes if item not in SOURCE_FIELDS),
        )
    signed = {**event.data, **({CORRECTION.name: event.correction} if event.correction else {})}
    signed |= source_field_values(event.document, event.stated)
    signed |= {REPRESENTED.name: event.onbehalfof} if event.onbehalfof else {}
    writer = FormBuilder(
        desk_request.formatter.english,
        names.options,
        names.label,
        names.heading,
        to_form_input(shapes, signed),
        idle=names.hidden_fields,
        spare=0,
        own=names.use_cluster_terms,
        years=lambda: names.year_options(task, event.data),
    )
    fields = [item for item in writer.build_fields(shapes) if item.name in signed]
    display_names = {
        **names.names_in_event(signed, task.event_name),
        **dict(selected_options(fields)),
    }
    if task.original is not None:
        display_names |= _display_names_of_original_event(desk_request, task, task.original)
    if task.event_name == UnitRegisteredV2.word():
        # A registration introduces these codes, so they are not replaced with names.
        for field in ("unit", "province"):
            display_names.pop(event.data.get(field, ""), None)
    context = names.form_background_context(task)
    if task.represented:
        scope = (desk_request.source, task.offer.subject, task.represented, at)
        earlier_tasks = tasks_on_behalf_of_unit(desk_request.ledger, *scope)
        later_tasks = tasks_on_behalf_of_unit(tried.ledger, *scope)
    else:
        earlier_tasks = desk_request.tasks(at, task.scope)
        later_tasks = available_tasks(tried.ledger, desk_request.source, at, task.scope)
    acted_at = start_of_local_day(date.fromisoformat(event.stated)) if event.stated else at
    idle = set() if task.represented else _idle_tasks(desk_request, task.scope)
    required = [
        item
        for item in later_tasks
        if item.offer.is_required and item.name not in idle and not early_notice(desk_request, item)
    ]
    new_tasks = newly_available_tasks(earlier_tasks, required)
    envelope = event.envelope()
    if replaced := entry_to_name(desk_request.ledger, tried.event):
        envelope["replaces"] = replaced
    if desk_request.ledger.is_sandbox:
        envelope["time"] = format_instant(at)
    own = (
        *confirm_form_suggestions(desk_request, task, typed),
        *_missing_files(desk_request, typed, dict(iter_field_labels(fields))),
    )
    rehearsed = Rehearsed(desk_request, pages.live, tried.ledger, [tried.event])
    findings = review_findings(rehearsed, own)
    if findings.obstacles:
        return render_refused_review(
            pages,
            desk_request,
            findings,
            title=task_title(task, names),
            back=task.name,
            typed=typed,
        )
    return pages.render_page(
        "review.html",
        f"{ROOT}/{desk_request.code}/{task.name}",
        desk_request.read,
        desk_request.ledger,
        code=desk_request.code,
        task=task,
        title=task_title(task, names),
        event=json.dumps(envelope, ensure_ascii=False),
        time=envelope.get("time"),
        fields=fields,
        costs=late_penalties(desk_request.ledger, task, later_tasks),
        typed=typed,
        most_kb=MAX_TOKEN_BYTES // 1000,
        answered=submissions_that_task_responds_to(pages.live, desk_request, task),
        fold_answered=bool(input_field_specs(task)),
        called=json.dumps({**display_names, **file_names(typed)}, ensure_ascii=False),
        persons=find_personal_data(fields),
        changes=changed_fields(
            [shape for shape in input_field_specs(task) if shape is not CORRECTION],
            typed,
            fields,
            display_names,
            initial_input(desk_request.ledger, task) if task.is_correction else None,
        ),
        next=[
            (item, task_title(item, desk_request.display_names(item)))
            for item in (new_tasks or required)[:_NEXT_TASKS_SHOWN]
        ],
        findings=findings,
        rule_changes=changes_since_last_year(rehearsed),
        total=score_sheet_total(
            event.data,
            desk_request.ledger.frame(event.subject).rulebook
            if parse_subject(event.subject).is_cycle
            else None,
        ),
        ranking=last_ranking(tried.follows) or context.get("ranking"),
        **back_links(desk_request, task),
        late=task.is_late(acted_at),
        **correction_help_context(desk_request, task),
        **cluster_terminology_context(task),
    )


def confirm_form_suggestions(
    request: DeskRequest, task: Task, typed: FormInput
) -> Iterator[Question]:
    """Ask about the values that are still those from which a task's form started, unless it restates the record."""
    ledger = request.ledger
    if restates_record(ledger, task):
        return
    templates = (None, *rule_templates_for_task(task))
    rules = (initial_rules(ledger, task, request.now, name) for name in templates)
    starts = [one.typed for one in rules if one] or [initial_input(ledger, task)]
    yield from confirm_suggestions(request.formatter, input_field_specs(task), starts, typed)


def _missing_files(
    request: DeskRequest, typed: FormInput, labels: Mapping[str, str]
) -> Iterator[Question]:
    """Ask about each file that was chosen for a field, but has not been stored."""
    t = request.formatter.t
    for name in typed:
        field = name.removeprefix(PENDING_FILE_PREFIX)
        if field != name and (files := "; ".join(files_awaiting_upload(typed, field))):
            text = f"{labels.get(field, '')} – {t('còn thiếu tệp', 'a file is still missing')}: {files}"
            yield Question(
                text.removeprefix(" – "), t("Ký mà không kèm tệp này", "Sign without it")
            )


def _review_field_specs(task: Task) -> tuple[FieldSpec, ...]:
    """Return the field specifications for the review page. A withdrawal uses the labels of the form of the event being withdrawn."""
    shapes = field_specs(type(task.offer.data))
    if task.original is None:
        return shapes
    if task.is_correction:
        return (*shapes, CORRECTION)
    key = identifying_fields(task.original.data)
    # A withdrawal gives every key value as text, whatever its type in the original.
    parts = tuple(
        shape if shape.kind == "choice" else replace(shape, kind="line")
        for shape in field_specs(type(task.original.data))
        if shape.name in key
    )
    item = (
        (FieldSpec("item", "group", FieldWords("Nội dung rút lại", "Item"), parts=parts),)
        if parts
        else ()
    )
    return (
        FieldSpec("event", "line", FieldWords("Việc được rút lại", "Withdrawn event")),
        *item,
        *input_field_specs(task),
    )


def _idle_tasks(request: DeskRequest, scope: str) -> set[str]:
    """Return the names of the tasks that the rules require, but that the desk does not ask for."""
    if "/" not in scope:
        return set()
    required = {task.name for task in request.tasks(request.now, scope) if task.offer.is_required}
    listed = CycleView(request, scope).tasks
    return {task.name for task in listed if task.name in required and not task.offer.is_required}


def _display_names_of_original_event(
    desk_request: DeskRequest, task: Task, original: OriginalEvent
) -> dict[str, str]:
    """Return display names for the event type and codes that a correction or withdrawal copies from the *original* event."""
    data, formatter = original.data, desk_request.formatter
    values = data.model_dump(mode="json", exclude_none=True)
    same = formatter.t("như bản gốc", "as in the original")
    internal = {
        values[shape.name]: same
        for shape in field_specs(type(data))
        if shape.is_internal and shape.name in values
    }
    action = formatter.t(event_name(data.TYPE, "vi"), event_name(data.TYPE, "en"))
    return {
        **internal,
        **desk_request.display_names(task).names_in_event(values),
        data.word(): action,
    }
