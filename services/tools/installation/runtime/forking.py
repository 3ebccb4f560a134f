"""
Service processes forked from a server that has already imported them.

Imports are most of a service's start-up time and memory, so the services share them. Each still has its own
process id, environment, log file and exit code, and receives signals as usual.

A forked process inherits all of its parent's memory, so the server never learns a secret. It receives only one
end of a channel, from which the new process reads its own environment. The server writes the process id to
that channel, and later the exit code.
"""

import atexit
import multiprocessing
import os
import runpy
import signal
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection, Pipe, wait
from multiprocessing.reduction import recv_handle, send_handle
from pathlib import Path
from typing import IO, Final, NoReturn
lazy from multiprocessing.process import BaseProcess

from services.common.processes import import_services
from thidua.language import both

SOURCE_ROOT: Final = Path(__file__).parents[4]
"""The folder that contains the package ``services``."""
UNKNOWN_EXIT: Final = 255
"""The exit code given for a process that outlived the server, which alone could have read the real one."""
_STOP_SIGNALS: Final = {signal.SIGHUP, signal.SIGINT, signal.SIGTERM}
_RUN_SERVER: Final = f"import sys, {__name__} as forking; forking._run_server(int(sys.argv[1]))"


@dataclass(frozen=True, slots=True)
class _Request:
    name: str
    module: str
    arguments: Sequence[str]
    environment: Mapping[str, str]
    cwd: Path
    prepare: Callable[[], None] | None
    passed_files: int


class ForkedProcess:
    """A forked process, with the methods of ``subprocess.Popen`` for watching and ending it."""

    def __init__(self, name: str, channel: Connection) -> None:
        self._name, self._channel = name, channel
        self._code: int | None = None
        self._reading = threading.Lock()
        self.pid: int = channel.recv()

    @property
    def returncode(self) -> int | None:
        return self.poll()

    def poll(self) -> int | None:
        with self._reading:
            if self._code is None and self._channel.poll():
                try:
                    self._code = self._channel.recv()
                except EOFError, ConnectionResetError:
                    self._code = UNKNOWN_EXIT
            return self._code

    def wait(self, timeout: float | None = None) -> int:
        if self._code is None:
            wait([self._channel], timeout)
        if (code := self.poll()) is None:
            raise subprocess.TimeoutExpired(self._name, timeout or 0)
        return code

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            # The server reaps a process just before it reports the exit code.
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def terminate(self) -> None:
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)


class ForkServer:
    """
    A server that forks services. It is started in a new interpreter when first needed, and again if it has died.

    When its owner ends, it terminates the remaining services and ends too.
    """

    def __init__(self) -> None:
        self._control: Connection | None = None
        self._reap: Callable[[], object] = lambda: None
        self._lock = threading.Lock()

    def fork_from_this_process(self) -> None:
        """
        Import the services here and fork the server, so that this process shares the imports too.

        Call this before starting a thread, and before reading or creating any secret.
        """
        import_services()
        ours, theirs = Pipe()
        sys.stdout.flush()
        sys.stderr.flush()
        if (pid := os.fork()) == 0:
            _run_server(theirs.fileno())
        theirs.close()
        self._control, self._reap = ours, lambda: os.waitpid(pid, 0)

    def fork(
        self,
        name: str,
        command: Sequence[str],
        *,
        env: Mapping[str, str],
        stdout: IO[bytes],
        cwd: Path,
        pass_fds: Sequence[int] = (),
        prepare: Callable[[], None] | None = None,
    ) -> ForkedProcess:
        """
        Fork a process that runs *command*, which is ``python -m MODULE ARGUMENTS``; raise ``OSError`` on failure.

        The process writes all its output to *stdout*, and keeps *pass_fds* open under other numbers. It first
        calls *prepare*, which must be picklable.
        """
        _python, _option, module, *arguments = command
        ours, theirs = Pipe()
        with theirs, self._lock:
            self._send_channel(theirs)
        try:
            process = ForkedProcess(name, ours)
        except EOFError:
            raise ChildProcessError(
                f"{name}: " + both("không tạo được tiến trình", "the process could not be created")
            ) from None
        ours.send(_Request(name, module, arguments, dict(env), cwd, prepare, len(pass_fds)))
        for descriptor in (stdout.fileno(), *pass_fds):
            send_handle(ours, descriptor, process.pid)
        return process

    def stop(self) -> None:
        """End the server, if it was started."""
        if self._control is not None:
            self._control.close()
            self._control = None
            self._reap()

    def _send_channel(self, channel: Connection) -> None:
        if self._control is not None:
            with suppress(ConnectionError):
                send_handle(self._control, channel.fileno(), 0)
                return
            self.stop()
        # Not a fork: by now this process may hold secrets.
        ours, theirs = Pipe()
        with theirs:
            command = [sys.executable, "-c", _RUN_SERVER, str(theirs.fileno())]
            server = subprocess.Popen(command, pass_fds=[theirs.fileno()], cwd=SOURCE_ROOT)  # noqa: S603 - this module
        self._control, self._reap = ours, server.wait
        send_handle(ours, channel.fileno(), server.pid)


