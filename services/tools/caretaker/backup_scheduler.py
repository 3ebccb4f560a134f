"""
The backup scheduler, which runs the tasks that are due and records their results.

Each task runs in a child process. The caretaker therefore stays small, survives a task that runs out of
memory, and can stop one that fills the disk.
"""

from __future__ import annotations

import asyncio
import fcntl
import hashlib
import os
import secrets
import shutil
import sys
from contextlib import ExitStack, contextmanager, suppress
from datetime import timedelta
from typing import TYPE_CHECKING, Final

import structlog

from services.tools.backup.retention import BackupName, parse_backup_names
from services.tools.caretaker.backup_rules import (
    assess_backups,
    is_due,
    select_expired_vault_backups,
)
from services.tools.caretaker.backup_state import (
    COPIES_FILE,
    EVIDENCE_FILE,
    SCHEDULE_FILE,
    WORK_FOLDER,
    Copies,
    EvidenceGaps,
    Failure,
    Schedule,
    TaskState,
    read_record,
    write_record,
)
from services.tools.operations.backup_marker import FILE as MARKER_FILE
from services.tools.operations.backup_marker import read_marker
from services.tools.operations.backup_report import BackupReport
from services.tools.operations.suggestions import Installation
from thidua._language import both, concat
from thidua.cli._terminal import LANGUAGE_VARIABLE
from thidua.errors import RetryError, ThiduaError

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping
    from datetime import datetime
    from pathlib import Path

    from services.tools.caretaker.backup_settings import BackupScheduleSettings
    from services.tools.caretaker.backup_state import Task
    from services.tools.operations.backup_marker import BackupMarker

log = structlog.get_logger(__name__)

GENESIS_RECORD: Final = "founded.json"
TASK_COMMAND: Final = (sys.executable, "-P", "-m", "services.tools.caretaker.backup_tasks")
TASK_HOURS: Final = 12
WATCH_SECONDS: Final = 0.25
EXIT_INVALID: Final = 4
MAX_REASON_LENGTH: Final = 600
PRIVATE: Final = 0o700
MIB: Final = 1 << 20


class BackupRunningError(RetryError):
    """Another process is running a backup task in the same folder."""

    def __init__(self, folder: Path) -> None:
        super().__init__(
            concat(f"{folder}: ", both("đang có một lần sao lưu khác", "another backup is running"))
        )


class TaskFailedError(ThiduaError):
    """A task failed or was stopped. ``is_invalid`` means that a backup failed verification."""

    def __init__(self, reason: str, *, is_invalid: bool = False) -> None:
        super().__init__(" ".join(reason.split())[:MAX_REASON_LENGTH])
        self.is_invalid = is_invalid


def log_identifier(home: Path) -> str | None:
    """Return the hash of the log's genesis record, or ``None`` if the log has not been initialised."""
    try:
        return hashlib.sha256((home / GENESIS_RECORD).read_bytes()).hexdigest()
    except FileNotFoundError:
        return None


