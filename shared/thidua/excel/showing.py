"""Rendering of numbers and dates as a cell's format displays them; for example, 0.82 in the format ``0%`` is 82%."""

import re
from datetime import date, datetime, time
from decimal import ROUND_HALF_UP, Decimal
from typing import Final
from xml.parsers import expat

from thidua.excel.cells import CellFaultError, Raw, Shown, exact
from thidua.excel.faults import SheetCode
from thidua.excel.scanning import parse_xml
from thidua.text import display_date

LOCAL_DAY: Final = "\0local"
"""A marker for the built-in date formats 14 and 22, whose day and month order depends on the computer's locale."""
# ECMA-376 part 1, 18.8.30. The omitted formats are times and locale-dependent currencies.
_BUILT_IN_FORMATS: Final = {
    1: "0", 2: "0.00", 3: "#,##0", 4: "#,##0.00", 9: "0%", 10: "0.00%", 14: LOCAL_DAY, 15: "d-mmm-yy",
    16: "d-mmm", 17: "mmm-yy", 22: LOCAL_DAY, 37: "#,##0", 38: "#,##0", 39: "#,##0.00", 40: "#,##0.00",
}  # fmt: skip
_TOKEN: Final = re.compile(r'"([^"]*)"|\\(.)|_(.)|\*.|\[([^\]]*)\]|(.)', re.DOTALL)
_DAY_PARTS: Final = re.compile(r"d+|m+|y+")
_SCALING_COMMAS: Final = re.compile(r"[0#?](,+)(?![0#?,])")
"""Commas after the last digit placeholder of a format; each hides three digits."""
_LAST_DIGITS: Final = re.compile(r"[.,]([0-9]+)[^0-9]*$")
_GROUPED_THOUSANDS: Final = re.compile(r"[^0-9]*[1-9][0-9]*(?:[.,][0-9]{3})+[^0-9]*")
_DAY_ORDERS: Final = {
    "dmy": "d/m/yyyy", "ymd": "yyyy/m/d", "mdy": LOCAL_DAY, "my": "m/yyyy", "dm": "d/m", "dy": "d mmm yyyy", "y": "mmm yyyy",
}  # fmt: skip
"""The date format for each order of numbers in a displayed date; a month-first order may be due only to the locale."""
_MAX_DIGITS: Final = 15
_MAX_MONTH: Final = 12
"""The largest number that could be either a day or a month."""


def built_in_format(number: int) -> str:
    """Return the built-in number format with the id *number*, or an empty string if it leaves the value unchanged."""
    return _BUILT_IN_FORMATS.get(number, "")


def number_formats(styles: bytes) -> list[str]:
    """Return the number format of each cell style in ``styles.xml``, in order; an unformatted style gives an empty string."""
    custom: dict[str, str] = {}
    formats: list[str] = []
    in_cell_styles = False

    def on_start_element(name: str, attributes: dict[str, str]) -> None:
        nonlocal in_cell_styles
        match name.rpartition(":")[2]:
            case "numFmt":
                custom[attributes.get("numFmtId", "")] = attributes.get("formatCode", "")
            case "cellXfs":
                in_cell_styles = True
            case "xf" if in_cell_styles:
                number = attributes.get("numFmtId", "0")
                built_in = built_in_format(int(number)) if number.isdecimal() else ""
                formats.append(custom.get(number, built_in))
            case _:
                pass

    def on_end_element(name: str) -> None:
        nonlocal in_cell_styles
        in_cell_styles = in_cell_styles and name.rpartition(":")[2] != "cellXfs"

    parser = expat.ParserCreate()
    parser.StartElementHandler, parser.EndElementHandler = on_start_element, on_end_element
    parse_xml(styles, parser)
    return formats


def as_shown(raw: Raw, form: str, *, typed: bool = True) -> Raw:
    """
    Return a cell's value as a spreadsheet number format displays it.

    Raises ``CellFaultError`` if the display is ambiguous. If the argument *typed* is true, a user entered the
    value, and a display that differs from it is an error too.
    """
    if isinstance(raw, datetime) and raw.time() != time(0):
        return raw
    if isinstance(raw, date):
        return _displayed_date(raw.date() if isinstance(raw, datetime) else raw, form)
    if form and isinstance(raw, (int, float)) and not isinstance(raw, bool):
        return _displayed_number(exact(raw), form, typed=typed) or raw
    return raw


def number_format_behind(said: str, number: Decimal) -> str | None:
    """Infer a cell's number format from its value and its displayed text; return ``None`` if no format fits."""
    digits = _significant_digits(said)
    after = _LAST_DIGITS.search(said)
    decimals = len(after[1]) if after else 0
    # The last separator may be a thousands separator, but not after a zero: 0,01 is not 1.
    ways = (decimals, 0) if _GROUPED_THOUSANDS.fullmatch(said) else (decimals,)
    for percent in dict.fromkeys((said.count("%"), 0)):
        full = abs(number.scaleb(2 * percent))
        for places in ways:
            if full.adjusted() > _MAX_DIGITS or places > _MAX_DIGITS:
                continue
            rounded = full.quantize(Decimal(1).scaleb(-places), ROUND_HALF_UP)
            if re.search("[0-9]", said) and _significant_digits(f"{rounded:f}") == digits:
                point = after.start() if after and places else -1
                form = "".join(
                    _format_symbol(char, is_point=at == point, percent=percent > 0)
                    for at, char in enumerate(said)
                )
                # The displayed text already includes any minus sign.
                return f"{form};{form};{form}"
    return None


def _significant_digits(text: str) -> str:
    return re.sub("[^0-9]", "", text).lstrip("0")


