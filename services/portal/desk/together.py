"""Batches of tasks of one type, whose shared fields are entered once and which are signed after one review."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.desk.filling import fill
from services.portal.desk.trial import try_event

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.portal.desk.filling import Ready
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.typed import FieldFault, Typed
    from thidua.deciding import Refused

_BATCHABLE_EVENTS: Final = frozenset({"award-decided", "officer-recognised", "cycle-opened"})
"""The event types whose input fields all describe a single document that covers the whole batch."""


class Group(NamedTuple):
    """A batch of tasks of the same type and year; ``name`` identifies it in URLs."""

    name: str
    tasks: tuple[Task, ...]


@dataclass(frozen=True, slots=True)
class Together:
    """
    The result of validating a batch: its events in order, or the errors.

    ``faults`` are errors in the shared fields. ``refused`` is the judge's refusal of ``refused_task``, given
    the tasks before it.
    """

    events: tuple[Ready, ...] = ()
    faults: tuple[FieldFault, ...] = ()
    refused: Refused | None = None
    refused_task: Task | None = None


def groups(tasks: Iterable[Task]) -> tuple[Group, ...]:
    """Return the batches that can be formed from the open *tasks*."""
    batches: dict[str, list[Task]] = {}
    for task in tasks:
        if task.event in _BATCHABLE_EVENTS:
            year = task.offer.subject.rpartition("/")[2]
            batches.setdefault(f"{task.event}.{year}", []).append(task)
    return tuple(
        Group(name, tuple(members)) for name, members in batches.items() if len(members) > 1
    )


def acceptable(ledger: Ledger, group: Group, at: datetime) -> frozenset[str]:
    """Return the names of the tasks that the judge would accept if they were submitted in order."""
    accepted = set()
    for task in group.tasks:
        tried = try_event(ledger, task.source, task.offer.subject, task.offer.data, at)
        if tried.refused is None:
            accepted.add(task.name)
            ledger = tried.ledger
    return frozenset(accepted)


def fill_together(
    ledger: Ledger, group: Group, picked: Collection[str], typed: Typed, at: datetime
) -> Together:
    """Validate each selected task with the shared input, dry-running each after the previous ones."""
    events = []
    for task in (candidate for candidate in group.tasks if candidate.name in picked):
        filled = fill(ledger, task, typed, at)
        if filled.faults:
            return Together(faults=filled.faults)
        if filled.event is None or filled.tried is None or filled.refused is not None:
            return Together(refused=filled.refused, refused_task=task)
        events.append(filled.event)
        ledger = filled.tried.ledger
    return Together(tuple(events))
