"""
Copies of scheduled backups in an S3-compatible bucket.

A backup is the object ``backups/manifests/NAME`` and an object ``backups/files/SERIES/SHA256`` for each of its
files, so the backups of a series share their unchanged files. The manifest is uploaded last and deleted
first: every backup that is listed is complete. Each series has a single writer. An extra backup also has its
marker as the object ``backups/extra/NAME``, which is created before its manifest and deleted after it.
"""

from __future__ import annotations

import hashlib
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Final

from services.tools.backup.atomic_folder import AtomicFolderWriter
from services.tools.backup.evidence_copy import CONTENTS
from services.tools.backup.manifest import (
    MANIFEST,
    InvalidBackupError,
    check_files,
    parse_manifest,
    read_manifest,
)
from services.tools.backup.marker import extra_marker_path
from services.tools.backup.retention import parse_backup_names
from services.tools.operations.suggestions import operator_command
from thidua._language import both, concat
from thidua.errors import RejectError, RetryError
from thidua.service._bucket import Bucket

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

    from services.tools.backup.manifest import Manifest, ManifestFile
    from services.tools.backup.retention import BackupName
    from thidua.service._bucket import BucketAddress

READ_SECONDS: Final = 120
RECHECK_DAYS: Final = 7
"""The daily uploads also read back a part of the objects that are already stored, so that all are read in this many days."""
_MANIFESTS: Final = "manifests/"
_EXTRA: Final = "extra/"


class BackupNotInBucketError(RejectError):
    """The bucket has no backup with the given name."""

    remedy = concat(
        both("Xem danh sách bằng", "list the backups with"), ": ", operator_command("backups list")
    )

    def __init__(self, name: object, address: BucketAddress) -> None:
        super().__init__(
            concat(
                f"{name}: ",
                both("không có bản sao lưu này trong", "no such backup in"),
                f" {address}",
            )
        )


class UploadDiffersError(RetryError):
    """The bucket returned other content than was uploaded."""

    def __init__(self, name: str, address: BucketAddress) -> None:
        super().__init__(
            concat(
                f"{address}/{name}: ",
                both("nội dung đọc lại khác nội dung đã gửi", "differs from what was uploaded"),
            )
        )


