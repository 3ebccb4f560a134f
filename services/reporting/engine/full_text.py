"""
Full-text indexes of read-model tables: FTS5 on SQLite, and a GIN index of ``tsvector`` on PostgreSQL.

An indexed table is append-only, has the primary key ``position``, and stores its searchable text in the column
``words``. Python has already reduced that text to ASCII tokens, so both databases find the same rows and
PostgreSQL needs no extension.
"""

from collections.abc import Sequence
from typing import Final, TypeAlias

from sqlalchemy import ColumnElement, Connection, Table, and_, func, literal_column, or_, select
from sqlalchemy import table as table_clause

FULL_TEXT: Final = "full_text"
"""The ``Table.info`` key that marks a table with a full-text index."""

SearchPhrase: TypeAlias = tuple[str, ...]
"""Tokens of ASCII letters and digits that must be adjacent and in order."""


def create_index(connection: Connection, table: Table) -> None:
    """Create the full-text index of a new, empty table."""
    index = _index_name(table.name)
    if connection.dialect.name == "postgresql":
        connection.exec_driver_sql(
            f"CREATE INDEX {index} ON {table.name} USING gin (to_tsvector('simple', words))"
        )
    else:
        # An older release drops a generation's tables without their indexes.
        drop_index(connection, table.name)
        connection.exec_driver_sql(
            f"CREATE VIRTUAL TABLE {index} USING fts5(words, content='', columnsize=0, tokenize=ascii)"
        )


def drop_index(connection: Connection, table_name: str) -> None:
    """Drop a table's full-text index, if it has one. PostgreSQL drops the index together with the table."""
    if connection.dialect.name == "sqlite":
        connection.exec_driver_sql(f"DROP TABLE IF EXISTS {_index_name(table_name)}")


def index_new_rows(connection: Connection, table: Table, first_position: int) -> None:
    """Add the rows from *first_position* onwards to the index. PostgreSQL does this itself."""
    if connection.dialect.name == "sqlite":
        # One statement per batch: with a trigger, FTS5 would write a segment for every row.
        connection.exec_driver_sql(
            f"INSERT INTO {_index_name(table.name)} (rowid, words) "  # noqa: S608 - identifiers come from the table definitions
            f"SELECT position, words FROM {table.name} WHERE position >= ?",
            (first_position,),
        )


def build_match_condition(
    connection: Connection, table: Table, terms: Sequence[Sequence[SearchPhrase]]
) -> ColumnElement[bool]:
    """
    Return the SQL condition that a row matches every term of a full-text search.

    Each term is a list of alternative phrases, one of which must occur.
    """
    if connection.dialect.name == "postgresql":
        query = " & ".join(f"({' | '.join(map(' & '.join, term))})" for term in terms)
        # A literal, not a bound parameter: the database matches an expression index by its text.
        simple: ColumnElement[str] = literal_column("'simple'")
        vector, padded = func.to_tsvector(simple, table.c.words), " " + table.c.words + " "
        # A tsvector keeps only 256 positions of a word, so the index finds the words and LIKE their order.
        in_order = (
            or_(*(padded.contains(f" {' '.join(phrase)} ") for phrase in term))
            for term in terms
            if any(len(phrase) > 1 for phrase in term)
        )
        return and_(vector.bool_op("@@")(func.to_tsquery(simple, query)), *in_order)
    query = " AND ".join(f"({' OR '.join(map(_quote_search_phrase, term))})" for term in terms)
    index = _index_name(table.name)
    return table.c.position.in_(
        select(literal_column("rowid"))
        .select_from(table_clause(index))
        .where(literal_column(index).bool_op("MATCH")(query))
    )


def _quote_search_phrase(phrase: SearchPhrase) -> str:
    return f'"{" ".join(phrase)}"'


def _index_name(table_name: str) -> str:
    return f"{table_name}_fts"
