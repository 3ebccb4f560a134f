"""
A reader for OpenDocument spreadsheets (.ods), as saved by LibreOffice; it parses the ``content.xml`` part.

A cell stores both its value and its displayed text. If no known number format turns the value into that text,
the cell is reported as ambiguous. Elements and attributes are defined in OASIS OpenDocument 1.3 part 3,
chapters 6, 9 and 19.
"""

import re
from datetime import datetime, time
from itertools import product
from math import isfinite
from typing import Final
from xml.parsers import expat

from thidua.excel.cells import Raw, exact, text_of
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import MAX_COLUMNS, SHEET, Area, Bounds, SheetFacts, parse_xml
from thidua.excel.sheet import Sheet, put
from thidua.excel.showing import day_format_behind, number_format_behind

_TYPE: Final = "application/vnd.oasis.opendocument.spreadsheet"
_NAMESPACES: Final = {
    f"urn:oasis:names:tc:opendocument:xmlns:{name}:1.0": name
    for name in ("office", "table", "text", "style", "drawing")
} | {"urn:org:documentfoundation:names:experimental:calc:xmlns:calcext:1.0": "calcext"}
_MACROS: Final = re.compile("(basic|scripts)/", re.IGNORECASE)
_LINKS: Final = {"table:table-source", "table:cell-range-source", "table:dde-link"}
_ERROR: Final = re.compile(r"#[^\d\s].*|Err:\d+")
_SOURCE_LINE_BREAK: Final = re.compile("[ \t]*[\r\n][ \t\r\n]*")
"""A line break in the XML source, which is not part of the cell's text."""
_WHITESPACE_ELEMENTS: Final = {"text:s": " ", "text:tab": "\t", "text:line-break": "\n"}
_HIDDEN: Final = {"collapse", "filter"}
_COUNT: Final = re.compile("[0-9]{1,9}")


def is_ods(parts: dict[str, bytes]) -> bool:
    """Return whether the unzipped parts of a file belong to an OpenDocument file."""
    return "content.xml" in parts and ("mimetype" in parts or "META-INF/manifest.xml" in parts)


def sheets_of(parts: dict[str, bytes]) -> tuple[Sheet, ...]:
    """Parse the sheets of an .ods file; raise ``WorkbookError`` if it is too large or has a password, macros or links."""
    if b"encryption-data" in parts.get("META-INF/manifest.xml", b""):
        raise WorkbookError(SheetCode.FILE_ENCRYPTED, "", "")
    kind = parts.get("mimetype", _TYPE.encode()).decode("ascii", "replace")
    if not kind.startswith(_TYPE):
        raise WorkbookError(SheetCode.FILE_NOT_XLSX, "", kind)
    if any(map(_MACROS.match, parts)):
        raise WorkbookError(SheetCode.FILE_MACROS, "", "")
    reading = _ContentParser()
    parser = expat.ParserCreate(namespace_separator=" ")
    parser.buffer_text = True
    parser.StartElementHandler = reading.on_start_element
    parser.EndElementHandler = reading.on_end_element
    parser.CharacterDataHandler = reading.on_text
    parse_xml(parts["content.xml"], parser)
    return tuple(reading.sheets)


class _OdsCell:
    """A cell that is being parsed: its XML attributes and the paragraphs of its displayed text."""

    def __init__(self, attrs: dict[str, str], column: int) -> None:
        self.attrs, self.column = attrs, column
        self.times = _count_attribute(attrs, "table:number-columns-repeated")
        self.lines: list[str] = []
        self.comment = ""

    @property
    def displayed_text(self) -> str:
        """The text that the cell displays."""
        return "\n".join(self.lines)


