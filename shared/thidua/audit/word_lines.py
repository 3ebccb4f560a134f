"""The lines of a Word file, in order. Whatever could hide text or add to it becomes a line of its own."""

import re
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple
lazy from xml.etree.ElementTree import Element

from thidua.audit.office_package import (
    EMU_PER_POINT,
    MIN_POINTS,
    Line,
    Package,
    Place,
    is_on,
    make_lines,
    number_of,
)
from thidua.audit.word_colours import Paint, WordColours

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
_STYLE_TYPES: Final = {"r": "character", "p": "paragraph", "tbl": "table"}
_MAX_PAINTS: Final = 32
_MAX_SHIFT: Final = _CENTIMETRE // 4


class _Look(NamedTuple):
    """How an element's text appears. A table's style gives several ``paints``, as for its first row and the others."""

    is_hidden: bool
    paints: frozenset[Paint]

    @property
    def is_visible(self) -> bool:
        return not self.is_hidden and all(paint.is_legible for paint in self.paints)


def read_word_lines(package: Package, path: str) -> list[Line]:
    """Return the lines of the document in the part *path*, and then those of its headers, footers and notes."""
    document = package.tree(path)
    reader = _Reader(package, path)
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
    """Return whether the properties of a run, paragraph, cell or row make its text unreadable in any colour, or strike it out."""
    heights = [
        *(one.get("val") for one in properties.findall("trHeight[@hRule='exact']")),
        *(one.get("line") for one in properties.findall("spacing[@lineRule='exact']")),
    ]
    return (
        any(is_on(_value(properties, name)) for name in (*_HIDING, "hidden"))
        or number_of(_value(properties, "sz"), 2 * MIN_POINTS) < 2 * MIN_POINTS
        or number_of(_value(properties, "w"), _MIN_WIDTH_PERCENT) < _MIN_WIDTH_PERCENT
        or any(number_of(one, 0) < MIN_POINTS * _TWIPS_PER_POINT for one in heights)
    )


def _unmarked_levels(numbering: Element) -> set[tuple[str | None, str | None]]:
    """Return each list and level whose definition shows no bullet or number."""
    shared = {
        one.get("abstractNumId"): one.findall("lvl")[:9]
        for one in numbering.findall("abstractNum")
        if one.find("numStyleLink") is None
    }
    unmarked = set()
    for one in numbering.findall("num"):
        defined = [*shared.get(_value(one, "abstractNumId"), ()), *one.findall("lvlOverride/lvl")]
        levels = {level.get("ilvl"): level for level in defined}
        for name, level in levels.items():
            marker = _value(level, "lvlText") or ""
            for at in range(9):
                if str(at) in levels and _value(levels[str(at)], "numFmt") == "none":
                    marker = marker.replace(f"%{at + 1}", "")
            if not marker.strip() and level.find("lvlPicBulletId") is None:
                unmarked.add((one.get("numId"), name))
    return unmarked


