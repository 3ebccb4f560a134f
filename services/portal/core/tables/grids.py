"""The conversion of an uploaded file into grids of plain text. No other module of this package sees a file's bytes."""

from __future__ import annotations

import re
import unicodedata
from datetime import date
from typing import TYPE_CHECKING, Final

from services.portal.core.tables.cells import UNCALCULATED, Grid
from services.portal.core.tables.word_tables import DOCUMENT_PART, read_word_tables
from thidua.excel import xls
from thidua.excel.book import open_book
from thidua.excel.cells import CellFaultError, Shown, exact
from thidua.excel.container import bounded, unpacked
from thidua.excel.delimited import _decode_unicode_text, _parse_rows
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.legacy import legacy_encoding
from thidua.text import display_date

if TYPE_CHECKING:
    from thidua.excel.sheet import Sheet

_INVISIBLE: Final = re.compile("[\0-\x08\x0e-\x1f\x7f-\x9f\u200b\ufeff\ud800-\udfff]")
_LIKE_THOUSANDS: Final = re.compile(r"-?\d{1,3}\.\d{3}")


def parse_grids(raw: bytes) -> tuple[Grid, ...]:
    """
    Return the visible sheets or tables of a workbook, a Word document or delimited text.

    Raise ``WorkbookError`` if the file cannot be read or exceeds the limits of :mod:`thidua.excel`.
    """
    if bounded(raw).startswith(b"PK") and DOCUMENT_PART in (parts := unpacked(raw)):
        grids = read_word_tables(parts)
    elif raw.startswith(b"PK") or xls.is_xls(raw):
        grids = [_sheet_grid(sheet) for sheet in open_book(raw).sheets if not sheet.hidden]
    else:
        grids = [_sheet_grid(_delimited_sheet(_decode_unicode_text(raw)))._replace(name="")]
    cleaned = (
        grid._replace(
            name=_normalise_text(grid.name),
            rows=tuple(tuple(map(_normalise_text, row)) for row in grid.rows),
        )
        for grid in grids
    )
    return tuple(grid for grid in cleaned if any(map(any, grid.rows)))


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


def _sheet_grid(sheet: Sheet) -> Grid:
    rows = tuple(
        tuple(_cell_text(sheet, row, column) for column in range(1, len(cells) + 1))
        for row, cells in enumerate(sheet.cells, 1)
    )
    merged = tuple(
        (area.top - 1, area.left - 1, area.bottom - 1, area.right - 1)
        for area in sheet.facts.merged
    )
    return Grid(sheet.name, rows, merged, tuple(sorted(row - 1 for row in sheet.facts.hidden)))


def _cell_text(sheet: Sheet, row: int, column: int) -> str:
    if (error := sheet.facts.broken.get((row, column))) is not None:
        return error or UNCALCULATED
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


def _normalise_text(text: str) -> str:
    """Return text in NFC with single spaces, converted from a legacy Vietnamese font if it uses one."""
    if not text:
        return text
    legacy = legacy_encoding(text)
    normal = unicodedata.normalize("NFC", _INVISIBLE.sub("", legacy.text if legacy else text))
    return "\n".join(filter(None, (" ".join(line.split()) for line in normal.splitlines())))
