"""The text that a reader sees: symbol fonts, raised characters, and the legacy Vietnamese fonts TCVN3 and VNI."""

import re
import unicodedata
from collections.abc import Callable, Collection, Sequence
from functools import cache
from typing import Final

from thidua.excel.legacy import (
    SIGNS,
    UNICODE_ONLY,
    WORDS,
    from_tcvn3,
    from_vni,
    is_word,
    legacy_encoding,
)
lazy from services.portal.importing.cells import Grid

_SYMBOLS: Final = {
    **{ord(char): char for char in " 0123456789.,%()+-<=>/"},
    **dict(zip(b"\xa3\xb3\xb1\xb4\xb7\xb8\xbb\xae", "≤≥±×•÷≈→", strict=True)),
}
_BOXES: Final = {
    "Wingdings": dict(zip(b"\xfe\xfd\x78\xfc\xfb\xa8\x6f\x70\x71\x72", "☑☒☒✓×☐☐☐☐☐", strict=True)),
    "Wingdings 2": dict(zip(b"\x52\x53\x54\x50\x4f\xa3", "☑☒☒✓×☐", strict=True)),
}
_PRIVATE: Final = 0xF000
"""The offset at which Word stores the characters of a symbol font."""
_PRIVATE_SYMBOLS: Final = {_PRIVATE + code: char for code, char in _SYMBOLS.items()}
_START, _END = "\ue000", "\ue001"
_POWER: Final = re.compile(f"(?:(?<=m)|(?<=10)){_START}(\\d){_END}")
_NOTE_MARK: Final = re.compile(f"{_START}[^{_END}]{{0,4}}{_END}|[{_START}{_END}]")
_DITTO: Final = re.compile(r"""[-–( ]*(?:[Nn]\.?t|[Nn]hư trên|["”〃]|''|//)[-–). ]*""")
_INVISIBLE: Final = re.compile("[\0-\x08\x0e-\x1f\x7f-\x9f\u200b\ufeff\ud800-\udfff]")


def from_symbol_font(text: str) -> str:
    """Return the signs that the Symbol font shows for *text*, with a box for each unknown one."""
    return "".join(_SYMBOLS.get(ord(char) % _PRIVATE, "□") for char in text)


def from_box_font(font: str, code: int) -> str | None:
    """Return the tick or the box that a Wingdings font shows for a character, or ``None`` for any other sign."""
    return _BOXES.get(font, {}).get(code % _PRIVATE)


def raised(text: str) -> str:
    """Mark raised text. It is later kept as a power, as in m², or dropped as the mark of a note."""
    return f"{_START}{text}{_END}"


def normalise_grids(grids: Sequence[Grid]) -> list[Grid]:
    """Return the grids of one document with their text in NFC and single spaces."""
    texts = {text for grid in grids for row in ((grid.name,), *grid.rows) for text in row}
    decode = _legacy_decoder([text for text in texts if not text.isascii()])

    @cache
    def normalise(text: str) -> str:
        text = _POWER.sub(lambda power: "⁰¹²³⁴⁵⁶⁷⁸⁹"[int(power[1])], decode(text))
        text = _INVISIBLE.sub("", _NOTE_MARK.sub("", text)).translate(_PRIVATE_SYMBOLS)
        lines = unicodedata.normalize("NFC", text).splitlines()
        return "\n".join(filter(None, (" ".join(line.split()) for line in lines)))

    return [
        _without_dittos(grid, [list(map(normalise, row)) for row in grid.rows])._replace(
            name=normalise(grid.name),
            unseen=tuple(map(normalise, grid.unseen)),
            comments=tuple((row, column, normalise(text)) for row, column, text in grid.comments),
        )
        for grid in grids
    ]


def _without_dittos(grid: Grid, rows: list[list[str]]) -> Grid:
    """Return the grid with these *rows*, in which each "as above" is replaced by the text that it stands for."""
    above: dict[int, str] = {}
    dittos = []
    for index, row in enumerate(rows):
        for column, text in enumerate(row):
            if column in above and len(row) > 1 and _DITTO.fullmatch(text):
                row[column] = above[column]
                dittos.append((index, column, text))
            elif text:
                above[column] = text
    return grid._replace(rows=tuple(map(tuple, rows)), dittos=tuple(dittos))


def _legacy_decoder(texts: Collection[str]) -> Callable[[str], str]:
    """Return the conversion for a document. One cell is too little to tell the two fonts apart, so all cells decide."""
    plain = [text for text in texts if not UNICODE_ONLY.search(text)]
    words = {word for text in plain for word in WORDS.findall(text) if not word.isascii()}
    odd = [word for word in words if not is_word(word) and not SIGNS.fullmatch(word)]
    counts = {font: sum(is_word(font(word)) for word in odd) for font in (from_vni, from_tcvn3)}
    font = max(counts, key=counts.__getitem__)
    is_legacy = counts[font] * 2 > len(odd)
    is_whole = is_legacy and counts[font] > 2 * (len(texts) - len(plain))

    def decode(text: str) -> str:
        is_plain = not UNICODE_ONLY.search(text)
        if is_whole and is_plain:
            return font(text)
        legacy = legacy_encoding(text)
        if legacy and is_legacy and is_plain:
            decoded = font(text)
            if all(word.isascii() or is_word(word) for word in WORDS.findall(decoded)):
                return decoded
        return legacy.text if legacy else text

    return decode