class _Reader:
    def __init__(self, package: Package, path: str) -> None:
        styles = package.tree(package.first_related(path, "styles"))
        self._styles = {one.get("styleId"): one for one in styles.findall("style")}
        self._default_styles = {
            one.get("type"): name for name, one in self._styles.items() if is_on(one.get("default"))
        }
        self._colours = WordColours(package.tree(package.first_related(path, "theme")))
        self._unmarked = _unmarked_levels(package.tree(package.first_related(path, "numbering")))
        defaults = styles.findall("docDefaults/*/*")
        hides_all = any(map(_hides, [*defaults, *styles.findall("style[@default]/*")]))
        self._plain = _Look(hides_all, self._painted(frozenset({Paint()}), defaults))
        self._aside: list[Line] = []
        """What the current paragraph or row has besides its visible text."""

    def read(self, root: Element, place: Place) -> list[Line]:
        lines: list[Line] = []
        for block in _outermost(root, "p", "tbl"):
            if block.tag == "p":
                for text in self._text(block, place, self._plain).split("\n"):
                    lines += make_lines(place, [text])
            else:
                lines += self._rows(block, place, self._look(block, self._plain))
            lines += self._aside
            self._aside = []
        for name in _REARRANGING:
            if next(root.iter(name), None) is not None:
                lines += make_lines("object", [name])
        return lines

    def _rows(self, table: Element, place: Place, look: _Look) -> Iterator[Line]:
        for row in _outermost(table, "tr"):
            of_row = self._look(row, look)
            cells = [self._text(cell, place, of_row) for cell in _outermost(row, "tc")]
            if row.find("trPr/del") is None:
                yield from make_lines("row", cells)
            else:
                yield from make_lines("deleted", cells)

    def _styles_of(self, element: Element) -> Iterator[Element]:
        """Yield an element's style, and those on which that is based."""
        tag = element.tag
        name = _value(element, f"{tag}Pr/{tag}Style")
        if name not in self._styles and tag in _STYLE_TYPES:
            name = self._default_styles.get(_STYLE_TYPES[tag])
        for _ in range(_MAX_STYLE_DEPTH):
            if name is None or name not in self._styles:
                return
            yield self._styles[name]
            name = _value(self._styles[name], "basedOn")

    def _properties(self, element: Element) -> Iterator[Element]:
        """Yield an element's own properties, and then those of its styles."""
        yield from element.findall(f"{element.tag}Pr")
        for style in self._styles_of(element):
            yield from (*style.iter("rPr"), *style.iter("pPr"), *style.iter("tcPr"))

    def _painted(self, paints: frozenset[Paint], properties: Sequence[Element]) -> frozenset[Paint]:
        for one in filter(len, properties):
            paints = frozenset(self._colours.apply(paint, one) for paint in paints)
        return paints

    def _look(self, element: Element, outer: _Look) -> _Look:
        if outer.is_hidden or element.tag not in {"r", "p", "tc", "tr", "tbl"}:
            return outer
        paints = outer.paints
        if element.tag == "tbl":
            paints = frozenset(paint.under_table() for paint in paints)
        for style in reversed(list(self._styles_of(element))):
            # A style cannot fill what lies outside its element.
            own = [
                one
                for one in style
                if element.tag == "tbl" or one.tag in {"rPr", f"{element.tag}Pr"}
            ]
            paints = self._painted(paints, own)
            # The colours of a table's outer rows and columns cover those of its bands.
            parts = sorted(
                style.findall("tblStylePr"), key=lambda one: "band" not in one.get("type", "")
            )
            for part in parts:
                paints |= self._painted(paints, list(part))
                if len(paints) > _MAX_PAINTS:
                    return outer._replace(is_hidden=True)
        paints = self._painted(paints, element.findall(f"{element.tag}Pr"))
        return _Look(any(map(_hides, self._properties(element))), paints)

    def _has_marker(self, paragraph: Element) -> bool:
        properties = list(self._properties(paragraph))
        number = next(filter(None, (_value(one, "numPr/numId") for one in properties)), None)
        if not is_on(number):
            return False
        level = next(filter(None, (_value(one, "numPr/ilvl") for one in properties)), "0")
        return (number, level) not in self._unmarked

    def _text(self, element: Element, place: Place, look: _Look) -> str:
        """Return the visible text below an element, with a line feed after each paragraph."""
        tag = element.tag
        if tag == "t" and look.is_visible:
            return element.text or ""
        if tag in _SIGNS or tag.endswith("Pr"):
            return _SIGNS.get(tag, "")
        if aside := _lines_aside(element):
            self._aside += aside
            return ""
        look = self._look(element, look)
        text = "".join(self._text(child, place, look) for child in element)
        if tag != "p":
            return text
        fields = [one.get("instr", "") for one in element.iter("fldSimple")]
        fields += (one.text or "" for one in element.iter("instrText"))
        code = "".join(fields).split()
        if place == "header" and code[:1] == ["PAGE"] and (text.isdecimal() or not text):
            # A program saves the number of the page on which it last computed the field.
            return ""
        self._aside += make_lines("object", [" ".join(code)])
        if text and self._has_marker(element):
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
    """Name a picture by its size, because Word may compress it."""
    sides = [str(round(side / _CENTIMETRE)) for side in _size_in_place(element)]
    if not sides:
        return element.tag
    return f"{' x '.join(sides)} cm"


def _size_in_place(element: Element) -> list[float]:
    """Return a picture's width and height, unless it could cover text or stand elsewhere than at its paragraph."""
    for holder in element:
        extent = holder.find("extent")
        if extent is not None and (holder.tag == "inline" or _is_anchored_in_place(holder)):
            return [number_of(extent.get(side), 0) for side in ("cx", "cy")]
    # This is the older format's picture in the line of text.
    shapes = [one for one in element if one.tag != "shapetype"]
    if element.tag != "pict" or len(shapes) != 1 or shapes[0].find("imagedata") is None:
        return []
    size = re.fullmatch(
        r"width:([0-9.]+)pt;height:([0-9.]+)pt(?:;visibility:visible|;mso-wrap-style:square)*",
        shapes[0].get("style", ""),
    )
    if size is None:
        return []
    return [number_of(side, 0) * EMU_PER_POINT for side in size.groups()]


def _is_anchored_in_place(anchor: Element) -> bool:
    if is_on(anchor.get("simplePos")):
        return False
    for axis, bases in (
        ("positionH", {"character", "column"}),
        ("positionV", {"line", "paragraph"}),
    ):
        position = anchor.find(axis)
        if position is None or position.get("relativeFrom") not in bases:
            return False
        offset = position.findtext("posOffset", "0")
        if not re.fullmatch(r"-?[0-9]{1,9}", offset) or abs(int(offset)) > _MAX_SHIFT:
            return False
    return any(one.tag in {"wrapSquare", "wrapTopAndBottom"} for one in anchor)
