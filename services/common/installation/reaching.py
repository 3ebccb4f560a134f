"""
Access with a deadline to a folder that may be a network share.

A call into an NFS mount whose server is silent never returns, and cannot be interrupted. It therefore runs in a
thread that may be left behind. Each folder has at most one such thread.
"""

import os
import threading
import time
from collections.abc import Callable
from concurrent import futures
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from services.common.installation.suggestions import restart_after_mounting
from thidua.errors import RetryError
from thidua.language import both, concat
from thidua_server.service.daemon_threads import start_thread

ANSWER_SECONDS: Final = 20.0
"""Long enough for a NAS to wake its disks."""
QUICK_SECONDS: Final = 2.5
"""Short enough for the caretaker to answer a request for its status before that times out."""


class FolderSilentError(RetryError):
    """A folder has not answered in time."""

    remedy = both("Hãy thử lại khi ổ đó trả lời.", "Try again when it answers.")

    def __init__(self, folder: Path) -> None:
        restart = restart_after_mounting()
        super().__init__(
            concat(
                both("thư mục sao lưu không trả lời", "the backup folder does not answer"),
                f": {folder}: ",
                both(
                    f"hãy kiểm tra NAS và đường mạng; nếu phải gắn lại ổ, sau đó {restart.vi}",
                    f"check the NAS and the network; if you have to mount it again, then {restart.en}",
                ),
            )
        )


class _Call(NamedTuple):
    began: float
    outcome: futures.Future[None]


_calls: Final[dict[tuple[int, Path], _Call]] = {}
"""The latest call into each folder, by process, because a forked process has none of its parent's threads."""
_calls_lock: Final = threading.Lock()


def reach[T](folder: Path, work: Callable[[], T], seconds: float | None = None) -> T:
    """
    Return the result of *work*, which reads *folder*, or raise :class:`FolderSilentError` after *seconds*.

    While an earlier call has been waiting for that long, the error is raised at once and *work* does not run.
    """
    seconds = seconds or ANSWER_SECONDS
    deadline = time.monotonic() + seconds
    key = os.getpid(), folder
    results: list[T] = []

    def ask() -> None:
        # Unlike a file's content, the free space is never taken from a cache.
        with suppress(OSError):
            os.statvfs(folder)
        results.append(work())

    while True:
        with _calls_lock:
            is_own = key not in _calls or _calls[key].outcome.done()
            if is_own:
                _calls[key] = _Call(time.monotonic(), start_thread(ask))
            call = _calls[key]
        remaining = min(deadline, call.began + seconds) - time.monotonic()
        if not futures.wait([call.outcome], max(0, remaining)).done:
            raise FolderSilentError(folder)
        if is_own:
            call.outcome.result()
            return results[0]


def real_path(folder: Path, seconds: float | None = None) -> Path:
    """Return the absolute path of *folder*, with its links resolved unless it is silent."""
    try:
        return reach(folder, folder.resolve, seconds)
    except FolderSilentError:
        return Path(os.path.abspath(folder))  # noqa: PTH100 - unlike resolve, it reads nothing
