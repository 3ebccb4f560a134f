"""The sentence with which a mail describes an event."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from services.reporting.projections.registry.organisations import read_cluster_terminology
from services.reporting.projections.registry.unit_queries import get_name_lookup
from services.reporting.projections.voting.ballot_queries import ballot_details, ballot_names
from services.reporting.projections.voting.conclusion import (
    describe_ballot_outcome,
    describe_vote_threshold,
)
from thidua.contracts.ballots import OutcomeDecided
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
