"""
Content-addressed, write-once storage for evidence files.

Files are stored without reference to units or years. Separate usage records list which unit submitted which
file in which cycle, so the store alone is enough to determine which files still have to be announced in the
log.
"""

import errno
import fcntl
import hashlib
import json
import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Final, Protocol

from thidua.atomic_files import replacing
from thidua.client.evidence import pieces, sha256_of
from thidua.errors import RetryError, StopError
from thidua.file_presence import exists, glob
from thidua.file_types import EXTENSIONS
from thidua.operating_system import sync_folder

SPOOL_FOLDER: Final = "uploads"
DISK_FULL_ERRNOS: Final = {errno.ENOSPC, errno.EDQUOT, errno.EFBIG}


class StoreFullError(RetryError):
    """The evidence volume is full. Files that are already stored are unaffected."""

    remedy = "Free up space on the evidence volume. Unfinished work resumes automatically."

    def __init__(self, where: str) -> None:
        super().__init__(f"no room left in {where}")


class StoreUnavailableError(RetryError):
    """The evidence store is unreachable."""

    remedy = "Check THIDUA_EVIDENCE_BUCKET and the related settings, or THIDUA_COMMIT_POINT_URL. Uploaded files wait until the store is reachable."

    def __init__(self, reason: str) -> None:
        super().__init__(f"the evidence store does not answer: {reason}")


class StoreDamagedError(StopError):
    """A stored file's content no longer matches its hash."""

    remedy = "Restore this file from a backup: its name is the SHA-256 of its bytes."

    def __init__(self, sha256: str, actual: str) -> None:
        super().__init__(f"evidence {sha256} reads as {actual}")
        self.sha256 = sha256


@dataclass(frozen=True, slots=True, order=True)
class FileUsageRecord:
    """
    A record that a unit submitted a file as evidence for a cycle (one year of its cluster).

    ``at_ms`` is the time the file was stored and ``kind`` is its type, such as ``pdf``. ``name`` is the
    owner's file name, which never leaves the store.
    """

    at_ms: int
    sha256: str
    subject: str
    unit: str
    size: int
    kind: str
    name: str

    @property
    def extension(self) -> str:
        """The file name extension; legacy Office formats share one kind, so the owner's extension tells them apart."""
        given = self.name.rpartition(".")[2].lower()
        return given if self.kind == "doc" and given in EXTENSIONS["doc"] else self.kind

    @property
    def key(self) -> tuple[str, str, str]:
        """The identity of this record and of its event in the log: the cycle, the unit and the file's hash."""
        return self.subject, self.unit, self.sha256

    @property
    def id(self) -> str:
        """The id of the upload that created this record."""
        return upload_id(*self.key)

    @property
    def relative_path(self) -> str:
        """The path of this record's file, relative to the evidence store. It is built only from validated identifiers."""
        return f"{self.sha256}/{self.subject.replace('/', '.')}.{self.unit}.json"

    def to_json(self) -> bytes:
        """Serialise the record as JSON."""
        return json.dumps(asdict(self), ensure_ascii=False).encode()

    @classmethod
    def from_json(cls, raw: bytes) -> FileUsageRecord:
        """Parse a record from its stored JSON."""
        return cls(**json.loads(raw))


def upload_id(subject: str, unit: str, sha256: str) -> str:
    """
    Derive an upload's id from its cycle, unit and file hash, so that resending a file resumes the same upload.

    The id is not secret; every request for an upload carries the unit's signed statement.
    """
    return hashlib.sha256(f"{subject}\0{unit}\0{sha256}".encode()).hexdigest()[:32]


class EvidenceStore(Protocol):
    """A content-addressed file store. Its methods block, and any number of processes may share it."""

    def put(self, sha256: str, source: Path) -> None:
        """
        Store the file *source* under its hash, unless it is already stored.

        On return, the content is on disk and has been read back. Raise :class:`StoreFullError` if there is no
        space, and :class:`StoreDamagedError` if the content read back differs.
        """

    def size(self, sha256: str) -> int | None:
        """Return the size of a stored file in bytes, or ``None`` if it is not stored."""

    def read(self, sha256: str) -> Iterator[bytes]:
        """
        Yield the content of a stored file in chunks.

        Raise :class:`StoreDamagedError` before the last chunk if the content does not match its hash.
        """

    def record_usage(self, use: FileUsageRecord) -> None:
        """Record that a unit submitted a file as evidence for a cycle. An existing record is left unchanged."""

    def usage_records(self, sha256: str | None = None) -> list[FileUsageRecord]:
        """Return the records of which unit submitted which file, for one file or for all, oldest first."""

    def delete(self, use: FileUsageRecord) -> None:
        """
        Delete a usage record, and the content unless another record needs it. Repeating the call is harmless.

        A newer record of the same unit, cycle and file is left unchanged.
        """


