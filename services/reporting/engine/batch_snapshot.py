"""A snapshot of the rows that a projector is writing, with which an event handler can ask a query."""

from itertools import product
from typing import Any, NoReturn, cast

lazy from sqlalchemy import Connection, Table

from services.reporting.engine.database import Generation
from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.engine.rows import BufferedRows, Row


class _NoConnection:
    def __getattr__(self, name: str) -> NoReturn:
        raise TypeError("a handler's query cannot run SQL, which would miss the batch's rows")


class BatchSnapshot(ReadSnapshot):
    """
    The read models as of the entry that is being projected, including the batch's unwritten changes.

    It serves queries that select rows by their values. It has no connection for SQL statements, and does not see
    the batch's rows of append-only tables such as the timeline. It is valid until the handler changes a table
    that it has read.
    """

    def __init__(self, rows: BufferedRows, position: int) -> None:
        unwritten = Generation(0, "building", version="", position=position, columns={})
        super().__init__(cast("Connection", _NoConnection()), unwritten)
        self._rows = rows

    def has_table(self, table: Table) -> bool:  # noqa: ARG002 - the signature of the base class
        """Return true, because a projector builds this release's tables."""
        return True

    def values(self, table: Table, *columns: str, **equals: object) -> list[tuple[Any, ...]]:
        """Return some columns of the matching rows. A set matches any of its values."""
        return [tuple(row[name] for name in columns) for row in self._fetch(table, equals)]

    def _fetch(self, table: Table, equals: dict[str, object]) -> list[Row]:
        choices = [value if isinstance(value, set) else {value} for value in equals.values()]
        rows = [
            row
            for chosen in product(*choices)
            for row in self._rows.where(table, **dict(zip(equals, chosen, strict=True)))
        ]
        return sorted(rows, key=lambda row: [row[column.name] for column in table.primary_key])
