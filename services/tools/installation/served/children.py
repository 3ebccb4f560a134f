"""
Child processes that can be found again after their parent was killed.

Each child inherits a lock on its own pid file, and the kernel releases the lock when the child ends. A file
that is still locked therefore names a live child. It cannot name an unrelated process that got the same id
after a reboot.
"""

import fcntl
import os
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any, Final

from services.tools.installation.runtime.forking import FORK_SERVER, ForkedProcess
from thidua.errors import RetryError
from thidua.language import both

KILL_SECONDS: Final = 60.0
_WRITE_PID_AND_RUN: Final = ("/bin/sh", "-c", 'echo $$ >"$0" && exec "$@"')
"""The child writes its id itself, because the parent may be killed right after starting it."""


class OrphanProcessError(RetryError):
    """An error raised when a process left over from an earlier run cannot be stopped."""

    def __init__(self, pid_file: Path) -> None:
        super().__init__(
            f"{pid_file}: "
            + both(
                "tiến trình của lần chạy trước chưa dừng",
                "a process of an earlier run has not ended",
            )
        )


def spawn(pid_file: Path, command: Sequence[str], **options: Any) -> subprocess.Popen[bytes]:
    """Start *command*, first killing any earlier process that holds *pid_file*. *options* are passed to ``Popen``."""
    with _lock_pid_file(pid_file) as lock:
        # A session of its own: Ctrl-C reaches only the parent, which then stops Redis last.
        return subprocess.Popen(  # noqa: S603 - our own commands, passed as arguments
            [*_WRITE_PID_AND_RUN, str(pid_file), *command],
            stdin=subprocess.DEVNULL,
            pass_fds=[lock],
            start_new_session=True,
            **options,
        )


def fork(pid_file: Path, name: str, command: Sequence[str], **options: Any) -> ForkedProcess:
    """Do the same as :func:`spawn` for a service. *options* are passed to ``ForkServer.fork``."""
    with _lock_pid_file(pid_file) as lock:
        prepare = partial(_start_session, pid_file)
        return FORK_SERVER.fork(name, command, pass_fds=[lock], prepare=prepare, **options)


def _start_session(pid_file: Path) -> None:
    os.setsid()
    pid_file.write_text(str(os.getpid()), encoding="ascii")


@contextmanager
def _lock_pid_file(pid_file: Path) -> Iterator[int]:
    kill_pid_file_holder(pid_file)
    with pid_file.open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield lock.fileno()


def kill_orphans(folder: Path) -> None:
    """Kill every process that still holds a pid file in *folder*."""
    for pid_file in folder.glob("*.pid"):
        kill_pid_file_holder(pid_file)


def kill_pid_file_holder(pid_file: Path) -> None:
    """Kill the process group that holds *pid_file*, if any, and remove the file once it has ended."""
    deadline = time.monotonic() + KILL_SECONDS
    with suppress(FileNotFoundError), pid_file.open("rb") as lock:
        while True:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                if time.monotonic() > deadline:
                    raise OrphanProcessError(pid_file) from None
                # The whole group: Redis forks to rewrite its file. Acknowledged data is on disk already.
                with suppress(ValueError, ProcessLookupError, PermissionError):
                    os.killpg(int(pid_file.read_bytes()), signal.SIGKILL)
                time.sleep(0.02)
            else:
                pid_file.unlink()
                return


def interrupt_on_signals() -> None:
    """Raise ``KeyboardInterrupt`` on the first stop signal. Ignore later ones, so that the shutdown can finish."""
    numbers = [signal.SIGINT, signal.SIGTERM]
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup ignores it on purpose
        numbers.append(signal.SIGHUP)

    def interrupt(*_: object) -> None:
        for number in numbers:
            signal.signal(number, signal.SIG_IGN)
        raise KeyboardInterrupt

    for number in numbers:
        signal.signal(number, interrupt)
