"""The work that is still open in a year, which the authority sees before closing it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.tasks import available_tasks, publisher_source_uri
from services.portal.features.year.step_tasks import STEP_EVENTS, task_for_step
from services.reporting.progress import OUTSTANDING
from services.reporting.projections.year.board import read_progress_board
from services.reporting.projections.year.milestones import list_milestones
from thidua.contracts._subject import parse_subject
from thidua.contracts.units import CycleClosed

if TYPE_CHECKING:
    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.desk.tasks import Task


def unfinished_work(desk_request: DeskRequest, task: Task) -> dict[str, list[str]] | None:
    """
    Return the titles of the steps that the authority, the cluster and each unit have not finished in the year that a task closes.

    Return ``None`` for a task that does not close a year.
    """
    if not isinstance(task.offer.data, CycleClosed):
        return None
    cycle, names = task.offer.subject, desk_request.display_names(task)
    subject = parse_subject(cycle)
    progress, word = read_progress_board(desk_request.read, cycle), desk_request.formatter.label
    reached = {item.milestone for item in list_milestones(desk_request.read, cycle)}
    work = {
        subject.authority: [
            word("milestone", name) for name in ("award", "notified") if name not in reached
        ]
    }
    work.setdefault(subject.cluster, []).extend(
        word("step", item.step) for item in progress.next if not item.units
    )
    for code in (subject.authority, *(row.unit for row in progress.rows)):
        available = available_tasks(
            desk_request.ledger,
            publisher_source_uri(desk_request.ledger, code) or "",
            desk_request.now,
            cycle,
            only=lambda offer: offer.is_required or offer.data.word() in STEP_EVENTS,
        )
        of_year = [item for item in available if item.offer.subject == cycle]
        titles = [
            task_title(item, names)
            for item in of_year
            if item.offer.is_required and item.event_name != task.event_name
        ]
        titles += (
            word("step", cell.step)
            for row in progress.rows
            if row.unit == code
            for cell in row.cells
            if cell.state in OUTSTANDING
            and task_for_step(of_year, code, cell) is None
            and (cell.step != "dossier" or cell.due)
        )
        work[code] = list(dict.fromkeys([*titles, *work.get(code, ())]))
    return {code: titles for code, titles in work.items() if titles}
