"""The split of a column that holds two fields, such as "Kế toán, Phòng Tài vụ", once for all its rows."""

import re
from collections.abc import Callable, Collection, Mapping
from typing import Final

from services.portal.importing.answers import IGNORE, column_property_key
from services.portal.importing.heading_fields import field_options
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Table

_SEPARATOR: Final = re.compile(r"[,;]\s|\s[-–—/]\s|\s\((?=[^()]*\)$)|\n")


def split_columns(
    table: Table,
    guess: Callable[[Table, int], str] = lambda _table, _column: "",
    recognisers: Mapping[str, Callable[[str], bool]] | None = None,
) -> None:
    """
    Offer a second field for each column many of whose cells have two parts, and move the second parts there.

    *guess* returns a column's second field, if any. *recognisers* tell whether a text is a value of a field.
    """
    kept = table.kept_fields
    for column, texts in list(table.texts.items()):
        if table.meanings.get(column) not in kept or column in dict(table.grid.added):
            continue
        likely = guess(table, column)
        if not likely and sum(bool(_SEPARATOR.search(text)) for text in texts) * 2 < len(texts):
            continue
        options = {IGNORE: Word("Không tách", "Do not split")} | field_options(table)
        problem = table.heading(column).problem(
            "Phần sau của mỗi ô", "The second part of each cell"
        )
        key = table.account.assume(
            problem, options, likely or IGNORE, column_property_key(table.grid, column, "tach")
        )
        if key != IGNORE:
            _split(table, column, key, (recognisers or {}).get(key, lambda _: False))


def _split(table: Table, column: int, key: str, is_value: Callable[[str], bool]) -> None:
    items = (
        row for row in table.rows() if not (row.is_total or row.is_heading or row.number.isupper())
    )
    cells = {row.index: row.covering(column) for row in items}
    parts = split_texts({cell.text for cell in cells.values()} - {""}, is_value)
    cells = {row: cell for row, cell in cells.items() if cell.text in parts}
    for cell in cells.values():
        table.account.show(cell, parts[cell.text][0])
    table.rewrite({(cell.row, cell.column): parts[cell.text][0] for cell in cells.values()})
    table.derive_column(key, {row: parts[cell.text][1] for row, cell in cells.items()})


def split_texts(
    texts: Collection[str], is_value: Callable[[str], bool]
) -> dict[str, tuple[str, str]]:
    """Return the two parts of each text that has them. If few second parts are recognised, the first separator counts."""
    parts = {text: pair for text in texts if (pair := _cut(text, is_value))}
    separated = {text: pair for text in texts if (pair := _cut(text, bool))}
    if len(parts) * 2 <= len(separated):
        parts = separated | parts
    known = {second.casefold(): second for _, second in sorted(parts.values())}
    for text in set(texts) - parts.keys():
        # In "Trưởng khoa Nội" both fields need the middle word, so the first keeps all.
        for space in re.finditer(r" (?=\w)", text):
            end = text[space.end() :]
            if end.casefold() in known or (end[0].isupper() and is_value(end)):
                parts[text] = text, known.get(end.casefold(), end)
                break
    return parts


def _cut(text: str, is_value: Callable[[str], bool]) -> tuple[str, str] | None:
    for separator in _SEPARATOR.finditer(text):
        second = text[separator.end() :]
        if "(" in separator[0]:
            second = second.removesuffix(")")
        if is_value(second):
            return text[: separator.start()], second
    return None
