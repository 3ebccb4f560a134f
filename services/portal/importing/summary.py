"""The summary of an import: for each table its title, what is used, and what is not."""

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

from services.portal.importing.account import BY_USER, REMARK, Account
from services.portal.importing.answers import HEADING, IGNORE, ITEM, TOTAL
from services.portal.importing.headers import NUMBER
from services.portal.importing.numbering import ROW_NUMBER
from services.portal.importing.prose import is_letterhead_or_signature
from thidua.excel.faults import quoted
from thidua.excel.scanning import column_letters
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from services.portal.importing.cells import Cell, Grid
lazy from services.portal.importing.tables import Table

_MAX_TITLES: Final = 3


class Mention(NamedTuple):
    """A row or column that the summary names, with its text and the row to which it links."""

    place: Word
    text: str
    row: int | None = None


class TableSummary(NamedTuple):
    """``used`` is ``None`` for a table that is left out."""

    grid: Grid
    title: str
    used: Word | None
    headings: list[Mention]
    left_out: list[Mention]
    remarks: list[Mention]
    computed: Cell | None = None
    """A cell whose formula has more decimals than the file shows or an import keeps, if there is one."""


def summarise(account: Account) -> Iterator[TableSummary]:
    """Yield the tables that are read, then those that are left out. Text around a table is no table."""
    for table in account.tables.values():
        grid = table.grid
        titles = [cell for cell in table.titles if not is_letterhead_or_signature([cell.text])]
        roles = {row: table.role_of(row) for row in range(len(grid.rows)) if grid.filled_cells(row)}
        items = sum(role == ITEM for role in roles.values())
        yield TableSummary(
            grid,
            " · ".join(cell.single_line_text for cell in titles[:_MAX_TITLES][::-1]),
            account.contents.get(grid.number) or Word(f"{items} dòng", format_count(items, "row")),
            [_row(grid, row) for row, role in roles.items() if role == HEADING],
            [
                *(
                    _row(grid, row, name=name_in(table, row))
                    for row, role in roles.items()
                    if role in {IGNORE, TOTAL} and row >= table.header.top
                ),
                *_unused_columns(table),
                *_dropped_cells(table, roles),
            ],
            list(_remarks(account, grid)),
            next(
                (
                    cell
                    for row, column, _ in grid.displayed
                    if account.marks.get((cell := grid.cell(row, column)).position, REMARK) is None
                ),
                None,
            ),
        )
    for table in account.skipped.values():
        grid = table.grid
        first = next((text for texts in grid.rows for text in texts if text), "")
        rows = range(table.header.end, len(grid.rows))
        named = [_row(grid, row, name=name) for row in rows if (name := name_in(table, row))]
        yield TableSummary(grid, quoted(first), None, [], named, [])


def name_in(table: Table, row: int) -> str:
    """Return the person, unit or criterion that a row is about."""
    columns = (*table.columns.get("surname", ()), table.name_column)
    return " ".join(
        table.grid.cell(row, column).single_line_text for column in columns if column is not None
    ).strip()


def _row(grid: Grid, row: int, text: str = "", name: str = "") -> Mention:
    texts = [cell.single_line_text for cell in grid.filled_cells(row)]
    words = name or next(
        (each for each in texts if not ROW_NUMBER.fullmatch(each)), "".join(texts[:1])
    )
    label = grid.row_label(row)
    text = f"{quoted(words)}: {text}" if text and text != words else text or quoted(words)
    return Mention(Word(f"dòng {label}", f"row {label}"), text, row)


def _unused_columns(table: Table) -> Iterator[Mention]:
    for column, texts in table.texts.items():
        key = table.meanings.get(column, IGNORE)
        is_unused = key == IGNORE or table.fields[key].is_ignored
        # A line across the table starts in any column, which may have nothing else.
        if (
            is_unused
            and key != NUMBER.key
            and (heading := table.heading(column).text or "".join(texts[1:2]))
        ):
            letters = column_letters(column + 1)
            yield Mention(Word(f"cột {letters}", f"column {letters}"), quoted(heading))


def _dropped_cells(table: Table, roles: Mapping[int, str]) -> Iterator[Mention]:
    """Yield the cells that are left out although both their row and their column are used."""
    for row in (row for row, role in roles.items() if role == ITEM):
        for cell in table.grid.filled_cells(row):
            is_dropped = table.account.marks.get(cell.position) == BY_USER
            if is_dropped and table.meanings.get(cell.column, IGNORE) != IGNORE:
                place = Word(*(cell.address(english, table.grid) for english in (False, True)))
                texts = (
                    name_in(table, row),
                    table.heading(cell.column).text,
                    cell.single_line_text,
                )
                yield Mention(
                    place, " – ".join(quoted(text) for text in dict.fromkeys(texts) if text), row
                )


def _remarks(account: Account, grid: Grid) -> Iterator[Mention]:
    """Yield in full each remark and cell comment, none of which changes what is read."""
    remarks = [
        (row, grid.cell(row, column).single_line_text)
        for (number, row, column), reason in account.marks.items()
        if number == grid.number and reason == REMARK
    ]
    for row, text in sorted([*remarks, *((row, text) for row, _, text in grid.comments)]):
        if text and 0 <= row < len(grid.rows):
            yield _row(grid, row, text)
