"""Warnings shown before signing an event that is valid but possibly unintended. They never block signing."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

from services.portal.core.field_names import dumped_event_field
from services.portal.core.forms.form_parsing import PENDING_FILE_PREFIX, files_awaiting_upload
from thidua.clock import local_day, parse_instant
from thidua.contracts.ballots import VoteCast
from thidua.contracts.organisation import UNSAID
from thidua.contracts.units import CycleOpened, PeriodReportedV2, ReportSubmittedV3

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping
    from datetime import datetime

    from services.portal.core.desk.form_validation import UnsignedEvent
    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.rendering.formatting import Formatter

_REPORTS: Final = frozenset({ReportSubmittedV3.word(), PeriodReportedV2.word()})
_CONTENT: Final = {
    "summary": ("Báo cáo không có phần tóm tắt.", "The report has no summary."),
    "evidence": ("Báo cáo không có tệp nào kèm theo.", "The report comes without any file."),
}


def first_year_warnings(
    request: DeskRequest, envelopes: Iterable[Mapping[str, Any]]
) -> Iterator[str]:
    """Yield a warning if the events open the first year of clusters for which nobody chose a kind of year."""
    ledger, formatter = request.ledger, request.formatter
    frames = (ledger.frame(one["subject"]) for one in envelopes if one["type"] == CycleOpened.TYPE)
    names = "; ".join(
        formatter.full_name(f"{frame.authority}/{frame.cluster}")
        for frame in frames
        if ledger.registry(frame.authority).organised(frame.cluster, frame.year) is UNSAID
        and not (frame.opened or ledger.frame(frame.before).opened)
    )
    if names:
        message = formatter.t(
            "Muốn tính theo năm học, hãy mở năm ở thẻ Quy chế và chọn ở ô “Năm thi đua tính theo”. Nếu ký ở đây, năm thi đua là năm dương lịch",
            "For school years, open the year on the Rules tab and choose its “Kind of year”. Signing here opens a calendar year",
        )
        yield f"{message}: {names}."


def signing_warnings(
    event: UnsignedEvent,
    typed: FormInput,
    labels: Mapping[str, str],
    context: Mapping[str, Any],
    formatter: Formatter,
    at: datetime,
) -> Iterator[str]:
    """
    Yield the warnings to show before a user signs an event that is valid but may be a mistake.

    The cases are a conference held early, a score protest that gains no points, a blank vote, an incomplete
    report and missing files.
    """
    if convened := context.get("convened"):
        starts = convened["resumes"] or convened["starts"]
        if local_day(at) < local_day(parse_instant(starts)):
            message = formatter.t("Chưa đến ngày họp", "It is not the day of the conference yet")
            yield f"{message} ({formatter.timestamp(starts)})."
    score, claimed = context.get("score"), dumped_event_field(event.data, "claimed")
    if score and claimed and score.points and Decimal(claimed) <= Decimal(score.points):
        message = formatter.t(
            "Điểm đề nghị không cao hơn điểm hiện nay", "No more than the points now"
        )
        yield f"{message} ({formatter.points(score.points)})."
    if event.type == VoteCast.TYPE and set(event.data["marks"].values()) <= {"none"}:
        yield formatter.t("Đây là phiếu trắng.", "This is a blank vote.")
    if event.type.split(".")[2] in _REPORTS:
        for name, translations in _CONTENT.items():
            if not event.data.get(name):
                yield formatter.t(*translations)
    for field in (
        name.removeprefix(PENDING_FILE_PREFIX)
        for name in typed
        if name.startswith(PENDING_FILE_PREFIX)
    ):
        if names := "; ".join(files_awaiting_upload(typed, field)):
            message = formatter.t("còn thiếu tệp", "a file is still missing")
            yield f"{labels.get(field, '')} – {message}: {names}".removeprefix(" – ")
