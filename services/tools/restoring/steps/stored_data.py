"""Deleting what a log has stored on this machine. The keys, the backups and the vault are kept."""

from __future__ import annotations

import asyncio
import shutil
from typing import TYPE_CHECKING, Final

from sqlalchemy import MetaData

if TYPE_CHECKING:
    from collections.abc import Container, Iterable
    from pathlib import Path

    from services.tools.backing_up.backup_command import BackupSettings
    from thidua_server.redis_log.redis_log import RedisLog

_PAGE: Final = 1000


async def delete_files_and_read_models(
    settings: BackupSettings, kept: Container[Path] = ()
) -> None:
    """Delete the read models, the archive, the evidence files and the mail addresses, keeping their folders."""
    folders = [settings.archive_dir, settings.local_evidence_folder, settings.notifications_dir]
    await asyncio.to_thread(_delete_stored_data, settings, folders, kept)


async def delete_archive_and_read_models(settings: BackupSettings, kept: Container[Path]) -> None:
    """Delete what the log's entries can replace, but not the evidence files or the mail addresses."""
    await asyncio.to_thread(_delete_stored_data, settings, [settings.archive_dir], kept)


async def delete_from_redis(log: RedisLog) -> None:
    async for name in log.client.scan_iter(match=f"{log.names.prefix}*", count=_PAGE):
        await log.client.delete(name)


def _delete_stored_data(
    settings: BackupSettings, folders: Iterable[Path | None], kept: Container[Path]
) -> None:
    if (engine := settings.open_database()) is not None:
        try:
            tables = MetaData()
            tables.reflect(engine)
            tables.drop_all(engine)
        finally:
            engine.dispose()
    for folder in folders:
        if not (folder and folder.is_dir()):
            continue
        for path in folder.iterdir():
            if path.is_dir():
                shutil.rmtree(path)
            elif path not in kept:
                path.unlink()
