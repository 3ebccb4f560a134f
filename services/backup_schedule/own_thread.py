"""A thread for the scheduler's work, so that a mount that falls silent during a backup blocks nothing else."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, Final

from thidua_server.service.daemon_threads import start_thread

CLEAN_UP_SECONDS: Final = 5.0


async def run_in_own_thread(step: Callable[[], Coroutine[Any, Any, None]]) -> None:
    """Run *step* on an event loop of its own. A cancellation is passed on, but waits only briefly for its end."""
    runner = asyncio.Runner(loop_factory=asyncio.SelectorEventLoop)
    loop = runner.get_loop()
    task = loop.create_task(step())

    def run() -> None:
        with runner, suppress(asyncio.CancelledError):
            loop.run_until_complete(task)

    ended = asyncio.wrap_future(start_thread(run))
    try:
        await asyncio.shield(ended)
    except asyncio.CancelledError:
        # The step may have ended, and closed its loop, just now.
        with suppress(RuntimeError):
            loop.call_soon_threadsafe(task.cancel)
        await asyncio.wait([ended], timeout=CLEAN_UP_SECONDS)
        raise
