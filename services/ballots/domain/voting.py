"""Voting in an open ballot: roll call (*biểu quyết*) and written opinions."""

from __future__ import annotations

from datetime import datetime

from services.ballots.domain.drafting import presiding_fault
from services.ballots.domain.event_context import Matter, Seat
from services.ballots.domain.evolve import opinion_counts
from services.ballots.domain.outcome import conclude, participants
from services.ballots.domain.state import Ballot, Cycle
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.registry import heirs
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_ballot_extended(data: b.BallotExtended, matter: Matter, cycle: Cycle) -> Judgement:
    """
    The closing is put off while it lies ahead, at most as often as the rulebook allows.

    Not once the quorum has voted: nobody may wait until the count suits.
    """
    ballot = presided(data.ballot, matter, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if ballot.mode == "paper" or ballot.closes is None:
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Fact.ROLL_CALL_SECRET})
    if ballot.extensions >= ballot.rules.extensions:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EXTENSIONS_OF(ballot.extensions, ballot.name)}
        )
    if participants(ballot) >= ballot.quorum:
        return state_fault(Fact.QUORUM_REACHED, Fact.QUORUM_NOT_REACHED)
    if data.closes <= ballot.closes:
        return _date("/data/closes", data.closes, f"> {ballot.closes.isoformat()}")
    return Recorded()


def judge_ballot_voided(data: b.BallotVoided, matter: Matter, cycle: Cycle) -> Judgement:
    """
    Whoever presides may void an open ballot, or a secret one at any time before its result, with a reason.

    From version 2 on not one that another officer opened, once the votes are in: it ends by itself, and who
    has taken over may not wait whether the count suits.
    """
    election = cycle.elections.get(data.ballot)
    if election is not None:
        if election.voided or election.result is not None:
            return Refused(Code.BALLOT_CLOSED, {"ballot": data.ballot, "closed": Fact.VOID_COUNTED})
        opened = cycle.ballots.get(data.ballot)
        return (
            presiding_fault(election.draft.conference, matter, cycle)
            or (None if opened is None else _anothers_votes(opened, matter, cycle))
            or Recorded()
        )
    ballot = presided(data.ballot, matter, cycle)
    if isinstance(ballot, Refused):
        return ballot
    return _anothers_votes(ballot, matter, cycle) or Recorded()


def _anothers_votes(ballot: Ballot, matter: Matter, cycle: Cycle) -> Refused | None:
    """The refusal to void what another unit opened, as long as that one is there and the ballot can end."""
    registry, day = matter.registry, matter.day
    members = registry.members(matter.frame.cluster, day)
    if matter.version == 1 or ballot.by == matter.event.unit or ballot.by not in members:
        return None
    if ballot.mode == "paper":
        board = cycle.conferences[ballot.conference or ""].board
        able = all(member.unit in heirs(registry, member.unit, day) for member in board)
        late = able and bool(ballot.counts)
    else:
        late = participants(ballot) >= ballot.quorum
    return state_fault(Fact.QUORUM_REACHED, Fact.QUORUM_NOT_REACHED) if late else None


