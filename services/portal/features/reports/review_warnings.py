"""What a review says about a report that is replaced, and about those without content when scoring closes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from services.portal.features.reports.replacement_notices import replacement_notices
from services.reporting.projections.reports.report_queries import has_content, submitted_reports
from services.units.queries import reporting
from thidua.clock import local_day
from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.ledger.ledger import Ledger, LiveLedger


def report_warnings(
    request: DeskRequest, live: LiveLedger, after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[str]:
    """Yield the warnings for signing *envelopes*, which lead to the state *after*."""
    sent = [one for one in envelopes if one["type"] == u.ReportSubmittedV3.TYPE]
    for one in sent:
        if not one.get("correction"):
            yield from _replacement_effects(
                request, after, one["subject"], one["data"]["unit"], one["data"]["kind"]
            )
    for cycle in sorted(
        {one["subject"] for one in envelopes if one["type"] == u.ScoringClosed.TYPE}
    ):
        planned = [one["data"] for one in sent if one["subject"] == cycle]
        yield from _reports_without_content(request, after, cycle, planned)
        yield from _reports_cut_off(request, after, cycle)
        yield from replacement_notices(request, live, cycle)


def _replacement_effects(
    request: DeskRequest, after: Ledger, cycle: str, unit: str, kind: str
) -> Iterator[str]:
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
    yield f"{_report_name(request, unit, kind)}: {moved}"
    rulebook = after.frame(cycle).rulebook
    if rulebook is None:
        return
    for line in rulebook.scoring.criteria_for_unit(unit).values():
        if line.ladder is None or line.ladder.report != kind:
            continue
        had = formatter.points(str(old.points(line.ladder)))
        gets = formatter.points(str(new.points(line.ladder)))
        effect = formatter.t(
            f"điểm đổi từ {had} thành {gets}", f"the points change from {had} to {gets}"
        )
        if had == gets:
            effect = formatter.t(f"vẫn được {had} điểm", f"the points stay at {had}")
        yield f"{line.code} {line.name_vi}: {effect}."


def _reports_without_content(
    request: DeskRequest, after: Ledger, cycle: str, planned: Sequence[Mapping[str, Any]]
) -> Iterator[str]:
    formatter = request.formatter
    empty = {
        (row["unit"], row["kind"]): row["empty"] for row in submitted_reports(request.read, cycle)
    }
    empty |= {(data["unit"], data["kind"]): not has_content(data) for data in planned}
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
