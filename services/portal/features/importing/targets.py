"""The reader of a pledge's targets."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import CellError, Problem
from services.portal.core.tables.numbering import split_number
from services.portal.core.tables.tables import NUMBER, ColumnSpec
from thidua.contracts.pledges import TargetV2
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.portal.core.tables.tables import Row, Table

NAME: Final = ColumnSpec(
    "name",
    Word("Tên chỉ tiêu", "Target"),
    "ten chi tieu, noi dung, noi dung chi tieu, chi tieu, chi tieu thi dua, noi dung thi dua, target",
    required=True,
)
MEASURE: Final = ColumnSpec(
    "measure", Word("Đơn vị tính", "Unit of measure"), "don vi tinh, dvt, don vi, measure"
)
VALUE: Final = ColumnSpec(
    "value",
    Word("Mức phấn đấu", "Value"),
    "muc phan dau, phan dau, ke hoach, muc dang ky, dang ky, chi tieu giao, muc tieu, so luong, gia tri, chi tieu, muc, value",
    required=True,
    unlike="thuc hien",
    is_numeric=True,
)
FIELDS: Final = (NUMBER._replace(headings="stt, tt, so tt, so thu tu, no"), NAME, MEASURE, VALUE)

_AT_MOST: Final = r"≤|<=?|không quá|không vượt quá|tối đa|dưới|at most"
_AT_LEAST: Final = r"≥|>=?|ít nhất|tối thiểu|trên|từ|đạt|at least"
_VALUE: Final = re.compile(
    rf"(?:(?P<most>{_AT_MOST})|{_AT_LEAST})?\s*(?P<number>-?\d(?:[\d., ]*\d)?)\s*"
    r"(?P<measure>[^\d]*?)\s*(?:trở lên|(?P<down>trở xuống))?",
    re.IGNORECASE,
)
_MAX_NAME: Final = 7000
_FIGURE_DIGITS: Final = 15


class ParsedTargets(NamedTuple):
    """The pledge targets read from an imported table, in order and numbered from one."""

    targets: tuple[TargetV2, ...]
    problems: list[Problem]


def read_targets(tables: Iterable[Table]) -> ParsedTargets:
    """
    Parse the targets of a pledge from an imported table.

    A target value is a minimum unless its text or the target's name says otherwise, as in ``không quá 5`` (at
    most 5).
    """
    targets: list[TargetV2] = []
    problems: list[Problem] = []
    for table in tables:
        heading = ""
        for row in table.rows(problems):
            parts, name = split_number(
                row.cell(NAME.key).single_line_text, row.cell(NUMBER.key).single_line_text
            )
            is_detail = bool(parts) and (parts[0].islower() or not parts[0].isalnum())
            heading = heading if is_detail else name.rstrip(":")
            if row.is_total or not row.cell(VALUE.key).text:
                problems.append(row.skipped_row_warning())
                continue
            try:
                # "- Quốc tế" means nothing without the line above it.
                full_name = f"{heading}: {name}" if is_detail and heading else name
                targets.append(_read_target(row, full_name, len(targets) + 1))
            except CellError as error:
                problems.append(error.problem)
    if not targets and not any(problem.is_error for problem in problems):
        problems.append(
            Problem("Không thấy chỉ tiêu nào có số.", "No target with a value was found.")
        )
    return ParsedTargets(tuple(targets), problems)


def _read_target(row: Row, name: str, number: int) -> TargetV2:
    cell, name_cell = row.cell(VALUE.key), row.cell(NAME.key)._replace(text=name)
    match = _VALUE.fullmatch(cell.parse_name())
    value = cell._replace(text=match["number"]).parse_number(_FIGURE_DIGITS) if match else None
    if match is None or value is None:
        raise CellError(
            cell.error(
                f"Không đọc được “{cell.single_line_text}”. Hãy ghi một số, ví dụ 95% hoặc không quá 3.",
                f"“{cell.single_line_text}” cannot be read. Write one number, such as 95% or at most 3.",
            )
        )
    if not name:
        raise CellError(name_cell.error("Thiếu tên chỉ tiêu.", "The target has no name."))
    measure = row.cell(MEASURE.key, inherit=True).parse_name() or match["measure"]
    if not measure:
        place = cell if row.cell(MEASURE.key).column is None else row.cell(MEASURE.key)
        message = ("Thiếu đơn vị tính, ví dụ % hoặc lượt.", "Add a unit of measure, such as %.")
        raise CellError(place.error(*message))
    is_limit = match["most"] or match["down"] or re.search(r"không (?:vượt )?quá$", name)
    return TargetV2(
        target=f"chi-tieu-{number}",
        name_vi=name_cell.parse_name(_MAX_NAME),
        measure=measure,
        value=value,
        sense="at-most" if is_limit else "at-least",
    )
