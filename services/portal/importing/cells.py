"""Grids of text, the values in their cells, and problems that name a cell."""

import re
from bisect import bisect_left
from decimal import ROUND_HALF_UP, Decimal
from typing import Final, NamedTuple

from thidua.excel.cells import CellFaultError, number_of
from thidua.excel.faults import quoted
from thidua.excel.scanning import column_letters

UNCALCULATED: Final = "#FORMULA!"
"""The text of a cell whose formula has no stored result."""
PICTURE: Final = "#PICTURE!"
"""The entry among a grid's unseen texts that says that its file has pictures."""
NUMERIC: Final = re.compile(r"[+-]?\d[\d.,]*")
POINTS: Final = re.compile(rf"{NUMERIC.pattern} ?(?:điểm|đ|/ ?\d{{1,3}})?", re.IGNORECASE)
"""A figure that may be points, such as 38, "38 điểm" or 38/40."""
_FORMULA_ERROR: Final = re.compile(r"#[A-Z/0_]+[!?]?")
_THOUSANDS: Final = re.compile(r"[+-]?[1-9]\d{0,2}\.\d{3}")
_POINTS_WORDS: Final = re.compile(r"\s*(?:điểm|đ)[.;]?$", re.IGNORECASE)
_BLANKS: Final = frozenset({"", "-", "–", "—"})


class Grid(NamedTuple):
    """
    A sheet or a Word table as rows of text. Positions count from zero.

    ``merged`` holds inclusive (top, left, bottom, right) areas, whose text is in the first cell. A document's
    table starts with the ``paragraphs`` above it, one in each row; a sheet has ``None``. ``number`` is the
    grid's position in the whole upload. ``unseen`` has the hidden and struck-out texts, which are not in the rows.
    ``dittos`` has the row, column and own text of each cell that says "as above"; the rows have the text above it.
    ``comments`` has the cells' comments in the same form, and ``displayed``, in order, the text that a spreadsheet shows
    for a formula whose stored result, which is in the rows, has more decimals.

    Two fields follow from the user's edits. ``sources`` gives each row's index in the file and, if that
    row was split, its part. ``added`` has the column and field of each value that was given for all rows.
    """

    name: str
    rows: tuple[tuple[str, ...], ...]
    merged: tuple[tuple[int, int, int, int], ...] = ()
    hidden: tuple[int, ...] = ()
    hidden_columns: tuple[int, ...] = ()
    paragraphs: int | None = None
    file: str = ""
    number: int = 0
    unseen: tuple[str, ...] = ()
    dittos: tuple[tuple[int, int, str], ...] = ()
    comments: tuple[tuple[int, int, str], ...] = ()
    displayed: tuple[tuple[int, int, str], ...] = ()
    sources: tuple[tuple[int, int], ...] = ()
    added: tuple[tuple[int, str], ...] = ()
    is_hidden: bool = False

    @property
    def width(self) -> int:
        return max(map(len, self.rows), default=0)

    def label(self, english: bool) -> str:
        """Return the names of the file and of the sheet or table."""
        table = f"{'Table' if english else 'Bảng'} {self.name}"
        return ", ".join(filter(None, (self.file, self.name if self.paragraphs is None else table)))

    def row_name(self, row: int) -> str:
        """Return the name of a row in the keys of answers."""
        source, part = self._origin(row)
        return f"{source}-{part}" if part else str(source)

    def row_label(self, row: int) -> str:
        """Return a row's number in the file, such as ``7``, or ``7.2`` for the second part of a split row."""
        source, part = self._origin(row)
        return f"{source + 1}.{part}" if part else str(source + 1)

    def _origin(self, row: int) -> tuple[int, int]:
        return self.sources[row] if row < len(self.sources) else (row, 0)

    def cell(self, row: int, column: int) -> Cell:
        return Cell(self.cell_text(row, column), self, row, column)

    def filled_cells(self, row: int) -> list[Cell]:
        """Return the file's visible cells of a row that have text."""
        texts = self.rows[row][: self.added[0][0]] if self.added else self.rows[row]
        return [
            Cell(text, self, row, column)
            for column, text in enumerate(texts)
            if text and column not in self.hidden_columns
        ]

    def cell_text(self, row: int, column: int) -> str:
        """Return a cell's text, which is empty outside the grid."""
        cells = self.rows[row] if row < len(self.rows) else ()
        return cells[column] if column < len(cells) else ""


