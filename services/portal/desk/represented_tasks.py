"""
The tasks that a recorder may do on a unit's behalf, and those that the authority may record from paper.

Such a task has the name of the ordinary task followed by the represented code, as in ``pledge-signed.1a2b3c4d.LCA``.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from typing import TYPE_CHECKING

from services.portal.desk.tasks import available_tasks, cached_task_scope, sort_by_urgency
from thidua.clock import local_day, start_of_local_day
from thidua.contracts import service_of, upcast
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import identifying_fields
from thidua.deciding._recording import is_recordable
from thidua.deciding._recording_state import affected_items, signer_code
from thidua.deciding.duties import subjects_of
from thidua.deciding.registry import active_members, cycle_date_range

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import datetime

    from services.portal.desk.ledger import Ledger
    from services.portal.desk.tasks import Task


def can_record_on_behalf(ledger: Ledger) -> bool:
    """Return whether all three services are on a judge version that accepts records."""
    return all(fold.version() >= RecordingGranted.SINCE for fold in ledger.folds.values())


def tasks_on_behalf_of_unit(
    ledger: Ledger, source: str, cycle: str, unit: str, now: datetime
) -> tuple[Task, ...]:
    """
    Return the tasks of *unit* in a cycle that the signer *source* may record; *unit* may be the authority itself.

    The recorder states the date, so a task is listed if it is available now or was earlier in the year.
    """
    frame = ledger.shared_cycle_state(cycle)
    is_own_decision = source == f"/authorities/{unit}" and unit == frame.authority
    is_granted = (signer_code(source), unit) in frame.recording.grants
    if not (is_own_decision or is_granted) or not can_record_on_behalf(ledger):
        return ()
    actor = source if is_own_decision else f"/units/{unit}"
    found: dict[str, Task] = {}
    for at in (now,) if is_own_decision else _sample_times_in_year(ledger, cycle, unit, now):
        for task in available_tasks(ledger, actor, at, cycle):
            if task.offer.subject == cycle and _accepts_records_on_behalf(ledger, task):
                name = f"{task.name}.{unit}"
                found.setdefault(name, replace(task, name=name, source=source, represented=unit))
    return sort_by_urgency(found.values())


def tasks_for_same_unit(ledger: Ledger, source: str, name: str, now: datetime) -> Iterator[Task]:
    """Yield the signer's tasks on behalf of the unit that a task's *name* ends with."""
    ordinary, _, unit = name.rpartition(".")
    scope = cached_task_scope(ordinary)
    actor = source if unit == signer_code(source) else f"/units/{unit}"
    fold = next(iter(ledger.folds.values()))
    cycles = (scope,) if scope else subjects_of(fold, actor, date.min)
    for cycle in cycles:
        if "/" in cycle:
            yield from tasks_on_behalf_of_unit(ledger, source, cycle, unit, now)


def _sample_times_in_year(
    ledger: Ledger, cycle: str, unit: str, now: datetime
) -> Iterator[datetime]:
    """Yield the unit's last day as a member so far, the present, and its first day, when no deadline had passed."""
    frame = ledger.shared_cycle_state(cycle)
    registry, version = ledger.registry(frame.authority), ledger.folds["units"].version()
    first, last = cycle_date_range(registry, frame)
    own = [
        item for item in registry.memberships if (item.cluster, item.unit) == (frame.cluster, unit)
    ]
    ended = registry.units[unit].ended
    bounds = {first, min(last, local_day(now)), *(item.valid_from for item in own)}
    bounds |= {item.last_day for item in own if item.last_day}
    bounds |= {ended - timedelta(days=1)} if ended else set()
    days = sorted(
        day
        for day in bounds
        if first <= day <= min(last, local_day(now))
        and unit in active_members(registry, frame, day, version)
    )
    if days and days[-1] < local_day(now):
        yield start_of_local_day(days[-1])
    yield now
    if days:
        yield start_of_local_day(days[0])


def _accepts_records_on_behalf(ledger: Ledger, task: Task) -> bool:
    """Return whether a task's type can be recorded, and no unit has submitted its item itself."""
    data = upcast(task.offer.data)
    if not is_recordable(data):
        return False
    if task.offer.asked & identifying_fields(data).keys():
        return True
    state = ledger.folds[service_of(data.TYPE) or ""].cycle(task.offer.subject)
    authors = map(state.frame.recording.authors.get, affected_items(data))
    return all(author is None or author.recorder is not None for author in authors)
