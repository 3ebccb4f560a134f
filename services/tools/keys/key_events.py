"""Reading the registered keys, and publishing the events that replace one."""

import asyncio
from collections.abc import Iterable
from contextlib import closing
from typing import Any, Final

from services.backups.verified_log import LogToRestore
from services.tools.log_access import run_with_log
from services.tools.refusals import describe_refusal
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.client.receipts import DOOR
from thidua.clock import parse_instant
from thidua.deciding.log_index import service_source
from thidua.errors import RejectError
from thidua.language import both, concat
lazy from thidua.contracts import EventData
lazy from thidua.deciding.registry import Key
lazy from thidua_server.redis_log.redis_log import RedisLog

OWNER: Final = service_source(DOOR)
_PAGE: Final = 1000


class StepNotRecordedError(RejectError):
    """The log has not recorded an event of the replacement."""

    remedy = both(
        "Khắc phục rồi chạy lại đúng lệnh này.", "Fix that, then run the same command again."
    )

    def __init__(self, data: EventData, reply: Reply) -> None:
        super().__init__(concat(f"{data.TYPE}: ", describe_refusal(reply)))


def read_current_keys(log: LogToRestore, redis_url: str | None) -> dict[str, Key]:
    """Add to *log* the entries that follow it in Redis, and return every key that was ever registered."""

    async def catch_up(live: RedisLog) -> dict[str, Any]:
        while entries := await live.read(log.kept.position, _PAGE):
            for entry in entries:
                log.add(entry.raw)
        return log.registered_keys()

    return asyncio.run(run_with_log(redis_url, log.origin, catch_up))


def publish_in_order(events: Iterable[EventData], root: Publisher, url: str) -> None:
    """Publish *events* in the authority's registry; raise :class:`StepNotRecordedError` at the first that is not recorded."""
    with closing(DoorClient(url)) as door:
        door.sign_in(root)
        root.heads["units"] = door.head(root.kid, "units")
        status = door.status()
        now = parse_instant(status["clock"]) if status.get("sandbox") else None
        for data in events:
            authority = root.source.rpartition("/")[2]
            jws = root.sign(data.TYPE, authority, data.model_dump(mode="json"), time=now)
            reply = door.send(jws)
            if reply.outcome != "recorded":
                raise StepNotRecordedError(data, reply)
            root.entered(data.TYPE, jws)
