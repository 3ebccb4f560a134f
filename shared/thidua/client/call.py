"""
A call of the async client, which runs the blocking client's code in a thread.

A thread cannot be cancelled from outside, so that code asks at each step whether its call still is wanted.
Outside such a call, the functions here see no cancellation.
"""

import time
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError, wait
from contextlib import suppress
from contextvars import ContextVar
from typing import Any, Final
lazy import asyncio

from thidua.threads import start_in_thread, wait_for_thread

_CANCELLED: Final[ContextVar[Future[None] | None]] = ContextVar("cancelled", default=None)
_ON_QUEUED: Final[ContextVar[Callable[[], None] | None]] = ContextVar("on_queued", default=None)


class Call:
    """One or more blocking steps that are cancelled together. *start* gives each its thread."""

    def __init__(self, start: Callable[[Callable[[], Any]], Future[Any]] = start_in_thread) -> None:
        self._start = start
        self._cancelled: Future[None] = Future()

    async def run[ResultT](self, step: Callable[[], ResultT]) -> ResultT:
        """Run *step* in a thread. If the task is cancelled, cancel the call and return at once."""

        def run_step() -> ResultT:
            _CANCELLED.set(self._cancelled)
            return step()

        # Without a loop, nobody could wait for the step.
        asyncio.get_running_loop()
        try:
            result: ResultT = await wait_for_thread(self._start(run_step))
        except asyncio.CancelledError, GeneratorExit:
            self.cancel()
            raise
        return result

    def cancel(self) -> None:
        with suppress(InvalidStateError):
            self._cancelled.set_result(None)


def when_queued(action: Callable[[], None]) -> None:
    """Have *action* called once the current call has stored its event in the outbox."""
    _ON_QUEUED.set(action)


def note_queued() -> None:
    if (action := _ON_QUEUED.get()) is not None:
        action()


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
