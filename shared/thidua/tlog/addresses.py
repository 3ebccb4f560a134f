"""Reading archive files by path, so that every path ever published still resolves after the archive is compacted."""

import re
from pathlib import Path
from typing import Final

from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.key_fingerprint import LOG_KEY
from thidua.tlog.log_keys import LOG_KEYS
from thidua.tlog.notes import MOST_NOTE_BYTES
from thidua.tlog.partial_tiles import read_tile
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import KEPT, read_inside

_NOTE: Final = re.compile(rf"({KEPT}|{PRINTS})/([0-9]{{12}})")


def read_address(archive: Path, address: str) -> bytes:
    """
    Return the content of an archive file, even if the file has since been merged into a larger one to save space.

    Raise ``ArchiveUnreadableError`` if the path never existed or cannot be read.
    """
    if note := _NOTE.fullmatch(address):
        return KeptNotes(archive, note[1]).read(int(note[2]))
    if address in (LOG_KEY, LOG_KEYS):
        return read_inside(archive, address, MOST_NOTE_BYTES)
    return read_tile(archive, address)
