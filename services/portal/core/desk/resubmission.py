"""Resubmissions: tasks that replace an earlier submission, and the log entry that they replace."""

from typing import Any, Final

from services.reporting.read_models.reports.report_queries import find_report
from services.reporting.read_models.scoring.score_queries import find_self_score_sheet
from services.reporting.read_models.voting.ballot_queries import ballot_details, find_recorded_hands
from thidua.contracts.ballots import HandsRecorded
from thidua.contracts.units import ReportSubmittedV3, ScoreSheetSubmittedV3
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.reporting.engine.snapshot import ReadSnapshot

RESUBMISSION_TITLES: Final = {
    ScoreSheetSubmittedV3.word(): ("chấm lại điểm đã tự chấm", "submit another self-score"),
    ReportSubmittedV3.word(): ("nộp lại báo cáo", "submit a report again"),
    HandsRecorded.word(): ("ghi lại biểu quyết giơ tay", "record the show of hands anew"),
}


def position_of_replaced_submission(read: ReadSnapshot, task: Task) -> int | None:
    """Return the log position of the earlier submission that a task would replace, or ``None`` if it replaces none."""
    row: Any = None
    match task.offer.data:
        case ScoreSheetSubmittedV3(unit=unit):
            row = find_self_score_sheet(read, task.offer.subject, unit)
        case ReportSubmittedV3(unit=unit, kind=kind):
            row = find_report(read, task.offer.subject, unit, kind)
        case HandsRecorded(ballot=ballot):
            row = find_recorded_hands(read, task.offer.subject, ballot)
        case _:
            pass
    return row["position"] if row else None


def previous_voters(read: ReadSnapshot, task: Task) -> FormInput:
    """
    Return the units that voted in an earlier record of a show of hands, which the given task would replace.

    The task's form is prefilled with these units instead of with all eligible voters.
    """
    data = task.offer.data
    if not isinstance(data, HandsRecorded):
        return {}
    full = ballot_details(read, task.offer.subject, data.ballot)
    return {"voters": tuple(full.hands)} if full and full.hands else {}
