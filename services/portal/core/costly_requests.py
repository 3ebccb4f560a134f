"""The queue in which requests wait their turn if they can need a large part of the process's memory."""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from threading import BoundedSemaphore
from typing import Final

from services.portal.core.rendering.errors import TooManyWaitingError
lazy from services.portal.core.forms.form_parsing import FormInput

LARGE_FORM_CHARACTERS: Final = 50_000
"""About 2,000 scores. The review of a whole table of 19,200 needs over 100 MiB."""
MAX_WAITING: Final = 16
"""Each waiting request holds its form, which can have several megabytes."""

# Python runs one thread at a time, so a second one would add its memory and finish nothing sooner.
_WORKER: Final = ThreadPoolExecutor(1, thread_name_prefix="costly-request")
_PLACES: Final = BoundedSemaphore(MAX_WAITING)


async def run_for_form[T](typed: FormInput, work: Callable[[], T]) -> T:
    """Run *work* in a thread: at once for a small form, and otherwise in its turn."""
    if sum(len(text) for texts in typed.values() for text in texts) < LARGE_FORM_CHARACTERS:
        return await asyncio.to_thread(work)
    return await run_in_turn(work)


async def run_in_turn[T](work: Callable[[], T]) -> T:
    """Run *work* after the costly work that came before it; raise :class:`TooManyWaitingError` if the queue is full."""
    if not _PLACES.acquire(blocking=False):
        raise TooManyWaitingError
    try:
        return await asyncio.wrap_future(_WORKER.submit(copy_context().run, work))
    finally:
        _PLACES.release()
