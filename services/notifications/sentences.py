"""The sentence with which a mail describes an event."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from services.reporting.projections.awards.award_queries import read_awards
from services.reporting.projections.officers.leadership import offices_to_elect_again
from services.reporting.projections.registry.organisations import read_cluster_terminology
from services.reporting.projections.registry.unit_queries import get_name_lookup
from services.reporting.projections.rulebook.rules import title_names
from services.reporting.projections.voting.ballot_queries import ballot_details, ballot_names
from services.reporting.projections.voting.conclusion import (
    describe_ballot_outcome,
    describe_vote_threshold,
)
from services.reporting.projections.voting.outdated import find_annulment
from thidua.contracts import ballots as b
from thidua.text import display_number
from thidua.words.codes import WORDS

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.reporting.projections.log.timeline import TimelineEntry
    from services.reporting.snapshot import ReadSnapshot
    from thidua.words.terms import Terms


@dataclass(frozen=True, slots=True)
class _Vietnamese:
    """The wording of a page in Vietnamese, with a cluster's own terms."""

    terms: Terms

    def t(self, vi: str, _en: str, /) -> str:
        return self.terms.say(vi)

    def label(self, group: str, code: str | None, /) -> str:
        return self.terms.say(WORDS[group][code].vi) if code else ""


def describe_event(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the timeline's sentence, or a fuller one if the pages also say what follows from the event."""
    if describe := _FULLER_SENTENCES.get(entry.type):
        return describe(read, entry)
    return entry.vi


def _with_outcome(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the page's sentence about a ballot's outcome, which also says what follows a tie."""
    details = ballot_details(read, entry.subject, entry.facts["ballot"])
    if details is None or details.ballot.state != "decided":
        return entry.vi
    ballot = details.ballot
    wording = _Vietnamese(read_cluster_terminology(read, entry.subject))
    name = ballot_names(read, entry.subject)[ballot.ballot]
    outcome = describe_ballot_outcome(ballot, wording, get_name_lookup(read).short_name)
    return f"Kết quả “{name}”: {outcome} {describe_vote_threshold(ballot, wording)}"


def _with_annulled_result(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return a withdrawal's sentence, followed by the result and the proposals that it ends."""
    annulment = find_annulment(read, entry.subject, entry.position)
    if annulment is None:
        return entry.vi
    name = ballot_names(read, entry.subject).get(annulment["ballot"])
    name = name or title_names(read, entry.subject).get(annulment["about"], annulment["about"])
    sentence = f"{entry.vi.removesuffix('.')}. Kết quả “{name}” không còn hiệu lực"
    if units := ", ".join(map(get_name_lookup(read).short_name, annulment["units"])):
        sentence += f", kể cả đề nghị khen thưởng đối với {units}"
    return sentence


def _with_new_election(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about a refused recognition, followed by the election that it calls for."""
    office = entry.facts["office"]
    if office not in offices_to_elect_again(read, entry.subject):
        return entry.vi
    name = _Vietnamese(read_cluster_terminology(read, entry.subject)).label("office", office)
    return f"{entry.vi.removesuffix('.')}. Các đơn vị thành viên bầu lại {name}"


def _with_new_reward(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return a downgrade's sentence, followed by the reward that replaces the mailed one."""
    for award in read_awards(read, entry.subject).rows:
        if award.decision_position == entry.position and award.reward is not None:
            amount = display_number(award.reward)
            return f"{entry.vi.removesuffix('.')}. Tiền thưởng mới là {amount} đồng"
    return entry.vi


_FULLER_SENTENCES: Final[dict[str, Callable[[ReadSnapshot, TimelineEntry], str]]] = {
    b.AwardDowngraded.TYPE: _with_new_reward,
    b.BallotEventWithdrawn.TYPE: _with_annulled_result,
    b.OutcomeDecided.TYPE: _with_outcome,
    b.RecognitionRefused.TYPE: _with_new_election,
}
