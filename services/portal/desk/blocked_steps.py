"""The steps that a unit cannot take now, because they depend on others or their deadline has passed."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.reporting.projections.board import board

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from services.portal.desk.tasks import Task
    from services.reporting.progress import Cell
    from services.reporting.snapshot import ReadSnapshot

_EVENT_BY_STEP: Final = {
    "registration": "participation-registered",
    "pledge": "pledge-signed",
    "half-year-report": "report-submitted",
    "report": "report-submitted",
    "self-score": "score-sheet-submitted",
    "cross-check": "cross-check-recorded",
    "dossier": "dossier-submitted",
}
"""The event type that completes each step on the progress board."""


def blocked_steps(
    read: ReadSnapshot, code: str, open_tasks: Collection[Task]
) -> Iterator[tuple[str, Cell]]:
    """
    Yield the steps of the year that a unit has not completed and cannot work on now.

    Each step is given as its cycle and its cell on the progress board.
    """
    cycles = {task.offer.subject for task in open_tasks if "/" in task.offer.subject}
    available = {(task.offer.subject, task.event) for task in open_tasks}
    for cycle in sorted(cycles):
        for row in board(read, cycle).rows:
            for cell in row.cells if row.unit == code else ():
                if (
                    cell.state in {"open", "missed"}
                    and (cycle, _EVENT_BY_STEP[cell.step]) not in available
                ):
                    yield cycle, cell


def unregistered_members(read: ReadSnapshot, open_tasks: Collection[Task]) -> dict[str, list[str]]:
    """Return the member units that missed the deadline to register for the year, for each cluster of the authority."""
    cycles = {task.offer.subject for task in open_tasks if task.event == "exception-granted"}
    missed = {
        cycle: [row.unit for row in board(read, cycle).rows if row.cells[0].state == "missed"]
        for cycle in sorted(cycles)
    }
    return {cycle: units for cycle, units in missed.items() if units}
