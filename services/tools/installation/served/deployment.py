"""The Redis server and the processes of a data folder."""

import socket
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any
from urllib.parse import urlsplit

from services.common.installation.private_files import write_private_file
from services.tools.installation.provisioning.private_redis import PrivateRedis
from services.tools.installation.provisioning.redis_users import parse_acl_subscribers
from services.tools.installation.runtime.processes import System
from services.tools.installation.served.children import fork, kill_orphans, spawn
from services.tools.installation.servers.installer import ensure_server
from thidua.file_presence import exists
from thidua.language import both
from thidua_server.service.embedded_redis import LOOPBACK, free_port
lazy from services.tools.installation.runtime.forking import ForkedProcess
lazy from services.tools.installation.served.data_folder import DataFolder


@dataclass(slots=True, kw_only=True)
class SupervisedRedis(PrivateRedis):
    """A private Redis server whose process is recorded in *pid_file*, so that it can be ended after a crash."""

    pid_file: Path

    def _spawn(self, command: list[str], output: IO[bytes]) -> subprocess.Popen[bytes]:
        return spawn(self.pid_file, command, stdout=output, stderr=subprocess.STDOUT)


@contextmanager
def deployment(folder: DataFolder, report: Callable[[str], None]) -> Iterator[System]:
    """
    Start the Redis server of the data *folder*, and yield the :class:`System` that manages its processes.

    The caller must have locked the folder and killed its orphans. The service processes are not started yet.
    Everything is stopped on exit.
    """

    def spawn_process(name: str, command: list[str], **options: Any) -> ForkedProcess:
        return fork(folder.runtime_dir / f"{name}.pid", name, command, **options)

    redis = _configure_redis(folder, ensure_server(report), report)
    system = System(folder.logs_dir, {}, redis, keys=folder.keys_dir / "keys", spawn=spawn_process)
    try:
        with system:
            redis.start()
            yield system
    finally:
        # A signal may have arrived between starting a process and recording it.
        kill_orphans(folder.runtime_dir)


def _configure_redis(
    folder: DataFolder, binary: Path, report: Callable[[str], None]
) -> SupervisedRedis:
    """
    Configure a Redis server with a new password, and save its URL for the administrator's commands.

    The subscribers of the last run keep their users and, if it is free, their port.
    """
    users = folder.runtime_dir / "redis_users.acl"
    subscribers = parse_acl_subscribers(_last_text(users))
    server = SupervisedRedis(
        folder.redis_dir,
        binary,
        _port_of_last_run(folder, report) if subscribers else free_port(),
        # Snapshots differ between Redis and Valkey versions, and the machine's server may change.
        settings={"aof-use-rdb-preamble": "no"},
        pid_file=folder.runtime_dir / "redis.pid",
        users=users,
        subscribers=subscribers,
    )
    write_private_file(folder.redis_url_file, server.url)
    return server


def _port_of_last_run(folder: DataFolder, report: Callable[[str], None]) -> int:
    with suppress(OSError, ValueError), socket.socket() as probe:
        if port := urlsplit(_last_text(folder.redis_url_file).strip()).port:
            # As Redis does, because the last run's connections may still be closing.
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind((LOOPBACK, port))
            return port
    port = free_port()
    report(
        both(
            f"Redis không dùng lại được cổng cũ; hãy đổi địa chỉ của các hệ thống nhận sang cổng {port}",
            f"Redis cannot use its former port; point the subscribers at port {port}",
        )
    )
    return port


def _last_text(path: Path) -> str:
    """Return what the last run left in a file. A power cut may have damaged it."""
    return path.read_bytes().decode(errors="replace") if exists(path) else ""
