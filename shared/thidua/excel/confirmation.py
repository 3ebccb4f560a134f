"""Display of parsed cell values for the user to confirm before signing: ``82,5 %``, ``ngày 5 tháng 12 năm 2020``."""

from datetime import date
from decimal import Decimal
from typing import Any

from thidua.excel.columns import Column, options
from thidua.excel.records import Row, number_in_words
lazy from thidua.excel.forms import Form
lazy from thidua.excel.rules import Rules


def row_in_words(form: Form, rules: Rules, row: Row) -> tuple[tuple[str, str], ...]:
    """Return the heading and the formatted, parsed value of each visible, non-empty cell in a row."""
    return tuple(
        (column.heading, _format_value(column, rules, row, row.values[column.key]))
        for column in form.columns
        if not column.hidden and row.values.get(column.key, ()) != ()
    )


def _format_value(column: Column, rules: Rules, row: Row, value: Any) -> str:
    match value:
        case Decimal():
            measure = column.measure(rules, row.values) if column.measure else None
            number = number_in_words(value)
            return f"{number} {measure}" if measure else number
        case date():
            return f"ngày {value.day} tháng {value.month} năm {value.year}"
        case tuple():
            return ", ".join(map(str, value))
        case _ if column.choice is not None:
            return options(column.choice, rules).get(value, value)
        case _:
            return str(value)