class BackupScheduler:
    """The scheduled backups of one machine. The tasks read the same settings from *environment*."""

    def __init__(
        self,
        settings: BackupScheduleSettings,
        environment: Mapping[str, str],
        now: Callable[[], datetime],
    ) -> None:
        self._settings = settings.checked()
        self._installation = Installation.from_environment(environment)
        self._environment = environment
        self._now = now
        self._interval = timedelta(hours=settings.backup_hours)
        self._last_seen: Schedule | None = None
        self._is_unsaved = False

    def report(self, now: datetime) -> BackupReport:
        """Return the state of the backups. The report is empty until the log has been initialised."""
        try:
            schedule = self.schedule(now)
        except OSError as error:
            message = concat(
                both("không đọc được trạng thái sao lưu", "cannot read the state of the backups"),
                ": ",
                error,
            )
            return BackupReport(problems={"backup-state": message})
        if schedule is None:
            return BackupReport()
        folder = self._settings.backup_dir
        copies = folder and read_record(Copies, folder / COPIES_FILE, schedule.log)
        return assess_backups(
            schedule,
            self._read_latest(schedule),
            copies or Copies(log=schedule.log),
            self._settings.key_digests,
            self._interval,
            now,
            read_record(EvidenceGaps, folder / EVIDENCE_FILE, schedule.log) if folder else None,
            folder=folder,
            installation=self._installation,
        )

    def schedule(self, now: datetime) -> Schedule | None:
        """Return the progress of the configured tasks, or ``None`` if the log has not been initialised."""
        identifier, folder = log_identifier(self._settings.home), self._settings.backup_dir
        if identifier is None:
            return None
        known = self._last_seen if self._last_seen and self._last_seen.log == identifier else None
        stored = None
        if folder is not None and not self._is_unsaved:
            stored = read_record(Schedule, folder / SCHEDULE_FILE, identifier)
        schedule = stored or known or Schedule(log=identifier, series=secrets.token_hex(4))
        tasks: dict[Task, TaskState] = {}
        for task, target in self._targets().items():
            states = (source.tasks.get(task) for source in (schedule, known) if source)
            tasks[task] = next(
                (state for state in states if state and state.target == target),
                TaskState(target=target, since=now),
            )
        if tasks:
            # The marker is authoritative: a backup may have been deleted, or found damaged by a later check.
            last_good = self._last_good(schedule)
            tasks["backup"] = tasks["backup"].model_copy(
                update={"saved": last_good and last_good.made}
            )
        self._last_seen = schedule.model_copy(update={"tasks": tasks})
        return self._last_seen

    async def run_due_tasks(self) -> None:
        """Run the tasks that are due, unless another process is running one."""
        with suppress(BackupRunningError):
            for task in self._targets():
                now = self._now()
                schedule = self.schedule(now)
                if schedule is None or not is_due(task, schedule, self._interval, now):
                    continue
                if (failure := await self.run(task)) is None:
                    log.info("backup_task_succeeded", task=task)
                else:
                    log.error(
                        "backup_task_failed",
                        task=task,
                        attempt=failure.count,
                        reason=failure.reason,
                    )

    async def run(self, task: Task) -> Failure | None:
        """Run one of the schedule's tasks, record the result, and return the failure if any. Raises :class:`BackupRunningError`."""
        folder = self._settings.require_backup_dir()
        with ExitStack() as stack:
            try:
                lock = stack.enter_context(_lock_folder(folder))
                schedule = self._require_schedule()
                self._save_before_task(schedule)
                saved = await self._run_task(task, schedule, lock)
            except (TaskFailedError, OSError) as error:
                return self._record_failure(task, error)
            state = schedule.tasks[task].model_copy(update={"saved": saved, "failure": None})
            with suppress(OSError):
                self._save(schedule.with_task(task, state))
        return None

    def _targets(self) -> dict[Task, str]:
        """Return the configured tasks in the order in which they run, each with the place that it writes to."""
        settings = self._settings
        if settings.backup_dir is None or not settings.backup_hours:
            return {}
        targets: dict[Task, str] = {"backup": "local"}
        if settings.vault_url and settings.vault_backup_dir:
            targets["vault"] = str(settings.vault_backup_dir)
        if (address := settings.bucket_address) is not None:
            targets["bucket"] = str(address)
        return targets

    async def _run_task(self, task: Task, schedule: Schedule, lock: int) -> datetime:
        """Run a task and return the time of the data that it stored."""
        folder, last_good = self._settings.require_backup_dir(), self._last_good(schedule)
        name = BackupName(self._now().replace(microsecond=0), schedule.series)
        if task == "bucket":
            if last_good is None:
                raise TaskFailedError(both("chưa có bản sao lưu", "there is no backup yet"))
            await self._run_child((task, str(last_good)), lock, None)
            return last_good.made
        if task == "vault":
            folder = self._settings.vault_backup_dir or folder
            folder.mkdir(mode=PRIVATE, parents=True, exist_ok=True)
            try:
                await self._run_child((task, str(name)), lock, folder)
            finally:
                expired = select_expired_vault_backups(list_backups(folder), self._now())
                await asyncio.to_thread(_delete_backups, folder, expired)
            return name.made
        # Rotating first frees space, and expires old backups even while new ones fail.
        await self._rotate(folder, last_good)
        # Even a backup that failed a later check may hold the last intact copy of an evidence file.
        latest = self._read_latest(schedule)
        previous = () if latest is None else (latest.folder,)
        await self._run_child((task, str(name), *previous), lock, folder)
        await self._rotate(folder, name)
        return name.made

    async def _rotate(self, folder: Path, last_good: BackupName | None) -> None:
        if last_good is not None:
            retention = self._settings.retention
            expired = retention.select_expired(list_backups(folder), last_good, self._now())
            await asyncio.to_thread(_delete_backups, folder, expired)

    async def _run_child(self, arguments: tuple[str, ...], lock: int, folder: Path | None) -> None:
        """Run a task's process, and stop it if the disk of the *folder* that it writes to gets too full."""
        environment = dict(self._environment)
        # The child's errors are stored, for readers of either language.
        environment.pop(LANGUAGE_VARIABLE, None)
        with ExitStack() as stack:
            if folder is not None:
                environment["TMPDIR"] = str(stack.enter_context(_work_folder(folder)))
            self._check_reserve(folder)
            # The child inherits the lock, so that no second one starts if this process is killed.
            child = await asyncio.create_subprocess_exec(
                *TASK_COMMAND,
                *arguments,
                env=environment,
                stdin=asyncio.subprocess.DEVNULL,
                stderr=asyncio.subprocess.PIPE,
                pass_fds=[lock],
            )
            finished = asyncio.ensure_future(child.communicate())
            try:
                async with asyncio.timeout(TASK_HOURS * 3600):
                    while not (await asyncio.wait([finished], timeout=WATCH_SECONDS))[0]:
                        self._check_reserve(folder)
            except TimeoutError:
                reason = both(
                    f"quá {TASK_HOURS} giờ chưa xong", f"not finished after {TASK_HOURS} hours"
                )
                raise TaskFailedError(reason) from None
            finally:
                with suppress(ProcessLookupError):
                    child.kill()
                await finished
        output = finished.result()[1].decode(errors="replace")
        if child.returncode:
            reason = _describe_exit(child.returncode, output)
            raise TaskFailedError(reason, is_invalid=child.returncode == EXIT_INVALID)
        if output:
            log.warning("backup_task_output", task=arguments[0], output=output[:MAX_REASON_LENGTH])

    def _check_reserve(self, folder: Path | None) -> None:
        reserve = self._settings.backup_reserve
        if folder is not None and (free := shutil.disk_usage(folder).free) < reserve:
            raise TaskFailedError(
                concat(
                    f"{folder}: ",
                    both(
                        f"đĩa còn {free // MIB} MiB, dưới mức dự trữ",
                        f"the disk has {free // MIB} MiB free, less than the reserve",
                    ),
                    f" (THIDUA_BACKUP_RESERVE: {reserve // MIB} MiB)",
                )
            )

    def _record_failure(self, task: Task, error: Exception) -> Failure:
        schedule = self._require_schedule()
        state = schedule.tasks[task]
        failure = Failure(
            at=self._now(),
            count=1 if state.failure is None else state.failure.count + 1,
            reason=str(error),
            is_invalid=isinstance(error, TaskFailedError) and error.is_invalid,
        )
        with suppress(OSError):
            self._save(schedule.with_task(task, state.model_copy(update={"failure": failure})))
        return failure

    def _save(self, schedule: Schedule) -> None:
        """Store the schedule. If that fails, the copy in memory is used, so that the failure is still reported."""
        self._last_seen, self._is_unsaved = schedule, True
        write_record(self._settings.require_backup_dir() / SCHEDULE_FILE, schedule)
        self._is_unsaved = False

    def _save_before_task(self, schedule: Schedule) -> None:
        """Store the schedule. Raise ``OSError`` only if its series, which names the backups, is not on disk."""
        try:
            self._save(schedule)
        except OSError:
            # On a full disk the task must still run, because it deletes the expired backups.
            path = self._settings.require_backup_dir() / SCHEDULE_FILE
            stored = read_record(Schedule, path, schedule.log)
            if stored is None or stored.series != schedule.series:
                raise

    def _require_schedule(self) -> Schedule:
        if (schedule := self.schedule(self._now())) is None:
            raise FileNotFoundError(self._settings.home / GENESIS_RECORD)
        return schedule

    def _read_latest(self, schedule: Schedule) -> BackupMarker | None:
        """Return the marker of the latest backup, if that backup belongs to this schedule and still exists."""
        folder = self._settings.backup_dir
        if folder is None or (marker := read_marker(folder / MARKER_FILE)) is None:
            return None
        name = BackupName.parse(marker.folder)
        is_own = name is not None and name.series == schedule.series
        return marker if is_own and (folder / marker.folder).is_dir() else None

    def _last_good(self, schedule: Schedule) -> BackupName | None:
        marker = self._read_latest(schedule)
        return None if not marker or marker.proof == "fails" else BackupName.parse(marker.folder)


