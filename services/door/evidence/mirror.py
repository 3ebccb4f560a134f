"""Evidence files in the commit point and on the machine, so that either of the two can be lost."""

from pathlib import Path
from typing import override

from services.door.evidence.migration import MigratingStore
from services.door.evidence.store import (
    SPOOL_FOLDER,
    EvidenceStore,
    FileUsageRecord,
    FolderStore,
    StoreUnavailableError,
    copy_upload,
)
from thidua_server.service.commit_point import CommitPoint, CommitPointError
from thidua_server.service.place_errors import PlaceUnavailableError


class MirroredStore(MigratingStore):
    """
    An evidence store that keeps every file both in *local* and in *bucket*, which is part of the *commit_point*.

    That counts as unavailable until the judges have set it up for this log: they may reject it, and its files may
    be another log's.
    """

    def __init__(
        self, local: FolderStore, bucket: EvidenceStore, commit_point: CommitPoint
    ) -> None:
        super().__init__(local, bucket)
        self.has_one_host = commit_point.is_folder
        self._unconfirmed: CommitPoint | None = commit_point

    @property
    @override
    def bucket(self) -> EvidenceStore:
        """The store in the commit point. Raises :class:`StoreUnavailableError` until it is known to be this log's."""
        if (commit_point := self._unconfirmed) is not None:
            try:
                identity = commit_point.identity()
                commit_point.check_open()
            except (PlaceUnavailableError, CommitPointError) as error:
                raise StoreUnavailableError(str(error)) from error
            if identity is None:
                reason = f"{commit_point.store.address} is not set up as the commit point yet"
                raise StoreUnavailableError(reason)
            self._unconfirmed = None
        return self._bucket

    @override
    def put(self, sha256: str, source: Path) -> None:
        """Store the file *source* in both places."""
        self.bucket.put(sha256, source)
        self.local.put(sha256, source)

    @override
    def record_usage(self, use: FileUsageRecord) -> None:
        """Store a usage record in both places. If another host has recorded the same upload first, its record counts."""
        self.bucket.record_usage(use)
        for stored in self.bucket.usage_records(use.sha256):
            if stored.id == use.id:
                self.local.record_usage(stored)
        # Another host may just have deleted the same content, together with its last other record.
        if self.bucket.size(use.sha256) is None:
            copy_upload(use, self.local, self.bucket, self.local.folder / SPOOL_FOLDER)

    @override
    def unsettled(self) -> list[FileUsageRecord]:
        """Return the uploads that only one of the two places has."""
        here = {use.id: use for use in self.local.usage_records()}
        there = {use.id: use for use in self.bucket.usage_records()}
        return sorted((here | there)[name] for name in here.keys() ^ there.keys())

    @override
    def move(self, use: FileUsageRecord) -> None:
        """Copy an upload to the place that lacks it, and verify the copy. Hold the deletion lock."""
        for source, target in ((self.local, self.bucket), (self.bucket, self.local)):
            if use not in source.usage_records(use.sha256):
                continue
            if source.size(use.sha256) is not None:
                copy_upload(use, source, target, self.local.folder / SPOOL_FOLDER)
                return
