"""The caretaker's sign in the commit point that the log still uses it. An idle log writes nothing else there."""

import asyncio
from collections.abc import Callable
from contextlib import aclosing, suppress
from datetime import datetime
from typing import Final

from redis.exceptions import RedisError

from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import CommitPoint, Heartbeat
from thidua_server.service.place_errors import PlaceUnavailableError
from thidua_server.service.stream_reader import new_client
lazy from thidua_server.service.settings import Settings

HEARTBEAT_SECONDS: Final = 60.0


async def write_heartbeat(
    settings: Settings, commit_point: CommitPoint, now: Callable[[], datetime]
) -> None:
    """Write the time and the log's position, if the log is bound to *commit_point*. The status reports any outage."""
    with suppress(RedisError, OSError, PlaceUnavailableError):
        async with aclosing(new_client(settings.redis_url.get_secret_value())) as client:
            mark = await RedisLog(client, Names(settings.partition)).commit_mark()
        identity, _, position = mark.partition(" ")
        if identity and identity == await asyncio.to_thread(commit_point.identity):
            await asyncio.to_thread(commit_point.write_heartbeat, Heartbeat(now(), int(position)))
