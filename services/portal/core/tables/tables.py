"""Finding the table in a grid: its header, which column holds what, and the rows that carry data."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import Cell, Problem
from thidua.excel._layout import is_note_row, is_signature_row, is_total_row, normalise_words
from thidua.excel.faults import quoted
from thidua.excel.scanning import column_letters
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from services.portal.core.tables.cells import Grid

_MAX_HEADER_ROW: Final = 30
_MAX_HEADER_HEIGHT: Final = 3
_MAX_HEADING_LENGTH: Final = 120
_SAMPLE_LENGTH: Final = 40
_EXACT: Final = 1000
_IN_BRACKETS: Final = re.compile(r"\([^)]*\)")
_COLUMN_NUMBER: Final = re.compile(r"\(?-?([A-Z]|\d{1,2})\)?(?:\s*=.*)?")
_NUMBER: Final = re.compile(r"[\d.,]+")
_ROW_NUMBER: Final = re.compile(r"(?:[\d.]{1,8}|[IVX]{1,4}|[A-Za-zđ]|[-+])[.)]?")


class ColumnSpec(NamedTuple):
    """
    The specification of one column that an import looks for in a table.

    ``headings`` are the usual headings, separated by commas, best first and without diacritics. A column
    whose heading contains one of the phrases in ``unlike`` is never matched automatically.
    """

    key: str
    label: Word
    headings: str
    required: bool = False
    unlike: str = ""
    is_numeric: bool = False


NUMBER: Final = ColumnSpec(
    "number", Word("Số thứ tự", "Number"), "stt, tt, so tt, so thu tu, muc, no"
)


@dataclass(frozen=True, slots=True)
class Row:
    """A row of a table's body."""

    table: Table
    index: int
    is_total: bool = False

    def cell(self, key: str, *, inherit: bool = False) -> Cell:
        """Return the row's cell for a field. With *inherit*, a cell that is merged with the cells above it gets their text."""
        grid, column = self.table.grid, self.table.columns.get(key)
        if column is None:
            return Cell("", grid, self.index, None)
        top = (
            self.table.first_rows_of_merged_cells.get((self.index, column), self.index)
            if inherit
            else self.index
        )
        return Cell(grid.cell_text(top, column), grid, self.index, column)

    @property
    def non_empty_cells(self) -> list[Cell]:
        """The cells that have text."""
        grid = self.table.grid
        return [
            Cell(text, grid, self.index, column)
            for column, text in enumerate(grid.rows[self.index])
            if text
        ]

    def skipped_row_warning(self) -> Problem:
        """Return the warning that this row was not imported."""
        text = quoted(" | ".join(cell.single_line_text for cell in self.non_empty_cells))
        place = Cell("", self.table.grid, self.index, None)
        return place.warning(f"Bỏ qua “{text}”.", f"“{text}” is left out.")


@dataclass(frozen=True)
class Table:
    """
    An imported grid of cells with its detected layout: where the data starts and which column holds each field.

    ``header`` is the first row of the header, or ``None`` if none was found and the columns were guessed.
    """

    grid: Grid
    header: int | None
    first_row: int
    headings: tuple[str, ...]
    columns: Mapping[str, int]

    @cached_property
    def first_rows_of_merged_cells(self) -> Mapping[tuple[int, int], int]:
        """A mapping from each cell in the first column of a merged area to that area's first row."""
        return {
            (row, left): top
            for top, left, bottom, _ in self.grid.merged
            for row in range(top, min(bottom + 1, len(self.grid.rows)))
        }

    @property
    def titles(self) -> list[str]:
        """The texts that introduce the table, nearest first, ending with the sheet's name."""
        above = [text for row in self.grid.rows[: self.header or 0] for text in row if text]
        return [*reversed(above), self.grid.caption or self.grid.name]

    @property
    def column_labels(self) -> list[str]:
        """The label of each column: its letter, and its heading or else its first value."""
        body = range(self.first_row, len(self.grid.rows))
        samples = (
            heading or next(filter(None, (self.grid.cell_text(row, column) for row in body)), "")
            for column, heading in enumerate(self.headings)
        )
        return [
            f"{column_letters(column)}: {text[:_SAMPLE_LENGTH]}"
            for column, text in enumerate(samples, 1)
        ]

    def with_column(self, field: ColumnSpec, column: int) -> Table:
        """Return a copy of this table in which *column* is mapped to *field* and to no other field."""
        others = {key: other for key, other in self.columns.items() if other != column}
        return replace(self, columns={**others, field.key: column})

    def with_only_numeric_column(self, field: ColumnSpec) -> Table:
        """
        Return this table with *field* assigned to the only column of numbers that is still unassigned.

        The table is returned unchanged unless there is exactly one such column.
        """
        candidates = [
            column
            for column, texts in _unassigned_columns(self).items()
            if _majority_matches_pattern(_NUMBER, texts)
            and not _heading_has_excluded_phrase(normalise_words(self.headings[column]), field)
        ]
        return self.with_column(field, candidates[0]) if len(candidates) == 1 else self

    def rows(self, problems: list[Problem]) -> Iterator[Row]:
        """Yield the table's data rows and total rows. Any other non-empty row is skipped, with a warning added to *problems*."""
        grid, hidden = self.grid, set(self.grid.hidden)
        header = () if self.header is None else grid.rows[self.header : self.first_row]
        is_signed = False
        for index in range(self.first_row, len(grid.rows)):
            cells = grid.rows[index]
            if not any(cells):
                continue
            if cells in header:
                # The header is repeated on a new page or above another part.
                is_signed = False
                continue
            is_signed = is_signed or is_signature_row(cells)
            row = Row(self, index, is_total_row(cells))
            if is_signed or index in hidden or is_note_row(cells):
                problems.append(row.skipped_row_warning())
            else:
                yield row


