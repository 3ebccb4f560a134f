"""The background worker that scans uploaded files for malware, moves them to permanent storage and tracks quotas."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from operator import attrgetter
from typing import Final

import structlog

from services.common.failing_items import FailingItems
from services.common.parser_runner import ParserLimitError
from services.door.admission import NotAdmittedError
from services.door.evidence.file_types import detect_file_type
from services.door.evidence.migration import MigratingStore
from services.door.evidence.mirror import MirroredStore
from services.door.evidence.scanning import (
    NoScanResultError,
    Scan,
    ScannerUnavailableError,
    TooLargeToScanError,
)
from services.door.evidence.store import (
    EvidenceStore,
    FileUsageRecord,
    StoreDamagedError,
    StoreFullError,
    StoreUnavailableError,
    deletion_lock,
    store_upload,
)
from thidua.refusals import Code
lazy from services.door.evidence.spool import Upload, UploadSpool

log = structlog.get_logger(__name__)


RELOAD_MS: Final = 60_000
"""The interval in milliseconds for reloading the records that other replicas have added to the store."""
FOLDER_RELOAD_MS: Final = 3_600_000
"""The same for a commit point's folder, which is slow to list, and to which no other host adds anything."""
REJECTION_RETENTION_MS: Final = 7 * 86_400_000
"""The time in milliseconds for which the reason for a rejected upload is kept."""
MOVES_PER_ROUND: Final = 10
"""The number of local files that are moved to the bucket before new uploads get their turn."""
SLOW_ROUND_MS: Final = 10_000
"""The time in milliseconds after which new uploads no longer wait for the end of a round."""
_BLOCKING_REASONS: Final[dict[type[Exception], str]] = {
    ScannerUnavailableError: "scanner",
    StoreFullError: "room",
    StoreUnavailableError: "store",
}
_FILE_REASONS: Final[dict[type[Exception], str]] = {
    NoScanResultError: "scanner",
    StoreFullError: "room",
    ParserLimitError: "",
    OSError: "room",
}
"""The failures that one file can cause, with the ``fault`` that is shown while it waits."""


