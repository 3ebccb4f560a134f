"""The places from which a recovery takes its backup: a folder, or the bucket."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Protocol

from services.tools.backup.added_files import is_added
from services.tools.backup.manifest import (
    MANIFEST,
    MAX_FILE_BYTES,
    SUM,
    InvalidBackupError,
    read_manifest,
)
from services.tools.backup.retention import BackupName
from services.tools.caretaker.backup_state import UNVERIFIED_FOLDER
from thidua.clock import LOCAL
from thidua.tlog.tiles import read_inside

if TYPE_CHECKING:
    from datetime import datetime
    from pathlib import Path

    from services.tools.backup.bucket_copy import BackupBucket
    from services.tools.backup.manifest import Manifest, ManifestFile


class Source(Protocol):
    """A place with backups. Each one's name is what the operator would give as ``BACKUP``."""

    def names(self) -> list[str]: ...

    def read_manifest(self, name: str) -> Manifest: ...

    def read(self, name: str, file: ManifestFile) -> bytes:
        """Return the content of one of a backup's files, unchecked."""

    def open(self, name: str) -> Path:
        """Return a folder with the whole backup."""


def read_checked(source: Source, name: str, file: ManifestFile) -> bytes:
    """Return the content of one of a backup's files; raise ``InvalidBackupError`` if it is damaged."""
    content = source.read(name, file)
    if (actual := hashlib.sha256(content).hexdigest()) != file.sha256:
        raise InvalidBackupError(file.path, f"sha256 {file.sha256}", actual)
    return content


def is_backup(folder: Path) -> bool:
    return (folder / MANIFEST).exists() or (folder / SUM).exists()


@dataclass(frozen=True, slots=True)
class FolderSource:
    """One backup, or a folder of them. Under Compose, the scheduled ones are in its subfolder ``scheduled``."""

    path: Path

    def names(self) -> list[str]:
        if is_backup(self.path):
            return [str(self.path)]
        children = (*self.path.iterdir(), *self.path.glob("scheduled/*"))
        return [str(child) for child in sorted(children) if _is_finished_backup(child)]

    def read_manifest(self, name: str) -> Manifest:
        return read_manifest(self.open(name))

    def read(self, name: str, file: ManifestFile) -> bytes:
        return read_inside(self.open(name), file.path, MAX_FILE_BYTES)

    def open(self, name: str) -> Path:
        return self.path / name


def _is_finished_backup(folder: Path) -> bool:
    name = folder.name
    if (
        name.startswith(".")
        or name == UNVERIFIED_FOLDER
        or is_added(folder.relative_to(folder.parent))
    ):
        return False
    # One that has lost its manifest still counts, as a damaged one.
    return folder.is_dir() and (BackupName.parse(name) is not None or is_backup(folder))


@dataclass(frozen=True, slots=True)
class BucketSource:
    """The backups in a bucket, or only the one that is *named*. They are downloaded into *scratch*."""

    bucket: BackupBucket
    scratch: Path
    named: BackupName | None = None
    _known: dict[str, BackupName] = field(default_factory=dict)

    def names(self) -> list[str]:
        names = [self.named] if self.named else self.bucket.names()
        self._known.update((str(name), name) for name in names)
        return [str(name) for name in names]

    def read_manifest(self, name: str) -> Manifest:
        return self.bucket.read_manifest(self._known[name])

    def read(self, name: str, file: ManifestFile) -> bytes:
        return self.bucket.read_file(self._known[name], file)

    def open(self, name: str) -> Path:
        target = self.scratch / name
        self.bucket.fetch(self._known[name], target)
        return target


def format_moment(moment: datetime) -> str:
    """Return a backup's time in Vietnam's zone, in a form that suits both languages."""
    return f"{moment.astimezone(LOCAL):%d/%m/%Y %H:%M}"
