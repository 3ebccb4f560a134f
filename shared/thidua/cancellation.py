"""Cancellation that cannot be lost. Subscribers use it too, so it needs no library of the services."""

import asyncio
from collections.abc import Collection
from typing import Any, Final

REPEAT_SECONDS: Final = 0.5


async def cancel_until_done(tasks: Collection[asyncio.Task[Any]]) -> None:
    """
    Cancel *tasks* repeatedly until all have finished.

    One cancellation is not enough, because a subscriber's handler or a library may swallow it.
    """
    while running := [task for task in tasks if not task.done()]:
        for task in running:
            task.cancel()
        await asyncio.wait(running, timeout=REPEAT_SECONDS)
