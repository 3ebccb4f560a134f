"""Atomic writing, reading and secure deletion of files that only their owner can read."""

import os
import tempfile
from pathlib import Path
from typing import Final

from thidua.atomic_files import replacing
from thidua.errors import RejectError, RetryError
from thidua.file_presence import glob
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.operating_system import sync_folder

_PRIVATE_FOLDER_MODE: Final = 0o700
MOST_BYTES: Final = 1024 * 1024


class PrivateFileError(RetryError):
    """A private file cannot be written or read, for example because of a full disk, missing permission or an I/O error."""

    def __init__(self, path: Path, reason: str) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both("không ghi hoặc đọc được", "cannot be written or read"),
                ": ",
                reason,
            )
        )


class FileMissingError(RejectError):
    """A file that was written earlier no longer exists."""

    remedy = both(
        "Khôi phục cả thư mục từ bản sao lưu.", "Restore the whole folder from its backup."
    )

    def __init__(self, path: Path) -> None:
        super().__init__(concat(f"{path}: ", both("không còn tệp này", "the file is gone")))
        self.path = path


def write_private(path: Path, data: bytes) -> None:
    """
    Write *data* to *path* atomically with mode 0600, so that a crash leaves either the old or the new content.

    Raise :class:`PrivateFileError` on failure.
    """
    try:
        path.parent.mkdir(parents=True, exist_ok=True, mode=_PRIVATE_FOLDER_MODE)
        # A private name of its own, by which the erasure finds what a crash has left.
        descriptor, draft = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
        os.close(descriptor)
        with replacing(path, draft=Path(draft)) as file:
            file.write(data)
    except OSError as error:
        raise PrivateFileError(path, error.strerror or str(error)) from None


def read_private(path: Path) -> bytes:
    """Return the content of *path*, or raise :class:`FileMissingError` or :class:`PrivateFileError`."""
    try:
        return read_file(path, MOST_BYTES)
    except FileNotFoundError:
        raise FileMissingError(path) from None
    except OSError as error:
        raise PrivateFileError(path, error.strerror or str(error)) from None


def remove_private(path: Path) -> bool:
    """
    Overwrite and delete *path* and any temporary files of interrupted writes; return whether *path* existed.

    A disk that relocates blocks, such as an SSD, may retain the old data, which the passphrase still
    protects.
    """
    existed = False
    try:
        for target in (path, *_temporary_files(path)):
            existed |= _overwrite_and_delete(target) and target == path
        if path.parent.is_dir():
            sync_folder(path.parent)
    except OSError as error:
        raise PrivateFileError(path, error.strerror or str(error)) from None
    return existed


def _temporary_files(path: Path) -> list[Path]:
    return glob(path.parent, f".{path.name}.*")


def _overwrite_and_delete(path: Path) -> bool:
    try:
        with path.open("r+b") as file:
            file.write(bytes(path.stat().st_size))
            file.flush()
            os.fsync(file.fileno())
    except FileNotFoundError:
        return False
    path.unlink()
    return True
