"""What each table of a staff workbook is about: its year, whether it lists the staff, and the year of each column."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, NamedTuple

from services.portal.importing.answers import column_property_key, table_key
from services.portal.importing.captions import periods_in
from services.portal.importing.cells import Problem
from services.portal.importing.prose import CITATION
from services.portal.importing.titles import (
    doubt_other_year,
    doubt_qualified_tables,
    is_outside_title,
)
from services.portal.importing.values import (
    parse_date,
    parse_periods,
    parse_references,
    parse_year,
)
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from thidua.deciding.same_name import name_identity
from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Table
lazy from thidua.words.years import YearKind

MAX_PAST: Final = 11
"""The number of years that a choice of year offers."""
LIST: Final = "danh-sach"
FURTHER: Final = "bo-sung"
_KINDS: Final = {
    LIST: Word("Danh sách cán bộ", "The list of staff"),
    FURTHER: Word("Số liệu thêm về người trong danh sách", "Further facts about those in the list"),
}
_UNDATED: Final = "theo-bang"
_AS_TABLE: Final = Word("Theo ô, dòng hoặc bảng", "That of the cell, row or table")
_YEAR: Final = re.compile(r"(?:19|20)\d\d")
_MONTH: Final = re.compile(r"(?:\btháng |\bT|(?<![\w/.-]))\d\d?(?:/| năm )20\d\d", re.IGNORECASE)
# The exceptions are a letter's date, its stock phrases and the name of the land registry.
_PROPOSED: Final = re.compile(
    r"\b(?:(?<!phòng )đăng k[ýí]|dự kiến|đề xuất|(?<!theo )đề nghị(?! của)"
    r"|kế hoạch (?:sáng kiến|khen thưởng|thi đua))\b",
    re.IGNORECASE,
)
_STATUS: Final = re.compile(
    r"(?<![\d.…_] )(?<![.…_])(?<!ngày )(?<!đến )\btháng \d\d?\b|^(?:T\d\d?|Q[1-4]|HK ?(?:[12]|II?))\b"
    rf"|\bđảng viên\b|{_PROPOSED.pattern}",
    re.IGNORECASE,
)
_OF_FEW: Final = frozenset({columns.INITIATIVES.key, columns.TITLES.key, columns.DISCIPLINED.key})
"""The facts whose own lists have only some of the staff."""
_WITHOUT_YEAR: Final = frozenset({columns.SEX.key, columns.REMARK.key})


class Column(NamedTuple):
    number: int
    key: str
    year: int | None
    heading: str
    """The lowest heading without its year, which may name a title, a class or a level."""
    whole: str


@dataclass(frozen=True, eq=False)
class Layout:
    """A table with the choices in force. Unless it ``is_dated``, its year is the file's."""

    table: Table
    year: int
    is_dated: bool
    is_list: bool
    columns: Sequence[Column]
    year_kind: YearKind

    @cached_property
    def years(self) -> dict[int, int | None]:
        """The year of each column, by its number."""
        return {column.number: column.year for column in self.columns}

    @cached_property
    def shape(self) -> set[tuple[str, int]]:
        """The field and year of each column that the file has."""
        kept = self.table.kept_fields
        return {
            (each.key, each.year or self.year)
            for each in self.columns
            if each.key in kept and each.number not in self.table.derived
        }

    @cached_property
    def persons(self) -> dict[tuple[str, ...], str]:
        """The name of each person, by their code and birth date followed by the words of that name."""
        found: dict[tuple[str, ...], str] = {}
        for row in self.table.rows():
            name = f"{row.cell(columns.SURNAME).text} {row.cell(columns.NAME).text}".strip()
            code = row.cell(columns.CODE).text
            if (name or code) and not (row.is_total or row.is_heading or row.number.isupper()):
                found[code, row.cell(columns.BIRTH).text, *name_identity(name)] = name or code
        return found

    @cached_property
    def names(self) -> set[tuple[str, ...]]:
        return set(map(name_identity, self.persons.values()))

    @cached_property
    def is_proposal(self) -> bool:
        """Whether a title or the sheet's name says that the list is only planned or proposed."""
        titles = (cell.single_line_text for cell in self.table.titles)
        return any(map(_PROPOSED.search, (self.table.grid.name, *titles)))

    @property
    def repeats_persons(self) -> bool:
        """Whether a person may have a row for each year, or under each title."""
        titles = self.table.columns.get(columns.TITLES.key, ())
        return columns.ROW_YEAR.key in self.table.columns or not self.table.derived.isdisjoint(
            titles
        )

    def appraises(self, year: int) -> bool:
        return any(
            each.key == columns.CLASS.key and (each.year or self.year) == year
            for each in self.columns
        )


