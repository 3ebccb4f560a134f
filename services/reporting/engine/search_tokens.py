"""
The tokens that the search index stores, and the parser of what a user types into the search box.

The tokens are part of a read model, so a change to them needs a new version of the search projection.
"""

import re
import unicodedata
from collections.abc import Iterable
from functools import lru_cache
from hashlib import sha256
from typing import Final, NamedTuple

lazy from services.reporting.engine.full_text import SearchPhrase

# Fixed ranges, because the meaning of \w depends on the Unicode version of the Python that runs.
_WORD: Final = re.compile("[a-z0-9\u00e0-\u00f6\u00f8-\u1fff\u3040-\ud7ff]+")
_DIACRITICS: Final = re.compile("[\u0300-\u036f]+")
_QUOTATION_MARK: Final = re.compile('["“”„«»]')
_MAX_WORD_LENGTH: Final = 64
_RESERVED: Final = "qq"
"""The prefix of tokens that are not words. A word that starts with it is encoded, so the two never collide."""


def tokenise(text: str) -> SearchPhrase:
    """Return the words of *text* as ASCII tokens, without case or diacritics."""
    bare = _DIACRITICS.sub("", unicodedata.normalize("NFD", text.casefold()))
    # Old keyboard drivers type the Icelandic Ð for Đ.
    words = _WORD.findall(bare.replace("đ", "d").replace("ð", "d"))
    return tuple(_encode_word(word[:_MAX_WORD_LENGTH]) for word in words)


def _encode_word(word: str) -> str:
    is_plain = word.isascii() and not word.startswith(_RESERVED)
    return word if is_plain else f"{_RESERVED}w{word.encode().hex()}"


@lru_cache(maxsize=512)
def event_type_token(event_type: str) -> str:
    """Return the token that stands for all versions of an event type."""
    return f"{_RESERVED}t{''.join(event_type.split('.')[1:3]).replace('-', '')}"


def title_token(regulation: str, code: str) -> str:
    """Return the token that stands for a title of a *regulation*, which is named ``AUTHORITY/YEAR``."""
    return f"{_RESERVED}a{sha256(f'{regulation}/{code}'.encode()).hexdigest()[:12]}"


def indexed_words(texts: Iterable[str]) -> str:
    """Return the search tokens of several texts as one value, with separators so that no phrase matches across two texts."""
    return f" {_RESERVED} ".join(map(_joined_tokens, texts))


# Short texts such as legal bases and notes recur in many events.
@lru_cache(maxsize=1024)
def _joined_tokens(text: str) -> str:
    return " ".join(tokenise(text))


def contains_phrase(tokens: SearchPhrase, phrase: SearchPhrase) -> bool:
    """Return whether *phrase* occurs in *tokens*."""
    return f" {' '.join(phrase)} " in f" {' '.join(tokens)} "


class SearchQuery(NamedTuple):
    """
    A parsed search query.

    A result must contain all the *phrases*. Results that contain the *whole* query as one phrase are listed
    first.
    """

    phrases: tuple[SearchPhrase, ...]
    whole: SearchPhrase


def parse_query(text: str) -> SearchQuery | None:
    """
    Parse a search query, or return ``None`` if it has no words.

    Text in quotation marks is a phrase, and so is text without spaces, such as ``07/2019``. No other character
    has a special meaning.
    """
    parts: list[str] = []
    for index, part in enumerate(_QUOTATION_MARK.split(text)):
        parts += [part] if index % 2 else part.split()
    phrases = tuple(dict.fromkeys(filter(None, map(tokenise, parts))))
    return SearchQuery(phrases, tokenise(text)) if phrases else None
