"""Voting actions available to a member: roll-call and secret votes, written opinions, and recording a show of hands."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.show_of_hands import show_of_hands_voters
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding.offers import HASH, TEXT, Offer

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import EventContext
    from services.ballots.domain.secret_ballots.elections import Election
    from services.ballots.domain.state import Ballot, Cycle

_PLACEHOLDER_DIGEST: Final = "A" * 43
_PLACEHOLDER_PROOF: Final = s.Proof(challenge="0", response="0")


def available_voting_actions(context: EventContext, cycle: Cycle, unit: str) -> Iterator[Offer]:
    """Yield the candidate voting actions of *unit* in every drafted, open or counted ballot."""
    subject = context.shared_cycle_state.subject
    for ballot in cycle.ballots.values():
        if ballot.state == "open" and ballot.name not in cycle.elections:
            yield from _available_roll_call_actions(ballot, subject, unit)
            yield from _available_show_of_hands_actions(ballot, cycle, subject, unit)
            yield from _available_written_opinion_actions(ballot, cycle, subject, unit)
    for election in cycle.elections.values():
        yield from _available_secret_ballot_actions(
            election, cycle.ballots.get(election.draft.ballot), subject, unit
        )


def _available_roll_call_actions(ballot: Ballot, subject: str, unit: str) -> Iterator[Offer]:
    """Yield actions to cast or correct a roll-call vote, prefilled with the unit's current vote."""
    current_vote = ballot.votes.get(unit)
    marks = _build_blank_vote(ballot) | (current_vote or {})
    cast = b.VoteCast(ballot=ballot.name, marks=marks)
    yield Offer(cast, subject, frozenset({"marks"}), ballot.closes, owed=current_vote is None)
    corrected = b.VoteCorrected(ballot=ballot.name, marks=marks, reason=TEXT)
    yield Offer(corrected, subject, frozenset({"marks", "reason"}), ballot.closes)


def _available_show_of_hands_actions(
    ballot: Ballot, cycle: Cycle, subject: str, unit: str
) -> Iterator[Offer]:
    """Yield the presiding unit's action to record a show of hands, prefilled with the current record."""
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is None or conference.presiding != unit:
        return
    if voters := show_of_hands_voters(ballot, cycle):
        recorded = b.HandsRecorded(
            ballot=ballot.name,
            voters=tuple(sorted(voters)),
            yes=_show_of_hands_voters_by_nominee(ballot, "yes"),
            no=_show_of_hands_voters_by_nominee(ballot, "no"),
            reason=TEXT if ballot.by_hand else None,
        )
        input_fields = {"voters", "yes", "no", *(("reason",) if ballot.by_hand else ())}
        yield Offer(recorded, subject, frozenset(input_fields), ballot.closes)


def _show_of_hands_voters_by_nominee(
    ballot: Ballot, answer: b.Answer
) -> dict[str, tuple[str, ...]]:
    voters = sorted(ballot.by_hand)
    return {
        nominee: tuple(unit for unit in voters if ballot.votes[unit].get(nominee) == answer)
        for nominee in ballot.nominees
    }


def _available_written_opinion_actions(
    ballot: Ballot, cycle: Cycle, subject: str, unit: str
) -> Iterator[Offer]:
    """
    Yield the actions that record the written opinion of an absent member.

    The member itself or the unit that presides over the conference may record it.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    attending = frozenset() if conference is None else conference.attending
    absent = sorted(ballot.roll - attending - ballot.written.keys() - ballot.votes.keys())
    for member in absent:
        opinion = b.WrittenOpinionReceived(
            ballot=ballot.name, member=member, document=HASH, marks=_build_blank_vote(ballot)
        )
        input_fields = {"document", "marks"} if member == unit else {"document", "marks", "member"}
        yield Offer(opinion, subject, frozenset(input_fields), ballot.closes)


def _build_blank_vote(ballot: Ballot) -> b.Marks:
    return dict.fromkeys(ballot.nominees, "none")


def _available_secret_ballot_actions(
    election: Election, ballot: Ballot | None, subject: str, unit: str
) -> Iterator[Offer]:
    """
    Yield a voter's actions in a secret ballot: register a credential, vote, then confirm the vote's tracking code.

    The actions carry placeholders, because only the member's own client can generate the proofs.
    """
    name = election.draft.ballot
    if ballot is None:
        registered = s.CredentialRegistered(ballot=name, credential="1", proof=_PLACEHOLDER_PROOF)
        input_fields = frozenset({"credential", "proof"})
        yield Offer(registered, subject, input_fields, owed=unit not in election.credentials)
        return
    votes = election.votes.get(unit, ())
    if ballot.state == "open":
        cast = s.SecretVoteCast(
            ballot=name, vote="{}", tracker=_PLACEHOLDER_DIGEST, sequence=len(votes) + 1
        )
        yield Offer(cast, subject, frozenset({"vote", "tracker"}), ballot.closes, owed=not votes)
    for vote in votes[-1:]:
        yield Offer(s.TrackerChecked(ballot=name, tracker=vote.tracker), subject)
