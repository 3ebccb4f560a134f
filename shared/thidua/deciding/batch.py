"""
Processing of a batch of inbox entries into the log entries to append, without side effects.

Processing is deterministic, including the service's Ed25519 signatures: the same state and inbox produce the
same entries in every replica and every replay.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from thidua.clock import format_ms, to_ms
from thidua.contracts import Event
from thidua.contracts.envelope import Envelope, EnvelopeError, FormError, as_event, read_envelope
from thidua.deciding.derived_events import OwnIdUsedError, Voice, derived_id, derived_payload
from thidua.deciding.judge import DerivedEvent, Refused, View
from thidua.deciding.log_control import LOG_CONTROL_EVENTS, check_log_control_event
from thidua.deciding.log_index import (
    ServiceState,
    datetime_from_ms,
    id_key,
    open_logged_jws,
    service_key_id,
)
from thidua.deciding.rule_versions import SECRET_VALUES_NEVER_STORED_SINCE
from thidua.deciding.service_keys import (
    ServiceKeyRevokedError,
    ServiceKeyUnregisteredError,
    find_service_kid,
    is_revoked,
)
from thidua.deciding.state import Folded
from thidua.log import NewEntry, Receipt
from thidua.log.entry import read_entry, write_recorded, write_refused, write_schema_refusal
from thidua.refusals import CATALOGUE, Code, Stage
from thidua.signing import ParsedJws, SigningKey, parse_jws, sign
from thidua.signing.chain_head import ChainHead

DUE_ROUNDS = 64
"""Maximum number of ``due`` calls for one subject. A judge that still returns events after that has a bug."""


class InboxItem(NamedTuple):
    """
    An entry in a service's inbox: either a signed event or a timer notification for a subject.

    If ``dry`` is true, the event is only tested (a dry run) and is not recorded.
    """

    id: str
    rx_ms: int
    jws: bytes | None = None
    wake: str | None = None
    dry: bool = False


class BatchEntry(NamedTuple):
    """
    A log entry waiting to be appended; ``event`` is ``None`` if the event was refused.

    ``kid`` identifies the key whose hash chain the entry continues, and ``hash`` is the event's hash.
    """

    new: NewEntry
    kid: str
    hash: str
    event: Event | None = None


@dataclass(frozen=True, slots=True)
class UnloggedResponse:
    """
    The response to an event that is not written to the log.

    For a dry run, ``hash`` is the run's id and ``trial`` describes what submitting the event would do.
    """

    publisher: str
    hash: str
    code: Code | None
    facts: dict[str, object]
    trial: dict[str, object] | None = None


@dataclass(slots=True)
class DecidedBatch[S]:
    """
    The result of deciding on a batch of events, before it is appended to the log.

    It holds the new log entries, the responses, the subjects that were read, each signing key's last event
    and the new state.
    """

    fold: Folded[S]
    noted: set[str] = field(default_factory=set)
    entries: list[BatchEntry] = field(default_factory=list)
    answers: list[UnloggedResponse] = field(default_factory=list)
    links: dict[str, list[str]] = field(default_factory=dict)
    ids: set[str] = field(default_factory=set)
    unused_ids: list[str] = field(default_factory=list)
    is_trial: bool = False


@dataclass(frozen=True, slots=True)
class Signer:
    """The key with which a service signs the events that it generates, with the service's name and the log's identifier."""

    service: str
    origin: str
    key: SigningKey

    @property
    def kid(self) -> str:
        """The id of the service's first signing key. The registry has the id of a later one."""
        return service_key_id(self.service)


class ReadItem(NamedTuple):
    """
    An inbox entry with its parsed event, before any check against the log.

    For a timer notification, the fields ``parsed`` and ``read`` are both empty. If the envelope or the data
    is invalid, ``event`` is ``None`` and the field ``read`` holds the error.
    """

    item: InboxItem
    parsed: ParsedJws | None = None
    read: Envelope | EnvelopeError | FormError | None = None
    event: Event | None = None


