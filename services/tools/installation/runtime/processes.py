"""A whole system on one machine: a Redis server, and each service as a child process."""

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from dataclasses import dataclass, field
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from types import TracebackType
from typing import Final, Self, TypeAlias

from services.tools.installation.runtime.forking import FORK_SERVER, SOURCE_ROOT, ForkedProcess
from thidua.errors import StopError
from thidua.language import both, concat
from thidua_server.service.embedded_redis import (
    LOOPBACK,
    START_SECONDS,
    NotStartedError,
    RedisServer,
    free_port,
)
from thidua_server.service.exits import describe_exit
lazy from services.common.routing import Process

DECIDING: Final = ("units", "ballots", "pledges")
ALL: Final = ("door", *DECIDING, "reporting")
APART: Final = ("door", *DECIDING, "projector", "archive", "web")
"""The same processes, with reporting split into its three parts."""
NOTIFICATIONS: Final = "notifications"
"""The process that is started only where mail or webhooks are configured."""
_KEYS: Final = {"archive": "reporting"}
SLOW_SECONDS: Final = 10.0
"""The interval between reports of the processes that are not ready yet."""
REDIS: Final = "redis"
WATCH_SECONDS: Final = 0.2

Child: TypeAlias = "subprocess.Popen[bytes] | ForkedProcess"

spawn_service: Callable[..., Child] = FORK_SERVER.fork


class ProcessEndedError(StopError):
    """A process of a running system has ended."""

    remedy = both("Lý do ở cuối tệp nhật ký đó.", "See the end of that file for the cause.")

    def __init__(self, name: str, log: Path, code: int) -> None:
        super().__init__(concat(f"{name} ", both(*describe_exit(code)), f"; {log}"))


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
    running: dict[str, Child] = field(default_factory=dict)
    say: Callable[[str], None] = lambda _text: None
    keys: Path | None = None
    """The folder of the signing keys, if it is not ``folder/keys``."""
    # Looked up for each system, so that the benchmarks can replace the default.
    spawn: Callable[..., Child] = field(default_factory=lambda: spawn_service)
    """The function that starts a process, with the arguments of ``ForkServer.fork``."""
    fallbacks: dict[str, str] = field(default_factory=dict, kw_only=True)
    """Variables that apply only where this process's own environment lacks them."""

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

    def log_file(self, name: str) -> Path:
        """Return the log file of a process, or of ``REDIS``."""
        return self.valkey.folder / "server.log" if name == REDIS else self.folder / f"{name}.log"

    def exit_code(self, name: str) -> int | None:
        """Return the exit code of a process, or of ``REDIS``, or ``None`` if it has not ended."""
        process = self.valkey.process if name == REDIS else self.running[name]
        return None if process is None else process.poll()

    def start(self, *names: str) -> None:
        """Start the named processes, or all processes if no name is given, and wait until they are ready."""
        chosen = names or ALL
        self.say(
            both("Khởi động các tiến trình", "starting the processes") + f": {', '.join(chosen)}"
        )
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
        environment = {**self.fallbacks, **os.environ, **defaults, **self.environment}
        role, port = name.partition("@")[0], self.ports.setdefault(name, free_port())
        key = (self.keys or self.folder / "keys") / f"{_KEYS.get(role, role)}.pem"
        if key.exists():
            environment["THIDUA_SIGNING_KEY_FILE"] = str(key)
        command = [sys.executable, "-m", "services", "run", role, "--port", str(port)]
        with self.log_file(name).open("ab") as log:
            self.running[name] = self.spawn(
                name, command, env=environment, stdout=log, cwd=SOURCE_ROOT
            )

    def wait_ready(self, *names: str) -> None:
        """
        Return when every named process is ready.

        Raises ``NotStartedError`` when one of them or Redis ends, or when one is not ready in time.
        """
        begun = time.monotonic()
        slow_after = SLOW_SECONDS
        while waiting := [name for name in names if not self.is_ready(name)]:
            waited = time.monotonic() - begun
            ended = [name for name in (REDIS, *waiting) if self.exit_code(name) is not None]
            if ended or waited > START_SECONDS:
                name = (ended or waiting)[0]
                raise NotStartedError(name, self.log_file(name), self.exit_code(name))
            if waited > slow_after:
                slow_after += SLOW_SECONDS
                self.say(
                    both("Máy đang chậm, còn chờ", "the machine is slow, still waiting for")
                    + f": {', '.join(waiting)}"
                )
            time.sleep(0.1)

    def is_ready(self, name: str) -> bool:
        """Return whether a process passes its readiness check."""
        # http.client is cheaper than httpx, which leaves the CPU to the processes that are starting.
        connection = HTTPConnection(LOOPBACK, self.ports[name], timeout=2)
        try:
            connection.request("GET", "/health/ready")
            return connection.getresponse().status == HTTPStatus.OK
        except OSError, HTTPException:
            return False
        finally:
            connection.close()

    def watch[T](self, work: Callable[[], T]) -> T:
        """Return the result of *work*, or abandon it and raise ``ProcessEndedError`` as soon as any process ends."""
        result: Future[T] = Future()

        def run() -> None:
            try:
                result.set_result(work())
            except BaseException as error:  # noqa: BLE001 - raised again in the calling thread
                result.set_exception(error)

        threading.Thread(target=run, name="watched", daemon=True).start()
        while not wait([result], WATCH_SECONDS).done:
            self._check_processes()
        if result.exception() is not None:
            # A dying process closes its connections just before its exit code is known.
            time.sleep(WATCH_SECONDS)
            self._check_processes()
        return result.result()

    def _check_processes(self) -> None:
        for name in (REDIS, *self.running):
            if (code := self.exit_code(name)) is not None:
                raise ProcessEndedError(name, self.log_file(name), code)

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


def _terminate_process(process: Child) -> None:
    if process.poll() is None:
        process.terminate()
    try:
        process.wait(timeout=12)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
