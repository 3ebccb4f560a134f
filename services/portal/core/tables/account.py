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

import re
from contextlib import contextmanager
from hashlib import sha256
from textwrap import shorten
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.core.tables.cells import PICTURE, CellError, Problem
from services.portal.core.tables.prose import is_label, may_change_row
from thidua.excel.faults import quoted
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

    from services.portal.core.tables.cells import Cell, Grid

IGNORE: Final = "-"
"""The answer that leaves out a table, row or column."""
YES: Final = "co"
BY_USER: Final = Word("Bạn đã chọn bỏ qua", "You left it out")
CHECKED: Final = Word("Số tổng, đã đối chiếu", "A total, which was checked")
TITLE: Final = Word("Tiêu đề, lời văn ngoài bảng", "Title or text outside the table")
SIGNATURE: Final = Word("Phần ký, ghi chú", "Signature block or remark")
REMARK: Final = Word("Ghi chú, sổ không lưu", "A remark that is not kept")
_MAX_QUOTED: Final = 8
_SENTENCE_END: Final = re.compile(r"(?:[;,]|(?<!\.)(?<!v\.v)\.)$")
_ODD_END: Final = re.compile(r"[^\w)\]>%‰+”’\"'…?.]$|_$|[^\w.)%”\"…]\.$")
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
        self.assumed: dict[str, tuple[Question, str]] = {}
        """The choices that need no answer but can be changed, each with the option in force."""
        self.notes: dict[Word, None] = {}
        self.totals: set[str] = set()
        """The computed totals, which the text around a table may repeat."""
        self.unread: set[tuple[int, int, int]] = set()
        """The cells of the open question about remarks."""
        self._asked: set[str] = set()
        for grid in self.grids:
            hidden = set(grid.hidden)
            for row, texts in enumerate(grid.rows):
                columns = range(len(texts)) if row in hidden else grid.hidden_columns
                self.ignore(_HIDDEN, (grid.cell(row, column) for column in columns))
        unseen = (text for grid in self.grids for text in (*grid.unseen, *_hidden_labels(grid)))
        if any(PICTURE in grid.unseen for grid in self.grids):
            self.note(
                "Tệp có hình ảnh. Chữ và bảng trong hình ảnh không được nhập.",
                "The file has pictures. Text and tables in them are not imported.",
            )
        if listed := _listed(text for text in unseen if text != PICTURE):
            self.note(
                f"Không nhập phần bị ẩn hoặc gạch bỏ trong tệp: {listed}.",
                f"What the file hides or strikes out is not imported: {listed}.",
            )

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

    def assume(
        self, problem: Problem, options: Mapping[str, Word], default: str, key: str = ""
    ) -> str:
        """Return the user's choice among *options* or else *default*, and offer the choice on the page."""
        key = key or f"hoi/{digest(problem.en, default)}"
        answer = self.answers[key] if self.answers.get(key) in options else default
        self.assumed[key] = Question(problem, key, options), answer
        return answer

    def tidy_name(self, cell: Cell) -> str:
        """Return a name without the punctuation of the list that it is in, and ask about any other sign at its end."""
        name = _SENTENCE_END.sub("", cell.single_line_text).rstrip()
        if _ODD_END.search(name):
            problem = cell.problem(
                f"Tên “{quoted(name)}” kết thúc bằng dấu “{name[-1]}”.",
                f"The name “{quoted(name)}” ends in “{name[-1]}”.",
            )
            self.confirm(problem, "Tên đúng như vậy", "The name is right")
        return name

    def note_reading(self, text: str, *results: str) -> None:
        """Tell the user what a text was split into, completed to or recognised as."""
        given, listed = quoted(" ".join(text.split())), "; ".join(f"“{one}”" for one in results)
        self.note(f"“{given}” được hiểu là: {listed}.", f"“{given}” is read as: {listed}.")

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
        """Ask about each row that has a cell without a mark, unless a question covers it, and about the remarks that had no effect."""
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
        self._ask_about_remarks(asked)

    def _ask_about_remarks(self, asked: Container[tuple[int, ...]]) -> None:
        """Ask one question about all text that was set aside and is more than a label."""
        cells = [
            (self.grids[number].cell(row, column), reason)
            for (number, row, column), reason in sorted(self.marks.items())
            if reason in {TITLE, SIGNATURE, REMARK} and (number, row) not in asked
        ]
        if plain := _listed(
            cell.single_line_text
            for cell, reason in cells
            if reason == REMARK and not may_change_row(cell.text)
        ):
            self.note(
                f"Sổ không lưu và không làm theo các ghi chú: {plain}.",
                f"These remarks are neither kept nor applied: {plain}.",
            )
        remarks = [
            cell
            for cell, reason in cells
            if (
                may_change_row(cell.text)
                if reason == REMARK
                else not is_label(cell.text, self.totals)
            )
        ]
        if not remarks:
            return
        listed = _listed(cell.single_line_text for cell in remarks)
        problem = Problem(
            f"Sổ không làm theo các ghi chú, lời văn này: {listed}. Nếu chúng làm thay đổi nội dung cần nhập, hãy sửa ô liên quan trong bảng bên dưới.",
            f"These remarks are not applied: {listed}. If they change what should be imported, edit the cells concerned in the table below.",
        )
        if not self.confirm(
            problem, "Tôi đã xem, nhập theo bảng", "I have read them; import the table"
        ):
            self.unread = {cell.position for cell in remarks}


def _hidden_labels(grid: Grid) -> Iterator[str]:
    """Yield the text of each hidden row, and the first text of each hidden column."""
    yield from (
        " ".join(filter(None, grid.rows[row])) for row in grid.hidden if row < len(grid.rows)
    )
    for column in grid.hidden_columns:
        texts = (grid.cell_text(row, column) for row in range(len(grid.rows)))
        yield next(filter(None, texts), "")


def _listed(texts: Iterable[str]) -> str:
    """Return the first few of *texts* in quotation marks."""
    distinct = list(dict.fromkeys(filter(None, map(str.strip, texts))))
    shown = ", ".join(f"“{shorten(text, 200, placeholder='…')}”" for text in distinct[:_MAX_QUOTED])
    return shown + (f" (+{len(distinct) - _MAX_QUOTED})" if distinct[_MAX_QUOTED:] else "")
