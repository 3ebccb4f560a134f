"""The move of evidence files from the local folder to a bucket, after one has been configured."""

from collections.abc import Iterator
from pathlib import Path

from services.door.evidence.store import (
    SPOOL_FOLDER,
    EvidenceStore,
    FileUsageRecord,
    FolderStore,
    copy_upload,
)


class MigratingStore:
    """An evidence store that writes to *bucket*, and also serves and deletes the files that are still in *local*."""

    def __init__(self, local: FolderStore, bucket: EvidenceStore) -> None:
        self.local = local
        self._bucket = bucket

    @property
    def bucket(self) -> EvidenceStore:
        """The store in the bucket."""
        return self._bucket

    def put(self, sha256: str, source: Path) -> None:
        """Store the file *source* in the bucket."""
        self.bucket.put(sha256, source)

    def size(self, sha256: str) -> int | None:
        """Return the size of a stored file in bytes, or ``None`` if it is not stored."""
        size = self.local.size(sha256)
        return self.bucket.size(sha256) if size is None else size

    def read(self, sha256: str) -> Iterator[bytes]:
        """Yield the content of a stored file in chunks, verifying its hash."""
        try:
            # Only opening can fail in this way: an open file stays readable when it is moved.
            yield from self.local.read(sha256)
        except FileNotFoundError:
            yield from self.bucket.read(sha256)

    def record_usage(self, use: FileUsageRecord) -> None:
        """Store a usage record in the bucket."""
        self.bucket.record_usage(use)

    def usage_records(self, sha256: str | None = None) -> list[FileUsageRecord]:
        """Return the usage records of both stores, oldest first. Of two records of one upload, the bucket's counts."""
        # In this order, a record that is being moved is found in at least one of the two places.
        records = [*self.local.usage_records(sha256), *self.bucket.usage_records(sha256)]
        return sorted({use.id: use for use in records}.values())

    def delete(self, use: FileUsageRecord) -> None:
        """Delete an upload from both stores."""
        self.local.delete(use)
        self.bucket.delete(use)

    def unsettled(self) -> list[FileUsageRecord]:
        """Return the uploads for which :meth:`move` has something to do."""
        return self.local.usage_records()

    def move(self, use: FileUsageRecord) -> None:
        """Copy a local upload to the bucket, verify the copy, and delete the original. Hold the deletion lock."""
        if use in self.local.usage_records(use.sha256):
            # A record without content is left by an interrupted move or deletion, which this completes.
            if self.size(use.sha256) is not None:
                copy_upload(use, self, self.bucket, self.local.folder / SPOOL_FOLDER)
            self.local.delete(use)
