"""
Handling of incoming events: each one is turned into notices, the stored items from which mails are later composed.

The log position is saved in the same transaction as the notices, so an event takes effect once however often
it is delivered.
"""

from collections.abc import Callable
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any, Final

import structlog
from sqlalchemy import Connection, delete, insert, select

from services.archive.event_source import START, EventSource, position_of
from services.notifications.cluster_roles import running_cycles
from services.notifications.outbox import withhold_text
from services.notifications.rules import (
    Notice,
    is_backdated,
    matter_concluded_by,
    notices_for,
    regulation_notice,
    seat_notices,
)
from services.notifications.store import (
    Store,
    get_variable,
    historical_events,
    mailed_events,
    notices,
    set_variable,
)
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.log.entries import timeline
from thidua.client.feed import FeedEvent, GapFiller, HistoryLostError
from thidua.clock import to_ms
from thidua.contracts import wire_names
from thidua.contracts.units import LogRestored, RegulationIssuedV4, TextWithheld

log = structlog.get_logger(__name__)

CURSOR: Final = "cursor"
_LATEST_ARRIVAL: Final = "latest_arrival"
_OLD_UNTIL: Final = "old_until"
"""The arrival time up to which events are old, even if the cursor has to go back."""


def position_after_loss(source: EventSource) -> str:
    """
    Return the log position from which to resume after the log has lost the entry that a reader had reached.

    This is the position just before the log's latest restore from a backup, or the end of the log if there
    was no restore.
    """
    with read_snapshot(source.engine) as read:
        types = set(wire_names(LogRestored))
        restores = read.values(timeline, "position", type=types, outcome="recorded")
    sealed = source.archive.position
    return str(min(max(restores)[0] - 1, sealed) if restores else sealed)


@dataclass(frozen=True, slots=True)
class Intake:
    """The handler that stores what incoming events require mail about. If *writes_mail* is false, it only tracks its position."""

    store: Store
    source: EventSource
    now: Callable[[], datetime]
    writes_mail: bool = True

    @property
    def cursor(self) -> str:
        """The cursor of the last event that was handled."""
        return str(self.store.variable(CURSOR) or START)

    def begin(self, after: int, old_until: datetime | None = None) -> None:
        """
        Set the starting point if the service has never run before.

        Events up to the log position *after*, and events that arrived up to the time *old_until*, cause no
        mail.
        """
        with self.store.writing() as connection:
            if get_variable(connection, CURSOR) is None:
                set_variable(connection, CURSOR, str(after))
                set_variable(connection, _OLD_UNTIL, to_ms(old_until) if old_until else 0)

    def queue_notices(self, event: FeedEvent[Any]) -> None:
        """Queue the notices (items for later mails) that an event causes, and drop the unsent ones that it makes obsolete."""
        with self.store.writing() as connection:
            if not _advance_cursor(connection, event) or not self.writes_mail:
                return
            if to_ms(event.recordedtime) <= get_variable(connection, _OLD_UNTIL):
                return
            if topic := matter_concluded_by(event.data):
                settled = (notices.c.subject == event.subject, notices.c.topic == topic)
                connection.execute(delete(notices).where(*settled))
            is_history = _mark_if_historical_event(connection, event)
            for subject, notice in self._notices_by_subject(event, is_history=is_history):
                connection.execute(
                    insert(notices).values(
                        position=event.position,
                        subject=subject,
                        is_history=is_history,
                        queued_at=to_ms(self.now()),
                        **asdict(notice),
                    )
                )

    def _notices_by_subject(
        self, event: FeedEvent[Any], *, is_history: bool
    ) -> list[tuple[str, Notice]]:
        found = [(event.subject, notice) for notice in notices_for(event, is_history=is_history)]
        found += [(event.subject, notice) for notice in seat_notices(event.data)]
        if isinstance(event.data, RegulationIssuedV4) and not is_history:
            with read_snapshot(self.source.engine) as read:
                found += [
                    (one.cycle, regulation_notice(one.cycle))
                    for one in running_cycles(read)
                    if (one.authority, one.year) == (event.subject, event.data.year)
                ]
        return found

    def withhold_text(self, event: FeedEvent[TextWithheld]) -> None:
        """Handle an authority's order to hide a log entry's text, by removing that text from the mails that are not sent yet."""
        with self.store.writing() as connection:
            if _advance_cursor(connection, event):
                withhold_text(connection, event.data.position)

    def catch_up(self) -> None:
        """Handle all events after the last handled one by reading the feed, which also has those that the Redis stream has dropped."""
        head = self.source.head().position
        try:
            for event in GapFiller(self.source, self.cursor).catch_up():
                if isinstance(event.data, TextWithheld):
                    self.withhold_text(event)
                else:
                    self.queue_notices(event)
        except HistoryLostError:
            self._reset_cursor_after_log_loss()
        # The feed ends where the read models do, and a later takedown may concern a queued mail.
        self.source.takedowns.require_none(head)

    def _reset_cursor_after_log_loss(self) -> None:
        cursor = position_after_loss(self.source)
        log.warning("history_lost", cursor=self.cursor, continuing_after=cursor)
        with self.store.writing() as connection:
            set_variable(connection, CURSOR, cursor)
            times = (get_variable(connection, name) or 0 for name in (_LATEST_ARRIVAL, _OLD_UNTIL))
            set_variable(connection, _OLD_UNTIL, max(times))
            # These positions now belong to other events.
            for table in (notices, mailed_events):
                connection.execute(delete(table).where(table.c.position > int(cursor)))


def _advance_cursor(connection: Connection, event: FeedEvent[Any]) -> bool:
    """Store *event* as the last handled one and return true. If it was already handled, change nothing and return false."""
    if event.position <= position_of(get_variable(connection, CURSOR)):
        return False
    set_variable(connection, CURSOR, event.cursor)
    set_variable(connection, _LATEST_ARRIVAL, to_ms(event.recordedtime))
    return True


def _mark_if_historical_event(connection: Connection, event: FeedEvent[Any]) -> bool:
    cause = select(historical_events).where(historical_events.c.hash == event.cause)
    is_history = is_backdated(event) or bool(event.cause and connection.scalar(cause))
    if is_history:
        statement = insert(historical_events).prefix_with("OR IGNORE")
        connection.execute(statement.values(hash=event.eventhash))
    return is_history