def list_backups(folder: Path) -> list[BackupName]:
    """Return the scheduled backups in *folder*, oldest first."""
    children = folder.iterdir() if folder.is_dir() else ()
    return parse_backup_names(
        child.name for child in children if child.is_dir() and not child.is_symlink()
    )


def _delete_backups(folder: Path, names: Iterable[BackupName]) -> None:
    for name in names:
        # Renamed first, so that an interruption leaves no incomplete folder with a backup's name.
        doomed = folder / WORK_FOLDER
        shutil.rmtree(doomed, ignore_errors=True)
        shutil.rmtree((folder / str(name)).rename(doomed))
        log.info("backup_deleted", name=str(name))


@contextmanager
def _work_folder(folder: Path) -> Iterator[Path]:
    work = folder / WORK_FOLDER
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir(mode=PRIVATE)
    try:
        yield work
    finally:
        shutil.rmtree(work, ignore_errors=True)


@contextmanager
def _lock_folder(folder: Path) -> Iterator[int]:
    """Create and lock *folder*, and yield the descriptor that holds the lock."""
    folder.mkdir(mode=PRIVATE, parents=True, exist_ok=True)
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise BackupRunningError(folder) from None
        yield descriptor
    finally:
        os.close(descriptor)


def _describe_exit(code: int, output: str) -> str:
    if code < 0:
        return both(
            f"bị dừng bởi tín hiệu {-code}, có thể do thiếu bộ nhớ",
            f"killed by signal {-code}, possibly for lack of memory",
        )
    return output or concat(both("mã thoát", "exit code"), f" {code}")
