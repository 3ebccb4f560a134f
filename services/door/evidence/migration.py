"""The move of evidence files from the local folder to a bucket, after one has been configured."""

from collections.abc import Iterator
from pathlib import Path

from services.door.evidence.store import (
    SPOOL_FOLDER,
    EvidenceStore,
    FileUsageRecord,
    FolderStore,
    StoreUnavailableError,
    copy_upload,
)
from thidua_server.service.bucket import BucketUnavailableError
from thidua_server.service.commit_point import CommitPoint, CommitPointError


class MigratingStore:
    """
    An evidence store that writes to *bucket*, and also serves and deletes the files that are still in *local*.

    If the bucket is part of a *commit_point*, it counts as unavailable until the judges have set that up for
    this log: they may reject it, and its files may be another log's.
    """

    def __init__(
        self, local: FolderStore, bucket: EvidenceStore, commit_point: CommitPoint | None = None
    ) -> None:
        self.local = local
        self._bucket = bucket
        self._unconfirmed = commit_point

    @property
    def bucket(self) -> EvidenceStore:
        """The store in the bucket. Raises :class:`StoreUnavailableError` until it is known to be this log's."""
        if (commit_point := self._unconfirmed) is not None:
            try:
                identity = commit_point.identity()
                commit_point.check_open()
            except (BucketUnavailableError, CommitPointError) as error:
                raise StoreUnavailableError(str(error)) from error
            if identity is None:
                reason = f"{commit_point.bucket.address} is not set up as the commit point yet"
                raise StoreUnavailableError(reason)
            self._unconfirmed = None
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

    def move(self, use: FileUsageRecord) -> None:
        """Copy a local upload to the bucket, verify the copy, and delete the original. Hold the deletion lock."""
        if use in self.local.usage_records(use.sha256):
            # A record without content is left by an interrupted move or deletion, which this completes.
            if self.size(use.sha256) is not None:
                copy_upload(use, self, self.bucket, self.local.folder / SPOOL_FOLDER)
            self.local.delete(use)
