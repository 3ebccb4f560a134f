"""The header of a table: its rows, and the field that each column's heading names."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from services.portal.importing.answers import COLUMN_NAMES
from services.portal.importing.cells import NUMERIC, Grid
from services.portal.importing.numbering import ROW_NUMBER, split_number
from services.portal.importing.prose import CITATION, STOCK_PHRASE, TITLE_LINE
from thidua.excel.layout import is_total_row, normalise_words
from thidua.words.codes import Word

_MAX_HEADER_ROW: Final = 30
_MAX_HEADER_HEIGHT: Final = 4
_MAX_HEADING_LENGTH: Final = 120
_EXACT: Final = 1000
_ASIDE: Final = re.compile(r"\([^)]*\)|(?<=\w )(?<![Nn]ăm )(?<!NĂM )(?<![Hh]ọc )20\d\d$")
_COLUMN_NUMBER: Final = re.compile(r"\(?-?([A-Z]|\d{1,3})\)?(?:\s*=.*)?")
_BRACKETED: Final = re.compile(r"(?:\(\w{1,3}\)|-\d\d?)(?:\s*=.*)?")


class ColumnSpec(NamedTuple):
    """
    The specification of one field that an import looks for among a table's columns.

    ``headings`` are the usual headings, separated by commas, best first and without diacritics. A column
    whose heading contains one of the phrases in ``unlike`` is never matched automatically. The ``is_main``
    field is what a row is about. A field that ``repeats`` may have several columns. The label of one that
    ``is_ignored`` is the reason why its cells are not imported. A heading may also have the ``harmless``
    phrases; any other word in it is a doubt, unless the field is ignored or its cells are free text (``is_prose``).
    So is a column for most of whose texts ``fits`` is false. A field that ``is_decisive`` gives a permanent code or somebody a title
    or money, so it is never the guess for a column in doubt.
    """

    key: str
    label: Word
    headings: str = ""
    required: bool = False
    unlike: str = ""
    is_main: bool = False
    is_numeric: bool = False
    repeats: bool = False
    is_ignored: bool = False
    harmless: str = ""
    is_prose: bool = False
    fits: Callable[[str], object] | None = None
    is_decisive: bool = False
    reads_none: bool = False
    """Whether a mark for "none" says more than a blank, which may mean "unknown" or "as above"."""
    identity: str = ""
    """The headings of an ignored field's row numbers, contact and identity details, which are left out without a choice."""


def has_letters(text: str) -> bool:
    """Return whether a text can be a name."""
    return any(map(str.isalpha, text))


def ignored_columns(key: str, label: Word, headings: str, identity: str = "") -> ColumnSpec:
    """Return the specification of columns that are known, and not needed."""
    headings = ", ".join(filter(None, (identity, headings)))
    return ColumnSpec(key, label, headings, repeats=True, is_ignored=True, identity=identity)


def keywords_of(specs: Iterable[ColumnSpec]) -> set[str]:
    """Return the usual headings of some fields."""
    return {phrase for spec in specs for phrase in spec.headings.split(", ") if phrase}


def _may_be_number(text: str) -> bool:
    return " " not in text or bool(split_number("", text).parts)


NUMBER: Final = ColumnSpec(
    "number",
    Word("Số thứ tự", "Number"),
    "stt, tt, so tt, s tt, so thu tu, thu tu, muc, no",
    fits=_may_be_number,
)


class Header(NamedTuple):
    """The rows from ``top`` up to ``end``, and each column's headings from the top down. A table may have none."""

    top: int
    end: int
    levels: tuple[tuple[str, ...], ...]