def doubt_interim_tables(tables: Sequence[Table]) -> None:
    """Doubt each table whose title says that it is a month's, the Party's, or only planned or proposed."""
    doubt_qualified_tables(tables, _STATUS)


def has_persons(table: Table) -> bool:
    return not {columns.NAME.key, columns.CODE.key}.isdisjoint(table.columns)


def year_options(years: Iterable[int | None], latest: int, kind: YearKind) -> dict[str, Word]:
    """Return *years* and those up to *latest* as the options of a control."""
    offered = {*filter(None, years), *range(latest, latest - MAX_PAST, -1)}
    return {
        str(year): Word(kind.span(year), kind.span(year)) for year in sorted(offered, reverse=True)
    }


def latest_appraised_year(tables: Sequence[Table]) -> int | None:
    """Return the last year for which somebody has a class."""
    years = (
        column.year
        or parse_year(row.cell(columns.ROW_YEAR, inherit=True).text).value
        or max((period.last for period in parse_periods(text).value), default=of_table)
        for table in tables
        for of_table in [_stated_year(table)]
        for column in _columns_of(table)
        if column.key == columns.CLASS.key
        for row in table.rows()
        if (text := row.covering(column.number).text)
    )
    return max(filter(None, years), default=None)


def names_school_years(tables: Sequence[Table]) -> bool:
    """Return whether the appraisals are headed by school years, in a title, a column's heading or a column of years."""
    texts = (
        text
        for table in tables
        for number in table.columns.get(columns.CLASS.key, ())
        for text in (
            table.grid.name,
            *(cell.text for cell in table.titles),
            *table.header.levels[number],
            *(
                year
                for at in table.columns.get(columns.ROW_YEAR.key, ())
                for year in table.texts.get(at, ())
            ),
        )
    )
    return any(period.is_school for text in set(texts) for period in periods_in(text))


def settle_layouts(
    tables: Sequence[Table], year: int, file_year: int, saved_year: int | None, year_kind: YearKind
) -> list[Layout]:
    """
    Offer the choices about each table, and return the layouts, starting with the lists of staff.

    *year* is being decided. *file_year* is what the file alone suggests, so it stays when the user decides
    another. *saved_year* is the year for which this software saved the workbook, if it did.
    """
    ordered = sorted(tables, key=lambda table: _fitness_as_list(table, file_year), reverse=True)
    layouts: list[Layout] = []
    for table in ordered:
        own = _settle_year(table, year, file_year, year_kind)
        dated = [
            _settle_column(table, each, own, saved_year, year_kind) for each in _columns_of(table)
        ]
        is_dated = own != file_year or bool(_titled_year(table))
        layout = Layout(table, own, is_dated, not layouts, dated, year_kind)
        if has_persons(table):
            layout = replace(layout, is_list=_settle_kind(layout, layouts, file_year) == LIST)
        _doubt_headed_years(layout)
        layouts.append(layout)
    ranks: dict[Table, int] = {table: rank for rank, table in enumerate(ordered)}
    # Each part follows the one that it continues.
    for table in tables:
        if table.previous and table.previous.periods == table.periods:
            ranks[table] = ranks.get(table.previous, ranks[table])
    return sorted(
        layouts,
        key=lambda each: (-1 if each.is_list else ranks[each.table], each.table.grid.number),
    )


