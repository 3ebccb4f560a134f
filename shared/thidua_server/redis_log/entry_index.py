"""
A Redis index of log positions by subject and by signing key, so that one cycle can be read without the whole log.

Every append indexes its own entries. A log created by an earlier release is indexed by the first service that
starts on it.
"""

import struct
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, NamedTuple

from redis.exceptions import NoPermissionError, ResponseError
lazy from redis.asyncio import Redis

from thidua.clock import format_ms, parse_ms
from thidua_server.redis_log.redis_log import Script
lazy from thidua.log.names import Names

_INDEX_SCRIPT: Final = Script("index.lua")
_POSITION_BYTES: Final = 4


class Indexed(NamedTuple):
    """The last indexed log position, and the latest arrival time in milliseconds up to that position."""

    position: int
    clock_ms: int


class Place(NamedTuple):
    """The index keys of one log entry: its sender (``<service>/<key id>``) and the subjects that it affects."""

    chain: str
    subjects: Sequence[str]


class EntryIndex:
    """A Redis index that finds a log's entries by event subject, or by signing key and receiving service."""

    def __init__(self, client: Redis, names: Names) -> None:
        self._client: Any = client
        self._names = names

    async def indexed(self) -> Indexed:
        """Return the last indexed position and the latest arrival time up to it."""
        position, clock = await self._client.hmget(self._names.indexed, "position", "clock")
        return Indexed(int(position or 0), parse_ms(clock.decode()) if clock else 0)

    async def note(self, after: int, clock_ms: int, places: Iterable[Place]) -> int | None:
        """
        Add the log entries that follow position *after* to the index, and return the last indexed position.

        *clock_ms* is the latest arrival time among the entries. If another process indexed them first, the
        result may differ from the position of the last entry given. Return ``None`` if this Redis user may
        not write the index, as with the ACL of an earlier release.
        """
        lines = "".join([f"{' '.join((place.chain, *place.subjects))}\n" for place in places])
        arguments = (self._names.prefix, after, format_ms(clock_ms), lines)
        try:
            reply: Any = await _INDEX_SCRIPT(self._client, [self._names.indexed], arguments)
        except NoPermissionError:
            return None
        except ResponseError as error:
            if "permission" in str(error).lower():
                return None
            raise
        return int(reply)

    async def under(self, subject: str) -> list[int]:
        """Return the positions of a subject's recorded entries, in order."""
        packed = await self._client.get(self._names.under(subject)) or b""
        return list(struct.unpack(f">{len(packed) // _POSITION_BYTES}I", packed))

    async def link(self, chain: str, seq: int) -> int:
        """
        Return the log position of an event, or 0 if the event is not in the index.

        The argument *chain* names the receiving service and the signing key, and *seq* is the event's
        sequence number.
        """
        end = seq * _POSITION_BYTES
        packed = await self._client.getrange(
            self._names.links(chain), end - _POSITION_BYTES, end - 1
        )
        return int.from_bytes(packed, "big")

    async def closed(self, judge: str) -> dict[str, int]:
        """
        Return the cycles (cluster years) that a service has marked as finished.

        Each cycle maps to the position that its last log entry had when the cycle was marked.
        """
        stored = await self._client.hgetall(self._names.closed(judge))
        return {subject.decode(): int(head) for subject, head in stored.items()}

    async def close(self, judge: str, heads: Mapping[str, int]) -> None:
        """
        Mark cycles (cluster years) as finished.

        The argument *judge* names the service and the version of its decision rules for which the mark is
        valid. The argument *heads* gives the position of each cycle's last log entry. A later entry for the
        cycle invalidates the mark.
        """
        await self._client.hset(self._names.closed(judge), mapping=dict(heads))
