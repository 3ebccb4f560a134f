"""The checklist for entering a whole year from paper documents: which steps are done, and which comes next."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.ballots import queries as ballots
from services.portal.core.desk.request_context import ROOT
from services.portal.features.recording.recording_steps import (
    CloseScoringStepForm,
    HalfYearReportStepForm,
    PledgeStepForm,
    YearlyReportStepForm,
)
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.features.recording.recording_steps import OnBehalfRecorder


class ChecklistItem(NamedTuple):
    """
    One step in the checklist of a year.

    *progress* counts the units that have done it, such as ``5/7``. It is empty for a step that the cluster
    does as a whole.
    """

    title: str
    url: str
    is_done: bool
    progress: str = ""
    is_optional: bool = False


def year_checklist(recorder: OnBehalfRecorder) -> list[ChecklistItem]:
    """Return the checklist for entering a year from paper documents, from the scoring table to the award proposals."""
    request, cycle = recorder.request, recorder.cycle
    formatter = request.formatter
    desk = f"{formatter.root}{ROOT}/{request.code}"
    year = ballots.YearEndState(request.ledger.folds[ballots.JUDGE.service], cycle, request.now)
    is_approved = year.ranking is not None and year.approved_ranking_version == year.ranking.version
    has_closed = year.conference is not None and year.conference.state == "closed"

    def cluster_step_item(title: Word, path: str, *, is_done: bool) -> ChecklistItem:
        return ChecklistItem(formatter.t(title.vi, title.en), f"{desk}/{path}", is_done)

    def per_unit_step_item(title: Word, name: str, board_steps: Sequence[str]) -> ChecklistItem:
        pending = {unit for step in board_steps for unit in recorder.pending_units(step)}
        item = cluster_step_item(title, f"nhap-thay/{cycle}/{name}", is_done=not pending)
        return item._replace(progress=f"{len(recorder.units) - len(pending)}/{len(recorder.units)}")

    half_year = per_unit_step_item(
        HalfYearReportStepForm.title, "bao-cao-6-thang", HalfYearReportStepForm.board_steps
    )
    return [
        cluster_step_item(
            Word("Nhập bảng chấm điểm", "Import the scoring table"),
            f"nhap/bang-diem/{cycle}",
            is_done=recorder.frame.rulebook is not None,
        ),
        per_unit_step_item(PledgeStepForm.title, "giao-uoc", PledgeStepForm.board_steps),
        half_year._replace(is_optional=True),
        per_unit_step_item(
            YearlyReportStepForm.title, "bao-cao-nam", YearlyReportStepForm.board_steps
        ),
        per_unit_step_item(
            Word("Bảng tự chấm điểm", "Self-assessed scores"), "tu-cham", ("self-score",)
        ),
        cluster_step_item(
            CloseScoringStepForm.title,
            f"nhap-thay/{cycle}/chot-diem",
            is_done=year.ranking is not None,
        ),
        cluster_step_item(
            Word("Ghi kết quả hội nghị", "Record the conference"),
            f"ghi-hoi-nghi/{cycle}",
            is_done=is_approved and has_closed,
        ),
        cluster_step_item(
            Word("Gửi hồ sơ đề nghị", "Submit the proposals"),
            f"nop-ho-so/{cycle}",
            is_done=is_approved and year.reported_ranking_version == year.approved_ranking_version,
        ),
    ]


def next_item(items: Sequence[ChecklistItem], after: str = "") -> ChecklistItem | None:
    """
    Return the next step to suggest: the first required step after the last finished one.

    The step whose URL ends in *after* counts as finished. An incomplete step, such as one for which a unit
    never sent its document, is therefore no longer suggested once a later step is done.
    """
    passed = [
        index
        for index, item in enumerate(items)
        if item.is_done or (after and item.url.endswith(after))
    ]
    remaining = items[max(passed, default=-1) + 1 :]
    return next((item for item in remaining if not item.is_optional), None)
