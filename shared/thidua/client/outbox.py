"""
A durable local queue of a publisher's events, which keeps each event until it is in the log.

An event is queued unsigned and is signed just before it is sent. It refers to the previous event that the
same key sent to the same service, so these events form a chain. The signature is written to disk before
anything is sent, so after any failure the same bytes are resent and get the same receipt. The chain's head is
its last event that is in the log.

If the door rejects an event permanently, the event is stuck: it blocks its chain until a user
drops it. Events signed after it cannot have reached the log, so they are then signed again. An event that is
stuck because of the publisher's key or origin needs no dropping: every attempt tries it again.
"""

import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any, Final, NamedTuple
lazy import sqlite3

from thidua.client.call import stop_if_cancelled
from thidua.client.door_client import NoTypeError, Publisher
from thidua.client.holds import is_signer_fault
from thidua.client.outbox_state import IN_LOG, Item, NewerOutboxError, State, Version
from thidua.client.outbox_store import (
    CORRECTIONS_VERSION,
    JOURNAL,
    LOSSES_VERSION,
    UNSENT_STATES,
    OutboxStore,
    require_version,
)
from thidua.client.outgoing import Outgoing
from thidua.client.repeats import RETURN_REASON, event_to_send, latest_about_item
from thidua.client.sandbox_events import (
    drop_sandbox_events,
    find_sandbox_events,
    is_sandbox,
    note_sandbox_event,
)
from thidua.clock import format_instant, parse_rfc3339
from thidua.contracts import service_of
from thidua.errors import MalformedError, RejectError, SignatureError
from thidua.journal import JournalUnwritableError, held
from thidua.language import both
from thidua.os_errors import os_reason
from thidua.ownership import create_for_folder_owner
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing import parse_jws
from thidua.signing.chain_head import ChainHead
from thidua.tlog.notes import Checkpoint, read_checkpoint

__all__ = [
    "JOURNAL",
    "MOST_DATA",
    "IdUsedError",
    "Item",
    "NewerOutboxError",
    "NotDroppableError",
    "NotInOutboxError",
    "Outbox",
    "State",
    "Version",
]

MOST_DATA: Final = 46_000
"""The maximum size of ``data`` in bytes; with the envelope and any signature it fits the 64,000-byte event limit."""


class IdUsedError(RejectError):
    """The outbox already contains a different event with this id."""

    remedy = both(
        'Đặt mã (id) mới cho nội dung mới rồi gửi lại. Muốn sửa sự kiện đã vào sổ thì thêm cả "correction": "lý do" cạnh "type".',
        'Give the new content a new id and send it again. To correct a recorded event, also add "correction": "the reason" beside "type".',
    )

    def __init__(self, event_id: str) -> None:
        super().__init__(
            f"{event_id}: "
            + both("mã này đã dùng cho nội dung khác", "this id was used for other content")
        )


class NotInOutboxError(RejectError):
    """The outbox contains no event with this number."""

    remedy = both(
        "Xem số ở thidua outbox list --all.", "List the numbers with thidua outbox list --all."
    )

    def __init__(self, number: int) -> None:
        super().__init__(both(f"không có sự kiện số {number}", f"there is no event {number}"))


class NotDroppableError(RejectError):
    """The event cannot be dropped because it is, or may be, in the log already."""

    remedy = both(
        "Chạy: thidua outbox flush",
        "Run thidua outbox flush first; correct a logged event with a new event.",
    )

    def __init__(self, number: int, state: State) -> None:
        super().__init__(
            both(
                f"sự kiện số {number}: {state}, không bỏ được",
                f"event {number} is {state} and cannot be dropped",
            )
        )


