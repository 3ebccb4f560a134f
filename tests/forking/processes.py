"""
Service processes forked from a server that has already imported them.

Imports take most of a service's start-up time, and the tests start hundreds of services. A forked service
still has its own process id, environment, log file and exit code, and receives signals as usual. The tests
of ``thidua serve`` and ``thidua demo``, the benchmarks and the long fault runs start new interpreters.
"""

from __future__ import annotations

import atexit
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from multiprocessing.connection import wait
from typing import IO, TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

_CONTEXT: Final = multiprocessing.get_context("forkserver")
_LAUNCHER: Final = [sys.executable, "-m", "services"]
_STATUS_LOCK: Final = threading.Lock()
"""An exit code can be read only once, and starting a process reads those of all the others."""


class ForkedProcess:
    """The part of ``subprocess.Popen`` that ``System`` and the tests use. The child first calls *prepare*, which must be picklable."""

    def __init__(
        self,
        command: list[str],
        environment: dict[str, str],
        log: str,
        cwd: Path,
        prepare: Callable[[], None] | None = None,
    ) -> None:
        assert command[: len(_LAUNCHER)] == _LAUNCHER, command
        self.args = command
        arguments = command[len(_LAUNCHER) :], environment, os.path.realpath(log), cwd, prepare
        # A daemon is terminated when the test run ends, instead of being waited for.
        self._process = _CONTEXT.Process(target=_run_service, args=arguments, daemon=True)
        with _STATUS_LOCK:
            _CONTEXT.set_forkserver_preload(["tests.forking.preload"])
            self._process.start()
        self.pid = self._process.pid

    @property
    def returncode(self) -> int | None:
        with _STATUS_LOCK:
            return self._process.exitcode

    def poll(self) -> int | None:
        return self.returncode

    def wait(self, timeout: float | None = None) -> int:
        if not wait([self._process.sentinel], timeout):
            raise subprocess.TimeoutExpired(self.args, timeout)
        return self.returncode

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            # The server reaps a process just before it reports the exit code.
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def terminate(self) -> None:
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)


def fork_service(
    _name: str,
    command: list[str],
    *,
    env: dict[str, str],
    stdout: IO[bytes],
    stderr: int,
    cwd: Path,
) -> ForkedProcess:
    """Fork the service that *command* would start; this replaces ``spawn_service``."""
    assert stderr == subprocess.STDOUT
    return ForkedProcess(command, env, stdout.name, cwd)


def _run_service(
    arguments: list[str],
    environment: dict[str, str],
    log: str,
    cwd: Path,
    prepare: Callable[[], None] | None,
) -> None:
    from services.__main__ import app  # noqa: PLC0415 - only the forked process needs it

    if prepare is not None:
        prepare()
    descriptor = os.open(log, os.O_WRONLY | os.O_APPEND)
    os.dup2(descriptor, sys.stdout.fileno())
    os.dup2(descriptor, sys.stderr.fileno())
    os.close(descriptor)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(cwd)
    # multiprocessing forbids a daemon to have workers, and skips the exit handlers.
    multiprocessing.current_process().daemon = False
    try:
        app(arguments)
    finally:
        atexit._run_exitfuncs()
