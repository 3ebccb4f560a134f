"""Annotation of a user's workbook with an error column (“Lỗi”) and an error list; openpyxl preserves its formatting."""

import io
import re
import threading
import warnings
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any, Final
from xml.sax.saxutils import escape

import openpyxl
from openpyxl.styles import Alignment, Font, PatternFill

from thidua.excel.container import clean_container, is_xml, zip_workbook_parts
from thidua.excel.faults import FAULTS_SHEET, Fault, SheetCode, WorkbookError
from thidua.excel.pruning import prepare_for_editing
from thidua.excel.scanning import SheetFacts, column_letters, column_number
lazy from thidua.excel.checking import Report

COLUMN: Final = "Lỗi"
LIST: Final = FAULTS_SHEET
_WIDTH: Final = 70
_RED: Final = "9C0006"
_PINK: Final = "FFC7CE"
_MAX_CELL_LENGTH: Final = 32_000
_FORMULA: Final = re.compile(
    rb'<c r="([A-Z]+)([0-9]+)"([^>]*)>(<f[^>]*/>|<f.*?</f>)(<v */>|<v></v>)</c>', re.DOTALL
)
_TYPE_ATTRIBUTE: Final = re.compile(rb' t="[a-zA-Z]*"')
_WARNINGS_LOCK: Final = threading.Lock()
"""A lock held while warnings are suppressed, because the warning filters are process-wide."""
_OPENPYXL_ERRORS: Final = (AttributeError, LookupError, OSError, SyntaxError, TypeError, ValueError)
"""The built-in exceptions that openpyxl raises for a missing, malformed or unexpected part; it has none of its own."""


def marked(report: Report) -> bytes | None:
    """
    Return the workbook with its errors written next to the rows, or ``None`` if the file was not readable.

    Annotations from an earlier check are removed first. Raises ``WorkbookError`` if the file cannot be
    rewritten.
    """
    if report.clean is None or not report.headings:
        return None
    target, parts = io.BytesIO(), _unzip(report.clean)
    # With Pillow installed, openpyxl would hand any uploaded picture to its decoders.
    parts |= {name: b"" for name in parts if not is_xml(name)}
    # openpyxl warns about extensions of newer Excel versions that it drops.
    with _WARNINGS_LOCK, warnings.catch_warnings(action="ignore"):
        with _convert_openpyxl_errors():
            book = openpyxl.load_workbook(
                io.BytesIO(zip_workbook_parts(prepare_for_editing(parts)))
            )
            sheets = {name: book[name] for name in report.headings}
        for name, sheet in sheets.items():
            sheet_faults = tuple(fault for fault in report.faults if fault.sheet == name)
            _annotate_sheet(sheet, report.headings[name], sheet_faults)
        _write_error_sheet(book, report.faults)
        with _convert_openpyxl_errors():
            book.save(target)
    names = [sheet.title for sheet in book.worksheets]
    return _restore_formula_results(target, names, clean_container(parts).sheets)


def _unzip(clean: bytes) -> dict[str, bytes]:
    """Return the parts of a sanitised copy, which is uncompressed and so may exceed the limit for uploads."""
    with zipfile.ZipFile(io.BytesIO(clean)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


@contextmanager
def _convert_openpyxl_errors() -> Iterator[None]:
    """Convert the exceptions that openpyxl raises for a malformed part into ``WorkbookError``; let others propagate."""
    try:
        yield
    except _OPENPYXL_ERRORS as error:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "", type(error).__name__) from error


def _restore_formula_results(
    saved: io.BytesIO, names: list[str], facts: Mapping[str, SheetFacts]
) -> bytes:
    """Restore the cached formula results in a saved workbook; openpyxl drops them and only Excel recalculates them."""
    parts = {f"xl/worksheets/sheet{at}.xml": facts.get(name) for at, name in enumerate(names, 1)}
    target = io.BytesIO()
    with zipfile.ZipFile(saved) as old, zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as new:
        for info in old.infolist():
            part, known = old.read(info), parts.get(info.filename)
            if known is not None and known.results:
                part = _FORMULA.sub(partial(_restore_formula_result, known.results), part)
            new.writestr(info, part, zipfile.ZIP_DEFLATED)
    return target.getvalue()


def _restore_formula_result(
    results: Mapping[tuple[int, int], tuple[str, str]], cell: re.Match[bytes]
) -> bytes:
    letters, row, attributes, formula, _ = cell.groups()
    kind, value = results.get((int(row), column_number(letters.decode())), ("", ""))
    new_attributes = _TYPE_ATTRIBUTE.sub(b"", attributes) + (
        f' t="{kind}"'.encode() if kind else b""
    )
    escaped = escape(value).encode()
    return b'<c r="%b%b"%b>%b<v>%b</v></c>' % (letters, row, new_attributes, formula, escaped)


def _annotate_sheet(sheet: Any, heading_row: int, faults: tuple[Fault, ...]) -> None:
    # openpyxl's public accessors create every cell up to the sheet's last formatted one.
    filled = [cell for cell in sheet._cells.values() if cell.value is not None]  # noqa: SLF001 - iter_rows would create every empty cell
    headings = {cell.column: str(cell.value).strip() for cell in filled if cell.row == heading_row}
    error_column = next((number for number, heading in headings.items() if heading == COLUMN), None)
    error_column = error_column or max(headings, default=0) + 1
    for cell in filled:
        if cell.column == error_column and cell.row >= heading_row:
            cell.value = None
    bold, wrap = Font(bold=True, color=_RED), Alignment(wrap_text=True, vertical="top")
    head = sheet.cell(heading_row, error_column, COLUMN)
    head.font = bold
    sheet.column_dimensions[column_letters(error_column)].width = _WIDTH
    messages_by_row: dict[int, list[str]] = {}
    for fault in faults:
        if fault.row is not None:
            cell = f"{fault.column} ({fault.cell}): " if fault.column else ""
            messages_by_row.setdefault(fault.row, []).append(f"{cell}{fault.short_vi}")
        if fault.cell is not None and fault.row != heading_row:
            sheet[fault.cell].fill = PatternFill("solid", fgColor=_PINK)
    for row, lines in messages_by_row.items():
        # Errors in the headings have no row of their own, so they share the heading cell.
        cell = sheet.cell(row, error_column)
        message = "\n".join(lines)[:_MAX_CELL_LENGTH]
        _write_text(cell, f"{COLUMN}\n{message}" if row == heading_row else message)
        cell.font, cell.alignment = Font(color=_RED), wrap


def _write_error_sheet(book: Any, faults: tuple[Fault, ...]) -> None:
    if LIST in book.sheetnames:
        del book[LIST]
    if not faults:
        return
    sheet = book.create_sheet(LIST)
    for column, text in enumerate(("Mã lỗi", "Ở đâu", "Lỗi và cách sửa", "English"), 1):
        sheet.cell(1, column, text).font = Font(bold=True)
    for row, fault in enumerate(faults, 2):
        texts = (fault.code.value, fault.where, fault.short_vi, f"{fault.title_en}. {fault.fix_en}")
        for column, text in enumerate(texts, 1):
            _write_text(sheet.cell(row, column), text)
    for letter, width in zip("ABCD", (26, 44, 90, 60), strict=True):
        sheet.column_dimensions[letter].width = width


def _write_text(cell: Any, text: str) -> None:
    cell.value = text
    # Store untrusted text as a string so that it is never evaluated as a formula.
    cell.data_type = "s"
