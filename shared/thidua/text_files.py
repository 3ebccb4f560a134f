"""Decoding of text from users' files and pipes: byte order marks, UTF-16, and detection of encoding damage."""

import codecs
import re
from contextlib import suppress
from typing import Final

# UTF-32 comes before UTF-16 because its byte order mark starts with the UTF-16 one.
_BYTE_ORDER_MARKS: Final = (
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF32_LE, "utf-32-le"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_CODE_PAGES: Final = ("latin-1", "cp1252", "cp1258", "cp437")
_LOST_LETTER: Final = re.compile(r"\?[^\W\d_]|\?\?")
"""The pattern for a question mark inside a word, which suggests a lost letter. A trailing one may be punctuation."""


def as_utf8(raw: bytes) -> bytes:
    """
    Convert a text file's bytes to UTF-8 without a byte order mark.

    Notepad and PowerShell save UTF-16 or add a byte order mark. A file without a mark is returned unchanged.
    """
    for mark, encoding in _BYTE_ORDER_MARKS:
        if raw.startswith(mark):
            with suppress(UnicodeDecodeError):
                return raw[len(mark) :].decode(encoding).encode()
    return raw


def has_lost_letters(text: str) -> bool:
    """
    Return whether *text* was damaged by a code page that lacks Vietnamese letters.

    Two kinds of damage are detected. PowerShell 5 replaces each such letter in a pipe with a question mark. A
    program that decodes UTF-8 with a legacy code page turns one letter into two or three characters.
    """
    if "\ufffd" in text or any(_LOST_LETTER.search(w) for w in text.split() if "://" not in w):
        return True
    for page in _CODE_PAGES:
        with suppress(UnicodeError):
            if text.encode(page).decode() != text:
                return True
    return False
