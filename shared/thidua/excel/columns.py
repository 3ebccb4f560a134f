"""Column definitions for spreadsheet forms, their cell parsers and their drop-down lists."""

import re
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from typing import Any, Final, Literal

from pydantic import TypeAdapter, ValidationError

from thidua.contracts import base
from thidua.excel.cells import (
    CellFaultError,
    Raw,
    Shown,
    day_of,
    label_of,
    number_of,
    text_of,
    whole_of,
)
from thidua.excel.faults import SheetCode
from thidua.excel.rules import Rules
from thidua.excel.wording import comparable, comparable_unit

Options = Mapping[str, str]
"""A mapping from codes to display names, in drop-down list order."""
Choice = Literal["unit", "title", "who", "report", "criterion", "target", "sense", "years"]

CODE_OF: Final = "Mã: "
"""The heading prefix of the hidden column that stores the codes for the adjacent drop-down column."""
_RECIPIENT_OPTIONS: Final = {
    "unit": "Tập thể đơn vị",
    "division": "Phòng, ban thuộc đơn vị",
    "individual": "Cá nhân",
}
_REPORT_OPTIONS: Final = {"half-year": "Sáu tháng đầu năm", "yearly": "Cả năm"}
_COMPARISON_OPTIONS: Final = {"at-least": "Ít nhất", "at-most": "Nhiều nhất"}
_MULTI_YEAR_OPTIONS: Final = {"each": "Từng năm", "sum": "Cộng các năm", "last": "Năm cuối"}
_LIST_SEPARATORS: Final = re.compile(r"[\s,;]+")

_POINTS: Final[TypeAdapter[Decimal]] = TypeAdapter(base.Points)
_FIGURE: Final[TypeAdapter[Decimal]] = TypeAdapter(base.Figure)
_SLUG: Final[TypeAdapter[str]] = TypeAdapter(base.Slug)
_CODE: Final[TypeAdapter[str]] = TypeAdapter(base.Code)
_NAME: Final[TypeAdapter[str]] = TypeAdapter(base.Name)
_TEXT: Final[TypeAdapter[str]] = TypeAdapter(base.Text)
_SHA256: Final[TypeAdapter[str]] = TypeAdapter(base.Sha256)


@dataclass(frozen=True, slots=True)
class Column:
    """
    The definition of one column of a spreadsheet form.

    If ``needed`` is true, every row must have a value. If ``frame`` is true, the template prefills the value,
    so it does not show that the user filled in the row. If ``fixed`` is true, the cell is locked. If
    ``shared`` is true, all rows of one event have the same value. ``guide`` is the help text. ``choice``
    names a drop-down list, whose codes are stored in an adjacent hidden column.
    """

    key: str
    heading: str
    read: Callable[[Raw], Any]
    guide: str
    choice: Choice | None = None
    open: bool = False
    needed: bool = False
    frame: bool = False
    fixed: bool = False
    shared: bool = False
    hidden: bool = False
    width: int = 16
    limits: tuple[str, str] | None = None
    default: Callable[[Rules], Any] | None = None
    """A function that returns the value to use for a blank cell."""
    files: bool = False
    """Whether the column names evidence files; their hashes are also read, if present."""
    measure: Callable[[Rules, Mapping[str, Any]], str | None] | None = None
    """A function that returns a row's unit of measure, or ``None`` if unknown; only percentages may include ``%``."""


def options(choice: Choice, rules: Rules) -> Options:
    """Return the codes and display names of the items in a drop-down list."""
    match choice:
        case "unit":
            return _disambiguate_names({item.code: item.name for item in rules.units})
        case "title":
            return _disambiguate_names({item.code: item.name for item in rules.titles})
        case "criterion":
            return {item.code: f"{item.code} {item.name}" for item in rules.criteria}
        case "target":
            return _disambiguate_names({item.code: item.name for item in rules.targets})
        case "who":
            return _RECIPIENT_OPTIONS
        case "report":
            return _REPORT_OPTIONS
        case "sense":
            return _COMPARISON_OPTIONS
        case "years":
            return _MULTI_YEAR_OPTIONS


