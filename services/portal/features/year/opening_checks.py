"""The check for a year that is opened as a calendar year although nobody chose that."""

from collections.abc import Iterator

from services.portal.core.signing.findings import Question
from thidua.contracts import units as u
from thidua.contracts.organisation import UNSAID
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_first_years(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before the first year of a cluster is opened for which nobody chose a kind of year."""
    ledger, formatter = rehearsed.request.ledger, rehearsed.request.formatter
    # The Rules tab has a cell for the kind, and records the organisation along with the year.
    if not all(isinstance(event.data, u.CycleOpened) for event in rehearsed.events):
        return
    frames = (ledger.frame(event.subject) for event in rehearsed.events)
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
