"""The cells that tick their column, or leave its box empty."""

import re
from typing import Final

from services.portal.importing.cells import Cell, is_none_mark
from thidua.words.codes import Word
lazy from services.portal.importing.account import Account

_TICK: Final = r"\(?[xv×✓✔√☑☒]\)?|có"
TICK_OR_BOX: Final = re.compile(rf"{_TICK}|[☐□◻⬜]|[-–—]", re.IGNORECASE)
_KIND: Final = Word("Đánh dấu", "Tick")
_MEANINGS: Final = {"yes": Word("Có", "Yes"), "no": Word("Không", "No")}


def is_ticked(account: Account, cell: Cell) -> bool:
    """Return whether a cell ticks its column. Only a known tick does, or a text that the user says is one."""
    is_tick = re.fullmatch(_TICK, cell.text, re.IGNORECASE)
    known = "yes" if is_tick else "no" if is_none_mark(cell.text) else None
    account.use(cell)
    return account.decode(cell, _KIND, _MEANINGS, known, "no") == "yes"
