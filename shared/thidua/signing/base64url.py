"""Canonical base64url without padding, in which each byte string has exactly one encoding."""

from binascii import b2a_base64
from collections.abc import Callable
from typing import Final, cast

from pydantic import ConfigDict, TypeAdapter, ValidationError

# Twice as fast as strict decoders for standard base64, and equally strict about the last character's unused
# bits.
_ADAPTER: Final = TypeAdapter(bytes, config=ConfigDict(val_json_bytes="base64"))
_DECODE: Final = cast("Callable[[str], bytes]", _ADAPTER.validator.validate_strings)
_TO_URL: Final = bytes.maketrans(b"+/", b"-_")
_NOT_CANONICAL: Final = "not canonical base64url"


def encode_base64url(raw: bytes) -> str:
    """Encode bytes as base64url without padding."""
    return b2a_base64(raw, newline=False).translate(_TO_URL).rstrip(b"=").decode()


def decode_base64url(text: bytes | str) -> bytes:
    """
    Decode canonical base64url without padding.

    Raise ValueError for any text that `encode_base64url` would not produce.
    """
    segment = text if isinstance(text, str) else text.decode("ascii")
    # Pydantic would also accept padding and the standard base64 alphabet.
    if "=" in segment or "+" in segment or "/" in segment:
        raise ValueError(_NOT_CANONICAL)
    try:
        return _DECODE(segment)
    except ValidationError:
        raise ValueError(_NOT_CANONICAL) from None
