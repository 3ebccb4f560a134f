"""Atomic creation of a folder: written under a temporary name and renamed once it is completely on disk."""

import errno
import fcntl
import hashlib
import os
import shutil
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from types import TracebackType
from typing import Final, Self

from services.backups.manifest import (
    CHUNK_BYTES,
    MANIFEST,
    SUM,
    KeysManifest,
    Manifest,
    ManifestFile,
    checksum_file_content,
    size_and_sha256,
)
from thidua.atomic_files import sync_folders
from thidua.errors import RejectError, RetryError, StopError
from thidua.file_presence import exists
from thidua.language import both, concat, english

FOLDER: Final = 0o700
FILE: Final = 0o600


class TargetExistsError(RejectError):
    """The target folder already exists; nothing was changed."""

    remedy = both(
        "Chọn tên khác, ví dụ thêm -2 vào cuối.", "Choose another name, for example by adding -2."
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(f"{folder}: " + both("đã có", "exists already; nothing was written"))


class FolderBeingWrittenError(RetryError):
    """Another process is writing the same folder."""

    def __init__(self, folder: Path) -> None:
        super().__init__(
            f"{folder}: " + both("đang được ghi", "is being written by another process")
        )


class DiskSpaceError(StopError):
    """The disk does not have enough free space."""

    remedy = both("Dọn chỗ hoặc chọn đĩa khác.", "Free some space, or choose another disk.")

    def __init__(self, folder: Path, needed: int, free: int) -> None:
        super().__init__(
            concat(
                f"{folder}: ",
                both("cần", "needs"),
                f" {needed} bytes, ",
                both("còn", "has"),
                f" {free}; ",
                english("nothing was written", vi_alone="chưa ghi gì"),
            )
        )


class ReadBackError(StopError):
    """A file read back from disk differs from what was written."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path}: " + both("đĩa trả về byte khác", "differs from what was written")
        )


@dataclass(frozen=True, slots=True)
class DiskUse:
    """
    How a new folder saves space: it shares unchanged files with ``previous``, and leaves ``reserve`` bytes free.

    ``trusted`` has the files of ``previous``, by path, that are shared without being read.
    """

    previous: Path | None = None
    reserve: int = 0
    trusted: Mapping[str, ManifestFile] = field(default_factory=dict)


INDEPENDENT: Final = DiskUse()


class AtomicFolderWriter:
    """
    A context manager that writes the folder *target* under a temporary name, readable only by its owner.

    Leftovers of a killed process are cleared on entry. Leaving the block without calling ``finish`` deletes
    the draft.
    """

    def __init__(self, target: Path, disk_use: DiskUse = INDEPENDENT) -> None:
        self.target = target
        self._disk_use = disk_use
        self.folder = target.with_name(f".{target.name}.part")
        self.files: list[ManifestFile] = []
        self._unread: set[str] = set()
        self._lock: int | None = None

    def __enter__(self) -> Self:
        """Create and lock the temporary folder, or raise :class:`TargetExistsError` or :class:`FolderBeingWrittenError`."""
        if exists(self.target, follow_symlinks=False):
            raise TargetExistsError(self.target)
        self.target.parent.mkdir(parents=True, exist_ok=True)
        self.folder.mkdir(mode=FOLDER, exist_ok=True)
        self._lock = os.open(self.folder, os.O_RDONLY)
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            os.close(self._lock)
            raise FolderBeingWrittenError(self.target) from None
        for leftover in self.folder.iterdir():
            shutil.rmtree(leftover) if leftover.is_dir() else leftover.unlink()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """Delete the temporary folder if it was not finished, and release the lock."""
        if self._lock is not None:
            shutil.rmtree(self.folder, ignore_errors=True)
            os.close(self._lock)

    @property
    def previous(self) -> Path | None:
        """The folder with which unchanged files are shared, if any."""
        return self._disk_use.previous

    def check_space(self, needed: int) -> None:
        """Raise :class:`DiskSpaceError` unless the disk has room for *needed* bytes, a 10 % margin and the reserve."""
        free, reserve = shutil.disk_usage(self.folder).free, self._disk_use.reserve
        if free < needed + needed // 10 + reserve:
            raise DiskSpaceError(self.target, needed + reserve, free)

    def check_space_for_copies(self, sources: Mapping[str, Path]) -> None:
        """Check the space for copying files, given by their paths in the folder. Those that can be shared need none."""
        self.check_space(
            sum(
                _file_size(source)
                for relative, source in sources.items()
                if self._previous_version(source, relative) is None
            )
        )

    def copy(self, source: Path, relative: str) -> str:
        """Copy a file into the temporary folder, or link the previous folder's identical one, and return its SHA-256."""
        if self._previous_version(source, relative) is not None:
            trusted = self._disk_use.trusted.get(relative)
            if trusted is not None and self.link_previous(relative, trusted.sha256):
                return trusted.sha256
            _, sha256 = size_and_sha256(source)
            if self.link_previous(relative, sha256):
                return sha256
        with source.open("rb") as reader:
            return self.write_chunks(relative, iter(partial(reader.read, CHUNK_BYTES), b""))

    def link_previous(self, relative: str, sha256: str) -> bool:
        """Link the previous folder's file at the same path if it has the given hash, and return whether it did."""
        if self._linkable_folder is None:
            return False
        previous = self._linkable_folder / relative
        path = self.folder / relative
        try:
            size = previous.stat().st_size
            self._prepare_path(relative).hardlink_to(previous)
        except OSError:
            # The file is missing, or has as many links as the file system allows.
            return False
        expected = ManifestFile(path=relative, bytes=size, sha256=sha256)
        is_trusted = self._disk_use.trusted.get(relative) == expected
        # Otherwise its content is read, not taken from its manifest, so that damage is not passed on. It is read by
        # its new name, because an SMB client cannot open a file that it has just read by another.
        if not is_trusted and not _has_content(path, expected):
            path.unlink()
            return False
        if is_trusted:
            self._unread.add(relative)
        self._record_file(path, relative, size, sha256)
        return True

    def write_chunks(self, relative: str, chunks: Iterable[bytes]) -> str:
        """Write a new file in the temporary folder and return its SHA-256."""
        path = self._prepare_path(relative)
        digest, size = hashlib.sha256(), 0
        with path.open("xb") as file:
            for chunk in chunks:
                file.write(chunk)
                digest.update(chunk)
                size += len(chunk)
        self._record_file(path, relative, size, digest.hexdigest())
        return digest.hexdigest()

    def remove_file(self, relative: str) -> None:
        """Remove a previously copied file from the temporary folder."""
        (self.folder / relative).unlink()
        self._unread.discard(relative)
        self.files = [entry for entry in self.files if entry.path != relative]

    def write(self, relative: str, content: bytes) -> None:
        """Write a new file in the temporary folder."""
        self.write_chunks(relative, [content])

    def finish(self, manifest: Manifest | KeysManifest) -> str:
        """Sync and verify every file, rename the folder to its final name, and return the manifest's SHA-256."""
        raw = manifest.model_dump_json(indent=1).encode()
        self.write(MANIFEST, raw)
        self.write(SUM, checksum_file_content(raw).encode())
        folders = {self.folder}
        for entry in self.files:
            path = self.folder / entry.path
            folders.update(self.folder / parent for parent in Path(entry.path).parents)
            if entry.path in self._unread:
                continue
            with path.open("rb") as file:
                os.fsync(file.fileno())
            if size_and_sha256(path) != (entry.bytes, entry.sha256):
                raise ReadBackError(path)
        sync_folders(folders)
        if exists(self.target, follow_symlinks=False):
            raise TargetExistsError(self.target)
        self.folder.rename(self.target)
        sync_folders([self.target.parent])
        return hashlib.sha256(raw).hexdigest()

    @cached_property
    def _linkable_folder(self) -> Path | None:
        """The previous folder, if its files can be shared."""
        if self.previous is None or not has_hard_links(self.folder):
            return None
        return self.previous

    def _previous_version(self, source: Path, relative: str) -> Path | None:
        """Return the previous folder's file at the same path, if it can be shared and has the size of *source*."""
        if self._linkable_folder is None:
            return None
        path = self._linkable_folder / relative
        return path if path.is_file() and _file_size(path) == _file_size(source) else None

    def _prepare_path(self, relative: str) -> Path:
        path = self.folder / relative
        path.parent.mkdir(mode=FOLDER, parents=True, exist_ok=True)
        return path

    def _record_file(self, path: Path, relative: str, size: int, sha256: str) -> None:
        set_mode(path, FILE)
        self.files.append(ManifestFile(path=relative, bytes=size, sha256=sha256))


def has_hard_links(folder: Path) -> bool:
    """Return whether a hard link can be made in *folder*. FAT, exFAT and many network shares have none."""
    with TemporaryDirectory(dir=folder) as name:
        original = Path(name, "original")
        original.touch()
        try:
            Path(name, "link").hardlink_to(original)
        except OSError:
            return False
    return True


def set_mode(path: Path, mode: int) -> None:
    """Set a file's permissions, except on a file system that takes them from its mount options, as SMB and FAT do."""
    try:
        path.chmod(mode)
    except OSError as error:
        if error.errno not in {errno.EPERM, errno.EACCES, errno.ENOTSUP, errno.ENOSYS}:
            raise


def _has_content(path: Path, expected: ManifestFile) -> bool:
    try:
        return size_and_sha256(path) == (expected.bytes, expected.sha256)
    except OSError:
        return False


def _file_size(path: Path) -> int:
    """Return a file's size in bytes, or 0 if it was moved or deleted."""
    try:
        return path.stat().st_size
    except FileNotFoundError:
        return 0
