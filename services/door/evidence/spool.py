"""
On-disk storage for uploads until they are complete and scanned. An upload can be resumed after a crash.

``<id>.json`` describes the expected file and ``<id>.part`` holds the bytes received. ``<id>.whole`` is a file
that has passed the hash and type checks and awaits scanning, and ``<id>.test`` tests the scanner at its size.
``<id>.refused`` records why an upload was rejected.
"""

import fcntl
import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import BinaryIO, Final, Literal

from services.common.parser_runner import ParserLimitError
from services.door.admission import NotAdmittedError
from services.door.evidence.file_types import detect_file_type
from services.door.evidence.store import (
    translate_disk_full,
    upload_id,
)
from thidua.atomic_files import replacing
from thidua.client.evidence import UploadStatement, sha256_of
from thidua.file_types import extension_matches
from thidua.operating_system import sync_folder
from thidua.refusals import Code

State = Literal["uploading", "scanning", "stored", "refused"]
_HASH_PREFIX_LENGTH: Final = 16


@dataclass(frozen=True, slots=True)
class Upload:
    """An upload in progress: the file as the unit declared it, and the time at which the upload expires."""

    subject: str
    unit: str
    sha256: str
    size: int
    name: str
    until_ms: int

    @property
    def key(self) -> tuple[str, str, str]:
        """The identity of the upload: its cycle (one year of a cluster), the uploading unit and the file's hash."""
        return self.subject, self.unit, self.sha256

    @property
    def id(self) -> str:
        """The upload's id, used in URLs and file names."""
        return upload_id(*self.key)


@dataclass(frozen=True, slots=True)
class UploadRejection:
    """The reason why an upload was rejected."""

    code: Code
    facts: dict[str, object]


