"""
The account of an import, in which every cell is used, ignored for a stated reason, or in doubt.

A reader marks the cells that it has understood. Whatever it leaves unmarked is in doubt, so a layout that
nobody foresaw cannot lose a value unnoticed. Each choice that a reader makes is a control on the review page.
"""

import re
from collections import Counter
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from textwrap import shorten
from typing import Any, Final, NamedTuple

from services.portal.importing.answers import (
    COLUMN_KEYS,
    HIDDEN,
    IGNORE,
    JOIN,
    RECORD_KEYS,
    ROW_KEYS,
    TABLE_KEYS,
    UNREAD_KEYS,
    VALUE_KEYS,
    YES,
    cell_key,
    digest,
    row_key,
    table_key,
    text_keys,
)
from services.portal.importing.cells import (
    PICTURE,
    Cell,
    CellError,
    Grid,
    Problem,
    is_none_mark,
)
from services.portal.importing.edits import edited, rearranged
from services.portal.importing.prose import is_label
from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.headers import Header

JOIN_LABEL: Final = Word("Nối vào dòng trên", "Join to the row above")
BY_USER: Final = Word("Bạn đã chọn bỏ qua", "You left it out")
CHECKED: Final = Word("Số tổng, đã đối chiếu", "A total, which was checked")
TITLE: Final = Word("Tiêu đề, lời văn ngoài bảng", "Title or text outside the table")
SIGNATURE: Final = Word("Phần ký, ghi chú", "Signature block or remark")
REMARK: Final = Word("Ghi chú, sổ không lưu", "A remark that is not kept")
_HEADINGS: Final = Word("Tiêu đề, đề mục chưa hiểu", "Titles and headings that are not understood")
_ROWS_STILL_COUNT: Final = Word(
    "các dòng bên dưới vẫn được nhập. Nếu có dòng không được tính, chẳng hạn vì mới chỉ là đề nghị, hãy bỏ qua từng dòng đó.",
    "the rows below them are still imported. Leave out each row that should not count, such as a mere proposal.",
)
_NOT_READ: Final = Word(
    "sổ không đọc các nội dung sau. Nếu chúng làm thay đổi kết quả, hãy sửa hoặc bỏ qua các dòng đó.",
    "these texts are not read. If they change the result, correct those rows or leave them out.",
)
_SEEN: Final = Word(
    "Tôi đã xem, không cần sửa gì thêm", "I have checked, and nothing more needs correcting"
)
_MAX_QUOTED: Final = 8
_SENTENCE_END: Final = re.compile(r"(?:[;,]|(?<!\.)(?<!v\.v)\.)$")
_ODD_END: Final = re.compile(r"[^\w)\]>%‰+”’\"'…?.]$|_$|[^\w.)%”\"…]\.$")
_HIDDEN: Final = Word("Ẩn trong tệp", "Hidden in the file")
_HIDDEN_CHOICES: Final = {
    IGNORE: Word("Bỏ phần bị ẩn", "Leave them out"),
    YES: Word("Đọc cả phần bị ẩn", "Read them too"),
}


class Control(NamedTuple):
    """
    A choice on the review page: one of ``options`` as the answer ``key`` or, without options, an edit of the problem's cell.

    The key decides where the page shows it. ``guess`` is the option that is filled in; without one, the user must decide.
    """

    problem: Problem
    key: str = ""
    options: Mapping[str, Word] | None = None
    guess: str = ""
    others: tuple[Cell, ...] = ()
    """The further cells to which the answer applies."""
    edit: str = ""
    """The key of the answer that edits all these cells, if they have the same text."""
    is_typed: bool = False
    """Whether the answer ``key`` is a text that the user types."""

    @property
    def is_structural(self) -> bool:
        """Whether it is about a table, a column or a row, and not about a value."""
        return self.key.startswith((TABLE_KEYS, *COLUMN_KEYS, ROW_KEYS))

    @property
    def unread(self) -> dict[str, list[Cell]]:
        """The cells that have each distinct text, if it is about cells that are not read."""
        found: dict[str, list[Cell]] = {}
        if self.key.startswith(UNREAD_KEYS) and self.problem.place:
            for cell in (self.problem.place, *self.others):
                found.setdefault(cell.single_line_text, []).append(cell)
        return found


