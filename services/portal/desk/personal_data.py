"""
Detection of likely personal names, phone numbers and ID numbers, because the log is permanent.

A match only warns the signer: a street may be named after a person, and an office has a phone number.
"""

from __future__ import annotations

import re
from itertools import product
from typing import TYPE_CHECKING, Final, NamedTuple
from unicodedata import normalize

from services.portal.desk.forms import labels

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from services.portal.desk.forms import Field

_TONES: Final = ("", "\u0300", "\u0301", "\u0303", "\u0309", "\u0323")
_VOWELS: Final = (normalize("NFC", vowel + tone) for vowel, tone in product("AĂÂEÊIOÔƠUƯY", _TONES))
_UPPER: Final = "BCDĐFGHJKLMNPQRSTVWXZ" + "".join(_VOWELS)
_NAME: Final = f"[{_UPPER}][{_UPPER.lower()}]*"
_SURNAMES: Final = "Nguyễn|Trần|Lê|Phạm|Hoàng|Huỳnh|Phan|Vũ|Võ|Đặng|Bùi|Đỗ|Hồ|Ngô|Dương|Lý|Lò|Giàng|Vàng|Hà|Đinh|Trịnh|Mai|Đào|Nông"
PERSONAL_DATA_PATTERN: Final = "|".join(
    (
        # An honorific followed by at least two names; "đồng chí Giám đốc" is a job title.
        rf"(?:^|[\s,.:;(])(?:[Ôô]ng|[Bb]à|[Aa]nh|[Cc]hị|[Đđ]ồng chí|[Đđ]/[Cc])\s+{_NAME}(?:\s+{_NAME})+",
        rf"(?:{_SURNAMES})\s+(?:Văn|Thị)\s+{_NAME}",
        r"(?:^|[^\d.,])(?:0|\+84[\s.]?)\d(?:[\s.-]?\d){8,9}(?!\d)",
        r"(?:^|\D)0\d{11}(?!\d)",
        r"(?:CCCD|CMND|[Cc]ăn cước|[Đđ]ịnh danh|[Cc]hứng minh)\D{0,25}\d{9}",
    )
)
"""The pattern for personal data, shared with JavaScript. It avoids lookbehind, which old browsers lack."""
_PERSON: Final = re.compile(PERSONAL_DATA_PATTERN)
_FREE_TEXT_KINDS: Final = frozenset({"line", "text", "lines"})


class PersonalDataMatch(NamedTuple):
    """A text that looks like personal data, and the label of its field."""

    label: str
    text: str


def find_personal_data(fields: Iterable[Field]) -> tuple[PersonalDataMatch, ...]:
    """Return the texts in a form's free-text fields that look like personal data."""
    all_fields = tuple(fields)
    field_labels = dict(labels(all_fields))
    return tuple(
        PersonalDataMatch(field_labels[field.name], match[0].strip(" ,.:;(\n"))
        for field in _free_text_fields(all_fields)
        for match in _PERSON.finditer(field.text)
    )


def _free_text_fields(fields: Iterable[Field]) -> Iterator[Field]:
    for field in fields:
        if field.kind in _FREE_TEXT_KINDS:
            yield field
        yield from _free_text_fields(field.parts)
        for _, cells in field.rows:
            yield from _free_text_fields(cells)
