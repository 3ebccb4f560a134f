"""
On-demand loading of the data that a service does not keep in memory: finished cycles (cluster years) and old events.

They are read from the log through its index when the service needs them to accept or refuse an event.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from typing import Final

from thidua.contracts.envelope import Envelope, FormError
from thidua.contracts.units import ClockCorrected
from thidua.deciding.log_index import Link, ServiceState, id_key
from thidua.deciding.state import CycleAtRestError
from thidua.errors import LogTrimmedError, RetryError
from thidua.language import both, message_of
from thidua.signing import parse_jws
from thidua_server.service.indexing import PAGE, complete, entries_under, read_all, standing
lazy from thidua.deciding.batch import ReadItem
lazy from thidua_server.redis_log.entry_index import EntryIndex
lazy from thidua_server.redis_log.redis_log import RedisLog

LATEST: Final = 10_000
"""The number of entries after which cached event ids and chain links are dropped. Most duplicates arrive at once."""
SPARE: Final = 8
"""The number of closed cycles to cache, in addition to one per open cycle (which refers to the previous year)."""


class NotRecalledError(RetryError):
    """The error raised when old log entries are needed, but the archive is unreachable or Redis is behind."""

    remedy = both(
        "Sự kiện đó chờ đến khi đọc được kho lưu.", "The event waits until the archive can be read."
    )


@contextmanager
def retry_if_archive_unreachable() -> Iterator[None]:
    """
    Convert the error for an unreachable archive into one that causes a retry.

    While the service is starting, an unreachable archive is treated as a configuration error instead.
    """
    try:
        yield
    except LogTrimmedError as error:
        raise NotRecalledError(message_of(error)) from None


class HistoryLoader[S]:
    """The loader that reads finished cycles and old events from the log into a service's in-memory state."""

    def __init__(self, knowledge: ServiceState[S], log: RedisLog, index: EntryIndex) -> None:
        self._state = knowledge
        self._judge = knowledge.fold.judge
        self._log = log
        self._index = index
        self._judge_name = f"{self._judge.service}/{self._judge.version}"
        self._forgot_at = 0
        self._has_arrivals = False

    async def begin(self) -> Collection[str] | None:
        """
        Load the state of every authority's registry and every unfinished cycle from the log, and return their subjects.

        Return ``None`` if the log has no usable index, in which case the caller must replay the whole log.
        """
        snapshot = await standing(self._log, self._index)
        if snapshot is None:
            return None
        position, clock_ms, heads, chains = snapshot
        state = self._state
        state.begin(position, clock_ms, heads, chains)
        self._forgot_at = position
        finished = await self._index.closed(self._judge_name)
        open_subjects = {
            subject for subject, head in heads.items() if finished.get(subject) != head
        }
        for subject in heads:
            if subject in open_subjects:
                state.fold.pass_by(subject)
            else:
                state.fold.rest(subject, 0)
        async for entry in entries_under(
            self._log, self._index, open_subjects, position, heads=heads
        ):
            state.refold(entry, open_subjects)
        return open_subjects

    async def with_cycles_loaded[T](self, question: Callable[[], T]) -> T:
        """
        Call a function that reads the service's state, and return its result.

        Any finished cycle (a cluster's year) that the function needs is loaded from the log.
        """
        fold, recalled = self._state.fold, list[str]()
        try:
            while True:
                try:
                    return question()
                except CycleAtRestError as missing:
                    with retry_if_archive_unreachable():
                        await self._replay_cycle(missing.subject)
                    recalled.append(missing.subject)
        finally:
            # A cycle may have been reopened while it was evicted; it then stays in memory.
            for subject in recalled:
                if subject in fold.active() and self._judge.is_finished(fold.cycle(subject)):
                    fold.rest(subject, self._max_cycles_in_memory)

    async def look_up(self, items: Sequence[ReadItem]) -> None:
        """
        Load the old log data that is needed to decide on a batch of inbox items.

        Only resent events, dry runs and clock corrections need such data.
        """
        state = self._state
        state.recalled.clear()
        links, ids = list[tuple[str, int]](), list[str]()
        for item, parsed, read, event in items:
            envelope = read.envelope if isinstance(read, FormError) else read
            if parsed is None or not isinstance(envelope, Envelope):
                continue
            chain = state.chains.get(parsed.kid)
            if chain is not None and envelope.seq <= chain.before.seq:
                links.append((parsed.kid, envelope.seq))
            if item.dry:
                ids.append(id_key(envelope.source, envelope.id))
            if event is not None and isinstance(event.data, ClockCorrected):
                with retry_if_archive_unreachable():
                    await self._load_arrival_times()
        if links:
            with retry_if_archive_unreachable():
                await self._load_event_hashes_by_sequence(links)
        if ids:
            state.ids |= await self._log.used(ids)

    async def mark_finished(self, subjects: AbstractSet[str]) -> None:
        """
        Mark as closed those of the given cycles (cluster years) that have finished, so that they can be evicted from memory.

        The caller must not pass a cycle that has a pending timer.
        """
        fold, heads = self._state.fold, self._state.heads
        active = subjects & set(fold.active())
        finished = {
            cycle: heads[cycle] for cycle in active if self._judge.is_finished(fold.cycle(cycle))
        }
        if finished:
            await self._index.close(self._judge_name, finished)
            for subject in finished:
                fold.rest(subject, self._max_cycles_in_memory)

    def forget(self) -> None:
        """Drop the cached ids and hashes of older events from memory."""
        if self._state.position - self._forgot_at >= LATEST:
            self._forgot_at = self._state.position
            self._state.forget()

    @property
    def _max_cycles_in_memory(self) -> int:
        return len(tuple(self._state.fold.active())) + SPARE

    async def _complete_index(self) -> None:
        """Index the whole log. Raise :class:`NotRecalledError` while a failover has left Redis behind this service."""
        known, indexed = self._state.position, await complete(self._log, self._index)
        if indexed is not None and indexed < known:
            raise NotRecalledError(f"Redis ends at position {indexed}, before {known}")

    async def _replay_cycle(self, subject: str) -> None:
        """Rebuild the state of one cycle (a cluster's year) from the log, including entries that are added meanwhile."""
        heads, folded, until = self._state.heads, ServiceState(self._judge), -1
        while until != heads[subject]:
            folded, until = ServiceState(self._judge), heads[subject]
            await self._complete_index()
            async for entry in entries_under(
                self._log, self._index, (subject,), until, heads={subject: until}
            ):
                folded.refold(entry, (subject,))
        self._state.fold.hold(subject, folded.fold.cycle(subject))

    async def _load_event_hashes_by_sequence(self, links: Sequence[tuple[str, int]]) -> None:
        """Load the hash and position of the logged events with the given (key id, sequence number) pairs."""
        await self._complete_index()
        service = self._judge.service
        positions = [await self._index.link(f"{service}/{kid}", seq) for kid, seq in links]
        entries = {
            entry.position: entry for entry in await read_all(self._log, sorted(set(positions)))
        }
        for link, position in zip(links, positions, strict=True):
            summary, jws = entries[position].said, entries[position].jws
            event_hash = str(summary["hash"]) if summary is not None else parse_jws(jws or b"").hash
            self._state.recalled[link] = Link(event_hash, position)

    async def _load_arrival_times(self) -> None:
        """Rebuild all arrival times by reading the whole log. This is needed only for a clock correction, which is rare."""
        if not self._has_arrivals:
            replayed = ServiceState(self._judge)
            while replayed.position < self._state.position:
                await self._complete_index()
                remaining = self._state.position - replayed.position
                for entry in await self._log.read(replayed.position, min(PAGE, remaining)):
                    replayed.take(entry)
                replayed.forget()
            self._state.arrivals, self._has_arrivals = replayed.arrivals, True
