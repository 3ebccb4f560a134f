"""The archive's file layout (C2SP tlog-tiles), and the Merkle roots and proofs computed from it."""

import os
import stat
from collections.abc import Iterable, Iterator
from itertools import groupby, pairwise
from pathlib import Path
from typing import Final

from thidua.file_presence import may_exist
from thidua.language import both, english
from thidua.log.entry import MAX_ENTRY_BYTES
from thidua.operating_system import open_untrusted
from thidua.os_errors import os_reason
from thidua.tlog.faults import ArchiveCutError, ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import EMPTY_ROOT, HASH_SIZE, node_hash, root_of, split

WIDTH: Final = 256
"""The number of hashes in a full tile, and of entries in a full bundle."""
LEVEL_BITS: Final = 8
MOST_LEVELS: Final = 8
CHECKPOINT: Final = "checkpoint"
KEPT: Final = "checkpoints"
TILES: Final = "tile"
"""The name of the folder that holds the immutable tile files."""
ENTRIES: Final = "entries"
"""The name of the tile subfolder for entry bundles; the other subfolders are numbered by tree level."""
_LENGTH_PREFIX_BYTES: Final = 2
MOST_BUNDLE_BYTES: Final = WIDTH * (_LENGTH_PREFIX_BYTES + MAX_ENTRY_BYTES)


def tile_path(level: int, index: int, width: int = WIDTH) -> str:
    """
    Return the path of a file of Merkle hashes (a tile), given its tree level and its index on that level.

    The path of an incomplete file also includes *width*, the number of hashes in it.
    """
    return f"{TILES}/{level}/{_index_path(index)}{_partial_suffix(width)}"


def bundle_path(index: int, width: int = WIDTH) -> str:
    """Return the path of the file of log entries (bundle) with the given index."""
    return f"{TILES}/{ENTRIES}/{_index_path(index)}{_partial_suffix(width)}"


def kept_path(size: int) -> str:
    """Return the path of the checkpoint that was stored when the log had *size* entries."""
    return f"{KEPT}/{size:012d}"


def _index_path(index: int) -> str:
    parts = [f"{index % 1000:03d}"]
    while index := index // 1000:
        parts.append(f"x{index % 1000:03d}")
    return "/".join(reversed(parts))


def _partial_suffix(width: int) -> str:
    return "" if width == WIDTH else f".p/{width}"


def write_bundle(entries: Iterable[bytes]) -> bytes:
    """Serialise log entries as a bundle file, each prefixed with its length in two bytes, which is enough for any entry."""
    return b"".join(len(entry).to_bytes(_LENGTH_PREFIX_BYTES, "big") + entry for entry in entries)


def read_bundle(data: bytes, width: int, where: str) -> list[bytes]:
    """
    Parse a file of log entries (bundle) that must contain exactly *width* entries.

    Raise :class:`ArchiveCutError` if the data is truncated, and :class:`ArchiveFaultError` if it has trailing
    bytes.
    """
    entries: list[bytes] = []
    offset, size = 0, len(data)
    for _ in range(width):
        begin = offset + _LENGTH_PREFIX_BYTES
        if begin > size or (offset := begin + (data[offset] << 8 | data[offset + 1])) > size:
            raise ArchiveCutError(where, f"{len(entries)} / {width}", tuple(entries))
        entries.append(data[begin:offset])
    if offset != len(data):
        raise ArchiveFaultError(
            where,
            english(
                f"{width} entries in {offset} bytes", vi_alone=f"{width} mục trong {offset} byte"
            ),
            f"{len(data)} bytes",
        )
    return entries


