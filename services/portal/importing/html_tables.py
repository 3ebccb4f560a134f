"""The tables of an HTML fragment, which is what Word, Excel and browsers put on the clipboard."""

import re
from dataclasses import dataclass, field
from html.parser import HTMLParser
from typing import Final

from services.portal.importing.lettering import from_symbol_font, raised
from services.portal.importing.numbering import to_roman_numeral
from services.portal.importing.word_tables import document_grid, with_last_paragraphs
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import Area, Bounds
lazy from services.portal.importing.cells import Grid

_BLOCKS: Final = frozenset({"p", "div", "br", "li", "caption", "h1", "h2", "h3", "h4", "h5", "h6"})
_VOID: Final = frozenset({"br", "col", "hr", "img", "input", "link", "meta", "wbr"})
_EFFECTS: Final = {
    "unseen": re.compile(
        r"^(?:s|strike|del|style|script|title) |display: ?none|mso-hide: ?all|line-through"
    ),
    "raised": re.compile(r"^sup |vertical-align: ?super"),
    "symbol": re.compile(r"""(?:font-family:|face=) ?["']?symbol"""),
}
_CLASS_RULE: Final = re.compile(r"\.([\w-]+)\s*\{([^{}]*)\}")
_MAX_DEPTH: Final = 100


@dataclass
class _OpenTable:
    above: list[str]
    rows: list[list[str]] = field(default_factory=list)
    areas: list[tuple[int, int, int, int]] = field(default_factory=list)
    covered_until: dict[int, int] = field(default_factory=dict)
    """The last row that a merged cell covers, by column."""
    column: int | None = None
    """The column of the open cell."""


def read_html_tables(text: str) -> list[Grid]:
    """Return the tables in *text*; raise ``WorkbookError`` if it exceeds the limits of a workbook."""
    reader = _Reader()
    try:
        reader.feed(text)
        reader.close()
    except AssertionError:
        # The parser's way to refuse a malformed declaration.
        raise WorkbookError(SheetCode.FILE_DAMAGED, "HTML") from None
    while reader.tables:
        reader.handle_endtag("table")
    return with_last_paragraphs(reader.grids, reader.take_paragraphs(), reader.unseen)


class _Reader(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.grids: list[Grid] = []
        self.tables: list[_OpenTable] = []
        self.unseen: list[str] = []
        self._outside: list[str] = []
        self._open: list[tuple[str, frozenset[str]]] = [("", frozenset())]
        self._classes: dict[str, str] = {}
        self._list: tuple[str, int] | None = None
        self._label = "\0"
        self._bounds = Bounds()

    def take_paragraphs(self) -> list[str]:
        text, self._outside = "".join(self._outside), []
        return [line for line in text.split("\n") if line.strip()]

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        self._bounds.element()
        if tag in {"td", "th", "tr"}:
            self._close({"td", "th", "tr"} if tag == "tr" else {"td", "th"})
        if tag not in _VOID and len(self._open) < _MAX_DEPTH:
            rules = (self._classes.get(name, "") for name in given.get("class", "").split())
            look = f"{tag} {given.get('style')} face={given.get('face')} {' '.join(rules)}".lower()
            effects = {name for name, pattern in _EFFECTS.items() if pattern.search(look)}
            self._open.append((tag, self._open[-1][1] | effects))
        if tag in _BLOCKS:
            self._write("\n")
        if tag == "table":
            self.tables.append(_OpenTable([] if self.tables else self.take_paragraphs()))
        elif tag == "tr" and self.tables:
            self.tables[-1].rows.append([])
        elif tag in {"td", "th"} and self.tables:
            self._start_cell(self.tables[-1], _count(given, "rowspan"), _count(given, "colspan"))
        elif tag in {"ol", "ul"}:
            self._list = (given.get("type", ""), _count(given, "start")) if tag == "ol" else None
        elif tag == "li":
            self._label = self._next_list_label()
            self._write(f"\n{self._label}")

    def _next_list_label(self) -> str:
        if self._list is None:
            return "- "
        style, number = self._list
        self._list = style, number + 1
        letter = chr(ord("A") + (number - 1) % 26)
        labels = {"I": to_roman_numeral(number), "A": letter, "a": letter.lower()}
        return f"{labels.get(style, number)}. "

    def _start_cell(self, table: _OpenTable, height: int, width: int) -> None:
        table.rows = table.rows or [[]]
        row, cells = len(table.rows) - 1, table.rows[-1]
        while table.covered_until.get(len(cells), -1) >= row:
            cells.append("")
        table.column = left = len(cells)
        self._bounds.fill(row + 1, left + width, 0, width)
        table.areas.append((row, left, row + height - 1, left + width - 1))
        if height > 1:
            self._bounds.merge(Area(*table.areas[-1]))
            table.covered_until |= dict.fromkeys(range(left, left + width), row + height - 1)
        cells += [""] * width

    def _close(self, tags: set[str]) -> None:
        """Close the outermost of *tags* within the innermost table, and all that is open in it."""
        for depth in range(len(self._open) - 1, 0, -1):
            tag = self._open[depth][0]
            if tag in tags:
                del self._open[depth:]
                if tag in {"td", "th", "tr"} and self.tables:
                    self.tables[-1].column = None
            if tag == "table" or (tag in tags and len(tags) == 1):
                return

    def handle_endtag(self, tag: str) -> None:
        self._close({tag})
        if tag in _BLOCKS:
            self._write("\n")
        if tag == "table" and self.tables:
            table = self.tables.pop()
            above = table.above + ([] if self.tables else self.take_paragraphs())
            self.grids.append(document_grid(len(self.grids) + 1, above, table.rows, table.areas))

    def handle_data(self, data: str) -> None:
        tag, effects = self._open[-1]
        if tag == "style":
            self._classes |= dict(_CLASS_RULE.findall(data))
        text = re.sub(r"\s+", " ", data)
        if "unseen" in effects and tag not in {"style", "script", "title"} and text.strip():
            self.unseen.append(text)
        text = from_symbol_font(text) if "symbol" in effects else text
        self._write(raised(text) if "raised" in effects else text)

    def _write(self, text: str) -> None:
        if "unseen" in self._open[-1][1]:
            return
        self._bounds.write(len(text))
        table = self.tables[-1] if self.tables else None
        if table is None or table.column is None:
            self._outside.append(text)
        # A list item's paragraph starts on the line of its label.
        elif not (text.isspace() and table.rows[-1][table.column].endswith(f"\n{self._label}")):
            table.rows[-1][table.column] += text


def _count(attributes: dict[str, str], name: str) -> int:
    text = attributes.get(name, "")
    return max(int(text), 1) if re.fullmatch(r"[0-9]{1,4}", text) else 1
