"""All platform-specific code for Linux, macOS and Windows: files, folders, locks and console encodings."""

import errno
import os
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

_BINARY_FLAG: Final = getattr(os, "O_BINARY", 0)
"""The binary mode flag. Without it, Windows opens descriptors in text mode and writes each line feed as CRLF."""
_UNTRUSTED_FLAGS: Final = getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_NONBLOCK", 0)
"""The flags that avoid following symlinks and blocking on pipes. Windows has neither, so callers check what they opened."""
_SMB_PAUSES: Final = (0.5, 1.0, 2.0)
"""Linux keeps a file on an SMB share open for a second after its use, and meanwhile refuses its other hard links."""
_PRIVATE_FOLDER: Final = 0o700
_PRIVATE_FILE: Final = 0o600
_SAMPLE_CHARACTERS: Final = "ếởữđ–…"
"""Sample characters needed for Vietnamese text and messages. Code pages 1258 and 1252 lack most of them."""


def open_untrusted(path: Path) -> int:
    """Open an untrusted file for reading, without following symlinks, and return its descriptor."""
    flags = os.O_RDONLY | _BINARY_FLAG | _UNTRUSTED_FLAGS
    for pause in _SMB_PAUSES if sys.platform == "linux" else ():
        try:
            return os.open(path, flags)
        except OSError as error:
            if error.errno != errno.EINVAL:
                raise
        time.sleep(pause)
    return os.open(path, flags)


def open_private(path: Path, *, new: bool = False) -> int:
    """
    Open or create a file that only its owner can access, and return a read-write descriptor.

    With *new*, raise ``FileExistsError`` if the file already exists.
    """
    return os.open(
        path, os.O_RDWR | os.O_CREAT | _BINARY_FLAG | (os.O_EXCL if new else 0), _PRIVATE_FILE
    )


@contextmanager
def locked(path: Path, *, wait: bool) -> Iterator[None]:
    """
    Hold an exclusive lock on the file *path*, creating it and its folder if necessary.

    The operating system releases the lock when the process ends, however it ends. Raise ``BlockingIOError``
    if the file is already locked and *wait* is false.
    """
    path.parent.mkdir(parents=True, exist_ok=True, mode=_PRIVATE_FOLDER)
    file = open_private(path)
    holder = os.getpid()
    try:
        _lock(file, wait=wait)
        yield
    finally:
        # A forked child shares the lock: closing alone would leave it held, and the child must not release it.
        if os.getpid() == holder:
            _unlock(file)
        os.close(file)


def write_every_letter(*streams: Any) -> None:
    """
    Switch streams that cannot encode Vietnamese to UTF-8, so that printing a message never raises an error.

    Windows uses such a code page for any output that is not a console: a file, a pipe or a scheduled task.
    """
    for stream in streams:
        if not hasattr(stream, "reconfigure"):
            continue
        try:
            _SAMPLE_CHARACTERS.encode(stream.encoding)
        except UnicodeEncodeError:
            stream.reconfigure(encoding="utf-8")
        stream.reconfigure(errors="backslashreplace")


if sys.platform == "win32":
    import msvcrt

    def sync_folder(folder: Path) -> None:
        """Do nothing: Windows cannot open a folder for syncing and persists new directory entries by itself."""

    def _lock(file: int, *, wait: bool) -> None:
        while True:
            try:
                # LK_LOCK gives up after ten seconds, but the lock may be held for longer.
                msvcrt.locking(file, msvcrt.LK_LOCK if wait else msvcrt.LK_NBLCK, 1)
            except OSError:
                if not wait:
                    raise BlockingIOError from None
            else:
                return

    def _unlock(file: int) -> None:
        """Do nothing: Windows has no fork, so closing the file releases the lock."""
else:
    import fcntl

    def sync_folder(folder: Path) -> None:
        """Flush a folder's directory entries to disk, so that new files survive a crash."""
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)

    def _lock(file: int, *, wait: bool) -> None:
        fcntl.flock(file, fcntl.LOCK_EX if wait else fcntl.LOCK_EX | fcntl.LOCK_NB)

    def _unlock(file: int) -> None:
        fcntl.flock(file, fcntl.LOCK_UN)
