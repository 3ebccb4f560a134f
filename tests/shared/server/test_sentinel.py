"""Sentinel URLs, and clients that follow the primary on real servers."""

import os
import signal

import pytest
from redis.asyncio import Redis
from redis.exceptions import ConnectionError as RedisConnectionError

from tests.support.sentinels import SENTINEL_PASSWORD, replicated_redis
from tests.support.waiting import until
from thidua.log import Admission, Admitted, Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.redis_log.replication import NotReplicatedError
from thidua_server.service.sentinel import SentinelUrl, SentinelUrlError, is_sentinel_url
from thidua_server.service.sentinel_client import PrimaryReport, newest_primary
from thidua_server.service.store_faults import StoreFault, StoreRefusedError
from thidua_server.service.stream_reader import Follower, new_broker, new_client, wait_for_redis


def test_a_url_gives_the_primary_and_the_sentinels_their_own_credentials():
    text = (
        "rediss+sentinel://door:a%2Fb@one:26380,two,[::1]:5/thidua/3"
        "?sentinel_username=discovery&sentinel_password=c+d%26&ssl_ca_certs=/ca.pem"
    )
    url = SentinelUrl.parse(text)
    assert is_sentinel_url(text)
    assert not is_sentinel_url("redis://sentinel:6379/0")
    assert url.sentinels == (("one", 26380), ("two", 26379), ("::1", 5))
    assert (url.master_name, url.uses_tls) == ("thidua", True)
    tls = {"ssl_ca_certs": "/ca.pem"}
    assert url.primary_options == {"username": "door", "password": "a/b", "db": 3, **tls}
    assert url.sentinel_options == {"username": "discovery", "password": "c+d&", **tls}
    assert "a/b" not in repr(url)


@pytest.mark.parametrize(
    "rest",
    [
        "user:secret@host:26379",
        "user:secret/x@host:26379/thidua/0",
        "user:secret/thidua/0",
        "user:secret@one,,two/thidua",
        "user:secret@host:70000/thidua",
        "host/thidua/0?sentinel_password=a&secret",
        "host/thidua/0?socket_timeout=secret",
        "host/thidua/0?ssl_ca_certs=secret",
    ],
)
def test_a_bad_url_is_refused_without_quoting_it(rest):
    with pytest.raises(SentinelUrlError) as refused:
        new_client(f"redis+sentinel://{rest}")
    assert "THIDUA_REDIS_URL" in str(refused.value)
    assert "secret" not in str(refused.value) + refused.value.diagnostics()


def test_the_newest_configuration_wins_and_a_tie_or_silence_changes_nothing():
    old, new = ("a", 1), ("b", 1)
    missed_failover = [PrimaryReport(0, old), PrimaryReport(0, old), PrimaryReport(1, new)]
    assert newest_primary(missed_failover, old) == new
    assert newest_primary([PrimaryReport(1, old), PrimaryReport(1, new)], new) == new
    assert newest_primary([], old) == old
    assert newest_primary([], None) is None


@pytest.mark.parametrize("cause", ["frozen", "switched"])
async def test_writer_and_reader_move_to_the_new_primary(tmp_path, cause):
    down_after_ms = 1500 if cause == "frozen" else 30_000
    with replicated_redis(tmp_path, down_after_ms=down_after_ms) as servers:
        # The timeout is so long that only the Sentinel's answer can end a wait on the frozen server.
        url = f"{servers.url}&socket_timeout=600"
        client, broker, read = new_client(url), new_broker(url, "test"), []

        async def take(entries):
            read.extend(name for name, _ in entries)

        async def has_read_one_entry():
            return read == ["1-0"]

        async def has_moved():
            try:
                return (await client.info("server"))["tcp_port"] == servers.replica.port
            except RedisConnectionError:
                return False

        async def has_read_both_entries():
            return read == ["1-0", "2-0"]

        Follower(broker, "stream", take, lambda: read[-1] if read else "0-0")
        try:
            await broker.start()
            await client.execute_replicated("XADD", "stream", "1-0", "e", "")
            await until(has_read_one_entry, "nothing was read from the first primary")
            if cause == "frozen":
                os.kill(servers.primary.pid, signal.SIGSTOP)
            else:
                servers.sentinel.sentinel_failover("thidua")
            await until(has_moved, "the writer stayed with the old primary")
            await client.xadd("stream", {"e": ""}, "2-0")
            await until(has_read_both_entries, "the reader stayed with the old primary")
        finally:
            await broker.stop()
            await client.aclose()


async def test_only_an_acknowledged_event_waits_for_a_replica(tmp_path):
    event = Admission("units", "BVHTTDL", "jws", b"event", 1)
    with replicated_redis(tmp_path) as servers:
        async with (
            new_client(servers.url) as client,
            Redis.from_url(servers.replica.url) as replica,
        ):
            log = RedisLog(client, Names())
            await log.open_gate((await log.gate()).run_id)
            assert await log.admit([event], sandbox=True) == Admitted(["1-0"])
            assert await replica.xlen(Names().inbox("units")) == 1

            servers.replica.kill()
            with pytest.raises(NotReplicatedError):
                await log.admit([event], sandbox=True)
            assert await log.wake("units", "BVHTTDL", 1, sandbox=True)

            await client.config_set("min-replicas-to-write", 1)
            with pytest.raises(RedisConnectionError, match="NOREPLICAS"):
                await log.admit([event], sandbox=True)
            await wait_for_redis(client)
            with pytest.raises(TimeoutError, match="replica"):
                await wait_for_redis(client, seconds=0, until_writable=True)

        async with new_client(servers.url.replace(SENTINEL_PASSWORD, "wrong")) as client:
            with pytest.raises(StoreRefusedError) as refused:
                await wait_for_redis(client)
        assert refused.value.fault is StoreFault.PASSWORD
