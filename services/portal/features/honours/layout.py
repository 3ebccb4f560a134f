"""What each table of a staff workbook is about: its year, whether it lists the staff, and the year of each column."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.answers import IGNORE, column_property_key, table_key
from services.portal.core.tables.cells import Problem
from services.portal.core.tables.tables import LEAVE_OUT
from services.portal.core.tables.titles import doubt_qualified_tables, periods_in
from services.portal.core.tables.values import (
    parse_date,
    parse_periods,
    parse_references,
    parse_year,
)
from services.portal.features.honours import columns
from services.portal.features.honours import spellings as words
from thidua.excel.faults import quoted
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.portal.core.tables.tables import Table
    from thidua.words._years import YearKind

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
_STATUS: Final = re.compile(
    r"(?<![\d.…_] )(?<![.…_])(?<!ngày )(?<!đến )\btháng \d\d?\b|^(?:T\d\d?|Q[1-4]|HK ?(?:[12]|II?))\b"
    r"|\b(?:đảng viên|(?<!phòng )đăng k[ýí]|dự kiến|đề xuất|(?<!theo )đề nghị(?! của)"
    r"|kế hoạch (?:sáng kiến|khen thưởng|thi đua))\b",
    re.IGNORECASE,
)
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


def doubt_interim_tables(tables: Sequence[Table]) -> None:
    """Doubt each table whose title says that it is a month's, the Party's, or only planned or proposed."""
    for table in tables:
        # To leave out sanctions is no safe guess.
        if columns.DISCIPLINED.key in table.columns:
            doubt_qualified_tables([table], _STATUS)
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
    layouts = []
    for table in ordered:
        own = _settle_year(table, year, file_year, year_kind)
        problem = Problem("Bảng này là", "This table is")
        kind = LIST if table is ordered[0] else FURTHER
        if has_persons(table):
            kind = table.account.assume(problem, _KINDS, kind, table_key(table.grid, "loai"))
        dated = [
            _settle_column(table, each, own, saved_year, year_kind) for each in _columns_of(table)
        ]
        is_dated = own != file_year or bool(_titled_year(table))
        layouts.append(Layout(table, own, is_dated, kind == LIST, dated, year_kind))
    return sorted(layouts, key=lambda layout: not layout.is_list)


def _years_of_heading(text: str) -> set[int]:
    """Return the first and last years of the periods or the date in a heading."""
    dated, rest = parse_date(parse_references(text).rest)
    years = {year for period in parse_periods(rest).value for year in period[:2]}
    return years or ({dated.year} if dated and not parse_references(text).value else set())


def _headed_year(text: str) -> int | None:
    years = _years_of_heading(text)
    return years.pop() if len(years) == 1 else None


def _titled_year(table: Table) -> int | None:
    titles = (cell.text for cell in table.titles if "ngày" not in cell.text.casefold())
    for text in (table.grid.name, *titles):
        if periods := periods_in(text):
            return periods[-1].last
        if month := _MONTH.search(parse_references(text).rest):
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


def _fitness_as_list(table: Table, year: int) -> tuple[bool, bool, bool, int]:
    years = [each.year or 0 for each in _columns_of(table) if each.key == columns.CLASS.key]
    is_earlier = max(years, default=0) < year > (_stated_year(table) or year)
    return (
        columns.NAME.key in table.columns,
        columns.ROW_YEAR.key not in table.columns,
        not is_earlier,
        len(table.grid.rows),
    )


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
        options = {IGNORE: LEAVE_OUT, spec.key: spec.label}
        table.account.ask(problem, options, table.column_key(column.number), IGNORE)