def _settle_kind(layout: Layout, before: Sequence[Layout], year: int) -> str:
    """Return whether a table is a part of the list. One with a part's columns, or with *year*'s classes, and other persons is."""
    table = layout.table
    key = table_key(table.grid, "loai")
    lists = [each for each in before if each.is_list]
    alike = [each for each in lists if each.shape == layout.shape]
    if not layout.repeats_persons:
        for other in alike:
            if shared := layout.persons.keys() & other.persons.keys():
                name = quoted(layout.persons[min(shared)])
                problem = Problem(
                    f"Bảng này và “{other.table.grid.label(english=False)}” có cùng các cột và đều có “{name}”. Hãy bỏ qua một bảng, hoặc chọn bảng này là",
                    f"This table and “{other.table.grid.label(english=True)}” have the same columns, and both have “{name}”. Leave one out, or say that this table is",
                )
                return table.account.ask(problem, _KINDS, key, "")
    is_apart = columns.NAME.key in table.columns and all(
        layout.names.isdisjoint(each.names) for each in lists
    )
    has_classes = all(each.appraises(year) for each in (layout, *lists))
    kind = LIST if alike or not before or (is_apart and has_classes) else FURTHER
    return table.account.assume(Problem("Bảng này là", "This table is"), _KINDS, kind, key)


def _doubt_headed_years(layout: Layout) -> None:
    """Highlight the latest column of classes if the title is of another year."""
    classes = [column for column in layout.columns if column.key == columns.CLASS.key]
    if classes and not layout.appraises(layout.year):
        last = max(classes, key=lambda column: column.year or 0)
        doubt_other_year(layout.table, layout.table.heading(last.number), last.year or layout.year)


def _years_of_heading(text: str) -> set[int]:
    """Return the first and last years of the periods or the date in a heading."""
    dated, rest = parse_date(parse_references(text).rest)
    years = {year for period in parse_periods(rest).value for year in period[:2]}
    return years or ({dated.year} if dated and not parse_references(text).value else set())


def _headed_year(text: str) -> int | None:
    years = _years_of_heading(text)
    return years.pop() if len(years) == 1 else None


def _titled_year(table: Table) -> int | None:
    for text in (table.grid.name, *table.subjects):
        if periods := periods_in(text):
            return periods[-1].last
        if month := _MONTH.search(CITATION.sub(" ", parse_references(text).rest)):
            return int(month[0][-4:])
    return None


def _answered_year(table: Table, key: str) -> int | None:
    answer = table.account.answers.get(key, "")
    return int(answer) if _YEAR.fullmatch(answer) else None


def _stated_year(table: Table) -> int | None:
    return _answered_year(table, table_key(table.grid, "nam")) or _titled_year(table)


def _columns_of(table: Table) -> list[Column]:
    found = []
    for number, key in sorted(table.meanings.items()):
        texts, answer = table.header.levels[number], column_property_key(table.grid, number, "nam")
        whole = " ".join(texts)
        year = _answered_year(table, answer) or _headed_year(whole)
        year = None if table.account.answers.get(answer) == _UNDATED else year
        found.append(Column(number, key, year, columns.without_years("".join(texts[-1:])), whole))
    return found


def _is_yearly(table: Table, column: Column) -> bool:
    spec = table.fields.get(column.key)
    return bool(spec and spec.repeats and not spec.is_ignored and spec.key not in _WITHOUT_YEAR)


def _fitness_as_list(table: Table, year: int) -> tuple[bool, bool, bool, bool, int]:
    years = [each.year or 0 for each in _columns_of(table) if each.key == columns.CLASS.key]
    is_earlier = max(years, default=0) < year > (_stated_year(table) or year)
    return (
        columns.NAME.key in table.columns,
        columns.ROW_YEAR.key not in table.columns,
        not is_earlier,
        bool(years) or table.columns.keys().isdisjoint(_OF_FEW),
        len(table.body),
    )


def _conflict_of_years(table: Table, file_year: int, *, needs_year: bool) -> Problem | None:
    titled = _titled_year(table)
    if titled and is_outside_title(table, titled):
        return Problem(
            "Tên trang tính và tiêu đề ghi năm khác nhau. Bảng là của năm nào?",
            "The sheet's name and its title give different years. Which is the table's?",
        )
    earlier = table.previous and _stated_year(table.previous)
    if needs_year and not titled and earlier not in {None, file_year}:
        return Problem(
            "Bảng không ghi năm, và có thể là phần tiếp của bảng trước. Bảng là của năm nào?",
            "The table has no year, and may continue the one before it. Which is its year?",
        )
    return None


