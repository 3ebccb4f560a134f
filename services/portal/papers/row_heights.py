"""The heights that wrapped texts need in a worksheet, and the division of a text that is too high for one row."""

from bisect import bisect_right
from typing import Final

MAX_ROW_HEIGHT: Final = 409
"""Excel's limit in points. No program continues a row on the next page."""
_PART_HEIGHT: Final = 180.0
"""The height of the parts of a divided text. Short ones leave little of a page empty."""


def estimate_text_height(text: str, width: int, size: int) -> float:
    """
    Estimate the height in points of *text* wrapped to *width* millimetres.

    No spreadsheet program fits a row's height to merged cells, and some do not fit other rows either.
    """
    room = width * 72 / 25.4 / size - 0.3
    lines = 0
    for paragraph in text.split("\n"):
        lines, used = lines + 1, 0.0
        for word in paragraph.split(" "):
            needed = sum(map(_estimate_character_width, word))
            if used and used + needed > room:
                lines, used = lines + 1, 0.0
            lines += int(needed / room)
            used += needed % room + _estimate_character_width(" ")
    return lines * size * 1.25


def split_to_rows(text: str, width: int, size: int) -> list[str]:
    """Return *text* in parts that each fit a row. It is divided at a line's end, or else between words."""
    if estimate_text_height(text, width, size) <= MAX_ROW_HEIGHT:
        return [text]
    parts = []
    while estimate_text_height(text, width, size) > _PART_HEIGHT:
        length = max(_fitting_length(text, width, size), 1)
        end = next(
            (at for mark in "\n " if (at := text.rfind(mark, 0, length + 1)) > 0),
            None,
        )
        parts.append(text[: end or length])
        text = text[length:] if end is None else text[end + 1 :]
    return [*parts, text] if text else parts


def _fitting_length(text: str, width: int, size: int) -> int:
    """Return the length of the longest beginning of *text* that fits one part."""
    lengths = range(len(text) + 1)
    return (
        bisect_right(
            lengths, _PART_HEIGHT, key=lambda end: estimate_text_height(text[:end], width, size)
        )
        - 1
    )


def _estimate_character_width(letter: str) -> float:
    """Estimate a character's width in Times New Roman, as a fraction of the font size."""
    if letter in " .,;:()/-'ijltI":
        return 0.29
    return 1.0 if letter == "…" else 0.69 if letter.isupper() else 0.46
