"""The sentences in a paper's blanks that name a unit, an award or an amount. In doubt, a sentence is among them."""

import re
import unicodedata
from collections import Counter
from collections.abc import Collection, Iterator
from typing import Final

from services.tools.auditing.names import title_names
from thidua.text import search_form
lazy from services.tools.auditing.facts import CycleEvents
lazy from thidua.audit.paper_differences import FilledBlank

_TERMS: Final = (
    "khen", "cờ thi đua", "danh hiệu", "huân chương", "huy chương", "kỷ niệm chương", "chiến sĩ", "chiến sỹ",
    "lao động tiên tiến", "lao động xuất sắc", "tiền thưởng", "mức thưởng", "lương cơ sở", "kinh phí",
    "triệu", "nghìn", "VND", "xếp hạng", "xếp loại", "trúng cử", "quyết nghị",
    "xếp thứ", "đứng thứ", "đứng đầu", "dẫn đầu", "hạng nhất",
)  # fmt: skip
_EXACT_TERMS: Final = re.compile(
    r"\b(?:bầu|cờ|hạng(?! mục)|giải (?:nhất|nhì|ba)|tặng|thưởng|tiền|ngàn|t[ỷỉ](?! lệ))\b|₫|\$",
    re.IGNORECASE,
)
"""Without their accents, these would be everyday words."""
_AMOUNT: Final = re.compile(r"\d[., ]\d{3}\b|\d{5}|\d ?(?:d|dong|vnd|usd|tr|trieu|k)\b")
_SURNAME: Final = re.compile(r"\bTriệu(?= (?:Văn|Thị) )")
"""A common surname is also the word for a million."""
_SENTENCE_END: Final = re.compile(r"(?<=[^A-ZĐ][.!?])(?<!\bT[px]\.)(?: /)? | / ")
"""An abbreviation such as “TP.” ends no sentence. The slash stands between paragraphs."""


class StatementFinder:
    """A search for the units and awards that *facts* know, under any name that they have had."""

    def __init__(self, facts: CycleEvents) -> None:
        units = facts.registry.units.values()
        names = {
            text for unit in units for name in unit.names for text in (name.name_vi, name.short_vi)
        }
        phrases = (
            *_TERMS,
            *(title.vi for title in title_names(facts).values()),
            *(unit.code for unit in units),
            *_short_forms(names),
        )
        self._phrases = {_plain_words(phrase) for phrase in phrases}
        full_names = (name.name_vi.split() for unit in units for name in unit.names)
        self._places = {
            _plain_words(" ".join(words[at:]))
            for words in full_names
            for at in range(1, len(words))
        }
        """A unit's name often ends with the place at which its papers are issued."""

    def find_in_blank(self, blank: FilledBlank) -> tuple[str, ...]:
        """Return the sentences with which a blank states a result."""
        if blank.is_amount:
            return (blank.text,)
        if blank.is_place and _plain_words(blank.text) in self._places:
            return ()
        return self.find(blank.text)

    def find(self, text: str) -> tuple[str, ...]:
        """Return the sentences of *text* that an auditor must read."""
        return tuple(filter(self._matters, _SENTENCE_END.split(text)))

    def _matters(self, sentence: str) -> bool:
        visible = "".join(letter for letter in sentence if unicodedata.category(letter) != "Cf")
        if _EXACT_TERMS.search(visible) or _AMOUNT.search(search_form(visible)):
            return True
        words = _plain_words(_SURNAME.sub("", visible))
        # A letter of another alphabet can look like one of a name.
        return not words.isascii() or any(phrase in words for phrase in self._phrases)


def _plain_words(text: str) -> str:
    return " ".join(["", *re.findall(r"\w+", search_form(text)), ""])


def _short_forms(names: Collection[str]) -> Iterator[str]:
    """Yield each name's last two words, and the first two that tell it from the others, as in “Sơn La” or “Tài chính”."""
    split = [tuple(name.split()) for name in names]
    beginnings = Counter(words[: at + 1] for words in split for at in range(len(words)))
    for words in split:
        yield " ".join(words[-2:])
        shared = sum(beginnings[words[: at + 1]] > 1 for at in range(len(words) - 1))
        yield " ".join(words[shared : shared + 2])
