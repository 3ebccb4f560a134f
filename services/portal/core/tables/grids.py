"""The conversion of an uploaded file into grids of plain text. No other module of this package sees a file's bytes."""

from __future__ import annotations

import re
from datetime import date
from itertools import takewhile
from typing import TYPE_CHECKING, Final

from services.portal.core.tables.cells import NUMERIC, UNCALCULATED, Grid
from services.portal.core.tables.html_tables import read_html_tables
from services.portal.core.tables.lettering import normalise_grids
from services.portal.core.tables.numbering import ROW_NUMBER
from services.portal.core.tables.sheet_fonts import as_seen
from services.portal.core.tables.word_tables import DOCUMENT_PART, read_word_tables
from thidua.excel import ods, xls
from thidua.excel._layout import is_total_row
from thidua.excel.book import _open_xlsx
from thidua.excel.cells import CellFaultError, Shown, exact
from thidua.excel.container import bounded, unpacked
from thidua.excel.delimited import _decode_unicode_text, _parse_rows
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.text import display_date

if TYPE_CHECKING:
    from collections.abc import Iterable

    from thidua.excel.sheet import Sheet

_LIKE_THOUSANDS: Final = re.compile(r"-?\d{1,3}\.\d{3}")
_HTML_TABLE: Final = re.compile(rb"(?:\xef\xbb\xbf)?\s*<(?s:.*?)\b(?i:td)\b")
_NUMBER_HEADING: Final = re.compile(r"(?:s?tt|số tt)\b", re.IGNORECASE)
_POINTS_HEADING: Final = re.compile(r"(.+?) ((?:thang |khung |số |mức )?điểm\b.*)", re.IGNORECASE)


def parse_grids(raw: bytes) -> tuple[Grid, ...]:
    """
    Return the visible sheets or tables of a workbook, a Word document, HTML or delimited text.

    Raise ``WorkbookError`` if the file cannot be read or exceeds the limits of :mod:`thidua.excel`.
    """
    if xls.is_xls(bounded(raw)):
        grids = _sheet_grids(xls.sheets_of(raw))
    elif raw.startswith(b"PK"):
        parts = unpacked(raw)
        if DOCUMENT_PART in parts:
            grids = read_word_tables(parts)
        elif ods.is_ods(parts):
            grids = _sheet_grids(ods.sheets_of(as_seen(parts)))
        else:
            grids = _sheet_grids(_open_xlsx(as_seen(parts)).sheets)
    elif _HTML_TABLE.match(raw):
        # The decoder refuses markup, which is not a form.
        grids = read_html_tables(_decode_unicode_text(b"." + raw)[1:])
    else:
        text = _decode_unicode_text(raw)
        sheet = _sheet_grid(_delimited_sheet(text))._replace(name="")
        grids = [_with_lost_columns(sheet) if sheet.width == 1 else sheet]
    return tuple(grid for grid in normalise_grids(grids) if any(map(any, grid.rows)))


def _with_lost_columns(grid: Grid) -> Grid:
    """Restore the columns of a numbered table that was copied as plain lines: a cell in each line, or a row, as from a PDF."""
    lines = ["".join(row).strip() for row in grid.rows]
    start = next((index for index, line in enumerate(lines) if _NUMBER_HEADING.match(line)), None)
    if start is None:
        return grid
    split = _rows_from_cells if _NUMBER_HEADING.fullmatch(lines[start]) else _rows_from_words
    rows = split(lines[start:])
    return grid._replace(rows=(*grid.rows[:start], *map(tuple, rows))) if rows else grid


def _rows_from_cells(lines: list[str]) -> list[list[str]]:
    """Return the rows, or nothing unless each of them starts with a row number."""
    for candidates in (lines, list(filter(None, lines))):
        width = len(list(takewhile(lambda line: not ROW_NUMBER.fullmatch(line), candidates)))
        cells: list[str] = []
        for line in candidates:
            if line.startswith(("- ", "+ ")) and len(cells) % width != 1:
                cells[-1] += f"\n{line}"
            else:
                cells.append(line)
        rows = [cells[start : start + width] for start in range(0, len(cells), width)]
        if all(rows[0]) and all(
            not row[0] or ROW_NUMBER.fullmatch(row[0]) or is_total_row(row) for row in rows[1:]
        ):
            return rows
    return []


