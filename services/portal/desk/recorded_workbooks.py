"""The reading of several units' score workbooks at once, in the cluster's template or in an office's own layout."""

from __future__ import annotations

import re
from functools import partial
from hashlib import sha256
from itertools import takewhile
from operator import eq
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.parser_runner import PARSERS
from services.portal.importing.grids import parse_grids
from services.portal.importing.parsers import limits_as_workbook_errors
from services.portal.importing.scores import read_scores
from thidua.contracts.base import format_points
from thidua.excel._layout import normalise_words
from thidua.excel.checking import check
from thidua.excel.evidence import FoundFile
from thidua.excel.faults import SheetCode, WorkbookError

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from thidua.contracts.units import RulebookAdoptedV3
    from thidua.excel.faults import Fault
    from thidua.excel.rules import Named, Rules

_NOT_THE_TEMPLATE: Final = frozenset(
    {SheetCode.HEADING_MISSING, SheetCode.HEADING_UNKNOWN, SheetCode.FILE_NOT_XLSX}
)
_UNKNOWN_UNIT: Final = (
    "Không biết tệp này của đơn vị nào. Hãy chọn tệp ở dòng của đơn vị đó.",
    "The file does not name one unit. Choose it in the row of its unit.",
)


class Workbook(NamedTuple):
    """An uploaded file; ``unit`` is set if the user chose it in a unit's row."""

    name: str
    content: bytes
    unit: str | None = None


class ParsedWorkbook(NamedTuple):
    """The score sheets in a workbook, as JSON values, or its errors in the page's language."""

    sheets: list[dict[str, Any]]
    errors: list[str]


def read_workbook(
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV3, *, english: bool
) -> ParsedWorkbook:
    """Read a workbook as the template, and otherwise as a table of criteria and points for one of ``rules.units``."""
    try:
        with limits_as_workbook_errors():
            return PARSERS.run(partial(_parse_workbook, english=english), workbook, rules, rulebook)
    except WorkbookError as error:
        advice = error.fault.fix_en if english else error.fault.fix_vi
        return ParsedWorkbook([], [f"{_describe_error(error.fault, english=english)}. {advice}"])


def _parse_workbook(
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV3, *, english: bool
) -> ParsedWorkbook:
    report = check(
        workbook.content, rules=rules, unit=workbook.unit, files=lambda _: FoundFile("", 0)
    )
    if not report.faults:
        sheets = [
            draft.data.model_dump(mode="json", exclude_defaults=True) for draft in report.drafts
        ]
        return ParsedWorkbook(
            [_cite_workbook_as_evidence(sheet, workbook, rulebook) for sheet in sheets], []
        )
    is_template = not any(fault.code in _NOT_THE_TEMPLATE for fault in report.faults)
    if is_template and (report.sheet is None or _has_rules_sheet(workbook)):
        return ParsedWorkbook(
            [], [_describe_error(fault, english=english) for fault in report.faults]
        )
    return _read_own_layout(workbook, rules, rulebook, english=english)


def _has_rules_sheet(workbook: Workbook) -> bool:
    return check(workbook.content).rules is not None


def _read_own_layout(
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV3, *, english: bool
) -> ParsedWorkbook:
    try:
        reading = read_scores(parse_grids(workbook.content), rulebook.scoring)
    except WorkbookError as error:
        return ParsedWorkbook([], [_describe_error(error.fault, english=english)])
    if errors := [
        problem.describe(english=english) for problem in reading.problems if problem.is_error
    ]:
        return ParsedWorkbook([], errors)
    unit = (
        workbook.unit
        or match_unit(rules.units, [workbook.name])
        or match_unit(rules.units, reading.titles)
    )
    if unit is None:
        return ParsedWorkbook([], [_UNKNOWN_UNIT[english]])
    marks = [
        {"criterion": code, "points": format_points(points)}
        | ({"note": reading.notes[code]} if code in reading.notes else {})
        for code, points in reading.points.items()
    ]
    sheet = {"unit": unit, "rulebook": rulebook.version, "marks": marks}
    return ParsedWorkbook([_cite_workbook_as_evidence(sheet, workbook, rulebook)], [])


def match_unit(units: Sequence[Named], texts: Iterable[str]) -> str | None:
    """Return the only unit that the texts name, in full, in short or by code; a name inside a longer match is ignored."""
    text = " | ".join(normalise_words(item) for item in texts)
    spans = [
        (unit.code, match.span())
        for unit in units
        for name in _unit_name_variants(unit, units)
        for match in re.finditer(rf"(?<!\w){' ?'.join(map(re.escape, name.split()))}(?!\w)", text)
    ]
    named = {
        code
        for code, (start, end) in spans
        if not any(
            span != (start, end) and span[0] <= start and end <= span[1] for _, span in spans
        )
    }
    return named.pop() if len(named) == 1 else None


def _unit_name_variants(unit: Named, units: Sequence[Named]) -> set[str]:
    """Return a unit's names and code, and each name without the first words that it shares with another unit's."""
    spellings = {normalise_words(text) for text in (unit.full, unit.name, unit.code)}
    for field in ("name", "full"):
        words = normalise_words(getattr(unit, field)).split()
        others = (
            normalise_words(getattr(other, field)).split() for other in units if other is not unit
        )
        shared = (sum(takewhile(bool, map(eq, words, other))) for other in others)
        # Two words are kept, because one syllable or a number occurs in too many texts.
        start = min(max(shared, default=0), max(len(words) - 2, 0))
        spellings.add(" ".join(words[start:]))
    return spellings - {""}


def _cite_workbook_as_evidence(
    sheet: dict[str, Any], workbook: Workbook, rulebook: RulebookAdoptedV3
) -> dict[str, Any]:
    """Cite the workbook for each criterion that needs evidence and has none, because it is all that the recorder has."""
    lines, cited = rulebook.scoring.lines, {"evidence": [sha256(workbook.content).hexdigest()]}
    marks = [
        mark | cited
        if lines[mark["criterion"]].evidence and not mark.keys() & {"note", "evidence"}
        else mark
        for mark in sheet["marks"]
    ]
    return {**sheet, "marks": marks}


def _describe_error(fault: Fault, *, english: bool) -> str:
    title = fault.title_en if english else fault.title_vi
    return ": ".join(filter(None, (fault.cell, title, fault.given)))
