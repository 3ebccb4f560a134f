"""The sheets of a workbook of scores that are about the units of other clusters."""

from collections.abc import Container, Sequence
from functools import cache
from typing import Final

from services.portal.importing.cells import Grid, Problem
from services.portal.importing.headers import has_letters
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
lazy from services.portal.importing.unit_names import UnitMatcher

_MAX_HEADER_ROW: Final = 30
_OTHER_UNITS: Final = Word(
    "Điểm của các đơn vị ngoài cụm", "The scores of units outside the cluster"
)


def sheets_to_set_aside(
    grids: Sequence[Grid], matcher: UnitMatcher, members: int, keywords: Container[str]
) -> dict[int, Word | Problem]:
    """
    Return why each sheet that is not the cluster's own is left out or in doubt, by its number.

    The own sheet has columns for most of the *members*. Another cluster's begins with the same headings, and goes on
    with several other names. Any further sheet of such a workbook, such as its summary, is one question.
    """
    sheets = [grid for grid in grids if grid.paragraphs is None and not grid.is_hidden]
    if not sheets[1:]:
        return {}
    unit_of = cache(matcher.whole)
    rows = {grid.number: _leading_rows(grid) for grid in sheets}
    own: set[int] = set()
    starts: set[tuple[str, ...]] = set()
    for grid in sheets:
        for texts in rows[grid.number]:
            units = list(map(unit_of, texts))
            if len(set(filter(None, units))) > max(members // 2, 1):
                own.add(grid.number)
                first = next(place for place, unit in enumerate(units) if unit)
                starts.add(tuple(map(normalise_words, texts[:first])))

    def has_only_strangers(grid: Grid) -> bool:
        names = {
            text
            for texts in rows[grid.number]
            for start in starts
            if start and tuple(map(normalise_words, texts[: len(start)])) == start
            for text in texts[len(start) :]
            if not any(f" {phrase} " in f" {normalise_words(text)} " for phrase in ("diem", "cham"))
            and normalise_words(text) not in keywords
        }
        titles = [texts[0] for texts in rows[grid.number] if len(texts) == 1]
        is_named = any(map(unit_of, names)) or matcher.within([grid.name, *titles[:1]])
        return len(names) > 1 and not is_named

    others = [grid for grid in sheets if grid.number not in own]
    foreign = {grid.number for grid in others if has_only_strangers(grid)}
    files = {grid.file for grid in others if grid.number in foreign}
    return {
        grid.number: _OTHER_UNITS if grid.number in foreign else _doubt(grid)
        for grid in others
        if grid.file in files
    }


def _leading_rows(grid: Grid) -> list[list[str]]:
    rows = map(grid.filled_cells, range(min(len(grid.rows), _MAX_HEADER_ROW)))
    return [[cell.single_line_text for cell in cells if has_letters(cell.text)] for cells in rows]


def _doubt(grid: Grid) -> Problem:
    return Problem(
        f"Tệp có điểm của nhiều cụm, và điểm của cụm này đã có ở trang tính khác. Có nhập cả “{grid.label(english=False)}” không?",
        f"The file has several clusters' scores, and this cluster's are on another sheet. Should “{grid.label(english=True)}” be imported too?",
    )
