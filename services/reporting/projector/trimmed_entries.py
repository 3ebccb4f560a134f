"""Updating of the read models with old log entries that were removed from Redis and remain only in the archive."""

import asyncio
from pathlib import Path

from services.reporting.projector.rebuild import BATCH_SIZE
from thidua.errors import LogTrimmedError
from thidua.file_presence import may_exist
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, TileFolder, read_inside
lazy from services.reporting.projector.live import Projector
lazy from thidua.log import EventLog


async def project_trimmed_entries(
    event_log: EventLog, archive_dir: Path, projector: Projector
) -> None:
    """
    Apply to the read models the old log entries that were removed from Redis, reading them from the archive.

    Raise ``LogTrimmedError`` if the archive ends before the first entry that is still in Redis.
    """
    first_in_redis = (await event_log.outline()).first
    while projector.position + 1 < first_in_redis:
        files, after = _open_tile_folder(archive_dir), projector.position
        page = list(files.entries(after, min(after + BATCH_SIZE, first_in_redis - 1)))
        if not page:
            raise LogTrimmedError(first_in_redis, f"the archive ends at position {files.size}")
        await asyncio.to_thread(projector.apply, page)


def _open_tile_folder(archive_dir: Path) -> TileFolder:
    public = archive_dir / "archive"
    if not may_exist(public / CHECKPOINT):
        return TileFolder(public, 0)
    return TileFolder(
        public, read_checkpoint(read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)).size
    )
