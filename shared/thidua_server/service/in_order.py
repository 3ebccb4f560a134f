"""
The FastStream middleware that delivers a Redis stream in order, and skips no entry.

Without a consumer group, FastStream 0.7.8 keeps its stream position in memory, advances it before it parses a
batch, and continues after any error. The middleware therefore returns to the position that the subscriber has
really processed. ``last_id`` and ``running`` are public attributes of FastStream's subscribers;
tests/shared/server/test_stream_reader.py checks this behaviour.
"""

import asyncio
from collections.abc import Awaitable, Callable
from functools import cached_property, partial
from typing import Any, Final, Literal, TypedDict, cast

import structlog
from faststream import BaseMiddleware, ContextRepo, StreamMessage
from faststream.redis import RedisRouter
from faststream.redis.message import FAKE_CONSUMER, RedisBatchStreamMessage
from redis.exceptions import RedisError
lazy from faststream.redis.subscriber.usecases.stream_subscriber import StreamBatchSubscriber

from thidua.deciding.service_keys import ServiceKeyUnregisteredError
from thidua.errors import RetryError, StopError
from thidua.log.names import parse_stream_id
from thidua_server.service.logs import in_trace

log = structlog.get_logger("thidua_server.service.stream_reader")

RawEntry = tuple[str, dict[bytes, bytes]]
"""A stream entry as Redis returns it: id and fields."""

POLL_MS = 4000
"""How long a read waits for entries. Redis answers as soon as one arrives, so this delays nothing."""
BACK_OFF = (0.05, 0.2, 0.5, 1.0, 2.0)
REGISTRATION_POLL_SECONDS: Final = 0.5
SEVERAL = 8
"""The batch size that suggests that more entries are about to arrive."""
TRACEPARENT = b"traceparent"
"""The name of the stream entry field that holds an event's trace context."""


class _StreamOptions(TypedDict):
    batch: Literal[True]
    last_id: str
    no_ack: bool
    polling_interval: int


BATCHES_WITHOUT_GROUP: Final = _StreamOptions(
    batch=True, last_id="0-0", no_ack=True, polling_interval=POLL_MS
)
"""The options of a ``StreamSub`` that is read in batches, without a consumer group."""


class OrderedReader:
    """
    The state that :class:`InOrderMiddleware` keeps for one subscriber.

    The constructor takes these arguments:

    - *position*: a function that returns the id of the last entry that the handler has processed.
    - *only_notifies*: if true, entries serve only as notifications, and the handler reads the stream itself.
      The subscriber then always resumes from the id that *position* returns.
    - *gather*: the seconds to pause after a batch of several entries, so that the next ones arrive in one
      batch. A single entry causes no pause.

    The attribute ``halted`` holds the reason for a halt, and ``beats`` counts the processed batches.
    """

    router: OrderedRouter

    def __init__(
        self, position: Callable[[], str], *, only_notifies: bool = False, gather: float = 0.0
    ) -> None:
        self.halted: str | None = None
        self.beats = 0
        self._position = position
        self.only_notifies = only_notifies
        self.gather = gather
        self.failures = 0
        self.last_error: str | None = None
        self.failed_up_to = "0-0"
        self.wake_ups: list[asyncio.Event] = []

    @cached_property
    def subscriber(self) -> StreamBatchSubscriber:
        """The only subscriber of this reader's router."""
        [subscriber] = self.router.subscribers
        return cast("StreamBatchSubscriber", subscriber)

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
        if self.last_error is None or parse_stream_id(self._position()) >= parse_stream_id(
            self.failed_up_to
        ):
            return None
        return self.last_error

    def rewind(self) -> None:
        """Reset the subscriber to the last position that was actually processed."""
        self.subscriber.last_id = self._position()

    @cached_property
    def most(self) -> int | None:
        # FastStream copies the StreamSub at every access.
        return self.subscriber.stream_sub.max_records

    def wake_tasks(self) -> None:
        for wake_up in self.wake_ups:
            wake_up.set()


