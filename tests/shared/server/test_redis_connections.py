"""Callers wait for Redis after a connection error, so a lost socket must not raise any other error."""

import socket

import pytest
import uvloop
from redis.asyncio import Redis
from redis.exceptions import ConnectionError as RedisConnectionError

from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.stream_reader import new_client


async def ping_a_dying_server(listener):
    async def reset_before_the_handshake(connection):
        # Closing a listener resets the connections that it has not accepted, as killing its process does.
        listener.close()
        with pytest.raises(ConnectionResetError):
            await connection._writer.wait_closed()
        await connection.on_connect()

    async with new_client(f"redis://{LOOPBACK}:{listener.getsockname()[1]}") as client:
        client.connection_pool.connection_kwargs["redis_connect_func"] = reset_before_the_handshake
        await client.ping()


def test_a_server_that_dies_before_the_first_write_causes_a_connection_error():
    with socket.create_server((LOOPBACK, 0)) as listener, pytest.raises(RedisConnectionError):
        uvloop.run(ping_a_dying_server(listener))


@pytest.mark.parametrize("url", ["redis://redis.test", "rediss://redis.test", "unix:///redis.sock"])
def test_a_client_keeps_the_transport_that_its_url_names(url):
    expected = Redis.from_url(url).connection_pool.connection_class
    assert isinstance(new_client(url).connection_pool.make_connection(), expected)
