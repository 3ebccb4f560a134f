"""Private temporary folders. What a killed command leaves of one is removed when the next is made."""

import fcntl
import os
import shutil
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory, gettempdir
from typing import Final

_MEMORY_FOLDER: Final = "/dev/shm"  # noqa: S108 - only the parent of a private temporary folder


def folder_for_keys() -> AbstractContextManager[Path]:
    """Return a temporary folder, in memory where the system has such a place, so that no plain key reaches a disk."""
    parent = _MEMORY_FOLDER if os.access(_MEMORY_FOLDER, os.W_OK) else gettempdir()
    return scratch_folder("thidua-keys-", Path(parent))


@contextmanager
def scratch_folder(
    prefix: str, parent: Path, stop_using: Callable[[Path], None] = lambda _folder: None
) -> Iterator[Path]:
    """Yield a new folder in *parent*. *stop_using* ends the processes that still work in an abandoned one."""
    for folder in parent.glob(f"{prefix}*"):
        with suppress(OSError), _lock(folder):
            # An empty folder may be one that its owner is about to lock.
            if folder.lstat().st_uid == os.geteuid() and any(folder.iterdir()):
                stop_using(folder)
                shutil.rmtree(folder)
    with TemporaryDirectory(prefix=prefix, dir=parent) as name, _lock(Path(name), wait=True):
        yield Path(name).resolve()


@contextmanager
def _lock(folder: Path, *, wait: bool = False) -> Iterator[None]:
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX if wait else fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
    finally:
        os.close(descriptor)
