"""Strict, unambiguous JSON parsing: UTF-8 only, no duplicate keys, integers only, and bounded depth."""

import json
import re
from collections.abc import Iterable, Iterator
from itertools import accumulate
from typing import Any, Final, NoReturn

from pydantic_core import from_json, to_json

from thidua.errors import MalformedError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape

MAX_BYTES: Final = 64_000
MAX_DEPTH: Final = 64
MAX_INTEGER: Final = 2**53 - 1
"""The largest integer that every JSON parser represents exactly (RFC 7493)."""

_MAX_DIGITS: Final = len(str(MAX_INTEGER)) + 1

# An unterminated string runs to the end, so that the pattern stays linear on any input.
_STRINGS: Final = re.compile(rb'"[^"\\]*+(?:\\.[^"\\]*+)*+(?:"|\\?\Z)', re.DOTALL)
_NOT_BRACKETS: Final = bytes(set(range(256)) - set(b"[]{}"))
_OPENING: Final = frozenset(b"[{")
_BACKSLASH: Final = ord("\\")

# Escapes that can produce strings that databases and encoders reject: surrogates and U+0000.
_UNSAFE_ESCAPE: Final = re.compile(rb"\\u(?:[dD][89a-fA-F]|0000)")


def parse_payload(raw: bytes, most_bytes: int = MAX_BYTES) -> dict[str, Any]:
    """
    Parse *raw* as a strict JSON object.

    It must be a single object in UTF-8, with unique keys at every level, only integers within ±(2^53 - 1),
    and at most 64 levels of nesting. Anything else raises MalformedError, and no other exception.
    """
    if len(raw) > most_bytes:
        raise MalformedError(
            Code.TOO_LARGE,
            "",
            given=Shape.BYTES(len(raw)),
            expected=Shape.AT_MOST_BYTES(most_bytes),
        )
    document = _parse_canonical(raw)
    if document is not None:
        return document
    # The number of opening brackets is an upper bound for the depth, so the exact depth is rarely needed.
    if raw.count(b"{") + raw.count(b"[") > MAX_DEPTH and _json_nesting_depth(raw) > MAX_DEPTH:
        raise MalformedError(
            Code.NESTING_TOO_DEEP,
            "",
            given=Shape.MORE_LEVELS,
            expected=Shape.AT_MOST_LEVELS(MAX_DEPTH),
        )
    try:
        document = _DECODER.decode(raw.decode())
    except UnicodeDecodeError as error:
        raise _invalid_json_error(
            given=Shape.OTHER_BYTES_AT_OFFSET(error.start), expected="UTF-8"
        ) from None
    except json.JSONDecodeError as error:
        raise _invalid_json_error(
            given=f"{error.msg} at character {error.pos}", expected="JSON"
        ) from None
    except _NonIntegerNumberError:
        raise _decimal_error(raw.decode()) from None
    if not isinstance(document, dict):
        raise _invalid_json_error(given=Shape.OTHER_VALUE, expected=Shape.JSON_OBJECT)
    if _UNSAFE_ESCAPE.search(raw) and not all(
        map(_has_no_nul_or_surrogate, _iter_strings(document))
    ):
        raise _invalid_json_error(given=Shape.SURROGATE_OR_NUL, expected=Shape.STORABLE_TEXT)
    return document


def _parse_canonical(raw: bytes) -> dict[str, Any] | None:
    """
    Parse JSON quickly if it is in canonical form; return ``None`` if the full parser is needed.

    The input is canonical if serialising the parsed value gives the same bytes. It then has no duplicate
    keys, escapes or whitespace. Most publishers send this form, and the full parser is three times slower.
    """
    if _BACKSLASH in raw:
        return None
    try:
        document = from_json(raw, allow_inf_nan=False)
    except ValueError:
        return None
    if type(document) is dict and _is_within_limits(document) and to_json(document) == raw:
        return document
    return None


def _is_within_limits(document: dict[str, Any]) -> bool:
    """Return whether all numbers are integers in range and there are at most ``MAX_DEPTH`` objects and lists."""
    containers: list[Iterable[Any]] = [document.values()]
    for values in containers:
        for value in values:
            # type() is faster than isinstance(), and this runs for every value, most of which are strings.
            kind = type(value)
            if kind is str:
                continue
            if kind is dict:
                containers.append(value.values())
            elif kind is list:
                containers.append(value)
            elif kind is float or (kind is int and not -MAX_INTEGER <= value <= MAX_INTEGER):
                return False
    return len(containers) <= MAX_DEPTH


def _invalid_json_error(given: str, expected: str) -> MalformedError:
    return MalformedError(Code.JSON_INVALID, "", given=given, expected=expected)


def _json_nesting_depth(raw: bytes) -> int:
    brackets = _STRINGS.sub(b"", raw).translate(None, _NOT_BRACKETS)
    return max(accumulate(1 if bracket in _OPENING else -1 for bracket in brackets), default=0)


def reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    fields = dict(pairs)
    if len(fields) != len(pairs):
        names = [name for name, _ in pairs]
        duplicate = next(name for name in names if names.count(name) > 1)
        shown = ascii(duplicate)[1:-1][:80]
        raise MalformedError(
            Code.DUPLICATE_MEMBER, shown, given=Shape.SAME_NAME_TWICE, expected=Shape.UNIQUE_NAMES
        )
    return fields


def parse_integer(digits: str) -> int:
    if len(digits) > _MAX_DIGITS or not -MAX_INTEGER <= (number := int(digits)) <= MAX_INTEGER:
        raise _invalid_json_error(
            given=Shape.NUMBER_BEYOND_2_53, expected=Shape.WHOLE_NUMBERS_WITHIN_2_53
        )
    return number


class _NonIntegerNumberError(Exception):
    """A non-integer number was found in the JSON. A second parse is needed to find out where."""


def _reject_decimal(_: str) -> NoReturn:
    raise _NonIntegerNumberError


def _decimal_error(text: str) -> MalformedError:
    """Return the error for the first non-integer number in *text*, with its path if the whole text can be parsed."""
    try:
        path = _path_of_decimal(json.loads(text, parse_int=str))
    except json.JSONDecodeError:
        path = None
    return MalformedError(
        Code.JSON_INVALID,
        path or "",
        given=Shape.DECIMAL_OR_INFINITE_NUMBER_AT(path)
        if path
        else Shape.DECIMAL_OR_INFINITE_NUMBER,
        expected=Shape.DECIMALS_AS_STRINGS,
    )


def _path_of_decimal(value: object) -> str | None:
    if isinstance(value, float):
        return ""
    children: Iterable[tuple[object, object]] = ()
    if isinstance(value, dict):
        children = value.items()
    elif isinstance(value, list):
        children = enumerate(value)
    for step, item in children:
        if (rest := _path_of_decimal(item)) is not None:
            name = str(step).replace("~", "~0").replace("/", "~1")
            return f"/{ascii(name)[1:-1][:80]}{rest}"
    return None


def _iter_strings(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, list):
        for item in value:
            yield from _iter_strings(item)
    elif isinstance(value, dict):
        yield from value
        for item in value.values():
            yield from _iter_strings(item)


def _has_no_nul_or_surrogate(text: str) -> bool:
    return "\0" not in text and not any("\ud800" <= char <= "\udfff" for char in text)


_DECODER: Final = json.JSONDecoder(
    object_pairs_hook=reject_duplicate_keys,
    parse_int=parse_integer,
    parse_float=_reject_decimal,
    parse_constant=_reject_decimal,
)
