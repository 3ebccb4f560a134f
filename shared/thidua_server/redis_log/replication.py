"""Writes that count as done only when a replica has received them."""

from typing import Any, Final

from redis.asyncio import Redis
from redis.exceptions import ConnectionError as RedisConnectionError

REPLICA_WAIT_MS: Final = 1000


class NotReplicatedError(RedisConnectionError):
    """No replica confirmed a write in time. As after a lost reply, the write may or may not last."""


class ReplicatedRedis(Redis):
    """A client of a primary that one of its replicas may replace at any time."""

    @property
    def primary(self) -> object:
        """A value that changes when another server becomes the primary."""
        return getattr(self.connection_pool, "master_address", None)

    async def require_writable(self) -> None:
        """Raise a connection error if the server refuses writes because of its role or for lack of replicas."""
        state = await self.info("replication")
        # Redis reports the number of good replicas only if min-replicas-to-write is set.
        if state["role"] != "master" or state.get("min_slaves_good_slaves") == 0:
            raise RedisConnectionError("Redis has no primary with a connected replica")

    async def execute_replicated(self, *command: Any) -> Any:
        """Run *command* and return its reply once a replica has the write; otherwise raise :class:`NotReplicatedError`."""
        # WAIT covers only the writes of its own connection, and a pipeline uses one connection.
        async with self.pipeline(transaction=False) as pipe:
            pipe.execute_command(*command)
            pipe.execute_command("WAIT", 1, REPLICA_WAIT_MS)
            reply, replicas = await pipe.execute(raise_on_error=False)
        for result in (reply, replicas):
            # The pipeline's own exception would quote the command's arguments, which hold users' text.
            if isinstance(result, Exception):
                raise result
        if not replicas:
            raise NotReplicatedError("no Redis replica confirmed the write")
        return reply
