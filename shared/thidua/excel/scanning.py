"""
A streaming scan of a workbook's XML parts that enforces size limits before a library builds cells from them.

Libraries allocate a sheet up to its last cell and copy a shared string into every cell that refers to it, so
a small file can consume a lot of memory. The scan limits the last cell's position, the number of cells, their
text and the merged areas.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final
from xml.parsers import expat

from thidua.excel.faults import SheetCode, WorkbookError

MAX_ROWS: Final = 5_000
MAX_COLUMNS: Final = 200
MAX_CELLS: Final = 100_000
MAX_ELEMENTS: Final = 300_000
"""The maximum number of cells and rows in a sheet, including empty ones that only have a format."""
SHEET: Final = 1_000
"""The number of elements that use as much memory as an empty sheet."""
MAX_TEXT: Final = 8_000_000
"""The maximum number of characters in all cells; a shared string counts once for each cell that uses it."""
MAX_STRINGS: Final = 100_000
_CELL_REFERENCE: Final = re.compile(r"([A-Z]{1,3})([0-9]{1,7})")
_RANGE_REFERENCE: Final = re.compile(r"([A-Z]{1,3})([0-9]{1,7})(?::([A-Z]{1,3})([0-9]{1,7}))?")
_INDEX: Final = re.compile(r"\s*([0-9]{1,7})\s*")


@dataclass(frozen=True, slots=True)
class Area:
    """A rectangular range of cells, with inclusive 1-based bounds."""

    top: int
    left: int
    bottom: int
    right: int


@dataclass(slots=True)
class Bounds:
    """Running totals of the size of a sheet or file; each method raises ``WorkbookError`` when a limit is exceeded."""

    elements: int = 0
    merged: int = 0
    cells: int = 0
    text: int = 0

    def element(self, times: int = 1) -> None:
        """
        Count XML elements for rows or cells, including empty ones, and check the limit on their number.

        The argument *times* is the number of elements to add.
        """
        self.elements += times
        if self.elements > MAX_ELEMENTS:
            raise WorkbookError(SheetCode.SHEET_TOO_LARGE, f"≤ {MAX_ELEMENTS} dòng và ô", "")

    def merge(self, area: Area) -> None:
        """Count the cells of a merged area towards the merged cell limit."""
        height, width = area.bottom - area.top + 1, area.right - area.left + 1
        self.merged += height * width
        if self.merged > MAX_CELLS:
            given = f"{height} × {width}"
            raise WorkbookError(SheetCode.SHEET_TOO_LARGE, f"≤ {MAX_CELLS} ô gộp", given)

    def fill(self, row: int, column: int, length: int, times: int = 1) -> None:
        """
        Count filled cells and their text, and check the workbook's size limits.

        The argument *times* is the number of cells, and *length* the number of characters in each. *row* and
        *column* locate the last of them.
        """
        self.cells += times
        if row > MAX_ROWS or column > MAX_COLUMNS or self.cells > MAX_CELLS:
            raise WorkbookError(
                SheetCode.SHEET_TOO_LARGE,
                f"≤ {MAX_ROWS} dòng, {MAX_COLUMNS} cột, {MAX_CELLS} ô có giá trị",
                f"dòng {row}, cột {column}, ô thứ {self.cells}",
            )
        self.write(length * times)

    def write(self, length: int) -> None:
        """Add *length* characters to the total amount of text, and check the limit."""
        self.text += length
        if self.text > MAX_TEXT:
            raise WorkbookError(SheetCode.SHEET_TOO_LARGE, f"≤ {MAX_TEXT} ký tự", "nhiều hơn")


@dataclass(slots=True)
class SheetFacts:
    """Sheet metadata that the cell-reading library does not expose: hidden rows, merged cells, formats and formula results."""

    hidden: set[int] = field(default_factory=set)
    merged: list[Area] = field(default_factory=list)
    broken: dict[tuple[int, int], str] = field(default_factory=dict)
    """The cells whose formula has no result (mapped to an empty string) or evaluates to an error (mapped to its text)."""
    formats: dict[tuple[int, int], str] = field(default_factory=dict)
    """The number format of each number or date cell that has one."""
    results: dict[tuple[int, int], tuple[str, str]] = field(default_factory=dict)
    """The cached result of each formula cell: its type as named in the file, and its text."""
    unclear: dict[tuple[int, int], str] = field(default_factory=dict)
    """The cells whose displayed text does not match their stored number or date, with a description of the mismatch."""
    hidden_columns: set[int] = field(default_factory=set)
    struck: dict[tuple[int, int], str] = field(default_factory=dict)
    """The cells of an .xls file that have struck-out or raised text, mapped to the rest of their text."""
    comments: dict[tuple[int, int], str] = field(default_factory=dict)
    """The comments of an .xls or .ods file's cells."""


def parse_xml(part: bytes, parser: expat.XMLParserType | None = None) -> None:
    """Run *parser* over an XML part; raise ``WorkbookError`` if it has a DOCTYPE or is not well-formed."""
    parser = parser or expat.ParserCreate()

    def reject_doctype(*_: object) -> None:
        raise WorkbookError(SheetCode.FILE_UNSAFE, "XML không có DOCTYPE", "DOCTYPE")

    parser.StartDoctypeDeclHandler = reject_doctype
    try:
        parser.Parse(part, True)
    except (expat.ExpatError, ValueError, LookupError) as error:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "XML", str(error)) from None


