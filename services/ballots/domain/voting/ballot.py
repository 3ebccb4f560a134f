"""The state that all ways of voting share."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Literal, Self

from services.ballots.domain.event_context import EventContext, UnitTitle, dependent_event_refusal
from services.ballots.domain.nominations.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Question, VotingRules
from thidua.deciding import Refused
from thidua.deciding.frozen import replace
from thidua.deciding.steps import Signing
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle


@dataclass(frozen=True)
class Ballot:
    """
    The state of a ballot, including the rules and voter roll frozen when it was opened.

    - ``opened_by`` is the opening event's hash, and ``by`` the unit that opened the ballot.
    - ``previous`` is the ballot that ordered this round.
    - ``tie`` marks a re-vote among units that had all reached the threshold.
    - ``votes`` and ``written_opinions`` hold each unit's counted vote or written opinion. A secret vote is stored
      without marks.
    - ``signings`` says by which key and when each member signed its own roll-call vote.
    - ``by_hand`` lists the units whose vote the secretary recorded from a show of hands.
    - ``counts`` holds the current paper counts. The numbers in ``replaced`` are never reused, so that an old
      signature cannot apply to a new count.
    - ``closed_before`` is the closing time before the latest extension.
    - ``opinion_senders`` holds the unit that published each member's written opinion, counted or not.
    - ``left`` lists the units that attended during a roll call and no longer do, and ``were_remote`` those
      that attended it remotely before a change of the list.
    - ``ranking`` and ``revision`` are the facts that the members voted on: the ranking version, and how often the authority had made a decision that changes the title's available places.
    """

    name: str
    opened_by: str
    conference: str | None
    about: str
    mode: b.Mode
    nominees: tuple[str, ...]
    for_year: int | None
    closes: datetime | None
    previous: str | None
    rulebook: int
    question: Question
    rules: VotingRules
    roll: frozenset[str]
    places: int
    round: int = 1
    tie: bool = False
    extensions: int = 0
    state: Literal["open", "closed", "voided"] = "open"
    closed_at: datetime | None = None
    votes: Mapping[str, b.Marks] = field(default_factory=dict)
    written_opinions: Mapping[str, b.Marks] = field(default_factory=dict)
    issued: frozenset[str] | None = None
    box: Literal["none", "sealed", "opened"] = "none"
    counts: Mapping[int, b.CountRecorded] = field(default_factory=dict)
    replaced: frozenset[int] = frozenset()
    signed: Mapping[int, frozenset[str]] = field(default_factory=dict)
    outcome: b.OutcomeDecided | None = None
    ordered: b.RevoteOrdered | None = None
    tied: b.TieLeftOpen | None = None
    settled: b.TieDecided | None = None
    by: str = ""
    by_hand: frozenset[str] = frozenset()
    closed_before: datetime | None = None
    opinion_senders: Mapping[str, str] = field(default_factory=dict)
    disputed: frozenset[tuple[int, str]] = frozenset()
    ranking: int | None = None
    revision: int = 0
    last_vote_at: datetime | None = field(default=None, compare=False)
    signings: Mapping[str, Signing] = field(default_factory=dict, compare=False)
    left: frozenset[str] = field(default=frozenset(), compare=False)
    were_remote: frozenset[str] = field(default=frozenset(), compare=False)
    attendance_changed_at: datetime | None = field(default=None, compare=False)

    @property
    def entered_by_others(self) -> frozenset[str]:
        """The units whose counted answer another unit entered: a recorded hand or a relayed written opinion."""
        return self.by_hand.union(
            unit for unit in self.written_opinions if self.opinion_senders[unit] != unit
        )

    @property
    def quorum(self) -> int:
        """The number of units on the voter roll that must take part."""
        return self.rules.quorum.needed(len(self.roll))

    @property
    def is_in_progress(self) -> bool:
        """Whether the ballot is in progress: open, or closed and waiting for trustees to decrypt the tally."""
        counting = self.mode == "secret" and self.state == "closed" and self.outcome is None
        return self.state == "open" or counting

    @property
    def tied_nominees(self) -> tuple[str, ...]:
        """The nominees that remain tied because they have the same number of votes and the same rank."""
        return self.tied.among if self.tied is not None and self.settled is None else ()

    @property
    def ballot_topic_key(self) -> tuple[str, int | None]:
        """
        The key that identifies what the ballot decides.

        It is (office, year) for the election of an officer, and (title, ``None``) for an award title.
        """
        return self.about, self.for_year if self.about in OFFICES else None


@dataclass(frozen=True)
class Proposal:
    """A unit proposed for a title, with its position among the proposals for that title."""

    title: str
    unit: str
    order: int
    ballot: str


@dataclass(frozen=True)
class AwardConsensus:
    """
    A conference's agreement on a title by consensus, without a ballot.

    An annulled agreement stays in the state, so that its name cannot be reused.
    """

    conference: str
    title: str
    ranking: int | None
    annulled: bool = False


@dataclass(frozen=True, kw_only=True)
class State:
    """A cycle's ballots and agreements by consensus, and the award proposals that came from them."""

    ballots: Mapping[str, Ballot] = field(default_factory=dict)
    consents: Mapping[str, AwardConsensus] = field(default_factory=dict)
    proposals: tuple[Proposal, ...] = ()
    recorded_votes: Mapping[str, b.VoteRecorded] = field(default_factory=dict, compare=False)

    def with_ballot(self, ballot: Ballot) -> Self:
        """Return this state with *ballot* added or replaced."""
        return replace(self, ballots={**self.ballots, ballot.name: ballot})

    @property
    def proposed_unit_titles(self) -> frozenset[UnitTitle]:
        """The (unit, title) pairs of all award proposals."""
        return frozenset((proposal.unit, proposal.title) for proposal in self.proposals)

    def units_competing_for(self, title: str) -> frozenset[str]:
        """Return the units that compete for *title* in a running ballot, pending round or unresolved tie."""
        title_ballots = [ballot for ballot in self.ballots.values() if ballot.about == title]
        followed = {ballot.previous for ballot in title_ballots if ballot.state != "voided"}
        units: set[str] = set()
        for ballot in title_ballots:
            if ballot.is_in_progress:
                units.update(ballot.nominees)
            elif ballot.ordered is not None and ballot.name not in followed:
                units.update(ballot.ordered.among)
            units.update(ballot.tied_nominees)
        return frozenset(units)


