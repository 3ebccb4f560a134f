"""
Real servers for tests: Redis and Valkey in several versions, and PostgreSQL.

``THIDUA_TEST_REDIS_URL`` and ``THIDUA_TEST_POSTGRES_URL`` select existing servers. Otherwise
``THIDUA_TEST_SERVERS`` selects how they are started: ``containers`` (testcontainers) or ``local`` (installed
binaries). The default is containers if Docker is available. ``THIDUA_TEST_REDIS_BIN`` and
``THIDUA_TEST_POSTGRES_BIN`` select other folders of binaries for ``local``. If a server is unavailable, the
test fails; it is never skipped.

The reaper of testcontainers removes the containers of a killed run. Where its image cannot be pulled, set
``TESTCONTAINERS_RYUK_DISABLED=true``.
"""

import os
import pwd
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Final, Literal

import redis
lazy import psycopg  # most runs do not use PostgreSQL
lazy from testcontainers.core.container import DockerContainer  # a development package

from thidua_server.service.embedded_redis import (
    LOOPBACK,
    START_SECONDS,
    RedisServer,
    free_port,
    installed_server,
)

REDIS_IMAGE: Final = os.environ.get("REDIS_IMAGE", "redis:8")
POSTGRES_IMAGE: Final = os.environ.get("POSTGRES_IMAGE", "postgres:17")
REDIS_FOLDER: Final = "THIDUA_TEST_REDIS_BIN"
POSTGRES_FOLDER: Final = "THIDUA_TEST_POSTGRES_BIN"
Generation = Literal["valkey-9", "redis-6.2", "redis-7.0", "named"]
DEBIAN_REDIS: Final = Path("/usr/bin/redis-server")
CONTAINER_SECONDS: Final = 60.0
NAMED: Final = "a server that the environment names"


class ServerMissingError(Exception):
    """A server that a test needs is not on this machine."""

    def __init__(self, what: str, remedy: str) -> None:
        super().__init__(f"{what} is not here: {remedy}")


@dataclass(frozen=True, slots=True)
class Server:
    """A running server's URL, and its description for the test run's summary."""

    url: str
    kind: str


def redis_binary(generation: Generation) -> Path:
    """
    Return the path of a supported Redis or Valkey version.

    ``"named"`` selects the binary in ``THIDUA_TEST_REDIS_BIN`` if that is set, and otherwise the installed
    server.
    """
    remedy = f"set {REDIS_FOLDER}"
    match generation:
        case "valkey-9" | "redis-6.2":
            folder, remedy = Path(sys.prefix) / "servers" / generation / "bin", "make servers"
        case "redis-7.0":
            folder, remedy = DEBIAN_REDIS.parent, "apt-get install redis-server"
        case _:
            if REDIS_FOLDER not in os.environ:
                return installed_server()
            folder = Path(os.environ[REDIS_FOLDER])
    programs = (
        ["redis-server"] if generation.startswith("redis") else ["valkey-server", "redis-server"]
    )
    found = next((folder / name for name in programs if (folder / name).is_file()), None)
    if found is None:
        raise ServerMissingError(f"{generation} in {folder}", remedy)
    return found


@contextmanager
def redis_server() -> Iterator[Server]:
    """Provide a Redis server for tests: the one in the environment, a container, or a local process."""
    configured_url = os.environ.get("THIDUA_TEST_REDIS_URL")
    if configured_url:
        yield Server(configured_url, NAMED)
    elif in_containers():
        with _run_redis_container() as server:
            yield server
    else:
        with own_redis() as own:
            yield Server(own.url, str(own.binary))


@contextmanager
def own_redis(
    binary: Path | None = None, *, appendonly: bool = True, **settings: str
) -> Iterator[RedisServer]:
    """Run a local Redis server that a test may kill and restart, and delete its data afterwards."""
    folder = Path(tempfile.mkdtemp(prefix="thidua-redis-"))
    server = RedisServer(
        folder, binary or redis_binary("named"), appendonly=appendonly, settings=settings
    )
    try:
        server.start()
        yield server
    finally:
        server.stop()
        shutil.rmtree(folder, ignore_errors=True)


@contextmanager
def postgres_server() -> Iterator[Server]:
    """Provide a PostgreSQL server for tests: the one in the environment, a container, or a local process."""
    configured_url = os.environ.get("THIDUA_TEST_POSTGRES_URL")
    if configured_url:
        yield Server(configured_url, NAMED)
    elif in_containers():
        with _run_postgres_container() as server:
            yield server
    else:
        with own_postgres() as server:
            yield server


