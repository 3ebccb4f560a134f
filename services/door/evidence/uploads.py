"""The operations on resumable uploads: start, append, complete, cancel and report status."""

import asyncio
import hashlib
from collections.abc import AsyncIterator
from typing import Any, BinaryIO, Final

from services.door.admission import NotAdmittedError
from services.door.evidence.store import FileUsageRecord, upload_id
from services.door.responses import busy_error
from thidua.client.evidence import CHUNK, UploadStatement
from thidua.file_types import EXTENSIONS
from thidua.refusals import Code, problem
from thidua.refusals.fact_steps import Phrase
lazy from services.door.evidence.announcer import EvidenceEventPublisher
lazy from services.door.evidence.settings import EvidenceSettings
lazy from services.door.evidence.spool import Upload
lazy from services.door.evidence.storage_worker import StorageWorker
lazy from services.door.evidence.tus import Checksum

DAY_MS: Final = 86_400_000
IDLE_SECONDS: Final = 30.0
"""The idle timeout in seconds for an upload connection. The bytes received so far are kept."""


class UploadHandler:
    """The handler for units' upload requests."""

    def __init__(
        self, settings: EvidenceSettings, keeping: StorageWorker, announcing: EvidenceEventPublisher
    ) -> None:
        self._settings = settings
        self._keeping = keeping
        self._spool = keeping.spool
        self._announcing = announcing

    def start_upload(self, statement: UploadStatement, now_ms: int) -> str:
        """
        Start an upload for the file that a signed statement describes, and return its id. An existing upload is reused.

        Raise :class:`NotAdmittedError` if the file is too large, exceeds the unit's quota, or has a type that
        is not accepted.
        """
        name = upload_id(statement.subject, statement.unit, statement.hash)
        stored = self._keeping.uses.get(name)
        if stored is not None:
            if self._announcing.must_file_be_deleted(stored):
                # The deletion in progress would take the new upload with it.
                raise busy_error()
            self._announcing.allow_retry(stored.key)
            return name
        limits = self._settings
        if statement.size > limits.evidence_max_bytes:
            raise NotAdmittedError(
                Code.EVIDENCE_TOO_LARGE,
                {"given": statement.size, "expected": limits.evidence_max_bytes},
            )
        ending = statement.name.rpartition(".")[2].lower()
        if not any(ending in EXTENSIONS[kind] for kind in limits.accepted_file_types):
            facts: dict[str, object] = {
                "given": f".{ending}",
                "expected": list(limits.accepted_file_types),
            }
            raise NotAdmittedError(Code.EVIDENCE_TYPE, facts)
        used = self._keeping.bytes_used(statement.unit, name) + statement.size
        if used > limits.evidence_quota:
            facts = {"unit": statement.unit, "given": used, "expected": limits.evidence_quota}
            raise NotAdmittedError(Code.EVIDENCE_QUOTA, facts)
        self._spool.open_upload(statement, now_ms + limits.evidence_days * DAY_MS)
        return name

    def is_in_spool(self, name: str) -> bool:
        """Return whether this host has the upload on its disk, either in progress or as a rejection."""
        return self._spool.find(name) is not None or self._spool.rejection_reason(name) is not None

    def is_stored(self, name: str) -> bool:
        """Return whether the upload is known to be in the evidence store."""
        return name in self._keeping.uses

    def upload_progress(self, name: str) -> tuple[int, int, int | None]:
        """Return an upload's received bytes, its total size and, if it is unfinished, its expiry time."""
        upload, stored = self._locate_upload(name)
        if stored is not None:
            return stored.size, stored.size, None
        upload = upload or self._require_upload(name)
        return self._spool.bytes_received(upload), upload.size, upload.until_ms

    async def append(
        self, name: str, offset: int, checksum: Checksum | None, body: AsyncIterator[bytes]
    ) -> int:
        """
        Append a chunk to an upload and return the new offset.

        Bytes received before a connection drops are kept, but a chunk with a checksum is kept only if it is
        complete. After the last byte, the upload is rejected unless its hash and type are valid.
        """
        if name in self._keeping.uses:
            raise NotAdmittedError(
                Code.UPLOAD_OFFSET, {"expected": self.upload_progress(name)[0], "given": offset}
            )
        with self._spool.lock_upload(name):
            upload = self._require_upload(name)
            received = self._spool.bytes_received(upload)
            if offset != received or self._spool.completed_file_path(upload) is not None:
                raise NotAdmittedError(Code.UPLOAD_OFFSET, {"expected": received, "given": offset})
            with self._spool.open_partial_file(upload) as part:
                received += await self._write_chunk(part, upload, received, checksum, body)
            if received == upload.size:
                await asyncio.to_thread(self._spool.verify_completed_upload, upload)
            return received

    def cancel(self, name: str) -> None:
        """Cancel an unfinished upload and delete its files."""
        with self._spool.lock_upload(name):
            self._spool.delete_upload(self._require_upload(name))

    def status(self, name: str) -> dict[str, Any]:
        """Return an upload's state: uploading, scanning, stored, recorded in the log, or refused with a reason."""
        upload, stored = self._locate_upload(name)
        if stored is not None:
            key = stored.key
            refused = self._announcing.refused.get(key)
            position = self._announcing.recorded.get(key)
            state = "recorded" if position else "unrecorded" if refused else "stored"
            return {"state": state, "position": position, "code": refused, "bytes": stored.size}
        rejection = self._spool.rejection_reason(name)
        if upload is None and rejection is not None:
            return {"state": Phrase.REFUSED, "problem": problem(rejection.code, rejection.facts)}
        upload = upload or self._require_upload(name)
        scanning = self._spool.completed_file_path(upload) is not None
        blocked_by = self._keeping.fault if scanning else None
        state = "scanning" if scanning else "uploading"
        return {"state": state, "bytes": self._spool.bytes_received(upload), "waits": blocked_by}

    async def _write_chunk(
        self,
        part: BinaryIO,
        upload: Upload,
        received: int,
        checksum: Checksum | None,
        body: AsyncIterator[bytes],
    ) -> int:
        """Write a chunk to the partial file and return the number of bytes kept."""
        digest = hashlib.new(checksum.algorithm if checksum else "sha1", usedforsecurity=False)
        written, is_complete = 0, False
        buffer = bytearray()
        try:
            async for chunk in _with_idle_timeout(body):
                written += len(chunk)
                if received + written > upload.size:
                    facts: dict[str, object] = {
                        "given": received + written,
                        "expected": upload.size,
                    }
                    raise NotAdmittedError(Code.EVIDENCE_TOO_LARGE, facts)
                digest.update(chunk)
                buffer += chunk
                if len(buffer) >= CHUNK:
                    full, buffer = bytes(buffer), bytearray()
                    await asyncio.to_thread(self._spool.write, part, full)
            is_complete = True
        finally:
            if checksum is not None and not (is_complete and checksum.matches(digest.digest())):
                part.truncate(received)
                written = 0
            elif buffer:
                self._spool.write(part, bytes(buffer))
            await asyncio.to_thread(self._spool.fsync_partial_file, part)
        if checksum is not None and not written and not checksum.matches(digest.digest()):
            raise NotAdmittedError(Code.UPLOAD_CHECKSUM)
        return written

    def _locate_upload(self, name: str) -> tuple[Upload | None, FileUsageRecord | None]:
        """
        Return the unfinished upload and the stored file's record that have this id; either may be ``None``.

        Unfinished uploads are checked first, because a background worker may move one into the store at any
        time.
        """
        upload = self._spool.find(name)
        return upload, self._keeping.uses.get(name)

    def _require_upload(self, name: str) -> Upload:
        upload = self._spool.find(name)
        if upload is None:
            raise NotAdmittedError(Code.NOT_FOUND, {"given": name[:64]})
        return upload


async def _with_idle_timeout(body: AsyncIterator[bytes]) -> AsyncIterator[bytes]:
    """Yield the chunks of *body*, raising ``TimeoutError`` if the connection stays idle for too long."""
    chunks = aiter(body)
    while True:
        try:
            chunk = await asyncio.wait_for(anext(chunks), IDLE_SECONDS)
        except StopAsyncIteration:
            return
        yield chunk
