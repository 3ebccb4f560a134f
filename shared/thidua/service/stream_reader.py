"""
The only code that depends on FastStream's details: a broker, and followers that read one stream in order.

FastStream 0.7.8 keeps the position of a stream without a consumer group in memory, advances it before the handler
runs, and continues after an error. So each follower here knows its own ``position`` and returns to it when its
handler fails. ``last_id`` and ``running`` are public attributes of FastStream's subscribers;
tests/shared/test_stream_reader.py checks this behaviour.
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

from thidua.errors import RetryError, StopError
from thidua.log.names import order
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

POLL_MS = 1000
SILENT_SECONDS = 10.0
"""A connection without an answer for so long is closed and opened again. Redis answers a follower within ``POLL_MS``."""
CONNECT_SECONDS = 5.0
BACK_OFF = (0.05, 0.2, 0.5, 1.0, 2.0)
SEVERAL = 8
"""A batch of this many entries means that more are probably on their way."""
GRACE_SECONDS = 3.0
"""How long a stopping broker waits for running batches. A process has eight seconds to stop."""
AWAY = "Redis does not answer"
NOT_RUNNING = "a follower does not run"
TRACEPARENT = b"traceparent"
"""The field that holds an event's trace."""
FOLLOW = "follow"
"""A follower's name in the AsyncAPI document if its process has only one for the stream."""


def new_broker(url: str, name: str) -> RedisBroker:
    """A broker for followers. It publishes nothing and logs through structlog only."""
    return RedisBroker(
        url,
        logger=None,  # type: ignore[arg-type]  # None is how FastStream is told to log nothing
        graceful_timeout=GRACE_SECONDS,
        client_name=f"thidua-{name}",
        # Without a timeout redis-py before version 8 waits for ever on a connection that was cut silently.
        socket_timeout=SILENT_SECONDS,
        socket_connect_timeout=CONNECT_SECONDS,
    )


def new_client(url: str) -> Redis:
    """
    A Redis client for the log's scripts and reads.

    It never retries: whether a command may be repeated after a lost reply is for the caller to decide.
    """
    return Redis.from_url(
        url,
        retry=Retry(NoBackoff(), 0),
        socket_timeout=SILENT_SECONDS,
        socket_connect_timeout=CONNECT_SECONDS,
    )


class Follower:
    """
    Reads one stream in order, without a consumer group; *position* returns where to continue.

    ``take`` gets batches of at most *most* entries. When it raises, the same entries come again, after
    a growing pause. A ``StopError`` halts the follower: it stays up, takes nothing more, and ``halted``
    says why. ``beats`` counts the batches taken, as proof that the loop runs. *who* names the follower
    in the AsyncAPI document where a process has several for one stream. A *bell* is rung by an entry
    and takes what follows by itself: it always goes on from its position. After a batch of several entries the
    follower pauses for *gather* seconds, so that the next ones arrive in one batch. A single entry causes no pause.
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
        self._bell = bell
        self._gather = gather
        self._most = most
        self._failures = 0
        self._fault: str | None = None
        self._failed_to = "0-0"
        self.subscriber: StreamBatchSubscriber = broker.subscriber(
            stream=StreamSub(
                stream,
                last_id="0-0",
                batch=True,
                max_records=most,
                polling_interval=POLL_MS,
                no_ack=True,
            ),
            parser=self._parse,
            no_reply=True,
            title=f"{who}:{stream}",
            description="Plain stream entries, read in order without a consumer group.",
        )

        async def handle() -> None:
            # Not as a parameter: FastStream would fill that in on another thread, for every batch.
            await self._handle(broker.context.get_local("message").raw_message)

        self.subscriber(handle)

    @property
    def running(self) -> bool:
        """Whether the follower is reading."""
        return bool(self.subscriber.running) and self.halted is None

    @property
    def failing(self) -> str | None:
        """
        Why the last batch failed; ``None`` once it was processed.

        Another replica may process it, after which no new entry may come for a long time. So the position decides.
        """
        if self._fault is None or order(self._position()) >= order(self._failed_to):
            return None
        return self._fault

    def rewind(self) -> None:
        """Returns to the last position that was really processed."""
        self.subscriber.last_id = self._position()

    async def _parse(self, raw: Any, _original: Any) -> RedisBatchStreamMessage:
        last = raw["message_ids"][-1].decode()
        return RedisBatchStreamMessage(
            raw,
            b"",
            consumer=self.subscriber.parser.consumer,
            group=None,
            message_id=last,
            correlation_id=last,
        )

    async def _handle(self, raw: Any) -> None:
        if self.halted is not None:
            await asyncio.sleep(BACK_OFF[-1])
            self.rewind()
            return
        entries = [
            (name.decode(), fields)
            for name, fields in zip(raw["message_ids"], raw["data"], strict=True)
        ]
        with in_trace(_trace_of(entries)):
            await self._hand_over(entries)

    async def _hand_over(self, entries: list[RawEntry]) -> None:
        try:
            await self._take(entries)
        except StopError as error:
            self.halted = str(error)
            self.rewind()
            log.critical(
                "follower_halted", stream=self.stream, reason=str(error), remedy=error.diagnostics()
            )
        except (RetryError, RedisError, OSError) as error:
            self._fault = str(error)
            self._failed_to = entries[-1][0]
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
            self._fault = None
            self._failures = 0
            self.beats += 1
            if self._bell:
                self.rewind()
            if self._gather and SEVERAL <= len(entries) < self._most:
                await asyncio.sleep(self._gather)


def _trace_of(entries: list[RawEntry]) -> str | None:
    """The trace of a batch with one entry."""
    return next(iter(traces_of(entries).values()), None) if len(entries) == 1 else None


def traces_of(entries: list[RawEntry]) -> dict[str, str]:
    """The trace of each entry that has one, by entry id."""
    return {
        name: fields[TRACEPARENT].decode("ascii", "replace")
        for name, fields in entries
        if TRACEPARENT in fields
    }


async def wait_for_redis(client: Redis, *, seconds: float = 60.0) -> None:
    """
    Returns when Redis answers; FastStream's app would never receive anything if it started earlier.

    Raises ``TimeoutError`` after *seconds* without an answer, not counting the time in which Redis loads its data,
    and :class:`StoreRefusedError` at once if Redis rejects the login.
    """
    silent_since = time.monotonic()
    while True:
        try:
            await client.ping()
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
    """The reasons why a process that writes to the log is not ready; empty when it is."""
    closed: str | None = AWAY
    if await broker.ping(1.0):
        closed = await event_log.why_closed(position) or await event_log.why_not_written()
    told = [closed, *(fault for one in followers for fault in (one.halted, one.failing))]
    faults = [fault for fault in told if fault]
    running = all(one.running for one in followers)
    return faults if running or faults else [NOT_RUNNING]
