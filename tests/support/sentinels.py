"""A Redis primary, its replica and one Sentinel on the loopback address."""

import subprocess
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

import redis

from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import LOOPBACK, RedisServer, free_port

SENTINEL_PASSWORD = "s+cret"


@dataclass
class Replicated:
    primary: RedisServer
    replica: RedisServer
    sentinel: redis.Redis
    url: str


@contextmanager
def replicated_redis(folder, *, down_after_ms=30_000, **options):
    """Start the three servers. The URL also lists a second Sentinel, which is down."""
    with ExitStack() as stack:
        settings = {"repl-diskless-sync-delay": "0"}
        primary = RedisServer(folder / "primary", appendonly=False, settings=settings, **options)
        replica = RedisServer(folder / "replica", appendonly=False, settings=settings, **options)
        for server in (primary, replica):
            stack.callback(server.kill)
            server.start()
        with redis.Redis.from_url(replica.url) as client:
            client.replicaof(LOOPBACK, primary.port)
            wait_until(
                lambda: client.info("replication")["master_link_status"] == "up", "no replication"
            )
        port, config = free_port(), folder / "sentinel.conf"
        config.write_text(
            f"port {port}\nbind {LOOPBACK}\ndir {folder}\nrequirepass {SENTINEL_PASSWORD}\n"
            f"sentinel monitor thidua {LOOPBACK} {primary.port} 1\n"
            f"sentinel down-after-milliseconds thidua {down_after_ms}\n"
        )
        command = [primary.binary, config, "--sentinel"]
        process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
        stack.callback(process.kill)
        sentinel = stack.enter_context(
            redis.Redis(host=LOOPBACK, port=port, password=SENTINEL_PASSWORD, protocol=2)
        )

        def knows_replica():
            try:
                replicas = sentinel.sentinel_slaves("thidua")
            except redis.ConnectionError:
                return False
            return any(state["master-link-status"] == "ok" for state in replicas)

        wait_until(knows_replica, "the Sentinel did not find the replica")
        hosts = f"{LOOPBACK}:{free_port()},{LOOPBACK}:{port}"
        url = f"redis+sentinel://{hosts}/thidua/0?sentinel_password={SENTINEL_PASSWORD}"
        yield Replicated(primary, replica, sentinel, url)
