"""Several tasks of one kind done at once: what they have in common is asked once, and all are signed after one review."""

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

_SHARING: Final = frozenset({"award-decided", "officer-recognised", "cycle-opened"})
"""Events whose every asked member is of one document about all of them."""


class Group(NamedTuple):
    """Tasks of one kind and year; ``name`` is their address."""

    name: str
    tasks: tuple[Task, ...]


@dataclass(frozen=True, slots=True)
class Together:
    """
    What came of the tasks that were picked: their events in order, or what to mend.

    ``faults`` are of the fields that all share; ``refused`` is why the judge would not take ``of`` after those before it.
    """

    events: tuple[Ready, ...] = ()
    faults: tuple[FieldFault, ...] = ()
    refused: Refused | None = None
    of: Task | None = None


def groups(tasks: Iterable[Task]) -> tuple[Group, ...]:
    """What can be done together, of all open *tasks*."""
    found: dict[str, list[Task]] = {}
    for one in tasks:
        if one.event in _SHARING:
            year = one.offer.subject.rpartition("/")[2]
            found.setdefault(f"{one.event}.{year}", []).append(one)
    return tuple(Group(name, tuple(some)) for name, some in found.items() if len(some) > 1)


def acceptable(ledger: Ledger, group: Group, at: datetime) -> frozenset[str]:
    """The names of those that the judge takes one after the other, first come first served."""
    taken = set()
    for task in group.tasks:
        tried = try_event(ledger, task.source, task.offer.subject, task.offer.data, at)
        if tried.refused is None:
            taken.add(task.name)
            ledger = tried.ledger
    return frozenset(taken)


def fill_together(
    ledger: Ledger, group: Group, picked: Collection[str], typed: Typed, at: datetime
) -> Together:
    """Fill in every picked task of *group* with what was typed once, each tried after those before it."""
    events = []
    for task in (one for one in group.tasks if one.name in picked):
        filled = fill(ledger, task, typed, at)
        if filled.faults:
            return Together(faults=filled.faults)
        if filled.event is None or filled.tried is None or filled.refused is not None:
            return Together(refused=filled.refused, of=task)
        events.append(filled.event)
        ledger = filled.tried.ledger
    return Together(tuple(events))
