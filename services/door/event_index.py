"""
An index of log positions by event hash and by publisher, kept in Redis so that door memory stays bounded.

The door replicas build it from the log; whichever reads an entry first indexes it. The index is not
authoritative: every result is checked against the log entry at that position.
"""

import re
from collections.abc import Iterable, Sequence
from typing import Any, Final, NamedTuple

lazy from redis.asyncio import Redis

from thidua_server.redis_log.redis_log import Script
lazy from thidua.log import Names

_INDEX_SCRIPT: Final = Script("event_index.lua", "services.door")
_HASH: Final = re.compile(r"[A-Za-z0-9_-]{43}")
_SHARD_LENGTH: Final = 2
_PREFIX_LENGTH: Final = 22
"""The number of hash characters that the index stores: 132 bits, too many for anyone to find a collision."""


class IndexedEvent(NamedTuple):
    """The hash and publisher of an event in the log. The publisher is empty for a service's event."""

    hash: str
    publisher: str


class EventIndex:
    """The index of event positions in one log, read and written by all door replicas."""

    def __init__(self, client: Redis, names: Names) -> None:
        self._client: Any = client
        self._names = names
        self._indexed_position = 0

    @property
    def last_known_position(self) -> int:
        """The last position that the index covered when Redis last answered."""
        return self._indexed_position

    async def add(self, after: int, events: Sequence[IndexedEvent]) -> int:
        """
        Add the log entries after position *after* to the index, and return the last indexed position.

        The result may differ from the position of the last entry given: another replica may be ahead, or
        Redis may have lost its latest writes.
        """
        if self._indexed_position < after + len(events):
            lines = "".join([f"{event.hash} {event.publisher or '-'}\n" for event in events])
            names = self._names
            reply: Any = await _INDEX_SCRIPT(
                self._client, [names.placed], [names.prefix, after, lines]
            )
            self._indexed_position = int(reply)
        return self._indexed_position

    async def stored_position(self) -> int:
        """Return the last position that the index in Redis covers, which a failover can move back."""
        self._indexed_position = int(await self._client.get(self._names.placed) or 0)
        return self._indexed_position

    async def find(self, hashes: Iterable[str]) -> dict[str, int]:
        """Return the log position of each indexed event, keyed by hash."""
        valid = [event_hash for event_hash in hashes if _HASH.fullmatch(event_hash)]
        if not valid:
            return {}
        async with self._client.pipeline(transaction=False) as pipe:
            for event_hash in valid:
                pipe.hget(
                    self._names.places(event_hash[:_SHARD_LENGTH]),
                    event_hash[_SHARD_LENGTH:_PREFIX_LENGTH],
                )
            positions = await pipe.execute()
        return {
            event_hash: int(position)
            for event_hash, position in zip(valid, positions, strict=True)
            if position is not None
        }

    async def positions_by_publisher(self, publisher: str, after: int, most: int) -> list[int]:
        """
        Return the log positions of a publisher's entries, in log order.

        The result starts after the position given by the argument *after*. The argument *most* limits its
        length.
        """
        stream = self._names.entries(publisher)
        page = await self._client.xrange(stream, min=f"{after + 1}-0", count=most)
        return [int(name.partition(b"-")[0]) for name, _ in page]
