"""The check that a command's output has one language."""

import re

VIETNAMESE_LETTER = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")
ENGLISH_WORD = re.compile(
    r"(?<![\w/-])(the|is|of|and|not|was|with|expected)(?![\w/-])", re.IGNORECASE
)
# Not between figures ("3 / 10 GiB") or a pair of flags ("--verify / --no-verify").
SEPARATOR = re.compile(r" / (?![\d-])")


def assert_only(language: str, text: str) -> None:
    assert text.strip()
    assert not SEPARATOR.search(text), text
    if language == "vi":
        assert VIETNAMESE_LETTER.search(text), text
        assert not ENGLISH_WORD.search(text), text
    else:
        assert not VIETNAMESE_LETTER.search(text), text
