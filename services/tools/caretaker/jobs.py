"""Periodic jobs that run independently of each other and survive any error."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NoReturn

import structlog

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

log = structlog.get_logger(__name__)

CRASH_LIMIT: Final = 3
"""The number of consecutive errors at which a job counts as broken."""


@dataclass(slots=True)
class Job:
    """A coroutine function that is first called after ``delay`` seconds, and then ``seconds`` after each call has ended."""

    name: str
    step: Callable[[], Awaitable[object]]
    seconds: float
    delay: float = 0.0
    _crashes: int = field(default=0, init=False)
    _error_name: str = field(default="", init=False)

    @property
    def fault(self) -> str | None:
        """The reason to report while the job keeps crashing. It omits the error's text, which may contain a password."""
        if self._crashes < CRASH_LIMIT:
            return None
        return (
            f"tác vụ {self.name} lỗi {self._crashes} lần liên tiếp / "
            f"the {self.name} job has crashed {self._crashes} times in a row ({self._error_name}); "
            "xem job_failed trong nhật ký của caretaker / see job_failed in the caretaker's log"
        )

    async def repeat(self) -> NoReturn:
        """Run the job until cancelled."""
        await asyncio.sleep(self.delay)
        while True:
            await self.run_once()
            await asyncio.sleep(self.seconds)

    async def run_once(self) -> None:
        """Call the step and record the outcome. Of consecutive errors of one type, only the first is logged."""
        try:
            await self.step()
        except Exception as error:
            if type(error).__name__ != self._error_name:
                log.exception("job_failed", job=self.name)
            self._crashes, self._error_name = self._crashes + 1, type(error).__name__
        else:
            if self._crashes:
                log.info("job_recovered", job=self.name, crashes=self._crashes)
            self._crashes, self._error_name = 0, ""
