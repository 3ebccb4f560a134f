"""Leaving a commit point: bringing back what only it holds, closing it, and letting the log go on without it."""

import asyncio
import os
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from services.archive.restores import Restore
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backups.destination import WrongFolderError, require_folder
from services.backups.settings import BackupSettings
from services.common.installation.reaching import FolderSilentError, reach
from services.door.evidence.store import (
    StoreUnavailableError,
)
from services.tools.log_access import run_with_log
from services.tools.restoring.steps.committed_log import fill_redis
from services.tools.restoring.steps.committed_restore import download_evidence
from services.tools.restoring.steps.restore_log import running_services
from services.tools.restoring.steps.stored_data import StillRunningError
from thidua.atomic_files import write_whole
from thidua.cli.answers import note
from thidua.file_presence import exists
from thidua.language import both, message_of
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import CommitPoint, CommitPointError
from thidua_server.service.place_errors import PlaceUnavailableError

LEFT_FILE: Final = "left-commit-points"
"""The file in the log's home folder with the identities of the commit points that were left without being closed."""
RESTORE_REASON: Final = (
    "Sổ ghi tiếp khi chưa so được với nơi lưu thứ hai, nên có thể thiếu các mục cuối."
)
COUNTS_AS_RESTORE: Final = both(
    "Từ lần khởi động cuối, sổ chưa được so với điểm chốt nên có thể thiếu các mục cuối: việc này được tính là một lần khôi phục. Cơ quan chủ trì cần ký log-restored trên bàn làm việc; đến lúc đó mọi trang đều cảnh báo. Xem docs/vi/van-hanh/khoi-phuc.md.",
    "The log has not been compared with the commit point since its last start, and may lack the last entries, so this counts as a restore. The authority must publish log-restored from its desk; until then every page shows a warning. See docs/operate/recover.md.",
)


@dataclass(slots=True)
class Departure:
    """What leaving a commit point has done. ``evidence`` counts the files that are on this machine too."""

    was_enabled: bool
    position: int = 0
    bucket_read: bool = False
    evidence: int = 0
    missing_evidence: list[str] = field(default_factory=list)
    counts_as_restore: bool = False


def ask_whether_compared(redis_url: str | None, origin: str) -> bool:
    """Return whether the running Redis has been compared with the commit point. Ask before a pause, which may restart it."""

    async def ask(log: RedisLog) -> dict[str, bool]:
        return {"compared": await log.was_compared()}

    return bool(asyncio.run(run_with_log(redis_url, origin, ask))["compared"])


async def leave_commit_point(
    log: RedisLog,
    commit_point: CommitPoint | None,
    settings: BackupSettings,
    home: Path,
    *,
    was_compared: bool,
) -> Departure:
    """
    Let services without the *commit_point* write again. Raise :class:`StillRunningError` unless all have stopped.

    If it cannot be read, a Redis that *was_compared* still has every entry that got a receipt. Any other may be a
    snapshot that is behind, so a restore is marked.
    """
    if running := await running_services(log):
        raise StillRunningError(running)
    mark = await log.client.hget(log.names.offsets, "committed")
    marked_identity = mark.decode().partition(" ")[0] if mark else None
    departure = Departure(was_enabled=bool(mark))
    is_whole = was_compared or not mark
    is_closed = False
    if commit_point is not None:
        try:
            identity = await asyncio.to_thread(commit_point.identity)
            # The setting may already name the bucket to which the log is about to be moved.
            is_own = identity is not None and marked_identity in {None, identity}
            # A closed one does not tell how far the log went elsewhere.
            if is_own and mark and not await asyncio.to_thread(commit_point.is_closed):
                await fill_redis(log, commit_point, archive=settings.archive_dir)
                is_whole = True
            # A folder without an identity may still hold the only copies of evidence files.
            if (is_own or identity is None) and (address := settings.commit_point_evidence_address):
                departure.evidence, departure.missing_evidence = await asyncio.to_thread(
                    download_evidence, address, settings.evidence_folder
                )
            if is_own:
                await asyncio.to_thread(commit_point.mark_closed)
                is_closed = True
            departure.bucket_read = is_own or departure.evidence > 0
        except (PlaceUnavailableError, StoreUnavailableError) as error:
            note(message_of(error))
        except CommitPointError as error:
            if not was_compared:
                raise
            note(message_of(error))
    if marked_identity and not is_closed:
        _record_as_left(home, marked_identity)
    departure.position = await log.tail()
    departure.counts_as_restore = not is_whole
    async with log.client.pipeline(transaction=True) as pipe:
        if departure.counts_as_restore:
            pipe.hset(log.names.meta, mapping=Restore(departure.position, RESTORE_REASON).marker())
        pipe.hdel(log.names.offsets, "committed", "reserved", "compared", "failing")
        await pipe.execute()
    return departure


def read_left_identities(home: Path) -> list[str]:
    path = home / LEFT_FILE
    return path.read_text(encoding="ascii").split() if exists(path) else []


def _record_as_left(home: Path, identity: str) -> None:
    # Without an installation, the command may have been given no home folder.
    if exists(home):
        write_whole(home / LEFT_FILE, "\n".join([*read_left_identities(home), identity]).encode())
        (home / LEFT_FILE).chmod(0o644)


def can_back_up(home: Path) -> bool:
    """Return whether the folder of the scheduled backups answers, and is the mount that was confirmed."""
    folder = BackupScheduleSettings.from_environment().require_backup_dir()
    with suppress(FolderSilentError, WrongFolderError, OSError):
        require_folder(home, folder)
        return reach(folder, lambda: os.access(folder, os.W_OK))
    return False
