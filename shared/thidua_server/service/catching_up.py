"""
The wait of a starting process until its log is up to date with the commit point.

A machine that was returned to a snapshot has an older log, in which revoked keys and tokens still work. So a process
serves nothing until the judges have added what is missing, or have found that they cannot reach the commit point.
"""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

import structlog

lazy from thidua_server.redis_log.redis_log import RedisLog

log = structlog.get_logger(__name__)

PATIENCE_SECONDS: Final = 30.0
"""How long a process waits without any progress. It then serves, because the judges may be unable to start."""
POLL_SECONDS: Final = 0.05


async def wait_for_comparison(event_log: RedisLog) -> None:
    """Wait until the judges have compared this run of Redis with the commit point, or have failed to."""

    async def is_settled() -> bool:
        return await event_log.was_compared() or await event_log.is_commit_failing()

    if await event_log.has_commit_point():
        await _wait(is_settled, event_log.tail)


async def wait_for_followers(event_log: RedisLog, position: Callable[[], int]) -> None:
    """Wait until a process's followers, the slowest of which is at *position*, have read what the log has now."""
    tail = await event_log.tail()

    async def read_position() -> int:
        return position()

    async def has_read_all() -> bool:
        return position() >= tail

    if await event_log.has_commit_point():
        await _wait(has_read_all, read_position)


async def wait_for_listeners(addresses: str) -> None:
    """Wait until the processes at the space-separated ``host:port`` *addresses* listen, as they do once they have caught up."""
    try:
        async with asyncio.timeout(2 * PATIENCE_SECONDS):
            for address in addresses.split():
                while not await _listens(address):  # noqa: ASYNC110 - another machine sends no signal
                    await asyncio.sleep(10 * POLL_SECONDS)
    except TimeoutError:
        log.warning("serving_without_catching_up")


async def _listens(address: str) -> bool:
    host, _, port = address.rpartition(":")
    try:
        _, writer = await asyncio.open_connection(host, port)
    except OSError:
        return False
    writer.close()
    return True


async def _wait(
    is_done: Callable[[], Awaitable[bool]], read_progress: Callable[[], Awaitable[int]]
) -> None:
    clock = asyncio.get_running_loop().time
    progress, deadline = None, 0.0
    while not await is_done():
        if (current := await read_progress()) != progress:
            progress, deadline = current, clock() + PATIENCE_SECONDS
        elif clock() > deadline:
            log.warning("serving_without_catching_up", position=progress)
            return
        await asyncio.sleep(POLL_SECONDS)
