"""
The state of a file import between requests. The server stores nothing, so the file's text is kept in a hidden form field.

Tables with the same headings share one column mapping, so the user maps the columns only once for a workbook
with a sheet per cluster.
"""

from __future__ import annotations

import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from dataclasses import dataclass, replace
from hashlib import sha256
from typing import TYPE_CHECKING, Final, NamedTuple

from pydantic import TypeAdapter

from services.portal.core.tables.cells import Grid
from services.portal.core.tables.tables import default_table_indexes, find_tables
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import MAX_CELLS, MAX_COLUMNS, MAX_ROWS, Area, Bounds

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.tables.tables import ColumnSpec, Table

GRIDS_FIELD: Final = "du-lieu"
TABLES_FIELD: Final = "bang"
SEEN_FIELD: Final = "da-xem"
"""The digest of the choices with which the preview was shown. If they change, it is shown again."""
_MAX_PACKED: Final = 350_000
_MAX_UNPACKED: Final = 3_000_000
_MAX_GRIDS: Final = 300
_GRIDS: Final = TypeAdapter(tuple[Grid, ...])


def encode_grids(grids: tuple[Grid, ...]) -> str:
    """Encode the cells of uploaded tables for a hidden form field; raise ``WorkbookError`` if they are too large."""
    _check_size(grids)
    text = _GRIDS.dump_json(grids)
    packed = urlsafe_b64encode(zlib.compress(text)).decode()
    if len(packed) > _MAX_PACKED or len(text) > _MAX_UNPACKED:
        raise WorkbookError(SheetCode.SHEET_TOO_LARGE)
    return packed


def decode_grids(packed: str) -> tuple[Grid, ...]:
    """Decode the table cells carried in a hidden form field; raise ``WorkbookError`` if they are damaged or too large."""
    try:
        text = zlib.decompressobj().decompress(urlsafe_b64decode(packed), _MAX_UNPACKED)
        grids = _GRIDS.validate_json(text)
    except (ValueError, zlib.error):
        raise WorkbookError(SheetCode.FILE_DAMAGED) from None
    _check_size(grids)
    return grids


def _check_size(grids: Sequence[Grid]) -> None:
    bounds = Bounds()
    for grid in grids:
        width = max(map(len, grid.rows), default=0)
        if len(grids) > _MAX_GRIDS or len(grid.rows) > MAX_ROWS or width > MAX_COLUMNS:
            limits = f"≤ {_MAX_GRIDS} bảng, {MAX_ROWS} dòng, {MAX_COLUMNS} cột, {MAX_CELLS} ô"
            raise WorkbookError(SheetCode.SHEET_TOO_LARGE, limits)
        bounds.element(len(grid.rows) * width)
        for top, left, bottom, right in grid.merged:
            if not (0 <= top <= bottom and 0 <= left <= right):
                raise WorkbookError(SheetCode.FILE_DAMAGED)
            bounds.merge(Area(top, left, bottom, right))


class ColumnLayout(NamedTuple):
    """The column mapping shared by imported tables that have the same headings; ``number`` is the first such table's index."""

    number: int
    table: Table


@dataclass(frozen=True)
class ImportTableSelection:
    """The tables found in an imported file, the indexes of those that the user selected, and their column mappings."""

    tables: list[Table]
    chosen: list[int]
    layouts: list[ColumnLayout]

    @property
    def chosen_tables(self) -> list[Table]:
        """The tables to import."""
        return [self.tables[index] for index in self.chosen]

    def digest(self) -> str:
        """Return a hash of the user's selection of tables and columns, for detecting changes to it."""
        choices = [(table.first_row, sorted(table.columns.items())) for table in self.tables]
        return sha256(repr((self.chosen, choices)).encode()).hexdigest()[:16]


def choose_tables(
    grids: Sequence[Grid], fields: Sequence[ColumnSpec], typed: FormInput, *, one_sheet: bool
) -> ImportTableSelection:
    """Guess which tables and columns of a file to import, then override the guesses with the user's selections."""
    proposed = find_tables(grids, fields)
    chosen = default_table_indexes(proposed, fields, one_sheet=one_sheet)
    if TABLES_FIELD in typed:
        chosen = [index for index in range(len(proposed)) if str(index) in typed[TABLES_FIELD]]
    first_with: dict[tuple[str, ...], int] = {}
    layouts: dict[int, ColumnLayout] = {}
    tables = list(proposed)
    for index in chosen:
        table = proposed[index]
        number = first_with.setdefault(table.headings, index)
        columns = {}
        for field in fields:
            text = typed.get(f"cot/{number}/{field.key}", (str(table.columns.get(field.key)),))[0]
            if (column := _parse_index(text, len(table.headings))) is not None:
                columns[field.key] = column
        row = _parse_index(typed.get(f"dong-dau/{index}", ("",))[0], len(table.grid.rows) + 1)
        tables[index] = replace(
            table, columns=columns, first_row=row - 1 if row else table.first_row
        )
        layouts.setdefault(number, ColumnLayout(number, tables[index]))
    return ImportTableSelection(tables, chosen, list(layouts.values()))


def _parse_index(text: str, limit: int) -> int | None:
    """Parse *text* as an index, and return it only if it is below *limit*."""
    is_number = text.isascii() and text.isdecimal() and len(text) <= len(str(limit))
    return int(text) if is_number and int(text) < limit else None
