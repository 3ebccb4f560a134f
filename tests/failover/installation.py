"""A production log on three hosts, with its commit point on an S3 server outside them."""

import asyncio
import os
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from secrets import randbelow

from redis import RedisError

from services.common.installation.private_files import new_password, password_digest
from services.common.installation.store_address import redis_address
from services.tools.installation.new_log import (
    plan_new_log,
    write_genesis_entries,
    write_genesis_record,
)
from services.tools.installation.provisioning.redis_users import render_redis_acl
from services.tools.installation.provisioning.replication import PRIMARY_NAME, REDIS_PORT, Hosts
from services.tools.installation.provisioning.secrets_folder import (
    ACCESS_LIST,
    FOUNDING,
    SecretsFolder,
)
from tests.failover.hosts import Host
from tests.failover.network import OUTSIDE, Node, create_bridge
from tests.support.clock import real_now
from tests.support.s3_server import S3Server
from thidua.clock import to_ms
from thidua.log import Entry, Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client

ORIGIN = "failover.thidua.test/p0"
AUTHORITY = "BNV"
STREAM_PUBLISHER = "SOC"
"""The unit that publishes directly to Redis."""
SERVICES = ("door", "units", "ballots", "pledges", "projector", "archive")
SETTLE_SECONDS = 120
POLL_SECONDS = 0.5


class FailedError(Exception):
    """The installation did not do what it must."""


