"""What a workbook says, brought to the tasks that it does: each of its events fills in the form of one task."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.portal.desk.excel_rules import form_rules
from services.portal.desk.filling import asked_shapes
from services.portal.desk.typed import NAMED, as_typed
from thidua.contracts import event_of
from thidua.excel.forms import FORMS

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.portal.desk.duties import Task
    from services.portal.desk.shapes import Shape
    from services.portal.desk.typed import Typed
    from services.reporting.reading import Reading
    from thidua.excel.checking import Draft, Report
    from thidua.excel.forms import Form
    from thidua.excel.rules import Rules


class FromWorkbook(NamedTuple):
    """An event of a workbook; ``task`` is what it does, ``None`` while nobody may say it or another line does it first."""

    draft: Draft
    task: Task | None
    typed: Typed


def form_for(task: Task) -> Form | None:
    """The Excel form of a task, if there is one."""
    event = type(task.offer.data)
    return next((one for one in FORMS.values() if event_of(one.wire_type) is event), None)


def rules_for(read: Reading, task: Task, code: str) -> Rules | None:
    """What the unit's own workbook is made from: its rows alone."""
    form = form_for(task)
    rules = form_rules(read, form.kind, task.offer.subject) if form else None
    if rules is None or form is None or all(one.key != "unit" for one in form.columns):
        return rules
    own = tuple(one for one in rules.units if one.code == code)
    return rules.model_copy(update={"units": own})


def brought(report: Report, tasks: Iterable[Task]) -> list[FromWorkbook]:
    """Every event of a workbook with the task it does."""
    free = list(tasks)
    found = []
    for draft in report.drafts:
        task = next((one for one in free if _does(draft, one)), None)
        typed: Typed = {}
        if task is not None:
            free.remove(task)
            said = draft.data.model_dump(mode="json", exclude_none=True)
            shapes = asked_shapes(task)
            typed = {**as_typed(shapes, said), **_named(shapes, draft)}
        found.append(FromWorkbook(draft, task, typed))
    return found


def _named(shapes: Iterable[Shape], draft: Draft) -> Typed:
    """The files that a workbook names, each at the field in which it is to be chosen."""
    named: dict[str, tuple[str, ...]] = {}
    for shape in shapes:
        inner = next((one.name for one in shape.parts if one.kind == "files"), None)
        for place, names in enumerate(draft.named):
            if shape.kind == "files":
                at = shape.name
            elif shape.kind == "rows" and inner:
                at = f"{shape.name}/{place}/{inner}"
            else:
                continue
            if names:
                named[NAMED + at] = (*named.get(NAMED + at, ()), *names)
    return named


def _does(draft: Draft, task: Task) -> bool:
    """Whether an event says what a task leaves open, and agrees in all the rest."""
    offer = task.offer
    return (
        type(offer.data) is type(draft.data)
        and offer.subject == draft.told.subject
        and all(
            getattr(draft.data, name) == getattr(offer.data, name)
            for name in offer.data.model_fields_set - offer.asked
        )
    )
