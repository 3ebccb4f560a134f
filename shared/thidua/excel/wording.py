"""Normalisation of Vietnamese names for comparison, ignoring case, tone mark placement and common abbreviations."""

import re
import unicodedata
from typing import Final

_TONES: Final = "\u0300\u0301\u0303\u0309\u0323"
_WORD: Final = re.compile(r"[^\W_]+")
_SECTOR_ABBREVIATIONS: Final = {
    "vh": "văn hóa",
    "tt": "thể thao",
    "dl": "du lịch",
    "gđ": "gia đình",
}
_DEPARTMENT: Final = re.compile(r"(s?)((?:vh|tt|dl|gđ)+)")
_IGNORED_WORDS: Final = frozenset({"và", "tỉnh", "tp"})
"""Words that appear in a unit's full name but not in its short name."""
_CITY: Final = re.compile(r"\bthành\s+phố\b")
"""The phrase for "city", which is ignored only as a whole, because *Thành* and *Phố* also occur in names."""


def comparable(text: str) -> str:
    """Normalise *text* so that different spellings of a name are equal, such as ``Văn  hoá`` and ``VĂN HÓA``."""
    words = _WORD.findall(unicodedata.normalize("NFC", text).casefold())
    return " ".join(map(_move_tone_to_end, words))


def comparable_unit(text: str) -> str:
    """
    Normalise a unit's name for comparison, expanding its abbreviations.

    ``Sở VHTTDL Lào Cai`` and ``Sở Văn hóa, Thể thao và Du lịch tỉnh Lào Cai`` give the same result.
    """
    words = []
    for word in _WORD.findall(_CITY.sub(" ", unicodedata.normalize("NFC", text).casefold())):
        short = _DEPARTMENT.fullmatch(word)
        if short:
            parts = re.findall("vh|tt|dl|gđ", short[2])
            words += ["sở"] * bool(short[1]) + [_SECTOR_ABBREVIATIONS[part] for part in parts]
        elif word not in _IGNORED_WORDS:
            words.append(word)
    return comparable(" ".join(words))


def _move_tone_to_end(word: str) -> str:
    """Move a syllable's tone mark to the end, so that ``hoá`` and ``hóa`` compare equal."""
    marks = unicodedata.normalize("NFD", word)
    return "".join(sorted(marks, key=lambda mark: mark in _TONES))
