"""
Replay of a log through the services' decision rules (judges), to check every recorded decision.

The replay proves three things. Every entry is authentic (:mod:`thidua.audit.authentic`). Every decision, and
every event that a service generated itself, matches the version of the rules that was active at the time. No
event that a service had to generate is missing.

An event that failed schema validation is stored only as a hash, so it is counted as not replayed.
"""

import json
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from thidua.audit.authentic import Authenticity
from thidua.audit.differences import describe_differences
from thidua.audit.spilling_fold import SWEEP_INTERVAL, SpillingFold
from thidua.deciding import DerivedEvent, Judge, Recorded, Refused
from thidua.deciding.derived_events import derived_payload
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.judge_versions import JudgeTooOldError
from thidua.deciding.log_index import (
    Opened,
    datetime_from_ms,
    judged_by,
    service_key_id,
    service_source,
)
from thidua.deciding.state import Folded
from thidua.errors import RejectError
from thidua.language import both, concat, english
from thidua.log.entry import Entry, write_refused
from thidua.refusals import Code
from thidua.signing import parse_jws
from thidua.signing.chain_head import ChainHead
lazy from thidua.contracts import Event


class NotFollowingError(RejectError):
    """
    A log entry differs from what the decision rules produce when the earlier entries are replayed.

    ``left_out`` is true if an event that a service had to generate is missing. Otherwise the recorded
    decision differs from the replayed one.
    """

    def __init__(self, position: int, what: str, *, left_out: bool = False) -> None:
        super().__init__(concat(english("position", vi_alone="vị trí"), f" {position}: ", what))
        self.position = position
        self.what = what
        self.left_out = left_out


@dataclass(slots=True)
class Rejudged:
    """Statistics of a log replay: entries by kind and by version of the decision rules, and signatures verified."""

    recorded: int = 0
    refused: int = 0
    own: int = 0
    said: int = 0
    signatures: int = 0
    versions: dict[int, int] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class _DerivedEventAuthor:
    """The service name and log identifier needed to rebuild an event that a service generated itself."""

    service: str
    origin: str


@dataclass(slots=True)
class _PendingEvents:
    """
    The events that a service must generate next in response to an earlier event.

    The earlier event's hash and arrival time are stored with them.
    """

    cause: str
    rx_ms: int
    events: deque[tuple[int, DerivedEvent]] = field(default_factory=deque)


class Missing(NamedTuple):
    """
    A service-generated event that must come next in the log.

    It carries the service, the version of its decision rules, the arrival time and the exact payload.
    """

    service: str
    version: int
    rx_ms: int
    payload: bytes


