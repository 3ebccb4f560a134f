"""The comparison of two events' data, field by field."""

from collections.abc import Iterator, Mapping
from typing import Any, Final, NamedTuple

from pydantic import BaseModel

UNORDERED: Final = frozenset({"PledgeConcluded.signed", "PledgeConcluded.declined"})
"""The units are listed as they answered, which decides nothing."""
SKIPPED: Final = frozenset(
    {
        # A day of arrival and its event. The finding itself is in the field "holds".
        "Finding.fact",
        "Finding.event",
        # The second at which the ballot opened.
        "ElectionOpened.timestamp",
        # How often the result was restated.
        "EligibilityDeterminedV2.version",
    }
)


class FieldDifference(NamedTuple):
    """A field's path, the value that it would have without the loss, and the value that it has."""

    path: tuple[str, ...]
    would: object
    has: object


def find_differences(
    would: object, has: object, path: tuple[str, ...] = ()
) -> Iterator[FieldDifference]:
    """Yield the fields that differ."""
    if would == has:
        return
    first = _split(would)
    second = _split(has)
    if not first and not second:
        yield FieldDifference(path, would, has)
    for key in first | second:
        yield from find_differences(first.get(key), second.get(key), (*path, key))


def _split(value: Any) -> dict[str, object]:
    """Return the parts of a value by name, or none if it is compared as a whole."""
    if isinstance(value, Mapping):
        return {str(key): item for key, item in value.items()}
    if isinstance(value, tuple) and all(isinstance(row, BaseModel) for row in value):
        # A unit's row is compared with its own, wherever a ranking puts it.
        rows = {
            getattr(row, "unit", None) or getattr(row, "criterion", None) or "": row
            for row in value
        }
        if len(rows) == len(value):
            return rows
        return {str(number): row for number, row in enumerate(value, 1)}
    parts: dict[str, object] = {}
    for name, item in value if isinstance(value, BaseModel) else ():
        field = f"{type(value).__name__}.{name}"
        if field not in SKIPPED:
            parts[name] = sorted(item) if field in UNORDERED else item
    return parts
