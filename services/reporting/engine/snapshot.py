"""Consistent snapshots of the live read models, through which all queries read."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from functools import lru_cache
from itertools import batched
from operator import itemgetter
from typing import Any, Protocol, cast

from sqlalchemy import (
    ColumnElement,
    Connection,
    CursorResult,
    Engine,
    Select,
    Table,
    bindparam,
    func,
    select,
)

from services.reporting.engine.database import (
    Generation,
    live_generation,
    read_transaction,
    table_in_generation,
)
from services.reporting.engine.withholding import TextMask, maskable_columns
from thidua.errors import RetryError
lazy from services.reporting.engine.outdated_marks import FiledPaper, OutdatedResult
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import Row

_KEYS_PER_SCAN = 100


class NoReadModelsError(RetryError):
    """An error raised when no read model has been built yet."""

    def __init__(self) -> None:
        super().__init__("no read model was built yet")


class PaperComparison(Protocol):
    """The comparison of filed papers with their present text. It needs the archive and the portal's documents."""

    def outdated(self, read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
        """Return the filed papers whose text has changed."""

    def outdated_by(
        self, read: ReadSnapshot, cycle: str, planned: Sequence[ProjectedEntry]
    ) -> list[OutdatedResult]:
        """Return the filed papers whose text the *planned* entries would change."""

    def changed_before_filing(
        self,
        read: ReadSnapshot,
        cycle: str,
        papers: Sequence[FiledPaper],
        planned: Sequence[ProjectedEntry],
    ) -> list[OutdatedResult]:
        """Return what the *planned* entries change in the drafts of *papers* that are filed after them."""


class ReadSnapshot:
    """
    A consistent snapshot of the live read models.

    Every query takes a snapshot, so the results of several queries agree with each other. ``position`` is the
    last projected log position. ``is_earlier`` is true if the client requested that position instead of the
    latest. ``mask`` hides withheld text in the rows that the methods return; set it before the first query.
    A custom SQL statement that selects text must apply it itself. ``papers`` compares the filed papers with
    their present text; it is set by readers that have the archive.
    """

    def __init__(self, connection: Connection, generation: Generation) -> None:
        self.connection = connection
        self.generation = generation.number
        self.version = generation.version
        self.position = generation.position
        self.is_earlier = False
        self.mask = TextMask()
        self.papers: PaperComparison | None = None
        self._columns = generation.columns
        self._cache: dict[tuple[object, ...], list[Row]] = {}
        self._shared: dict[object, object] = {}

    def close(self) -> None:
        """Free the cached rows now. What is memoised refers back to the snapshot, and such cycles are seldom collected."""
        self._cache.clear()
        self._shared.clear()

    def table(self, table: Table) -> Table:
        """Return the copy of *table* that this snapshot reads from, for use in custom SQL statements."""
        return table_in_generation(self.generation, table)

    def first(self, table: Table, **equals: object) -> Row | None:
        """Return the first row with the given column values, or ``None`` if there is none."""
        return next(iter(self.rows(table, **equals)), None)

    def rows(self, table: Table, **equals: object) -> list[Row]:
        """
        Return all rows with the given column values, sorted by primary key.

        Results are cached for the life of the snapshot, because a page looks up the same names, terms and
        rules many times.
        """
        if not self.has_table(table):
            return []
        cache_key = (table.name, *equals.items())
        if cache_key not in self._cache:
            self._cache[cache_key] = self._mask_withheld_text(table, self._fetch(table, equals))
        return [*self._cache[cache_key]]

    def scan(self, table: Table) -> Iterator[Row]:
        """Yield what :meth:`rows` returns for a whole table, without holding it in memory."""
        if not self.has_table(table):
            return
        # The database's order of texts depends on its locale.
        first = table.primary_key.columns[0].name
        keys = sorted({key for (key,) in self._execute(table, (first,), {})})
        for batch in batched(keys, _KEYS_PER_SCAN, strict=False):
            yield from self._mask_withheld_text(table, self._fetch(table, {first: set(batch)}))

    def forget_rows(self) -> None:
        """Free the cached rows, for a reader that visits every year."""
        self._cache.clear()

    def preload(self, table: Table, column: str, values: Iterable[object]) -> list[Row]:
        """
        Return the rows whose *column* has one of the *values*, with one query at most.

        The rows are cached, so a later call of :meth:`rows` for one of the values needs no query.
        """
        if not self.has_table(table):
            return []
        keys = {value: (table.name, (column, value)) for value in values}
        if missing := {value for value, key in keys.items() if key not in self._cache}:
            rows = self._mask_withheld_text(table, self._fetch(table, {column: missing}))
            self._cache.update((keys[value], []) for value in missing)
            for row in rows:
                self._cache[keys[row[column]]].append(row)
        return [row for key in keys.values() for row in self._cache[key]]

    def values(self, table: Table, *columns: str, **equals: object) -> list[tuple[Any, ...]]:
        """Return some columns of the matching rows, in no particular order. A set matches any of its values."""
        if not self.has_table(table):
            return []
        if self.mask and set(columns).intersection(maskable_columns(table)):
            rows = self._mask_withheld_text(table, self._fetch(table, equals))
            return [tuple(row[name] for name in columns) for row in rows]
        return list(map(tuple, self._execute(table, columns, equals).all()))

    def memoise[T](self, build: Callable[[ReadSnapshot], T]) -> T:
        """Return ``build(self)``, calling each function only once for this snapshot."""
        if build not in self._shared:
            self._shared[build] = build(self)
        return cast("T", self._shared[build])

    def newest_rows(
        self,
        table: Table,
        by: str,
        *,
        most: int,
        before: int | None = None,
        starting: Mapping[str, str] | None = None,
        **equals: object,
    ) -> list[Row]:
        """
        Return a table's rows in descending order of one column.

        The argument *by* names the column, and *most* limits the number of rows. If *before* is given, only
        rows with a smaller value in that column are returned. *starting* gives columns whose text must begin
        with a prefix.
        """
        if not self.has_table(table):
            return []
        column = self.table(table).c[by]
        statement = self._select(table, equals).order_by(column.desc()).limit(most)
        if before is not None:
            statement = statement.where(column < before)
        for name, prefix in (starting or {}).items():
            statement = statement.where(
                self.table(table).c[name].startswith(prefix, autoescape=True)
            )
        result = self.connection.execute(statement).mappings()
        return self._mask_withheld_text(
            table, [self._fill_missing_columns(table, dict(row)) for row in result]
        )

    def count(self, table: Table, **equals: object) -> int:
        """Return the number of rows with the given column values."""
        if not self.has_table(table):
            return 0
        generation_table = self.table(table)
        statement = (
            select(func.count())
            .select_from(generation_table)
            .where(*_equality_conditions(generation_table, equals))
        )
        return self.connection.execute(statement).scalar_one()

    def has_table(self, table: Table) -> bool:
        """Return whether the live read models include *table*. Those built by an older release lack newer tables."""
        return table.name in self._columns

    def _mask_withheld_text(self, table: Table, rows: list[Row]) -> list[Row]:
        return [self.mask.mask_row(table, row) for row in rows] if self.mask else rows

    def _fetch(self, table: Table, equals: dict[str, object]) -> list[Row]:
        names = self._stored_columns(table)
        result = self._execute(table, names, equals)
        rows = [dict(zip(names, row, strict=True)) for row in result.all()]
        rows.sort(key=_primary_key_getter(table))
        if len(names) == len(table.columns):
            return [*rows]
        return [self._fill_missing_columns(table, row) for row in rows]

    def _execute(
        self, table: Table, columns: tuple[str, ...], equals: dict[str, object]
    ) -> CursorResult[Any]:
        filters = tuple(
            (name, "null" if value is None else "in" if isinstance(value, set) else "equal")
            for name, value in equals.items()
        )
        parameters = {
            name: list(value) if isinstance(value, set) else value
            for name, value in equals.items()
            if value is not None
        }
        return self.connection.execute(
            _cached_select_statement(self.table(table), columns, filters), parameters
        )

    def _stored_columns(self, table: Table) -> tuple[str, ...]:
        return _known_columns(table, tuple(self._columns[table.name]))

    def _select(self, table: Table, equals: dict[str, object]) -> Select[Any]:
        generation_table = self.table(table)
        columns = [generation_table.c[name] for name in self._stored_columns(table)]
        return select(*columns).where(*_equality_conditions(generation_table, equals))

    def _fill_missing_columns(self, table: Table, row: dict[str, Any]) -> Row:
        if len(row) == len(table.columns):
            return row
        return {**{column.name: None for column in table.columns}, **row}


def _equality_conditions(
    generation_table: Table, equals: dict[str, object]
) -> list[ColumnElement[bool]]:
    conditions: list[ColumnElement[bool]] = []
    for name, value in equals.items():
        column = generation_table.c[name]
        if isinstance(value, set):
            conditions.append(column.in_(sorted(value)))
        else:
            conditions.append(column == value)
    return conditions


@lru_cache(maxsize=1024)
def _known_columns(table: Table, stored: tuple[str, ...]) -> tuple[str, ...]:
    # A generation from an older release may lack newer columns.
    known = table.columns.keys()
    return tuple(name for name in stored if name in known)


@lru_cache(maxsize=1024)
def _primary_key_getter(table: Table) -> Callable[[Row], Any]:
    return itemgetter(*(column.name for column in table.primary_key))


@lru_cache(maxsize=1024)
def _cached_select_statement(
    table: Table, columns: tuple[str, ...], filters: tuple[tuple[str, str], ...]
) -> Select[Any]:
    """Return a query with a parameter for each filter. Building one costs more than running it, so it is reused."""
    statement = select(*(table.c[name] for name in columns))
    for name, comparison in filters:
        column = table.c[name]
        if comparison == "null":
            statement = statement.where(column.is_(None))
        elif comparison == "in":
            statement = statement.where(column.in_(bindparam(name, expanding=True)))
        else:
            statement = statement.where(column == bindparam(name))
    return statement


@contextmanager
def read_snapshot(engine: Engine) -> Iterator[ReadSnapshot]:
    """Yield a consistent snapshot of the live read models. Raise :class:`NoReadModelsError` if none has been built yet."""
    with read_transaction(engine) as connection:
        generation = live_generation(connection)
        if generation is None:
            raise NoReadModelsError
        with closing(ReadSnapshot(connection, generation)) as read:
            yield read