class Rejudging:
    """
    A replayer that reads log entries in order and re-checks each decision.

    It raises :class:`NotFollowingError` or ``NotAuthenticError`` at the first error. *root_spki* is the log's
    root public key, which the auditor obtained independently. Entries are not retained: memory holds only the
    registries, the cycles that changed recently, and eight bytes per event id.
    """

    def __init__(
        self,
        judges: Sequence[Judge[Any]],
        *,
        origin: str,
        root_spki: str | None = None,
        signatures: bool = True,
        one_reading: bool = False,
    ) -> None:
        self.origin = origin
        self.counts = Rejudged()
        self.authentic = Authenticity(origin, root_spki, one_reading=one_reading)
        self._signatures = signatures
        self._folds = {judge.service: SpillingFold(judge) for judge in judges}
        # Filter by event type, as the services do: most events affect only one of the three states.
        self._types_by_fold = [
            (fold, {name.decode() for name in fold.wanted}) for fold in self._folds.values()
        ]
        self._pending: dict[str, _PendingEvents] = {}
        self._observer: Callable[[Entry, Opened | None], None] = lambda _entry, _opened: None

    @property
    def folds(self) -> Mapping[str, Folded[Any]]:
        """Each service's current state."""
        return self._folds

    def observe_with(self, observer: Callable[[Entry, Opened | None], None]) -> None:
        """Call *observer* with each entry that passed the replay, before the entry changes the services' state."""
        self._observer = observer

    def run(self, entries: Iterable[Entry]) -> Rejudged:
        """Replay all *entries* and return the counts."""
        for entry in entries:
            self.take(entry)
        self.finish()
        return self.counts

    def take(self, entry: Entry) -> Opened | None:
        """Replay the next entry and return its event, or ``None`` if the event failed schema validation."""
        service = judged_by(entry)
        fold = self._folds.get(service)
        if fold is None:
            raise NotFollowingError(
                entry.position, both("chưa cài bộ xét", "no judge is installed for") + f" {service}"
            )
        if entry.position % SWEEP_INTERVAL == 0:
            for swept in self._folds.values():
                swept.sweep(datetime_from_ms(entry.rx_ms))
        opened = self.authentic.take(entry, signatures=self._signatures)
        self.counts.signatures = self.authentic.signatures
        if opened is None:
            self.counts.said += 1
            self._observer(entry, None)
            return None
        if entry.by == GENESIS:
            self.counts.recorded += 1
            self._observer(entry, opened)
            self._apply_to_service_states(opened.event)
            return opened
        version = int(entry.by.partition("/")[2])
        if version > fold.judge.version:
            raise JudgeTooOldError(service, fold.judge.version, version)
        self.counts.versions[version] = self.counts.versions.get(version, 0) + 1
        if opened.event.source == service_source(service):
            self._check_derived_event(entry, fold, opened, version)
        else:
            self._check_decision(entry, fold, opened, version)
        self._observer(entry, opened)
        if entry.is_recorded:
            self._apply_to_service_states(opened.event)
        return opened

    def _apply_to_service_states(self, event: Event) -> None:
        kind = event.data.TYPE
        for fold, wanted in self._types_by_fold:
            if kind in wanted or event.onbehalfof:
                fold.apply(event)
            else:
                fold.pass_by(event.subject)

    def finish(self) -> None:
        """Check that the log does not end while a service still has to generate an event."""
        for service, pending in self._pending.items():
            if pending.events:
                raise NotFollowingError(
                    self.authentic.position,
                    both(
                        "dịch vụ bỏ sót sự kiện",
                        f"{service} left out",
                        vi_alone=f"dịch vụ {service} bỏ sót sự kiện",
                    )
                    + f" {pending.events[0][1].data.TYPE}",
                    left_out=True,
                )

    def version(self, service: str) -> int:
        """Return the version of the decision rules that *service* uses for its next decision."""
        return self._folds[service].version()

    def missing(self) -> Missing | None:
        """
        Return the event that a service should have generated next, or ``None`` if the log is complete.

        Such an event is missing if the log was cut off in the middle of an append.
        """
        return self.find_missing(None)

    def find_missing(self, kid: str | None) -> Missing | None:
        """Return the missing event as the next one of the key *kid*, or else of the service's first key."""
        for service, pending in self._pending.items():
            if pending.events:
                head = self.authentic.head(service, kid or service_key_id(service))
                rx_ms = pending.rx_ms
                if self.origin.startswith("sandbox/"):
                    # The event's subject has its own clock, which can be ahead of the cause's.
                    scope = f"{service} {pending.events[0][1].subject}"
                    rx_ms = max(rx_ms, self.authentic.arrivals.least(scope))
                payload = self._expected_payload(service, pending, rx_ms, head)
                return Missing(service, self.version(service), rx_ms, payload)
        return None

    def _expected_payload(
        self, service: str, pending: _PendingEvents, rx_ms: int, after: ChainHead
    ) -> bytes:
        ordinal, derived = pending.events[0]
        cause = derived.cause or pending.cause
        author = _DerivedEventAuthor(service, self.origin)
        return derived_payload(
            author, derived, cause=cause, ordinal=ordinal, rx_ms=rx_ms, after=after
        )

    def _check_decision(
        self, entry: Entry, fold: Folded[Any], opened: Opened, version: int
    ) -> None:
        event = opened.event
        judge = fold.judge
        self._check_no_derived_event_pending(entry, judge.service)
        if event.since > version:
            kind = opened.envelope.type
            what = (
                both(
                    "loại sự kiện của phiên bản quy tắc sau",
                    f"{kind} is of judge version",
                    vi_alone=f"{kind} thuộc phiên bản xét",
                )
                + f" {event.since}"
            )
            raise NotFollowingError(entry.position, what)
        judgement: Recorded | Refused
        # A recorded event with a duplicate id has already failed the authenticity check.
        if not entry.is_recorded and self.authentic.is_used(opened):
            judgement = Refused(Code.DUPLICATE_ID, {"id": event.id})
        else:
            view = fold.view(version=version)
            due = judge.due(view, event.subject, event.rx)
            if due:
                raise NotFollowingError(
                    entry.position,
                    both(
                        "bỏ sót sự kiện đã đến hạn",
                        f"{due[0].data.TYPE} was due before and left out",
                        vi_alone=f"bỏ sót sự kiện đã đến hạn {due[0].data.TYPE}",
                    ),
                    left_out=True,
                )
            judgement = judge.judge(event, view, event.rx)
        match judgement:
            case Refused(code=code, facts=facts):
                if entry.raw != write_refused(entry.rx_ms, entry.by, code, facts, entry.jws or b""):
                    what = (
                        both("theo quy tắc phải từ chối", "the judge refuses it")
                        + f": {code} {dict(facts)}"
                    )
                    raise NotFollowingError(
                        entry.position, concat(what, "; ", _logged_decision(entry))
                    )
                self.counts.refused += 1
            case Recorded(follows=follows):
                if not entry.is_recorded:
                    what = both("theo quy tắc phải ghi nhận", "the judge accepts it")
                    raise NotFollowingError(
                        entry.position, concat(what, "; ", _logged_decision(entry))
                    )
                if follows:
                    self._pending[judge.service] = _PendingEvents(
                        event.hash, entry.rx_ms, deque(enumerate(follows))
                    )
                self.counts.recorded += 1

    def _check_derived_event(
        self, entry: Entry, fold: Folded[Any], opened: Opened, version: int
    ) -> None:
        judge, envelope = fold.judge, opened.envelope
        pending = self._pending.get(judge.service)
        if pending is None or not pending.events:
            view = fold.view(version=version)
            due = judge.due(view, opened.event.subject, opened.event.rx)
            pending = self._pending[judge.service] = _PendingEvents(
                "", entry.rx_ms, deque(enumerate(due))
            )
        if not pending.events:
            raise NotFollowingError(
                entry.position,
                both(
                    "sự kiện không có căn cứ trong sổ",
                    f"{opened.event.data.TYPE} has no cause in the log",
                    vi_alone=f"{opened.event.data.TYPE} không có căn cứ trong sổ",
                ),
            )
        derived = pending.events[0][1]
        # The entry has been authenticated, so its chain fields can be trusted.
        after = ChainHead(envelope.seq - 1, envelope.prev)
        expected = self._expected_payload(judge.service, pending, entry.rx_ms, after)
        pending.events.popleft()
        logged = parse_jws(entry.jws or b"").payload
        if not entry.is_recorded or logged != expected:
            what = both(
                "khác kết quả tính theo quy tắc",
                f"{derived.data.TYPE} differs from the expected derived event",
                vi_alone=f"{derived.data.TYPE} khác kết quả tính theo quy tắc",
            )
            how = (
                describe_differences(json.loads(logged), json.loads(expected))
                or both("chỉ khác cách viết JSON", "only the JSON formatting differs")
                if entry.is_recorded
                else _logged_decision(entry)
            )
            raise NotFollowingError(entry.position, concat(what, ": ", how))
        self.counts.own += 1

    def _check_no_derived_event_pending(self, entry: Entry, service: str) -> None:
        pending = self._pending.get(service)
        if pending is not None and pending.events:
            raise NotFollowingError(
                entry.position,
                both(
                    "trước đó bỏ sót sự kiện",
                    f"{pending.events[0][1].data.TYPE} was left out before it",
                    vi_alone=f"trước đó bỏ sót sự kiện {pending.events[0][1].data.TYPE}",
                ),
                left_out=True,
            )


def _logged_decision(entry: Entry) -> str:
    if entry.refused is None:
        return both("sổ đã ghi nhận", "the log records it as accepted")
    return (
        both("sổ ghi từ chối", "the log records a refusal")
        + f": {json.dumps(entry.refused, ensure_ascii=False)}"
    )
