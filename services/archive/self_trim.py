"""
Trimming the log by itself: Redis holds what is recent, the archive everything.

The rules are those of ``thidua log trim``; what is backed up, the last ``thidua backup`` has left word of in Redis.
"""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Final

import structlog
from redis.exceptions import RedisError

from services.archive.trimming import Bound, NotTrimmedError, bounds, newest_final, trim
from thidua.errors import ThiduaError
from thidua.tlog.notes import read_checkpoint

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from thidua.log.redis_log import RedisLog
    from thidua.tlog.notes import Checkpoint
    from thidua.tlog.policy import Policy
    from thidua.tlog.tiles import TileFolder

log = structlog.get_logger(__name__)

REST_SECONDS: Final = 3600.0
AT_ONCE: Final = 10_000
"""Entries trimmed in one step: Redis does nothing else meanwhile."""
LEAST_PART: Final = 10
"""It is worth a step when a tenth more than what is recent is there."""


class SelfTrim:
    """Keeps the latest *recent* entries in Redis, and of those before them what may not go yet."""

    def __init__(
        self, archive: SealedLog, event_log: RedisLog, policy: Policy, recent: int
    ) -> None:
        self._archive, self._log, self._policy, self._recent = archive, event_log, policy, recent
        self._rests_until = 0.0
        self._backup: str | None = None

    async def trim(self) -> int:
        """
        Trim one step of what is no longer recent; how many entries went.

        Raises :class:`NotTrimmedError` when there is such, and nothing of it may go.
        """
        outline = await self._log.outline()
        to = outline.last - self._recent
        if to < outline.first + self._recent // LEAST_PART:
            return 0
        self._backup = note = await self._log.backed_up()
        if note is None:
            raise NotTrimmedError("chưa có bản sao lưu nào", "no backup was made yet")
        files, found = await asyncio.to_thread(self._held, note)
        least = min(await bounds(self._log, *found), key=lambda bound: bound.position)
        if least.position < outline.first:
            raise NotTrimmedError(
                f"chỉ cắt được đến {least.position}: {least.vi}",
                f"at most to {least.position}: {least.en}",
            )
        return await trim(self._log, files, min(to, least.position, outline.first + AT_ONCE))

    async def step(self, now: float) -> None:
        """Trim a step, and say so; when nothing may go, look again after an hour from *now*, or after the next backup."""
        if now < self._rests_until and await self._log.backed_up() == self._backup:
            return
        try:
            went = await self.trim()
        except (ThiduaError, RedisError, OSError) as error:
            self._rests_until = now + REST_SECONDS
            log.warning("log_not_trimmed", reason=str(error))
        else:
            self._rests_until = 0.0
            if went:
                log.info("log_trimmed", entries=went)

    def _held(self, note: str) -> tuple[TileFolder, tuple[Checkpoint, Bound]]:
        """The archive's files, its newest final checkpoint, and the backup as a bound; a backup of another history is none."""
        final = newest_final(self._archive.public, self._policy)
        files, copy = self._archive.files(), read_checkpoint(note)
        self._policy.check(copy)
        if copy.size > files.size or files.root(copy.size) != copy.root:
            raise NotTrimmedError("bản sao của lịch sử khác", "the copy is of another history")
        return files, (final, Bound(copy.size, "có trong bản sao lưu", "in the last backup"))
