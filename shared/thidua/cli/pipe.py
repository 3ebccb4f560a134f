"""Lines on standard output that must not be taken for delivered unless they were."""

import errno
import os
import select
import stat
import struct
import sys
from collections.abc import Iterable
from contextlib import suppress
from typing import Final
lazy import fcntl  # Windows lacks it
lazy import termios

from thidua.cli.answers import Exit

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


class DeliveredCursor:
    """
    The cursor up to which the lines on standard output count as delivered.

    A pipe acknowledges nothing. Only a reader that takes later lines shows that it has handled the earlier ones.
    """

    def __init__(self, cursor: str) -> None:
        self.cursor = cursor
        self._pipe = _output_pipe()
        self._unread_after = cursor
        self._has_written = False

    def note_page(self, cursor: str, *, is_empty: bool) -> None:
        """Note the written page that ends at *cursor*. Raise ``BrokenPipeError`` if the reader exits without taking it."""
        self._has_written |= not is_empty
        if self._pipe is None or not self._has_written:
            self.cursor = self._unread_after = cursor
        elif not is_empty and await_reader(self._pipe):
            self.cursor, self._unread_after = self._unread_after, cursor


def _output_pipe() -> int | None:
    # Standard output may have no descriptor.
    with suppress(OSError, AttributeError):
        mode = os.fstat(sys.stdout.fileno()).st_mode
        if stat.S_ISFIFO(mode) or stat.S_ISSOCK(mode):
            return sys.stdout.fileno()
    return None


def abandon_output() -> int:
    """Give up standard output, whose reader has left, and return the exit code that a shell reports for that."""
    # Python would otherwise fail once more when it flushes the rest at its exit.
    with suppress(OSError):
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return Exit.BROKEN_PIPE


def await_reader(pipe: int) -> bool:
    """Give the reader a second to empty the *pipe*, and return whether it did. Raise ``BrokenPipeError`` if it exits first."""
    # Only Linux tells a pipe's writer what is unread.
    if sys.platform != "linux" or not stat.S_ISFIFO(os.fstat(pipe).st_mode):
        return True

    def has_unread_bytes() -> bool:
        [count] = struct.unpack("i", fcntl.ioctl(pipe, termios.FIONREAD, bytes(4)))
        return bool(count)

    errors = select.poll()
    errors.register(pipe, select.POLLERR)
    for _ in range(_POLLS):
        if not has_unread_bytes():
            return True
        if errors.poll(_POLL_MS) and has_unread_bytes():
            raise BrokenPipeError(errno.EPIPE, os.strerror(errno.EPIPE))
    return False
