"""The sentence with which the summary says what is taken from a table of a staff workbook."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.core.tables.values import parse_periods, parse_year
from services.portal.features.honours import columns
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.features.honours.layout import Column, Layout
    from thidua._honours.records import Record

_FACTS: Final = {
    columns.CLASS.key: Word("xếp loại", "classes"),
    columns.TITLES.key: Word("danh hiệu", "titles"),
    columns.INITIATIVES.key: Word("sáng kiến", "initiatives"),
    columns.DISCIPLINED.key: Word("kỷ luật", "discipline"),
    columns.HOLD.key: Word("tạm dừng xét", "holds"),
    columns.VOTES.key: Word("số phiếu", "votes"),
}


def describe_contents(layout: Layout, records: Sequence[Record]) -> Word:
    """Return a sentence such as "18 persons in 3 divisions; classes for 2025" about a table with these *records*."""
    persons = [record for record in records if record.recipient == "individual"]
    divisions = len({record.division for record in persons} - {""}) * layout.is_list
    vi, en = [], []
    if persons or not records:
        vi.append(f"{len(persons)} người" + f" thuộc {divisions} phòng, ban" * bool(divisions))
        en.append(
            _counted(len(persons), "person")
            + f" in {_counted(divisions, 'division')}" * bool(divisions)
        )
    if others := len(records) - len(persons):
        vi.append(f"{others} tập thể")
        en.append(_counted(others, "division"))
    for key, fact in _FACTS.items():
        own = [c for c in layout.columns if c.key == key and c.number in layout.table.texts]
        if own:
            years = ", ".join(
                map(
                    layout.year_kind.span, sorted({year for c in own for year in _years(layout, c)})
                )
            )
            vi.append(fact.vi + f" năm {years}" * bool(years))
            en.append(fact.en + f" for {years}" * bool(years))
    return Word("; ".join(vi), "; ".join(en))


def _counted(count: int, noun: str) -> str:
    return f"{count} {noun}" + "s" * (count != 1)


def _years(layout: Layout, column: Column) -> set[int]:
    """Return the years for which a column was read, or none if they vary with what its cells and their decisions say."""
    table = layout.table
    if column.year:
        return {column.year}
    if dated := table.columns.get(columns.ROW_YEAR.key):
        return {
            year
            for text in table.texts.get(dated[0], ())
            if (year := parse_year(text, layout.year_kind).value)
        }
    is_open = column.key == columns.TITLES.key or (
        column.key != columns.CLASS.key and columns.DECISION.key in table.columns
    )
    has_years = any(
        parse_periods(text).value or parse_year(text).value
        for text in set(table.texts[column.number])
    )
    return set() if is_open or has_years else {layout.year}
