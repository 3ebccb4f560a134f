"""The names that users know for the codes in a refusal, such as those of titles and bonus items."""

from collections.abc import Iterator
from typing import Final

from pydantic import BaseModel

from thidua.words.codes import WORDS, Word

_STEMS: Final = {
    "muc-thuong": Word("mức thưởng", "bonus item"),
    "muc-tru": Word("mục điểm trừ", "minus item"),
    "muc-diem": Word("mục điểm", "bonus or minus item"),
    "chi-tieu": Word("chỉ tiêu", "target"),
    "han-che": Word("hạn chế", "shortcoming"),
    "doan": Word("tổ", "team"),
    "uy-vien": Word("ủy viên", "member"),
    "khoa": Word("khóa", "key"),
    "ky": Word("kỳ", "period"),
    "van-ban": Word("văn bản", "paper"),
    "danh-hieu": Word("danh hiệu", "title"),
    "phieu": Word("cuộc bỏ phiếu", "ballot"),
    "hoi-nghi": Word("hội nghị", "conference"),
}
"""The stems of the codes that the desk makes, such as ``chi-tieu-2``."""


def names_in(value: object, *, english: bool) -> Iterator[tuple[str, str]]:
    """Yield the code and name of each item in an event's data. A code without letters is a number that users know."""
    if isinstance(value, BaseModel):
        item = dict(value)
        code, name = item.get("code"), (english and item.get("name_en")) or item.get("name_vi")
        if isinstance(code, str) and name and code.islower():
            yield code, name
        value = tuple(item.values())
    if isinstance(value, tuple):
        for part in value:
            yield from names_in(part, english=english)


def generic_name(code: str) -> Word | None:
    """Return the words for a deadline's code or for one that the desk made, or ``None`` for any other text."""
    stem, _, number = code.rpartition("-")
    if stem in _STEMS and number.isdecimal():
        return Word(f"{_STEMS[stem].vi} số {number}", f"{_STEMS[stem].en} {number}")
    return WORDS["deadline"].get(code)
