"""Composition of mails about deadlines: the automatic daily digest, and the reminder that a user sends by hand."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from typing import Final, Literal

from sqlalchemy.exc import SQLAlchemyError

from services.notifications.address_book import find_addresses
from services.notifications.cluster_roles import (
    opening_day,
    running_cycles,
    subject_name,
)
from services.notifications.letters import (
    Item,
    Letter,
    describe_deadline,
    digest_letter,
    reminder_letter,
)
from services.notifications.outbox import MailKind, enqueue, was_sent
from services.notifications.rules import linked_task, task_link
from services.notifications.store import Store, set_variable
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.progress import REMINDER_PERIOD, PendingStep
from services.reporting.read_models.registry.members import read_registry
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.score_queries import list_cross_check_teams
from services.reporting.read_models.year.audiences import list_active_members
from services.reporting.read_models.year.board import read_progress_board
from thidua.clock import LOCAL, local_day
from thidua.deciding.registry import Frame, heirs, members_since
from thidua.words.codes import WORDS
lazy from services.reporting.engine.snapshot import ReadSnapshot

DIGEST_HOUR: Final = 7
"""The local hour from which a day's digest is sent."""
OVERDUE_PERIOD: Final = timedelta(days=14)
"""A missed deadline is left out of the digest after this long."""
_DIGEST_DAY: Final = "digest_day"


def is_digest_due(store: Store, log_time: datetime) -> bool:
    """Return whether the daily deadline mails should be composed now: it is late enough in the day, and they have not been yet."""
    is_daytime = log_time.astimezone(LOCAL).hour >= DIGEST_HOUR
    return is_daytime and store.variable(_DIGEST_DAY) != local_day(log_time).isoformat()


def belongs_in_digest(step: PendingStep, today: date, opened: date) -> bool:
    """
    Return whether a step belongs in the daily deadline mail, because its deadline is near or was recently missed.

    A deadline that passed before the day on which the year was *opened* in the log is ignored.
    """
    if step.until is None or not step.due:
        return False
    # A step such as registration is due from the start of the year, months before its deadline.
    earliest = max(today - OVERDUE_PERIOD, opened)
    return earliest <= date.fromisoformat(step.until) <= today + REMINDER_PERIOD


def write_digests(
    store: Store, read: ReadSnapshot, log_time: datetime, now: datetime
) -> dict[str, Exception]:
    """
    Queue one mail for each unit with a deadline to be reminded of, covering all of its clusters and years.

    Return the error of each cycle that had to be left out. The day's mails then stay due, and a later run
    writes those of the units that have none yet.
    """
    today = local_day(log_time)
    due: dict[str, list[tuple[Item, bool]]] = defaultdict(list)
    errors: dict[str, Exception] = {}
    for cycle in running_cycles(read):
        try:
            lines = list(_digest_lines(read, cycle.cycle, log_time))
        except SQLAlchemyError:
            raise
        except Exception as error:  # noqa: BLE001 - returned once the other cycles have had their turn
            errors[cycle.cycle] = error
            continue
        for unit, item, is_overdue in lines:
            due[unit].append((item, is_overdue))
    with store.writing() as connection:
        for unit, steps in due.items():
            items, overdue = [item for item, _ in steps], sum(is_late for _, is_late in steps)
            letter = digest_letter(
                unit, get_name_lookup(read).full_name(unit), today, items, overdue
            )
            enqueue(connection, "digest", today.isoformat(), letter, now)
        if not errors:
            set_variable(connection, _DIGEST_DAY, today.isoformat())
    return errors


def _digest_lines(
    read: ReadSnapshot, cycle: str, log_time: datetime
) -> Iterator[tuple[str, Item, bool]]:
    """Yield each unit that a cycle's deadline concerns, with the mail's line and whether the step is overdue."""
    today = local_day(log_time)
    opened = opening_day(read, cycle) or today
    for step in read_progress_board(read, cycle, log_time).next:
        if belongs_in_digest(step, today, opened):
            item = _deadline_mail_line(read, cycle, step, today)
            for unit in set(_responsible_units(read, cycle, step, log_time)):
                yield unit, item, step.overdue


