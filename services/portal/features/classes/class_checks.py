"""The check for a year's rules that drop last year's classes, or keep their thresholds under another total."""

from collections.abc import Iterator
from decimal import Decimal

from services.portal.core.signing.findings import Question
from services.units import queries as units
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_classes(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask for each year in which the events bring this about."""
    request = rehearsed.request
    after = rehearsed.after
    subjects = {event.subject for event in rehearsed.events}
    for cycle in sorted(one for one in subjects if parse_subject(one).is_cycle):
        if _lacks_classes(after, cycle) and not _lacks_classes(request.ledger, cycle):
            text = request.formatter.t(
                "Năm nay sẽ không có các mức xếp loại như năm trước. Muốn giữ, sau khi ký hãy đánh dấu ô “Giữ các mức xếp loại của năm trước” ở thẻ Quy chế.",
                "This year will have no classes, unlike last year. To keep them, sign and then tick “Keep last year's classes” on the Rules tab.",
            )
            yield Question(text)
        totals = _totals_with_same_thresholds(after, cycle)
        if totals is None or totals == _totals_with_same_thresholds(request.ledger, cycle):
            continue
        old, new = (request.formatter.points(str(total)) for total in totals)
        listed = "; ".join(
            request.formatter.points(str(least)) for least in _thresholds(after, cycle)
        )
        text = request.formatter.t(
            f"Tổng điểm đổi từ {old} thành {new}, nhưng các mức xếp loại vẫn như năm trước (từ {listed} điểm). Hãy xem lại bảng Xếp loại ở thẻ Quy chế.",
            f"The total changes from {old} to {new}, but the classes keep last year's thresholds ({listed}). Check the classes on the Rules tab.",
        )
        yield Question(
            text, request.formatter.t("Giữ nguyên các mức điểm này", "Keep these thresholds")
        )


def _lacks_classes(ledger: Ledger, cycle: str) -> bool:
    """Return whether a year has a rulebook but no classes, although the year before had some."""
    frame = ledger.frame(cycle)
    if frame.rulebook is None or units.adopted_classes(ledger.units, cycle):
        return False
    return units.adopted_classes(ledger.units, frame.before) is not None


def _totals_with_same_thresholds(ledger: Ledger, cycle: str) -> tuple[Decimal, Decimal] | None:
    frame = ledger.frame(cycle)
    old = ledger.frame(frame.before).rulebook
    new = frame.rulebook
    if old is None or new is None or old.scoring.total == new.scoring.total:
        return None
    thresholds = _thresholds(ledger, cycle)
    if not thresholds or thresholds != _thresholds(ledger, frame.before):
        return None
    return old.scoring.total, new.scoring.total


def _thresholds(ledger: Ledger, cycle: str) -> list[Decimal]:
    adopted = units.adopted_classes(ledger.units, cycle)
    if adopted is None:
        return []
    return [one.least for one in adopted.classes if one.least]
