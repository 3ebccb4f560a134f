"""Batches of tasks of one type, whose shared fields are entered once and which are signed after one review."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import compress, islice
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.desk.form_validation import validate_form
from services.portal.core.desk.tasks import available_tasks
from services.portal.core.forms.forms import MAX_LISTED_OPTIONS
from services.portal.core.ledger.dry_run import try_in_order
from thidua.clock import local_day
from thidua.contracts._subject import parse_subject
from thidua.contracts.ballots import AwardDecidedV2, OfficerRecognised
from thidua.contracts.units import CycleOpened
from thidua.deciding.duties import YEARS

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable
    from datetime import datetime

    from services.portal.core.desk.tasks import Task
    from services.portal.core.forms.form_parsing import FieldError, FormInput
    from services.portal.core.ledger.ledger import Ledger
    from services.portal.core.signing.batch_plan import EventBatchPlan
    from thidua.deciding import Refused

_BATCHABLE_EVENTS: Final = frozenset(
    {AwardDecidedV2.word(), OfficerRecognised.word(), CycleOpened.word()}
)
"""The event types whose input fields all describe a single document that covers the whole batch."""


class Batch(NamedTuple):
    """A batch of tasks of the same type and year; ``name`` identifies it in URLs."""

    name: str
    tasks: tuple[Task, ...]


@dataclass(frozen=True, slots=True)
class BatchResult:
    """
    The errors in a batch of tasks, if there are any.

    ``faults`` are errors in the fields that all tasks share. ``refused`` is the reason why the event of
    ``refused_task`` would be refused after the tasks before it.
    """

    faults: tuple[FieldError, ...] = ()
    refused: Refused | None = None
    refused_task: Task | None = None


def find_batches(tasks: Iterable[Task]) -> tuple[Batch, ...]:
    """Group the user's pending *tasks* into batches that can be filled in and signed together."""
    batches: dict[str, list[Task]] = {}
    for task in tasks:
        if task.event_name in _BATCHABLE_EVENTS:
            year = parse_subject(task.offer.subject).year
            batches.setdefault(f"{task.event_name}.{year}", []).append(task)
    found = (Batch(name, _with_same_fields(members)) for name, members in batches.items())
    return tuple(batch for batch in found if len(batch.tasks) > 1)


def _with_same_fields(tasks: list[Task]) -> tuple[Task, ...]:
    """Return the tasks that one form can fill in. An award without a council's vote, for example, also asks for a file."""
    fewest = min((task.offer.asked for task in tasks), key=len)
    return tuple(task for task in tasks if task.offer.asked == fewest)


def find_batch(
    ledger: Ledger, source: str, at: datetime, name: str, limit: int | None = None
) -> Batch | None:
    """Return the named batch of tasks that the publisher *source* can submit, or ``None``; it has at most *limit* tasks."""
    event, _, year = name.partition(".")
    authority = source.removeprefix("/authorities/")
    if event not in _BATCHABLE_EVENTS or not -YEARS <= int(year) - local_day(at).year <= YEARS:
        return None
    cycles = (f"{authority}/{cluster}/{year}" for cluster in ledger.registry(authority).clusters)
    tasks = (
        task
        for cycle in cycles
        for task in available_tasks(ledger, source, at, cycle, event)
        if task.event_name == event
    )
    return next(iter(find_batches(islice(tasks, limit))), None)


def are_tasks_selected_by_default(ledger: Ledger, authority: str, name: str) -> bool:
    """Return whether a batch covers so many clusters that its form asks which ones to leave out, not which to include."""
    has_many_clusters = len(ledger.registry(authority).clusters) > MAX_LISTED_OPTIONS
    # An award decision names each unit, so the user must compare it with the full list.
    return has_many_clusters and not name.startswith(AwardDecidedV2.word())


def tasks_outside_clusters(
    ledger: Ledger, group: Batch, excluded: Collection[str], at: datetime
) -> frozenset[str]:
    """Return the names of the tasks in a batch that would be accepted, leaving out those of the *excluded* clusters."""
    kept = tuple(
        task for task in group.tasks if parse_subject(task.offer.subject).cluster not in excluded
    )
    return tasks_that_would_be_accepted(ledger, group._replace(tasks=kept), at)


def tasks_that_would_be_accepted(ledger: Ledger, group: Batch, at: datetime) -> frozenset[str]:
    """
    Return the names of the tasks in a batch whose events would be accepted if submitted in the batch's order.

    Each task is known to be valid on its own, so it can conflict only with an earlier task for the same
    cluster and year.
    """
    by_cycle: dict[str, list[Task]] = {}
    for task in group.tasks:
        by_cycle.setdefault(task.offer.subject, []).append(task)
    accepted = set()
    for cycle, tasks in by_cycle.items():
        events = [task.offer.data for task in tasks]
        results = try_in_order(ledger, tasks[0].source, cycle, events, at) if tasks[1:] else [True]
        accepted |= {task.name for task in compress(tasks, results)}
    return frozenset(accepted)


def add_tasks(
    plan: EventBatchPlan, group: Batch, picked: Collection[str], typed: FormInput
) -> BatchResult:
    """Validate the selected tasks with the form input that they share, and add their events to the batch *plan*."""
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
