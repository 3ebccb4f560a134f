"""
Judges a batch of inbox entries without writing anything: the result is a draft of the next append.

Deterministic, the service's Ed25519 signatures included: the same state and the same inbox give the same draft in
every replica and every replay.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Generic, NamedTuple, TypeVar

from thidua.clock import format_ms, to_ms
from thidua.contracts import Event
from thidua.contracts.envelope import Envelope, EnvelopeError, FormError, as_event, read_envelope
from thidua.deciding.judge import Own, Refused
from thidua.deciding.kept_out import OF_THE_LOG, kept_out
from thidua.deciding.log_index import ChainHead, Knowledge, id_key, moment, open_jws, own_kid
from thidua.deciding.own_events import OwnIdUsedError, Voice, derived_id, own_payload
from thidua.deciding.state import Folded
from thidua.log import NewEntry, Receipt
from thidua.log.entry import read_entry, write_recorded, write_refused, write_said
from thidua.refusals import CATALOGUE, Code, Stage
from thidua.signing import parse_jws, sign

if TYPE_CHECKING:
    from collections.abc import Sequence
    from datetime import datetime

    from thidua.deciding.judge import View
    from thidua.signing import ParsedJws, SigningKey

S = TypeVar("S")

DUE_ROUNDS = 64
"""Most rounds of ``due`` for one subject. A judge that still returns events after that has a bug."""


class InboxItem(NamedTuple):
    """An inbox entry: an event, to be judged without recording it if ``dry``, or a wake-up for a subject."""

    id: str
    rx_ms: int
    jws: bytes | None = None
    wake: str | None = None
    dry: bool = False


class DraftEntry(NamedTuple):
    """
    An entry to append, with its event unless that is refused.

    ``kid`` is the key whose chain it continues, ``hash`` the hash of its event.
    """

    new: NewEntry
    kid: str
    hash: str
    event: Event | None = None


@dataclass(frozen=True, slots=True)
class DraftAnswer:
    """
    The answer to an event that is not written into the log.

    For a dry run ``hash`` is the run's name, and ``trial`` says what sending the event would result in.
    """

    publisher: str
    hash: str
    code: Code | None
    facts: dict[str, object]
    trial: dict[str, object] | None = None


@dataclass(slots=True)
class Draft(Generic[S]):
    """A judged batch: entries in order, subjects that were read, new chain links, answers, and the changed state."""

    fold: Folded[S]
    noted: set[str] = field(default_factory=set)
    entries: list[DraftEntry] = field(default_factory=list)
    answers: list[DraftAnswer] = field(default_factory=list)
    links: dict[str, list[str]] = field(default_factory=dict)
    ids: set[str] = field(default_factory=set)
    unused_ids: list[str] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Signer:
    """The key with which a service signs its own events, with the names of service and log."""

    service: str
    origin: str
    key: SigningKey

    @property
    def kid(self) -> str:
        """The name of the service's key."""
        return own_kid(self.service)


class ReadItem(NamedTuple):
    """
    An inbox entry with its parsed event; the log was not consulted yet.

    A wake-up has neither ``parsed`` nor ``read``. ``event`` is missing if the envelope or the data is invalid;
    ``read`` is then the fault.
    """

    item: InboxItem
    parsed: ParsedJws | None = None
    read: Envelope | EnvelopeError | FormError | None = None
    event: Event | None = None


def read_item(item: InboxItem) -> ReadItem:
    """Parses *item*."""
    if item.jws is None:
        return ReadItem(item)
    parsed = parse_jws(item.jws)
    try:
        envelope = read_envelope(parsed.payload)
    except (EnvelopeError, FormError) as fault:
        return ReadItem(item, parsed, fault)
    event = as_event(envelope, event_hash=parsed.hash, kid=parsed.kid, rx=moment(item.rx_ms))
    return ReadItem(item, parsed, envelope, event)


