"""The changes that the user makes to a grid before it is read: added columns, joined and split rows, and edited cells."""

import re
from collections.abc import Mapping
from itertools import accumulate
from typing import Final

from services.portal.importing.answers import (
    HIDDEN,
    JOIN,
    YES,
    cell_key,
    row_key,
    table_key,
    text_keys,
)
from services.portal.importing.numbering import ROW_NUMBER
from thidua.excel.scanning import MAX_ROWS
from thidua.words.codes import Word
lazy from services.portal.importing.cells import Cell, Grid

SEPARATORS: Final = {
    "dong": Word("Chỗ xuống dòng", "Line breaks"),
    "cham-phay": Word("Dấu chấm phẩy, chỗ xuống dòng", "Semicolons and line breaks"),
    "phay": Word("Dấu phẩy, chấm phẩy, chỗ xuống dòng", "Commas, semicolons and line breaks"),
}
_SEPARATOR_PATTERNS: Final = {"dong": r"\n", "cham-phay": r"[;\n]", "phay": r"[,;\n]"}
_MAX_ADDED_COLUMNS: Final = 20


def rearranged(grid: Grid, answers: Mapping[str, str]) -> Grid:
    """Return a grid with the columns and rows that the user has shown, added, joined and split."""
    grid = grid._replace(sources=(), added=())
    if answers.get(table_key(grid, HIDDEN)) == YES:
        grid = grid._replace(hidden=(), hidden_columns=())
    return _split(_with_added_columns(_joined(grid, answers), answers), answers)


def edited(grid: Grid, answers: Mapping[str, str]) -> Grid:
    """Return a grid with the texts that the user has typed."""
    if not any(key.startswith((f"o/{grid.number}/", f"chu/{grid.number}/")) for key in answers):
        return grid
    width, is_shared = grid.width, any(key.startswith("chu/") for key in answers)

    def text_of(cell: Cell) -> str:
        keys = (cell_key(cell), *(text_keys(cell) if is_shared and cell.text else ()))
        return next((answers[key] for key in keys if key in answers), cell.text)

    rows = tuple(
        tuple(text_of(grid.cell(row, column)) for column in range(width))
        for row in range(len(grid.rows))
    )
    kept = (note for note in grid.displayed if cell_key(grid.cell(*note[:2])) not in answers)
    return grid._replace(rows=rows, displayed=tuple(kept))


def _joined(grid: Grid, answers: Mapping[str, str]) -> Grid:
    if JOIN not in answers.values():
        return grid
    rows = [list(texts) for texts in grid.rows]
    for row in range(len(rows) - 1, 0, -1):
        if answers.get(row_key(grid, row)) != JOIN or not any(rows[row]):
            continue
        above, start = rows[row - 1], 0
        if rows[row][0] and above and ROW_NUMBER.fullmatch(above[0]):
            # In pasted text, what follows a line break starts again in the first column.
            start = max(column for column, text in enumerate(above) if text)
        for column, text in enumerate(rows[row], start):
            if text:
                above += [""] * (column + 1 - len(above))
                above[column] = f"{above[column]} {text}".strip()
        rows[row] = []
    return grid._replace(rows=tuple(map(tuple, rows)))


def _with_added_columns(grid: Grid, answers: Mapping[str, str]) -> Grid:
    prefix, width = f"them/{grid.number}/", grid.width
    given = [(key[len(prefix) :], text) for key, text in answers.items() if key.startswith(prefix)]
    if not (added := dict(given[:_MAX_ADDED_COLUMNS])):
        return grid
    rows = tuple(
        (*texts, *[""] * (width - len(texts)), *added.values()) if any(texts) else texts
        for texts in grid.rows
    )
    return grid._replace(rows=rows, added=tuple(enumerate(added, width)))


def _split(grid: Grid, answers: Mapping[str, str]) -> Grid:
    """Give each part of a split cell a copy of its row. The parts of several cells in one row are paired in order."""
    prefix = f"tach/{grid.number}/"
    if not any(key.startswith(prefix) for key in answers):
        return grid
    typed, room = edited(grid, answers), MAX_ROWS - len(grid.rows)
    copies: list[list[tuple[str, ...]]] = []
    for row, texts in enumerate(typed.rows):
        parts = {
            column: _parts(text, answers.get(f"{prefix}{row}/{column}", answers.get(f"{prefix}*/{column}", "")))
            for column, text in enumerate(texts)
        }  # fmt: skip
        count = max(map(len, parts.values()), default=1)
        if not 1 < count <= room + 1:
            copies.append([grid.rows[row]])
            continue
        room -= count - 1
        columns = (
            each * count if len(each) == 1 else each + [""] * count for each in parts.values()
        )
        copies.append(list(zip(*columns, strict=False))[:count])
    starts = [0, *accumulate(map(len, copies))]

    def moved(row: int) -> range:
        return range(starts[row], starts[row + 1]) if 0 <= row < len(copies) else range(0)

    def each_copy(notes: tuple[tuple[int, int, str], ...]) -> tuple[tuple[int, int, str], ...]:
        return tuple(
            sorted((new, column, text) for row, column, text in notes for new in moved(row))
        )

    return grid._replace(
        rows=tuple(texts for own in copies for texts in own),
        sources=tuple(
            (row, part if own[1:] else 0)
            for row, own in enumerate(copies)
            for part in range(1, len(own) + 1)
        ),
        # The copies of a split row have their own texts, so an area that starts there ends with its first copy.
        merged=tuple(
            (starts[top], left, starts[min(bottom + 1, len(copies))] - 1, right)
            if len(moved(top)) == 1
            else (starts[top], left, starts[top], right)
            for top, left, bottom, right in grid.merged
            if moved(top)
        ),
        hidden=tuple(new for row in grid.hidden for new in moved(row)),
        paragraphs=grid.paragraphs and starts[grid.paragraphs],
        dittos=each_copy(grid.dittos),
        comments=each_copy(grid.comments),
        displayed=each_copy(grid.displayed),
    )


def _parts(text: str, separator: str) -> list[str]:
    pattern = _SEPARATOR_PATTERNS.get(separator)
    parts = [part.strip() for part in re.split(pattern, text)] if pattern else []
    return list(filter(None, parts)) or [text]
