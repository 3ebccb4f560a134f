"""Reliable cancellation of background tasks: a lost cancellation is repeated."""

import asyncio
from typing import Any

import structlog

from thidua.cancellation import cancel_until_done

log = structlog.get_logger(__name__)


async def ended(*tasks: asyncio.Task[Any]) -> None:
    """Cancel *tasks* repeatedly until all have finished, and log any that had failed."""
    await cancel_until_done(tasks)
    for task in tasks:
        if not task.cancelled() and (error := task.exception()) is not None:
            log.error("task_had_failed", task=task.get_name(), exc_info=error)