class _ContentParser:
    """The expat handlers and state for a single pass over ``content.xml``."""

    def __init__(self) -> None:
        self.sheets: list[Sheet] = []
        self._bounds = Bounds()
        self._style = ""
        self._hidden_styles: set[str] = set()
        self._sheet: Sheet | None = None
        self._row, self._rows, self._column = 0, 1, 0
        self._is_hidden = False
        self.cells: list[_OdsCell] = []
        self._cell: _OdsCell | None = None
        self._is_text = False
        self._attachment_depth = 0
        """The nesting depth inside an object attached to a cell, such as a comment or an image."""
        self._is_comment = False
        self._comment_line_depth = 0
        """The depth of the paragraph of a comment that is being read, which tells its text from its author and date."""

    def on_start_element(self, tag: str, attributes: dict[str, str]) -> None:
        name = _prefixed_name(tag)
        if name in _LINKS:
            raise WorkbookError(SheetCode.FILE_LINKS)
        if self._cell is not None:
            self._start_cell_child(name, attributes, self._cell)
            return
        attrs = {_prefixed_name(key): value for key, value in attributes.items()}
        match name:
            case "style:style":
                self._style = attrs.get("style:name", "")
            case "style:table-properties" if attrs.get("table:display") == "false":
                self._hidden_styles.add(self._style)
            case "table:table":
                self._bounds.element(SHEET)
                hidden = attrs.get("table:style-name") in self._hidden_styles
                self._sheet = Sheet(attrs.get("table:name", ""), [], SheetFacts(), hidden)
                self._row = self._column = 0
            case "table:table-column" if self._sheet is not None:
                first = self._column + 1
                self._column += _count_attribute(attrs, "table:number-columns-repeated")
                if attrs.get("table:visibility") in _HIDDEN:
                    last = min(self._column, MAX_COLUMNS)
                    self._sheet.facts.hidden_columns.update(range(first, last + 1))
            case "table:table-row":
                self._bounds.element()
                self._rows = _count_attribute(attrs, "table:number-rows-repeated")
                self._column, self.cells = 0, []
                self._is_hidden = attrs.get("table:visibility") in _HIDDEN
            case "table:table-cell" | "table:covered-table-cell":
                self._bounds.element()
                self._cell = _OdsCell(attrs, self._column + 1)
                self._column += self._cell.times
            case _:
                pass

    def _start_cell_child(self, name: str, attributes: dict[str, str], cell: _OdsCell) -> None:
        if self._attachment_depth or name == "office:annotation" or name.startswith("drawing:"):
            if not self._attachment_depth:
                self._is_comment = name == "office:annotation"
            self._attachment_depth += 1
            if self._is_comment and name == "text:p":
                self._comment_line_depth = self._attachment_depth
            if self._comment_line_depth:
                cell.comment += "\n" if name == "text:p" else _WHITESPACE_ELEMENTS.get(name, "")
        elif name == "text:p":
            cell.lines.append("")
            self._is_text = True
        elif name in _WHITESPACE_ELEMENTS and cell.lines:
            attrs = {_prefixed_name(key): value for key, value in attributes.items()}
            times = _count_attribute(attrs, "text:c")
            self._bounds.write(times)
            cell.lines[-1] += _WHITESPACE_ELEMENTS[name] * times
        elif name == "table:table":
            raise WorkbookError(SheetCode.FILE_UNSAFE, "ô không chứa bảng", "")

    def on_text(self, data: str) -> None:
        if self._cell is not None and self._comment_line_depth:
            self._cell.comment += data
        elif self._cell is not None and self._is_text and not self._attachment_depth:
            self._cell.lines[-1] += _SOURCE_LINE_BREAK.sub(" ", data)

    def on_end_element(self, tag: str) -> None:
        if self._attachment_depth:
            if self._attachment_depth == self._comment_line_depth:
                self._comment_line_depth = 0
            self._attachment_depth -= 1
            return
        match _prefixed_name(tag):
            case "text:p":
                self._is_text = False
            case "table:table-cell" | "table:covered-table-cell" if self._cell is not None:
                self.cells.append(self._cell)
                self._cell = None
            case "table:table-row" if self._sheet is not None:
                for cell in self.cells:
                    self._store_cell(self._sheet, cell)
                self._row += self._rows
            case "table:table" if self._sheet is not None:
                self.sheets.append(self._sheet)
                self._sheet = None
            case _:
                pass

    def _store_cell(self, sheet: Sheet, cell: _OdsCell) -> None:
        """Store a cell in the sheet, copying it to further rows and columns if the file marks it as repeated."""
        stored = _CellValue(cell.attrs, cell.displayed_text)
        self._record_merged_area(sheet, cell)
        if cell.comment:
            sheet.facts.comments[self._row + 1, cell.column] = cell.comment
        if stored.raw == "" and stored.broken is None:
            return
        row, column = self._row + self._rows, cell.column + cell.times - 1
        self._bounds.fill(row, column, len(str(stored.raw)), self._rows * cell.times)
        facts = sheet.facts
        for place in product(range(self._row + 1, row + 1), range(cell.column, column + 1)):
            put(sheet.cells, *place, stored.raw)
            if self._is_hidden:
                facts.hidden.add(place[0])
            if "table:formula" in cell.attrs:
                facts.results[place] = "", cell.displayed_text
            if stored.broken is not None:
                facts.broken[place] = stored.broken
            if stored.form is None:
                facts.unclear[place] = (
                    f"ô hiện {cell.displayed_text}, giá trị là {text_of(stored.raw)}"
                )
            elif stored.form:
                facts.formats[place] = stored.form

    def _record_merged_area(self, sheet: Sheet, cell: _OdsCell) -> None:
        height = _count_attribute(cell.attrs, "table:number-rows-spanned")
        width = _count_attribute(cell.attrs, "table:number-columns-spanned")
        if height * width > 1:
            top, left = self._row + 1, cell.column
            area = Area(top, left, top + height - 1, left + width - 1)
            self._bounds.merge(area)
            sheet.facts.merged.append(area)


