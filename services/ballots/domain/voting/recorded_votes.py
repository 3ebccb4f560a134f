"""Rules for recording a vote that a conference has already taken, by show of hands or on paper."""

from typing import Final, cast

from services.ballots.domain.event_context import EventContext
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting import lifecycle
from services.ballots.domain.voting.ballot import Ballot
from services.ballots.domain.voting.counting import check_count_totals, inconsistent_counts_refusal
from services.ballots.domain.voting.opening import decide_opening
from services.ballots.domain.voting.outcome import conclude_ballot
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle
lazy from thidua.contracts import Event

MODES: Final[dict[str, b.Mode]] = {"hands": "roll-call", "paper": "paper"}


def decide_vote_recorded(data: b.VoteRecorded, context: EventContext) -> Judgement:
    """
    Validate a finished vote, and derive the events that open, close and decide its ballot.

    The ballot passes the same rules as one that is held step by step, and leaves the same events in the log.
    It is therefore displayed, audited and annulled like any other.
    """
    cycle, holders = context.cycle, context.office_holders(data)
    if data.ballot in cycle.elections:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BALLOT_NAMED(data.ballot)})
    opened = b.BallotOpened(
        ballot=data.ballot,
        conference=data.conference,
        about=data.about,
        mode=MODES[data.method],
        nominees=tuple(data.marks),
        for_year=data.for_year,
        previous=data.previous,
    )
    judgement = decide_opening(opened, context, cycle, holders, is_counted=True)
    if isinstance(judgement, Refused):
        return judgement
    opening = (DerivedEvent(opened, cycle.frame.subject), *judgement.follows)
    for derived in opening:
        cycle = lifecycle.evolve(cycle, context.event._replace(data=derived.data))
    ballot = cycle.ballots[data.ballot]
    voters = ballot.roll & cycle.conferences[data.conference].attending
    refusal = (
        check_voting_method(data, ballot, cycle)
        or check_count_totals(data, ballot, data.issued)
        or check_voters(data, ballot, voters)
    )
    if refusal is not None:
        return refusal
    closing = conclude_ballot(ballot, cycle, holders, "counted", data, version=context.version)
    return Recorded((*opening, *closing))


def check_voting_method(data: b.VoteRecorded, ballot: Ballot, cycle: Cycle) -> Refused | None:
    if data.method == "paper":
        is_cited = data.record is not None or data.document is not None
        return None if is_cited else state_fault(Phrase.NO_COUNTING_RECORD, Phrase.COUNTING_RECORD)
    if data.about not in cycle.frame.rulebooks[ballot.rulebook].by_hands:
        return state_fault(Phrase.NOT_BY_HANDS(data.about), Phrase.PAPER)
    if data.valid != data.issued:
        return inconsistent_counts_refusal(Phrase.HANDS_ALL_VALID, data.issued, data.valid)
    return None


def check_voters(data: b.VoteRecorded, ballot: Ballot, voters: frozenset[str]) -> Refused | None:
    """Refuse more votes than the attending *voters* could have cast."""
    if data.issued > len(voters):
        return inconsistent_counts_refusal(Phrase.P1_ATTENDING, len(voters), data.issued)
    if not ballot.rules.self_vote:
        for nominee, answers in data.marks.items():
            if answers.yes > (others := len(voters - {nominee})):
                return inconsistent_counts_refusal(Phrase.P3_OWN_VOTE, others, answers.yes)
    return None


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = cast("b.VoteRecorded", event.data)
    if event.correction is not None:
        cycle = cycle.with_ballot(replace(cycle.ballots[data.ballot], mode=MODES[data.method]))
    return replace(cycle, recorded_votes={**cycle.recorded_votes, data.ballot: data})


TOPIC: Final[Topic[b.VoteRecorded]] = Topic[b.VoteRecorded](
    rules={b.VoteRecorded: decide_vote_recorded}, evolve=evolve
)
