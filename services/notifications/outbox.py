"""
The queue of mails that are written but not yet sent.

A mail is stored with its id before the first attempt and marked as sent afterwards. A crash in between
repeats it with the same ``Message-ID``.
"""

from collections.abc import Callable, Collection
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial
from hashlib import sha256
from typing import Any, Final, Literal, TypeAlias
lazy from concurrent.futures import Future

import structlog
from sqlalchemy import Connection, Select, and_, delete, false, func, select, update
from sqlalchemy.dialects.sqlite import insert

from services.notifications.address_book import find_addresses
from services.notifications.back_off import retry_delay
from services.notifications.letters import Letter, Site, render_body, render_subject
from services.notifications.smtp import (
    MOST_COPIES,
    Mail,
    MailRefusedError,
    ReplyAwaitedError,
    SenderRefusedError,
    SendingRefusedError,
    SmtpUnavailableError,
    UnconfirmedError,
)
from services.notifications.store import Store, addresses, mails, set_variable
from services.reporting.engine.withholding import WITHHELD
from thidua.clock import from_ms, to_ms

log = structlog.get_logger(__name__)

MailKind: TypeAlias = Literal["news", "digest", "reminder", "welcome"]
Connect: TypeAlias = Callable[[], AbstractContextManager[Callable[[Mail], None]]]
"""A function that opens a connection for sending mails, such as ``SmtpSender.connect``."""

UNSUBSCRIBE_PATH: Final = "/thu-bao/ngung-nhan"
SERVER_FAILURE: Final = "smtp_failure"
"""The variable that holds the mail server's consecutive failures, their reason and the time of the next attempt."""
RETRY_PERIOD: Final = timedelta(days=5)
DIGEST_LIFETIME: Final = timedelta(hours=20)
"""An unsent digest is dropped before the next one is written."""
RETENTION: Final = timedelta(days=30)
INTERRUPTED: Final = "interrupted: "
"""The start of the error of a mail at which the connection broke. Either the server or the recipient is the cause."""
AWAITED: Final = "awaiting the server's reply"
"""The error of a mail that the server has received in full. Other mail to its address waits."""
UNCONFIRMED: Final = "sent, but not confirmed: "
"""The start of the error of a mail that is not sent again, because the server may have delivered each copy."""
_UNCONFIRMED_COPIES: Final = "unconfirmed_copies"
"""The variable that counts, for each unsent mail, the copies to which the server never replied."""
_MOST_INTERRUPTIONS: Final = 24
"""A mail that is older than ``RETRY_PERIOD`` fails at an interruption if it was tried this often."""
_MOST_AWAITED: Final = 8
"""The number of connections that may wait for a reply at the same time."""
_BATCH: Final = 20


def enqueue(
    connection: Connection,
    kind: MailKind,
    key: str,
    letter: Letter,
    now: datetime,
    **only: object,
) -> int:
    """
    Queue a mail (*letter*) to each subscribed address of the recipient, and return the number of new mails.

    A repeated call with the same *kind* and *key* queues no second mail to an address. The keyword arguments
    *only* filter the addresses by column values.
    """
    queued = 0
    for address in find_addresses(connection, owner=letter.recipient, is_subscribed=True, **only):
        statement = insert(mails).values(
            id=_mail_id(address.id, kind, key),
            kind=kind,
            owner=address.owner,
            address_id=address.id,
            letter=letter.model_dump_json(),
            state="pending",
            created_at=to_ms(now),
        )
        queued += connection.execute(statement.on_conflict_do_nothing()).rowcount
    return queued


def was_sent(connection: Connection, kind: MailKind, key: str, owner: str) -> bool:
    """Return whether the mail server has taken a queued mail for any of its recipient's addresses."""
    ids = [_mail_id(one.id, kind, key) for one in find_addresses(connection, owner=owner)]
    sent = select(mails.c.id).where(mails.c.id.in_(ids), mails.c.state == "sent")
    return connection.scalar(sent.limit(1)) is not None


def _mail_id(address_id: str, kind: MailKind, key: str) -> str:
    return sha256(f"{address_id} {kind} {key}".encode()).hexdigest()[:32]


def withhold_text(connection: Connection, position: int) -> None:
    """Remove from the unsent mails any text that they quote from the log entry at *position*."""
    unsent = select(mails.c.id, mails.c.letter).where(mails.c.letter.is_not(None))
    for mail_id, stored in connection.execute(unsent).all():
        letter = Letter.model_validate_json(stored)
        items = tuple(
            item.model_copy(update={"text": WITHHELD}) if item.position == position else item
            for item in letter.items
        )
        if items != letter.items:
            masked = letter.model_copy(update={"items": items}).model_dump_json()
            connection.execute(update(mails).where(mails.c.id == mail_id).values(letter=masked))


