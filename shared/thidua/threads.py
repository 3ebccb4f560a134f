"""Blocking calls in daemon threads. Unlike those of ``asyncio.to_thread``, one that hangs does not keep the process from exiting."""

import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from contextvars import copy_context
lazy import asyncio


def settle[ResultT](outcome: Future[ResultT], function: Callable[[], ResultT]) -> None:
    """Call *function*, and put its result or its error into *outcome*."""
    try:
        outcome.set_result(function())
    except BaseException as error:  # noqa: BLE001 - whoever waits for the outcome raises it
        outcome.set_exception(error)


def start_in_thread[ResultT](function: Callable[[], ResultT]) -> Future[ResultT]:
    """Call *function* in a new thread, with a copy of the caller's context variables."""
    outcome: Future[ResultT] = Future()
    arguments = (settle, outcome, function)
    threading.Thread(target=copy_context().run, args=arguments, daemon=True).start()
    return outcome


async def wait_for_thread[ResultT](outcome: Future[ResultT]) -> ResultT:
    """
    Return a thread's result, or raise its error. A cancellation ends only the wait.

    ``asyncio.wrap_future`` would wait for ever after a ``StopIteration``, which an asyncio future refuses.
    """
    loop = asyncio.get_running_loop()
    is_done = asyncio.Event()

    def wake(_: Future[ResultT]) -> None:
        # The loop may have been closed since the wait was cancelled.
        with suppress(RuntimeError):
            loop.call_soon_threadsafe(is_done.set)

    outcome.add_done_callback(wake)
    await is_done.wait()
    # result() overlooks an error that is false in a condition, such as an empty list of faults.
    if (error := outcome.exception()) is not None:
        raise error
    return outcome.result()
