"""The order in which names are listed: the Vietnamese alphabet, with numbers compared by value."""

from __future__ import annotations

import re
import unicodedata
from functools import lru_cache
from typing import TYPE_CHECKING, Final, TypeAlias, TypeVar

from thidua.text import CollationKey, collation_key

if TYPE_CHECKING:
    from collections.abc import Mapping

K = TypeVar("K")
NameKey: TypeAlias = tuple[tuple[CollationKey, int], ...]

_NUMBER_OR_WORD: Final = re.compile(r"(\d+)|([^\W\d_]+)")


@lru_cache(maxsize=8192)
def name_key(name: str) -> NameKey:
    """Return the sort key of a name, so that ``Phường 2`` precedes ``Phường 10``. Case and punctuation are ignored."""
    parts = _NUMBER_OR_WORD.findall(unicodedata.normalize("NFC", name))
    return tuple((_word_key(word), int(number or 0)) for number, word in parts)


_word_key: Final = lru_cache(maxsize=8192)(collation_key)


def sorted_by_name(choices: Mapping[K, str]) -> dict[K, str]:
    """Return a mapping from codes to names, ordered by name."""
    return dict(sorted(choices.items(), key=lambda choice: name_key(choice[1])))
