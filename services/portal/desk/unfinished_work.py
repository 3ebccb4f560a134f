"""The work that is still open in a year, which the authority sees before closing it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.desk.blocked_steps import blocked_steps
from services.portal.desk.display_names import task_title
from services.portal.desk.tasks import source_of, tasks
from services.reporting.projections.board import board
from thidua.contracts.units import CycleClosed

if TYPE_CHECKING:
    from services.portal.desk.request_context import DeskRequest
    from services.portal.desk.tasks import Task


def unfinished_work(visit: DeskRequest, task: Task) -> dict[str, list[str]] | None:
    """
    Return the titles of the steps that each unit or authority has not finished, for a task that closes a year.

    Return ``None`` for any other task.
    """
    if not isinstance(task.offer.data, CycleClosed):
        return None
    cycle, names = task.offer.subject, visit.names(task)
    work = {}
    for code in (cycle.partition("/")[0], *(row.unit for row in board(visit.read, cycle).rows)):
        available = tasks(visit.ledger, source_of(visit.ledger, code) or "", visit.now)
        of_year = [item for item in available if item.offer.subject == cycle]
        titles = [
            task_title(item, names)
            for item in of_year
            if item.offer.owed and item.event != task.event
        ]
        # The closing task makes the year count even for a unit that has no task in it.
        titles += (
            visit.speech.word("step", cell.step)
            for _, cell in blocked_steps(visit.read, code, [*of_year, task])
        )
        if titles:
            work[code] = titles
    return work