def find_table(grid: Grid, fields: Sequence[ColumnSpec]) -> Table:
    """
    Locate a table in a grid by finding the header row that names most of *fields*.

    Without a header, the columns are guessed from their content.
    """
    width = max(map(len, grid.rows), default=0)
    best, best_score = None, (0, 0)
    for top in range(min(len(grid.rows), _MAX_HEADER_ROW)):
        filled = [text for text in grid.rows[top] if text]
        height = _header_height(grid, top)
        levels = _heading_texts_per_column(grid, top, height, width)
        scores = _assign_columns(levels, fields)
        exact = sum(score >= _EXACT for _, score in scores.values())
        is_plausible = exact > 0 or (
            min(len(scores), len(filled)) > 1 and not any(map(_NUMBER.fullmatch, filled))
        )
        if filled and is_plausible and (exact, len(scores)) > best_score:
            first = top + height + _is_column_number_row(grid, top + height)
            headings = tuple(" – ".join(texts) for texts in levels)
            columns = {key: column for key, (column, _) in scores.items()}
            best, best_score = Table(grid, top, first, headings, columns), (exact, len(scores))
    table = best or Table(grid, None, 0, ("",) * width, {})
    return replace(table, columns=_with_guessed_columns(table, fields))


def find_tables(grids: Iterable[Grid], fields: Sequence[ColumnSpec]) -> list[Table]:
    """
    Detect the table in each grid of cells.

    A Word table without a header is treated as a continuation of the previous table if it has as many
    columns.
    """
    tables: list[Table] = []
    for grid in grids:
        table = find_table(grid, fields)
        is_signatures = any(map(is_signature_row, grid.rows[:1]))
        if table.header is None and grid.caption is not None and tables and not is_signatures:
            before = tables[-1]
            if any(before.headings) and len(before.headings) == len(table.headings):
                table = replace(table, headings=before.headings, columns=before.columns)
        tables.append(table)
    return tables


def default_table_indexes(
    tables: Sequence[Table], fields: Sequence[ColumnSpec], *, one_sheet: bool
) -> list[int]:
    """Return the indexes of the tables to import unless the user chooses others."""
    required = {field.key for field in fields if field.required}
    complete = [index for index, table in enumerate(tables) if required <= table.columns.keys()]
    headed = [index for index in complete if any(tables[index].headings)]
    if not headed:
        candidates = complete or range(len(tables))
        return sorted(candidates, key=lambda index: -len(tables[index].grid.rows))[:1]
    most = max(len(tables[index].columns) for index in headed)
    best = [index for index in headed if len(tables[index].columns) * 2 > most]
    return best[:1] if one_sheet and tables[best[0]].grid.caption is None else best


def missing_columns(table: Table, fields: Iterable[ColumnSpec]) -> list[Problem]:
    """Return an error for each required field that has no column."""
    return [
        Problem(
            f"Chưa rõ cột nào là “{field.label.vi}”. Hãy chọn cột đó, hoặc thêm tiêu đề cột vào tệp.",
            f"No column was found for “{field.label.en}”. Choose it, or add that heading to the file.",
        )
        for field in fields
        if field.required and field.key not in table.columns
    ]


def _header_height(grid: Grid, top: int) -> int:
    """Return the number of rows of a header that starts at *top*."""
    bottoms = [bottom for first, _, bottom, _ in grid.merged if first == top]
    if bottoms and max(bottoms) > top:
        return min(max(bottoms) - top + 1, _MAX_HEADER_HEIGHT)
    # Text files have no merged cells, but a second header row fills the gaps of the first.
    upper, lower = grid.rows[top], grid.rows[top + 1] if top + 1 < len(grid.rows) else ()
    filled = [column for column, text in enumerate(lower) if text]
    fills_gap = any(not grid.cell_text(top, column) for column in filled)
    starts_later = any(upper[: filled[0]]) if filled else False
    has_numbers = any(_NUMBER.fullmatch(text) and len(text) < len("2000") for text in lower)
    is_second = sum(map(bool, upper)) > 1 and fills_gap and starts_later and not has_numbers
    return 2 if is_second and len(filled) > 1 else 1


