"""A show of hands (*biểu quyết giơ tay*): votes of a roll call that the presiding unit records for the members."""

from __future__ import annotations

from collections import Counter

from services.ballots.domain.event_context import Matter
from services.ballots.domain.state import Ballot, Cycle
from services.ballots.domain.voting import marks_fault, presided, roll_call_fault
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_hands_recorded(data: b.HandsRecorded, matter: Matter, cycle: Cycle) -> Judgement:
    """
    Hands are held to the rules of any vote, and never replace one that a member signed.

    A record closes nothing: until the closing time each member may put right what stands under its name.
    """
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/yes"})
    ballot = presided(data.ballot, matter, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if fault := roll_call_fault(ballot, matter):
        return fault
    if ballot.conference is None:
        return state_fault(Fact.NO_HANDS_IN_WRITING, b.VoteCast.word())
    if ballot.about not in cycle.frame.rulebooks[ballot.rulebook].by_hands:
        return state_fault(Fact.NOT_BY_HANDS(ballot.about), b.VoteCast.word())
    if ballot.by_hand and data.reason is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/reason"})
    return _voters_fault(data, ballot, cycle) or _hands_fault(data, ballot) or Recorded()


def may_raise_hands(ballot: Ballot, cycle: Cycle) -> frozenset[str]:
    """Members of the roll who are there and have not answered themselves, and those whose hands stand though they left."""
    there = ballot.roll & cycle.conferences[ballot.conference or ""].attending
    return there.difference(ballot.votes, ballot.written) | ballot.by_hand


def _voters_fault(data: b.HandsRecorded, ballot: Ballot, cycle: Cycle) -> Refused | None:
    able = may_raise_hands(ballot, cycle)
    for unit in data.voters:
        if unit not in able:
            answered = unit in ballot.votes or unit in ballot.written
            return Refused(Code.ALREADY_COUNTED if answered else Code.NOT_ON_ROLL, {"unit": unit})
    return _twice(data.voters)


def _hands_fault(data: b.HandsRecorded, ballot: Ballot) -> Refused | None:
    for nominee in sorted({*data.yes, *data.no}):
        if nominee not in ballot.nominees:
            return Refused(Code.NOT_A_NOMINEE, {"given": nominee})
        hands = (*data.yes.get(nominee, ()), *data.no.get(nominee, ()))
        if others := set(hands).difference(data.voters):
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.HAND_VOTER, "given": min(others)})
        if fault := _twice(hands):
            return fault
    for voter, marks in data.votes().items():
        if fault := marks_fault(marks, voter, ballot):
            return Refused(fault.code, {**fault.facts, "voter": voter})
    return None


def _twice(units: tuple[str, ...]) -> Refused | None:
    twice = [unit for unit, times in Counter(units).items() if times > 1]
    return Refused(Code.OVERLAP, {"what": Fact.HANDS_OF(twice[0])}) if twice else None
