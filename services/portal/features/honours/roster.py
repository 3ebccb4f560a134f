"""The persons and divisions of a workbook, and the matching of each table's rows to them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from services.portal.core.tables.account import BY_USER, IGNORE, digest
from services.portal.core.tables.cells import CellError, Problem
from services.portal.core.tables.numbering import ROW_NUMBER, split_number
from services.portal.core.tables.tables import LEAVE_OUT
from services.portal.features.honours import columns
from thidua._honours.records import Record
from thidua.deciding._recording import name_identity
from thidua.excel._layout import normalise_words
from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.faults import quoted
from thidua.text import display_date
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from services.portal.core.tables.account import Account
    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.tables import Row, Table

_NEW: Final = "moi"
_ADD: Final = Word("Thêm vào danh sách", "Add to the list")
_NAME_SEPARATOR: Final = re.compile(r"[,;\n&]| và | - ")
_TOTAL: Final = re.compile(r"(?:tổng|cộng)(?: cộng| số)?\W*\d", re.IGNORECASE)
_MAX_NAMED: Final = 5
_ADDRESS: Final = re.compile(r"(?:(ông)|(bà)|đ/c|đồng chí)[.:]? ", re.IGNORECASE)
_SECTION: Final = re.compile(
    r"(?:văn phòng|phòng|thanh tra|ban|trung tâm|chi cục|tổ|khoa|đội|lãnh đạo|bộ phận|vụ|cục)\b",
    re.IGNORECASE,
)


def _birth_in(text: str) -> str:
    """Return a birth date as day/month/year if it is one, or else as it was written."""
    try:
        return display_date(day_of(text))
    except CellFaultError:
        return text


class Roster:
    """The records of a workbook, each under a key that stays the same while the user answers questions."""

    def __init__(self, account: Account) -> None:
        self.persons: dict[str, Record] = {}
        self.divisions: dict[str, Record] = {}
        self._account = account
        self._by_code: dict[str, Record] = {}
        self._by_name: dict[tuple[str, ...], list[str]] = {}

    def rows(self, table: Table, *, is_list: bool) -> Iterator[tuple[Row, Record]]:
        """Yield each row with its record. Only a table that *is_list* adds persons without asking."""
        has_persons = not {columns.NAME.key, columns.CODE.key}.isdisjoint(table.columns)
        section, by_name = "", dict[str, None]()
        for row in table.rows():
            texts = [cell for cell in row.filled if not ROW_NUMBER.fullmatch(cell.text)]
            heading = split_number(texts[0].single_line_text).text if len(texts) == 1 else ""
            if row.is_total or not texts or _TOTAL.match(texts[0].text):
                row.ignore(Word("Dòng tổng, dòng trống", "A total or an empty row"))
            elif has_persons and _SECTION.match(heading) and not row.is_data:
                self._account.use(*row.filled)
                section = heading
            else:
                with self._account.asking():
                    if not has_persons:
                        records = [self._listed_division(row)]
                    elif (
                        is_list
                        and len(row.filled) == 1 < len(table.columns)
                        and not self._is_person(row)
                    ):
                        continue
                    else:
                        names = self._names(row, is_list=is_list)
                        records = [
                            self._person(row, name, section, by_name, is_list=is_list)
                            for name in names
                        ]
                    yield from ((row, record) for record in records if record is not None)
        if by_name:
            listed = ", ".join(list(by_name)[:_MAX_NAMED]) + "…" * (len(by_name) > _MAX_NAMED)
            vi, en = table.grid.label(english=False), table.grid.label(english=True)
            problem = Problem(
                f"“{vi}” không ghi mã hay ngày sinh của {len(by_name)} người ({listed}). Theo họ tên và phòng, mỗi dòng khớp đúng một người trong danh sách.",
                f"“{en}” has no code or birth date for {len(by_name)} persons ({listed}). Each name fits one person in the list.",
            )
            self._account.confirm(problem, "Đúng là những người đó", "They are those persons")

    def _is_person(self, row: Row) -> bool:
        """Ask about a row that has one text and nothing else, such as a total or the name under a signature."""
        [cell] = row.filled
        text = quoted(cell.single_line_text)
        problem = cell.problem(
            f"Dòng này chỉ có “{text}”. Đây có phải một người trong danh sách?",
            f"This row has only “{text}”. Is it a person in the list?",
        )
        answer = self._account.ask(problem, {_NEW: _ADD, IGNORE: LEAVE_OUT})
        if answer == IGNORE:
            row.ignore(BY_USER)
        return answer == _NEW

    def _names(self, row: Row, *, is_list: bool) -> list[str]:
        """Return the name in a row, or those of its co-authors."""
        cell, surname = (row.take(spec, inherit=True) for spec in (columns.NAME, columns.SURNAME))
        whole = f"{surname.parse_name()} {cell.parse_name(300)}".strip()
        names = [name.strip() for name in _NAME_SEPARATOR.split(cell.text) if name.strip()]
        is_shared = not is_list and sum(name_identity(name) in self._by_name for name in names) > 1
        return names if is_shared and not row.cell(columns.CODE).text else [whole]

    def _person(
        self, row: Row, name: str, section: str, by_name: dict[str, None], *, is_list: bool
    ) -> Record | None:
        cell, code = row.take(columns.NAME, inherit=True), row.take(columns.CODE, inherit=True)
        address = _ADDRESS.match(name)
        births = [row.take(columns.BIRTH, inherit=True), *row.cells(columns.SEX)]
        given = Record(
            "individual",
            name[address.end() :] if address else name,
            code.parse_name(50),
            "male" if address and address[1] else "female" if address and address[2] else "",
            # Lists often have the birth date under "Nam" or "Nữ".
            next((_birth_in(each.parse_name(50)) for each in births if each.text[-4:].isdecimal() and each.text[3:]), ""),
        )  # fmt: skip
        sexes = [
            row.table.heading(column).text for column in row.table.columns.get(columns.SEX.key, ())
        ]
        if [text.casefold() for text in sexes] == ["nữ"]:
            given.sex = "male"
        given.division = division = row.take(columns.DIVISION, inherit=True).parse_name() or section
        is_repeatable = columns.ROW_YEAR.key in row.table.columns or cell.row != row.index
        record = self._by_code.get(given.code.casefold())
        if record is not None:
            is_other = given.name and name_identity(given.name) != name_identity(record.name)
            if is_other or (is_list and not is_repeatable):
                vi = f"Mã {given.code} đã là của {record.name}. Hãy sửa mã hoặc họ tên."
                raise CellError(code.problem(vi, f"The code {given.code} is already that of {record.name}. Correct the code or the name."))  # fmt: skip
        elif not given.name:
            raise CellError(cell.problem("Chưa rõ dòng này nói về ai. Hãy ghi họ tên.", "Whose row is this? Enter the name."))  # fmt: skip
        else:
            # The other rows of a merged name belong to the person in its first row.
            key = f"{cell.grid.number}.{cell.row}"
            record = self.persons.get(key)
            if record is not None and name_identity(record.name) != name_identity(given.name):
                key, record = f"{key}.{digest(given.name)}", None
            if record is None:
                is_new = is_list and not is_repeatable
                chosen = _NEW if is_new else self._match(given, cell, by_name, is_list=is_list)
                record = self._add(key, given) if chosen == _NEW else self.persons.get(chosen)
        if record is None:
            row.ignore(BY_USER)
            return None
        record.sex, record.birth = record.sex or given.sex, record.birth or given.birth
        # Earlier years may show an earlier division; the list shows the present one.
        if division and (is_list or not record.division):
            record.division = self._division(division).name
        return record

    def _match(self, given: Record, cell: Cell, by_name: dict[str, None], *, is_list: bool) -> str:
        """Return the key of the person whom a row without a known code means, or the user's answer."""
        fitting = {
            key: record
            for key in self._by_name.get(name_identity(given.name), ())
            for record in [self.persons[key]]
            if not (given.code and record.code)
            and not (given.birth and record.birth and given.birth[-4:] != record.birth[-4:])
        }
        born = [key for key, record in fitting.items() if record.birth == given.birth != ""]
        if len(born) == 1:
            return born[0]
        words = normalise_words(given.division)
        near = [key for key, record in fitting.items() if normalise_words(record.division) == words]
        if len(fitting) == 1 or (words and len(near) == 1):
            by_name[given.name] = None
            return (near or list(fitting))[0]
        if is_list and not fitting:
            return _NEW
        if fitting:
            vi, en = (
                f"Có {len(fitting)} người tên {given.name}. Dòng này nói về ai?",
                f"{len(fitting)} persons are called {given.name}. Whose row is this?",
            )
        else:
            vi, en = f"{given.name} không có trong danh sách.", f"{given.name} is not in the list."
        return self._ask(cell.problem(vi, en), fitting)

    def _ask(self, problem: Problem, candidates: Mapping[str, Record]) -> str:
        options = {}
        for key, record in candidates.items():
            text = ", ".join(
                filter(None, (record.name, record.code, record.birth, record.post, record.division))
            )
            row = int(key.split(".")[1]) + 1 if "." in key else 0
            options[key] = (
                Word(f"{text} (dòng {row})", f"{text} (row {row})") if row else Word(text, text)
            )
        options |= {_NEW: _ADD, IGNORE: LEAVE_OUT}
        return self._account.ask(problem, options)

    def _add(self, key: str, record: Record) -> Record:
        self.persons[key] = record
        self._by_name.setdefault(name_identity(record.name), []).append(key)
        if record.code:
            self._by_code[record.code.casefold()] = record
        return record

    def _division(self, name: str) -> Record:
        return self.divisions.setdefault(digest(normalise_words(name)), Record("division", name))

    def _listed_division(self, row: Row) -> Record | None:
        cell = row.take(columns.DIVISION, inherit=True)
        name = cell.parse_name()
        if not name:
            raise CellError(cell.problem("Hãy ghi tên tập thể.", "Enter the division's name."))
        chosen = digest(normalise_words(name))
        if chosen not in self.divisions and self.divisions:
            problem = cell.problem(
                f"Không ai trong danh sách thuộc “{name}”. Đây là tập thể nào?",
                f"Nobody in the list belongs to “{name}”. Which division is it?",
            )
            chosen = self._ask(problem, self.divisions)
            if chosen != _NEW and chosen not in self.divisions:
                row.ignore(BY_USER)
                return None
        return self.divisions.get(chosen) or self._division(name)
