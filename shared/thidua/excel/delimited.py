"""
A reader for forms saved as delimited text (.csv or Unicode text): one sheet of the values as they were displayed.

Such a file does not declare its delimiter, so the reader picks the one that yields the heading row of a known
form.
"""

import csv
import io
import re
from typing import Final

from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.forms import FORMS
from thidua.excel.headings import headings_of
from thidua.excel.legacy import broken_text
from thidua.excel.scanning import Bounds, SheetFacts
from thidua.excel.sheet import Sheet
from thidua.text_files import as_utf8

NAME: Final = "CSV"
"""The sheet name used in error messages for a delimited file."""
_SEPARATORS: Final = (",", ";", "\t")
_EXPECTED: Final = ".xlsx, .xls, .ods, hoặc CSV có dòng tiêu đề của mẫu"
_CONTROLS: Final = re.compile(r"[\x00-\x08\x0e-\x1f]")
_TOO_NARROW: Final = re.compile("#{2,}")
"""The text that Excel saves for a number whose column was too narrow to show it."""
_FORMULA: Final = re.compile(r"=[\w(+\-\"$'].*", re.DOTALL)


def sheet_of(raw: bytes) -> Sheet:
    """Parse delimited text as a sheet; raise ``WorkbookError`` if it is not Unicode text or lacks a form's headings."""
    text = decode_unicode_text(raw)
    for separator in _SEPARATORS:
        sheet, fault = parse_rows(text, separator)
        if any(headings_of(form, sheet) for form in FORMS.values()):
            if fault is not None:
                raise fault
            return sheet
    # A legacy code page lacks half of the Vietnamese letters and replaces them with question marks.
    if text.isascii() and broken_text(text):
        raise WorkbookError(SheetCode.CSV_NOT_UNICODE)
    raise WorkbookError(SheetCode.FILE_NOT_XLSX, _EXPECTED)


def decode_unicode_text(raw: bytes) -> str:
    raw = as_utf8(raw)
    if raw.lstrip().startswith(b"<"):
        # Some programs save a web page with a workbook's file extension.
        raise WorkbookError(SheetCode.FILE_NOT_XLSX, _EXPECTED, "HTML, XML")
    try:
        text = raw.decode()
    except UnicodeDecodeError:
        is_text = not _CONTROLS.search(raw.decode("latin-1"))
        code = SheetCode.CSV_NOT_UNICODE if is_text else SheetCode.FILE_NOT_XLSX
        raise WorkbookError(code, "" if is_text else _EXPECTED) from None
    if _CONTROLS.search(text):
        raise WorkbookError(SheetCode.FILE_NOT_XLSX, _EXPECTED)
    return text


def parse_rows(text: str, separator: str) -> tuple[Sheet, WorkbookError | None]:
    """Parse *text* with *separator*; return the rows that could be read and the error that stopped parsing, if any."""
    sheet = Sheet(NAME, [], SheetFacts())
    bounds = Bounds()
    lines = csv.reader(
        io.StringIO(text, newline=""), delimiter=separator, skipinitialspace=True, strict=True
    )
    try:
        for row, line in enumerate(lines, 1):
            bounds.element(len(line) + 1)
            for column, value in enumerate(line, 1):
                if value:
                    bounds.fill(row, column, len(value))
                if _FORMULA.fullmatch(value):
                    sheet.facts.broken[row, column] = ""
                elif _TOO_NARROW.fullmatch(value):
                    sheet.facts.unclear[row, column] = f"ô hiện {value}"
            sheet.cells.append([*line])
    except WorkbookError as error:
        return sheet, error
    except csv.Error as error:
        where = f"dòng {len(sheet.cells) + 1}: {error}"
        return sheet, WorkbookError(SheetCode.FILE_DAMAGED, "CSV", where)
    return sheet, None
