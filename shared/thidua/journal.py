"""
An append-only journal file. Each append is one checksummed line and is fsynced before the call returns.

A crash or power loss during an append leaves a last line with a bad checksum. That line was never
acknowledged and is truncated by the next append. A bad checksum on any other line means that something else
modified the file, which is then left untouched.
"""

import json
import os
import zlib
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any, Final

from thidua.errors import RetryError, StopError
from thidua.language import both, concat
from thidua.operating_system import locked, open_private, sync_folder
from thidua.os_errors import os_reason

__all__ = [
    "Journal",
    "JournalDamagedError",
    "JournalUnwritableError",
    "LockedError",
    "held",
    "sync_folder",
]

_CHECKSUM_LENGTH: Final = 8


class JournalDamagedError(StopError):
    """A journal line other than the last has a bad checksum, so something else has modified the file."""

    remedy = both(
        "Giữ nguyên tệp, khôi phục từ bản sao lưu.",
        "Keep the file as it is and restore it from a backup; nothing was written.",
    )

    def __init__(self, path: Path, offset: int) -> None:
        super().__init__(
            f"{path}: "
            + both(f"dòng tại byte {offset} bị hỏng", f"the line at byte {offset} is damaged")
        )


class JournalUnwritableError(RetryError):
    """The journal cannot be written because of a full disk, missing permissions or a disk failure."""

    remedy = both(
        "Chưa có gì được ghi nhận.",
        "Nothing was saved. Free up space or fix the permissions, then retry.",
        vi_alone="Chưa có gì được ghi nhận. Hãy dọn chỗ trống hoặc sửa quyền rồi thử lại.",
    )

    def __init__(self, path: Path, reason: str) -> None:
        super().__init__(
            concat(f"{path}: ", both("không ghi được", "cannot be written"), ": ", reason)
        )


class LockedError(RetryError):
    """Another process holds the exclusive lock."""

    def __init__(self, path: Path) -> None:
        super().__init__(f"{path}: " + both("tiến trình khác đang giữ", "held by another process"))


class Journal:
    """
    An append-only file of JSON records, which several processes may share.

    ``read`` resumes where it last stopped. ``append`` must be called while holding ``locked()``.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self._offset = 0

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Hold the short-term write lock, waiting for it if necessary. May raise ``JournalUnwritableError``."""
        with held(self.path.with_suffix(".lock"), wait=True):
            yield

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Hold the journal's exclusive lock for a whole operation, raising ``LockedError`` if another process has it."""
        with held(self.path.with_suffix(".busy"), wait=False):
            yield

    def read(self) -> list[dict[str, Any]]:
        """
        Return the records appended since the last call.

        Raise ``JournalDamagedError`` if a line with a bad checksum is followed by a valid one.
        """
        try:
            with self.path.open("rb") as file:
                file.seek(self._offset)
                fresh = file.read()
        except FileNotFoundError:
            return []
        except OSError as error:
            raise JournalUnwritableError(self.path, os_reason(error)) from None
        records: list[dict[str, Any]] = []
        # Release 0.1.0 wrote CRLF line endings on Windows. Neither byte can occur inside a line.
        lines = fresh.splitlines(keepends=True)
        for number, line in enumerate(lines):
            batch = _parse_line(line)
            if batch is None:
                if any(_parse_line(later) is not None for later in lines[number + 1 :]):
                    raise JournalDamagedError(self.path, self._offset)
                break
            records += batch
            self._offset += len(line)
        return records

    def append(self, records: list[dict[str, Any]]) -> None:
        """
        Append *records* atomically as one line and fsync the file.

        Call this under ``locked()`` and after ``read()``. An incomplete last line is truncated first.
        """
        text = json.dumps(records, ensure_ascii=False, separators=(",", ":")).encode()
        line = b"%08x %s\n" % (zlib.crc32(text), text)
        try:
            is_new = not self.path.exists()
            file = open_private(self.path)
            try:
                os.ftruncate(file, self._offset)
                os.lseek(file, self._offset, os.SEEK_SET)
                _write_and_sync(file, line, self._offset)
            finally:
                os.close(file)
            if is_new:
                sync_folder(self.path.parent)
        except OSError as error:
            raise JournalUnwritableError(self.path, os_reason(error)) from None
        self._offset += len(line)


def _write_and_sync(file: int, line: bytes, offset: int) -> None:
    try:
        remaining = memoryview(line)
        while remaining:
            remaining = remaining[os.write(file, remaining) :]
        os.fsync(file)
    except OSError:
        with suppress(OSError):
            os.ftruncate(file, offset)
        raise


def _parse_line(line: bytes) -> list[dict[str, Any]] | None:
    """Return the records in a journal line, or ``None`` if the line is unterminated or its checksum is wrong."""
    checksum, text = line[:_CHECKSUM_LENGTH], line[_CHECKSUM_LENGTH + 1 :].rstrip(b"\r\n")
    if not line.endswith((b"\n", b"\r")) or checksum != b"%08x" % zlib.crc32(text):
        return None
    records: list[dict[str, Any]] = json.loads(text)
    return records


@contextmanager
def held(path: Path, *, wait: bool) -> Iterator[None]:
    """Hold the lock file *path*, raising ``LockedError`` if it is already locked and *wait* is false."""
    with ExitStack() as stack:
        try:
            stack.enter_context(locked(path, wait=wait))
        except BlockingIOError:
            raise LockedError(path) from None
        except OSError as error:
            raise JournalUnwritableError(path, os_reason(error)) from None
        yield
