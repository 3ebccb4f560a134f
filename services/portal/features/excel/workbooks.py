"""Matching of the events parsed from an Excel file to the user's pending tasks. Each event's data prefills the form of its task."""

from collections.abc import Iterable
from typing import NamedTuple

from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.field_names import with_fields
from services.portal.core.forms.form_parsing import PENDING_FILE_PREFIX, FormInput, to_form_input
from services.portal.features.excel.excel_rules import form_rules, named_unit
from thidua.contracts import event_of
from thidua.excel.forms import FORMS, Form
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.excel.checking import Draft, Report
lazy from thidua.excel.rules import Rules


class WorkbookEvent(NamedTuple):
    """
    An event read from an Excel workbook, with the user's pending task that it would complete.

    The field ``task`` is ``None`` if no pending task matches, or if an earlier row already matched that task.
    """

    draft: Draft
    task: Task | None
    typed: FormInput


def excel_form_for_task(task: Task) -> Form | None:
    """Return the kind of Excel template with which a task can be filled in, if there is one."""
    # Under older rules, a task has an earlier version of its event type.
    event = event_of(task.offer.data.TYPE)
    return next((form for form in FORMS.values() if event_of(form.wire_type) is event), None)


def workbook_rules_for_unit(read: ReadSnapshot, task: Task, code: str) -> Rules | None:
    """Return the validation rules for a unit's Excel workbook, which allow only that unit's rows."""
    form = excel_form_for_task(task)
    rules = form_rules(read, form.kind, task.offer.subject) if form else None
    if rules is None or form is None or all(item.key != "unit" for item in form.columns):
        return rules
    # The judge offered the task, so the unit is a member, even if no entry has arrived since its first day.
    return with_fields(rules, {"units": (named_unit(read, code),)})


def match_to_tasks(report: Report, tasks: Iterable[Task]) -> list[WorkbookEvent]:
    """Match each event parsed from an Excel file to the user's pending task that it would complete."""
    unmatched = list(tasks)
    matches = []
    for draft in report.drafts:
        task = next((candidate for candidate in unmatched if _matches_task(draft, candidate)), None)
        typed: FormInput = {}
        if task is not None:
            unmatched.remove(task)
            data = draft.data.model_dump(mode="json", exclude_none=True)
            shapes = input_field_specs(task)
            typed = {**to_form_input(shapes, data), **_files_awaiting_upload(shapes, draft)}
        matches.append(WorkbookEvent(draft, task, typed))
    return matches


def _files_awaiting_upload(shapes: Iterable[FieldSpec], draft: Draft) -> FormInput:
    """Return the file names listed in a workbook, keyed by the form field to attach them to."""
    named: dict[str, tuple[str, ...]] = {}
    for shape in shapes:
        inner = next((item.name for item in shape.parts if item.kind == "files"), None)
        for place, names in enumerate(draft.named):
            if shape.kind == "files":
                at = shape.name
            elif shape.kind == "rows" and inner:
                at = f"{shape.name}/{place}/{inner}"
            else:
                continue
            if names:
                named[PENDING_FILE_PREFIX + at] = (*named.get(PENDING_FILE_PREFIX + at, ()), *names)
    return named


def _matches_task(draft: Draft, task: Task) -> bool:
    """Return whether a workbook event has the task's type, subject and fixed field values."""
    offer = task.offer
    return (
        isinstance(draft.data, type(offer.data))
        and offer.subject == draft.told.subject
        and all(
            getattr(draft.data, name) == getattr(offer.data, name)
            for name in offer.data.model_fields_set - offer.asked
        )
    )
