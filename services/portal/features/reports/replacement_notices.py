"""What a unit's desk and the review of the closing say about a replacement that the unit may not have meant."""

from collections.abc import Iterator
from typing import Final

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.desk.submissions import Submission, submissions_at_positions
from services.portal.core.rendering.elements import link
from services.portal.core.rendering.fragments import Fragment, element, join, separated
from services.portal.core.signing.findings import Question
from services.portal.features.reports.report_checks import closed_cycles
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.reports.replacements import (
    DoubtfulReplacement,
    doubtful_replacements,
    late_withdrawals,
)
from services.reporting.read_models.reports.report_queries import find_sent_report
from services.units import queries as units
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua_server.rules.points import sum_for_unit
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from services.reporting.read_models.log.corrections import Removal

_WRONG_CLOCK: Final = (
    "Cũng có thể đồng hồ của một máy bị sai; hãy đối chiếu nội dung trước khi sửa.",
    "A wrong clock on one device can also cause this, so compare the contents first.",
)


def replacement_notices(
    request: DeskRequest, live: LiveLedger, cycle: str, unit: str | None = None
) -> Iterator[Fragment]:
    """Yield a notice for each doubtful replacement or withdrawal in a year, or for those of one *unit*."""
    is_ranked = units.is_scoring_closed(request.ledger.units, cycle)
    for one in doubtful_replacements(request.read, cycle):
        if unit not in {None, one.unit}:
            continue
        if unit and is_ranked and not one.replaces_newer:
            # The unit chose this replacement, and can no longer undo it.
            continue
        found = submissions_at_positions(
            live, request.read, request.formatter, (one.in_force, one.replaced)
        )
        versions = {version.entry.position: version for version in found}
        current = versions.get(one.in_force)
        replaced = versions.get(one.replaced)
        if current is None or replaced is None:
            continue
        # The same content changes nothing, but a report's date can also break a tie.
        if current.data != replaced.data or one.withdrawals:
            yield _notice(request, one, current, replaced)
    for removal in late_withdrawals(request.read, cycle):
        positions = (removal.removed, removal.withdrawal)
        found = submissions_at_positions(live, request.read, request.formatter, positions)
        versions = {version.entry.position: version for version in found}
        removed = versions.get(removal.removed)
        withdrawal = versions.get(removal.withdrawal)
        if removed and withdrawal and unit in {None, removed.entry.unit}:
            yield _withdrawal_notice(request, removal, removed, withdrawal)


