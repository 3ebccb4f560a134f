"""Copying of the evidence store into a backup while files are being uploaded and deleted."""

from __future__ import annotations

from contextlib import nullcontext
from typing import TYPE_CHECKING, Final

from services.door.evidence.store import SPOOL_FOLDER, deletion_lock

if TYPE_CHECKING:
    from contextlib import AbstractContextManager
    from pathlib import Path

    from services.tools.backup.atomic_folder import AtomicFolderWriter

EVIDENCE: Final = "evidence"


class EvidenceBackupCopier:
    """
    A copy of the evidence store in *folder*, made in two passes so that deletions wait only for the second.

    Call :meth:`copy_contents` first. Then, within :meth:`pause_deletions`, take the snapshot of the log and
    call :meth:`finish`. A file is stored before the log records it, and is removed only after the log records
    its deletion, so the copy has every file that the snapshot lists. Without a folder, the methods do
    nothing.
    """

    def __init__(self, draft: AtomicFolderWriter, folder: Path | None) -> None:
        self._draft = draft
        self._folder = folder
        self._copied: set[str] = set()
        self._damaged: set[str] = set()

    @property
    def count(self) -> int | None:
        """The number of evidence files in the backup, or ``None`` if there is no evidence folder."""
        return None if self._folder is None else len(self._copied)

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

    def pause_deletions(self) -> AbstractContextManager[None]:
        """Return a context manager that stops the ingestion gateway from deleting evidence files. Uploads continue."""
        # The door creates the spool folder when it starts.
        if self._folder is None or not (self._folder / SPOOL_FOLDER).is_dir():
            return nullcontext()
        return deletion_lock(self._folder / SPOOL_FOLDER)

    def finish(self) -> None:
        """Complete the copy: add the upload records and the files uploaded since the first pass, and drop the files deleted since."""
        # Records come first, so that each one's content is included even if uploads continue.
        for name, path in self._list_store_files("uses").items():
            self._draft.copy(path, name)
        for name in self._copied - self._list_store_files("files").keys():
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
