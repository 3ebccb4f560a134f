"""Parsing of user-typed spreadsheet cells into exact values, with located errors for invalid input."""

import re
import unicodedata
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from typing import Final, TypeAlias

from thidua.excel.faults import Fault, SheetCode, quoted
from thidua.excel.legacy import broken_text, legacy_encoding
from thidua.excel.scanning import column_letters
from thidua.text import display_date


@dataclass(frozen=True, slots=True)
class Shown:
    """The text that a spreadsheet cell displays after number formatting; the attribute ``value`` is the displayed number."""

    text: str
    value: Decimal | None = None
    percent: bool = False


Raw: TypeAlias = int | float | str | bool | date | datetime | time | timedelta | Shown

_PLAIN_NUMBER: Final = re.compile(r"[+-]?\d+(?:[.,]\d+)?")
_ONE_SEPARATOR_OF_THOUSANDS: Final = re.compile(r"[+-]?[1-9]\d{0,2}[.,]\d{3}")
_GROUPED_NUMBER: Final = re.compile(
    r"[+-]?\d{1,3}(?:(?:\.\d{3})+(?:,\d+)?|(?:,\d{3})+(?:\.\d+)?|(?: \d{3})+(?:[.,]\d+)?)"
)
_DAY_FIRST: Final = re.compile(r"(\d{1,2})[/.-](\d{1,2})[/.-](\d{4})")
_YEAR_FIRST: Final = re.compile(r"(\d{4})[/-](\d{1,2})[/-](\d{1,2})")
_DATE_IN_WORDS: Final = re.compile(r"(?:ngày )?(\d{1,2}) tháng (\d{1,2}) năm (\d{4})")
_SPACES: Final = re.compile(r"[\s\u00a0\u202f]+")
_FORMULA_ERRORS: Final = re.compile(
    r"#(?:N/A|NAME\?|NULL!|NUM!|REF!|VALUE!|DIV/0!|GETTING_DATA|SPILL!)"
)
_CONTROL_CHARACTERS: Final = re.compile("[\0-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff]")
_LINE_BREAKS: Final = re.compile(r"\r\n?")
_MAX_NUMBER_LENGTH: Final = 30
_MAX_SHORT_DECIMALS: Final = 9


class CellFaultError(Exception):
    """The error raised if a cell cannot be parsed as its column's type. The caller adds the cell's location."""

    def __init__(self, code: SheetCode, expected: str = "", given: object = "") -> None:
        super().__init__(code)
        self.code, self.expected, self.given = code, expected, quoted(given)


@dataclass(frozen=True, slots=True)
class Place:
    """The location of a cell: its sheet, its 1-based row and column number, and the column's heading."""

    sheet: str
    row: int
    number: int
    heading: str

    def fault(self, code: SheetCode, expected: str = "", given: object = "") -> Fault:
        """Return a validation error located at this cell."""
        cell = f"{column_letters(self.number)}{self.row}"
        return Fault(code, expected, quoted(given), self.sheet, self.row, self.heading, cell)


def is_blank(raw: Raw) -> bool:
    """Return whether a cell is empty or contains only whitespace."""
    return isinstance(raw, str) and not raw.strip("\u00a0\u202f\u200b \t\r\n")


def text_of(raw: Raw) -> str:
    """
    Return a cell's text in NFC with LF line endings; numbers and dates are formatted as users see them.

    Raises ``CellFaultError`` for a formula error, a legacy encoding or control characters.
    """
    if isinstance(raw, str):
        if _FORMULA_ERRORS.fullmatch(raw):
            raise CellFaultError(SheetCode.FORMULA_ERROR, "", raw)
        legacy = legacy_encoding(raw)
        if legacy is not None:
            raise CellFaultError(
                SheetCode.ENCODING_LEGACY,
                f"Unicode “{quoted(legacy.text)}”",
                f"{legacy.encoding} “{raw}”",
            )
        if broken_text(raw):
            raise CellFaultError(SheetCode.TEXT_BROKEN, "", raw)
        text = unicodedata.normalize("NFC", _LINE_BREAKS.sub("\n", raw))
        if _CONTROL_CHARACTERS.search(text):
            raise CellFaultError(SheetCode.VALUE_INVALID, "không có ký tự điều khiển", text)
        return text
    if isinstance(raw, Shown):
        return raw.text
    if isinstance(raw, bool):
        return "TRUE" if raw else "FALSE"
    if isinstance(raw, (int, float)):
        return f"{exact(raw):f}".replace(".", ",")
    if isinstance(raw, date):
        return display_date(raw)
    return str(raw)


