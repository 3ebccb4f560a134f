"""The reader of the awards that units received before the log existed: one row per award, or one column per year."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import Cell, CellError, Problem
from services.portal.core.tables.numbering import split_number
from services.portal.core.tables.tables import NUMBER, ColumnSpec
from services.portal.features.importing import units
from thidua.excel.cells import CellFaultError, day_of
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from datetime import date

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
FIELDS: Final = (NUMBER, units.NAME, units.CODE, YEAR, TITLE, DECISION, DATE, ISSUER)

_YEAR: Final = re.compile(r"(?:năm(?: học)? )?(199\d|2[01]\d\d)(?: ?[-–] ?\d{4})?", re.IGNORECASE)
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


class ParsedAwards(NamedTuple):
    """The awards read from an imported table, in the table's order."""

    awards: list[ListedAward]
    problems: list[Problem]


def read_awards(tables: Iterable[Table], registry: Registry) -> ParsedAwards:
    """
    Parse units' past awards from an imported table.

    A blank unit or year cell repeats the value above it. A row that contains only a year sets the year for
    the rows below.
    """
    reading, directory = ParsedAwards([], []), units.UnitDirectory(registry)
    for table in tables:
        years = {
            column: match[1]
            for column, heading in enumerate(table.headings)
            if (match := _YEAR.fullmatch(heading.rpartition(" – ")[2]))
        }
        titled = (match[1] for text in table.titles if (match := _YEAR.search(text)))
        year, unit_row = next(titled, ""), None
        for row in table.rows(reading.problems):
            if row.is_total:
                continue
            if len(row.non_empty_cells) == 1 and _YEAR.fullmatch(
                split_number(row.non_empty_cells[0].single_line_text).text
            ):
                year = split_number(row.non_empty_cells[0].single_line_text).text
                continue
            unit_row = row if row.cell(units.NAME.key).text or unit_row is None else unit_row
            year = row.cell(YEAR.key).single_line_text or year
            try:
                for cell, of_year in _iter_awards_in_row(row, years, year, reading.problems):
                    unit = _find_unit(unit_row, registry, directory)
                    reading.awards.append(_read_award(row, unit, cell, of_year))
            except CellError as error:
                if error.problem not in reading.problems[-1:]:
                    reading.problems.append(error.problem)
    if not reading.awards and not any(problem.is_error for problem in reading.problems):
        reading.problems.append(
            Problem(
                "Không thấy khen thưởng nào. Hãy chọn cột danh hiệu, hoặc ghi mỗi năm thành một cột.",
                "No award was found. Choose the column of awards, or give each year its own column.",
            )
        )
    return reading


def _iter_awards_in_row(
    row: Row, years: dict[int, str], year: str, problems: list[Problem]
) -> Iterator[tuple[Cell, str]]:
    """Yield each award that a row names, with its year as written."""
    if years:
        cells = [(cell, years[cell.column]) for cell in row.non_empty_cells if cell.column in years]
    else:
        cells = [(row.cell(TITLE.key, inherit=True), year)]
        if not cells[0][0].text:
            problems.append(row.skipped_row_warning())
    for cell, of_year in cells:
        for text in re.split(r";|\n(?=[-+•A-ZĐ])", cell.text):
            if title := split_number(text.strip()).text.strip(" .-–"):
                yield cell._replace(text=title), of_year


def _find_unit(row: Row, registry: Registry, directory: units.UnitDirectory) -> str:
    cell, code = row.cell(units.NAME.key), units.parse_unit_code(row.cell(units.CODE.key))
    named = directory.find_codes_by_name(split_number(cell.single_line_text).text)
    if code in named or (code in registry.units and not named):
        return code
    if len(named) > 1:
        raise CellError(units.ambiguous_unit_error(cell, named))
    if not named:
        raise CellError(
            cell.error(
                f"Sổ chưa có đơn vị “{cell.single_line_text}”. Hãy sửa tên cho khớp, hoặc nhập danh sách đơn vị trước.",
                f"No unit is called “{cell.single_line_text}”. Correct the name, or import the list of units first.",
            )
        )
    return named[0]


def _read_award(row: Row, unit: str, title: Cell, year: str) -> ListedAward:
    match = _YEAR.fullmatch(year)
    if match is None:
        message = ("Hãy ghi năm thành tích, ví dụ 2023.", "Give the award's year, such as 2023.")
        raise CellError(row.cell(YEAR.key).error(*message))
    decision_cell, day = row.cell(DECISION.key, inherit=True), row.cell(DATE.key, inherit=True)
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
        raise CellError(day.error(*message)) from None
    issuer = row.cell(ISSUER.key, inherit=True).parse_name()
    return ListedAward(unit, int(match[1]), title.parse_name(), decision, decided_on, issuer, title)
