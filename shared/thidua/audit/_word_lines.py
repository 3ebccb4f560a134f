"""The lines of a Word file, in order. Whatever could hide text or add to it becomes a line of its own."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.audit._office_package import MIN_POINTS, is_on, is_pale, make_lines, number_of

if TYPE_CHECKING:
    from collections.abc import Iterator
    from xml.etree.ElementTree import Element

    from thidua.audit._office_package import Line, Package, Place

_SIGNS: Final = {
    "tab": " ",
    "br": "\n",
    "cr": "\n",
    "noBreakHyphen": "-",
    "sym": "\N{REPLACEMENT CHARACTER}",
}
_OBJECTS: Final = frozenset({"drawing", "pict", "object", "contentPart", "oMath", "ruby"})
_REARRANGING: Final = (
    "altChunk",
    "subDoc",
    "dataBinding",
    "framePr",
    "tblpPr",
    "bidiVisual",
    "bdo",
    "vMerge",
    "hMerge",
)
"""The elements that fetch text from elsewhere, or show it in another place than its own."""
_HIDING: Final = ("vanish", "strike", "dstrike")
_CENTIMETRE: Final = 360_000
_TWIPS_PER_POINT: Final = 20
_MIN_WIDTH_PERCENT: Final = 50
_MAX_STYLE_DEPTH: Final = 20
_MARGINS: Final[tuple[Place, ...]] = ("header", "footer")


def read_word_lines(package: Package, path: str) -> list[Line]:
    """Return the lines of the document in the part *path*, and then those of its headers, footers and notes."""
    document = package.tree(path)
    reader = _Reader(package.tree(package.first_related(path, "styles")))
    lines = reader.read(document, "body")
    for place in _MARGINS:
        paths = package.related(path, place)
        used = {paths.get(one.get("id", ""), "") for one in document.iter(f"{place}Reference")}
        # LibreOffice saves a copy for each section and for the even pages.
        for distinct in sorted({tuple(reader.read(package.tree(one), place)) for one in used}):
            lines += distinct
    for kind in ("footnotes", "endnotes", "comments"):
        lines += reader.read(package.tree(package.first_related(path, kind)), "note")
    return lines


def _outermost(parent: Element, *tags: str) -> Iterator[Element]:
    for child in parent:
        if child.tag in tags:
            yield child
        else:
            yield from _outermost(child, *tags)


def _value(parent: Element, path: str) -> str | None:
    found = parent.find(path)
    if found is None:
        return None
    return found.get("val", "true")


def _hides(properties: Element) -> bool:
    """Return whether the properties of a run, paragraph, cell or row make its text unreadable, or strike it out."""
    fills = (one.get("fill", "auto") for one in properties.findall("shd"))
    heights = [
        *(one.get("val") for one in properties.findall("trHeight[@hRule='exact']")),
        *(one.get("line") for one in properties.findall("spacing[@lineRule='exact']")),
    ]
    return (
        any(is_on(_value(properties, name)) for name in (*_HIDING, "hidden"))
        or is_pale(_value(properties, "color") or "")
        or properties.find("color[@themeColor='background1']") is not None
        or _value(properties, "highlight") == "black"
        or any(fill != "auto" and not is_pale(fill) for fill in fills)
        or number_of(_value(properties, "sz"), 2 * MIN_POINTS) < 2 * MIN_POINTS
        or number_of(_value(properties, "w"), _MIN_WIDTH_PERCENT) < _MIN_WIDTH_PERCENT
        or any(number_of(one, 0) < MIN_POINTS * _TWIPS_PER_POINT for one in heights)
    )


class _Reader:
    def __init__(self, styles: Element) -> None:
        self._styles = {one.get("styleId"): one for one in styles.findall("style")}
        defaults = [*styles.findall("docDefaults/*/*"), *styles.findall("style[@default]/*")]
        self._hides_all = any(map(_hides, defaults))
        self._aside: list[Line] = []
        """What the current paragraph or row has besides its visible text."""

    def read(self, root: Element, place: Place) -> list[Line]:
        lines: list[Line] = []
        for block in _outermost(root, "p", "tbl"):
            is_hidden = self._hides_all or self._is_hidden(block)
            if block.tag == "p":
                for text in self._text(block, place, is_hidden).split("\n"):
                    lines += make_lines(place, [text])
            else:
                lines += self._rows(block, place, is_hidden)
            lines += self._aside
            self._aside = []
        for name in _REARRANGING:
            if next(root.iter(name), None) is not None:
                lines += make_lines("object", [name])
        return lines

    def _rows(self, table: Element, place: Place, is_hidden: bool) -> Iterator[Line]:
        for row in _outermost(table, "tr"):
            hides_row = is_hidden or self._is_hidden(row)
            cells = [self._text(cell, place, hides_row) for cell in _outermost(row, "tc")]
            if row.find("trPr/del") is None:
                yield from make_lines("row", cells)
            else:
                yield from make_lines("deleted", cells)

    def _properties(self, element: Element) -> Iterator[Element]:
        """Yield an element's own properties, and those of its style and of the styles on which that is based."""
        tag = element.tag
        yield from element.findall(f"{tag}Pr")
        name = _value(element, f"{tag}Pr/{tag}Style")
        for _ in range(_MAX_STYLE_DEPTH):
            if name is None or name not in self._styles:
                return
            style = self._styles[name]
            yield from (*style.iter("rPr"), *style.iter("pPr"), *style.iter("tcPr"))
            name = _value(style, "basedOn")

    def _is_hidden(self, element: Element) -> bool:
        return element.tag in {"r", "p", "tc", "tr", "tbl"} and any(
            map(_hides, self._properties(element))
        )

    def _text(self, element: Element, place: Place, is_hidden: bool) -> str:
        """Return the visible text below an element, with a line feed after each paragraph."""
        tag = element.tag
        if tag == "t" and not is_hidden:
            return element.text or ""
        if tag in _SIGNS or tag.endswith("Pr"):
            return _SIGNS.get(tag, "")
        if aside := _lines_aside(element):
            self._aside += aside
            return ""
        is_hidden = is_hidden or self._is_hidden(element)
        text = "".join(self._text(child, place, is_hidden) for child in element)
        if tag != "p":
            return text
        fields = [one.get("instr", "") for one in element.iter("fldSimple")]
        fields += (one.text or "" for one in element.iter("instrText"))
        code = "".join(fields).split()
        if place == "header" and code[:1] == ["PAGE"] and (text.isdecimal() or not text):
            # A program saves the number of the page on which it last computed the field.
            return ""
        self._aside += make_lines("object", [" ".join(code)])
        if any(is_on(_value(one, "numPr/numId")) for one in self._properties(element)) and text:
            text = f"\N{BULLET} {text}"
        return f"{text}\n"


def _lines_aside(element: Element) -> list[Line]:
    """Return the lines of hidden text, of a tracked deletion, or of a picture or text box."""
    if element.tag == "t":
        return make_lines("hidden", [element.text or ""])
    if element.tag in {"del", "moveFrom"}:
        return make_lines("deleted", ["".join(element.itertext())])
    if element.tag not in _OBJECTS:
        return []
    text = " ".join(one.text or "" for one in element.iter("t"))
    return make_lines("box", [text]) or make_lines("object", [_describe_object(element)])


def _describe_object(element: Element) -> str:
    """Name a picture by its size, because Word may compress it. Only one in the line of text cannot cover other text."""
    extent = element.find("inline/extent")
    if extent is None:
        return element.tag
    sides = (str(round(number_of(extent.get(side), 0) / _CENTIMETRE)) for side in ("cx", "cy"))
    return f"{' x '.join(sides)} cm"
