"""The backup scheduler, which runs the tasks that are due and records their results."""

import secrets
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from datetime import datetime, timedelta
from typing import Final

import structlog

from services.backup_schedule.backup_folder import BackupFolder, BackupRunningError
from services.backup_schedule.backup_rules import VAULT_AGE, is_due
from services.backup_schedule.backup_state import (
    AnyTask,
    Contents,
    Failure,
    Schedule,
    TaskState,
    read_record,
    write_record,
)
from services.backup_schedule.extra_rules import (
    has_grown,
    is_extra_backup_due,
    is_extra_upload_due,
    newest_backup,
)
from services.backup_schedule.live_log import LiveLog
from services.backup_schedule.running_time import RunningTime
from services.backup_schedule.task_process import (
    TaskFailedError,
    TaskRunner,
    cpu_seconds,
)
from services.backup_schedule.vault_care import delete_expired_rows
from services.backups.atomic_folder import has_hard_links
from services.backups.backup_marker import FILE as MARKER_FILE
from services.backups.backup_marker import (
    BackupMarker,
    as_checked,
    has_changed,
    read_marker,
)
from services.backups.changed_files import FileInspector
from services.backups.destination import (
    SCHEDULE_FILE,
    WrongFolderError,
    check_folder,
    log_identifier,
    require_folder,
)
from services.backups.history import History, LogEnd
from services.backups.marker import read_backup_marker, record_verification
from services.backups.retention import BackupName, ExpiryTime
from services.backups.rotation import KEPT_EXTRAS, select_expired, select_superseded
from services.common.installation.home_folder import RECORD
from services.common.installation.reaching import FolderSilentError, reach
from services.vault.store import VaultUnavailableError
from thidua.file_presence import may_exist
from thidua.language import both
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
lazy from services.backup_schedule.backup_settings import BackupScheduleSettings

log = structlog.get_logger(__name__)

SAVE_INTERVAL: Final = timedelta(minutes=10)
"""How often an idle scheduler stores its running time."""


