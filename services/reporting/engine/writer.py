"""Bulk writes of a batch's rows, using each database's fastest method, in the transaction that advances the position."""

from collections.abc import Iterator, Mapping, Sequence
from operator import itemgetter
from typing import Any

lazy import psycopg  # not needed with SQLite
lazy from sqlalchemy import Connection, Dialect, Table

from services.reporting.engine.columns import APPEND_ONLY, JsonText, canonical_json
from services.reporting.engine.database_errors import wrap_driver_error
from services.reporting.engine.full_text import FULL_TEXT, index_new_rows


class TableWriter:
    """
    The bulk write and delete statements of one table, built once.

    Rows of an append-only table are always new, so PostgreSQL loads them with COPY. All other rows are
    upserted by primary key.
    """

    def __init__(self, table: Table, dialect: Dialect) -> None:
        self._table = table
        columns = list(table.columns)
        self._get_values = itemgetter(*(column.name for column in columns))
        self._json_column_indexes = [
            n for n, column in enumerate(columns) if isinstance(column.type, JsonText)
        ]
        self._appended = bool(table.info.get(APPEND_ONLY))
        self._on_postgres = dialect.name == "postgresql"
        quote = dialect.identifier_preparer.quote
        names = [quote(column.name) for column in columns]
        key = [quote(column.name) for column in table.primary_key]
        placeholder = "%s" if self._on_postgres else "?"
        into = f"{quote(table.name)} ({', '.join(names)})"
        if self._on_postgres:
            # The json type preserves a document's text, whereas jsonb would reformat it.
            typed_columns = (
                f"{quote(column.name)} {'json' if n in self._json_column_indexes else column.type.compile(dialect)}"
                for n, column in enumerate(columns)
            )
            row_source = (
                f"SELECT * FROM json_to_recordset(%s::json) AS given ({', '.join(typed_columns)})"  # noqa: S608 - identifiers come from the table definitions
            )
        else:
            row_source = f"VALUES ({', '.join(placeholder for _ in columns)})"
        value_columns = [name for name in names if name not in key]
        assignments = ", ".join(f"{name} = excluded.{name}" for name in value_columns)
        conflict_action = f"UPDATE SET {assignments}" if value_columns else "NOTHING"
        conflict = "" if self._appended else f" ON CONFLICT ({', '.join(key)}) DO {conflict_action}"
        self._copy_sql = f"COPY {into} FROM STDIN"
        self._insert_sql = f"INSERT INTO {into} {row_source}{conflict}"
        matches = " AND ".join(f"{name} = {placeholder}" for name in key)
        self._delete_sql = f"DELETE FROM {quote(table.name)} WHERE {matches}"  # noqa: S608 - identifiers come from the table definitions

    def write(self, connection: Connection, rows: Sequence[Mapping[str, Any]]) -> None:
        """Insert or replace complete rows."""
        if not self._on_postgres:
            connection.exec_driver_sql(self._insert_sql, list(self._to_parameters(rows)))
        elif self._appended:
            self._copy_rows(connection, rows)
        else:
            # Sending one JSON string takes a third of the time that the driver needs for one array per
            # column.
            connection.exec_driver_sql(self._insert_sql, (canonical_json(rows),))
        if self._table.info.get(FULL_TEXT):
            index_new_rows(connection, self._table, min(row["position"] for row in rows))

    def delete(self, connection: Connection, keys: list[tuple[Any, ...]]) -> None:
        """Delete the rows with these primary keys."""
        connection.exec_driver_sql(self._delete_sql, keys)

    def _copy_rows(self, connection: Connection, rows: Sequence[Mapping[str, Any]]) -> None:
        driver: Any = connection.connection.driver_connection
        try:
            with driver.cursor() as cursor, cursor.copy(self._copy_sql) as copy:
                for values in self._to_parameters(rows):
                    copy.write_row(values)
        except psycopg.Error as error:
            # COPY bypasses SQLAlchemy, so the driver's error must be wrapped here.
            raise wrap_driver_error(connection, self._copy_sql, error) from error

    def _to_parameters(self, rows: Sequence[Mapping[str, Any]]) -> Iterator[tuple[Any, ...]]:
        """Yield each row as a tuple of database parameters, with documents serialised as JSON."""
        if not self._json_column_indexes:
            yield from map(self._get_values, rows)
            return
        for row in rows:
            values = list(self._get_values(row))
            for index in self._json_column_indexes:
                if (value := values[index]) is not None:
                    values[index] = canonical_json(value)
            yield tuple(values)
