"""Lookup of the external systems that have their own Redis event stream. They are listed only in the Redis access list."""

from typing import Any, Final

SUBSCRIBER: Final = "subscriber-"
"""The prefix of a subscriber's Redis user name."""
BUILT_IN_SUBSCRIBERS: Final = ("notifications",)


async def subscribers_with_redis_user(client: Any) -> list[str]:
    """Return the sorted names of the subscribers in the server's access list."""
    users = (name.decode() for name in await client.execute_command("ACL", "USERS"))
    return sorted(name.removeprefix(SUBSCRIBER) for name in users if name.startswith(SUBSCRIBER))