_SELECT_ITEMS: Final = """
SELECT e.n, e.id, e.type, e.subject, e.data, e.time, e.service, e.state, e.answer, s.n, s.kid, s.service, s.seq, s.prev, s.hash, s.jws,
  e.correction, e.paper
FROM events e LEFT JOIN signatures s ON s.hash = e.signed
"""
_SELECT_SIGNATURES: Final = "SELECT n, kid, service, seq, prev, hash, jws FROM signatures"
_UNSENT: Final = f"e.{UNSENT_STATES}"
_IN_LOG: Final = "e.state IN ('recorded', 'refused')"
_INSERT_RECEIPT: Final = "INSERT OR IGNORE INTO receipts VALUES (?)"
_SELECT_EVIDENCE: Final = """
SELECT jws FROM receipts UNION ALL SELECT s.jws FROM signatures s JOIN events e ON e.n = s.n
WHERE e.signed = s.hash OR e.n IN (SELECT n FROM lost_events)
"""
_SELECT_REOPENED: Final = """
SELECT e.n, e.answer FROM events e JOIN signatures s ON s.hash = e.signed
WHERE e.state = 'signed' AND e.answer IS NOT NULL AND s.kid = ? AND s.service = ? ORDER BY e.n
"""


class Outbox:
    """
    The queue of outgoing events in *folder*. Any number of processes may queue; only one sends at a time.

    Methods raise ``JournalDamagedError`` if another program has modified the file, and
    ``JournalUnwritableError`` if it cannot be written. In both cases nothing is stored.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._store = OutboxStore(folder)
        self.refresh()

    def refresh(self) -> None:
        """Check that the outbox file is readable. There is no cache to refresh: every query reads the file."""
        with self._store.reading():
            pass

    @property
    def items(self) -> list[Item]:
        """Every event ever queued, in order."""
        return self._select_items("ORDER BY e.n")

    @property
    def unsent(self) -> list[Item]:
        """The events that are not yet in the log, in order: queued, signed or permanently rejected (stuck)."""
        return self._select_items(f"WHERE {_UNSENT} ORDER BY e.n")

    @property
    def stuck(self) -> list[Item]:
        """The permanently rejected events that a user must correct, in order."""
        return self._select_items("WHERE e.state = ? ORDER BY e.n", State.STUCK)

    @property
    def lost(self) -> list[Item]:
        """The events that a restore has lost, and that nobody has resent or given up, in order."""
        condition = "e.n IN (SELECT n FROM lost_events) AND e.state = ?"
        return self._select_items(f"WHERE {condition} ORDER BY e.n", State.LOST)

    @property
    def chains(self) -> list[tuple[str, str]]:
        """Each key and service with events in the log, including the office's former keys."""
        with self._store.reading() as connection:
            query = "SELECT kid, service FROM heads WHERE seq > 0 ORDER BY kid, service"
            return connection.execute(query).fetchall()

    @property
    def services(self) -> list[str]:
        """The services that have unsent events, ordered by their oldest unsent event."""
        with self._store.reading() as connection:
            rows = connection.execute(
                f"{_SELECT_ITEMS} WHERE {_UNSENT} GROUP BY e.service ORDER BY min(e.n)"
            )
            return [row[6] for row in rows]

    def item(self, number: int) -> Item:
        """Return the event with the given number; raise ``NotInOutboxError`` if there is none."""
        with self._store.reading() as connection:
            return _load_item(connection, number)

    def head(self, kid: str, service: str) -> ChainHead:
        """Return a reference to the last event that is known to be in the log for one signing key and service."""
        with self._store.reading() as connection:
            return _load_chain_head(connection, kid, service)

    def version(self, event_hash: str) -> Version | None:
        """Return the signed form of an event by its hash, or ``None``. Events that were re-signed or dropped are found too."""
        with self._store.reading() as connection:
            row = connection.execute(
                f"{_SELECT_SIGNATURES} WHERE hash = ?", (event_hash,)
            ).fetchone()
        return None if row is None else Version(*row)

    def latest_about(self, event: Outgoing) -> Item | None:
        """Return the latest event that states, changes or withdraws the same item as *event*, if there is one."""
        with self._store.reading() as connection:
            number = latest_about_item(connection, event)
            return None if number is None else _load_item(connection, number)

    def has_signed(self, kid: str, service: str) -> bool:
        """Return whether any event was ever signed with this key for this service."""
        with self._store.reading() as connection:
            query = f"{_SELECT_SIGNATURES} WHERE kid = ? AND service = ? LIMIT 1"
            return connection.execute(query, (kid, service)).fetchone() is not None

    def has_continued(self, kid: str, service: str, head: ChainHead) -> bool:
        """Return whether any event was ever signed as the next one after *head*."""
        with self._store.reading() as connection:
            query = f"{_SELECT_SIGNATURES} WHERE kid = ? AND service = ? AND seq = ? AND prev = ?"
            values = (kid, service, head.seq + 1, head.hash)
            return connection.execute(query, values).fetchone() is not None

    def after(self, kid: str, service: str, head: ChainHead) -> list[Item]:
        """
        Return the events that the outbox has marked as logged and that were signed after a given event.

        The argument *head* refers to that event. Only events of the same signing key and service are
        returned.
        """
        chain = "s.kid = ? AND s.service = ? AND s.seq > ?"
        return self._select_items(
            f"WHERE {chain} AND {_IN_LOG} ORDER BY e.n", kid, service, head.seq
        )

    def queue(
        self,
        wire_type: str,
        subject: str,
        data: dict[str, Any],
        *,
        event_id: str,
        time: datetime,
        correction: str | None = None,
        paper: dict[str, str] | None = None,
    ) -> Item:
        """
        Store an event for sending. Once this returns, the event survives a killed process or a reboot.

        Queueing the same id with the same content again returns the existing event. Raises ``IdUsedError`` if
        the content differs (unless the earlier event was dropped), ``NoTypeError`` if no service handles the
        type, and ``MalformedError`` if the data is too large. *correction* is the reason, if the event
        corrects an earlier one. *paper* holds the extra attributes of an event that is entered from a paper
        document, as in :attr:`Item.paper`.
        """
        event = Outgoing(event_id, wire_type, subject, data, correction, paper or {})
        [item] = self.queue_all([event], time, again=False)
        return item

    def queue_all(
        self, events: Sequence[Outgoing], time: datetime, *, again: bool, origin: str = ""
    ) -> list[Item]:
        """
        Store all of *events* for the log *origin* or, if one raises an error, none.

        With *again*, a dropped one is queued again.
        """
        # Checked first, so that an invalid event does not create the outbox.
        checked = list(map(_checked, events))
        with self._store.changing() as connection:
            # Under the write lock, so that a cancelled call cannot queue its event behind a later call's.
            stop_if_cancelled()
            return _queue_items(connection, checked, time, again=again, origin=origin)

    def preview(self, events: Sequence[Outgoing], time: datetime, *, origin: str) -> list[Item]:
        """Return or raise what :meth:`queue_all` would, and store nothing."""
        checked = list(map(_checked, events))
        with self._store.trying() as connection:
            return _queue_items(connection, checked, time, again=True, origin=origin)

    def leave_sandbox(self, origin: str) -> None:
        """Drop the events that were queued for a sandbox, if *origin* is a real log."""
        with self._store.reading() as connection:
            if is_sandbox(origin) or not find_sandbox_events(connection):
                return
        with self._store.changing() as connection:
            drop_sandbox_events(connection)

    def stored_answer(self, number: int) -> dict[str, Any] | None:
        """Return an event's last answer, including a receipt that :meth:`reopen` has kept but its item hides."""
        with self._store.reading() as connection:
            [answer] = connection.execute(
                "SELECT answer FROM events WHERE n = ?", (number,)
            ).fetchone()
        if answer is None:
            return None
        return dict(json.loads(answer))

    def blocker_of(self, item: Item) -> Item | None:
        """Return the rejected event behind which *item* waits, if any."""
        if item.state in (State.QUEUED, State.SIGNED):
            for rejected in self.stuck:
                if rejected.service == item.service and rejected.n < item.n:
                    return rejected
        return None

    def is_stalled(self, service: str) -> bool:
        """Return whether a service has left this outbox's latest events undecided, in any process."""
        with self._store.reading() as connection:
            query = "SELECT 1 FROM stalled_services WHERE service = ?"
            return connection.execute(query, (service,)).fetchone() is not None

    def set_stalled(self, service: str, *, is_stalled: bool) -> None:
        if self.is_stalled(service) == is_stalled:
            return
        with self._store.changing() as connection:
            if is_stalled:
                connection.execute("INSERT OR IGNORE INTO stalled_services VALUES (?)", (service,))
            else:
                connection.execute("DELETE FROM stalled_services WHERE service = ?", (service,))

    def knows_address(self, url: str, origin: str) -> bool:
        """Return whether *url* was ever found to serve the log *origin*."""
        with self._store.reading() as connection:
            query = "SELECT 1 FROM addresses WHERE url = ? AND origin = ?"
            return connection.execute(query, (url, origin)).fetchone() is not None

    def keep_address(self, url: str, origin: str) -> None:
        with self._store.changing() as connection:
            connection.execute("INSERT OR IGNORE INTO addresses VALUES (?, ?)", (url, origin))

    def exists(self) -> bool:
        return self._store.exists()

    def create(self) -> None:
        with self._store.changing():
            pass

    def next_run(self, held: Collection[str], most: int, *, kid: str) -> list[Item]:
        """
        Return the next batch of events to send, in order and all for the same service.

        The services listed in the argument *held* are skipped. A service is also skipped if it permanently
        rejected an event signed with the current key. An event that was rejected under a different key, or
        because of the key or the origin, is tried again.
        """
        blocked = set(held)
        run: list[Item] = []
        with self._store.reading() as connection:
            for row in connection.execute(f"{_SELECT_ITEMS} WHERE {_UNSENT} ORDER BY e.n"):
                service, state, signed_by = row[6], row[7], row[10]
                if service in blocked:
                    continue
                is_stuck = state == State.STUCK and signed_by == kid
                if is_stuck and not is_signer_fault(json.loads(row[8])):
                    blocked.add(service)
                    if run and service == run[0].service:
                        break
                    continue
                if run and service != run[0].service:
                    break
                run.append(_item_from_row(row))
                if len(run) == most:
                    break
        return run

    def sign(self, run: Sequence[Item], publisher: Publisher) -> list[Version]:
        """
        Sign a batch of events so that each refers to the previous one, reusing signatures that are still valid.

        The signatures are on disk when this returns.
        """
        service = run[0].service
        signed: list[Version] = []
        with self._store.changing() as connection:
            head = _load_chain_head(connection, publisher.kid, service)
            for item in run:
                version = item.signed
                if (
                    version is None
                    or not _is_next_in_chain(version, head, publisher)
                    or _has_mistyped_origin(connection, version, publisher)
                ):
                    publisher.heads[service] = head
                    version = _sign_item(item, publisher)
                    connection.execute(
                        "INSERT OR REPLACE INTO signatures (n, kid, service, seq, prev, hash, jws) VALUES (?, ?, ?, ?, ?, ?, ?)",
                        version,
                    )
                    _update_item(connection, item.n, State.SIGNED, signed=version.hash)
                elif item.state is State.STUCK:
                    _update_item(connection, item.n, State.SIGNED)
                signed.append(version)
                head = version.link
        return signed

    def settle(self, receipts: Iterable[tuple[str, dict[str, Any]]]) -> None:
        """
        Mark events as logged and store their receipts, which are given as (event hash, receipt) pairs.

        The next event that is signed continues from the last logged one.
        """
        pairs = list(receipts)
        if not pairs:
            return
        with self._store.changing() as connection:
            for event_hash, receipt in pairs:
                row = connection.execute(
                    f"{_SELECT_SIGNATURES} WHERE hash = ?", (event_hash,)
                ).fetchone()
                version = Version(*row)
                answer = dict(receipt)
                if token := answer.pop("signed_receipt", None):
                    connection.execute(_INSERT_RECEIPT, (token,))
                state = State(receipt["outcome"])
                _update_item(connection, version.n, state, answer, signed=version.hash)
                if version.seq > _load_chain_head(connection, version.kid, version.service).seq:
                    _store_chain_head(connection, version.kid, version.service, version.link)

    def keep_receipts(self, tokens: Collection[str]) -> None:
        """Store signed receipts. They are never removed, even if the log loses their events."""
        if tokens:
            with self._store.changing() as connection:
                connection.executemany(_INSERT_RECEIPT, ((token,) for token in tokens))

    def evidence(self) -> list[str]:
        """Return the lines of a receipts file: every signed receipt, each event's current signed form, and those that were lost."""
        with self._store.reading() as connection:
            return [row[0] for row in connection.execute(_SELECT_EVIDENCE)]

    def checkpoint(self, origin: str) -> Checkpoint | None:
        """Return the stored checkpoint (signed size and hash) of the log *origin*, if any."""
        with self._store.changing() as connection:
            query = "SELECT note FROM checkpoints WHERE origin = ?"
            row = connection.execute(query, (origin,)).fetchone()
        return None if row is None else read_checkpoint(row[0].encode())

    def keep_checkpoint(self, checkpoint: Checkpoint) -> None:
        """Store a log's checkpoint in place of the one stored before."""
        with self._store.changing() as connection:
            connection.execute(
                "INSERT OR REPLACE INTO checkpoints VALUES (?, ?)",
                (checkpoint.origin, checkpoint.note),
            )

    def stick(self, number: int, problem: dict[str, Any]) -> None:
        """Mark an event as stuck because the server rejected it permanently."""
        with self._store.changing() as connection:
            _update_item(connection, number, State.STUCK, problem)

    def adopt(self, kid: str, service: str, head: ChainHead) -> None:
        """Make the next signed event follow the given logged event, even if another system signed that one."""
        with self._store.changing() as connection:
            _store_chain_head(connection, kid, service, head)

    def mark_lost(self, kid: str, service: str, head: ChainHead) -> None:
        """
        Mark as lost the recorded events of a chain after *head*, the last event that the log still has.

        A refused event stays refused, because it never counted.
        """
        self.confirm(kid, service)
        missing = self.after(kid, service, head)
        with self._store.changing() as connection:
            _store_chain_head(connection, kid, service, head)
            for item in missing:
                if item.state is State.RECORDED:
                    require_version(connection, LOSSES_VERSION)
                    _update_item(connection, item.n, State.LOST, item.answer)
                    connection.execute(
                        "INSERT OR REPLACE INTO lost_events VALUES (?, 1)", (item.n,)
                    )

    def ever_lost(self) -> set[int]:
        """Return the numbers of the events that the log has ever lost."""
        with self._store.reading() as connection:
            return {number for (number,) in connection.execute("SELECT n FROM lost_events")}

    def resend(self, item: Item) -> None:
        """Queue a lost event again, to be signed anew with its first time and ID."""
        with self._store.changing() as connection:
            connection.execute(
                "UPDATE events SET state = ?, answer = NULL, signed = NULL WHERE n = ? AND state = ?",
                (State.QUEUED, item.n, State.LOST),
            )

    def reopen(self, number: int) -> Item:
        """
        Mark an event as unsent again. The client looks it up in the log before signing it again.

        An existing receipt is kept until the server has reported the last event that it has from the same
        key.
        """
        with self._store.changing() as connection:
            return _reopen_item(connection, _load_item(connection, number))

    def confirm(self, kid: str, service: str) -> list[int]:
        """
        Undo :meth:`reopen` for one signing key and service: mark its events as logged again and return their numbers.

        Call this once the log is known to contain all of those events.
        """
        with self._store.reading() as connection:
            reopened = connection.execute(_SELECT_REOPENED, (kid, service)).fetchall()
        if reopened:
            with self._store.changing() as connection:
                for number, text in reopened:
                    receipt = json.loads(text)
                    _update_item(connection, number, State(receipt["outcome"]), receipt)
        return [number for number, _ in reopened]

    def drop(self, number: int) -> Item:
        """
        Drop an event so that later events are sent without it.

        Raises ``NotDroppableError`` if the event is, or may be, in the log.
        """
        with self._store.changing() as connection:
            item = _load_item(connection, number)
            if item.state not in (State.QUEUED, State.STUCK, State.LOST):
                raise NotDroppableError(number, item.state)
            _update_item(connection, number, State.DROPPED, item.answer)
        return replace(item, state=State.DROPPED)

    @contextmanager
    def sending(self) -> Iterator[None]:
        """Hold the exclusive lock for sending; raise ``LockedError`` if another process holds it."""
        lock = self.folder / "outbox.busy"
        try:
            create_for_folder_owner(lock)
        except OSError as error:
            raise JournalUnwritableError(lock, os_reason(error)) from None
        with held(lock, wait=False):
            yield

    def _select_items(self, clauses: str, *values: object) -> list[Item]:
        with self._store.reading() as connection:
            return [
                _item_from_row(row)
                for row in connection.execute(f"{_SELECT_ITEMS} {clauses}", values)
            ]


