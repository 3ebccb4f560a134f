"""
The account of an import, in which every cell is used, ignored for a stated reason, or the subject of a question.

A reader marks the cells that it has understood. Whatever it leaves unmarked becomes a question, so a layout
that nobody foresaw cannot lose a value unnoticed. The user's answers are a flat mapping:

================================  =====================================================
``o/GRID/ROW/COLUMN``             the text that replaces a cell's
``dong/GRID/ROW``                 a row's meaning
``cot/LAYOUT/COLUMN``             a column's meaning, in every table with these headings
``bang/GRID``                     whether to read a table
``hoi/DIGEST``                    the choice that answers one question
================================  =====================================================
"""

from __future__ import annotations

from contextlib import contextmanager
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.core.tables.cells import CellError
from thidua.excel.faults import quoted
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from services.portal.core.tables.cells import Cell, Grid, Problem

IGNORE: Final = "-"
"""The answer that leaves out a table, row or column."""
YES: Final = "co"
BY_USER: Final = Word("Bạn đã chọn bỏ qua", "You left it out")
CHECKED: Final = Word("Số tổng, đã đối chiếu", "A total, which was checked")
_HIDDEN: Final = Word("Ẩn trong tệp", "Hidden in the file")


class Question(NamedTuple):
    """What the user must settle: by choosing one of ``options`` as the answer ``key``, or by editing the problem's cell."""

    problem: Problem
    key: str = ""
    options: Mapping[str, Word] | None = None


def cell_key(position: tuple[int, int, int]) -> str:
    """Return the key of the answer that edits a cell."""
    return "o/{}/{}/{}".format(*position)


def digest(*values: object) -> str:
    """Return a short name for *values*."""
    return sha256(repr(values).encode()).hexdigest()[:12]


class Account:
    """The grids of an upload with the user's edits, and what became of each cell."""

    def __init__(self, grids: Sequence[Grid], answers: Mapping[str, str]) -> None:
        self.answers = answers
        self.grids = [self._edited(grid._replace(number=n)) for n, grid in enumerate(grids)]
        self.tables: dict[int, Any] = {}
        """The ``Table`` of each grid that is read, by its number."""
        self.marks: dict[tuple[int, int, int], Word | None] = {}
        """The reason why a cell is ignored, or ``None`` if it is used."""
        self.questions: list[Question] = []
        self.answered: list[Question] = []
        self.notes: dict[Word, None] = {}
        self._asked: set[str] = set()
        for grid in self.grids:
            hidden = set(grid.hidden)
            for row, texts in enumerate(grid.rows):
                columns = range(len(texts)) if row in hidden else grid.hidden_columns
                self.ignore(_HIDDEN, (grid.cell(row, column) for column in columns))

    def _edited(self, grid: Grid) -> Grid:
        if not any(key.startswith("o/") for key in self.answers):
            return grid
        width = grid.width
        rows = tuple(
            tuple(
                self.answers.get(cell_key((grid.number, row, column)), grid.cell_text(row, column))
                for column in range(width)
            )
            for row in range(len(grid.rows))
        )
        return grid._replace(rows=rows)

    def use(self, *cells: Cell) -> None:
        """Mark cells as part of the result."""
        self.marks.update((cell.position, None) for cell in cells)

    def ignore(self, reason: Word, cells: Iterable[Cell]) -> None:
        """Mark cells as left out for a *reason*, unless they are accounted for already."""
        for cell in cells:
            self.marks.setdefault(cell.position, reason)

    def note(self, vi: str, en: str) -> None:
        """Tell the user something that needs no answer."""
        self.notes[Word(vi, en)] = None

    def ask(
        self, problem: Problem, options: Mapping[str, Word] | None = None, key: str = ""
    ) -> str:
        """Return the user's choice among *options*. Without one, leave the question open and return an empty string."""
        # The message holds the figures, so an answer lapses when they change.
        key = key or f"hoi/{digest(problem.en, problem.place and problem.place.position)}"
        answer = self.answers.get(key, "")
        answer = answer if options and answer in options else ""
        if key not in self._asked:
            self._asked.add(key)
            (self.answered if answer else self.questions).append(Question(problem, key, options))
        return answer

    def confirm(self, problem: Problem, vi: str, en: str) -> bool:
        """Return whether the user has accepted what *vi* and *en* propose."""
        return bool(self.ask(problem, {YES: Word(vi, en)}))

    @contextmanager
    def asking(self) -> Iterator[None]:
        """Turn a ``CellError`` into a question, and continue after the block."""
        try:
            yield
        except CellError as error:
            self.ask(error.problem)

    def close(self) -> None:
        """Ask about each row that has a cell without a mark, unless a question covers it."""
        places = [question.problem.place for question in self.questions]
        asked = {place.position[:2] for place in places if place}
        for number, table in self.tables.items():
            for row in range(len(table.grid.rows)):
                cells = table.grid.filled_cells(row) if (number, row) not in asked else ()
                for cell in cells:
                    if cell.position not in self.marks and cell.column not in table.unclear:
                        text = quoted(cell.single_line_text)
                        message = (f"Chưa hiểu “{text}”.", f"“{text}” was not understood.")
                        if not self.confirm(cell.problem(*message), "Bỏ qua ô này", "Leave it out"):
                            break
                        self.ignore(BY_USER, [cell])
