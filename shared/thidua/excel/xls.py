"""
A reader for Excel 97 to 2003 workbooks (.xls), which scans the records before passing them to xlrd.

xlrd trusts the positions and sheets that a file declares, and does not report which cells contain formulas.
The scan enforces size limits, notes the formula cells, and leaves only cells and formats for xlrd, because a
hyperlink that covers a whole sheet would take gigabytes. The records are defined in [MS-XLS] 2.3 and 2.4.
"""

import io
import struct
from collections.abc import Iterator
from dataclasses import InitVar, dataclass, field
from datetime import datetime, time, timedelta
from typing import Any, Final, TypeAlias

import xlrd

from thidua.excel.compound import SIGNATURE, Compound
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import SHEET, Area, Bounds, SheetFacts
from thidua.excel.sheet import Sheet, put
from thidua.excel.showing import built_in_format
from thidua.excel.xls_comments import COMMENT_RECORDS, CommentScanner
from thidua.excel.xls_formulas import has_numeric_result
lazy from thidua.excel.cells import Raw

_ENCRYPTED_PACKAGE: Final = "EncryptedPackage".encode("utf-16-le")
_MACROS: Final = "_VBA_PROJECT_CUR"
_BOF, _EOF, _FILE_PASS, _SHEET, _BOOK_LINK, _QUERY = 0x809, 0x0A, 0x2F, 0x85, 0x1AE, 0x1AD
_MERGED: Final = 0xE5
_STYLE, _FONT, _COLUMNS = 0xE0, 0x31, 0x7D
_CELLS_PER_STYLE: Final = 20
"""The number of cells that use as much memory as one style; Excel allows at most 4,000 styles."""
_BIFF8: Final = 0x600
_FORMULA: Final = 0x06
_SHARED_FORMULA: Final = 0x4BC
_CELLS: Final = {_FORMULA, 0x201, 0x203, 0x204, 0x205, 0x27E, 0xBD, 0xBE, 0xFD}
_ALLOWED_RECORDS: Final = {
    *_CELLS, _BOF, _EOF, _SHEET, _MERGED, 0x200, 0x208, 0x207, 0x221, 0x236, _SHARED_FORMULA, 0x22, 0x42, 0x41E, _STYLE, _FONT, _COLUMNS, 0xFC, 0x3C,
}  # fmt: skip
"""The record types that xlrd may read: those above, dimensions, rows, formula data, epoch, code page, formats and strings."""
_IGNORED_RECORD_TYPE: Final = 0xFFFF
_MULTI_CELL_RECORDS: Final = {0xBD, 0xBE}
"""The record types that cover several cells and end with the last column number."""
_LIBREOFFICE_SIGNATURE: Final = b"\xbb\x0d\xcc\x07" + bytes(4)
"""The build number and feature flags that LibreOffice writes; Excel never writes all-zero flags."""
_NO_RESULT: Final = bytes(8)
_OWN_SHEETS: Final = b"\x01\x04"
_FUNCTIONS: Final = b"\x01\x3a"
_MACRO_SHEETS: Final = {1, 6}
_NUMBERS: Final = {xlrd.XL_CELL_NUMBER, xlrd.XL_CELL_DATE}
_XLRD_ERRORS: Final = (
    xlrd.XLRDError, ArithmeticError, AssertionError, AttributeError, LookupError, RecursionError, TypeError,
    ValueError, struct.error,
)  # fmt: skip
"""The exceptions that xlrd raises for malformed records."""

Formulas: TypeAlias = dict[tuple[int, int], bool]
"""A mapping from each formula cell's position to whether the file stores its result."""


def is_xls(raw: bytes) -> bool:
    """Return whether a file is an OLE compound file, the format of .xls and of password-protected .xlsx files."""
    return raw.startswith(SIGNATURE)


def sheets_of(raw: bytes) -> tuple[Sheet, ...]:
    """Parse the sheets of an .xls file; raise ``WorkbookError`` if it is too large or has a password, macros or links."""
    if _ENCRYPTED_PACKAGE in raw:
        raise WorkbookError(SheetCode.FILE_ENCRYPTED, "", "")
    document = Compound(raw)
    if _MACROS in document.streams:
        raise WorkbookError(SheetCode.FILE_MACROS, "", "")
    if "Workbook" not in document.streams:
        # Old Word documents use the same container format.
        code = SheetCode.FILE_OLD_XLS if "Book" in document.streams else SheetCode.FILE_NOT_XLSX
        raise WorkbookError(code, "Excel 97–2003", "")
    try:
        scan = _RecordScanner(document.stream("Workbook"))
        formulas = scan.formulas()
        with xlrd.open_workbook(
            file_contents=bytes(scan.clean),
            # Discard xlrd's warnings about unusual records; they are of no use to users.
            logfile=io.StringIO(),
            formatting_info=True,
            ragged_rows=True,
        ) as book:
            custom_formats = {item.format_key: item.format_str for item in book.format_list}
            formats = [
                custom_formats.get(item.format_key, built_in_format(item.format_key))
                for item in book.xf_list
            ]
            sheets = tuple(
                _convert_sheet(book, sheet, formats, sheet_formulas, scan.bounds)
                for sheet, sheet_formulas in zip(book.sheets(), formulas, strict=True)
            )
            for sheet, start in zip(sheets, scan.listed, strict=True):
                sheet.facts.comments = scan.comments[start].comments
            return sheets
    except _XLRD_ERRORS as error:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "", type(error).__name__) from None


