"""The details of a decision that enter the log. The workbook keeps them until then."""

import re
from collections.abc import Mapping, Sequence
from datetime import date
from typing import Final, NamedTuple

from services.portal.papers.packing import xml_safe
from services.portal.staff_honours.workbook import DETAILS_TITLE
from thidua.contracts.topics.honours import MAX_DECISIONS
from thidua.excel.cells import CellFaultError, day_of
from thidua.text import display_date, display_number
from thidua.words.codes import Word
from thidua.words.years import SCHOOL
lazy from services.portal.importing.cells import Grid
lazy from thidua.contracts.units import HonoursDecidedV2

_MAX_LENGTH: Final = 200
LABELS: Final = {
    "year": Word("Năm xét", "Year"),
    "council": Word("Số thành viên Hội đồng", "Members of the council"),
    "number": Word("Số quyết định", "Number of the decision"),
    "day": Word("Ngày quyết định", "Date of the decision"),
    "left_out": Word("Danh hiệu không xét lần này", "Titles that this decision leaves out"),
    "unit": Word("Mã cơ quan", "Office's code"),
    "office": Word("Tên cơ quan ghi trên văn bản", "Office's name on the documents"),
    "salary": Word("Mức lương cơ sở (đồng)", "Base salary (đồng)"),
}
_OF_ONE_YEAR: Final = frozenset({"number", "day", "salary", "left_out", "achievement"})
_OF_ONE_DECISION: Final = _OF_ONE_YEAR | {"council"}
_FORMER: Final = {
    "parent": "Cơ quan chủ quản ghi ở đầu văn bản",
    "powers": "Văn bản quy định chức năng, nhiệm vụ",
    "post": "Chức vụ người ký",
    "achievement": "Thành tích ghi trên bằng, giấy",
    "signer": "Họ tên người ký",
    "superior": "Cấp trên nhận tờ trình",
    "place": "Nơi ban hành văn bản",
}
"""The papers' details that a workbook of release 0.4.0 has. They stay in it, and fill the blanks that are left empty."""
_ALL: Final = {name: label.vi for name, label in LABELS.items()} | _FORMER
_FURTHER: Final = re.compile(r"(.*?)(?: \(lần (\d+)\))?", re.DOTALL)


def plain(text: str, limit: int = _MAX_LENGTH) -> str:
    """Return typed text on one line, as it reads when it comes back from a workbook."""
    return " ".join(re.sub("[\u200b\ufeff\ufffd]", "", xml_safe(text)).split())[:limit]


def stored_details(grid: Grid) -> dict[str, str] | None:
    """Return the details in a workbook's sheet, or ``None`` if it is another sheet."""
    if grid.cell_text(0, 0) != DETAILS_TITLE:
        return None
    names = {label: name for name, label in _ALL.items()}
    rows = ((grid.cell_text(row, 0), grid.cell_text(row, 1)) for row in range(len(grid.rows)))
    stored = {
        _key(names[found[1]], int(found[2] or 1)): text
        for label, text in rows
        if (found := _FURTHER.fullmatch(label)) and found[1] in names
    }
    school_year = SCHOOL.number(stored.get("year", ""))
    return stored | ({"year": str(school_year)} if school_year else {})


def details_of_event(decision: HonoursDecidedV2) -> dict[str, str]:
    """Return the details that the log has of a decision."""
    return {
        "council": str(decision.council_size or ""),
        "number": decision.decision,
        "day": display_date(decision.decided_on),
        "left_out": "; ".join(decision.left_out),
        "salary": display_number(decision.salary),
    }


def _key(name: str, part: int) -> str:
    return f"{name}/{part}" if part > 1 and name in _OF_ONE_DECISION else name


class DecisionDetails(NamedTuple):
    """
    The texts of the fields in ``LABELS`` for one of the year's decisions, and those that are kept for the *others*.

    A value that is missing or unreadable is parsed as ``None``.
    """

    texts: dict[str, str]
    part: int
    others: dict[str, str]

    @classmethod
    def of(
        cls,
        answers: Mapping[str, str],
        stored: Mapping[str, str],
        year: int,
        part: int,
        signed: Sequence[HonoursDecidedV2],
    ) -> DecisionDetails:
        """Return what was typed on the page, or else what the workbook has for *year*, or else the last *signed* version."""
        kept = {
            key: text
            for key, text in stored.items()
            if stored.get("year") == str(year) or (key in _ALL and key not in _OF_ONE_YEAR)
        }
        versions = [details_of_event(each) for each in signed]
        if versions:
            for name, text in versions[-1].items():
                # The workbook may have been saved before a correction.
                if kept.get(_key(name, part), text) in {each[name] for each in versions}:
                    kept[_key(name, part)] = text
        kept |= {key[3:]: plain(text) for key, text in answers.items() if key.startswith("qd/")}
        texts = {
            name: plain(
                kept.get(_key(name, part), "" if name in _OF_ONE_YEAR else kept.get(name, ""))
            )
            for name in _ALL
        }
        return cls(texts | {"year": str(year)}, part, kept)

    def answer_key(self, name: str) -> str:
        return f"qd/{_key(name, self.part)}"

    def lines(self) -> dict[str, str]:
        """Return the labelled details of all the year's decisions, as the workbook keeps them."""
        texts = self.others | {_key(name, self.part): text for name, text in self.texts.items()}
        return {
            label + f" (lần {part})" * (part > 1): texts[_key(name, part)]
            for part in range(1, MAX_DECISIONS + 1)
            for name, label in _ALL.items()
            if texts.get(_key(name, part)) and (part == 1 or name in _OF_ONE_DECISION)
        }

    def whole(self, name: str) -> int | None:
        digits = re.sub(r"[., ](?=\d{3}\b)", "", self.texts[name])
        return int(digits) or None if re.fullmatch(r"[0-9]{1,9}", digits) else None

    @property
    def day(self) -> date | None:
        try:
            return day_of(self.texts["day"])
        except CellFaultError:
            return None
