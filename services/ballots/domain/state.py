"""The ballots service's state of a cycle: conferences, ballots, proposals and award decisions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Literal

from services.ballots.domain.decisions import AwardProcessState, UnitTitle
from services.ballots.domain.nominations.eligibility import OFFICES, EligibilityFacts
from services.ballots.domain.secret_ballots.elections import Election
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Question, VotingRules
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame


@dataclass(frozen=True)
class Conference:
    """The state of a conference (*hội nghị*), including its presiding unit, attendees and counting board."""

    name: str
    state: Literal["convened", "open", "adjourned", "closed"] = "convened"
    presiding: str | None = None
    attending: frozenset[str] = frozenset()
    board: tuple[b.BoardMember, ...] = ()
    accepted: int | None = None
    minuted_at: datetime | None = None
    starts: datetime | None = None
    resumed: bool = False


@dataclass(frozen=True)
class Ballot:
    """
    The state of a ballot, including the rules and voter roll frozen when it was opened.

    - ``opened_by`` is the opening event's hash, and ``by`` the unit that opened the ballot.
    - ``previous`` is the ballot that ordered this round.
    - ``tie`` marks a re-vote among units that had all reached the threshold.
    - ``votes`` and ``written`` hold each unit's counted vote or written opinion. A secret vote is stored
      without marks.
    - ``by_hand`` lists the units whose vote the secretary recorded from a show of hands.
    - ``counts`` holds the current paper counts. The numbers in ``replaced`` are never reused, so that an old
      signature cannot apply to a new count.
    - ``closed_before`` is the closing time before the latest extension.
    - ``opinion_senders`` holds the unit that published each member's written opinion, counted or not.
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
    written: Mapping[str, b.Marks] = field(default_factory=dict)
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


@dataclass(frozen=True)
class Cycle:
    """
    The ballots service's state of one cluster's year.

    ``approved`` is the version of the ranking that was approved, and ``approved_at`` the conference that
    approved it.
    """

    frame: Frame
    considered: EligibilityFacts = field(default_factory=EligibilityFacts)
    decisions: AwardProcessState = field(default_factory=AwardProcessState)
    conferences: Mapping[str, Conference] = field(default_factory=dict)
    ballots: Mapping[str, Ballot] = field(default_factory=dict)
    elections: Mapping[str, Election] = field(default_factory=dict)
    proposals: tuple[Proposal, ...] = ()
    approved: int | None = None
    approved_at: str | None = None
    consents: Mapping[str, AwardConsensus] = field(default_factory=dict)

    def with_ballot(self, ballot: Ballot) -> Cycle:
        """Return this state with *ballot* added or replaced."""
        return replace(self, ballots={**self.ballots, ballot.name: ballot})

    def with_conference(self, conference: Conference) -> Cycle:
        """Return this state with *conference* added or replaced."""
        return replace(self, conferences={**self.conferences, conference.name: conference})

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

    @property
    def counting_board_units(self) -> frozenset[str]:
        """The units that have a member on the ballot-counting board of a conference that is not yet closed."""
        return frozenset(
            member.unit
            for conference in self.conferences.values()
            if conference.state != "closed"
            for member in conference.board
        )


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(Frame(subject))
