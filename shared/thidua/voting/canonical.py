"""Strict parsing and writing of canonical JSON, decimal numbers and hashes (Belenios 2.0 specification 4.1, 4.2, 4.15)."""

import json
from base64 import b64encode
from collections.abc import Sequence
from hashlib import sha256
from typing import Any, Final, NoReturn

from thidua.refusals.fact_phrases import Shape
from thidua.voting.faults import BallotFaultError

MOST_DIGITS: Final = 617
"""The maximum number of decimal digits in a serialised number, that of an element of a 2048-bit group."""
MOST_TEXT: Final = 64 * 1024 * 1024
_MAX_QUOTED_LENGTH: Final = 40
_MAX_INTEGER_DIGITS: Final = 10


def written(document: object) -> str:
    """Serialise *document* as compact JSON, keeping the field order and leaving non-ASCII characters unescaped."""
    return json.dumps(document, separators=(",", ":"), ensure_ascii=False)


def hex_hash(text: str | bytes) -> str:
    """Return the SHA-256 hash as 64 lower-case hexadecimal digits."""
    return sha256(text.encode() if isinstance(text, str) else text).hexdigest()


def short_hash(text: str) -> str:
    """Return the SHA-256 hash as 43 characters of unpadded base64, the format that identifies elections and votes."""
    return b64encode(sha256(text.encode()).digest()).decode().rstrip("=")


def parse(text: str, path: str) -> Any:
    """
    Parse *text* as JSON.

    Raise BallotFaultError for invalid JSON, duplicate field names, non-integer numbers and integers of more
    than ten digits.
    """
    if len(string(text, path)) > MOST_TEXT:
        raise BallotFaultError(path, Shape.AT_MOST_CHARACTERS(MOST_TEXT), f"{len(text)}")

    def reject_duplicate_fields(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        fields = dict(pairs)
        if len(fields) != len(pairs):
            raise BallotFaultError(path, Shape.UNIQUE_MEMBER_NAMES, Shape.NAME_TWICE)
        return fields

    def parse_integer(digits: str) -> int:
        if len(digits) > _MAX_INTEGER_DIGITS:
            raise BallotFaultError(
                path, Shape.AT_MOST_DIGITS(_MAX_INTEGER_DIGITS), f"{len(digits)}"
            )
        return int(digits)

    def reject_non_integer(_: str) -> NoReturn:
        raise BallotFaultError(path, Shape.WHOLE_NUMBERS, Shape.FRACTION_OR_INFINITY)

    try:
        return json.loads(
            text,
            object_pairs_hook=reject_duplicate_fields,
            parse_int=parse_integer,
            parse_float=reject_non_integer,
            parse_constant=reject_non_integer,
        )
    except json.JSONDecodeError, RecursionError:
        raise BallotFaultError(path, "JSON", shown(text)) from None


def require_canonical(text: str, document: object, path: str) -> None:
    """Raise BallotFaultError unless *text* is exactly the canonical serialisation of *document*."""
    if text != written(document):
        raise BallotFaultError(path, Shape.CANONICAL_TEXT, Shape.SAME_CONTENT_WRITTEN_OTHERWISE)


def members(
    value: object, path: str, *required: str, optional: Sequence[str] = ()
) -> dict[str, Any]:
    """
    Return *value* after checking that it is a JSON object with the expected fields.

    Every field listed in *required* must be present. Any other field must be listed in *optional*.
    """
    if not isinstance(value, dict):
        raise BallotFaultError(path, Shape.OBJECT, kind_of(value))
    for name in required:
        if name not in value:
            raise BallotFaultError(f"{path}/{name}", Shape.MEMBER, Shape.NOTHING)
    for name in value:
        if name not in required and name not in optional:
            raise BallotFaultError(path, Shape.NO_OTHER_MEMBERS, shown(name))
    return value


def items(value: object, path: str, count: int | None = None) -> list[Any]:
    """Return *value* after checking that it is a list, with exactly *count* items if *count* is given."""
    if not isinstance(value, list):
        raise BallotFaultError(path, Shape.LIST, kind_of(value))
    if count is not None and len(value) != count:
        raise BallotFaultError(path, Shape.ITEMS(count), f"{len(value)}")
    return value


def string(value: object, path: str) -> str:
    """Return *value* after checking that it is a string that can be encoded as UTF-8."""
    if not isinstance(value, str):
        raise BallotFaultError(path, Shape.TEXT, kind_of(value))
    try:
        value.encode()
    except UnicodeEncodeError:
        raise BallotFaultError(path, Shape.TEXT_THAT_UTF_8_CAN_HOLD, Shape.LONE_SURROGATE) from None
    return value


def integer(value: object, path: str, least: int, most: int) -> int:
    """Return *value* after checking that it is an integer within the inclusive bounds *least* and *most*."""
    if type(value) is not int or not least <= value <= most:
        raise BallotFaultError(path, Shape.NUMBER_BETWEEN(least, most), shown(repr(value)))
    return value


def decimal(value: object, path: str) -> int:
    """Parse a string of decimal digits without a sign or leading zeros."""
    if (
        not isinstance(value, str)
        or not 0 < len(value) <= MOST_DIGITS
        or not (value.isascii() and value.isdigit())
        or (value[0] == "0" and value != "0")
    ):
        raise BallotFaultError(path, Shape.DECIMAL_STRING, kind_of(value))
    return int(value)


def shown(text: str) -> str:
    """Quote *text* in ASCII and truncate it for use in an error message."""
    quoted = ascii(text[: _MAX_QUOTED_LENGTH + 1])
    return quoted if len(text) <= _MAX_QUOTED_LENGTH else f"{quoted[:_MAX_QUOTED_LENGTH]}…"


def kind_of(value: object) -> str:
    """Describe the JSON type of *value* for an error message, without revealing its content."""
    return {
        str: "text",
        int: "a number",
        bool: "a truth value",
        list: "a list",
        dict: "an object",
    }.get(type(value), "null")