class TileFolder:
    """
    A reader for the first *size* entries of an archive folder. All hashes and proofs come from its files.

    Methods raise :class:`ArchiveUnreadableError` for missing or truncated files, and
    :class:`ArchiveFaultError` for symbolic links, special files, oversized files and invalid content.
    """

    def __init__(self, folder: Path, size: int) -> None:
        self.folder = folder
        self.size = size
        self._tiles: dict[tuple[int, int], list[bytes]] = {}
        self._roots: dict[tuple[int, int, int], bytes] = {}

    def read(self, relative: str, most: int) -> bytes:
        """Read a file from the archive folder; the argument *most* is the maximum size in bytes."""
        return read_inside(self.folder, relative, most)

    def tile(self, level: int, index: int) -> list[bytes]:
        """Return the Merkle hashes in one tile file, omitting any that lie beyond this reader's tree size."""
        key = (level, index)
        cached = self._tiles.get(key)
        if cached is None:
            count = self.size >> (LEVEL_BITS * level)
            width = min(WIDTH, count - index * WIDTH)
            if width <= 0:
                raise ArchiveFaultError(
                    tile_path(level, index),
                    english(f"a tree of {self.size}", vi_alone=f"cây có {self.size} mục"),
                    english("beyond", vi_alone="vị trí ngoài cây"),
                )
            relative, data, stored_count = self._read_full_or_partial_tile(
                tile_path(level, index), width, WIDTH * HASH_SIZE
            )
            if len(data) < stored_count * HASH_SIZE:
                raise ArchiveCutError(relative, f"{len(data)} bytes / {stored_count} hashes")
            if len(data) > stored_count * HASH_SIZE:
                raise ArchiveFaultError(
                    relative,
                    english(f"{stored_count} hashes", vi_alone=f"{stored_count} mã băm"),
                    f"{len(data)} bytes",
                )
            hashes = [
                data[offset : offset + HASH_SIZE]
                for offset in range(0, width * HASH_SIZE, HASH_SIZE)
            ]
            if len(self._tiles) > WIDTH:
                self._tiles.pop(next(iter(self._tiles)))
            cached = self._tiles[key] = hashes
        return cached

    def bundle(self, index: int) -> list[bytes]:
        """Return the log entries in one bundle file, omitting any that lie beyond this reader's tree size."""
        width = min(WIDTH, self.size - index * WIDTH)
        relative, data, stored_count = self._read_full_or_partial_tile(
            bundle_path(index), width, MOST_BUNDLE_BYTES
        )
        return read_bundle(data, stored_count, relative)[:width]

    def bundles(self, first: int = 0, last: int | None = None) -> Iterator[tuple[int, list[bytes]]]:
        """
        Yield the entries of each log file (bundle), together with the number of log entries that precede the file.

        The arguments *first* (inclusive) and *last* (exclusive) select the files by index.
        """
        for index in range(first, -(-self.size // WIDTH) if last is None else last):
            yield index * WIDTH, self.bundle(index)

    def entries(self, after: int = 0, until: int | None = None) -> Iterator[tuple[int, bytes]]:
        """Yield the 1-based position and bytes of each log entry after position *after*, up to position *until*."""
        end = self.size if until is None else min(until, self.size)
        for before, bundle in self.bundles(after // WIDTH, -(-end // WIDTH)):
            for position, entry in enumerate(bundle, before + 1):
                if after < position <= end:
                    yield position, entry

    def entries_at(self, positions: Iterable[int]) -> Iterator[tuple[int, bytes]]:
        """Yield the position and bytes of the entries at *positions* in log order, reading each bundle once."""
        for index, wanted in groupby(sorted(positions), lambda position: (position - 1) // WIDTH):
            bundle = self.bundle(index)
            for position in wanted:
                yield position, bundle[(position - 1) % WIDTH]

    def leaf(self, position: int) -> bytes:
        """Return the stored Merkle leaf hash of the entry at a log position."""
        index = position - 1
        return self.tile(0, index // WIDTH)[index % WIDTH]

    def root(self, size: int | None = None) -> bytes:
        """Return the Merkle root of the first *size* log entries."""
        size = self.size if size is None else size
        return self._merkle_root_of_range(0, size) if size else EMPTY_ROOT

    def inclusion(self, position: int, size: int | None = None) -> list[bytes]:
        """Return the proof that the entry at a position is among the first *size* log entries (RFC 9162 section 2.1.3.1)."""
        index, low, high = position - 1, 0, self.size if size is None else size
        proof: list[bytes] = []
        while high - low > 1:
            middle = low + split(high - low)
            if index < middle:
                proof.append(self._merkle_root_of_range(middle, high))
                high = middle
            else:
                proof.append(self._merkle_root_of_range(low, middle))
                low = middle
        return proof[::-1]

    def consistency(self, old: int, new: int | None = None) -> list[bytes]:
        """
        Return the Merkle proof that the log only appended entries while growing from size *old* to size *new*.

        See RFC 9162 section 2.1.4.1.
        """
        new = self.size if new is None else new
        if old in (0, new):
            return []
        low, high, whole = 0, new, True
        proof: list[bytes] = []
        while high != old:
            middle = low + split(high - low)
            if old <= middle:
                proof.append(self._merkle_root_of_range(middle, high))
                high = middle
            else:
                proof.append(self._merkle_root_of_range(low, middle))
                low, whole = middle, False
        if not whole:
            proof.append(self._merkle_root_of_range(low, high))
        return proof[::-1]

    def _merkle_root_of_range(self, start: int, end: int) -> bytes:
        """Return the Merkle root of leaves *start* to *end*, which must form a subtree as RFC 6962 defines it."""
        width = end - start
        if width & (width - 1) == 0 and start % width == 0:
            level, rest = divmod(width.bit_length() - 1, LEVEL_BITS)
            if end >> (LEVEL_BITS * level) <= self.size >> (LEVEL_BITS * level):
                return self._subtree_root(start, level, rest)
        middle = start + split(width)
        return node_hash(
            self._merkle_root_of_range(start, middle), self._merkle_root_of_range(middle, end)
        )

    def _subtree_root(self, start: int, level: int, rest: int) -> bytes:
        """
        Return the Merkle root of a run of consecutive hashes on one stored level of the tree.

        The argument *rest* is the subtree's height, so the run has ``2 ** rest`` hashes. Results are cached,
        because trees of similar size have most of their subtrees in common.
        """
        first = start >> (LEVEL_BITS * level)
        key = (level, first, rest)
        root = self._roots.get(key)
        if root is None:
            offset = first % WIDTH
            root = root_of(self.tile(level, first // WIDTH)[offset : offset + (1 << rest)])
            if len(self._roots) > WIDTH:
                self._roots.pop(next(iter(self._roots)))
            self._roots[key] = root
        return root

    def _read_full_or_partial_tile(
        self, full: str, width: int, max_bytes: int
    ) -> tuple[str, bytes, int]:
        """Read a Merkle tree file (tile), preferring its complete version; return its path, content and item count."""
        if width != WIDTH and not may_exist(self.folder / full, follow_symlinks=False):
            return (
                full + _partial_suffix(width),
                self.read(full + _partial_suffix(width), max_bytes),
                width,
            )
        return full, self.read(full, max_bytes), WIDTH


def check_levels(folder: TileFolder) -> None:
    """Check that each level of stored Merkle hashes matches the level below; :class:`ArchiveFaultError` names a mismatch."""
    for level, above in pairwise(range(MOST_LEVELS)):
        for index in range(folder.size >> (LEVEL_BITS * above)):
            stored = folder.tile(above, index // WIDTH)[index % WIDTH]
            if root_of(folder.tile(level, index)) != stored:
                raise ArchiveFaultError(
                    tile_path(above, index // WIDTH),
                    english("the roots of the tiles below", vi_alone="gốc của các nhánh bên dưới"),
                    english("others", vi_alone="giá trị khác"),
                )


def read_inside(folder: Path, relative: str, most: int) -> bytes:
    """
    Read a regular file from inside *folder*; the argument *most* is the maximum size in bytes.

    An untrusted archive may contain links, pipes and endless files. A genuine archive never does, so these
    raise :class:`ArchiveFaultError`. A missing or unreadable file raises :class:`ArchiveUnreadableError`.
    """
    root = os.path.realpath(folder)
    path = Path(root) / relative
    if os.path.realpath(path) != str(path):
        raise ArchiveFaultError(
            relative, both("tệp trong kho", "a file inside"), both("liên kết", "a link")
        )
    try:
        descriptor = open_untrusted(path)
        with os.fdopen(descriptor, "rb") as file:
            file_stat = os.fstat(descriptor)
            if not stat.S_ISREG(file_stat.st_mode):
                raise ArchiveFaultError(
                    relative, both("tệp", "a plain file"), both("thứ khác", "another thing")
                )
            if file_stat.st_size > most:
                raise ArchiveFaultError(
                    relative,
                    english(f"at most {most} bytes", vi_alone=f"tối đa {most} byte"),
                    f"{file_stat.st_size}",
                )
            # Reading *most* bytes would allocate that much memory for every file.
            return file.read(file_stat.st_size)
    except FileNotFoundError:
        raise ArchiveUnreadableError(relative, both("không có", "is missing")) from None
    except OSError as error:
        raise ArchiveUnreadableError(relative, os_reason(error)) from None
