"""Reading of a sandbox's log directly from Redis."""

import asyncio
from collections.abc import Callable
from typing import Final, NoReturn

from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import TimeoutError as RedisTimeoutError

from thidua.log import Entry, Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client

PAGE: Final = 1000
_WAIT_MS: Final = 1000
"""The length of one blocking read, which must be below the client's timeout."""
_RETRY_SECONDS: Final = 1.0


async def read_entries(redis_url: str, after: int = 0) -> list[Entry]:
    """Return the log's entries after a position."""
    async with new_client(redis_url) as client:
        log = RedisLog(client, Names())
        entries: list[Entry] = []
        while page := await log.read(after + len(entries), PAGE):
            entries += page
        return entries


async def follow_entries(redis_url: str, after: int, handle: Callable[[Entry], None]) -> NoReturn:
    """Pass each entry after a position to *handle* as it arrives."""
    async with new_client(redis_url) as client:
        log = RedisLog(client, Names())
        while True:
            try:
                await client.xread({log.names.log: f"{after}-0"}, count=1, block=_WAIT_MS)
                entries = await log.read(after, PAGE)
            except RedisConnectionError, RedisTimeoutError:
                # A read times out when the computer has slept. Whoever started Redis notices if it has ended.
                await asyncio.sleep(_RETRY_SECONDS)
                continue
            for entry in entries:
                handle(entry)
                after = entry.position
