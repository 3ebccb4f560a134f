"""A subscriber's reading of its Redis stream, which pauses while Redis is away, silent, full or a replica."""

import asyncio
import logging
from collections.abc import Awaitable, Iterator
from typing import Any, Final

from faststream.redis import RedisBroker, StreamSub
from pydantic import ValidationError
from redis import exceptions

from thidua.cancellation import cancel_until_done
from thidua.client.feed import FeedEvent
from thidua.client.publisher_client import pauses
from thidua.log import Names

_CONSUMER: Final = "main"
_MOST_PENDING: Final = 1000
_READ_SECONDS: Final = 1.0
_ANSWER_SECONDS: Final = 5.0
"""The limit for each call. The broker is the application's, and before redis-py 8 it has no timeout by default."""
_IDLE_READS: Final = 60
"""The number of empty reads after which the feed is asked, because the newest event can be missing from the stream."""
_LONGEST_PAUSE: Final = 4.0
"""The feed is asked after each pause, so an event waits for at most this and one unanswered call."""
_TEMPORARY_REPLIES: Final = ("BUSY ", "MISCONF ", "NOREPLICAS ")
"""The replies of a server that runs a long script, cannot write to its disk or lacks replicas. They have no class."""
_log: Final = logging.getLogger("thidua.subscriber")


class EventStream:
    """
    A reader of a stream that leaves each message pending until it is handled, so that the operator sees a stuck handler.

    It asks FastStream for each message, because FastStream's own loop repeats a refused read without a pause.
    """

    def __init__(self, broker: RedisBroker, name: str, group_lost: Exception) -> None:
        self._broker = broker
        self._group = name
        self._key = Names().events(name)
        stream = StreamSub(self._key, group=name, consumer=_CONSUMER)
        self._subscriber = broker.subscriber(stream=stream, persistent=False)
        self._group_lost = group_lost
        self._has_group = False
        self._back_off: Iterator[float] | None = None

    async def start(self) -> None:
        """Create the consumer group if Redis takes writes. A refusal, such as of a wrong name or password, is raised."""
        try:
            await self._join_group()
        except exceptions.RedisError as error:
            if not _is_temporary(error):
                raise
            _log.info("Starting without the stream: %s", error)

    async def next_event(self) -> FeedEvent[Any] | None:
        """
        Acknowledge the earlier events as handled. Return the next one, or ``None`` if the feed should be asked.

        Raise *group_lost* if Redis no longer has the consumer group.
        """
        try:
            return await self._read()
        except (exceptions.RedisError, OSError) as error:
            if "NOGROUP" in str(error):
                raise self._group_lost from None
            if self._back_off is None:
                _log.warning("Reading the feed until the stream is readable again: %s", error)
                self._back_off = pauses(lambda: 0.0, _LONGEST_PAUSE)
            await asyncio.sleep(next(self._back_off))
            return None

    async def _join_group(self) -> None:
        await _bounded(self._subscriber.start())
        self._has_group = True

    async def _read(self) -> FeedEvent[Any] | None:
        if not self._has_group:
            await self._join_group()
            return None
        await _bounded(self._acknowledge())
        for _ in range(_IDLE_READS):
            message = await _bounded(self._subscriber.get_one(timeout=_READ_SECONDS))
            self._back_off = None
            if message is not None:
                try:
                    return FeedEvent.model_validate_json(message.body)
                except ValidationError:
                    return None
        return None

    async def _acknowledge(self) -> None:
        """Acknowledge every pending message, including any that a killed process has left."""
        client: Any = await self._broker.connect()
        pending = await client.xpending_range(
            self._key, self._group, "-", "+", _MOST_PENDING, _CONSUMER
        )
        if pending:
            await client.xack(self._key, self._group, *(one["message_id"] for one in pending))


async def _bounded[ResultT](call: Awaitable[ResultT]) -> ResultT:
    """Return the result of a call to Redis, or raise the client's ``TimeoutError``."""
    # asyncio.timeout cancels only once, and the Redis client can lose a cancellation.
    task = asyncio.ensure_future(call)
    try:
        await asyncio.wait([task], timeout=_ANSWER_SECONDS)
        if task.done():
            return task.result()
    finally:
        await cancel_until_done([task])
    message = f"Redis has not answered for {_ANSWER_SECONDS:g} seconds"
    raise exceptions.TimeoutError(message)


def _is_temporary(error: exceptions.RedisError) -> bool:
    """Return whether *error* comes from the state of Redis, and not from the subscriber's settings."""
    if isinstance(error, exceptions.AuthenticationError):
        return False
    states = (
        exceptions.ConnectionError,
        exceptions.OutOfMemoryError,
        exceptions.ReadOnlyError,
        exceptions.TimeoutError,
    )
    return isinstance(error, states) or str(error).startswith(_TEMPORARY_REPLIES)
