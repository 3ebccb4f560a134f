"""A subscriber's reading of its Redis stream, which pauses while Redis is away or is a replica."""

from __future__ import annotations

import asyncio
import logging
from typing import TYPE_CHECKING, Any, Final

from faststream.redis import RedisBroker, StreamSub
from pydantic import ValidationError
from redis.exceptions import ReadOnlyError, RedisError

from thidua.client.feed import FeedEvent
from thidua.client.publisher_client import pauses
from thidua.log import Names

if TYPE_CHECKING:
    from collections.abc import Callable

_READ_SECONDS: Final = 1.0
_LONGEST_PAUSE: Final = 4.0
"""The feed is asked after each pause, so this is also the longest delay of an event while the stream is unreadable."""
_log: Final = logging.getLogger("thidua.subscriber")


class EventStream:
    """
    A reader that passes each event of a stream to *receive*, and ``None`` whenever it may have missed some.

    It asks FastStream for each message, because FastStream's own loop repeats a refused read without a pause.
    """

    def __init__(
        self, broker: RedisBroker, name: str, receive: Callable[[FeedEvent[Any] | None], None]
    ) -> None:
        stream = StreamSub(Names().events(name), group=name, consumer="main")
        self._subscriber = broker.subscriber(stream=stream, persistent=False)
        self._receive = receive
        self._has_group = False

    async def start(self) -> None:
        """Create the consumer group if Redis takes writes. Any other refusal, such as a wrong name, is raised."""
        try:
            await self._join_group()
        except ReadOnlyError:
            _log.info("Redis is a replica")

    async def read_until_group_is_lost(self) -> None:
        """Read the stream, and return only if Redis no longer has the consumer group."""
        back_off = None
        while True:
            try:
                await self._read()
            except (RedisError, OSError) as error:
                if "NOGROUP" in str(error):
                    return
                if back_off is None:
                    _log.warning("Reading the feed until the stream is readable again: %s", error)
                    back_off = pauses(lambda: 0.0, _LONGEST_PAUSE)
                await asyncio.sleep(next(back_off))
                self._receive(None)
            else:
                back_off = None

    async def _join_group(self) -> None:
        await self._subscriber.start()
        self._has_group = True

    async def _read(self) -> None:
        if not self._has_group:
            await self._join_group()
            self._receive(None)
        message = await self._subscriber.get_one(timeout=_READ_SECONDS)
        if message is None:
            return
        try:
            self._receive(FeedEvent.model_validate_json(message.body))
        except ValidationError:
            self._receive(None)
        await message.ack()
