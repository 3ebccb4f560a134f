"""
An on-disk cache of what the archive needs to verify new entries: the event ids in use and each key's last event.

The cache is derived from the archive. It may be deleted while no writer runs, in which case all entries are
read again. It is trusted only for the Merkle tree that it was written for.
"""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

from thidua.log.entry import read_entry
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.tlog.tiles import TileFolder

FILE: Final = "sealed-state.sqlite3"
SAVE_INTERVAL: Final = 1_000
"""The number of entries between saves of the state, and so the most that a killed writer has to read again."""
_FORMAT: Final = 1
_ID_BYTES: Final = 10
_SCHEMA: Final = """
CREATE TABLE IF NOT EXISTS used (id BLOB PRIMARY KEY) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS state (format INTEGER PRIMARY KEY, tree BLOB NOT NULL, document TEXT NOT NULL);
"""


class VerifierStateCache:
    """
    The SQLite file that caches the state needed to verify new log entries.

    It also acts as the set of used event ids for the entry verifier, :class:`Authenticity`.
    """

    def __init__(self, folder: Path) -> None:
        self._path = folder / FILE
        self._connection: sqlite3.Connection | None = None
        self._unsaved_ids: set[int] = set()
        self._saved_position = 0

    def __contains__(self, used: object) -> bool:
        """Return whether an archived event has this id."""
        if used in self._unsaved_ids:
            return True
        assert isinstance(used, int)  # noqa: S101 - ids are numbers
        query = "SELECT 1 FROM used WHERE id = ?"
        with _sqlite_errors_as_os_errors():
            connection = self._open_database()
            if not connection.in_transaction:
                # Keep one transaction open until the next write. Otherwise SQLite locks the file for every
                # lookup.
                connection.execute("BEGIN")
            return connection.execute(query, (_encode_id(used),)).fetchone() is not None

    def add(self, used: int) -> None:
        """Mark an event id as used."""
        self._unsaved_ids.add(used)

    def load_into_verifier(self, authentic: Authenticity, files: TileFolder) -> None:
        """
        Load the cached state into the verifier of log entries, if the cache matches the archive's files.

        From then on, the verifier stores and looks up used event ids in this cache.
        """
        self.close()
        try:
            document = self._load_matching_state(files)
        except sqlite3.DatabaseError:
            document = None
        if document is None:
            self.close()
            self._path.unlink(missing_ok=True)
        else:
            authentic.resume(document, lambda position: _read_entry_at_position(files, position))
        self._saved_position = authentic.position
        authentic.ids = self

    def save(self, authentic: Authenticity, tree: bytes, *, at_once: bool = False) -> None:
        """
        Save the state of the verifier of log entries if enough entries were added since the last save.

        The argument *at_once* forces a save, and *tree* is the archive's current Merkle root hash.
        """
        if authentic.position - self._saved_position < (1 if at_once else SAVE_INTERVAL):
            return
        with _sqlite_errors_as_os_errors(), self._open_database() as connection:
            connection.executemany(
                "INSERT INTO used VALUES (?)",
                sorted((_encode_id(used),) for used in self._unsaved_ids),
            )
            state_row = (_FORMAT, tree, json.dumps(authentic.document()))
            connection.execute("INSERT OR REPLACE INTO state VALUES (?, ?, ?)", state_row)
        self._unsaved_ids.clear()
        # Only the verifier needs the positions that publishers claim to have seen.
        authentic.seen.clear()
        self._saved_position = authentic.position

    def close(self) -> None:
        """Close the database file and discard unsaved ids."""
        if self._connection is not None:
            self._connection.close()
            self._connection = None
        self._unsaved_ids.clear()

    def _open_database(self) -> sqlite3.Connection:
        if self._connection is None:
            # The archive's lock serialises the threads that seal.
            self._connection = sqlite3.connect(self._path, check_same_thread=False)
            self._connection.executescript(_SCHEMA)
        return self._connection

    def _load_matching_state(self, files: TileFolder) -> dict[str, Any] | None:
        query = "SELECT tree, document FROM state WHERE format = ?"
        row = self._open_database().execute(query, (_FORMAT,)).fetchone()
        if row is None:
            return None
        document: dict[str, Any] = json.loads(row[1])
        size = document["position"]
        return document if size <= files.size and files.root(size) == row[0] else None


@contextmanager
def _sqlite_errors_as_os_errors() -> Iterator[None]:
    """Convert SQLite errors to ``OSError``, so that the archive writer reloads its state from disk."""
    try:
        yield
    except sqlite3.Error as error:
        raise OSError(f"{FILE}: {error}") from error


def _encode_id(used: int) -> bytes:
    return used.to_bytes(_ID_BYTES, "big")


def _read_entry_at_position(files: TileFolder, position: int) -> Any:
    [(_, raw)] = files.entries(position - 1, position)
    return read_entry(position, raw)