class _Checked(NamedTuple):
    event: Outgoing
    service: str
    text: str


def _checked(event: Outgoing) -> _Checked:
    return _Checked(event, _service_for(event), encode_data(event))


def _queue_items(
    connection: sqlite3.Connection,
    checked: Sequence[_Checked],
    time: datetime,
    *,
    again: bool,
    origin: str,
) -> list[Item]:
    if origin and not is_sandbox(origin):
        drop_sandbox_events(connection)
    events = [one.event for one in checked]
    runs = _find_repeated_runs(connection, events) if len(events) > 1 else {}
    items = []
    for index, (event, service, text) in enumerate(checked):
        item = runs.get(index) or _find_repeat(connection, event, text)
        if item is None:
            sent, signed_at = event_to_send(connection, event, text, time)
            item = _insert_item(connection, sent, service, text, signed_at)
            if is_sandbox(origin):
                note_sandbox_event(connection, item.n)
        elif again and item.state is State.DROPPED:
            item = _reopen_item(connection, item)
        else:
            item = replace(item, is_repeat=True)
        items.append(item)
    return items


def _service_for(event: Outgoing) -> str:
    service = service_of(event.type)
    if service is None:
        raise NoTypeError(event.type)
    return service


def encode_data(event: Outgoing) -> str:
    """Return the event's data as JSON; raise ``MalformedError`` if the event is too large."""
    text = json.dumps(event.data, ensure_ascii=False, separators=(",", ":"))
    attributes = (
        json.dumps(item, ensure_ascii=False) for item in (event.correction, event.paper) if item
    )
    if (size := len("".join((text, *attributes)).encode())) > MOST_DATA:
        raise MalformedError(
            Code.TOO_LARGE,
            "/data",
            given=Shape.BYTES(size),
            expected=Shape.AT_MOST_BYTES(MOST_DATA),
        )
    return text


