"""How many columns fit on a phone, and the groups in which a table is printed if it is too wide for A4 in landscape."""

from math import ceil
from typing import Final

MAX_PHONE_COLUMNS: Final = 3
_MOST_PER_SHEET: Final = 12
"""The units, or other headings, that fit beside the row headings. A unit can have two columns of points."""


def column_groups(count: int, repeated: int) -> list[list[int]]:
    """Return the places of the headings on each sheet, starting with the *repeated* ones, or nothing if all *count* fit on one."""
    others = range(repeated, count)
    if len(others) <= _MOST_PER_SHEET:
        return []
    size = ceil(len(others) / ceil(len(others) / _MOST_PER_SHEET))
    return [[*range(repeated), *others[at : at + size]] for at in range(0, len(others), size)]