def read_item(item: InboxItem) -> ReadItem:
    """Parse an inbox entry's JWS and envelope; validation errors are returned in the result."""
    if item.jws is None:
        return ReadItem(item)
    parsed = parse_jws(item.jws)
    try:
        envelope = read_envelope(parsed.payload)
    except (EnvelopeError, FormError) as error:
        return ReadItem(item, parsed, error)
    event = as_event(
        envelope, event_hash=parsed.hash, kid=parsed.kid, rx=datetime_from_ms(item.rx_ms)
    )
    return ReadItem(item, parsed, envelope, event)


class BatchDecider[S]:
    """A batch processor that turns one service's inbox entries into log entries, using its state."""

    def __init__(self, knowledge: ServiceState[S], signer: Signer) -> None:
        self.state = knowledge
        self.signer = signer
        self.judge = self.state.fold.judge
        self._spki = signer.key.verifying_key.spki
        self.earliest_ms: Callable[[str], int] = lambda _subject: 0
        """The earliest time that the log allows in a subject. In a sandbox it can be after an event's cause."""

    def decide(self, items: Sequence[ReadItem]) -> DecidedBatch[S]:
        """Accept or refuse each inbox entry in *items*, in order, and return the resulting log entries and responses."""
        batch: DecidedBatch[S] = DecidedBatch(self.state.fold.branch())
        for read in items:
            item = read.item
            if item.dry:
                self._dry_run(batch, read)
            elif item.jws is not None:
                self._decide_on_event(batch, read)
            elif item.wake is not None:
                view = batch.fold.view(batch.noted)
                self._record_due_derived_events(
                    batch, view, item.wake, datetime_from_ms(item.rx_ms)
                )
        return batch

    def turn_away(self, read: ReadItem, refusal: Refused) -> DecidedBatch[S]:
        """Return a batch that consumes one inbox entry without logging anything, and tells its sender why."""
        batch: DecidedBatch[S] = DecidedBatch(self.state.fold.branch())
        if (event := read.event) is not None:
            answer = UnloggedResponse(event.source, event.hash, refusal.code, dict(refusal.facts))
            if read.item.dry:
                trial: dict[str, object] = {"outcome": "answered", "hash": event.hash}
                run = dry_run(self.judge.service, read.item.id)
                answer = UnloggedResponse("", run, answer.code, answer.facts, trial)
            batch.answers.append(answer)
        return batch

    def has_due_events(self, subject: str, rx_ms: int) -> bool:
        """Return whether the service must generate any events for *subject* at the time *rx_ms*, such as at a deadline."""
        return bool(self.judge.due(self.state.fold.view(), subject, datetime_from_ms(rx_ms)))

    def _dry_run(self, batch: DecidedBatch[S], read: ReadItem) -> None:
        """Decide on an event using a throwaway copy of the state (a dry run), and add the result to the batch's responses."""
        item, parsed = read.item, read.parsed
        if parsed is None:
            return
        links = {kid: list(hashes) for kid, hashes in batch.links.items()}
        trial: DecidedBatch[S] = DecidedBatch(
            batch.fold.branch(), links=links, ids=set(batch.ids), is_trial=True
        )
        self._decide_on_event(trial, read)
        by = self._service_and_version_label(batch)
        result: dict[str, object] = {"hash": parsed.hash, "by": by, "rx": format_ms(item.rx_ms)}
        code, facts, outcome = None, {}, "known"
        for answer in trial.answers:
            code, facts, outcome = answer.code, answer.facts, "answered"
        for judged in (drafted for drafted in trial.entries if drafted.hash == parsed.hash):
            entry = read_entry(1, judged.new.raw)
            outcome = "recorded" if entry.is_recorded else "refused"
            if entry.refused is not None:
                code, facts = entry.refused["code"], entry.refused["facts"]
            if entry.said is not None:
                result["type"] = entry.said["type"]
        run = dry_run(self.judge.service, item.id)
        batch.answers.append(UnloggedResponse("", run, code, facts, {"outcome": outcome, **result}))

    def _decide_on_event(self, batch: DecidedBatch[S], read: ReadItem) -> None:
        item, parsed, envelope, event = read
        jws = item.jws
        if parsed is None or jws is None:
            return
        if event is None or not isinstance(envelope, Envelope):
            self._handle_invalid_event(batch, read, parsed, jws)
            return
        if not self._check_key_and_chain(batch, envelope, event.kid, event.hash, item.rx_ms):
            return
        # One view serves every call below, because derived events never change the judge version.
        view = batch.fold.view(batch.noted)
        if event.since > view.version:
            unknown = FormError(envelope, Code.TYPE_UNKNOWN, {"path": "/type"})
            self._add_refused_entry_without_data(batch, item, unknown, event.kid, event.hash, jws)
            return
        if type(event.data) in LOG_CONTROL_EVENTS and (
            refusal := check_log_control_event(event, self.state.arrivals)
        ):
            response = UnloggedResponse(event.source, event.hash, refusal.code, dict(refusal.facts))
            batch.answers.append(response)
            return
        used_id = id_key(event.source, event.id)
        is_used = used_id in self.state.ids or used_id in batch.ids
        if not is_used:
            self._record_due_derived_events(batch, view, event.subject, event.rx)
        judgement = self.judge.judge(event, view, event.rx)
        # Values such as a plaintext vote in a secret ballot must never be stored. Version 1 stores them if
        # the event id was already used.
        if (
            isinstance(judgement, Refused)
            and CATALOGUE[judgement.code].stage is Stage.FORM
            and not (is_used and view.version < SECRET_VALUES_NEVER_STORED_SINCE)
        ):
            error = FormError(envelope, judgement.code, dict(judgement.facts))
            self._add_refused_entry_without_data(batch, item, error, event.kid, event.hash, None)
        elif is_used:
            self._add_refused_entry(
                batch, item, event, jws, Refused(Code.DUPLICATE_ID, {"id": event.id})
            )
        elif isinstance(judgement, Refused):
            # Only recent ids are in memory. If this one was used earlier, the refusal would be different.
            batch.unused_ids.append(used_id)
            self._add_refused_entry(batch, item, event, jws, judgement)
        else:
            receipt = Receipt(_publisher_code(event.source), event.hash, "recorded")
            raw = write_recorded(item.rx_ms, self._service_and_version_label(batch), jws)
            self._add_recorded_entry(batch, raw, event, used_id, receipt)
            if judgement.follows:
                self._record_derived_events(batch, judgement.follows, event.rx, event.hash)

    def _handle_invalid_event(
        self, batch: DecidedBatch[S], read: ReadItem, parsed: ParsedJws, jws: bytes
    ) -> None:
        """
        Handle an event that failed schema validation.

        An invalid envelope gets only a response. Invalid data is logged as a refusal, without its values.
        """
        error = read.read
        if isinstance(error, EnvelopeError):
            facts: dict[str, object] = {
                "path": error.path,
                "expected": error.expected,
                "given": error.given,
            }
            batch.answers.append(UnloggedResponse("", parsed.hash, Code.ENVELOPE_INVALID, facts))
        elif isinstance(error, FormError) and self._check_key_and_chain(
            batch, error.envelope, parsed.kid, parsed.hash, read.item.rx_ms
        ):
            self._add_refused_entry_without_data(
                batch, read.item, error, parsed.kid, parsed.hash, jws
            )

    def _service_and_version_label(self, batch: DecidedBatch[S]) -> str:
        """
        Return ``service/version``, which names the decision rules used for the next log entry.

        The append then fails if the registry that sets this version has changed in the meantime.
        """
        fold = batch.fold
        if fold.root_authority:
            batch.noted.add(fold.root_authority)
        return f"{self.judge.service}/{fold.version()}"

    def _check_key_and_chain(
        self, batch: DecidedBatch[S], envelope: Envelope, kid: str, event_hash: str, rx_ms: int
    ) -> bool:
        """
        Check that the event's signing key may sign it and that the event follows that key's previous event.

        Each key's events form a hash chain. If a check fails, an error response is added to the batch.
        """
        registered = self.state.key(kid, batch.fold)
        source = envelope.source
        if registered is None:
            batch.answers.append(
                UnloggedResponse(source, event_hash, Code.KEY_UNKNOWN, {"kid": kid})
            )
            return False
        subject, key = registered
        batch.noted.add(subject)
        seq, (last_seq, last_hash) = envelope.seq, self._chain_head(batch, kid)
        if seq <= last_seq:
            if fork := self._find_conflicting_event(batch, kid, seq, event_hash):
                batch.answers.append(UnloggedResponse(source, event_hash, Code.CHAIN_FORK, fork))
            return False
        if seq != last_seq + 1 or envelope.prev != last_hash:
            facts = {
                "kid": kid,
                "expected_seq": last_seq + 1,
                "expected_prev": last_hash,
                "given_seq": seq,
            }
            batch.answers.append(UnloggedResponse(source, event_hash, Code.CHAIN_EXPECTED, facts))
            return False
        status = (
            "expired" if key.expires and key.has_expired(datetime_from_ms(rx_ms)) else key.status
        )
        if status != "active":
            code = Code.INVITATION_ENDED if key.use == "accept" else Code.KEY_EXPIRED
            batch.answers.append(
                UnloggedResponse(source, event_hash, code, {"kid": kid, "status": status})
            )
            return False
        if not key.may_sign(envelope.type):
            key_facts: dict[str, object] = {"kid": kid, "given": envelope.type}
            code = Code.INVITATION_ONLY if key.use == "accept" else Code.KEY_PREPARES
            batch.answers.append(UnloggedResponse(source, event_hash, code, key_facts))
            return False
        return True

    def _find_conflicting_event(
        self, batch: DecidedBatch[S], kid: str, seq: int, event_hash: str
    ) -> dict[str, object] | None:
        """
        Return details of the conflict if the key has already signed a different event with sequence number *seq*.

        Return ``None`` if there is no conflict.
        """
        fork: dict[str, object] = {"kid": kid, "seq": seq}
        drafted = seq - self.state.chain(kid).head.seq
        if drafted > 0:
            return None if batch.links[kid][drafted - 1] == event_hash else fork
        recorded = self.state.chain_link_at(kid, seq)
        if recorded.hash == event_hash:
            return None
        return {**fork, "recorded_position": recorded.position}

    def _chain_head(self, batch: DecidedBatch[S], kid: str) -> tuple[int, str]:
        links, chain = batch.links.get(kid), self.state.chain(kid)
        return (chain.seq + len(links), links[-1]) if links else chain.head

    def _add_refused_entry(
        self, batch: DecidedBatch[S], item: InboxItem, event: Event, jws: bytes, refused: Refused
    ) -> None:
        raw = write_refused(
            item.rx_ms, self._service_and_version_label(batch), refused.code, refused.facts, jws
        )
        receipt = Receipt(_publisher_code(event.source), event.hash, "refused", refused.code)
        new = NewEntry(raw, receipt=receipt, chain=self._chain_name(event.kid))
        self._add_entry(batch, BatchEntry(new, event.kid, event.hash))

    def _add_refused_entry_without_data(
        self,
        batch: DecidedBatch[S],
        item: InboxItem,
        error: FormError,
        kid: str,
        event_hash: str,
        jws: bytes | None,
    ) -> None:
        envelope = error.envelope
        metadata = {
            "hash": event_hash,
            "kid": kid,
            "seq": envelope.seq,
            "prev": envelope.prev,
            "id": envelope.id,
            "type": envelope.type,
            "subject": envelope.subject,
        }
        raw = write_schema_refusal(
            item.rx_ms, self._service_and_version_label(batch), error.code, error.facts, metadata
        )
        receipt = Receipt(_publisher_code(envelope.source), event_hash, "refused", error.code)
        new = NewEntry(raw, receipt=receipt, erasable=jws, chain=self._chain_name(kid))
        self._add_entry(batch, BatchEntry(new, kid, event_hash))

    def _record_due_derived_events(
        self, batch: DecidedBatch[S], view: View[S], subject: str, rx: datetime
    ) -> None:
        for _ in range(DUE_ROUNDS):
            due_events = self.judge.due(view, subject, rx)
            if not due_events:
                return
            self._record_derived_events(batch, due_events, rx, "")
        msg = f"{self._service_and_version_label(batch)} still owes events for {subject} after {DUE_ROUNDS} rounds"
        raise RuntimeError(msg)

    def find_kid(self, fold: Folded[S]) -> str | None:
        """Return the name of the service's key, or ``None`` if it is not registered yet."""
        keys = fold.registry(fold.root_authority).keys
        return find_service_kid(keys, self.signer.service, self._spki)

    def _require_kid(self, batch: DecidedBatch[S]) -> str:
        """Return the name under which the service signs. Raise if the archive would reject its signature."""
        kid = self.find_kid(batch.fold)
        if kid is None:
            # Nothing that a dry run signs is kept, so it need not wait.
            if batch.is_trial:
                return self.signer.kid
            raise ServiceKeyUnregisteredError(self.signer.service)
        if is_revoked(batch.fold.registry(batch.fold.root_authority).keys.get(kid)):
            raise ServiceKeyRevokedError(kid)
        return kid

    def _record_derived_events(
        self,
        batch: DecidedBatch[S],
        derived_events: Sequence[DerivedEvent],
        rx: datetime,
        judged_hash: str,
    ) -> None:
        kid = self._require_kid(batch)
        for ordinal, derived in enumerate(derived_events):
            rx_ms = max(to_ms(rx), self.earliest_ms(derived.subject))
            cause = derived.cause or judged_hash
            head = ChainHead(*self._chain_head(batch, kid))
            payload = derived_payload(
                self.signer, derived, cause=cause, ordinal=ordinal, rx_ms=rx_ms, after=head
            )
            jws = sign(payload, self.signer.key, kid).encode()
            event = open_logged_jws(parse_jws(jws), datetime_from_ms(rx_ms)).event
            used_id = id_key(event.source, event.id)
            if used_id in self.state.ids or used_id in batch.ids:
                raise OwnIdUsedError(derived.data.TYPE, derived.subject, cause)
            raw = write_recorded(rx_ms, self._service_and_version_label(batch), jws)
            self._add_recorded_entry(batch, raw, event, used_id, None)

    def _add_recorded_entry(
        self,
        batch: DecidedBatch[S],
        raw: bytes,
        event: Event,
        used_id: str,
        receipt: Receipt | None,
    ) -> None:
        subjects = batch.fold.apply(event)
        batch.noted.update(subjects)
        batch.ids.add(used_id)
        new = NewEntry(raw, subjects, used_id, receipt, None, self._chain_name(event.kid))
        self._add_entry(batch, BatchEntry(new, event.kid, event.hash, event))

    def _chain_name(self, kid: str) -> str:
        """Return the name of the hash chain that links the events which the key *kid* has signed for this service."""
        return f"{self.judge.service}/{kid}"

    def _add_entry(self, batch: DecidedBatch[S], entry: BatchEntry) -> None:
        batch.entries.append(entry)
        batch.links.setdefault(entry.kid, []).append(entry.hash)


def _publisher_code(source: str) -> str:
    return source.rpartition("/")[2]


def dry_run(service: str, inbox_id: str) -> str:
    """Return the id under which a dry run's result is reported, built from the service and the inbox entry id."""
    return f"dry:{service}/{inbox_id}"


__all__ = [
    "DUE_ROUNDS",
    "BatchDecider",
    "BatchEntry",
    "DecidedBatch",
    "InboxItem",
    "ReadItem",
    "Signer",
    "UnloggedResponse",
    "Voice",
    "derived_id",
    "derived_payload",
    "dry_run",
    "read_item",
]