class UploadSpool:
    """A folder of uploads in progress, which any number of processes may share."""

    def __init__(self, folder: Path, kinds: tuple[str, ...]) -> None:
        self.folder = folder
        self.kinds = kinds
        folder.mkdir(parents=True, exist_ok=True)

    def open_upload(self, statement: UploadStatement, until_ms: int) -> Upload:
        """
        Return the upload for the file described in a signed request.

        If there is no such upload yet, or the earlier one was rejected, start a new one.
        """
        upload = Upload(
            statement.subject,
            statement.unit,
            statement.hash,
            statement.size,
            statement.name,
            until_ms,
        )
        existing = self.find(upload.id)
        if existing is not None and existing.size == upload.size:
            return existing
        with self.lock_upload(upload.id):
            self._write_file(upload.id, "json", asdict(upload))
            for kind in ("part", "whole", "refused"):
                self._upload_path(upload.id, kind).unlink(missing_ok=True)
        return upload

    def find(self, name: str) -> Upload | None:
        """Return the upload in progress with this id, if any."""
        try:
            return Upload(**json.loads(self._upload_path(name, "json").read_bytes()))
        except FileNotFoundError:
            return None

    def list_uploads(self) -> list[Upload]:
        """Return all uploads in progress."""
        uploads = (self.find(path.stem) for path in sorted(self.folder.glob("*.json")))
        return [upload for upload in uploads if upload is not None]

    def bytes_received(self, upload: Upload) -> int:
        """Return the number of bytes received for an upload."""
        for kind in ("part", "whole"):
            try:
                return self._upload_path(upload.id, kind).stat().st_size
            except FileNotFoundError:
                continue
        return 0

    def completed_file_path(self, upload: Upload) -> Path | None:
        """Return the path of the completed file that awaits scanning, or ``None`` if the upload is incomplete."""
        path = self._upload_path(upload.id, "whole")
        return path if path.exists() else None

    def rejection_reason(self, name: str) -> UploadRejection | None:
        """Return the reason why an upload was rejected, if it is still on record."""
        try:
            record = json.loads(self._upload_path(name, "refused").read_bytes())
        except FileNotFoundError:
            return None
        return UploadRejection(Code(record["code"]), record["facts"])

    @contextmanager
    def lock_upload(self, name: str) -> Iterator[None]:
        """Hold an exclusive lock on an upload, raising ``UPLOAD_BUSY`` if it is already locked."""
        descriptor = self._acquire_lock(name)
        try:
            yield
        finally:
            os.close(descriptor)

    def _acquire_lock(self, name: str) -> int:
        path = self._upload_path(name, "lock")
        while True:
            descriptor = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                os.close(descriptor)
                raise NotAdmittedError(Code.UPLOAD_BUSY) from None
            # The previous holder may have deleted the lock file, in which case this lock protects nothing.
            if path.exists() and os.fstat(descriptor).st_ino == path.stat().st_ino:
                return descriptor
            os.close(descriptor)

    def open_partial_file(self, upload: Upload) -> BinaryIO:
        """Open an upload's partial file for appending."""
        return self._upload_path(upload.id, "part").open("ab", buffering=0)

    def fsync_partial_file(self, part: BinaryIO) -> None:
        """Flush a partial file to disk."""
        os.fsync(part.fileno())

    def write(self, part: BinaryIO, chunk: bytes) -> None:
        """Append a chunk to a partial file, raising :class:`StoreFullError` if the disk is full."""
        with translate_disk_full(self.folder):
            view = memoryview(chunk)
            while view:
                view = view[part.write(view) or 0 :]

    def verify_completed_upload(self, upload: Upload) -> None:
        """
        Verify a fully received upload and mark it as ready for scanning.

        Raise :class:`NotAdmittedError` if its hash differs from the declared one or its type is not accepted.
        Its content is then deleted and the reason is recorded.
        """
        part = self._upload_path(upload.id, "part")
        if (actual := sha256_of(part)) != upload.sha256:
            facts: dict[str, object] = {
                "file": upload.name,
                "expected": upload.sha256[:_HASH_PREFIX_LENGTH],
                "given": actual[:_HASH_PREFIX_LENGTH],
            }
            raise self.reject_upload(upload, Code.EVIDENCE_HASH_MISMATCH, facts)
        try:
            kind = detect_file_type(part)
        except ParserLimitError:
            # The storage worker verifies complete uploads that are still unverified.
            return
        if kind not in self.kinds or not extension_matches(upload.name, kind):
            facts = {"given": kind or "?", "expected": list(self.kinds)}
            raise self.reject_upload(upload, Code.EVIDENCE_TYPE, facts)
        part.rename(self._upload_path(upload.id, "whole"))
        sync_folder(self.folder)

    def reject_upload(
        self, upload: Upload, code: Code, facts: dict[str, object]
    ) -> NotAdmittedError:
        """Delete an upload's content, record the reason, and return the error to raise."""
        self._write_file(upload.id, "refused", {"code": code, "facts": facts})
        self.delete_upload(upload)
        return NotAdmittedError(code, facts)

    def delete_upload(self, upload: Upload) -> None:
        """Delete the files of an upload that was stored, rejected, cancelled or has expired."""
        for kind in ("part", "whole", "test", "json", "lock"):
            self._upload_path(upload.id, kind).unlink(missing_ok=True)

    def delete_old_rejections(self, before_ms: int) -> None:
        """Delete the rejection records that are older than *before_ms*."""
        for path in self.folder.glob("*.refused"):
            if path.stat().st_mtime_ns // 1_000_000 < before_ms:
                path.unlink(missing_ok=True)

    def _upload_path(self, name: str, kind: str) -> Path:
        return self.folder / f"{name}.{kind}"

    def _write_file(self, name: str, kind: str, content: object) -> None:
        temporary = self.folder / f"{name}.{kind}.{os.getpid()}"
        path = self._upload_path(name, kind)
        with translate_disk_full(self.folder), replacing(path, draft=temporary) as file:
            file.write(json.dumps(content, ensure_ascii=False).encode())
