"""The lines of a workbook, with each cell as it is displayed. Whatever could hide a cell becomes a line of its own."""

import re
from collections.abc import Iterator
from decimal import ROUND_HALF_UP, Decimal
from typing import Final, NamedTuple
from xml.etree.ElementTree import Element

from thidua.audit.colours import BLACK, WHITE, Colour, is_legible
from thidua.audit.office_package import MIN_POINTS, Line, Package, is_on, make_lines, number_of
from thidua.audit.sheet_anchors import read_axes
from thidua.audit.sheet_colours import SheetColours
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError

_BUILT_IN_FORMATS: Final = {
    "0": "General",
    "1": "0",
    "2": "0.00",
    "3": "#,##0",
    "4": "#,##0.00",
    "49": "@",
}
_PLAIN_FORMAT: Final = re.compile(r"(#,##)?0(?:\.(0{1,10}))?")
_PLAIN_NUMBER: Final = re.compile(r"-?[0-9]{1,15}(?:\.[0-9]{1,30})?(?:E-[0-9]{1,2})?")
_VIETNAMESE_SEPARATORS: Final = str.maketrans(",.", ".,")
_MARGIN_STYLE: Final = re.compile(r'&"[^"]*"|&K[0-9A-Fa-f]{6}|&[0-9]+|&[LCR]')
_ADDRESS: Final = re.compile(r"([A-Z]{1,3})([0-9]{1,7})")
_OTHER_CONTENT: Final = (
    "conditionalFormatting",
    "legacyDrawing",
    "legacyDrawingHF",
    "picture",
    "oleObjects",
    "controls",
)
_MAX_COLUMNS: Final = 64
_MAX_COLOUR_PAIRS: Final = 64
_MAX_QR_CELLS: Final = 8
"""The rows and columns, added together, that the QR code below a sheet can span."""


class _Style(NamedTuple):
    number_format: str = "General"
    hides: bool = False
    grounds: frozenset[Colour] = frozenset({WHITE})


class _String(NamedTuple):
    """A cell's text. ``hides`` and ``inks`` describe the parts that have their own font."""

    text: str
    hides: bool = False
    inks: frozenset[Colour] = frozenset()


def read_sheet_lines(package: Package, path: str) -> list[Line]:
    """Return the lines of the workbook in the part *path*, sheet by sheet."""
    book = package.tree(path)
    reader = _Reader(package, path)
    paths = package.related(path, "worksheet")
    lines: list[Line] = []
    for sheet in book.iter("sheet"):
        part = paths.pop(sheet.get("id", ""), "")
        if sheet.get("state", "visible") != "visible" or not part:
            lines += make_lines("hidden", [sheet.get("name") or "?"])
        lines += reader.read(part)
    for area in book.findall("definedNames/*[@name='_xlnm.Print_Area']"):
        lines += make_lines("object", [f"Print_Area {area.text}"])
    return lines


def _font_hides(font: Element) -> bool:
    is_struck = any(is_on(one.get("val", "true")) for one in font.findall("strike"))
    return is_struck or any(number_of(one.get("val"), 0) < MIN_POINTS for one in font.findall("sz"))


def _lacks_contrast(inks: frozenset[Colour], grounds: frozenset[Colour]) -> bool:
    if len(inks) * len(grounds) > _MAX_COLOUR_PAIRS:
        return True  # Every cell could repeat that work.
    return not all(is_legible(ink, ground) for ink in inks for ground in grounds)


def _read_styles(root: Element, colours: SheetColours) -> dict[str, _Style]:
    formats = _BUILT_IN_FORMATS | {
        one.get("numFmtId", ""): one.get("formatCode", "") for one in root.findall("numFmts/*")
    }
    fonts = {at for at, font in enumerate(root.findall("fonts/*")) if _font_hides(font)}
    inks = dict(enumerate(map(colours.of_font, root.findall("fonts/*"))))
    fills = dict(enumerate(map(colours.of_fill, root.findall("fills/*"))))
    styles = {}
    for at, style in enumerate(root.findall("cellXfs/*")):
        number = style.get("numFmtId", "0")
        font = int(number_of(style.get("fontId"), 0))
        fill = int(number_of(style.get("fillId"), 0))
        grounds = fills.get(fill, frozenset({WHITE}))
        if fill == 0 or not is_on(style.get("applyFill", "true")):
            grounds |= {WHITE}  # A program may leave such a fill out.
        hides = font in fonts or _lacks_contrast(inks.get(font, frozenset({BLACK})), grounds)
        styles[str(at)] = _Style(formats.get(number, f"#{number}"), hides, grounds)
    return styles


def _unescaped(text: str) -> str:
    """Return a text without the escapes with which some programs save a tab or a line break."""
    # LibreOffice does not read such an escape in a footer, and escapes its underscore when it saves the file again.
    return re.sub(r"_(?:x005F_)?x000([9AaDd])_", lambda found: chr(int(found[1], 16)), text)


def _read_string(item: Element, colours: SheetColours) -> _String:
    text = "".join(one.text or "" for one in (*item.findall("t"), *item.findall("r/t")))
    fonts = list(item.iter("rPr"))
    inks = frozenset(ink for font in fonts for ink in colours.of_font(font))
    return _String(_unescaped(text), any(map(_font_hides, fonts)), inks)


def _displayed(text: str, number_format: str, *, is_number: bool) -> str:
    """Return a value as its format shows it. A format that the product never writes is quoted, and so differs."""
    plain = _PLAIN_FORMAT.fullmatch(number_format)
    if not plain and number_format not in {"General", "@"}:
        return f"{text} [{number_format}]"
    if not is_number or not _PLAIN_NUMBER.fullmatch(text):
        return text
    if plain:
        rounded = Decimal(text).quantize(Decimal(f"0.{plain[2] or ''}"), ROUND_HALF_UP)
        text = f"{rounded:f}"
        if plain[1]:
            text = f"{rounded:,f}"
    return text.translate(_VIETNAMESE_SEPARATORS)