def _disambiguate_names(names: dict[str, str]) -> Options:
    """Collapse each name to one line, and append the code to names that several codes share."""
    lines = {code: " ".join(name.split()) or code for code, name in names.items()}
    name_counts = Counter(line.casefold() for line in lines.values())
    return {
        code: f"{line} ({code})" if name_counts[line.casefold()] > 1 else line
        for code, line in lines.items()
    }


_UNKNOWN_CHOICE_CODES: Final[Mapping[Choice, SheetCode]] = {
    "unit": SheetCode.UNIT_UNKNOWN,
    "criterion": SheetCode.CRITERION_UNKNOWN,
    "target": SheetCode.TARGET_UNKNOWN,
}
_CHOICE_ALIASES: Final[Mapping[str, str]] = {
    "tập thể": "unit", "đơn vị": "unit", "phòng, ban": "division", "6 tháng": "half-year", "sáu tháng": "half-year",
    "6 tháng đầu năm": "half-year", "báo cáo 6 tháng": "half-year", "năm": "yearly", "báo cáo năm": "yearly",
    "12 tháng": "yearly", "≥": "at-least", ">=": "at-least", "tối thiểu": "at-least", "không dưới": "at-least",
    "≤": "at-most", "<=": "at-most", "tối đa": "at-most", "không quá": "at-most",
}  # fmt: skip
"""Alternative spellings that users type for the built-in choices, mapped to their codes."""


def _matching_codes(choice: Choice, rules: Rules, label: str) -> set[str]:
    """Return the codes of the drop-down items that a typed label could refer to, allowing for differences in spelling."""
    known = options(choice, rules)
    if label.casefold() in _CHOICE_ALIASES and _CHOICE_ALIASES[label.casefold()] in known:
        return {_CHOICE_ALIASES[label.casefold()]}
    normalise = comparable_unit if choice == "unit" else comparable
    aliases = {
        "unit": [(item.code, item.full) for item in rules.units],
        "criterion": [(item.code, item.name) for item in rules.criteria],
    }.get(choice, [])
    names = [(code, normalise(name)) for code, name in [*known.items(), *aliases] if name]
    wanted = normalise(label)
    codes = {code for code, name in names if wanted and name == wanted}
    codes |= {code for code in known if code.casefold() == label.casefold()}
    if not codes and choice == "unit" and " " in wanted:
        # Within one cluster, users often refer to a department by its province.
        codes = {code for code, name in names if name.endswith(f" {wanted}")}
    return codes


def chosen(column: Column, choice: Choice, rules: Rules, label: str, code: str) -> str:
    """
    Return the code of the item that a user selected in a drop-down cell.

    The item is identified by the cell's visible label and by the code in the adjacent hidden cell; either may
    be empty. A code typed in place of the label is accepted. If the list has no items, any well-formed code
    is accepted. Raises ``CellFaultError``.
    """
    known = options(choice, rules)
    candidates = _matching_codes(choice, rules, label) or ({label} if label else set())
    if choice == "criterion" and "." in code and candidates == {f"{code}0"}:
        # A spreadsheet saves the code 1.10 as the number 1.1.
        code = ""
    if code and len(candidates) != 1:
        candidates = {code} if not candidates or code in candidates else candidates
    unknown = _UNKNOWN_CHOICE_CODES.get(choice, SheetCode.CHOICE_UNKNOWN)
    wanted = ", ".join(known.values())
    if code and candidates and code not in candidates and code in known:
        raise CellFaultError(unknown, f"{known[code]} ({code})", f"{label} ({code})")
    if len(candidates) != 1:
        raise CellFaultError(unknown, wanted, label or code)
    [resolved] = candidates
    if resolved in known or ((column.open or not known) and _is_well_formed(choice, resolved)):
        return resolved
    raise CellFaultError(unknown, wanted, label or code)


def in_measure(column: Column, rules: Rules, values: Mapping[str, Any], raw: Raw) -> Raw:
    """Strip the percent sign from a cell's value; raise ``CellFaultError`` if the row is not measured in percent."""
    as_text = isinstance(raw, str) and raw.rstrip().endswith("%")
    if column.measure is None or not (as_text or (isinstance(raw, Shown) and raw.percent)):
        return raw
    measure = column.measure(rules, values)
    if (
        measure is not None
        and "%" not in measure
        and comparable(measure) != comparable("phần trăm")
    ):
        expected = f"số tính bằng “{measure}”, không phải %"
        raise CellFaultError(SheetCode.NUMBER_INVALID, expected, text_of(raw))
    return replace(raw, percent=False) if isinstance(raw, Shown) else str(raw).rstrip().rstrip("%")


