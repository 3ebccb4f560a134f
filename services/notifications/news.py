"""
Composition of mails about events.

Notices of events are held back until their cycle has had no new ones for a while, and each recipient then
gets one mail about all of them. An import or a conference therefore causes one mail, not dozens.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime, timedelta
from typing import Any, Final

from sqlalchemy import Connection, delete, func, or_, select
from sqlalchemy.dialects.sqlite import insert

from services.notifications.cluster_roles import opening_day, subject_name
from services.notifications.earlier_results import find_earlier_result
from services.notifications.letters import HEADINGS, Item, news_letter
from services.notifications.open_requests import can_be_met
from services.notifications.outbox import enqueue
from services.notifications.rules import (
    EARLIER_RECIPIENTS,
    HEIRS_OF,
    MEMBERS,
    NEWS_PERIOD,
    OFFICERS,
    code_of,
    linked_action,
)
from services.notifications.sentences import describe_event, with_own_figures
from services.notifications.store import Store, mailed_events, notices
from services.notifications.vacancies import take_new_requests
from services.reporting.read_models.log.timeline import TimelineEntry, timeline_entries_at_positions
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.registry.members import read_registry, read_year_dates
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.year.audiences import list_audience
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import local_day, parse_instant, to_ms
from thidua.deciding.registry import heirs
lazy from services.reporting.engine.snapshot import ReadSnapshot

QUIET_SECONDS: Final = 120
MAX_WAIT_FACTOR: Final = 10
"""In a cycle that is never quiet, a notice waits for this many quiet periods at most."""
_ALWAYS_SENT: Final = frozenset({"key", "recorded"})
"""The kinds that report what was done in the recipient's name, even if it has been undone since."""


def ready_subjects(store: Store, now: datetime, quiet: timedelta) -> list[str]:
    """
    Return the cycles and registries whose queued notices of events have been held back long enough to be mailed.

    A notice about a new signing key is never held back.
    """
    query = (
        select(notices.c.subject)
        .group_by(notices.c.subject)
        .having(
            or_(
                func.max(notices.c.queued_at) <= to_ms(now - quiet),
                func.min(notices.c.queued_at) <= to_ms(now - MAX_WAIT_FACTOR * quiet),
                func.max(notices.c.kind == "key"),
            )
        )
    )
    return [subject for (subject,) in store.rows(query)]


def write_news(
    store: Store, read: ReadSnapshot, subject: str, now: datetime, today: date | None = None
) -> None:
    """
    Turn the queued notices of one cycle or registry into one mail per recipient.

    Notices of events that the read models do not contain yet stay in the queue. If a running cycle's *today* is
    given and no notice stays, the mails also ask for its vacated seats to be filled.
    """
    own = notices.c.subject == subject
    projected = (own, notices.c.position <= read.position)
    with store.writing() as connection:
        queued = connection.execute(select(notices).where(*projected).order_by(notices.c.id)).all()
        connection.execute(delete(notices).where(*projected))
        lines = _mail_lines_by_recipient(connection, read, queued)
        if today and connection.scalar(select(notices.c.id).where(own).limit(1)) is None:
            for owner, key, item in take_new_requests(connection, read, subject, today):
                lines.setdefault(owner, {})[f"{subject} {key} {read.position}"] = item
        for owner, items in lines.items():
            about = subject_name(read, subject)
            letter = news_letter(
                owner, get_name_lookup(read).full_name(owner), about, list(items.values())
            )
            positions = [item.position for item in items.values() if item.position]
            if enqueue(connection, "news", " ".join(items), letter, now) and positions:
                mailed = [{"position": position, "owner": owner} for position in positions]
                connection.execute(insert(mailed_events).on_conflict_do_nothing(), mailed)


def waiting_subjects(store: Store) -> set[str]:
    """Return the cycles and registries that have queued notices."""
    return {subject for (subject,) in store.rows(select(notices.c.subject).distinct())}


def _mail_lines_by_recipient(
    connection: Connection, read: ReadSnapshot, queued: Sequence[Any]
) -> dict[str, dict[str, Item]]:
    """Return the lines to put in each recipient's mail, keyed by the hash of the event that they describe."""
    entries = timeline_entries_at_positions(read, {notice.position for notice in queued})
    items: dict[str, dict[str, Item]] = defaultdict(dict)
    for notice in queued:
        entry = entries.get(notice.position)
        if entry is None or not _is_recent_enough_to_mail(read, notice, entry):
            continue
        action = linked_action(notice.link)
        item = Item(
            heading=HEADINGS[notice.kind],
            text=describe_event(read, entry),
            link=notice.link,
            position=entry.position,
            action=action and read_cluster_terminology(read, notice.subject).say(action),
        )
        corrected: Sequence[str] = ()
        if notice.kind == "result":
            corrected = _recipients_of(connection, find_earlier_result(read, entry))
        for owner in _recipients(connection, read, notice, entry):
            own = item.model_copy(update={"text": with_own_figures(read, entry, item.text, owner)})
            if owner in corrected:
                text = f"{own.text.removesuffix('.')}. Nội dung này thay cho thư báo trước"
                own = own.model_copy(update={"heading": HEADINGS["changed"], "text": text})
            items[owner].setdefault(entry.hash, own)
    return items


def _recipients(
    connection: Connection, read: ReadSnapshot, notice: Any, entry: TimelineEntry
) -> Iterator[str]:
    for group in notice.audience:
        for owner in _resolve_audience_to_recipients(
            connection, read, group, notice.subject, entry
        ):
            is_own_event = notice.kind != "key" and owner == code_of(entry.source)
            if not is_own_event and can_be_met(read, notice.link, entry, owner):
                yield owner


def _recipients_of(connection: Connection, position: int | None) -> Sequence[str]:
    """Return those who were mailed about the entry at a position."""
    query = select(mailed_events.c.owner).where(mailed_events.c.position == (position or 0))
    return connection.scalars(query).all()


def _is_recent_enough_to_mail(read: ReadSnapshot, notice: Any, entry: TimelineEntry) -> bool:
    if entry.replaced is not None and notice.kind not in _ALWAYS_SENT:
        return False
    cycle = find_cycle(read, notice.subject)
    if cycle is None or notice.kind == "changed":
        return True
    _, last_day = read_year_dates(read, cycle.cycle)
    today = local_day(parse_instant(entry.rx))
    opened = opening_day(read, cycle.cycle) or today
    # A year that is opened after its end is being entered from paper, whoever signs the events.
    is_being_imported = opened > last_day and today - opened <= NEWS_PERIOD
    return not (is_being_imported or (notice.is_history and today > last_day))


def _resolve_audience_to_recipients(
    connection: Connection, read: ReadSnapshot, group: str, cycle: str, entry: TimelineEntry
) -> Sequence[str]:
    day = local_day(parse_instant(entry.rx))
    if group == MEMBERS:
        return list_audience(read, cycle, entry.type.split(".")[2], day)
    if group == OFFICERS:
        return acting_officers(read, cycle, day).units
    if group == EARLIER_RECIPIENTS:
        return _recipients_of(connection, find_earlier_result(read, entry))
    if group.startswith(HEIRS_OF):
        return [*heirs(read_registry(read, cycle), group.removeprefix(HEIRS_OF), day)]
    return [group]
