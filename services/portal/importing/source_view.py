"""A review as the page shows it: each source table with the state of every cell, and each control at its place."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final, Literal, NamedTuple

from services.portal.importing import answers as keys
from services.portal.importing.edits import SEPARATORS
from services.portal.importing.summary import TableSummary, name_in, summarise
from services.portal.importing.tables import LEAVE_OUT, ROW_ROLES, is_guide
from thidua.excel.faults import quoted
from thidua.excel.scanning import column_letters
lazy from services.portal.importing.account import Control
lazy from services.portal.importing.cells import Cell, Grid
lazy from services.portal.importing.review import Review
lazy from thidua.words.codes import Word

State = Literal["", "used", "ignored", "unclear"]
_PARTICULARS: Final = re.compile(r"“[^”]*”|-?\d[\d.,]*")
ROWS_PER_PAGE: Final = 200
"""The rows of a table that are shown at once. Those that are highlighted or are no items are always shown."""


class ShownControl(NamedTuple):
    """A control with the option in force. A highlighted one has a ``number``, counted from 1."""

    control: Control
    chosen: str
    number: int = 0
    alike: Sequence[Cell] = ()
    """The cells of the further controls with the same cause and guess, for which this highlight stands too."""

    @property
    def cells(self) -> int:
        """The number of cells to which it applies."""
        return 1 + len(self.control.others)


class Slot(NamedTuple):
    """The control that every table, column or row has, with its ``doubt`` if any, and the further controls there."""

    key: str
    chosen: str
    doubt: ShownControl | None
    further: Sequence[ShownControl]


class ShownCell(NamedTuple):
    text: str
    key: str
    state: State
    reason: Word | None
    columns: int = 1
    readings: Sequence[Word] = ()
    comments: Sequence[str] = ()


class ShownColumn(NamedTuple):
    """``added`` is the key of the answer that added the column, if the file does not have it."""

    letters: str
    slot: Slot | None = None
    added: str = ""
    derived: Word | None = None
    """The field of a column that is made from headings or from a part of another."""


class ShownRow(NamedTuple):
    position: int
    label: str
    slot: Slot
    cells: Sequence[ShownCell]
    is_letterhead: bool


class SourceView:
    """The view of a review of tables that hold *subject*."""

    row_roles = ROW_ROLES
    separators = SEPARATORS

    def __init__(self, review: Review[Any], subject: Word) -> None:
        self.review, self._account = review, review.account
        self.table_choices = {keys.YES: subject, keys.IGNORE: LEAVE_OUT}
        self.doubts: list[ShownControl] = []
        settled = []
        for number, (first, *further) in enumerate(_by_cause(review.doubts.values()), 1):
            cells = [doubt.problem.place for doubt in further if doubt.problem.place]
            self.doubts.append(ShownControl(first, first.guess, number, cells))
            settled += [ShownControl(doubt, doubt.guess) for doubt in further]
        settled += [
            ShownControl(control, self._account.chosen(control))
            for key, control in self._account.settled.items()
            if key not in review.doubts
        ]
        self._places: dict[tuple[object, ...], list[ShownControl]] = defaultdict(list)
        for shown in (*self.doubts, *settled):
            self._places[_place_of(shown.control)].append(shown)
        self._doubtful = {
            cell.position
            for doubt in review.doubts.values()
            for cell in (doubt.problem.place, *doubt.others)
            if cell
        }

    @property
    def grids(self) -> list[Grid]:
        """The grids, starting with those that are read."""
        return sorted(self._account.grids, key=lambda grid: not self.is_read(grid))

    @property
    def summaries(self) -> Iterator[TableSummary]:
        return summarise(self._account)

    @property
    def of_upload(self) -> Sequence[ShownControl]:
        """The controls that belong to no table."""
        return self._places["upload",]

    @property
    def is_own_layout(self) -> bool:
        """Whether this software wrote the file, so that the summary is all that the user has to see."""
        return not self.doubts and any(map(is_guide, self._account.grids))

    def is_read(self, grid: Grid) -> bool:
        return grid.number in self._account.tables

    def has_doubts(self, grid: Grid) -> bool:
        return any(_place_of(shown.control)[1:2] == (grid.number,) for shown in self.doubts)

    @staticmethod
    def key_of(cell: Cell) -> str:
        return keys.cell_key(cell)

    @staticmethod
    def source_text(cell: Cell) -> str:
        """Return all the text of the cell, of which a doubt may concern a part."""
        return cell.grid.cell_text(cell.row, cell.column) or cell.text * (
            cell.column >= cell.grid.width
        )

    def row_of(self, cell: Cell, english: bool) -> str:
        """Return a cell's address, with its table if several are read, and whom or what its row is about."""
        tables = self._account.tables
        address = cell.address(english, cell.grid if len(tables) == 1 else None)
        # A letterhead is in none of the tables.
        name = name_in(tables[cell.grid.number], cell.row) if cell.grid.number in tables else ""
        return f"{address} ({quoted(name)})" if name and name not in cell.text else address

    def _slot(self, key: str, chosen: str, *place: object) -> Slot:
        controls = self._places.get(place, ())
        doubt = next((one for one in controls if one.control.key == key and one.number), None)
        further = [one for one in controls if one.control.key != key]
        return Slot(key, doubt.chosen if doubt else chosen, doubt, further)

    def table(self, grid: Grid) -> Slot:
        chosen = keys.YES if self.is_read(grid) else keys.IGNORE
        return self._slot(keys.table_key(grid), chosen, "table", grid.number)

    def meanings(self, grid: Grid) -> Mapping[str, Word]:
        """Return the meanings that a column of a table that is read can have."""
        fields = self._account.tables[grid.number].fields
        return {keys.IGNORE: LEAVE_OUT, **{key: spec.label for key, spec in fields.items()}}

    def missing(self, grid: Grid) -> Mapping[str, Word]:
        """Return the fields for which the user can give one value for all rows, by the key of that answer."""
        table = self._account.tables[grid.number]
        return {f"them/{grid.number}/{key}": label for key, label in table.free_fields.items()}

    def columns(self, grid: Grid) -> Iterator[ShownColumn]:
        table, added = self._account.tables.get(grid.number), dict(grid.added)
        for column in range(grid.width):
            letters = column_letters(column + 1)
            if table is None or column in grid.hidden_columns:
                yield ShownColumn(letters)
                continue
            meaning = table.meanings.get(column, keys.IGNORE)
            if column in table.derived:
                yield ShownColumn(letters, derived=table.fields[meaning].label)
                continue
            slot = self._slot(table.column_key(column), meaning, "column", grid.number, column)
            key = f"them/{grid.number}/{added[column]}" if column in added else ""
            yield ShownColumn(letters, slot, key)

    def values(self, grid: Grid) -> Sequence[ShownControl]:
        """Return the controls of the coded values that first occur in a table, grouped by their kind."""
        shown = self._places.get(("values", grid.number), ())
        return sorted(shown, key=lambda one: (one.control.problem.vi, not one.number, -one.cells))

    def page(self, name: object, rows: int) -> range:
        """Return the rows that are shown of a table that has this many."""
        return page_of(self.review.answers, name, rows)

    def rows(self, grid: Grid) -> Iterator[ShownRow]:
        """Yield the rows to show. Only merges within a row are shown, so that any row can be left out."""
        table, width = self._account.tables.get(grid.number), grid.width
        page = self.page(grid.number, len(grid.rows))
        spans = {(top, left): min(right + 1, width) - left for top, left, _, right in grid.merged}
        spans |= {(row, 0): width for row in range(grid.paragraphs or 0)}
        comments = defaultdict(list)
        for row, column, text in grid.comments:
            comments[row, column].append(text)
        for row, texts in enumerate(grid.rows):
            role = table.role_of(row) if table else keys.IGNORE
            slot = self._slot(keys.row_key(grid, row), role, "row", grid.number, row)
            is_doubtful = slot.key in self.review.doubts or any(
                one.control.key in self.review.doubts for one in slot.further
            )
            is_shown = row in page or (table and role != keys.ITEM and row not in grid.hidden)
            if not (is_doubtful or (is_shown and (any(texts) or role == keys.JOIN))):
                continue
            cells, column = [], 0
            while column < width:
                span = max(spans.get((row, column), 1), 1)
                span = 1 if any(texts[column + 1 : column + span]) else span
                cell = self._shown(grid.cell(row, column), span, is_item=role == keys.ITEM)
                cells.append(cell._replace(comments=comments.get((row, column), ())))
                column += span
            is_above = table is not None and row < table.header.top
            yield ShownRow(
                row,
                grid.row_label(row),
                slot,
                cells,
                is_above and role == keys.IGNORE and not slot.doubt,
            )

    def _shown(self, cell: Cell, span: int, *, is_item: bool) -> ShownCell:
        marks, position = self._account.marks, cell.position
        cell = cell._replace(text=self._account.written.get(position, cell.text))
        if not is_item and cell.column in dict(cell.grid.added):
            cell = cell._replace(text="")
        state: State = ""
        if position in self._doubtful:
            state = "unclear"
        elif cell.text and position in marks:
            state = "used" if marks[position] is None else "ignored"
        reason = marks[position] if state == "ignored" else None
        readings = self._account.readings.get(position, ())
        text = cell.text and self._account.dittos.get(position, cell.text)
        return ShownCell(text, keys.cell_key(cell), state, reason, span, readings)