def _format_symbol(char: str, *, is_point: bool, percent: bool) -> str:
    if char in "0123456789":
        return "0"
    return "." if is_point else "%" if percent and char == "%" else f"\\{char}"


def day_format_behind(said: str, day: date) -> str | None:
    """Infer a cell's date format from its date and its displayed text; return ``None`` if no format fits."""
    shown = [int(part) for part in re.findall("[0-9]+", said)]
    has_name = re.search(r"[^\W\d]{3}", said) is not None
    # Unless all three parts are shown, a two-digit year could also be a day.
    years = {day.year, day.year % 100} if len(shown) > 2 else {day.year}  # noqa: PLR2004 - day, month, year
    parts = {"d": {day.day}, "m": {day.month}, "y": years}
    for order, form in _DAY_ORDERS.items():
        fits = len(order) == len(shown) and all(
            number in parts[part] for part, number in zip(order, shown, strict=True)
        )
        if fits and (has_name or "mmm" not in form):
            return form
    return None


def _displayed_date(day: date, form: str) -> date | Shown:
    swapped = date(day.year, day.day, day.month) if day.day <= _MAX_MONTH else day
    if form == LOCAL_DAY:
        if swapped != day:
            ambiguity = f"{display_date(day)} hoặc {display_date(swapped)}"
            raise CellFaultError(SheetCode.DATE_AMBIGUOUS, "ngày/tháng/năm", ambiguity)
        return day
    signs = "".join(token[5] or "" for token in _TOKEN.finditer(form.lower()))
    # Ignore weekday names, and stop at the hour because ``m`` after it means minutes.
    parts = [part for part in _DAY_PARTS.findall(signs.partition("h")[0]) if part[:3] != "ddd"]
    order = "".join(part[0] for part in parts)
    if order and not {"d", "m", "y"} <= set(order):
        numbers = {"d": f"{day.day:02}", "m": f"{day.month:02}", "y": str(day.year)}
        return Shown("/".join(number for part, number in numbers.items() if part in order))
    return swapped if order.startswith("md") and len(parts[0]) <= len("mm") else day


def _displayed_number(number: Decimal, form: str, *, typed: bool) -> Shown | None:
    """
    Return a number as a spreadsheet format displays it.

    Return ``None`` for the formats that are not rendered here: fraction, scientific, text and general.
    """
    sections = _split_format_sections(form)
    at = 1 if number < 0 and len(sections) > 1 else 2 if number == 0 and len(sections) > 2 else 0  # noqa: PLR2004 - positive; negative; zero
    section = sections[at]
    signs = "".join(sign for kind, sign in section if kind == "sign")
    if not re.search("[0#?]", signs) or re.search("[eE/@]|General", signs):
        return None
    whole, _, rest = signs.partition(".")
    places = len(re.findall("[0#?]", rest))
    percent = signs.count("%")
    if abs(number.adjusted()) > _MAX_DIGITS:
        return None
    hidden = _SCALING_COMMAS.search(signs)
    full = number.scaleb(2 * percent - 3 * len(hidden[1] if hidden else ""))
    value = full.quantize(Decimal(1).scaleb(-places), ROUND_HALF_UP)
    text = _render_number(abs(value), section, places, grouped="," in whole.rstrip(","))
    text = f"-{text}" if number < 0 and at == 0 else text
    if hidden:
        ambiguity = f"ô hiện {text}, giá trị là {number:f}"
        raise CellFaultError(SheetCode.NUMBER_AMBIGUOUS, "ô hiện đủ các chữ số", ambiguity)
    # Users type at most two decimals, so a value with more was calculated and its rounding is intended.
    if typed and value != full and full == round(full, 2):
        ambiguity = f"ô hiện {text}, đã gõ {full.normalize():f}{'%' * percent}".replace(".", ",")
        raise CellFaultError(SheetCode.NUMBER_AMBIGUOUS, "ô hiện đủ số lẻ", ambiguity)
    return Shown(text.strip(), value, percent=percent > 0)


def _split_format_sections(form: str) -> list[list[tuple[str, str]]]:
    """Split a number format into its sections, each a list of format symbols and literal texts."""
    sections: list[list[tuple[str, str]]] = [[]]
    for token in _TOKEN.finditer(form):
        if token[5] == ";":
            sections.append([])
        elif token[5] is not None:
            kind = "text" if token[5] in "-+() :" else "sign"
            sections[-1].append((kind, token[5]))
        elif token[3] is not None:
            sections[-1].append(("text", " "))
        elif token[1] or token[2]:
            sections[-1].append(("text", token[1] or token[2]))
    return sections


def _render_number(
    value: Decimal, section: list[tuple[str, str]], places: int, *, grouped: bool
) -> str:
    """Format a number by filling the digit placeholders of a format section from the right."""
    digits, _, decimals = f"{value:.{places}f}".partition(".")
    left = list(digits.lstrip("0"))
    point = next((at for at, token in enumerate(section) if token == ("sign", ".")), None)
    head = section if point is None else section[:point]
    places_left = sum(kind == "sign" and sign in "0#?" for kind, sign in head)
    characters: list[str] = []
    count = 0
    for kind, sign in reversed(head):
        if kind == "text" or sign == "%":
            characters.append(sign)
        elif sign in "0#?":
            places_left -= 1
            while left or sign == "0":
                if grouped and count and count % 3 == 0:
                    characters.append(".")
                characters.append(left.pop() if left else "0")
                count += 1
                if places_left or not left:
                    break
    tail = [] if point is None else section[point + 1 :]
    after = "".join(sign for kind, sign in tail if kind == "text" or sign == "%")
    return "".join(reversed(characters)) + (f",{decimals}" if decimals else "") + after
