"""The Rules tab's part in setting a year up, for a page that does so without showing the tab."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from services.portal.core.desk.task_cells import KEEPS_RULEBOOK_KEY
from services.portal.core.workspace.draft import Change
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.editor import YearEditor

BASIS_KEY: Final = "quy-che/can-cu"
DAY_KEY: Final = "quy-che/ngay"
RECORDER_KEY: Final = "quy-che/nhap-thay"


def seat_key(index: int) -> str:
    """Return the key of the chair's cell (0) or of a deputy's."""
    return f"lanh-dao/{index}"


@dataclass(frozen=True, kw_only=True)
class SetUp:
    """What a page states about the year: which of last year's arrangements the tab may carry over, and who records for the others."""

    carries_rulebook: bool
    carries_recorder: bool
    carries_officers: bool
    recorder: str | None

    def draft(self, typed: Mapping[str, str]) -> dict[str, Change]:
        """Return the year's draft with these statements and the *typed* texts of its cells."""
        texts = {} if self.carries_officers else {seat_key(0): "", seat_key(1): ""}
        texts |= typed
        if not self.carries_rulebook:
            texts[KEEPS_RULEBOOK_KEY] = ""
        if self.recorder or not self.carries_recorder:
            texts[RECORDER_KEY] = self.recorder or ""
        return {key: Change(text) for key, text in texts.items()}


class SetUpCells:
    """The cells of a planned *year* that such a page may have to show."""

    def __init__(self, year: YearEditor) -> None:
        self.basis = year.cells[BASIS_KEY]
        self.day = year.cells[DAY_KEY]
        self.recorder = year.cells[RECORDER_KEY]
        self.officers: list[Cell] = []
        while seat := year.cells.get(seat_key(len(self.officers))):
            self.officers.append(seat)
        self.chair = self.officers[0]
