"""Lookup of the earlier submissions to which a task responds, such as a protest, for display beside the task's form."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.desk.submissions import submissions_at_positions
from services.reporting.projections.timeline import find_timeline_entry, timeline
from thidua.contracts import CONTRACTS

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.desk.ledger import LiveLedger
    from services.portal.desk.request_context import DeskRequest
    from services.portal.desk.submissions import Submission
    from services.portal.desk.tasks import Task
    from thidua.contracts import EventData


class AnsweredEventTypes(NamedTuple):
    """The earlier event types to which an event responds, and the fields that must be equal in both events."""

    events: tuple[str, ...]
    keys: tuple[str, ...]


def _answered_types_by_event_type(
    *events: str, to: tuple[str, ...], by: tuple[str, ...]
) -> dict[str, AnsweredEventTypes]:
    return dict.fromkeys(events, AnsweredEventTypes(to, by))


_DOSSIER: Final = ("dossier-submitted", "dossier-returned", "dossier-completed")
QUESTIONS: Final = {
    **_answered_types_by_event_type("protest-resolved", to=("score-protested", "adjustment-protested"), by=("unit", "protest")),
    **_answered_types_by_event_type("adjustment-protested", "bonus-approved", to=("points-adjusted",), by=("unit", "adjustment")),
    **_answered_types_by_event_type("dossier-received", "dossier-returned", "dossier-completed", "dossier-appraised", to=_DOSSIER, by=("unit",)),
    **_answered_types_by_event_type("award-decided", "award-refused", to=("dossier-appraised",), by=("unit",)),
    **_answered_types_by_event_type("award-revoked", "award-downgraded", to=("award-decided",), by=("unit", "award")),
    **_answered_types_by_event_type("commendation-decided", "commendation-refused", to=("commendation-proposed",), by=("unit", "commendation")),
    **_answered_types_by_event_type("commendation-revoked", to=("commendation-decided",), by=("unit", "commendation")),
    **_answered_types_by_event_type("officer-recognised", "recognition-refused", to=("chair-elected", "deputy-elected"), by=("unit",)),
    **_answered_types_by_event_type("count-signed", "count-disputed", to=("count-recorded",), by=("ballot", "count")),
    **_answered_types_by_event_type("example-followed", "example-adopted", to=("example-reported",), by=("example",)),
    **_answered_types_by_event_type("inspection-recorded", to=("inspection-planned",), by=("inspection",)),
    **_answered_types_by_event_type("shortcoming-mended", to=("inspection-recorded",), by=("inspection",)),
    **_answered_types_by_event_type("suspension-lifted", to=("unit-suspended",), by=("unit",)),
    **_answered_types_by_event_type("dispute-answered", to=("record-disputed",), by=("unit", "record")),
}  # fmt: skip
"""What each answering event type refers to."""
_CITING_FIELDS: Final = {
    "paper-attached": "event",
    "record-confirmed": "record",
    "record-disputed": "record",
}
"""The event types that name what they answer by its hash, with the field that holds it."""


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
    if field := _CITING_FIELDS.get(answer.word()):
        cited = find_timeline_entry(read, event=getattr(answer, field))
        yield from submissions_at_positions(
            live, read, formatter, [cited.position] if cited else []
        )
    question = QUESTIONS.get(answer.word())
    if question is None:
        return
    wanted = {key: getattr(answer, key) for key in question.keys}
    types = {name for name in CONTRACTS if name.split(".")[2] in question.events}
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
