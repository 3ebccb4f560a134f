"""The one task of a web process that notices new log entries, for the feed and for the pages that follow the log."""

import asyncio
from contextlib import suppress
from typing import Final

from sqlalchemy.exc import SQLAlchemyError

from thidua.errors import ThiduaError
lazy from services.archive.event_source import EventSource

MAX_WAIT_SECONDS: Final = 25
"""The longest wait of a request, which is below the 30 seconds after which many proxies give up."""
_POLL_SECONDS: Final = 0.05


class LogWatcher:
    """A watcher of the last entry that is both sealed and projected. Waiting holds no thread or database connection."""

    def __init__(self, source: EventSource) -> None:
        self.source = source
        self.is_leaving = False
        self._waiting: dict[asyncio.Event, int] = {}
        self._task: asyncio.Task[None] | None = None

    def leave(self) -> None:
        """End all waits now, because the process is stopping."""
        self.is_leaving = True
        for wake_up in self._waiting:
            wake_up.set()

    async def wait_for_entry(self, position: int, deadline: float) -> None:
        """
        Wait for a recorded or refused entry after *position*, at most until the event loop's time *deadline*.

        The wait also ends if the archive lacks that position, or the stores cannot be read.
        """
        if self.is_leaving:
            return
        wake_up = asyncio.Event()
        self._waiting[wake_up] = position
        if self._task is None or self._task.done():
            self._task = asyncio.create_task(self._poll())
        try:
            with suppress(TimeoutError):
                async with asyncio.timeout_at(deadline):
                    await wake_up.wait()
        finally:
            del self._waiting[wake_up]

    async def _poll(self) -> None:
        """Wake each waiter when there are entries after its position. The database is queried only after the archive has grown."""
        head = 0
        while self._waiting:
            try:
                sealed = self.source.archive.position
                if head != sealed:
                    head = (await asyncio.to_thread(self.source.head)).position
            except OSError, SQLAlchemyError, ThiduaError:
                # Each waiter reads again and reports the error itself.
                head = sealed = -1
            for wake_up, position in self._waiting.items():
                if position < head or position > sealed:
                    wake_up.set()
            await asyncio.sleep(_POLL_SECONDS)
