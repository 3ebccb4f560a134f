"""
The runner that parses uploaded files in a subprocess with memory and time limits.

A small file can make a parsing library use unlimited memory or time, so no server process parses one itself.
The subprocess is reused, because importing the libraries costs more than parsing an ordinary file.
"""

import atexit
import inspect
import logging
import math
import os
import resource
import signal
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable, Generator
from multiprocessing.connection import Connection, Pipe
from multiprocessing.reduction import recv_handle, send_handle
from typing import IO, Any, Final, Literal, overload

Limit = Literal["memory", "time", "busy"]

MEBIBYTE: Final = 1024 * 1024
_IDLE_SECONDS: Final = 300


class ParserLimitError(Exception):
    """
    A parser was stopped or could not start.

    ``limit`` is ``memory`` or ``time`` if the file is the cause, and ``busy`` if the server is. ``partial``
    is the last value that the parser yielded, if any.
    """

    def __init__(self, limit: Limit, partial: Any = None) -> None:
        super().__init__(limit)
        self.limit = limit
        self.partial = partial


class ParserFailedError(Exception):
    """A parser raised an exception. The message has its type and stack, but no text from the file."""


class ParserRunner:
    """
    A subprocess that runs one parser at a time, started on first use and stopped when idle.

    *wait_seconds* limits both the wait for the subprocess and the elapsed time of one call.
    """

    def __init__(self, memory_bytes: int, cpu_seconds: int, wait_seconds: float) -> None:
        self.memory_bytes = memory_bytes
        self.cpu_seconds = cpu_seconds
        self.wait_seconds = wait_seconds
        self._lock = threading.Lock()
        self._worker: tuple[subprocess.Popen[bytes], Connection] | None = None
        self._idle_timer: threading.Timer | None = None
        atexit.register(self.close)

    @overload
    def run[T](
        self,
        parser: Callable[..., Generator[T]],
        *args: Any,
        file: IO[bytes] | None = None,
    ) -> T: ...

    @overload
    def run[T](self, parser: Callable[..., T], *args: Any, file: IO[bytes] | None = None) -> T: ...

    def run(self, parser: Callable[..., Any], *args: Any, file: IO[bytes] | None = None) -> Any:
        """
        Call a module-level function in the subprocess and return its result. This call blocks.

        Arguments and results are pickled; an open *file* becomes the first argument. A generator function
        yields successively more complete results, and the last one is returned. Raise
        :class:`ParserLimitError` or :class:`ParserFailedError`.
        """
        if not self._lock.acquire(timeout=self.wait_seconds):
            raise ParserLimitError("busy")
        try:
            if self._idle_timer is not None:
                self._idle_timer.cancel()
            result = self._call_in_subprocess(parser, args, file)
        except BaseException:
            self.close()
            raise
        else:
            self._idle_timer = threading.Timer(_IDLE_SECONDS, self._close_if_idle)
            self._idle_timer.daemon = True
            self._idle_timer.start()
            return result
        finally:
            self._lock.release()

    def close(self) -> None:
        """Stop the subprocess; the next call starts a new one."""
        worker, self._worker = self._worker, None
        if worker is not None:
            process, connection = worker
            process.kill()
            process.wait()
            connection.close()

    def _close_if_idle(self) -> None:
        with self._lock:
            self.close()

    def _call_in_subprocess(
        self, parser: Callable[..., Any], args: tuple[Any, ...], file: IO[bytes] | None
    ) -> Any:
        process, connection = self._running_worker()
        deadline, result = time.monotonic() + self.wait_seconds, None
        try:
            connection.send((parser, args, file is not None, self.cpu_seconds))
            if file is not None:
                send_handle(connection, file.fileno(), process.pid)
            while connection.poll(max(0, deadline - time.monotonic())):
                kind, value = connection.recv()
                if kind == "unlimited":
                    _warn_of_unlimited_memory()
                    continue
                if kind == "failed":
                    raise ParserFailedError(value)
                if kind == "done":
                    # Python rarely returns memory, and the next file needs the whole allowance.
                    if value > self.memory_bytes // 2:
                        self.close()
                    return result
                result = value
        except EOFError, OSError:
            # Libraries written in Rust abort when an allocation fails, and the kernel may kill the process.
            limit: Limit = "time" if process.wait() == -signal.SIGXCPU else "memory"
            raise ParserLimitError(limit, result) from None
        raise ParserLimitError("busy", result)

    def _running_worker(self) -> tuple[subprocess.Popen[bytes], Connection]:
        if self._worker is not None and self._worker[0].poll() is None:
            return self._worker
        self.close()
        ours, theirs = Pipe()
        # The settings contain keys and passwords, which a parser does not need.
        inherited = os.environ.items()  # noqa: TID251 - passed on, not interpreted
        environment = {name: value for name, value in inherited if not name.startswith("THIDUA_")}
        environment["PYTHONPATH"] = os.pathsep.join(sys.path)
        with theirs:
            process = subprocess.Popen(  # noqa: S603 - this module
                [sys.executable, "-W", "ignore", "-m", __name__, str(self.memory_bytes)],
                env=environment,
                stdin=theirs.fileno(),
                # Libraries log passages of the file, which may be personal data.
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                start_new_session=True,
            )
        self._worker = process, ours
        return self._worker


