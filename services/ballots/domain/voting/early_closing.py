"""Closing a conference's roll call before its time, once everybody present has answered."""

from collections.abc import Iterator
from datetime import datetime
from typing import Final

from services.ballots.domain.event_context import EventContext
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.attendance import CHECKING_TIME, end_of_wait, units_awaited
from services.ballots.domain.voting.ballot import Ballot, find_ballot_presided_by_publisher
from services.ballots.domain.voting.outcome import conclude_ballot, count_participants
from services.ballots.domain.voting.roll_call import check_roll_call_open
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def decide_roll_call_closed(data: b.RollCallClosed, context: EventContext) -> Judgement:
    cycle = context.cycle
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if refusal := check_roll_call_open(ballot, context):
        return refusal
    if ballot.conference is None:
        return state_fault(Phrase.NO_HANDS_IN_WRITING, Phrase.CONFERENCE)
    if awaited := units_awaited(ballot, cycle.conferences[ballot.conference], context.version):
        unit = min(awaited)
        state = Phrase.REMOTE_HAND if unit in ballot.by_hand else Phrase.UNIT_HAS_NOT_VOTED
        return state_fault(state(unit), b.VoteCast.word())
    earliest = earliest_closing(ballot, context.version)
    if earliest is None:
        facts = {"present": count_participants(ballot), "needed": ballot.quorum}
        return Refused(Code.NO_QUORUM, facts)
    if context.event.rx < earliest:
        seconds = CHECKING_TIME.seconds
        if earliest == end_of_wait(ballot, context.version):
            return state_fault(Phrase.ATTENDANCE_JUST_CHANGED, Phrase.TIME_SINCE_CHANGE(seconds))
        return state_fault(Phrase.VOTE_JUST_RECORDED, Phrase.CHECKING_TIME(seconds))
    holders = context.office_holders(ballot)
    return Recorded(conclude_ballot(ballot, cycle, holders, "all-voted", version=context.version))


def earliest_closing(ballot: Ballot, version: int) -> datetime | None:
    """Return when the time to check the latest vote or change of attendance ends, or ``None`` while too few have voted for a result."""
    if ballot.last_vote_at is None or count_participants(ballot) < ballot.quorum:
        return None
    checked_at = ballot.last_vote_at + CHECKING_TIME
    return max(checked_at, end_of_wait(ballot, version) or checked_at)


def chair_actions(context: EventContext) -> Iterator[Offer]:
    subject = context.frame.subject
    for ballot in context.cycle.ballots.values():
        if ballot.state == "open":
            yield Offer(b.RollCallClosed(ballot=ballot.name), subject, due=ballot.closes)


TOPIC: Final[Topic[b.RollCallClosed]] = Topic[b.RollCallClosed](
    rules={b.RollCallClosed: decide_roll_call_closed}, chair_actions=chair_actions
)
