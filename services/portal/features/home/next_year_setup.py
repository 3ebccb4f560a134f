"""The checklist that an authority follows to set up the next year."""

from collections.abc import Collection
from datetime import datetime
from typing import Final, NamedTuple

from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.field_names import event_field
from services.portal.core.signing.batches import find_batches
from thidua.clock import local_day
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.subject import parse_subject
from thidua.words.codes import Word
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.contracts import EventData

_STEPS: Final[dict[type[EventData], Word]] = {
    u.CalendarPublishedV2: Word("Ngày nghỉ lễ, ngày làm bù", "Holidays and worked weekend days"),
    u.RegulationIssuedV4: Word("Quy định thi đua", "Regulation"),
    u.CycleOpened: Word("Mở năm thi đua của cụm", "The year of each cluster"),
    p.MovementApproved: Word("Phong trào thi đua", "Movement"),
}


class SetupStep(NamedTuple):
    """A setup step for the next year; ``address`` is its form's URL, or ``None`` if it is not available yet."""

    label: Word
    done: bool
    address: str | None


class NextYearChecklist(NamedTuple):
    """The next year and the steps needed to set it up."""

    year: int
    steps: tuple[SetupStep, ...]


def next_year_checklist(
    ledger: Ledger, authority: str, registry_tasks: Collection[Task], now: datetime
) -> NextYearChecklist | None:
    """
    Return the authority's checklist for setting up next year.

    Return ``None`` if every step is done, or if it is too early because this year's reports are not due yet.
    """
    today = local_day(now)
    registry, year = ledger.registry(authority), today.year + 1
    this_year = registry.regulations.get(today.year)
    due = None if this_year is None else this_year.deadlines.yearly_report
    if this_year is None or (due is not None and today < due.date):
        return None
    cycles = [f"{authority}/{cluster}/{year}" for cluster in ledger.clusters(authority)]
    unopened = [cycle for cycle in cycles if not ledger.frame(cycle).opened]
    done = (
        year in registry.calendars,
        year in registry.regulations,
        not unopened,
        year in registry.movements,
    )
    if all(done):
        return None
    # Two cycles are enough to tell a single form from the batch for all clusters.
    source = f"/authorities/{authority}"
    open_tasks = [
        *registry_tasks,
        *(task for cycle in unopened[:2] for task in available_tasks(ledger, source, now, cycle)),
    ]
    steps = (
        SetupStep(label, is_done, None if is_done else _form_url(open_tasks, event.word(), year))
        for (event, label), is_done in zip(_STEPS.items(), done, strict=True)
    )
    return NextYearChecklist(year, tuple(steps))


def _form_url(open_tasks: Collection[Task], event: str, year: int) -> str | None:
    """Return the URL of the form for an event type and year, preferring the batch form for all clusters."""
    of_year = [
        task
        for task in open_tasks
        if task.event_name == event
        and year in {event_field(task.offer.data, "year"), _year_from_subject(task.offer.subject)}
    ]
    group = next(iter(find_batches(of_year)), None)
    if group is not None:
        return f"cung-luc/{group.name}"
    return next((task.name for task in of_year), None)


def _year_from_subject(subject: str) -> int | None:
    return parse_subject(subject).year if parse_subject(subject).is_cycle else None
