"""Lines on standard output that must not be taken for delivered unless they were."""

from __future__ import annotations

import errno
import os
import select
import stat
import struct
import sys
from contextlib import suppress
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Iterable

_EXIT_BROKEN_PIPE: Final = 141
_POLL_MS: Final = 10
_POLLS: Final = 100
"""How often a pipe's reader is checked. The wait must end, because a program may read only after our exit."""


def write_lines(lines: Iterable[bytes]) -> None:
    """Write every byte of *lines*. Raise ``OSError`` if that fails, or if a pipe's reader leaves some of them behind."""
    if sys.stdout is None:
        raise OSError(errno.EBADF, os.strerror(errno.EBADF), "stdout")
    rest = memoryview(b"".join(line + b"\n" for line in lines))
    while rest:
        # An unbuffered stream, as with PYTHONUNBUFFERED, may take only a part.
        written = sys.stdout.buffer.write(rest) or 0
        rest = rest[written:]
    sys.stdout.buffer.flush()


def await_reader() -> None:
    """If standard output is a pipe, give its reader a second to empty it. Raise ``BrokenPipeError`` if the reader exits first."""
    has_left = False
    # Standard output may have no descriptor, and only Linux tells a pipe's writer what is unread.
    with suppress(OSError):
        has_left = _has_reader_left(sys.stdout.fileno())
    if has_left:
        raise BrokenPipeError(errno.EPIPE, os.strerror(errno.EPIPE))


def abandon_output() -> int:
    """Give up standard output, whose reader has left, and return the exit code that a shell reports for that."""
    # Python would otherwise fail once more when it flushes the rest at its exit.
    with suppress(OSError):
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return _EXIT_BROKEN_PIPE


def _has_reader_left(pipe: int) -> bool:
    if sys.platform != "linux" or not stat.S_ISFIFO(os.fstat(pipe).st_mode):
        return False
    import fcntl  # noqa: PLC0415 - Windows lacks it
    import termios  # noqa: PLC0415 - as above

    def has_unread_bytes() -> bool:
        [count] = struct.unpack("i", fcntl.ioctl(pipe, termios.FIONREAD, bytes(4)))
        return bool(count)

    errors = select.poll()
    errors.register(pipe, select.POLLERR)
    for _ in range(_POLLS):
        if not has_unread_bytes():
            return False
        if errors.poll(_POLL_MS):
            return has_unread_bytes()
    return False
