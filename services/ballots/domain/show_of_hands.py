"""Rules for a show of hands (*biểu quyết giơ tay*), in which the presiding unit records the members' roll-call votes."""

from __future__ import annotations

from collections import Counter

from services.ballots.domain.event_context import EventContext
from services.ballots.domain.state import Ballot, Cycle
from services.ballots.domain.voting.roll_call import (
    check_roll_call_open,
    check_vote_choices,
    find_ballot_presided_by_publisher,
)
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_show_of_hands(data: b.HandsRecorded, context: EventContext, cycle: Cycle) -> Judgement:
    """
    Validate a recorded show of hands by the usual voting rules.

    It never replaces a vote that a member signed itself. It does not close the ballot either: until the
    closing time, each member may correct the vote recorded for it.
    """
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/yes"})
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if refusal := check_roll_call_open(ballot, context):
        return refusal
    if ballot.conference is None:
        return state_fault(Fact.NO_HANDS_IN_WRITING, b.VoteCast.word())
    if ballot.about not in cycle.frame.rulebooks[ballot.rulebook].by_hands:
        return state_fault(Fact.NOT_BY_HANDS(ballot.about), b.VoteCast.word())
    if ballot.by_hand and data.reason is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/reason"})
    return _check_voters(data, ballot, cycle) or _check_raised_hands(data, ballot) or Recorded()


def show_of_hands_voters(ballot: Ballot, cycle: Cycle) -> frozenset[str]:
    """
    Return the units whose votes may be recorded by show of hands.

    These are attending members on the voter roll that have not voted themselves, and members whose hands were
    already recorded, even if they have since left.
    """
    there = ballot.roll & cycle.conferences[ballot.conference or ""].attending
    return there.difference(ballot.votes, ballot.written) | ballot.by_hand


def _check_voters(data: b.HandsRecorded, ballot: Ballot, cycle: Cycle) -> Refused | None:
    allowed_voters = show_of_hands_voters(ballot, cycle)
    for unit in data.voters:
        if unit not in allowed_voters:
            answered = unit in ballot.votes or unit in ballot.written
            return Refused(Code.ALREADY_COUNTED if answered else Code.NOT_ON_ROLL, {"unit": unit})
    return _check_no_duplicates(data.voters)


def _check_raised_hands(data: b.HandsRecorded, ballot: Ballot) -> Refused | None:
    for nominee in sorted({*data.yes, *data.no}):
        if nominee not in ballot.nominees:
            return Refused(Code.NOT_A_NOMINEE, {"given": nominee})
        hands = (*data.yes.get(nominee, ()), *data.no.get(nominee, ()))
        if others := set(hands).difference(data.voters):
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.HAND_VOTER, "given": min(others)})
        if refusal := _check_no_duplicates(hands):
            return refusal
    for voter, marks in data.votes().items():
        if refusal := check_vote_choices(marks, voter, ballot):
            return Refused(refusal.code, {**refusal.facts, "voter": voter})
    return None


def _check_no_duplicates(units: tuple[str, ...]) -> Refused | None:
    duplicates = [unit for unit, times in Counter(units).items() if times > 1]
    return Refused(Code.OVERLAP, {"what": Fact.HANDS_OF(duplicates[0])}) if duplicates else None
