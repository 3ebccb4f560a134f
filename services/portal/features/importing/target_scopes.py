"""The units to which a table's titles, section headings or column of units assign its targets."""

import re
from collections.abc import Sequence
from typing import Final

from services.portal.features.importing.units import UNIT_WORD
from services.portal.importing.answers import IGNORE
from services.portal.importing.cells import Cell, Problem
from services.portal.importing.headers import ColumnSpec
from services.portal.importing.numbering import split_number
from services.portal.importing.tables import LEAVE_OUT, Row, Table
from services.portal.importing.unit_names import UnitMatcher
from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.account import Account
lazy from thidua.excel.rules import Named

UNIT: Final = ColumnSpec(
    "unit", Word("Áp dụng cho", "Applies to"), "ten don vi, don vi dang ky", reads_none=True
)
EVERY_UNIT: Final = Word("Mọi đơn vị", "Every unit")
_ALL: Final = "*"
_COMMON: Final = re.compile(
    r"(?:các )?chỉ tiêu chung|(?:tất cả )?các đơn vị(?: thành viên)?(?: (?:trong|thuộc) (?:cụm|khối))?$|(?:toàn|cả) (?:cụm|khối)$",
    re.IGNORECASE,
)
_LIKE_UNIT: Final = re.compile(rf"{UNIT_WORD}|(?:tên )?đơn vị ?:|(?:các|khối|nhóm) ", re.IGNORECASE)


def _style(parts: tuple[str, ...]) -> str:
    return re.sub(r"\d+", "1", re.sub("[A-HJ-UĐ]", "A", re.sub("[IVX]+", "I", ".".join(parts))))


class Scopes:
    """The unit whose targets are being read, as the rows go by. One that the file does not make clear is a question."""

    def __init__(self, account: Account, units: Sequence[Named]) -> None:
        self._account, self._matcher = account, UnitMatcher(units)
        names = {unit.code: Word(unit.name, unit.name) for unit in units}
        self._options = {_ALL: EVERY_UNIT, **names, IGNORE: LEAVE_OUT}
        self._of_table = self._owner = _ALL
        self._is_particular = False
        """Whether the section's heading says that its targets are not every unit's."""
        self._styles: list[str] = []
        """The numbering styles of the sections so far, down to that of the unit's heading."""

    def _ask(self, text: str, cell: Cell | None) -> str:
        problem = Problem(
            f"Chỉ tiêu ở “{quoted(text)}” áp dụng cho đơn vị nào?",
            f"To which unit do the targets at “{quoted(text)}” apply?",
            cell,
        )
        likely = self._matcher.within([text]) | self._matcher.short_forms.fitting(text)
        options = {code: self._options[code] for code in (*sorted(likely), *self._options)}
        return self._account.ask(problem, options) or _ALL

    def start_table(self, table: Table) -> None:
        """Take the unit from a table's caption. A title may name the sender instead, so it is a question."""
        grid = table.grid
        titles = [cell for cell in table.titles if cell.grid is grid]
        if grid.paragraphs == 0 and not titles:
            return
        self._owner, self._styles = _ALL, []
        for text, cell in (*((cell.single_line_text, cell) for cell in titles), (grid.name, None)):
            parts, name = split_number(text)
            is_one_of_several = parts or (cell is None and len(self._account.tables) > 1)
            if is_one_of_several and (unit := self._matcher.whole(name)):
                self._account.use(*[cell] if cell else ())
                self._owner = unit
                break
            if self._matcher.within([name]) or (parts and re.match(UNIT_WORD, name)):
                self._owner = self._ask(text, cell)
                break
        self._of_table = self._owner

    def start_section(self, cell: Cell, parts: tuple[str, ...], *, is_section: bool) -> bool:
        """Take in a row without a value, and return whether it says whose targets follow."""
        name, style = cell.text.rstrip(":"), _style(parts)
        owner = self._matcher.whole(name) or (_ALL if _COMMON.match(name) else "")
        if not (owner or is_section or re.match(UNIT_WORD, name)):
            return False
        self._is_particular = not owner and bool(re.search(r"\briêng\b", name.lower()))
        ends_unit = self._owner != self._of_table and style in self._styles
        if not owner and (ends_unit or _LIKE_UNIT.match(name) or self._matcher.within([name])):
            owner = self._ask(name, cell)
        if owner or self._owner == self._of_table:
            self._styles.append(style)
        self._owner = owner or self._owner
        return bool(owner)

    def after_remarks(
        self, owners: tuple[str, ...], name: Cell, remarks: Sequence[Cell]
    ) -> tuple[str, ...] | None:
        """Return the units of a target as ``of_row`` does, after asking about a remark that names other units than *owners*."""
        text = "; ".join(cell.single_line_text for cell in remarks)
        whole = self._matcher.whole(text)
        named = (whole,) if whole else tuple(sorted(self._matcher.within([text])))
        is_open = not owners and (self._is_particular or re.match(UNIT_WORD, text))
        if not (is_open or (named and named != owners)):
            return owners
        label = ", ".join(self._options[unit].vi for unit in named)
        options = ({" ".join(named): Word(label, label)} if named else {}) | self._options
        about = f"“{quoted(name.text)}”" + f" ({quoted(text)})" * bool(text)
        problem = name.problem(
            f"Chỉ tiêu {about} áp dụng cho đơn vị nào?",
            f"To which unit does the target {about} apply?",
        )
        answer = self._account.ask(problem, options) or _ALL
        self._account.use(*remarks if tuple(answer.split()) == named else ())
        return {_ALL: (), IGNORE: None}.get(answer, tuple(answer.split()))

    def of_row(self, row: Row, parts: tuple[str, ...], name: Cell) -> tuple[str, ...] | None:
        """Return the units of a row's target: none if it is every unit's, and ``None`` if the user left it out."""
        cell = row.take(UNIT, inherit=True)
        if cell.text:
            text = split_number(cell.single_line_text).text
            known = self._matcher.whole(text) or (_ALL if _COMMON.match(text) else "")
            self._owner = known or self._ask(text, None)
        elif self._owner != self._of_table and (
            # A blank repeats the unit above only in a column before the names.
            name.column < cell.column < row.table.grid.width
            or (parts and _style(parts) in self._styles)
        ):
            self._owner = self._ask(name.text, name)
        return {_ALL: (), IGNORE: None}.get(self._owner, (self._owner,))