class _CellValue:
    """
    A cell's stored value and the number format that turns it into the displayed text.

    ``form`` is that format, or ``None`` if no known format matches.
    """

    def __init__(self, attrs: dict[str, str], displayed: str) -> None:
        self.raw: Raw = displayed or attrs.get("office:string-value", "")
        self.form: str | None = ""
        self.broken: str | None = None
        kind = attrs.get("office:value-type", "")
        is_formula = "table:formula" in attrs
        if attrs.get("calcext:value-type") == "error" or (
            is_formula and _ERROR.fullmatch(displayed)
        ):
            self.broken = displayed
        elif is_formula and not kind:
            self.broken = ""
        elif kind in {"float", "percentage", "currency"}:
            self._parse_number(
                attrs.get("office:value", ""), displayed, percent=kind == "percentage"
            )
        elif kind == "date":
            self._parse_date(attrs.get("office:date-value", ""), displayed)
        elif kind == "boolean":
            self.raw = attrs.get("office:boolean-value") == "true"

    def _parse_number(self, value: str, displayed: str, *, percent: bool) -> None:
        try:
            self.raw = float(value)
        except ValueError:
            raise WorkbookError(SheetCode.FILE_DAMAGED, "office:value", value) from None
        if not isfinite(self.raw):
            raise WorkbookError(SheetCode.FILE_DAMAGED, "office:value", value)
        # Programs that do not save the displayed text write a percentage without its sign.
        lost = percent and "%" not in displayed
        self.form = None if lost else number_format_behind(displayed, exact(self.raw))

    def _parse_date(self, value: str, displayed: str) -> None:
        try:
            moment = datetime.fromisoformat(value)
        except ValueError:
            raise WorkbookError(SheetCode.FILE_DAMAGED, "office:date-value", value) from None
        self.raw = moment
        if moment.time() == time(0):
            self.raw, self.form = moment.date(), day_format_behind(displayed, moment.date())


def _prefixed_name(name: str) -> str:
    """Return an XML name with its namespace replaced by this module's prefix for it."""
    space, _, local = name.rpartition(" ")
    return f"{_NAMESPACES.get(space, '')}:{local}"


def _count_attribute(attrs: dict[str, str], name: str) -> int:
    """Return the repeat or span count in the attribute *name*, which defaults to 1."""
    value = attrs.get(name, "1")
    if not _COUNT.fullmatch(value):
        raise WorkbookError(SheetCode.FILE_DAMAGED, name, value)
    return int(value)
