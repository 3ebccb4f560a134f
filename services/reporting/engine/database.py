"""
The read-model database: creating the engine and managing generations of tables.

A generation is a full set of read models, built from position 1 by one version of the projections. One
generation is live, and another may be built alongside it. Readers look up the live generation once per
request.
"""

import sqlite3
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final, Literal

from sqlalchemy import (
    URL,
    Column,
    Connection,
    Engine,
    MetaData,
    Table,
    Text,
    create_engine,
    event,
    inspect,
    select,
    text,
    update,
)
from sqlalchemy.pool import StaticPool
from sqlalchemy.schema import CreateIndex, conv

from services.common.database_url import POSTGRES_TIMEOUTS, parse_database_url
from services.reporting.engine import full_text
from services.reporting.engine.columns import METADATA, JsonText, integer_column
from services.reporting.engine.database_errors import install_error_classifier
from thidua.errors import RetryError
from thidua_server.service.store_faults import StoreFault, StoreRefusedError

State = Literal["live", "building", "kept"]

BOOKKEEPING_METADATA: Final = MetaData()
"""The SQLAlchemy metadata of the bookkeeping tables, which belong to no generation."""

generations: Final = Table(
    "generation",
    BOOKKEEPING_METADATA,
    integer_column("generation", key=True),
    Column("state", Text, nullable=False),
    Column("version", Text, nullable=False),
    integer_column("position"),
    Column("columns", JsonText, nullable=False),
)

MAX_CONNECTIONS: Final = 12
"""The most connections that one process opens to PostgreSQL. Further requests wait for one of them."""
_KEPT_CONNECTIONS: Final = 8
_BEGIN_IMMEDIATE_OPTION: Final = "thidua_immediate"
_PG_ADVISORY_LOCK_ID: Final = 7_446_438


class FencedError(RetryError):
    """An error raised when a writer must stop because another process has advanced or replaced its read-model tables."""

    def __init__(self, generation: int, position: int) -> None:
        super().__init__(f"generation {generation} is no longer at position {position}")
        self.generation = generation
        self.position = position


@dataclass(frozen=True, slots=True)
class Generation:
    """One complete set of read-model tables, and the log position that it has reached."""

    number: int
    state: State
    version: str
    position: int
    columns: Mapping[str, list[str]]


def sqlite_url(path: Path) -> str:
    """Return the SQLite URL for a file. The path is escaped, because "?" and "%" have a special meaning in a URL."""
    return URL.create("sqlite", database=str(path)).render_as_string()


def open_engine(url: str) -> Engine:
    """
    Create a synchronous engine for *url*, even if the URL names an asynchronous driver.

    SQLite runs in WAL mode, so that readers never wait for the projector.
    """
    parsed = parse_database_url(url)
    if parsed.get_backend_name() == "postgresql":
        engine = create_engine(
            parsed,
            pool_pre_ping=True,
            pool_size=_KEPT_CONNECTIONS,
            max_overflow=MAX_CONNECTIONS - _KEPT_CONNECTIONS,
            connect_args=POSTGRES_TIMEOUTS,
        )
        install_error_classifier(engine)
        # This comes first, because SQLAlchemy's own first query fails obscurely on an SQL_ASCII database.
        event.listen(engine, "connect", _require_unicode, insert=True)
    else:
        options: dict[str, Any] = {"connect_args": {"timeout": 30}}
        if not parsed.database:
            # All threads must share one connection to see the same in-memory database.
            options = {"poolclass": StaticPool, "connect_args": {"check_same_thread": False}}
        engine = create_engine(parsed.set(drivername="sqlite"), **options)
        event.listen(engine, "connect", _prepare_sqlite)
        event.listen(engine, "begin", _begin_sqlite)
    return engine


def open_temporary_engine() -> Engine:
    """
    Create an engine for a private SQLite database, which only one thread at a time may use.

    What exceeds its page cache moves to a nameless file in ``TMPDIR`` or ``/var/tmp``, so its memory is bounded.
    """
    engine = create_engine(
        "sqlite://",
        poolclass=StaticPool,
        creator=lambda: sqlite3.connect("", check_same_thread=False),
    )
    event.listen(engine, "connect", _prepare_sqlite)
    event.listen(engine, "begin", _begin_sqlite)
    return engine


def drop_all_tables(engine: Engine) -> None:
    """Drop every table of the database, whichever release has made it."""
    tables = MetaData()
    # Reflecting the tables instead would warn of each index on an expression.
    for name in inspect(engine).get_table_names():
        Table(name, tables)
    tables.drop_all(engine)


def _require_unicode(connection: Any, _: object) -> None:
    encoding = connection.info.parameter_status("server_encoding")
    if encoding == "SQL_ASCII" and connection.info.encoding == "utf-8":
        # Such a database stores the client's bytes unchanged.
        return
    if encoding != "UTF8":
        store = f"PostgreSQL ({connection.info.dbname}, {encoding})"
        connection.close()
        raise StoreRefusedError(store, StoreFault.ENCODING)


def _prepare_sqlite(connection: Any, _: object) -> None:
    # Disable the driver's implicit transactions: readers need an explicit one around their SELECTs.
    connection.isolation_level = None
    for pragma in (
        "journal_mode=WAL",
        "synchronous=NORMAL",
        "cache_size=-16000",
        "wal_autocheckpoint=4000",
    ):
        connection.execute(f"PRAGMA {pragma}")


def _begin_sqlite(connection: Connection) -> None:
    immediate = connection.get_execution_options().get(_BEGIN_IMMEDIATE_OPTION, False)
    connection.exec_driver_sql("BEGIN IMMEDIATE" if immediate else "BEGIN")


