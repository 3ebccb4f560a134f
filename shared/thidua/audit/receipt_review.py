"""
Verification check V18: the log must agree with the receipts and signed events that publishers kept.

An arrival receipt confirms that an event was queued, but does not promise a log entry: a service rejects,
without logging it, an event that does not follow its signing key's previous event. Each service processes its
events in order of arrival. An event is therefore *owed* an entry if, when its service moved on to a later
arrival, it was the next event of its key. :mod:`thidua.audit.causes` decides what can explain a difference.
"""

import json
import unicodedata
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, Final, NamedTuple

from thidua.audit.causes import Cause, Causes, Loss
from thidua.audit.caveats import (
    CLOCK_TOLERANCE_MS,
    Caveat,
    Concern,
    Severity,
    affected_results,
    format_time,
    printable,
    short_type,
)
from thidua.audit.repair.concerns import name_silent_office
from thidua.audit.repair.lost_events import FirstArrival
from thidua.audit.repair.review import AuditedLog, RepairReview
from thidua.audit.summaries import describe_event, format_day, office_names
from thidua.client.receipts import DOOR, ReceiptClaims, hash_in
from thidua.clock import format_ms, from_ms, parse_ms, to_ms
from thidua.contracts import CONTRACTS, SERVICES, Event, service_of
from thidua.contracts.envelope import Envelope, EnvelopeError, FormError, read_envelope
from thidua.deciding import Refused
from thidua.deciding.log_control import LOG_CONTROL_EVENTS
from thidua.deciding.log_index import judged_by, open_jws, service_key_id, service_source
from thidua.deciding.state import CycleAtRestError, Folded
from thidua.errors import RejectError
from thidua.language import Bilingual, Language, both, concat, in_language
from thidua.refusals import CATALOGUE, Code, Stage
from thidua.signing import ParsedJws, VerifyingKey, parse_jws, parse_payload
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.audit.repair.log_tail import Logged
lazy from thidua.client.receipt_files import KeptReceipts
lazy from thidua.deciding.registry import Key
lazy from thidua.log.entry import Entry

_UNPROVEN: Final = Bilingual(
    "có biên nhận chưa đối chiếu được với bản sao này",
    "has a receipt that this copy of the log can neither confirm nor contradict",
)
_SUMMARIES: Final = {
    "event-dropped": Bilingual(
        "đã được máy chủ nhận nhưng không có trong sổ", "was received but is not in the log"
    ),
    "event-redated": Bilingual(
        "được máy chủ ký nhận lúc {received}, nhưng sổ ghi nhận lúc {logged}",
        "was received at {received}, but the log dates it {logged}",
    ),
    "entry-changed": Bilingual(
        "có trong sổ, nhưng không đúng vị trí, thời điểm hoặc kết quả ghi trên biên nhận",
        "is in the log, but not with the place, time or decision that its receipt shows",
    ),
    "event-wrongly-refused": Bilingual(
        "đúng mẫu nhưng bị từ chối với lý do sai mẫu", "was valid but was refused as malformed"
    ),
    "receipt-invalid": Bilingual(
        "có biên nhận không do máy chủ của sổ này ký",
        "has a receipt that this log's server did not sign",
    ),
}


class _LoggedEventDetails(NamedTuple):
    """What the log says about an event that a receipt names."""

    position: int
    rx_ms: int
    signed_ms: int | None
    is_confirmed: bool
    event: Event | None


class _RestoredLoss(NamedTuple):
    """A contradicted receipt that a restore could explain, with the kind and the text of its finding."""

    kind: str
    shown: FirstArrival
    text: Bilingual
    cause: Cause


@dataclass(slots=True)
class _Arrival:
    """
    An event that the door confirmed as queued, in an arrival receipt.

    ``is_owed`` tells whether the log must contain the event. It is ``None`` until the event's service has
    logged a later arrival, which is the entry ``overtaken_by``.
    """

    hash: str
    rx_ms: int
    origin: str
    jws: ParsedJws
    preceding: Sequence[str]
    is_owed: bool | None = None
    overtaken_by: Entry | None = None


