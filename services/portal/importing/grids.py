"""The conversion of an uploaded file into grids of plain text. No other module of this package sees a file's bytes."""

import re
from collections.abc import Callable, Iterable
from datetime import date
from itertools import pairwise, takewhile
from typing import Final

from services.portal.importing.cells import NUMERIC, UNCALCULATED, Grid
from services.portal.importing.html_tables import read_html_tables
from services.portal.importing.lettering import normalise_grids
from services.portal.importing.numbering import ROW_NUMBER
from services.portal.importing.sheet_comments import xlsx_comments
from services.portal.importing.sheet_fonts import as_seen
from services.portal.importing.word_tables import DOCUMENT_PART, read_word_tables
from thidua.excel import ods, xls
from thidua.excel.book import open_xlsx
from thidua.excel.cells import CellFaultError, Shown, exact
from thidua.excel.container import bounded, unpacked
from thidua.excel.delimited import decode_unicode_text, parse_rows
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.forms import RULES_SHEET
from thidua.excel.layout import is_total_row
from thidua.excel.scanning import Bounds
from thidua.text import display_date
lazy from thidua.excel.sheet import Sheet

_LIKE_THOUSANDS: Final = re.compile(r"-?\d{1,3}\.\d{3}")
_THREAD_NOTICE: Final = re.compile(r"\A\[Threaded comment\].*?\sComment:", re.DOTALL)
"""What Excel 365 writes before a comment for older versions."""
_CLOSING_MARK: Final = re.compile(r"\. ?/ ?\.?$", re.MULTILINE)
_HTML_TABLE: Final = re.compile(rb"(?:\xef\xbb\xbf)?\s*<(?s:.*?)\b(?i:td)\b")
_NUMBER_HEADING: Final = re.compile(r"(?:s?tt|số tt)\b", re.IGNORECASE)
_POINTS_HEADING: Final = re.compile(r"(.+?) ((?:thang |khung |số |mức )?điểm\b.*)", re.IGNORECASE)


def parse_grids(raw: bytes) -> tuple[Grid, ...]:
    """
    Return the sheets or tables of a workbook, a Word document, HTML or delimited text.

    Raise ``WorkbookError`` if the file cannot be read or exceeds the limits of :mod:`thidua.excel`.
    """
    if xls.is_xls(bounded(raw)):
        grids = _sheet_grids(xls.sheets_of(raw))
    elif raw.startswith(b"PK"):
        parts = unpacked(raw)
        if DOCUMENT_PART in parts:
            grids = read_word_tables(parts)
        elif ods.is_ods(parts):
            grids = _workbook_grids(parts, ods.sheets_of)
        else:
            grids = _workbook_grids(parts, _xlsx_sheets)
    elif _HTML_TABLE.match(raw):
        # The decoder refuses markup, which is not a form.
        grids = read_html_tables(decode_unicode_text(b"." + raw)[1:])
    else:
        text = decode_unicode_text(raw)
        sheet = _sheet_grid(_delimited_sheet(text))._replace(name="")
        grids = [_with_lost_columns(sheet) if sheet.width == 1 else sheet]
    parted = (part for grid in _normalised(grids) for part in _stacked_tables(grid))
    return tuple(
        grid._replace(rows=tuple(tuple(map(_without_closing_mark, row)) for row in grid.rows))
        for grid in parted
        if any(map(any, grid.rows))
    )


def _normalised(grids: list[Grid]) -> list[Grid]:
    """Normalise hidden sheets apart, because one that is left over in an old font must not decide the others' encoding."""
    shown = iter(normalise_grids([grid for grid in grids if not grid.is_hidden]))
    hidden = iter(normalise_grids([grid for grid in grids if grid.is_hidden]))
    return [next(hidden if grid.is_hidden else shown) for grid in grids]


def _without_closing_mark(text: str) -> str:
    """Remove the "./." that ends an official document. After words it leaves a full stop, which shows a sentence."""
    return _CLOSING_MARK.sub(lambda mark: "." * text[: mark.start()][-1:].isalpha(), text).rstrip()


def _stacked_tables(grid: Grid) -> list[Grid]:
    """Split a sheet at each further header that has other headings, or that starts another unit's scores."""
    rows = [list(filter(None, row)) for row in grid.rows]
    tops = [
        top
        for top, row in enumerate(rows)
        if row[1:] and _NUMBER_HEADING.fullmatch(row[0]) and top not in grid.hidden
    ]
    starts = {0: tops[0]} if tops and grid.paragraphs is None else {}
    if starts:
        for before, top in pairwise(tops):
            start = top
            while start > before + 1 and not any(map(NUMERIC.fullmatch, rows[start - 1])):
                start -= 1
            is_titled = any(rows[start:top]) and "chấm" in " ".join(rows[top]).lower()
            if start > before + 1 and (is_titled or rows[top] != rows[before]):
                starts[start] = top
    if len(starts) <= 1:
        return [grid]
    Bounds().element(len(starts) * (len(grid.merged) + len(grid.hidden)))
    return [
        grid._replace(
            name=f"{grid.name} ({number})".strip(),
            rows=grid.rows[start:end],
            merged=tuple(
                (top - start, left, bottom - start, right)
                for top, left, bottom, right in grid.merged
                if start <= top < end
            ),
            hidden=tuple(row - start for row in grid.hidden if start <= row < end),
            paragraphs=starts[start] - start,
            dittos=_within(grid.dittos, start, end),
            comments=_within(grid.comments, start, end),
            displayed=_within(grid.displayed, start, end),
        )
        for number, (start, end) in enumerate(pairwise([*starts, len(rows)]), 1)
    ]