def _find_repeat(connection: sqlite3.Connection, event: Outgoing, text: str) -> Item | None:
    """Return the stored item that *event* repeats; raise ``IdUsedError`` if other content has its ID."""
    if event.is_known_by_content:
        number = latest_about_item(connection, event)
    else:
        [number] = connection.execute(
            "SELECT max(n) FROM events WHERE id = ?", (event.id,)
        ).fetchone()
    if number is None:
        return None
    item = _load_item(connection, number)
    if _has_content(item, event, text):
        return item
    if item.id == event.id and item.state is not State.DROPPED:
        raise IdUsedError(event.id)
    return None


def _find_repeated_runs(
    connection: sqlite3.Connection, events: Sequence[Outgoing]
) -> dict[int, Item]:
    """
    Return the stored items that *events* repeat, by index, where all of its events about an item are the latest stored ones.

    One by one, each of two versions of a report would differ from the latest event, and be sent anew.
    """
    runs: defaultdict[int, list[int]] = defaultdict(list)
    for index, event in enumerate(events):
        if event.is_known_by_content and (latest := latest_about_item(connection, event)):
            runs[latest].append(index)
    repeated: dict[int, Item] = {}
    for latest, indexes in runs.items():
        found, before = {}, latest + 1
        for index in reversed(indexes):
            event = events[index]
            number = latest_about_item(connection, event, before)
            item = None if number is None else _load_item(connection, number)
            if item is None or not _has_content(item, event, encode_data(event)):
                break
            found[index], before = item, item.n
        else:
            repeated |= found
    return repeated


