"""Vietnamese text handling: Unicode normalisation, collation, search, and number and date formats."""

import re
import unicodedata
from datetime import date, datetime
from decimal import Decimal
from typing import Any, Final, TypeAlias

from thidua.clock import LOCAL

# The Vietnamese dictionary alphabet, with f, j, w and z in their Latin positions.
_ALPHABET: Final = "aăâbcdđeêfghijklmnoôơpqrstuưvwxyz"
_RANK: Final = {letter: rank for rank, letter in enumerate(_ALPHABET, start=100)}
# Level, huyền, hỏi, ngã, sắc, nặng: the order of tones in Vietnamese dictionaries.
_TONES: Final = {"\u0300": 1, "\u0309": 2, "\u0303": 3, "\u0301": 4, "\u0323": 5}
_FOREIGN_RANK_OFFSET: Final = 1000

CollationKey: TypeAlias = tuple[tuple[tuple[int, ...], tuple[int, ...]], ...]


_PLAIN_ASCII: Final = bytes(byte for byte in range(128) if byte != ord("\\"))
# All characters up to U+02FF and from U+1E00 to U+1EFF (the Vietnamese letters) are precomposed and
# non-combining.
_COMPOSED: Final = re.compile(rb"(?:[\xc2-\xcb][\x80-\xbf]|\xe1[\xb8-\xbb][\x80-\xbf])*")


def is_nfc(raw: bytes) -> bool:
    """
    Return whether a quick test shows that JSON bytes, including escape sequences, are in Unicode NFC.

    ``False`` means only that a full check is needed.
    """
    rest = raw.translate(None, _PLAIN_ASCII)
    if not rest or _COMPOSED.fullmatch(rest):
        return True
    if b"\\u" in raw:
        return False
    return unicodedata.is_normalized("NFC", raw.decode("utf-8", "replace"))


def first_not_nfc(document: object, raw: bytes | None = None) -> str | None:
    """
    Return the JSON pointer to the first string in a parsed *document* that is not in NFC, or ``None``.

    Object keys and escaped strings are checked too. Pass *raw*, the bytes that were parsed, to speed up the
    common case.
    """
    if raw is not None and is_nfc(raw):
        return None
    return _find_non_nfc_string(document, "")


def composed(value: Any) -> Any:
    """Return parsed JSON with every string in NFC. Keys are kept, because composing them could merge two."""
    if isinstance(value, dict):
        return {name: composed(item) for name, item in value.items()}
    if isinstance(value, list):
        return [composed(item) for item in value]
    return unicodedata.normalize("NFC", value) if isinstance(value, str) else value


def _find_non_nfc_string(value: object, path: str) -> str | None:
    if isinstance(value, str):
        return None if unicodedata.is_normalized("NFC", value) else path
    if isinstance(value, dict):
        for name, field_value in value.items():
            field_path = f"{path}/{_escape_json_pointer(name)}"
            if not unicodedata.is_normalized("NFC", name):
                return field_path
            pointer = _find_non_nfc_string(field_value, field_path)
            if pointer is not None:
                return pointer
    elif isinstance(value, (list, tuple)):
        for index, item in enumerate(value):
            pointer = _find_non_nfc_string(item, f"{path}/{index}")
            if pointer is not None:
                return pointer
    return None


def _escape_json_pointer(name: str) -> str:
    return name.replace("~", "~0").replace("/", "~1")


def collation_key(text: str) -> CollationKey:
    """
    Return a sort key for Vietnamese text: word by word, comparing letters (a ă â … d đ e ê …) before tones.

    The key is case-insensitive, so strings that differ only in case keep their order.
    """
    words = _fold_case(unicodedata.normalize("NFC", text)).split()
    return tuple(_word_collation_key(word) for word in words)


def _fold_case(text: str) -> str:
    # The Icelandic Ð looks like Đ, and older keyboards and converters produce it.
    return text.casefold().replace("ð", "đ")


def _word_collation_key(word: str) -> tuple[tuple[int, ...], tuple[int, ...]]:
    letters: list[int] = []
    tones: list[int] = []
    for char in word:
        marks = unicodedata.normalize("NFD", char)
        tone = max((_TONES.get(mark, 0) for mark in marks), default=0)
        bare = "".join(mark for mark in marks if mark not in _TONES)
        # A stray tone mark without a letter is ranked as a character of its own.
        letter = unicodedata.normalize("NFC", bare) or char
        letters.append(_RANK.get(letter, _rank_non_vietnamese_character(letter)))
        tones.append(tone)
    return tuple(letters), tuple(tones)


def _rank_non_vietnamese_character(char: str) -> int:
    # ASCII digits and punctuation sort before all letters, and foreign letters after them.
    point = ord(char[0])
    return point if point < min(_RANK.values()) else point + _FOREIGN_RANK_OFFSET


def search_form(text: str) -> str:
    """Normalise *text* for searching: lower case, no diacritics, ``đ`` as ``d``, and single spaces."""
    marks = unicodedata.normalize("NFD", text.casefold())
    bare = "".join(char for char in marks if not unicodedata.combining(char))
    return " ".join(bare.replace("đ", "d").split())


def display_number(number: Decimal | int, places: int | None = None) -> str:
    """Format a number with a decimal comma and dots between thousands: ``98,5``, ``11.920.000``."""
    grouped = f"{number:,}" if places is None else f"{number:,.{places}f}"
    return grouped.translate({ord(","): ".", ord("."): ","})


def display_date(day: date) -> str:
    """Format a date for display: ``21/11/2020``."""
    return f"{day.day:02}/{day.month:02}/{day.year:04}"


def display_moment(moment: datetime) -> str:
    """Format a date and time for documents, in Vietnam's time zone: ``08 giờ 00 ngày 21/11/2020``."""
    local = moment.astimezone(LOCAL)
    return f"{local:%H giờ %M} ngày {display_date(local.date())}"


def document_date(day: date) -> str:
    """
    Format a date for an official document (Decree 30/2020): ``ngày 05 tháng 02 năm 2021``.

    Only days below 10 and the months 1 and 2 get a leading zero.
    """
    month = f"{day.month:02}" if day.month in {1, 2} else str(day.month)
    return f"ngày {day.day:02} tháng {month} năm {day.year}"
