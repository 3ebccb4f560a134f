"""Lookup of stored files that takes into account what the doors of other hosts have stored and deleted."""

from contextlib import suppress
from typing import Final

from redis.exceptions import RedisError
from starlette.concurrency import run_in_threadpool

from services.door.evidence.store import FileUsageRecord, StoreUnavailableError
lazy from services.door.evidence.announcer import EvidenceEventPublisher
lazy from services.door.evidence.storage_worker import StorageWorker

_MAX_SINGLE_RELOADS: Final = 20
"""For more changed files than this, as at start-up, one listing of the store is cheaper."""


class FileLookup:
    """
    The worker's cache of usage records, reloaded for each file that a new log entry stores or deletes.

    A request for an unknown hash therefore costs no request to the bucket.
    """

    def __init__(self, worker: StorageWorker, announcer: EvidenceEventPublisher) -> None:
        self._worker = worker
        self._announcer = announcer

    async def usage_records(self, sha256: str, *, reload: bool = False) -> list[FileUsageRecord]:
        """
        Return a file's usage records. With *reload*, also find those that the log does not mention yet.

        Raise :class:`StoreUnavailableError` if the log mentions the file, but its records cannot be read.
        """
        with suppress(RedisError, OSError):
            await self._announcer.read_new_entries()
        position = self._announcer.changed_files.get(sha256)
        cached = self._worker.usage_records_for_file(sha256)
        try:
            if position is not None:
                await self._reload({sha256: position})
            elif reload or any(map(self._announcer.must_file_be_deleted, cached)):
                await self._reload_file(sha256)
        except StoreUnavailableError:
            if not self._worker.usage_records_for_file(sha256):
                raise
        return self._worker.usage_records_for_file(sha256)

    async def is_stored(self, sha256: str) -> bool:
        """Return whether a file is stored and is not about to be deleted."""
        uses = await self.usage_records(sha256)
        return not all(map(self._announcer.must_file_be_deleted, uses))

    async def reload_changed_files(self) -> None:
        """Reload the records of every file that the log entries read so far have stored or deleted."""
        await self._reload(dict(self._announcer.changed_files))

    async def _reload(self, positions: dict[str, int]) -> None:
        for sha256 in [None] if len(positions) > _MAX_SINGLE_RELOADS else [*positions]:
            await self._reload_file(sha256)
        changed = self._announcer.changed_files
        for sha256, position in positions.items():
            # A later entry may have changed the file again while its records were being read.
            if changed.get(sha256) == position:
                del changed[sha256]

    async def _reload_file(self, sha256: str | None) -> None:
        if self._worker.fault == "store":
            # Do not occupy a thread per request while the worker is already waiting for the store.
            msg = "it failed recently"
            raise StoreUnavailableError(msg)
        await run_in_threadpool(self._worker.reload, sha256)