def find_header(
    grid: Grid, specs: Sequence[ColumnSpec], roles: Mapping[int, str]
) -> tuple[Header, dict[int, str]]:
    """Return the header that names most fields and fits the *roles* that the user gave, with the field of each column that it names."""
    chosen = min((row for row, role in roles.items() if role == COLUMN_NAMES), default=None)
    start, width = grid.paragraphs or 0, grid.width
    first = _after_titles(grid, start, roles)
    best: tuple[Header, dict[int, str]] = Header(first, first, ((),) * width), {}
    best_score = (-1, 0)
    tops = range(start, min(len(grid.rows), start + _MAX_HEADER_ROW))
    for top in tops if chosen is None else [chosen]:
        filled = [cell.text for cell in grid.filled_cells(top)]
        if not filled or top in grid.hidden or (top in roles and top != chosen):
            continue
        end = _header_end(grid, top)
        while roles.get(end) == COLUMN_NAMES:
            end += 1
        end = next(
            (row for row in range(top, end) if roles.get(row, COLUMN_NAMES) != COLUMN_NAMES), end
        )
        levels = _heading_levels(grid, top, end, width)
        scores = assign_columns(levels, specs)
        exact = {key for key, score in scores.values() if score >= _EXACT}
        has_figure = has_short_figure(filled)
        is_plausible = len(exact) > has_figure or (
            min(len(scores), len(filled)) > 1 and not has_figure
        )
        score = (len(exact), len({key for key, _ in scores.values()}))
        # A title across the table is not a header, whatever follows it.
        is_title = len(filled) == 1 and end > top + 1
        # Values such as "HTTNV" head columns too, but no header starts with an ordinal number.
        is_item = has_figure and grid.cell_text(top, 0).isdecimal()
        if (is_plausible and not (is_title or is_item) and score > best_score) or top == chosen:
            header = Header(
                top, end + (end not in roles and is_column_number_row(grid, end)), levels
            )
            best, best_score = (header, {column: key for column, (key, _) in scores.items()}), score
    return best


def has_short_figure(texts: Sequence[str]) -> bool:
    """Return whether a row has a figure that cannot be a year, which speaks against its being a header."""
    return any(NUMERIC.fullmatch(text) and len(text) < len("2000") for text in texts)


def _after_titles(grid: Grid, start: int, roles: Mapping[int, str]) -> int:
    """Return the row after the letterhead and title of a table that has no header."""
    end = start
    for row in range(start, min(len(grid.rows), start + _MAX_HEADER_ROW)):
        texts = [cell.text for cell in grid.filled_cells(row)]
        if row in roles or any(
            split_number(text).parts or NUMERIC.fullmatch(text) for text in texts
        ):
            break
        if any(TITLE_LINE.match(text) or STOCK_PHRASE.match(text) for text in texts):
            end = row + 1
        elif not all(text.isupper() or CITATION.search(text) for text in texts):
            break
    return end


def _header_end(grid: Grid, top: int) -> int:
    """Return the row after a header that starts at *top*."""
    end = max((bottom + 1 for first, _, bottom, _ in grid.merged if first == top), default=top + 1)
    upper = grid.filled_cells(top)
    named = [cell.column for cell in upper if not _match_score((cell.text,), NUMBER)]
    # Without merged cells, a further row starts to the right of the first heading and fills gaps or has no figures.
    while named and len(upper) > 1 and end < min(len(grid.rows), top + _MAX_HEADER_HEIGHT):
        lower = grid.filled_cells(end)
        fills_gap = any(not grid.cell_text(end - 1, cell.column) for cell in lower)
        has_figure = any(NUMERIC.fullmatch(cell.text) for cell in lower)
        if (
            len(lower) <= 1
            or lower[0].column <= named[0]
            or (has_figure and not (fills_gap and end == top + 1))
        ):
            break
        # Below a first column that is empty throughout, every row of data starts to the right of it too.
        later = [cells for row in range(end + 1, min(len(grid.rows), end + _MAX_HEADER_ROW)) if len(cells := grid.filled_cells(row)) > 1]  # fmt: skip
        if not fills_gap and all(
            cells[0].column >= lower[0].column or is_total_row([cells[0].text]) for cells in later
        ):
            break
        end += 1
    return min(end, top + _MAX_HEADER_HEIGHT, len(grid.rows))


def _heading_levels(grid: Grid, top: int, end: int, width: int) -> tuple[tuple[str, ...], ...]:
    """Return the headings above each column. A blank above a heading continues the text to its left."""
    levels, left = [], [""] * (end - top)
    for column in range(width):
        texts = [grid.cell_text(row, column).replace("\n", " ") for row in range(top, end)]
        first = next((depth for depth, text in enumerate(texts) if text), 0)
        if any(left[first:]):
            texts[:first] = left[:first]
        left = texts
        is_unnamed = column in grid.hidden_columns or column in dict(grid.added)
        levels.append(() if is_unnamed else tuple(filter(None, texts)))
    return tuple(levels)


