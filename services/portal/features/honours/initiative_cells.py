"""The reading of the cells that list initiatives, their levels, and whether they were recognised."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from services.portal.features.honours import columns
from services.portal.features.honours import spellings as words
from services.portal.features.honours.facts import (
    DOUBT,
    Fact,
    choose,
    last_year,
    means_yes,
)
from services.portal.features.honours.title_cells import levels_of_awards
from thidua.excel._layout import normalise_words
from thidua.words.codes import WORDS, Word

if TYPE_CHECKING:
    from services.portal.core.tables.account import Account
    from services.portal.core.tables.cells import Cell

_MAX_INITIATIVES: Final = 20


def read_initiatives(fact: Fact) -> None:
    """Add the initiatives in a cell to its record."""
    history = fact.record.initiatives
    stated = [
        cell
        for cell in fact.row.cells(columns.REACH)
        if last_year(fact.row.table.heading(cell.column).text) in {None, fact.column.year}
    ]
    # The figures and separators in the name of an initiative mean nothing.
    is_name = bool(stated) or normalise_words(fact.column.heading).startswith("ten ")
    parts = (
        [fact.cell.single_line_text]
        if is_name and words.mark_in(fact.cell.text) != "no"
        else fact.items(history)
    )
    for part in parts:
        result = fact.row.take(columns.RESULT)
        if result.text and not is_recognised(fact.account, result):
            continue
        is_doubtful = not result.text and (
            DOUBT.search(part) or columns.RESULT.key in fact.row.table.columns
        )
        if is_doubtful and not means_yes(
            fact.account, fact.cell, "có sáng kiến được công nhận", "a recognised initiative", part
        ):
            continue
        reach: Any = next(
            filter(None, map(words.reach_in, (result.text, part, fact.column.heading))), None
        )
        if stated:
            reach = _reach(fact.account, stated[0])
        elif reach is None:
            reach = "office"
            fact.account.note(
                "Sáng kiến không ghi cấp công nhận được tính là cấp cơ sở.",
                "An initiative without a level counts as one of the office's level.",
            )
        number = re.match(r"(\d{1,2})(?!\d)", part) if not is_name else None
        years = [] if fact.year or is_name else map(int, words.YEAR.findall(part))
        for year in list(years) or [fact.likely_year]:
            count = min(int(number[1]), _MAX_INITIATIVES) if number else 1
            history.setdefault(year, []).extend([reach] * count if reach else [])


def read_reach(fact: Fact) -> None:
    """Count an initiative of which the row gives only the level."""
    is_named = fact.row.cells(columns.INITIATIVES) or levels_of_awards(fact.row)
    if not is_named and (reach := _reach(fact.account, fact.cell)):
        fact.record.initiatives.setdefault(fact.likely_year, []).append(reach)


def _reach(account: Account, cell: Cell) -> Any:
    text = cell.single_line_text
    if words.mark_in(text) == "no":
        return ""
    return words.reach_in(text) or choose(account, cell, text, Word("cấp", "level"), WORDS["reach"])


def is_recognised(account: Account, result: Cell) -> bool:
    """Return whether the result of an initiative or award is that it was recognised."""
    has_level = words.reach_in(result.text) and not DOUBT.search(result.text)
    return bool(has_level) or means_yes(account, result, "đã được công nhận", "recognised")
