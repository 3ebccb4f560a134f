"""A table of an upload: its header, the meaning of each column, and the rows that carry data."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import islice, takewhile
from typing import Final

from services.portal.importing.account import BY_USER, JOIN_LABEL, SIGNATURE, TITLE, Account
from services.portal.importing.answers import (
    COLUMN_NAMES,
    HEADING,
    IGNORE,
    ITEM,
    JOIN,
    TOTAL,
    YES,
    cell_key,
    digest,
    row_key,
)
from services.portal.importing.captions import periods_in, read_caption
from services.portal.importing.cells import (
    NUMERIC,
    POINTS,
    Cell,
    Grid,
    Problem,
    is_none_mark,
)
from services.portal.importing.headers import (
    NUMBER,
    ColumnSpec,
    Header,
    has_letters,
    has_short_figure,
    likeness,
    mostly,
)
from services.portal.importing.numbering import ROW_NUMBER, number_style, split_number
from services.portal.importing.prose import STOCK_PHRASE, is_total
from services.portal.importing.values import (
    Period,
    parse_date,
    parse_periods,
    parse_references,
    unknown_words,
)
from thidua.excel.columns import CODE_OF
from thidua.excel.faults import quoted
from thidua.excel.forms import FORMS
from thidua.excel.layout import is_note_row, is_signature_row, normalise_words
from thidua.excel.scanning import MAX_COLUMNS, column_letters
from thidua.words.codes import Word

LEAVE_OUT: Final = Word("Bỏ qua", "Leave out")
ROW_ROLES: Final = {
    ITEM: Word("Dòng số liệu", "Item"),
    HEADING: Word("Đề mục", "Heading"),
    COLUMN_NAMES: Word("Tên các cột", "Column names"),
    TOTAL: Word("Dòng tổng", "Total"),
    JOIN: JOIN_LABEL,
    IGNORE: LEAVE_OUT,
}
TABLE_CHOICES: Final = {IGNORE: LEAVE_OUT, YES: Word("Nhập bảng này", "Import this table")}
_HEADINGS: Final = Word("Tên cột", "Column heading")
_ROW_NUMBER: Final = Word("Số thứ tự", "Row number")
_NONE: Final = Word("Coi như ô trống", "Read as blank")
_COMMENTS: Final = Word("Chú thích gắn vào ô", "Comments on cells")
_NOT_COMPARED: Final = Word(
    "sổ không đối chiếu các số sau. Hãy so với phần tóm tắt, xem danh sách có thiếu hay thừa dòng nào không.",
    "these figures are not checked. Compare them with the summary, in case a row is missing or extra.",
)
_NEW_PART: Final = re.compile(r"(?:[IVX]+|[A-Ea-e])\b[.)]?(?: |$)|(?i:(?:cụm|khối) (?!trưởng|phó))")
_ENDS_TABLE: Final = re.compile(
    r"\W*(?:ghi chú|lưu ý|chú thích)$|điều \d+\. |trên đây là ", re.IGNORECASE
)
_OWN_GUIDE: Final = "Hướng dẫn: "
"""The start of the sheet of instructions in this software's templates."""
_OWN_REFERENCES: Final = frozenset(
    column.heading if column.hidden else CODE_OF + column.heading
    for form in FORMS.values()
    for column in form.columns
    if column.hidden or column.choice
)
_MAX_SIGNATURE_ROWS: Final = 8
_HARMLESS: Final = (
    "va, hoac, cua, cac, ve, theo, trong, ten, so, nam, nam hoc, thi dua, noi dung, thong tin, neu co, ghi ro, day du, "
    "cu the, chi tiet, danh dau, danh dau x, ghi x, dd mm yyyy"
)
"""The words that change the meaning of no heading."""


