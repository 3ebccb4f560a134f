"""The link between the steps on the progress board and the tasks that complete them."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from services.portal.core.field_names import dumped_event_field
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
lazy from services.portal.core.desk.tasks import Task
lazy from services.reporting.read_models.progress import BoardRow, Cell

_EVENT_BY_STEP: Final = {
    "registration": (u.ParticipationRegistered.word(), None),
    "pledge": (p.PledgeSigned.word(), None),
    "half-year-report": (u.ReportSubmittedV3.word(), "half-year"),
    "report": (u.ReportSubmittedV3.word(), "yearly"),
    "period-report": (u.PeriodReportedV2.word(), None),
    "self-score": (u.ScoreSheetSubmittedV3.word(), None),
    "cross-check": (u.CrossCheckRecordedV3.word(), None),
    "dossier": (b.DossierSubmitted.word(), None),
}
"""The event type that completes each step, and the kind of report if it is one."""
STEP_EVENTS: Final = frozenset(event for event, _ in _EVENT_BY_STEP.values())
"""The short names of the event types that complete a step."""
STEP_OF_EVENT: Final = {
    u.ParticipationRegistered.word(): "registration",
    p.PledgeDraftedV3.word(): "pledge",
    p.PledgeOpened.word(): "pledge",
    p.PledgeSigned.word(): "pledge",
    u.CrossCheckPlanned.word(): "cross-check",
}
"""The step that each of these tasks begins. None of them matters once the year is ranked."""


def task_for_step(cycle_tasks: Iterable[Task], unit: str, cell: Cell) -> Task | None:
    """Return the task in a cycle with which a unit completes a given step of the year, or ``None`` if it is not available."""
    event, kind = _EVENT_BY_STEP[cell.step]
    if cell.returned:
        event = b.DossierCompleted.word()
    for task in (task for task in cycle_tasks if task.event_name == event):
        data = dict(task.offer.data)
        if (data["unit"], dumped_event_field(data, "kind"), dumped_event_field(data, "period")) == (
            unit,
            kind,
            cell.period,
        ):
            return task
    return None


def is_needless(task: Task, row: BoardRow) -> bool:
    """Return whether a task would complete a step that its unit does not owe, although the judges go on offering it."""
    return any(
        task_for_step([task], row.unit, cell)
        for cell in (*row.cells, *row.periods)
        if cell.step != "dossier" and (cell.state == "not-needed" or cell.is_unsent)
    )


def task_for_results(cycle_tasks: Iterable[Task], row: BoardRow) -> Task | None:
    """Return the task of a unit's first awaited result, whose page also has the others."""
    for task in cycle_tasks:
        data = task.offer.data
        if isinstance(data, p.TargetResultReportedV2) and data.target in row.awaited_results:
            return task
    return None


def with_due_steps_required(cycle_tasks: Iterable[Task], row: BoardRow) -> list[Task]:
    """
    Return a unit's tasks in a cycle, marking as required those whose step is due.

    This is needed because the decision rules treat some such tasks as optional: a half-year report that has no
    deadline, a report that replaces an empty one, and the results for the pledge's targets.
    """
    listed = list(cycle_tasks)
    due = [
        task_for_step(listed, row.unit, cell) for cell in row.cells if cell.due and cell.is_awaited
    ]
    # The page of the yearly report asks for the results too.
    if not row.cell("report").is_awaited:
        due.append(task_for_results(listed, row))
    return [
        replace(task, offer=replace(task.offer, is_required=True), is_due=True)
        if any(task is other for other in due)
        else task
        for task in listed
    ]
