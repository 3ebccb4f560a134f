"""A desk's one list of tasks, over all the years that the desk shows."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from services.portal.core.desk.elections import awaits_election
from services.portal.core.desk.tasks import Task, sort_by_urgency
from services.reporting.read_models.conference.standing import is_meeting_awaited
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
lazy from services.portal.features.home.cycle_view import CycleView


class ToDo(NamedTuple):
    """A line of the list. One that *is_in_hall* leads to the conference's screen instead of the task's own page."""

    task: Task
    title: str
    is_in_hall: bool = False


def to_do_list(views: Sequence[CycleView]) -> list[ToDo]:
    """Return what the user has to do now, the most urgent first."""
    lines: dict[str, ToDo] = {}
    for view in views:
        for line in _lines(view):
            lines.setdefault(line.task.name, line)
    return [lines[task.name] for task in sort_by_urgency(line.task for line in lines.values())]


def _lines(view: CycleView) -> Iterator[ToDo]:
    for task in view.required_tasks:
        title = view.task_title(task)
        if isinstance(task.offer.data, b.ConferenceConvened):
            title += _election(view)
        yield ToDo(task, title)
    if not view.hall_tasks:
        return
    task = view.hall_tasks[0]
    title = view.request.formatter.t("Điều hành hội nghị", "Preside over the conference")
    if isinstance(task.offer.data, b.ConferenceOpened):
        title = view.task_title(task)
    yield ToDo(task, title + _election(view), is_in_hall=True)


def _election(view: CycleView) -> str:
    """Return the end of the conference's title if the next year is open and waits for its chair."""
    year = view.cycle_row.year + 1
    following = next_year(view.cycle, year)
    if not awaits_election(view.request, following) or is_meeting_awaited(
        view.request.read, view.cycle, "by-election"
    ):
        return ""
    words = view.request.formatter.for_cycle(following)
    electing = words.t("và bầu Cụm trưởng năm", "and elect the chair for")
    return f" {electing} {words.year(year)}"