class ReceiptReview:
    """A checker that compares publishers' receipts with the log while it is replayed."""

    def __init__(
        self,
        kept: KeptReceipts,
        authentic: Authenticity,
        folds: Mapping[str, Folded[Any]],
        report: Callable[[Caveat], None],
        causes: Causes,
        is_of_this_log: Callable[[int, str], bool],
    ) -> None:
        self.passed = 0
        self.confirmed: set[str] = set()
        self.examined_restores: set[Cause] = set()
        self._kept = kept
        self._authentic = authentic
        self._folds = folds
        self._report = report
        self._causes = causes
        self._is_of_this_log = is_of_this_log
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
        self._received: dict[str, list[int]] = {}
        for claims, _ in kept.receipts:
            self._receipts_by_position.setdefault(claims.position, []).append(claims)
            self._received.setdefault(claims.hash, []).append(parse_ms(claims.rx))
        for arrival in self._arrivals:
            self._received.setdefault(arrival.hash, []).append(arrival.rx_ms)
        self._wanted = {
            *kept.events,
            *(envelope.prev for envelope in self._envelopes.values()),
            *self._received,
            *(claims.hash for claims, _ in kept.countersignatures),
        }
        self._logged: dict[str, _LoggedEventDetails] = {}
        self._matching: set[ReceiptClaims] = set()
        self._restored: list[_RestoredLoss] = []
        self._first_published: dict[str, int] = {}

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
            arrival.overtaken_by = entry

    def observe(self, entry: Entry, event: Event | None) -> None:
        """Remember a log entry if one of the publishers' receipts refers to it."""
        claimed = self._receipts_by_position.get(entry.position, ())
        self._matching.update(claims for claims in claimed if claims.names(entry))
        if event is not None and not event.source.startswith("/services/"):
            self._first_published.setdefault(event.source, min(entry.rx_ms, to_ms(event.time)))
        name = hash_in(entry) if event is None else event.hash
        if name not in self._wanted:
            return
        self._logged[name] = _LoggedEventDetails(
            entry.position,
            entry.rx_ms,
            None if event is None else to_ms(event.time),
            event is not None and self.is_confirmed(event),
            event,
        )
        if event is None and name in self._kept.events:
            self._replay_schema_refusal(entry, self._kept.events[name])

    def finish(self, log: AuditedLog, *, is_of_one_office: bool) -> None:
        """Compare every receipt with the log."""
        for claims, jws in self._kept.receipts:
            if self._is_signed_by_door(jws, claims.origin, claims.hash):
                self._compare_receipt_with_log(claims, jws)
        for arrival in self._arrivals:
            if self._is_signed_by_door(arrival.jws, arrival.origin, arrival.hash):
                self._compare_arrival_receipt_with_log(arrival)
        if self._restored:
            self._review_repair(log, is_of_one_office=is_of_one_office)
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
        for name in self._kept.events:
            if name not in self._received and name not in self._logged:
                self._add_caveat(
                    "event-not-logged",
                    Severity.WARNING,
                    name,
                    "không có trong sổ, và không có biên nhận cho thấy cổng đã nhận",
                    "not in the log, and no receipt shows that the door received it",
                )

    def list_silent_offices(self, restore: Cause) -> tuple[Concern, ...]:
        """Name the offices that had published before a restore, but gave no receipt of that time."""
        gave = {
            envelope.source
            for name, envelope in self._envelopes.items()
            if any(rx_ms <= restore.restored_ms for rx_ms in self._received.get(name, ()))
        }
        names = office_names(self._authentic)
        return tuple(
            name_silent_office(names, source)
            for source, first_ms in self._first_published.items()
            if first_ms <= restore.restored_ms and source not in gave
        )

    def _review_repair(self, log: AuditedLog, *, is_of_one_office: bool) -> None:
        """Report the losses that a restore could explain. Only an office's check of its own receipts can pass."""
        losses = [loss.shown for loss in self._restored]
        self.examined_restores = {loss.restore for loss in losses}
        review = RepairReview(log, losses, self._kept.events, self.confirmed)
        returned: Mapping[str, Logged] = {}
        if is_of_one_office:
            caveat, returned = review.check_one_office()
        else:
            last = max(self.examined_restores, key=lambda restore: restore.position)
            caveat = review.examine(self.list_silent_offices(last))
        self._report(caveat)
        for kind, shown, text, cause in self._restored:
            name = shown.hash
            if caveat.severity is Severity.WARNING:
                self.passed += 1
                self._report_resent(name, text, returned.get(name))
            else:
                self._add_caveat(
                    kind, caveat.severity, name, *text, received_ms=shown.rx_ms, cause=cause
                )

    def _report_resent(self, name: str, text: Bilingual, standing: Logged | None) -> None:
        if standing is None and name not in self._logged:
            vi = f"{text.vi}; sự kiện không có hiệu lực nên không cần gửi lại"
            en = f"{text.en}; it had no effect, and need not be resent"
            self._add_caveat("event-not-logged", Severity.WARNING, name, vi, en)
            return
        vi = f"{text.vi}, gửi lại sau khi khôi phục"
        en = f"{text.en}, resent after a restore"
        if standing is not None and standing.hash != name:
            vi += f" (nhập lại ở mục {standing.position})"
            en += f" (entered again as entry {standing.position})"
        self._add_caveat("event-resent", Severity.WARNING, name, vi, en)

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
            # The door signs only for a key that it knows, so an unknown key has lost its registration too.
            and (key is None or key.may_sign(envelope.type))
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

    def _compare_receipt_with_log(self, claims: ReceiptClaims, jws: ParsedJws) -> None:
        if claims in self._matching:
            self.confirmed.add(claims.hash)
            self.passed += 1
            return
        name, received_ms = claims.hash, parse_ms(claims.rx)
        logged, time = self._logged.get(name), format_time(received_ms)
        vi = f"biên nhận ghi mục {claims.position}, {claims.outcome}, nhận lúc {time}"
        en = f"the receipt states entry {claims.position}, {claims.outcome}, received at {time}"
        loss = self._loss(name, claims.position, received_ms)
        is_beyond_copy = claims.position > self._authentic.position
        if logged is None and is_beyond_copy and self._causes.find(loss) is None:
            vi += "; bản sao này ngắn hơn: bản sao đã cũ, hoặc sổ đã bị lùi"
            en += "; this copy is shorter: it is out of date, or the log was rolled back"
            self._add_caveat("receipt-unproven", Severity.INCONCLUSIVE, name, vi, en)
            return
        if logged is None:
            vi, en = f"{vi}; sổ không có sự kiện này", f"{en}; the log does not have the event"
        else:
            vi += f"; sổ có một mục khác, nhận lúc {format_time(logged.rx_ms)}"
            en += f"; the log has a different entry, received at {format_time(logged.rx_ms)}"
        self._report_loss(
            "event-dropped" if logged is None else "entry-changed",
            name,
            loss._replace(receipt_key=jws.kid),
            Bilingual(vi, en),
            claims,
        )

    def _compare_arrival_receipt_with_log(self, arrival: _Arrival) -> None:
        name, logged = arrival.hash, self._logged.get(arrival.hash)
        vi = f"cổng ký nhận lúc {format_time(arrival.rx_ms)}"
        en = f"the door signed for it at {format_time(arrival.rx_ms)}"
        if logged is None:
            vi, en = f"{vi}, nhưng sổ không có", f"{en}, but it is not in the log"
        elif logged.rx_ms == arrival.rx_ms:
            self.confirmed.add(name)
            self.passed += 1
            return
        else:
            time = format_time(logged.rx_ms)
            vi, en = f"{vi}, nhưng sổ ghi {time}", f"{en}, but the log dates it {time}"
            if logged.rx_ms < arrival.rx_ms:
                self._compare_earlier_entry(arrival, logged, vi, en)
                return
        loss = self._loss_from_queue(arrival)
        if arrival.is_owed or self._causes.find(loss):
            self._report_loss(
                "event-dropped" if logged is None else "event-redated",
                name,
                loss._replace(receipt_key=arrival.jws.kid),
                Bilingual(vi, en),
            )
        elif arrival.is_owed is not None:
            vi += "; khi đó sự kiện không nối tiếp chuỗi của khóa"
            en += "; it did not continue its key's chain at that time"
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

    def _compare_earlier_entry(
        self, arrival: _Arrival, logged: _LoggedEventDetails, vi: str, en: str
    ) -> None:
        # The door signs for a resent event again, but no event arrives before it is signed.
        earliest = (logged.signed_ms or 0) - CLOCK_TOLERANCE_MS
        if logged.rx_ms < earliest <= arrival.rx_ms and not logged.is_confirmed:
            text = Bilingual(f"{vi}, trước cả lúc ký", f"{en}, before it was signed")
            # No loss of entries makes an event earlier, hence the position 0.
            loss = Loss(0, received_ms=arrival.rx_ms, receipt_key=arrival.jws.kid)
            self._report_loss("event-redated", arrival.hash, loss, text)
        else:
            vi += "; chỉ đúng nếu đã gửi hai lần"
            en += "; correct only if it was sent twice"
            self._add_caveat("event-resent", Severity.WARNING, arrival.hash, vi, en)

    def _loss(self, name: str, position: int, received_ms: int) -> Loss:
        """Describe the loss of an event that belonged at *position*."""
        logged, envelope, seen = self._logged.get(name), self._envelopes.get(name), 0
        signed = self._kept.events.get(name) or (logged and logged.event)
        if signed:
            seen = self._causes.last_restore_seen(signed.kid, arrived_before=received_ms)
        checkpoint = envelope and envelope.seen
        if checkpoint and self._is_of_this_log(checkpoint.size, checkpoint.root):
            seen = max(seen, checkpoint.size)
        if logged is None:
            return Loss(position, seen, received_ms)
        return Loss(min(position, logged.position), seen, received_ms, logged.rx_ms)

    def _loss_from_queue(self, arrival: _Arrival) -> Loss:
        name, later = arrival.hash, arrival.overtaken_by
        if later is None:
            return self._loss(name, self._authentic.position + 1, arrival.rx_ms)
        kids = self._kept.events[name].kid, service_key_id(judged_by(later))
        loss = self._loss(name, later.position, arrival.rx_ms)
        return loss._replace(overtaken_ms=later.rx_ms, needed_keys=kids)

    def _replay_schema_refusal(self, entry: Entry, jws: ParsedJws) -> None:
        """
        Recheck an event that the log lists as having failed schema validation.

        The log stores only the hash of such an event, so the publisher's own copy is used.
        """
        try:
            event = open_jws(jws, from_ms(entry.rx_ms)).event
        except EnvelopeError, FormError:
            self.passed += 1
            return
        version, fold = int(entry.by.partition("/")[2]), self._folds.get(judged_by(entry))
        is_malformed: bool | None = None
        if service_of(event.type) != judged_by(entry):
            is_malformed = False
        elif event.since > version:
            is_malformed = True
        elif fold is not None and not _may_need_newer_unicode(entry, jws):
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

    def _report_loss(
        self, kind: str, name: str, loss: Loss, text: Bilingual, claims: ReceiptClaims | None = None
    ) -> None:
        """Report that the log contradicts a receipt. A possible cause makes that inconclusive, and a restore is replayed."""
        cause = self._causes.find(loss)
        restore = self._causes.first_restore(loss)
        if cause is None:
            self._add_caveat(kind, Severity.FAILURE, name, *text, received_ms=loss.received_ms)
        elif restore is None:
            self._add_caveat(
                kind, Severity.INCONCLUSIVE, name, *text, received_ms=loss.received_ms, cause=cause
            )
        else:
            shown = FirstArrival(name, loss.received_ms or 0, restore)
            if claims is not None:
                shown = shown._replace(position=claims.position, refusal=claims.code)
            self._restored.append(_RestoredLoss(kind, shown, text, cause))

    def _add_caveat(
        self,
        kind: str,
        severity: Severity,
        name: str,
        vi: str,
        en: str,
        *,
        received_ms: int | None = None,
        cause: Cause | None = None,
    ) -> None:
        label, envelope, logged = name, self._envelopes.get(name), self._logged.get(name)
        affects: tuple[str, ...] = ()
        if envelope is not None:
            label = f"{short_type(envelope.type)} ({self._kept.events[name].kid}) {name}"
            ballot = getattr(envelope.data, "ballot", None)
            affects = affected_results(service_of(envelope.type) or "", envelope.subject, ballot)
        position = None if logged is None else logged.position
        why = Bilingual("", "")
        if cause is not None:
            why = Bilingual(
                f"; {cause.vi} có thể là nguyên nhân", f"; {cause.en} could have caused this"
            )
        summary = ""
        if severity is Severity.WARNING:
            # Without a summary, nothing else tells an English reader which event is meant.
            en = f"{label}: {en}"
        else:
            summary = concat(self._summarise(kind, name, received_ms), both(*why), ".")
        vi, en = f"{label}: {vi}{why.vi}", en + why.en
        caveat = Caveat(kind, "V18", position, vi, en, affects, severity, summary=summary)
        self._report(replace(caveat, is_of_loss=cause is not None and cause.is_restore))

    def _event_named(self, name: str) -> Envelope | Event | None:
        if name in self._envelopes or name not in self._logged:
            return self._envelopes.get(name)
        return self._logged[name].event

    def _summarise(self, kind: str, name: str, received_ms: int | None) -> str:
        logged = self._logged.get(name)
        logged_ms = 0 if logged is None else logged.rx_ms
        received_ms = received_ms or min(self._received.get(name, [logged_ms]))
        if event := self._event_named(name):
            names, who = office_names(self._authentic), event.onbehalfof or event.source
            what = describe_event(names, who, event.type, received_ms)
        else:
            day = format_day(received_ms)
            what = both(f"Sự kiện {name} ngày {day.vi}", f"The event {name} of {day.en}")
        times = {"received": format_time(received_ms), "logged": format_time(logged_ms)}
        vi, en = (text.format(**times) for text in _SUMMARIES.get(kind, _UNPROVEN))
        return concat(what, " ", both(vi, en))


