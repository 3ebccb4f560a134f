"""The colours of a workbook's fonts and fills."""

from typing import Final
lazy from xml.etree.ElementTree import Element

from thidua.audit.colours import (
    BLACK,
    UNKNOWN,
    WHITE,
    Colour,
    mixed,
    parse_colour,
    read_theme,
    tinted,
)

_THEME_ORDER: Final = (
    "lt1", "dk1", "lt2", "dk2", "accent1", "accent2", "accent3", "accent4", "accent5", "accent6", "hlink", "folHlink",
)  # fmt: skip
_PALETTE: Final = """
    000000 FFFFFF FF0000 00FF00 0000FF FFFF00 FF00FF 00FFFF 000000 FFFFFF FF0000 00FF00 0000FF FFFF00 FF00FF 00FFFF
    800000 008000 000080 808000 800080 008080 C0C0C0 808080 9999FF 993366 FFFFCC CCFFFF 660066 FF8080 0066CC CCCCFF
    000080 FF00FF FFFF00 00FFFF 800080 800000 008080 0000FF 00CCFF CCFFFF CCFFCC FFFF99 99CCFF FF99CC CC99FF FFCC99
    3366FF 33CCCC 99CC00 FFCC00 FF9900 FF6600 666699 969696 003366 339966 003300 333300 993300 993366 333399 333333
"""
"""The format's indexed colours, unless a workbook has its own."""
_AUTOMATIC: Final = "64"
_WINDOW: Final = "65"


class SheetColours:
    """The reader of colours, given a workbook's *styles* and *theme*."""

    def __init__(self, styles: Element, theme: Element) -> None:
        named = read_theme(theme)
        self._theme = {str(at): named.get(name, UNKNOWN) for at, name in enumerate(_THEME_ORDER)}
        own = [one.get("rgb", "") for one in styles.findall("colors/indexedColors/*")]
        self._indexed = {
            str(at): parse_colour(one) for at, one in enumerate(own or _PALETTE.split())
        }
        self._indexed[_WINDOW] = WHITE

    def of_font(self, font: Element) -> frozenset[Colour]:
        """Return the colours that a font names."""
        return frozenset([self._colour(one, BLACK) for one in font.findall("color")] or [BLACK])

    def of_fill(self, fill: Element) -> frozenset[Colour]:
        """Return the colours on which a cell's text can stand."""
        colours = {self._colour(one, WHITE) for one in fill.findall("gradientFill/stop/color")}
        for pattern in fill.findall("patternFill"):
            kind = pattern.get("patternType", "none")
            front = self._colour(pattern.find("fgColor"), BLACK)
            back = self._colour(pattern.find("bgColor"), WHITE)
            if kind == "solid":
                colours.add(front)
            elif kind != "none":
                colours.update((back, mixed(back, front, 0.5)))
        return frozenset(colours or [WHITE])

    def _colour(self, element: Element | None, automatic: Colour) -> Colour:
        if element is None:
            return automatic
        colour = automatic
        if "theme" in element.attrib:
            colour = self._theme.get(element.attrib["theme"], UNKNOWN)
        elif "rgb" in element.attrib:
            colour = parse_colour(element.attrib["rgb"])
        elif element.get("indexed", _AUTOMATIC) != _AUTOMATIC:
            colour = self._indexed.get(element.attrib["indexed"], UNKNOWN)
        try:
            return tinted(colour, float(element.get("tint", "0")))
        except ValueError:
            return UNKNOWN
