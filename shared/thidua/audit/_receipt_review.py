"""
Verification check V18: the log must agree with the receipts and signed events that publishers kept.

An arrival receipt confirms that an event was queued, but does not promise a log entry: a service rejects,
without logging it, an event that does not follow its signing key's previous event. Each service processes its
events in order of arrival. An event is therefore *owed* an entry if, when its service moved on to a later
arrival, it was the next event of its key and the key was active.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

from thidua.audit._caveats import (
    CLOCK_TOLERANCE_MS,
    Caveat,
    Severity,
    affected_results,
    format_time,
    short_type,
)
from thidua.client.receipts import DOOR, hash_in
from thidua.clock import format_ms, from_ms, parse_ms, to_ms
from thidua.contracts import CONTRACTS, service_of
from thidua.contracts.envelope import EnvelopeError, FormError, read_envelope
from thidua.deciding import Refused
from thidua.deciding.log_control import LOG_CONTROL_EVENTS
from thidua.deciding.log_index import judged_by, open_jws, service_source
from thidua.deciding.state import CycleAtRestError
from thidua.errors import RejectError
from thidua.refusals import CATALOGUE, Stage
from thidua.signing import VerifyingKey, parse_jws, parse_payload

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from thidua.audit._power_review import Restore
    from thidua.audit.authentic import Authenticity
    from thidua.client._receipt_files import KeptReceipts
    from thidua.client.receipts import ReceiptClaims
    from thidua.contracts import Event
    from thidua.contracts.envelope import Envelope
    from thidua.deciding.registry import Key
    from thidua.deciding.state import Folded
    from thidua.log.entry import Entry
    from thidua.signing import ParsedJws


class _LoggedEventDetails(NamedTuple):
    """What the log says about an event that a receipt names."""

    position: int
    rx_ms: int
    is_recorded: bool
    refusal_code: str | None
    signed_ms: int | None
    is_confirmed: bool


@dataclass(slots=True)
class _Arrival:
    """
    An event that the door confirmed as queued, in an arrival receipt.

    ``is_owed`` tells whether the log must contain the event. It is ``None`` until the event's service has
    logged a later arrival.
    """

    hash: str
    rx_ms: int
    origin: str
    jws: ParsedJws
    preceding: Sequence[str]
    is_owed: bool | None = None


class ReceiptReview:
    """A checker that compares publishers' receipts with the log while it is replayed. Its memory grows only with the receipts."""

    def __init__(
        self,
        kept: KeptReceipts,
        authentic: Authenticity,
        folds: Mapping[str, Folded[Any]],
        report: Callable[[Caveat], None],
    ) -> None:
        self.passed = 0
        self._kept = kept
        self._authentic = authentic
        self._folds = folds
        self._report = report
        self._sandbox = authentic.origin.startswith("sandbox/")
        self._envelopes = {
            name: envelope for name, jws in kept.events.items() if (envelope := _read_envelope(jws))
        }
        self._arrivals = [
            _Arrival(name, parse_ms(claims.rx), claims.origin, jws, claims.hashes[:index])
            for claims, jws in kept.arrivals
            for index, name in enumerate(claims.hashes)
        ]
        self._waiting: dict[str, list[_Arrival]] = {}
        for arrival in sorted(self._arrivals, key=lambda arrival: -arrival.rx_ms):
            if envelope := self._envelopes.get(arrival.hash):
                queue = self._queue_name(service_of(envelope.type) or "", envelope.subject)
                self._waiting.setdefault(queue, []).append(arrival)
        self._receipts_by_position: dict[int, list[ReceiptClaims]] = {}
        for claims, _ in kept.receipts:
            self._receipts_by_position.setdefault(claims.position, []).append(claims)
        self._wanted = {
            *kept.events,
            *(envelope.prev for envelope in self._envelopes.values()),
            *(arrival.hash for arrival in self._arrivals),
            *(claims.hash for claims, _ in kept.receipts),
            *(claims.hash for claims, _ in kept.countersignatures),
        }
        self._logged: dict[str, _LoggedEventDetails] = {}
        self._matching: set[ReceiptClaims] = set()

    def is_confirmed(self, event: Event) -> bool:
        """Return whether the publisher has confirmed the arrival time of *event*, with the same key that signed the event."""
        return any(
            (claims.origin, claims.rx, jws.kid)
            == (self._authentic.origin, format_ms(to_ms(event.rx)), event.kid)
            and _is_signed_by(jws, self._authentic.key(event.kid))
            for claims, jws in self._kept.countersignatures
            if claims.hash == event.hash
        )

    def before_entry(self, entry: Entry) -> None:
        """
        Determine which of the queued events that arrived before this log entry should have been logged by now.

        Call this before the replay applies the entry.
        """
        subject = _subject_of(entry) if self._sandbox else ""
        waiting = self._waiting.get(self._queue_name(judged_by(entry), subject))
        while waiting and waiting[-1].rx_ms < entry.rx_ms:
            arrival = waiting.pop()
            arrival.is_owed = self._is_next_in_chain(arrival)

    def observe(self, entry: Entry, event: Event | None) -> None:
        """Remember a log entry if one of the publishers' receipts refers to it."""
        claimed = self._receipts_by_position.get(entry.position, ())
        self._matching.update(claims for claims in claimed if claims.names(entry))
        name = hash_in(entry) if event is None else event.hash
        if name not in self._wanted:
            return
        self._logged[name] = _LoggedEventDetails(
            entry.position,
            entry.rx_ms,
            entry.is_recorded,
            None if entry.refused is None else str(entry.refused["code"]),
            None if event is None else to_ms(event.time),
            event is not None and self.is_confirmed(event),
        )
        if event is None and name in self._kept.events:
            self._replay_schema_refusal(entry, self._kept.events[name])

    def finish(self, restores: Sequence[Restore]) -> None:
        """Compare every receipt with the log."""
        for claims, jws in self._kept.receipts:
            if self._is_signed_by_door(jws, claims.origin, claims.hash):
                self._compare_receipt_with_log(claims, jws, restores)
        for arrival in self._arrivals:
            if self._is_signed_by_door(arrival.jws, arrival.origin, arrival.hash):
                self._compare_arrival_receipt_with_log(arrival, restores)
        for claims_of_publisher, _ in self._kept.countersignatures:
            logged = self._logged.get(claims_of_publisher.hash)
            if logged is not None and logged.is_confirmed:
                self.passed += 1
            else:
                self._add_caveat(
                    "receipt-unproven",
                    Severity.INCONCLUSIVE,
                    claims_of_publisher.hash,
                    "chữ ký xác nhận không khớp khóa hoặc thời điểm nhận trong sổ",
                    "the countersignature does not match the event's key or arrival time in the log",
                )
        receipted = {
            *(claims.hash for claims, _ in self._kept.receipts),
            *(arrival.hash for arrival in self._arrivals),
        }
        for name in self._kept.events:
            if name not in receipted and name not in self._logged:
                self._add_caveat(
                    "event-not-logged",
                    Severity.WARNING,
                    name,
                    "không có trong sổ, và không có biên nhận cho thấy cổng đã nhận",
                    "not in the log, and no receipt shows that the door received it",
                )

    def _queue_name(self, service: str, subject: str) -> str:
        # A sandbox keeps one clock for each subject.
        return f"{service} {subject}" if self._sandbox else service

    def _is_next_in_chain(self, arrival: _Arrival) -> bool:
        envelope, kid = self._envelopes[arrival.hash], self._kept.events[arrival.hash].kid
        key, contract = self._authentic.key(kid), CONTRACTS.get(envelope.type)
        head = self._authentic.head(service_of(envelope.type) or "", kid)
        previous = self._logged.get(envelope.prev)
        # Otherwise a publisher could frame the operator by sending two events in the wrong order.
        follows_previous = (
            previous is None or previous.rx_ms < arrival.rx_ms or envelope.prev in arrival.preceding
        )
        return (
            (head.seq + 1, head.hash) == (envelope.seq, envelope.prev)
            and follows_previous
            and key is not None
            and key.status == "active"
            and key.may_sign(envelope.type)
            and not key.has_expired(from_ms(arrival.rx_ms))
            and not (contract is not None and contract.data in LOG_CONTROL_EVENTS)
        )

    def _is_signed_by_door(self, jws: ParsedJws, origin: str, name: str) -> bool:
        key = self._authentic.key(jws.kid)
        is_door = key is not None and key.owner == service_source(DOOR)
        if origin == self._authentic.origin and is_door and _is_signed_by(jws, key):
            return True
        self._add_caveat(
            "receipt-invalid",
            Severity.INCONCLUSIVE,
            name,
            "biên nhận không do cổng của sổ này ký",
            "the receipt was not signed by this log's door",
        )
        return False

    def _compare_receipt_with_log(
        self, claims: ReceiptClaims, jws: ParsedJws, restores: Sequence[Restore]
    ) -> None:
        if claims in self._matching:
            self.passed += 1
            return
        logged, time = self._logged.get(claims.hash), format_time(parse_ms(claims.rx))
        vi = f"biên nhận ghi mục {claims.position}, {claims.outcome}, nhận lúc {time}"
        en = f"the receipt states entry {claims.position}, {claims.outcome}, received at {time}"
        is_declared = any(
            restore.kept < claims.position and _can_explain(restore, parse_ms(claims.rx), logged)
            for restore in restores
        )
        if logged is None and claims.position > self._authentic.position and not is_declared:
            vi += "; bản sao này ngắn hơn: bản sao đã cũ, hoặc sổ đã bị lùi"
            en += "; this copy is shorter: it is out of date, or the log was rolled back"
            self._add_caveat("receipt-unproven", Severity.INCONCLUSIVE, claims.hash, vi, en)
        elif logged is None:
            vi, en = f"{vi}; sổ không có sự kiện này", f"{en}; the log does not have the event"
            self._report_contradicted_receipt("event-dropped", claims.hash, jws, vi, en)
        else:
            vi += f"; sổ có một mục khác, nhận lúc {format_time(logged.rx_ms)}"
            en += f"; the log has a different entry, received at {format_time(logged.rx_ms)}"
            if is_declared and logged.is_recorded == (claims.outcome == "recorded"):
                vi, en = f"{vi}, gửi lại sau khi khôi phục", f"{en}, resent after a restore"
                self._add_caveat("event-resent", Severity.WARNING, claims.hash, vi, en)
            else:
                self._report_contradicted_receipt("entry-changed", claims.hash, jws, vi, en)

    def _compare_arrival_receipt_with_log(
        self, arrival: _Arrival, restores: Sequence[Restore]
    ) -> None:
        name, logged = arrival.hash, self._logged.get(arrival.hash)
        vi = f"cổng ký nhận lúc {format_time(arrival.rx_ms)}"
        en = f"the door signed for it at {format_time(arrival.rx_ms)}"
        if logged is None:
            vi, en = f"{vi}, nhưng sổ không có", f"{en}, but it is not in the log"
        elif logged.rx_ms == arrival.rx_ms:
            self.passed += 1
            return
        else:
            time = format_time(logged.rx_ms)
            vi, en = f"{vi}, nhưng sổ ghi {time}", f"{en}, but the log dates it {time}"
        if logged is not None and logged.rx_ms < arrival.rx_ms:
            # The door signs for a resent event again, but no event arrives before it is signed.
            earliest = (logged.signed_ms or 0) - CLOCK_TOLERANCE_MS
            if logged.rx_ms < earliest <= arrival.rx_ms and not logged.is_confirmed:
                vi, en = f"{vi}, trước cả lúc ký", f"{en}, before it was signed"
                self._report_contradicted_receipt("event-redated", name, arrival.jws, vi, en)
            else:
                vi, en = (
                    f"{vi}; chỉ đúng nếu đã gửi hai lần",
                    f"{en}; correct only if it was sent twice",
                )
                self._add_caveat("event-resent", Severity.WARNING, name, vi, en)
        elif (
            logged is not None
            and (logged.is_recorded or self._was_refused_alike(arrival, logged))
            and any(_can_explain(restore, arrival.rx_ms, logged) for restore in restores)
        ):
            vi, en = f"{vi}, gửi lại sau khi khôi phục", f"{en}, resent after a restore"
            self._add_caveat("event-resent", Severity.WARNING, name, vi, en)
        elif arrival.is_owed:
            kind = "event-dropped" if logged is None else "event-redated"
            self._report_contradicted_receipt(kind, name, arrival.jws, vi, en)
        elif arrival.is_owed is not None:
            vi += "; khi đó sự kiện không nối tiếp chuỗi của một khóa còn hiệu lực"
            en += "; it did not continue the chain of an active key at that time"
            self._add_caveat("event-not-logged", Severity.WARNING, name, vi, en)
        else:
            has_event = name in self._envelopes
            vi += "; dịch vụ chưa xét đến" if has_event else "; cần kèm sự kiện đã ký"
            en += (
                "; the service has not reached it in this copy"
                if has_event
                else "; add the signed event to the receipts"
            )
            self._add_caveat("receipt-unproven", Severity.INCONCLUSIVE, name, vi, en)

    def _was_refused_alike(self, arrival: _Arrival, logged: _LoggedEventDetails) -> bool:
        """Return whether a receipt for this same arrival shows the log's refusal, so that the later date did not cause it."""
        return any(
            (claims.hash, claims.code, parse_ms(claims.rx))
            == (arrival.hash, logged.refusal_code, arrival.rx_ms)
            for claims, _ in self._kept.receipts
        )

    def _replay_schema_refusal(self, entry: Entry, jws: ParsedJws) -> None:
        """
        Recheck an event that the log lists as having failed schema validation.

        The log stores only the hash of such an event, so the publisher's own copy is used.
        """
        try:
            event = open_jws(jws, from_ms(entry.rx_ms)).event
        except (EnvelopeError, FormError):
            self.passed += 1
            return
        version, fold = int(entry.by.partition("/")[2]), self._folds.get(judged_by(entry))
        is_malformed: bool | None = None
        if service_of(event.type) != judged_by(entry):
            is_malformed = False
        elif event.since > version:
            is_malformed = True
        elif fold is not None:
            with suppress(CycleAtRestError):
                judgement = fold.judge.judge(event, fold.view(version=version), event.rx)
                is_malformed = (
                    isinstance(judgement, Refused) and CATALOGUE[judgement.code].stage is Stage.FORM
                )
        vi = "sổ ghi là sai dạng, nhưng bản bên gửi giữ có cùng mã băm và đúng mẫu"
        en = "refused as malformed, but the publisher's copy has the same hash and matches the schema"
        if is_malformed:
            self.passed += 1
        elif is_malformed is None:
            vi, en = f"{vi}; chưa xét lại được", f"{en}; it could not be judged again here"
            self._add_caveat("receipt-unproven", Severity.INCONCLUSIVE, jws.hash, vi, en)
        else:
            self._add_caveat("event-wrongly-refused", Severity.FAILURE, jws.hash, vi, en)

    def _report_contradicted_receipt(
        self, kind: str, name: str, receipt: ParsedJws, vi: str, en: str
    ) -> None:
        """
        Report that the log contradicts a receipt.

        If the key that signed the receipt was revoked, it may have been stolen, so the finding is
        inconclusive instead of a failure.
        """
        key = self._authentic.key(receipt.kid)
        if key is not None and key.status == "revoked":
            vi, en = f"{vi}; khóa của cổng đã bị thu hồi", f"{en}; the door's key has been revoked"
            self._add_caveat(kind, Severity.INCONCLUSIVE, name, vi, en)
        else:
            self._add_caveat(kind, Severity.FAILURE, name, vi, en)

    def _add_caveat(self, kind: str, severity: Severity, name: str, vi: str, en: str) -> None:
        label, envelope, logged = name, self._envelopes.get(name), self._logged.get(name)
        affects: tuple[str, ...] = ()
        if envelope is not None:
            label = f"{short_type(envelope.type)} ({self._kept.events[name].kid}) {name}"
            ballot = getattr(envelope.data, "ballot", None)
            affects = affected_results(service_of(envelope.type) or "", envelope.subject, ballot)
        position = None if logged is None else logged.position
        self._report(Caveat(kind, "V18", position, f"{label}: {vi}", en, affects, severity))


def _can_explain(restore: Restore, received_ms: int, logged: _LoggedEventDetails | None) -> bool:
    """
    Return whether *restore* could have lost or moved an event that was received at *received_ms*.

    A restore with pending events keeps the log's old time, so its signed time counts too. Because that time
    could be post-dated, it explains only an event that kept its arrival time or was resent after that time.
    """
    if received_ms <= restore.rx_ms:
        return True
    return received_ms <= restore.signed_ms and (
        logged is None or logged.rx_ms == received_ms or logged.rx_ms >= restore.signed_ms
    )


def _read_envelope(jws: ParsedJws) -> Envelope | None:
    """Return an event's envelope even if its data is invalid, because the log records such an event as refused."""
    try:
        return read_envelope(jws.payload)
    except FormError as error:
        return error.envelope
    except EnvelopeError:
        return None


def _subject_of(entry: Entry) -> str:
    if entry.said is not None:
        return str(entry.said["subject"])
    try:
        return str(parse_payload(parse_jws(entry.jws or b"").payload).get("subject"))
    except RejectError:
        return ""  # The replay reports this entry next.


def _is_signed_by(jws: ParsedJws, key: Key | None) -> bool:
    if key is None:
        return False
    try:
        jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
    except RejectError:
        return False
    return True
