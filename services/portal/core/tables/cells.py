"""Grids of text, the values in their cells, and problems that name a cell."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final, NamedTuple

from thidua.excel.cells import CellFaultError, number_of
from thidua.excel.faults import quoted
from thidua.excel.scanning import column_letters

UNCALCULATED: Final = "#FORMULA!"
"""The text of a cell whose formula has no stored result."""
_FORMULA_ERROR: Final = re.compile(r"#[A-Z/0_]+[!?]?")
_THOUSANDS: Final = re.compile(r"[+-]?[1-9]\d{0,2}\.\d{3}")
_POINTS_WORDS: Final = re.compile(r"^tối đa:?\s*|\s*(?:điểm|đ)\.?$", re.IGNORECASE)
_BLANKS: Final = frozenset({"", "-", "–", "—"})


class Grid(NamedTuple):
    """
    A sheet or a Word table as rows of text. Positions count from zero.

    ``merged`` holds inclusive (top, left, bottom, right) areas, whose text is in the first cell. ``caption``
    is the paragraph above a Word table.
    """

    name: str
    rows: tuple[tuple[str, ...], ...]
    merged: tuple[tuple[int, int, int, int], ...] = ()
    hidden: tuple[int, ...] = ()
    caption: str | None = None

    def cell_text(self, row: int, column: int) -> str:
        """Return a cell's text, which is empty outside the grid."""
        cells = self.rows[row] if row < len(self.rows) else ()
        return cells[column] if column < len(cells) else ""


class Problem(NamedTuple):
    """An error, which stops a file import, or a warning about how a cell was interpreted."""

    vi: str
    en: str
    place: Cell | None = None
    is_error: bool = True

    def describe(self, english: bool) -> str:
        """Return the message, preceded by the cell's address."""
        message = self.en if english else self.vi
        return f"{self.place.address(english)}: {message}" if self.place else message


class CellError(Exception):
    """Raised when a cell does not hold the kind of value that its column needs."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(problem.en)
        self.problem = problem


class Cell(NamedTuple):
    """A cell's text and its position; ``column`` is ``None`` if the table has no such column."""

    text: str
    grid: Grid
    row: int
    column: int | None

    @property
    def single_line_text(self) -> str:
        """The text on one line."""
        return self.text.replace("\n", " ")

    def address(self, english: bool) -> str:
        """Return the position as the user's program shows it: ``C7`` in a sheet, row and column in Word."""
        row, column, name = self.row + 1, self.column, self.grid.name
        table, row_word, column_word, cell = (
            ("Table", "row", "column", "cell") if english else ("Bảng", "dòng", "cột", "ô")
        )
        if self.grid.caption is not None:
            where = f"{table} {name}, {row_word} {row}"
            return where if column is None else f"{where}, {column_word} {column + 1}"
        where = (
            f"{row_word} {row}" if column is None else f"{cell} {column_letters(column + 1)}{row}"
        )
        return f"{name}, {where}" if name else where[0].upper() + where[1:]

    def error(self, vi: str, en: str) -> Problem:
        """Return an import error that is located at this cell."""
        return Problem(vi, en, self)

    def warning(self, vi: str, en: str) -> Problem:
        """Return an import warning that is located at this cell."""
        return Problem(vi, en, self, is_error=False)

    def parse_name(self, limit: int = 300) -> str:
        """Return the text on one line; raise ``CellError`` if it is too long or a formula failed."""
        self._check_formula()
        if len(self.text) > limit:
            message = (
                f"Dài quá {limit} ký tự. Hãy rút ngắn.",
                f"Shorten it to {limit} characters.",
            )
            raise CellError(self.error(*message))
        return self.single_line_text

    def parse_number(self, digits: int = 5) -> Decimal | None:
        """Return a number with at most two decimals, or ``None`` for a blank; raise ``CellError`` for anything else."""
        self._check_formula()
        text = _POINTS_WORDS.sub("", self.single_line_text.strip("() "))
        if text in _BLANKS and self.single_line_text in _BLANKS:
            return None
        try:
            # Values have at most two decimals, so the dot in 1.000 separates thousands.
            value = number_of(text.replace(".", "") if _THOUSANDS.fullmatch(text) else text)
        except CellFaultError:
            value = None
        if value is None or abs(value) >= 10**digits or value != round(value, 2):
            given = quoted(self.single_line_text)
            raise CellError(
                self.error(
                    f"Không đọc được “{given}”. Hãy ghi một số, nhiều nhất hai chữ số thập phân, ví dụ 12,5.",
                    f"“{given}” cannot be read. Write one number with at most two decimals, such as 12.5.",
                )
            )
        return round(value, 2)

    def _check_formula(self) -> None:
        if _FORMULA_ERROR.fullmatch(self.text):
            raise CellError(
                self.error(
                    "Công thức chưa có kết quả. Hãy gõ giá trị vào ô, hoặc tính lại rồi lưu tệp.",
                    "The formula has no result. Type the value, or recalculate and save the file.",
                )
            )


def format_number(number: Decimal) -> str:
    """Format a number for a message, without trailing zeros and with a decimal comma."""
    return f"{number.normalize():f}".replace(".", ",")
