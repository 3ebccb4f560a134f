"""The council's vote on each award, with the rule by which it passes."""

from datetime import date
from typing import NamedTuple

from services.reporting.read_models.awards.progress_queries import council_sessions
from services.reporting.read_models.rulebook.rules import cycle_regulation
from thidua_server.rules.awards import CouncilVote, has_council_approved
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.voting.conclusion import Wording
lazy from thidua.contracts.rulebook import Council


class CouncilResult(NamedTuple):
    """The vote that counts for one unit and title. Its threshold is a share of all members, present or not."""

    vote: CouncilVote
    council: Council | None

    def describe(self, wording: Wording) -> str:
        """Say whether the vote passed, and by which rule."""
        council = self.council
        if council is None:
            return ""
        needed = council.threshold.needed(council.members)
        rule = wording.t(
            f"cần {needed} phiếu trong {council.members} thành viên",
            f"{needed} of the {council.members} members are needed",
        )
        if not has_council_approved(self.vote, council):
            return wording.t(f"không đạt: {rule}", f"not passed: {rule}")
        if self.vote.votes < needed:
            return wording.t(
                f"đạt theo ý kiến của Chủ tịch Hội đồng khi số phiếu ngang nhau: {rule}",
                f"passed, because the council's chair broke the tie: {rule}",
            )
        return wording.t(f"đạt: {rule}", f"passed: {rule}")


def read_council_results(read: ReadSnapshot, cycle: str) -> dict[tuple[str, str], CouncilResult]:
    """Return the council's results by unit and title."""
    council = None
    if regulation := cycle_regulation(read, cycle):
        council = regulation.council
    return {
        (unit, session["title"]): CouncilResult(
            CouncilVote(
                date.fromisoformat(session["held_on"]), votes, unit in session["chair_agrees"]
            ),
            council,
        )
        for session in council_sessions(read, cycle)
        for unit, votes in session["votes"].items()
    }
