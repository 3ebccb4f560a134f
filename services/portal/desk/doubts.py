"""What the judges take and a person may not have meant: it is said before anybody signs, and may be signed all the same."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

from services.portal.desk.typed import NAMED, files_to_choose
from thidua.clock import local_day, parse_instant

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from datetime import datetime

    from services.portal.desk.filling import Ready
    from services.portal.desk.typed import Typed
    from services.portal.rendering.speech import Speech

_REPORTS: Final = frozenset({"report-submitted", "period-reported"})
_CONTENT: Final = {
    "summary": ("Báo cáo không có phần tóm tắt.", "The report has no summary."),
    "evidence": ("Báo cáo không có tệp nào kèm theo.", "The report comes without any file."),
}


def doubts(
    event: Ready,
    typed: Typed,
    labels: Mapping[str, str],
    context: Mapping[str, Any],
    speech: Speech,
    at: datetime,
) -> Iterator[str]:
    """Sentences on a conference opened early, a protest for fewer points, a report's missing parts, and files never chosen."""
    if convened := context.get("convened"):
        starts = convened["resumes"] or convened["starts"]
        if local_day(at) < local_day(parse_instant(starts)):
            said = speech.t("Chưa đến ngày họp", "It is not the day of the conference yet")
            yield f"{said} ({speech.moment(starts)})."
    score, claimed = context.get("score"), event.data.get("claimed")
    if score and claimed and score.points and Decimal(claimed) <= Decimal(score.points):
        said = speech.t("Điểm đề nghị không cao hơn điểm hiện nay", "No more than the points now")
        yield f"{said} ({speech.points(score.points)})."
    if event.type.split(".")[2] in _REPORTS:
        for name, words in _CONTENT.items():
            if not event.data.get(name):
                yield speech.t(*words)
    for field in (name.removeprefix(NAMED) for name in typed if name.startswith(NAMED)):
        if names := "; ".join(files_to_choose(typed, field)):
            said = speech.t("còn thiếu tệp", "a file is still missing")
            yield f"{labels.get(field, '')} – {said}: {names}".removeprefix(" – ")
