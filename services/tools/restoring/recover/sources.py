"""The places from which a recovery takes its backup: a folder, or the bucket."""

import hashlib
import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Protocol

from services.backups.added_files import is_added
from services.backups.create import CONFIGURATION
from services.backups.manifest import (
    ARCHIVE,
    MANIFEST,
    MAX_FILE_BYTES,
    InvalidBackupError,
    Manifest,
    ManifestFile,
    read_manifest,
)
from services.backups.redis_state import FILE as REDIS
from services.backups.retention import BackupName
from services.common.installation.home_folder import RECORD
from services.tools.installation.place_layout import SCHEDULED
from services.vault.backup import FILE as VAULT_FILE
from thidua.errors import RejectError
from thidua.file_presence import exists, is_dir
from thidua.language import both
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import CHECKPOINT, read_inside
lazy from services.backups.bucket_copy import BackupBucket

_PARTS: Final = (MANIFEST, REDIS, f"{ARCHIVE}/{CHECKPOINT}", f"{CONFIGURATION}/{RECORD}")


class Source(Protocol):
    """A place with backups. Each one's name is what the operator would give as ``BACKUP``."""

    @property
    def unreadable(self) -> Sequence[str]:
        """The folders that :meth:`names` could not look into."""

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
    """Return whether *folder* is a log's backup, even a damaged one. Many other programs write a ``manifest.json``."""
    if sum(exists(folder / part) for part in _PARTS) > 1:
        return True
    try:
        read_manifest(folder)
    except ArchiveFaultError, ArchiveUnreadableError:
        return False
    return True


@dataclass(frozen=True, slots=True)
class FolderSource:
    """One backup, or a folder of them. Under Compose, the scheduled ones are in its subfolder ``scheduled``."""

    path: Path
    unreadable: list[str] = field(default_factory=list)

    def names(self) -> list[str]:
        self.unreadable.clear()
        if is_backup(self.path):
            return [str(self.path)]
        return [str(backup) for backup in self._find_backups(self.path)]

    def read_manifest(self, name: str) -> Manifest:
        return read_manifest(self.open(name))

    def read(self, name: str, file: ManifestFile) -> bytes:
        return read_inside(self.open(name), file.path, MAX_FILE_BYTES)

    def open(self, name: str) -> Path:
        return self.path / name

    def _find_backups(self, parent: Path) -> Iterator[Path]:
        for child in sorted(parent.iterdir()):
            if child.name.startswith(".") or is_added(child.relative_to(parent)):
                continue
            # One that has lost its manifest, or cannot be opened, still counts, as a damaged one.
            has_backups_name = BackupName.parse(child.name) is not None
            try:
                if not is_dir(child):
                    continue
                os.scandir(child).close()
                if child == self.path / SCHEDULED:
                    yield from self._find_backups(child)
                elif is_backup(child) or (has_backups_name and not exists(child / VAULT_FILE)):
                    yield child
            except OSError:
                if has_backups_name or child == self.path / SCHEDULED:
                    yield child
                else:
                    self.unreadable.append(str(child))


@dataclass(frozen=True, slots=True)
class BucketSource:
    """The backups in a bucket, or only the one that is *named*. They are downloaded into *scratch*."""

    bucket: BackupBucket
    scratch: Path
    named: BackupName | None = None
    arrived: Path | None = None
    """Where the files of an interrupted download wait for the next run."""
    unreadable: Sequence[str] = ()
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
        self.bucket.fetch(self._known[name], target, self.arrived)
        return target


@dataclass(frozen=True, slots=True)
class SeveralSources:
    """The backups of several places. Of two equal ones, that of the earlier place is tried first."""

    sources: Sequence[Source]
    _known: dict[str, Source] = field(default_factory=dict)

    @property
    def unreadable(self) -> Sequence[str]:
        return [name for source in self.sources for name in source.unreadable]

    def names(self) -> list[str]:
        self._known.update((name, source) for source in self.sources for name in source.names())
        return list(self._known)

    def read_manifest(self, name: str) -> Manifest:
        return self._known[name].read_manifest(name)

    def read(self, name: str, file: ManifestFile) -> bytes:
        return self._known[name].read(name, file)

    def open(self, name: str) -> Path:
        return self._known[name].open(name)


def private_download_folder(parent: Path) -> Path:
    """Return this user's place for unfinished downloads in *parent*, which other users may write to as well."""
    folder = parent / f"thidua-download-{os.geteuid()}"
    if exists(folder, follow_symlinks=False) and folder.lstat().st_uid != os.geteuid():
        raise RejectError(f"{folder}: " + both("thuộc người dùng khác", "belongs to another user"))
    return folder
