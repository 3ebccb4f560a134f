"""The rows in which a draft adds items to a table of the rules."""

import re
from typing import Final

lazy from services.portal.core.workspace.editor import YearEditor

_BLANK_ROWS: Final = 2


def spare_keys(year: YearEditor, table: str, lock: str, suggested: int = 0) -> list[str]:
    """Return the keys of a table's new rows, such as ``tieu-chi/+0``: those in the draft or *suggested*, and some blank ones."""
    matches = (re.match(rf"{table}/\+([0-9]{{0,3}})/", key) for key in year.draft)
    used = max([suggested, *(int(match[1] or 0) + 1 for match in matches if match)])
    return [] if lock else [f"{table}/+{index}" for index in range(used + _BLANK_ROWS)]
