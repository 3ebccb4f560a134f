"""The proxy's connections to a service."""

import asyncio
from contextlib import asynccontextmanager

import httpx

from services.tools.installation.runtime import connection_pool
from services.tools.installation.runtime.connection_pool import ConnectionStack
from tests.support.waiting import until
from thidua_server.service.embedded_redis import LOOPBACK


@asynccontextmanager
async def client_of_service():
    """Yield a client, and the service's end of each connection. A response's body is its connection's number."""
    connections = []

    async def answer(reader, writer):
        number = len(connections)
        connections.append(writer)
        while await reader.read(4096):
            writer.write(b"HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n%d" % number)
        writer.close()

    async with await asyncio.start_server(answer, LOOPBACK, 0) as server:
        url = f"http://{LOOPBACK}:{server.sockets[0].getsockname()[1]}"
        async with httpx.AsyncClient(transport=ConnectionStack(), base_url=url) as client:
            yield client, connections
        await until(
            lambda: all(one.is_closing() for one in connections), "all connections are closed"
        )


async def test_a_connection_is_used_again_but_never_by_two_requests():
    async with client_of_service() as (client, _):
        async with client.stream("GET", "/") as first:
            assert (await client.get("/")).text == "1"
            assert (await client.get("/")).text == "1"
            assert await first.aread() == b"0"
        assert (await client.get("/")).text == "0"


async def test_the_connection_of_an_abandoned_response_is_not_used_again():
    async with client_of_service() as (client, _):
        async with client.stream("GET", "/"):
            pass
        assert (await client.get("/")).text == "1"


async def test_idle_connections_beyond_the_limit_are_closed(monkeypatch):
    monkeypatch.setattr(connection_pool, "MAX_IDLE", 1)
    async with client_of_service() as (client, connections):
        await asyncio.gather(*(client.get("/") for _ in range(3)))
        await until(lambda: sum(one.is_closing() for one in connections) == 2, "two are closed")