class Installation:
    """Three hosts with Redis and Sentinel, of which the first *service_hosts* also run every service."""

    def __init__(self, folder: Path, *, service_hosts: int, has_commit_point: bool) -> None:
        self.folder = folder
        # The server names its sockets in /tmp after its ports, so concurrent runs need different ones.
        self.store = S3Server(folder / "store", OUTSIDE, first_port=30_000 + 8 * randbelow(300))
        settings = {"THIDUA_ORIGIN": ORIGIN}
        if has_commit_point:
            settings["THIDUA_COMMIT_POINT_URL"] = self.store.url()
        nodes = [Node(number) for number in (1, 2, 3)]
        self.hosts = [
            Host(
                node, folder / node.name, SERVICES if node.number <= service_hosts else (), settings
            )
            for node in nodes
        ]
        self.service_hosts = self.hosts[:service_hosts]
        self.addresses = tuple(node.address for node in nodes)
        self.stream_password = new_password()
        self.home = self.hosts[0].secrets / FOUNDING
        self.genesis = plan_new_log(
            self.home,
            origin=ORIGIN,
            authority=AUTHORITY,
            name_vi="Bộ Thử nghiệm",
            name_en=None,
            rx_ms=to_ms(real_now()),
        )

    def start(self) -> None:
        """Initialise the log on the first host, copy its secrets to the others, and start all three."""
        create_bridge()
        for host in self.hosts:
            host.node.create()
        with ThreadPoolExecutor(1) as pool:
            store_started = pool.submit(self.store.start)
            self._initialise_log()
            for host in self.hosts[1:]:
                shutil.copytree(self.hosts[0].secrets, host.secrets)
            for host in self.hosts:
                hosts = Hosts(self.addresses, host.node.address)
                SecretsFolder(host.secrets, owned=False, hosts=hosts).create_missing_secrets()
                host.start_replication(self.addresses)
            store_started.result()
        for host in self.hosts:
            host.start_services()
        self.wait_until_healthy()
        # Faults hit the primary, so keep that role on the hosts whose services they then hit too.
        for host in self.hosts[len(self.service_hosts) :]:
            with host.redis() as client:
                client.config_set("replica-priority", 200)

    def stop(self) -> None:
        for host in self.hosts:
            host.stop()
        self.store.stop()

    def restore_on_one_host(self) -> Host:
        """Delete every host's volumes, restore the first from the commit point and the keys, and start it alone."""
        for host in self.hosts:
            host.stop()
            host.delete_volumes()
        host = self.hosts[0]
        self._start_single_redis(host)
        operator = {"THIDUA_REDIS_URL": host.secret("redis_url_operator")}
        run_command(
            "commit-point", "restore", "--home", self.home, settings=host.settings | operator
        )
        host.start_services()
        self.wait_until(host.readiness_problems)
        return host

    def primary(self, voters: Sequence[Host] | None = None) -> Host | None:
        """Return the host that the Sentinels of at least two *voters* (by default, all hosts) name as the primary."""
        votes = Counter()
        for host in voters or self.hosts:
            with suppress(RedisError), host.sentinel() as sentinel:
                reply = sentinel.execute_command(
                    "SENTINEL", "GET-MASTER-ADDR-BY-NAME", PRIMARY_NAME
                )
                votes[reply[0].decode()] += 1
        return next((host for host in self.hosts if votes[host.node.address] >= 2), None)

    def others(self, host: Host) -> list[Host]:
        return [other for other in self.hosts if other is not host]

    def entries(self, host: Host) -> list[Entry]:
        """Return the whole log in a host's Redis."""

        async def read() -> list[Entry]:
            password = host.secret("redis_operator_password")
            url = f"redis://operator:{password}@{host.node.address}:{REDIS_PORT}/0"
            async with new_client(url) as client:
                return await RedisLog(client, Names()).read(0, host.log_length())

        return asyncio.run(read())

    def wait_until(
        self, find_problems: Callable[[], Sequence[str]], seconds: float = SETTLE_SECONDS
    ) -> None:
        """Wait until *find_problems* returns none. Raise :class:`FailedError` on a time-out, or if a process has exited."""
        deadline = time.monotonic() + seconds
        while True:
            if exited := [text for host in self.hosts for text in host.exited_processes()]:
                raise FailedError("; ".join(exited))
            try:
                problems = find_problems()
            except RedisError as error:
                problems = [repr(error)]
            if not problems:
                return
            if time.monotonic() > deadline:
                raise FailedError(f"after {seconds:.0f} s: {'; '.join(problems)}")
            time.sleep(POLL_SECONDS)

    def wait_until_healthy(self) -> None:
        """Wait until there is one primary with two replicas, and every service is ready."""
        self.wait_until(
            lambda: (
                self._replication_problems()
                or [text for host in self.hosts for text in host.readiness_problems()]
            )
        )

    def wait_for_voting_sentinels(self) -> None:
        """Wait for the end of TILT mode: for 30 s after it was frozen, a Sentinel reports no server as down."""

        def tilted() -> list[str]:
            problems = []
            for host in self.hosts:
                with host.sentinel() as sentinel:
                    if sentinel.info("sentinel")["sentinel_tilt"]:
                        problems.append(f"the Sentinel on {host} is in TILT mode")
            return problems

        self.wait_until(tilted)

    def _replication_problems(self) -> list[str]:
        primary, problems = self.primary(), []
        for host in self.hosts:
            with host.redis() as client, host.sentinel() as sentinel:
                state = client.info("replication")
                priority = client.config_get("replica-priority")["replica-priority"]
                view = _fields(sentinel.execute_command("SENTINEL", "MASTER", PRIMARY_NAME))
                replicas = map(
                    _fields, sentinel.execute_command("SENTINEL", "REPLICAS", PRIMARY_NAME)
                )
            if primary is None or (view["ip"], view["flags"]) != (primary.node.address, "master"):
                problems.append(f"the Sentinel on {host} sees {view['ip']} as {view['flags']}")
            elif host is primary:
                if state.get("min_slaves_good_slaves") != 2:
                    problems.append(f"the primary on {host} lacks a replica")
            elif (state.get("master_host"), state.get("master_link_status")) != (view["ip"], "up"):
                problems.append(f"Redis on {host} does not follow the primary")
            if priority == "0" or [replica["flags"] for replica in replicas] != ["slave"] * 2:
                problems.append(f"{host} is not ready for a failover")
        return problems

    def _initialise_log(self) -> None:
        host, genesis = self.hosts[0], self.genesis
        # Provisioning keeps the publishers that an existing access list names.
        publishers = {STREAM_PUBLISHER: password_digest(self.stream_password)}
        (host.secrets / ACCESS_LIST).write_text(render_redis_acl({}, new_password(), publishers))
        self._start_single_redis(host)
        count = asyncio.run(write_genesis_entries(genesis, host.secret("redis_url_init")))
        root_spki = genesis.root.verifying_key.spki
        write_genesis_record(self.home, ORIGIN, count, genesis.root_kid, root_spki)
        host.stop(signal.SIGTERM)

    def _start_single_redis(self, host: Host) -> None:
        address = redis_address(f"redis://{host.node.address}:{REDIS_PORT}/0")
        SecretsFolder(host.secrets, owned=False, redis=address).create_missing_secrets()
        host.start_single_redis()
        self.wait_until(lambda: ["Redis is not empty"] if host.log_length() else [])


def _fields(reply: list[bytes]) -> dict[str, str]:
    words = [word.decode() for word in reply]
    return dict(zip(words[::2], words[1::2], strict=True))


def run_command(*arguments: str | Path, settings: dict[str, str] | None = None) -> None:
    """Run ``thidua``, and raise :class:`FailedError` with its output unless it succeeds."""
    result = subprocess.run(
        [Path(sys.executable).with_name("thidua"), *arguments],
        env=os.environ | (settings or {}),
        capture_output=True,
        text=True,
        check=False,
    )
    if result.returncode:
        output = result.stdout + result.stderr
        raise FailedError(f"thidua {arguments[0]} exited with code {result.returncode}:\n{output}")
