"""The sentence with which a mail describes an event."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from services.reporting.projections.registry.organisations import read_cluster_terminology
from services.reporting.projections.registry.unit_queries import get_name_lookup
from services.reporting.projections.rulebook.rules import title_names
from services.reporting.projections.voting.ballot_queries import ballot_details, ballot_names
from services.reporting.projections.voting.conclusion import (
    describe_ballot_outcome,
    describe_vote_threshold,
)
from services.reporting.projections.voting.outdated import find_annulment
from thidua.contracts.ballots import BallotEventWithdrawn, OutcomeDecided
from thidua.words.codes import WORDS

if TYPE_CHECKING:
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
    """Return the timeline's sentence, or for a ballot's outcome the page's, which also says what follows a tie."""
    if entry.type == BallotEventWithdrawn.TYPE:
        return _with_annulled_result(read, entry)
    if entry.type != OutcomeDecided.TYPE:
        return entry.vi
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