def _is_well_formed(choice: Choice, code: str) -> bool:
    adapter = {"unit": _CODE, "criterion": TypeAdapter(base.CriterionLabel)}.get(choice, _SLUG)
    try:
        adapter.validate_python(code)
    except ValidationError:
        return False
    return True


def _validate_cell_value(
    adapter: TypeAdapter[Any], value: object, code: SheetCode, expected: str
) -> Any:
    try:
        return adapter.validate_python(value)
    except ValidationError:
        raise CellFaultError(code, expected, value) from None


def points(raw: Raw) -> Decimal:
    """Parse a cell as points, with at most five digits and two decimals."""
    return _parse_decimal(raw, _POINTS, "số có tối đa 5 chữ số và 2 chữ số thập phân")


def figure(raw: Raw) -> Decimal:
    """Parse a cell as a measured figure, with at most 15 digits and two decimals."""
    return _parse_decimal(raw, _FIGURE, "số có tối đa 15 chữ số và 2 chữ số thập phân")


def _parse_decimal(raw: Raw, adapter: TypeAdapter[Decimal], expected: str) -> Decimal:
    number = number_of(raw)
    if abs(number.adjusted()) > 20:  # noqa: PLR2004 - too long to write without an exponent
        raise CellFaultError(SheetCode.NUMBER_INVALID, expected, raw)
    if number != round(number, 2):
        raise CellFaultError(SheetCode.NUMBER_TOO_FINE, "tối đa hai chữ số thập phân", text_of(raw))
    plain = f"{number.normalize():f}"
    exact: Decimal = _validate_cell_value(adapter, plain, SheetCode.NUMBER_INVALID, expected)
    return exact


def whole(raw: Raw) -> int:
    """Parse a cell as a positive integer."""
    number = whole_of(raw)
    if not 1 <= number <= 2**53:
        raise CellFaultError(SheetCode.NUMBER_INVALID, "số nguyên từ 1", raw)
    return number


def day(raw: Raw) -> date:
    """Parse a cell as a date."""
    return day_of(raw)


def slug(raw: Raw) -> str:
    """Parse a cell as a slug, a lowercase identifier that the publisher chooses."""
    expected = "chữ thường không dấu, số, dấu gạch ngang; tối đa 48 ký tự"
    value: str = _validate_cell_value(_SLUG, label_of(raw), SheetCode.VALUE_INVALID, expected)
    return value


def name(raw: Raw) -> str:
    """Parse a cell as a name of at most 300 characters."""
    value: str = _validate_cell_value(
        _NAME, text_of(raw), SheetCode.VALUE_INVALID, "1 đến 300 ký tự"
    )
    return value


def text(raw: Raw) -> str:
    """Parse a cell as a text of at most 8,000 characters."""
    value: str = _validate_cell_value(
        _TEXT, text_of(raw), SheetCode.VALUE_INVALID, "1 đến 8000 ký tự"
    )
    return value


def shown(raw: Raw) -> None:
    """Ignore a cell's content. This is the parser for columns that are only displayed and never submitted."""
    _ = raw


def one_hash(raw: Raw) -> str:
    """Parse a cell as the hexadecimal SHA-256 hash of a file."""
    expected = "64 ký tự 0-9, a-f (SHA-256)"
    digest: str = _validate_cell_value(
        _SHA256, label_of(raw).lower(), SheetCode.VALUE_INVALID, expected
    )
    return digest


def hashes(raw: Raw) -> tuple[str, ...]:
    """Parse a cell as a list of file hashes separated by whitespace, commas or semicolons."""
    return tuple(one_hash(part) for part in _split_list(raw))


def unit_codes(raw: Raw) -> tuple[str, ...]:
    """Parse a cell as a list of unit codes separated by whitespace, commas or semicolons."""
    expected = "mã đơn vị, ví dụ LCA, LCH"
    return tuple(
        _validate_cell_value(_CODE, part, SheetCode.UNIT_UNKNOWN, expected)
        for part in _split_list(raw)
    )


def _split_list(raw: Raw) -> list[str]:
    return [part for part in _LIST_SEPARATORS.split(label_of(raw)) if part]
