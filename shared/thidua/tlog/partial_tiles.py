"""
Clean-up of partial tiles, the files that hold the still incomplete end of the Merkle tree (C2SP tlog-tiles).

Once a tile is full, its earlier partial versions are deleted, and requests for them are served from the full
tile. Without deletion, an archive that grows one entry at a time would store each entry about 128 times.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from thidua.language import both, english
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import HASH_SIZE, leaf_hash, root_of
from thidua.tlog.tiles import (
    ENTRIES,
    LEVEL_BITS,
    MOST_BUNDLE_BYTES,
    TILES,
    WIDTH,
    TileFolder,
    bundle_path,
    read_bundle,
    read_inside,
    tile_path,
    write_bundle,
)

_ADDRESS: Final = re.compile(
    rf"({TILES}/({ENTRIES}|[0-7])/(?:x[0-9]{{3}}/){{0,5}}[0-9]{{3}})(?:\.p/([1-9][0-9]{{0,2}}))?"
)


def read_tile(archive: Path, address: str) -> bytes:
    """
    Return the content of a tile, an archive file that holds a fixed-size block of Merkle hashes or log entries.

    The incomplete versions of a tile are deleted once it is full. If the path names such a version, the first
    part of the full tile is returned instead. Raise ``ArchiveUnreadableError`` if neither file exists, or if
    the path is not a tile path.
    """
    match = _ADDRESS.fullmatch(address)
    if match is None:
        raise ArchiveUnreadableError(ascii(address), both("không có", "is missing"))
    full, kind, width = match[1], match[2], int(match[3] or WIDTH)
    try:
        return read_inside(archive, address, MOST_BUNDLE_BYTES)
    except ArchiveUnreadableError:
        if width >= WIDTH:
            raise
    data = read_inside(archive, full, MOST_BUNDLE_BYTES)
    if kind == ENTRIES:
        return write_bundle(read_bundle(data, WIDTH, full)[:width])
    return data[: width * HASH_SIZE]


def delete_partials(archive: Path, size: int) -> int:
    """
    Delete obsolete, incomplete versions of the Merkle tree's files (tiles), and return the number deleted.

    A version is obsolete once the complete file exists. *size* is the number of entries in the tree. Each
    complete file is first read back and checked against the tree, and ``ArchiveFaultError`` is raised if it
    differs. Files left behind by an error or a crash are deleted on the next run.
    """
    files, deleted = TileFolder(archive, size), 0
    for kind, index, folder in list(_partial_tile_folders(archive)):
        level = 0 if kind == ENTRIES else int(kind)
        if index >= size >> (LEVEL_BITS * (level + 1)):
            continue
        _verify_full_tile(files, kind, index)
        for path in folder.iterdir():
            path.unlink()
            deleted += 1
        folder.rmdir()
    return deleted


def _partial_tile_folders(archive: Path) -> Iterator[tuple[str, int, Path]]:
    """Yield the kind, index and path of each folder that holds incomplete Merkle tree files (partial tiles)."""
    for kind in (archive / TILES).glob("*"):
        for folder in kind.rglob("*.p"):
            parts = folder.relative_to(kind).with_suffix("").parts
            yield kind.name, int("".join(part.removeprefix("x") for part in parts)), folder


def _verify_full_tile(files: TileFolder, kind: str, index: int) -> None:
    """Check a complete file of Merkle hashes or log entries against the hashes one level higher in the tree."""
    if kind == ENTRIES:
        if [*map(leaf_hash, files.bundle(index))] != files.tile(0, index):
            raise ArchiveFaultError(
                bundle_path(index),
                english("the entries of its leaves", vi_alone="các mục khớp với lá cây băm"),
                english("others", vi_alone="giá trị khác"),
            )
    elif (
        root_of(files.tile(int(kind), index))
        != files.tile(int(kind) + 1, index // WIDTH)[index % WIDTH]
    ):
        raise ArchiveFaultError(
            tile_path(int(kind), index),
            english("the root above it", vi_alone="gốc ở tầng trên"),
            english("another", vi_alone="giá trị khác"),
        )
