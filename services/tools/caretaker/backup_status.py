"""The state of a scheduler's backups, as the status and the metrics report it."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from services.tools.caretaker.backup_rules import assess_backups
from services.tools.caretaker.backup_state import (
    COPIES_FILE,
    EVIDENCE_FILE,
    Copies,
    EvidenceGaps,
    read_record,
)
from services.tools.caretaker.extra_rules import last_duration, pause_after_backup
from services.tools.caretaker.off_machine import MountMissingError, is_confirmed
from services.tools.caretaker.uncopied import last_copied_position
from services.tools.operations.health.backup_report import (
    STATE_UNKNOWN,
    BackupReport,
    ExtraBackups,
    Uncopied,
)
from services.tools.operations.suggestions import Installation
from thidua._language import both, concat, message_of
from thidua.clock import format_ms
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError

if TYPE_CHECKING:
    from datetime import datetime

    from services.tools.caretaker.backup_scheduler import BackupScheduler
    from services.tools.caretaker.backup_state import Schedule
    from services.tools.caretaker.live_log import LiveContents


def report_backups(scheduler: BackupScheduler, now: datetime) -> BackupReport:
    """Return the state of the backups. The report is empty until the log has been initialised."""
    try:
        schedule = scheduler.schedule(now)
    except MountMissingError as error:
        return BackupReport(problems={STATE_UNKNOWN: message_of(error)})
    except OSError as error:
        message = both("không đọc được trạng thái sao lưu", "cannot read the state of the backups")
        return BackupReport(problems={STATE_UNKNOWN: concat(message, ": ", error)})
    if schedule is None:
        return BackupReport()
    settings = scheduler.settings
    folder = settings.backup_dir
    gaps = None
    if folder is not None:
        gaps = read_record(EvidenceGaps, folder / EVIDENCE_FILE, schedule.log)
    report = assess_backups(
        schedule,
        scheduler.read_latest(schedule),
        _read_copies(scheduler, schedule),
        settings.key_digests,
        settings.interval,
        now,
        gaps,
        folder=folder,
        is_folder_elsewhere=is_confirmed(settings.home),
        installation=Installation.from_environment(scheduler.runner.environment),
    )
    if not schedule.extra_tasks:
        return report
    latest = None
    if marker := scheduler.read_latest_extra(schedule):
        latest = marker.folder
    extra = ExtraBackups(
        latest=latest,
        delay_seconds=round(settings.backup_extra_minutes * 60),
        duration_seconds=round(last_duration(schedule).total_seconds()),
        pause_seconds=round(pause_after_backup(schedule).total_seconds()),
    )
    return report.model_copy(update={"extra": extra})


async def measure_uncopied(scheduler: BackupScheduler, now: datetime) -> Uncopied | None:
    """Return the entries that exist only on this machine at this moment, or ``None`` if that cannot be known."""
    if (live := await scheduler.live_log.read_contents()) is None:
        return None
    copied = await asyncio.to_thread(_read_copied_position, scheduler, live, now)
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
    try:
        if (schedule := scheduler.schedule(now)) is None:
            return None
        return last_copied_position(
            live,
            schedule,
            _read_copies(scheduler, schedule),
            is_folder_elsewhere=is_confirmed(scheduler.settings.home),
        )
    except (MountMissingError, OSError, ArchiveFaultError, ArchiveUnreadableError):
        return None


def _read_copies(scheduler: BackupScheduler, schedule: Schedule) -> Copies:
    folder = scheduler.settings.backup_dir
    stored = folder and read_record(Copies, folder / COPIES_FILE, schedule.log)
    return stored or Copies(log=schedule.log)
