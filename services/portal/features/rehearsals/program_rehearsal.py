"""A rehearsal of events as a program would send them: with its own IDs, some of which the log already has."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from itertools import zip_longest
from typing import Final

from markupsafe import Markup

from services.portal.core.rendering.formatting import Formatter
from services.portal.core.signing.findings import Finding, Findings
from services.portal.core.signing.rehearsal import Rehearsal
from services.portal.core.signing.review_checks import Rehearsed, review_findings
from services.portal.features.rehearsals.documents import (
    Decision,
    FollowingEvent,
    RehearsalResult,
    Remark,
    RemarkKind,
    TriedEvent,
)
from services.portal.features.rehearsals.undoing import undoing_entry
from services.reporting.read_models.log.timeline import positions_of_ids
from thidua.clock import format_instant, from_ms, to_ms
from thidua.contracts import Event, service_of
from thidua.contracts.envelope import CYCLE_SUBJECT
from thidua.contracts.subject import parse_subject
from thidua.deciding import Refused
from thidua.deciding.state import registry_of
from thidua.refusals import Code, problem
from thidua.signing.base64url import encode_base64url
from thidua.words.terms import CLUSTER
from thidua_server.rules.sandbox_time import LAST_ARRIVAL_MS, simulated_arrival_ms
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from thidua.deciding.registry import Key

_CONTENT: Final = ("type", "subject", "data", "correction", "onbehalfof", "document", "stated")


class ProgramRehearsal:
    """The decisions on the events that *key* would sign at the real time *now*."""

    def __init__(self, request: DeskRequest, live: LiveLedger, key: Key, now: datetime) -> None:
        self._request = request
        self._live = live
        self._key = key
        self._now = now
        self._rehearsal = Rehearsal(request.ledger, request.source, request.now)
        self._clock = request.ledger.clock
        self._accepted: dict[str, Event] = {}

    def run(self, events: Sequence[TriedEvent]) -> RehearsalResult:
        request = self._request
        recorded = positions_of_ids(request.read, request.source, {one.id for one in events})
        # The read models can be ahead of the judges' state, which then has yet to see such an event.
        known = {name: at for name, at in recorded.items() if at <= request.ledger.position}
        decisions = [self._decide(one, known.get(one.id)) for one in events]
        return RehearsalResult(decisions=decisions, remarks=list(self._remarks()))

    def _decide(self, tried: TriedEvent, position: int | None) -> Decision:
        event = self._read(tried)
        if isinstance(event, Refused):
            return self._refusal(tried, event)
        earlier = self._live.recorded_event(position) if position else self._accepted.get(tried.id)
        if earlier is not None:
            return self._repeat(tried, event, earlier, position)
        result = self._rehearsal.run_event(event)
        if isinstance(result, Refused):
            return self._refusal(tried, result)
        self._accepted[tried.id] = event
        self._clock = max(self._clock, event.rx)
        derived = [
            FollowingEvent(
                type=one.data.TYPE, subject=one.subject, data=one.data.model_dump(mode="json")
            )
            for one in result.follows
        ]
        return Decision(id=tried.id, outcome="recorded", derived=derived)

    def _read(self, tried: TriedEvent) -> Event | Refused:
        """Return the event as its service would get it, or why it would not get that far."""
        if service_of(tried.type) is None:
            return Refused(Code.TYPE_UNKNOWN_SERVICE, {"given": tried.type[:80], "path": "/type"})
        if not self._key.may_sign(tried.type):
            return Refused(Code.KEY_PREPARES, {"kid": self._key.kid, "given": tried.type})
        signed_at = tried.time or self._now
        self._rehearsal.at = self._arrival(tried.subject, signed_at)
        envelope = tried.model_dump(exclude_none=True) | {"time": format_instant(signed_at)}
        event_hash = encode_base64url(sha256(f"rehearsed {tried.id}".encode()).digest())
        return self._rehearsal.read(envelope, event_hash)

    def _arrival(self, subject: str, signed_at: datetime) -> datetime:
        ledger = self._rehearsal.ledger
        if not ledger.is_sandbox:
            return self._now
        advanced = ledger.registry(registry_of(subject)).clock
        arrival_ms = simulated_arrival_ms(
            to_ms(signed_at),
            clock_ms=to_ms(self._clock),
            advanced_ms=to_ms(advanced) if advanced else 0,
        )
        return from_ms(min(arrival_ms, LAST_ARRIVAL_MS))

    def _repeat(
        self, tried: TriedEvent, event: Event, earlier: Event, position: int | None
    ) -> Decision:
        # Withheld text is masked here, so it cannot be compared.
        is_withheld = position in self._request.ledger.registry(earlier.authority).withheld_entries
        is_same = all(getattr(event, name) == getattr(earlier, name) for name in _CONTENT)
        if not (is_same or is_withheld):
            return self._refusal(tried, Refused(Code.DUPLICATE_ID, {"id": tried.id}))
        undone_by = position and undoing_entry(self._request, self._live, position, earlier)
        return Decision(id=tried.id, outcome="repeat", undone_by=undone_by)

    def _refusal(self, tried: TriedEvent, refused: Refused) -> Decision:
        terms = CLUSTER
        if CYCLE_SUBJECT.fullmatch(tried.subject):
            subject = parse_subject(tried.subject)
            registry = self._rehearsal.ledger.registry(subject.authority)
            terms = registry.terms(subject.cluster, subject.year)
        document = problem(refused.code, refused.facts, terms=terms)
        return Decision(id=tried.id, outcome="refused", problem=document)

    def _remarks(self) -> Iterator[Remark]:
        vietnamese = self._findings("vi") if self._accepted else Findings.of(())
        if not vietnamese.texts:
            return
        english = self._findings("en")
        yield from _paired("obstacle", vietnamese.obstacles, english.obstacles)
        yield from _paired("question", vietnamese.questions, english.questions)
        yield from _paired("information", vietnamese.information, english.information)

    def _findings(self, language: str) -> Findings:
        request = self._request
        cluster = request.ledger.latest_cluster_of_unit(request.code)
        formatter = Formatter(language, request.read, cluster=cluster)
        request = replace(request, now=self._rehearsal.at, formatter=formatter)
        accepted = list(self._accepted.values())
        return review_findings(Rehearsed(request, self._live, self._rehearsal.ledger, accepted))


def _paired(
    kind: RemarkKind, in_vi: Sequence[Finding], in_en: Sequence[Finding]
) -> Iterator[Remark]:
    # Two findings that differ in one language can read alike in the other, and are then listed once.
    for vi, en in zip_longest(in_vi, in_en):
        yield Remark(kind=kind, text_vi=_plain(vi or en), text_en=_plain(en or vi))


def _plain(finding: Finding) -> str:
    text = finding.text
    return text.striptags() if isinstance(text, Markup) else text