class BackupBucket:
    """The backups in a bucket. All methods raise ``BucketUnavailableError`` if the bucket cannot be used."""

    def __init__(self, address: BucketAddress) -> None:
        self._bucket = Bucket(address.subfolder("backups"), read_seconds=READ_SECONDS)

    def close(self) -> None:
        """Close the connections."""
        self._bucket.close()

    def names(self) -> list[BackupName]:
        """Return the names of the backups of all series, oldest first."""
        return parse_backup_names(
            name.removeprefix(_MANIFESTS) for name in self._bucket.names(_MANIFESTS)
        )

    def extra_names(self) -> list[BackupName]:
        """Return the names that are marked as extra backups. An interrupted upload leaves one without a backup."""
        return parse_backup_names(name.removeprefix(_EXTRA) for name in self._bucket.names(_EXTRA))

    def read_manifest(self, name: BackupName) -> Manifest:
        """Return a backup's manifest; raise :class:`BackupNotInBucketError` or ``InvalidBackupError``."""
        content = self._bucket.read(f"{_MANIFESTS}{name}")
        if content is None:
            raise BackupNotInBucketError(name, self._bucket.address)
        return parse_manifest(content)

    def upload(self, folder: Path, name: BackupName) -> None:
        """
        Copy the backup in *folder* to the bucket and read it back. A missing or damaged object is uploaded again.

        An extra backup reads only the files that the bucket lacks, so it does not find damage to the others.
        """
        manifest = read_manifest(folder)
        is_extra = extra_marker_path(folder).exists()
        # An object that no manifest lists was left by an interrupted upload, and may never have been read back.
        checked = self._listed_objects(name.series) & self._stored_objects(name.series)
        unread = set()
        if is_extra:
            unread = {
                file.path for file in manifest.files if _object_name(name.series, file) in checked
            }
        check_files(folder, manifest.files, unread)
        weekday = name.made.toordinal() % RECHECK_DAYS
        for sha256, file in {file.sha256: file for file in manifest.files}.items():
            target = _object_name(name.series, file)
            is_rechecked = not is_extra and int(sha256, 16) % RECHECK_DAYS == weekday
            if target not in checked or (is_rechecked and self._sha256(target) != sha256):
                self._store(target, folder / file.path, sha256)
        if is_extra:
            self._bucket.write_file(f"{_EXTRA}{name}", extra_marker_path(folder))
        sha256 = hashlib.sha256((folder / MANIFEST).read_bytes()).hexdigest()
        self._store(f"{_MANIFESTS}{name}", folder / MANIFEST, sha256)

    def delete(self, series: str, names: Iterable[BackupName]) -> None:
        """Delete some backups of a *series*, and that series' objects that no backup needs."""
        for name in names:
            self._bucket.delete(f"{_MANIFESTS}{name}")
        for name in set(self.extra_names()) - set(self.names()):
            if name.series == series:
                self._bucket.delete(f"{_EXTRA}{name}")
        for unlisted in self._stored_objects(series) - self._listed_objects(series):
            self._bucket.delete(unlisted)

    def delete_series(self, series: str) -> None:
        """Delete all backups of a series."""
        self.delete(series, [name for name in self.names() if name.series == series])

    def fetch(self, name: BackupName, target: Path) -> tuple[Manifest, str]:
        """Download a backup to the new folder *target*, atomically; return its manifest and the manifest's SHA-256."""
        manifest = self.read_manifest(name)
        _check_paths(manifest.files)
        # A running machine may delete an extra backup within minutes, but later ones keep its evidence.
        files = sorted(manifest.files, key=lambda file: file.path.startswith(CONTENTS))
        with AtomicFolderWriter(target) as draft:
            draft.check_space(manifest.total_bytes)
            for file in files:
                try:
                    chunks = self._bucket.read_chunks(_object_name(name.series, file))
                    sha256 = draft.write_chunks(file.path, chunks)
                except FileNotFoundError:
                    if name not in self.names():
                        raise BackupNotInBucketError(name, self._bucket.address) from None
                    sha256 = both("không có", "is missing")
                if sha256 != file.sha256:
                    raise InvalidBackupError(file.path, f"sha256 {file.sha256}", sha256)
            return manifest, draft.finish(manifest)

    def _store(self, name: str, source: Path, sha256: str) -> None:
        for _ in range(2):
            self._bucket.write_file(name, source)
            if self._sha256(name) == sha256:
                return
        self._bucket.delete(name)
        raise UploadDiffersError(name, self._bucket.address)

    def _sha256(self, name: str) -> str | None:
        digest = hashlib.sha256()
        try:
            for chunk in self._bucket.read_chunks(name):
                digest.update(chunk)
        except FileNotFoundError:
            return None
        return digest.hexdigest()

    def _stored_objects(self, series: str) -> set[str]:
        return set(self._bucket.names(f"files/{series}/"))

    def _listed_objects(self, series: str) -> set[str]:
        listed: set[str] = set()
        for name in self.names():
            if name.series != series:
                continue
            try:
                listed.update(_object_name(series, file) for file in self.read_manifest(name).files)
            except InvalidBackupError:
                # That backup cannot be fetched any more, and must not block the later ones.
                continue
        return listed


def _object_name(series: str, file: ManifestFile) -> str:
    return f"files/{series}/{file.sha256}"


def _check_paths(files: Iterable[ManifestFile]) -> None:
    """Refuse a manifest that would make the download write outside its folder."""
    for file in files:
        path = PurePosixPath(file.path)
        if path.is_absolute() or ".." in path.parts or not path.parts or "\0" in file.path:
            raise InvalidBackupError(MANIFEST, "a path inside the backup", ascii(file.path))
