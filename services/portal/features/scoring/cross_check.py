"""
The form on which one unit checks another's self-assessed score. It shows every criterion with its points and evidence.

The event lists only the criteria whose points change, so a row that the checker leaves blank is not submitted.
"""

from typing import Final, NamedTuple

from services.portal.core.desk.submissions import Submission, current_reports
from services.portal.core.field_names import dumped_field
from services.portal.core.forms.form_parsing import FormInput, row_keys
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.reporting.read_models.scoring.score_queries import find_self_score_sheet
from thidua.contracts.rulebook import CriterionV3, parents
from thidua.contracts.units import CrossCheckRecordedV3, MarkV3
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger

_TABLE: Final = "findings"


class CrossCheckCriterion(NamedTuple):
    """
    One row of the form for checking a unit's score: a criterion with the points and evidence that the unit submitted.

    ``groups`` holds the headings to show before this row, and ``row`` is its index in the form's table.
    """

    line: CriterionV3
    groups: tuple[CriterionV3, ...]
    row: int
    points: str | None
    value: str | None
    note: str | None
    evidence: tuple[str, ...]


class CrossCheckView(NamedTuple):
    """The data shown to someone who checks a unit's score: its reports, its self-assessed total and its points per criterion."""

    unit: str
    reports: list[Submission]
    total: str | None
    criteria: list[CrossCheckCriterion]


def without_blank_findings(task: Task, typed: FormInput) -> FormInput:
    """
    Return the input of a score-checking (cross-check) form without its blank rows.

    The rows are renumbered to match the event's list, so that a validation error is shown on the right row.
    """
    if not isinstance(task.offer.data, CrossCheckRecordedV3):
        return typed
    result = {name: texts for name, texts in typed.items() if not name.startswith(f"{_TABLE}/")}
    rows = (_input_of_row(typed, index) for index in row_keys(_TABLE, typed))
    filled = (
        cells
        for cells in rows
        if any("".join(texts).strip() for name, texts in cells.items() if name != "criterion")
    )
    for index, cells in enumerate(filled):
        result |= {f"{_TABLE}/{index}/{name}": texts for name, texts in cells.items()}
    return result


def with_all_criteria(ledger: Ledger, task: Task, typed: FormInput) -> FormInput:
    """Return the input of a score-checking (cross-check) form with a blank row added for each criterion that has no row."""
    rulebook = ledger.frame(task.offer.subject).rulebook if _is_cross_check(task) else None
    if rulebook is None:
        return typed
    result = dict(without_blank_findings(task, typed))
    present = _row_codes(result)
    missing = (code for code in rulebook.scoring.lines if code not in present)
    for index, code in enumerate(missing, len(present)):
        result[f"{_TABLE}/{index}/criterion"] = (code,)
    return result


def build_cross_check_view(
    live: LiveLedger, request: DeskRequest, task: Task, typed: FormInput
) -> CrossCheckView | None:
    """
    Return the checked unit's reports and points to show beside a cross-check form, or ``None`` for any other form.

    The form's input must come from :func:`with_all_criteria`.
    """
    data, cycle, read = task.offer.data, task.offer.subject, request.read
    if not isinstance(data, CrossCheckRecordedV3):
        return None
    rulebook = request.ledger.frame(cycle).rulebook
    if rulebook is None:
        return None
    sheet = find_self_score_sheet(read, cycle, data.unit)
    marks = sheet["marks"] if sheet else {}
    attached = [
        file for report in submitted_reports(read, cycle, data.unit) for file in report["evidence"]
    ]
    codes, criteria = _row_codes(typed), []
    unopened = {group.code: group for group in rulebook.scoring.criteria}
    for code, line in rulebook.scoring.criteria_for_unit(data.unit).items():
        mark = marks.get(code, {})
        cited = (file["sha256"] for file in attached if file["criterion"] == code)
        criteria.append(
            CrossCheckCriterion(
                line,
                tuple(unopened.pop(parent) for parent in parents(code) if parent in unopened),
                codes.index(code),
                dumped_field(MarkV3, mark, "points"),
                dumped_field(MarkV3, mark, "value"),
                dumped_field(MarkV3, mark, "note"),
                tuple(dict.fromkeys((*dumped_field(MarkV3, mark, "evidence", ()), *cited))),
            )
        )
    unit_reports = current_reports(live, read, request.formatter, cycle, data.unit)
    return CrossCheckView(data.unit, unit_reports, sheet["total"] if sheet else None, criteria)


def _is_cross_check(task: Task) -> bool:
    return isinstance(task.offer.data, CrossCheckRecordedV3)


def _input_of_row(typed: FormInput, index: str) -> FormInput:
    prefix = f"{_TABLE}/{index}/"
    return {name.removeprefix(prefix): typed[name] for name in typed if name.startswith(prefix)}


def _row_codes(typed: FormInput) -> list[str]:
    return [
        "".join(typed.get(f"{_TABLE}/{index}/criterion", ())) for index in row_keys(_TABLE, typed)
    ]