def write_reminder(
    store: Store,
    read: ReadSnapshot,
    *,
    cycle: str,
    unit: str,
    sender: str,
    log_time: datetime,
    now: datetime,
) -> Literal["queued", "already-sent", "no-address", "nothing-due"]:
    """
    Queue a mail that reminds a unit of its due steps in a cycle, at most once a day, and return the outcome.

    That is ``queued`` until the mail server has taken the day's mail.
    """
    items = _reminder_lines(read, cycle, unit, log_time)
    if not items:
        return "nothing-due"
    name = get_name_lookup(read).full_name
    letter = reminder_letter(unit, name(unit), name(sender), subject_name(read, cycle), items)
    with store.writing() as connection:
        key = f"{cycle} {local_day(log_time)}"
        is_new = enqueue(connection, "reminder", key, letter, now)
        if not find_addresses(connection, owner=unit, is_subscribed=True, error=None):
            return "no-address"
        is_sent = not is_new and was_sent(connection, "reminder", key, unit)
    return "already-sent" if is_sent else "queued"


def _reminder_lines(read: ReadSnapshot, cycle: str, unit: str, log_time: datetime) -> list[Item]:
    steps = read_progress_board(read, cycle, log_time).due_steps_of(unit)
    return [_deadline_mail_line(read, cycle, step, local_day(log_time)) for step in steps]


def still_owed(
    read: ReadSnapshot, kind: MailKind, letter: Letter, log_time: datetime
) -> Letter | None:
    """Return a queued reminder or digest with only the steps that are still owed, or ``None`` if none is."""
    unit, links = letter.recipient, {item.link for item in letter.items}
    named = {linked_task(link)[0] for link in links}
    cycles = [one.cycle for one in running_cycles(read) if one.cycle in named]
    if kind == "reminder":
        lines = (item for cycle in cycles for item in _reminder_lines(read, cycle, unit, log_time))
        owed = tuple(item for item in lines if item.link in links)
        return letter.model_copy(update={"items": owed}) if owed else None
    steps = [
        (item, is_overdue)
        for cycle in cycles
        for owner, item, is_overdue in _digest_lines(read, cycle, log_time)
        if owner == unit and item.link in links
    ]
    if not steps:
        return None
    items, overdue = [item for item, _ in steps], sum(is_late for _, is_late in steps)
    return digest_letter(unit, letter.recipient_name, local_day(log_time), items, overdue)


def _responsible_units(
    read: ReadSnapshot, cycle: str, step: PendingStep, log_time: datetime
) -> Iterator[str]:
    today = local_day(log_time)
    registry = read_registry(read, cycle)
    members = list_active_members(read, cycle, today)
    if step.step == "cross-check":
        # A team may also have units that never belonged to the cluster.
        former = set(members_since(registry, Frame(cycle), date.min)).difference(members)
        for team in list_cross_check_teams(read, cycle):
            if set(team["checks"]) & set(step.units):
                yield from set(team["members"]) - former
    elif step.step == "dossier":
        # A proposed unit sends its dossier even after leaving, and its successor does after a merger.
        yield from (heir for unit in step.units for heir in heirs(registry, unit, today))
    elif step.units:
        yield from set(step.units).intersection(members)
    else:
        yield from acting_officers(read, cycle, today).units


def _deadline_mail_line(read: ReadSnapshot, cycle: str, step: PendingStep, today: date) -> Item:
    terms = read_cluster_terminology(read, cycle)
    label = terms.say(WORDS["step"][step.step].vi)
    if step.period:
        label = f"Báo cáo {terms.period(step.period)}"
    elif step.returned:
        label = "Bổ sung hồ sơ bị trả lại"
    elif step.step == "self-score" and find_rulebook(read, cycle) is None:
        label += ", sau khi có bảng điểm"
    return Item(
        heading=subject_name(read, cycle),
        text=describe_deadline(label, step, today),
        link=task_link(cycle, step.step),
    )
