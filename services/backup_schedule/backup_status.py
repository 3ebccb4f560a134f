"""The state of a scheduler's backups, as the status and the metrics report it."""

import asyncio
from collections.abc import Callable, Container
from contextlib import suppress
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Final

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_rules import assess_backups, warn_of_retention
from services.backup_schedule.backup_state import (
    BUCKET_FILE,
    EVIDENCE_FILE,
    BucketRotation,
    EvidenceGaps,
    Schedule,
    read_record,
)
from services.backup_schedule.copy_records import read_copies
from services.backup_schedule.extra_rules import last_duration, pause_after_backup
from services.backup_schedule.off_machine import is_on_same_disk
from services.backup_schedule.only_here_watch import OnlyHereWatch
from services.backup_schedule.uncopied import last_copied_position, last_copy_time
from services.backup_schedule.vault_care import warn_of_vault
from services.backups.backup_marker import as_checked
from services.backups.backup_report import (
    LATEST_GONE,
    STATE_UNKNOWN,
    BackupReport,
    ExtraBackups,
    Uncopied,
)
from services.backups.destination import WrongFolderError, is_confirmed
from services.backups.marker import read_backup_marker
from services.backups.retention import BackupName, oldest_first
from services.common.installation.key_digests import key_digests
from services.common.installation.reaching import QUICK_SECONDS, FolderSilentError, reach
from services.common.installation.suggestions import Installation
from thidua.clock import format_ms, parse_instant
from thidua.language import both, concat, message_of
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
lazy from services.backup_schedule.backup_scheduler import BackupScheduler
lazy from services.backup_schedule.live_log import LiveContents

LONGEST_ONLY_HERE: Final = timedelta(hours=1)
"""How long an entry may wait for an extra backup that should leave the machine."""
_UNREADABLE: Final = (
    WrongFolderError,
    FolderSilentError,
    OSError,
    ArchiveFaultError,
    ArchiveUnreadableError,
)


class BackupStatus:
    """The state of a scheduler's backups, with the latest measurement of the entries that exist only here."""

    def __init__(self, scheduler: BackupScheduler) -> None:
        self.scheduler = scheduler
        self.uncopied: Uncopied | None = None
        self._all_copied_at: datetime | None = None
        self._abandoned: Container[str] = ()
        self._only_here = OnlyHereWatch(scheduler)

    async def measure(self, now: datetime) -> None:
        """Measure what needs the stores, which :meth:`report` cannot wait for."""
        live = await self.scheduler.live_log.read_contents()
        self.uncopied = await measure_uncopied(self.scheduler, live, now)
        await self._only_here.update(live, self.uncopied)
        if live is not None:
            with suppress(*_UNREADABLE):
                find = partial(_find_abandoned, self.scheduler, live, now)
                self._abandoned = await asyncio.to_thread(read_folder, self.scheduler, find)
        if self.uncopied is not None and self.uncopied.since is None:
            self._all_copied_at = now

    def report(self, now: datetime) -> BackupReport:
        """Return the state of the backups."""
        waiting_since = None
        if (uncopied := self.uncopied) is not None and uncopied.since is not None:
            waiting_since = parse_instant(uncopied.since)
            # A sandbox's entries can have arrival times long before they were written.
            if self._all_copied_at is not None and self._all_copied_at <= now:
                waiting_since = max(waiting_since, self._all_copied_at)
        report = report_backups(self.scheduler, now, waiting_since, self._abandoned)
        problems = report.problems | self._only_here.problems(now)
        warnings = self._only_here.warnings() | report.warnings
        return report.model_copy(update={"problems": problems, "warnings": warnings})


def report_backups(
    scheduler: BackupScheduler,
    now: datetime,
    waiting_since: datetime | None = None,
    abandoned: Container[str] = (),
) -> BackupReport:
    """
    Return the state of the backups. The report is empty until the log has been initialised.

    *waiting_since* is the time of the first entry that exists only on this machine. *abandoned* names the latest
    backups that the log does not continue.
    """
    try:
        report = read_folder(
            scheduler, partial(_read_report, scheduler, now, waiting_since, abandoned)
        )
        settings = scheduler.settings
        copies = read_folder(scheduler, partial(read_copies, settings.home, settings.backup_dir))
    except (WrongFolderError, FolderSilentError) as error:
        return BackupReport(problems={STATE_UNKNOWN: message_of(error)})
    except OSError as error:
        message = both("không đọc được trạng thái sao lưu", "cannot read the state of the backups")
        return BackupReport(problems={STATE_UNKNOWN: concat(message, ": ", error)})
    warnings = report.warnings | warn_of_vault(settings, copies.vault, now)
    return report.model_copy(update={"warnings": warnings})