def judge_vote_cast(
    data: b.VoteCast | b.VoteCorrected, matter: Matter, cycle: Cycle, seat: Seat
) -> Judgement:
    """One counted vote per member of the roll who is there: the first or the last, by the rulebook."""
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = _open(data.ballot, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if fault := roll_call_fault(ballot, matter):
        return fault
    unit = matter.event.unit or ""
    conference = cycle.conferences.get(ballot.conference or "")
    if unit not in ballot.roll or (conference is not None and unit not in conference.attending):
        return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    if fault := marks_fault(data.marks, unit, ballot):
        return fault
    if isinstance(data, b.VoteCorrected):
        if unit not in ballot.votes:
            return state_fault(Fact.NO_VOTE_TO_CORRECT, b.VoteCast.word())
    elif unit in ballot.written or (unit in ballot.votes and ballot.question.repeat == "first"):
        return Refused(Code.ALREADY_COUNTED, {"unit": unit})
    if ballot.question.repeat == "first" and isinstance(data, b.VoteCast):
        after = replace(ballot, votes={**ballot.votes, unit: data.marks})
        return Recorded(_when_all_voted(after, cycle, seat, matter.version))
    return Recorded()


def judge_written_opinion(
    data: b.WrittenOpinionReceived, matter: Matter, cycle: Cycle, seat: Seat
) -> Judgement:
    """An absent member's opinion: recorded whenever it comes, counted only in time."""
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = cycle.ballots.get(data.ballot)
    if ballot is None or ballot.state == "voided":
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    officers = {Role.PRESIDING, Role.CHAIR, Role.DEPUTY}
    if not officers & matter.roles and matter.event.unit != data.member:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Fact.PRESIDING, data.member], "held": sorted(matter.roles)},
        )
    if data.member not in ballot.roll:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.member})
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is not None and data.member in conference.attending:
        return state_fault(Fact.UNIT_ATTENDS(data.member), Fact.ABSENT)
    if data.member in {*ballot.written, *ballot.votes, *(ballot.issued or ())}:
        return Refused(Code.ALREADY_COUNTED, {"unit": data.member})
    if fault := marks_fault(data.marks, data.member, ballot):
        return fault
    if opinion_counts(ballot) and ballot.mode == "roll-call" and ballot.question.repeat == "first":
        after = replace(ballot, written={**ballot.written, data.member: data.marks})
        return Recorded(_when_all_voted(after, cycle, seat, matter.version))
    return Recorded()


def roll_call_fault(ballot: Ballot, matter: Matter) -> Refused | None:
    """Why an open ballot takes no open votes: it has another mode, or its time is over."""
    if ballot.mode != "roll-call":
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Fact.ROLL_CALL})
    if ballot.closes is not None and matter.event.rx >= ballot.closes:
        return closed_fault(ballot, ballot.closes)
    return None


def marks_fault(marks: b.Marks, voter: str, ballot: Ballot) -> Refused | None:
    """Why these marks are no valid vote, if they are not."""
    for nominee in marks:
        if nominee not in ballot.nominees:
            return Refused(Code.NOT_A_NOMINEE, {"given": nominee})
    chosen = [nominee for nominee, answer in marks.items() if answer == "yes"]
    if not ballot.rules.self_vote and voter in chosen:
        return Refused(Code.NOT_A_NOMINEE, {"given": voter})
    if ballot.question.form == "choose" and len(chosen) > ballot.places:
        return Refused(Code.TOO_MANY_CHOICES, {"allowed": ballot.places, "given": len(chosen)})
    return None


def _when_all_voted(ballot: Ballot, cycle: Cycle, seat: Seat, version: int) -> tuple[Own, ...]:
    """
    Nothing can change any more once all who may vote have, where the first vote counts.

    What a secretary recorded for a member stays open to that member until the closing time.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    expected = ballot.roll if conference is None else ballot.roll & conference.attending
    if ballot.by_hand or not expected <= ballot.votes.keys() | ballot.written.keys():
        return ()
    return conclude(ballot, cycle, seat, "all-voted", version=version)


def presided(name: str, matter: Matter, cycle: Cycle) -> Ballot | Refused:
    """The open ballot when the publisher presides over it: chair or deputy where there is no conference."""
    ballot = _open(name, cycle)
    if isinstance(ballot, Refused) or ballot.conference is None:
        return ballot
    if matter.event.unit == cycle.conferences[ballot.conference].presiding:
        return ballot
    return Refused(Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(matter.roles)})


def _open(name: str, cycle: Cycle) -> Ballot | Refused:
    ballot = cycle.ballots.get(name)
    if ballot is None:
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": name})
    if ballot.state != "open":
        return closed_fault(ballot, ballot.closed_at)
    return ballot


def closed_fault(ballot: Ballot, when: datetime | None) -> Refused:
    """The refusal of what comes after *ballot* has closed."""
    facts = {"ballot": ballot.name, "closed": when.isoformat() if when is not None else ""}
    return Refused(Code.BALLOT_CLOSED, facts)


def _date(path: str, given: datetime | None, expected: str) -> Refused:
    text = given.isoformat() if given is not None else ""
    return Refused(Code.DATE_INVALID, {"path": path, "given": text, "expected": expected})