PARSERS: Final = ParserRunner(memory_bytes=256 * MEBIBYTE, cpu_seconds=20, wait_seconds=50)
"""The runner for workbooks, Word tables and PDFs. One subprocess fits beside a server in 512 MB; two do not."""


def _warn_of_unlimited_memory() -> None:
    # The services pass this on to structlog. The subprocess, which runs this module too, starts faster without it.
    logging.getLogger(__name__).warning("parser_has_no_memory_limit")


def _handle_one_call(connection: Connection) -> None:
    """Handle one call. Running out of memory ends the process, which is how the server learns of it."""
    parser, args, has_file, cpu_seconds = connection.recv()
    _, hard_limit = resource.getrlimit(resource.RLIMIT_CPU)
    allowed = math.ceil(time.process_time()) + cpu_seconds
    if hard_limit != resource.RLIM_INFINITY:
        allowed = min(allowed, hard_limit)
    resource.setrlimit(resource.RLIMIT_CPU, (allowed, hard_limit))
    files = [os.fdopen(recv_handle(connection), "rb")] if has_file else []
    try:
        result = parser(*files, *args)
        for value in result if inspect.isgenerator(result) else (result,):
            connection.send(("value", value))
    except MemoryError:
        os._exit(1)
    except Exception as error:  # noqa: BLE001 - raised again in the server
        stack = "".join(traceback.format_tb(error.__traceback__))
        connection.send(("failed", f"{type(error).__name__}\n{stack}"))
    else:
        connection.send(("done", _resident_bytes()))
    finally:
        for file in files:
            file.close()


def _resident_bytes() -> int:
    try:
        with open("/proc/self/statm", "rb") as statistics:  # noqa: PTH123 - pathlib slows start-up
            return int(statistics.read().split()[1]) * resource.getpagesize()
    except FileNotFoundError:
        # macOS reports the peak in bytes. On Linux the figure would include the parent's peak.
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


def _main() -> None:
    """Serve calls on standard input until the server closes it, which raises ``EOFError``."""
    memory_bytes = int(sys.argv[1])
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    connection = Connection(sys.stdin.fileno())
    try:
        resource.setrlimit(resource.RLIMIT_DATA, (memory_bytes, memory_bytes))
    except ValueError, OSError:
        # macOS refuses this limit. Those of the file's size and of time still apply.
        connection.send(("unlimited", None))
    while True:
        _handle_one_call(connection)


if __name__ == "__main__":
    _main()
