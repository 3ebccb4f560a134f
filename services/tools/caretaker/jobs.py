"""Periodic jobs that run independently of each other and survive any error."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from typing import TYPE_CHECKING, NoReturn

import structlog

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class Job:
    """A coroutine function that is first called after ``delay`` seconds, and then ``seconds`` after each call has ended."""

    name: str
    step: Callable[[], Awaitable[object]]
    seconds: float
    delay: float = 0.0

    async def repeat(self) -> NoReturn:
        """Run the job until cancelled. Only the first of several consecutive errors is logged."""
        await asyncio.sleep(self.delay)
        is_failing = False
        while True:
            try:
                await self.step()
                is_failing = False
            except Exception:
                if not is_failing:
                    log.exception("job_failed", job=self.name)
                is_failing = True
            await asyncio.sleep(self.seconds)
