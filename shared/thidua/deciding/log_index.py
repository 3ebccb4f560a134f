"""
A service's in-memory index of the event log.

It holds the current state, the log position of each subject's last event, the chain of events signed by each
key, and the event ids already used.
"""

import hashlib
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache, lru_cache
from typing import NamedTuple

from thidua.clock import to_ms
from thidua.contracts.envelope import (
    Envelope,
    as_event,
    outline,
    read_accepted_envelope,
    read_envelope,
    read_logged_envelope,
)
from thidua.contracts.units import ClockCorrected, InvitationAccepted
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.state import Folded
from thidua.errors import LogCorruptError
from thidua.refusals.fact_steps import Phrase
from thidua.signing import ParsedJws, payload_of
from thidua.signing.chain_head import ChainHead
from thidua.signing.jws import read_accepted_jws
lazy from thidua.contracts import Event
lazy from thidua.deciding.judge import Judge
lazy from thidua.deciding.registry import Key
lazy from thidua.log.entry import Entry


@dataclass(slots=True)
class Chain:
    """
    The sequence of events that one key has signed for one service, linked by their hashes.

    It holds the hash and log position of each event that follows the one in the field ``before``.
    """

    hashes: list[str] = field(default_factory=list)
    positions: list[int] = field(default_factory=list)
    before: ChainHead = field(default_factory=ChainHead)

    @property
    def seq(self) -> int:
        """The sequence number of the chain's last event."""
        return self.before.seq + len(self.hashes)

    @property
    def head(self) -> ChainHead:
        """The sequence number and hash of the chain's last event."""
        return ChainHead(self.seq, self.hashes[-1]) if self.hashes else self.before

    def forget(self) -> None:
        """Free memory by discarding everything except the last event of the hash chain."""
        self.before = self.head
        self.hashes.clear()
        self.positions.clear()


class Link(NamedTuple):
    """The hash and log position of one event in a key's hash chain."""

    hash: str
    position: int


def id_key(source: str, event_id: str) -> str:
    """Return the 19-digit hexadecimal key under which the log stores a source's event id for deduplication."""
    return hashlib.sha256(f"{source}\0{event_id}".encode()).hexdigest()[:19]


# Cached because the events of one request share an arrival time.
@lru_cache(maxsize=16)
def datetime_from_ms(rx_ms: int) -> datetime:
    """Convert an arrival time in milliseconds since the Unix epoch to a UTC datetime."""
    return datetime.fromtimestamp(rx_ms / 1000, UTC)


def judged_by(entry: Entry) -> str:
    """Return the name of the service that decided *entry*; genesis entries belong to the units service."""
    name = entry.by.partition("/")[0]
    return "units" if name == "genesis" else name


@cache
def service_source(service: str) -> str:
    """Return the ``source`` field of the events that *service* generates itself."""
    return Phrase.SERVICE_SOURCE(service)


def service_key_id(service: str) -> str:
    """Return the id of a service's initial signing key."""
    return f"services/{service}"


class Opened(NamedTuple):
    """A parsed signed event: the domain event with typed data, and its envelope."""

    event: Event
    envelope: Envelope


def open_jws(parsed: ParsedJws, rx: datetime) -> Opened:
    """
    Parse the new event in a JWS whose signature the door has already verified.

    Raise ``EnvelopeError`` or ``FormError`` as :func:`read_envelope` does.
    """
    envelope = read_envelope(parsed.payload)
    return Opened(as_event(envelope, event_hash=parsed.hash, kid=parsed.kid, rx=rx), envelope)


def open_logged_jws(parsed: ParsedJws, rx: datetime) -> Opened:
    """Parse an event that is in the log, or is derived from such events, as :func:`read_logged_envelope` does."""
    envelope = read_logged_envelope(parsed.payload)
    return Opened(as_event(envelope, event_hash=parsed.hash, kid=parsed.kid, rx=rx), envelope)


def recorded_event(entry: Entry) -> Event:
    """Return the event of a recorded log entry, without repeating the checks that it has already passed."""
    kid, event_hash, payload = read_accepted_jws(entry.jws or b"")
    envelope = read_accepted_envelope(payload)
    return as_event(envelope, event_hash=event_hash, kid=kid, rx=datetime_from_ms(entry.rx_ms))


