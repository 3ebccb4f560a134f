"""The Redis server and the processes of a data folder."""

import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from services.common.installation.private_files import write_private_file
from services.tools.installation.provisioning.private_redis import PrivateRedis
from services.tools.installation.runtime.processes import System
from services.tools.installation.served.children import fork, kill_orphans, spawn
from services.tools.installation.servers.installer import ensure_server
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

    redis = _configure_redis(folder, ensure_server(report))
    system = System(folder.logs_dir, {}, redis, keys=folder.keys_dir / "keys", spawn=spawn_process)
    try:
        with system:
            redis.start()
            yield system
    finally:
        # A signal may have arrived between starting a process and recording it.
        kill_orphans(folder.runtime_dir)


def _configure_redis(folder: DataFolder, binary: Path) -> SupervisedRedis:
    """Configure a Redis server with a new password, and save its URL for the administrator's commands."""
    server = SupervisedRedis(
        folder.redis_dir,
        binary,
        # Snapshots differ between Redis and Valkey versions, and the machine's server may change.
        settings={"aof-use-rdb-preamble": "no"},
        pid_file=folder.runtime_dir / "redis.pid",
        users=folder.runtime_dir / "redis_users.acl",
    )
    write_private_file(folder.redis_url_file, server.url)
    return server
