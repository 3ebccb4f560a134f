"""Batches of tasks of one type, whose shared fields are entered once and which are signed after one review."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import datetime
from itertools import compress
from typing import Final, NamedTuple

from services.portal.core.desk.form_validation import UnsignedEvent, validate_form
from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.ledger.dry_run import try_in_order
from thidua.clock import local_day
from thidua.contracts.ballots import AwardDecidedV2, OfficerRecognised
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import CycleOpened
from thidua.deciding.duties import YEARS
from thidua.deciding.registry import cycle_date_range, members_since
lazy from services.portal.core.forms.form_parsing import FieldError, FormInput
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.batch_plan import EventBatchPlan
lazy from thidua.deciding import Refused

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
    """Group the user's pending *tasks* into batches. If they are all of one cluster, the batch's name limits it to that."""
    batches: dict[str, list[Task]] = {}
    for task in tasks:
        if task.event_name in _BATCHABLE_EVENTS:
            year = parse_subject(task.offer.subject).year
            batches.setdefault(f"{task.event_name}.{year}", []).append(task)
    found = (
        Batch(_with_scope(name, members), _with_same_fields(members))
        for name, members in batches.items()
    )
    return tuple(batch for batch in found if len(batch.tasks) > 1)


def _with_scope(name: str, tasks: list[Task]) -> str:
    first, *others = {parse_subject(task.offer.subject).cluster for task in tasks}
    return name if others else f"{name}.{first}"


def _with_same_fields(tasks: list[Task]) -> tuple[Task, ...]:
    """Return the tasks that one form can fill in. An award without a council's vote, for example, also asks for a file."""
    fewest = min((task.offer.asked for task in tasks), key=len)
    return tuple(task for task in tasks if task.offer.asked == fewest)


def find_batch(ledger: Ledger, source: str, at: datetime, name: str) -> Batch | None:
    """Return the batch named ``event.year`` or ``event.year.cluster`` that the publisher *source* can submit, or ``None``."""
    event, year, *scope = name.split(".")
    authority = source.removeprefix("/authorities/")
    if event not in _BATCHABLE_EVENTS or not -YEARS <= int(year) - local_day(at).year <= YEARS:
        return None
    tasks = (
        task
        for cluster in ledger.clusters(authority)
        if not scope or cluster in scope
        for task in available_tasks(ledger, source, at, f"{authority}/{cluster}/{year}", event)
        if task.event_name == event
    )
    return next((batch._replace(name=name) for batch in find_batches(tasks)), None)


def is_owed(ledger: Ledger, task: Task) -> bool:
    """Return whether a task of a batch is awaited, and not merely allowed."""
    if not isinstance(task.offer.data, CycleOpened):
        return task.offer.is_required
    frame = ledger.frame(task.offer.subject)
    registry = ledger.registry(frame.authority)
    if not members_since(registry, frame, cycle_date_range(registry, frame)[0]):
        return False
    # The judge requires only the current year, but the desk also asks to prepare the next.
    return task.offer.is_required or bool(ledger.frame(frame.before).opened)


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
        refused = filled.refusal or add_form_event(plan, filled.event)
        if refused is not None:
            return BatchResult(refused=refused, refused_task=task)
    return BatchResult()


def add_form_event(plan: EventBatchPlan, event: UnsignedEvent) -> Refused | None:
    """Add a form's event to *plan*, or return why it would be refused."""
    # The task is open, so an identical event in the log belongs to an earlier occasion.
    occasion = str(plan.ledger.position)
    return plan.add(
        event.subject, event.parse_data(), attributes=event.attributes(), occasion=occasion
    )