class ServiceState[S]:
    """
    The state and indexes that one service decides on, built from all log entries up to ``position``.

    ``heads`` holds the position of each subject's last recorded entry. ``chains`` holds, per key, the events
    that entered the log through this service, whether recorded or refused. ``ids`` holds the ids of recorded
    events. ``revision`` grows whenever ``take`` applies an entry that can change a decision by other means
    than its id.

    A caller that can query the log need not keep everything in memory: ``forget`` discards the data that only
    a resubmitted event needs, and ``recalled`` holds the chain links that have been fetched since.
    """

    def __init__(self, judge: Judge[S]) -> None:
        self.service = judge.service
        self.fold: Folded[S] = Folded(judge)
        self.position = 0
        self.revision = 0
        self.clock_ms = 0
        self.arrivals = Arrivals()
        self.heads: dict[str, int] = {}
        self.chains: dict[str, Chain] = {}
        self.ids: set[str] = set()
        self.keys_in: dict[str, str] = {}
        self.recalled: dict[tuple[str, int], Link] = {}

    def begin(
        self, position: int, clock_ms: int, heads: Mapping[str, int], chains: Mapping[str, str]
    ) -> None:
        """Initialise the index at log *position* from the data stored alongside the log, without replaying any entries."""
        self.position, self.clock_ms, self.heads = position, clock_ms, dict(heads)
        for chain, text in chains.items():
            service, _, kid = chain.partition("/")
            if service == self.service:
                seq, _, event_hash = text.partition(" ")
                self.chains[kid] = Chain(before=ChainHead(int(seq), event_hash))

    def forget(self) -> None:
        """Free memory by discarding the used event ids and the hashes of all but the last event of each signing key."""
        self.ids.clear()
        self.recalled.clear()
        for chain in self.chains.values():
            chain.forget()

    def take(self, entry: Entry) -> tuple[str, ...]:
        """
        Apply the next log entry and return the subjects that it affects (none for a refusal).

        Raise ``LogCorruptError`` if the entry is out of order or cannot be read.
        """
        if entry.position != self.position + 1:
            raise LogCorruptError(entry.position, f"the entry after {self.position}")
        service = judged_by(entry)
        mine = service == self.service
        self.arrivals.take(service, entry.rx_ms)
        subjects: tuple[str, ...] = ()
        self.revision += mine
        if entry.said is not None:
            if mine:
                self.extend_chain(entry.said["kid"], entry.said["hash"], entry.position)
        elif entry.refused is None:
            subjects = self._apply_recorded_entry(entry, mine=mine)
        elif mine:
            self.extend_chain(*read_accepted_jws(entry.jws or b"")[:2], entry.position)
        self.position = entry.position
        self.clock_ms = max(self.clock_ms, entry.rx_ms)
        return subjects

    def refold(self, entry: Entry, subjects: Container[str]) -> None:
        """Apply a log entry that was skipped earlier, updating only the states of the given *subjects*."""
        if outline(payload_of(entry.jws or b""), self.fold.wanted) is None:
            event = recorded_event(entry)
            self.fold.apply(event, subjects)
            self._index_keys(event)

    def _apply_recorded_entry(self, entry: Entry, *, mine: bool) -> tuple[str, ...]:
        # Most events of other services change no state here, so their data is not parsed.
        skipped = None if mine else outline(payload_of(entry.jws or b""), self.fold.wanted)
        if skipped is None:
            event = recorded_event(entry)
            if mine:
                self.extend_chain(event.kid, event.hash, entry.position)
            subjects = self.fold.apply(event)
            self.revision += 1
            self.index_event(event, subjects, entry.position, id_key(event.source, event.id))
            return subjects
        self.fold.pass_by(skipped.subject)
        self.heads[skipped.subject] = entry.position
        self.ids.add(id_key(skipped.source, skipped.id))
        return (skipped.subject,)

    def index_event(
        self, event: Event, subjects: Sequence[str], position: int, used_id: str
    ) -> None:
        """
        Add a recorded event to the index.

        This updates the last log position of each of its subjects, marks its id as used, and notes which
        registry holds any key that it adds.
        """
        for subject in subjects:
            self.heads[subject] = position
        self.ids.add(used_id)
        if isinstance(event.data, ClockCorrected):
            self.arrivals.correct(to_ms(event.time), to_ms(event.rx))
        self._index_keys(event)

    def _index_keys(self, event: Event) -> None:
        # A key that awaits confirmation has no id yet: another authority may still register that id.
        is_pending = isinstance(event.data, InvitationAccepted) and event.data.pending
        if "/" not in event.subject and not is_pending:
            for kid in (
                getattr(event.data, "kid", None),
                getattr(event.data, "new_kid", None),
                getattr(event.data, "root_kid", None),
            ):
                if kid is not None:
                    self.keys_in.setdefault(kid, event.subject)

    def key(self, kid: str, fold: Folded[S] | None = None) -> tuple[str, Key] | None:
        """
        Look up a signing key by its id *kid*.

        Return the subject of the registry that holds the key and the key itself, or ``None`` if the id is
        unknown.
        """
        subject = self.keys_in.get(kid)
        if subject is None:
            return None
        key = (fold or self.fold).registry(subject).event_key(kid)
        return None if key is None else (subject, key)

    def chain(self, kid: str) -> Chain:
        """Return the hash chain of key *kid* in this service, creating an empty one if necessary."""
        chain = self.chains.get(kid)
        if chain is None:
            chain = self.chains[kid] = Chain()
        return chain

    def chain_link_at(self, kid: str, seq: int) -> Link:
        """
        Return the hash and log position of a key's event with sequence number *seq*.

        If that event was discarded from memory, the caller must first load it into ``recalled``.
        """
        chain = self.chain(kid)
        index = seq - chain.before.seq - 1
        if index < 0:
            return self.recalled[kid, seq]
        return Link(chain.hashes[index], chain.positions[index])

    def extend_chain(self, kid: str, event_hash: str, position: int) -> None:
        """Append the event at log *position* to the hash chain of key *kid*."""
        chain = self.chain(kid)
        chain.hashes.append(event_hash)
        chain.positions.append(position)
