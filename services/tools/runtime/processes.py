"""A whole system on one machine: a Redis server, and each service as a child process."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, field
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, Self

from thidua.service.embedded_redis import (
    LOOPBACK,
    START_SECONDS,
    NotStartedError,
    RedisServer,
    free_port,
)

if TYPE_CHECKING:
    from collections.abc import Callable
    from types import TracebackType

    from services.routing import Process

DECIDING: Final = ("units", "ballots", "pledges")
ALL: Final = ("door", *DECIDING, "reporting")
APART: Final = ("door", *DECIDING, "projector", "archive", "web")
"""The same processes, with reporting split into its three parts."""
NOTIFICATIONS: Final = "notifications"
"""The process that is started only where mail or webhooks are configured."""
_KEYS: Final = {"archive": "reporting"}
SLOW_SECONDS: Final = 10.0
"""The interval between reports of the processes that are not ready yet."""


def spawn_service(_name: str, command: list[str], **options: Any) -> subprocess.Popen[bytes]:
    """Start a service in a new interpreter."""
    return subprocess.Popen(command, **options)  # noqa: S603 - our own module


@dataclass(slots=True)
class System:
    """
    A Redis server and the service processes on one machine. Leaving the ``with`` block stops them all.

    The processes write their log files to ``folder``. The variables in ``environment`` are added to each
    process's environment, and ``ports`` maps each process name to its port. A name such as ``units@2``
    denotes a second replica of the ``units`` service.
    """

    folder: Path
    environment: dict[str, str]
    valkey: RedisServer
    ports: dict[str, int] = field(default_factory=lambda: {name: free_port() for name in ALL})
    running: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)
    say: Callable[[str], None] = lambda _text: None
    keys: Path | None = None
    """The folder of the signing keys, if it is not ``folder/keys``."""
    # Looked up for each system, so that the tests can replace the default.
    spawn: Callable[..., subprocess.Popen[bytes]] = field(default_factory=lambda: spawn_service)
    """The function that starts a process, given its name, its command and the options of ``Popen``."""

    def url(self, name: str) -> str:
        """Return the base URL of a process."""
        return f"http://{LOOPBACK}:{self.ports[name]}"

    def upstream_url(self, process: Process) -> str:
        """Return the URL to which the proxy forwards requests for *process*, or the portal's URL if that process is not running."""
        return self.url(process if process in self.ports and process != "web" else "reporting")

    @property
    def redis_url(self) -> str:
        """The URL of the Redis server."""
        return self.valkey.url

    def start(self, *names: str) -> None:
        """Start the named processes, or all processes if no name is given, and wait until they are ready."""
        chosen = names or ALL
        self.say(f"Khởi động các tiến trình / starting the processes: {', '.join(chosen)}")
        for name in chosen:
            self.launch(name)
        self.wait_ready(*chosen)

    def launch(self, name: str) -> None:
        """Start one process without waiting for it."""
        defaults = {
            "THIDUA_ARCHIVE_DIR": str(self.folder / "archive"),
            "THIDUA_NOTIFICATIONS_DIR": str(self.folder / NOTIFICATIONS),
            "THIDUA_VOTING_PAGE": "/",
        }
        environment = {**os.environ, **defaults, **self.environment}
        role, port = name.partition("@")[0], self.ports.setdefault(name, free_port())
        key = (self.keys or self.folder / "keys") / f"{_KEYS.get(role, role)}.pem"
        if key.exists():
            environment["THIDUA_SIGNING_KEY_FILE"] = str(key)
        command = [sys.executable, "-m", "services", "run", role, "--port", str(port)]
        with (self.folder / f"{name}.log").open("ab") as log:
            self.running[name] = self.spawn(
                name,
                command,
                env=environment,
                stdout=log,
                stderr=subprocess.STDOUT,
                cwd=Path(__file__).parents[3],
            )

    def wait_ready(self, *names: str) -> None:
        """
        Return when every named process is ready.

        Raises ``NotStartedError`` when one ends, or is not ready in time.
        """
        begun = time.monotonic()
        slow_after = SLOW_SECONDS
        while waiting := [name for name in names if not self.is_ready(name)]:
            waited = time.monotonic() - begun
            ended = [name for name in waiting if self.running[name].poll() is not None]
            if ended or waited > START_SECONDS:
                name = (ended or waiting)[0]
                raise NotStartedError(name, self.folder / f"{name}.log", self.running[name].poll())
            if waited > slow_after:
                slow_after += SLOW_SECONDS
                self.say(
                    f"Máy đang chậm, còn chờ / the machine is slow, still waiting for: {', '.join(waiting)}"
                )
            time.sleep(0.1)

    def is_ready(self, name: str) -> bool:
        """Return whether a process passes its readiness check."""
        # http.client is cheaper than httpx, which leaves the CPU to the processes that are starting.
        connection = HTTPConnection(LOOPBACK, self.ports[name], timeout=2)
        try:
            connection.request("GET", "/health/ready")
            return connection.getresponse().status == HTTPStatus.OK
        except (OSError, HTTPException):
            return False
        finally:
            connection.close()

    def kill(self, name: str) -> None:
        """End one process with SIGKILL."""
        self.running[name].send_signal(signal.SIGKILL)
        self.running[name].wait()

    def stop_services(self) -> None:
        """Stop the services and leave Redis running."""
        for process in self.running.values():
            if process.poll() is None:
                process.terminate()
        for process in self.running.values():
            _terminate_process(process)

    def stop(self) -> None:
        """Stop every process, Redis last."""
        self.stop_services()
        self.valkey.stop()

    def __enter__(self) -> Self:
        """Return the system without starting anything."""
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """Stop everything."""
        self.stop()


def _terminate_process(process: subprocess.Popen[bytes] | None) -> None:
    if process is None:
        return
    if process.poll() is None:
        process.terminate()
    try:
        process.wait(timeout=12)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
