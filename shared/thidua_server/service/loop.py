"""
The decision loop: it reads new log entries, accepts or refuses a batch of events, and appends the results.

This is the only code that writes decided events. Each append is one atomic Lua script, which checks two
conditions and is retried if either fails.

First, the service's read position in its inbox must be unchanged. This stops two replicas of a service from
appending the same batch. Second, the event subjects that the decisions depend on must have no new entries.
This stops two services from interfering with each other. The batch is decided again only if the new entries
have changed this service's state.
"""

import asyncio
import gc
import json
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, nullcontext
from functools import partial
from itertools import dropwhile

import structlog

from thidua.clock import to_ms
from thidua.contracts import SERVICES
from thidua.contracts.units import ClockCorrected
from thidua.deciding.batch import (
    BatchDecider,
    DecidedBatch,
    InboxItem,
    ReadItem,
    Signer,
    UnloggedResponse,
    read_item,
)
from thidua.deciding.judge import state_fault
from thidua.deciding.log_index import ServiceState, datetime_from_ms
from thidua.deciding.service_keys import ServiceKeyRevokedError, ServiceKeyUnregisteredError
from thidua.errors import GateClosedError, LogShrunkError
from thidua.log import (
    AppendAnswer,
    Appended,
    AppendRequest,
    Behind,
    ChainMoved,
    EventLog,
    Fenced,
    GateClosed,
    IdUsed,
    Shrunk,
    UnloggedAnswer,
)
from thidua.log.entry import Entry, arrival_of, read_entry
from thidua.log.names import parse_stream_id
from thidua.refusals import problem
from thidua.refusals.fact_steps import Phrase
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.redis_log.stray_entries import require_issued
from thidua_server.rules.sandbox_time import LAST_ARRIVAL_MS
from thidua_server.service.arrival_order import ArrivalOrder
from thidua_server.service.committing_log import CommittingLog
from thidua_server.service.event_lines import DecisionLines
from thidua_server.service.key_registration import date_back, find_registrations
from thidua_server.service.metrics import DecidingMetrics
from thidua_server.service.recall import HistoryLoader, retry_if_archive_unreachable
from thidua_server.service.tracing import BatchSpans, Tracing
lazy from thidua.deciding import Judge
lazy from thidua_server.redis_log.entry_index import EntryIndex

log = structlog.get_logger(__name__)

BATCH = 250
PAGE = 500
CHUNK_BYTES = 256_000
"""The maximum bytes of events per batch. A secret vote is 45 kB and takes 0.1 s, so other tasks wait 0.5 s at most."""


