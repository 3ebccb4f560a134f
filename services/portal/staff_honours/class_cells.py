"""The reading of the cells that hold appraisal classes, and of the legends that explain them."""

import re
from collections.abc import Sequence
from typing import Any, Final

from services.portal.importing.cells import CellError, is_none_mark
from services.portal.importing.values import parse_periods
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.source_cells import SourceCell, is_ticked
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Table
lazy from services.portal.staff_honours.year_cells import YearReader

_SPELLINGS: Final = words.CLASSES | dict.fromkeys(
    ("chua danh gia", "chua dg", "chua xep loai", "chua xl"), words.UNKNOWN
)
_IN_PARTY: Final = re.compile(r" ?\((?:đảng viên|ĐV):? ([^()]+)\)$", re.IGNORECASE)
_LEGEND_START: Final = re.compile(r"^\W*(?:ghi chú|chú thích|quy ước) ?:", re.IGNORECASE)
_DEFINITION: Final = re.compile(
    r"\W*((?:mức |loại )?\w{1,3}) ?(?:[:=–-]| là ) ?(.+)", re.IGNORECASE
)


def _sign(text: str) -> str:
    return re.sub("^(?:mức|loại) ", "", text.casefold())


def _legend(table: Table) -> dict[str, str]:
    """Return the signs that the lines around a table define, as in "A: Hoàn thành xuất sắc; B: Hoàn thành tốt"."""
    legend: dict[str, set[str]] = {}
    for row in range(len(table.grid.rows)):
        if len(cells := table.grid.filled_cells(row)) != 1:
            continue
        parts = list(filter(str.strip, re.split(r"[;,.\n]", _LEGEND_START.sub("", cells[0].text))))
        defined = [
            (_sign(found[1]), value)
            for part in parts
            if (found := _DEFINITION.fullmatch(part))
            and (value := words.meaning_of(found[2], words.CLASSES))
        ]
        for sign, value in defined:
            legend.setdefault(sign, set()).add(value)
        if defined and len(defined) == len(parts):
            table.account.use(*cells)
    return {sign: values.pop() for sign, values in legend.items() if len(values) == 1}


class ClassReader:
    """A reader of classes, each for the year of its column or row, or for the years beside it."""

    def __init__(self, tables: Sequence[Table], years: YearReader) -> None:
        self._years = years
        self._legends = {table: _legend(table) for table in tables}

    def read(self, fact: SourceCell) -> None:
        """Add the classes in a cell to its record."""
        text = fact.cell.single_line_text
        headed = words.CLASSES.get(normalise_words(fact.column.heading))
        if headed and words.mark_in(text):
            is_marked = is_ticked(fact.account, fact.cell, words.CLASS_NAMES[headed])
            self._add(fact, headed if is_marked else "")
        elif dated := self._dated(fact, headed):
            for name, years in dated:
                value = self._meaning(fact, name) if name else headed
                for year in years:
                    self._add(fact, value, year)
        else:
            self._add(fact, self._meaning(fact, text))

    def _dated(self, fact: SourceCell, headed: str | None) -> list[tuple[str, list[int]]]:
        """Return the names in a cell with their years, or nothing if its years may be about something else."""
        if fact.year or not parse_periods(fact.cell.text).value:
            return []
        items = [
            (name, [year for first, last, _ in spans for year in range(first, last + 1)])
            for part in fact.items()
            for name, spans in self._years.dated_names(
                fact, part, fact.table_year, lambda name: self._known(fact, name), lambda _: True
            )
        ]
        is_dated = all(years and (name or headed) for name, years in items)
        is_known = all(not name or self._known(fact, name) for name, _ in items)
        return items if is_dated and (is_known or (items[1:] and not headed)) else []

    def _known(self, fact: SourceCell, text: str) -> str | None:
        if text in {"-", "–", "—", words.UNKNOWN}:
            return text if text == words.UNKNOWN else "none"
        if text and is_none_mark(text):
            return words.UNKNOWN
        legend = self._legends[fact.row.table]
        # The Party appraises its members separately. A poor class there may matter, so it stays in doubt.
        party = _IN_PARTY.search(text)
        if party and words.meaning_of(party[1], words.CLASSES) in {"good", "excellent"}:
            text = text[: party.start()]
        return legend.get(_sign(text)) or words.meaning_of(text, _SPELLINGS)

    def _meaning(self, fact: SourceCell, text: str) -> str:
        known = self._known(fact, text)
        return fact.decode(text, columns.CLASS.label, words.CLASS_NAMES, known, words.UNKNOWN)

    def _add(self, fact: SourceCell, value: Any, stated: int | None = None) -> None:
        if not value:
            return
        year, label = stated or fact.likely_year, words.CLASS_NAMES[value]
        dated = Word(
            f"{label.vi} {fact.year_kind.span(year)}", f"{label.en} {fact.year_kind.span(year)}"
        )
        fact.account.show(fact.cell, dated if stated else label)
        if value != words.UNKNOWN and fact.record.classes.setdefault(year, value) != value:
            name = fact.record.name
            vi = f"{name} có hai mức xếp loại khác nhau cho năm {fact.year_kind.name(year)}. Hãy sửa hoặc xóa một mức."
            en = f"{name} has two different classes for {fact.year_kind.span(year)}. Correct or clear one."
            raise CellError(fact.cell.problem(vi, en))
