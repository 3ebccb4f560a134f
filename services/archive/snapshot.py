"""The files that make up the archive at one checkpoint: their listing, and a streamed ZIP file of them."""

from collections.abc import Callable, Iterator
from functools import partial
from io import RawIOBase
from pathlib import Path
from typing import TYPE_CHECKING, Final
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from thidua.file_presence import exists
from thidua.tlog.addresses import read_address
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.key_fingerprint import LOG_KEY
from thidua.tlog.log_keys import LOG_KEYS
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import (
    CHECKPOINT,
    KEPT,
    LEVEL_BITS,
    WIDTH,
    bundle_path,
    read_inside,
    tile_path,
)

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

_ZIP_FOLDER: Final = "archive"
_READABLE_FILE: Final = 0o100644 << 16


def archive_paths(public: Path, size: int, *, superseded: bool = True) -> Iterator[str]:
    """
    Yield the paths of the archive files that cover the first *size* log entries.

    They are the key files, the Merkle tree files (tiles), the earlier checkpoints and the read models' hashes.
    With *superseded*, older versions of incomplete tiles are included. They keep their URLs working after a
    restore, but an audit does not need them.
    """
    yield from (name for name in (LOG_KEY, LOG_KEYS) if exists(public / name))
    level = 0
    while count := size >> (LEVEL_BITS * level):
        yield from _tile_paths(public, partial(tile_path, level), count, superseded=superseded)
        level += 1
    yield from _tile_paths(public, bundle_path, size, superseded=superseded)
    for folder in (KEPT, PRINTS):
        yield from KeptNotes(public, folder).addresses(size)


class ArchiveSnapshot:
    """A view of the archive's files at its latest checkpoint. The archive may keep growing and being compacted while it is read."""

    def __init__(self, public: Path) -> None:
        self._public = public
        self._checkpoint = read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)
        self.size = read_checkpoint(self._checkpoint).size

    def paths(self, size: int) -> Iterator[str]:
        """Yield the path of every file that a copy of the first *size* entries needs, the checkpoint first."""
        yield CHECKPOINT
        yield from archive_paths(self._public, size, superseded=False)

    def stream_zip(self) -> Iterator[bytes]:
        """Yield the archive as a ZIP file, in chunks. Only one archive file and the ZIP's directory are in memory at a time."""
        output = _PendingBytes()
        with ZipFile(output, "w") as packed:
            for path in self.paths(self.size):
                member = ZipInfo(f"{_ZIP_FOLDER}/{path}")
                member.external_attr = _READABLE_FILE
                packed.writestr(member, self._read(path), ZIP_DEFLATED, compresslevel=1)
                yield output.take()
        yield output.take()

    def _read(self, path: str) -> bytes:
        if path == CHECKPOINT:
            return self._checkpoint
        try:
            return (self._public / path).read_bytes()
        except FileNotFoundError:
            return read_address(self._public, path)


class _PendingBytes(RawIOBase):
    """An unseekable output stream that buffers written bytes only until the caller takes them."""

    def __init__(self) -> None:
        self._parts: list[bytes] = []

    def write(self, data: ReadableBuffer) -> int:
        self._parts.append(bytes(data))
        return len(self._parts[-1])

    def take(self) -> bytes:
        parts, self._parts = self._parts, []
        return b"".join(parts)


def _tile_paths(
    public: Path, path_of: Callable[[int, int], str], count: int, *, superseded: bool
) -> Iterator[str]:
    """Yield the paths of the tiles that hold *count* hashes or entries."""
    full_tiles, width = divmod(count, WIDTH)
    for index in range(full_tiles):
        yield path_of(index, WIDTH)
    for partial_width in range(1, width + 1):
        if partial_width == width or (
            superseded and exists(public / path_of(full_tiles, partial_width))
        ):
            yield path_of(full_tiles, partial_width)
