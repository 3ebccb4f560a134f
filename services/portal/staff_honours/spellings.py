"""The ways in which offices write appraisal classes, levels, titles and marks. Keys have no diacritics."""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

from services.portal.importing.cells import is_none_mark
from services.portal.importing.values import Parsed, parse_term, unknown_words
from thidua.excel.layout import normalise_words
from thidua.words.codes import WORDS, Word
lazy from thidua.contracts.units import Honour


def _by_spelling(**meanings: str) -> dict[str, str]:
    return {text: meaning for meaning, texts in meanings.items() for text in texts.split(", ")}


def _of_duties(*texts: str) -> str:
    return ", ".join(text + end for text in texts for end in ("", " nhiem vu", " nv"))


UNKNOWN: Final = "?"
BLANK: Final = "(ô trống)"
CITY: Final = "city"
"""A level that is a province's or, until the middle of 2025, a district's."""
PROPOSED: Final = "đề nghị"
CLASSES: Final = _by_spelling(
    excellent="xuat sac, suat sac, xs, htxsnv, " + _of_duties("hoan thanh xuat sac", "ht xuat sac", "hoan thanh suat sac", "hoan thanh xs", "ht xs", "htxs"),
    good="tot, httnv, " + _of_duties("hoan thanh tot", "ht tot", "htt"),
    completed="htnv, " + _of_duties("hoan thanh", "ht"),
    failed="khtnv, khong htnv, " + _of_duties("khong hoan thanh", "khong ht", "kht"),
    none="khong xep loai, khong danh gia, kxl, chua du thoi gian",
)  # fmt: skip
CLASS_NAMES: Final = {
    **WORDS["staff appraisal"],
    "none": Word("Không xếp loại", "Not appraised"),
    UNKNOWN: Word("Chưa rõ", "Unknown"),
}
SEX_NAMES: Final = {
    "male": Word("Nam", "Male"),
    "female": Word("Nữ", "Female"),
    UNKNOWN: CLASS_NAMES[UNKNOWN],
}
LEVEL_NAMES: Final = {"office": "cấp cơ sở", "province": "cấp tỉnh", "nation": "cấp toàn quốc"}
YES_NO: Final = {"yes": Word("Có", "Yes"), "no": Word("Không", "No")}
REACHES: Final = _by_spelling(
    office="co so, cs, so, truong, don vi, co quan",
    province="tinh, bo, tinh bo, toan tinh, tinh thanh pho, tinh tp",
    city="thanh pho, tp",
    nation="toan quoc, quoc gia, nha nuoc",
)
SEXES: Final = _by_spelling(male="nam, ong, m", female="nu, ba, f")
MARKS: Final = _by_spelling(
    yes="x, v, co, 1, dat, tang, dong y, true, cong nhan, duoc cong nhan, da cong nhan",
    no="khong, 0, khong co, khong tang, false, khong dat, khong cong nhan, khong duoc cong nhan, chua cong nhan",
)
SANCTIONS: Final = (
    "khien trach, canh cao, ha bac luong, giang chuc, cach chuc, buoc thoi viec, ky luat, ki luat"
)
DOUBT: Final = re.compile(
    r"\b(?:không|chưa|đang|chờ|đăng ký|dự kiến|đề nghị|(?:đã|mới) (?:nộp|gửi)|bị loại|trượt|thu hồi|h[uủ][yỷ] bỏ|bị tước)\b",
    re.IGNORECASE,
)
"""The words with which a cell may deny what it names."""
_NOTHING: Final = frozenset(
    {"chưa", "chưa có", "không xét", "không bình xét", "không xét thi đua", "cắt thi đua"}
)
_LEVELS: Final = {f"cap {words}": reach for words, reach in REACHES.items()}


def mark_in(text: str) -> str | None:
    """Return ``yes`` or ``no`` if a cell only ticks or denies its column."""
    if text in {"✓", "✔", "+", "☑", "☒"}:
        return "yes"
    return "no" if is_none_mark(text) else meaning_of(text, MARKS)


def may_be_mark(text: str) -> bool:
    """Return whether a text has too few letters to name anything, as "Ko" and "N/A" do."""
    return sum(map(str.isalpha, text)) <= len("Ko")


def lists_nothing(text: str) -> bool:
    """Return whether a cell for titles or initiatives says that there are none."""
    return mark_in(text) == "no" or text.casefold() in _NOTHING


def meaning_of(text: str, meanings: Mapping[str, str]) -> str | None:
    """Return what a text means, if all of it is one of the spellings in *meanings*."""
    words = normalise_words(text)
    return None if unknown_words(text, words) else meanings.get(words)


@lru_cache(maxsize=256)
def parse_reach(text: str) -> Parsed[str | None]:
    """Parse a level. Without the word "cấp", it must be all of the text, because "tỉnh" occurs in names too."""
    alone = meaning_of(text, REACHES)
    return Parsed(alone, "") if alone else parse_term(text, _LEVELS)


def spellings(title: Honour) -> list[str]:
    """Return the names by which a workbook may refer to a title."""
    names = (title.short, title.name_vi, *(title.also or "").split(","))
    return [words for name in names if (words := normalise_title(name))]


def normalise_title(text: str) -> str:
    """Return a title's words without diacritics, where "sĩ" and "sỹ" are the same."""
    return normalise_words(text).replace("chien sy", "chien si").removeprefix("danh hieu ")
