"""
Texts that look as if they held a person's name, telephone or identity number; the log is public for ever.

It is a question to whoever signs and refuses nothing: a street may bear a person's name, an office has a telephone.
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
PATTERN: Final = "|".join(
    (
        # Addressed as a person, then at least two names: "đồng chí Giám đốc" is an office.
        rf"(?:^|[\s,.:;(])(?:[Ôô]ng|[Bb]à|[Aa]nh|[Cc]hị|[Đđ]ồng chí|[Đđ]/[Cc])\s+{_NAME}(?:\s+{_NAME})+",
        rf"(?:{_SURNAMES})\s+(?:Văn|Thị)\s+{_NAME}",
        r"(?:^|[^\d.,])(?:0|\+84[\s.]?)\d(?:[\s.-]?\d){8,9}(?!\d)",
        r"(?:^|\D)0\d{11}(?!\d)",
        r"(?:CCCD|CMND|[Cc]ăn cước|[Đđ]ịnh danh|[Cc]hứng minh)\D{0,25}\d{9}",
    )
)
"""Read alike by Python and by the browsers' own expressions, the old ones too: nothing looks behind."""
_PERSON: Final = re.compile(PATTERN)
_WRITTEN: Final = frozenset({"line", "text", "lines"})


class Person(NamedTuple):
    """What looks like a person's data, and the label of its field."""

    label: str
    text: str


def persons_in(fields: Iterable[Field]) -> tuple[Person, ...]:
    """Whatever in the written *fields* of a form looks like a person's data."""
    known = tuple(fields)
    called = dict(labels(known))
    return tuple(
        Person(called[field.name], found[0].strip(" ,.:;(\n"))
        for field in _written(known)
        for found in _PERSON.finditer(field.text)
    )


def _written(fields: Iterable[Field]) -> Iterator[Field]:
    for one in fields:
        if one.kind in _WRITTEN:
            yield one
        yield from _written(one.parts)
        for _, cells in one.rows:
            yield from _written(cells)
