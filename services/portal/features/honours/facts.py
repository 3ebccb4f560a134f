"""A cell of a staff workbook with its year, and the questions that are asked once for all cells with the same text."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.core.tables.account import digest
from services.portal.features.honours import spellings as words
from thidua.excel.faults import quoted
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from services.portal.core.tables.account import Account
    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.tables import Row, Table
    from thidua._honours.records import Record

_PARTS: Final = re.compile(r"[;\n]")
_YES_NO: Final = {"yes": Word("Có", "Yes"), "no": Word("Không", "No")}
DOUBT: Final = re.compile(
    r"\b(?:không|chưa|đang|chờ|đăng ký|dự kiến|bị loại|trượt)\b", re.IGNORECASE
)
"""The words with which a cell may deny what it names."""


class Column(NamedTuple):
    number: int
    key: str
    year: int | None
    heading: str
    """The lowest heading, which may name a title, a class or a level."""
    whole: str


class Fact(NamedTuple):
    """A cell with what surrounds it. ``year`` is ``None`` if neither the column nor the row has one."""

    record: Record
    cell: Cell
    column: Column
    row: Row
    year: int | None
    table_year: int
    """The year in the table's title, or else ``decided_year``."""
    decided_year: int

    @property
    def likely_year(self) -> int:
        return self.year or self.table_year

    @property
    def account(self) -> Account:
        return self.row.table.account

    def items(self, history: dict[int, Any]) -> Iterator[str]:
        """Yield the items of the cell. If it says that there are none, note that in *history*."""
        if words.mark_in(self.cell.text) == "no":
            history.setdefault(self.likely_year, [])
        elif self.cell.text != words.UNKNOWN:
            yield from filter(None, (part.strip(" .-") for part in _PARTS.split(self.cell.text)))


def last_year(text: str) -> int | None:
    years = re.findall(r"(?<!\d)(?:19|20)\d\d(?!\d)", text)
    return int(years[-1]) if years else None


def year_of_table(table: Table) -> int | None:
    titles = (cell.text for cell in table.titles if "ngày" not in cell.text.casefold())
    found = (words.YEAR.findall(text) for text in (table.grid.name, *titles))
    return next((int(years[-1]) for years in found if years), None)


def columns_of(table: Table) -> list[Column]:
    return [
        Column(number, key, last_year(" ".join(texts)), texts[-1] if texts else "", " ".join(texts))
        for number, key in sorted(table.meanings.items())
        for texts in [table.header.levels[number]]
    ]


def choose(account: Account, cell: Cell, text: str, what: Word, options: Mapping[str, Word]) -> str:
    """Return what a text means, asking once for all cells that have it. The result is empty until it is answered."""
    name = quoted(text)
    problem = cell.problem(f"“{name}” là {what.vi} nào?", f"Which {what.en} does “{name}” mean?")
    return account.ask(problem, options, f"hoi/{digest(what.en, text.casefold())}")


def means_yes(account: Account, cell: Cell, vi: str, en: str, text: str = "") -> bool:
    """Return whether a text affirms what *vi* and *en* say, asking once for all cells that have it."""
    text = text or cell.single_line_text
    problem = cell.problem(
        f"“{quoted(text)}” có nghĩa là {vi} không?", f"Does “{quoted(text)}” mean {en}?"
    )
    key = f"hoi/{digest(en, text.casefold())}"
    return (words.mark_in(text) or account.ask(problem, _YES_NO, key)) == "yes"
