"""
Readers (followers) that consume one Redis stream in order; the only code that depends on FastStream's details.

Without a consumer group, FastStream 0.7.8 keeps its stream position in memory, advances it before the handler
runs, and continues after an error. That would skip entries, so each follower tracks its own ``position`` and
returns to it when its handler fails. ``last_id`` and ``running`` are public attributes of FastStream's
subscribers; tests/shared/test_stream_reader.py checks this behaviour.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any

import structlog
from faststream.redis import RedisBroker, StreamSub
from faststream.redis.message import RedisBatchStreamMessage
from redis.asyncio import Redis
from redis.asyncio.retry import Retry
from redis.backoff import NoBackoff
from redis.exceptions import BusyLoadingError, RedisError
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import TimeoutError as RedisTimeoutError

from thidua.errors import RetryError, StopError
from thidua.log._replication import ReplicatedRedis
from thidua.log.names import parse_stream_id
from thidua.service._redis_connections import translate_closed_sockets
from thidua.service._sentinel import SentinelUrl, is_sentinel_url
from thidua.service._sentinel_client import SentinelBroker, new_sentinel_client
from thidua.service.logs import in_trace
from thidua.service.store_faults import StoreFault, StoreRefusedError, fault_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from faststream.redis.subscriber.usecases.stream_subscriber import StreamBatchSubscriber

    from thidua.log.redis_log import RedisLog

log = structlog.get_logger(__name__)

RawEntry = tuple[str, dict[bytes, bytes]]
"""A stream entry as Redis returns it: id and fields."""
Take = Callable[[list[RawEntry]], Awaitable[None]]

POLL_MS = 4000
"""How long a read waits for entries. Redis answers as soon as one arrives, so this delays nothing."""
SILENT_SECONDS = 10.0
"""The socket timeout in seconds, after which the connection is reopened. Redis answers a poll within ``POLL_MS``."""
CONNECT_SECONDS = 5.0
BACK_OFF = (0.05, 0.2, 0.5, 1.0, 2.0)
SEVERAL = 8
"""The batch size that suggests that more entries are about to arrive."""
GRACE_SECONDS = 3.0
"""The seconds that a stopping broker waits for running batches, out of the eight that a process has to stop."""
REDIS_SILENT = "Redis does not answer"
NOT_RUNNING = "a follower does not run"
TRACEPARENT = b"traceparent"
"""The name of the stream entry field that holds an event's trace context."""
FOLLOW = "follow"
"""The default name of a stream reader in the AsyncAPI document, used if its process has only one for the stream."""


def new_broker(url: str, name: str) -> RedisBroker:
    """Create a FastStream broker for stream readers. It publishes nothing and logs only through structlog."""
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


