"""The bearer tokens that an operator can require of a publisher in addition to its signature."""

import hashlib
from collections.abc import Mapping
from hmac import compare_digest
from typing import TypeAlias

from thidua.errors import SettingsError

TokenDigests: TypeAlias = Mapping[str, tuple[bytes, ...]]
"""The SHA-256 digests of each publisher's tokens, by publisher code."""


def read_tokens(text: str) -> dict[str, tuple[bytes, ...]]:
    """
    Parse the publisher token file and return the digests of each publisher's tokens.

    Each line holds a publisher code and a token; a code may have several equally valid tokens. The
    :class:`SettingsError` raised for a bad line gives its number, never its content.
    """
    tokens: dict[str, tuple[bytes, ...]] = {}
    for number, line in enumerate(text.splitlines(), 1):
        parts = line.split()
        if not parts or parts[0].startswith("#"):
            continue
        if len(parts) != 2 or len(parts[1]) < 16:  # noqa: PLR2004 - a code and an unguessable token
            raise SettingsError(
                "THIDUA_PUBLISHER_TOKENS",
                f"line {number}: expected a publisher's code and a token of at least 16 characters",
            )
        tokens[parts[0]] = (*tokens.get(parts[0], ()), _hash_token(parts[1]))
    return tokens


def is_publisher_token_missing(tokens: TokenDigests, publisher: str, presented: str | None) -> bool:
    """Return whether *publisher* needs a token and *presented* is none of its tokens."""
    digests, digest = tokens.get(publisher), _hash_token(presented or "")
    return digests is not None and not any([compare_digest(digest, known) for known in digests])  # noqa: C419 - compare all, so that timing leaks nothing


def _hash_token(token: str) -> bytes:
    return hashlib.sha256(token.encode()).digest()
