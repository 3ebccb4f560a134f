"""An in-memory event log that behaves like the Redis one but is not persistent."""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from tests.support.clock import real_now
from thidua.log.entry import Entry, read_entry
from thidua.log.event_log import (
    TRACED,
    Admission,
    AdmitAnswer,
    Admitted,
    AppendAnswer,
    Appended,
    AppendRequest,
    Behind,
    ChainMoved,
    Drain,
    Fenced,
    FirstEntries,
    Gate,
    GateClosed,
    IdUsed,
    InboxFull,
    Outline,
    Receipt,
    Shrunk,
    UnloggedAnswer,
)


def _now_ms() -> int:
    return int(real_now().timestamp() * 1000)


@dataclass(slots=True)
class InboxEntry:
    """An entry in an in-memory inbox."""

    id: str
    rx_ms: int
    kind: str
    content: bytes
    trace: str = ""


@dataclass(slots=True)
class MemoryLog:
    """An in-memory :class:`~thidua.log.event_log.EventLog` that passes the same contract tests as the Redis one."""

    run_id: str = "memory-1"
    opened_for: str | None = None
    entries: list[bytes] = field(default_factory=list)
    inboxes: dict[str, list[InboxEntry]] = field(default_factory=dict)
    receipts: list[tuple[Receipt, int]] = field(default_factory=list)
    answers: list[UnloggedAnswer] = field(default_factory=list)
    erasable: dict[int, bytes] = field(default_factory=dict)
    now_ms: Callable[[], int] = _now_ms
    _heads: dict[str, int] = field(default_factory=dict)
    _chains: dict[str, str] = field(default_factory=dict)
    _ids: set[str] = field(default_factory=set)
    _offsets: dict[str, str] = field(default_factory=dict)
    _last: dict[str, int] = field(default_factory=dict)
    _clock: dict[str, int] = field(default_factory=dict)
    _followed: dict[str, int] = field(default_factory=dict)
    _meta: dict[str, str] = field(default_factory=dict)
    _traces: dict[int, tuple[int, str]] = field(default_factory=dict)

    async def append(self, request: AppendRequest) -> AppendAnswer:
        """Append the entries of *request* atomically if its preconditions are met."""
        return self._check_preconditions(request) or self._write_entries(request)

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
        if not self._is_open_for_writing:
            return GateClosed()
        if drain is not None:
            have = await self.drained(drain.publisher)
            if have != drain.expected:
                return Fenced(have)
        if most:
            for service, count in Counter(item.service for item in items).items():
                waiting = await self.pending(service)
                if waiting + count > most:
                    return InboxFull(service, waiting)
        if drain is not None:
            self.answers += drain.answers
            self.receipts += drain.receipts
            self._offsets[f"in:{drain.publisher}"] = drain.new
        places = [self._add_to_inbox(item, sandbox=sandbox) for item in items]
        stored = (item for item, place in zip(items, places, strict=True) if isinstance(place, str))
        return Admitted(
            places, {item.service: self.inboxes[item.service][-1].rx_ms for item in stored}
        )

    async def wake(self, service: str, subject: str, rx_ms: int, *, sandbox: bool) -> bool:
        """Ask a service, through its inbox, to process the deadlines of *subject*. Return ``False`` if the log is closed."""
        item = Admission(service, subject, "wake", subject.encode(), rx_ms)
        return isinstance(await self.admit([item], sandbox=sandbox), Admitted)

    async def found(self, first: FirstEntries) -> bool:
        """Write the genesis entries to an empty log and open it. Return ``False`` if the log is not empty."""
        if self.entries or self._heads or self._chains or self._meta or self._offsets:
            return False
        for raw, id_key, subject in first.entries:
            self.entries.append(raw)
            self._ids.add(id_key)
            self._heads[subject] = len(self.entries)
        self._chains[first.chain] = first.chain_head
        self._meta = {"origin": first.origin, "sandbox": str(int(first.sandbox))}
        self.opened_for = self.run_id
        return True

    async def read(self, after: int, most: int) -> list[Entry]:
        """Return up to *most* entries after position *after*, in order."""
        page = self.entries[after : after + most]
        return [read_entry(position, raw) for position, raw in enumerate(page, after + 1)]

    async def traces(self, positions: Sequence[int]) -> dict[int, str]:
        """Return the ``traceparent`` of each given log position for which one is still stored."""
        stored = dict(self._traces.get(position % TRACED, (0, "")) for position in positions)
        return {position: stored[position] for position in positions if position in stored}

    async def tail(self) -> int:
        """Return the last position in the log, or 0 if it is empty."""
        return len(self.entries)

    async def outline(self) -> Outline:
        """Return the log's first position, last position and number of entries."""
        end = len(self.entries)
        return Outline(min(1, end), end, end, end)

    async def offset(self, service: str) -> str:
        """Return the id of the last inbox entry that a service has consumed."""
        return self._offsets.get(f"inbox:{service}", "0-0")

    async def pending(self, service: str) -> int:
        """Return the number of inbox entries that a service has not consumed yet."""
        consumed = await self.offset(service)
        return self._last.get(service, 0) - int(consumed.partition("-")[0])

    async def drained(self, publisher: str) -> str:
        """Return the id of the last entry read from a publisher's stream."""
        return self._offsets.get(f"in:{publisher}", "0-0")

    async def follow(self, follower: str, position: int) -> None:
        """Record that a consumer has read the log up to *position* and has queued all timer wake-ups for those entries."""
        self._followed[follower] = position

    async def followed(self) -> dict[str, int]:
        """Return the log position that each consumer has reached."""
        return dict(self._followed)

    async def heads(self) -> dict[str, int]:
        """Return the position of each subject's last entry."""
        return dict(self._heads)

    async def chain(self, chain: str) -> str:
        """Return ``<seq> <hash>`` of the last event that a key sent to a service, or an empty string if it sent none."""
        return self._chains.get(chain, "")

    async def chains(self) -> dict[str, str]:
        """Return ``<seq> <hash>`` of the last event that each key sent to each service."""
        return dict(self._chains)

    async def gate(self) -> Gate:
        """Return the state of the gate that blocks writes to the log."""
        return Gate(self._is_open_for_writing, self.run_id)

    async def open_gate(self, run_id: str) -> None:
        """
        Open the log for writing until the server with the run id *run_id* restarts.

        Only the archive service calls this, after verifying the log.
        """
        self.opened_for = run_id

    async def meta(self) -> dict[str, str]:
        """Return the log's ``origin`` and ``sandbox`` flag ("1" or "0"), or an empty dict before initialisation."""
        return dict(self._meta)

    @property
    def _is_open_for_writing(self) -> bool:
        return self.opened_for == self.run_id

    def _check_preconditions(self, request: AppendRequest) -> AppendAnswer | None:
        if not self._is_open_for_writing:
            return GateClosed()
        if len(self.entries) < request.followed:
            return Shrunk(len(self.entries))
        offset = self._offsets.get(f"inbox:{request.service}", "0-0")
        if offset != request.expected_offset:
            return Fenced(offset)
        for subject, expected in request.heads.items():
            if (have := self._heads.get(subject, 0)) != expected:
                return Behind(subject, have)
        for chain, (before, _) in request.chains.items():
            if (chain_head := self._chains.get(chain, "")) != before:
                return ChainMoved(chain, chain_head)
        id_keys = (*(entry.id_key for entry in request.entries), *request.unused_ids)
        used = next((id_key for id_key in id_keys if id_key in self._ids), None)
        return None if used is None else IdUsed(used)

    def _write_entries(self, request: AppendRequest) -> Appended:
        first = len(self.entries) + 1
        for entry in request.entries:
            self.entries.append(entry.raw)
            position = len(self.entries)
            self._heads.update(dict.fromkeys(entry.subjects, position))
            if entry.id_key is not None:
                self._ids.add(entry.id_key)
            if entry.receipt is not None:
                self.receipts.append((entry.receipt, position))
            if entry.erasable is not None:
                self.erasable[position] = entry.erasable
        for number, trace in request.traces.items():
            self._traces[(first + number) % TRACED] = first + number, trace
        self._clock.update(request.clock)
        self._chains.update({chain: after for chain, (_, after) in request.chains.items()})
        self.answers += request.answers
        self._offsets[f"inbox:{request.service}"] = request.new_offset
        consumed = int(request.new_offset.partition("-")[0])
        inbox = self.inboxes.get(request.service, [])
        self.inboxes[request.service] = [
            item for item in inbox if int(item.id.partition("-")[0]) > consumed
        ]
        return Appended(first, len(self.entries))

    def _add_to_inbox(self, item: Admission, *, sandbox: bool) -> str | int:
        clock = item.subject if sandbox else item.service
        rx_ms = item.rx_ms if sandbox else self.now_ms()
        seen = self._clock.get(clock, -1)
        if sandbox and item.kind != "wake" and rx_ms < seen:
            return seen
        rx_ms = max(rx_ms, seen)
        if item.kind != "dry":
            self._clock[clock] = rx_ms
        number = self._last[item.service] = self._last.get(item.service, 0) + 1
        entry = InboxEntry(f"{number}-0", rx_ms, item.kind, item.content, item.trace)
        self.inboxes.setdefault(item.service, []).append(entry)
        return entry.id