def _settle_year(table: Table, year: int, file_year: int, kind: YearKind) -> int:
    account, key, titled = table.account, table_key(table.grid, "nam"), _titled_year(table)
    options = year_options((titled, _stated_year(table), year), file_year + 1, kind)
    needs_year = columns.ROW_YEAR.key not in table.columns and any(
        _is_yearly(table, column)
        and not column.year
        and column.key != columns.TITLES.key
        and column.number in table.texts
        for column in _columns_of(table)
    )
    if problem := _conflict_of_years(table, file_year, needs_year=needs_year):
        return int(account.ask(problem, options, key, "") or titled or file_year)
    if titled or year == file_year or not needs_year:
        problem = Problem("Năm của bảng", "The table's year")
        return int(account.assume(problem, options, str(titled or file_year), key))
    problem = Problem(
        f"Bảng không ghi năm và đã được đọc là của năm {kind.name(file_year)}, nhưng nay bạn xét năm {kind.name(year)}. Bảng là của năm nào?",
        f"The table has no year and was read as that of {kind.span(file_year)}, but you are now deciding {kind.span(year)}. Which is its year?",
    )
    return int(account.ask(problem, options, key, "") or file_year)


def _settle_column(
    table: Table, column: Column, year: int, saved_year: int | None, kind: YearKind
) -> Column:
    """Offer the choice of a column's year, in a table of *year*."""
    if not _is_yearly(table, column):
        return column
    account, heading = table.account, table.heading(column.number)
    key, headed = column_property_key(table.grid, column.number, "nam"), _headed_year(column.whole)
    options = {_UNDATED: _AS_TABLE} | year_options(
        (headed, column.year, saved_year), year + 1, kind
    )
    name, texts = quoted(column.whole), table.texts.get(column.number, ())
    _doubt_month(table, column)
    last = columns.LAST_YEAR.search(column.whole)
    if last and not headed and columns.ROW_YEAR.key not in table.columns:
        # The table may have been made after the year that it is about.
        vi = f"“{last[0]}” trong tên cột “{name}” là năm nào?"
        en = f"Which year is “{last[0]}” in the heading “{name}”?"
        guess = str(year - 1)
    elif (
        len(_years_of_heading(column.whole)) > 1
        and column.key != columns.TITLES.key
        and not all(parse_periods(text).value or words.mark_in(text) == "no" for text in texts)
    ):
        vi = f"Cột “{name}” gồm nhiều năm, mà có ô không ghi năm. Hãy chọn năm, hoặc ghi năm vào ô."
        en = f"The column “{name}” covers several years, and some cells have no year. Choose one, or add theirs."
        guess = ""
    elif column.key == columns.HOLD.key and texts and not headed and saved_year not in {None, year}:
        # Releases up to 0.5.0 wrote this heading without its year.
        vi = f"Cột “{name}” không ghi năm, và sổ được lưu khi xét năm {kind.name(saved_year)}."
        en = f"The column “{name}” has no year, and the workbook was saved for {kind.span(saved_year)}."
        guess = str(saved_year)
    else:
        account.assume(heading.problem("Năm", "Year"), options, str(headed or _UNDATED), key)
        return column
    account.ask(heading.problem(vi, en), options, key, guess)
    return column


def _doubt_month(table: Table, column: Column) -> None:
    """Doubt the results of a month. Its words are a date, so they are not among a heading's unknown ones."""
    spec, month = table.fields[column.key], _MONTH.search(parse_references(column.whole).rest)
    if month and spec.is_decisive and column.number in table.texts:
        problem = table.heading(column.number).problem(
            f"Tên cột ghi “{month[0]}”, nên có thể không phải kết quả của cả năm.",
            f"The heading says “{month[0]}”, so these may not be the year's results.",
        )
        table.doubt_meaning(column.number, problem)