class FolderStore:
    """An evidence store in a local folder. Each file is written under a temporary name, fsynced and then renamed."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for name in ("files", "uses", "writing"):
            (folder / name).mkdir(parents=True, exist_ok=True)

    def put(self, sha256: str, source: Path) -> None:
        """Store the file *source* under its hash, then read it back to verify it."""
        path = self._file_path(sha256)
        if not path.exists():
            self._write_atomically(path, pieces(source), sha256)
        if (actual := sha256_of(path)) != sha256:
            raise StoreDamagedError(sha256, actual)

    def size(self, sha256: str) -> int | None:
        """Return the size of a stored file in bytes, or ``None`` if it is not stored."""
        try:
            return self._file_path(sha256).stat().st_size
        except FileNotFoundError:
            return None

    def read(self, sha256: str) -> Iterator[bytes]:
        """Yield the content of a stored file in chunks, verifying its hash."""
        return verified_chunks(sha256, pieces(self._file_path(sha256)))

    def record_usage(self, use: FileUsageRecord) -> None:
        """Record that a unit submitted a file as evidence for a cycle (one year of its cluster)."""
        path = self.folder / "uses" / use.relative_path
        if not path.exists():
            self._write_atomically(path, [use.to_json()], f"{use.sha256}-use")

    def usage_records(self, sha256: str | None = None) -> list[FileUsageRecord]:
        """Return the records of which unit submitted which file, for one file or for all, oldest first."""
        return sorted(
            FileUsageRecord.from_json(path.read_bytes())
            for path in glob(self.folder / "uses", f"{sha256 or '*'}/*.json")
        )

    def delete(self, use: FileUsageRecord) -> None:
        """Delete a usage record, and the content unless another record needs it."""
        path = self.folder / "uses" / use.relative_path
        records = self.usage_records(use.sha256)
        # The content goes first: after a crash, the remaining record causes another attempt.
        content = self._file_path(use.sha256)
        if records == [use] and exists(content):
            content.unlink()
            sync_folder(content.parent)
        if use in records:
            path.unlink()
            sync_folder(path.parent)

    def _file_path(self, sha256: str) -> Path:
        return self.folder / "files" / sha256[:2] / sha256

    def _write_atomically(self, path: Path, content: Iterable[bytes], name: str) -> None:
        # The process id keeps the temporary files of concurrent writers of the same content apart.
        temporary = self.folder / "writing" / f"{name}.{os.getpid()}"
        with translate_disk_full(self.folder):
            path.parent.mkdir(parents=True, exist_ok=True)
            with replacing(path, draft=temporary) as file:
                file.writelines(content)
            sync_folder(path.parent.parent)


def copy_upload(
    use: FileUsageRecord, source: EvidenceStore, target: EvidenceStore, scratch: Path | None
) -> None:
    """
    Copy a usage record and its file to another store, through a temporary file in the folder *scratch*.

    Raise :class:`StoreDamagedError` if either copy is damaged, or ``FileNotFoundError`` if *source* lacks it.
    """
    with translate_disk_full(scratch or "TMPDIR"), NamedTemporaryFile(dir=scratch) as file:
        file.writelines(source.read(use.sha256))
        file.flush()
        store_upload(target, use, Path(file.name))


def store_upload(store: EvidenceStore, use: FileUsageRecord, content: Path) -> None:
    """Store a file and then its usage record, so that no record refers to a missing file."""
    store.put(use.sha256, content)
    store.record_usage(use)
    # Another host may just have deleted the same content, together with its last other record.
    if store.size(use.sha256) is None:
        store.put(use.sha256, content)


class translate_disk_full:  # noqa: N801 - a context manager, named like a function
    """A context manager that converts disk-full errors to :class:`StoreFullError` and lets others propagate."""

    def __init__(self, where: Path | str) -> None:
        self._where = where

    def __enter__(self) -> None:
        """Enter the block without checking free space, since the disk can fill up at any time."""

    def __exit__(self, kind: type[BaseException] | None, error: object, traceback: object) -> None:
        """Raise :class:`StoreFullError` if the block failed because the disk is full."""
        if isinstance(error, OSError) and error.errno in DISK_FULL_ERRNOS:
            raise StoreFullError(str(self._where)) from error


@contextmanager
def deletion_lock(spool_folder: Path, *, exclusive: bool = False) -> Iterator[None]:
    """
    Lock the store across processes; a deletion takes the lock exclusively.

    A shared lock keeps content from being deleted between an upload's ``put`` and its usage record, or
    between a backup's snapshot of the log and its copy of the files.
    """
    descriptor = os.open(spool_folder, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX if exclusive else fcntl.LOCK_SH)
        yield
    finally:
        os.close(descriptor)


def verified_chunks(sha256: str, content: Iterable[bytes]) -> Iterator[bytes]:
    """Yield the chunks of *content*, withholding the last one until the SHA-256 hash has been verified."""
    digest = hashlib.sha256()
    previous: bytes | None = None
    for chunk in content:
        digest.update(chunk)
        if previous is not None:
            yield previous
        previous = chunk
    if digest.hexdigest() != sha256:
        raise StoreDamagedError(sha256, digest.hexdigest())
    if previous is not None:
        yield previous
