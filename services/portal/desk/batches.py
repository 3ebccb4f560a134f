"""Batches of tasks of one type, whose shared fields are entered once and which are signed after one review."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.desk.dry_run import try_event
from services.portal.desk.form_validation import validate_form
from services.portal.desk.tasks import tasks_of_type
from thidua.clock import local_day
from thidua.contracts.ballots import AwardDecided, OfficerRecognised
from thidua.contracts.units import CycleOpened
from thidua.deciding.duties import subjects_of

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable
    from datetime import datetime

    from services.portal.desk.batch_plan import BatchPlan
    from services.portal.desk.form_parsing import FieldError, FormInput
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.tasks import Task
    from thidua.contracts import EventData
    from thidua.deciding import Refused

_BATCHABLE_EVENTS: Final[dict[str, type[EventData]]] = {
    "award-decided": AwardDecided,
    "officer-recognised": OfficerRecognised,
    "cycle-opened": CycleOpened,
}
"""The event types whose input fields all describe a single document that covers the whole batch."""


class Batch(NamedTuple):
    """A batch of tasks of the same type and year; ``name`` identifies it in URLs."""

    name: str
    tasks: tuple[Task, ...]


@dataclass(frozen=True, slots=True)
class BatchResult:
    """
    The errors in a batch, if there are any.

    ``faults`` are errors in the shared fields. ``refused`` is the judge's refusal of ``refused_task``, given
    the tasks before it.
    """

    faults: tuple[FieldError, ...] = ()
    refused: Refused | None = None
    refused_task: Task | None = None


def find_batches(tasks: Iterable[Task]) -> tuple[Batch, ...]:
    """Return the batches that can be formed from the open *tasks*."""
    batches: dict[str, list[Task]] = {}
    for task in tasks:
        if task.event_name in _BATCHABLE_EVENTS:
            year = task.offer.subject.rpartition("/")[2]
            batches.setdefault(f"{task.event_name}.{year}", []).append(task)
    return tuple(
        Batch(name, tuple(members)) for name, members in batches.items() if len(members) > 1
    )


def find_batch(ledger: Ledger, source: str, at: datetime, name: str) -> Batch | None:
    """Return the batch with this name that *source* can submit, or ``None`` if there is none."""
    word, _, year = name.partition(".")
    event = _BATCHABLE_EVENTS.get(word)
    if event is None:
        return None
    subjects = subjects_of(next(iter(ledger.folds.values())), source, local_day(at))
    # A cycle that is not open yet has no events, so its registry lists the task that opens it.
    scopes = [
        subject
        for subject in subjects
        if ("/" not in subject if event is CycleOpened else subject.endswith(f"/{year}"))
    ]
    batches = find_batches(tasks_of_type(ledger, source, at, event, scopes))
    return next((batch for batch in batches if batch.name == name), None)


def tasks_that_would_be_accepted(ledger: Ledger, group: Batch, at: datetime) -> frozenset[str]:
    """Return the names of the tasks in a batch whose events would be accepted if submitted in the batch's order."""
    if isinstance(group.tasks[0].offer.data, CycleOpened):
        # Each task was judged on its own, and opening one cluster's year does not affect another's.
        return frozenset(task.name for task in group.tasks)
    accepted = set()
    for task in group.tasks:
        tried = try_event(ledger, task.source, task.offer.subject, task.offer.data, at)
        if tried.refused is None:
            accepted.add(task.name)
            ledger = tried.ledger
    return frozenset(accepted)


def add_tasks(
    plan: BatchPlan, group: Batch, picked: Collection[str], typed: FormInput
) -> BatchResult:
    """Validate the selected tasks with the input that they share, and add their events to *plan*."""
    for task in (candidate for candidate in group.tasks if candidate.name in picked):
        filled = validate_form(plan.ledger, task, typed, plan.at)
        if filled.event is None:
            return BatchResult(faults=filled.faults)
        # The task is open, so an identical event in the log belongs to an earlier occasion.
        occasion = str(plan.ledger.position)
        refused = filled.refusal or plan.add(
            filled.event.subject, filled.event.parse_data(), occasion=occasion
        )
        if refused is not None:
            return BatchResult(refused=refused, refused_task=task)
    return BatchResult()
