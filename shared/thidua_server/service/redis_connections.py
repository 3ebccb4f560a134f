"""
Redis connections that report a write to a closed socket as a connection error, which callers retry.

uvloop raises ``RuntimeError`` for such a write, and redis-py translates only ``OSError``.
"""

from typing import Any, Final

from redis.asyncio.connection import (
    AbstractConnection,
    Connection,
    SSLConnection,
    UnixDomainSocketConnection,
)
from redis.exceptions import ConnectionError as RedisConnectionError
lazy from redis.asyncio import Redis


class ClosedSocketMixin(AbstractConnection):
    """Translates uvloop's error for any kind of connection."""

    async def send_packed_command(self, *args: Any, **kwargs: Any) -> None:
        """Send a command to the server."""
        try:
            await super().send_packed_command(*args, **kwargs)
        except RuntimeError as error:
            raise RedisConnectionError("the connection to Redis was closed") from error


class _TcpConnection(ClosedSocketMixin, Connection):
    """A connection for ``redis://``."""


class _TlsConnection(ClosedSocketMixin, SSLConnection):
    """A connection for ``rediss://``."""


class _UnixConnection(ClosedSocketMixin, UnixDomainSocketConnection):
    """A connection for ``unix://``."""


_REPLACEMENTS: Final[dict[type[AbstractConnection], type[AbstractConnection]]] = {
    Connection: _TcpConnection,
    SSLConnection: _TlsConnection,
    UnixDomainSocketConnection: _UnixConnection,
}


def translate_closed_sockets(client: Redis) -> None:
    """Make a new *client* use these connections. As an option, the class would lose to the URL's scheme."""
    pool = client.connection_pool
    pool.connection_class = _REPLACEMENTS[pool.connection_class]
