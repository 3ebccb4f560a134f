"""The interface for reading and writing the event log, implemented for Redis and, for tests, in memory."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, Literal, NamedTuple, Protocol

lazy from thidua.log.entry import Entry

TRACED: Final = 4096
"""The number of most recent log positions whose trace context is kept. append.lua uses the same number."""
TRACEPARENT_LENGTH: Final = 55
"""The length of a version 00 ``traceparent`` (W3C Trace Context section 3.2). admit.lua relies on it."""


class Receipt(NamedTuple):
    """The outcome of an event, as reported to its publisher. The log position is added when the event is written."""

    publisher: str
    hash: str
    outcome: str
    code: str | None = None


class NewEntry(NamedTuple):
    """
    An entry to append to the log, as bytes, with the event subjects that it affects.

    A refused event affects no subjects. The field ``id_key`` identifies the event and must not be in use yet.
    The field ``erasable`` holds the bytes of an event that failed schema validation, which are stored outside
    the log. The field ``chain`` names the receiving service and the signing key, as ``<service>/<key id>``.
    """

    raw: bytes
    subjects: Sequence[str] = ()
    id_key: str | None = None
    receipt: Receipt | None = None
    erasable: bytes | None = None
    chain: str = ""


@dataclass(frozen=True, slots=True)
class UnloggedAnswer:
    """The response to an event that is not written to the log. The field ``publisher`` is empty if the sender is unknown."""

    publisher: str
    hash: str
    answer: str


@dataclass(frozen=True, slots=True)
class AppendRequest:
    """
    A request to append a batch of decided events atomically, with the preconditions that the decisions depend on.

    - ``followed``: the log position that the writer has read up to.
    - ``heads``: the position of the last entry of each subject that the writer read.
    - ``chains``: the last event of each signing key, before and after the append.
    - ``traces``: the ``traceparent`` for the log's consumers, by entry number.
    - ``clock``: for each service, the time from which arrivals continue after a clock correction.
    - ``clock_floors``: for each service that the correction does not reset, the time below which none may arrive.
    - ``unused_ids``: the id keys of refused events, which must be unused and remain so.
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
    clock_floors: Mapping[str, int] = field(default_factory=dict)
    unused_ids: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class Appended:
    """A successful append at positions ``first`` to ``last``. If there were no entries, ``last < first``."""

    first: int
    last: int


@dataclass(frozen=True, slots=True)
class Behind:
    """The result of a write that was rejected because an event subject got a new log entry after the writer read it."""

    subject: str
    have: int


@dataclass(frozen=True, slots=True)
class Fenced:
    """
    The result of a write that was rejected because another process has already processed the same queued events.

    The field ``have`` is the stream id up to which the events have been processed.
    """

    have: str


@dataclass(frozen=True, slots=True)
class ChainMoved:
    """The result of a write that was rejected because a signing key's last event is not the one that the writer expected."""

    chain: str
    have: str


@dataclass(frozen=True, slots=True)
class IdUsed:
    """A write rejected because an event id is already in use."""

    id_key: str


@dataclass(frozen=True, slots=True)
class GateClosed:
    """A write rejected because the log is closed for writing."""

    reason: str = "the archive has not compared the log since the server started"


@dataclass(frozen=True, slots=True)
class Shrunk:
    """A write rejected because the log ends before the position that the writer has already read."""

    tail: int


AppendAnswer = Appended | Behind | Fenced | ChainMoved | IdUsed | GateClosed | Shrunk


@dataclass(frozen=True, slots=True)
class Admission:
    """
    An item for a service's inbox: an event, a dry run of an event, or a timer wake-up.

    ``rx_ms`` is a simulated arrival time, used only in a sandbox (a test log). ``trace`` is the event's
    ``traceparent`` (W3C Trace Context), or empty if it is not traced.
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
    A request to move events from a publisher's Redis stream to the services' inboxes.

    It holds the stream's read offset before and after the move. The same atomic step sends the publisher the
    error responses in ``answers``. It also resends the ``receipts`` of events that are already in the log.
    """

    publisher: str
    expected: str
    new: str
    answers: Sequence[UnloggedAnswer] = ()
    receipts: Sequence[tuple[Receipt, int]] = ()


@dataclass(frozen=True, slots=True)
class Admitted:
    """
    The result of adding items to the services' inboxes.

    The field ``places`` holds each item's id in its inbox. A sandbox (a test log) skips an item that is dated
    before the simulated clock. For a skipped item, ``places`` holds the clock's time in milliseconds instead
    of an id.

    ``arrivals`` holds the arrival time of each service's last item. Outside a sandbox, all of its items have
    that time.
    """

    places: Sequence[str | int]
    arrivals: Mapping[str, int] = field(default_factory=dict, compare=False)


