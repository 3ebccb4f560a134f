"""The user's edits to the resulting records. A field is typed as the workbook writes it."""

import re
from collections.abc import Callable
from typing import Any, Final

from services.portal.importing.answers import RECORD_KEYS
from services.portal.importing.cells import Problem
from services.portal.importing.values import unknown_words
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.birth_cells import parse_birth
from services.portal.staff_honours.conduct_cells import parse_discipline
from services.portal.staff_honours.details import plain
from services.portal.staff_honours.roster import division_key
from services.portal.staff_honours.title_names import TitleNames
from thidua.excel.faults import quoted
from thidua.honours.records import UNDATED, Record
lazy from services.portal.importing.account import Account
lazy from thidua.contracts.units import HonourRulesSetV2

_FIELD: Final = re.compile(r"([a-z]+)(?:-(0|(?:19|20)\d\d))?")
_MAX_LENGTHS: Final = {"code": 50, "birth": 50, "titles": 2000, "initiatives": 2000}
_MAX_NAME: Final = 300
_ITEMS: Final = re.compile(r"[;,](?![^(]*\))")


class _BadEditError(Exception):
    """Raised with what to type instead, in Vietnamese and English."""


def apply_edits(account: Account, records: dict[str, Record], rules: HonourRulesSetV2) -> None:
    """Change *records* as the user has typed, and doubt each edit that cannot be read."""
    edits = [
        (key, name, found[1], int(found[2]) if found[2] else None)
        for key in account.answers
        if key.startswith(RECORD_KEYS)
        for name, _, field in [key.removeprefix(RECORD_KEYS).rpartition("/")]
        if (found := _FIELD.fullmatch(field))
    ]
    editor = _Editor(records, rules)
    # A move can found the division that a later edit is about, and a class decides what a blank means.
    order = {"division": 0, "class": 1}
    for key, name, field, year in sorted(edits, key=lambda edit: order.get(edit[2], 2)):
        if record := records.get(name):
            text = plain(account.answers[key], _MAX_LENGTHS.get(field, _MAX_NAME))
            try:
                editor.edit(record, field, year, text)
            except _BadEditError as error:
                vi, en = error.args
                problem = Problem(
                    f"{record.name}: không dùng được “{quoted(text)}”. {vi}",
                    f"{record.name}: “{quoted(text)}” cannot be used. {en}",
                )
                account.ask(problem, key=key)
    editor.drop_emptied_divisions()


