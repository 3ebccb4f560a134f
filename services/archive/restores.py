"""
Tracking of restores from backup that may have lost entries and for which no ``log-restored`` event exists yet.

A restore without the root key leaves a marker in Redis, in the transaction that completes the log. The archive
process copies it to a file, because the pages have no access to Redis, and removes it from there when the
event is archived.
"""

import asyncio
import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import asdict, dataclass
from datetime import datetime
from pathlib import Path
from typing import Final

import structlog

from thidua.atomic_files import write_whole
from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.units import LogRestored
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry
from thidua.signing import payload_of
from thidua_server.service.background import BackgroundTask
lazy from services.archive.store import Archive, SealedLog
lazy from thidua_server.redis_log.redis_log import RedisLog

log = structlog.get_logger(__name__)

FILE: Final = "unannounced-restores.json"
POLL_SECONDS: Final = 1.0
_MARKER_PREFIX: Final = "restored:"
_RESTORE_TYPES: Final = wire_names(LogRestored)


@dataclass(frozen=True, slots=True, order=True)
class Restore:
    """A restore of the log from a backup: the last position that was kept, and the reason that the operator gave."""

    position: int
    reason: str

    def marker(self) -> dict[str, str]:
        """Return the field that marks this restore in the log's metadata in Redis."""
        return {f"{_MARKER_PREFIX}{self.position}": self.reason}


def read_unannounced_restores(folder: Path) -> tuple[Restore, ...]:
    """Return the restores that await ``log-restored``, oldest first."""
    try:
        return tuple(Restore(**fields) for fields in json.loads((folder / FILE).read_bytes()))
    except FileNotFoundError:
        return ()


class RestoreTracker:
    """The writer of the file that lists the restores from backup for which no ``log-restored`` event exists yet."""

    def __init__(self, archive: SealedLog) -> None:
        self._archive = archive
        self._searched_until: dict[int, int] = {}
        self._announced: set[int] = set()

    def update(self, meta: Mapping[str, str]) -> None:
        """Add the restores that are marked in Redis to the file, and remove those whose ``log-restored`` event is archived."""
        stored = read_unannounced_restores(self._archive.folder)
        reasons = {restore.position: restore.reason for restore in stored} | {
            int(name.removeprefix(_MARKER_PREFIX)): reason
            for name, reason in meta.items()
            if name.startswith(_MARKER_PREFIX)
        }
        unannounced = tuple(
            Restore(position, reason)
            for position, reason in sorted(reasons.items())
            if not self._is_announced(position)
        )
        if unannounced != stored:
            document = json.dumps([asdict(restore) for restore in unannounced], ensure_ascii=False)
            write_whole(self._archive.folder / FILE, document.encode())
            for restore in set(unannounced) - set(stored):
                log.warning("restore_not_announced", position=restore.position)

    def _is_announced(self, position: int) -> bool:
        if position not in self._announced:
            files, after = self._archive.tile_folder(), self._searched_until.get(position, position)
            if after < files.size and position in announced_positions(files.entries(after)):
                self._announced.add(position)
            self._searched_until[position] = max(after, files.size)
        return position in self._announced


def announced_positions(entries: Iterable[tuple[int, bytes]]) -> Iterator[int]:
    """Yield the last position that was kept by each restore that *entries* record."""
    return (position for position, _ in announced_restores(entries))


def announced_restores(entries: Iterable[tuple[int, bytes]]) -> Iterator[tuple[int, datetime]]:
    """Yield the last position that was kept by each restore that *entries* record, and when the record was signed."""
    for position, raw in entries:
        entry = read_entry(position, raw)
        if entry.is_recorded and type_of(payload_of(entry.jws or b"")) in _RESTORE_TYPES:
            event = recorded_event(entry)
            if isinstance(event.data, LogRestored):
                yield event.data.position, event.time


def restore_tracking_task(archive: Archive, event_log: RedisLog) -> BackgroundTask:
    """Return the task that updates the file of restores that await ``log-restored``, while this process writes the archive."""
    tracker = RestoreTracker(archive)

    async def track() -> None:
        if archive.is_writer:
            await asyncio.to_thread(tracker.update, await event_log.meta())

    return BackgroundTask("restores", track, POLL_SECONDS)
