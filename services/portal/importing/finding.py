"""Finding the tables in an upload, and choosing those that are read."""

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from services.portal.importing.account import BY_USER, TITLE, Account
from services.portal.importing.answers import (
    IGNORE,
    YES,
    table_key,
)
from services.portal.importing.cells import NUMERIC, Cell, Grid, Problem
from services.portal.importing.headers import (
    ColumnSpec,
    assign_columns,
    find_header,
    guess_meanings,
    is_column_number_row,
)
from services.portal.importing.parts import conflict_between, continued_columns, link_parts
from services.portal.importing.prose import is_letterhead_or_signature
from services.portal.importing.tables import TABLE_CHOICES, Table, given_roles, is_guide
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word

_INSTRUCTIONS: Final = Word("Hướng dẫn điền mẫu", "A template's instructions")
_HIDDEN_SHEET: Final = Word("Trang tính bị ẩn", "A hidden sheet")
_NOT_CHOSEN: Final = Word("Chưa chọn", "Not chosen yet")
_REPEATED: Final = Word("Lặp lại bảng trước", "Repeats an earlier table")


def find_tables(
    account: Account,
    specs: Sequence[ColumnSpec],
    refine: Callable[[Table], None] = lambda _: None,
    *,
    is_part: Callable[[Table], bool] = lambda _: False,
    harmless: str = "",
    is_list: bool = False,
    aside: Mapping[int, Word | Problem] = frozendict(),
) -> list[Table]:
    """
    Return the tables that hold the fields *specs*, and account for all else in the upload.

    *refine* may change a table's ``meanings`` before the user's answers apply. A table that *is_part* of
    one list is read unasked only if it continues those before it. Any heading may have the *harmless* phrases. In a table that
    *is_list*, the next ordinal number makes a row an item. The result is empty while a required column is unknown.
    The grids whose numbers are in *aside* are left out for the given reason, or asked about, before anything in them is.
    """
    candidates = _candidates(account, specs, refine, aside)
    usual = _usual_tables(account, candidates)
    for table in candidates:
        table.harmless = harmless
        table.is_list = is_list
        reason = _reason_to_skip(table, usual, is_part=is_part(table))
        if reason is None:
            account.tables[table.grid.number] = table
            table.clear_none_marks()
            table.account_for_columns()
        else:
            _skip(table, reason)
    tables = list(account.tables.values())
    missing = [(table, spec) for table in tables for spec in table.missing_fields()]
    for table, spec in missing:
        problem = Problem(
            f"Chưa rõ cột nào là “{spec.label.vi}”. Hãy chọn ở đầu cột đó.",
            f"No column was found for “{spec.label.en}”. Choose it at the top of its column.",
        )
        account.ask(problem, key=table_key(table.grid, f"thieu-{spec.key}"))
    if not tables:
        account.ask(Problem("Chưa có bảng nào để nhập.", "There is no table to import."))
    return [] if missing else tables


def _skip(table: Table, reason: Word) -> None:
    table.account.skipped[table.grid.number] = table
    for row in range(len(table.grid.rows)):
        table.account.ignore(reason, table.grid.filled_cells(row))


def _candidates(
    account: Account,
    specs: Sequence[ColumnSpec],
    refine: Callable[[Table], None],
    aside: Mapping[int, Word | Problem],
) -> list[Table]:
    """Return the grids that are tables, and set aside those that are only text."""
    fields = {spec.key: spec for spec in specs}
    candidates: list[Table] = []
    letterheads: dict[str, list[Cell]] = {}
    for grid in account.grids:
        table = _find_table(account, grid, fields, candidates[-1] if candidates else None)
        if grid.is_hidden and not (is_guide(grid) or account.reads_hidden_sheet(grid)):
            _skip(table, _HIDDEN_SHEET)
            continue
        if grid.number in aside and (reason := _reason_to_set_aside(table, aside[grid.number])):
            _skip(table, reason)
            continue
        refine(table)
        table.apply_answers()
        cells = [cell for row in range(len(grid.rows)) for cell in grid.filled_cells(row)]
        if _is_only_text(table) and account.answers.get(table_key(grid)) != YES:
            account.ignore(_INSTRUCTIONS if is_guide(grid) else TITLE, cells)
            letterheads.setdefault(
                grid.file, cells if not candidates or candidates[-1].grid.file != grid.file else []
            )
        else:
            table.letterhead = letterheads.get(grid.file, [])
            if candidates:
                link_parts(table, candidates[-1])
            candidates.append(table)
    return candidates