class _Editor:
    def __init__(self, records: dict[str, Record], rules: HonourRulesSetV2) -> None:
        self._records, self._rules, self._titles = records, rules, TitleNames(rules)
        self._left: set[str] = set()

    def edit(self, record: Record, field: str, year: int | None, text: Any) -> None:
        yearly: dict[str, Callable[[Record, int, str], None]] = {
            "class": self._set_class,
            "titles": self._set_titles,
            "initiatives": self._set_initiatives,
            "disciplined": self._set_discipline,
        }
        if year is not None:
            if field in yearly and (year != UNDATED or field == "titles"):
                yearly[field](record, year, text)
        elif field == "name":
            self._rename(record, text)
        elif record.recipient == "individual":
            self._set_particular(record, field, text)

    def _set_particular(self, record: Record, field: str, text: Any) -> None:
        match field:
            case "code":
                others = (each for each in self._records.values() if each is not record)
                if text and any(each.code.casefold() == text.casefold() for each in others):
                    raise _BadEditError(
                        "Mã này đã là của người khác.", "Somebody else has this code."
                    )
                record.code = text
            case "sex" if text in words.SEX_NAMES:
                record.sex = text.replace(words.UNKNOWN, "")
            case "birth":
                birth, rest = parse_birth(text)
                if unknown_words(rest) or (
                    text and not columns.fits_birth(self._rules.year, birth)
                ):
                    raise _BadEditError("Hãy ghi ngày/tháng/năm hoặc năm sinh.", "Write day/month/year, or the year of birth.")  # fmt: skip
                record.birth = birth
            case "post":
                record.post = text
            case "division":
                self._left.add(division_key(record.division))
                new = Record("division", text)
                record.division = text and self._records.setdefault(division_key(text), new).name
            case _:
                pass

    def _rename(self, record: Record, name: str) -> None:
        if not any(map(str.isalpha, name)):
            raise _BadEditError("Hãy ghi tên.", "Enter the name.")
        if record.recipient == "division":
            others = (r for r in self._records.values() if r.recipient == "division" and r is not record)  # fmt: skip
            if any(division_key(other.name) == division_key(name) for other in others):
                raise _BadEditError(
                    "Đã có tập thể tên này. Muốn gộp, hãy sửa phòng, ban của từng người.",
                    "Another division has this name. To merge them, edit each person's division.",
                )
            for member in self._records.values():
                member.division = name if member.division == record.name else member.division
        record.name = name

    def drop_emptied_divisions(self) -> None:
        """Remove each division that has lost its last member and has no facts of its own."""
        staffed = {record.division for record in self._records.values()}
        for key in self._left & self._records.keys():
            name = self._records[key].name
            if name not in staffed and self._records[key] == Record("division", name):
                del self._records[key]

    @staticmethod
    def _set_class(record: Record, year: int, text: str) -> None:
        value: Any = text if text in words.CLASS_NAMES else words.meaning_of(text, words.CLASSES)
        if text in {"", words.UNKNOWN}:
            record.classes.pop(year, None)
        elif value:
            record.classes[year] = value
        else:
            raise _BadEditError(
                "Hãy ghi HTXSNV, HTTNV, HTNV, KHTNV hoặc “Không xếp loại”.",
                "Write HTXSNV, HTTNV, HTNV, KHTNV or “Không xếp loại”.",
            )

    def _set_titles(self, record: Record, year: int, text: str) -> None:
        held: list[str] = []
        proposed: list[str] = []
        for item in _items(text):
            name = item.removeprefix(f"{words.PROPOSED} ")
            title = self._titles.find(record.recipient, name)
            if re.fullmatch(r"\([^();]+\)", item):
                held.append(item)
            elif title:
                (held if name == item else proposed).append(title.short)
            else:
                own = (t.short for t in self._rules.titles if t.recipient == record.recipient)
                listed = ", ".join(own)
                raise _BadEditError(
                    f"Hãy ghi {listed}, cách nhau bằng dấu chấm phẩy; khen thưởng khác thì để trong ngoặc.",
                    f"Write {listed}, separated by semicolons, and any other award in brackets.",
                )
        record.proposed.pop(year, None)
        record.proposed |= {year: proposed} if proposed else {}
        _set_history(record, record.titles, year, text, list(dict.fromkeys(held)))

    @staticmethod
    def _set_initiatives(record: Record, year: int, text: str) -> None:
        parsed = [words.parse_reach(item) for item in _items(text)]
        if any(rest or reach not in words.LEVEL_NAMES for reach, rest in parsed):
            raise _BadEditError(
                "Hãy ghi cấp của từng sáng kiến, ví dụ “cấp cơ sở; cấp tỉnh”.",
                "Write each initiative's level, as in “cấp cơ sở; cấp tỉnh”.",
            )
        _set_history(record, record.initiatives, year, text, [reach for reach, _ in parsed])

    @staticmethod
    def _set_discipline(record: Record, year: int, text: str) -> None:
        if not (value := parse_discipline(text)):
            raise _BadEditError(
                "Hãy ghi hình thức kỷ luật, ghi x nếu chưa rõ hình thức, hoặc để trống.",
                "Name the sanction, write x if its severity is unknown, or leave it empty.",
            )
        record.set_discipline(year, value)


def _items(text: str) -> list[str]:
    is_none = text == words.UNKNOWN or words.lists_nothing(text)
    return [] if is_none else list(filter(None, map(str.strip, _ITEMS.split(text))))


def _set_history(
    record: Record, history: dict[int, Any], year: int, text: str, items: list[Any]
) -> None:
    # As in the workbook, a blank is "none" only beside a known class.
    if text == words.UNKNOWN or not (text or year in record.classes):
        history.pop(year, None)
    else:
        history[year] = items
