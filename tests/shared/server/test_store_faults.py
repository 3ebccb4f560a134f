"""Who a store does not let in is told at once which of four things is wrong; a store that takes no change is not ready."""

import ssl
from collections.abc import Iterator

import psycopg
import pytest
import redis

from tests.support.servers import own_redis
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import LOOPBACK, free_port
from thidua_server.service.store_faults import StoreFault, StoreRefusedError, fault_of
from thidua_server.service.stream_reader import new_client, wait_for_redis


@pytest.fixture(scope="module")
def port() -> Iterator[int]:
    """A server with a user that may do nothing but enter."""
    with own_redis() as server:
        with redis.Redis.from_url(server.url) as admin:
            admin.execute_command("ACL", "SETUSER", "mute", "on", ">right", "-@all", "+hello")
        yield server.port


@pytest.mark.parametrize(
    ("user", "fault"),
    [("mute:wrong", StoreFault.PASSWORD), ("mute:right", StoreFault.LOGIN)],
)
async def test_whom_redis_does_not_let_in_waits_for_nothing(
    port: int, user: str, fault: StoreFault
) -> None:
    client = new_client(f"redis://{user}@{LOOPBACK}:{port}")
    with pytest.raises(StoreRefusedError) as refused:
        await wait_for_redis(client, seconds=600)
    await client.aclose()
    assert refused.value.fault is fault


async def test_a_server_that_says_nothing_may_still_come() -> None:
    client = new_client(f"redis://{LOOPBACK}:{free_port()}")
    with pytest.raises(TimeoutError) as silent:
        await wait_for_redis(client, seconds=0)
    await client.aclose()
    assert fault_of(silent.value) is StoreFault.SILENT


SERVER = 'connection to server at "db" (10.0.0.2), port 5432 failed: '


@pytest.mark.parametrize(
    ("said", "fault"),
    [
        ('FATAL:  password authentication failed for user "reader"', StoreFault.PASSWORD),
        ("fe_sendauth: no password supplied", StoreFault.PASSWORD),
        ("SSL error: certificate verify failed", StoreFault.AUTHORITY),
        (
            'server certificate for "db" does not match host name "10.0.0.2"',
            StoreFault.AUTHORITY,
        ),
        ('FATAL:  role "reader" does not exist', StoreFault.LOGIN),
        ('FATAL:  no pg_hba.conf entry for host "10.0.0.3"', StoreFault.LOGIN),
        ("Connection refused", StoreFault.SILENT),
        ("timeout expired", StoreFault.SILENT),
    ],
)
def test_what_postgresql_says_is_one_of_the_four(said: str, fault: StoreFault) -> None:
    assert fault_of(psycopg.OperationalError(SERVER + said)) is fault


def test_an_unknown_authority_is_known_by_the_cause_of_the_error() -> None:
    error = redis.ConnectionError("Error 1 connecting to redis:6379.")
    error.__cause__ = ssl.SSLCertVerificationError(1, "unable to get local issuer")
    assert fault_of(error) is StoreFault.AUTHORITY


@pytest.mark.parametrize(
    ("name", "value", "told"),
    [("maxmemory", "1", "full"), ("min-replicas-to-write", "1", "replicas")],
)
async def test_a_server_that_answers_and_takes_no_change_is_found_by_trying(
    name: str, value: str, told: str
) -> None:
    with own_redis() as server:
        client = new_client(server.url)
        log = RedisLog(client, Names())
        assert await log.why_not_written() is None
        await client.config_set(name, value)
        assert told in (await log.why_not_written() or "")
        await client.aclose()
