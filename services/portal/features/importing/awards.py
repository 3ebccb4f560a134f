"""The reader of the awards that units received before the log existed: one row per award, or one column per year."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import Cell, CellError, Problem
from services.portal.core.tables.headers import NUMBER, ColumnSpec, ignored_columns
from services.portal.core.tables.numbering import split_number
from services.portal.core.tables.tables import find_tables
from services.portal.core.tables.titles import years_in
from services.portal.features.importing import units
from thidua.excel.cells import CellFaultError, day_of
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import date

    from services.portal.core.tables.account import Account
    from services.portal.core.tables.tables import Row, Table
    from thidua.deciding.registry import Registry

YEAR: Final = ColumnSpec(
    "year", Word("Năm thành tích", "Year"), "nam, nam khen thuong, nam thanh tich, nam hoc, year"
)
TITLE: Final = ColumnSpec(
    "title",
    Word("Danh hiệu, hình thức khen thưởng", "Award"),
    "danh hieu, hinh thuc khen thuong, danh hieu thi dua, hinh thuc, khen thuong, thanh tich, award",
    unlike="cap, co quan, quyet dinh",
)
DECISION: Final = ColumnSpec(
    "decision",
    Word("Số quyết định", "Decision"),
    "so quyet dinh, so qd, quyet dinh, so ngay quyet dinh, so ngay, so hieu, so, decision",
)
DATE: Final = ColumnSpec(
    "date",
    Word("Ngày quyết định", "Date"),
    "ngay quyet dinh, ngay qd, ngay ky, ngay ban hanh, ngay, date",
)
ISSUER: Final = ColumnSpec(
    "issuer",
    Word("Cấp khen thưởng", "Conferred by"),
    "cap khen thuong, co quan ban hanh, co quan quyet dinh, cap quyet dinh, cap khen, nguoi ky, issuer",
)
_OF_YEAR: Final = ColumnSpec(
    "of-year",
    Word("Khen thưởng của năm ghi ở tên cột", "Awards of the year in the heading"),
    repeats=True,
)
_OTHER: Final = ignored_columns("other", Word("Ghi chú", "Remark"), "ghi chu")
FIELDS: Final = (
    NUMBER,
    units.NAME,
    units.CODE,
    YEAR,
    TITLE,
    _OF_YEAR,
    DECISION,
    DATE,
    ISSUER,
    _OTHER,
)

_YEAR: Final = re.compile(r"(?:năm(?: học)? )?(199\d|2[01]\d\d)(?: ?[-–] ?\d{4})?", re.IGNORECASE)
_NONE: Final = re.compile(r"không(?: có| đạt| xét| được khen.*)?|chưa có|0|[-–—/]*", re.IGNORECASE)
_NEXT_AWARD: Final = re.compile(
    r";|\n(?=[-+•]|\d[.)] )|(?:\n|, )(?=Cờ |Bằng khen|Giấy khen|Huân chương|Huy chương|Kỷ niệm chương|Tập thể [Ll]ao động|Danh hiệu)"
)
_MIN_TITLE: Final = 2
_DATE_IN_DECISION: Final = re.compile(
    r",?\s*ngày (\d{1,2}[/.-]\d{1,2}[/.-]\d{4}|\d{1,2} tháng \d{1,2} năm \d{4})"
)


class ListedAward(NamedTuple):
    """An award that a registered unit received, as read from an imported table. A school year counts as the year it starts in."""

    unit: str
    year: int
    title: str
    decision: str
    decided_on: date | None
    issuer: str
    cell: Cell


def read_awards(account: Account, registry: Registry) -> list[ListedAward]:
    """
    Return the past awards in an upload.

    A blank unit or year cell repeats the value above it. A row that contains only a year sets the year for
    the rows below.
    """
    awards, directory = [], units.UnitDirectory(registry)
    tables = find_tables(account, FIELDS, _find_year_columns)
    for table in tables:
        titles = (*(cell.text for cell in table.titles), table.grid.name)
        years = next(filter(None, map(years_in, titles)), [])
        year, unit_row = str(years[0]) if len(set(years)) == 1 else "", None
        for row in table.rows():
            alone = split_number(row.filled[-1].single_line_text).text
            if row.is_total:
                row.ignore(Word("Dòng tổng", "Total row"))
                continue
            if len(row.filled) == 1 + bool(
                row.cell(NUMBER).text and row.filled[-1] != row.cell(NUMBER)
            ) and _YEAR.fullmatch(alone):
                year = alone
                account.use(*row.filled)
                continue
            unit_row = row if row.take(units.NAME).text or unit_row is None else unit_row
            year = row.take(YEAR).single_line_text or year
            with account.asking():
                for cell, of_year in _iter_awards_in_row(row, year):
                    if unit := _find_unit(unit_row, registry, directory):
                        awards.append(_read_award(row, unit, cell, of_year))
    if tables and not awards and not account.questions:
        account.ask(
            Problem(
                "Không thấy khen thưởng nào. Hãy chọn cột danh hiệu, hoặc ghi mỗi năm thành một cột.",
                "No award was found. Choose the column of awards, or give each year its own column.",
            )
        )
    return awards


def _find_year_columns(table: Table) -> None:
    for column, texts in enumerate(table.header.levels):
        is_detail = table.meanings.get(column) in {DECISION.key, DATE.key, ISSUER.key}
        if any(map(_YEAR.fullmatch, texts)) and not is_detail:
            table.meanings[column] = _OF_YEAR.key


def _iter_awards_in_row(row: Row, year: str) -> Iterator[tuple[Cell, str]]:
    """Yield each award that a row names, with its year as written."""
    cells = [(row.cell(TITLE, inherit=True), year)]
    for cell in row.cells(_OF_YEAR):
        years = years_in(row.table.heading(cell.column).text)
        cells.append((cell, str(years[-1]) if years else year))
    for cell, of_year in cells:
        row.table.account.use(cell)
        for text in _NEXT_AWARD.split(cell.text):
            title = split_number(text.strip()).text.strip(" .-–")
            if _NONE.fullmatch(title):
                continue
            if sum(map(str.isalpha, title)) < _MIN_TITLE:
                raise CellError(cell.problem("Hãy ghi tên danh hiệu.", "Write the award's name."))
            yield cell._replace(text=title), of_year


def _find_unit(row: Row, registry: Registry, directory: units.UnitDirectory) -> str:
    cell, code = row.cell(units.NAME), units.parse_unit_code(row.take(units.CODE))
    named = directory.find_codes_by_name(split_number(cell.single_line_text).text)
    if code in named or (code in registry.units and not named):
        return code
    if len(named) > 1:
        return units.choose_unit(row.table.account, cell, named)
    if not named:
        raise CellError(
            cell.problem(
                f"Sổ chưa có đơn vị “{cell.single_line_text}”. Hãy sửa tên cho khớp, hoặc nhập danh sách đơn vị trước.",
                f"No unit is called “{cell.single_line_text}”. Correct the name, or import the list of units first.",
            )
        )
    return named[0]


def _read_award(row: Row, unit: str, title: Cell, year: str) -> ListedAward:
    match = _YEAR.fullmatch(year)
    if match is None:
        message = ("Hãy ghi năm thành tích, ví dụ 2023.", "Give the award's year, such as 2023.")
        raise CellError(row.cell(YEAR).problem(*message))
    decision_cell, day = row.take(DECISION, inherit=True), row.take(DATE, inherit=True)
    decision = decision_cell.parse_name()
    if not day.text and (dated := _DATE_IN_DECISION.search(decision)):
        decision, day = decision.replace(dated[0], ""), decision_cell._replace(text=dated[1])
    try:
        decided_on = day_of(day.single_line_text) if day.text else None
    except CellFaultError:
        message = (
            "Hãy ghi ngày/tháng/năm, ví dụ 15/01/2024.",
            "Write day/month/year, such as 15/01/2024.",
        )
        raise CellError(day.problem(*message)) from None
    issuer = row.take(ISSUER, inherit=True).parse_name()
    return ListedAward(unit, int(match[1]), title.parse_name(), decision, decided_on, issuer, title)
