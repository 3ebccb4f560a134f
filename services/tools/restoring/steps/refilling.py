"""Filling an empty Redis from the archive or the commit point."""

import asyncio
from collections import deque
from collections.abc import Callable
from pathlib import Path
from typing import Any

from services.backups.verified_log import LogToRestore
from services.tools.log_access import run_with_log
from services.tools.restoring.steps.committed_log import (
    configured_commit_point,
    fill_redis,
    read_committed_entries,
)
from services.tools.restoring.steps.restore_log import inspect_redis, restore
from services.tools.restoring.steps.service_logs import only_warnings
from thidua.clock import WallClock
from thidua.signing import SigningKey
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import CommitPoint


def refill_redis(
    restoration: LogToRestore,
    archive: Path,
    reason: str,
    root_key: SigningKey | None,
    home: Path,
    redis_url: str | None,
    give_up_after: Callable[[int], None],
) -> tuple[dict[str, Any], bool]:
    """
    Write the entries that Redis lacks. Return the result, and whether the log's commit point supplied its end.

    If entries may be lost, *give_up_after* gets the last position that is kept, to delete what was derived from later ones.
    """
    result: dict[str, Any] = {
        "origin": restoration.origin,
        "sealed": restoration.archived_entry_count,
    }
    with configured_commit_point(restoration.origin) as commit_point:
        if commit_point is None:
            result |= _restore_from_archive(
                restoration, reason, root_key, home, redis_url, give_up_after
            )
        else:
            result |= _restore_from_commit_point(restoration, commit_point, archive, redis_url)
    return result, commit_point is not None


def _restore_from_archive(
    restoration: LogToRestore,
    reason: str,
    key: SigningKey | None,
    home: Path,
    redis_url: str | None,
    give_up_after: Callable[[int], None],
) -> dict[str, Any]:
    restoration.add_missing_derived_events(home / "keys")
    now_ms = WallClock().now_ms()
    restoration.add_restore_event(reason, key, now_ms)

    async def restore_and_report(log: RedisLog) -> dict[str, Any]:
        found = await inspect_redis(log, restoration)
        written = 0
        if found.ends < restoration.archived_entry_count:
            # First, because other entries then fill the lost positions.
            give_up_after(restoration.archived_entry_count)
            written = await restore(log, restoration, found, now_ms)
        return {
            "found": found.ends,
            "written": written,
            "position": max(found.ends, restoration.kept.position) if written else found.ends,
            "announced": key is not None and written > 0,
            "unjudged": found.unjudged,
        }

    return asyncio.run(run_with_log(redis_url, restoration.origin, restore_and_report))


def _restore_from_commit_point(
    restoration: LogToRestore, commit_point: CommitPoint, archive: Path, redis_url: str | None
) -> dict[str, Any]:
    deque(read_committed_entries(commit_point, restoration, restoration.entries(0)), maxlen=0)

    async def restore_and_report(log: RedisLog) -> dict[str, Any]:
        found = await log.tail()
        position = await fill_redis(log, commit_point, restoration.kept.position, archive)
        # The inboxes are kept, so no event is left unjudged.
        return {
            "found": found,
            "written": position - found,
            "position": position,
            "announced": False,
            "unjudged": 0,
        }

    with only_warnings():
        return asyncio.run(run_with_log(redis_url, restoration.origin, restore_and_report))
