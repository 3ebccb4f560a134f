"""The mark of a restore that has begun to write, by which the next one may replace what it left."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from services.archive.store import PUBLIC
from services.tools.backup.stored_data import delete_files_and_read_models, delete_from_redis
from services.tools.operations.recovery.restore_log import running_services
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, read_inside
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from pathlib import Path

    from services.tools.backup.commands import BackupSettings
    from thidua.log.redis_log import RedisLog

MARK: Final = "unfinished-restore.json"
RECOVERY_MARK: Final = "unfinished-recovery.json"
"""The mark of ``thidua recover``, whose steps go on after its restore."""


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
        if (archive / PUBLIC / CHECKPOINT).exists():
            sealed = read_checkpoint(
                read_inside(archive / PUBLIC, CHECKPOINT, MOST_NOTE_BYTES)
            ).size
    except (FileNotFoundError, ValueError, LookupError, ArchiveFaultError, ArchiveUnreadableError):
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
