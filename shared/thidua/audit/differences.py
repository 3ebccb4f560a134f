"""A description of how a log entry differs from what the rules give."""

import json
from collections.abc import Iterator
from typing import Final

from thidua.language import both, concat, join

_MAX_LISTED: Final = 6
_MAX_VALUE_LENGTH: Final = 120
_ABSENT: Final = object()


def describe_differences(logged: object, expected: object) -> str:
    """List where two JSON values differ, in Vietnamese and English; empty if they are equal."""
    found = list(_differences(logged, expected, ""))
    listed = [
        concat(
            f"{path}: ",
            both("sổ ghi", "logged"),
            f" {_format(one)}, ",
            both("theo quy tắc", "expected"),
            f" {_format(other)}",
        )
        for path, one, other in found[:_MAX_LISTED]
    ]
    if len(found) > _MAX_LISTED:
        listed.append(
            concat(both("còn", "and"), f" {len(found) - _MAX_LISTED} ", both("chỗ khác", "more"))
        )
    return join("; ", listed)


def _differences(
    logged: object, expected: object, path: str
) -> Iterator[tuple[str, object, object]]:
    if isinstance(logged, list) and isinstance(expected, list):
        logged, expected = dict(enumerate(logged)), dict(enumerate(expected))
    if isinstance(logged, dict) and isinstance(expected, dict):
        for key in {**expected, **logged}:
            # The log's keys are untrusted, so they are escaped like its values.
            name = _format(key).strip('"')
            inner = f"{path}.{name}" if path else name
            yield from _differences(logged.get(key, _ABSENT), expected.get(key, _ABSENT), inner)
    elif logged != expected:
        yield path, logged, expected


def _format(value: object) -> str:
    text = "–" if value is _ABSENT else json.dumps(value, ensure_ascii=False)
    return text if len(text) <= _MAX_VALUE_LENGTH else f"{text[:_MAX_VALUE_LENGTH]}…"
