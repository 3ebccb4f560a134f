"""Detection of a form's heading row on a sheet, the position of each column, and columns that are not part of the form."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from thidua.excel.cells import Place, Raw, is_blank
from thidua.excel.columns import CODE_OF, Column
from thidua.excel.faults import Fault, SheetCode, quoted
from thidua.excel.scanning import column_letters
from thidua.excel.wording import comparable
lazy from thidua.excel.book import Sheet
lazy from thidua.excel.forms import Form

_MAX_HEADING_ROW: Final = 30
"""The number of rows from the top that are searched for headings."""
_ERROR_HEADING: Final = comparable("Lỗi")
_IN_BRACKETS: Final = re.compile(r"\([^)]*\)")
_NUMBERING: Final = re.compile(r"\(?(?:[A-Z]|\d{1,2})\)?(?:\s*=.*)?")
"""A column number below a heading, as used in statistical tables: ``A``, ``(1)``, ``(3)=(1)/(2)``."""


@dataclass(frozen=True, slots=True)
class Headings:
    """The 1-based heading row of a sheet and the positions of its columns."""

    row: int
    places: dict[str, int]
    """The 1-based number of each known column by heading; the headings of code columns start with ``CODE_OF``."""
    strange: tuple[int, ...]
    """The numbers of the columns whose heading is not part of the form."""
    twice: tuple[int, ...]


def _normalise_heading(raw: Raw) -> str:
    """Normalise a heading for comparison, dropping bracketed additions such as a unit of measure or a hint."""
    return comparable(_IN_BRACKETS.sub(" ", str(raw)))


def headings_of(form: Form, sheet: Sheet) -> Headings | None:
    """Find the row that best matches the form's headings; return ``None`` if no row has at least half of them."""
    wanted = {_normalise_heading(column.heading) for column in form.columns}
    rows = enumerate(sheet.cells[:_MAX_HEADING_ROW], 1)
    scores = [
        (len(wanted & {_normalise_heading(raw) for raw in cells}), -row) for row, cells in rows
    ]
    best, row = max(scores, default=(0, 0))
    return _locate_columns(form, sheet, -row) if best * 2 >= len(wanted) else None


def _locate_columns(form: Form, sheet: Sheet, row: int) -> Headings:
    known = {_normalise_heading(column.heading): column.heading for column in form.columns}
    known |= {
        _normalise_heading(CODE_OF + heading): CODE_OF + heading for heading in known.values()
    }
    places: dict[str, int] = {}
    strange, twice = [], []
    for number, raw in enumerate(sheet.cells[row - 1], 1):
        heading = known.get(_normalise_heading(raw))
        if heading is None:
            if _normalise_heading(raw) not in {"", _ERROR_HEADING}:
                strange.append(number)
        elif heading in places:
            twice += [] if heading.startswith(CODE_OF) else [number]
        else:
            places[heading] = number
    return Headings(row, places, tuple(strange), tuple(twice))


def first_row(sheet: Sheet, headings: Headings) -> int:
    """Return the 1-based number of the first data row, skipping a row of column numbers below the headings."""
    below = sheet.cells[headings.row] if headings.row < len(sheet.cells) else []
    texts = [
        f"{raw:g}" if isinstance(raw, float) else str(raw).strip()
        for raw in below
        if not is_blank(raw)
    ]
    numbered = len(texts) > 1 and all(map(_NUMBERING.fullmatch, texts))
    return headings.row + (2 if numbered else 1)


def faults_of(form: Form, sheet: Sheet, headings: Headings) -> list[Fault]:
    """
    Return the errors in a sheet's headings.

    A missing column was probably renamed, so the error points to any column that has data under an unknown
    heading.
    """

    def heading_location(number: int) -> Place:
        return Place(sheet.name, headings.row, number, str(sheet.raw(headings.row, number)))

    faults = [
        heading_location(number).fault(
            SheetCode.HEADING_TWICE, "một cột", sheet.raw(headings.row, number)
        )
        for number in headings.twice
    ]
    missing = [column for column in form.columns if column.heading not in headings.places]
    rows = range(headings.row + 1, len(sheet.cells) + 1)
    renamed = [
        number for number in headings.strange if any(sheet.is_filled(row, number) for row in rows)
    ]
    names = ", ".join(f"“{column.heading}”" for column in missing if not column.hidden)
    if names:
        faults += [
            heading_location(number).fault(
                SheetCode.HEADING_UNKNOWN, names, sheet.raw(headings.row, number)
            )
            for number in renamed
        ]
    needed = [column for column in missing if column.needed]
    if len(needed) > len(renamed):
        faults += [_missing_heading_fault(sheet, headings, column) for column in needed]
    return faults


def _missing_heading_fault(sheet: Sheet, headings: Headings, column: Column) -> Fault:
    return Fault(SheetCode.HEADING_MISSING, column.heading, "", sheet.name, headings.row)


def unread(sheet: Sheet, headings: Headings) -> Iterator[str]:
    """Yield the non-empty columns that the user added to the form, such as ``K “Ghi chú riêng”``."""
    known = set(headings.places.values()) | set(headings.twice)
    first = first_row(sheet, headings)
    for number in range(1, max(map(len, sheet.cells), default=0) + 1):
        heading = sheet.raw(headings.row, number)
        if number in known or _normalise_heading(heading) == _ERROR_HEADING:
            continue
        if any(sheet.is_filled(row, number) for row in range(first, len(sheet.cells) + 1)):
            yield f"{column_letters(number)} “{quoted(heading)}”"
