"""The colour of a Word file's text, and what lies behind it."""

import re
from typing import Final, NamedTuple
lazy from xml.etree.ElementTree import Element

from thidua.audit.colours import (
    BLACK,
    UNKNOWN,
    WHITE,
    Colour,
    is_legible,
    mixed,
    parse_colour,
    read_theme,
    tinted,
)

_LAYERS: Final = ("highlight", "rPr", "pPr", "tcPr", "tblPr")
"""What can have a fill, from the front to the back."""
_HIGHLIGHTS: Final = {
    "black": "000000", "white": "FFFFFF", "lightGray": "C0C0C0", "darkGray": "808080",
    "red": "FF0000", "green": "00FF00", "blue": "0000FF", "yellow": "FFFF00", "cyan": "00FFFF", "magenta": "FF00FF",
    "darkRed": "800000", "darkGreen": "008000", "darkBlue": "000080",
    "darkYellow": "808000", "darkCyan": "008080", "darkMagenta": "800080",
}  # fmt: skip
_THEME_NAMES: Final = {
    "background1": "lt1", "background2": "lt2", "text1": "dk1", "text2": "dk2",
    "light1": "lt1", "light2": "lt2", "dark1": "dk1", "dark2": "dk2",
    "hyperlink": "hlink", "followedHyperlink": "folHlink",
}  # fmt: skip
_Colours = tuple[Colour, ...]
"""A colour's value and its theme's, because programs differ in which they show. A transparent fill has none."""


class Paint(NamedTuple):
    """The colours in force at a place in the document."""

    ink: _Colours = (BLACK,)
    fills: tuple[_Colours, ...] = ((),) * len(_LAYERS)
    paper: _Colours = (WHITE,)

    @property
    def ground(self) -> _Colours:
        return next(filter(None, self.fills), self.paper)

    @property
    def is_legible(self) -> bool:
        return all(is_legible(ink, ground) for ink in self.ink for ground in self.ground)

    def filled(self, layer: str, colours: _Colours) -> Paint:
        at = _LAYERS.index(layer)
        return self._replace(fills=(*self.fills[:at], colours, *self.fills[at + 1 :]))

    def under_table(self) -> Paint:
        """Return the paint with which a table begins. In a cell, that cell's fill shows through it."""
        cell, table = self.fills[-2:]
        cleared = self.filled("tcPr", ()).filled("tblPr", ())
        return cleared._replace(paper=cell or table or self.paper)


class WordColours:
    """The reader of colours, given a document's *theme*."""

    def __init__(self, theme: Element) -> None:
        self._theme = read_theme(theme)

    def apply(self, paint: Paint, properties: Element) -> Paint:
        """Return *paint* with the colours that the properties of a run, paragraph, cell or table set."""
        for one in properties:
            if one.tag == "shd" and properties.tag in _LAYERS:
                paint = paint.filled(properties.tag, self._shading(one))
            elif one.tag == "color" and properties.tag == "rPr":
                paint = paint._replace(ink=self._colours(one, "val", "themeColor") or (BLACK,))
            elif one.tag == "highlight" and properties.tag == "rPr":
                paint = paint.filled("highlight", _highlight(one.get("val", "none")))
        return paint

    def _shading(self, shading: Element) -> _Colours:
        kind = shading.get("val", "clear")
        fills = self._colours(shading, "fill", "themeFill")
        if kind == "clear":
            return fills
        if kind == "nil":
            return ()
        patterns = self._colours(shading, "color", "themeColor") or (BLACK,)
        if kind == "solid":
            return patterns
        share = 0.5
        if percent := re.fullmatch(r"pct([0-9]{1,2})", kind):
            share = int(percent[1]) / 100
        return tuple(mixed(fill, one, share) for fill in fills or (WHITE,) for one in patterns)

    def _colours(self, element: Element, plain: str, themed: str) -> _Colours:
        colours = []
        if element.get(plain, "auto") != "auto":
            colours.append(parse_colour(element.attrib[plain]))
        name = element.get(themed, "")
        colour = self._theme.get(_THEME_NAMES.get(name, name))
        if colour is None:
            return tuple(colours)
        for suffix, direction in (("Tint", 1), ("Shade", -1)):
            kept = element.get(themed.removesuffix("Color") + suffix, "FF")
            if not re.fullmatch(r"[0-9A-Fa-f]{1,2}", kept):
                return (UNKNOWN,)
            colour = tinted(colour, direction * (1 - int(kept, 16) / 255))
        return (*colours, colour)


def _highlight(name: str) -> _Colours:
    if name == "none":
        return ()
    return (parse_colour(_HIGHLIGHTS.get(name, "")),)
