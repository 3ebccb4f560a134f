"""
The child process in which a backup task runs.

The caretaker therefore stays small, survives a task that runs out of memory, and can stop one that fills the disk.
"""

import asyncio
import hashlib
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import structlog

from thidua.cli.terminal import LANGUAGE_VARIABLE
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua.temporary import temporary_folder
from thidua_server.service.daemon_threads import start_thread
lazy from services.backup_schedule.backup_folder import BackupFolder

log = structlog.get_logger(__name__)

TASK_COMMAND: Final = (
    sys.executable,
    "-P",
    "-m",
    "services.backup_schedule.backup_tasks",
)
TASK_HOURS: Final = 12
WATCH_SECONDS: Final = 0.25
EXIT_INVALID: Final = 4
MAX_REASON_LENGTH: Final = 600


class TaskFailedError(ThiduaError):
    """A task failed or was stopped. ``is_invalid`` means that a backup failed verification."""

    def __init__(self, reason: str, *, is_invalid: bool = False) -> None:
        super().__init__(" ".join(reason.split())[:MAX_REASON_LENGTH])
        self.is_invalid = is_invalid


@dataclass(frozen=True, slots=True)
class TaskRunner:
    """A runner of tasks that read their settings from ``environment``, and must leave ``reserve`` bytes free."""

    environment: Mapping[str, str]
    reserve: int

    async def run(self, arguments: tuple[str, ...], lock: int, folder: BackupFolder | None) -> None:
        """Run a task's process, and stop it if the disk of the *folder* that it writes to gets too full."""
        environment = dict(self.environment)
        # The child's errors are stored, for readers of either language.
        environment.pop(LANGUAGE_VARIABLE, None)
        with ExitStack() as stack:
            if folder is not None:
                stack.enter_context(folder.work_folder())
                environment["TMPDIR"] = stack.enter_context(_local_scratch_folder(folder))
            self._check_reserve(folder)
            # The child inherits the lock. If this process is killed, nothing deletes what the child still reads.
            child = subprocess.Popen(  # noqa: ASYNC220, S603 - a fixed command, on a loop that cannot watch children
                (*TASK_COMMAND, *arguments),
                env=environment,
                stdin=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
                pass_fds=[lock],
            )
            try:
                output = await self._watch(child, folder)
            finally:
                child.kill()
                child.wait()
        if child.returncode:
            reason = _describe_exit(child.returncode, output)
            raise TaskFailedError(reason, is_invalid=child.returncode == EXIT_INVALID)
        if output:
            log.warning("backup_task_output", task=arguments[0], output=output[:MAX_REASON_LENGTH])

    async def _watch(self, child: subprocess.Popen[bytes], folder: BackupFolder | None) -> str:
        """Wait for the end of a task, and return its error output."""
        ended = asyncio.wrap_future(start_thread(child.communicate))
        try:
            async with asyncio.timeout(TASK_HOURS * 3600):
                while not (await asyncio.wait([ended], timeout=WATCH_SECONDS))[0]:
                    self._check_reserve(folder)
        except TimeoutError:
            reason = both(
                f"quá {TASK_HOURS} giờ chưa xong", f"not finished after {TASK_HOURS} hours"
            )
            raise TaskFailedError(reason) from None
        return ended.result()[1].decode(errors="replace")

    def _check_reserve(self, folder: BackupFolder | None) -> None:
        if folder is not None and (shortage := folder.describe_shortage(self.reserve)):
            raise TaskFailedError(shortage)


def cpu_seconds() -> float:
    """Return the CPU time that this thread and all finished tasks have used."""
    times = os.times()
    return time.thread_time() + times.children_user + times.children_system


def _local_scratch_folder(folder: BackupFolder) -> TemporaryDirectory[str]:
    """Return a folder for the read models that a verification builds, because SQLite cannot lock a file on a share."""
    prefix = f"thidua-backup-{hashlib.sha256(bytes(folder.path)).hexdigest()[:12]}-"
    # A killed caretaker leaves one behind, with personal data.
    for leftover in Path(temporary_folder()).glob(f"{prefix}*"):
        shutil.rmtree(leftover, ignore_errors=True)
    return TemporaryDirectory(prefix=prefix, dir=temporary_folder())


def _describe_exit(code: int, output: str) -> str:
    if code < 0:
        return both(
            f"bị dừng bởi tín hiệu {-code}, có thể do thiếu bộ nhớ",
            f"killed by signal {-code}, possibly for lack of memory",
        )
    return output or concat(both("mã thoát", "exit code"), f" {code}")
