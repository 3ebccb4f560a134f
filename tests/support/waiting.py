"""
Polling helpers for tests, which wait for a condition and report what was missing on timeout.

The timeout only ends a test that would otherwise hang. It is far longer than a busy machine needs, so that
load does not make tests fail.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable
from datetime import datetime
from typing import Final

lazy from thidua.client.door_client import DoorClient, Reply

What = str | Callable[[], object]
"""A description of the awaited condition, or a function that describes it and the actual state on timeout."""

PATIENCE: Final = 180.0
PAUSE: Final = 0.01
MOST_PAUSE: Final = 0.1
"""The longest pause between polls, in seconds. Polling puts load on the system under test, so long waits back off."""


def wait_until[T](look: Callable[[], T], what: What, patience: float = PATIENCE) -> T:
    """
    Call a function repeatedly until it returns a truthy value, and return that value.

    Raise ``AssertionError`` on timeout.
    """
    deadline, pause = time.monotonic() + patience, PAUSE
    while not (result := look()):
        if time.monotonic() > deadline:
            raise AssertionError(_timeout_message(what, patience))
        time.sleep(pause)
        pause = min(1.2 * pause, MOST_PAUSE)
    return result


async def until[T](look: Callable[[], Awaitable[T] | T], what: What) -> T:
    """Poll like :func:`wait_until`, but from a coroutine. The polled function may be synchronous or asynchronous."""
    deadline, pause = time.monotonic() + PATIENCE, PAUSE
    while not (result := await _await_if_needed(look())):
        if time.monotonic() > deadline:
            raise AssertionError(_timeout_message(what))
        await asyncio.sleep(pause)
        pause = min(1.2 * pause, MOST_PAUSE)
    return result


def judged(door: DoorClient, jws: str, arrival: datetime | None = None) -> Reply:
    """
    Resend an event until it is accepted or refused, and return the door's reply.

    Resending an event has no further effect.
    """
    last: list[Reply] = []

    def send_and_get_decision() -> Reply | None:
        last[:] = [door.send(jws, arrival=arrival)]
        return None if last[0].is_pending else last[0]

    reply = wait_until(send_and_get_decision, lambda: f"a judgement: {last[0].document}")
    assert reply is not None
    return reply


async def _await_if_needed[T](value: Awaitable[T] | T) -> T:
    return await value if isinstance(value, Awaitable) else value


def _timeout_message(what: What, patience: float = PATIENCE) -> str:
    return f"did not come within {patience:.0f} s: {what if isinstance(what, str) else what()}"