def elements(part: bytes, name: str) -> list[dict[str, str]]:
    """Return the attributes of every XML element called *name*, in document order."""
    found: list[dict[str, str]] = []

    def on_start_element(tag: str, attributes: dict[str, str]) -> None:
        if _local_name(tag) == name:
            found.append({_local_name(key): value for key, value in attributes.items()})

    parser = expat.ParserCreate()
    parser.StartElementHandler = on_start_element
    parse_xml(part, parser)
    return found


def string_lengths(part: bytes) -> list[int]:
    """Return the length of each shared string in an XML part; the list is empty if the part has none."""
    lengths: list[int] = []

    def on_start_element(name: str, _: dict[str, str]) -> None:
        if _local_name(name) == "si":
            lengths.append(0)
            if len(lengths) > MAX_STRINGS:
                raise WorkbookError(SheetCode.SHEET_TOO_LARGE, f"≤ {MAX_STRINGS} chuỗi", "")

    def on_text(data: str) -> None:
        if lengths:
            lengths[-1] += len(data)

    parser = expat.ParserCreate()
    parser.StartElementHandler = on_start_element
    parser.CharacterDataHandler = on_text
    parse_xml(part, parser)
    return lengths


class _SheetScanner:
    """The expat handlers and state for a single pass over a sheet's XML."""

    def __init__(self, lengths: list[int], formats: Sequence[str]) -> None:
        self.facts = SheetFacts()
        self._lengths, self._formats = lengths, formats
        self._style = 0
        self._row = self._column = 0
        self._bounds = Bounds()
        self._kind = ""
        self._value_element = ""
        self._value: list[str] = []
        self._formula = False

    def on_start_element(self, name: str, attributes: dict[str, str]) -> None:
        match _local_name(name):
            case "row":
                self._bounds.element()
                row_number = _INDEX.fullmatch(attributes.get("r", ""))
                self._row = int(row_number[1]) if row_number else self._row + 1
                self._column = 0
                if attributes.get("hidden") in {"1", "true"}:
                    self.facts.hidden.add(self._row)
            case "col" if attributes.get("hidden") in {"1", "true"}:
                first, last = (_INDEX.fullmatch(attributes.get(end, "")) for end in ("min", "max"))
                if first and last:
                    self.facts.hidden_columns.update(
                        range(int(first[1]), min(int(last[1]), MAX_COLUMNS) + 1)
                    )
            case "c":
                self._bounds.element()
                self._move_to_cell(attributes.get("r", ""))
                self._kind, self._value, self._formula = attributes.get("t", ""), [], False
                style = _INDEX.fullmatch(attributes.get("s", ""))
                self._style = int(style[1]) if style else 0
            case "v" | "t" as part:
                self._value_element = part
            case "f":
                self._formula = True
            case "mergeCell":
                self._record_merged_area(attributes.get("ref", ""))
            case _:
                pass

    def _record_merged_area(self, reference: str) -> None:
        place = _RANGE_REFERENCE.fullmatch(reference)
        if place is None:
            raise WorkbookError(SheetCode.FILE_DAMAGED, "A1:B2", reference)
        left, top, right, bottom = place.groups()
        area = Area(int(top), column_number(left), int(bottom or top), column_number(right or left))
        self._bounds.merge(area)
        self.facts.merged.append(area)

    def _move_to_cell(self, reference: str) -> None:
        place = _CELL_REFERENCE.fullmatch(reference)
        if place is not None:
            self._column, self._row = column_number(place[1]), int(place[2])
        elif reference:
            raise WorkbookError(SheetCode.FILE_DAMAGED, "A1 … XFD1048576", reference)
        else:
            self._column += 1

    def on_text(self, data: str) -> None:
        if self._value_element:
            self._value.append(data)

    def on_end_element(self, name: str) -> None:
        match _local_name(name):
            case "v" | "t":
                self._value_element = ""
            case "c":
                self._record_cell("".join(self._value))
            case _:
                pass

    def _record_cell(self, value: str) -> None:
        if not value:
            if self._formula and self._kind != "str":
                self.facts.broken[self._row, self._column] = ""
            return
        if self._kind == "e":
            self.facts.broken[self._row, self._column] = value
        if self._formula:
            self.facts.results[self._row, self._column] = self._kind, value
        if self._kind in {"", "n", "d"} and self._style < len(self._formats):
            form = self._formats[self._style]
            if form:
                self.facts.formats[self._row, self._column] = form
        index = _INDEX.fullmatch(value) if self._kind == "s" else None
        at = int(index[1]) if index else -1
        length = self._lengths[at] if 0 <= at < len(self._lengths) else len(value)
        self._bounds.fill(self._row, self._column, length)


def sheet_facts(part: bytes, lengths: list[int], formats: Sequence[str] = ()) -> SheetFacts:
    """Scan a sheet's XML for its metadata, given its styles' number *formats*; raise ``WorkbookError`` if it is too large."""
    scan = _SheetScanner(lengths, formats)
    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartElementHandler = scan.on_start_element
    parser.EndElementHandler = scan.on_end_element
    parser.CharacterDataHandler = scan.on_text
    parse_xml(part, parser)
    return scan.facts


def _local_name(name: str) -> str:
    return name.rpartition(":")[2]


def column_number(letters: str) -> int:
    """Convert column letters to a 1-based column number: ``A`` → 1, ``AA`` → 27."""
    number = 0
    for letter in letters:
        number = number * 26 + ord(letter) - ord("A") + 1
    return number


def column_letters(number: int) -> str:
    """Convert a 1-based column number to column letters: 27 → ``AA``."""
    letters = ""
    while number:
        number, rest = divmod(number - 1, 26)
        letters = chr(ord("A") + rest) + letters
    return letters
