"""Public CSV and Excel exports of the read models, and the data dictionary that describes their columns."""

import re
from collections.abc import Iterable, Iterator, Mapping
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any, Final

lazy from sqlalchemy import Table

from services.reporting.engine.columns import DESCRIPTION_KEY, canonical_json
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.spreadsheets import Cell, Sheet, build_xlsx_workbook, csv_file
from thidua.clock import LOCAL, parse_instant
lazy from services.reporting.engine.rows import Row

CURRENT: Final = "current"
"""The folder of an export that holds the tables of what is in force."""
_DECIMAL_PATTERN: Final = re.compile(r"-?\d{1,15}(\.\d{1,6})?", re.ASCII)


def all_tables() -> Iterator[tuple[str, Table]]:
    """Yield every read-model table as a (read-model name, table) pair."""
    for model in ALL:
        for table in model.tables:
            yield model.name, table


def table_csv(table: Table, rows: Iterable[Row]) -> bytes:
    """Return a table as CSV, with values formatted as they appear in the log."""
    names = [column.name for column in table.columns]
    return csv_file(names, ([_to_scalar(row[name]) for name in names] for row in rows))


def tables_to_workbook(
    tables: Iterable[tuple[Table, Iterable[Row]]],
    created: datetime | None,
    scratch: Path | None = None,
) -> bytes:
    """Return an Excel workbook with one sheet per table and typed cells for numbers, dates and timestamps."""
    return build_xlsx_workbook(
        "Thi đua", (_to_sheet(table, rows) for table, rows in tables), created, scratch=scratch
    )


def data_dictionary(empty: Mapping[str, str], current: Iterable[Table] = ()) -> bytes:
    """
    Return the data dictionary, which describes every table and column, as CSV.

    *empty* maps a table name to the reason why the table is exported without rows. The *current* tables of an
    export come first, under their paths, because read models have tables of the same names.
    """
    tables = [(CURRENT, f"{CURRENT}/{table.name}", table) for table in current]
    tables += [(model, table.name, table) for model, table in all_tables()]
    lines: list[tuple[str, ...]] = []
    for model, name, table in tables:
        lines.append((model, name, "", *table.info[DESCRIPTION_KEY], empty.get(name, "")))
        lines += [
            (model, name, column.name, *column.info[DESCRIPTION_KEY], "")
            for column in table.columns
        ]
    return csv_file(("model", "table", "column", "kind", "vi", "en", "empty"), lines)


def _to_sheet(table: Table, rows: Iterable[Row]) -> Sheet:
    kinds = {column.name: column.info[DESCRIPTION_KEY].kind for column in table.columns}
    typed = ([_to_cell(kind, row[name]) for name, kind in kinds.items()] for row in rows)
    return Sheet(table.name, list(kinds), typed)


def _to_scalar(value: Any) -> str | int | None:
    return value if value is None or isinstance(value, str | int) else canonical_json(value)


def _to_cell(kind: str, value: Any) -> Cell:
    plain = _to_scalar(value)
    if not isinstance(plain, str):
        return plain
    if kind == "points" and _DECIMAL_PATTERN.fullmatch(plain):
        return Decimal(plain)
    if kind in ("moment", "day"):
        return _parse_date_or_timestamp(plain) or plain
    return plain


def _parse_date_or_timestamp(value: str) -> date | None:
    try:
        if "T" in value:
            return parse_instant(value).astimezone(LOCAL).replace(tzinfo=None)
        return date.fromisoformat(value)
    except ValueError:
        return None
