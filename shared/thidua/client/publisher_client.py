"""
A client that queues events on disk, signs them and sends them to the server.

No event is lost when the connection or the machine fails. Each event is addressed to one service, and a
service receives its events in order. While one service is unavailable, only its own events wait. While all
services respond, events are processed in the order in which they were queued.
"""

import math
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime
from secrets import randbelow
from typing import Any, Final

from thidua.client.answers import is_problem
from thidua.client.door_client import (
    DoorBusyError,
    DoorClient,
    DoorUnreachableError,
    Publisher,
    Reply,
    refusal_error,
)
from thidua.client.holds import Hold, busy_hold, hold_of, is_signer_fault, problem_reason
from thidua.client.lost_events import select_lost
from thidua.client.neutral_names import citations_in
from thidua.client.outbox import Item, Outbox, State, Version
from thidua.client.outbox_state import IN_LOG
from thidua.client.outgoing import EventId, Outgoing
from thidua.client.sandbox_events import is_sandbox
from thidua.contracts import SERVICES, EventData
from thidua.contracts.envelope import Seen
from thidua.errors import RejectError, RetryError, StopError, ThiduaError
from thidua.journal import LockedError
from thidua.language import both, concat, message_of
from thidua.refusals import Code, problem
from thidua.signing.base64url import encode_base64url
from thidua.signing.chain_head import ChainHead
lazy from thidua.tlog.notes import Checkpoint

BATCH: Final = 50
WAIT_SECONDS: Final = 10
_FIRST_PAUSE: Final = 0.5
_LOCK_POLL_SECONDS: Final = 0.1
_DECISION_POLL_SECONDS: Final = 0.25
LONGEST_PAUSE: Final = 60.0
_CHECKPOINT_SECONDS: Final = 60.0
"""The time for which a client names the same checkpoint before it fetches the latest."""
_CHAIN_CODES: Final = frozenset({Code.CHAIN_EXPECTED, Code.CHAIN_FORK})


class ForkedError(StopError):
    """The log contains events signed with this key that the outbox did not sign: another system uses the key."""

    remedy = both(
        "Mỗi khóa chỉ một hệ thống dùng. Nếu đây là hộp gửi duy nhất (ví dụ vừa khôi phục từ bản sao lưu, hoặc sổ thử vừa được lập lại): thidua outbox flush --adopt.",
        "One key, one writer; if this is the only one (after a restore, or with a reinitialised practice log), use --adopt.",
        en_alone="Only one system may use a key. If this is its only outbox (after a restore, or with a reinitialised practice log), run: thidua outbox flush --adopt",
    )

    def __init__(self, kid: str, service: str, known: ChainHead, found: ChainHead) -> None:
        super().__init__(
            both(
                f"khóa {kid} với {service}: sổ ở số {found.seq}, hộp gửi biết đến số {known.seq}, và sự kiện cuối trong sổ không phải của hộp gửi này",
                f"the log is at {found.seq}, this outbox at {known.seq}, and did not sign the log's last event",
                en_alone=f"key {kid} with {service}: the log is at {found.seq}; this outbox is at {known.seq} and did not sign the log's last event",
            )
        )


class OtherAddressError(RejectError):
    """An address that overrides the settings file's is not known to serve the log to which the outbox belongs."""

    remedy = both(
        "Chưa lưu sự kiện nào, vì hộp gửi sẽ gửi chúng lên sổ thật. Để kiểm thử, hãy dùng FakeClient hoặc một outbox khác. Nếu địa chỉ đúng, hãy ghi vào thidua.toml.",
        "Nothing was queued, because the outbox would later send it to the real log. For a test, use FakeClient or give another outbox. If the address is right, write it into thidua.toml.",
    )

    def __init__(self, url: str, origin: str, cause: RetryError | None = None) -> None:
        message = both(
            f"{url} khác địa chỉ trong tệp cấu hình, và chưa từng trả lời với tên sổ {origin}",
            f"{url} is not the address in the settings file, and has never answered as the log {origin}",
        )
        super().__init__(message if cause is None else concat(message, "\n", message_of(cause)))


