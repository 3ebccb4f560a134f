"""Updates a cycle's state with recorded events, without checking them again."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, get_args

from services.ballots.domain.decisions import apply_event_to_award_process
from services.ballots.domain.inverses import cycle_without_event
from services.ballots.domain.nominations.eligibility import (
    ELIGIBILITY_EVENT_TYPES as OF_ELIGIBILITY,
)
from services.ballots.domain.nominations.eligibility import apply_event_to_eligibility
from services.ballots.domain.secret_ballots.elections import apply_event_to_elections
from services.ballots.domain.state import AwardConsensus, Ballot, Conference, Cycle, Proposal
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace

STATE_EVENT_TYPES: Final[frozenset[type[EventData]]] = OF_ELIGIBILITY | {*get_args(b.BallotsEvent)}
"""The event types whose data changes this service's state, apart from those that update the shared cycle frame."""
_NonSecretVote = b.VoteCast | b.VoteCorrected | b.HandsRecorded | b.WrittenOpinionReceived
"""The non-secret vote events, which change only their own ballot."""
_Reapplied = (
    b.BallotExtended
    | b.DossierCompleted
    | b.CouncilVoted
    | b.AwardRevoked
    | b.AwardDowngraded
    | b.ResultNotified
)
"""The events that add to the state instead of overwriting it, so that a correction must first undo the original."""