def label_of(raw: Raw) -> str:
    """Return a cell's text with whitespace collapsed, for use as a code or as a name chosen from a list."""
    if isinstance(raw, (int, float)) and not isinstance(raw, bool):
        return f"{exact(raw):f}"
    return _SPACES.sub(" ", text_of(raw)).strip()


def number_of(raw: Raw) -> Decimal:
    """
    Parse a cell as an exact decimal, to the 15 digits that Excel shows.

    Accepts numbers and texts such as ``19,5``, ``19.5`` and ``1.234,5``. Raises ``CellFaultError`` for
    anything else. The text ``1.234`` is rejected too, because its dot could be a decimal point or a thousands
    separator.
    """
    if isinstance(raw, (bool, date, time, timedelta)):
        raise CellFaultError(SheetCode.NUMBER_INVALID, "số", text_of(raw))
    if isinstance(raw, (int, float)):
        return exact(raw)
    if isinstance(raw, Shown) and raw.value is not None and not raw.percent:
        return raw.value
    text = label_of(raw).replace("−", "-")
    if len(text) > _MAX_NUMBER_LENGTH:
        raise CellFaultError(SheetCode.NUMBER_INVALID, "số", text)
    if _ONE_SEPARATOR_OF_THOUSANDS.fullmatch(text):
        raise CellFaultError(SheetCode.NUMBER_AMBIGUOUS, "số không có dấu ngăn hàng nghìn", text)
    if _PLAIN_NUMBER.fullmatch(text) and text.isascii():
        return Decimal(text.replace(",", "."))
    if _GROUPED_NUMBER.fullmatch(text) and text.isascii():
        last = max(text.rfind("."), text.rfind(","))
        whole, rest = (text[:last], text[last + 1 :]) if last > 0 else (text, "")
        decimals = last > 0 and text.count(text[last]) == 1
        digits = re.sub(r"[., ]", "", whole if decimals else text)
        return Decimal(f"{digits}.{rest}" if decimals else digits)
    raise CellFaultError(SheetCode.NUMBER_INVALID, "số", text)


def whole_of(raw: Raw) -> int:
    """Parse a cell as an integer; raise ``CellFaultError`` if it is not one."""
    number = number_of(raw)
    if number != number.to_integral_value():
        raise CellFaultError(SheetCode.NUMBER_INVALID, "số nguyên", text_of(raw))
    return int(number)


def day_of(raw: Raw) -> date:
    """Parse a cell as a date: an Excel date, ``dd/MM/yyyy``, ``yyyy-MM-dd`` or Vietnamese words; raise ``CellFaultError``."""
    expected = "ngày/tháng/năm (dd/MM/yyyy)"
    if isinstance(raw, datetime):
        if raw.time() == time(0):
            return raw.date()
        raise CellFaultError(SheetCode.DATE_INVALID, expected, raw.isoformat(" "))
    if isinstance(raw, date):
        return raw
    text = label_of(raw)
    day_first = _DAY_FIRST.fullmatch(text) or _DATE_IN_WORDS.fullmatch(text.lower())
    iso = _YEAR_FIRST.fullmatch(text)
    try:
        if day_first:
            return date(int(day_first[3]), int(day_first[2]), int(day_first[1]))
        if iso:
            return date(int(iso[1]), int(iso[2]), int(iso[3]))
    except ValueError:
        pass
    raise CellFaultError(SheetCode.DATE_INVALID, expected, text)


def exact(number: float) -> Decimal:
    """Convert a float to the decimal that an unformatted cell shows; raise ``CellFaultError`` if it is not finite."""
    # Excel stores binary floats and shows 15 digits, so users see 0.1 + 0.2 as 0.3.
    displayed = Decimal(f"{number:.15g}")
    if not displayed.is_finite():
        raise CellFaultError(SheetCode.NUMBER_INVALID, "số", number)
    # Excel shows at most ten digits of a long fraction: 4.1 - 4 appears as 0.1, not 0.0999999999999996.
    exponent = displayed.as_tuple().exponent
    is_long = isinstance(exponent, int) and exponent < -_MAX_SHORT_DECIMALS
    return Decimal(f"{number:.10g}") if is_long else displayed
