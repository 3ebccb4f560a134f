"""
Background tasks: steps that a process repeats for as long as it runs, whatever they raise.

A task's state is computed when the metrics are read, so watching the tasks costs an idle process nothing.
``thidua status`` and the alerts report the tasks that these metrics show as failing or overdue.
"""

import asyncio
import math
import time
import traceback
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager, suppress
from dataclasses import KW_ONLY, dataclass, field
from typing import Final, NoReturn

import structlog
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector
from redis.exceptions import RedisError

from thidua.errors import ThiduaError
from thidua_server.service.tasks import ended

log = structlog.get_logger(__name__)

FAILING_RUNS: Final = 3
FAILING_SECONDS: Final = 10.0
"""Failures are reported once they have also lasted this long, because a quick task fails often in a short outage."""
RETRY_SECONDS: Final = 0.25
"""The shortest pause after a failure."""
ACTIVE_SECONDS: Final = 2.0
"""How long a task stays active after it was woken."""
PATIENCE_SECONDS: Final = 600.0
LONG_PATIENCE_SECONDS: Final = 12 * 3600.0
"""The patience for a step that may read the whole log."""


@dataclass(slots=True, eq=False)
class BackgroundTask:
    """
    A step that is first run after ``delay`` seconds, and then ``seconds`` after each run has ended.

    The step finds its work in stored state, so that a later run catches up on whatever a failed one left. It
    returns true to be run again at once.
    """

    name: str
    step: Callable[[], Awaitable[bool | None]]
    seconds: float
    _: KW_ONLY
    delay: float = 0.0
    rest_ratio: float = 0.0
    """The least ratio of a pause to the run before it, which limits an expensive step's share of the CPU."""
    wake_up: asyncio.Event | None = None
    """An event that ends the pause after a successful run."""
    active_seconds: float | None = None
    """The pause while the task is active, for a step that polls for the result of whatever woke it."""
    patience: float = PATIENCE_SECONDS
    """The seconds after a run was due at which the task is overdue, unless that run has ended."""
    clock: Callable[[], float] = time.monotonic
    failures: int = field(default=0, init=False)
    """The number of consecutive runs that have failed."""
    _failing_since: float = field(default=0.0, init=False)
    _error: type[BaseException] | None = field(default=None, init=False)
    _due: float = field(default=math.inf, init=False)
    _woken_at: float = field(default=-math.inf, init=False)

    @property
    def is_active(self) -> bool:
        return self.active_seconds is not None and self.clock() - self._woken_at < ACTIVE_SECONDS

    @property
    def is_failing(self) -> bool:
        return (
            self.failures >= FAILING_RUNS and self.clock() - self._failing_since >= FAILING_SECONDS
        )

    @property
    def is_overdue(self) -> bool:
        return self.clock() - self._due > self.patience

    async def repeat(self) -> NoReturn:
        """Run the step again and again until cancelled."""
        self._due = self.clock() + self.delay
        await asyncio.sleep(self.delay)
        while True:
            pause = await self.run_once()
            if self.wake_up is None or self.failures or self.is_active or not pause:
                await asyncio.sleep(pause)
            else:
                with suppress(TimeoutError):
                    async with asyncio.timeout(pause):
                        await self.wake_up.wait()

    async def run_once(self) -> float:
        """Run the step, record the outcome, and return the seconds until the next run."""
        began = self.clock()
        if self.wake_up is not None and self.wake_up.is_set():
            self.wake_up.clear()
            self._woken_at = began
        try:
            pause = 0.0 if await self.step() else self._usual_pause()
        except (Exception, asyncio.CancelledError) as error:
            # A step also gets CancelledError from awaiting something else that was cancelled.
            if isinstance(error, asyncio.CancelledError) and _is_being_cancelled():
                raise
            pause = max(self._usual_pause(), RETRY_SECONDS)
            self._record_failure(error)
        else:
            if self.failures:
                self._record_recovery()
        now = self.clock()
        pause = max(pause, self.rest_ratio * (now - began))
        self._due = now + pause
        return pause

    def _usual_pause(self) -> float:
        return (self.is_active and self.active_seconds) or self.seconds

    def _record_failure(self, error: BaseException) -> None:
        """Count the failure. Of consecutive errors of one type, only the first that can be written is logged."""
        if not self.failures:
            self._failing_since = self.clock()
        self.failures += 1
        if type(error) is self._error:
            return
        with suppress(Exception):
            fields = {"task": self.name, "error": type(error).__name__}
            if isinstance(error, RedisError | OSError | ThiduaError):
                log.warning("task_failed", **fields, reason=str(error))
            else:
                # The message of any other error may quote a row or an address with a password.
                log.error("task_failed", **fields, stack=traceback.format_tb(error.__traceback__))
            self._error = type(error)

    def _record_recovery(self) -> None:
        failures, self.failures, self._error = self.failures, 0, None
        with suppress(Exception):
            log.info("task_recovered", task=self.name, failures=failures)


class BackgroundTasks(Collector):
    """The background tasks of a process, and their Prometheus metrics."""

    def __init__(self) -> None:
        self._tasks: list[BackgroundTask] = []

    def __iter__(self) -> Iterator[BackgroundTask]:
        return iter(self._tasks)

    def add(self, *tasks: BackgroundTask) -> None:
        """Add tasks, before :meth:`running` is entered."""
        self._tasks += tasks

    @asynccontextmanager
    async def running(self) -> AsyncIterator[None]:
        """Run the tasks, independently of each other, for the duration of the block."""
        started = [asyncio.create_task(task.repeat(), name=task.name) for task in self]
        try:
            yield
        finally:
            await ended(*started)

    def collect(self) -> Iterator[GaugeMetricFamily]:
        failing = GaugeMetricFamily(
            "thidua_task_failing", "1 while a background task keeps failing", labels=["task"]
        )
        overdue = GaugeMetricFamily(
            "thidua_task_overdue", "1 while a background task has missed its run", labels=["task"]
        )
        for task in self:
            failing.add_metric([task.name], task.is_failing)
            overdue.add_metric([task.name], task.is_overdue)
        yield from (failing, overdue)


def _is_being_cancelled() -> bool:
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0
