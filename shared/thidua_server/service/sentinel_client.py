"""
Redis clients and brokers that follow the primary named by Redis Sentinel.

redis-py asks the Sentinels only when it opens a connection, one after the other, and believes the first answer.
Open connections would then wait on a frozen primary until each of them timed out, and would keep writing to a
replaced primary that is still running. The pool here polls every Sentinel instead, and closes all of its
connections when they name another primary.
"""

import asyncio
import re
from collections.abc import Iterable
from functools import partial
from typing import Any, Final, NamedTuple

import structlog
from faststream.redis import RedisSentinelBroker
from faststream.redis.configs.state import RedisConnectionState
from redis.asyncio import Redis
from redis.asyncio.connection import SSLConnection
from redis.asyncio.retry import Retry
from redis.asyncio.sentinel import (
    MasterNotFoundError,
    Sentinel,
    SentinelConnectionPool,
    SentinelManagedConnection,
)
from redis.backoff import ConstantBackoff, NoBackoff
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import MasterDownError, RedisError, ResponseError
from redis.exceptions import TimeoutError as RedisTimeoutError

from thidua_server.redis_log.replication import ReplicatedRedis
from thidua_server.service.background import BackgroundTask
from thidua_server.service.redis_connections import ClosedSocketMixin, translate_closed_sockets
from thidua_server.service.tasks import ended
lazy from thidua_server.service.sentinel import Address, SentinelUrl

log = structlog.get_logger(__name__)

POLL_SECONDS: Final = 0.5
CONNECT_SECONDS: Final = 2.0
"""Shorter than for a single server, because an attempt to reach a lost primary delays the move to the next one."""
READ_RETRY_SECONDS: Final = 0.25
READ_RETRIES: Final = 120
_SHORT_TIMEOUTS: Final[dict[str, Any]] = {
    "retry": Retry(NoBackoff(), 0),
    "socket_timeout": 2.0,
    "socket_connect_timeout": CONNECT_SECONDS,
}
_TEMPORARY_ERROR: Final = re.compile(r"\b(READONLY|NOREPLICAS|MASTERDOWN|UNBLOCKED)\b")


class PrimaryReport(NamedTuple):
    """The primary that one Sentinel names, and the configuration epoch, which every failover raises."""

    epoch: int
    address: Address


def newest_primary(reports: Iterable[PrimaryReport], current: Address | None) -> Address | None:
    """Return the primary of the newest configuration. Keep *current* in a tie, or if no Sentinel answers."""
    newest = max(
        reports, key=lambda report: (report.epoch, report.address == current), default=None
    )
    return current if newest is None else newest.address


class _PrimaryConnection(ClosedSocketMixin, SentinelManagedConnection):
    """A connection that reports every symptom of a failover as a connection error, which callers retry."""

    async def connect(self) -> None:
        """Connect to the current primary, unless this connection is already open to it."""
        if self._is_stale():
            await self.disconnect(nowait=True)
        await super().connect()  # type: ignore[no-untyped-call]  # redis-py has no annotations here

    async def _connect(self) -> None:
        # redis-py reopens the connection of a repeated command without asking for the primary's address.
        self.host, self.port = await self.connection_pool.get_master_address()
        await super()._connect()  # type: ignore[no-untyped-call]  # as above
        if self._is_stale():
            self.abort()

    async def read_response(self, *args: Any, **kwargs: Any) -> Any:
        """Return the server's next reply."""
        try:
            return await super().read_response(*args, **kwargs)
        except RedisTimeoutError:
            self.connection_pool.abort_connections()
            raise
        except ResponseError as error:
            # FastStream ends its read loop at a ResponseError.
            if isinstance(error, MasterDownError) or _TEMPORARY_ERROR.search(str(error)):
                await self.disconnect(nowait=True)
                raise RedisConnectionError(str(error)) from error
            raise

    def abort(self) -> None:
        """Close the socket at once. A task that is waiting for a reply gets a connection error."""
        if self._writer is not None:
            self._writer.transport.abort()

    def _is_stale(self) -> bool:
        if self._reader is None or self._writer is None:
            return False
        is_closed = self._writer.is_closing() or self._reader.at_eof()
        return is_closed or (self.host, self.port) != self.connection_pool.master_address


class _PrimaryTlsConnection(_PrimaryConnection, SSLConnection):
    """A connection to the primary over TLS."""