@dataclass(frozen=True, slots=True)
class InboxFull:
    """A write rejected because a service's inbox is full."""

    service: str
    waiting: int


@dataclass(frozen=True, slots=True)
class ClockJumped:
    """A write rejected because the server clock that timestamps arrivals has jumped."""

    apart_ms: int


AdmitAnswer = Admitted | ClockJumped | Fenced | GateClosed | InboxFull


@dataclass(frozen=True, slots=True)
class FirstEntries:
    """
    The initial entries of a new log, and the last event that the root key signed among them.

    Each entry is a tuple of its bytes, its event id key and its subject.
    """

    origin: str
    sandbox: bool
    entries: Sequence[tuple[bytes, str, str]]
    chain: str
    chain_head: str


@dataclass(frozen=True, slots=True)
class Gate:
    """Whether the log is open for writing, together with the Redis server's run id, which changes at every restart."""

    is_open: bool
    run_id: str


@dataclass(frozen=True, slots=True)
class Outline:
    """The first position, last position and length of the log's stream, used to detect deleted entries."""

    first: int = 0
    last: int = 0
    length: int = 0
    written: int = 0
    """The highest position ever written to the stream."""

    def fault(self) -> str | None:
        """Return a message that describes the entries missing from the log, or ``None`` if the log is complete."""
        if self.written != self.last:
            return f"the log ends at position {self.last}, but {self.written} was written"
        if self.length and self.length != self.last - self.first + 1:
            missing = self.last - self.first + 1 - self.length
            return f"{missing} entries between positions {self.first} and {self.last} are gone"
        return None


class EventLog(Protocol):
    """The interface to the event log of one partition."""

    async def append(self, request: AppendRequest) -> AppendAnswer:
        """Append the entries of *request* atomically if its preconditions are met."""

    async def admit(
        self,
        items: Sequence[Admission],
        *,
        sandbox: bool,
        drain: Drain | None = None,
        most: int = 0,
    ) -> AdmitAnswer:
        """
        Add *items* to the services' inboxes atomically and in order.

        If *most* is set and an inbox would exceed that length, nothing is written. A sandbox (a test log)
        skips any item that is dated before the latest arrival for its subject.
        """

    async def wake(self, service: str, subject: str, rx_ms: int, *, sandbox: bool) -> bool:
        """Ask a service, through its inbox, to process the deadlines of *subject*. Return ``False`` if the log is closed."""

    async def found(self, first: FirstEntries) -> bool:
        """Write the genesis entries to an empty log and open it. Return ``False`` if the log is not empty."""

    async def read(self, after: int, most: int) -> list[Entry]:
        """Return up to *most* entries after position *after*, in order."""

    async def traces(self, positions: Sequence[int]) -> dict[int, str]:
        """Return the ``traceparent`` of each given log position for which one is still stored."""

    async def tail(self) -> int:
        """Return the last position in the log, or 0 if it is empty."""

    async def outline(self) -> Outline:
        """Return the log's first position, last position and number of entries."""

    async def offset(self, service: str) -> str:
        """Return the id of the last inbox entry that a service has consumed."""

    async def pending(self, service: str) -> int:
        """Return the number of inbox entries that a service has not consumed yet."""

    async def drained(self, publisher: str) -> str:
        """Return the id of the last entry read from a publisher's stream."""

    async def follow(self, follower: str, position: int) -> None:
        """Record that a consumer has read the log up to *position* and has queued all timer wake-ups for those entries."""

    async def followed(self) -> dict[str, int]:
        """Return the log position that each consumer has reached."""

    async def heads(self) -> dict[str, int]:
        """Return the position of each subject's last entry."""

    async def chain(self, chain: str) -> str:
        """Return ``<seq> <hash>`` of the last event that a key sent to a service, or an empty string if it sent none."""

    async def chains(self) -> dict[str, str]:
        """Return ``<seq> <hash>`` of the last event that each key sent to each service."""

    async def gate(self) -> Gate:
        """Return the state of the gate that blocks writes to the log."""

    async def open_gate(self, run_id: str) -> None:
        """
        Open the log for writing until the Redis server with the run id *run_id* restarts.

        Only the archive service calls this, after verifying the log.
        """

    async def meta(self) -> dict[str, str]:
        """Return the log's ``origin`` and ``sandbox`` flag ("1" or "0"), or an empty dict before initialisation."""
