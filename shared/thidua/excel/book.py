"""Reading of a spreadsheet file in any supported format: .xlsx, .xls, .ods or delimited text."""

import io
from dataclasses import dataclass

from python_calamine import CalamineError, CalamineWorkbook, SheetTypeEnum, SheetVisibleEnum

from thidua.excel import delimited, ods, xls
from thidua.excel.container import bounded, clean_container, unpacked
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import SheetFacts
from thidua.excel.sheet import Sheet
lazy from thidua.excel.cells import Raw

__all__ = ["Book", "Sheet", "open_book"]


@dataclass(frozen=True, slots=True)
class Book:
    """The sheets of a spreadsheet file, in order; for an .xlsx file, ``clean`` is a sanitised copy of it."""

    sheets: tuple[Sheet, ...]
    clean: bytes | None = None
    is_text: bool = False
    """Whether the file was delimited text, which has a single sheet and no hidden content."""


def open_book(raw: bytes) -> Book:
    """
    Parse a spreadsheet file; raise ``WorkbookError`` if it is not a workbook or exceeds the size limits.

    The format is detected from the first bytes, because users rename files.
    """
    if xls.is_xls(bounded(raw)):
        return Book(xls.sheets_of(raw))
    if not raw.startswith(b"PK"):
        return Book((delimited.sheet_of(raw),), is_text=True)
    parts = unpacked(raw)
    return Book(ods.sheets_of(parts)) if ods.is_ods(parts) else open_xlsx(parts)


def open_xlsx(parts: dict[str, bytes]) -> Book:
    container = clean_container(parts)
    try:
        with CalamineWorkbook.from_filelike(io.BytesIO(container.clean)) as book:
            sheets = [
                Sheet(
                    metadata.name,
                    _read_cells(book, metadata.name),
                    container.sheets.get(metadata.name, SheetFacts()),
                    hidden=metadata.visible != SheetVisibleEnum.Visible,
                )
                for metadata in book.sheets_metadata
                if metadata.typ == SheetTypeEnum.WorkSheet
            ]
    except CalamineError as error:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "", type(error).__name__) from None
    return Book(tuple(sheets), container.clean)


def _read_cells(book: CalamineWorkbook, name: str) -> list[list[Raw]]:
    try:
        return [
            list(row)
            for row in book.get_sheet_by_name(name, load_merged_cells=False).to_python(
                skip_empty_area=False
            )
        ]
    except CalamineError:
        # If this was the data sheet, it is reported later as missing headings.
        return []