def retry_now(store: Store) -> int:
    """Schedule all failed and delayed mails to be sent at once, and return their number."""
    with store.writing() as connection:
        set_variable(connection, SERVER_FAILURE, None)
        unsent = update(mails).where(mails.c.state.in_(("pending", "failed")))
        return connection.execute(unsent.values(state="pending", retry_at=0)).rowcount


class _NothingOwedError(Exception):
    """Everything that a queued mail asks for was done while it waited."""


@dataclass(frozen=True, slots=True)
class Outbox:
    """
    The sender of the queued mails.

    ``ended_units`` returns the codes of the units that no longer exist at a time. ``recheck`` returns what is left
    of a mail at the time of its sending.
    """

    store: Store
    site: Site
    ended_units: Callable[[datetime], Collection[str]] = lambda _: ()
    recheck: Callable[[MailKind, Letter, datetime], Letter | None] = lambda _kind, letter, _: letter
    _replies: dict[str, Future[None]] = field(default_factory=dict, init=False)

    def pending(self) -> list[Mail]:
        """Return all unsent mails, oldest first."""
        unsent = _pending_mails().where(mails.c.error.is_distinct_from(AWAITED))
        return [self._render(row, _letter_of(row)) for row in self.store.rows(unsent)]

    def deliver(self, connect: Connect, now: datetime) -> bool:
        """
        Send a batch of due mails, unless the server failed recently; return whether any was attempted.

        An address at which the connection broke comes last. If it breaks there again, the server's back-off does
        not delay the other addresses.
        """
        self._take_replies(now)
        if len(self._replies) >= _MOST_AWAITED:
            return False
        failure = self.store.variable(SERVER_FAILURE) or {"failures": 0, "retry_at": 0}
        is_backing_off = failure["retry_at"] > to_ms(now)
        if is_backing_off and not failure.get("is_at_suspect"):
            return False
        due = _due_mails(now, with_suspects=not is_backing_off)
        if not self.store.rows(due.limit(1)):
            return False
        self.store.require_writable(now)
        self._drop_outdated_mails(now)
        outcome, failures, is_at_suspect = None, failure["failures"], False
        try:
            with connect() as send:
                # One at a time, so that a mail that is cancelled meanwhile is not sent.
                for _ in range(_BATCH):
                    if not (rows := self.store.rows(due.limit(1))):
                        break
                    is_at_suspect = rows[0].suspect_until is not None
                    self._attempt(partial(self._send, send, rows[0], now), rows[0], now)
                    failures = 0
                    if rows[0].id in self._replies:
                        break
        except SmtpUnavailableError as error:
            failures += 1
            retry_at = to_ms(now + retry_delay(failures))
            log.warning("smtp_unavailable", reason=str(error), failures=failures)
            outcome = {"failures": failures, "retry_at": retry_at, "error": str(error)}
            outcome["is_at_suspect"] = is_at_suspect and not isinstance(error, SenderRefusedError)
        with self.store.writing() as connection:
            set_variable(connection, SERVER_FAILURE, outcome)
        return outcome is None

    def _take_replies(self, now: datetime) -> None:
        """Note the replies that have arrived since their mails were sent. A restart loses those that were outstanding."""
        arrived = [mail_id for mail_id, reply in self._replies.items() if reply.done()]
        for row in self.store.rows(_pending_mails().where(mails.c.error == AWAITED)):
            if row.id not in self._replies:
                self._note_unconfirmed(row, now, "the service was restarted")
            elif row.id in arrived:
                with suppress(SmtpUnavailableError):
                    self._attempt(self._replies[row.id].result, row, now)
        for mail_id in arrived:
            del self._replies[mail_id]

    def _send(self, send: Callable[[Mail], None], row: Any, now: datetime) -> None:
        letter = self.recheck(row.kind, _letter_of(row), now)
        if letter is None:
            raise _NothingOwedError
        send(self._render(row, letter))

    def _attempt(self, send: Callable[[], None], row: Any, now: datetime) -> None:
        """Note how *send* ends for the mail in *row*. Raises ``SmtpUnavailableError``."""
        try:
            send()
        except _NothingOwedError:
            # It does not count as the day's reminder.
            with self.store.writing() as connection:
                connection.execute(delete(mails).where(mails.c.id == row.id))
        except ReplyAwaitedError as awaited:
            self._replies[row.id] = awaited.reply
            self._update(row, {"state": "pending", "error": AWAITED})
        except SenderRefusedError:
            raise
        except UnconfirmedError as error:
            self._note_unconfirmed(row, now, str(error))
            raise
        except SmtpUnavailableError as error:
            is_final = _is_past_retrying(row, now) and row.failures >= _MOST_INTERRUPTIONS
            self._delay(row, now, f"{INTERRUPTED}{error}", is_final=is_final)
            raise
        except (MailRefusedError, SendingRefusedError) as error:
            # Only this mail waits, because the server may refuse just one domain or one text.
            is_final = isinstance(error, MailRefusedError) and (
                error.is_permanent or _is_past_retrying(row, now)
            )
            self._delay(row, now, str(error), is_final=is_final)
        except ValueError as error:
            # Its text may quote the stored letter.
            self._delay(row, now, f"not composed: {type(error).__name__}")
        else:
            self._update(row, {"state": "sent", "letter": None, "error": None})

    def _note_unconfirmed(self, row: Any, now: datetime, reason: str) -> None:
        unsent = {
            one for (one,) in self.store.rows(select(mails.c.id).where(mails.c.letter.is_not(None)))
        }
        stored = self.store.variable(_UNCONFIRMED_COPIES) or {}
        copies = {mail_id: count for mail_id, count in stored.items() if mail_id in unsent}
        copies[row.id] = copies.get(row.id, 0) + 1
        with self.store.writing() as connection:
            set_variable(connection, _UNCONFIRMED_COPIES, copies)
        if copies[row.id] < MOST_COPIES:
            self._delay(row, now, f"{INTERRUPTED}{reason}")
        else:
            self._delay(row, now, f"{UNCONFIRMED}{reason}", is_final=True)

    def _delay(self, row: Any, now: datetime, reason: str, *, is_final: bool = False) -> None:
        log.warning("mail_refused", mail=row.id, owner=row.owner, reason=reason)
        changes = {
            "state": "failed" if is_final else "pending",
            "failures": row.failures + 1,
            "retry_at": to_ms(now + retry_delay(row.failures + 1)),
            "error": reason,
        }
        self._update(row, changes)

    def _update(self, row: Any, changes: dict[str, Any]) -> None:
        with self.store.writing() as connection:
            this_mail = (mails.c.id == row.id, mails.c.state == "pending")
            connection.execute(update(mails).where(*this_mail).values(changes))
            # A missing confirmation says nothing about the address.
            if changes["state"] != "pending" and UNCONFIRMED not in (changes["error"] or ""):
                its_address = update(addresses).where(addresses.c.id == row.address_id)
                connection.execute(its_address.values(error=changes["error"]))

    def _render(self, row: Any, letter: Letter) -> Mail:
        unsubscribe = f"{self.site.url}{UNSUBSCRIBE_PATH}/{row.token}"
        subject, body = (
            render_subject(letter, self.site),
            render_body(letter, self.site, unsubscribe),
        )
        return Mail(row.id, row.address, subject, body, from_ms(row.created_at), unsubscribe)

    def _drop_outdated_mails(self, now: datetime) -> None:
        is_for_ended_unit = mails.c.owner.in_(self.ended_units(now))
        with self.store.writing() as connection:
            connection.execute(delete(mails).where(mails.c.created_at < to_ms(now - RETENTION)))
            is_old_digest = and_(
                mails.c.kind == "digest", mails.c.created_at < to_ms(now - DIGEST_LIFETIME)
            )
            stale = update(mails).where(
                mails.c.state == "pending", is_old_digest | is_for_ended_unit
            )
            connection.execute(stale.values(state="cancelled", letter=None))