class DecisionLoop[S]:
    """
    The loop in which one service reads queued events, accepts or refuses them, and appends the results to the log.

    The attribute ``position`` is how far the service has read the log, and ``offset`` is how far it has
    consumed its inbox. ``deadlines_queued_through`` is a log position.

    If an *index* is given, only unfinished cycles (cluster years) stay in memory, and others are loaded from
    the log on demand. Otherwise all cycles stay in memory.
    """

    def __init__(
        self,
        judge: Judge[S],
        event_log: EventLog,
        signer: Signer,
        *,
        sandbox: bool,
        metrics: DecidingMetrics | None = None,
        tracing: Tracing | None = None,
        index: EntryIndex | None = None,
    ) -> None:
        self.judge = judge
        self.log = event_log
        self.sandbox = sandbox
        self.metrics = metrics or DecidingMetrics()
        self.tracing = tracing
        self._lines = DecisionLines()
        self.state: ServiceState[S] = ServiceState(judge)
        self.decider = BatchDecider(self.state, signer)
        self._history = None
        if index is not None and isinstance(event_log, RedisLog):
            self._history = HistoryLoader(self.state, event_log, index)
        self._is_committing = isinstance(event_log, CommittingLog)
        self._order: ArrivalOrder | None = None
        self.offset = "0-0"
        self._subjects_to_check: set[str] = set()
        self._deadlines: dict[str, int] = {}
        self._woken: dict[str, int] = {}
        self._answered_ahead: set[str] = set()
        self.deadlines_queued_through = 0

    @property
    def position(self) -> int:
        """The last log position that was read."""
        return self.state.position

    async def start(self) -> None:
        """Load the state from the log (only the open cycles, if there is an index) and fetch the inbox offset."""
        collecting = gc.isenabled()
        # These objects stay in memory; repeated garbage collection would take a quarter of the time.
        gc.disable()
        try:
            if self._history is not None:
                open_subjects = await self._history.begin()
                if open_subjects is None:
                    self._history = None
                else:
                    self._subjects_to_check.update(
                        subject for subject in open_subjects if "/" in subject
                    )
            if self._is_committing:
                await self._load_arrival_order()
            await self.catch_up()
        finally:
            if collecting:
                gc.enable()
        await self.ask_offset()

    async def _load_arrival_order(self) -> None:
        """Read the arrival times of all entries so far, and keep the service's next entries in order."""
        arrivals = ArrivalOrder(self.judge.service, sandbox=self.sandbox)
        while missing := self.position - arrivals.position:
            page = await self.log.read(arrivals.position, min(PAGE, missing))
            if not page:
                raise GateClosedError(f"Redis lacks the entries up to position {self.position}")
            for entry in page:
                arrivals.take(entry)
        self._order = arrivals
        if self.sandbox:
            self.decider.earliest_ms = arrivals.earliest_ms

    async def ask_offset(self) -> None:
        """Fetch from Redis how far this service's inbox has been consumed, since another replica may have consumed more."""
        stored = await self.log.offset(self.judge.service)
        # The inbox reader waits after the old offset. With a commit point, a lost inbox is renumbered beyond it.
        is_kept = isinstance(self.log, CommittingLog) and parse_stream_id(stored) < parse_stream_id(
            self.offset
        )
        self.offset = self.offset if is_kept else stored

    async def catch_up(self, until: int | None = None) -> None:
        """Read and apply entries up to position *until*, or to the end of the log by default."""
        while until is None or self.position < until:
            page_size = PAGE if until is None else min(PAGE, until - self.position)
            page = await self.log.read(self.position, page_size)
            for entry in page:
                self.take(entry)
            if len(page) < page_size:
                return

    def take(self, entry: Entry) -> None:
        """Apply the next log entry to the state, whichever service wrote it."""
        self._mark_subjects_for_timer_check(self.state.take(entry))
        if self._order is not None:
            self._order.take(entry)

    async def consume(
        self, items: Sequence[InboxItem], traces: Mapping[str, str] | None = None
    ) -> None:
        """
        Accept or refuse the events in the given inbox entries, in order, and append the results to the log.

        *traces* holds each entry's tracing context by entry id and does not affect decisions. Return once all
        entries have been consumed by this or another replica. Raise ``GateClosedError`` if the log is closed,
        and ``LogShrunkError`` if it is shorter than what was already read. Raise ``RetryError`` at an entry that
        needs the signature of a key that is not registered yet.
        """
        size = BATCH
        consumed = parse_stream_id(self.offset)
        waiting = list(dropwhile(lambda item: parse_stream_id(item.id) <= consumed, items))
        ready: list[ReadItem] = []
        answer: AppendAnswer | None = None
        while waiting:
            _parse_inbox_entries_ahead(ready, waiting, size)
            chunk = ready[: _batch_length(ready, size)]
            # A successful append shows where the log ends, unless other judges have had their turns since.
            is_current = isinstance(answer, Appended) and answer.last == self.position
            async with self._turn() as fenced:
                if fenced is not None:
                    answer = fenced
                else:
                    if not is_current or self._is_committing:
                        await self.catch_up()
                    try:
                        chunk, answer = await self._decide_and_append(chunk, ready, waiting, traces)
                    except ServiceKeyUnregisteredError:
                        if not await self._register_own_key(ready[0], waiting):
                            raise
                        answer = None
                        continue
            match answer:
                case Appended():
                    self.offset = chunk[-1].item.id
                    del waiting[: len(chunk)], ready[: len(chunk)]
                    size = min(BATCH, size * 2)
                case Fenced(have=have):
                    self.offset = have
                    skipped = sum(
                        parse_stream_id(item.id) <= parse_stream_id(have) for item in waiting
                    )
                    del waiting[:skipped], ready[:skipped]
                case Behind() | ChainMoved() | IdUsed():
                    self.metrics.not_appended(answer)
                    size = max(1, len(chunk) // 2)
                    if isinstance(answer, IdUsed):
                        # The id belongs to an event that is older than the ids in memory.
                        self.state.ids.add(answer.id_key)
                case GateClosed(reason=reason):
                    raise GateClosedError(reason)
                case Shrunk(tail=tail):
                    raise LogShrunkError(self.position, tail)

    def awaits_registration(self) -> bool:
        """Return whether the service's key is a new one that the authority has yet to register."""
        return self.decider.find_kid(self.state.fold) is None

    async def _register_own_key(self, blocked: ReadItem, waiting: Sequence[InboxItem]) -> bool:
        """
        Decide on a registration of the service's key ahead of the *blocked* item, and return whether anything was appended.

        The registration gets that item's arrival time, so that the waiting events keep theirs. The inbox's offset
        stays. When it reaches the registration, the key's chain shows that it has been decided.
        """
        if isinstance(self.log, RedisLog):
            inbox = await self.log.client.xrange(self.log.names.inbox(self.judge.service))
            stored = (
                inbox_item(name.decode(), fields) for name, fields in inbox if b"rx" in fields
            )
            first = parse_stream_id(blocked.item.id)
            waiting = [item for item in stored if parse_stream_id(item.id) >= first]
        for chain in find_registrations(waiting, self.judge.service):
            if isinstance(self.log, RedisLog):
                await require_issued(self.log, self.judge.service, [read.item.id for read in chain])
            for read in chain:
                batch = await self._decide_ahead(date_back(read, blocked.item.rx_ms))
                if batch.entries or any(map(self._is_new_answer, batch.answers)):
                    return await self._append_ahead(batch)
        return False

    async def _append_ahead(self, batch: DecidedBatch[S]) -> bool:
        """Try to append a batch without consuming the inbox, and return whether that succeeded."""
        answer = await self.log.append(self._build_append_request(batch, self.offset, {}))
        match answer:
            case Appended(first=first):
                await self._apply_appended_batch(batch, first)
                self._answered_ahead.update(one.hash for one in batch.answers)
            case Fenced(have=have):
                self.offset = have
            case IdUsed(id_key=used):
                self.state.ids.add(used)
            case _:
                pass
        return isinstance(answer, Appended)

    def _is_new_answer(self, answer: UnloggedResponse) -> bool:
        return answer.hash not in self._answered_ahead

    async def _decide_ahead(self, read: ReadItem) -> DecidedBatch[S]:
        """Decide on an item that a registration follows in its key's chain. If it needs that very key, its sender is told so."""
        try:
            return (await self._decide([read]))[1]
        except ServiceKeyUnregisteredError:
            state = Phrase.KEY_WITH_STATUS(self.decider.signer.kid, "rotated")
            return self.decider.turn_away(read, state_fault(state, Phrase.ACTIVE))

    def _turn(self) -> AbstractAsyncContextManager[Fenced | None]:
        """Return the context in which to decide a batch. With a commit point, judges take turns, because a conflict would be costly."""
        if isinstance(self.log, CommittingLog):
            return self.log.turn(self.judge.service, self.offset)
        return nullcontext()

    async def _decide_and_append(
        self,
        chunk: list[ReadItem],
        ready: list[ReadItem],
        waiting: Sequence[InboxItem],
        traces: Mapping[str, str] | None,
    ) -> tuple[list[ReadItem], AppendAnswer]:
        """Decide on the items in *chunk* and try to append the results. Return the decided items and the log's answer."""
        spans = self._create_batch_spans(chunk, traces)
        chunk, batch = await self._decide(chunk)
        entry_traces = {} if spans is None else spans.drafted(batch)
        while True:
            request = self._build_append_request(batch, chunk[-1].item.id, entry_traces)
            with self.metrics.append.time():
                answer = await self._append_batch(request, ready, waiting)
            if not isinstance(answer, Behind) or not await self._skip_unrelated_entries():
                break
        if spans is not None:
            spans.answered(answer)
        if isinstance(answer, Appended):
            self.metrics.appended(request)
            self.metrics.answered(
                [
                    response.code
                    for response in batch.answers
                    if response.code and response.trial is None
                ]
            )
            self._lines.write(chunk, batch, answer.first)
            await self._apply_appended_batch(batch, answer.first)
        return chunk, answer

    async def _skip_unrelated_entries(self) -> bool:
        """
        Read the new entries, and return whether there are some and this service's decisions depend on none of them.

        The services share a cycle's subject, so under load most conflicts are with events that the service ignores.
        """
        position, revision = self.position, self.state.revision
        await self.catch_up()
        # With a commit point, every entry affects the arrival times of the next ones.
        is_unchanged = not self._is_committing and self.state.revision == revision
        return is_unchanged and self.position > position

    async def _decide(self, chunk: list[ReadItem]) -> tuple[list[ReadItem], DecidedBatch[S]]:
        """
        Decide on the items in *chunk*, or only on the first if the archive would reject the result. Return them and the result.

        An event that needs the signature of the service's revoked key is turned away without a log entry.
        """
        if self.sandbox and self._order is None and self._goes_back_in_time(chunk):
            with retry_if_archive_unreachable():
                await self._load_arrival_order()
        arrivals = self._order
        if arrivals is not None:
            chunk = [arrivals.not_too_early(read) for read in chunk]
        if self._history is not None:
            await self._history.look_up(chunk)
        try:
            with self.metrics.judge.time():
                batch = await self.with_cycles_loaded(partial(self.decider.decide, chunk))
        except ServiceKeyUnregisteredError:
            if len(chunk) > 1:
                return await self._decide(chunk[:1])
            raise
        except ServiceKeyRevokedError as error:
            if len(chunk) > 1:
                return await self._decide(chunk[:1])
            log.error("service_key_revoked", service=self.judge.service)  # noqa: TRY400 - no bug to trace
            state = Phrase.KEY_WITH_STATUS(str(error), "revoked")
            return chunk, self.decider.turn_away(chunk[0], state_fault(state, Phrase.ACTIVE))
        if arrivals is None or len(chunk) == 1 or arrivals.allows(e.new.raw for e in batch.entries):
            return chunk, batch
        return await self._decide(chunk[:1])

    def _goes_back_in_time(self, chunk: Sequence[ReadItem]) -> bool:
        """Return whether an item arrived before an earlier item or entry. Until one does, no subject's order is at risk."""
        latest = max(self.state.clock_ms, self.state.arrivals.least(self.judge.service))
        times = [latest, *(read.item.rx_ms for read in chunk)]
        return times != sorted(times)

    def _create_batch_spans(
        self, chunk: Sequence[ReadItem], traces: Mapping[str, str] | None
    ) -> BatchSpans | None:
        if self.tracing is None or not traces:
            return None
        return BatchSpans(self.tracing, self.judge.service, chunk, traces)

    async def _append_batch(
        self, request: AppendRequest, ready: list[ReadItem], waiting: Sequence[InboxItem]
    ) -> AppendAnswer:
        """Append a batch, parsing the next inbox entries while the server writes."""
        appending = asyncio.ensure_future(self.log.append(request))
        try:
            # After two turns of the event loop the client has sent the request.
            await asyncio.sleep(0)
            await asyncio.sleep(0)
            _parse_inbox_entries_ahead(ready, waiting, len(ready) + BATCH)
        finally:
            answer = await appending
        return answer

    async def with_cycles_loaded[T](self, question: Callable[[], T]) -> T:
        """
        Call a function that reads the service's state, and return its result.

        Any finished cycle (a cluster's year) that the function needs is loaded from the log.
        """
        return (
            question()
            if self._history is None
            else await self._history.with_cycles_loaded(question)
        )

    async def wake(self, now_ms: int) -> None:
        """
        Queue a timer wake-up in this service's inbox for every subject for which the service must now generate an event.

        A sandbox uses its simulated clock instead of *now_ms*.
        The wake-up for a passed deadline is dated at the deadline. If the subject's latest event arrived
        after the deadline, the wake-up is dated at that arrival.
        """
        if self.sandbox:
            now_ms = self.clock_ms()
        self._subjects_to_check.update(
            subject for subject, due_ms in self._deadlines.items() if due_ms <= now_ms
        )
        # A year's results also depend on earlier years, such as on who chaired the cluster then.
        earliest = {s.rpartition("/")[0]: s for s in sorted(self._subjects_to_check, reverse=True)}
        if earliest:
            active = self.state.fold.active()
            self._subjects_to_check.update(
                s for s in active if s > earliest.get(s.rpartition("/")[0], s)
            )
        waiting: set[str] = set()
        for subject in sorted(self._subjects_to_check):
            await self.with_cycles_loaded(partial(self._schedule_next_deadline, subject))
            head = self.state.heads.get(subject, 0)
            if self._woken.get(subject) != head and await self.with_cycles_loaded(
                partial(self.decider.has_due_events, subject, now_ms)
            ):
                deadline_ms = self._deadlines.get(subject)
                past = deadline_ms if deadline_ms is not None and deadline_ms <= now_ms else 0
                # A wake-up that the service cannot sign for would hold up the events behind it.
                if not self.awaits_registration() and await self.log.wake(
                    self.judge.service, subject, past, sandbox=self.sandbox
                ):
                    self._woken[subject] = head
                else:
                    waiting.add(subject)
        if self._history is not None:
            await self._history.mark_finished(
                self._subjects_to_check - waiting - self._deadlines.keys()
            )
            self._history.forget()
        self._subjects_to_check = waiting
        if not waiting:
            self.deadlines_queued_through = self.position

    def repeat_wake_ups(self) -> None:
        """Make the next call of ``wake`` repeat the wake-ups that have had no effect, because a failover may have lost them."""
        heads = self.state.heads
        self._subjects_to_check.update(
            s for s, head in self._woken.items() if head == heads.get(s, 0)
        )
        self._woken.clear()

    def clock_ms(self) -> int:
        """
        Return the simulated time of a sandbox (a test log), in milliseconds.

        This is the latest arrival time in the log, or the time to which an authority has advanced the clock.
        """
        clock = self.state.clock_ms
        for authority in self._authority_subjects():
            advanced = self.state.fold.registry(authority).clock
            if advanced is not None:
                # The door of an earlier release accepted any time.
                clock = max(clock, min(to_ms(advanced), LAST_ARRIVAL_MS))
        return clock

    def _authority_subjects(self) -> set[str]:
        return {subject for subject in self.state.heads if "/" not in subject}

    def _mark_subjects_for_timer_check(self, subjects: Iterable[str]) -> None:
        for subject in subjects:
            if "/" in subject:
                self._subjects_to_check.add(subject)
            else:
                self._subjects_to_check.update(
                    s for s in self.state.fold.active() if s.startswith(f"{subject}/")
                )

    def _schedule_next_deadline(self, subject: str) -> None:
        due = self.judge.next_deadline(self.state.fold.view(), subject)
        if due is None:
            self._deadlines.pop(subject, None)
        else:
            self._deadlines[subject] = to_ms(due)

    def _build_append_request(
        self, batch: DecidedBatch[S], new_offset: str, traces: dict[int, str]
    ) -> AppendRequest:
        service = self.judge.service
        chains = {
            f"{service}/{kid}": (
                self.state.chain(kid).head.text(),
                f"{self.state.chain(kid).head.seq + len(links)} {links[-1]}",
            )
            for kid, links in batch.links.items()
        }
        clock = self._clock_corrections(batch)
        return AppendRequest(
            service=service,
            expected_offset=self.offset,
            new_offset=new_offset,
            followed=self.position,
            heads={subject: self.state.heads.get(subject, 0) for subject in batch.noted},
            chains=chains,
            entries=[entry.new for entry in batch.entries],
            answers=[
                UnloggedAnswer(
                    answer.publisher.rpartition("/")[2],
                    answer.hash,
                    _serialise_unlogged_response(answer),
                )
                for answer in batch.answers
            ],
            traces=traces,
            clock=clock,
            clock_floors=self._clock_floors(clock) if clock else {},
            unused_ids=batch.unused_ids,
        )

    def _clock_corrections(self, batch: DecidedBatch[S]) -> dict[str, int]:
        """
        Return, for each service, the time from which arrival times continue after the server's clock was corrected.

        The result is empty unless the batch contains a clock correction.
        """
        corrections = [
            e.event for e in batch.entries if e.event and type(e.event.data) is ClockCorrected
        ]
        if not corrections:
            return {}
        right_ms, wrong_ms = to_ms(corrections[-1].time), to_ms(corrections[-1].rx)
        earliest = self.state.arrivals.after_correction(right_ms, wrong_ms, SERVICES)
        # A service may yet log an entry at the wrong time, as this batch does, and can then go back only to the right one.
        return {service: max(least, right_ms) for service, least in earliest.items()}

    def _clock_floors(self, reset: Container[str]) -> dict[str, int]:
        """
        Return the latest arrival of each service that a clock correction does not reset.

        A correction cancels the previous one, which may have set back the inbox of a service that has been idle since.
        """
        last = self.state.arrivals.last
        return {service: last[service] for service in last if service not in reset}

    async def _apply_appended_batch(self, batch: DecidedBatch[S], first: int) -> None:
        """Apply an appended batch to the state, after reading any entries that other services wrote before it."""
        state = self.state
        if not batch.entries:
            return
        if first > self.position + 1:
            await self.catch_up(first - 1)
            if first > self.position + 1:
                # A failover has taken place since the append. The batch is read back once Redis has it again.
                raise GateClosedError(f"Redis lacks the entries before position {first}")
        state.fold.adopt(batch.fold)
        changed: set[str] = set()
        for position, (new, kid, event_hash, event) in enumerate(batch.entries, first):
            rx_ms = arrival_of(new.raw)
            state.arrivals.take(self.judge.service, rx_ms)
            state.extend_chain(kid, event_hash, position)
            if self._order is not None:
                self._order.take(read_entry(position, new.raw))
            if event is not None:
                state.index_event(event, new.subjects, position, new.id_key or "")
                state.clock_ms = max(state.clock_ms, rx_ms)
                changed.update(new.subjects)
        self._mark_subjects_for_timer_check(changed)
        state.position = first + len(batch.entries) - 1


def _batch_length(ready: Sequence[ReadItem], size: int) -> int:
    """
    Return how many of the parsed inbox items fit in one batch.

    A batch holds at most *size* events and ``CHUNK_BYTES`` bytes.
    """
    total = 0
    for number, read in enumerate(ready[:size]):
        total += len(read.item.jws or b"")
        if total > CHUNK_BYTES:
            return max(1, number)
    return min(size, len(ready))


def _parse_inbox_entries_ahead(
    ready: list[ReadItem], waiting: Sequence[InboxItem], count: int
) -> None:
    """Parse queued inbox entries in advance, until the list given as *ready* holds *count* parsed entries."""
    ready += [read_item(item) for item in waiting[len(ready) : count]]


def _serialise_unlogged_response(answer: UnloggedResponse) -> str:
    if answer.trial is None and answer.code is not None:
        return json.dumps(problem(answer.code, answer.facts, event=answer.hash), ensure_ascii=False)
    return json.dumps({"code": answer.code or "", "facts": answer.facts, "trial": answer.trial})


def inbox_item(stream_id: str, fields: dict[bytes, bytes]) -> InboxItem:
    """Parse the fields of an inbox stream entry written by admit.lua."""
    rx_ms = int(fields[b"rx"])
    if b"jws" in fields:
        return InboxItem(stream_id, rx_ms, fields[b"jws"])
    if b"wake" in fields:
        return InboxItem(stream_id, rx_ms, wake=fields[b"wake"].decode())
    return InboxItem(stream_id, rx_ms, fields.get(b"dry"), dry=True)


__all__ = [
    "BATCH",
    "CHUNK_BYTES",
    "PAGE",
    "DecisionLoop",
    "datetime_from_ms",
    "inbox_item",
    "parse_stream_id",
]
