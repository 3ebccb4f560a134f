"""Atomic, durable writing of an archive's immutable files, which reach the disk before anything refers to them."""

from collections.abc import Sequence
from pathlib import Path

from thidua.atomic_files import sync_folders, write_whole
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.merkle import EMPTY_ROOT, leaf_hash, root_of
from thidua.tlog.tiles import (
    LEVEL_BITS,
    WIDTH,
    TileFolder,
    bundle_path,
    tile_path,
    write_bundle,
)


class TileWriter:
    """
    The only writer of an archive's Merkle tree files (tiles); it appends after the first *size* entries.

    ``add`` buffers entries in memory. ``write`` stores every file that the larger tree needs and reads it
    back. A checkpoint may be signed only after ``write`` has stored all the entries that it covers.
    """

    def __init__(self, folder: Path, size: int = 0) -> None:
        self.folder = folder
        self.size = size
        self._levels: list[list[bytes]] = []
        self._bundle: list[bytes] = []
        self._completed_files: list[tuple[str, bytes]] = []
        self._unwritten_entries: list[bytes] = []
        self._load_partial_tiles()

    def _load_partial_tiles(self) -> None:
        """Load the incomplete files at the end of the existing Merkle tree, so that appending can continue."""
        files = TileFolder(self.folder, self.size)
        level = 0
        while count := self.size >> (LEVEL_BITS * level):
            open_tile = count % WIDTH
            self._levels.append(list(files.tile(level, count // WIDTH)) if open_tile else [])
            level += 1
        if self.size % WIDTH:
            self._bundle = files.bundle(self.size // WIDTH)

    def add(self, entries: Sequence[bytes]) -> None:
        """Append entries to the tree in memory."""
        for entry in entries:
            self._bundle.append(entry)
            if len(self._bundle) == WIDTH:
                self._completed_files.append(
                    (bundle_path(self.size // WIDTH), write_bundle(self._bundle))
                )
                self._bundle = []
            self._append_hash_to_level(0, leaf_hash(entry), self.size)
            self.size += 1
        self._unwritten_entries += entries

    def _append_hash_to_level(self, level: int, digest: bytes, index: int) -> None:
        if level == len(self._levels):
            self._levels.append([])
        tile = self._levels[level]
        tile.append(digest)
        if len(tile) == WIDTH:
            self._completed_files.append((tile_path(level, index // WIDTH), b"".join(tile)))
            self._levels[level] = []
            self._append_hash_to_level(level + 1, root_of(tile), index // WIDTH)

    def root(self) -> bytes:
        """Return the Merkle root hash of all entries added so far."""
        right: list[bytes] = []
        for tile in self._levels:
            if tile or right:
                right = [root_of([*tile, *right])]
        return right[0] if right else EMPTY_ROOT

    def write(self) -> bytes:
        """
        Write the tree's new files to disk, read them back and return the root.

        Raises :class:`ArchiveFaultError` if the data read back differs; nothing may be signed in that case.
        """
        files = [*self._completed_files]
        if width := self.size % WIDTH:
            files.append((bundle_path(self.size // WIDTH, width), write_bundle(self._bundle)))
        for level, tile in enumerate(self._levels):
            if tile:
                count = self.size >> (LEVEL_BITS * level)
                files.append((tile_path(level, count // WIDTH, len(tile)), b"".join(tile)))
        folders: set[Path] = set()
        for relative, data in files:
            write_whole(self.folder / relative, data, folders=folders)
        sync_folders(folders)
        root = self.root()
        self._verify_written_files(root)
        self._completed_files, self._unwritten_entries = [], []
        return root

    def _verify_written_files(self, root: bytes) -> None:
        files = TileFolder(self.folder, self.size)
        if files.root() != root:
            raise ArchiveFaultError("tiles", "the root just written", "another")
        first = self.size - len(self._unwritten_entries)
        stored = [entry for _, entry in files.entries(first)]
        if stored != self._unwritten_entries:
            raise ArchiveFaultError("entries", "the bytes just written", "others")
        for position, entry in enumerate(self._unwritten_entries, first + 1):
            if files.leaf(position) != leaf_hash(entry):
                raise ArchiveFaultError(f"position {position}", "its leaf hash", "another")
