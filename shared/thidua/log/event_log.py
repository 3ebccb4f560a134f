"""The interface of a log for those who write and read it. Redis implements it, and for tests memory."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, Literal, NamedTuple, Protocol

if TYPE_CHECKING:
    from thidua.log.entry import Entry


TRACED: Final = 4096
"""Of how many of the latest positions the log knows a trace; append.lua has the same figure."""
TRACEPARENT_LENGTH: Final = 55
"""A ``traceparent`` of version 00 (W3C Trace Context section 3.2); admit.lua cuts by it."""


class Receipt(NamedTuple):
    """What a publisher is told about its judged event. The append adds the position."""

    publisher: str
    hash: str
    outcome: str
    code: str | None = None


class NewEntry(NamedTuple):
    """
    An entry to append: its bytes, and the subjects whose last entry it becomes (none if the event is refused).

    ``id_key`` must be unused. ``erasable`` are bytes stored beside the log for an event refused for its form.
    ``chain`` is the chain that it continues, ``<service>/<kid>``.
    """

    raw: bytes
    subjects: Sequence[str] = ()
    id_key: str | None = None
    receipt: Receipt | None = None
    erasable: bytes | None = None
    chain: str = ""


@dataclass(frozen=True, slots=True)
class UnloggedAnswer:
    """The answer to an event that is not written into the log. *publisher* is empty if it is unknown."""

    publisher: str
    hash: str
    answer: str


@dataclass(frozen=True, slots=True)
class AppendRequest:
    """
    One atomic append of a judged batch, with everything that the judgement depends on.

    ``followed`` is the position that the writer has read up to, ``heads`` the last entry of each subject that it
    read, ``chains`` the value of each chain before and after. ``traces`` holds, by entry number, the ``traceparent``
    for those who follow the log. ``clock`` holds, by service, the time from which arrivals continue after a wrong
    clock. ``unused_ids`` must be unused and stay so: the id keys of events that a rule refuses.
    """

    service: str
    expected_offset: str
    new_offset: str
    followed: int
    heads: Mapping[str, int] = field(default_factory=dict)
    chains: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    entries: Sequence[NewEntry] = ()
    answers: Sequence[UnloggedAnswer] = ()
    traces: Mapping[int, str] = field(default_factory=dict)
    clock: Mapping[str, int] = field(default_factory=dict)
    unused_ids: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class Appended:
    """The entries were written at positions ``first`` to ``last``; ``last < first`` if there were none."""

    first: int
    last: int


@dataclass(frozen=True, slots=True)
class Behind:
    """Nothing was written: a subject that was read has changed."""

    subject: str
    have: int


@dataclass(frozen=True, slots=True)
class Fenced:
    """Nothing was written: another process has consumed the inbox or stream up to ``have``."""

    have: str


@dataclass(frozen=True, slots=True)
class ChainMoved:
    """Nothing was written: a key's chain has another last event."""

    chain: str
    have: str


@dataclass(frozen=True, slots=True)
class IdUsed:
    """Nothing was written: an event id is already used."""

    id_key: str


@dataclass(frozen=True, slots=True)
class GateClosed:
    """Nothing was written: the log is closed for writing."""

    reason: str = "the archive has not compared the log since the server started"


@dataclass(frozen=True, slots=True)
class Shrunk:
    """Nothing was written: the log ends before the position that the writer has read."""

    tail: int


AppendAnswer = Appended | Behind | Fenced | ChainMoved | IdUsed | GateClosed | Shrunk


@dataclass(frozen=True, slots=True)
class Admission:
    """
    An item for an inbox: an event, an event to judge without recording it, or a wake-up. ``rx_ms`` is used in a sandbox only.

    ``trace`` is the event's ``traceparent`` (W3C Trace Context); empty if it is not traced.
    """

    service: str
    subject: str
    kind: Literal["jws", "dry", "wake"]
    content: bytes
    rx_ms: int = 0
    trace: str = ""


@dataclass(frozen=True, slots=True)
class Drain:
    """
    The publisher's stream that the admitted items come from, and the position up to which they consume it.

    The same step sends the publisher ``answers``, and again ``receipts`` of events that are in the log already.
    """

    publisher: str
    expected: str
    new: str
    answers: Sequence[UnloggedAnswer] = ()
    receipts: Sequence[tuple[Receipt, int]] = ()


