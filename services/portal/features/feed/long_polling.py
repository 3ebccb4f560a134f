"""Long polling for new events. All waiting requests share one watcher task and one read of the archive."""

import asyncio
from functools import partial
from typing import Final

from services.archive.event_source import EVERYTHING, Batch, position_of, take_batch
lazy from services.portal.core.log_watcher import LogWatcher
lazy from thidua.client.feed import FeedFilter

MAX_LIMIT: Final = 500
MAX_WAITING_REQUESTS: Final = 1000
_CACHED_BATCHES: Final = 16
_SEALING_POLLS: Final = 40
_SEALING_POLL_SECONDS: Final = 0.05
_READING_THREADS: Final = 2
"""The number of concurrent reads. More would take threads and database connections from the pages."""


class LongPollingFeedReader:
    """The reader that serves the event feed by long polling. A waiting request holds neither a thread nor a database connection."""

    def __init__(self, watcher: LogWatcher) -> None:
        self.source = watcher.source
        self.waiting = 0
        self._watcher = watcher
        self._batches: dict[tuple[str, int], asyncio.Task[Batch]] = {}
        self._batches_root: bytes | None = None
        self._readers = asyncio.Semaphore(_READING_THREADS)

    async def read(self, after: str, wanted: FeedFilter, limit: int, wait: float) -> Batch:
        """Return the matching events after a cursor, waiting up to *wait* seconds if the log has none yet."""
        clock = asyncio.get_running_loop().time
        deadline = clock() + wait
        if after.isdecimal():
            await self._await_sealing(int(after))
        while True:
            batch = await self._read_once_for_all_waiters(
                after, limit if wanted == EVERYTHING else MAX_LIMIT
            )
            events, is_full = take_batch(filter(wanted.matches, batch.events), limit)
            if is_full and events[-1] is not batch.events[-1]:
                return Batch(events, events[-1].cursor, more=True)
            if events or batch.more or self._watcher.is_leaving or clock() >= deadline:
                return batch._replace(events=events)
            after = batch.cursor
            self.waiting += 1
            try:
                await self._watcher.wait_for_entry(position_of(after), deadline)
            finally:
                self.waiting -= 1

    async def _await_sealing(self, position: int) -> None:
        """Wait a moment for *position* to be archived, because its publisher has the receipt before that."""
        for _ in range(_SEALING_POLLS):
            if position <= self.source.archive.position or self._watcher.is_leaving:
                return
            await asyncio.sleep(_SEALING_POLL_SECONDS)

    async def _read_once_for_all_waiters(self, after: str, limit: int) -> Batch:
        """Read the events after a cursor, sharing one read among all requests with that cursor until the archive changes."""
        checkpoint = self.source.archive.checkpoint()
        sealed, root = (checkpoint.size, checkpoint.root) if checkpoint else (0, None)
        if root != self._batches_root:
            self._batches, self._batches_root = {}, root
        key = after, limit
        if key not in self._batches:
            if len(self._batches) >= _CACHED_BATCHES:
                del self._batches[next(iter(self._batches))]
            self._batches[key] = asyncio.create_task(self._read_in_thread(after, limit))
            self._batches[key].add_done_callback(
                partial(self._evict_batch_unless_complete, key, sealed)
            )
        return await asyncio.shield(self._batches[key])

    async def _read_in_thread(self, after: str, limit: int) -> Batch:
        async with self._readers:
            return await asyncio.to_thread(self.source.read, after, limit=limit)

    def _evict_batch_unless_complete(
        self, key: tuple[str, int], sealed: int, read: asyncio.Task[Batch]
    ) -> None:
        # A batch that ends before the archive does may be outdated by a withholding that is not projected yet.
        is_failed = read.cancelled() or read.exception() is not None
        if self._batches.get(key) is read and (
            is_failed or position_of(read.result().cursor) < sealed
        ):
            del self._batches[key]
