"""The details of a decision that the clerk types. The workbook keeps them for her."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.documents.packing import xml_safe
from services.portal.features.honours.workbook import DETAILS_TITLE
from thidua.excel.cells import CellFaultError, day_of
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Mapping
    from datetime import date

    from services.portal.core.tables.cells import Grid

_MAX_LENGTH: Final = 200
LABELS: Final = {
    "year": Word("Năm xét", "Year"),
    "council": Word("Số thành viên Hội đồng", "Members of the council"),
    "number": Word("Số quyết định", "Number of the decision"),
    "day": Word("Ngày quyết định", "Date of the decision"),
    "unit": Word("Mã cơ quan", "Office's code"),
    "office": Word("Tên cơ quan ghi trên văn bản", "Office's name on the documents"),
    "parent": Word("Cơ quan chủ quản ghi ở đầu văn bản", "Parent body in the letterhead"),
    "powers": Word("Văn bản quy định chức năng, nhiệm vụ", "Text that defines the office's powers"),
    "post": Word("Chức vụ người ký", "Signer's title"),
    "achievement": Word("Thành tích ghi trên bằng, giấy", "Achievement on the certificates"),
    "signer": Word("Họ tên người ký", "Signer's name"),
    "superior": Word("Cấp trên nhận tờ trình", "Superior who gets the proposal"),
    "place": Word("Nơi ban hành văn bản", "Place of issue"),
    "salary": Word("Mức lương cơ sở (đồng)", "Base salary (đồng)"),
}
_OF_ONE_YEAR: Final = frozenset({"number", "day", "salary", "achievement"})


def plain(text: str, limit: int = _MAX_LENGTH) -> str:
    """Return typed text on one line, as it reads when it comes back from a workbook."""
    return " ".join(re.sub("[\u200b\ufeff\ufffd]", "", xml_safe(text)).split())[:limit]


def stored_details(grid: Grid) -> dict[str, str] | None:
    """Return the details in a workbook's sheet, or ``None`` if it is another sheet."""
    if grid.cell_text(0, 0) != DETAILS_TITLE:
        return None
    names = {label.vi: name for name, label in LABELS.items()}
    rows = ((grid.cell_text(row, 0), grid.cell_text(row, 1)) for row in range(len(grid.rows)))
    return {names[label]: text for label, text in rows if label in names}


class Details(NamedTuple):
    """The texts of the fields in ``LABELS``. A value that is missing or unreadable is parsed as ``None``."""

    texts: dict[str, str]

    @classmethod
    def of(cls, answers: Mapping[str, str], stored: Mapping[str, str], year: int) -> Details:
        """Return what was typed on the page, or else what the workbook has that still applies in *year*."""
        is_same = stored.get("year") == str(year)
        kept = {name: text for name, text in stored.items() if is_same or name not in _OF_ONE_YEAR}
        texts = {name: plain(answers.get(f"qd/{name}", kept.get(name, ""))) for name in LABELS}
        return cls(texts | {"year": str(year)})

    def whole(self, name: str) -> int | None:
        digits = re.sub(r"[., ](?=\d{3}\b)", "", self.texts[name])
        return int(digits) or None if re.fullmatch(r"[0-9]{1,9}", digits) else None

    @property
    def day(self) -> date | None:
        try:
            return day_of(self.texts["day"])
        except CellFaultError:
            return None
