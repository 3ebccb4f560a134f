"""
SQLite storage for an outbox, including migration from the journal file of release 0.1.0.

Every change is one transaction that is on disk before the call returns. A process that is killed part-way
changes nothing.
"""

import json
import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Final

from thidua.client.outbox_state import Holding, NewerOutboxError
from thidua.clock import format_instant
from thidua.errors import StopError
from thidua.file_presence import exists
from thidua.journal import (
    Journal,
    JournalDamagedError,
    JournalUnwritableError,
    held,
    sync_folder,
)
from thidua.language import both, concat
from thidua.operating_system import open_private
from thidua.os_errors import os_reason
from thidua.ownership import create_for_folder_owner

STORE: Final = "outbox.sqlite3"
JOURNAL: Final = "outbox.jsonl"
"""The name of the journal file in which release 0.1.0 stored an outbox."""
MOVED: Final = "moved-to-sqlite3"
"""The last record of a migrated journal. Release 0.1.0 stops at this record and asks for an upgrade."""
_SCHEMA_VERSION: Final = 1
CORRECTIONS_VERSION: Final = 2
"""The version of an outbox that holds a correction or a record. Release 0.2.0 refuses it, because it would drop their attributes."""
LOSSES_VERSION: Final = 3
"""The version of an outbox that has held a lost event. Releases up to 0.14.0 refuse it, because they do not know that state."""
_LOCK_TIMEOUT: Final = 60.0
"""Seconds to wait for another process's lock on the database; a change takes milliseconds."""
UNSENT_STATES: Final = "state IN ('queued', 'signed', 'stuck')"
_LATER_TABLES: Final = """
CREATE TABLE IF NOT EXISTS receipts (jws TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS checkpoints (origin TEXT PRIMARY KEY, note TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS stalled_services (service TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS addresses (url TEXT, origin TEXT, PRIMARY KEY (url, origin));
CREATE TABLE IF NOT EXISTS lost_events (n INTEGER PRIMARY KEY, was_recorded INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS sandbox_events (n INTEGER PRIMARY KEY);
CREATE INDEX IF NOT EXISTS events_by_type ON events (subject, type);
"""
"""The tables and indexes that an outbox of an earlier release may lack. That release ignores them."""
_SCHEMA: Final = f"""
CREATE TABLE events (
  n INTEGER PRIMARY KEY, id TEXT NOT NULL, type TEXT NOT NULL, subject TEXT NOT NULL, data TEXT NOT NULL, time TEXT NOT NULL,
  service TEXT NOT NULL, state TEXT NOT NULL, signed TEXT REFERENCES signatures (hash), answer TEXT,
  correction TEXT, paper TEXT
);
CREATE INDEX events_by_id ON events (id);
CREATE INDEX events_unsent ON events (n) WHERE {UNSENT_STATES};
CREATE TABLE signatures (
  hash TEXT PRIMARY KEY, n INTEGER NOT NULL, kid TEXT NOT NULL, service TEXT NOT NULL, seq INTEGER NOT NULL, prev TEXT NOT NULL,
  jws TEXT NOT NULL
);
CREATE INDEX signatures_by_chain ON signatures (kid, service);
CREATE TABLE heads (kid TEXT, service TEXT, seq INTEGER NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (kid, service));
{_LATER_TABLES}"""


class OutboxDamagedError(JournalDamagedError):
    """The outbox file is not a valid SQLite database, or another program has modified it."""

    def __init__(self, path: Path, reason: str) -> None:
        StopError.__init__(
            self,
            concat(f"{path}: ", both("hộp gửi bị hỏng", "the outbox is damaged"), ": ", reason),
        )


