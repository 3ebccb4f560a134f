"""
The projections' unit of work: rows are changed in memory and written once per batch.

Only one process at a time can commit to a set of read-model tables, so rows that were read or written can
stay cached between batches.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from operator import itemgetter
from typing import Any, Final

from sqlalchemy import Connection, Table, func, select

from services.reporting.engine.columns import APPEND_ONLY
from services.reporting.engine.database import table_in_generation
from services.reporting.engine.writer import TableWriter

Row = Mapping[str, Any]
Key = tuple[Any, ...]

_MAX_PRELOADED_ROWS: Final = 5_000
_MAX_CACHED_ROWS: Final = 2 * _MAX_PRELOADED_ROWS
_MAX_CACHED_IN_ALL_TABLES: Final = 3 * _MAX_CACHED_ROWS
_MISSING: Final[Any] = object()


class BufferedRows:
    """
    The rows of one set of read-model tables, including the current batch's unwritten changes.

    Rows are never mutated: ``put`` and ``change`` replace them. A failed batch is discarded entirely and
    restarted.
    """

    def __init__(
        self,
        generation: int,
        tables: Iterable[Table],
        elsewhere: Mapping[str, Callable[[list[Row]], None]] = frozendict(),
    ) -> None:
        """
        Create an empty row cache.

        The argument *elsewhere* maps the names of append-only tables to callbacks. Rows of those tables go to
        the callback instead of the database.
        """
        self._stores = {
            table.name: _TableCache(
                table, table_in_generation(generation, table), elsewhere.get(table.name)
            )
            for table in tables
        }
        self._connection: Connection | None = None

    def use_connection(self, connection: Connection) -> None:
        """Use *connection* and its transaction for subsequent reads and writes."""
        self._connection = connection

    def get(self, table: Table, *key: object) -> Row | None:
        """Return the row with this primary key, or ``None`` if there is none."""
        store = self._stores[table.name]
        row = store.cache.get(key, _MISSING)
        if row is _MISSING:
            row = None if store.is_fully_loaded else store.load(self._batch_connection, key)
        found: Row | None = row
        return found

    def put(self, table: Table, **values: object) -> None:
        """Insert or replace a whole row. Omitted columns are set to ``None``."""
        store = self._stores[table.name]
        # Most callers pass every column, in which case no defaults need to be merged in.
        row = values if len(values) == store.width else store.blank | values
        store.put(store.key_of(row), row)

    def upsert(self, table: Table, *key: object, **values: object) -> None:
        """Update the given columns of the row with this primary key, creating the row if needed."""
        store = self._stores[table.name]
        before = self.get(table, *key)
        if before is None:
            before = store.blank | dict(zip(store.key, key, strict=True))
        store.put(key, {**before, **values})

    def delete(self, table: Table, *key: object) -> None:
        """Delete the row with this primary key, if there is one."""
        if self.get(table, *key) is not None:
            self._stores[table.name].put(key, None)

    def where(self, table: Table, **equals: object) -> list[Row]:
        """Return all rows that have the given column values, sorted by primary key."""
        store = self._stores[table.name]
        is_cached = store.is_fully_loaded or store.load_all(self._batch_connection)
        candidates = store.cached_candidates(equals)
        if not is_cached:
            stored = store.select_rows(self._batch_connection, equals)
            candidates += (row for key, row in stored.items() if key not in store.cache)
        filters = equals.items()
        rows = [r for r in candidates if r is not None and all(r[n] == v for n, v in filters)]
        return sorted(rows, key=lambda row: [str(row[name]) for name in store.key])

    def flush(self) -> None:
        """Write all pending changes to the database, with one statement per table."""
        for store in self._stores.values():
            store.flush(self._batch_connection)
        for store in self._stores.values():
            store.limit_cache()
        # In a long log, dozens of tables would each come near their own limit.
        stores = self._stores.values()
        while sum(len(store.cache) for store in stores) > _MAX_CACHED_IN_ALL_TABLES:
            max(stores, key=lambda store: len(store.cache)).evict()

    def clear_cache(self) -> None:
        """Discard all cached rows and pending changes, for example after a rollback."""
        for store in self._stores.values():
            store.clear_cache()

    @property
    def _batch_connection(self) -> Connection:
        if self._connection is None:
            msg = "rows are read and written inside a batch only"
            raise RuntimeError(msg)
        return self._connection


def _key_getter(names: list[str]) -> Callable[[Row], Key]:
    get = itemgetter(*names)
    return get if len(names) > 1 else lambda row: (get(row),)


class _TableCache:
    """The row cache and the pending writes of one table."""

    def __init__(
        self, base_table: Table, table: Table, elsewhere: Callable[[list[Row]], None] | None
    ) -> None:
        self.table = table
        self.elsewhere = elsewhere
        self.names = [column.name for column in base_table.columns]
        self.key = [column.name for column in base_table.primary_key]
        self.width = len(self.names)
        self.blank: dict[str, Any] = dict.fromkeys(self.names)
        self.key_of = _key_getter(self.key)
        self.appended = bool(base_table.info.get(APPEND_ONLY))
        self.cache: dict[Key, Row | None] = {}
        self.pending: dict[Key, Row | None] = {}
        self.is_fully_loaded = False
        self._indexes: dict[tuple[str, ...], defaultdict[object, set[Key]]] = {}
        self.writer: TableWriter | None = None
        self._may_load = not self.appended

    def put(self, key: Key, row: Row | None) -> None:
        self.pending[key] = row
        if not self.appended:
            self._remember(key, row)

    def _remember(self, key: Key, row: Row | None) -> None:
        self.cache[key] = row
        if row is not None:
            for names, index in self._indexes.items():
                index[itemgetter(*names)(row)].add(key)

    def cached_candidates(self, equals: Mapping[str, object]) -> list[Row | None]:
        """Return the cached rows that may match. An index keeps a row under its former values too."""
        names = tuple(sorted(name for name, value in equals.items() if isinstance(value, str)))
        if not names:
            return list(self.cache.values())
        values_of = itemgetter(*names)
        if names not in self._indexes:
            index = self._indexes[names] = defaultdict(set)
            for key, row in self.cache.items():
                if row is not None:
                    index[values_of(row)].add(key)
        return [self.cache[key] for key in self._indexes[names].get(values_of(equals), ())]

    def load(self, connection: Connection, key: Key) -> Row | None:
        if self.load_all(connection):
            return self.cache.get(key)
        matches = self.select_rows(connection, dict(zip(self.key, key, strict=True)))
        row = matches.get(key)
        self._remember(key, row)
        return row

    def load_all(self, connection: Connection) -> bool:
        """Load the whole table into the cache if it is small, as most are, and return whether it was loaded."""
        if not self._may_load:
            return False
        self._may_load = False
        count = connection.execute(select(func.count()).select_from(self.table)).scalar_one()
        if count > _MAX_PRELOADED_ROWS:
            return False
        self.cache = {**self.select_rows(connection, {}), **self.cache}
        self._indexes.clear()
        self.is_fully_loaded = True
        return True

    def select_rows(
        self, connection: Connection, equals: Mapping[str, object]
    ) -> dict[Key, Row | None]:
        columns = self.table.c
        conditions = [columns[name] == value for name, value in equals.items()]
        rows = connection.execute(select(self.table).where(*conditions)).mappings()
        return {tuple(row[name] for name in self.key): dict(row) for row in rows}

    def flush(self, connection: Connection) -> None:
        if not self.pending:
            return
        if self.elsewhere is not None:
            self.elsewhere([row for row in self.pending.values() if row is not None])
            self.pending.clear()
            return
        if self.writer is None:
            self.writer = TableWriter(self.table, connection.dialect)
        deleted = [key for key, row in self.pending.items() if row is None]
        if deleted:
            self.writer.delete(connection, deleted)
        rows = [row for row in self.pending.values() if row is not None]
        if rows:
            self.writer.write(connection, rows)
        self.pending.clear()

    def limit_cache(self) -> None:
        """Clear the cache if it exceeds its size limit. Evicted rows are reloaded on demand."""
        if len(self.cache) > _MAX_CACHED_ROWS:
            self.evict()

    def evict(self) -> None:
        self.cache.clear()
        self._indexes.clear()
        self.is_fully_loaded = False

    def clear_cache(self) -> None:
        self.cache.clear()
        self._indexes.clear()
        self.pending.clear()
        self.is_fully_loaded = False
        self._may_load = not self.appended