def evolve_cycle_state(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying *event*."""
    if isinstance(event.data, _NonSecretVote):
        return cycle.with_ballot(
            _apply_vote(cycle.ballots[event.data.ballot], event.data, event.unit or "")
        )
    frame = evolve_frame(cycle.frame, event)
    if event.subject != cycle.frame.subject:
        return cycle if frame is cycle.frame else replace(cycle, frame=frame)
    if isinstance(event.data, b.BallotEventWithdrawn) and (
        item := withdrawn_event_data(event.data)
    ):
        return replace(cycle_without_event(cycle, item) or cycle, frame=frame)
    if event.correction is not None and isinstance(event.data, _Reapplied):
        cycle = cycle_without_event(cycle, event.data) or cycle
    considered = apply_event_to_eligibility(cycle.considered, event)
    decisions = apply_event_to_award_process(cycle.decisions, event, frame.year)
    if not (
        frame is cycle.frame and considered is cycle.considered and decisions is cycle.decisions
    ):
        cycle = replace(cycle, frame=frame, considered=considered, decisions=decisions)
    elections = apply_event_to_elections(cycle.elections, event)
    if elections is not cycle.elections:
        cycle = replace(cycle, elections=elections)
    return _apply_conference_event(_apply_ballot_event(cycle, event), event)


def _apply_vote(ballot: Ballot, data: _NonSecretVote, publisher: str) -> Ballot:
    match data:
        case b.VoteCast(marks=marks) | b.VoteCorrected(marks=marks):
            votes = {**ballot.votes, publisher: marks}
            return replace(ballot, votes=votes, by_hand=ballot.by_hand - {publisher})
        case b.HandsRecorded(voters=voters):
            self_cast = {
                unit: vote for unit, vote in ballot.votes.items() if unit not in ballot.by_hand
            }
            return replace(ballot, votes={**self_cast, **data.votes()}, by_hand=frozenset(voters))
        case b.WrittenOpinionReceived(member=member, marks=marks):
            ballot = replace(ballot, opinion_senders={**ballot.opinion_senders, member: publisher})
            if not is_written_opinion_counted(ballot):
                return ballot
            return replace(ballot, written={**ballot.written, member: marks})


def _apply_conference_event(cycle: Cycle, event: Event) -> Cycle:  # noqa: PLR0911 - a flat dispatch
    match event.data:
        case b.ConferenceConvened(conference=name, starts=starts):
            convened = cycle.conferences.get(name, Conference(name))
            return cycle.with_conference(replace(convened, starts=starts))
        case b.ConferenceOpened(conference=name):
            opened = replace(
                cycle.conferences[name],
                state="open",
                presiding=event.unit,
                attending=frozenset(),
                resumed=cycle.conferences[name].state == "adjourned",
            )
            return cycle.with_conference(opened)
        case b.ConferenceAdjourned(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], state="adjourned"))
        case b.ConferenceTakenOver(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], presiding=event.unit))
        case b.AttendanceRecorded(conference=name, present=present, remote=remote):
            attending = frozenset((*present, *remote))
            return cycle.with_conference(replace(cycle.conferences[name], attending=attending))
        case b.CountingBoardElected(conference=name, members=members):
            return cycle.with_conference(replace(cycle.conferences[name], board=members))
        case b.ScoresAccepted(conference=name, ranking=ranking):
            return cycle.with_conference(replace(cycle.conferences[name], accepted=ranking))
        case b.MinutesIssued(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], minuted_at=event.rx))
        case b.ConferenceClosed(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], state="closed"))
        case b.RankingApproved(ranking=ranking, conference=approved_at):
            return replace(cycle, approved=ranking, approved_at=approved_at)
        case b.TitleAgreed(ballot=ballot, conference=name, title=title):
            consent = AwardConsensus(name, title, cycle.considered.ranking_version)
            return replace(cycle, consents={**cycle.consents, ballot: consent})
        case b.ProposalRecorded(title=title, unit=unit, order=order, ballot=ballot):
            proposal = Proposal(title, unit, order, ballot)
            return replace(cycle, proposals=(*cycle.proposals, proposal))
        case _:
            return cycle


def _apply_ballot_event(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911, PLR0912 - a flat dispatch
    data = event.data
    match data:
        case b.BallotOpened():
            return _add_ballot(cycle, event, data)
        case b.RollFrozen(ballot=name, roll=roll, places=places):
            frozen = replace(cycle.ballots[name], roll=frozenset(roll), places=places)
            return cycle.with_ballot(frozen)
        case b.BallotExtended(ballot=name, closes=closes):
            ballot = cycle.ballots[name]
            return cycle.with_ballot(
                replace(
                    ballot,
                    closes=closes,
                    closed_before=ballot.closes,
                    extensions=ballot.extensions + 1,
                )
            )
        case b.BallotVoided(ballot=name):
            if name not in cycle.ballots:
                return cycle
            return cycle.with_ballot(
                replace(cycle.ballots[name], state="voided", closed_at=event.rx)
            )
        case s.SecretVoteCast(ballot=name):
            ballot = cycle.ballots[name]
            return cycle.with_ballot(replace(ballot, votes={**ballot.votes, event.unit or "": {}}))
        case b.SlipsIssued(ballot=name, issued_to=issued_to):
            return cycle.with_ballot(replace(cycle.ballots[name], issued=frozenset(issued_to)))
        case b.BoxSealed(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], box="sealed"))
        case b.BoxOpened(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], box="opened"))
        case b.CountRecorded(ballot=name, count=number, replaces=replaced):
            ballot = cycle.ballots[name]
            counts = {n: count for n, count in ballot.counts.items() if n != replaced}
            replaced_numbers = ballot.replaced if replaced is None else ballot.replaced | {replaced}
            return cycle.with_ballot(
                replace(ballot, counts={**counts, number: data}, replaced=replaced_numbers)
            )
        case b.CountSigned(ballot=name, count=number, member=member):
            ballot = cycle.ballots[name]
            signed: Mapping[int, frozenset[str]] = {
                **ballot.signed,
                number: ballot.signed.get(number, frozenset()) | {member},
            }
            return cycle.with_ballot(replace(ballot, signed=signed))
        case b.CountDisputed(ballot=name, count=number, member=member):
            ballot = cycle.ballots[name]
            return cycle.with_ballot(replace(ballot, disputed=ballot.disputed | {(number, member)}))
        case b.BallotClosed(ballot=name):
            return cycle.with_ballot(
                replace(cycle.ballots[name], state="closed", closed_at=event.rx)
            )
        case b.OutcomeDecided(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], outcome=data))
        case b.RevoteOrdered(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], ordered=data))
        case b.TieLeftOpen(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], tied=data))
        case b.TieDecided(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], settled=data))
        case _:
            return cycle


def is_written_opinion_counted(ballot: Ballot) -> bool:
    """
    Return whether a written opinion arriving now would be counted.

    The rulebook must allow it, the ballot must be open, and the ballot box must not have been opened.
    """
    return ballot.rules.written_opinions and ballot.state == "open" and ballot.box != "opened"


def _add_ballot(cycle: Cycle, event: Event, data: b.BallotOpened) -> Cycle:
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return cycle
    question = next(q for q in rulebook.voting.questions if q.about == data.about)
    previous = cycle.ballots.get(data.previous) if data.previous else None
    ordered = previous.ordered if previous is not None else None
    ballot = Ballot(
        name=data.ballot,
        opened_by=event.hash,
        conference=data.conference,
        about=data.about,
        mode=data.mode,
        nominees=data.nominees,
        for_year=data.for_year,
        closes=data.closes,
        previous=data.previous,
        rulebook=rulebook.version,
        question=question,
        rules=rulebook.voting,
        roll=frozenset(),
        places=0,
        round=ordered.round if ordered is not None else 1,
        tie=ordered is not None and ordered.reason == "tie",
        by=event.unit or "",
        ranking=cycle.considered.ranking_version,
        revision=cycle.decisions.revisions.get(data.about, 0),
    )
    return cycle.with_ballot(ballot)
