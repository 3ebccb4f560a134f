"""Parsing of several units' Excel score sheets at once, whether they use the cluster's template or their own layout."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.parser_runner import PARSERS
from services.portal.core.tables.grids import parse_grids
from services.portal.core.tables.parsers import limits_as_workbook_errors
from services.portal.features.recording.score_sheets import SCORE, read_scores
from services.portal.features.recording.unit_names import match_unit
from thidua.contracts.base import format_points
from thidua.excel.checking import check
from thidua.excel.evidence import FoundFile
from thidua.excel.faults import SheetCode, WorkbookError

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from decimal import Decimal

    from thidua.contracts.units import RulebookAdoptedV4
    from thidua.excel.faults import Fault
    from thidua.excel.rules import Rules

_NOT_THE_TEMPLATE: Final = frozenset(
    {SheetCode.HEADING_MISSING, SheetCode.HEADING_UNKNOWN, SheetCode.FILE_NOT_XLSX}
)
_UNKNOWN_UNIT: Final = (
    "Không biết tệp này của đơn vị nào. Hãy chọn đơn vị.",
    "The file does not name one unit. Choose the unit.",
)


class Workbook(NamedTuple):
    """An uploaded Excel score sheet, with the unit and the column of points that the user selected for it, if any."""

    name: str
    content: bytes
    unit: str | None = None
    column: int | None = None


@dataclass(frozen=True)
class ParsedWorkbook:
    """
    The score sheets in a workbook, as JSON values, or its errors in the page's language.

    The other fields are set only if the file does not follow the template: the ``unit`` that the file names,
    the labels of its ``columns``, the label of the ``score_column``, and the bonus and minus points that it
    claims.
    """

    sheets: list[dict[str, Any]]
    errors: list[str]
    unit: str | None = None
    columns: Sequence[str] = ()
    score_column: str = ""
    adjustments: Mapping[str, Decimal] = field(default_factory=dict)


def read_workbook(
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV4, *, english: bool
) -> ParsedWorkbook:
    """Parse an Excel score sheet that follows the template, or else as any table of criteria and points for one of ``rules.units``."""
    try:
        with limits_as_workbook_errors():
            return PARSERS.run(partial(_parse_workbook, english=english), workbook, rules, rulebook)
    except WorkbookError as error:
        advice = error.fault.fix_en if english else error.fault.fix_vi
        return ParsedWorkbook([], [f"{_describe_error(error.fault, english=english)}. {advice}"])


def _parse_workbook(
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV4, *, english: bool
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
    workbook: Workbook, rules: Rules, rulebook: RulebookAdoptedV4, *, english: bool
) -> ParsedWorkbook:
    try:
        reading = read_scores(parse_grids(workbook.content), rulebook.scoring, workbook.column)
    except WorkbookError as error:
        return ParsedWorkbook([], [_describe_error(error.fault, english=english)])
    errors = [problem.describe(english=english) for problem in reading.problems if problem.is_error]
    # If the file's name and its title disagree, only the user knows which is right.
    named = {match_unit(rules.units, lines) for lines in ([workbook.name], reading.titles)} - {None}
    recognised = named.pop() if len(named) == 1 else None
    unit = workbook.unit or recognised
    if unit is None:
        errors.append(_UNKNOWN_UNIT[english])
    columns = reading.table.column_labels if reading.table else []
    index = reading.table.columns.get(SCORE.key) if reading.table else None
    marks = [
        {"criterion": code, "points": format_points(points)}
        | ({"note": reading.notes[code]} if code in reading.notes else {})
        for code, points in reading.points.items()
    ]
    sheet = {"unit": unit, "rulebook": rulebook.version, "marks": marks}
    return ParsedWorkbook(
        [] if errors else [_cite_workbook_as_evidence(sheet, workbook, rulebook)],
        errors,
        recognised,
        columns,
        dict(enumerate(columns)).get(-1 if index is None else index, ""),
        reading.adjustments,
    )


def _cite_workbook_as_evidence(
    sheet: dict[str, Any], workbook: Workbook, rulebook: RulebookAdoptedV4
) -> dict[str, Any]:
    """
    Return a score sheet that cites the uploaded workbook as evidence wherever a criterion requires evidence and has none.

    Someone who enters scores on a unit's behalf has no other evidence.
    """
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