class RecordField(NamedTuple):
    """A field of a resulting record, which the user can retype or, if it has ``options``, choose."""

    key: str
    text: str
    options: Mapping[str, Word] | None = None


class Account:
    """The grids of an upload with the user's edits, and what became of each cell."""

    def __init__(self, grids: Sequence[Grid], answers: Mapping[str, str]) -> None:
        self.answers = answers
        self._given = [rearranged(grid._replace(number=n), answers) for n, grid in enumerate(grids)]
        self.grids = [edited(grid, answers) for grid in self._given]
        self.tables: dict[int, Any] = {}
        """The ``Table`` of each grid that is read, by its number."""
        self.skipped: dict[int, Any] = {}
        """The same for the tables that are left out."""
        self.written: dict[tuple[int, int, int], str] = {}
        """The text of each cell that is read as blank, or of which a part went to another field."""
        self.contents: dict[int, Word] = {}
        """What is taken from each table, as the summary says it: "18 persons in 3 divisions, classes for 2025"."""
        self.marks: dict[tuple[int, int, int], Word | None] = {}
        """The reason why a cell is ignored, or ``None`` if it is used."""
        self.readings: dict[tuple[int, int, int], list[Word]] = {}
        """What a cell was read as, where that differs from its text."""
        self.dittos: dict[tuple[int, int, int], str] = {}
        """The file's own text in the cells that say "as above", unless the user has edited them."""
        self.doubts: list[Control] = []
        self.settled: dict[str, Control] = {}
        """The controls that are answered or need no answer, by key."""
        self.notes: dict[Word, None] = {}
        self.totals: set[str] = set()
        """The computed totals, which the text around a table may repeat."""
        self._asked: dict[str, dict[tuple[int, int, int], Cell]] = {}
        """The cells of each control, by its key."""
        self.unread_sheets: list[Grid] = []
        """The sheets whose names are not understood."""
        self._unread: dict[tuple[Word, Word], list[Cell]] = {}
        """The filled cells that are not read, by their column or kind of text and the advice about them."""
        self._with_hidden_cells = {
            number for number, grid in enumerate(grids) if any(_hidden_labels(grid))
        }
        for grid in self.grids:
            for row, column, text in grid.dittos:
                cell = self._given[grid.number].cell(row, column)
                if answers.keys().isdisjoint((cell_key(cell), *text_keys(cell))):
                    self.dittos[cell.position] = text
                    self.readings[cell.position] = [Word(f"= {cell.text}", f"= {cell.text}")]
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

    def use(self, *cells: Cell) -> None:
        """Mark cells as part of the result."""
        self.marks.update((cell.position, None) for cell in cells)

    def ignore(self, reason: Word, cells: Iterable[Cell]) -> None:
        """Mark cells as left out for a *reason*, unless they are accounted for already."""
        for cell in cells:
            self.marks.setdefault(cell.position, reason)

    def leave_out(self, cells: Iterable[Cell]) -> None:
        """Mark cells as dropped by the user, even if they were read, so that the summary names them."""
        self.marks.update((cell.position, BY_USER) for cell in cells)

    def leave_unread(self, subject: Word, cells: Iterable[Cell], advice: Word = _NOT_READ) -> None:
        """Make the user confirm that *cells* change nothing, once for all with the same *subject*."""
        self._unread.setdefault((subject, advice), []).extend(
            cell for cell in cells if not is_none_mark(cell.text)
        )

    def leave_headings_unread(self, cells: Iterable[Cell]) -> None:
        """Make the user confirm that the rows below these titles or headings count."""
        self.leave_unread(_HEADINGS, cells, _ROWS_STILL_COUNT)

    def show(self, cell: Cell, reading: Word | str) -> None:
        """Show under a cell what it was read as, unless its text says just that."""
        word = Word(reading, reading) if isinstance(reading, str) else reading
        text = cell.grid.cell_text(cell.row, cell.column)
        shown = self.readings.get(cell.position, [])
        is_same = word.vi.casefold() in {text.casefold(), text.replace(".", ",")}
        if not is_same and word not in shown:
            self.readings[cell.position] = [*shown, word]

    def read_as(
        self, cell: Cell, reading: Word | str, unknown: str, denial: Word | None = None
    ) -> bool:
        """
        Show a cell's reading, and doubt the *unknown* words that it leaves out, once for all cells that have them.

        Return whether the reading stands. It does not if the user chose the *denial*, which is the guess.
        """
        if unknown:
            vi, en = (reading, reading) if isinstance(reading, str) else reading[:2]
            text, words = quoted(cell.single_line_text), quoted(unknown)
            problem = cell.problem(
                f"Chưa hiểu “{words}” trong “{text}”. Phần còn lại được đọc là: {vi}.",
                f"“{words}” in “{text}” was not understood. The rest is read as: {en}.",
            )
            if words == text:
                problem = cell.problem(
                    f"Chưa hiểu “{text}”. Nếu bỏ qua các chữ đó, ô này được đọc là: {vi}.",
                    f"“{text}” was not understood. Without these words, the cell is read as: {en}.",
                )
            accept = Word(f"Bỏ qua “{words}”", f"Leave out “{words}”")
            table = self.tables.get(cell.grid.number)
            cause = digest(table and table.meanings.get(cell.column), unknown.casefold())
            options = ({IGNORE: denial} if denial else {}) | {YES: accept}
            if self.ask(problem, options, f"hoi/{cause}") == IGNORE and denial:
                self.show(cell, denial)
                return False
        self.show(cell, reading)
        return True

    def note(self, vi: str, en: str) -> None:
        """Tell the user something that needs no answer."""
        self.notes[Word(vi, en)] = None

    def ask(
        self,
        problem: Problem,
        options: Mapping[str, Word] | None = None,
        key: str = "",
        guess: str | None = None,
    ) -> str:
        """
        Return the user's choice among *options*. Without one, record a doubt and return an empty string.

        The *key* names the cause: all cells with the same key share one control. The page fills in the *guess*,
        by default the first option, so that must be the safe one. An empty guess makes the user decide.
        """
        # The message holds the figures, so an answer lapses when they change.
        key = key or f"hoi/{digest(problem.en, problem.place and cell_key(problem.place))}"
        answer = self.answers.get(key, "")
        answer = answer if options and answer in options else ""
        if key not in self._asked:
            guess = next(iter(options or ()), "") if guess is None else guess
            control = Control(problem, key, options, guess, is_typed=key.startswith(RECORD_KEYS))
            if answer:
                self.settled[key] = control
            else:
                self.doubts.append(control)
        self._applies(key, problem.place)
        return answer

    def assume(
        self, problem: Problem, options: Mapping[str, Word], default: str, key: str = ""
    ) -> str:
        """Return the user's choice among *options* or else *default*, and offer the choice without a highlight."""
        key = key or f"hoi/{digest(problem.en, default)}"
        control = Control(problem, key, options, default)
        if key not in self._asked:
            self.settled[key] = control
        self._applies(key, problem.place)
        return self.chosen(control)

    def state(self, problem: Problem, key: str, default: str, fits: Callable[[str], object]) -> str:
        """Return the text that the user typed, or else *default*. Unless it *fits*, it is in doubt and the result is empty."""
        text = self.answers.get(key, default)
        if key not in self._asked and fits(text):
            self.settled[key] = Control(problem, key, guess=text, is_typed=True)
        elif key not in self._asked:
            self.doubts.append(Control(problem, key, is_typed=True))
        self._applies(key, problem.place)
        return text if fits(text) else ""

    def decode(
        self,
        cell: Cell,
        kind: Word,
        options: Mapping[str, Word],
        known: str | None,
        guess: str = "",
    ) -> str:
        """
        Return the meaning of a coded value of some *kind*, such as a class. The page lists each distinct text once.

        A value that is not *known* is in doubt, with the *guess* filled in, and means nothing until that is accepted.
        """
        text = cell.single_line_text
        key = f"{VALUE_KEYS}{digest(kind.en, text.casefold(), known)}"
        problem = cell.problem(kind.vi, kind.en)
        if known:
            return self.assume(problem, options, known, key)
        return self.ask(problem, options, key, guess)

    def field(
        self, record: str, name: str, text: str, options: Mapping[str, Word] | None = None
    ) -> RecordField:
        """Return a field of a resulting record with the user's edit, if any. *record* must not change with the edits."""
        key = f"{RECORD_KEYS}{record}/{name}"
        typed = self.answers.get(key, text)
        return RecordField(key, typed if options is None or typed in options else text, options)

    def chosen(self, control: Control) -> str:
        """Return the option of a control that is in force."""
        answer = self.answers.get(control.key, "")
        return answer if answer in (control.options or ()) else control.guess

    def _applies(self, key: str, cell: Cell | None) -> None:
        cells = self._asked.setdefault(key, {})
        if cell:
            cells.setdefault(cell.position, cell)

    def offer_hidden_cells(self, grid: Grid, *, is_doubt: bool) -> None:
        """Let the user read the rows and columns that a table hides."""
        if grid.number not in self._with_hidden_cells:
            return
        problem = Problem(
            "Bảng có dòng, cột bị ẩn hoặc bị lọc.",
            "The table has hidden or filtered rows or columns.",
        )
        if is_doubt:
            self.ask(problem, _HIDDEN_CHOICES, table_key(grid, HIDDEN), "")
        else:
            self.assume(problem, _HIDDEN_CHOICES, IGNORE, table_key(grid, HIDDEN))

    def reads_hidden_sheet(self, grid: Grid) -> bool:
        """Return whether the user wants a hidden sheet read. One answer serves all that have none of their own."""
        if answer := self.answers.get(table_key(grid)):
            return answer == YES
        hidden = [each for each in self.grids if each.is_hidden]
        names = _listed(each.name for each in hidden)
        problem = Problem(
            f"Tệp có trang tính bị ẩn: {names}.", f"The file has hidden sheets: {names}."
        )
        return self.ask(problem, _HIDDEN_CHOICES, table_key(hidden[0], "trang-an"), "") == YES

    def tidy_name(self, cell: Cell) -> str:
        """Return a name without the punctuation of the list that it is in, and ask about any other sign at its end."""
        name = _SENTENCE_END.sub("", cell.single_line_text).rstrip()
        if _ODD_END.search(name) and not re.search(r"://\S+/$", name):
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

    def confirm(self, problem: Problem, vi: str, en: str, *, is_safe: bool = True) -> bool:
        """
        Return whether the user has accepted what *vi* and *en* propose, once for all cells with this message.

        The page fills in a proposal that *is_safe*; any other has to be ticked.
        """
        key = f"hoi/{digest(problem.en, en)}"
        return bool(self.ask(problem, {YES: Word(vi, en)}, key, YES * is_safe))

    @contextmanager
    def asking(self) -> Iterator[None]:
        """Turn a ``CellError`` into a doubt, and continue after the block."""
        try:
            yield
        except CellError as error:
            self.ask(error.problem)

    def close(self) -> None:
        """Doubt each row that has a cell without a mark, unless a doubt covers it, and all that is not read."""
        asked = {place[:2] for one in self.doubts for place in self._asked[one.key]}
        for number, table in self.tables.items():
            for row in range(len(table.grid.rows)):
                cells = table.grid.filled_cells(row) if (number, row) not in asked else ()
                for cell in cells:
                    if cell.position not in self.marks and cell.column not in table.unclear:
                        if not self._is_left_out(cell, table.header):
                            break
                        self.ignore(BY_USER, [cell])
            table.note_unread_cells()
        self._ask_about_unread()
        self._ask_about_text_around(asked)
        self.settled = {key: self._with_others(one) for key, one in self.settled.items()}
        self.doubts = self._with_shared_edits(list(map(self._with_others, self.doubts)))

    def _is_left_out(self, cell: Cell, header: Header) -> bool:
        text = quoted(cell.single_line_text)
        problem = cell.problem(
            f"Chưa hiểu “{text}”. Hãy sửa ô, chọn lại ở đầu dòng, đầu cột, hoặc bỏ qua.",
            f"“{text}” was not understood. Edit it, change what its row or column is, or leave it out.",
        )
        if cell.row < header.top:
            above = {
                YES: Word(
                    "Bỏ qua các số phía trên dòng tên cột",
                    "Leave out the figures above the headings",
                )
            }
            return bool(self.ask(problem, above, f"hoi/{digest(cell.grid.rows[: header.top])}", ""))
        if (
            cell.row > header.end
            and cell.grid.filled_cells(cell.row) == [cell]
            and cell.text[0].isalpha()
        ):
            options = {IGNORE: Word("Bỏ qua ô này", "Leave it out"), JOIN: JOIN_LABEL}
            guess = JOIN if cell.text[0].islower() else ""
            return bool(self.ask(problem, options, row_key(cell.grid, cell.row), guess))
        table = self.tables[cell.grid.number]
        if cell.column == table.name_column:
            return self.confirm(problem, "Bỏ qua ô này", "Leave it out", is_safe=False)
        self.leave_unread(table.column_name(cell.column), [cell])
        return True

    def _ask_about_unread(self) -> None:
        """Ask once for each column or kind of unread text, without the cells that need a choice of their own."""
        if self.doubts:
            # An answer may still change which cells are read.
            return
        decided = {
            (cell.position, cell.text)
            for control in (*self.doubts, *self.settled.values())
            if not (control.guess or control.is_structural)
            for cell in self._asked[control.key].values()
        }
        for (subject, advice), found in self._unread.items():
            texts = {(cell.position, cell.text): cell for cell in found}
            places = sorted(texts.keys() - decided)
            # The key holds the texts, so the confirmation lapses when one changes.
            key = UNREAD_KEYS + digest(subject.en, places)
            for place in places:
                problem = texts[place].problem(
                    f"{subject.vi}: {advice.vi}", f"{subject.en}: {advice.en}"
                )
                self.ask(problem, {YES: _SEEN}, key, "")
        sheets = (grid for grid in self.unread_sheets if table_key(grid) not in self._asked)
        if names := ", ".join(dict.fromkeys(f"“{grid.name}”" for grid in sheets)):
            problem = Problem(
                f"Chưa hiểu tên trang tính {names}. Nếu tên đó làm thay đổi kết quả, hãy sửa các dòng hoặc bỏ qua bảng.",
                f"These sheets' names are not understood: {names}. If they change the result, correct the rows or leave the table out.",
            )
            self.ask(problem, {YES: _SEEN}, UNREAD_KEYS + digest(names), "")

    def _with_others(self, doubt: Control) -> Control:
        return doubt._replace(others=tuple(self._asked[doubt.key].values())[1:])

    def _with_shared_edits(self, doubts: Sequence[Control]) -> list[Control]:
        """Merge the doubts that ask to edit the same text for the same reason, where one edit can reach just their cells."""
        groups: dict[object, list[Control]] = {}
        for doubt in doubts:
            place = doubt.problem.place
            is_edit = place and not (doubt.options or doubt.is_typed or doubt.is_structural)
            cause = (doubt.problem.en, place.grid.number, place.text) if place else None
            groups.setdefault(cause if is_edit else doubt.key, []).append(doubt)
        counts: Counter[str] = Counter()
        merged: list[Control] = []
        for group in groups.values():
            cells = [cell for one in group for cell in self._asked[one.key].values()]
            given = [self._given[cell.grid.number].cell(cell.row, cell.column) for cell in cells]
            if len(cells) > 1 and not counts:
                counts.update(
                    key
                    for grid in self._given
                    for row in range(len(grid.rows))
                    for cell in grid.filled_cells(row)
                    if cell_key(cell) not in self.answers
                    for key in text_keys(cell)
                )
            own = Counter(key for cell in given for key in text_keys(cell))
            keys = (key for key, count in own.items() if count == counts[key] == len(cells) > 1)
            if edit := next(keys, ""):
                merged.append(group[0]._replace(others=tuple(cells[1:]), edit=edit))
            else:
                merged += group
        return merged

    def _ask_about_text_around(self, asked: Container[tuple[int, ...]]) -> None:
        """Make the user confirm, once, all text around the tables that is more than a label."""
        around = (
            self.grids[number].cell(row, column)
            for (number, row, column), reason in sorted(self.marks.items())
            if reason in {TITLE, SIGNATURE} and (number, row) not in asked
        )
        cells = [cell for cell in around if cell.text and not is_label(cell.text, self.totals)]
        listed = _listed(cell.single_line_text for cell in cells)
        for cell in cells:
            problem = cell.problem(
                f"Sổ không làm theo lời văn, ghi chú ngoài bảng: {listed}. Nếu chúng làm thay đổi nội dung cần nhập, hãy sửa ô liên quan.",
                f"These remarks are not applied: {listed}. If they change what should be imported, edit the cells concerned.",
            )
            self.confirm(problem, "Nhập theo bảng", "Import the table as it is", is_safe=False)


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
