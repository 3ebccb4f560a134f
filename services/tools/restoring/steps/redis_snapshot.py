"""Writing a backup's snapshot of Redis into an empty Redis."""

from collections.abc import Iterable
from typing import Any

from services.backups.redis_state import RedisSnapshot, StreamEntry
from thidua.log.names import parse_stream_id
lazy from thidua_server.redis_log.redis_log import RedisLog


async def restore_snapshot(log: RedisLog, beyond: RedisSnapshot) -> None:
    """
    Restore the snapshot's Redis data other than log entries and pending events. Call this before writing the log.

    Each publisher's stream is recreated with only its unread entries and no offset, so no event is ingested
    twice.
    """
    names = log.names
    async with log.client.pipeline(transaction=True) as pipe:
        for publisher, lines in beyond.incoming.items():
            _append_entries(pipe, names.incoming(publisher), lines)
        for publisher, lines in beyond.receipts.items():
            _append_entries(pipe, names.receipts(publisher), lines)
        _append_entries(pipe, names.answers, beyond.answers)
        if beyond.said:
            pipe.hset(names.said, mapping={str(at): raw for at, raw in beyond.said.items()})
        if beyond.clock:
            pipe.hset(names.clock, mapping={name: str(at) for name, at in beyond.clock.items()})
        await pipe.execute()


async def restore_pending_events(log: RedisLog, beyond: RedisSnapshot) -> None:
    """Restore the pending events to the inboxes, keeping their order and arrival times."""
    names = log.names
    async with log.client.pipeline(transaction=True) as pipe:
        for service, waiting in beyond.waiting.items():
            done, _ = parse_stream_id(await log.offset(service))
            for number, event in enumerate(waiting, done + 1):
                fields: dict[Any, Any] = {"rx": str(event.rx_ms), "jws": event.jws}
                pipe.xadd(names.inbox(service), fields, id=f"{number}-0")
            pipe.hset(names.offsets, f"last:{service}", str(done + len(waiting)))
        await pipe.execute()


def _append_entries(pipe: Any, stream: str, lines: Iterable[StreamEntry]) -> None:
    for line in lines:
        pipe.xadd(stream, dict(line.fields), id=line.id)
