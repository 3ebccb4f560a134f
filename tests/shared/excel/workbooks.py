"""Test workbooks like those that units submit: a 2020 template with values entered in its cells."""

import io
import zipfile
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import openpyxl

from thidua.excel.forms import FORMS
from thidua.excel.rules import Kind, Rules, gather, read_events
from thidua.excel.template import HEADING_ROW, template
lazy from thidua.excel.checking import Report

SCENARIO = Path(__file__).parents[3] / "services" / "tools" / "demo" / "border-2020.jsonl"
CYCLE = "BVHTTDL/BGPB/2020"
EVENTS = read_events(SCENARIO)
FIRST = HEADING_ROW + 1


@cache
def rules_2020(kind: Kind, *units: str) -> Rules:
    """Return the 2020 rules for a form, for the given units or for all."""
    rules = gather(kind, EVENTS, CYCLE)
    chosen = tuple(one for one in rules.units if not units or one.code in units)
    return rules.model_copy(update={"units": chosen})


def sheet_of(book: Any, kind: Kind) -> Any:
    """Return the workbook's data sheet."""
    return book[FORMS[kind].sheet]


def column_of(sheet: Any, heading: str) -> int:
    """Return the 1-based number of the column with the given heading."""
    return next(cell.column for cell in sheet[HEADING_ROW] if cell.value == heading)


def edited(raw: bytes, change: Callable[[Any], None]) -> bytes:
    """Return a copy of a workbook after applying *change* to it with openpyxl."""
    book = openpyxl.load_workbook(io.BytesIO(raw))
    change(book)
    target = io.BytesIO()
    book.save(target)
    return target.getvalue()


@cache
def blank(rules: Rules) -> bytes:
    """Return the blank form for *rules*."""
    return template(rules)


def with_rows(
    kind: Kind, rows: list[dict[str, Any]], *units: str, rules: Rules | None = None
) -> bytes:
    """Return a template whose first rows are filled with values keyed by heading."""

    def fill(book: Any) -> None:
        sheet = sheet_of(book, kind)
        for number, row in enumerate(rows, FIRST):
            for heading, value in row.items():
                sheet.cell(number, column_of(sheet, heading)).value = value

    return edited(blank(rules or rules_2020(kind, *units)), fill)


def score_sheet(changes: dict[int, dict[str, Any]] | None = None, unit: str = "LCA") -> bytes:
    """Return a 2020 score sheet with maximum points everywhere; *changes* is keyed by 0-based row and heading."""
    rules = rules_2020("tu-cham", unit)
    rows: list[dict[str, Any]] = [
        {"Điểm tự chấm": float(line.maximum), "Giải trình": "Theo báo cáo năm"}
        for line in rules.criteria
    ]
    for at, change in (changes or {}).items():
        rows[at] |= change
    return with_rows("tu-cham", rows, unit)


def found(report: Report) -> list[tuple[str, str | None]]:
    """Return the code and cell of every error in a report."""
    return [(fault.code.value, fault.cell) for fault in report.faults]


def with_part(raw: bytes, name: str, content: bytes | Callable[[bytes], bytes]) -> bytes:
    """Return a copy of a zipped workbook with one part replaced, changed or added."""
    target = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(raw)) as old, zipfile.ZipFile(target, "w", 8) as new:
        names = old.namelist()
        for part in names:
            said = old.read(part)
            if part == name:
                said = content(said) if callable(content) else content
            new.writestr(part, said)
        if name not in names:
            assert isinstance(content, bytes)
            new.writestr(name, content)
    return target.getvalue()
