"""Reliable cancellation of background tasks: a lost cancellation is repeated."""

from __future__ import annotations

import asyncio
from typing import Any, Final

import structlog

log = structlog.get_logger(__name__)

AGAIN_SECONDS: Final = 0.5


async def ended(*tasks: asyncio.Task[Any]) -> None:
    """
    Cancel *tasks* repeatedly until all have finished, and log any that had failed.

    One cancellation is not enough. Before Python 3.12, ``asyncio.wait_for`` swallows a cancellation that
    arrives in the same loop iteration in which the awaitable completes (python/cpython#86296), and the Redis
    client uses it for every command.
    """
    while running := [task for task in tasks if not task.done()]:
        for task in running:
            task.cancel()
        await asyncio.wait(running, timeout=AGAIN_SECONDS)
    for task in tasks:
        if not task.cancelled() and (error := task.exception()) is not None:
            log.error("task_had_failed", task=task.get_name(), exc_info=error)