def assign_columns(
    levels: Sequence[tuple[str, ...]], specs: Sequence[ColumnSpec]
) -> dict[int, tuple[str, int]]:
    """Match headings to fields, best matches first, and return each matched column's field and score."""
    named = [spec for spec in specs if spec.headings]
    matches = sorted(
        (-score, column, index)
        for column, texts in enumerate(levels)
        if any(map(str.isalpha, "".join(texts)))
        for index, spec in enumerate(named)
        if (score := _match_score(texts, spec))
    )
    assigned: dict[int, tuple[str, int]] = {}
    taken, outdone = set(), set()
    for score, column, index in matches:
        spec = named[index]
        if column in assigned or (column in outdone and spec.is_ignored):
            continue
        if spec.key in taken and not spec.repeats:
            # The column could be the one wanted, so a weaker match must not explain it away.
            outdone.add(column)
        else:
            assigned[column] = spec.key, -score
            taken.add(spec.key)
    return assigned


@lru_cache(maxsize=8192)
def _match_score(texts: tuple[str, ...], spec: ColumnSpec) -> int:
    if max(map(len, texts)) > _MAX_HEADING_LENGTH:
        return 0
    whole, last = (normalise_words(_ASIDE.sub(" ", text)) for text in (" ".join(texts), texts[-1]))
    everything = f" {normalise_words(' '.join(texts))} "
    if any(f" {phrase} " in everything for phrase in spec.unlike.split(", ") if phrase):
        return 0
    phrases = spec.headings.split(", ")
    for rank, phrase in enumerate(phrases):
        if phrase in {whole, last}:
            return 2 * _EXACT - rank
    # One short word inside a longer heading says too little.
    contained = (phrase for phrase in phrases if " " in phrase and f" {phrase} " in everything)
    return max((len(phrase) + 50 * whole.startswith(phrase) for phrase in contained), default=0)


def likeness(heading: str, spec: ColumnSpec) -> float:
    """Return the largest share of its words that one of a field's usual headings has in common with *heading*."""
    own = set(normalise_words(heading).split())
    usual = (set(phrase.split()) for phrase in spec.headings.split(", ") if phrase)
    return max((len(own & words) / len(own | words) for words in usual), default=0)


def is_column_number_row(grid: Grid, row: int) -> bool:
    """Return whether a row only labels the columns, as in ``A, B, (1), (2)``."""
    texts = [text for text in grid.rows[row] if text] if row < len(grid.rows) else []
    # In brackets they are labels even if one is missing or mistyped. A spreadsheet stores (1) as -1.
    if texts[2:] and texts[0] in {"(1)", "-1", "(A)"} and all(map(_BRACKETED.fullmatch, texts)):
        return True
    labels = [match[1] for text in texts if (match := _COLUMN_NUMBER.fullmatch(text))]
    letters = "".join(filter(str.isalpha, labels))
    counted = [str(number) for number in range(1, len(labels) - len(letters) + 1)]
    return len(labels) == len(texts) > 1 and labels == [*"ABCDEFGH"[: len(letters)], *counted]


def mostly(pattern: re.Pattern[str], texts: Sequence[str]) -> bool:
    """Return whether most of *texts* match *pattern*. A dash counts as a blank."""
    texts = [text for text in texts if text.strip("-–—")]
    return sum(bool(pattern.fullmatch(text)) for text in texts) * 2 > len(texts)


def guess_meanings(
    texts: Mapping[int, list[str]],
    meanings: Mapping[int, str],
    specs: Sequence[ColumnSpec],
    *,
    has_header: bool,
) -> dict[int, str]:
    """
    Return guesses for the columns of row numbers and of the main field, if no heading names them.

    In a table without a header, a single column of figures is guessed too.
    """
    guesses, found = {}, set(meanings.values())
    free = [column for column in texts if column not in meanings]
    if (
        free
        and NUMBER.key not in found
        and free[0] == min(texts)
        and mostly(ROW_NUMBER, texts[free[0]])
    ):
        guesses[free.pop(0)] = NUMBER.key
    mains = [spec.key for spec in specs if spec.is_main]
    prose = [column for column in free if not mostly(NUMERIC, texts[column])]
    if prose and found.isdisjoint(mains):
        guesses[max(prose, key=lambda column: (len(texts[column]), -column))] = mains[0]
    figures = [column for column in free if column not in prose]
    numeric = [spec.key for spec in specs if spec.is_numeric]
    if not has_header and numeric and len(figures) == 1:
        guesses[figures[0]] = numeric[0]
    return guesses
