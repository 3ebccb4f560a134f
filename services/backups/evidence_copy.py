"""Copying of the evidence store into a backup while files are being uploaded and deleted."""

import json
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, nullcontext
from pathlib import Path
from typing import Final, NamedTuple

from services.door.evidence.store import SPOOL_FOLDER, StoreDamagedError, deletion_lock
from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.units import EvidenceDeleted, EvidenceStoredV2
from thidua.file_presence import exists, glob, is_dir, is_file, walk
from thidua.language import both, concat
from thidua.signing import parse_jws
lazy from services.backups.atomic_folder import AtomicFolderWriter
lazy from services.door.evidence.bucket import BucketStore

EVIDENCE: Final = "evidence"
CONTENTS: Final = f"{EVIDENCE}/files/"
"""The beginning of the paths of the evidence files themselves, each of which is named after its hash."""
NOT_FOUND: Final = both("không còn bản nguyên vẹn", "no intact copy was found")
FROM_PREVIOUS: Final = both("lấy từ bản sao lưu trước", "taken from the previous backup")
"""The notes on evidence files that the store could not supply. Manifests contain these exact texts."""
_STORED: Final = wire_names(EvidenceStoredV2)


class StoredEvidence(NamedTuple):
    """A unit's file that the entry at ``position`` records as stored."""

    subject: str
    unit: str
    sha256: str
    position: int


class EvidenceBackupCopier:
    """
    A copy of the evidence store in *folder*, made in two passes so that deletions wait only for the second.

    Call :meth:`copy_contents` first. Then, within :meth:`pause_deletions`, take the snapshot of the log and
    call :meth:`finish`. A file is stored before the log records it, and is removed only after the log records
    its deletion, so the copy has every file that the snapshot lists. Without a store, the methods do
    nothing.

    With a commit point, the files are in *bucket*, except those that have not been moved there yet. Another
    host's deletions cannot be paused; if one removes a file that the snapshot lists, the copy lacks it.
    """

    def __init__(
        self, draft: AtomicFolderWriter, folder: Path | None, bucket: BucketStore | None = None
    ) -> None:
        self._draft = draft
        self._folder = folder
        self._bucket = bucket
        self._copied: set[str] = set()
        self._damaged: set[str] = set()
        self._notes: list[str] = []

    @property
    def count(self) -> int | None:
        """The number of evidence files in the backup, or ``None`` if there is no store to copy."""
        return None if self._folder is None and self._bucket is None else len(self._copied)

    @property
    def omissions(self) -> list[str]:
        """A line for each file that is damaged in the store, and the notes of :meth:`fill_gaps`."""
        damaged = [
            concat(f"{name}: ", both("hỏng trong kho", "damaged in the store"))
            for name in self._damaged
        ]
        return sorted(damaged + self._notes)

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
            name = content_name(use.sha256)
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
        """Return a context manager that stops the door from deleting evidence files. Uploads continue."""
        # The door creates the spool folder when it starts.
        if self._folder is None or not is_dir(self._folder / SPOOL_FOLDER):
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
        in_bucket = {content_name(use.sha256) for use in records.values()}
        for name in self._copied - self._list_store_files("files").keys() - in_bucket:
            self._draft.remove_file(name)
            self._copied.remove(name)
        self.copy_contents()

    def fill_gaps(self, stored: Iterable[StoredEvidence], previous: Path | None) -> None:
        """Take from the *previous* backup the files that the log lists as *stored* but the copy lacks, and note each."""
        if self.count is None:
            return
        for sha256 in {file.sha256 for file in stored}:
            if (name := content_name(sha256)) not in self._copied:
                is_found = previous is not None and self._copy_previous(previous, sha256)
                self._notes.append(f"{name}: {FROM_PREVIOUS if is_found else NOT_FOUND}")

    def _copy_previous(self, previous: Path, sha256: str) -> bool:
        name, records = content_name(sha256), f"{EVIDENCE}/uses/{sha256}"
        if not is_file(previous / name):
            return False
        if self._draft.copy(previous / name, name) != sha256:
            self._draft.remove_file(name)
            return False
        self._copied.add(name)
        if not exists(self._draft.folder / records):
            for record in glob(previous / records, "*.json"):
                self._draft.copy(record, f"{records}/{record.name}")
        return True

    def _list_store_files(self, kind: str) -> dict[str, Path]:
        """Return the files in one of the store's folders, by their path in the backup."""
        if self._folder is None:
            return {}
        return {
            f"{EVIDENCE}/{path.relative_to(self._folder).as_posix()}": path
            for path in walk(self._folder / kind)
            if is_file(path)
        }


def noted_files(omissions: Iterable[str], note: str) -> tuple[str, ...]:
    """Return the hashes of the evidence files that have *note* among a manifest's *omissions*."""
    lines = (line.partition(": ") for line in omissions)
    return tuple(name.rpartition("/")[2] for name, _, text in lines if text == note)


def evidence_recorded_as_stored(
    entries: Iterable[tuple[int, bytes]], earlier: Iterable[StoredEvidence] = ()
) -> Iterator[StoredEvidence]:
    """Yield the files that the log records as stored and not as deleted since, given those before *entries*."""
    stored = {(file.subject, file.unit, file.sha256): file.position for file in earlier}
    for position, raw in entries:
        entry = json.loads(raw)
        if "jws" not in entry or "refused" in entry:
            continue
        payload = parse_jws(entry["jws"].encode()).payload
        if type_of(payload) in _STORED:
            event = json.loads(payload)
            sha256 = event["data"]["evidence"]["sha256"]
            stored[event["subject"], event["data"]["unit"], sha256] = position
        elif type_of(payload) == EvidenceDeleted.TYPE:
            event = json.loads(payload)
            stored.pop((event["subject"], event["data"]["unit"], event["data"]["sha256"]), None)
    for key, position in stored.items():
        yield StoredEvidence(*key, position)


def content_name(sha256: str) -> str:
    return f"{CONTENTS}{sha256[:2]}/{sha256}"