def page_of(answers: Mapping[str, str], name: object, rows: int) -> range:
    """Return the rows that the user has chosen to see of the table *name*, which has this many."""
    wanted = answers.get(f"trang/{name}")
    first = next((row for row in range(0, rows, ROWS_PER_PAGE) if str(row) == wanted), 0)
    return range(first, first + ROWS_PER_PAGE)


def _by_cause(doubts: Iterable[Control]) -> Iterable[list[Control]]:
    """Group a table's doubts that have the same guess, and whose messages differ only in what they quote."""
    groups: dict[object, list[Control]] = {}
    for doubt in doubts:
        cause: object = doubt.key
        cell = doubt.problem.place
        if cell and doubt.guess and not doubt.key.startswith(keys.VALUE_KEYS):
            cause = cell.grid.number, doubt.guess, _PARTICULARS.sub("", doubt.problem.en)
        groups.setdefault(cause, []).append(doubt)
    return groups.values()


def _place_of(control: Control) -> tuple[object, ...]:
    """Return where the page shows a control."""
    key, cell = control.key, control.problem.place
    if key.startswith(keys.TABLE_KEYS):
        return "table", int(key.split("/")[1])
    if (
        cell is None
        or key.startswith((keys.RECORD_KEYS, keys.UNREAD_KEYS))
        or cell.row >= len(cell.grid.rows)
    ):
        return ("upload",)
    if key.startswith(keys.COLUMN_KEYS):
        return "column", cell.grid.number, cell.column
    if key.startswith(keys.VALUE_KEYS):
        return "values", cell.grid.number
    return "row", cell.grid.number, cell.row
