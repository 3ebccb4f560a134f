"""Who may vote in the running roll call, which the stage tells all phones before they have their own screens."""

from typing import Any

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.tasks import Task, available_tasks
from thidua.contracts.ballots import VoteCast
lazy from services.portal.features.conference.steps.step import Screen


def vote_offer(screen: Screen) -> dict[str, Any] | None:
    """
    Return the name and the title of the task to vote, with the units that have it, or ``None`` if none has.

    The judge is asked for each unit, as it is for that unit's screen. The stage already shows who has yet to vote.
    """
    request = screen.request
    running = [one for one in screen.state.ballots_at(screen.conference) if one.is_in_progress]
    if not running or running[-1].mode != "roll-call":
        return None
    ballot = running[-1]
    tasks: dict[str, Task] = {}
    for unit in sorted(ballot.roll - ballot.votes.keys()):
        offered = available_tasks(
            request.ledger, f"/units/{unit}", request.now, screen.year.cycle, VoteCast.word()
        )
        for task in offered:
            data = task.offer.data
            if task.offer.is_required and isinstance(data, VoteCast) and data.ballot == ballot.name:
                tasks[unit] = task
    if not tasks:
        return None
    # A task's name does not depend on its unit.
    task = next(iter(tasks.values()))
    title = task_title(task, request.display_names(task))
    return {"task": task.name, "title": title, "units": [*tasks]}
