"""Lookup of the earlier submissions to which a task responds, such as a protest, for display beside the task's form."""

from collections.abc import Iterator

from services.portal.core.desk.submissions import Submission, submissions_at_positions
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.timeline import find_timeline_entry
from thidua.contracts import EventData, wire_names
from thidua.contracts.declared import ABOUT
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import LiveLedger


def submissions_that_task_responds_to(
    live: LiveLedger, request: DeskRequest, task: Task
) -> list[Submission]:
    """Return the earlier submissions to which a task responds, and those to which they responded, oldest first."""
    subject = task.offer.subject
    direct = list(_submissions_answered_by(live, request, subject, task.offer.data))
    earlier = (
        submission
        for question in direct
        for submission in _submissions_answered_by(live, request, subject, question.data)
    )
    by_position = {submission.entry.position: submission for submission in (*direct, *earlier)}
    return [by_position[position] for position in sorted(by_position)]


def _submissions_answered_by(
    live: LiveLedger, request: DeskRequest, subject: str, answer: EventData
) -> Iterator[Submission]:
    read, formatter = request.read, request.formatter
    about = ABOUT[answer.TYPE]
    if about.cites:
        cited = find_timeline_entry(read, event=getattr(answer, about.cites))
        yield from submissions_at_positions(
            live, read, formatter, [cited.position] if cited else []
        )
    if not about.answers:
        return
    wanted = {key: getattr(answer, key) for key in about.shared_fields}
    types = set(wire_names(*about.answers))
    unit = {"unit": wanted["unit"]} if "unit" in wanted else {}
    rows = read.values(
        timeline, "position", subject=subject, type=types, outcome="recorded", **unit
    )
    for submission in submissions_at_positions(
        live, read, formatter, (position for (position,) in rows)
    ):
        values = {key: getattr(submission.data, key) for key in wanted}
        if submission.entry.replaced is None and values == wanted:
            yield submission