@dataclass(frozen=True, slots=True)
class Row:
    """A row of a table's body, or a caption: a line above the header that starts a section."""

    table: Table
    index: int
    is_total: bool = False
    is_data: bool = False
    """Whether the user said that the row is an item, whatever it looks like."""
    is_heading: bool = False
    """Whether the user said that the row is a heading of the rows below it."""
    has_next_number: bool = False
    """Whether its ordinal number is 1 or follows the one before it."""

    @property
    def is_caption(self) -> bool:
        return self.index < self.table.header.top and not self.is_data

    @property
    def number(self) -> str:
        """The text in the column of ordinal numbers, if the table has one."""
        table = self.table
        column = next((each for each, key in table.meanings.items() if key == NUMBER.key), None)
        return "" if column is None else table.grid.cell_text(self.index, column)

    @property
    def heading_style(self) -> str | None:
        """The style of its numbering if it has the shape of a heading: a capital numeral, or one text that is nobody's name."""
        first, *others = self.filled
        number = first.text if others and ROW_NUMBER.fullmatch(first.text) else ""
        cell, *rest = others if number else self.filled
        is_name = cell.column == self.table.name_column and cell.text.istitle()
        if not number.isupper() and (rest or is_name):
            return None
        return ".".join(map(number_style, split_number(cell.text, number).parts))

    def use_as_heading(self, cells: Sequence[Cell] | None = None) -> None:
        """Mark the row as the heading of the rows below it, and its *cells* as used, by default all."""
        self.table.headings.add(self.index)
        self.table.account.use(*(self.filled if cells is None else cells))

    def doubt_role(self, problem: Problem, guess: str) -> None:
        """Highlight the row's role. The reader sees the answer in its next reading."""
        self.table.account.ask(problem, ROW_ROLES, row_key(self.table.grid, self.index), guess)

    def cell(self, spec: ColumnSpec, *, inherit: bool = False) -> Cell:
        """Return the row's cell for a field. With *inherit*, a cell that is merged with the cells above it gets their text."""
        table, grid = self.table, self.table.grid
        columns = None if self.is_caption else table.columns.get(spec.key)
        if not columns:
            # The user can still type the value where the page doubts it.
            cell = Cell("", grid, self.index, MAX_COLUMNS + list(table.fields).index(spec.key))
            return cell._replace(text=table.account.answers.get(cell_key(cell), ""))
        top = table.merged_tops.get((self.index, columns[0])) if inherit else None
        return Cell(
            grid.cell_text(self.index if top is None else top, columns[0]),
            grid,
            self.index,
            columns[0],
        )

    def take(self, spec: ColumnSpec, *, inherit: bool = False) -> Cell:
        """Return the row's cell for a field, and mark it as used."""
        cell = self.cell(spec, inherit=inherit)
        self.table.account.use(cell)
        return cell

    def cells(self, spec: ColumnSpec, *, inherit: bool = False) -> list[Cell]:
        """Return the row's cells that have text, in all columns of a field. With *inherit*, each is the one that ``covering`` gives."""
        columns = () if self.is_caption else self.table.columns.get(spec.key, ())
        cells = (
            self.covering(column) if inherit else self.table.grid.cell(self.index, column)
            for column in columns
        )
        return [cell for cell in cells if cell.text]

    def covering(self, column: int) -> Cell:
        """Return the row's cell in a column or, if it is part of a merged area of the same field, that area's first cell."""
        table, own = self.table, self.table.grid.cell(self.index, column)
        top, left = table.merged_starts.get((self.index, column), (self.index, column))
        fields = {table.meanings.get(each, "").partition("/")[0] for each in (left, column)}
        is_shared = top >= table.header.end and len(fields) == 1
        cell = table.grid.cell(top, left) if is_shared and not own.text else own
        text = table.repeated.get(cell.position) if table.repeated else None
        return cell if text is None else cell._replace(text=text)

    @property
    def filled(self) -> list[Cell]:
        """The visible cells that have text."""
        return self.table.grid.filled_cells(self.index)

    def ignore(self, reason: Word) -> None:
        """Mark the cells that nothing has used."""
        self.table.account.ignore(reason, self.filled)

    def leave_total_unread(self) -> None:
        """Make the user compare a list's total row, because only they know what it counts."""
        text = " ".join(cell.text for cell in self.filled)
        cell = self.filled[0]._replace(text=text)
        self.table.account.leave_unread(ROW_ROLES[TOTAL], [cell], _NOT_COMPARED)


