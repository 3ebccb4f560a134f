"""Connections to Redis for the processes that read its streams, and a reader that needs no decorated handler."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

from faststream.redis import RedisBroker, StreamSub
from redis.asyncio import Redis
from redis.asyncio.retry import Retry
from redis.backoff import NoBackoff
from redis.exceptions import BusyLoadingError, RedisError
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import TimeoutError as RedisTimeoutError

from thidua_server.redis_log.replication import ReplicatedRedis
from thidua_server.service.in_order import (
    BATCHES_WITHOUT_GROUP,
    OrderedReader,
    OrderedRouter,
    RawEntry,
    raw_entries,
)
from thidua_server.service.redis_connections import translate_closed_sockets
from thidua_server.service.sentinel import SentinelUrl, is_sentinel_url
from thidua_server.service.sentinel_client import SentinelBroker, new_sentinel_client
from thidua_server.service.store_faults import StoreFault, StoreRefusedError, fault_of
lazy from thidua_server.redis_log.redis_log import RedisLog

Take = Callable[[list[RawEntry]], Awaitable[None]]

SILENT_SECONDS = 10.0
"""The socket timeout in seconds, after which the connection is reopened. Redis answers a poll within ``POLL_MS``."""
CONNECT_SECONDS = 5.0
GRACE_SECONDS = 3.0
"""The seconds that a stopping broker waits for running batches, out of the eight that a process has to stop."""
REDIS_SILENT = "Redis does not answer"
NOT_RUNNING = "a follower does not run"
FOLLOW = "follow"
"""The default name of a stream reader in the AsyncAPI document, used if its process has only one for the stream."""


def new_broker(url: str, name: str) -> RedisBroker:
    """Create a FastStream broker for stream readers. It logs only through structlog."""
    options: dict[str, Any] = {
        "logger": None,
        "graceful_timeout": GRACE_SECONDS,
        "client_name": f"thidua-{name}",
        **_timeouts(),
    }
    if is_sentinel_url(url):
        return SentinelBroker(SentinelUrl.parse(url), **options)
    return RedisBroker(url, **options)


def new_client(url: str) -> Redis:
    """
    Create a Redis client for the log's scripts and reads.

    The client never retries, because only the caller knows whether a command is safe to repeat after a lost
    reply.
    """
    # With RESP3, redis-py 8 hands out pooled connections that a restarted server has closed.
    options: dict[str, Any] = {"retry": Retry(NoBackoff(), 0), "protocol": 2, **_timeouts()}
    if is_sentinel_url(url):
        return new_sentinel_client(SentinelUrl.parse(url), **options)
    client = Redis.from_url(url, **options)
    translate_closed_sockets(client)
    return client


def _timeouts() -> dict[str, float]:
    # Without a timeout redis-py before version 8 waits for ever on a connection that was cut silently.
    return {"socket_timeout": SILENT_SECONDS, "socket_connect_timeout": CONNECT_SECONDS}


class Follower(OrderedReader):
    """
    A reader that consumes one Redis stream in order, without a consumer group.

    The constructor takes these arguments:

    - *take*: the handler, which receives each batch of entries.
    - *position*: a function that returns the stream id to resume from.
    - *most*: the maximum number of entries in a batch.
    - *who*: the reader's name in the AsyncAPI document, if a process has several readers for one stream.
    - *bell*: if true, entries serve only as notifications, and the handler reads the stream itself. The
      reader then always resumes from the id that *position* returns.
    - *gather*: the seconds to pause after a batch of several entries, so that the next ones arrive in one
      batch. A single entry causes no pause.

    If the handler raises a ``RetryError`` or an error of the connection, the same entries are delivered again
    with increasing back-off. Any other error halts the reader: it stays up but processes nothing more, and
    ``halted`` holds the reason. The attribute ``beats`` counts the processed batches as a liveness signal.
    """

    def __init__(
        self,
        broker: RedisBroker,
        stream: str,
        take: Take,
        position: Callable[[], str],
        *,
        most: int = 100,
        who: str = FOLLOW,
        bell: bool = False,
        gather: float = 0.0,
    ) -> None:
        super().__init__(position, only_notifies=bell, gather=gather)
        self.stream = stream
        router = OrderedRouter(self)

        @router.subscriber(
            stream=StreamSub(stream, max_records=most, **BATCHES_WITHOUT_GROUP),
            title=f"{who}:{stream}",
            description="Plain stream entries, read in order without a consumer group.",
        )
        async def handle() -> None:
            # Not as a parameter: FastStream would fill that in on another thread, for every batch.
            # Nor through a decoder, which a caller's broker refuses if it has a codec.
            await take(raw_entries(broker.context.get_local("message")))

        broker.include_router(router)


async def wait_for_redis(
    client: Redis, *, seconds: float = 60.0, until_writable: bool = False
) -> None:
    """
    Wait until Redis responds, because a FastStream app that starts before Redis never receives anything.

    Raise ``TimeoutError`` after *seconds* without a response, not counting the time that Redis spends loading
    its data. Raise :class:`StoreRefusedError` at once if Redis rejects the login. With *until_writable*, a
    client that uses Sentinel also waits for the end of a failover.
    """
    silent_since = time.monotonic()
    while True:
        try:
            await client.ping()
            if until_writable and isinstance(client, ReplicatedRedis):
                await client.require_writable()
        except BusyLoadingError:
            silent_since = time.monotonic()
        except (RedisError, OSError) as error:
            fault = fault_of(error)
            if fault not in (StoreFault.SILENT, StoreFault.CONNECTIONS):
                raise StoreRefusedError("Redis", fault) from error
            if time.monotonic() - silent_since > seconds:
                raise TimeoutError(
                    f"no answer from Redis within {seconds:.0f} s: {error}"
                ) from None
        else:
            return
        await asyncio.sleep(0.2)


async def why_not_ready(
    broker: RedisBroker, event_log: RedisLog, position: int, followers: Sequence[OrderedReader]
) -> list[str]:
    """Return the reasons why a process that writes to the log is not ready, or an empty list if it is."""
    closed: str | None = REDIS_SILENT
    try:
        if await broker.ping(1.0):
            closed = await event_log.why_closed(position) or await event_log.why_not_written()
    except RedisConnectionError, RedisTimeoutError:
        closed = REDIS_SILENT
    reasons = [
        closed,
        *(error for follower in followers for error in (follower.halted, follower.failing)),
    ]
    errors = [error for error in reasons if error]
    running = all(follower.running for follower in followers)
    return errors if running or errors else [NOT_RUNNING]