def _convert_sheet(
    book: Any, sheet: Any, formats: list[str], formulas: Formulas, bounds: Bounds
) -> Sheet:
    facts = SheetFacts(
        hidden={row + 1 for row, info in sheet.rowinfo_map.items() if info.hidden},
        hidden_columns={column + 1 for column, info in sheet.colinfo_map.items() if info.hidden},
        merged=[
            Area(top + 1, left + 1, bottom, right)
            for top, bottom, left, right in sheet.merged_cells
        ],
        broken={place: "" for place, has_result in formulas.items() if not has_result},
        results=dict.fromkeys(formulas, ("", "")),
    )
    cells: list[list[Raw]] = []
    for row in range(sheet.nrows):
        for column, cell in enumerate(sheet.row(row)):
            place = row + 1, column + 1
            form = formats[cell.xf_index] if cell.ctype in _NUMBERS else ""
            raw = _cell_value(cell, book.datemode, form)
            if raw == "" or place in facts.broken:
                continue
            bounds.fill(*place, len(str(raw)))
            put(cells, *place, raw)
            if form:
                facts.formats[place] = form
            if cell.ctype == xlrd.XL_CELL_ERROR:
                facts.broken[place] = str(raw)
            runs = [(0, book.xf_list[cell.xf_index].font_index)]
            runs += sheet.rich_text_runlist_map.get((row, column), ())
            if (rest := _unstruck_text(book, str(raw), runs)) != str(raw):
                facts.struck[place] = rest
    return Sheet(sheet.name, cells, facts, hidden=sheet.visibility != 0)


def _unstruck_text(book: Any, text: str, runs: list[tuple[int, int]]) -> str:
    """Return *text* without struck-out runs, and with ``^`` before raised ones. A run is an offset and a font's index."""
    plain = xlrd.formatting.Font()
    ends = [*(start for start, _ in runs[1:]), len(text)]
    return "".join(
        "^" * (font.escapement == 1 and start > 0) + text[start:end]
        for (start, index), end in zip(runs, ends, strict=True)
        if not (font := book.font_list[index] if index < len(book.font_list) else plain).struck_out
    )


def _cell_value(cell: Any, epoch: int, form: str) -> Raw:
    match cell.ctype:
        case xlrd.XL_CELL_ERROR:
            return str(xlrd.error_text_from_code.get(cell.value, "#N/A"))
        case xlrd.XL_CELL_BOOLEAN:
            return bool(cell.value)
        case xlrd.XL_CELL_DATE:
            return _convert_serial_date(cell.value, epoch, form)
        case _:
            value: float | str = cell.value
            return value


def _convert_serial_date(
    value: float, epoch: int, form: str
) -> datetime | time | timedelta | float:
    """Convert an Excel serial date (days since the epoch) to a datetime, a time of day or a duration."""
    if "[h" in form.lower():
        return timedelta(days=value)
    try:
        moment: datetime = xlrd.xldate_as_datetime(value, epoch)
    except OverflowError:
        return value
    return moment.time() if 0 <= value < 1 else moment


