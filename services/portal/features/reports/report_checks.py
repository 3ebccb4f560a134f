"""What a review says about a report that is replaced, and about those without content when scoring closes."""

from collections.abc import Iterator, Sequence

from services.portal.core.desk.task_seasons import early_year_end_notice
from services.portal.core.signing.findings import Finding, Information, Question
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.units.queries import reporting
from thidua.clock import local_day
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua_server.rules.reports import has_content
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_reports(rehearsed: Rehearsed) -> Iterator[Finding]:
    """Ask about a report without content, and about one that costs points by replacing an earlier one."""
    request = rehearsed.request
    after = rehearsed.after
    t = request.formatter.t
    for event, data in rehearsed.new(EventData):
        if not isinstance(data, u.ReportSubmittedV3 | u.PeriodReportedV2):
            continue
        if not has_content(dict(data)):
            text = t(
                "báo cáo không có phần tóm tắt, số liệu hay tệp nào.",
                "the report has no summary, figure or file.",
            )
            answer = t("Nộp báo cáo không có nội dung", "Submit it without content")
            yield Question(f"{request.formatter.name(data.unit)}: {text}", answer)
        if isinstance(data, u.ReportSubmittedV3):
            yield from _replacement_effects(request, after, event.subject, data.unit, data.kind)


def check_year_of_reports(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about a yearly report or self-score long before its season, while the year before is still open."""
    request = rehearsed.request
    for event, data in rehearsed.new(EventData):
        is_yearly = isinstance(data, u.ReportSubmittedV3) and data.kind == "yearly"
        if not (is_yearly or isinstance(data, u.ScoreSheetSubmittedV3)):
            continue
        notice = early_year_end_notice(request, event.subject)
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


def closed_cycles(rehearsed: Rehearsed) -> list[str]:
    """Return the years whose scoring the events close."""
    return sorted({event.subject for event, _ in rehearsed.all_of(u.ScoringClosed)})


def check_closing(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before scoring is closed with reports that are empty, or not due yet."""
    request = rehearsed.request
    after = rehearsed.after
    for cycle in closed_cycles(rehearsed):
        sent = rehearsed.all_of(u.ReportSubmittedV3)
        planned = [data for event, data in sent if event.subject == cycle]
        # One tick for each kind, because a cluster can have 64 units.
        for texts in (
            _reports_without_content(request, after, cycle, planned),
            _reports_cut_off(request, after, cycle),
        ):
            if joined := " ".join(texts):
                answer = request.formatter.t("Vẫn chốt chấm điểm", "Close scoring nevertheless")
                yield Question(joined, answer)


def _replacement_effects(
    request: DeskRequest, after: Ledger, cycle: str, unit: str, kind: str
) -> Iterator[Finding]:
    old = reporting(request.ledger.units, cycle, unit)
    new = reporting(after.units, cycle, unit)
    if kind not in old.days or kind not in new.days or old.days[kind] == new.days[kind]:
        return
    formatter = request.formatter
    old_day = formatter.format_date(old.days[kind].isoformat())
    new_day = formatter.format_date(new.days[kind].isoformat())
    moved = formatter.t(
        f"bản này thay cho bản đã nộp, nên ngày nộp đổi từ {old_day} thành {new_day}.",
        f"this replaces the submitted one, so its date changes from {old_day} to {new_day}.",
    )
    texts = [f"{_report_name(request, unit, kind)}: {moved}"]
    costs_points = False
    rulebook = after.frame(cycle).rulebook
    for line in rulebook.scoring.criteria_for_unit(unit).values() if rulebook else ():
        if line.ladder is None or line.ladder.report != kind:
            continue
        costs_points |= new.points(line.ladder) < old.points(line.ladder)
        had = formatter.points(str(old.points(line.ladder)))
        gets = formatter.points(str(new.points(line.ladder)))
        effect = formatter.t(
            f"điểm đổi từ {had} thành {gets}", f"the points change from {had} to {gets}"
        )
        if had == gets:
            effect = formatter.t(f"vẫn được {had} điểm", f"the points stay at {had}")
        texts.append(f"{line.code} {line.name_vi}: {effect}.")
    if costs_points:
        answer = formatter.t(
            "Nộp lại và chấp nhận mất điểm", "Submit it again, and lose the points"
        )
        yield Question(" ".join(texts), answer)
    else:
        yield Information(" ".join(texts))


def _reports_without_content(
    request: DeskRequest, after: Ledger, cycle: str, planned: Sequence[u.ReportSubmittedV3]
) -> Iterator[str]:
    formatter = request.formatter
    empty = {
        (row["unit"], row["kind"]): row["empty"] for row in submitted_reports(request.read, cycle)
    }
    empty |= {(data.unit, data.kind): not has_content(dict(data)) for data in planned}
    for (unit, kind), is_empty in empty.items():
        if is_empty and (day := reporting(after.units, cycle, unit).days.get(kind)):
            sent_on = formatter.format_date(day.isoformat())
            text = formatter.t(
                f"đã nộp ngày {sent_on} nhưng chưa có nội dung. Điểm và thứ hạng vẫn tính theo ngày nộp này.",
                f"submitted on {sent_on} without content. That date still counts for the points and the rank.",
            )
            yield f"{_report_name(request, unit, kind)}: {text}"


def _reports_cut_off(request: DeskRequest, after: Ledger, cycle: str) -> Iterator[str]:
    formatter = request.formatter
    today = local_day(request.now)
    for unit in after.active_members(cycle, today):
        reports = reporting(after.units, cycle, unit)
        deadline = reports.deadlines.yearly_report
        if "yearly" not in reports.days and deadline and today <= deadline.last_day:
            last_day = formatter.format_date(deadline.last_day.isoformat())
            text = formatter.t(
                f"chưa nộp, và còn hạn đến hết ngày {last_day}. Chốt chấm điểm rồi thì đơn vị không nộp được nữa.",
                f"not submitted, and not due until {last_day}. Once scoring is closed, the unit can no longer submit it.",
            )
            yield f"{_report_name(request, unit, 'yearly')}: {text}"


def _report_name(request: DeskRequest, unit: str, kind: str) -> str:
    return f"{request.formatter.name(unit)}, {request.formatter.label('report kind', kind)}"
