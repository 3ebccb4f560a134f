"""
Periodic reporting to Redis of how far each consumer has read the log.

Each report is a write that Redis syncs to disk before it does anything else. A report costs about as much as
appending an entry, so reporting after every entry would delay the entries that follow.
"""

import asyncio
from collections.abc import Callable, Mapping
from itertools import count
from typing import Final

from thidua_server.service.background import BackgroundTask
lazy from thidua.log import EventLog
lazy from thidua_server.service.in_order import OrderedReader

LOOK_SECONDS: Final = 0.02
"""The interval in seconds at which the consumers' positions are polled while entries arrive."""
_IDLE_SECONDS: Final = 2.0
TELL_EVERY: Final = 5
"""The number of polls between reports for a consumer that keeps advancing. An idle one is reported at the next poll."""
ASK_EVERY: Final = 25
"""The number of polls between checks of the positions stored in Redis, which can lose writes when it restarts."""


class ProgressReporter:
    """
    A reporter that stores in Redis how far each of this process's consumers has read the log.

    ``task`` runs in the background. A position is reported only after its entry has been processed. If Redis
    fails before the report, the entry is not processed again.
    """

    def __init__(self, event_log: EventLog, positions: Mapping[str, Callable[[], int]]) -> None:
        self._log = event_log
        self._positions = positions
        self._reported: dict[str, int] = {}
        self._last_seen: dict[str, int] = {}
        self._polls_since_report: dict[str, int] = {}
        self._polls = count(1)
        self._wake_up = asyncio.Event()
        self._wake_up.set()
        self.task = BackgroundTask(
            "progress",
            self._poll,
            _IDLE_SECONDS,
            delay=LOOK_SECONDS,
            wake_up=self._wake_up,
            active_seconds=LOOK_SECONDS,
        )

    async def report(self) -> None:
        """Report each consumer's position if it differs from the one stored in Redis."""
        self._reported = await self._log.followed()
        self._polls_since_report.clear()
        await self._publish_changed_log_positions()

    async def keep(self) -> None:
        """Report the consumers' log positions periodically until cancelled."""
        await self.task.repeat()

    def wake_with(self, *followers: OrderedReader) -> None:
        """Poll quickly whenever one of the *followers* receives entries."""
        for follower in followers:
            follower.wake_ups.append(self._wake_up)

    async def _poll(self) -> None:
        if self.task.is_active and next(self._polls) % ASK_EVERY:
            await self._publish_changed_log_positions()
        else:
            await self.report()

    async def _publish_changed_log_positions(self) -> None:
        for name, position in self._positions.items():
            current, polls = position(), self._polls_since_report.get(name, TELL_EVERY)
            is_due = polls >= TELL_EVERY or self._last_seen.get(name) == current
            self._last_seen[name], self._polls_since_report[name] = current, polls + 1
            if is_due and self._reported.get(name) != current:
                self._wake_up.set()
                await self._log.follow(name, current)
                self._reported[name], self._polls_since_report[name] = current, 1