@dataclass(frozen=True, slots=True)
class Admitted:
    """For each item its inbox id, or the time in milliseconds of a sandbox clock that had passed it."""

    places: Sequence[str | int]


@dataclass(frozen=True, slots=True)
class InboxFull:
    """Nothing was written: a service's inbox holds as many entries as it may."""

    service: str
    waiting: int


@dataclass(frozen=True, slots=True)
class ClockJumped:
    """Nothing was written: the server's clock, which stamps arrivals, has jumped."""

    apart_ms: int


AdmitAnswer = Admitted | ClockJumped | Fenced | GateClosed | InboxFull


@dataclass(frozen=True, slots=True)
class FirstEntries:
    """The first entries of a log as (bytes, id key, subject), and the root key's chain."""

    origin: str
    sandbox: bool
    entries: Sequence[tuple[bytes, str, str]]
    chain: str
    chain_head: str


@dataclass(frozen=True, slots=True)
class Gate:
    """Whether the log is open, and the run id of the server."""

    is_open: bool
    run_id: str


@dataclass(frozen=True, slots=True)
class Outline:
    """What the server knows of the log's stream. If nothing was deleted there is an entry at every position."""

    first: int = 0
    last: int = 0
    length: int = 0
    written: int = 0
    """The greatest position the server has ever been given."""

    def fault(self) -> str | None:
        """What was deleted from the log, in words; ``None`` if nothing was."""
        if self.written != self.last:
            return f"the log ends at position {self.last}, but {self.written} was written"
        if self.length and self.length != self.last - self.first + 1:
            gone = self.last - self.first + 1 - self.length
            return f"{gone} entries between positions {self.first} and {self.last} are gone"
        return None


class EventLog(Protocol):
    """The log of one partition."""

    async def append(self, request: AppendRequest) -> AppendAnswer:
        """Writes all of *request* or nothing."""

    async def admit(
        self,
        items: Sequence[Admission],
        *,
        sandbox: bool,
        drain: Drain | None = None,
        most: int = 0,
    ) -> AdmitAnswer:
        """
        Puts *items* into their inboxes in order, all or none; in a sandbox those that the clock has passed are left out.

        With *most*, nothing is written if an inbox would then hold more entries.
        """

    async def wake(self, service: str, subject: str, rx_ms: int, *, sandbox: bool) -> bool:
        """Puts a wake-up for *subject* into a service's inbox; ``False`` while the log is closed."""

    async def found(self, first: FirstEntries) -> bool:
        """Writes the first entries of an empty log and opens it; ``False`` if it is not empty."""

    async def read(self, after: int, most: int) -> list[Entry]:
        """Up to *most* entries after a position, in order."""

    async def traces(self, positions: Sequence[int]) -> dict[int, str]:
        """The ``traceparent`` of each of these positions that is still known."""

    async def tail(self) -> int:
        """The last position, 0 when the log is empty."""

    async def outline(self) -> Outline:
        """The first and last position, and the number of entries."""

    async def offset(self, service: str) -> str:
        """How far a service has consumed its inbox."""

    async def pending(self, service: str) -> int:
        """How many inbox entries a service has not consumed yet."""

    async def drained(self, publisher: str) -> str:
        """How far a publisher's stream has been read."""

    async def follow(self, follower: str, position: int) -> None:
        """Stores that a follower has read up to a position and has sent all wake-ups due by then."""

    async def followed(self) -> dict[str, int]:
        """The position of each follower."""

    async def heads(self) -> dict[str, int]:
        """The position of each subject's last entry."""

    async def chain(self, chain: str) -> str:
        """``<seq> <hash>`` of a chain's last event; empty before the first."""

    async def chains(self) -> dict[str, str]:
        """The last event of every chain."""

    async def gate(self) -> Gate:
        """Whether the log is open for writing."""

    async def open_gate(self, run_id: str) -> None:
        """Opens the log for the server run *run_id*. Only the archive does this, after comparing both."""

    async def meta(self) -> dict[str, str]:
        """The log's ``origin`` and ``sandbox`` ("1" or "0"); empty before it was founded."""