def _reason_to_set_aside(table: Table, cause: Word | Problem) -> Word | None:
    """Return why a table is not read, or ``None`` if the user wants it all the same."""
    key = table_key(table.grid)
    if (answer := table.account.answers.get(key)) in TABLE_CHOICES:
        return BY_USER if answer == IGNORE else None
    if isinstance(cause, Word):
        return cause
    table.account.ask(cause, TABLE_CHOICES, key, "")
    return _NOT_CHOSEN


def _usual_tables(account: Account, candidates: Sequence[Table]) -> list[Table]:
    """Return the tables whose headings fit the import, or else the likeliest one."""
    wanted = [table for table in candidates if account.answers.get(table_key(table.grid)) != IGNORE]
    complete = [table for table in wanted if not table.missing_fields()]
    headed = [table for table in complete if any(table.header.levels)]
    return (
        [table for table in headed if not _is_foreign(table)]
        or headed[:1]
        or sorted(complete or wanted or candidates, key=lambda table: -len(table.grid.rows))[:1]
    )


def _find_table(
    account: Account, grid: Grid, fields: Mapping[str, ColumnSpec], before: Table | None
) -> Table:
    header, meanings = find_header(grid, list(fields.values()), given_roles(account, grid))
    is_doubtful = len(meanings) == 1 and not any(fields[key].is_main for key in meanings.values())
    table = Table(account, grid, fields, header, meanings, is_header_doubtful=is_doubtful)
    if before and not _is_only_text(table) and (sources := continued_columns(table, before)):
        end = header.end + is_column_number_row(grid, header.end)
        levels = tuple(
            before.header.levels[sources[column]] if column in sources else ()
            for column in range(grid.width)
        )
        meanings = {
            column: before.meanings[old]
            for column, old in sources.items()
            if old in before.meanings
        }
        return Table(account, grid, fields, header._replace(end=end, levels=levels), meanings)
    table.lacks_known_heading = not meanings
    meanings |= guess_meanings(
        {column: texts for column, texts in table.texts.items() if column not in dict(grid.added)},
        meanings,
        list(fields.values()),
        has_header=any(header.levels),
    )
    return table


def _is_foreign(table: Table) -> bool:
    """Return whether a sheet seems to be about something else, such as the lists that fill a template's menus."""
    grid, top = table.grid, table.header.top
    named = [column for column in table.texts if column in table.meanings]
    above = (grid.filled_cells(row) for row in range(top))
    figures = sum(any(NUMERIC.fullmatch(cell.text) for cell in cells) for cells in above)
    is_guessed = not any(
        assign_columns([table.header.levels[column]], [spec])
        for column in table.meanings
        if (spec := table.fields.get(table.meanings[column])) and spec.is_main
    )
    return grid.paragraphs is None and (
        figures > len(grid.rows) - top or (is_guessed and len(table.texts) > len(named))
    )


def _is_only_text(table: Table) -> bool:
    """Return whether a grid is a cover, a letterhead, a signature block, prose, or the instructions of a template."""
    grid = table.grid
    if grid.paragraphs is None:
        return is_guide(grid) or normalise_words(grid.name) in {"bia", "trang bia"}
    rows = grid.rows[grid.paragraphs :]
    has_header = table.header.top > grid.paragraphs and len(table.meanings) > 1
    if has_header or any(NUMERIC.fullmatch(text) for row in rows for text in row):
        return False
    return not rows or is_letterhead_or_signature(rows[0])


def _reason_to_skip(table: Table, usual: Sequence[Table], *, is_part: bool) -> Word | None:
    """Return why a table is not read, or ``None`` if it is. Only the user leaves out one that says anything new."""
    account = table.account
    key = table_key(table.grid)
    if (answer := account.answers.get(key)) in TABLE_CHOICES:
        return BY_USER if answer == IGNORE else None
    problem = None
    if table not in usual:
        problem = Problem(
            f"Chưa rõ “{table.grid.label(english=False)}” có phải bảng cần nhập không.",
            f"“{table.grid.label(english=True)}” may be about something else.",
        )
    elif is_part:
        conflicts = (conflict_between(table, other) for other in account.tables.values())
        problem = next(filter(None, conflicts), None)
    if problem is None:
        return None
    if table is not usual[0] and _content(table) == _content(usual[0]):
        return _REPEATED
    account.ask(problem, TABLE_CHOICES, key, "")
    return _NOT_CHOSEN


def _content(table: Table) -> list[object]:
    kept = table.kept_fields
    texts = [
        table.texts.get(column) for column, key in sorted(table.meanings.items()) if key in kept
    ]
    return [table.periods, texts]
