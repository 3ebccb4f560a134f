"""
The pause of a running ``thidua serve``, during which a command has its data folder.

The command holds a lock, and the system stays stopped for as long. So it starts again however the command ends.
"""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Final

from services.tools.installation.served.data_folder import DataFolder, FolderInUseError
from thidua.file_presence import exists
from thidua.operating_system import locked

STOP_SECONDS: Final = 120.0
_POLL_SECONDS: Final = 0.1


def is_pause_requested(folder: DataFolder) -> bool:
    try:
        # Taking the lock would create its file, even in a data folder that was deleted or unmounted.
        if not exists(folder.pause_file):
            return False
        with locked(folder.pause_file, wait=False):
            return False
    except OSError as error:
        # A failing disk must not end the system.
        return isinstance(error, BlockingIOError)


@contextmanager
def pausing(folder: DataFolder) -> Iterator[None]:
    """Lock the *folder*, after any ``thidua serve`` has stepped aside. Raise :class:`FolderInUseError` if it stays in use."""
    with locked(folder.pause_file, wait=True), ExitStack() as stack:
        deadline = time.monotonic() + STOP_SECONDS
        while not _try_lock(folder, stack):
            if time.monotonic() > deadline:
                raise FolderInUseError(folder.path)
            time.sleep(_POLL_SECONDS)
        yield


@contextmanager
def resuming(folder: DataFolder) -> Iterator[None]:
    """Lock the *folder* again, once the pause has ended and no other command uses it."""
    with ExitStack() as stack:
        with locked(folder.pause_file, wait=True):
            while not _try_lock(folder, stack):
                time.sleep(_POLL_SECONDS)
        yield


def _try_lock(folder: DataFolder, stack: ExitStack) -> bool:
    try:
        stack.enter_context(folder.lock_exclusively())
    except FolderInUseError:
        return False
    return True