def _has_content(item: Item, event: Outgoing, text: str) -> bool:
    reasons = {event.correction, event.correction or RETURN_REASON}
    has_same_attributes = item.correction in reasons and item.paper == event.paper
    return has_same_attributes and item.says(event.type, event.subject, json.loads(text))


def _insert_item(
    connection: sqlite3.Connection, event: Outgoing, service: str, text: str, time: datetime
) -> Item:
    paper = None
    if event.paper:
        paper = json.dumps(event.paper)
    if event.correction is not None or event.paper:
        require_version(connection, CORRECTIONS_VERSION)
    values = (
        event.id,
        event.type,
        event.subject,
        text,
        format_instant(time),
        service,
        State.QUEUED,
        event.correction,
        paper,
    )
    cursor = connection.execute(
        "INSERT INTO events (id, type, subject, data, time, service, state, correction, paper) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
        values,
    )
    return _load_item(connection, cursor.lastrowid or 0)


def _reopen_item(connection: sqlite3.Connection, item: Item) -> Item:
    receipt = None
    if item.state in IN_LOG:
        receipt = item.answer
    state = State.SIGNED
    if item.signed is None:
        state = State.QUEUED
    _update_item(connection, item.n, state, receipt)
    return _load_item(connection, item.n)


def _item_from_row(row: tuple[Any, ...]) -> Item:
    (
        n,
        event_id,
        wire_type,
        subject,
        data,
        time,
        service,
        state,
        answer,
        *signed,
        correction,
        paper,
    ) = row
    return Item(
        n,
        event_id,
        wire_type,
        subject,
        json.loads(data),
        parse_rfc3339(time),
        service,
        State(state),
        None if signed[0] is None else Version(*signed),
        None if answer is None or state == State.SIGNED else json.loads(answer),
        correction,
        json.loads(paper or "{}"),
    )