@dataclass(slots=True)
class _RecordScanner:
    """A single pass over the records of an .xls workbook that enforces limits and finds the formula cells."""

    stream: InitVar[bytes]
    clean: bytearray = field(init=False)
    """A copy of the stream in which the records that xlrd must not read have their type overwritten."""
    bounds: Bounds = field(default_factory=Bounds)
    listed: list[int] = field(default_factory=list)
    """The stream offsets at which the workbook declares that its sheets begin."""
    found: dict[int, Formulas] = field(default_factory=dict)
    """The formula cells of each substream, keyed by the substream's offset."""
    comments: dict[int, CommentScanner] = field(default_factory=dict)
    by_libreoffice: bool = False
    _shared: dict[bytes, bool] = field(default_factory=dict)
    _last_formula: tuple[tuple[int, int], bytes] | None = None
    rows: int = 0
    row: int = 0
    width: int = 0
    """The width that xlrd will have allocated for the current ``row``; ``rows`` is the height allocated so far."""

    def __post_init__(self, stream: bytes) -> None:
        self.clean = bytearray(stream)

    def formulas(self) -> list[Formulas]:
        """Scan the records and return the formula cells of each sheet; raise ``WorkbookError`` for an unsafe file."""
        open_parts: list[int] = []
        for at, kind, data in self._iter_records():
            match kind:
                case _ if kind == _BOF:
                    if at == 0 and struct.unpack_from("<H", data)[0] != _BIFF8:
                        raise WorkbookError(SheetCode.FILE_OLD_XLS, "Excel 97–2003", "")
                    self.by_libreoffice |= at == 0 and data[4:12] == _LIBREOFFICE_SIGNATURE
                    self.bounds.element(SHEET)
                    open_parts.append(at)
                    self.found[at], self.comments[at] = {}, CommentScanner()
                    self.rows = self.row = self.width = 0
                case _ if kind == _EOF and open_parts:
                    open_parts.pop()
                case _ if kind in _CELLS and open_parts:
                    self._scan_cell_record(kind, data, self.found[open_parts[-1]])
                case _ if kind == _SHARED_FORMULA and open_parts:
                    self._scan_shared_formula(data, self.found[open_parts[-1]])
                case _ if kind in COMMENT_RECORDS and open_parts:
                    self.comments[open_parts[-1]].scan(kind, data)
                case _ if kind in {_STYLE, _FONT, _COLUMNS}:
                    self.bounds.element(_CELLS_PER_STYLE)
                case _ if kind == _MERGED:
                    for top, bottom, left, right in struct.iter_unpack("<4H", data[2:]):
                        self.bounds.merge(Area(top + 1, left + 1, bottom + 1, right + 1))
                        self._count_allocated_cells(bottom + 1, 1)
                case _:
                    self._scan_workbook_record(kind, data)
        # A sheet that is listed under many names would be read once for each name.
        if len(set(self.listed)) < len(self.listed) or not self.found.keys() >= {*self.listed}:
            raise WorkbookError(SheetCode.FILE_UNSAFE, "mỗi trang tính một phần", "")
        return [self.found[at] for at in self.listed]

    def _iter_records(self) -> Iterator[tuple[int, int, bytes]]:
        at = 0
        while at + 4 <= len(self.clean):
            kind, length = struct.unpack_from("<HH", self.clean, at)
            yield at, kind, bytes(self.clean[at + 4 : at + 4 + length])
            if kind not in _ALLOWED_RECORDS:
                struct.pack_into("<H", self.clean, at, _IGNORED_RECORD_TYPE)
            at += 4 + length

    def _scan_cell_record(self, kind: int, data: bytes, formulas: Formulas) -> None:
        row, first = struct.unpack_from("<HH", data)
        last = (
            struct.unpack_from("<H", data, len(data) - 2)[0]
            if kind in _MULTI_CELL_RECORDS
            else first
        )
        self._count_allocated_cells(row + 1, last + 1)
        if kind == _FORMULA:
            # LibreOffice stores zero for a text formula that it has not recalculated.
            lost = self.by_libreoffice and data[6:14] == _NO_RESULT
            formulas[row + 1, first + 1] = not lost or self._has_numeric_result(data[20:])
            self._last_formula = (row + 1, first + 1), data[20:]

    def _has_numeric_result(self, formula: bytes) -> bool:
        tokens = formula[2 : 2 + int.from_bytes(formula[:2], "little")]
        return self._shared.get(tokens) or has_numeric_result(tokens)

    def _scan_shared_formula(self, data: bytes, formulas: Formulas) -> None:
        """
        Handle the .xls record that defines a shared formula, and note whether that formula produces a number.

        The formula belongs to the preceding formula cell; later cells use it by pointing to that cell.
        """
        if self._last_formula is not None:
            place, pointer = self._last_formula
            self._shared[pointer[2:]] = is_number = self._has_numeric_result(data[8:])
            if is_number and place in formulas:
                formulas[place] = True

    def _count_allocated_cells(self, row: int, width: int) -> None:
        """Count the cells and rows, including empty ones, that xlrd allocates to reach a position."""
        if row != self.row:
            self.row, self.width = row, 0
        self.bounds.element(max(1, row - self.rows, width - self.width))
        self.rows, self.width = max(self.rows, row), max(self.width, width)

    def _scan_workbook_record(self, kind: int, data: bytes) -> None:
        """Handle a workbook-level record: reject passwords, links and macro sheets, and note where each sheet begins."""
        if kind == _FILE_PASS:
            raise WorkbookError(SheetCode.FILE_ENCRYPTED, "", "")
        if kind == _QUERY or (kind == _BOOK_LINK and data[2:4] not in {_OWN_SHEETS, _FUNCTIONS}):
            raise WorkbookError(SheetCode.FILE_LINKS)
        if kind == _SHEET:
            begin, _, sort = struct.unpack_from("<iBB", data)
            if sort in _MACRO_SHEETS:
                raise WorkbookError(SheetCode.FILE_MACROS, "", "")
            if sort == 0:
                self.listed.append(begin)
