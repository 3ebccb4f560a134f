"""The mark of a restore that has begun to write, by which the next one may replace what it left."""

import json
from pathlib import Path
from typing import Final

from services.archive.store import PUBLIC
from services.backups.verified_log import NotRestoredError
from services.common.installation.recovery_mark import (
    RECOVERY_MARK,
    RecoveryMark,
)
from services.common.installation.suggestions import Installation, with_commands
from services.tools.restoring.steps.restore_log import running_services
from services.tools.restoring.steps.stored_data import (
    delete_archive_and_read_models,
    delete_files_and_read_models,
    delete_from_redis,
)
from thidua.atomic_files import write_whole
from thidua.errors import StopError
from thidua.file_presence import exists
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, read_inside
lazy from services.backups.settings import BackupSettings
lazy from thidua_server.redis_log.redis_log import RedisLog

MARK: Final = "unfinished-restore.json"


class RestoreUnfinishedError(StopError):
    """A start has found what an interrupted restore or recovery left."""

    def __init__(self, installation: Installation, mark: RecoveryMark) -> None:
        super().__init__(mark.problem)
        self.remedy = with_commands(mark.advice, installation.recover_command(*mark.arguments))


def check_finished(archive: Path, installation: Installation) -> None:
    """Raise :class:`RestoreUnfinishedError` if the system of *archive* must not start yet."""
    mark = RecoveryMark.read(archive)
    if (mark and not mark.allows_start) or unfinished_position(archive) is not None:
        raise RestoreUnfinishedError(installation, mark or RecoveryMark(stage="restoring"))


def begin_restore(archive: Path, position: int) -> None:
    """Mark the empty system of *archive* as about to receive a log that ends at *position*."""
    archive.mkdir(parents=True, exist_ok=True)
    write_whole(archive / MARK, json.dumps({"position": position}).encode())


def finish_restore(archive: Path) -> None:
    (archive / MARK).unlink()


def unfinished_position(archive: Path) -> int | None:
    """Return where an unfinished restore was to end, unless there is none or the archive has grown beyond it."""
    try:
        position = int(json.loads((archive / MARK).read_bytes())["position"])
        sealed = 0
        if exists(archive / PUBLIC / CHECKPOINT):
            sealed = read_checkpoint(
                read_inside(archive / PUBLIC, CHECKPOINT, MOST_NOTE_BYTES)
            ).size
    except FileNotFoundError, ValueError, LookupError, ArchiveFaultError, ArchiveUnreadableError:
        return None
    return position if sealed <= position else None


async def clear_unfinished_restore(log: RedisLog, settings: BackupSettings) -> None:
    """Delete what an unfinished restore wrote. A system that has gone on from there is left as it is."""
    archive = settings.archive_dir
    position = unfinished_position(archive)
    if position is None or await log.tail() > position:
        return
    if await running_services(log) or (await log.gate()).is_open:
        return
    await delete_from_redis(log)
    # The marks outlast the data, so that this can be interrupted too.
    await delete_files_and_read_models(settings, kept={archive / MARK, archive / RECOVERY_MARK})


async def clear_log(log: RedisLog, settings: BackupSettings, position: int) -> None:
    """Delete a stopped system's log to make room for one that ends at *position*, and which the caller knows to contain it."""
    if names := await running_services(log):
        raise NotRestoredError(f"hãy dừng các tiến trình: {names}", f"stop these first: {names}")
    archive = settings.archive_dir
    begin_restore(archive, max(position, unfinished_position(archive) or 0))
    await delete_from_redis(log)
    await delete_archive_and_read_models(settings, kept={archive / MARK, archive / RECOVERY_MARK})
