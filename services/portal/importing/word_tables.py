"""The tables of a Word document (ECMA-376 part 1, 17.4), with the automatic numbering that Word displays (17.9)."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final
from xml.etree.ElementTree import Element, TreeBuilder
from xml.parsers import expat

from services.portal.importing.cells import PICTURE, Grid
from services.portal.importing.lettering import from_box_font, from_symbol_font, raised
from services.portal.importing.numbering import to_roman_numeral
from services.portal.importing.prose import is_letterhead_or_signature
from services.portal.importing.word_equations import (
    UNKNOWN,
    equation_field_text,
    equation_text,
)
from services.portal.importing.word_styles import Format, Styles, attribute_value, is_on
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import MAX_COLUMNS, Bounds, parse_xml

DOCUMENT_PART: Final = "word/document.xml"
_MAX_DEPTH: Final = 100
_MAX_LABEL: Final = 40
_MAX_LETTERHEAD_ROWS: Final = 3
_LEVELS: Final = 9
_SPECIAL_CHARACTERS: Final = {
    "tab": " ",
    "ptab": " ",
    "br": "\n",
    "cr": "\n",
    "noBreakHyphen": "-",
    # The equation editor of Word 2003 stores only a picture.
    "object": UNKNOWN,
}
_CHARACTERS: Final = ("t", "sym", "instrText", "checkBox", *_SPECIAL_CHARACTERS)
_UNSEEN: Final = ("vanish", "strike", "dstrike")
_NOT_DISPLAYED: Final = frozenset({"pPr", "del", "moveFrom", "drawing", "pict", "AlternateContent"})
_NOTE_PARTS: Final = ("word/footnotes.xml", "word/endnotes.xml", "word/comments.xml")


def read_word_tables(parts: Mapping[str, bytes]) -> list[Grid]:
    """Return the tables of an unpacked .docx file in order; raise ``WorkbookError`` if it exceeds the limits."""
    reader = _DocumentReader(parts)
    document = _parse_xml(parts[DOCUMENT_PART])
    rest = reader.read_blocks(document)
    if any(element.tag in {"blip", "imagedata"} for element in document.iter()):
        reader.unseen.append(PICTURE)
    notes = [
        line
        for name in _NOTE_PARTS
        if name in parts
        for line in reader.read_blocks(_parse_xml(parts[name]))
    ]
    return [*with_last_paragraphs(reader.grids, rest, reader.unseen), notes_grid(notes)]


def notes_grid(notes: Iterable[str]) -> Grid:
    """Return the grid of a file's footnotes and comments."""
    return document_grid(0, [f"Ghi chú: {note}" for note in notes], (), ())._replace(name="ghi chú")


def document_grid(
    number: int, above: Sequence[str], rows: Sequence[Sequence[str]], areas: Iterable[Sequence[int]]
) -> Grid:
    """Return the grid of a document's table, below the paragraphs that precede it."""
    shift = len(above)
    merged = tuple(
        (top + shift, left, bottom + shift, right)
        for top, left, bottom, right in areas
        if (top, left) != (bottom, right)
    )
    cells = (*((text,) for text in above), *map(tuple, rows))
    return Grid(str(number), cells, merged, paragraphs=shift)


def with_last_paragraphs(
    grids: list[Grid], lines: Sequence[str], unseen: Iterable[str]
) -> list[Grid]:
    """Return *grids* and the text after them. In a document without a table of data, its text is the list to read."""
    last = document_grid(len(grids) + 1, lines, (), ())
    tables = [grid.rows[grid.paragraphs :] for grid in grids]
    if all(
        0 < len(rows) <= _MAX_LETTERHEAD_ROWS and is_letterhead_or_signature(rows[0])
        for rows in tables
    ):
        text = tuple(row for grid in (*grids, last) for row in grid.rows[: grid.paragraphs])
        grids = [
            grid._replace(rows=rows, merged=(), paragraphs=0)
            for grid, rows in zip(grids, tables, strict=True)
        ]
        last = Grid("", text)
    first, *others = [*grids, last]
    return [first._replace(unseen=tuple(unseen)), *others]


def _parse_xml(part: bytes) -> Element:
    """Parse XML into elements with local names, within the limits on their number and depth."""
    builder, bounds, parser = TreeBuilder(), Bounds(), expat.ParserCreate()
    depth = 0

    def on_start_element(name: str, attributes: dict[str, str]) -> None:
        nonlocal depth
        depth += 1
        if depth > _MAX_DEPTH:
            raise WorkbookError(SheetCode.FILE_UNSAFE, f"≤ {_MAX_DEPTH} cấp XML")
        bounds.element()
        builder.start(
            _local_name(name), {_local_name(key): value for key, value in attributes.items()}
        )

    def on_end_element(name: str) -> None:
        nonlocal depth
        depth -= 1
        builder.end(_local_name(name))

    parser.StartElementHandler, parser.EndElementHandler = on_start_element, on_end_element
    parser.CharacterDataHandler = builder.data
    parse_xml(part, parser)
    return builder.close()