def read_folder[T](scheduler: BackupScheduler, read: Callable[[], T]) -> T:
    """Return the result of *read*; raise ``FolderSilentError`` unless the backup folder answers in time for a status."""
    if (folder := scheduler.settings.backup_dir) is None:
        return read()
    return reach(folder, read, QUICK_SECONDS)


def _read_report(
    scheduler: BackupScheduler,
    now: datetime,
    waiting_since: datetime | None,
    abandoned: Container[str],
) -> BackupReport:
    if (schedule := scheduler.schedule(now)) is None:
        return BackupReport()
    settings = scheduler.settings
    folder = settings.backup_dir
    gaps = None
    if folder is not None:
        gaps = read_record(EvidenceGaps, folder / EVIDENCE_FILE, schedule.log)
    installation = Installation.from_environment(scheduler.runner.environment)
    is_folder_elsewhere = is_confirmed(settings.home)
    report = assess_backups(
        schedule,
        scheduler.read_latest(schedule),
        read_copies(scheduler.settings.home, scheduler.settings.backup_dir),
        _read_key_digests(scheduler, installation),
        settings.interval,
        now,
        gaps,
        folder=folder,
        is_folder_elsewhere=is_folder_elsewhere,
        installation=installation,
        extra=scheduler.read_latest_extra(schedule),
        abandoned=abandoned,
        find_evidence=lambda sha256: BackupFolder(folder).find_evidence(sha256) if folder else None,
    )
    problems = dict(report.problems)
    if "backup-damaged" not in problems and (
        name := _find_damaged_newest(scheduler, schedule, now)
    ):
        problems["backup-damaged"] = both(
            f"bản sao lưu bổ sung {name} hỏng; hệ thống sẽ sao lưu lại",
            f"the extra backup {name} is damaged; a new one will be made",
        )
    # A task that failed on a full disk may not have been able to record that.
    if schedule.tasks and (shortage := _read_shortage(scheduler)):
        summary = both("ổ sao lưu không đủ chỗ", "the backups' disk has no room")
        problems["backup-disk-full"] = concat(summary, ": ", shortage)
    last_copy = last_copy_time(schedule, now, is_folder_elsewhere=is_folder_elsewhere)
    if waiting_since and last_copy and now - max(waiting_since, last_copy) >= LONGEST_ONLY_HERE:
        problems["only-here"] = both(
            "có mục chỉ nằm ở máy này đã hơn một giờ, vì bản sao lưu bổ sung không ra được khỏi máy",
            "entries have been only on this machine for over an hour, because no extra backup has left it",
        )
    warnings = report.warnings | _read_retention_warnings(scheduler, schedule, now)
    data_folders = (settings.home, settings.archive_dir)
    if is_folder_elsewhere and folder is not None and is_on_same_disk(folder, data_folders):
        warnings["folder-on-same-disk"] = both(
            "thư mục sao lưu nằm trên ổ đĩa của sổ (--same-disk); hãy kiểm tra thư mục vẫn được chép ra ngoài máy",
            "the backup folder is on the log's own disk (--same-disk); check that it is still copied off this machine",
        )
    if report.latest is None and (remaining := _find_newest_backup(scheduler, schedule, now)):
        warnings.pop("no-backup-yet", None)
        warnings[LATEST_GONE] = both(
            f"không còn thấy bản sao lưu gần nhất (bị xóa hoặc đổi tên); bản mới nhất còn lại là {remaining}, và hệ thống sẽ tự sao lưu lại",
            f"the latest backup is gone (deleted or renamed); the newest that remains is {remaining}, and a new one will be made",
        )
    changes = {
        "problems": problems,
        "warnings": warnings,
        "extra": _read_extra_backups(scheduler, schedule),
    }
    return report.model_copy(update=changes)


