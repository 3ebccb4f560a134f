"""
FastStream decoders for the inboxes and the log.

FastStream calls a decoder just before the handler, inside ``InOrderMiddleware``. An entry that cannot be
decoded therefore halts its subscriber, and is not skipped. They are coroutines because FastStream would run a
plain function on another thread.
"""

from dataclasses import dataclass
from typing import Any, Self

lazy from faststream import StreamMessage

from thidua.deciding.batch import InboxItem
from thidua.log.names import parse_stream_id
from thidua_server.redis_log.stray_entries import StrayEntryError, has_admission_form
from thidua_server.service.in_order import RawEntry, raw_entries, traces_of
from thidua_server.service.loop import inbox_item


@dataclass(frozen=True, slots=True)
class InboxBatch:
    """Consecutive entries of a service's inbox: signed events, dry runs, and wake-ups at deadlines."""

    items: list[InboxItem]
    traces: dict[str, str]
    """The ``traceparent`` of each item that has one, by the item's id."""

    @classmethod
    def of(cls, entries: list[RawEntry]) -> Self:
        for stream_id, fields in entries:
            if not has_admission_form(fields):
                raise StrayEntryError(stream_id)
        items = [inbox_item(stream_id, fields) for stream_id, fields in entries]
        return cls(items, traces_of(entries))


def last_position(entries: list[RawEntry]) -> int:
    """Return the position of the last of the log's *entries*."""
    stream_id, _ = entries[-1]
    return _position(stream_id)


def _position(stream_id: str) -> int:
    return parse_stream_id(stream_id)[0]


async def decode_inbox(message: StreamMessage[Any]) -> InboxBatch:
    return InboxBatch.of(raw_entries(message))


async def decode_last_position(message: StreamMessage[Any]) -> int:
    """Return how far the log has grown, without reading the entries' fields."""
    return last_position(raw_entries(message))


async def decode_log_entries(message: StreamMessage[Any]) -> list[tuple[int, bytes]]:
    """Return each entry's position and its bytes, exactly as they were appended."""
    return [(_position(stream_id), fields[b"e"]) for stream_id, fields in raw_entries(message)]