class OrderedRouter(RedisRouter):
    """A router for one subscriber, whose decoder and handler run inside :class:`InOrderMiddleware`."""

    def __init__(self, reader: OrderedReader) -> None:
        middleware = partial(InOrderMiddleware, reader=reader)
        super().__init__(middlewares=[middleware], parser=_wrap_batch)
        reader.router = self


class InOrderMiddleware(BaseMiddleware):
    """
    A middleware that repeats a failed batch, or halts its subscriber, instead of going on to the next batch.

    After a ``RetryError`` or an error of the connection, the same entries are delivered again with increasing
    back-off. Any other error halts the subscriber, also one from decoding or validating the entries: it stays
    up, but processes nothing more.
    """

    msg: Any

    def __init__(self, msg: Any, /, *, context: ContextRepo, reader: OrderedReader) -> None:
        super().__init__(msg, context=context)
        self._reader = reader

    async def consume_scope(
        self, call_next: Callable[..., Awaitable[Any]], msg: StreamMessage[Any]
    ) -> None:
        reader = self._reader
        if reader.halted is not None:
            await asyncio.sleep(BACK_OFF[-1])
            reader.rewind()
            return
        with in_trace(_single_entry_traceparent(msg)):
            # Before too, because a handler may pause after it has processed the entries.
            reader.wake_tasks()
            try:
                await call_next(msg)
            except StopError as error:
                self._halt(str(error))
                log.critical(
                    "follower_halted",
                    stream=self.msg["channel"],
                    reason=str(error),
                    remedy=error.diagnostics(),
                )
            except ServiceKeyUnregisteredError:
                # This is no failure: the process must stay ready, so that the site can take the registration.
                await asyncio.sleep(REGISTRATION_POLL_SECONDS)
                reader.rewind()
            except (RetryError, RedisError, OSError) as error:
                await self._retry(error)
            except Exception as error:
                self._halt(f"{type(error).__name__}: {error}")
                log.exception("follower_failed", stream=self.msg["channel"])
            else:
                await self._go_on()
            reader.wake_tasks()

    def _halt(self, reason: str) -> None:
        self._reader.halted = reason
        self._reader.rewind()

    async def _retry(self, error: Exception) -> None:
        reader = self._reader
        reader.last_error = str(error)
        reader.failed_up_to = self.msg["message_ids"][-1].decode()
        pause = BACK_OFF[min(reader.failures, len(BACK_OFF) - 1)]
        reader.failures += 1
        log.warning(
            "follower_retries",
            stream=self.msg["channel"],
            error=type(error).__name__,
            reason=str(error),
            pause=pause,
        )
        await asyncio.sleep(pause)
        reader.rewind()

    async def _go_on(self) -> None:
        reader = self._reader
        reader.last_error = None
        reader.failures = 0
        reader.beats += 1
        if reader.only_notifies:
            reader.rewind()
        count = len(self.msg["data"])
        if reader.gather and count >= SEVERAL and count != reader.most:
            await asyncio.sleep(reader.gather)


async def _wrap_batch(raw: Any) -> RedisBatchStreamMessage:
    """Wrap a batch without reading it. A parser runs outside the middleware, so its error would lose the batch."""
    return RedisBatchStreamMessage(raw, b"", consumer=FAKE_CONSUMER, group=None)


def raw_entries(message: StreamMessage[Any]) -> list[RawEntry]:
    """Return the id and the fields of each entry of a batch."""
    batch = message.raw_message
    return [
        (stream_id.decode(), fields)
        for stream_id, fields in zip(batch["message_ids"], batch["data"], strict=True)
    ]


def traces_of(entries: list[RawEntry]) -> dict[str, str]:
    """Return the ``traceparent`` of each stream entry that has one, keyed by entry id."""
    return {name: _traceparent(fields) for name, fields in entries if TRACEPARENT in fields}


def _single_entry_traceparent(message: StreamMessage[Any]) -> str | None:
    """Return the ``traceparent`` of a single-entry batch, or ``None`` for a larger batch."""
    [fields, *others] = message.raw_message["data"]
    if others or TRACEPARENT not in fields:
        return None
    return _traceparent(fields)


def _traceparent(fields: dict[bytes, bytes]) -> str:
    return fields[TRACEPARENT].decode("ascii", "replace")
