"""What one service knows of the log up to a position: states, last entries of subjects, key chains, used ids."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Generic, NamedTuple, TypeVar

from thidua.clock import to_ms
from thidua.contracts.envelope import (
    Envelope,
    as_event,
    believe_envelope,
    outline,
    read_envelope,
)
from thidua.contracts.units import ClockCorrected
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.state import Folded
from thidua.errors import LogCorruptError
from thidua.refusals.fact_steps import Fact
from thidua.signing import EMPTY_HASH, payload_of
from thidua.signing.jws import believe_jws

if TYPE_CHECKING:
    from collections.abc import Container, Mapping, Sequence

    from thidua.contracts import Event
    from thidua.deciding.judge import Judge
    from thidua.deciding.registry import Key
    from thidua.log.entry import Entry
    from thidua.signing import ParsedJws

S = TypeVar("S")


class ChainHead(NamedTuple):
    """The last event of a key's chain with one service: its number ``seq`` and its hash."""

    seq: int = 0
    hash: str = EMPTY_HASH

    def text(self) -> str:
        """The form in which the log stores it; empty before the first event."""
        return f"{self.seq} {self.hash}" if self.seq else ""


@dataclass(slots=True)
class Chain:
    """A key's chain with one service: hash and position of each event after number ``before``."""

    hashes: list[str] = field(default_factory=list)
    positions: list[int] = field(default_factory=list)
    before: ChainHead = field(default_factory=ChainHead)

    @property
    def seq(self) -> int:
        """The number of the last link."""
        return self.before.seq + len(self.hashes)

    @property
    def head(self) -> ChainHead:
        """The last link."""
        return ChainHead(self.seq, self.hashes[-1]) if self.hashes else self.before

    def forget(self) -> None:
        """Drops all links but the last."""
        self.before = self.head
        self.hashes.clear()
        self.positions.clear()


class Link(NamedTuple):
    """An event of a chain, with its position in the log."""

    hash: str
    position: int


def id_key(source: str, event_id: str) -> str:
    """The 19 hex digits under which the log remembers a source's event id."""
    return hashlib.sha256(f"{source}\0{event_id}".encode()).hexdigest()[:19]


# The events of one request arrive in one millisecond.
@lru_cache(maxsize=16)
def moment(rx_ms: int) -> datetime:
    """An arrival in milliseconds since 1970 as UTC."""
    return datetime.fromtimestamp(rx_ms / 1000, UTC)


def judged_by(entry: Entry) -> str:
    """The service whose chains an entry stands in; the first entries stand in those of units."""
    name = entry.by.partition("/")[0]
    return "units" if name == "genesis" else name


@cache
def own_source(service: str) -> str:
    """The ``source`` of events that a service publishes itself."""
    return Fact.SERVICE_SOURCE(service)


def own_kid(service: str) -> str:
    """The name of a service's first key."""
    return f"services/{service}"


class Opened(NamedTuple):
    """A signed event with parsed envelope and typed data."""

    event: Event
    envelope: Envelope


def open_jws(parsed: ParsedJws, rx: datetime) -> Opened:
    """
    The event of a JWS that passed the door; its signature was checked there.

    Raises ``EnvelopeError`` or ``FormError`` as :func:`read_envelope` does.
    """
    envelope = read_envelope(parsed.payload)
    return Opened(as_event(envelope, event_hash=parsed.hash, kid=parsed.kid, rx=rx), envelope)


def recorded_event(entry: Entry) -> Event:
    """The event of a recorded entry; it was judged, and is believed."""
    kid, event_hash, payload = believe_jws(entry.jws or b"")
    envelope = believe_envelope(payload)
    return as_event(envelope, event_hash=event_hash, kid=kid, rx=moment(entry.rx_ms))


