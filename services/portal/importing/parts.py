"""Whether several sheets or tables are the parts of one list."""

import re
from collections.abc import Mapping
from typing import Final

from services.portal.importing.answers import IGNORE, YES, table_key
from services.portal.importing.cells import Problem
from services.portal.importing.headers import has_letters
from services.portal.importing.numbering import ROW_NUMBER, split_number
from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Table

UNNAMED_SHEET: Final = re.compile(r"(?i:sheet|trang(?: tính)?)? ?\d*")


def link_parts(table: Table, before: Table) -> None:
    """Note that a table has the columns of the one *before* it. Without text between them, it has its titles too."""
    own, earlier = (list(filter(None, each.header.levels)) for each in (table, before))
    if own and own == earlier and table.grid.file == before.grid.file:
        table.previous = before
        if table.grid.paragraphs == 0 and table.header.top == 0:
            table.letterhead = before.titles[::-1]
    if _is_next_section(table, before):
        table.letterhead = [
            cell for cell in before.titles[::-1] if not split_number(cell.text).parts
        ]


def _is_next_section(table: Table, before: Table) -> bool:
    """Return whether only numbered headings separate two tables of a document, so that one title is over both."""
    if not table.grid.paragraphs or table.grid.file != before.grid.file:
        return False
    between = (cell for cell in table.titles if cell.grid is table.grid)
    is_section = any(split_number(cell.text).parts for cell in before.titles[:1])
    return is_section and all(split_number(cell.text).parts for cell in between)


def _has_new_title(table: Table, previous: Table) -> bool:
    return not {cell.text for cell in table.titles} <= {cell.text for cell in previous.titles}


def carried_over[T](table: Table, open_headings: Mapping[Table, T]) -> T | None:
    """Return the headings that were open at the end of the previous part, if they apply to a table's first rows."""
    previous = table.previous
    if previous is None or _has_new_title(table, previous) or not open_headings.get(previous):
        return None
    if table.grid.paragraphs == 0:
        return open_headings[previous]
    starts_anew = all(row.is_heading or row.number.isupper() for row in table.body[:1])
    if starts_anew or not UNNAMED_SHEET.fullmatch(table.grid.name):
        return None
    problem = Problem(
        "Các dòng đầu của bảng này có thuộc đề mục cuối của bảng trước không?",
        "Do this table's first rows belong under the last heading of the table before it?",
    )
    options = {YES: Word("Có", "Yes"), IGNORE: Word("Không", "No")}
    answer = table.account.ask(problem, options, table_key(table.grid, "tiep"), "")
    return open_headings[previous] if answer == YES else None


def continued_columns(table: Table, before: Table) -> dict[int, int]:
    """
    Return the column of *before* that each column continues, if a document's *table* is its rest without a header.

    Word gives each part its own grid, so the same column may have another position.
    """
    grid = table.grid
    if grid.paragraphs is None or grid.file != before.grid.file:
        return {}
    if any(table.header.levels) or not any(before.header.levels):
        return {}
    headed = [column for column, texts in enumerate(before.header.levels) if texts]
    is_same_grid = grid.width == before.grid.width
    if not (is_same_grid and table.texts.keys() <= set(headed)):
        own = [_has_words(table, column) for column in table.texts]
        if own == [_has_words(before, column) for column in before.texts]:
            return dict(zip(table.texts, before.texts, strict=True))
    return {column: column for column in range(grid.width)} if is_same_grid else {}


def _has_words(table: Table, column: int) -> bool:
    texts = table.texts[column]
    return sum(has_letters(text) and not ROW_NUMBER.fullmatch(text) for text in texts) * 2 > len(
        texts
    )


def shared_name(table: Table, other: Table) -> str:
    """Return the first person, unit or criterion that both tables have, or nothing."""
    return next((name for key, name in table.names.items() if key in other.names), "")


def conflict_between(table: Table, other: Table) -> Problem | None:
    """Return why a table may not continue the list in an earlier one."""
    if table.periods and other.periods and table.periods != other.periods:
        vi = "ghi năm khác nhau"
        en = "are for different years"
    elif name := quoted(shared_name(table, other)):
        vi = f"đều có “{name}”"
        en = f"both have “{name}”"
    elif table.kept_fields != other.kept_fields and not table.is_list:
        vi = "có các cột khác nhau"
        en = "have different columns"
    else:
        return None
    return Problem(
        f"“{table.grid.label(english=False)}” và “{other.grid.label(english=False)}” {vi}. Hãy chọn nhập cả hai, hoặc bỏ qua một bảng.",
        f"“{table.grid.label(english=True)}” and “{other.grid.label(english=True)}” {en}. Import both, or leave one out.",
    )
