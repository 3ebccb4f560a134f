"""The reading of birth dates, which tell namesakes apart."""

import re
from datetime import date, timedelta
from typing import Final

from services.portal.importing.answers import YES, digest
from services.portal.importing.values import Parsed, parse_date, parse_periods, unknown_words
from services.portal.staff_honours import columns
from thidua.excel.faults import quoted
from thidua.text import display_date
from thidua.words.codes import Word
lazy from services.portal.importing.cells import Cell
lazy from services.portal.importing.tables import Row, Table

_YEAR_LAST: Final = re.compile(r"(\d\d?)[/.-](\d\d?)[/.-](\d{4})")
_YEAR_FIRST: Final = re.compile(r"(\d{4})[/.-](\d\d?)[/.-](\d\d?)")
_SERIAL: Final = re.compile(r"[1-3]\d{4}")
_SERIAL_ZERO: Final = date(1899, 12, 30)
_MONTHS: Final = 12
_ORDERS: Final = {
    "ngay": Word("Ngày/tháng/năm", "Day/month/year"),
    "thang": Word("Tháng/ngày/năm", "Month/day/year"),
}


def parse_birth(text: str) -> Parsed[str]:
    """Parse a birth date, month or year."""
    dated, rest = parse_date(text)
    if dated:
        return Parsed(dated.text, rest)
    match parse_periods(text, pair_is_school_year=False):
        case ([(first, last, _)], rest) if first == last:
            return Parsed(str(first), rest)
    return Parsed("", text)


class BirthReader:
    """A reader of one table's birth dates, in their own column or under "Nam" and "Nữ"."""

    def __init__(self, table: Table, year: int) -> None:
        self._table = table
        self._year = year
        self._is_month_first = not table.is_own and self._ask_about_order()

    def read(self, row: Row) -> str:
        """Return a row's birth date. One that is no date stays as it was written."""
        own = row.take(columns.BIRTH, inherit=True)
        for cell in (own, *row.cells(columns.SEX)):
            birth, rest = parse_birth(self._day_first(cell))
            if birth:
                self._table.account.read_as(cell, birth, unknown_words(rest, "sinh, sn"))
                if not columns.fits_birth(self._year, birth):
                    self._doubt(cell)
                return birth
        if own.text:
            self._doubt(own)
        return own.single_line_text.strip("-–—")

    def _ask_about_order(self) -> bool:
        """Return whether the month comes first, which the user must say if a date can be read in no other way."""
        table = self._table
        for row in table.rows():
            for cell in (*row.cells(columns.BIRTH), *row.cells(columns.SEX)):
                found = _YEAR_LAST.fullmatch(cell.text)
                if found and int(found[1]) <= _MONTHS < int(found[2]):
                    problem = cell.problem(
                        f"“{cell.text}” có vẻ ghi tháng trước ngày. Ngày sinh trong bảng ghi theo thứ tự nào?",
                        f"“{cell.text}” seems to have the month first. In which order are the table's birth dates?",
                    )
                    key = f"hoi/{digest('order', table.grid.number)}"
                    return table.account.ask(problem, _ORDERS, key, "") != "ngay"
        return False

    def _day_first(self, cell: Cell) -> str:
        text = cell.parse_name(50)
        if self._table.is_own:
            return text
        if found := _YEAR_FIRST.fullmatch(text):
            return found.expand(r"\3/\2/\1")
        if self._is_month_first and (found := _YEAR_LAST.fullmatch(text)):
            return found.expand(r"\2/\1/\3")
        if _SERIAL.fullmatch(text):
            day = display_date(_SERIAL_ZERO + timedelta(int(text)))
            problem = cell.problem(
                f"“{text}” có vẻ là ngày {day} mà Excel hiện thành số.",
                f"“{text}” seems to be {day}, which Excel shows as a number.",
            )
            self._table.account.ask(
                problem, {YES: Word("Đổi thành ngày", "Read it as a date")}, "hoi/ngay-so"
            )
            return day
        return text

    def _doubt(self, cell: Cell) -> None:
        if not self._table.is_own:
            problem = cell.problem(
                f"“{quoted(cell.text)}” không giống ngày sinh. Hãy ghi ngày/tháng/năm hoặc năm sinh.",
                f"“{quoted(cell.text)}” does not look like a birth date. Write day/month/year, or the year.",
            )
            self._table.account.ask(
                problem, {YES: Word("Giữ như trong tệp", "Keep it as written")}, "hoi/ngay-sinh"
            )