def _find_newest_backup(
    scheduler: BackupScheduler, schedule: Schedule, now: datetime
) -> BackupName | None:
    if not schedule.tasks:
        return None
    names = oldest_first(BackupFolder(scheduler.settings.require_backup_dir()).names(), now)
    return next((name for name in reversed(names) if name.series == schedule.series), None)


def _find_damaged_newest(
    scheduler: BackupScheduler, schedule: Schedule, now: datetime
) -> BackupName | None:
    newest = _find_newest_backup(scheduler, schedule, now)
    if newest is None:
        return None
    folder = scheduler.settings.require_backup_dir()
    marker = read_backup_marker(folder / str(newest))
    return newest if marker and as_checked(marker, folder).proof == "fails" else None


def _read_shortage(scheduler: BackupScheduler) -> str | None:
    folder = BackupFolder(scheduler.settings.require_backup_dir())
    if not folder.path.is_dir():
        return None
    return folder.describe_shortage(scheduler.settings.backup_reserve)


def _read_key_digests(scheduler: BackupScheduler, installation: Installation) -> str:
    """Return the present digests, because a secret may have been changed and copied since this process started."""
    if installation.data is not None:
        return key_digests(scheduler.settings.home)
    if file := scheduler.runner.environment.get("THIDUA_KEY_DIGESTS_FILE"):
        return Path(file).read_text(encoding="utf-8")
    return scheduler.settings.key_digests


def _read_retention_warnings(
    scheduler: BackupScheduler, schedule: Schedule, now: datetime
) -> dict[str, str]:
    if not schedule.tasks:
        return {}
    folder = scheduler.settings.require_backup_dir()
    own = (name for name in BackupFolder(folder).names() if name.series == schedule.series)
    rotation = None
    if "bucket" in schedule.tasks:
        rotation = read_record(BucketRotation, folder / BUCKET_FILE, schedule.log)
    return warn_of_retention(
        scheduler.running_time(schedule, now).remaining_hold,
        [name for name in own if name.is_future(now)],
        None if rotation is None else rotation.failure,
    )


def _read_extra_backups(scheduler: BackupScheduler, schedule: Schedule) -> ExtraBackups | None:
    if not schedule.extra_tasks:
        return None
    latest = None
    if marker := scheduler.read_latest_extra(schedule):
        latest = marker.folder
    return ExtraBackups(
        latest=latest,
        delay_seconds=round(scheduler.settings.backup_extra_minutes * 60),
        duration_seconds=round(last_duration(schedule).total_seconds()),
        pause_seconds=round(pause_after_backup(schedule).total_seconds()),
    )


def _find_abandoned(scheduler: BackupScheduler, live: LiveContents, now: datetime) -> set[str]:
    """Return the latest backup and the latest extra one unless the log is proven to continue them, as after a restore of an older one."""
    if (schedule := scheduler.schedule(now)) is None:
        return set()
    abandoned = set()
    for marker in filter(
        None, (scheduler.read_latest(schedule), scheduler.read_latest_extra(schedule))
    ):
        folder = BackupFolder(scheduler.settings.require_backup_dir())
        with suppress(ArchiveFaultError, ArchiveUnreadableError):
            if live.history.continues(folder.read_end(marker)):
                continue
        abandoned.add(marker.folder)
    return abandoned


async def measure_uncopied(
    scheduler: BackupScheduler, live: LiveContents | None, now: datetime
) -> Uncopied | None:
    """Return the entries that exist only on this machine at this moment, or ``None`` if that cannot be known."""
    if live is None:
        return None
    try:
        read = partial(_read_copied_position, scheduler, live, now)
        copied = await asyncio.to_thread(read_folder, scheduler, read)
    except _UNREADABLE:
        return None
    if copied is None:
        return None
    if copied == live.history.position:
        return Uncopied(entries=0, since=None)
    if (arrival_ms := await scheduler.live_log.read_arrival_ms(copied + 1)) is None:
        return None
    return Uncopied(entries=live.history.position - copied, since=format_ms(arrival_ms))


def _read_copied_position(
    scheduler: BackupScheduler, live: LiveContents, now: datetime
) -> int | None:
    if (schedule := scheduler.schedule(now)) is None:
        return None
    return last_copied_position(
        live,
        schedule,
        read_copies(scheduler.settings.home, scheduler.settings.backup_dir),
        is_folder_elsewhere=is_confirmed(scheduler.settings.home),
    )