@dataclass(eq=False)
class Table:
    """A grid with its header and the field that each column holds. ``unclear`` has the columns that await an answer."""

    account: Account
    grid: Grid
    fields: Mapping[str, ColumnSpec]
    header: Header
    meanings: dict[int, str]
    letterhead: list[Cell] = field(default_factory=list)
    unclear: set[int] = field(default_factory=set)
    headings: set[int] = field(default_factory=set)
    """The rows that were read as headings of the rows below them."""
    is_list: bool = False
    """Whether it lists persons or units."""
    grants: bool = False
    """Whether it lists awards or persons, so that only the user passes over unknown words above them."""
    is_header_doubtful: bool = False
    """Whether the header rests on one word that a row of data may have too, such as "Cụm trưởng"."""
    lacks_known_heading: bool = False
    """Whether no heading was recognised, so that only the user knows whether the first row has the headings."""
    variant: str = ""
    """What, besides its headings, another table must share for the same answers about columns to apply."""
    has_unit_columns: bool = False
    lacks_scores: bool = False
    """Whether any unknown column may be a unit's, because no column of scores was found."""
    harmless: str = ""
    """The phrases that change the meaning of no heading in this kind of table."""
    understood: dict[int, str] = field(default_factory=dict)
    """The phrases of a column's headings that the reader has used, besides those of its field."""
    owners: dict[int, str] = field(default_factory=dict)
    """The unit that a column's heading names. The unit's own fields have keys such as ``score/UNIT``."""
    chosen: set[str] = field(default_factory=set)
    """The fields that the user has given to columns."""
    likely_meanings: dict[int, str] = field(default_factory=dict)
    """The field of the unit whose name is most like a column's heading, where none is the same."""
    repeated: dict[tuple[int, int, int], str] = field(default_factory=dict)
    """The texts of the cells that say "as above" and repeat another cell than the one above."""
    derived: set[int] = field(default_factory=set)
    """The added columns whose texts come from headings or from a part of another column."""
    fillers: dict[int, str] = field(default_factory=dict)
    """The field that a heading fills for the rows below it, by the heading's row."""
    previous: Table | None = None
    """The table before it in its file, if that has the same column names."""

    @cached_property
    def is_own(self) -> bool:
        """Whether its file was made by this software."""
        return any(is_guide(grid) for grid in self.account.grids if grid.file == self.grid.file)

    @property
    def kept_fields(self) -> set[str]:
        """The fields of its columns, without ordinal numbers, free text and what is not imported."""
        specs = (self.fields[key] for key in self.meanings.values() if key in self.fields)
        return {spec.key for spec in specs if not (spec.is_ignored or spec.is_prose)} - {NUMBER.key}

    @property
    def free_fields(self) -> dict[str, Word]:
        """The labels of the fields that can get a further column, by key."""
        taken = {key for column, key in self.meanings.items() if column not in self.derived}
        return {
            key: spec.label
            for key, spec in self.fields.items()
            if not spec.is_ignored and (spec.repeats or key not in taken)
        }

    @cached_property
    def name_column(self) -> int | None:
        """The column that says what each row is about."""
        columns = {key: column for column, key in self.meanings.items()}
        return next(
            (columns[key] for key, spec in self.fields.items() if spec.is_main and key in columns),
            None,
        )

    @cached_property
    def names(self) -> dict[str, str]:
        """The texts in that column, without totals and signatures, by a form that ignores numbering and case."""
        texts = () if self.name_column is None else self.texts.get(self.name_column, ())
        # The signer's name follows the post, perhaps after "(Đã ký)".
        is_signed = any(is_signature_row([text]) for text in texts[-3:-1])
        return {
            split_number(text).text.casefold(): text
            for text in (texts[:-1] if is_signed else texts)
            if not (is_total([text]) or is_signature_row([text]))
        }

    @property
    def subjects(self) -> list[str]:
        """The texts of its titles, nearest first, without those that only cite a dated document."""
        texts = (cell.text for cell in self.titles)
        return [
            text for text in texts if not (STOCK_PHRASE.match(text) and "ngày" in text.casefold())
        ]

    @cached_property
    def periods(self) -> list[Period]:
        """The periods in the nearest title that has some, or else in the sheet's name."""
        return next(filter(None, map(periods_in, (*self.subjects, self.grid.name))), [])

    @cached_property
    def decision(self) -> str:
        """The decision that its nearest title cites, if any does."""
        return next(filter(None, (read_caption(cell.text).decision for cell in self.titles)), "")

    def rewrite(self, texts: Mapping[tuple[int, int], str]) -> None:
        """Read the cells at these rows and columns as other texts. The page still shows the file's."""
        rows = [list(row) for row in self.grid.rows]
        for (row, column), text in texts.items():
            rows[row] += [""] * (column + 1 - len(rows[row]))
            if rows[row][column]:
                self.account.written[self.grid.number, row, column] = rows[row][column]
            rows[row][column] = text
        self.grid = self.grid._replace(rows=tuple(map(tuple, rows)))
        self.account.grids[self.grid.number] = self.grid
        for cached in ("columns", "texts"):
            vars(self).pop(cached, None)

    def derive_column(self, key: str, texts: Mapping[int, str]) -> None:
        """Add a column for the field *key* with *texts* by row. The user can edit its cells like any other."""
        column = self.grid.width
        self.derived.add(column)
        self.meanings[column] = key
        self.header = self.header._replace(levels=(*self.header.levels, ()))
        self.grid = self.grid._replace(added=(*self.grid.added, (column, key)))
        cells = (self.grid.cell(row, column) for row in range(len(self.grid.rows)))
        typed = self.account.answers
        self.rewrite(
            {
                (cell.row, column): typed.get(cell_key(cell), texts.get(cell.row, ""))
                for cell in cells
            }
        )

    def doubt_empty_result(self) -> None:
        """Make the user accept that nothing is taken from the table's rows, unless an open doubt may be the cause."""
        items = (row for row in self.rows() if self.role_of(row.index) == ITEM)
        if not (self.is_own or self.account.doubts) and (first := next(items, None)):
            problem = first.filled[0].problem(
                "Không lấy được gì từ bảng này. Hãy xem lại mỗi cột, đề mục ghi gì.",
                "Nothing is taken from this table. Check what its columns and headings hold.",
            )
            self.account.confirm(
                problem, "Bảng không có gì cần nhập", "It has nothing to import", is_safe=False
            )

    def clear_none_marks(self) -> None:
        """Read the marks for "none" as blanks, except where they say more."""
        cleared = []
        for index in range(self.header.end, len(self.grid.rows)):
            row = Row(self, index)
            cleared += [
                cell
                for cell in row.filled
                if is_none_mark(cell.text) and not self._reads_mark(row, cell)
            ]
        if cleared and not self.is_own:
            self.account.ignore(_NONE, cleared)
            self.rewrite({(cell.row, cell.column): "" for cell in cleared})

    def _reads_mark(self, row: Row, cell: Cell) -> bool:
        key = self.meanings.get(cell.column, "")
        if key == NUMBER.key:
            # A dash is a bullet here.
            return bool(split_number("", cell.text).parts)
        if key not in self.fields or not self.fields[key].reads_none:
            return False
        # Beside a heading, a mark only fills the row.
        is_unnumbered = NUMBER.key in self.meanings.values() and not row.number[:1].isdecimal()
        words = [
            each for each in row.filled if each.text != row.number and not is_none_mark(each.text)
        ]
        return len(words) > 1 or not is_unnumbered

    @cached_property
    def columns(self) -> Mapping[str, list[int]]:
        """The columns of each field. Read it only when the meanings are settled."""
        columns: dict[str, list[int]] = {}
        for column, key in sorted(self.meanings.items()):
            columns.setdefault(key, []).append(column)
        return columns

    @cached_property
    def merged_tops(self) -> Mapping[tuple[int, int], int]:
        """A mapping from each cell in the first column of a merged area to that area's first row."""
        return {cell: top for cell, (top, left) in self.merged_starts.items() if cell[1] == left}

    @cached_property
    def merged_starts(self) -> Mapping[tuple[int, int], tuple[int, int]]:
        """A mapping from each cell of a merged area to that area's first cell."""
        width = len(self.header.levels)
        return {
            (row, column): (top, left)
            for top, left, bottom, right in self.grid.merged
            for row in range(top, min(bottom + 1, len(self.grid.rows)))
            for column in range(left, min(right + 1, width))
        }

    @cached_property
    def texts(self) -> Mapping[int, list[str]]:
        """The texts below the header in each visible column that has some, without the marks for "none"."""
        texts: dict[int, list[str]] = {}
        for row in range(self.header.end, len(self.grid.rows)):
            for cell in self.grid.filled_cells(row):
                is_bullet = cell.column == 0 and cell.text == "-"
                if self.is_own or is_bullet or not is_none_mark(cell.text):
                    texts.setdefault(cell.column, []).append(cell.text)
            for column, _ in self.grid.added:
                if text := self.grid.cell_text(row, column):
                    texts.setdefault(column, []).append(text)
        return dict(sorted(texts.items()))

    @property
    def titles(self) -> list[Cell]:
        """The cells that introduce the table, nearest first."""
        rows = (row for row in range(self.header.top) if row not in self.grid.hidden)
        above = [
            cell
            for row in rows
            if self.roles.get(row) != ITEM
            for cell in self.grid.filled_cells(row)
        ]
        return [*self.letterhead, *above][::-1]

    @cached_property
    def _layout(self) -> str:
        width = self.grid.width - len(self.grid.added)
        headings = [normalise_words(" ".join(texts)) for texts in self.header.levels[:width]]
        # Only headings identify a layout from one file to the next.
        own = (
            None
            if any(headings)
            else tuple(row[:width] for row in self.grid.rows[self.header.end :][:1])
        )
        return digest([key for key in self.fields if "/" not in key], headings, own, self.variant)

    def column_key(self, column: int) -> str:
        """Return the key of the answer that gives a column its meaning."""
        return f"cot/{self._layout}/{column}"

    def heading(self, column: int) -> Cell:
        """Return a column's headings, from the top down, as one cell."""
        text = " – ".join(self.header.levels[column])
        rows = range(self.header.top, self.header.end)
        row = max(
            (row for row in rows if self.grid.cell_text(row, column) in self.header.levels[column]),
            default=self.header.top,
        )
        return Cell(text, self.grid, row, column)

    def column_name(self, column: int) -> Word:
        """Return a column's lowest heading or else its letters, which the parts of a list share."""
        headings = self.header.levels[column][-1:]
        name = f"“{quoted(headings[0])}”" if headings else column_letters(column + 1)
        return Word(f"Cột {name}", f"Column {name}")

    def note_unread_cells(self) -> None:
        """Pass on the comments, and the cells of remarks and of columns that are left out, in the rows that count."""
        account, grid = self.account, self.grid
        if any(map(self._is_reference, grid.hidden_columns)):
            # This software's forms explain themselves in further columns.
            columns = [column for column in self.texts if self.meanings.get(column) == IGNORE]
        else:
            columns = list(filter(self._may_be_unread, self.texts))
        rows = {row.index for row in self.body if self.role_of(row.index) != IGNORE}
        for column in columns:
            cells = (grid.cell(row, column) for row in rows)
            unread = (cell for cell in cells if account.marks.get(cell.position))
            account.leave_unread(self.column_name(column), unread)
        comments = (Cell(text, grid, row, column) for row, column, text in grid.comments)
        account.leave_unread(_COMMENTS, (cell for cell in comments if cell.row in rows))
        if self.grants and IGNORE in self.roles.values():
            account.leave_headings_unread(self._left_out_headings())

    def _left_out_headings(self) -> Iterator[Cell]:
        """Yield the texts of each heading that the user left out without the rows below it."""
        rows = [Row(self, index) for index in range(self.header.end, len(self.grid.rows))]
        styles = {row.index: row.heading_style for row in rows if row.filled}
        counted = {index for index in styles if self.role_of(index) == ITEM}
        for row in rows:
            style = styles.get(row.index)
            if style is None or self.roles.get(row.index) != IGNORE:
                continue
            below = [index for index in styles if index > row.index]
            # Directly above a heading of its own style, it may stand over all that follows.
            own = list(takewhile(lambda index: styles[index] != style, below)) or below  # noqa: B023 - used at once
            if not counted.isdisjoint(own):
                yield from (
                    cell for cell in row.filled if cell.text != row.number or not row.filled[1:]
                )

    def _may_be_unread(self, column: int) -> bool:
        key = self.meanings.get(column, "")
        if key not in self.fields:
            return key == IGNORE
        spec, heading = self.fields[key], self.heading(column).text
        rest = unknown_words(heading, spec.identity)
        is_identity = rest != unknown_words(heading) and not self.unknown_words(rest)
        return (spec.is_ignored or spec.is_prose) and not is_identity

    def missing_fields(self) -> list[ColumnSpec]:
        """Return the required fields without a column. ``score/X`` counts as ``score``."""
        found = {key.partition("/")[0] for key in self.meanings.values()}
        return [spec for spec in self.fields.values() if spec.required and spec.key not in found]

    def rows(self, is_caption: Callable[[str], object] = lambda _: False) -> Iterator[Row]:
        """Yield the data rows and total rows, after the last titles if they pass *is_caption*."""
        captions = []
        for cell in self.titles:
            if cell.grid is self.grid and cell.row in self.roles:
                continue
            if cell.grid is self.grid and is_caption(cell.single_line_text):
                captions.append(Row(self, cell.row))
            elif not cell.text.startswith("("):
                break
        yield from reversed(captions)
        yield from (row for row in self.body if row.index not in self.fillers)

    def role_of(self, row: int) -> str:
        """Return a row's role: the user's answer, or what the reader made of it."""
        if answer := self.roles.get(row):
            return answer
        if self.header.top <= row < self.header.end:
            return COLUMN_NAMES
        if row in self.headings:
            return HEADING
        if row in self.totals:
            return TOTAL
        reasons = [
            self.account.marks.get(cell.position, ITEM) for cell in self.grid.filled_cells(row)
        ]
        if _HEADINGS in reasons:
            return COLUMN_NAMES
        # A cell without a mark awaits an answer.
        return ITEM if None in reasons or (ITEM in reasons and row >= self.header.end) else IGNORE

    @cached_property
    def roles(self) -> Mapping[int, str]:
        """The roles that the user gave to rows."""
        return given_roles(self.account, self.grid)

    @cached_property
    def totals(self) -> set[int]:
        """The rows that are read as totals. A reader that knows better changes them."""
        return {row.index for row in self.body if row.is_total}

    @cached_property
    def body(self) -> list[Row]:
        """The rows of items, headings and totals."""
        grid, header, hidden = self.grid, self.header, set(self.grid.hidden)
        headings = {_words(grid, row) for row in range(header.top, header.end)}
        rows, remarks_left, is_signed, ordinal = [], 0, False, 0
        for index in range(len(grid.rows)):
            row, answer = Row(self, index), self.roles.get(index)
            texts = [cell.text for cell in row.filled]
            if not texts or (index in hidden and not answer):
                continue
            has_figure = any(map(NUMERIC.fullmatch, texts))
            number = row.number.rstrip(".)")
            is_next = number.isdecimal() and int(number) in {1, ordinal + 1}
            ordinal = int(number) if number.isdecimal() and index >= header.end else ordinal
            if answer == IGNORE:
                row.ignore(BY_USER)
            elif answer in {ITEM, TOTAL, HEADING}:
                rows.append(
                    Row(self, index, answer == TOTAL, answer == ITEM, answer == HEADING, is_next)
                )
            elif index < header.top:
                # Figures above the header may be data, so they stay unexplained.
                if not has_figure or len(texts) == 1 or (len(texts) == 2 and texts[0][-1] == ":"):  # noqa: PLR2004 - a label and its value
                    row.ignore(TITLE)
            elif index < header.end or answer or _words(grid, index) in headings:
                row.ignore(_HEADINGS)
                remarks_left = 0
            elif (
                is_signature_row(texts)
                or is_note_row(texts)
                or (len(texts) == 1 and _ENDS_TABLE.match(texts[0]))
                or (remarks_left and not has_figure and _is_remark(texts, is_signed=is_signed))
            ):
                row.ignore(SIGNATURE)
                is_signed = is_signature_row(texts) or (is_signed and remarks_left > 0)
                remarks_left = (remarks_left or _MAX_SIGNATURE_ROWS) - 1
            else:
                remarks_left = 0
                rows.append(Row(self, index, is_total(texts), has_next_number=is_next))
        return [self._checked_total(row) for row in rows]

    def _checked_total(self, row: Row) -> Row:
        """Doubt a total in a list that has the next ordinal number, because that number makes a row an item."""
        if not (self.is_list and row.is_total and row.has_next_number) or row.index in self.roles:
            return row
        problem = row.filled[0].problem(
            "Dòng này có số thứ tự tiếp theo, nhưng ghi như một dòng tổng.",
            "This row has the next ordinal number, but reads like a total.",
        )
        is_certain = re.search("tổng|cộng", " ".join(cell.text for cell in row.filled).casefold())
        row.doubt_role(problem, TOTAL if is_certain else ITEM)
        return row

    def apply_answers(self) -> None:
        answers = self.account.answers
        added = dict(self.grid.added)
        for column in range(len(self.header.levels)):
            key = added.get(column) or answers.get(self.column_key(column), "")
            if key in self.fields or key == IGNORE:
                self._give_meaning(column, key)

    def _give_meaning(self, column: int, key: str) -> list[int]:
        """Apply the user's answer to a column, for the unit that heads it. Return the columns that lose this meaning."""
        own = f"{key}/{self.owners.get(column)}"
        key = own if own in self.fields else key
        rivals = []
        if key in self.fields and not self.fields[key].repeats:
            self.chosen.add(key)
            rivals = [
                other for other, held in self.meanings.items() if held == key and other != column
            ]
        for other in rivals:
            del self.meanings[other]
        self.meanings[column] = key
        return rivals

    def _doubt_misfits(self) -> None:
        """Doubt each meaning that most of its column's texts contradict, as when the headings are one column off."""
        for column, key in list(self.meanings.items()):
            spec, texts = self.fields.get(key), self.texts.get(column, ())
            fits = spec and (spec.fits or (has_letters if spec.required and spec.is_main else None))
            texts = [text for text in texts if text.strip("-–—?")]
            if key == NUMBER.key and any(map(ROW_NUMBER.fullmatch, texts)):
                # Headings, totals and signatures start in this column too.
                continue
            is_given = self.account.answers.get(self.column_key(column)) or column in dict(
                self.grid.added
            )
            if (
                not (spec and fits and texts)
                or is_given
                or sum(bool(fits(text)) for text in texts) * 2 >= len(texts)
            ):
                continue
            problem = self.heading(column).problem(
                f"Tên cột là “{spec.label.vi}”, nhưng các ô ghi “{quoted(texts[0])}”…",
                f"The heading means “{spec.label.en}”, but the cells say “{quoted(texts[0])}”…",
            )
            self.doubt_meaning(column, problem)
            # Until the user answers, each of its cells would be a doubt of its own.
            self.meanings[column] = IGNORE

    def doubt_meaning(self, column: int, problem: Problem) -> None:
        """Make the user say what a recognised column holds. Keeping it may grant something, and leaving it out loses data."""
        if not self.account.ask(
            problem, self._column_options([column]), self.column_key(column), ""
        ):
            self.unclear.add(column)

    def _unknown_in_heading(self, column: int) -> str:
        """Return the words of a column's headings that neither its field nor the reader accounts for."""
        spec = self.fields.get(self.meanings.get(column, ""))
        known = (spec.headings, spec.harmless) if spec else ()
        heading = " ".join(self.header.levels[column])
        return self.unknown_words(heading, self.understood.get(column, ""), *known)

    def unknown_words(self, text: str, *known: str) -> str:
        """Return the words of a heading that are neither harmless, *known*, a period nor a cited document."""
        text = parse_date(parse_references(text).rest).rest
        words = unknown_words(parse_periods(text).rest, _HARMLESS, self.harmless, *known)
        # A figure alone numbers the column or repeats its maximum.
        return " ".join(word for word in words.split() if not word.isdecimal())

    def _ask_about_columns(self, cells: Mapping[int, Cell]) -> None:
        """Ask about the columns of *cells* that have no meaning or unknown words, once for those with the same cause."""
        causes: dict[object, list[int]] = {}
        top = self.roles.get(self.header.top)
        is_in_doubt = self.is_header_doubtful and len(self.header.levels) > 1 and not top
        for column in sorted(cells.keys() - self.unclear - dict(self.grid.added).keys()):
            key = self.meanings.get(column, "")
            spec = self.fields.get(key)
            if key and (
                spec is None
                or spec.is_ignored
                or spec.is_prose
                or is_in_doubt
                or not (spec.headings or column in self.understood)
                or self.account.answers.get(self.column_key(column)) == key
            ):
                continue
            words = normalise_words(unknown := self._unknown_in_heading(column)) or unknown
            if not (words or key) and column in self.owners and self.header.levels[column][1:]:
                words = normalise_words(self.header.levels[column][-1])
            if words or not key:
                is_shared = words and not self.account.answers.get(self.column_key(column))
                causes.setdefault((bool(key), words) if is_shared else column, []).append(column)
        displaced: set[int] = set()
        for cause, columns in causes.items():
            first, is_known = columns[0], columns[0] in self.meanings
            options = self._column_options(columns)
            key = f"cot/{self._layout}/{digest(cause)}" if columns[1:] else self.column_key(first)
            chosen = self.account.answers.get(key, "")
            taken = self.fields.get(chosen) if not (columns[1:] or is_known) else None
            if taken:
                options.pop(chosen)
            for column in columns:
                problem = self._column_problem(cells[column], taken)
                answer = self.account.ask(problem, options, key, self._guess(first, options))
                if answer and answer != YES:
                    displaced.update(self._give_meaning(column, answer))
                elif not is_known:
                    self.unclear.add(column)
        if displaced:
            self._ask_about_columns({column: cells[column] for column in displaced & cells.keys()})

    def _guess(self, column: int, options: Mapping[str, Word]) -> str:
        """Return the meaning to fill in for a column in doubt. Only the user leaves out points or a recognised field."""
        if self.grants and column in self.meanings:
            return ""
        likely = self._likely_meaning(column, options)
        takes_points = any(spec.is_numeric for spec in self.fields.values())
        has_points = takes_points and mostly(POINTS, self.texts.get(column, ()))
        is_dropped = likely == IGNORE or (likely in self.fields and self.fields[likely].is_ignored)
        return "" if is_dropped and (has_points or column in self.meanings) else likely

    def _likely_meaning(self, column: int, options: Mapping[str, Word]) -> str:
        """Return the likeliest meaning of a column, unless that would add a doubtful column to a field that has a certain one."""
        likely = next(iter(options))
        key = self.meanings.get(column, "") if likely == YES else likely
        spec = self.fields.get(key)
        if (
            spec
            and "/" in key
            and not (spec.headings or spec.repeats)
            and column not in self.meanings
        ):
            is_own = key.endswith(f"/{self.owners.get(column)}")
            alike = self.likely_meanings.get(column, IGNORE)
            return likely if is_own else alike if alike in options else IGNORE
        if spec is None or spec.is_ignored or not spec.headings:
            return likely
        periods = parse_periods(self.heading(column).text).value
        has_rival = any(
            held == key and other != column and not self._unknown_in_heading(other)
            and parse_periods(self.heading(other).text).value == periods
            for other, held in self.meanings.items()
        )  # fmt: skip
        texts = self.texts.get(column, ())
        is_unfit = spec.fits and sum(bool(spec.fits(text)) for text in texts) * 2 < len(texts)
        if has_rival or is_unfit:
            return IGNORE
        return "" if spec.is_decisive else likely

    def _column_options(self, columns: Sequence[int]) -> dict[str, Word]:
        """Return every meaning that all of *columns* can have, the likely ones first."""
        first, taken = columns[0], set(self.meanings.values())
        held = self.meanings.get(first)
        # A unit's name says nothing about the kind of its figures.
        heading = (
            self._unknown_in_heading(first) if first in self.owners else self.heading(first).text
        )
        is_numeric = mostly(NUMERIC, self.texts.get(first, ()))

        def likelihood(key: str) -> float:
            if key == IGNORE:
                return 0.45
            spec = self.fields[key]
            if key == held or (key in taken and not spec.repeats):
                return 3 if key == held else -2
            if "/" in key and not spec.headings and not spec.repeats:
                has_room = self.has_unit_columns or self.lacks_scores
                is_wanted = is_numeric and has_room and not spec.is_decisive
                is_own = key.endswith(f"/{self.owners.get(first)}")
                return 0.5 + is_own + key.startswith(self.variant) / 4 if is_wanted else -1
            return likeness(heading, spec) - (is_numeric and spec.is_main)

        keys = sorted([*self.fields, IGNORE], key=likelihood, reverse=True)
        options = {key: self.fields[key].label if key != IGNORE else LEAVE_OUT for key in keys}
        if not columns[1:]:
            return options
        owners = [self.owners.get(column) for column in columns]
        # Only an earlier answer rules a meaning out. A column that has it by a guess is asked about next.
        free = self.fields.keys() - self.chosen
        shared = {
            key: label
            for key, label in options.items()
            if key == IGNORE
            or self.fields[key].repeats
            or (len(set(owners)) == len(owners) and all(f"{key}/{one}" in free for one in owners))
        }
        accept = Word("Các chữ đó không đổi nghĩa của cột", "Those words change nothing")
        return ({YES: accept} if held else {}) | shared

    def _column_problem(self, cell: Cell, taken: ColumnSpec | None) -> Problem:
        heading = self.heading(cell.column)
        name = quoted(heading.text or cell.single_line_text)
        vi, en = f"Chưa rõ cột “{name}” ghi gì.", f"The column “{name}” was not recognised."
        if self.meanings.get(cell.column) in self.fields:
            words = quoted(self._unknown_in_heading(cell.column))
            vi = f"Chưa hiểu “{words}” trong tên cột “{name}”. Hãy chọn cột này ghi gì."
            en = f"“{words}” in the heading “{name}” was not understood. Choose what the column holds."
        elif (
            self.has_unit_columns
            and cell.column not in self.owners
            and mostly(NUMERIC, self.texts.get(cell.column, ()))
        ):
            vi = (
                f"Cột “{name}” là điểm của đơn vị nào? Nếu không của đơn vị nào, hãy chọn “Bỏ qua”."
            )
            en = f"Whose scores are in “{name}”? If they are no unit's, choose “Leave out”."
        if taken:
            vi += f" Chỉ một cột được là “{taken.label.vi}”, mà bạn đã chọn cột khác."
            en += f" Only one column can be “{taken.label.en}”, and you chose another."
        return (heading if heading.text else cell).problem(vi, en)

    def _check_row_number(self, row: Row, cell: Cell) -> None:
        """Ask about words in the place of a row's number, such as the second half of a pasted name."""
        mains = (spec for spec in self.fields.values() if spec.is_main)
        is_worded = re.search(r"[^\W\d]{2}", cell.text) and " " in cell.single_line_text
        if (
            is_worded
            and not (
                row.is_total
                or row.is_data
                or row.is_heading
                or split_number("", cell.single_line_text).parts
            )
            and any(row.cell(spec).text for spec in mains)
        ):
            text = quoted(cell.single_line_text)
            problem = cell.problem(
                f"“{text}” không phải số thứ tự. Dòng này là gì?",
                f"“{text}” is not a row's number. What is this row?",
            )
            row.doubt_role(problem, JOIN if cell.text[0].islower() else ITEM)

    def _is_reference(self, column: int) -> bool:
        """Return whether a column is one that this software's templates hide."""
        texts = (self.grid.cell_text(row, column) for row in range(len(self.grid.rows)))
        return self.is_own and not _OWN_REFERENCES.isdisjoint(texts)

    def _hides_data(self) -> bool:
        """Return whether a hidden row or column has more than marks for "none" below the header."""
        grid = self.grid
        hidden_rows = set(grid.hidden)
        hidden_columns = {
            column for column in grid.hidden_columns if not self._is_reference(column)
        }
        return any(
            not is_none_mark(text)
            for row in range(self.header.end, len(grid.rows))
            for column, text in enumerate(grid.rows[row])
            if row in hidden_rows or column in hidden_columns
        )

    def _ask_about_header(self) -> None:
        """Ask whether the first row has the headings, if they are doubtful or unknown."""
        if self.is_header_doubtful and len(top := self.grid.filled_cells(self.header.top)) > 1:
            self._ask_about_headings_in(top[0], COLUMN_NAMES)
        elif self.lacks_known_heading:
            rows = map(self.grid.filled_cells, range(self.header.top, len(self.grid.rows)))
            # Headings need a row below them.
            leading = list(islice(filter(None, rows), 2))
            if leading[1:] and not _is_item_or_part(leading[0]):
                self._ask_about_headings_in(leading[0][0], "")

    def _ask_about_headings_in(self, cell: Cell, guess: str) -> None:
        problem = cell.problem(
            "Dòng này là tên các cột hay là số liệu?", "Does this row hold headings or data?"
        )
        self.account.ask(problem, ROW_ROLES, row_key(self.grid, cell.row), guess)

    def account_for_columns(self) -> None:
        self._ask_about_header()
        self.account.offer_hidden_cells(self.grid, is_doubt=self._hides_data())
        self._doubt_misfits()
        # A line across the table starts in any column.
        cells = [
            (row, cell)
            for row in self.body
            for filled in [row.filled]
            for cell in filled
            if filled[1:]
            or NUMERIC.fullmatch(cell.text)
            or self.meanings.get(cell.column) == IGNORE
        ]
        lone = {column: self.heading(column) for column in self.meanings if column in self.texts}
        self._ask_about_columns(lone | {cell.column: cell for _, cell in reversed(cells)})
        for row, cell in cells:
            key = self.meanings.get(cell.column)
            if key == IGNORE:
                self.account.ignore(BY_USER, [cell])
            elif key == NUMBER.key and cell.column not in self.unclear:
                self._check_row_number(row, cell)
                self.account.ignore(_ROW_NUMBER, [cell])
            elif key and self.fields[key].is_ignored:
                self.account.ignore(self.fields[key].label, [cell])


