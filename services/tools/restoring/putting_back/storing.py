"""Reading the end of a restored log from its stores, and writing the entries that end the recovery."""

import asyncio
from collections.abc import Awaitable, Callable

from services.backups.redis_state import take_snapshot
from services.backups.verified_log import NotRestoredError
from services.tools.log_access import run_with_log
from services.tools.restoring.steps.committed_log import (
    commit_entries,
    configured_commit_point,
    fill_redis,
)
from services.tools.restoring.steps.redis_snapshot import restore_pending_events
from services.tools.restoring.steps.restore_log import RedisContents, restore, running_services
from services.tools.restoring.steps.service_logs import only_warnings
from thidua.contracts import SERVICES
lazy from services.backups.redis_state import RedisSnapshot
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.putting_back.ending import Ending
lazy from thidua_server.redis_log.redis_log import RedisLog


def read_unarchived(log: LogToRestore, redis_url: str) -> RedisSnapshot:
    """Add to the verified archive *log* the entries that only Redis has, and return what else Redis holds."""

    async def read(redis: RedisLog) -> RedisSnapshot:
        if names := await running_services(redis):
            raise NotRestoredError(
                f"hãy dừng các tiến trình: {names}", f"stop these first: {names}"
            )
        with configured_commit_point(log.origin) as commit_point:
            if commit_point is not None:
                # An interrupted run may have committed its entries.
                await fill_redis(redis, commit_point)
        return await take_snapshot(redis, log.archived_entry_count)

    snapshot = _run(log, redis_url, read)
    for raw in snapshot.entries:
        log.add(raw)
    return snapshot


def write_ending(ending: Ending, snapshot: RedisSnapshot, redis_url: str, now_ms: int) -> None:
    """Write the new entries, all or none, and leave in the inboxes only the events that are still pending."""
    log = ending.log
    kept = ending.result.kept

    async def write(redis: RedisLog) -> None:
        with configured_commit_point(log.origin) as commit_point:
            if commit_point is None:
                await restore(redis, log, RedisContents(1, kept), now_ms)
            else:
                commit_entries(commit_point, log, kept)
                await _empty_inboxes(redis)
                await fill_redis(redis, commit_point, log.kept.position)
        await restore_pending_events(redis, snapshot.model_copy(update={"waiting": ending.pending}))

    _run(log, redis_url, write)


async def _empty_inboxes(redis: RedisLog) -> None:
    names = redis.names
    offsets = await redis.client.hgetall(names.offsets)
    async with redis.client.pipeline(transaction=True) as pipe:
        for service in SERVICES:
            last = int(offsets.get(f"last:{service}".encode(), 0))
            pipe.hset(names.offsets, f"inbox:{service}", f"{last}-0")
            pipe.delete(names.inbox(service))
        await pipe.execute()


def _run[T](log: LogToRestore, redis_url: str, work: Callable[[RedisLog], Awaitable[T]]) -> T:
    with only_warnings():
        return asyncio.run(run_with_log(redis_url, log.origin, work))
