"""The colours of an office file, and whether text in one can be read on another."""

import colorsys
import re
from functools import lru_cache
from typing import Final
lazy from xml.etree.ElementTree import Element

Colour = tuple[float, ...]
"""Red, green and blue, from 0 to 1."""
BLACK: Final[Colour] = (0, 0, 0)
WHITE: Final[Colour] = (1, 1, 1)
UNKNOWN: Final[Colour] = ()
"""A colour that the file does not define. It contrasts with nothing, because a program could show it as any."""
_MIN_CONTRAST: Final = 2
"""Silver on white has 1.8, and black on pure blue 2.4."""
_LINEAR_UNTIL: Final = 0.04045


def parse_colour(text: str) -> Colour:
    """Parse hexadecimal RGB, with or without the opacity that office programs ignore."""
    if not re.fullmatch(r"(?:[0-9A-Fa-f]{2}){3,4}", text):
        return UNKNOWN
    return tuple(part / 255 for part in bytes.fromhex(text[-6:]))


def read_theme(theme: Element) -> dict[str, Colour]:
    """Return a theme's colours by name, such as ``accent1``."""
    colours = {"lt1": WHITE, "dk1": BLACK}
    system = {"window": WHITE, "windowText": BLACK}
    for named in theme.findall("themeElements/clrScheme/*"):
        for one in named:
            value = one.get("val", "")
            colours[named.tag] = system.get(value) or parse_colour(value)
    return colours


def tinted(colour: Colour, tint: float) -> Colour:
    """Darken or lighten a colour; a *tint* of -1 gives black, and 1 white."""
    if colour == UNKNOWN or not -1 <= tint <= 1:
        return UNKNOWN
    hue, lightness, saturation = colorsys.rgb_to_hls(*colour)
    return colorsys.hls_to_rgb(hue, lightness * (1 - abs(tint)) + max(tint, 0), saturation)


def mixed(ground: Colour, pattern: Colour, share: float) -> Colour:
    """Return how a *ground* looks when a *pattern* covers a *share* of it."""
    if UNKNOWN in (ground, pattern):
        return UNKNOWN
    return tuple(old + (new - old) * share for old, new in zip(ground, pattern, strict=True))


@lru_cache(maxsize=256)
def is_legible(ink: Colour, ground: Colour) -> bool:
    """Return whether two colours differ enough, by the contrast ratio of WCAG 2."""
    if UNKNOWN in (ink, ground):
        return False
    darker, lighter = sorted(map(_luminance, (ink, ground)))
    return (lighter + 0.05) / (darker + 0.05) >= _MIN_CONTRAST


def _luminance(colour: Colour) -> float:
    red, green, blue = map(_linear, colour)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def _linear(part: float) -> float:
    if part <= _LINEAR_UNTIL:
        return part / 12.92
    return float(((part + 0.055) / 1.055) ** 2.4)
