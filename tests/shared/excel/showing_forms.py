"""
Two result forms whose cells display something other than their stored values; ``saved/`` has them in every format.

LibreOffice 7.4 produced ``nhu-hien.*`` and ``hoi-lai.*`` from this module's output: run ``python -m
tests.shared.excel.showing_forms FOLDER``, then ``soffice --convert-to`` there for .xlsx, and from that for
.xls, .ods and .csv.
"""

import sys
from datetime import datetime
from pathlib import Path
from typing import Any

from tests.shared.excel.workbooks import FIRST, column_of, edited, rules_2020, sheet_of
from thidua.excel.template import filled

RULES = rules_2020("ket-qua", "LCA")
DAY = datetime(2020, 11, 21)  # noqa: DTZ001 - a cell has no zone


def dressed(rows: list[tuple[Any, str, Any, str, Any, str]], *more: Any) -> bytes:
    """Return a result form with the given results, dates and notes, each with its cell's number format."""

    def dress(book: Any) -> None:
        sheet = sheet_of(book, "ket-qua")
        places = [column_of(sheet, name) for name in ("Kết quả", "Tính đến ngày", "Giải trình")]
        for row, cells in enumerate(rows, FIRST):
            for place, value, form in zip(places, cells[::2], cells[1::2], strict=True):
                cell = sheet.cell(row, place)
                cell.value, cell.number_format = value, form
        for change in more:
            change(sheet)

    named = [
        {"unit": "LCA", "target": one.code} for one, _ in zip(RULES.targets, rows, strict=True)
    ]
    return edited(filled(RULES, named), dress)


def as_shown() -> bytes:
    """Return a form with unambiguous formatting: percentages, rounding, thousands separators, leading zeros and dates."""
    return dressed(
        [
            (0.825, "0.0%", DAY, "dd/mm/yyyy", 203820000, "0000000000"),
            ("=900/11", "0.00", DAY, "yyyy\\-mm\\-dd", 203820000, "0000\\ 000\\ 000"),
            (-28.5, "0.0;(0.0)", "5/12/2020", "@", "Hai  dấu cách\nvà hai dòng", "General"),
            (1234567, "#,##0", "ngày 30 tháng 6 năm 2020", "@", "Đạt 100%", "General"),
        ]
    )


def to_be_asked() -> bytes:
    """Return a form with a result that its format hides, a formula error, a hidden row and merged cells."""

    def hide(sheet: Any) -> None:
        sheet.row_dimensions[FIRST + 2].hidden = True
        sheet.merge_cells(start_row=FIRST + 3, end_row=FIRST + 4, start_column=6, end_column=6)

    return dressed(
        [
            (0.825, "0%", DAY, "dd/mm/yyyy", '="Theo "&"QĐ 12"', "General"),
            ("=1/0", "0.00", DAY, "mmm\\ yyyy", None, "General"),
            (12.5, "0.0", DAY, "dd/mm/yyyy", None, "General"),
            (1234567, "#,##0,", DAY, "dd/mm/yyyy", "=NA()", "General"),
        ],
        hide,
    )


if __name__ == "__main__":
    folder = Path(sys.argv[1])
    (folder / "nhu-hien.xlsx").write_bytes(as_shown())
    (folder / "hoi-lai.xlsx").write_bytes(to_be_asked())