def _position(address: str) -> tuple[int, int]:
    """Return the row and the column of a cell's address, counted from 1."""
    found = _ADDRESS.fullmatch(address)
    if found is None:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "A1", address[:20])
    column = 0
    for letter in found[1]:
        column = column * 26 + ord(letter) - ord("A") + 1
    return int(found[2]), min(column, _MAX_COLUMNS)


class _Layout:
    """The rows, columns and merged cells of a sheet that do not show their content."""

    def __init__(self, sheet: Element) -> None:
        self._rows = {
            number_of(row.get("r"), 0)
            for row in sheet.iter("row")
            if is_on(row.get("hidden")) or number_of(row.get("ht"), MIN_POINTS) < MIN_POINTS
        }
        self._columns: set[int] = set()
        for column in sheet.iter("col"):
            if is_on(column.get("hidden")) or number_of(column.get("width"), 1) < 1:
                first = number_of(column.get("min"), 1)
                last = number_of(column.get("max"), _MAX_COLUMNS)
                self._columns.update(at for at in range(_MAX_COLUMNS + 1) if first <= at <= last)
        self._merged: dict[int, set[int]] = {}
        self.tall_ranges: list[str] = []
        """The merged ranges of several rows, of which the product makes none."""
        for merged in sheet.iter("mergeCell"):
            start, _, end = merged.get("ref", "").partition(":")
            top, left = _position(start)
            bottom, right = _position(end or start)
            self._merged.setdefault(top, set()).update(range(left + 1, right + 1))
            if bottom != top:
                self.tall_ranges.append(f"mergeCell {start}:{end}")

    def hides(self, row: int, column: int) -> bool:
        return row in self._rows or column in self._columns or column in self._merged.get(row, ())


class _Reader:
    def __init__(self, package: Package, book: str) -> None:
        self._package = package
        styles = package.tree(package.first_related(book, "styles"))
        self._colours = SheetColours(styles, package.tree(package.first_related(book, "theme")))
        self._styles = _read_styles(styles, self._colours)
        strings = package.tree(package.first_related(book, "sharedStrings")).findall("si")
        self._strings = {
            str(at): _read_string(item, self._colours) for at, item in enumerate(strings)
        }
        # Cells can repeat one long shared string, so the text may be far longer than the file.
        self._length_left = MAX_FILE // 10

    def read(self, path: str) -> Iterator[Line]:
        sheet = self._package.tree(path)
        layout = _Layout(sheet)
        rows: dict[int, list[str]] = {}
        hidden: dict[int, list[str]] = {}
        for cell in sheet.iter("c"):
            text, hides = self._cell(cell)
            if not text:
                continue
            row, column = _position(cell.get("r", ""))
            if hides or layout.hides(row, column):
                hidden.setdefault(row, []).append(text)
            else:
                rows.setdefault(row, [""] * _MAX_COLUMNS)[column - 1] += text
        for row in sorted(rows.keys() | hidden.keys()):
            yield from _row_lines(rows.get(row, []))
            yield from make_lines("hidden", hidden.get(row, []))
        for margin in sheet.findall("headerFooter/*"):
            yield from make_lines("footer", [_MARGIN_STYLE.sub("", _unescaped(margin.text or ""))])
        others = [name for name in _OTHER_CONTENT if next(sheet.iter(name), None) is not None]
        for name in (*others, *layout.tall_ranges, *self._drawings(path, max(rows, default=0))):
            yield from make_lines("object", [name])

    def _cell(self, cell: Element) -> tuple[str, bool]:
        style = self._styles.get(str(int(number_of(cell.get("s"), 0))), _Style())
        kind = cell.get("t", "n")
        string = _String(cell.findtext("v", ""))
        if kind == "s":
            string = self._strings.get(string.text, _String("?"))
        elif kind == "inlineStr":
            string = _read_string(next(cell.iter("is"), Element("is")), self._colours)
        text = string.text
        if text:
            text = _displayed(text, style.number_format, is_number=kind == "n")
        if (formula := cell.findtext("f")) is not None:
            # The saved result need not be what the formula gives when the file is opened.
            text = f"={formula}"
        self._length_left -= len(text)
        if self._length_left < 0:
            raise WorkbookError(SheetCode.FILE_TOO_LARGE, str(MAX_FILE // 10), "")
        return text, string.hides or style.hides or _lacks_contrast(string.inks, style.grounds)

    def _drawings(self, sheet: str, last_row: int) -> Iterator[str]:
        """Name each picture and text box. A small picture beside the sheet's last two lines is where the QR code stands."""
        rows, columns = read_axes(self._package.tree(sheet), _MAX_COLUMNS)
        for anchor in self._package.tree(self._package.first_related(sheet, "drawing")):
            top, bottom = rows.span(anchor)
            left, right = columns.span(anchor)
            is_small = (
                top <= bottom and left <= right and bottom - top + right - left <= _MAX_QR_CELLS
            )
            if anchor.find("pic") is not None and is_small and last_row - 2 <= top <= last_row:
                yield "QR"
            else:
                yield " ".join(["drawing", *(one.text or "" for one in anchor.iter("t"))])


def _row_lines(cells: list[str]) -> Iterator[Line]:
    """Yield a row, or its paragraphs if only its first cell has text."""
    if any(cells[1:]):
        yield from make_lines("row", cells)
        return
    for text in "".join(cells).split("\n"):
        yield from make_lines("body", [text])
