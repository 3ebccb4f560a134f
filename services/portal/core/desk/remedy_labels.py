"""The labels of the tasks that correct or withdraw a recorded event."""

from typing import Final

from services.portal.core.desk.tasks import Task
from thidua.contracts.ballots import BallotOpened, TieDecided, TitleAgreed
from thidua.contracts.remedies import Bilingual
from thidua.contracts.units import CycleClosed, ScoringClosed
from thidua.contracts.withdrawal import Withdrawal

_CORRECTION_LABEL: Final = Bilingual("Đính chính", "Correct")
_WITHDRAWAL_LABEL: Final = Bilingual("Rút lại", "Withdraw")
FINAL_RESULTS: Final = {
    CycleClosed.word(): Bilingual("Mở lại năm thi đua", "Reopen the year"),
    ScoringClosed.word(): Bilingual("Mở lại việc chấm điểm", "Reopen scoring"),
    BallotOpened.word(): Bilingual("Hủy cuộc bỏ phiếu", "Annul the ballot"),
    TieDecided.word(): Bilingual("Hủy quyết định khi bằng phiếu", "Annul the tie's decision"),
    TitleAgreed.word(): Bilingual("Hủy kết quả đã thống nhất", "Annul the agreed result"),
}
"""The event types that lead to final results, with the usual name of their withdrawal."""


def correction_task_label(task: Task) -> Bilingual:
    """Return the display label of a task that corrects or withdraws an event."""
    data = task.offer.data
    return (
        FINAL_RESULTS.get(data.event, _WITHDRAWAL_LABEL)
        if isinstance(data, Withdrawal)
        else _CORRECTION_LABEL
    )