@contextmanager
def own_postgres(**settings: str) -> Iterator[Server]:
    """
    Run a temporary PostgreSQL cluster from ``THIDUA_TEST_POSTGRES_BIN`` or Debian's newest installed version.

    *settings* are configuration parameters. ``fsync`` is off unless they turn it on.
    """
    binaries, kind = _find_postgres_binaries()
    folder = Path(tempfile.mkdtemp(prefix="thidua-postgres-"))
    user = _unprivileged_user()
    if user is not None:
        shutil.chown(folder, user.pw_uid)
    data, port = folder / "data", free_port()
    try:
        init_options = ("-U", "thidua", "--auth=trust", "--no-sync", "--no-locale", "-E", "UTF8")
        _run_as_user(user, binaries / "initdb", "-D", data, *init_options)
        addresses = {"listen_addresses": LOOPBACK, "unix_socket_directories": str(folder)}
        parameters = {**addresses, "fsync": "off", **settings}
        options = " ".join(
            (f"-p {port}", *(f"-c {name}={value}" for name, value in parameters.items()))
        )
        control = (binaries / "pg_ctl", "-D", data, "-w", "-t", f"{START_SECONDS:.0f}")
        _run_as_user(user, *control, "-l", folder / "log", "-o", options, "start")
        try:
            url = f"postgresql+psycopg://thidua@{LOOPBACK}:{port}/postgres"
            yield Server(url, kind)
        finally:
            _run_as_user(user, *control, "-m", "immediate", "stop")
    finally:
        shutil.rmtree(folder, ignore_errors=True)


@lru_cache
def in_containers() -> bool:
    """Return whether test servers are started as containers."""
    wanted = os.environ.get("THIDUA_TEST_SERVERS")
    if wanted in ("containers", "local"):
        return wanted == "containers"
    return engine_answers()


@lru_cache
def engine_answers() -> bool:
    """Return whether a Docker engine is reachable."""
    docker = shutil.which("docker")
    if docker is None:
        return False
    result = subprocess.run([docker, "version"], capture_output=True, check=False, timeout=30)
    return result.returncode == 0


@contextmanager
def _run_redis_container() -> Iterator[Server]:
    with _run_container(REDIS_IMAGE, 6379, command="redis-server --appendonly yes") as port:
        url = f"redis://{LOOPBACK}:{port}/0"
        with redis.Redis.from_url(url) as client:
            _wait_until_ready(client.ping, redis.RedisError, REDIS_IMAGE)
        yield Server(url, f"a container of {REDIS_IMAGE}")


@contextmanager
def _run_postgres_container() -> Iterator[Server]:
    environment = {
        "POSTGRES_USER": "thidua",
        "POSTGRES_DB": "postgres",
        "POSTGRES_HOST_AUTH_METHOD": "trust",
    }
    with _run_container(POSTGRES_IMAGE, 5432, **environment) as port:
        address = f"thidua@{LOOPBACK}:{port}/postgres"
        _wait_until_ready(
            lambda: psycopg.connect(f"postgresql://{address}").close(),
            psycopg.OperationalError,
            POSTGRES_IMAGE,
        )
        yield Server(f"postgresql+psycopg://{address}", f"a container of {POSTGRES_IMAGE}")


@contextmanager
def _run_container(
    image: str, port: int, *, command: str = "", **environment: str
) -> Iterator[int]:
    """Run a container with testcontainers and yield the loopback port mapped to its *port*."""

    container = DockerContainer(image, command=command or None)
    # Docker also accepts (address, port); without an address the port would be open to the network.
    container.ports[f"{port}/tcp"] = (LOOPBACK, None)  # type: ignore[assignment]
    for name, value in environment.items():
        container.with_env(name, value)
    with container:
        yield int(container.get_exposed_port(port))


def _wait_until_ready(probe: Callable[[], object], error: type[Exception], what: str) -> None:
    """Call *probe* until it no longer raises *error*, failing after a minute."""
    deadline = time.monotonic() + CONTAINER_SECONDS
    while True:
        try:
            probe()
        except error as fault:
            if time.monotonic() > deadline:
                raise ServerMissingError(what, f"it does not answer: {fault}") from fault
            time.sleep(0.1)
        else:
            return


def _find_postgres_binaries() -> tuple[Path, str]:
    """Return the folder of ``initdb`` and ``pg_ctl``, and a description of that installation."""
    configured = os.environ.get(POSTGRES_FOLDER)
    if configured:
        return Path(configured), f"the PostgreSQL in {configured}"
    versions = sorted(
        Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: float(path.parent.name)
    )
    if not versions:
        raise ServerMissingError("PostgreSQL", "apt-get install postgresql")
    return versions[-1], f"Debian's PostgreSQL {versions[-1].parent.name}"


def _unprivileged_user() -> pwd.struct_passwd | None:
    """
    Return the account under which to run PostgreSQL, or ``None`` for the current user.

    Another account is needed only if the current user is root, because PostgreSQL refuses to run as root.
    """
    if os.geteuid() != 0:
        return None
    accounts = {account.pw_name: account for account in pwd.getpwall()}
    return accounts.get("postgres") or accounts["nobody"]


def _run_as_user(user: pwd.struct_passwd | None, *command: str | Path) -> None:
    """Run a PostgreSQL command as *user*, or as the current user if that is ``None``."""
    arguments = [str(word) for word in command]
    result = subprocess.run(
        arguments,
        user=None if user is None else user.pw_uid,
        group=None if user is None else user.pw_gid,
        extra_groups=None if user is None else (),
        cwd="/",
        capture_output=True,
        text=True,
        check=False,
    )
    if result.returncode:
        raise ServerMissingError(f"{arguments[0]} failed", result.stdout + result.stderr)