def _local_name(name: str) -> str:
    return name.rpartition(":")[2]


def _integer_attribute(element: Element | None, path: str, default: int) -> int:
    text = attribute_value(element, path) or ""
    return int(text) if re.fullmatch(r"[0-9]{1,4}", text) else default


def _find_descendants(element: Element, *tags: str) -> Iterator[Element]:
    """Yield the nearest descendants with one of *tags*, looking through wrappers such as content controls."""
    for child in element:
        if child.tag in tags:
            yield child
        elif child.tag not in _NOT_DISPLAYED:
            yield from _find_descendants(child, *tags)


def _text_boxes(element: Element) -> Iterator[Element]:
    """Yield the text boxes that are anchored in a paragraph. Word stores each a second time, for older versions."""
    for child in element:
        if child.tag == "txbxContent":
            yield child
        elif child.tag not in {"Fallback", "del", "moveFrom"}:
            yield from _text_boxes(child)


class _ListNumbering:
    """The counters of a document's numbered lists, which advance paragraph by paragraph."""

    def __init__(self, parts: Mapping[str, bytes], styles: Styles) -> None:
        root = _parse_xml(parts.get("word/numbering.xml", b"<r/>"))
        self._styles = styles
        self._levels = {
            (definition.get("abstractNumId"), level.get("ilvl")): level
            for definition in root.findall("abstractNum")
            for level in definition.findall("lvl")
        }
        # A list style has its levels in one definition, to which the others only link.
        owners = {attribute_value(one, "styleLink"): one for one in root.findall("abstractNum")}
        linked = {
            one.get("abstractNumId"): owners[style].get("abstractNumId")
            for one in root.findall("abstractNum")
            if (style := attribute_value(one, "numStyleLink")) and style in owners
        }
        self._definitions = {
            item.get("numId"): linked.get(name := attribute_value(item, "abstractNumId"), name)
            for item in root.findall("num")
        }
        self._overrides = {
            (item.get("numId"), override.get("ilvl")): override
            for item in root.findall("num")
            for override in item.findall("lvlOverride")
        }
        self._counters: dict[str | None, dict[int, int]] = {}
        self._started: set[tuple[str | None, int]] = set()

    def next_list_label(self, paragraph: Element) -> str:
        """Advance the automatic numbering for a Word paragraph, and return the number or bullet shown in front of it, if any."""
        name, depth = self._list_of(paragraph)
        level = self._level_definition(name, depth)
        if level is None:
            return ""
        # Lists with one definition share their counters unless one of them restarts.
        counters = self._counters.setdefault(self._definitions[name], {})
        counters[depth] = counters.get(depth, _integer_attribute(level, "start", 1) - 1) + 1
        if (name, depth) not in self._started:
            self._started.add((name, depth))
            override = self._overrides.get((name, str(depth)))
            counters[depth] = _integer_attribute(override, "startOverride", counters[depth])
        for deeper in range(depth + 1, _LEVELS):
            counters.pop(deeper, None)
        if attribute_value(level, "numFmt") == "bullet":
            return "-"

        def format_counter(match: re.Match[str]) -> str:
            at = int(match[1]) - 1
            shown = self._level_definition(name, at)
            style = (
                "decimal" if level.find("isLgl") is not None else attribute_value(shown, "numFmt")
            )
            return _format_number(counters.get(at, _integer_attribute(shown, "start", 1)), style)

        return re.sub(
            r"%([1-9])", format_counter, (attribute_value(level, "lvlText") or "")[:_MAX_LABEL]
        )

    def _list_of(self, paragraph: Element) -> tuple[str | None, int]:
        """Return a paragraph's list and level. Each may come from a style, and a level may name the style that has it."""
        owners = [
            paragraph,
            *self._styles.lineage("paragraph", attribute_value(paragraph, "pPr/pStyle")),
        ]
        name = next(filter(None, (attribute_value(one, "pPr/numPr/numId") for one in owners)), None)
        if name not in self._definitions:
            return name, 0
        for owner in owners:
            if owner.find("pPr/numPr/ilvl") is not None:
                return name, _integer_attribute(owner, "pPr/numPr/ilvl", 0)
            for depth in range(_LEVELS):
                if owner.get("styleId", "") == attribute_value(
                    self._level_definition(name, depth), "pStyle"
                ):
                    return name, depth
        return name, 0

    def _level_definition(self, name: str | None, depth: int) -> Element | None:
        if name not in self._definitions:
            return None
        override = self._overrides.get((name, str(depth)))
        level = None if override is None else override.find("lvl")
        return self._levels.get((self._definitions[name], str(depth))) if level is None else level