def _rows_from_words(lines: list[str]) -> list[list[str]]:
    heading = _NUMBER_HEADING.sub("", lines[0], count=1).strip()
    points = _POINTS_HEADING.fullmatch(heading)
    rows = [["TT", *(points.groups() if points else [heading])]]
    for line in lines[1:]:
        first, _, rest = line.partition(" ")
        row = [first, rest] if ROW_NUMBER.fullmatch(first) else ["", line]
        name, _, last = row[1].rpartition(" ")
        rows.append([row[0], name, last] if points and NUMERIC.fullmatch(last) else row)
    return rows


def _delimited_sheet(text: str) -> Sheet:
    """Parse delimited text or pasted rows."""
    separator = _detect_separator([line for line in text.splitlines() if line.strip()])
    sheet, error = _parse_rows(text, separator)
    if error is not None and error.fault.code is SheetCode.FILE_DAMAGED and separator == "\t":
        # Word does not escape quotation marks in the rows that it copies.
        sheet, error = _parse_rows(text.replace('"', "”"), separator)
    if error is not None:
        raise WorkbookError(error.fault.code, error.fault.expected, error.fault.given)
    return sheet


def _detect_separator(lines: list[str]) -> str:
    """Return the separator that most lines contain, or a tab, which leaves plain lines whole."""
    with_tab = sum("\t" in line for line in lines)
    # Names contain commas too, but with a space after them, and rarely two in every line.
    commas = {line.count(",") for line in lines}
    is_regular = len(lines) > 1 and len(commas) == 1 and min(commas) > 1
    counts = {
        ";": sum(";" in line for line in lines),
        ",": sum(is_regular or bool(re.search(r",(?! )", line)) for line in lines),
    }
    common = (
        separator
        for separator, count in counts.items()
        if count > max(with_tab * 2, len(lines) / 2)
    )
    return next(common, "\t")


def _sheet_grids(sheets: Iterable[Sheet]) -> list[Grid]:
    return [_sheet_grid(sheet) for sheet in sheets if not sheet.hidden]


def _sheet_grid(sheet: Sheet) -> Grid:
    rows = tuple(
        tuple(_cell_text(sheet, row, column) for column in range(1, len(cells) + 1))
        for row, cells in enumerate(sheet.cells, 1)
    )
    merged = tuple(
        (area.top - 1, area.left - 1, area.bottom - 1, area.right - 1)
        for area in sheet.facts.merged
    )
    width = max(map(len, rows), default=0)
    hidden_rows, hidden_columns = (
        tuple(sorted(number - 1 for number in numbers if 0 < number <= last))
        for numbers, last in ((sheet.facts.hidden, len(rows)), (sheet.facts.hidden_columns, width))
    )
    return Grid(sheet.name, rows, merged, hidden_rows, hidden_columns)


def _cell_text(sheet: Sheet, row: int, column: int) -> str:
    if (error := sheet.facts.broken.get((row, column))) is not None:
        return error or UNCALCULATED
    if (rest := sheet.facts.struck.get((row, column))) is not None:
        return rest
    try:
        value = sheet.shown(row, column)
    except CellFaultError:
        # The preview shows the stored value, so the user can still see that it differs.
        value = sheet.raw(row, column)
    if isinstance(value, Shown):
        if value.value is None or value.percent:
            return value.text
        text = f"{value.value:f}"
    elif isinstance(value, int | float) and not isinstance(value, bool):
        try:
            text = f"{exact(value):f}"
        except CellFaultError:
            return "#NUM!"
    else:
        return display_date(value) if isinstance(value, date) else str(value)
    # Typed text such as 1.125 is read as thousands, which this number must not be.
    return f"{text}0" if _LIKE_THOUSANDS.fullmatch(text) else text
