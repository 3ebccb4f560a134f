"""The final steps of a secret ballot: closing it, summing the encrypted votes, and decrypting the sum or voiding the ballot."""

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Literal

from services.ballots.domain.event_context import OfficeHoldersAndSeats
from services.ballots.domain.secret_ballots.crypto_records import parse_election, verified_trustees
from services.ballots.domain.secret_ballots.elections import Election
from services.ballots.domain.voting.ballot import Ballot
from services.ballots.domain.voting.outcome import build_ballot_outcome_events, count_participants
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding import DerivedEvent
from thidua.voting.setup import answers_of
from thidua.voting.tally import (
    EncryptedTally,
    add_choices,
    choices_in,
    open_tally,
    read_partial_decryption,
)
lazy from services.ballots.domain.state import Cycle


def close_secret_ballot(
    ballot: Ballot, election: Election, cycle: Cycle, reason: Literal["deadline", "all-voted"]
) -> tuple[DerivedEvent, ...]:
    """
    Return the derived events that close a secret ballot and publish the encrypted sum of its counted votes.

    If too few members voted, the ballot is voided without decryption, because a small tally would reveal
    individual votes (rule I6 in ``docs/rules/secret-ballots.md``).
    """
    events: list[EventData] = [b.BallotClosed(ballot=ballot.name, reason=reason)]
    voted = count_participants(ballot)
    needed = max(ballot.quorum, election.draft.min_ballots)
    if voted < needed or election.fixed is None:
        void_reason = f"Không đủ số phiếu để kiểm khi kết thúc: {voted} phiếu, cần {needed}"
        events.append(b.BallotVoided(ballot=ballot.name, reason=void_reason))
    else:
        parsed_election = parse_election(election.fixed.election)
        counted = [choices_in(votes[-1].vote) for votes in election.votes.values()]
        tally = add_choices(parsed_election, counted)
        events.append(s.TallyEncrypted(ballot=ballot.name, counted=tally.counted, tally=tally.text))
    return tuple(DerivedEvent(data, cycle.frame.subject) for data in events)


def decryption_deadline(ballot: Ballot, election: Election) -> datetime | None:
    """
    Return the deadline for decrypting a secret ballot's result, after which the ballot is void.

    Return ``None`` if the ballot is not waiting to be decrypted.
    """
    if not ballot.is_in_progress or ballot.state != "closed" or ballot.closed_at is None:
        return None
    return ballot.closed_at + timedelta(hours=election.draft.decrypt_hours)


def void_undecrypted_ballot(
    ballot: Ballot, election: Election, cycle: Cycle
) -> tuple[DerivedEvent, ...]:
    """
    Return the event that voids a secret ballot whose trustees missed the decryption deadline.

    The votes stay encrypted, and the question must be voted on again.
    """
    hours = election.draft.decrypt_hours
    void_reason = f"Không đủ người giữ khóa kiểm phiếu trong {hours} giờ sau khi kết thúc"
    return (
        DerivedEvent(b.BallotVoided(ballot=ballot.name, reason=void_reason), cycle.frame.subject),
    )


def voided_election(election: Election, cycle: Cycle, at: datetime) -> Election:
    """Return *election* as voided at the time *at*, noting whether its deadline for decrypting had passed."""
    ballot = cycle.ballots.get(election.draft.ballot)
    deadline = ballot and decryption_deadline(ballot, election)
    if deadline and deadline <= at:
        election = replace(election, missed_decryption=True)
    return election.voided(at)


def has_enough_decryptions(election: Election) -> bool:
    """Return whether enough key holders (trustees) in every group have sent their part of the result's decryption."""
    seats = election.keys.seats
    return all(
        sum(owner in election.decrypted for owner in seat.peers) >= seat.threshold for seat in seats
    )


def decrypt_result(
    election: Election,
    fixed: s.ElectionFixed,
    tally: EncryptedTally,
    cycle: Cycle,
    holders: OfficeHoldersAndSeats,
    *,
    version: int,
) -> tuple[DerivedEvent, ...]:
    """
    Decrypt the tally and return the derived events for the result and the ballot's outcome.

    Raise BallotFaultError if a decrypted value is not a possible number of votes.
    """
    ballot = cycle.ballots[election.draft.ballot]
    parsed_election, trustees = parse_election(fixed.election), verified_trustees(election.keys)
    decryptions = {
        owner: read_partial_decryption(parsed_election, trustees, tally, owner, text)
        for owner, text in election.decrypted.items()
    }
    result = open_tally(parsed_election, trustees, tally, decryptions)
    answers = answers_of(election.draft.form, ballot.nominees, result, tally.counted)
    published = b.TallyPublished(
        ballot=ballot.name,
        mode="secret",
        issued=len(ballot.roll),
        returned=tally.counted,
        valid=tally.counted,
        written=0,
        marks={
            unit: b.Answers(yes=yes, no=no, none=none) for unit, (yes, no, none) in answers.items()
        },
    )
    events = [
        s.ResultPublished(ballot=ballot.name, counted=tally.counted, result=result),
        published,
        *build_ballot_outcome_events(
            ballot, cycle, holders, published, tally.counted, version=version
        ),
    ]
    return tuple(DerivedEvent(data, cycle.frame.subject) for data in events)
