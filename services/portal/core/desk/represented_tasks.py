"""
The tasks that a user may do on another unit's behalf, and the authority's tasks that enter its own paper decisions.

Such a task has the name of the ordinary task followed by the code of the unit acted for, as in
``pledge-signed.1a2b3c4d.LCA``.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime, timedelta

from services.portal.core.desk.tasks import (
    Task,
    available_tasks,
    cached_task_scope,
    sort_by_urgency,
)
from thidua.clock import local_day, start_of_local_day
from thidua.contracts import service_of, upcast
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import identifying_fields
from thidua.contracts.subject import parse_subject
from thidua.deciding.duties import subjects_of
from thidua.deciding.recording_state import affected_submission_keys, signer_code
from thidua.deciding.registry import active_members, cycle_date_range
from thidua_server.rules.recording import is_recordable
lazy from services.portal.core.ledger.ledger import Ledger


def can_record_on_behalf(ledger: Ledger) -> bool:
    """Return whether all three services use a version of the decision rules that accepts events entered on a unit's behalf."""
    return all(fold.version() >= RecordingGranted.SINCE for fold in ledger.folds.values())


def tasks_on_behalf_of_unit(
    ledger: Ledger, source: str, cycle: str, unit: str, now: datetime
) -> tuple[Task, ...]:
    """
    Return the tasks in a cycle that the user *source* may do on behalf of *unit*, which may be the authority itself.

    Such an event can be backdated to its paper document, so a task is listed if it is available now or was
    earlier in the year.
    """
    frame = ledger.frame(cycle)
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
    """Yield the tasks that the user may do on behalf of one unit. The unit's code is the last part of the task name *name*."""
    ordinary, _, unit = name.rpartition(".")
    scope = cached_task_scope(ordinary)
    actor = source if unit == signer_code(source) else f"/units/{unit}"
    fold = next(iter(ledger.folds.values()))
    cycles = (scope,) if scope else subjects_of(fold, actor, date.min)
    for cycle in cycles:
        if parse_subject(cycle).is_cycle:
            yield from tasks_on_behalf_of_unit(ledger, source, cycle, unit, now)


def _sample_times_in_year(
    ledger: Ledger, cycle: str, unit: str, now: datetime
) -> Iterator[datetime]:
    """
    Yield the times at which to look for a unit's available tasks, so that tasks of earlier in the year are found too.

    They are the unit's latest day as a member, the present, and its first day as a member, when no deadline
    had passed yet.
    """
    frame = ledger.frame(cycle)
    registry, version = ledger.registry(frame.authority), ledger.units.version()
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
    """
    Return whether a task can be done on a unit's behalf.

    Its event type must allow that, and no unit may have submitted the same data itself.
    """
    data = upcast(task.offer.data)
    if not is_recordable(data):
        return False
    if task.offer.asked & identifying_fields(data).keys():
        return True
    state = ledger.folds[service_of(data.TYPE) or ""].cycle(task.offer.subject)
    authors = map(state.frame.recording.authors.get, affected_submission_keys(data))
    return all(author is None or author.recorder is not None for author in authors)