def _letter_of(row: Any) -> Letter:
    return Letter.model_validate_json(row.letter)


def _is_past_retrying(row: Any, now: datetime) -> bool:
    return now - from_ms(row.created_at) > RETRY_PERIOD


def _pending_mails() -> Select[*tuple[Any, ...]]:
    return (
        select(mails, addresses.c.address, addresses.c.token)
        .join(addresses, addresses.c.id == mails.c.address_id)
        .where(mails.c.state == "pending")
        .order_by(mails.c.created_at, mails.c.id)
    )


def _due_mails(now: datetime, *, with_suspects: bool) -> Select[*tuple[Any, ...]]:
    """Return the mails to send, oldest first. Suspects, the addresses at which the connection broke, follow in turn."""
    broken = (mails.c.state == "pending", mails.c.error.startswith(INTERRUPTED))
    suspects = (
        select(mails.c.address_id, func.max(mails.c.retry_at).label("suspect_until"))
        .where(*broken)
        .group_by(mails.c.address_id)
        .subquery()
    )
    others = mails.alias()
    busy = select(others.c.address_id).where(others.c.state == "pending", others.c.error == AWAITED)
    until = suspects.c.suspect_until
    is_their_turn = until <= to_ms(now) if with_suspects else false()
    return (
        _pending_mails()
        .add_columns(until)
        .outerjoin(suspects, suspects.c.address_id == mails.c.address_id)
        .where(mails.c.retry_at <= to_ms(now), until.is_(None) | is_their_turn)
        .where(mails.c.address_id.not_in(busy))
        .order_by(None)
        .order_by(until.nulls_first(), mails.c.created_at, mails.c.id)
    )
