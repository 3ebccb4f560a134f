"""The comparison of Vietnamese names that are spelt in different ways."""

import unicodedata
from typing import Final

_TONE_MARKS: Final = "\u0300\u0301\u0303\u0309\u0323"


def is_same_name(name: str, other: str) -> bool:
    """Return whether two names differ at most in case, spacing and the place of a tone mark (``hóa``, ``hoá``)."""
    return name_identity(name) == name_identity(other)


def name_identity(name: str) -> tuple[str, ...]:
    """Return the words of a name in a form that is equal for the same names."""
    return tuple(
        "".join(sorted(word, key=_TONE_MARKS.__contains__))
        for word in unicodedata.normalize("NFD", name.casefold()).split()
    )