class Problem(NamedTuple):
    """A message about an imported file, and the cell that it concerns."""

    vi: str
    en: str
    place: Cell | None = None
    refusal: str = ""
    """The code of the refusal that the message explains, if any."""

    def describe(self, english: bool, known: Cell | None = None) -> str:
        """Return the message, preceded by the cell's address unless that is the *known* cell."""
        message = self.en if english else self.vi
        if self.place is None or self.place == known:
            return message
        address = self.place.address(english, known.grid if known else None)
        return f"({address}) {message}" if known else f"{address}: {message}"


class CellError(Exception):
    """Raised when a cell does not hold the kind of value that its column needs."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(problem.en)
        self.problem = problem


class Cell(NamedTuple):
    """A cell's text and its position. A cell beyond the grid's width holds a value that the table has no column for."""

    text: str
    grid: Grid
    row: int
    column: int

    @property
    def position(self) -> tuple[int, int, int]:
        return self.grid.number, self.row, self.column

    @property
    def single_line_text(self) -> str:
        """The text on one line."""
        return self.text.replace("\n", " ")

    @property
    def displayed(self) -> str:
        """What the spreadsheet shows for a formula whose stored result has more decimals, or nothing."""
        place = self.row, self.column
        at = bisect_left(self.grid.displayed, place)
        return next((note[2] for note in self.grid.displayed[at : at + 1] if note[:2] == place), "")

    def address(self, english: bool, known: Grid | None = None) -> str:
        """Return the position as the preview shows it, such as ``C7``. The grid is named unless it is the *known* one."""
        row_word, cell_word = ("row", "cell") if english else ("dòng", "ô")
        where = (
            f"{cell_word} {column_letters(self.column + 1)}{self.grid.row_label(self.row)}"
            if self.column < self.grid.width
            else f"{row_word} {self.grid.row_label(self.row)}"
        )
        if known is not None and known.number == self.grid.number:
            return where
        name = self.grid.label(english)
        return f"{name}, {where}" if name else where[0].upper() + where[1:]

    def problem(self, vi: str, en: str) -> Problem:
        """Return a message about this cell."""
        return Problem(vi, en, self)

    def parse_name(self, limit: int = 300) -> str:
        """Return the text on one line; raise ``CellError`` if it is too long or a formula failed."""
        self._check_formula()
        if len(self.text) > limit:
            message = (
                f"Dài quá {limit} ký tự. Hãy rút ngắn.",
                f"Shorten it to {limit} characters.",
            )
            raise CellError(self.problem(*message))
        return self.single_line_text

    def parse_number(self, digits: int = 5) -> Decimal | None:
        """
        Return a number with at most two decimals, or ``None`` for a blank; raise ``CellError`` for anything else.

        The result of a formula is rounded to two decimals.
        """
        self._check_formula()
        text = _POINTS_WORDS.sub("", self.single_line_text.strip("() "))
        if text in _BLANKS and self.single_line_text in _BLANKS:
            return None
        try:
            # Values have at most two decimals, so the dot in 1.000 separates thousands.
            value = number_of(text.replace(".", "") if _THOUSANDS.fullmatch(text) else text)
        except CellFaultError:
            value = None
        if (
            value is not None
            and abs(value) < 10**digits
            and value != round(value, 2)
            and self.displayed
        ):
            value = value.quantize(Decimal("0.01"), ROUND_HALF_UP)
        if value is None or abs(value) >= 10**digits or value != round(value, 2):
            given = quoted(self.single_line_text)
            raise CellError(
                self.problem(
                    f"Không đọc được “{given}”. Hãy ghi một số, nhiều nhất hai chữ số thập phân, ví dụ 12,5.",
                    f"“{given}” cannot be read. Write one number with at most two decimals, such as 12.5.",
                )
            )
        return round(value, 2)

    def _check_formula(self) -> None:
        if _FORMULA_ERROR.fullmatch(self.text):
            raise CellError(
                self.problem(
                    "Công thức chưa có kết quả. Hãy gõ giá trị.",
                    "The formula has no result. Type the value.",
                )
            )


def format_number(number: Decimal) -> str:
    """Format a number for a message, without trailing zeros and with a decimal comma."""
    return f"{number.normalize():f}".replace(".", ",")


def is_none_mark(text: str) -> bool:
    """Return whether a text is blank, or only strikes its cell through, dots it or shows an empty box."""
    return not text.strip("-–—−/\\_.…☐□◻⬜ ")
