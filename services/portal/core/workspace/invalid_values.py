"""The cells whose values an event's schema refuses, and what to tell the clerk who typed them."""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal, InvalidOperation
from typing import Any, Final

from pydantic_core import to_jsonable_python
lazy from pydantic import ValidationError
lazy from pydantic_core import ErrorDetails

from services.portal.core.workspace.cells import EXPECTED, Cell
from thidua.client.pattern_messages import describe_pattern
from thidua.excel.cells import CellFaultError
from thidua.excel.faults import SheetCode
from thidua.words.codes import Word

_LARGEST: Final = {"points_form": 5, "figure_form": 15}
"""The digits that a number may have before its decimals."""
_LIMITS: Final = {
    "missing": Word("Cần điền ô này.", "This has to be filled in."),
    "string_too_short": Word("Hãy ghi ít nhất {min_length} ký tự.", "Enter at least {min_length} characters."),
    "string_too_long": Word("Hãy rút ngắn còn nhiều nhất {max_length} ký tự.", "Shorten it to at most {max_length} characters."),
    "greater_than_equal": Word("Hãy ghi số từ {ge} trở lên.", "Enter {ge} or more."),
    "greater_than": Word("Hãy ghi số lớn hơn {gt}.", "Enter more than {gt}."),
    "less_than_equal": Word("Hãy ghi số không quá {le}.", "Enter at most {le}."),
    "less_than": Word("Hãy ghi số nhỏ hơn {lt}.", "Enter less than {lt}."),
    "too_short": Word("Bảng cần ít nhất {min_length} dòng.", "The table has too few rows; it needs {min_length}."),
    "too_long": Word("Bảng có nhiều nhất {max_length} dòng; hãy bỏ bớt.", "The table can have {max_length} rows; remove the others."),
    "moment_years": Word("Hãy ghi ngày trong các năm 1990 đến 2200.", "Enter a day in the years 1990 to 2200."),
}  # fmt: skip
_TWO_DECIMALS: Final = Word(
    "Hãy làm tròn đến nhiều nhất hai chữ số sau dấu phẩy.", "Round it to at most two decimals."
)
_OTHER: Final = Word(
    "Sổ không nhận giá trị này. Hãy xem lại.", "This value is not accepted. Check it."
)


def explain_unparsable(cell: Cell, typed: str, error: ValueError) -> Word:
    """Return what to say about a text that is not of its cell's kind."""
    cause = error.__cause__
    if isinstance(cause, CellFaultError) and cause.code is SheetCode.NUMBER_AMBIGUOUS:
        plain = "".join(letter for letter in typed if letter not in "., ")
        return Word(
            f"Số “{typed}” có thể hiểu hai cách. Hãy bỏ dấu ngăn hàng nghìn ({plain}), hoặc ghi nhiều nhất hai chữ số lẻ.",
            f"“{typed}” can be read in two ways. Leave out the separator of thousands ({plain}), or give at most two decimals.",
        )
    return EXPECTED[cell.kind]


def explain_invalid(
    error: ValidationError, values: object, cells: Sequence[Cell]
) -> Iterator[tuple[Sequence[Cell], Word]]:
    """Yield each refused value's cell with its advice. If no fault has a cell, yield the first with all *cells*."""
    document = to_jsonable_python(values, exclude_none=True)
    faults = error.errors(include_url=False)
    free = [cell for cell in cells if cell.key and not (cell.is_copy and cell.lock_reason)]
    is_placed = False
    for fault in faults:
        if cell := _cell_of(fault, document, free):
            free.remove(cell)
            is_placed = True
            yield [cell], _advice(fault, cell)
    if not is_placed:
        yield cells, _advice(faults[0], None)


def _cell_of(fault: ErrorDetails, document: Any, cells: Sequence[Cell]) -> Cell | None:
    """Return the cell that holds a refused value. Among several, it is the one whose key or row has most of that value's neighbours."""
    row = document
    for step in fault["loc"][:-1]:
        if isinstance(step, int) or (isinstance(row, Mapping) and step in row):
            row = row[step]
    given = fault["input"]
    name = str(fault["loc"][-1]) if fault["loc"] else ""
    beside = (
        [value for value in row.values() if isinstance(value, str)]
        if isinstance(row, Mapping)
        else []
    )
    if fault["type"] == "missing":
        holders = [cell for cell in cells if cell.value is None and cell.key.endswith(f"/{name}")]
    else:
        # A rule about a whole row refuses all its values.
        refused = list(given.values()) if isinstance(given, Mapping) else [given]
        holders = [cell for cell in cells if cell.value is not None and _held(cell, refused)]

    def likelihood(cell: Cell) -> tuple[bool, bool, int, bool]:
        prefix = f"{cell.key.rpartition('/')[0]}/"
        neighbours = sum(other.key.startswith(prefix) and other.value in beside for other in cells)
        parts = cell.key.split("/")
        return cell.is_changed, any(part in beside for part in parts), neighbours, parts[-1] == name

    return max(holders, key=likelihood, default=None)


def _held(cell: Cell, refused: Sequence[object]) -> bool:
    value = to_jsonable_python(cell.value)
    if cell.kind == "share":
        return any(part in refused for part in value[:2])
    return value in refused or (cell.kind == "line" and str(value).rstrip(".") in refused)


def _advice(fault: ErrorDetails, cell: Cell | None) -> Word:
    kind = fault["type"]
    limits = fault.get("ctx", {})
    if kind in _LARGEST:
        return _number_advice(str(fault["input"]), _LARGEST[kind])
    if kind == "string_pattern_mismatch":
        vi, en = describe_pattern(limits["pattern"])
        return Word(f"{vi[0].upper()}{vi[1:]}.", f"{en}.")
    if kind in _LIMITS:
        return Word(*(text.format_map(limits) for text in _LIMITS[kind][:2]))
    return EXPECTED[cell.kind] if cell and cell.kind in {"data", "choice", "whole"} else _OTHER


def _number_advice(given: str, digits: int) -> Word:
    try:
        is_too_large = abs(Decimal(given)) >= 10**digits
    except InvalidOperation:
        return EXPECTED["number"]
    if not is_too_large:
        return _TWO_DECIMALS
    return Word(
        f"Số này, hoặc tổng có số này, quá lớn: phần nguyên có nhiều nhất {digits} chữ số.",
        f"This number, or a total that includes it, is too large: it can have {digits} digits before the decimals.",
    )
