"""
Shrinking the archive while it grows: what was needed for an hour at most is given up, and old notes are packed.

A log that is sealed one event at a time writes every bundle 128 times and a checkpoint for each entry. Nothing that
anybody was ever told an address of is lost: :func:`thidua.tlog.addresses.read_address` answers for it.
"""

from __future__ import annotations

import asyncio
from collections import deque
from functools import lru_cache
from itertools import groupby, pairwise
from typing import TYPE_CHECKING, Final

import structlog

from thidua.clock import from_ms, local_day
from thidua.errors import ThiduaError
from thidua.log.entry import arrival_of
from thidua.tlog.kept_notes import PACKED, KeptNotes
from thidua.tlog.partial_tiles import delete_partials
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import KEPT, WIDTH

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from datetime import date

    from services.archive.store import Archive
    from thidua.tlog.tiles import TileFolder

log = structlog.get_logger(__name__)

AGE_SECONDS: Final = 3600.0
"""So long every file stays: whoever copies the folder may still be asking for it."""
EVERY_SECONDS: Final = 300.0


class Shrinking:
    """
    The archive's shrinking in the process that writes it.

    *seconds* tells time that only runs, from any moment on: a clock that is put right or wrong ages nothing.
    """

    def __init__(self, archive: Archive, seconds: Callable[[], float]) -> None:
        self._archive = archive
        self._seconds = seconds
        self._sealed: deque[tuple[float, int]] = deque()
        self._settled = dict.fromkeys((KEPT, PRINTS), 0)

    def shrink(self) -> int:
        """Shrink what was sealed, and read back, an hour ago; how many files went."""
        now = self._seconds()
        self._sealed.append((now, self._archive.position))
        while len(self._sealed) > 1 and self._sealed[1][0] <= now - AGE_SECONDS:
            self._sealed.popleft()
        moment, until = self._sealed[0]
        if moment > now - AGE_SECONDS:
            return 0
        went = delete_partials(self._archive.public, until)
        return went + sum(self._pack(folder, until) for folder in self._settled)

    async def run(self, *, every: float = EVERY_SECONDS) -> None:
        """Shrink for ever, while this process writes the archive."""
        while True:
            await asyncio.sleep(every)
            if not self._archive.is_writer:
                self._sealed.clear()
                continue
            try:
                went = await asyncio.to_thread(self.shrink)
            except (ThiduaError, OSError) as error:
                log.warning("archive_not_shrunk", reason=str(error))
            else:
                if went:
                    log.info("archive_shrunk", files=went)

    def _pack(self, folder: str, until: int) -> int:
        """Pack the notes of *folder* up to a position, but for the last of each day."""
        notes, went = KeptNotes(self._archive.public, folder), 0
        known = range(self._settled[folder], self._archive.position + 1)
        alone = [position for position in notes.alone() if position in known]
        for positions in _together(_not_last_of_a_day(self._archive.files(), alone, until)):
            self._archive.pack(notes, positions)
            went += len(positions)
        self._settled[folder] = max((at for at in alone if at <= until), default=0)
        return went


def _not_last_of_a_day(files: TileFolder, positions: list[int], until: int) -> Iterator[int]:
    """Of *positions* up to a bound those that another one follows on the same day in Vietnam, by the entries' arrival."""
    bundle = lru_cache(maxsize=2)(files.bundle)

    @lru_cache(maxsize=2)
    def day(position: int) -> date:
        index, place = divmod(position - 1, WIDTH)
        return local_day(from_ms(arrival_of(bundle(index)[place])))

    for position, following in pairwise(positions):
        if position <= until and day(position) == day(following):
            yield position


def _together(positions: Iterator[int]) -> Iterator[list[int]]:
    """Positions by the pack that they go into."""
    for _, group in groupby(positions, lambda position: position // PACKED):
        yield list(group)