def _load_item(connection: sqlite3.Connection, number: int) -> Item:
    row = connection.execute(f"{_SELECT_ITEMS} WHERE e.n = ?", (number,)).fetchone()
    if row is None:
        raise NotInOutboxError(number)
    return _item_from_row(row)


def _update_item(
    connection: sqlite3.Connection,
    number: int,
    state: State,
    answer: dict[str, Any] | None = None,
    *,
    signed: str | None = None,
) -> None:
    """
    Update a queued event's state and stored server response.

    If the argument *signed* is given, also update the hash of the event's signed form.
    """
    answer_json = None if answer is None else json.dumps(answer, ensure_ascii=False)
    connection.execute(
        "UPDATE events SET state = ?, answer = ?, signed = coalesce(?, signed) WHERE n = ?",
        (state, answer_json, signed, number),
    )


def _load_chain_head(connection: sqlite3.Connection, kid: str, service: str) -> ChainHead:
    query = "SELECT seq, hash FROM heads WHERE kid = ? AND service = ?"
    row = connection.execute(query, (kid, service)).fetchone()
    return ChainHead() if row is None else ChainHead(*row)


def _store_chain_head(
    connection: sqlite3.Connection, kid: str, service: str, head: ChainHead
) -> None:
    """Store a reference to the last logged event that a signing key sent to a service."""
    connection.execute(
        "INSERT OR REPLACE INTO heads VALUES (?, ?, ?, ?)", (kid, service, head.seq, head.hash)
    )


