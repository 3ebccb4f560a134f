"""
Compaction of the archive: deletes superseded partial files after an hour, and packs old checkpoints together.

When events arrive one at a time, each file of entries is written 128 times as it grows, and every entry gets
its own checkpoint file. Every path that was ever published remains readable through
:func:`thidua.tlog.addresses.read_address`.

A full tile is verified before its partial tiles are deleted. A pack holds the checkpoints or fingerprints of
1,024 positions, with their cosignatures.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Iterator
from datetime import date
from functools import lru_cache
from itertools import groupby, pairwise
from typing import Final

import structlog

from thidua.clock import from_ms, local_day
from thidua.log.entry import arrival_of
from thidua.tlog.kept_notes import PACKED, KeptNotes
from thidua.tlog.partial_tiles import delete_partials
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import KEPT, WIDTH, TileFolder
from thidua_server.service.background import LONG_PATIENCE_SECONDS, BackgroundTask
lazy from services.archive.store import Archive

log = structlog.get_logger(__name__)

AGE_SECONDS: Final = 3600.0
"""The minimum time for which every file is kept, because a client that is mirroring the archive may still request it."""
EVERY_SECONDS: Final = 300.0


class ArchiveCompactor:
    """
    A task that saves disk space by deleting superseded archive files and merging small ones.

    It runs in the process that writes the archive. The argument *seconds* is a monotonic clock, so that
    changing the system time does not make files seem older.
    """

    def __init__(self, archive: Archive, seconds: Callable[[], float]) -> None:
        self._archive = archive
        self._seconds = seconds
        self._position_history: deque[tuple[float, int]] = deque()
        self._packed_until = dict.fromkeys((KEPT, PRINTS), 0)
        self.task = BackgroundTask(
            "compaction",
            self._compact_if_writer,
            EVERY_SECONDS,
            delay=EVERY_SECONDS,
            patience=LONG_PATIENCE_SECONDS,
        )

    def compact_old_files(self) -> int:
        """Compact the files of entries that were archived at least an hour ago, and return the number of files removed."""
        now = self._seconds()
        self._position_history.append((now, self._archive.position))
        while len(self._position_history) > 1 and self._position_history[1][0] <= now - AGE_SECONDS:
            self._position_history.popleft()
        moment, until = self._position_history[0]
        if moment > now - AGE_SECONDS:
            return 0
        removed = delete_partials(self._archive.public, until)
        return removed + sum(
            self._merge_signed_files(folder, until) for folder in self._packed_until
        )

    async def _compact_if_writer(self) -> None:
        if not self._archive.is_writer:
            self._position_history.clear()
        elif removed := await asyncio.to_thread(self.compact_old_files):
            log.info("archive_shrunk", files=removed)

    def _merge_signed_files(self, folder: str, until: int) -> int:
        """
        Merge a folder's small signed files, such as checkpoints, into larger files, and return how many were merged.

        Only files up to the log position given by the argument *until* are merged. The last file of each day
        stays separate.
        """
        notes, removed = KeptNotes(self._archive.public, folder), 0
        unprocessed = range(self._packed_until[folder], self._archive.position + 1)
        unpacked = [position for position in notes.alone() if position in unprocessed]
        for positions in _group_by_pack_file(
            _exclude_last_checkpoint_of_each_day(self._archive.tile_folder(), unpacked, until)
        ):
            self._archive.pack_checkpoints(notes, positions)
            removed += len(positions)
        self._packed_until[folder] = max(
            (note_position for note_position in unpacked if note_position <= until), default=0
        )
        return removed


def _exclude_last_checkpoint_of_each_day(
    files: TileFolder, positions: list[int], until: int
) -> Iterator[int]:
    """
    Yield the given log positions up to a limit (*until*), skipping the last position of each day.

    Days follow Vietnamese time.
    """
    bundle = lru_cache(maxsize=2)(files.bundle)

    @lru_cache(maxsize=2)
    def arrival_day(position: int) -> date:
        index, offset = divmod(position - 1, WIDTH)
        return local_day(from_ms(arrival_of(bundle(index)[offset])))

    for position, following in pairwise(positions):
        if position <= until and arrival_day(position) == arrival_day(following):
            yield position


def _group_by_pack_file(positions: Iterator[int]) -> Iterator[list[int]]:
    """Group log positions by the merged file (pack) in which their signed files are stored."""
    for _, group in groupby(positions, lambda position: position // PACKED):
        yield list(group)
