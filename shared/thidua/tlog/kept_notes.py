"""
Storage of the small signed text files (notes) in an archive's ``checkpoints/`` and ``fingerprints/`` folders.

Each note belongs to one log position and starts as its own file. Older notes are moved into packs. A pack is
a ``.tar.gz`` of the unchanged files under their original names, so any ``tar`` can restore them.
"""

import re
import tarfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from gzip import compress
from pathlib import Path
from typing import Final, NamedTuple

from thidua.atomic_files import write_whole
from thidua.file_presence import may_exist
from thidua.os_errors import os_reason
from thidua.tlog.faults import ArchiveCutError, ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES
from thidua.tlog.tiles import read_inside

PACKED: Final = 1024
"""The number of consecutive log positions whose notes share one pack file."""
PACK: Final = ".tar.gz"
_BLOCK: Final = 512
_TAR_TRAILER: Final = bytes(2 * _BLOCK)
_MAX_PACK_BYTES: Final = PACKED * (_BLOCK + MOST_NOTE_BYTES) + len(_TAR_TRAILER)
_DIGITS: Final = 12
_HEADER: Final = tarfile.TarInfo("0" * _DIGITS).tobuf(tarfile.USTAR_FORMAT)
_NAME_AND_SIZE: Final = re.compile(rb"([0-9]{12}).{112}([0-7]{11})", re.DOTALL)
"""The pattern of the file name and size in a tar header block."""
_GZIP: Final = 16 + zlib.MAX_WBITS


class KeptNote(NamedTuple):
    """A signed text file (note) read from the archive, with its log position and its path."""

    position: int
    raw: bytes
    where: str


class KeptNotes:
    """
    The signed text files (notes) in one folder of an archive.

    Methods raise ``ArchiveUnreadableError`` for an unreadable file, and ``ArchiveFaultError`` for a malformed
    pack (a ``.tar.gz`` of older notes).
    """

    def __init__(self, archive: Path, folder: str) -> None:
        self._archive, self._folder = archive, folder

    def alone(self) -> list[int]:
        """Return the sorted log positions of the signed notes that have not yet been moved into a ``.tar.gz`` file."""
        return sorted(int(name) for name in self._list_file_names() if _is_log_position(name))

    def read(self, position: int) -> bytes:
        """Return the signed note for a log position, from its own file or from a ``.tar.gz`` of older notes."""
        try:
            return read_inside(self._archive, self.note_path(position), MOST_NOTE_BYTES)
        except ArchiveUnreadableError:
            note = self.packed(_pack_start_position(position)).get(position)
            if note is None:
                raise
            return note

    def every(self, *, newest_first: bool = False) -> Iterator[KeptNote]:
        """
        Yield all signed notes in order of log position.

        If another process is moving notes into a pack file meanwhile, a note may appear twice, but none is
        skipped.
        """
        unpacked: dict[int, list[int]] = {}
        for position in self.alone():
            unpacked.setdefault(_pack_start_position(position), []).append(position)
        for first in sorted(
            self.list_pack_start_positions() | unpacked.keys(), reverse=newest_first
        ):
            notes = [
                KeptNote(position, self.read(position), self.note_path(position))
                for position in unpacked.get(first, ())
            ]
            where = self.pack_path(first)
            notes += [
                KeptNote(note_position, raw, f"{where} {note_position}")
                for note_position, raw in self.packed(first).items()
            ]
            yield from sorted(notes, reverse=newest_first)

    def addresses(self, until: int) -> Iterator[str]:
        """
        Yield the paths of the files that hold signed notes, up to the log position given by the argument *until*.

        The ``.tar.gz`` files of older notes come first, except any whose range of positions extends past the
        limit. The paths of the remaining single notes follow.
        """
        single = set(self.alone())
        for first in sorted(self.list_pack_start_positions()):
            if first + PACKED <= until + 1:
                yield self.pack_path(first)
            else:
                single |= self.packed(first).keys()
        yield from (self.note_path(position) for position in sorted(single) if position <= until)

    def packed(self, first: int) -> dict[int, bytes]:
        """
        Return the signed notes in one ``.tar.gz`` file, keyed by log position; empty if the file does not exist.

        The argument *first* is the log position at which the file's range starts.
        """
        where = self.pack_path(first)
        if not may_exist(self._archive / where, follow_symlinks=False):
            return {}
        return read_notes_from_tarball(
            read_inside(self._archive, where, _MAX_PACK_BYTES), where, first
        )

    def pack(self, positions: Sequence[int]) -> None:
        """
        Move the signed notes at *positions* from their own files into one ``.tar.gz`` pack file.

        All positions must lie in the range of the same pack. The pack is written to disk before any file is
        deleted, so a crash may duplicate a note but cannot lose it.
        """
        first = _pack_start_position(positions[0])
        notes = self.packed(first)
        for position in positions:
            notes[position] = read_inside(self._archive, self.note_path(position), MOST_NOTE_BYTES)
        write_whole(self._archive / self.pack_path(first), write_pack(notes))
        if self.packed(first) != notes:
            raise ArchiveFaultError(self.pack_path(first), "the notes just written", "others")
        for position in positions:
            (self._archive / self.note_path(position)).unlink()

    def pack_path(self, first: int) -> str:
        """Return the path of the ``.tar.gz`` file of signed notes whose range starts at the given log position."""
        return f"{self._folder}/{first:0{_DIGITS}d}{PACK}"

    def note_path(self, position: int) -> str:
        return f"{self._folder}/{position:0{_DIGITS}d}"

    def list_pack_start_positions(self) -> set[int]:
        """Return the starting log position of each ``.tar.gz`` file of signed notes."""
        names = (name.removesuffix(PACK) for name in self._list_file_names() if name.endswith(PACK))
        return {int(name) for name in names if _is_log_position(name)}

    def _list_file_names(self) -> list[str]:
        try:
            return [path.name for path in (self._archive / self._folder).iterdir()]
        except FileNotFoundError:
            return []
        except OSError as error:
            raise ArchiveUnreadableError(self._folder, os_reason(error)) from None


