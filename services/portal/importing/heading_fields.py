"""The fields that a sheet's name, a title or a heading fills for the rows under it."""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple

from services.portal.importing.answers import IGNORE, digest, table_key
from services.portal.importing.captions import Caption, read_caption
from services.portal.importing.cells import Cell, Problem
from services.portal.importing.headers import NUMBER, ColumnSpec
from services.portal.importing.numbering import ROW_NUMBER, number_style, split_number
from services.portal.importing.parts import UNNAMED_SHEET, carried_over
from services.portal.importing.prose import CHANGE, TITLE_LINE
from services.portal.importing.tables import Row, Table, is_sheet
from services.portal.importing.titles import PLANNED
from thidua.excel.faults import quoted
from thidua.words.codes import Word

type Guess = Callable[[Table, Caption], str]
"""A function that returns the key of the field that a caption names, or nothing."""

_INITIAL: Final = re.compile(r"[K-U]\. ?")
"""A letter too late in the alphabet to number a sheet, as in "P. Kế hoạch"."""
_MAX_INITIALS: Final = 2
"""The length up to which a sheet's name, such as "DS", is only a tag."""


class _Scope(NamedTuple):
    """A heading that applies until the next of its style. It may fill no field."""

    style: str
    key: str
    caption: Caption


def _no_field(_table: Table, _caption: Caption) -> str:
    return ""


def fill_from_headings(
    tables: Sequence[Table],
    of_label: Guess = _no_field,
    of_heading: Guess = _no_field,
    *,
    is_outline: bool = False,
) -> None:
    """
    Add a column for each field that a table's label or headings fill, by the user's choice or else the guess.

    In a table that *is_outline*, the other headings are lines with points, so their fields are filled too.
    """
    labels = {table: _label_scope(table, of_label) for table in tables}
    scopes: dict[Table, list[_Scope]] = {}
    for table, label in labels.items():
        if _has_unread_name(table, label):
            table.account.unread_sheets.append(table.grid)
        own = [label] if label else list(carried_over(table, scopes) or ())
        filled: dict[str, dict[int, str]] = {}
        for row, scope in _scoped_rows(table, own, of_heading, is_outline=is_outline):
            filled.setdefault(scope.key, {})[row.index] = _text_for(table, scope)
        if any(scope.key for scope in own):
            scopes[table] = own
        for key, texts in filled.items():
            table.derive_column(key, texts)


def _has_unread_name(table: Table, scope: _Scope | None) -> bool:
    """Return whether a sheet of awards or persons has a name that fills no field and says more than its columns."""
    label = sheet_label(table)
    if label is None or not table.grants or (scope and scope.caption.name == label.name):
        return False
    specs = (table.fields[key] for key in table.kept_fields)
    known = (f"{spec.headings}, {spec.harmless}" for spec in specs)
    words = table.unknown_words(TITLE_LINE.sub("", label.name), *known)
    return len(words) > _MAX_INITIALS


def labels_of(table: Table) -> list[Caption]:
    """Return the sheet's name, if somebody gave it one, and the nearest title."""
    titles = (read_caption(cell.text) for cell in table.titles if cell.grid is table.grid)
    labels = [title for title in titles if title.dated_name][:1]
    name = sheet_label(table)
    return [name, *labels] if name else labels


def sheet_label(table: Table) -> Caption | None:
    """Return the name of a table's sheet without its numbering, if somebody gave it one."""
    if not is_sheet(table) or UNNAMED_SHEET.fullmatch(table.grid.name):
        return None
    label = read_caption(table.grid.name)._replace(parts=())
    if initial := _INITIAL.match(table.grid.name.partition(label.dated_name or " ")[0]):
        return label._replace(
            name=initial[0] + label.name, dated_name=initial[0] + label.dated_name
        )
    return label


def heading_key(row: Row) -> str:
    """Return the key of the answer that says what a heading means for the rows below it."""
    return f"hoi/{digest('heading', row.table.grid.number, _words(row)[0].text)}"


def field_options(table: Table) -> dict[str, Word]:
    return {
        key: Word(f"Điền vào mục: {label.vi}", f"Fill in: {label.en}")
        for key, label in table.free_fields.items()
        if key != NUMBER.key and not _needs_own_heading(table.fields[key])
    }


