"""The checks for a year without deadlines, and for a new deadline that lies before its year or that an extension overrides."""

from collections.abc import Iterator
from datetime import date

from services.portal.core.signing.findings import Question
from thidua.clock import local_day
from thidua.contracts.units import ClusterOrganised, CycleOpened, RegulationIssuedV4
from thidua.deciding.registry import Frame, cycle_date_range, regulation_in_force
from thidua.text import display_date
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_extensions(rehearsed: Rehearsed) -> Iterator[Question]:
    for event, data in rehearsed.all_of(RegulationIssuedV4):
        yield from _kept_extensions(rehearsed.request, rehearsed.after, event.subject, data.year)


def check_missing_deadlines(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before a year that is not over begins without any deadline, because only deadlines cause reminders."""
    request, after = rehearsed.request, rehearsed.after
    cycles = {event.subject for event, _ in rehearsed.new(CycleOpened)}
    for event, data in rehearsed.new(RegulationIssuedV4):
        registry = request.ledger.registry(event.subject)
        clusters = request.ledger.clusters(event.subject)
        subjects = (f"{event.subject}/{code}/{data.year}" for code in clusters)
        cycles.update(one for one in subjects if regulation_in_force(registry, Frame(one)) is None)
    if any(_lacks_deadlines(after, cycle, local_day(request.now)) for cycle in cycles):
        t = request.formatter.t
        text = t(
            "Năm thi đua chưa có thời hạn nào, nên sổ không tự nhắc đơn vị nào. Có thể ghi ở bảng Thời hạn của thẻ Quy chế.",
            "The year has no deadline, so no unit will be reminded automatically. Deadlines are entered on the Rules tab.",
        )
        yield Question(text, t("Mở năm mà không đặt thời hạn", "Open the year without deadlines"))


def _lacks_deadlines(ledger: Ledger, cycle: str, today: date) -> bool:
    frame = ledger.frame(cycle)
    registry = ledger.registry(frame.authority)
    regulation = regulation_in_force(registry, frame)
    if not frame.opened or regulation is None or cycle_date_range(registry, frame)[1] < today:
        return False
    return not any(deadline for _, deadline in regulation.deadlines)


def check_early_deadlines(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about the deadlines that the events put before a year's first day."""
    years = {
        (event.subject, event.data.year)
        for event in rehearsed.events
        if isinstance(event.data, RegulationIssuedV4 | ClusterOrganised)
    }
    words = rehearsed.request.formatter
    for authority, year in sorted(years):
        for cluster in rehearsed.after.clusters(authority):
            cycle = f"{authority}/{cluster}/{year}"
            first, early = _early_deadlines(rehearsed.after, cycle)
            old_first, known = _early_deadlines(rehearsed.request.ledger, cycle)
            listed = "; ".join(
                f"{words.label('deadline', name).capitalize()} ({display_date(day)})"
                for name, day in early.items()
                if first != old_first or day != known.get(name)
            )
            if listed:
                begins = display_date(first)
                text = words.t(
                    f"Năm thi đua bắt đầu ngày {begins}, nhưng các hạn sau lại trước ngày đó: {listed}. Hãy kiểm tra bảng Thời hạn ở thẻ Quy chế.",
                    f"The year begins on {begins}, but these deadlines are earlier: {listed}. Check the deadlines on the Rules tab.",
                )
                yield Question(text, words.t("Các hạn này đúng", "These deadlines are right"))


def _early_deadlines(ledger: Ledger, cycle: str) -> tuple[date, dict[str, date]]:
    """Return a year's first day, and the deadlines in force that lie before it."""
    frame = ledger.frame(cycle)
    registry = ledger.registry(frame.authority)
    first, _ = cycle_date_range(registry, frame)
    regulation = regulation_in_force(registry, frame)
    deadlines = regulation.deadlines if regulation else ()
    return first, {name: due.date for name, due in deadlines if due and due.date < first}


def _kept_extensions(
    request: DeskRequest, after: Ledger, authority: str, year: int
) -> Iterator[Question]:
    """Name each cluster that keeps a later day than the regulation gives in the state *after*."""
    words, registry = request.formatter, after.registry(authority)
    for cluster, cluster_name in after.clusters(authority).items():
        subject = f"{authority}/{cluster}/{year}"
        old = regulation_in_force(request.ledger.registry(authority), Frame(subject))
        new = regulation_in_force(registry, Frame(subject))
        if old is None or new is None or old.deadlines == new.deadlines:
            continue
        for name, last_day in after.frame(subject).extensions.items():
            was, now = getattr(old.deadlines, name), getattr(new.deadlines, name)
            if now and now != was and now.last_day < last_day:
                label = words.label("deadline", name).capitalize()
                day = words.format_date(last_day.isoformat())
                text = words.t(
                    f"hạn “{label}” vẫn là ngày {day}, theo lần gia hạn hoặc hủy gia hạn trước đây. Để áp dụng hạn mới, hãy xóa ô gia hạn ở thẻ Quy chế tương ứng sau khi ký.",
                    f"the deadline “{label}” stays {day}, through an earlier extension or its cancellation. To apply the new deadline, empty that extension on its Rules tab after signing.",
                )
                # The name stays outside the text, in which the cluster's terms are replaced.
                yield Question(f"{cluster_name}: {text}")
