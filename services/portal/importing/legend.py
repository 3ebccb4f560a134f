"""The legend in which a sheet explains its abbreviations, such as ``"XC": xã chấm; "TC": tỉnh chấm``."""

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

from thidua.excel.layout import normalise_words
lazy from services.portal.importing.cells import Cell
lazy from services.portal.importing.tables import Table

_SHORT: Final = r"[A-ZĐ][A-ZĐ.]{1,7}"
_ENTRY: Final = re.compile(
    rf"(?<![\w.])((?:{_SHORT}, ?){{0,5}}{_SHORT})[\"”']?(?: ?[:=] ?| là )(?=\w)"
)
_MAX_LENGTH: Final = 1000
_LABEL: Final = re.compile(r"(?:(?:cac )?(?:tu |chu )?viet tat|ghi chu|chu thich)?")


class Entry(NamedTuple):
    """What a legend says about some abbreviations, which are given as by :func:`letters_of`."""

    abbreviations: list[str]
    meaning: str


class Legend(NamedTuple):
    """A cell that explains abbreviations. It ``is_only_entries`` if it says nothing else."""

    cell: Cell
    entries: list[Entry]
    is_only_entries: bool


def letters_of(abbreviation: str) -> str:
    """Return the same text for ``ĐT.X`` and ``ĐTX``."""
    return normalise_words(abbreviation).replace(" ", "")


def legends_of(table: Table) -> Iterator[Legend]:
    """Yield the legends above a table, and those that have a row of their own below its header."""
    rows = map(table.grid.filled_cells, range(table.header.end, len(table.grid.rows)))
    for cell in (*table.titles, *(cells[0] for cells in rows if len(cells) == 1)):
        label, *parts = _ENTRY.split(cell.text[:_MAX_LENGTH])
        entries = []
        is_only_entries = len(cell.text) <= _MAX_LENGTH and bool(
            _LABEL.fullmatch(normalise_words(label))
        )
        for names, text in zip(parts[::2], parts[1::2], strict=True):
            meaning, *remarks = re.split(r"[;.\n]", text)
            entries.append(Entry(list(map(letters_of, names.split(","))), meaning))
            is_only_entries &= not any(map(normalise_words, remarks))
        if entries:
            yield Legend(cell, entries, is_only_entries)
