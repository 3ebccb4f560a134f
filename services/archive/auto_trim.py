"""
Automatic trimming of the log, so that Redis keeps only recent entries while the archive keeps all of them.

The same safety rules apply as for the ``thidua log trim`` command. Only backed-up entries are trimmed;
``thidua backup`` records in Redis how far its last backup reaches.
"""

import asyncio
from typing import Final

import structlog
from redis.exceptions import RedisError

from services.archive.trimming import (
    NotTrimmedError,
    TrimLimit,
    latest_final_checkpoint,
    trim_limits,
    trim_log_to,
)
from thidua.errors import ThiduaError
from thidua.tlog.notes import Checkpoint, read_checkpoint
lazy from services.archive.store import SealedLog
lazy from thidua.tlog.policy import Policy
lazy from thidua.tlog.tiles import TileFolder
lazy from thidua_server.redis_log.redis_log import RedisLog

log = structlog.get_logger(__name__)

RETRY_SECONDS: Final = 3600.0
MAX_ENTRIES_PER_TRIM: Final = 10_000
"""The maximum number of entries trimmed in one step, because trimming blocks Redis."""
MIN_TRIM_DIVISOR: Final = 10
"""The divisor for the minimum trim size: trim only when the log exceeds the retained entries by a tenth."""


class AutoTrimmer:
    """
    A task that removes old log entries from Redis once it is safe to do so.

    The argument *recent* is the number of newest entries that always stay in Redis.
    """

    def __init__(
        self, archive: SealedLog, event_log: RedisLog, policy: Policy, recent: int
    ) -> None:
        self._archive, self._log, self._policy, self._recent = archive, event_log, policy, recent
        self._paused_until = 0.0
        self._backup: str | None = None

    async def trim(self) -> int:
        """
        Trim one batch of old entries and return the number removed.

        Raise :class:`NotTrimmedError` if there are old entries but none is safe to remove.
        """
        outline = await self._log.outline()
        to = outline.last - self._recent
        if to < outline.first + self._recent // MIN_TRIM_DIVISOR:
            return 0
        self._backup = note = await self._log.backed_up()
        if note is None:
            raise NotTrimmedError("chưa có bản sao lưu nào", "no backup was made yet")
        files, limits = await asyncio.to_thread(self._read_trim_limits, note)
        tightest = min(await trim_limits(self._log, *limits), key=lambda bound: bound.position)
        if tightest.position < outline.first:
            raise NotTrimmedError(
                f"chỉ cắt được đến {tightest.position}: {tightest.vi}",
                f"at most to {tightest.position}: {tightest.en}",
            )
        return await trim_log_to(
            self._log, files, min(to, tightest.position, outline.first + MAX_ENTRIES_PER_TRIM)
        )

    async def trim_or_back_off(self, now: float) -> None:
        """
        Trim one batch of old entries from Redis and log the result.

        After a failure, further calls do nothing until an hour has passed or a new backup has been made.
        """
        if now < self._paused_until and await self._log.backed_up() == self._backup:
            return
        try:
            removed = await self.trim()
        except (ThiduaError, RedisError, OSError) as error:
            self._paused_until = now + RETRY_SECONDS
            log.warning("log_not_trimmed", reason=str(error))
        else:
            self._paused_until = 0.0
            if removed:
                log.info("log_trimmed", entries=removed)

    def _read_trim_limits(self, note: str) -> tuple[TileFolder, tuple[Checkpoint, TrimLimit]]:
        """
        Return the data that determines how many old log entries may be removed from Redis.

        The result has three parts: the archive's files, the latest checkpoint that enough independent servers
        (witnesses) have signed, and the limit set by the last backup. Raise :class:`NotTrimmedError` if the
        backup's entries differ from the archive's.
        """
        final = latest_final_checkpoint(self._archive.public, self._policy)
        files, copy = self._archive.tile_folder(), read_checkpoint(note)
        self._policy.check(copy)
        if copy.size > files.size or files.root(copy.size) != copy.root:
            raise NotTrimmedError("bản sao của lịch sử khác", "the copy is of another history")
        return files, (final, TrimLimit(copy.size, "có trong bản sao lưu", "in the last backup"))
