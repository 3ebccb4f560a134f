"""The background worker that scans uploaded files for malware, moves them to permanent storage and tracks quotas."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import structlog

from services.door.admission import NotAdmittedError
from services.door.evidence.file_types import detect_file_type
from services.door.evidence.scanning import (
    NoScanResultError,
    ScannerUnavailableError,
    TooLargeToScanError,
)
from services.door.evidence.store import (
    FileUsageRecord,
    StoreDamagedError,
    StoreFullError,
    StoreUnavailableError,
    deletion_lock,
)
from thidua.refusals import Code

if TYPE_CHECKING:
    from services.door.evidence.scanning import Scan
    from services.door.evidence.spool import Upload, UploadSpool
    from services.door.evidence.store import EvidenceStore

log = structlog.get_logger(__name__)

RELOAD_MS: Final = 60_000
"""The interval in milliseconds for reloading the records that other replicas have added to the store."""
REJECTION_RETENTION_MS: Final = 7 * 86_400_000
"""The time in milliseconds for which the reason for a rejected upload is kept."""
_BLOCKING_REASONS: Final[dict[type[Exception], str]] = {
    ScannerUnavailableError: "scanner",
    StoreFullError: "room",
    StoreUnavailableError: "store",
}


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
        self._reloaded_ms = 0

    def reload(self, now_ms: int) -> None:
        """Reload from the evidence store the records of which unit submitted which file."""
        with deletion_lock(self.spool.folder):
            for use in self.store.usage_records():
                self._cache_usage_record(use)
        self._reloaded_ms = now_ms

    def usage_records_for_file(self, sha256: str) -> list[FileUsageRecord]:
        """Return the records of which units submitted a file in which cycles."""
        return self._by_file.get(sha256, [])

    def bytes_used(self, unit: str, besides: str) -> int:
        """
        Return the number of bytes used by a unit's stored files and unfinished uploads.

        The upload named by the argument *besides* is not counted.
        """
        stored = {use.sha256: use.size for use in self.uses.values() if use.unit == unit}
        pending = {
            upload.sha256: upload.size
            for upload in self.spool.list_uploads()
            if upload.unit == unit and upload.id != besides
        }
        return sum({**pending, **stored}.values())

    def process_uploads(self, now_ms: int) -> None:
        """Verify completed uploads, store the clean ones, and delete expired ones."""
        previous_fault, self.fault = self.fault, None
        try:
            if now_ms - self._reloaded_ms >= RELOAD_MS:
                self.reload(now_ms)
                self.spool.delete_old_rejections(now_ms - REJECTION_RETENTION_MS)
            for upload in self.spool.list_uploads():
                is_complete = self.spool.bytes_received(upload) == upload.size
                if is_complete or now_ms > upload.until_ms:
                    self._process_upload(upload, now_ms)
        except (ScannerUnavailableError, StoreFullError, StoreUnavailableError) as error:
            self.fault = _BLOCKING_REASONS[type(error)]
            if self.fault != previous_fault:
                log.warning("evidence_waits", reason=self.fault, error=str(error))

    def delete(self, use: FileUsageRecord) -> None:
        """Delete a unit's upload from the store and from the cache."""
        with deletion_lock(self.spool.folder, exclusive=True):
            self.store.delete(use)
            if self.uses.get(use.id) == use:
                del self.uses[use.id]
                self._by_file[use.sha256] = [u for u in self._by_file[use.sha256] if u != use]
        log.info("evidence_deleted", upload=use.id)

    def _process_upload(self, upload: Upload, now_ms: int) -> None:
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
        except NoScanResultError as error:
            # The scanner may still handle other files, so this one must not block them.
            self.fault = "scanner"
            log.warning("evidence_without_verdict", upload=upload.id, error=str(error))
        except StoreDamagedError as error:
            # One damaged file must not prevent the others from being stored.
            log.error("evidence_damaged", sha256=error.sha256)  # noqa: TRY400 - a traceback adds nothing
        except NotAdmittedError as error:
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
            self.store.put(upload.sha256, path)
            self.store.record_usage(use)
        # In this order, a concurrent request finds the file in at least one of the two places.
        self._cache_usage_record(use)
        self.spool.delete_upload(upload)
        log.info("evidence_kept", upload=upload.id, bytes=upload.size)

    def _cache_usage_record(self, use: FileUsageRecord) -> None:
        if use.id not in self.uses:
            self.uses[use.id] = use
            self._by_file.setdefault(use.sha256, []).append(use)
