"""The sentences with which the summary says what is taken from a staff workbook."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from services.portal.importing.values import parse_periods, parse_year
from services.portal.staff_honours import columns
from services.portal.staff_honours.spellings import CLASS_NAMES, UNKNOWN
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from services.portal.staff_honours.layout import Column, Layout
lazy from thidua.honours.records import Record
lazy from thidua.words.years import YearKind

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
            format_count(len(persons), "person")
            + f" in {format_count(divisions, 'division')}" * bool(divisions)
        )
    if others := len(records) - len(persons):
        vi.append(f"{others} tập thể")
        en.append(format_count(others, "division"))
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


def describe_grants(records: Iterable[Record], year: int, kind: YearKind) -> Iterator[Word]:
    """Yield how many persons have each class in *year*, an initiative, and each title."""
    persons = [record for record in records if record.recipient == "individual"]
    if not persons:
        return
    total = len(persons)
    classes = Counter(
        CLASS_NAMES[each.classes.get(year, UNKNOWN)] for each in persons
    ).most_common()
    vi = ", ".join(f"{count} {name.vi.lower()}" for name, count in classes)
    en = ", ".join(f"{count} {name.en.lower()}" for name, count in classes)
    yield Word(f"Xếp loại năm {kind.name(year)}: {vi}.", f"Classes for {kind.span(year)}: {en}.")
    authors = Counter(when for each in persons for when, held in each.initiatives.items() if held)
    for when in sorted({year, *authors}, reverse=True):
        yield Word(
            f"{authors[when]}/{total} người có sáng kiến năm {kind.name(when)}.",
            f"{authors[when]} of {total} persons have an initiative in {kind.span(when)}.",
        )
    holders = Counter(
        title for each in persons for title in set[str]().union(*each.titles.values())
    )
    # An award in brackets is only kept.
    if listed := ", ".join(
        f"{title} {count}/{total}" for title, count in sorted(holders.items()) if title[0] != "("
    ):
        yield Word(f"Số người đã được tặng: {listed}.", f"Persons who hold a title: {listed}.")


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