def write_pack(notes: Mapping[int, bytes]) -> bytes:
    """Return a deterministic ``.tar.gz`` of the notes, which are keyed by log position."""
    parts: list[bytes] = []
    for position, raw in sorted(notes.items()):
        parts += (_tar_header(position, len(raw)), raw, bytes(-len(raw) % _BLOCK))
    return compress(b"".join((*parts, _TAR_TRAILER)), 6, mtime=0)


def read_notes_from_tarball(data: bytes, where: str, first: int) -> dict[int, bytes]:
    stream = zlib.decompressobj(_GZIP)
    try:
        tar = stream.decompress(data, _MAX_PACK_BYTES)
    except zlib.error as error:
        raise ArchiveFaultError(where, "gzip", str(error)) from None
    if stream.unconsumed_tail or stream.unused_data:
        raise ArchiveFaultError(where, f"one file of at most {_MAX_PACK_BYTES} bytes", "more")
    if not stream.eof:
        raise ArchiveCutError(where, "gzip")
    notes: dict[int, bytes] = {}
    offset, last, end = 0, first - 1, len(tar) - len(_TAR_TRAILER)
    while offset < end:
        header = _NAME_AND_SIZE.match(tar, offset)
        position, size = (int(header[1]), int(header[2], 8)) if header else (-1, 0)
        body_start, body_end = offset + _BLOCK, offset + _BLOCK + size
        is_next = last < position < first + PACKED and size <= MOST_NOTE_BYTES
        if not is_next or tar[offset:body_start] != _tar_header(position, size) or body_end > end:
            raise ArchiveFaultError(where, f"a note after {last}", "another thing")
        notes[position] = tar[body_start:body_end]
        offset, last = body_end + -size % _BLOCK, position
    if offset != end or tar[offset:] != _TAR_TRAILER:
        raise ArchiveFaultError(where, "the end of a tar", "another")
    return notes


def _tar_header(position: int, size: int) -> bytes:
    """Return the tar header block for a note; identical to ``tarfile``'s output and ten times faster."""
    head = b"%012d%b%011o%b" % (position, _HEADER[_DIGITS:124], size, _HEADER[135:148])
    tail = _HEADER[156:]
    return b"%b%06o\0 %b" % (head, sum(head) + sum(b" " * 8) + sum(tail), tail)


def _pack_start_position(position: int) -> int:
    return position - position % PACKED


def _is_log_position(name: str) -> bool:
    return name.isascii() and name.isdecimal()