class Follower:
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

    If the handler raises an exception, the same entries are delivered again with increasing back-off. A
    ``StopError`` halts the reader: it stays up but processes nothing more, and ``halted`` holds the reason.
    The attribute ``beats`` counts the processed batches as a liveness signal.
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
        self.stream = stream
        self.halted: str | None = None
        self.beats = 0
        self._take = take
        self._position = position
        self._only_notifies = bell
        self._gather = gather
        self._most = most
        self._failures = 0
        self._last_error: str | None = None
        self._failed_up_to = "0-0"
        self._wake_ups: list[asyncio.Event] = []
        self.subscriber: StreamBatchSubscriber = broker.subscriber(
            stream=StreamSub(
                stream,
                last_id="0-0",
                batch=True,
                max_records=most,
                polling_interval=POLL_MS,
                no_ack=True,
            ),
            parser=self._parse_batch_message,
            no_reply=True,
            title=f"{who}:{stream}",
            description="Plain stream entries, read in order without a consumer group.",
        )

        async def handle() -> None:
            # Not as a parameter: FastStream would fill that in on another thread, for every batch.
            await self._handle_batch(broker.context.get_local("message").raw_message)

        self.subscriber(handle)

    @property
    def running(self) -> bool:
        """Whether the reader is running and has not halted."""
        return bool(self.subscriber.running) and self.halted is None

    @property
    def failing(self) -> str | None:
        """
        The error from the last failed batch, or ``None`` once that batch has been processed.

        Another replica may process the batch, and this reader may then receive nothing for a long time.
        Recovery is therefore detected from the stream position and not from the next successful batch.
        """
        if self._last_error is None or parse_stream_id(self._position()) >= parse_stream_id(
            self._failed_up_to
        ):
            return None
        return self._last_error

    def rewind(self) -> None:
        """Reset the subscriber to the last position that was actually processed."""
        self.subscriber.last_id = self._position()

    async def _parse_batch_message(self, raw: Any, _original: Any) -> RedisBatchStreamMessage:
        last = raw["message_ids"][-1].decode()
        return RedisBatchStreamMessage(
            raw,
            b"",
            consumer=self.subscriber.parser.consumer,
            group=None,
            message_id=last,
            correlation_id=last,
        )

    async def _handle_batch(self, raw: Any) -> None:
        if self.halted is not None:
            await asyncio.sleep(BACK_OFF[-1])
            self.rewind()
            return
        entries = [
            (name.decode(), fields)
            for name, fields in zip(raw["message_ids"], raw["data"], strict=True)
        ]
        with in_trace(_single_entry_traceparent(entries)):
            # Before too, because a handler may pause after it has processed the entries.
            self._wake_tasks()
            await self._deliver_entries(entries)
            self._wake_tasks()

    def _wake_tasks(self) -> None:
        for wake_up in self._wake_ups:
            wake_up.set()

    async def _deliver_entries(self, entries: list[RawEntry]) -> None:
        try:
            await self._take(entries)
        except StopError as error:
            self.halted = str(error)
            self.rewind()
            log.critical(
                "follower_halted", stream=self.stream, reason=str(error), remedy=error.diagnostics()
            )
        except (RetryError, RedisError, OSError) as error:
            self._last_error = str(error)
            self._failed_up_to = entries[-1][0]
            pause = BACK_OFF[min(self._failures, len(BACK_OFF) - 1)]
            self._failures += 1
            log.warning(
                "follower_retries",
                stream=self.stream,
                error=type(error).__name__,
                reason=str(error),
                pause=pause,
            )
            await asyncio.sleep(pause)
            self.rewind()
        except Exception as error:
            self.halted = f"{type(error).__name__}: {error}"
            self.rewind()
            log.exception("follower_failed", stream=self.stream)
        else:
            self._last_error = None
            self._failures = 0
            self.beats += 1
            if self._only_notifies:
                self.rewind()
            if self._gather and SEVERAL <= len(entries) < self._most:
                await asyncio.sleep(self._gather)


def _single_entry_traceparent(entries: list[RawEntry]) -> str | None:
    """Return the ``traceparent`` of a single-entry batch, or ``None`` for a larger batch."""
    return next(iter(traces_of(entries).values()), None) if len(entries) == 1 else None


def traces_of(entries: list[RawEntry]) -> dict[str, str]:
    """Return the ``traceparent`` of each stream entry that has one, keyed by entry id."""
    return {
        name: fields[TRACEPARENT].decode("ascii", "replace")
        for name, fields in entries
        if TRACEPARENT in fields
    }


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
            if (fault := fault_of(error)) is not StoreFault.SILENT:
                raise StoreRefusedError("Redis", fault) from error
            if time.monotonic() - silent_since > seconds:
                raise TimeoutError(
                    f"no answer from Redis within {seconds:.0f} s: {error}"
                ) from None
        else:
            return
        await asyncio.sleep(0.2)


async def why_not_ready(
    broker: RedisBroker, event_log: RedisLog, position: int, followers: Sequence[Follower]
) -> list[str]:
    """Return the reasons why a process that writes to the log is not ready, or an empty list if it is."""
    closed: str | None = REDIS_SILENT
    try:
        if await broker.ping(1.0):
            closed = await event_log.why_closed(position) or await event_log.why_not_written()
    except (RedisConnectionError, RedisTimeoutError):
        closed = REDIS_SILENT
    reasons = [
        closed,
        *(error for follower in followers for error in (follower.halted, follower.failing)),
    ]
    errors = [error for error in reasons if error]
    running = all(follower.running for follower in followers)
    return errors if running or errors else [NOT_RUNNING]


# Former names, which released programs import.
AWAY = REDIS_SILENT
