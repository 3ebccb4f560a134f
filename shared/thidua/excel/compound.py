"""
A reader for OLE compound files, the container in which an .xls file stores its workbook stream.

See [MS-CFB] 2.1 to 2.6. A file within the size limit needs only the allocation table sectors that its header
lists, so no sector chain can be longer than that table.
"""

import struct
from collections.abc import Iterator
from typing import Final

from thidua.excel.faults import SheetCode, WorkbookError

SIGNATURE: Final = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
_SECTOR_SIZE: Final = 512
_SECTOR_SHIFT: Final = 9
_MAX_TABLE_SECTORS: Final = 109
"""The number of allocation table sectors that the header can list, which is enough for a 7 MB file."""
_DIRECTORY_ENTRY_SIZE: Final = 128
_MINI_STREAM_CUTOFF: Final = 4096
"""Streams shorter than this are stored in the mini stream, in 64-byte sectors with a separate allocation table."""
_MINI_SECTOR_SIZE: Final = 64
_ROOT: Final = "Root Entry"


class Compound:
    """An OLE compound file; ``streams`` maps each stream's name to its first sector and its size."""

    def __init__(self, raw: bytes) -> None:
        self._raw = raw
        if len(raw) < _SECTOR_SIZE:
            raise _damaged_file_error()
        shift, tables, first = (struct.unpack_from(f"<{form}", raw, offset)[0] for form, offset in (("H", 30), ("I", 44), ("I", 48)))  # fmt: skip
        if shift != _SECTOR_SHIFT or tables > _MAX_TABLE_SECTORS:
            raise _damaged_file_error()
        self._next = [
            follower
            for sector in struct.unpack_from(f"<{tables}I", raw, 76)
            for follower in struct.unpack("<128I", self._read_sector(sector))
        ]
        entries = self._read_chain(first)
        self.streams: dict[str, tuple[int, int]] = {}
        for offset in range(0, len(entries), _DIRECTORY_ENTRY_SIZE):
            name, length = struct.unpack_from("<64sH", entries, offset)
            stream_name = name[: max(0, length - 2)].decode("utf-16-le", "replace")
            self.streams.setdefault(stream_name, struct.unpack_from("<II", entries, offset + 116))

    def stream(self, name: str) -> bytes:
        """Return the contents of the stream *name*; raise ``WorkbookError`` if it is truncated."""
        first, size = self.streams[name]
        content = (
            self._read_chain(first) if size >= _MINI_STREAM_CUTOFF else self._read_mini_chain(first)
        )
        if not 0 < size <= len(content):
            raise _damaged_file_error()
        return content[:size]

    def _read_mini_chain(self, sector: int) -> bytes:
        (first,) = struct.unpack_from("<I", self._raw, 60)
        followers = [number for (number,) in struct.iter_unpack("<I", self._read_chain(first))]
        mini_stream = self._read_chain(self.streams.get(_ROOT, (len(self._next), 0))[0])
        return b"".join(
            mini_stream[number * _MINI_SECTOR_SIZE : (number + 1) * _MINI_SECTOR_SIZE]
            for number in _follow_sector_chain(sector, followers)
        )

    def _read_chain(self, sector: int) -> bytes:
        return b"".join(map(self._read_sector, _follow_sector_chain(sector, self._next)))

    def _read_sector(self, number: int) -> bytes:
        # The last sector may be truncated.
        part = self._raw[(number + 1) * _SECTOR_SIZE : (number + 2) * _SECTOR_SIZE]
        if not part:
            raise _damaged_file_error()
        return part.ljust(_SECTOR_SIZE, b"\0")


def _follow_sector_chain(sector: int, followers: list[int]) -> Iterator[int]:
    """Yield the sector numbers of the chain that starts at *sector*, at most as many as the table has."""
    for _ in followers:
        if sector >= len(followers):
            return
        yield sector
        sector = followers[sector]


def _damaged_file_error() -> WorkbookError:
    return WorkbookError(SheetCode.FILE_DAMAGED, "", "OLE")