class Drafting(Generic[S]):
    """Drafts batches for one service, from its knowledge of the log."""

    def __init__(self, knowledge: Knowledge[S], signer: Signer) -> None:
        self.knowledge = knowledge
        self.signer = signer
        self.judge = knowledge.fold.judge

    def draft(self, items: Sequence[ReadItem]) -> Draft[S]:
        """The entries and answers that result from judging *items* in order."""
        draft: Draft[S] = Draft(self.knowledge.fold.branch())
        for read in items:
            item = read.item
            if item.dry:
                self._try(draft, read)
            elif item.jws is not None:
                self._judge(draft, read)
            elif item.wake is not None:
                view = draft.fold.view(draft.noted)
                self._due(draft, view, item.wake, moment(item.rx_ms))
        return draft

    def owed(self, subject: str, rx_ms: int) -> bool:
        """Whether events of the service itself are due for *subject* at this time."""
        return bool(self.judge.due(self.knowledge.fold.view(), subject, moment(rx_ms)))

    def _try(self, draft: Draft[S], read: ReadItem) -> None:
        """Judges on a branch that is then discarded, and answers with the result."""
        item, parsed = read.item, read.parsed
        if parsed is None:
            return
        links = {kid: list(hashes) for kid, hashes in draft.links.items()}
        trial: Draft[S] = Draft(draft.fold.branch(), links=links, ids=set(draft.ids))
        self._judge(trial, read)
        by = self._by(draft)
        told: dict[str, object] = {"hash": parsed.hash, "by": by, "rx": format_ms(item.rx_ms)}
        code, facts, outcome = None, {}, "known"
        for answer in trial.answers:
            code, facts, outcome = answer.code, answer.facts, "answered"
        for judged in (one for one in trial.entries if one.hash == parsed.hash):
            entry = read_entry(1, judged.new.raw)
            outcome = "recorded" if entry.is_recorded else "refused"
            if entry.refused is not None:
                code, facts = entry.refused["code"], entry.refused["facts"]
            if entry.said is not None:
                told["type"] = entry.said["type"]
        run = dry_run(self.judge.service, item.id)
        draft.answers.append(DraftAnswer("", run, code, facts, {"outcome": outcome, **told}))

    def _judge(self, draft: Draft[S], read: ReadItem) -> None:
        item, parsed, envelope, event = read
        jws = item.jws
        if parsed is None or jws is None:
            return
        if event is None or not isinstance(envelope, Envelope):
            self._unread(draft, read, parsed, jws)
            return
        if not self._admits(draft, envelope, event.kid, event.hash):
            return
        # One view for all questions: a service's own events never change the judge version.
        view = draft.fold.view(draft.noted)
        if event.since > view.version:
            unknown = FormError(envelope, Code.TYPE_UNKNOWN, {"path": "/type"})
            self._said(draft, item, unknown, event.kid, event.hash, jws)
            return
        if type(event.data) in OF_THE_LOG and (kept := kept_out(event, self.knowledge.arrivals)):
            told = DraftAnswer(event.source, event.hash, kept.code, dict(kept.facts))
            draft.answers.append(told)
            return
        used_id = id_key(event.source, event.id)
        is_used = used_id in self.knowledge.ids or used_id in draft.ids
        if not is_used:
            self._due(draft, view, event.subject, event.rx)
        judgement = self.judge.judge(event, view, event.rx)
        # Values such as a plain vote in a secret ballot must never be stored; version 1 does so under a used id.
        if (
            isinstance(judgement, Refused)
            and CATALOGUE[judgement.code].stage is Stage.FORM
            and not (is_used and view.version == 1)
        ):
            fault = FormError(envelope, judgement.code, dict(judgement.facts))
            self._said(draft, item, fault, event.kid, event.hash, None)
        elif is_used:
            self._refuse(draft, item, event, jws, Refused(Code.DUPLICATE_ID, {"id": event.id}))
        elif isinstance(judgement, Refused):
            # The ids in memory are only the latest; with a used one the refusal would be another.
            draft.unused_ids.append(used_id)
            self._refuse(draft, item, event, jws, judgement)
        else:
            receipt = Receipt(_code(event.source), event.hash, "recorded")
            raw = write_recorded(item.rx_ms, self._by(draft), jws)
            self._record(draft, raw, event, used_id, receipt)
            if judgement.follows:
                self._own(draft, judgement.follows, event.rx, event.hash)

    def _unread(self, draft: Draft[S], read: ReadItem, parsed: ParsedJws, jws: bytes) -> None:
        """Handles an event that cannot be read: an invalid envelope is answered, invalid data is refused in the log without its values."""
        fault = read.read
        if isinstance(fault, EnvelopeError):
            facts: dict[str, object] = {
                "path": fault.path,
                "expected": fault.expected,
                "given": fault.given,
            }
            draft.answers.append(DraftAnswer("", parsed.hash, Code.ENVELOPE_INVALID, facts))
        elif isinstance(fault, FormError) and self._admits(
            draft, fault.envelope, parsed.kid, parsed.hash
        ):
            self._said(draft, read.item, fault, parsed.kid, parsed.hash, jws)

    def _by(self, draft: Draft[S]) -> str:
        """The service and judge version for the next entry. The append depends on the registry that the version comes from."""
        fold = draft.fold
        if fold.founder:
            draft.noted.add(fold.founder)
        return f"{self.judge.service}/{fold.version()}"

    def _admits(self, draft: Draft[S], envelope: Envelope, kid: str, event_hash: str) -> bool:
        """Whether the event continues its key's chain and the key may sign it. If not, an answer is added to the draft."""
        found = self.knowledge.key(kid, draft.fold)
        source = envelope.source
        if found is None:
            draft.answers.append(DraftAnswer(source, event_hash, Code.KEY_UNKNOWN, {"kid": kid}))
            return False
        subject, key = found
        draft.noted.add(subject)
        seq, (last_seq, last_hash) = envelope.seq, self._head(draft, kid)
        if seq <= last_seq:
            if fork := self._fork(draft, kid, seq, event_hash):
                draft.answers.append(DraftAnswer(source, event_hash, Code.CHAIN_FORK, fork))
            return False
        if seq != last_seq + 1 or envelope.prev != last_hash:
            facts = {
                "kid": kid,
                "expected_seq": last_seq + 1,
                "expected_prev": last_hash,
                "given_seq": seq,
            }
            draft.answers.append(DraftAnswer(source, event_hash, Code.CHAIN_EXPECTED, facts))
            return False
        if key.status != "active":
            draft.answers.append(
                DraftAnswer(
                    source, event_hash, Code.KEY_EXPIRED, {"kid": kid, "status": key.status}
                )
            )
            return False
        if not key.may_say(envelope.type):
            prepares: dict[str, object] = {"kid": kid, "given": envelope.type}
            draft.answers.append(DraftAnswer(source, event_hash, Code.KEY_PREPARES, prepares))
            return False
        return True

    def _fork(
        self, draft: Draft[S], kid: str, seq: int, event_hash: str
    ) -> dict[str, object] | None:
        """The facts of a conflict if another event has the same number in the chain; ``None`` if it is the same event."""
        fork: dict[str, object] = {"kid": kid, "seq": seq}
        drafted = seq - self.knowledge.chain(kid).head.seq
        if drafted > 0:
            return None if draft.links[kid][drafted - 1] == event_hash else fork
        stands = self.knowledge.at(kid, seq)
        if stands.hash == event_hash:
            return None
        return {**fork, "recorded_position": stands.position}

    def _head(self, draft: Draft[S], kid: str) -> tuple[int, str]:
        links, chain = draft.links.get(kid), self.knowledge.chain(kid)
        return (chain.seq + len(links), links[-1]) if links else chain.head

    def _refuse(
        self, draft: Draft[S], item: InboxItem, event: Event, jws: bytes, refused: Refused
    ) -> None:
        raw = write_refused(item.rx_ms, self._by(draft), refused.code, refused.facts, jws)
        receipt = Receipt(_code(event.source), event.hash, "refused", refused.code)
        new = NewEntry(raw, receipt=receipt, chain=self._chain(event.kid))
        self._link(draft, DraftEntry(new, event.kid, event.hash))

    def _said(
        self,
        draft: Draft[S],
        item: InboxItem,
        fault: FormError,
        kid: str,
        event_hash: str,
        jws: bytes | None,
    ) -> None:
        envelope = fault.envelope
        said = {
            "hash": event_hash,
            "kid": kid,
            "seq": envelope.seq,
            "prev": envelope.prev,
            "id": envelope.id,
            "type": envelope.type,
            "subject": envelope.subject,
        }
        raw = write_said(item.rx_ms, self._by(draft), fault.code, fault.facts, said)
        receipt = Receipt(_code(envelope.source), event_hash, "refused", fault.code)
        new = NewEntry(raw, receipt=receipt, erasable=jws, chain=self._chain(kid))
        self._link(draft, DraftEntry(new, kid, event_hash))

    def _due(self, draft: Draft[S], view: View[S], subject: str, rx: datetime) -> None:
        for _ in range(DUE_ROUNDS):
            owed = self.judge.due(view, subject, rx)
            if not owed:
                return
            self._own(draft, owed, rx, "")
        msg = f"{self._by(draft)} still owes events for {subject} after {DUE_ROUNDS} rounds"
        raise RuntimeError(msg)

    def _own(self, draft: Draft[S], owned: Sequence[Own], rx: datetime, judged: str) -> None:
        rx_ms = to_ms(rx)
        for ordinal, own in enumerate(owned):
            cause = own.cause or judged
            head = ChainHead(*self._head(draft, self.signer.kid))
            payload = own_payload(
                self.signer, own, cause=cause, ordinal=ordinal, rx_ms=rx_ms, after=head
            )
            jws = sign(payload, self.signer.key, self.signer.kid).encode()
            event = open_jws(parse_jws(jws), rx).event
            used_id = id_key(event.source, event.id)
            if used_id in self.knowledge.ids or used_id in draft.ids:
                raise OwnIdUsedError(own.data.TYPE, own.subject, cause)
            raw = write_recorded(rx_ms, self._by(draft), jws)
            self._record(draft, raw, event, used_id, None)

    def _record(
        self, draft: Draft[S], raw: bytes, event: Event, used_id: str, receipt: Receipt | None
    ) -> None:
        subjects = draft.fold.apply(event)
        draft.noted.update(subjects)
        draft.ids.add(used_id)
        new = NewEntry(raw, subjects, used_id, receipt, None, self._chain(event.kid))
        self._link(draft, DraftEntry(new, event.kid, event.hash, event))

    def _chain(self, kid: str) -> str:
        """The name of a key's chain with this service."""
        return f"{self.judge.service}/{kid}"

    def _link(self, draft: Draft[S], entry: DraftEntry) -> None:
        draft.entries.append(entry)
        draft.links.setdefault(entry.kid, []).append(entry.hash)


def _code(source: str) -> str:
    return source.rpartition("/")[2]


def dry_run(service: str, inbox_id: str) -> str:
    """The name under which a dry run is answered; made of service and inbox entry."""
    return f"dry:{service}/{inbox_id}"


__all__ = [
    "DUE_ROUNDS",
    "Draft",
    "DraftAnswer",
    "DraftEntry",
    "Drafting",
    "InboxItem",
    "ReadItem",
    "Signer",
    "Voice",
    "derived_id",
    "dry_run",
    "own_payload",
    "read_item",
]