def _is_next_in_chain(version: Version, head: ChainHead, publisher: Publisher) -> bool:
    """Return whether a signed event directly follows its key's last logged event, so that it need not be signed again."""
    link = (version.kid, version.seq, version.prev)
    if link != (publisher.kid, head.seq + 1, head.hash):
        return False
    try:
        # A reinitialised log may have a different key under the same key id.
        parse_jws(version.jws).verify(publisher.key.verifying_key)
    except SignatureError:
        return False
    return True


def _has_mistyped_origin(
    connection: sqlite3.Connection, version: Version, publisher: Publisher
) -> bool:
    """
    Return whether an event was signed before the publisher's origin was corrected.

    A stored checkpoint shows that the former origin is a real log, whose events must not go to another.
    """
    origin = json.loads(parse_jws(version.jws).payload)["aud"]
    if origin == publisher.origin:
        return False
    query = "SELECT 1 FROM checkpoints WHERE origin = ?"
    return connection.execute(query, (origin,)).fetchone() is None


def _sign_item(item: Item, publisher: Publisher) -> Version:
    head = publisher.heads[item.service]
    jws = publisher.sign(
        item.type,
        item.subject,
        item.data,
        time=item.time,
        event_id=item.id,
        correction=item.correction,
        onbehalfof=item.paper.get("onbehalfof"),
        document=item.paper.get("document"),
        stated=item.paper.get("stated"),
        replaces=item.paper.get("replaces"),
    )
    event_hash = parse_jws(jws).hash
    return Version(item.n, publisher.kid, item.service, head.seq + 1, head.hash, event_hash, jws)
