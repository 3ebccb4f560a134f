"""The check for a vote that chooses nothing."""

from collections.abc import Iterator

from services.portal.core.signing.findings import Question
from thidua.contracts.ballots import VoteCast, VoteCorrected
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_blank_votes(rehearsed: Rehearsed) -> Iterator[Question]:
    t = rehearsed.request.formatter.t
    for event in rehearsed.events:
        vote = event.data
        if isinstance(vote, VoteCast | VoteCorrected) and set(vote.marks.values()) <= {"none"}:
            yield Question(
                t("Đây là phiếu trắng.", "This is a blank vote."),
                t("Bỏ phiếu trắng", "Cast a blank vote"),
            )
