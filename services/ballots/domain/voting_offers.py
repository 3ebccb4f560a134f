"""What a member may say in a ballot: its vote by call or in secret, a written opinion, and if it presides a show of hands."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.hands import may_raise_hands
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding.offers import HASH, TEXT, Offer

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.elections import Election
    from services.ballots.domain.event_context import Matter
    from services.ballots.domain.state import Ballot, Cycle

_DIGEST: Final = "A" * 43
_PROOF: Final = s.Proof(challenge="0", response="0")


def voting_offers(matter: Matter, cycle: Cycle, unit: str) -> Iterator[Offer]:
    """Candidates of *unit* in every ballot that is prepared, open or counted."""
    subject = matter.frame.subject
    for ballot in cycle.ballots.values():
        if ballot.state == "open" and ballot.name not in cycle.elections:
            yield from _call(ballot, subject, unit)
            yield from _hands(ballot, cycle, subject, unit)
            yield from _opinions(ballot, cycle, subject, unit)
    for election in cycle.elections.values():
        yield from _secret(election, cycle.ballots.get(election.draft.ballot), subject, unit)


def _call(ballot: Ballot, subject: str, unit: str) -> Iterator[Offer]:
    """A vote, with the one that stands filled in; where the last one counts it may be cast again."""
    stands = ballot.votes.get(unit)
    marks = _unmarked(ballot) | (stands or {})
    cast = b.VoteCast(ballot=ballot.name, marks=marks)
    yield Offer(cast, subject, frozenset({"marks"}), ballot.closes, owed=stands is None)
    corrected = b.VoteCorrected(ballot=ballot.name, marks=marks, reason=TEXT)
    yield Offer(corrected, subject, frozenset({"marks", "reason"}), ballot.closes)


def _hands(ballot: Ballot, cycle: Cycle, subject: str, unit: str) -> Iterator[Offer]:
    """The hands of all who may raise one, with those that stand filled in."""
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is None or conference.presiding != unit:
        return
    if voters := may_raise_hands(ballot, cycle):
        recorded = b.HandsRecorded(
            ballot=ballot.name,
            voters=tuple(sorted(voters)),
            yes=_raised(ballot, "yes"),
            no=_raised(ballot, "no"),
            reason=TEXT if ballot.by_hand else None,
        )
        asked = {"voters", "yes", "no", *(("reason",) if ballot.by_hand else ())}
        yield Offer(recorded, subject, frozenset(asked), ballot.closes)


def _raised(ballot: Ballot, answer: b.Answer) -> dict[str, tuple[str, ...]]:
    voters = sorted(ballot.by_hand)
    return {
        nominee: tuple(unit for unit in voters if ballot.votes[unit].get(nominee) == answer)
        for nominee in ballot.nominees
    }


def _opinions(ballot: Ballot, cycle: Cycle, subject: str, unit: str) -> Iterator[Offer]:
    """An absent member's opinion, its own or one that came to whoever presides."""
    conference = cycle.conferences.get(ballot.conference or "")
    there = frozenset() if conference is None else conference.attending
    absent = sorted(ballot.roll - there - ballot.written.keys() - ballot.votes.keys())
    for member in absent:
        opinion = b.WrittenOpinionReceived(
            ballot=ballot.name, member=member, document=HASH, marks=_unmarked(ballot)
        )
        asked = {"document", "marks"} if member == unit else {"document", "marks", "member"}
        yield Offer(opinion, subject, frozenset(asked), ballot.closes)


def _unmarked(ballot: Ballot) -> b.Marks:
    return dict.fromkeys(ballot.nominees, "none")


def _secret(election: Election, ballot: Ballot | None, subject: str, unit: str) -> Iterator[Offer]:
    """Credential, vote and confirmation, in this order; only the member's own client can make their proofs."""
    name = election.draft.ballot
    if ballot is None:
        registered = s.CredentialRegistered(ballot=name, credential="1", proof=_PROOF)
        asked = frozenset({"credential", "proof"})
        yield Offer(registered, subject, asked, owed=unit not in election.credentials)
        return
    votes = election.votes.get(unit, ())
    if ballot.state == "open":
        cast = s.SecretVoteCast(ballot=name, vote="{}", tracker=_DIGEST, sequence=len(votes) + 1)
        yield Offer(cast, subject, frozenset({"vote", "tracker"}), ballot.closes, owed=not votes)
    for vote in votes[-1:]:
        yield Offer(s.TrackerChecked(ballot=name, tracker=vote.tracker), subject)