def check_replacements(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each of those notices before scoring is closed, after which no unit can act on it."""
    request = rehearsed.request
    answer = request.formatter.t("Vẫn chốt chấm điểm", "Close scoring nevertheless")
    for cycle in closed_cycles(rehearsed):
        for text in replacement_notices(request, rehearsed.live, cycle):
            yield Question(text, answer)


def _withdrawal_notice(
    request: DeskRequest, removal: Removal, removed: Submission, withdrawal: Submission
) -> Fragment:
    t = request.formatter.t
    fact = t(
        "một yêu cầu rút ký trước nhưng đến muộn đã rút mất bản mới hơn.",
        "a withdrawal that was signed earlier arrived late, and removed a newer version.",
    )
    advice = t(
        "Nếu bản bị rút mới đúng, đơn vị nộp lại bản đó.",
        "If the removed version is right, the unit submits it again.",
    )
    latest = max(removal.withdrawal, removal.in_force or 0)
    if isinstance(withdrawal.data, u.ReportWithdrawn) and latest == removal.withdrawal:
        advice = t(
            "Muốn khôi phục bản bị rút cùng ngày nộp của bản đó, đơn vị rút lại yêu cầu này khi chưa chốt chấm điểm.",
            "To restore the removed version and its date, the unit undoes this withdrawal while scoring is open.",
        )
    lines = [
        element("strong", f"{removed.title}: {fact}"),
        _version(request, withdrawal, t("Yêu cầu rút", "The withdrawal")),
        _version(request, removed, t("Bản bị rút", "The removed version")),
        t(*_WRONG_CLOCK),
        advice,
        _remedy_link(request, dict(removed.data)["unit"], latest),
    ]
    return separated(lines, " ")


def _notice(
    request: DeskRequest, one: DoubtfulReplacement, current: Submission, replaced: Submission
) -> Fragment:
    words = request.formatter
    t = words.t
    fact = t(
        "việc nộp lại đã làm mất điểm nộp đúng hạn.",
        "submitting again has cost points for punctuality.",
    )
    if one.replaces_newer:
        fact = t(
            "một bản ký trước nhưng đến muộn đã thay cho bản mới hơn.",
            "a version that was signed earlier arrived late, and replaced a newer one.",
        )
    lines: list[str] = [
        element("strong", f"{current.title}: {fact}"),
        _version(request, current, t("Bản đang có hiệu lực", "The version in force")),
        _version(request, replaced, t("Bản bị thay", "The replaced version")),
    ]
    if one.replaces_newer:
        lines.append(t(*_WRONG_CLOCK))
    for lost in one.lost:
        had = words.points(str(lost.had))
        has = words.points(str(lost.has))
        effect = t(f"điểm giảm từ {had} xuống {has}", f"the points fell from {had} to {has}")
        lines.append(f"{lost.criterion}: {effect}.")
    return separated([*lines, _remedy(request, one)], " ")


def _version(request: DeskRequest, version: Submission, label: str) -> Fragment:
    words = request.formatter
    t = words.t
    entry = version.entry
    [row] = request.read.rows(timeline, position=entry.position)
    facts = [
        f"{words.source_name(entry.source)} ({t('khóa', 'key')} {entry.kid}) {t('ký lúc', 'signed at')} {words.timestamp(row['time'])}"
    ]
    if report := find_sent_report(request.read, entry.subject, entry.position):
        facts.append(
            f"{t('tính là nộp ngày', 'counts as sent on')} {words.format_date(report['rx'])}"
        )
    rulebook = request.ledger.frame(entry.subject).rulebook
    match version.data:
        case u.ScoreSheetSubmittedV3(unit=unit, marks=marks) if rulebook:
            total = sum_for_unit(
                rulebook.scoring, unit, {mark.criterion: mark.points for mark in marks}
            )
            facts.append(f"{t('tổng điểm tự chấm', 'self-score')} {words.points(str(total))}")
        case p.TargetResultReportedV2(value=value):
            facts.append(f"{t('kết quả', 'result')} {words.points(str(value))}")
        case _:
            pass
    return join(
        link(f"{words.root}{ROOT}/ban-nop/{entry.position}", label), f": {', '.join(facts)}."
    )


def _remedy(request: DeskRequest, one: DoubtfulReplacement) -> Fragment:
    t = request.formatter.t
    advice = t(
        "Nếu bản bị thay mới đúng, đơn vị đính chính bản đang có hiệu lực theo bản đó.",
        "If the replaced version is right, the unit corrects the version in force to match it.",
    )
    if one.withdrawals:
        advice = t(
            "Muốn khôi phục bản bị thay cùng ngày nộp của bản đó, đơn vị rút các bản nộp sau; chỉ rút được khi chưa chốt chấm điểm.",
            "To restore the replaced version and its date, the unit withdraws each later report while scoring is open.",
        )
    return join(advice, " ", _remedy_link(request, one.unit, one.in_force))


def _remedy_link(request: DeskRequest, unit: str, position: int) -> Fragment:
    t = request.formatter.t
    label = t("Sửa sai sót", "Put it right")
    if request.code != unit:
        label = t("Trang sửa sai sót, để gửi cho đơn vị", "The page for this, to send to the unit")
    address = f"{request.formatter.root}{ROOT}/{unit}/sua-sai?muc={position}"
    return link(address, label, class_="remedy")