def _needs_own_heading(spec: ColumnSpec) -> bool:
    """Return whether a field stands for the unit, year or award that its column's heading names."""
    return not spec.headings and (spec.repeats or "/" in spec.key)


def offer_heading_fields(table: Table, usual: Word) -> None:
    """Let the user make each row that was read as a heading fill a field, instead of its *usual* meaning."""
    options = {IGNORE: usual} | field_options(table)
    for row in table.body:
        if row.is_heading or (row.index in table.headings and _may_fill(row)):
            problem = _words(row)[0].problem("Đề mục này", "This heading")
            table.account.assume(
                problem, options, table.fillers.get(row.index, IGNORE), heading_key(row)
            )


def _label_scope(table: Table, guess: Guess) -> _Scope | None:
    guesses = [(label, guess(table, label)) for label in labels_of(table)]
    if not guesses:
        return None
    options = {IGNORE: Word("Chỉ là tên bảng", "Only names the table")} | field_options(table)
    label, key = next((each for each in guesses if each[1] in options), (guesses[0][0], IGNORE))
    text = f"“{quoted(label.dated_name)}”"
    key = table.account.assume(Problem(text, text), options, key, table_key(table.grid, "ten"))
    if key == IGNORE:
        return None
    # A numbered title is the first of the table's headings.
    if label.parts:
        _use_title(table, label)
    return _Scope(_style(label.parts) or "table", key, label)


def _use_title(table: Table, label: Caption) -> None:
    """Mark the title that gave *label* as applied, unless it also makes an exception."""
    for cell in table.titles:
        if read_caption(cell.text) == label and not CHANGE.search(
            cell.text.replace(label.name, "")
        ):
            table.account.use(cell)


def _scoped_rows(
    table: Table, scopes: list[_Scope], guess: Guess, *, is_outline: bool
) -> Iterator[tuple[Row, _Scope]]:
    """Yield each item with every heading that fills one of its fields, the outermost first. *scopes* keeps the open ones."""
    for row in table.body:
        if heading := _heading_scope(row, guess):
            styles = [scope.style for scope in scopes]
            if heading.style in styles:
                del scopes[styles.index(heading.style) :]
            scopes.append(heading)
        is_section = row.is_heading or (heading and heading.style == "I")
        if heading and heading.key:
            table.fillers[row.index] = heading.key
            row.use_as_heading()
        elif not row.is_total and (is_outline or not is_section):
            yield from ((row, scope) for scope in scopes if scope.key)


def _may_fill(row: Row) -> bool:
    if row.is_data or row.is_total:
        return False
    return row.is_heading or row.number.isupper() or len(_words(row)) == 1


def _heading_scope(row: Row, guess: Guess) -> _Scope | None:
    """Return the scope that a row opens, if it may be a heading."""
    if not _may_fill(row):
        return None
    table = row.table
    cell = _words(row)[0]
    is_certain = row.is_heading or row.number.isupper()
    caption = read_caption(cell.text)
    style = _style(split_number(cell.text, row.number).parts)
    is_likely = is_certain or style in {"A", "I"} or _reads_like_heading(row, cell)
    likely = guess(table, caption) if is_likely and not PLANNED.search(cell.text) else ""
    key = table.account.answers.get(heading_key(row), likely)
    if key in table.free_fields:
        return _Scope(style, key, caption)
    return _Scope(style, "", caption) if is_likely else None


def _reads_like_heading(row: Row, cell: Cell) -> bool:
    """Return whether a row's only text is neither a further fact about the row above nor somebody's name."""
    table = row.table
    is_name = cell.text.istitle() and not re.search(r"\d{4}", cell.text)
    if cell.column == table.name_column:
        return not (is_name or table.is_own)
    return cell.column < (table.name_column or 0)


def _words(row: Row) -> list[Cell]:
    filled = row.filled
    return filled[1:] if filled[1:] and ROW_NUMBER.fullmatch(filled[0].text) else filled


def _style(parts: tuple[str, ...]) -> str:
    return ".".join(map(number_style, parts))


def _text_for(table: Table, scope: _Scope) -> str:
    caption = scope.caption
    if scope.key == "year":
        return caption.dated_name.replace(caption.name, "").strip(" ,()-–")
    # A field that repeats has a value for each year.
    return caption.dated_name if table.fields[scope.key].repeats else caption.name