def find_ballot_presided_by_publisher(
    name: str, context: EventContext, cycle: Cycle
) -> Ballot | Refused:
    """
    Return the open ballot with the given name, if the event's publisher may manage it.

    Return a refusal if the ballot belongs to a conference that the publisher does not preside over.
    """
    ballot = find_open_ballot(name, cycle)
    if isinstance(ballot, Refused) or ballot.conference is None:
        return ballot
    if context.event.unit == cycle.conferences[ballot.conference].presiding:
        return ballot
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
    )


def find_open_ballot(name: str, cycle: Cycle) -> Ballot | Refused:
    ballot = cycle.ballots.get(name)
    if ballot is None:
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": name})
    if ballot.state != "open":
        return ballot_closed_refusal(ballot, ballot.closed_at)
    return ballot


def ballot_closed_refusal(ballot: Ballot, when: datetime | None) -> Refused:
    """Return the refusal for an event that arrives after *ballot* has closed."""
    facts = {"ballot": ballot.name, "closed": when.isoformat() if when is not None else ""}
    return Refused(Code.BALLOT_CLOSED, facts)


def final_ballot_refusal(ballot: Ballot) -> Refused:
    """Return the refusal for changing an event of *ballot* after its votes were counted or it was voided."""
    if ballot.state == "voided":
        return ballot_closed_refusal(ballot, ballot.closed_at)
    return dependent_event_refusal(b.BoxOpened if ballot.state == "open" else b.BallotOpened)
