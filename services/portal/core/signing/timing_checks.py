"""The checks for events that come before their time, or in the wrong kind of year."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from services.ballots import queries as ballots
from services.portal.core.desk.task_seasons import (
    CONFERENCE_OPENINGS,
    EarlyNotice,
    early_conference_notice,
    early_year_end_notice,
)
from services.portal.core.signing.findings import Question
from thidua.clock import format_instant, local_day
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import UNSAID
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger

_OPENING_TYPES: Final = frozenset(kind.TYPE for kind in CONFERENCE_OPENINGS)


def check_first_years(
    request: DeskRequest, _after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    """Ask before the first year of a cluster is opened for which nobody chose a kind of year."""
    ledger, formatter = request.ledger, request.formatter
    # The Rules tab has a cell for the kind, and records the organisation along with the year.
    if any(one["type"] != u.CycleOpened.TYPE for one in envelopes):
        return
    frames = (ledger.frame(one["subject"]) for one in envelopes)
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
        answer = formatter.t("Tính theo năm dương lịch", "Use calendar years")
        yield Question(f"{message}: {names}.", answer)


def check_year_of_reports(
    request: DeskRequest, _after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    """Ask about a yearly report or self-score long before its season, while the year before is still open."""
    for one in envelopes:
        is_yearly = one["type"] == u.ReportSubmittedV3.TYPE and one["data"]["kind"] == "yearly"
        if one.get("correction") or not (is_yearly or one["type"] == u.ScoreSheetSubmittedV3.TYPE):
            continue
        notice = early_year_end_notice(request, one["subject"])
        if notice is None or notice.unfinished is None:
            continue
        words = request.formatter.for_cycle(notice.cycle)
        name = words.cycle_name(notice.cycle)
        text = words.t(
            "chưa đến kỳ báo cáo và chấm điểm cuối năm. Báo cáo, điểm của năm trước phải nộp ở năm đó.",
            "the season of its yearly reports and scores has not begun. Last year's belong in last year.",
        )
        answer = words.t("Đúng là của", "This does belong to")
        yield Question(f"{name}: {text}", f"{answer} {name}")


def check_conference_timing(
    request: DeskRequest, after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    """Ask about a closing conference before its season, and about any that is opened before its day."""
    for one in envelopes:
        if one.get("correction") or one["type"] not in _OPENING_TYPES:
            continue
        if notice := early_conference_notice(request, after, one["subject"]):
            yield _early_season(request, notice)
        if one["type"] == b.ConferenceOpened.TYPE:
            yield from _early_opening(request, one["subject"], one["data"]["conference"])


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
