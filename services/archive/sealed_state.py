"""
What the archive's writer knows of the entries it has sealed, on disk beside them: ids in use, and where every chain stands.

It follows from the archive, and may be deleted while nobody writes: then all entries are read again. It is believed for
the very tree that it was written for.
"""

from __future__ import annotations

import json
import sqlite3
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Final

from thidua.log.entry import read_entry

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from thidua.audit.authentic import Authenticity
    from thidua.tlog.tiles import TileFolder

FILE: Final = "sealed-state.sqlite3"
EVERY: Final = 1_000
"""After so many entries it is written again; a writer that was killed reads no more than those."""
_FORMAT: Final = 1
_ID_BYTES: Final = 10
_TABLES: Final = """
CREATE TABLE IF NOT EXISTS used (id BLOB PRIMARY KEY) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS state (format INTEGER PRIMARY KEY, tree BLOB NOT NULL, document TEXT NOT NULL);
"""


class SealedState:
    """The one file; also the ids that an :class:`Authenticity` asks for."""

    def __init__(self, folder: Path) -> None:
        self._path = folder / FILE
        self._rows: sqlite3.Connection | None = None
        self._fresh: set[int] = set()
        self._written = 0

    def __contains__(self, used: object) -> bool:
        """Whether a sealed event has this id."""
        if used in self._fresh:
            return True
        assert isinstance(used, int)  # noqa: S101 - ids are numbers
        asked = "SELECT 1 FROM used WHERE id = ?"
        with _as_disk_fault():
            rows = self._open()
            if not rows.in_transaction:
                # It lasts until the next write; without it SQLite locks the file anew for every id.
                rows.execute("BEGIN")
            return rows.execute(asked, (_id(used),)).fetchone() is not None

    def add(self, used: int) -> None:
        """Another event has this id."""
        self._fresh.add(used)

    def resume(self, authentic: Authenticity, files: TileFolder) -> None:
        """Have *authentic* know what was written down, if that is of these *files*, and keep its ids here."""
        self.close()
        try:
            document = self._document(files)
        except sqlite3.DatabaseError:
            document = None
        if document is None:
            self.close()
            self._path.unlink(missing_ok=True)
        else:
            authentic.resume(document, lambda at: _entry_at(files, at))
        self._written = authentic.position
        authentic.ids = self

    def keep(self, authentic: Authenticity, tree: bytes, *, at_once: bool = False) -> None:
        """Write down what *authentic* knows, *at_once* or after many entries; *tree* is the root by now."""
        if authentic.position - self._written < (1 if at_once else EVERY):
            return
        with _as_disk_fault(), self._open() as rows:
            rows.executemany(
                "INSERT INTO used VALUES (?)", sorted((_id(used),) for used in self._fresh)
            )
            told = (_FORMAT, tree, json.dumps(authentic.document()))
            rows.execute("INSERT OR REPLACE INTO state VALUES (?, ?, ?)", told)
        self._fresh.clear()
        # Only a verifier asks what publishers have seen.
        authentic.seen.clear()
        self._written = authentic.position

    def close(self) -> None:
        """Let go of the file."""
        if self._rows is not None:
            self._rows.close()
            self._rows = None
        self._fresh.clear()

    def _open(self) -> sqlite3.Connection:
        if self._rows is None:
            # The archive's lock orders the threads that seal.
            self._rows = sqlite3.connect(self._path, check_same_thread=False)
            self._rows.executescript(_TABLES)
        return self._rows

    def _document(self, files: TileFolder) -> dict[str, Any] | None:
        asked = "SELECT tree, document FROM state WHERE format = ?"
        found = self._open().execute(asked, (_FORMAT,)).fetchone()
        if found is None:
            return None
        document: dict[str, Any] = json.loads(found[1])
        size = document["position"]
        return document if size <= files.size and files.root(size) == found[0] else None


@contextmanager
def _as_disk_fault() -> Iterator[None]:
    """A file that cannot be read or written is a fault of the disk: who seals begins again from what is on it."""
    try:
        yield
    except sqlite3.Error as error:
        raise OSError(f"{FILE}: {error}") from error


def _id(used: int) -> bytes:
    return used.to_bytes(_ID_BYTES, "big")


def _entry_at(files: TileFolder, position: int) -> Any:
    [(_, raw)] = files.entries(position - 1, position)
    return read_entry(position, raw)