FORK_SERVER: Final = ForkServer()
"""The server that all systems of this process share."""
atexit.register(FORK_SERVER.stop)


def _run_server(control: int) -> NoReturn:
    """Become the server. It never returns into the code of the process that it was forked from."""
    try:
        # Signals for the whole process group must not end the server before its owner has stopped the services.
        signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)
        # The owner's files include the lock of its data folder, and its own end of the control channel.
        for descriptor in {int(path.name) for path in Path("/dev/fd").iterdir()} - {
            0,
            1,
            2,
            control,
        }:
            with suppress(OSError):  # The listing includes the descriptor that read it.
                os.close(descriptor)
        _set_process_name("forks")
        import_services()
        _fork_on_request(Connection(control))
    except BaseException:  # noqa: BLE001 - see the docstring
        traceback.print_exc()
        os._exit(1)
    os._exit(0)


def _fork_on_request(control: Connection) -> None:
    context = multiprocessing.get_context("fork")
    children: dict[BaseProcess, Connection] = {}
    while True:
        ready = wait([control, *(child.sentinel for child in children)])
        for ended in [child for child in children if child.sentinel in ready]:
            ended.join()
            with children.pop(ended) as channel, suppress(ConnectionError):
                channel.send(ended.exitcode)
            ended.close()
        if control not in ready:
            continue
        try:
            channel = Connection(recv_handle(control))
        except EOFError, ConnectionError:
            break
        child = context.Process(target=_run_child, args=(channel, [control, *children.values()]))
        try:
            child.start()
        except OSError:
            traceback.print_exc()
            channel.close()
            continue
        children[child] = channel
        with suppress(ConnectionError):
            channel.send(child.pid)
    for remaining in children:
        remaining.terminate()


def _run_child(channel: Connection, inherited: Iterable[Connection]) -> None:
    for other in inherited:
        other.close()
    # The channel stays open, so that it closes when this process ends even if the server has died.
    os.set_inheritable(channel.fileno(), False)
    request: _Request = channel.recv()
    output, *_kept = (recv_handle(channel) for _ in range(1 + request.passed_files))
    os.dup2(output, 1)
    os.dup2(output, 2)
    os.close(output)
    os.environ.clear()
    os.environ.update(request.environment)
    os.chdir(request.cwd)
    _set_process_name(request.name)
    if request.prepare is not None:
        request.prepare()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup ignores it on purpose
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)
    sys.argv[1:] = request.arguments
    atexit.unregister(FORK_SERVER.stop)
    runpy.run_module(request.module, run_name="__main__", alter_sys=True)


def _set_process_name(name: str) -> None:
    """Name this process in ``top`` and ``ps -e`` on Linux, since all forks have the same command line."""
    with suppress(OSError):
        Path("/proc/self/comm").write_text(f"thidua-{name}", encoding="utf-8")