def _format_number(number: int, style: str | None) -> str:
    letter = chr(ord("A") + (number - 1) % 26)
    return {
        "upperRoman": to_roman_numeral(number),
        "lowerRoman": to_roman_numeral(number).lower(),
        "upperLetter": letter,
        "lowerLetter": letter.lower(),
        "none": "",
    }.get(style or "", str(number))


def _blocks(container: Element) -> Iterator[Element]:
    """Yield the paragraphs and tables, each paragraph followed by the content of its text boxes."""
    for block in _find_descendants(container, "p", "tbl"):
        yield block
        if block.tag == "p":
            for box in _text_boxes(block):
                yield from _blocks(box)


class _DocumentReader:
    """A reader of a Word document's paragraphs and tables. It reads them in one pass, because automatic numbering depends on order."""

    def __init__(self, parts: Mapping[str, bytes]) -> None:
        self.grids: list[Grid] = []
        self.unseen: list[str] = []
        self._styles = Styles(_parse_xml(parts.get("word/styles.xml", b"<r/>")))
        self._numbering = _ListNumbering(parts, self._styles)
        self._bounds = Bounds()

    def read_blocks(self, container: Element, table: Element | None = None) -> list[str]:
        """Collect the tables in a Word document's body or in a cell of *table*, and return the paragraphs that precede none."""
        lines: list[str] = []
        is_cell = table is not None
        for block in _blocks(container):
            if block.tag == "tbl":
                self._read_table(block, [] if is_cell else lines)
                lines = lines if is_cell else []
            elif text := self._paragraph_text(block, table):
                lines.append(text)
        return lines

    def _paragraph_text(self, paragraph: Element, table: Element | None) -> str:
        def run_text(run: Element) -> str:
            return self._run_text(run, self._styles.format_of(run, paragraph, table))

        def text_in(container: Element) -> Iterator[str]:
            for part in _find_descendants(container, "r", "oMath", "fldSimple"):
                if part.tag == "fldSimple":
                    yield equation_field_text(part.get("instr", "")) or "".join(text_in(part))
                else:
                    yield equation_text(part, run_text)

        self.unseen.append("")
        text = "".join(text_in(paragraph))
        if not self.unseen[-1]:
            self.unseen.pop()
        return f"{self._numbering.next_list_label(paragraph)} {text}".strip()

    def _run_text(self, run: Element, properties: Format) -> str:
        """Return what a reader sees of a run."""
        text = "".join(map(_characters, _find_descendants(run, *_CHARACTERS)))
        if any(is_on(properties, name) for name in _UNSEEN):
            self.unseen[-1] += text
            return ""
        if properties.get("rFonts", {}).get("ascii") == "Symbol":
            text = from_symbol_font(text)
        return raised(text) if properties.get("vertAlign", {}).get("val") == "superscript" else text

    def _read_table(self, table: Element, paragraphs: list[str]) -> None:
        rows: list[tuple[str, ...]] = []
        areas: list[list[int]] = []
        above: dict[int, list[int]] = {}
        for row in _find_descendants(table, "tr"):
            if row.find("trPr/del") is not None:
                continue
            cells = [""] * min(_integer_attribute(row, "trPr/gridBefore", 0), MAX_COLUMNS)
            for cell in _find_descendants(row, "tc"):
                column, span = len(cells), max(_integer_attribute(cell, "tcPr/gridSpan", 1), 1)
                text = "\n".join(self.read_blocks(cell, table))
                self._bounds.fill(len(rows) + 1, column + span, len(text) // span, span)
                if attribute_value(cell, "tcPr/vMerge") in {"", "continue"} and column in above:
                    above[column][2], text = len(rows), ""
                else:
                    above[column] = [len(rows), column, len(rows), column + span - 1]
                    areas.append(above[column])
                cells += [text, *[""] * (span - 1)]
            rows.append(tuple(cells))
        self.grids.append(document_grid(len(self.grids) + 1, paragraphs, rows, areas))


def _characters(element: Element) -> str:
    if element.tag == "instrText":
        return equation_field_text(element.text or "")
    if element.tag == "checkBox":
        states = {child.tag: child.attrib for child in element}
        return "☒" if is_on(states, "checked" if "checked" in states else "default") else "☐"
    if element.tag != "sym":
        return _SPECIAL_CHARACTERS.get(element.tag) or element.text or ""
    code, font = element.get("char", ""), element.get("font", "")
    if not re.fullmatch(r"[0-9A-Fa-f]{4}", code):
        return UNKNOWN
    if font == "Symbol":
        return from_symbol_font(chr(int(code, 16)))
    return from_box_font(font, int(code, 16)) or UNKNOWN
