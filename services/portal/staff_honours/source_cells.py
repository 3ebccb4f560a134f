"""A cell of a staff workbook with its year, and the controls that all cells with the same text share."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from services.portal.importing.answers import digest
from services.portal.importing.values import (
    Parsed,
    parse_date,
    parse_periods,
    parse_references,
)
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.layout import Column, Layout, year_options
from thidua.words.codes import Word
from thidua.words.years import CALENDAR, YearKind
lazy from services.portal.importing.account import Account
lazy from services.portal.importing.cells import Cell, Problem
lazy from services.portal.importing.headers import ColumnSpec
lazy from services.portal.importing.tables import Row
lazy from thidua.honours.records import Record

_MAX_NAMED: Final = 5
_PARTS: Final = re.compile(r";|\n(?!\()")
_YEAR_LIST: Final = re.compile(
    r"(?<![\d/.-])20\d\d(?:(?:[;,] ?\d\d)+|(?:\. ?20\d\d)+)(?= ?(?:[;:(\n]|$))"
)


class SourceCell(NamedTuple):
    """A cell with what surrounds it. ``year`` is ``None`` if neither the column nor the row has one."""

    record: Record
    cell: Cell
    column: Column
    row: Row
    year: int | None
    layout: Layout
    decided_year: int

    @property
    def table_year(self) -> int:
        return self.layout.year

    @property
    def year_kind(self) -> YearKind:
        return self.layout.year_kind

    @property
    def likely_year(self) -> int:
        return self.year or self.table_year

    @property
    def account(self) -> Account:
        return self.row.table.account

    def items(self) -> Iterator[str]:
        """Yield the items of the cell."""
        if words.lists_nothing(self.cell.text):
            yield self.cell.text
        elif self.cell.text != words.UNKNOWN:
            # In "2022; 23" and "2022.2023" the signs separate years, not items.
            text = _YEAR_LIST.sub(lambda years: re.sub("[;.] ?", ", ", years[0]), self.cell.text)
            yield from filter(None, (part.strip(" .-") for part in _PARTS.split(text)))

    def of_its_year(self, cells: Iterable[Cell]) -> list[Cell]:
        """Return those of the row's *cells* whose column has no other year than this one."""
        years = self.layout.years
        return [cell for cell in cells if years.get(cell.column) in {None, self.column.year}]

    def decode(
        self, text: str, kind: Word, options: Mapping[str, Word], known: str | None, guess: str
    ) -> str:
        """Return the meaning of *text*, which stands for the cell or a part of it in the page's list of values."""
        cell = self.cell if text == self.cell.text else self.cell._replace(text=text)
        return self.account.decode(cell, kind, options, known, guess)


def parse_years(text: str, kind: YearKind = CALENDAR) -> Parsed[list[int]]:
    """Parse the years that a text states, or else that of its date. The numbers of documents state none."""
    dated, rest = parse_date(parse_references(text).rest)
    periods, rest = parse_periods(rest)
    years = [year for period in periods for year in range(period.first, period.last + 1)]
    return Parsed(years or ([dated.year_of(kind)] if dated else []), rest)


def years_of_row(row: Row, spec: ColumnSpec, kind: YearKind = CALENDAR) -> list[int]:
    """Return the different years in a row's cells for one field."""
    years = (
        year
        for cell in row.cells(spec, inherit=True)
        for year in parse_years(cell.single_line_text, kind).value
    )
    return list(dict.fromkeys(years))


def some_of(names: Iterable[str]) -> str:
    """Return the first few of the different *names*."""
    distinct = list(dict.fromkeys(names))
    return ", ".join(distinct[:_MAX_NAMED]) + "…" * (len(distinct) > _MAX_NAMED)


def ask_year(
    fact: SourceCell,
    problem: Problem,
    likely: Sequence[int],
    cause: object,
    guess: int | None = None,
) -> int | None:
    """Return the year that the user chose, once for all cells with the same *cause* and *likely* years."""
    options, key = (
        year_options(likely, fact.decided_year, fact.year_kind),
        f"hoi/{digest('year', cause, *likely)}",
    )
    answer = fact.account.ask(problem, options, key, str(guess or ""))
    return int(answer) if answer else None


def is_ticked(account: Account, cell: Cell, kind: Word, guess: str = "no") -> bool:
    """Return whether a cell affirms what *kind* says."""
    return account.decode(cell, kind, words.YES_NO, words.mark_in(cell.text), guess) == "yes"
