"""The recognition of a unit in a file's name or title, where offices write it in full, in short or by initials."""

from __future__ import annotations

import re
from collections import Counter
from itertools import takewhile
from operator import eq
from typing import TYPE_CHECKING, Final

from thidua.excel._layout import normalise_words

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from thidua.excel.rules import Named

_ADDRESSEE: Final = re.compile(r"\b(?:kinh gui|noi nhan|cum truong|khoi truong)\b.*")
"""The end of a line that names the receiver of a document, and not its author."""
_MIN_INITIALS: Final = 3


def match_unit(units: Sequence[Named], lines: Iterable[str]) -> str | None:
    """
    Return the unit that the given lines of text name, if they name exactly one.

    A unit that is named only as the addressee is ignored, and so is a name that is part of a longer matching
    name.
    """
    text = " | ".join(_ADDRESSEE.sub("", normalise_words(line)) for line in lines)
    spans = [
        (code, match.span())
        for code, names in _spellings_by_unit(units).items()
        for name in names
        for match in re.finditer(rf"(?<!\w){' ?'.join(map(re.escape, name.split()))}(?!\w)", text)
    ]
    named = {
        code
        for code, (start, end) in spans
        if not any(
            span != (start, end) and span[0] <= start and end <= span[1] for _, span in spans
        )
    }
    return named.pop() if len(named) == 1 else None


def _spellings_by_unit(units: Sequence[Named]) -> dict[str, set[str]]:
    """Return each unit's names, and those of its abbreviations that no other unit shares."""
    names = {unit.code: _name_variants(unit, units) for unit in units}
    short = {unit.code: _abbreviations(unit.full) | _abbreviations(unit.name) for unit in units}
    uses = Counter(
        letters
        for code in names
        for letters in {text.replace(" ", "") for text in names[code] | short[code]}
    )
    return {
        code: names[code] | {text for text in short[code] if uses[text.replace(" ", "")] == 1}
        for code in names
    }


def _name_variants(unit: Named, units: Sequence[Named]) -> set[str]:
    """Return the ways to write a unit's name: its names, its code, and each name without the leading words shared with other units."""
    spellings = {normalise_words(text) for text in (unit.full, unit.name, unit.code)}
    for field in ("name", "full"):
        words = normalise_words(getattr(unit, field)).split()
        others = (
            normalise_words(getattr(other, field)).split() for other in units if other is not unit
        )
        shared = (sum(takewhile(bool, map(eq, words, other))) for other in others)
        # Two words are kept, because one syllable or a number occurs in too many texts.
        start = min(max(shared, default=0), max(len(words) - 2, 0))
        spellings.add(" ".join(words[start:]))
    return spellings - {""}


def _abbreviations(name: str) -> set[str]:
    """Return the spellings of a name by initials: ``SKHCN``, ``Sở KH&CN`` and ``KHCN`` for *Sở Khoa học và Công nghệ*."""
    words = [word for word in normalise_words(name).split() if word != "va"]
    initials = [word[0] if word.isalpha() else word for word in words]
    spellings = (initials, [*words[:1], *initials[1:]], initials[1:])
    return {" ".join(parts) for parts in spellings if len(parts) >= _MIN_INITIALS}