class PrimaryPool(SentinelConnectionPool):
    """A pool of connections to the current primary. It polls the Sentinels from its first use until it is closed."""

    def __init__(self, url: SentinelUrl, **options: Any) -> None:
        sentinel_options = url.sentinel_options | {
            "ssl": url.uses_tls,
            "protocol": 2,
            "decode_responses": True,
            **_SHORT_TIMEOUTS,
        }
        super().__init__(  # type: ignore[no-untyped-call]  # redis-py has no annotations here
            url.master_name,
            Sentinel(url.sentinels, sentinel_kwargs=sentinel_options),
            connection_class=_PrimaryTlsConnection if url.uses_tls else _PrimaryConnection,
            **options | {"socket_connect_timeout": CONNECT_SECONDS} | url.primary_options,
        )
        for sentinel in self.sentinel_manager.sentinels:
            translate_closed_sockets(sentinel)
        self.url = url
        self._pollers: list[asyncio.Task[None]] = []
        self._reports: dict[Address, PrimaryReport] = {}
        self._errors: dict[Address, Exception] = {}
        self._first_round = asyncio.Event()

    async def get_master_address(self) -> Address:
        """Return the primary's address; raise ``MasterNotFoundError`` if no Sentinel has named one yet."""
        if not self._pollers:
            sentinels = zip(self.url.sentinels, self.sentinel_manager.sentinels, strict=True)
            polls = (partial(self._poll, *sentinel) for sentinel in sentinels)
            self._pollers = [
                asyncio.create_task(BackgroundTask("sentinel", poll, POLL_SECONDS).repeat())
                for poll in polls
            ]
        await self._first_round.wait()
        address: Address | None = self.master_address
        if address is None:
            errors = "; ".join(
                f"{host}:{port}: {error}" for (host, port), error in self._errors.items()
            )
            raise MasterNotFoundError(
                f"no Sentinel names the primary {self.service_name}: {errors}"
            )
        return address

    async def replica_addresses(self) -> list[Address]:
        """Return every server other than the primary that the answering Sentinels know, including those that are down."""
        primary = await self.get_master_address()
        addresses: set[Address] = set()
        for address, sentinel in zip(
            self.url.sentinels, self.sentinel_manager.sentinels, strict=True
        ):
            if address in self._reports:
                replicas = await sentinel.execute_command("SENTINEL", "REPLICAS", self.service_name)
                addresses.update(
                    (state["ip"], int(state["port"])) for state in map(_as_dict, replicas)
                )
        if not addresses and not self._reports:
            raise RedisConnectionError("no Sentinel answers")
        return sorted(addresses - {primary})

    def replica_client(self, address: Address) -> Redis:
        """Create a client of one replica, with the primary's credentials."""
        client = Redis(
            host=address[0],
            port=address[1],
            ssl=self.url.uses_tls,
            **_SHORT_TIMEOUTS | self.url.primary_options,
        )
        translate_closed_sockets(client)
        return client

    def abort_connections(self) -> None:
        """Close every connection at once, including those that are in use."""
        for connection in (*self._available_connections, *self._in_use_connections):
            if isinstance(connection, _PrimaryConnection):
                connection.abort()

    async def disconnect(self, inuse_connections: bool = True) -> None:
        """Close the connections and, if that includes those in use, stop polling the Sentinels."""
        if inuse_connections:
            pollers, self._pollers = self._pollers, []
            await ended(*pollers)
            for sentinel in self.sentinel_manager.sentinels:
                await sentinel.aclose()
        await super().disconnect(inuse_connections)

    async def _poll(self, address: Address, sentinel: Redis) -> None:
        try:
            self._reports[address] = await _ask_sentinel(sentinel, self.service_name)
            self._errors.pop(address, None)
        except (RedisError, OSError) as error:
            self._reports.pop(address, None)
            self._errors[address] = error
        self._follow_newest_primary()

    def _follow_newest_primary(self) -> None:
        # The first answer alone may come from a Sentinel that has missed a failover.
        count = len(self.url.sentinels)
        if len(self._reports) > count // 2 or len(self._reports) + len(self._errors) == count:
            self._first_round.set()
        previous = self.master_address
        self.master_address = newest_primary(self._reports.values(), previous)
        if previous is not None and self.master_address != previous:
            log.warning("redis_primary_changed", previous=previous, primary=self.master_address)
            self.abort_connections()


async def _ask_sentinel(sentinel: Redis, master_name: str) -> PrimaryReport:
    # During a failover, SENTINEL MASTER gives the new epoch together with the old address.
    async with sentinel.pipeline(transaction=False) as pipe:
        pipe.execute_command("SENTINEL", "MASTER", master_name)
        pipe.execute_command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", master_name)
        fields, (host, port) = await pipe.execute()
    return PrimaryReport(int(_as_dict(fields)["config-epoch"]), (host, int(port)))


def _as_dict(fields: list[str]) -> dict[str, str]:
    return dict(zip(fields[::2], fields[1::2], strict=True))


def new_sentinel_client(url: SentinelUrl, **options: Any) -> Redis:
    """Create a client of the current primary with the given connection options."""
    return ReplicatedRedis.from_pool(PrimaryPool(url, **options))


class _PrimaryConnectionState(RedisConnectionState):
    """FastStream's holder of a broker's client, with a :class:`PrimaryPool`."""

    def __init__(self, url: SentinelUrl, options: dict[str, Any]) -> None:
        super().__init__(options)
        self._url = url

    async def connect(self) -> Any:
        """Create the client and wait for the primary, because FastStream gives a starting subscriber only three seconds."""
        client = new_sentinel_client(self._url, **self._options)
        try:
            await client.ping()
        except BaseException:
            await client.aclose()
            raise
        self._client, self._connected = client, True
        return client


class SentinelBroker(RedisSentinelBroker):
    """
    A broker for stream readers that follows the primary.

    Its client repeats a failed command, because FastStream pauses for five seconds after any error. The broker
    only reads and acknowledges, which is safe to repeat.
    """

    def __init__(self, url: SentinelUrl, **options: Any) -> None:
        self._sentinel_url = url
        scheme = "rediss" if url.uses_tls else "redis"
        # This URL appears only in the AsyncAPI document, so it has no credentials.
        super().__init__(
            f"{scheme}://{url.master_name}",
            sentinels=list(url.sentinels),
            sentinel_master_name=url.master_name,
            **options,
        )

    def _make_connection_state(
        self,
        connection_options: dict[str, Any],
        kwargs: dict[str, Any],  # noqa: ARG002 - required by the base class
    ) -> _PrimaryConnectionState:
        options = {name: connection_options[name] for name in ("client_name", "socket_timeout")}
        retry = Retry(ConstantBackoff(READ_RETRY_SECONDS), READ_RETRIES)
        return _PrimaryConnectionState(self._sentinel_url, options | {"retry": retry})