class OutboxStore:
    """The outbox database in *folder*. The first write creates the file."""

    def __init__(self, folder: Path) -> None:
        self.path = folder / STORE
        self._legacy_journal = Journal(folder / JOURNAL)
        self._created = False

    @contextmanager
    def reading(self) -> Iterator[sqlite3.Connection]:
        """Open a connection for reading; raise ``JournalDamagedError`` or ``JournalUnwritableError`` on failure."""
        with self._open_connection(new=False) as connection:
            yield connection

    @contextmanager
    def changing(self) -> Iterator[sqlite3.Connection]:
        """
        Open a write transaction on the outbox database, which is rolled back if the block fails.

        Raise ``JournalDamagedError`` or ``JournalUnwritableError`` if the file cannot be used; nothing is
        stored in that case.
        """
        with self._open_connection(new=True) as connection:
            connection.execute("BEGIN IMMEDIATE")
            try:
                yield connection
                connection.execute("COMMIT")
            except BaseException:
                if connection.in_transaction:
                    connection.execute("ROLLBACK")
                raise

    @contextmanager
    def trying(self) -> Iterator[sqlite3.Connection]:
        """Open a write transaction that is always rolled back, and that creates no file."""
        with self._open_connection(new=False) as connection:
            connection.execute("BEGIN IMMEDIATE")
            try:
                yield connection
            finally:
                if connection.in_transaction:
                    connection.execute("ROLLBACK")

    @contextmanager
    def _open_connection(self, *, new: bool) -> Iterator[sqlite3.Connection]:
        try:
            if not self._is_database_created() and (new or exists(self._legacy_journal.path)):
                self._create_database()
            with closing(
                _connect_to_sqlite(self.path if self._created else ":memory:")
            ) as connection:
                if not self._created:
                    connection.executescript(_SCHEMA)
                yield connection
        except sqlite3.OperationalError as error:
            raise JournalUnwritableError(self.path, str(error)) from None
        except sqlite3.ProgrammingError, sqlite3.IntegrityError, sqlite3.DataError:
            # The caller passed a wrong value. Restoring a backup, the remedy for damage, would do harm.
            raise
        except sqlite3.DatabaseError as error:
            raise OutboxDamagedError(self.path, str(error)) from None
        except OSError as error:
            raise JournalUnwritableError(self.path, os_reason(error)) from None

    def exists(self) -> bool:
        return exists(self.path)

    def _is_database_created(self) -> bool:
        is_present = self.exists()
        if is_present and not self._created:
            with closing(_connect_to_sqlite(self.path)) as connection:
                version = _version_of(connection)
                if version > LOSSES_VERSION:
                    raise NewerOutboxError(f"{STORE} {version}")
                if version:
                    _add_column(connection, "correction")
                    _add_column(connection, "paper")
                    connection.executescript(_LATER_TABLES)
                    _mark_held_events_as_lost(connection)
            self._created = bool(version)
        self._created = self._created and is_present
        return self._created

    def _create_database(self) -> None:
        """Create the database and import any legacy journal, waiting for a process that is still writing to it."""
        lock = self._legacy_journal.path.with_suffix(".lock")
        create_for_folder_owner(lock)
        with held(lock, wait=True):
            if self._is_database_created():
                return
            journal_state = Holding()
            records = self._legacy_journal.read()
            for record in records:
                if record["op"] != MOVED:
                    journal_state.take(record)
            if records and records[-1]["op"] != MOVED:
                self._legacy_journal.append([{"op": MOVED}])
            create_for_folder_owner(self.path)
            os.close(open_private(self.path))
            with closing(_connect_to_sqlite(self.path)) as connection:
                connection.executescript(
                    f"BEGIN IMMEDIATE;{_SCHEMA}PRAGMA user_version = {_SCHEMA_VERSION};"
                )
                _import_journal_state(connection, journal_state)
                connection.execute("COMMIT")
            sync_folder(self.path.parent)
            self._created = True


def _connect_to_sqlite(database: Path | str) -> sqlite3.Connection:
    connection = sqlite3.connect(database, timeout=_LOCK_TIMEOUT, isolation_level=None)
    # EXTRA makes an acknowledged change survive a power failure too.
    connection.execute("PRAGMA synchronous = EXTRA")
    return connection


def require_version(connection: sqlite3.Connection, version: int) -> None:
    """Raise the outbox's format to at least *version*, within the caller's transaction."""
    if _version_of(connection) < version:
        connection.execute(f"PRAGMA user_version = {version}")


def _version_of(connection: sqlite3.Connection) -> int:
    return int(connection.execute("PRAGMA user_version").fetchone()[0])


def _mark_held_events_as_lost(connection: sqlite3.Connection) -> None:
    """Convert the lost events that release 0.14.0 left as unsent, so that no flush sends them by itself."""
    condition = "state = 'signed' AND n IN (SELECT n FROM lost_events)"

    def is_needed() -> bool:
        query = f"SELECT 1 FROM events WHERE {condition}"  # noqa: S608 - a constant
        is_old = _version_of(connection) < LOSSES_VERSION
        return is_old and connection.execute(query).fetchone() is not None

    if not is_needed():
        return
    connection.execute("BEGIN IMMEDIATE")
    # Another process may have converted them, and resent one, while this one waited for the lock.
    if is_needed():
        connection.execute(
            "UPDATE events SET state = iif("  # noqa: S608 - a constant
            "(SELECT was_recorded FROM lost_events l WHERE l.n = events.n), 'lost', 'dropped'"
            f") WHERE {condition}"
        )
        require_version(connection, LOSSES_VERSION)
    connection.execute("COMMIT")


def _add_column(connection: sqlite3.Connection, name: str) -> None:
    """
    Add a missing column to the events table of an outbox created by release 0.2.0.

    That release can still use the file afterwards.
    """
    query = "SELECT 1 FROM pragma_table_info('events') WHERE name = ?"
    if connection.execute(query, (name,)).fetchone() is None:
        connection.execute("BEGIN IMMEDIATE")
        # Another process may have added it while this one waited for the lock.
        if connection.execute(query, (name,)).fetchone() is None:
            connection.execute(f"ALTER TABLE events ADD COLUMN {name} TEXT")
        connection.execute("COMMIT")


def _import_journal_state(connection: sqlite3.Connection, journal_state: Holding) -> None:
    connection.executemany(
        "INSERT INTO events VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, NULL, NULL)",
        (
            (
                item.n,
                item.id,
                item.type,
                item.subject,
                json.dumps(item.data, ensure_ascii=False),
                format_instant(item.time),
                item.service,
                str(item.state),
                None if item.signed is None else item.signed.hash,
                None if item.answer is None else json.dumps(item.answer, ensure_ascii=False),
            )
            for item in journal_state.items.values()
        ),
    )
    connection.executemany(
        "INSERT INTO signatures (n, kid, service, seq, prev, hash, jws) VALUES (?, ?, ?, ?, ?, ?, ?)",
        journal_state.versions.values(),
    )
    connection.executemany(
        "INSERT INTO heads VALUES (?, ?, ?, ?)",
        ((*chain, head.seq, head.hash) for chain, head in journal_state.heads.items()),
    )
