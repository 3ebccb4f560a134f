"""The order in which names are listed: the Vietnamese alphabet, with numbers compared by value."""

import re
import unicodedata
from collections.abc import Mapping
from functools import lru_cache
from itertools import pairwise
from typing import Final, TypeAlias

from thidua.text import CollationKey, collation_key

NameKey: TypeAlias = tuple[tuple[CollationKey, int], ...]

_NUMBER_OR_WORD: Final = re.compile(r"(\d+)|([^\W\d_]+)")
_ROMAN_DIGITS: Final = {"I": 1, "V": 5, "X": 10}


@lru_cache(maxsize=8192)
def name_key(name: str) -> NameKey:
    """
    Return the sort key of a name, so that ``Phường 2`` precedes ``Phường 10``, and ``Cụm V`` precedes ``Cụm IX``.

    Punctuation is ignored, and so is case, except that Roman numbers are upper-case.
    """
    parts = _NUMBER_OR_WORD.findall(unicodedata.normalize("NFC", name))
    return tuple(
        ((), value) if (value := _roman_value(word)) else (_word_key(word), int(number or 0))
        for number, word in parts
    )


def _roman_value(word: str) -> int:
    """Return the value of a word that has only the letters I, V and X, or else 0."""
    if not set(word) <= _ROMAN_DIGITS.keys():
        return 0
    values = [_ROMAN_DIGITS[letter] for letter in word]
    return sum(-value if value < after else value for value, after in pairwise((*values, 0)))


_word_key: Final = lru_cache(maxsize=8192)(collation_key)


def sorted_by_name[K](choices: Mapping[K, str]) -> dict[K, str]:
    """Return a mapping from codes to names, ordered by name."""
    return dict(sorted(choices.items(), key=lambda choice: name_key(choice[1])))
