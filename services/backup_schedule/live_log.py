"""What the running system holds now, for comparison with what the backups hold."""

import asyncio
from contextlib import aclosing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from redis.exceptions import RedisError

from services.backups.history import History
from thidua.contracts import SERVICES
from thidua.errors import ThiduaError
from thidua.log import Names, read_entry
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, TileFolder, read_inside
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client
from thidua_server.service.whole_log import SealedFolder
lazy from services.backup_schedule.backup_settings import BackupScheduleSettings

ANSWER_SECONDS: Final = 1.5
"""Short, because the status waits for the answer, and must also work while Redis is silent."""
_UNAVAILABLE: Final = (RedisError, OSError, ValueError, ThiduaError)


@dataclass(frozen=True, slots=True)
class LiveContents:
    """The log, the number of events that await a decision, and the number of evidence files on this machine."""

    history: History
    waiting: int = 0
    files: int = 0
    has_commit_point: bool = False


class LiveLog:
    """A reader of the stores. Its methods return ``None`` while a store cannot be read, which the status reports elsewhere."""

    def __init__(self, settings: BackupScheduleSettings) -> None:
        self._settings = settings

    async def read_contents(self) -> LiveContents | None:
        """Return what a backup would contain if it began now."""
        with suppress(*_UNAVAILABLE):
            # The archive is read first, so that it is never ahead of the position.
            archive = self._open_archive()
            files = await asyncio.to_thread(self._count_evidence_files)
            client = new_client(self._settings.redis_url.get_secret_value())
            async with aclosing(client), asyncio.timeout(ANSWER_SECONDS):
                log = RedisLog(client, Names(self._settings.partition))
                progress = await log.progress(SERVICES)
                return LiveContents(
                    History(progress.tail, archive),
                    sum(progress.pending.values()),
                    files,
                    await log.has_commit_point(),
                )
        return None

    async def read_arrival_ms(self, position: int) -> int | None:
        """Return the arrival time of the entry at a position."""
        with suppress(*_UNAVAILABLE):
            for _, raw in self._open_archive().entries(position - 1, position):
                return read_entry(position, raw).rx_ms
            client = new_client(self._settings.redis_url.get_secret_value())
            async with aclosing(client), asyncio.timeout(ANSWER_SECONDS):
                log = RedisLog(client, Names(self._settings.partition))
                for entry in await log.read_at([position]):
                    return entry.rx_ms
        return None

    def _open_archive(self) -> TileFolder:
        configured = self._settings.archive_dir or Path("thidua-archive")
        folder = SealedFolder(configured, self._settings.origin).folder
        checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
        return TileFolder(folder, checkpoint.size)

    def _count_evidence_files(self) -> int:
        if (folder := self._settings.evidence_folder) is None:
            return 0
        return sum(1 for _ in folder.glob("files/*/*"))