def counts_for_each(account: Account, cell: Cell, cause: str) -> bool:
    """Ask whether an achievement that is merged across several years counts in each, once for a table's cells with one *cause*."""
    text = quoted(cell.single_line_text)
    problem = cell.problem(
        f"Ô “{text}” được gộp qua nhiều năm hoặc nhiều cột. Các ô như vậy tính thế nào?",
        f"The cell “{text}” is merged across several years or columns. How do such cells count?",
    )
    options = {
        "tung-nam": Word("Cho từng năm, từng cột mà ô đó gộp", "For each one that it covers"),
        "nam-dau": Word("Chỉ cho năm, cột đầu tiên", "Only for the first"),
    }
    return account.ask(problem, options, f"hoi/gop-{cell.grid.number}-{cause}", "") == "tung-nam"


def text_around(tables: Sequence[Table]) -> Iterator[Cell]:
    """Yield the titles, remarks and paragraphs that were set aside around *tables*, in order."""
    own = {table.grid.number: table.grid.file for table in tables}
    files = set(own.values())
    if not tables:
        return
    for grid in tables[0].account.grids:
        if grid.number in own or (grid.paragraphs is not None and grid.file in files):
            marks = tables[0].account.marks
            cells = (cell for row in range(len(grid.rows)) for cell in grid.filled_cells(row))
            yield from (cell for cell in cells if marks.get(cell.position) in {TITLE, SIGNATURE})


