"""A uvicorn server with bounded shutdown: the process exits within eight seconds of a stop signal."""

import asyncio
import gc
import os
import threading
from collections.abc import Iterator
from contextlib import suppress
from types import FrameType
from typing import Any, Final

import structlog
import uvicorn
from uvicorn.config import STARTUP_FAILURE

log = structlog.get_logger(__name__)

STOP_SECONDS: Final = 8.0
"""The shutdown deadline in seconds. Requests get three of them to finish, then stream readers get another three."""
REQUESTS_SECONDS: Final = 3
LAST_SECONDS: Final = STOP_SECONDS - 0.5
NOT_IN_TIME: Final = 70
"""The exit code of a process that was forced to exit while tasks were still running."""


class Server(uvicorn.Server):
    """
    A uvicorn server that ends long polls on shutdown and enforces a shutdown deadline.

    Waiting requests are answered at once through the app's ``state.leave``. If the process has not exited in
    time, it logs the pending tasks and exits anyway. This is safe because every append and every file write
    is atomic, so the next process finds no partial work.
    """

    _stopping: asyncio.Event | None = None

    async def main_loop(self) -> None:
        """Renew the ``Date`` header each second until shutdown. Uvicorn's own loop wakes ten times as often."""
        self._stopping = asyncio.Event()
        while not await self.on_tick(0):
            if getattr(self.lifespan, "shutdown_failed", False):
                # FastStream starts its subscribers after it has reported the start-up as complete. If one fails,
                # uvicorn would go on serving a dead app, and no supervisor would restart the process.
                raise SystemExit(STARTUP_FAILURE)
            with suppress(TimeoutError):
                async with asyncio.timeout(1):
                    await self._stopping.wait()

    def handle_exit(self, sig: int, frame: FrameType | None) -> None:
        """Begin shutdown: start the deadline timer and release waiting requests."""
        if not self.should_exit:
            loop = asyncio.get_running_loop()
            deadline = threading.Timer(LAST_SECONDS, _force_exit, (loop,))
            deadline.daemon = True
            deadline.start()
            leave = getattr(getattr(self.config.app, "state", None), "leave", None)
            if leave is not None:
                loop.call_soon_threadsafe(leave)
            if self._stopping is not None:
                loop.call_soon_threadsafe(self._stopping.set)
        super().handle_exit(sig, frame)


def _force_exit(loop: asyncio.AbstractEventLoop) -> None:
    log.error("not_stopped_in_time", seconds=LAST_SECONDS, waiting=sorted(waiting(loop)))
    os._exit(NOT_IN_TIME)


def waiting(loop: asyncio.AbstractEventLoop) -> Iterator[str]:
    """Yield the name and await stack of each task in *loop*, innermost frame last."""
    for task in asyncio.all_tasks(loop):
        yield f"{task.get_name()}: {' > '.join(_await_stack(task.get_coro()))}"


def _await_stack(awaited: Any) -> Iterator[str]:
    """Yield the function name and line number of each frame in an await chain, as far as it can be inspected."""
    while awaited is not None:
        kind = next(
            (kind for kind in ("cr", "ag", "gi") if hasattr(awaited, f"{kind}_frame")), None
        )
        if kind is None:
            # A step of an async generator, such as a lifespan, exposes its generator only to the garbage
            # collector.
            steps = gc.get_referents(awaited)
            awaited = next((referent for referent in steps if hasattr(referent, "ag_frame")), None)
            continue
        frame = getattr(awaited, f"{kind}_frame")
        if frame is not None:
            yield f"{frame.f_code.co_qualname}:{frame.f_lineno}"
        awaited = getattr(awaited, "gi_yieldfrom" if kind == "gi" else f"{kind}_await")
