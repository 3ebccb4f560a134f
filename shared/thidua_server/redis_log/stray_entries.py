"""
Stray entries of an inbox: those that no admission wrote, such as the result of a mistaken ``XADD``.

Admissions, wake-ups, restores and renumberings all write the same fields, under an ID ``N-0`` whose number the
inbox's counter has reached. Any other entry is stray.
"""

from collections.abc import Mapping, Sequence
from typing import Final

from redis.exceptions import ResponseError

from thidua.errors import StopError
from thidua.language import both
from thidua.log.names import parse_stream_id
lazy from thidua_server.redis_log.redis_log import RedisLog

STRAY_ENTRY: Final = "stray inbox entry"
"""The words before the entry's ID in a service's readiness, by which the status report knows the fault."""
_KINDS: Final = frozenset({b"jws", b"dry", b"wake"})


class StrayEntryError(StopError):
    """An inbox has a stray entry. Judging it could record what the door has never checked."""

    remedy = both(
        "Chạy lệnh vận hành log remove-strays --yes, rồi khởi động lại dịch vụ này; xem docs/vi/van-hanh/su-co.md.",
        "Run the operator command log remove-strays --yes, then restart this service; see docs/operate/faults.md.",
    )

    def __init__(self, stream_id: str) -> None:
        super().__init__(f"{STRAY_ENTRY} {stream_id}")


def has_admission_form(fields: Mapping[bytes, bytes]) -> bool:
    """Return whether an entry has the fields that admit.lua writes."""
    return (
        fields.get(b"rx", b"").removeprefix(b"-").isdigit()
        and len(_KINDS & fields.keys()) == 1
        and fields.get(b"wake", b"").isascii()
    )


def is_issued(stream_id: str, counter: int) -> bool:
    """Return whether an inbox's *counter* has issued an ID."""
    number, sequence = parse_stream_id(stream_id)
    return sequence == 0 and number <= counter


def is_stray(stream_id: str, fields: Mapping[bytes, bytes], counter: int) -> bool:
    return not (is_issued(stream_id, counter) and has_admission_form(fields))


async def read_counter(event_log: RedisLog, service: str) -> int:
    """Return the number of the last ID that was issued for a service's inbox."""
    return int(await event_log.client.hget(event_log.names.offsets, f"last:{service}") or 0)


async def require_issued(event_log: RedisLog, service: str, stream_ids: Sequence[str]) -> None:
    """Raise :class:`StrayEntryError` if the inbox holds one of these IDs, although it was never issued."""
    counter = await read_counter(event_log, service)
    inbox = event_log.names.inbox(service)
    for stream_id in stream_ids:
        if is_issued(stream_id, counter):
            continue
        # After a failover, the ID may be one that the former primary issued, and that this one has issued since or lacks.
        is_held = await event_log.client.xrange(inbox, stream_id, stream_id)
        counter = await read_counter(event_log, service)
        if is_held and not is_issued(stream_id, counter):
            raise StrayEntryError(stream_id)


async def blocking_id(event_log: RedisLog, service: str) -> str | None:
    """Return the inbox's highest ID if it is beyond the counter. Redis then refuses every admission, even if that entry is gone."""
    try:
        info = await event_log.client.xinfo_stream(event_log.names.inbox(service))
    except (
        ResponseError
    ):  # The inbox does not exist yet, or a custom access list forbids the command.
        return None
    highest: str = info["last-generated-id"].decode()
    number, _ = parse_stream_id(highest)
    if number > await read_counter(event_log, service):
        return highest
    return None