def given_roles(account: Account, grid: Grid) -> dict[int, str]:
    answers = ((row, account.answers.get(row_key(grid, row), "")) for row in range(len(grid.rows)))
    return {row: answer for row, answer in answers if answer in ROW_ROLES}


def _is_item_or_part(cells: Sequence[Cell]) -> bool:
    """Return whether a row has an ordinal number or a figure, or is a line such as "Cụm số 1"."""
    texts = [cell.text for cell in cells]
    is_part = len(texts) == 1 and _NEW_PART.match(texts[0])
    is_numbered = split_number(texts[0]).parts or ROW_NUMBER.fullmatch(texts[0])
    return bool(is_part or is_numbered or has_short_figure(texts))


def _words(grid: Grid, row: int) -> str:
    texts = grid.rows[row][: grid.added[0][0]] if grid.added else grid.rows[row]
    return "|".join(map(normalise_words, texts)).rstrip("|")


def _is_remark(texts: Sequence[str], *, is_signed: bool) -> bool:
    """Return whether a row belongs to the signature block or the remark above it, and is neither data nor a new part."""
    if not is_signed:
        return len(texts) == 1 and texts[0].startswith(("-", "+", "*", "("))
    return not any(text[0].isdecimal() for text in texts) and not _NEW_PART.match(texts[0])


def is_sheet(table: Table) -> bool:
    return table.grid.paragraphs is None


def is_guide(grid: Grid) -> bool:
    """Return whether a grid is the sheet of instructions that this software puts into its workbooks."""
    return grid.paragraphs is None and grid.cell_text(0, 0).startswith(_OWN_GUIDE)
