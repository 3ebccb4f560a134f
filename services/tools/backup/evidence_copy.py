"""Copying of the evidence store into a backup while files are being uploaded and deleted."""

from __future__ import annotations

from contextlib import nullcontext
from typing import TYPE_CHECKING, Final

from services.door.evidence.store import SPOOL_FOLDER, StoreDamagedError, deletion_lock

if TYPE_CHECKING:
    from contextlib import AbstractContextManager
    from pathlib import Path

    from services.door.evidence.bucket import BucketStore
    from services.tools.backup.atomic_folder import AtomicFolderWriter

EVIDENCE: Final = "evidence"


class EvidenceBackupCopier:
    """
    A copy of the evidence store in *folder*, made in two passes so that deletions wait only for the second.

    Call :meth:`copy_contents` first. Then, within :meth:`pause_deletions`, take the snapshot of the log and
    call :meth:`finish`. A file is stored before the log records it, and is removed only after the log records
    its deletion, so the copy has every file that the snapshot lists. Without a store, the methods do
    nothing.

    With a commit point, the files are in *bucket*, except those that have not been moved there yet. Another
    host's deletions cannot be paused; if one removes a file that the snapshot lists, verification fails.
    """

    def __init__(
        self, draft: AtomicFolderWriter, folder: Path | None, bucket: BucketStore | None = None
    ) -> None:
        self._draft = draft
        self._folder = folder
        self._bucket = bucket
        self._copied: set[str] = set()
        self._damaged: set[str] = set()

    @property
    def count(self) -> int | None:
        """The number of evidence files in the backup, or ``None`` if there is no store to copy."""
        return None if self._folder is None and self._bucket is None else len(self._copied)

    @property
    def omissions(self) -> list[str]:
        """A line for each file that was left out because its content does not match its hash."""
        return [f"{name}: hỏng trong kho / damaged in the store" for name in sorted(self._damaged)]

    def copy_contents(self) -> None:
        """Copy the stored files that are not in the backup yet, skipping any that are deleted meanwhile."""
        new = {
            name: path
            for name, path in self._list_store_files("files").items()
            if name not in self._copied
        }
        self._draft.check_space_for_copies(new)
        self._damaged.clear()
        for name, path in new.items():
            try:
                sha256 = self._draft.copy(path, name)
            except FileNotFoundError:
                continue
            if sha256 == path.name:
                self._copied.add(name)
            else:
                self._draft.remove_file(name)
                self._damaged.add(name)
        if self._bucket is not None:
            self._download_contents(self._bucket)

    def _download_contents(self, bucket: BucketStore) -> None:
        for use in bucket.usage_records():
            name = _content_name(use.sha256)
            if name in self._copied or name in self._damaged:
                continue
            if not self._draft.link_previous(name, use.sha256):
                self._draft.check_space(use.size)
                try:
                    self._draft.write_chunks(name, bucket.read(use.sha256))
                except (FileNotFoundError, StoreDamagedError) as error:
                    self._draft.remove_file(name)
                    if isinstance(error, StoreDamagedError):
                        self._damaged.add(name)
                    continue
            self._copied.add(name)

    def pause_deletions(self) -> AbstractContextManager[None]:
        """Return a context manager that stops the ingestion gateway from deleting evidence files. Uploads continue."""
        # The door creates the spool folder when it starts.
        if self._folder is None or not (self._folder / SPOOL_FOLDER).is_dir():
            return nullcontext()
        return deletion_lock(self._folder / SPOOL_FOLDER)

    def finish(self) -> None:
        """Complete the copy: add the upload records and the files uploaded since the first pass, and drop the files deleted since."""
        # Records come first, so that each one's content is included even if uploads continue.
        records = (
            {}
            if self._bucket is None
            else {
                f"{EVIDENCE}/uses/{use.relative_path}": use for use in self._bucket.usage_records()
            }
        )
        for name, use in records.items():
            self._draft.write(name, use.to_json())
        for name, path in self._list_store_files("uses").items():
            if name not in records:
                self._draft.copy(path, name)
        in_bucket = {_content_name(use.sha256) for use in records.values()}
        for name in self._copied - self._list_store_files("files").keys() - in_bucket:
            self._draft.remove_file(name)
            self._copied.remove(name)
        self.copy_contents()

    def _list_store_files(self, kind: str) -> dict[str, Path]:
        """Return the files in one of the store's folders, by their path in the backup."""
        if self._folder is None:
            return {}
        return {
            f"{EVIDENCE}/{path.relative_to(self._folder).as_posix()}": path
            for path in sorted((self._folder / kind).rglob("*"))
            if path.is_file()
        }


def _content_name(sha256: str) -> str:
    return f"{EVIDENCE}/files/{sha256[:2]}/{sha256}"
