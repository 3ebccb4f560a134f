"""CSV and XLSX export that keeps numbers numeric and prevents text from running as a formula."""

import csv
import io
import re
from collections.abc import Iterable, Sequence
from datetime import date, datetime
from decimal import Decimal
from itertools import batched
from pathlib import Path
from typing import Any, Final, NamedTuple, TypeAlias

lazy import xlsxwriter

Cell: TypeAlias = str | int | Decimal | date | None
"""The value of a spreadsheet cell. A timestamp is a naive ``datetime`` in Vietnam's time zone."""

XLSX: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
CSV: Final = "text/csv; charset=utf-8"
_ROWS_PER_BATCH: Final = 1000
_BOM: Final = "\ufeff"
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r")
_NEGATIVE_NUMBER: Final = re.compile(r"-[0-9]+(?:\.[0-9]+)?")
_MAX_CELL_LENGTH: Final = 32_767
_COLUMN_WIDTH: Final = 18
_MAX_COLUMN_WIDTH: Final = 50
_TITLE_HEIGHT: Final = 32
_A4: Final = 9


class Sheet(NamedTuple):
    """A worksheet's name, column headings and rows. One with *title* lines is laid out to be printed on a page's width."""

    name: str
    head: Sequence[str]
    rows: Iterable[Sequence[Cell]]
    title: Sequence[str] = ()


def csv_file(head: Sequence[str], rows: Iterable[Sequence[Cell]]) -> bytes:
    """Return a CSV file for spreadsheet programs: UTF-8 with a BOM, decimal points, and ISO 8601 dates."""
    # A text buffer takes four bytes for each character, so it holds only one batch.
    batches = batched(rows, _ROWS_PER_BATCH, strict=False)
    return b"".join([_BOM.encode(), csv_rows([head]), *map(csv_rows, batches)])


def csv_rows(rows: Iterable[Sequence[Cell]]) -> bytes:
    """Return further lines for a file that :func:`csv_file` began."""
    out = io.StringIO(newline="")
    writer = csv.writer(out, lineterminator="\r\n")
    writer.writerows([csv_cell(value) for value in row] for row in rows)
    return out.getvalue().encode()


def csv_cell(value: Cell) -> str:
    """Format *value* for CSV, prefixing an apostrophe to text that would run as a formula."""
    if value is None:
        return ""
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, datetime):
        return value.isoformat(sep=" ")
    if not isinstance(value, str):
        return str(value)
    is_formula = value.startswith(_FORMULA_PREFIXES) and not _NEGATIVE_NUMBER.fullmatch(value)
    return f"'{value}" if is_formula else value


def build_xlsx_workbook(
    title: str,
    sheets: Iterable[Sheet],
    created: datetime | None = None,
    *,
    scratch: Path | None = None,
) -> bytes:
    """
    Return an XLSX workbook. The same sheets and *created* time (default: now) produce the same bytes.

    With a *scratch* folder, the cells wait there instead of in memory. Such a sheet can have no title.
    """
    out = io.BytesIO()
    options: dict[str, object] = {"strings_to_formulas": False, "strings_to_urls": False}
    options |= {"constant_memory": True, "tmpdir": str(scratch)} if scratch else {"in_memory": True}
    book = xlsxwriter.Workbook(out, {**options, "remove_timezone": True})
    created_property = {} if created is None else {"created": created.replace(tzinfo=None)}
    book.set_properties({"title": title, **created_property})
    formats = {
        "head": book.add_format({"bold": True, "bg_color": "#F4F4F2"}),
        "moment": book.add_format({"num_format": "dd/mm/yyyy hh:mm:ss"}),
        "day": book.add_format({"num_format": "dd/mm/yyyy"}),
        "points": book.add_format({"num_format": "0.0##"}),
        "lines": book.add_format({"text_wrap": True}),
    }
    for source in sheets:
        sheet = book.add_worksheet(source.name)
        top = len(source.title)
        sheet.freeze_panes(top + 1, 0)
        widths = dict.fromkeys(range(len(source.head)), _COLUMN_WIDTH)
        for column_index, name in enumerate(source.head):
            sheet.write_string(top, column_index, name, formats["head"])
        for row_index, row in enumerate(source.rows, top + 1):
            for column_index, value in enumerate(row):
                _write_cell(sheet, row_index, column_index, value, formats)
                if isinstance(value, str) and len(value) > widths.get(column_index, 0):
                    widths[column_index] = len(value)
        style = _lay_out_for_print(book, sheet, source) if source.title else None
        for column_index, width in widths.items():
            sheet.set_column(column_index, column_index, min(width, _MAX_COLUMN_WIDTH), style)
    book.close()
    return out.getvalue()


def _lay_out_for_print(book: Any, sheet: Any, source: Sheet) -> Any:
    """Write the title and set up A4 pages; return the format of the other cells."""
    for row, line in enumerate(source.title):
        font = {"italic": True} if row else {"bold": True, "font_size": 14}
        style = book.add_format({"align": "center", "valign": "top", "text_wrap": True, **font})
        sheet.merge_range(row, 0, row, len(source.head) - 1, "", style)
        sheet.write_string(row, 0, line, style)
        sheet.set_row(row, _TITLE_HEIGHT)
    sheet.set_paper(_A4)
    sheet.set_landscape()
    sheet.fit_to_pages(1, 0)
    sheet.repeat_rows(len(source.title))
    sheet.hide_gridlines(0)
    return book.add_format({"num_format": "#,##0", "text_wrap": True, "valign": "top"})


def _write_cell(
    sheet: Any, row_index: int, column_index: int, value: Cell, formats: dict[str, Any]
) -> None:
    if isinstance(value, bool):
        sheet.write_boolean(row_index, column_index, value)
    elif isinstance(value, int):
        sheet.write_number(row_index, column_index, value)
    elif isinstance(value, Decimal):
        sheet.write_number(row_index, column_index, float(value), formats["points"])
    elif isinstance(value, date):
        cell_format = formats["moment" if isinstance(value, datetime) else "day"]
        sheet.write_datetime(row_index, column_index, value, cell_format)
    elif value is not None:
        # Excel shows a cell's line breaks only if the cell wraps its text.
        cell_format = formats["lines"] if "\n" in value else None
        sheet.write_string(row_index, column_index, value[:_MAX_CELL_LENGTH], cell_format)
