"""The checklist of a year that a recorder enters from its documents: which steps are done, and which comes next."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.ballots import queries as ballots
from services.portal.desk.recording_steps import (
    ClosingStep,
    HalfYearReportStep,
    PledgeStep,
    YearlyReportStep,
)
from services.portal.desk.request_context import ROOT
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.desk.recording_steps import Recorder


class ChecklistItem(NamedTuple):
    """One step. *progress* counts the units that have done it, such as ``5/7``; it is empty for a step of the cluster."""

    title: str
    url: str
    is_done: bool
    progress: str = ""
    is_optional: bool = False


def year_checklist(recorder: Recorder) -> list[ChecklistItem]:
    """Return the steps from the scoring table to the proposals, in order."""
    request, cycle = recorder.request, recorder.cycle
    formatter = request.formatter
    desk = f"{formatter.root}{ROOT}/{request.code}"
    year = ballots.YearEnd(request.ledger.folds[ballots.JUDGE.service], cycle, request.now)
    is_approved = year.ranking is not None and year.approved_ranking == year.ranking.version
    has_closed = year.conference is not None and year.conference.state == "closed"

    def of_cluster(title: Word, path: str, *, is_done: bool) -> ChecklistItem:
        return ChecklistItem(formatter.t(title.vi, title.en), f"{desk}/{path}", is_done)

    def of_units(title: Word, name: str, board_steps: Sequence[str]) -> ChecklistItem:
        pending = {unit for step in board_steps for unit in recorder.pending(step)}
        item = of_cluster(title, f"nhap-thay/{cycle}/{name}", is_done=not pending)
        return item._replace(progress=f"{len(recorder.units) - len(pending)}/{len(recorder.units)}")

    half_year = of_units(
        HalfYearReportStep.title, "bao-cao-6-thang", HalfYearReportStep.board_steps
    )
    return [
        of_cluster(
            Word("Nhập bảng chấm điểm", "Import the scoring table"),
            f"nhap/bang-diem/{cycle}",
            is_done=recorder.frame.rulebook is not None,
        ),
        of_units(PledgeStep.title, "giao-uoc", PledgeStep.board_steps),
        half_year._replace(is_optional=True),
        of_units(YearlyReportStep.title, "bao-cao-nam", YearlyReportStep.board_steps),
        of_units(Word("Bảng tự chấm điểm", "Self-assessed scores"), "tu-cham", ("self-score",)),
        of_cluster(
            ClosingStep.title, f"nhap-thay/{cycle}/chot-diem", is_done=year.ranking is not None
        ),
        of_cluster(
            Word("Ghi kết quả hội nghị", "Record the conference"),
            f"ghi-hoi-nghi/{cycle}",
            is_done=is_approved and has_closed,
        ),
        of_cluster(
            Word("Gửi hồ sơ đề nghị", "Submit the proposals"),
            f"nop-ho-so/{cycle}",
            is_done=is_approved and year.reported_ranking == year.approved_ranking,
        ),
    ]


def next_item(items: Sequence[ChecklistItem], after: str = "") -> ChecklistItem | None:
    """
    Return the first required step that follows every finished one, and also the step whose address ends in *after*.

    A step that stays incomplete, because a unit never sent its paper, thus stops being next once the year moves on.
    """
    passed = [
        index
        for index, item in enumerate(items)
        if item.is_done or (after and item.url.endswith(after))
    ]
    remaining = items[max(passed, default=-1) + 1 :]
    return next((item for item in remaining if not item.is_optional), None)