class Knowledge(Generic[S]):
    """
    The fold of all entries up to ``position`` that one service decides on.

    ``heads`` are the positions of each subject's last recorded entry; ``chains`` run per key over what
    entered the log through this service, recorded or refused; ``ids`` are the recorded events' ids.

    Whoever has a log to ask need not keep all of it: ``forget`` lets go of what only an event asks for that comes again,
    and ``recalled`` are the links that were looked up since.
    """

    def __init__(self, judge: Judge[S]) -> None:
        self.service = judge.service
        self.fold: Folded[S] = Folded(judge)
        self.position = 0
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
        """Stand at *position*, as what the log keeps beside its entries tells it; no state is folded by that."""
        self.position, self.clock_ms, self.heads = position, clock_ms, dict(heads)
        for chain, text in chains.items():
            service, _, kid = chain.partition("/")
            if service == self.service:
                seq, _, event_hash = text.partition(" ")
                self.chains[kid] = Chain(before=ChainHead(int(seq), event_hash))

    def forget(self) -> None:
        """Keep no ids, and of each chain its head."""
        self.ids.clear()
        self.recalled.clear()
        for chain in self.chains.values():
            chain.forget()

    def take(self, entry: Entry) -> tuple[str, ...]:
        """
        Take in the next entry; the subjects it stands under or touches, none when it is no recorded one.

        Raises ``LogCorruptError`` when an entry is not the next one or cannot be read.
        """
        if entry.position != self.position + 1:
            raise LogCorruptError(entry.position, f"the entry after {self.position}")
        service = judged_by(entry)
        mine = service == self.service
        self.arrivals.take(service, entry.rx_ms)
        subjects: tuple[str, ...] = ()
        if entry.said is not None:
            if mine:
                self.link(entry.said["kid"], entry.said["hash"], entry.position)
        elif entry.refused is None:
            subjects = self._record(entry, mine=mine)
        elif mine:
            self.link(*believe_jws(entry.jws or b"")[:2], entry.position)
        self.position = entry.position
        self.clock_ms = max(self.clock_ms, entry.rx_ms)
        return subjects

    def refold(self, entry: Entry, subjects: Container[str]) -> None:
        """Evolve the states of *subjects* alone by a recorded entry that was passed over before."""
        if outline(payload_of(entry.jws or b""), self.fold.wanted) is None:
            event = recorded_event(entry)
            self.fold.apply(event, subjects)
            self._note_keys(event)

    def _record(self, entry: Entry, *, mine: bool) -> tuple[str, ...]:
        # Most events of other services change no state here, so their data is not read.
        passed = None if mine else outline(payload_of(entry.jws or b""), self.fold.wanted)
        if passed is None:
            event = recorded_event(entry)
            if mine:
                self.link(event.kid, event.hash, entry.position)
            subjects = self.fold.apply(event)
            self.note(event, subjects, entry.position, id_key(event.source, event.id))
            return subjects
        self.fold.pass_by(passed.subject)
        self.heads[passed.subject] = entry.position
        self.ids.add(id_key(passed.source, passed.id))
        return (passed.subject,)

    def note(self, event: Event, subjects: Sequence[str], position: int, used_id: str) -> None:
        """Remember where a recorded event stands: heads, its id's key, and which registry a new key is in."""
        for subject in subjects:
            self.heads[subject] = position
        self.ids.add(used_id)
        if isinstance(event.data, ClockCorrected):
            self.arrivals.correct(to_ms(event.time), to_ms(event.rx))
        self._note_keys(event)

    def _note_keys(self, event: Event) -> None:
        if "/" not in event.subject:
            for kid in (
                getattr(event.data, "kid", None),
                getattr(event.data, "new_kid", None),
                getattr(event.data, "root_kid", None),
            ):
                if kid is not None:
                    self.keys_in.setdefault(kid, event.subject)

    def key(self, kid: str, fold: Folded[S] | None = None) -> tuple[str, Key] | None:
        """The registry's subject and the key registered under *kid*; ``None`` when there is none."""
        subject = self.keys_in.get(kid)
        if subject is None:
            return None
        key = (fold or self.fold).registry(subject).keys.get(kid)
        return None if key is None else (subject, key)

    def chain(self, kid: str) -> Chain:
        """The chain of a key with this service, begun when there is none."""
        found = self.chains.get(kid)
        if found is None:
            found = self.chains[kid] = Chain()
        return found

    def at(self, kid: str, seq: int) -> Link:
        """The event that entered the log as number *seq* of a chain; one that was forgotten must have been recalled."""
        chain = self.chain(kid)
        place = seq - chain.before.seq - 1
        if place < 0:
            return self.recalled[kid, seq]
        return Link(chain.hashes[place], chain.positions[place])

    def link(self, kid: str, event_hash: str, position: int) -> None:
        """Continue a key's chain with this service by what entered the log at *position*."""
        chain = self.chain(kid)
        chain.hashes.append(event_hash)
        chain.positions.append(position)
