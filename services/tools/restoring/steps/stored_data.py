"""Deleting what a log has stored on this machine. The keys, the backups and the vault are kept."""

import asyncio
import shutil
from collections.abc import Container, Iterable
from pathlib import Path
from typing import Final

from services.backups.destination import DISCARDED
from services.backups.settings import BackupSettings
from services.common.installation.home_folder import POLICY_FILE, RECORD
from services.common.installation.retired_secrets import RETIRED_FILE
from services.reporting.engine.database import drop_all_tables
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.file_presence import exists, is_dir
from thidua.language import both, concat
from thidua.tlog.log_keys import LOG_KEYS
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
            drop_all_tables(engine)
        finally:
            engine.dispose()
    for folder in folders:
        if not (folder and is_dir(folder)):
            continue
        for path in folder.iterdir():
            if is_dir(path):
                shutil.rmtree(path)
            elif path not in kept:
                path.unlink()


KEYS: Final = "keys"


class StillRunningError(RejectError):
    """Service processes are still connected and would write to the data being deleted."""

    remedy = concat(
        both(
            "Với thidua serve: dừng bằng Ctrl-C hoặc trình quản lý dịch vụ, rồi chạy lại lệnh này.",
            "With thidua serve: stop it with Ctrl-C or its service manager, then repeat this command.",
        ),
        "\n",
        both("Với Compose", "with Compose"),
        ": make down && deploy/admin discard",
    )

    def __init__(self, names: str) -> None:
        super().__init__(concat(both("hãy dừng các tiến trình", "stop these first"), f": {names}"))


def move_keys_aside(home: Path) -> Path:
    """Move the keys and then the log's initialisation record to ``discarded/``, so that a new log gets new keys."""
    now = WallClock().now().strftime("%Y%m%dT%H%M%SZ")
    discarded_folder = home / DISCARDED / now
    discarded_folder.mkdir(mode=0o700, parents=True)
    for name in (KEYS, LOG_KEYS, RETIRED_FILE, RECORD, POLICY_FILE):
        if exists(home / name):
            (home / name).rename(discarded_folder / name)
    return discarded_folder
