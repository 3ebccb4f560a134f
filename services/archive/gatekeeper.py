"""
The gatekeeper: opens the log for writing after each start of the Redis server, once it matches the archive.

Redis can lose the end of the log at a restart without reporting it. So the gate is opened for one run of the server
only, after all sealed entries were compared byte for byte with the log.
"""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Final

import structlog
from redis.exceptions import RedisError

from services.archive.store import sealed_pages
from thidua.errors import RetryError
from thidua.log import EntryError

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping, Sequence

    from services.archive.self_trim import SelfTrim
    from services.archive.store import Archive, SealedLog
    from thidua.log import Entry, EventLog

log = structlog.get_logger(__name__)

PAGE: Final = 1000
PATROL: Final = 256
"""Sealed entries compared at a time while the server runs."""
CLOSED: Final = "closed by the archive"
"""Stored in place of a server's run id to keep the log closed."""


async def compare(archive: SealedLog, event_log: EventLog) -> str | None:
    """
    Why the log may not be opened; ``None`` if it holds all sealed entries that were not trimmed.

    It may be longer than the archive: the rest is sealed next. Its beginning may be missing: sealed entries can be
    trimmed.
    """
    try:
        first = await event_log.read(0, 1)
    except EntryError as error:
        return f"the log differs: {error}"
    begins = first[0].position if first else archive.position + 1
    if begins > archive.position + 1:
        return (
            f"the log begins at position {begins}, but only {archive.position} entries are sealed"
        )
    pages = sealed_pages(archive, PAGE, begins - 1)
    while (page := await asyncio.to_thread(next, pages, None)) is not None:
        after, sealed = page
        try:
            entries = await event_log.read(after, len(sealed))
        except EntryError as error:
            return f"the log differs: {error}"
        if (place := _first_difference(after, entries, sealed)) is not None:
            return f"position {place} of the log is not what was sealed"
    return None


def _first_difference(after: int, entries: Sequence[Entry], sealed: Sequence[bytes]) -> int | None:
    held = {entry.position: entry.raw for entry in entries}
    for place, raw in enumerate(sealed, after + 1):
        if held.get(place) != raw:
            return place
    return None


class Gatekeeper:
    """
    Opens and closes the gate of the log whose archive this process writes.

    ``check`` is called often; while nothing has changed it costs two requests to the server. *followers* returns the
    positions that other processes have reached: if the log ends before one of them, new entries would get positions
    which that process has already read. *history* says why a process followed another log. *trimming* keeps the log
    in Redis short. ``patrol`` compares a part of the sealed entries each time, to find changes while the server runs.
    """

    def __init__(
        self,
        archive: Archive,
        event_log: EventLog,
        followers: Mapping[str, Callable[[], int]] | None = None,
        history: Callable[[], Awaitable[str | None]] | None = None,
        trimming: SelfTrim | None = None,
    ) -> None:
        self.archive = archive
        self.log = event_log
        self.followers = dict(followers or {})
        self._history = history
        self._trimming = trimming
        self._patrolled = 0

    async def check(self) -> bool:
        """Whether the log is open; opens it if that is allowed."""
        gate = await self.log.gate()
        said = self.archive.gate()
        known = gate.is_open and said.is_open and said.run_id == gate.run_id
        # A log can be emptied and founded again without a restart of the server.
        if known and await self._too_short() is None:
            return True
        return await self.compare_and_open(gate.run_id)

    async def compare_and_open(self, run_id: str) -> bool:
        """Compares everything, then opens the log for this run of the server, or closes it with the reason."""
        reason = (
            self.archive.alarm()
            or await self._too_short()
            # Checked first, because it is repeated while the database is away and the comparison takes long.
            or (None if self._history is None else await self._history())
            or await compare(self.archive, self.log)
            or (await self.log.outline()).fault()
        )
        if reason is None:
            await asyncio.to_thread(self.archive.note, run_id, is_open=True, reason=None)
            await self.log.open_gate(run_id)
            log.info("gate_opened", run_id=run_id, sealed=self.archive.position)
            return True
        await self.log.open_gate(CLOSED)
        said = self.archive.gate()
        if (said.run_id, said.is_open, said.reason) != (run_id, False, reason):
            await asyncio.to_thread(self.archive.note, run_id, is_open=False, reason=reason)
            log.critical("gate_stays_closed", run_id=run_id, reason=reason)
        return False

    async def _too_short(self) -> str | None:
        ends = {name: position() for name, position in self.followers.items()}
        sealed = self.archive.position
        tail = await self.log.tail()
        if tail < sealed:
            return f"the log ends at position {tail}, but {sealed} entries are sealed"
        for name, end in ends.items():
            if tail < end:
                return f"the log ends at position {tail}, but {name} has followed to {end}"
        return None

    async def patrol(self) -> bool:
        """Compares the next part of the sealed entries with the log. Closes the gate if one was changed or removed."""
        sealed, after = self.archive.position, self._patrolled
        outline = await self.log.outline()
        after = max(after if after < sealed else 0, outline.first - 1)
        # Entries that are not sealed yet are checked by the archive itself.
        until = min(after + PATROL, sealed)
        self._patrolled = until
        fault = outline.fault() or outline.first > sealed + 1
        if not fault and after < until:
            kept = await asyncio.to_thread(lambda: list(self.archive.files().entries(after, until)))
            try:
                held = await self.log.read(after, until - after)
                fault = [(entry.position, entry.raw) for entry in held] != kept
            except EntryError:
                fault = True
        # The full comparison then reports the position.
        return not fault or await self.compare_and_open((await self.log.gate()).run_id)

    async def keep(self, *, every: float = 0.5) -> None:
        """Calls ``check`` until it is cancelled, also while the server does not answer."""
        while True:
            try:
                # Never at the same time: entries trimmed during a comparison would look lost.
                if await self.check() and await self.patrol() and self._trimming is not None:
                    await self._trimming.step(asyncio.get_running_loop().time())
            except (RedisError, OSError, RetryError) as error:
                log.warning("gate_check_failed", error=type(error).__name__, reason=str(error))
            await asyncio.sleep(every)