def needed_keys(kept: KeptReceipts) -> set[str]:
    """Return the keys whose end can make a service turn away one of the kept events."""
    senders = {jws.kid for jws in kept.events.values()}
    return senders | {service_key_id(service) for service in SERVICES}


def unused_file_caveats(kept: KeptReceipts) -> Iterator[Caveat]:
    """Name each file of a folder that was left out. It could be a paper, or receipts that contradict the log."""
    for path, reason in kept.unused.items():
        name = printable(str(path)[-200:], 200)
        vi = f"Không đọc được biên nhận từ tệp {name}"
        en = f"No receipts could be read from the file {name}"
        summary = both(f"{vi}.", f"{en}.")
        vi += f": {printable(in_language(reason, Language.VI), 200)}"
        en += f": {printable(in_language(reason, Language.EN), 200)}"
        yield Caveat(
            "file-not-used", "V18", None, vi, en, (), Severity.INCONCLUSIVE, summary=summary
        )


def _may_need_newer_unicode(entry: Entry, jws: ParsedJws) -> bool:
    """Return whether an event was refused as not in NFC, and has a character that this Python does not know."""
    if (entry.refused or {}).get("code") != Code.TEXT_NOT_NFC:
        return False
    text = json.dumps(json.loads(jws.payload), ensure_ascii=False)
    return any(unicodedata.category(character) == "Cn" for character in text)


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