class StorageWorker:
    """
    The worker that moves completed uploads into the evidence store once the malware scanner reports them clean.

    The attribute ``uses`` caches the records of which unit submitted which file. The attribute ``fault``
    names what currently prevents storing files: ``scanner``, ``room`` (disk space) or ``store``. All methods
    block.
    """

    def __init__(self, spool: UploadSpool, store: EvidenceStore, scan: Scan | None) -> None:
        self.spool = spool
        self.store = store
        self.scan = scan
        self.uses: dict[str, FileUsageRecord] = {}
        self.fault: str | None = None
        self._by_file: dict[str, list[FileUsageRecord]] = {}
        has_one_host = isinstance(store, MirroredStore) and store.has_one_host
        self._reload_ms = FOLDER_RELOAD_MS if has_one_host else RELOAD_MS
        self._reloaded_ms = 0
        self._round_began_ms: int | None = None
        self._cache_lock = threading.Lock()
        local = store.local.usage_records() if isinstance(store, MigratingStore) else []
        self._unmoved = {use.id: use for use in local}
        self._damaged: set[str] = set()
        self._failing_uploads = FailingItems["Upload"](attrgetter("id"))
        self._failing_moves = FailingItems[FileUsageRecord](attrgetter("id"))
        # Local files can be downloaded even if the bucket is unreachable from the start.
        self._update_cache([], local)

    def reload(self, sha256: str | None = None) -> None:
        """Reload the usage records of one file, or of all files, from the evidence store."""
        with deletion_lock(self.spool.folder):
            cached = (
                [*self.uses.values()] if sha256 is None else self.usage_records_for_file(sha256)
            )
            self._update_cache(cached, self.store.usage_records(sha256))

    def durable_uses(self) -> list[FileUsageRecord]:
        """Return the usage records, oldest first, except those that have yet to be moved or copied."""
        return sorted(use for name, use in [*self.uses.items()] if name not in self._unmoved)

    def usage_records_for_file(self, sha256: str) -> list[FileUsageRecord]:
        """Return the records of which units submitted a file in which cycles."""
        return self._by_file.get(sha256, [])

    def bytes_used(self, unit: str, besides: str) -> int:
        """
        Return the number of bytes used by a unit's stored files and unfinished uploads.

        The upload named by the argument *besides* is not counted.
        """
        stored = {use.sha256: use.size for use in [*self.uses.values()] if use.unit == unit}
        pending = {
            upload.sha256: upload.size
            for upload in self.spool.list_uploads()
            if upload.unit == unit and upload.id != besides
        }
        return sum({**pending, **stored}.values())

    def process_uploads(self, now_ms: int) -> None:
        """Verify completed uploads, store the clean ones, delete expired ones, and move some local files."""
        self._round_began_ms = now_ms
        try:
            if self.fault == "store" or now_ms - self._reloaded_ms >= self._reload_ms:
                self.reload()
                if isinstance(self.store, MigratingStore):
                    self._unmoved = {use.id: use for use in self.store.unsettled()}
                self._reloaded_ms = now_ms
                self._damaged.clear()
                self.spool.delete_old_rejections(now_ms - REJECTION_RETENTION_MS)
            for upload in self._failing_uploads.in_turn(self.spool.list_uploads(), now_ms):
                if self.spool.bytes_received(upload) == upload.size or now_ms > upload.until_ms:
                    with _attempt(self._failing_uploads, upload, now_ms):
                        self._process_upload(upload, now_ms)
            if isinstance(self.store, MigratingStore):
                self._move_local_files(self.store, now_ms)
        except (ScannerUnavailableError, StoreFullError, StoreUnavailableError) as error:
            self.note_fault(error)
        else:
            reasons = (*self._failing_uploads.reasons, *self._failing_moves.reasons)
            self.fault = next(filter(None, reasons), None)
        finally:
            self._round_began_ms = None

    def overtake_slow_round(self, now_ms: int) -> None:
        """Store new uploads while :meth:`process_uploads` is held up in another thread, as by a scan that hangs."""
        began = self._round_began_ms
        if began is None or now_ms - began < SLOW_ROUND_MS or self.fault == "store":
            return
        try:
            for upload in self.spool.list_uploads():
                is_complete = self.spool.bytes_received(upload) == upload.size
                if is_complete and upload not in self._failing_uploads:
                    with _attempt(self._failing_uploads, upload, now_ms):
                        self._process_upload(upload, now_ms)
        except (ScannerUnavailableError, StoreFullError, StoreUnavailableError) as error:
            self.note_fault(error)

    def note_fault(self, error: Exception) -> None:
        """Set ``fault`` until a round of :meth:`process_uploads` succeeds, and log it if it is new."""
        previous, self.fault = self.fault, _BLOCKING_REASONS[type(error)]
        if self.fault != previous:
            log.warning("evidence_waits", reason=self.fault, error=str(error))

    def delete(self, use: FileUsageRecord) -> None:
        """Delete a unit's upload from the store and from the cache."""
        with deletion_lock(self.spool.folder, exclusive=True):
            self.store.delete(use)
            self._update_cache([use], [])
        log.info("evidence_deleted", upload=use.id)

    def _move_local_files(self, store: MigratingStore, now_ms: int) -> None:
        movable = [use for use in self._unmoved.values() if use.id not in self._damaged]
        for use in self._failing_moves.in_turn(movable, now_ms)[:MOVES_PER_ROUND]:
            with _attempt(self._failing_moves, use, now_ms):
                self._move_local_file(store, use)

    def _move_local_file(self, store: MigratingStore, use: FileUsageRecord) -> None:
        try:
            with deletion_lock(self.spool.folder, exclusive=True):
                store.move(use)
        except StoreDamagedError as error:
            self._damaged.add(use.id)
            log.error("evidence_damaged", sha256=error.sha256)  # noqa: TRY400 - a traceback adds nothing
        else:
            del self._unmoved[use.id]
            log.info("evidence_moved", upload=use.id, remaining=len(self._unmoved))

    def _process_upload(self, upload: Upload, now_ms: int) -> None:
        """Store or expire one upload."""
        try:
            with self.spool.lock_upload(upload.id):
                if self.spool.find(upload.id) != upload:
                    return
                if self.spool.completed_file_path(upload) is None:
                    if self.spool.bytes_received(upload) == upload.size:
                        # The process was killed after the last byte arrived but before the hash was checked.
                        self.spool.verify_completed_upload(upload)
                    elif now_ms > upload.until_ms:
                        self.spool.delete_upload(upload)
                        log.info("upload_expired", upload=upload.id)
                self._store(upload, now_ms)
        except StoreDamagedError as error:
            # One damaged file must not prevent the others from being stored.
            log.error("evidence_damaged", sha256=error.sha256)  # noqa: TRY400 - a traceback adds nothing
        except NotAdmittedError as error:
            if error.code != Code.UPLOAD_BUSY:
                log.info("upload_refused", upload=upload.id, code=str(error.code))

    def _store(self, upload: Upload, now_ms: int) -> None:
        path = self.spool.completed_file_path(upload)
        if path is None:
            return
        facts: dict[str, object] = {"file": upload.name}
        try:
            clean = self.scan is None or self.scan(path)
        except TooLargeToScanError as error:
            log.warning("evidence_unscanned", upload=upload.id, error=str(error))
            facts["given"] = path.stat().st_size
            raise self.spool.reject_upload(upload, Code.EVIDENCE_UNSCANNED, facts) from None
        if not clean:
            raise self.spool.reject_upload(upload, Code.EVIDENCE_INFECTED, facts)
        use = FileUsageRecord(
            now_ms,
            upload.sha256,
            upload.subject,
            upload.unit,
            upload.size,
            detect_file_type(path) or "",
            upload.name,
        )
        with deletion_lock(self.spool.folder):
            store_upload(self.store, use, path)
        # Another door may have stored the same upload first, and all must announce the same record. In
        # this order, a concurrent request finds the file in at least one of the two places.
        self.reload(upload.sha256)
        self.spool.delete_upload(upload)
        log.info("evidence_kept", upload=upload.id, bytes=upload.size)

    def _update_cache(self, old: list[FileUsageRecord], new: list[FileUsageRecord]) -> None:
        """Replace the cached records *old* with *new*. Records that another thread cached meanwhile are kept."""
        with self._cache_lock:
            changed = {use.id: use for use in new if self.uses.get(use.id) != use}
            gone = [use for use in {*old} - {*new} if self.uses.get(use.id) == use]
            for use in (*gone, *changed.values()):
                others = [
                    other for other in self._by_file.get(use.sha256, []) if other.id != use.id
                ]
                if current := changed.get(use.id):
                    self.uses[use.id] = current
                    others.append(current)
                else:
                    del self.uses[use.id]
                self._by_file[use.sha256] = sorted(others)


@contextmanager
def _attempt[FileT: ("Upload", FileUsageRecord)](
    failing: FailingItems[FileT], file: FileT, now_ms: int
) -> Iterator[None]:
    """Handle one file. If that fails, the file goes to the back, and only an outage ends the round."""
    try:
        yield
    except tuple(_FILE_REASONS) as error:
        reason = next(name for kind, name in _FILE_REASONS.items() if isinstance(error, kind))
        if failing.move_back(file, reason, pause_from_ms=now_ms):
            facts = {"upload": file.id, "unit": file.unit, "bytes": file.size}
            log.warning("evidence_file_waits", **facts, reason=reason, error=str(error))
    except Exception:
        # This file may be what brings the scanner or the bucket down. The caller reports the error.
        failing.move_back(file, "")
        raise
    else:
        failing.forget(file)