def _heading_texts_per_column(grid: Grid, top: int, height: int, width: int) -> list[list[str]]:
    """Return the heading texts above each column, from the top down."""
    levels: list[list[str]] = []
    for column in range(width):
        texts = [grid.cell_text(row, column).replace("\n", " ") for row in range(top, top + height)]
        if not texts[0] and any(texts) and levels:
            texts[0] = levels[-1][0] if len(levels[-1]) > 1 else ""
        levels.append([text for text in texts if text])
    return levels


def _assign_columns(
    levels: Sequence[Sequence[str]], fields: Sequence[ColumnSpec]
) -> dict[str, tuple[int, int]]:
    """Match column headings to fields, best matches first, and return each matched field's column and match score."""
    matches = sorted(
        (-score, column, field.key)
        for column, texts in enumerate(levels)
        if texts
        for field in fields
        if (score := _heading_match_score(texts, field))
    )
    assigned: dict[str, tuple[int, int]] = {}
    for score, column, key in matches:
        if key not in assigned and all(column != taken for taken, _ in assigned.values()):
            assigned[key] = column, -score
    return assigned


def _heading_match_score(texts: Sequence[str], field: ColumnSpec) -> int:
    if max(map(len, texts)) > _MAX_HEADING_LENGTH:
        return 0
    whole, last = (
        normalise_words(_IN_BRACKETS.sub(" ", text)) for text in (" ".join(texts), texts[-1])
    )
    if _heading_has_excluded_phrase(whole, field):
        return 0
    phrases = field.headings.split(", ")
    for rank, phrase in enumerate(phrases):
        if phrase in {whole, last}:
            return 2 * _EXACT - rank
    # One short word inside a longer heading says too little.
    contained = (phrase for phrase in phrases if " " in phrase and f" {phrase} " in f" {whole} ")
    return max((len(phrase) + 50 * whole.startswith(phrase) for phrase in contained), default=0)


def _heading_has_excluded_phrase(heading: str, field: ColumnSpec) -> bool:
    return any(f" {phrase} " in f" {heading} " for phrase in field.unlike.split(", ") if phrase)


def _is_column_number_row(grid: Grid, row: int) -> bool:
    """Return whether a row only labels the columns, as in ``A, B, (1), (2)``."""
    texts = [text for text in grid.rows[row] if text] if row < len(grid.rows) else []
    labels = [match[1] for text in texts if (match := _COLUMN_NUMBER.fullmatch(text))]
    letters = sum(map(str.isalpha, labels))
    counted = [str(number) for number in range(1, len(labels) - letters + 1)]
    return len(labels) == len(texts) > 1 and labels[letters:] == counted


def _unassigned_columns(table: Table) -> dict[int, list[str]]:
    """Return the texts of each column that is not empty and belongs to no field."""
    body = table.grid.rows[table.first_row :]
    return {
        column: texts
        for column in range(len(table.headings))
        if column not in table.columns.values()
        and (texts := [row[column] for row in body if column < len(row) and row[column]])
    }


def _majority_matches_pattern(pattern: re.Pattern[str], texts: Sequence[str]) -> bool:
    return sum(bool(pattern.fullmatch(text)) for text in texts) * 2 > len(texts)


def _with_guessed_columns(table: Table, fields: Sequence[ColumnSpec]) -> Mapping[str, int]:
    """
    Return the column mapping with guesses for the row-number column and the main text column, if no heading names them.

    If the table has no header at all, the columns of figures are guessed too.
    """
    columns, free = dict(table.columns), _unassigned_columns(table)
    first = min(free, default=None)
    if first is not None and NUMBER.key not in columns:
        is_leftmost = all(first < column for column in columns.values())
        if is_leftmost and _majority_matches_pattern(_ROW_NUMBER, free[first]):
            columns[NUMBER.key] = first
            del free[first]
    main = next(field for field in fields if field.required)
    prose = [column for column in free if not _majority_matches_pattern(_NUMBER, free[column])]
    if main.key not in columns and prose:
        columns[main.key] = max(prose, key=lambda column: (len(free[column]), -column))
    figures = [column for column in free if column not in prose]
    numeric = [field for field in fields if field.is_numeric and field.key not in columns]
    if table.header is None and len(figures) == len(numeric) == 1:
        columns[numeric[0].key] = figures[0]
    return columns
