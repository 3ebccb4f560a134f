"""
A call of the async client, which runs the blocking client's code in a thread.

A thread cannot be cancelled from outside, so that code asks at each step whether its call still is wanted.
Outside such a call, the functions here see no cancellation.
"""

from __future__ import annotations

import asyncio
import time
from concurrent.futures import Future, InvalidStateError, wait
from contextlib import suppress
from contextvars import ContextVar
from typing import TYPE_CHECKING, Final, TypeVar

from thidua._threads import start_in_thread, wait_for_thread

if TYPE_CHECKING:
    from collections.abc import Callable

ResultT = TypeVar("ResultT")

_CANCELLED: Final[ContextVar[Future[None] | None]] = ContextVar("cancelled", default=None)


class Call:
    """One or more blocking steps that are cancelled together."""

    def __init__(self) -> None:
        self._cancelled: Future[None] = Future()

    async def run(self, step: Callable[[], ResultT]) -> ResultT:
        """Run *step* in a thread. If the task is cancelled, cancel the call and return at once."""

        def run_step() -> ResultT:
            _CANCELLED.set(self._cancelled)
            return step()

        try:
            return await wait_for_thread(start_in_thread(run_step))
        except asyncio.CancelledError:
            self.cancel()
            raise

    def cancel(self) -> None:
        with suppress(InvalidStateError):
            self._cancelled.set_result(None)


def stop_if_cancelled() -> None:
    """Raise ``CancelledError`` if the current call was cancelled."""
    cancelled = _CANCELLED.get()
    if cancelled is not None and cancelled.done():
        raise asyncio.CancelledError


def pause(seconds: float) -> None:
    """Sleep, but raise ``CancelledError`` as soon as the current call is cancelled."""
    cancelled = _CANCELLED.get()
    if cancelled is None:
        time.sleep(seconds)
        return
    wait([cancelled], seconds)
    stop_if_cancelled()


def on_cancellation(action: Callable[[], object]) -> None:
    """Have *action* called when the current call is cancelled, or now if it already is."""
    if (cancelled := _CANCELLED.get()) is not None:
        cancelled.add_done_callback(lambda _: action())
