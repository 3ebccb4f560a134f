"""Warnings shown before signing an event that is valid but possibly unintended. They never block signing."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

from services.portal.core.forms.form_parsing import PENDING_FILE_PREFIX, files_awaiting_upload
from thidua.clock import local_day, parse_instant
from thidua.contracts.units import PeriodReportedV2, ReportSubmittedV3

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from datetime import datetime

    from services.portal.core.desk.form_validation import UnsignedEvent
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.rendering.formatting import Formatter

_REPORTS: Final = frozenset({ReportSubmittedV3.word(), PeriodReportedV2.word()})
_CONTENT: Final = {
    "summary": ("Báo cáo không có phần tóm tắt.", "The report has no summary."),
    "evidence": ("Báo cáo không có tệp nào kèm theo.", "The report comes without any file."),
}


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

    The cases are a conference held early, a score protest that gains no points, an incomplete report and
    missing files.
    """
    if convened := context.get("convened"):
        starts = convened["resumes"] or convened["starts"]
        if local_day(at) < local_day(parse_instant(starts)):
            message = formatter.t("Chưa đến ngày họp", "It is not the day of the conference yet")
            yield f"{message} ({formatter.timestamp(starts)})."
    score, claimed = context.get("score"), event.data.get("claimed")
    if score and claimed and score.points and Decimal(claimed) <= Decimal(score.points):
        message = formatter.t(
            "Điểm đề nghị không cao hơn điểm hiện nay", "No more than the points now"
        )
        yield f"{message} ({formatter.points(score.points)})."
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