@contextmanager
def write_transaction(engine: Engine, *, durable: bool = True) -> Iterator[Connection]:
    """
    Open a write transaction that commits on exit.

    Unless it is *durable*, a crash of the database server may lose the whole transaction. That is
    safe for data that can be rebuilt from the log.
    """
    with (
        engine.connect().execution_options(**{_BEGIN_IMMEDIATE_OPTION: True}) as connection,
        connection.begin(),
    ):
        if engine.dialect.name == "postgresql" and not durable:
            connection.execute(text("SET LOCAL synchronous_commit TO off"))
        yield connection


@contextmanager
def read_transaction(engine: Engine) -> Iterator[Connection]:
    """Open a read transaction in which all queries see the same snapshot."""
    with engine.connect() as plain:
        connection = plain
        if engine.dialect.name == "postgresql":
            connection = plain.execution_options(isolation_level="REPEATABLE READ")
        with connection.begin():
            yield connection


def create_bookkeeping_tables(engine: Engine) -> None:
    """Create the tables that track each set of read-model tables and its progress, if they do not exist."""
    with write_transaction(engine) as connection:
        lock_generations(connection)
        BOOKKEEPING_METADATA.create_all(connection)


def has_bookkeeping_tables(engine: Engine) -> bool:
    """
    Return whether the tables that track the read models' progress exist.

    If they do not, nothing has written read models to this database yet.
    """
    return inspect(engine).has_table(generations.name)


def lock_generations(connection: Connection) -> None:
    """
    Take the database lock that lets only one process at a time create, drop or switch sets of read-model tables.

    The lock is held until the transaction ends.
    """
    if connection.dialect.name == "postgresql":
        connection.execute(text(f"SELECT pg_advisory_xact_lock({_PG_ADVISORY_LOCK_ID})"))


def all_generations(connection: Connection) -> list[Generation]:
    """Return all generations (complete sets of read-model tables), oldest first."""
    rows = connection.execute(select(generations).order_by(generations.c.generation))
    return [
        Generation(row.generation, row.state, row.version, row.position, row.columns)
        for row in rows
    ]


def live_generation(connection: Connection) -> Generation | None:
    """Return the generation (set of read-model tables) that readers use, or ``None`` if none has been created yet."""
    return next((g for g in all_generations(connection) if g.state == "live"), None)


def table_in_generation(number: int, table: Table) -> Table:
    """Return the copy of a table that belongs to one generation (a numbered, complete set of read-model tables)."""
    metadata = _METADATA_BY_GENERATION.setdefault(number, MetaData())
    name = f"g{number}_{table.name}"
    if name in metadata.tables:
        return metadata.tables[name]
    copy = table.to_metadata(metadata, name=name)
    for index in copy.indexes:
        # An expression index keeps its explicit name when copied, so add the generation prefix.
        index.name = conv(str(index.name).replace(f"ix_{table.name}_", f"ix_{name}_"))
    return copy


_METADATA_BY_GENERATION: Final[dict[int, MetaData]] = {}


def create_generation(connection: Connection, state: State, version: str) -> Generation:
    """Create a new generation: a complete set of empty read-model tables."""
    number = max((g.number for g in all_generations(connection)), default=0) + 1
    columns = {name: [c.name for c in table.columns] for name, table in METADATA.tables.items()}
    for table in METADATA.sorted_tables:
        copy = table_in_generation(number, table)
        copy.create(connection)
        if table.info.get(full_text.FULL_TEXT):
            full_text.create_index(connection, copy)
    connection.execute(
        generations.insert().values(
            generation=number, state=state, version=version, position=0, columns=columns
        )
    )
    return Generation(number, state, version, 0, columns)


def create_missing_indexes(connection: Connection, generation: Generation) -> None:
    """
    Add the indexes that are missing from a set of read-model tables built by an older release.

    Indexes change neither the rows nor the read models' versions, so no rebuild is needed.
    """
    for table in METADATA.sorted_tables:
        for index in table_in_generation(generation.number, table).indexes:
            if connection.dialect.name == "sqlite":
                # SQLAlchemy cannot reflect SQLite's expression indexes.
                connection.execute(CreateIndex(index, if_not_exists=True))
            else:
                # IF NOT EXISTS would wait for a table lock while another replica writes to the table.
                index.create(connection, checkfirst=True)


def drop_generation(connection: Connection, generation: Generation) -> None:
    """Drop one generation (complete set) of read-model tables and delete its record."""
    existing_tables = set(inspect(connection).get_table_names())
    quote = connection.dialect.identifier_preparer.quote
    for name in generation.columns:
        if (table_name := f"g{generation.number}_{name}") in existing_tables:
            connection.exec_driver_sql(f"DROP TABLE {quote(table_name)}")
            full_text.drop_index(connection, table_name)
    connection.execute(generations.delete().where(generations.c.generation == generation.number))
    _METADATA_BY_GENERATION.pop(generation.number, None)


def advance_position(
    connection: Connection, generation: Generation, before: int, after: int
) -> None:
    """
    Store the log position that a set of read-model tables has reached, in this transaction.

    Raise ``FencedError`` if another process changed the position in the meantime.
    """
    columns = generations.c
    moved = connection.execute(
        update(generations)
        .where(
            columns.generation == generation.number,
            columns.position == before,
            columns.state == generation.state,
        )
        .values(position=after)
    )
    if moved.rowcount != 1:
        raise FencedError(generation.number, before)
