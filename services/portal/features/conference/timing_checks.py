"""The checks for a conference that comes before its time."""

from collections.abc import Iterator

from services.ballots import queries as ballots
from services.portal.core.desk.task_seasons import (
    CONFERENCE_OPENINGS,
    EarlyNotice,
    early_conference_notice,
)
from services.portal.core.signing.findings import Question
from thidua.clock import format_instant, local_day
from thidua.contracts import ballots as b
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_conference_timing(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about a closing conference before its season, and about any that is opened before its day."""
    request = rehearsed.request
    for event, data in rehearsed.new(*CONFERENCE_OPENINGS):
        if notice := early_conference_notice(request, rehearsed.after, event.subject):
            yield _early_season(request, notice)
        if isinstance(data, b.ConferenceOpened):
            yield from _early_opening(request, event.subject, data.conference)


def _early_opening(request: DeskRequest, cycle: str, name: str) -> Iterator[Question]:
    meeting = ballots.YearEndState(request.ledger.ballots, cycle, request.now).meeting
    starts = meeting.sitting_starts if meeting and meeting.name == name else None
    if starts and local_day(request.now) < local_day(starts):
        words = request.formatter
        message = words.t("Chưa đến ngày họp", "It is not the day of the conference yet")
        answer = words.t("Hội nghị họp sớm hơn giấy mời", "It is held earlier than invited")
        yield Question(f"{message} ({words.timestamp(format_instant(starts))}).", answer)


def _early_season(request: DeskRequest, notice: EarlyNotice) -> Question:
    words = request.formatter.for_cycle(notice.cycle)
    day = words.format_date(notice.first_day.isoformat())
    text = words.t(
        f"chưa đến kỳ tổng kết (từ ngày {day}). Nếu ký, các đơn vị sẽ được yêu cầu làm ngay các việc cuối năm này.",
        f"the season of its closing conference begins on {day}. If you sign, the units are asked for this year's final steps now.",
    )
    if notice.unfinished:
        text += words.t(
            " Muốn tổng kết năm trước, hãy mở hội nghị ở năm đó.",
            " To review last year, open the conference in that year.",
        )
    answer = words.t("Tổng kết sớm năm này", "Review this year early")
    return Question(f"{words.cycle_name(notice.cycle)}: {text}", answer)
