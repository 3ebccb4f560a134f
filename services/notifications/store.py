"""
The service's own SQLite database: addresses, unsent notices and mails, and the log position that each consumer has reached.

It is the only place where addresses are stored. Times are milliseconds since the Unix epoch.
"""

from contextlib import AbstractContextManager, closing
from datetime import datetime
from pathlib import Path
from typing import Any, Final

from sqlalchemy import (
    JSON,
    Boolean,
    Column,
    Connection,
    Integer,
    MetaData,
    Row,
    Select,
    Table,
    Text,
    UniqueConstraint,
    event,
    select,
)
from sqlalchemy.dialects.sqlite import insert

from services.reporting.engine.database import (
    open_engine,
    read_transaction,
    sqlite_url,
    write_transaction,
)

FILE: Final = "notifications.sqlite3"

_metadata = MetaData()
addresses = Table(
    "addresses",
    _metadata,
    Column("id", Text, primary_key=True),
    Column("owner", Text, nullable=False),
    Column("address", Text, nullable=False),
    Column("token", Text, nullable=False, unique=True),
    Column("added_by", Text, nullable=False),
    Column("added_at", Integer, nullable=False),
    Column("is_subscribed", Boolean, nullable=False),
    Column("error", Text),
    UniqueConstraint("owner", "address"),
)
notices = Table(
    "notices",
    _metadata,
    Column("id", Integer, primary_key=True),
    Column("position", Integer, nullable=False),
    Column("subject", Text, nullable=False, index=True),
    Column("kind", Text, nullable=False),
    Column("audience", JSON, nullable=False),
    Column("link", Text, nullable=False),
    Column("topic", Text),
    Column("is_history", Boolean, nullable=False),
    Column("queued_at", Integer, nullable=False),
    sqlite_autoincrement=True,
)
historical_events = Table("historical_events", _metadata, Column("hash", Text, primary_key=True))
"""The backdated events and those derived from them, which have no stated date of their own."""
mailed_events = Table(
    "mailed_events",
    _metadata,
    Column("position", Integer, primary_key=True),
    Column("owner", Text, primary_key=True),
)
mails = Table(
    "mails",
    _metadata,
    Column("id", Text, primary_key=True),
    Column("kind", Text, nullable=False),
    Column("owner", Text, nullable=False),
    Column("address_id", Text, nullable=False),
    Column("letter", Text),
    Column("state", Text, nullable=False, index=True),
    Column("created_at", Integer, nullable=False),
    Column("failures", Integer, nullable=False, default=0),
    Column("retry_at", Integer, nullable=False, default=0),
    Column("error", Text),
)
endpoints = Table(
    "endpoints",
    _metadata,
    Column("name", Text, primary_key=True),
    Column("cursor", Text, nullable=False),
    Column("failures", Integer, nullable=False, default=0),
    Column("retry_at", Integer, default=0),
    Column("error", Text),
)
"""The progress of each webhook endpoint. One without ``retry_at`` is suspended."""
_variables = Table(
    "variables", _metadata, Column("name", Text, primary_key=True), Column("value", JSON)
)


TABLES: Final = tuple(_metadata.tables.values())


class Store:
    """The database in *folder*, which is created if necessary."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not (folder / FILE).exists():
            (folder / FILE).touch(mode=0o600)
        self._engine = open_engine(sqlite_url(folder / FILE))
        # A database error is logged, and its parameters may be addresses.
        self._engine.hide_parameters = True
        event.listen(self._engine, "connect", _prepare_connection)
        with self.writing() as connection:
            _metadata.create_all(connection)

    def writing(self) -> AbstractContextManager[Connection]:
        """Open a transaction that excludes other writers and is on disk when it ends."""
        return write_transaction(self._engine)

    def require_writable(self, now: datetime) -> None:
        """Raise the database's error if it cannot be written. A message whose delivery cannot be noted would be sent again and again."""
        with self.writing() as connection:
            set_variable(connection, "last_attempt", now.isoformat())

    def reading(self) -> AbstractContextManager[Connection]:
        """Open a read-only transaction."""
        return read_transaction(self._engine)

    def rows(self, query: Select[*tuple[Any, ...]]) -> list[Row[*tuple[Any, ...]]]:
        """Return the result of one query."""
        with self.reading() as connection:
            return list(connection.execute(query))

    def variable(self, name: str) -> Any:
        """Return a stored value, or ``None`` if there is none."""
        with self.reading() as connection:
            return get_variable(connection, name)

    def purge_journal(self) -> None:
        """Empty SQLite's write-ahead log, which still holds the rows that were deleted."""
        with closing(self._engine.raw_connection()) as connection:
            connection.cursor().execute("PRAGMA wal_checkpoint(TRUNCATE)")

    def close(self) -> None:
        """Close all connections."""
        self._engine.dispose()


def get_variable(connection: Connection, name: str) -> Any:
    """Return a stored value, or ``None`` if there is none."""
    return connection.scalar(select(_variables.c.value).where(_variables.c.name == name))


def set_variable(connection: Connection, name: str, value: object) -> None:
    """Store a JSON value."""
    connection.execute(insert(_variables).prefix_with("OR REPLACE").values(name=name, value=value))


def _prepare_connection(connection: Any, _: object) -> None:
    connection.execute("PRAGMA synchronous=FULL")
    connection.execute("PRAGMA secure_delete=ON")