def _within(
    notes: tuple[tuple[int, int, str], ...], start: int, end: int
) -> tuple[tuple[int, int, str], ...]:
    return tuple((row - start, column, text) for row, column, text in notes if start <= row < end)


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
    sheet, error = parse_rows(text, separator)
    if error is not None and error.fault.code is SheetCode.FILE_DAMAGED and separator == "\t":
        # Word does not escape quotation marks in the rows that it copies.
        sheet, error = parse_rows(text.replace('"', "”"), separator)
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
    with_column_comma = sum(bool(re.search(r",(?![ \d])", line)) for line in lines)
    if with_column_comma > counts[";"] and ";" not in lines[0]:
        # Semicolons that the heading lacks belong to lists inside cells, such as a cluster's members.
        del counts[";"]
    common = (
        separator
        for separator, count in counts.items()
        if count > max(with_tab * 2, len(lines) / 2)
    )
    return next(common, "\t")


def _xlsx_sheets(parts: dict[str, bytes]) -> Iterable[Sheet]:
    sheets, comments = open_xlsx(parts).sheets, xlsx_comments(parts)
    for sheet in sheets:
        sheet.facts.comments = comments.get(sheet.name, {})
    return sheets


def _workbook_grids(
    parts: dict[str, bytes], sheets_of: Callable[[dict[str, bytes]], Iterable[Sheet]]
) -> list[Grid]:
    """Return the sheets as their fonts show them, each with the stored texts that are struck out in whole or in part."""
    seen = as_seen(parts)
    grids = _sheet_grids(sheets_of(seen))
    if seen == parts:
        return grids
    for index, stored in enumerate(_sheet_grids(sheets_of(parts))):
        grid = grids[index]
        struck = (
            text
            for row, texts in enumerate(stored.rows)
            for column, text in enumerate(texts)
            if len(grid.cell_text(row, column)) < len(text)
        )
        grids[index] = grid._replace(unseen=(*grid.unseen, *struck))
    return grids


def _sheet_grids(sheets: Iterable[Sheet]) -> list[Grid]:
    sheets = list(sheets)
    if any(sheet.name == RULES_SHEET for sheet in sheets):
        # This software's templates keep their rules and menus in such sheets.
        sheets = [sheet for sheet in sheets if not (sheet.hidden and sheet.name.startswith("_"))]
    return list(map(_sheet_grid, sheets))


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
    struck = tuple(
        str(sheet.raw(*place)) for place, rest in sheet.facts.struck.items() if "^" not in rest
    )
    # A comment beyond the filled cells stays visible at their edge.
    comments = tuple(
        (min(row, len(rows)) - 1, min(column, width) - 1, _THREAD_NOTICE.sub("", text))
        for (row, column), text in sorted(sheet.facts.comments.items())
    )
    displayed = tuple(
        (row - 1, column - 1, text)
        for row, column in sorted(sheet.facts.results)
        if row <= len(rows) and (text := _displayed_result(sheet, row, column))
    )
    grid = Grid(sheet.name, rows, merged, hidden_rows, hidden_columns, unseen=struck)
    return grid._replace(comments=comments, displayed=displayed, is_hidden=sheet.hidden)


def _displayed_result(sheet: Sheet, row: int, column: int) -> str:
    """Return what a sheet shows for the result of a formula, if that is rounded or has more than two decimals."""
    raw = sheet.raw(row, column)
    if not isinstance(raw, float) or (row, column) in sheet.facts.broken:
        return ""
    try:
        shown, stored = sheet.shown(row, column), exact(raw)
    except CellFaultError:
        return ""
    if not isinstance(shown, Shown):
        return f"{stored:f}" if stored != round(stored, 2) else ""
    stored *= 100 if shown.percent else 1
    is_exact = shown.value is None or shown.value == stored == round(stored, 2)
    return "" if is_exact else shown.text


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
    if (row, column) in sheet.facts.results and _displayed_result(sheet, row, column):
        # Rounded displays can reverse the order of their sums.
        stored = exact(float(str(sheet.raw(row, column))))
        if isinstance(value, Shown) and value.percent:
            return f"{(stored * 100).normalize():f}%"
        text = f"{stored:f}"
    elif isinstance(value, Shown):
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
