"""Restoring an archive into Redis, and reading what Redis then holds."""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

import redis

from services.backups.verified_log import verify_for_restore
from services.tools.restoring.steps.restore_log import inspect_redis, restore
from tests.audit.copies import Copy
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client

N = Names()
NOW = 1_767_574_800_000


def kept(url: str) -> dict[str, Any]:
    """What Redis holds of the log, but for what a restored log does not have again or has anew."""
    with redis.Redis.from_url(url) as client:
        hashes = [N.heads, N.chains, N.clock, N.meta, *map(bytes.decode, client.keys(N.ids("*")))]
        receipts = map(bytes.decode, client.keys(N.receipts("*")))
        return {
            "log": client.xrange(N.log),
            **{name: client.hgetall(name) for name in hashes},
            # Their ids are the server's moment; an answer without an entry is nowhere else.
            **{
                name: told
                for name in receipts
                if (told := [f for _, f in client.xrange(name) if b"position" in f])
            },
        }


def run(url: str, act: Callable[[RedisLog], Coroutine[Any, Any, Any]]) -> Any:
    async def acting() -> Any:
        client = new_client(url)
        try:
            return await act(RedisLog(client, N))
        finally:
            await client.aclose()

    return asyncio.run(acting())


def restored(copy: Copy, url: str) -> int:
    restoration = verify_for_restore(copy.folder, copy.policy)

    async def act(log: RedisLog) -> int:
        return await restore(log, restoration, await inspect_redis(log, restoration), NOW)

    written: int = run(url, act)
    return written