@dataclass(frozen=True, slots=True)
class Flushed:
    """The result of flushing an outbox: logged events, unsent events, and the reason why each blocked service waits."""

    settled: tuple[Item, ...]
    unsent: tuple[Item, ...]
    held: dict[str, str]
    uncompared: dict[str, str] = field(default_factory=dict)
    """Why a service's earlier events could not be found in the log. Unless this is empty, some may be lost."""
    missing_files: dict[int, tuple[str, ...]] = field(default_factory=dict)
    """The hashes of the files that each resent event cites and the server lacks, by the event's number."""
    lost: tuple[Item, ...] = ()
    """The events that a restore has lost, and that a person must resend or give up."""
    signer_fault: str | None = None
    """The refusal code, if the comparison failed because the site rejects the key."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "held", {name: str(why) for name, why in self.held.items()})

    @property
    def recorded(self) -> list[Item]:
        """The events that were recorded."""
        return [item for item in self.settled if item.state is State.RECORDED]

    @property
    def refused(self) -> list[Item]:
        """The events that were logged as refused, with the reason."""
        return [item for item in self.settled if item.state is State.REFUSED]

    @property
    def stuck(self) -> list[Item]:
        """The events that the server rejected permanently. Each blocks later events for the same service."""
        return [item for item in self.unsent if item.state is State.STUCK]


def pauses(chance: Callable[[], float], longest: float = LONGEST_PAUSE) -> Iterator[float]:
    """
    Yield retry delays in seconds, doubling from 0.5 up to *longest*.

    The random number function *chance* shortens each delay by up to 50%.
    """
    pause = _FIRST_PAUSE
    while True:
        yield pause * (1 - chance() / 2)
        pause = min(2 * pause, longest)


def _is_same_log(before: Checkpoint, now: Checkpoint) -> bool:
    """Return whether two checkpoints (signed size and hash) of one origin belong to one log, as opposed to a log that was created anew."""
    log_keys = [[line.key_id for line in note.signatures[:1]] for note in (before, now)]
    return log_keys[0] == log_keys[1] and not is_sandbox(now.origin)


def _random_fraction() -> float:
    return randbelow(1000) / 1000


@dataclass(slots=True)
class _SendAttemptResult:
    """The result of one attempt to send the outbox: the events logged, the services blocked and the requested retry delay."""

    started: float
    held: dict[str, Hold] = field(default_factory=dict)
    settled: list[int] = field(default_factory=list)
    pending: dict[str, str] = field(default_factory=dict)
    """The hash of the first event that each service has received but not decided."""
    retry: bool = False
    after: float = 0.0

    def block_service(self, service: str, hold: Hold) -> None:
        self.held.setdefault(service, hold)
        self.retry = self.retry or hold.retry
        self.after = max(self.after, hold.after)


@dataclass(slots=True)
class PublisherClient:
    """
    A client that publishes events through a durable outbox.

    Once ``publish`` has returned, the event is neither lost nor recorded twice. Each key has one outbox.
    Several processes may publish into it, each with its own client; only one sends at a time. ``clock`` and
    ``sleep`` are used for waiting. In a sandbox ``arrival`` is the event's own time.
    """

    outbox: Outbox
    publisher: Publisher
    door: DoorClient
    wait: int = WAIT_SECONDS
    batch: int = BATCH
    longest_pause: float = LONGEST_PAUSE
    now: Callable[[], datetime] = lambda: datetime.now(UTC)
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    chance: Callable[[], float] = _random_fraction
    _confirmed_chains: set[tuple[str, str]] = field(default_factory=set, init=False, repr=False)
    """The (key id, service) chains for which this client has confirmed that the log matches the outbox."""
    _unconfirmed_chains: set[tuple[str, str]] = field(default_factory=set, init=False, repr=False)
    """The chains that could not be confirmed against the log; the next flush checks them again."""
    _checkpoint_fetched_at: float | None = field(default=None, init=False, repr=False)
    _chosen_seen: Seen | None = field(default=None, init=False, repr=False)
    """The checkpoint that this client gave the publisher, as opposed to one that the calling program set."""
    _next_checkpoint: Checkpoint | None = field(default=None, init=False, repr=False)
    """The latest checkpoint, which replaces the stored one once an event has named that."""
    trusts_receipts: bool = field(default=False, init=False, repr=False)
    """Whether a repeated event keeps its receipt while the log cannot be asked. A flush still finds a lost event."""
    is_redirected: bool = field(default=False, init=False, repr=False)
    """Whether the door's address overrides that of the settings to which the outbox belongs."""
    held_back: dict[str, Hold] = field(default_factory=dict, init=False, repr=False)
    """The reason for which the latest attempt left each service's events unsent."""
    find_successor: Callable[[Publisher], Publisher] | None = field(
        default=None, init=False, repr=False
    )
    """A function that returns the signer with the current key, which another process may have rotated."""

    def __post_init__(self) -> None:
        # Programs may pass their own replacement for the door's client.
        if isinstance(self.door, DoorClient):
            self.door.sign_in(self.publisher)
            self.door.wants_signed_receipts = True

    def publish(
        self,
        wire_type: str,
        subject: str,
        data: dict[str, Any] | EventData,
        *,
        event_id: EventId | None = None,
        check: bool = True,
        again: bool = False,
        correction: str | None = None,
        onbehalfof: str | None = None,
        document: str | None = None,
        stated: date | str | None = None,
        replaces: str | None = None,
    ) -> Item:
        """
        Queue an event and try once to send it. Return the item with its receipt, or still queued.

        *data* may be a model or hold models, decimals, dates and UUIDs. Accents are composed (NFC).

        Publishing the same ``event_id`` again is idempotent. Without one, so is repeating the outbox's latest
        event about an item. *again* makes that a new event, and sends a dropped one after all. Raises ``FormFaultsError`` with all schema errors
        before anything is queued (unless ``check=False``), and ``IdUsedError`` for a known id with different
        content. To correct an earlier event, publish it again and give the reason as *correction*. To enter a
        paper document on behalf of another unit, which needs the authority's permission, pass *onbehalfof*,
        *document* and *stated*. These and *replaces* are as for ``Publisher.sign``.
        """
        item = self.queue(
            wire_type,
            subject,
            data,
            event_id=event_id,
            check=check,
            again=again,
            correction=correction,
            onbehalfof=onbehalfof,
            document=document,
            stated=stated,
            replaces=replaces,
        )
        with suppress(
            RetryError
        ):  # The event stays queued: another process is sending, or the door does not answer.
            self.send_once(item.service)
        item = replace(self.outbox.item(item.n), is_repeat=item.is_repeat)
        if (blocker := self.outbox.blocker_of(item)) is not None:
            return replace(item, blocked_by=blocker.id)
        return item

    def queue(
        self,
        wire_type: str,
        subject: str,
        data: dict[str, Any] | EventData,
        *,
        event_id: EventId | None = None,
        check: bool = True,
        again: bool = False,
        correction: str | None = None,
        onbehalfof: str | None = None,
        document: str | None = None,
        stated: date | str | None = None,
        replaces: str | None = None,
    ) -> Item:
        """Queue an event for the next flush. Raises the same errors as ``publish``."""
        event = Outgoing.of(
            wire_type,
            subject,
            data,
            event_id=event_id,
            again=again,
            correction=correction,
            onbehalfof=onbehalfof,
            document=document,
            stated=stated,
            replaces=replaces,
        )
        if check:
            event.check()
        [item] = self.queue_all([event], again=again)
        return item

    def queue_all(self, events: Sequence[Outgoing], *, again: bool = True) -> list[Item]:
        """Queue all of the validated *events*, or raise an error and queue none. With *again*, a dropped one is queued again."""
        if self.is_redirected:
            self._require_own_log()
        items = self.outbox.queue_all(events, self.now(), again=again, origin=self.publisher.origin)
        return [replace(self.confirmed(item), is_repeat=item.is_repeat) for item in items]

    def _require_own_log(self) -> None:
        """Raise :class:`OtherAddressError` unless the address serves this log, or did so before an outage."""
        url, origin = self.door.url, self.publisher.origin
        if self.outbox.knows_address(url, origin):
            return
        try:
            found = self.door.status().get("origin")
        except RetryError as error:
            raise OtherAddressError(url, origin, error) from error
        if found != origin:
            raise OtherAddressError(url, origin)
        self.outbox.keep_address(url, origin)

    def confirmed(self, item: Item) -> Item:
        """
        Check that an event marked as logged really is in the server's log, and return its outbox item.

        The stored receipt may come from another log, or from a log that has since lost its latest entries. If even one event that this signing key sent to
        the same service is missing from the log, the item is marked as unsent, and the next flush
        checks it again.
        """
        if item.state not in IN_LOG or item.signed is None:
            return item
        chain = (item.signed.kid, item.service)
        if chain not in self._confirmed_chains | self._unconfirmed_chains:
            (
                self._confirmed_chains
                if self._log_contains_all_sent_events(*chain)
                else self._unconfirmed_chains
            ).add(chain)
        return item if chain in self._confirmed_chains else self.outbox.reopen(item.n)

    def _log_contains_all_sent_events(self, kid: str, service: str) -> bool:
        """
        Return whether the log contains every event that the outbox has marked as logged for one key and service.

        The log may also contain later events that this outbox signed.
        """
        try:
            log_head = self.door.head(kid, service)
        except RetryError:
            return self.trusts_receipts
        return (
            self._signed_events_since_known_chain_head(self.outbox.head(kid, service), log_head)
            is not None
        )

    def flush(
        self,
        *,
        patience: float = 0.0,
        adopt: bool = False,
        resend: Collection[str] = (),
        give_up: Collection[str] = (),
        review: Callable[[list[Item]], None] | None = None,
    ) -> Flushed:
        """
        Send all unsent events; the argument *patience* is the number of seconds for which to retry transient failures.

        Events that the log has lost in a restore are only reported, unless *resend* or *give_up* has their IDs.
        *review* gets the events to resend first, and raises to keep them lost.

        Raises ``LockedError`` if another process is still sending after *patience* seconds. Raises
        ``ForkedError`` if another system has used the same signing key, unless *adopt* is true; every
        service's chain then continues after the key's last event in the log.
        """
        deadline = self.clock() + patience
        backoff = pauses(self.chance, self.longest_pause)
        numbers: list[int] = []
        if resend or give_up:
            with self._sending(deadline):
                self._decide_lost_events(resend, give_up, review, adopt=adopt)
        while True:
            with self._sending(deadline):
                # Sending compares the chains that it continues.
                errors = self._find_lost_events(self.outbox.services, adopt=adopt)
                waiting = [item.n for item in self.outbox.unsent]
                progress = self._send_round(adopt=adopt)
            numbers += [*self._keep_sending(progress, SERVICES, deadline, adopt=adopt), *waiting]
            pause = next(backoff)
            may_pass = any(isinstance(error, RetryError) for error in errors.values())
            if not may_pass or self.clock() + pause > deadline:
                break
            self.sleep(pause)
        # Another worker may have delivered some events between the rounds.
        items = map(self.outbox.item, dict.fromkeys(numbers))
        settled = tuple(item for item in items if item.state in IN_LOG)
        lost = self.outbox.ever_lost()
        resent = [item for item in settled if item.n in lost]
        return Flushed(
            settled,
            tuple(self.outbox.unsent),
            {service: hold.summary for service, hold in self.held_back.items()},
            {service: _with_explanation(error) for service, error in errors.items()},
            {item.n: hashes for item in resent if (hashes := self._find_missing_files(item))},
            tuple(self.outbox.lost),
            self._find_signer_fault(errors.values()),
        )

    def _find_signer_fault(self, errors: Collection[ThiduaError]) -> str | None:
        for error in errors:
            if isinstance(error, DoorBusyError) and not self.hold_for(error).retry:
                return error.code
        return None

    def _decide_lost_events(
        self,
        resend: Collection[str],
        give_up: Collection[str],
        review: Callable[[list[Item]], None] | None,
        *,
        adopt: bool,
    ) -> None:
        """Queue or drop the lost events with these IDs. A mistyped ID changes nothing."""
        for error in self._find_lost_events((), adopt=adopt).values():
            if isinstance(error, RetryError):
                raise error
        lost = self.outbox.lost
        dropped = select_lost(lost, give_up)
        resent = select_lost(lost, resend)
        if resent and review is not None:
            review(resent)
        for item in dropped:
            self.outbox.drop(item.n)
        for item in resent:
            self.outbox.resend(item)

    def _find_missing_files(self, item: Item) -> tuple[str, ...]:
        """Return the cited files that the server lacks for a resent *item*. The outbox has no files to resend."""
        if item.state is not State.RECORDED:
            return ()
        hashes = dict.fromkeys(cited["sha256"] for cited in citations_in(item.data))
        try:
            return tuple(filter(self.door.lacks_file, hashes))
        except RetryError:
            # Uploading a stored file again does no harm, and no later flush would ask.
            return tuple(hashes)

    @contextmanager
    def _sending(self, deadline: float) -> Iterator[None]:
        """Hold the outbox's lock for sending, waiting for another process until *deadline*, and sign with the current key."""
        with ExitStack() as stack:
            while True:
                try:
                    stack.enter_context(self.outbox.sending())
                    break
                except LockedError:
                    if self.clock() >= deadline:
                        raise
                self.sleep(_LOCK_POLL_SECONDS)
            if self.find_successor is not None:
                self.publisher = self.find_successor(self.publisher)
            self.outbox.leave_sandbox(self.publisher.origin)
            yield

    def _find_lost_events(self, skipped: Collection[str], *, adopt: bool) -> dict[str, ThiduaError]:
        """
        Mark the events that the log has lost in a restore, or has got back. Return what prevented that, by service.

        The current key's chains to the *skipped* services are left out.
        """
        errors: dict[str, ThiduaError] = {}
        service = ""
        try:
            for item in self.outbox.lost:
                service = item.service
                self._settle_if_put_back(item)
            for kid, service in self.outbox.chains:
                if kid != self.publisher.kid:
                    self._compare_former_chain(kid, service)
                elif service in skipped:
                    continue
                elif (forked := self._compare_chain(service)) is not None and not adopt:
                    errors[service] = forked
        except RetryError as error:
            # The other requests would only wait as long again.
            errors[service] = error
        return errors

    def _settle_if_put_back(self, item: Item) -> None:
        """Store the receipt of a lost event that a later recovery has brought back."""
        if item.signed is not None and (receipt := self.fetch_receipt(item.signed.hash)):
            self.outbox.settle([(item.signed.hash, receipt)])

    def _compare_chain(self, service: str) -> ForkedError | None:
        kid = self.publisher.kid
        known = self.outbox.head(kid, service)
        log_head = self.door.head(kid, service)
        if log_head.seq < known.seq and self._is_part_of_own_chain(log_head, kid, service):
            self._mark_lost(kid, service, log_head)
        elif log_head != known and self.fetch_receipt(known.hash) is None:
            return ForkedError(kid, service, known, log_head)
        return None

    def _compare_former_chain(self, kid: str, service: str) -> None:
        """Search backwards by receipts, because the log may have lost the key itself."""
        known = head = self.outbox.head(kid, service)
        while (version := self.outbox.version(head.hash)) is not None:
            reply = self.door.receipt(version.hash)
            if reply.in_log:
                break
            if reply.document.get("code") != Code.RECEIPT_UNKNOWN:
                raise refusal_error(self.door.url, reply)
            head = ChainHead(version.seq - 1, version.prev)
        if head != known:
            self._mark_lost(kid, service, head)

    def _mark_lost(self, kid: str, service: str, head: ChainHead) -> None:
        self._confirmed_chains.clear()
        self.outbox.mark_lost(kid, service, head)

    def send_once(self, service: str) -> None:
        """Send the unsent events and wait for *service* to decide; raise ``LockedError`` if another process is sending."""
        now = self.clock()
        with self._sending(now):
            progress = self._send_round(adopt=False)
        self._keep_sending(progress, [service], now, adopt=False)

    def _keep_sending(
        self,
        progress: _SendAttemptResult,
        awaited: Collection[str],
        deadline: float,
        *,
        adopt: bool,
    ) -> list[int]:
        """
        After a first round, collect the decisions of the *awaited* services, and retry failures until *deadline*.

        Return the numbers of the events that reached the log. The lock is free during every pause, so that other
        workers can send to the services that answer.
        """
        settled: list[int] = []
        backoff = pauses(self.chance, self.longest_pause)
        decision_deadline = progress.started + self.wait
        while True:
            settled += progress.settled
            self.held_back = progress.held
            if progress.settled:
                backoff = pauses(self.chance, self.longest_pause)
                decision_deadline = progress.started + self.wait
            if not self._await_decision(progress, awaited, decision_deadline):
                pause = max(next(backoff), progress.after)
                if not progress.retry or self.clock() + pause > deadline:
                    return settled
                self.sleep(pause)
            try:
                with self._sending(max(deadline, decision_deadline)):
                    progress = self._send_round(adopt=adopt)
            except LockedError:
                return settled

    def _await_decision(
        self, progress: _SendAttemptResult, awaited: Collection[str], deadline: float
    ) -> bool:
        """Return whether one of the *awaited* services decides its pending event before *deadline*."""
        services = [service for service in progress.pending if service in awaited]
        # If the door stops answering, the events are still pending.
        with suppress(RetryError):
            while services and self.clock() < deadline:
                self.sleep(_DECISION_POLL_SECONDS)
                for service in services:
                    reply = self.door.receipt(progress.pending[service])
                    if reply.in_log or not (reply.is_pending or reply.is_retryable):
                        self.outbox.set_stalled(service, is_stalled=False)
                        return True
        return False

    def _seconds_to_wait(self, service: str) -> int:
        """Return how long other services' events wait for this one. Each has a share, so that all get their turn."""
        if self.outbox.is_stalled(service):
            return 0
        return math.ceil(self.wait / len(SERVICES))

    def _send_round(self, *, adopt: bool) -> _SendAttemptResult:
        progress = _SendAttemptResult(self.clock())
        synced: set[tuple[str, str]] = set()
        self._unconfirmed_chains.clear()
        for item in self.outbox.stuck:
            # Releases up to 0.7.0 took a gateway's JSON for the door's rejection.
            if not is_problem(item.answer):
                self.outbox.reopen(item.n)
        if adopt:
            self._adopt_every_chain(progress)
        while run := self.outbox.next_run(progress.held, self.batch, kid=self.publisher.kid):
            service = run[0].service
            try:
                # An event of a former key must not be signed anew if a restore has lost it.
                kids = (self.publisher.kid, *(item.signed.kid for item in run if item.signed))
                if kid := next((kid for kid in kids if (kid, service) not in synced), None):
                    self._sync_chain(progress, kid, service, adopt=adopt)
                    synced.add((kid, service))
                    continue
                run = [item for item in run if not self._store_receipt_if_logged(progress, item)]
                if not run:
                    continue
                versions = self._sign(run)
                replies = self.door.send_all(
                    [version.jws for version in versions], wait=self._seconds_to_wait(service)
                )
                self._apply_replies(progress, versions, replies)
            except DoorUnreachableError as error:
                for waiting in self.outbox.services:
                    progress.block_service(waiting, self.hold_for(error))
            except DoorBusyError as error:
                progress.block_service(service, self.hold_for(error))
        for item in self.outbox.stuck:
            progress.block_service(item.service, hold_of(item.answer or {}, retry=False))
        return progress

    def hold_for(self, error: DoorUnreachableError | DoorBusyError) -> Hold:
        """Return what a failed request means for the unsent events."""
        if isinstance(error, DoorUnreachableError):
            message = message_of(error)
            return Hold(
                message, message, error.denied_code, not error.needs_attention, error.seconds
            )
        refusal = error.problem
        if refusal is None:
            return busy_hold(error.code, error.seconds)
        if error.code == Code.SIGN_IN_REQUIRED:
            refusal = self._find_wrong_origin() or refusal
        retry = bool(refusal.get("retryable")) or not is_signer_fault(refusal)
        return hold_of(refusal, retry=retry, after=error.seconds)

    def _find_wrong_origin(self) -> dict[str, Any] | None:
        """Return the refusal for a wrong origin, if any. A members-only site does not say why it denies a session."""
        with suppress(RetryError):
            origin = self.door.status().get("origin")
            if origin not in (None, self.publisher.origin):
                return problem(
                    Code.AUDIENCE_WRONG, {"given": self.publisher.origin, "expected": origin}
                )
        return None

    def _adopt_every_chain(self, progress: _SendAttemptResult) -> None:
        """Continue from the log for every service, because one without unsent events would fork on its next."""
        for service in SERVICES:
            try:
                self._sync_chain_with_log(progress, service, adopt=True)
            except (DoorUnreachableError, DoorBusyError) as error:
                progress.block_service(service, self.hold_for(error))

    def _sign(self, run: list[Item]) -> list[Version]:
        """Sign a batch of events, and replace the stored checkpoint once one of them names it."""
        self._update_seen_checkpoint()
        versions = self.outbox.sign(run, self.publisher)
        # An event that is sent again after an outage keeps its signature, so it does not name it.
        has_new_signature = versions != [item.signed for item in run]
        if has_new_signature and self._next_checkpoint is not None:
            self.outbox.keep_checkpoint(self._next_checkpoint)
            self._next_checkpoint = None
        return versions

    def _update_seen_checkpoint(self) -> None:
        """
        Choose the log checkpoint that this publisher's next events report having seen.

        This is the one stored from the previous fetch, if it is of the same log. The latest one would not
        reveal a log that was rolled back and has grown again since then.
        """
        now, fetched_at = self.clock(), self._checkpoint_fetched_at
        is_recent = fetched_at is not None and now - fetched_at < _CHECKPOINT_SECONDS
        if is_recent or not isinstance(self.door, DoorClient):
            return
        self._checkpoint_fetched_at = now
        latest = self.door.checkpoint()
        if latest is None or latest.origin != self.publisher.origin:
            # The checkpoint chosen earlier may be a lost one, which must not be named indefinitely.
            if self.publisher.seen is self._chosen_seen:
                self.publisher.seen = None
            self._next_checkpoint = None
            return
        stored = self.outbox.checkpoint(latest.origin)
        named = stored if stored is not None and _is_same_log(stored, latest) else latest
        self._chosen_seen = Seen(size=named.size, root=encode_base64url(named.root))
        self.publisher.seen = self._chosen_seen
        self._next_checkpoint = latest

    def _apply_replies(
        self, progress: _SendAttemptResult, versions: list[Version], replies: list[Reply]
    ) -> None:
        """Update the outbox from the server's replies: each event is logged, pending or permanently rejected."""
        replies = list(map(self._receipt_if_key_ended, versions, replies, strict=False))
        entered = [
            (version, self._original_receipt_if_duplicate(version.hash, reply.document))
            for version, reply in zip(versions, replies, strict=True)
            if reply.in_log
        ]
        self.outbox.settle((version.hash, document) for version, document in entered)
        self.outbox.keep_receipts(
            {token for reply in replies for token in reply.document.get("arrival_receipts", ())}
        )
        progress.settled += [version.n for version, _ in entered]
        service = versions[0].service
        # A service that decided a part of the batch is only slow, and keeps its turn.
        is_stalled = not entered and any(reply.is_pending for reply in replies)
        self.outbox.set_stalled(service, is_stalled=is_stalled)
        for version, reply in zip(versions, replies, strict=True):
            if reply.is_pending:
                if is_stalled:
                    progress.pending.setdefault(service, version.hash)
                    progress.block_service(
                        service, busy_hold(reply.pending_cause, reply.retry_after)
                    )
            elif not reply.in_log:
                retry = reply.is_retryable or reply.document.get("code") in _CHAIN_CODES
                if not retry:
                    self.outbox.stick(version.n, reply.document)
                progress.block_service(
                    service, hold_of(reply.document, retry=retry, after=reply.retry_after)
                )

    def _receipt_if_key_ended(self, version: Version, reply: Reply) -> Reply:
        """Return the receipt of a logged event that the door turns away, such as its own key's replacement; otherwise return *reply*."""
        if reply.in_log or reply.document.get("code") != Code.KEY_EXPIRED:
            return reply
        receipt = self.fetch_receipt(version.hash)
        return reply if receipt is None else replace(reply, document=receipt)

    def _original_receipt_if_duplicate(
        self, event_hash: str, receipt: dict[str, Any]
    ) -> dict[str, Any]:
        """If an event was refused as an exact duplicate of a recorded one, return that one's receipt; otherwise return *receipt*."""
        if receipt.get("code") != Code.DUPLICATE_ID:
            return receipt
        original = self.door.original_receipt(event_hash).document
        is_recorded = original.get("outcome") == "recorded"
        if not is_recorded:
            return receipt
        return {
            **original,
            "already_recorded": True,
            "signed_receipt": receipt.get("signed_receipt"),
        }

    def _sync_chain(
        self, progress: _SendAttemptResult, kid: str, service: str, *, adopt: bool
    ) -> None:
        if kid == self.publisher.kid:
            self._sync_chain_with_log(progress, service, adopt=adopt)
        else:
            self._compare_former_chain(kid, service)

    def _sync_chain_with_log(
        self, progress: _SendAttemptResult, service: str, *, adopt: bool
    ) -> None:
        """
        Fetch the key's last logged event for a service and bring the outbox up to date with it.

        Events that reached the log in the meantime are marked as logged.
        """
        kid = self.publisher.kid
        known, log_head = self.outbox.head(kid, service), self.door.head(kid, service)
        entered = self._signed_events_since_known_chain_head(known, log_head)
        if entered:
            self.outbox.set_stalled(service, is_stalled=False)
        if entered is not None:
            progress.settled += self.outbox.confirm(kid, service)
            for version in entered:
                item = self.outbox.item(version.n)
                if item.signed == version and item.state is State.SIGNED:
                    break  # When resent, this and later events get their existing receipts.
                receipt = self.fetch_receipt(version.hash)
                if receipt is None:
                    raise DoorBusyError(self.door.url, str(Code.RECEIPT_UNKNOWN), 0)
                self.outbox.settle([(version.hash, receipt)])
                progress.settled.append(version.n)
            return
        self._confirmed_chains.clear()
        if log_head.seq < known.seq and self._is_part_of_own_chain(log_head, kid, service):
            self.outbox.mark_lost(kid, service, log_head)
        elif adopt or not self.outbox.has_signed(kid, service):
            if known.seq and self.fetch_receipt(known.hash) is None:
                self._compare_former_chain(kid, service)
            self.outbox.adopt(kid, service, log_head)
        else:
            raise ForkedError(kid, service, known, log_head)

    def _store_receipt_if_logged(self, progress: _SendAttemptResult, item: Item) -> bool:
        """Mark an event as logged if the log already contains it, so that it is not signed again; return whether it did."""
        version, kid = item.signed, self.publisher.kid
        if version is None:
            return False
        if version.kid == kid and version.seq > self.outbox.head(kid, item.service).seq:
            return False
        receipt = self.fetch_receipt(version.hash)
        if receipt is None:
            return False
        self.outbox.settle([(version.hash, receipt)])
        progress.settled.append(item.n)
        return True

    def fetch_receipt(self, event_hash: str) -> dict[str, Any] | None:
        """Fetch an event's receipt, or ``None`` if it is not in the log. Raise ``DoorBusyError`` if that is unknown."""
        reply = self.door.receipt(event_hash)
        if reply.status >= 500:  # noqa: PLR2004 - server error
            raise DoorBusyError(self.door.url, f"HTTP {reply.status}", reply.retry_after)
        if reply.is_pending:
            raise DoorBusyError(self.door.url, reply.pending_cause, reply.retry_after)
        if not reply.in_log:
            return None
        return self._original_receipt_if_duplicate(event_hash, reply.document)

    def _signed_events_since_known_chain_head(
        self, known: ChainHead, found: ChainHead
    ) -> list[Version] | None:
        """
        Return the signed events that lie between two points in a signing key's sequence of events.

        The argument *known* is the earlier point and *found* the later one. Return ``None`` if this outbox
        did not sign all of those events.
        """
        links: list[Version] = []
        link = found
        while link != known:
            version = self.outbox.version(link.hash)
            if version is None or version.seq != link.seq or link.seq <= known.seq:
                return None
            links.append(version)
            link = type(found)(version.seq - 1, version.prev)
        return links[::-1]

    def _is_part_of_own_chain(self, found: ChainHead, kid: str, service: str) -> bool:
        """Return whether this outbox has continued from *found*, which an earlier outbox of the key may have signed."""
        return found.seq == 0 or self.outbox.has_continued(kid, service, found)


def _with_explanation(error: ThiduaError) -> str:
    """Return an error's message, followed by what the server said about a temporary refusal."""
    refusal = error.problem if isinstance(error, DoorBusyError) else None
    if refusal is None or not refusal.get("retryable"):
        return message_of(error)
    return concat(message_of(error), ": ", problem_reason(refusal))