class BackupScheduler:
    """
    The scheduled backups of one machine. The tasks read the same settings from *environment*.

    *uptime* and *cpu_time* are clocks in seconds that never jump. The methods block while the backup folder is
    silent, so the caretaker runs the tasks in a thread of their own, and reads the state through ``reach``.
    """

    def __init__(
        self,
        settings: BackupScheduleSettings,
        environment: Mapping[str, str],
        now: Callable[[], datetime],
        uptime: Callable[[], float] = time.monotonic,
        cpu_time: Callable[[], float] = cpu_seconds,
    ) -> None:
        self.settings = settings.checked()
        self.live_log = LiveLog(settings)
        self.runner = TaskRunner(environment, settings.backup_reserve)
        self._now = now
        self._uptime = uptime
        self._cpu_time = cpu_time
        self._counted_until = uptime()
        self._last_seen: Schedule | None = None
        self._is_unsaved = False
        self._grown_at: datetime | None = None
        self._inspector = FileInspector()

    def schedule(self, now: datetime) -> Schedule | None:
        """
        Return the progress of the configured tasks, or ``None`` if the log has not been initialised.

        Raises ``WrongFolderError``, because the progress is stored in the backup folder.
        """
        identifier = log_identifier(self.settings.home)
        folder = self.settings.backup_dir
        if identifier is None:
            return None
        self._check_folder()
        known = self._last_seen if self._last_seen and self._last_seen.log == identifier else None
        stored = None
        if folder is not None and not self._is_unsaved:
            stored = read_record(Schedule, folder / SCHEDULE_FILE, identifier)
        source = stored or known or Schedule(log=identifier, series=secrets.token_hex(4))
        schedule = Schedule(
            log=identifier, series=source.series, running_time=_stored_running_time(source, now)
        )
        for task, target in self._targets().items():
            states = (each.all_tasks.get(task) for each in (source, known) if each)
            state = next(
                (state for state in states if state and state.target == target),
                TaskState(target=target, since=now),
            )
            schedule = schedule.with_task(task, self._as_on_disk(task, state, source))
        self._last_seen = schedule
        return schedule

    def running_time(self, schedule: Schedule, now: datetime) -> RunningTime:
        """Return the running time at *now*, given the stored *schedule*."""
        elapsed = timedelta(seconds=self._uptime() - self._counted_until)
        return _stored_running_time(schedule, now).advanced(now, elapsed)

    def read_latest(self, schedule: Schedule) -> BackupMarker | None:
        """Return the marker of the latest backup, if that backup belongs to this schedule and still exists."""
        folder = self.settings.backup_dir
        if folder is None or (marker := read_marker(folder / MARKER_FILE)) is None:
            return None
        name = BackupName.parse(marker.folder)
        is_own = name is not None and name.series == schedule.series
        if is_own and may_exist(folder / marker.folder):
            return as_checked(marker, folder)
        return None

    def read_latest_extra(self, schedule: Schedule) -> BackupMarker | None:
        """Return the marker of the extra backup that was made last, if it still exists."""
        state = schedule.extra_tasks.get("extra-backup")
        if state is None or state.saved is None:
            return None
        path = self.settings.require_backup_dir() / str(BackupName(state.saved, schedule.series))
        if not may_exist(path) or (marker := read_backup_marker(path)) is None:
            return None
        return as_checked(marker, path.parent)

    def read_changed(self, schedule: Schedule) -> list[BackupMarker]:
        """Return the markers of this schedule's backups whose manifest has changed since it was verified."""
        folder = self._folder
        own = (folder.path / str(name) for name in folder.names() if name.series == schedule.series)
        marked = ((path, read_backup_marker(path)) for path in own)
        return [marker for path, marker in marked if marker and has_changed(path, marker)]

    async def inspect_newest(self) -> None:
        """Mark the latest backup and the latest extra one as failed if their files have changed, which makes them due again."""
        with suppress(BackupRunningError, WrongFolderError, FolderSilentError, OSError):
            self.require_folder()
            if not self._targets() or (schedule := self.schedule(self._now())) is None:
                return
            self._inspector.next_round()
            for marker in (self.read_latest(schedule), self.read_latest_extra(schedule)):
                if marker is None or marker.proof == "fails":
                    continue
                backup = self._folder.path / marker.folder
                if not self._inspector.is_damaged(backup):
                    continue
                # A task may have deleted it meanwhile, or the share may have been away.
                with self._folder.lock():
                    if not has_changed(backup, marker) and self._inspector.is_damaged(backup):
                        record_verification(backup, "fails", self._now())
                        log.error("backup_damaged", name=marker.folder)

    async def run_due_tasks(self) -> None:
        """Run the tasks that are due, unless another process is running one. The status reports an unusable folder."""
        with suppress(BackupRunningError, WrongFolderError, FolderSilentError):
            self.require_folder()
            self._keep_running_time()
            for task in self._targets():
                if not await self._is_due(task):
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

    async def run(self, task: AnyTask) -> Failure | None:
        """
        Run one of the schedule's tasks, record the result, and return the failure if any.

        Raises ``BackupRunningError``, ``WrongFolderError`` or ``FolderSilentError``.
        """
        self.require_folder()
        began = self._now()
        cpu_before = self._cpu_time()
        with ExitStack() as stack:
            try:
                lock = stack.enter_context(self._folder.lock())
                schedule = self._count_running_time(self._require_schedule())
                self._save_before_task(schedule)
                saved, contents = await self._run_task(task, schedule, lock)
            except (TaskFailedError, FolderSilentError, OSError) as error:
                return self._record_failure(task, error)
            used = self._cpu_time() - cpu_before
            state = schedule.all_tasks[task].succeeded(saved, contents, began, self._now(), used)
            with suppress(OSError):
                self._save(schedule.after_success(task, state))
        return None

    def require_folder(self) -> None:
        """Raise ``WrongFolderError`` or ``FolderSilentError`` unless the tasks, if any, can use the backup folder."""
        if self._targets():
            require_folder(self.settings.home, self._folder.path)

    @property
    def _folder(self) -> BackupFolder:
        return BackupFolder(self.settings.require_backup_dir())

    def _targets(self) -> dict[AnyTask, str]:
        """Return the configured tasks in the order in which they run, each with the place that it writes to."""
        settings = self.settings
        if settings.backup_dir is None or not settings.backup_hours:
            return {}
        targets: dict[AnyTask, str] = {"backup": "local"}
        if settings.vault_url and settings.vault_backup_dir:
            targets["vault"] = str(settings.vault_backup_dir)
        if (address := settings.bucket_address) is not None:
            targets["bucket"] = str(address)
        if settings.backup_extra_minutes:
            targets["extra-backup"] = "local"
            if address is not None:
                targets["extra-bucket"] = str(address)
        return targets

    def _check_folder(self) -> None:
        if self._targets():
            check_folder(self.settings.home, self._folder.path)

    def _keep_running_time(self) -> None:
        """Store the running time now and then, and at once if the clock has jumped or a hold has ended."""
        now = self._now()
        if not self._targets() or (schedule := self.schedule(now)) is None:
            return
        stored = _stored_running_time(schedule, now)
        has_same_hold = self.running_time(schedule, now).held_until == stored.held_until
        if has_same_hold and abs(now - stored.seen) < SAVE_INTERVAL:
            return
        # The next task reports a folder that cannot be written.
        with suppress(OSError, BackupRunningError), self._folder.lock():
            self._save(self._count_running_time(self._require_schedule()))

    def _count_running_time(self, schedule: Schedule) -> Schedule:
        """Return *schedule* with the running time until now. The caller must save it."""
        names = self._folder.names()
        if (vault := self.settings.vault_backup_dir) is not None:
            with suppress(OSError, FolderSilentError):
                names += reach(vault, BackupFolder(vault).names)
        now = self._now()
        uptime = self._uptime()
        elapsed = timedelta(seconds=uptime - self._counted_until)
        self._counted_until = uptime
        running_time = _stored_running_time(schedule, now).advanced(now, elapsed, names)
        return schedule.model_copy(update={"running_time": running_time})

    def _expiry_time(self, schedule: Schedule) -> ExpiryTime:
        now = self._now()
        return _stored_running_time(schedule, now).expiry_time(now)

    def _as_on_disk(self, task: AnyTask, state: TaskState, schedule: Schedule) -> TaskState:
        """Correct a state by the markers: a backup may have been deleted, or found damaged by a later check."""
        if task == "backup":
            name = _name_if_good(self.read_latest(schedule))
        elif task == "extra-backup":
            name = _name_if_good(self.read_latest_extra(schedule))
        else:
            return state
        saved = name and name.made
        if saved == state.saved:
            return state
        return state.model_copy(update={"saved": saved, "contents": None})

    async def _is_due(self, task: AnyTask) -> bool:
        now = self._now()
        if (schedule := self.schedule(now)) is None:
            return False
        if task == "extra-bucket":
            return is_extra_upload_due(schedule, now)
        if task != "extra-backup":
            return is_due(task, schedule, self.settings.interval, now)
        if (live := await self.live_log.read_contents()) is None:
            return False
        if not has_grown(live, newest_backup(schedule).contents):
            self._grown_at = None
            return False
        self._grown_at = self._grown_at or now
        delay = timedelta(minutes=self.settings.backup_extra_minutes)
        return is_extra_backup_due(schedule, self._grown_at, delay, now)

    async def _run_task(
        self, task: AnyTask, schedule: Schedule, lock: int
    ) -> tuple[datetime, Contents | None]:
        """Run a task and return the time and the contents of the backup that it stored."""
        name = BackupName(self._now().replace(microsecond=0), schedule.series)
        if task == "vault":
            await self._back_up_vault(name, schedule, lock)
            return name.made, None
        if task == "bucket":
            return await self._upload(schedule.tasks["backup"], schedule.series, task, lock)
        if task == "extra-bucket":
            source = schedule.extra_tasks["extra-backup"]
            return await self._upload(source, schedule.series, task, lock)
        return name.made, await self._back_up_log(task, name, schedule, lock)

    async def _upload(
        self, source: TaskState, series: str, task: AnyTask, lock: int
    ) -> tuple[datetime, Contents | None]:
        if source.saved is None:
            raise TaskFailedError(both("chưa có bản sao lưu", "there is no backup yet"))
        await self.runner.run((task, str(BackupName(source.saved, series))), lock, None)
        return source.saved, source.contents

    async def _back_up_vault(self, name: BackupName, schedule: Schedule, lock: int) -> None:
        folder = BackupFolder(self.settings.vault_backup_dir or self._folder.path)
        # First, so that the new backup lacks them. Its task reports a vault that cannot be opened.
        # A new schedule, as after a recovery, has no earlier date that would give a wrong clock away.
        if schedule.tasks["vault"].saved is not None:
            with suppress(VaultUnavailableError):
                delete_expired_rows(self.settings, self._expiry_time(schedule))
        reach(folder.path, folder.create)
        try:
            await self.runner.run(("vault", str(name)), lock, folder)
        finally:
            expired = self._expiry_time(schedule).select_older_than(folder.names(), VAULT_AGE)
            folder.delete(name.series, expired)

    async def _back_up_log(
        self, task: AnyTask, name: BackupName, schedule: Schedule, lock: int
    ) -> Contents | None:
        folder = self._folder
        if task == "backup":
            # Rotating first frees space, and expires old backups even while new ones fail.
            self._delete_expired(schedule, _name_if_good(self.read_latest(schedule)))
        arguments: tuple[str, ...] = (task, str(name))
        # Even a backup that failed a later check may hold the last intact copy of an evidence file.
        if previous := self.read_latest_extra(schedule) or self.read_latest(schedule):
            arguments += (previous.folder,)
        live = await self.live_log.read_contents()
        # The new backup replaces the latest one's marker.
        changed = self.read_changed(schedule)
        await self.runner.run(arguments, lock, folder)
        self._grown_at = None
        if task == "backup":
            self._delete_expired(schedule, name)
        try:
            manifest = folder.read_manifest(name)
            history = History.of_backup(folder.path / str(name), manifest)
            for marker in changed:
                folder.set_aside(marker, history)
            self._delete_superseded(name, history)
        except (ArchiveFaultError, ArchiveUnreadableError) as error:
            raise TaskFailedError(str(error)) from None
        if live is None:
            return Contents(end=LogEnd.of_backup(manifest))
        # The manifest's own counts leave out damaged files and dry runs, which would then look new for ever.
        return Contents(end=LogEnd.of_backup(manifest), waiting=live.waiting, files=live.files)

    def _delete_expired(self, schedule: Schedule, last_good: BackupName | None) -> None:
        if last_good is not None:
            folder = self._folder
            when = self._expiry_time(schedule)
            expired = select_expired(folder, self.settings.retention, last_good, when)
            folder.delete(last_good.series, expired)
            damaged = folder.damaged
            age = self.settings.retention.longest_for_extras
            damaged.delete(last_good.series, when.select_older_than(damaged.names(), age))

    def _delete_superseded(self, new: BackupName, history: History) -> None:
        folder = self._folder
        with folder.work_folder() as work:
            can_share = has_hard_links(work)
        kept = KEPT_EXTRAS
        if not can_share:
            # Each backup then takes the space of all evidence again.
            kept = 1
        folder.delete(new.series, select_superseded(folder, new, history, self._now(), kept))

    def _record_failure(self, task: AnyTask, error: Exception) -> Failure:
        schedule = self._require_schedule()
        state = schedule.all_tasks[task]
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
        self._check_folder()
        self._last_seen = schedule
        self._is_unsaved = True
        write_record(self._folder.path / SCHEDULE_FILE, schedule)
        self._is_unsaved = False

    def _save_before_task(self, schedule: Schedule) -> None:
        """Store the schedule. Raise ``OSError`` only if its series, which names the backups, is not on disk."""
        try:
            self._save(schedule)
        except OSError:
            # On a full disk the task must still run, because it deletes the expired backups.
            stored = read_record(Schedule, self._folder.path / SCHEDULE_FILE, schedule.log)
            if stored is None or stored.series != schedule.series:
                raise

    def _require_schedule(self) -> Schedule:
        if (schedule := self.schedule(self._now())) is None:
            raise FileNotFoundError(self.settings.home / RECORD)
        return schedule


def _stored_running_time(schedule: Schedule, now: datetime) -> RunningTime:
    if schedule.running_time is not None:
        return schedule.running_time
    # Without a record, the clock was last read for the latest backup.
    saved = (state.saved for state in schedule.all_tasks.values() if state.saved is not None)
    return RunningTime(seen=max(saved, default=now))


def _name_if_good(marker: BackupMarker | None) -> BackupName | None:
    if marker is None or marker.proof == "fails":
        return None
    return BackupName.parse(marker.folder)
