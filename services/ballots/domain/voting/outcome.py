"""
Calculation of who has won a ballot, from its vote counts and the rules fixed when it opened.

All voting modes use this calculation, in integer arithmetic. Nominees that reach the threshold fill the
places in descending order of votes. A tie for the last place leads to a re-vote among the tied nominees. If
they tie again, the ranking decides; if they share a rank too, the tie is left unresolved. If too few nominees
reach the threshold, a second round is held.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from services.ballots.domain.event_context import OfficeHoldersAndSeats
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.officers import elect_officers
from services.ballots.domain.voting.ballot import Ballot
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent
from thidua.deciding.rule_versions import (
    ATTENDANCE_HISTORY_SINCE,
    EQUAL_WINNERS_SHARE_PLACE_SINCE,
    REVOTE_NEEDS_ONE_VOTE_SINCE,
    TIE_NOT_BROKEN_BY_CODE_SINCE,
)
lazy from services.ballots.domain.state import Cycle

BallotCount = b.CountRecorded | b.VoteRecorded
"""The figures of a ballot that people counted, as opposed to one whose individual votes are in the log."""


@dataclass(frozen=True)
class BallotOutcome:
    """A ballot's outcome: the nominees that reached the threshold, the winners, the next step and any unresolved tie."""

    reached: tuple[str, ...]
    passed: tuple[str, ...]
    next: Literal["done", "revote", "second-round", "empty"]
    among: tuple[str, ...] = ()
    tie_by: Literal["ranking"] | None = None
    equal: tuple[str, ...] = ()


class RanksByUnit(dict[str, int]):
    """A mapping from unit code to rank in which all unranked units share the last place."""

    def __missing__(self, unit: str) -> int:
        return len(self) + 1


def current_ranks(cycle: Cycle) -> RanksByUnit:
    """Return each unit's rank in the cycle's current ranking."""
    ranking = cycle.considered.ranking
    return RanksByUnit(ranking.ranks if ranking is not None else {})


def compute_outcome(
    ballot: Ballot, votes: Mapping[str, int], base: int, ranks: RanksByUnit, *, version: int
) -> BallotOutcome:
    """
    Compute a ballot's outcome from the number of votes for each nominee.

    The argument *base* is the total of which a nominee must win the required share. From version 2 of the
    decision rules, unit codes only affect the order of lists and never break a tie.
    """

    def nominee_sort_key(unit: str) -> tuple[int, int, str]:
        return -votes[unit], ranks[unit], unit

    share = ballot.question.threshold
    ordered = sorted(votes, key=nominee_sort_key)
    if ballot.tie:
        # All of them reached the threshold in the previous round, but from judge version 3 one vote is needed.
        reached = tuple(
            unit for unit in ordered if votes[unit] or version < REVOTE_NEEDS_ONE_VOTE_SINCE
        )
    else:
        reached = tuple(unit for unit in ordered if share.reached(votes[unit], base))
    rounds_remain = ballot.round < ballot.question.rounds
    if len(reached) > ballot.places:
        return _select_winners(
            reached, votes, ballot, ranks, rounds_remain=rounds_remain, version=version
        )
    free = ballot.places - len(reached)
    competes = ballot.question.form == "choose" or ballot.about in OFFICES
    if not free or not competes:
        return BallotOutcome(reached, reached, "done")
    rest = [unit for unit in ordered if unit not in reached and votes[unit] > 0]
    if not rounds_remain or not rest:
        return BallotOutcome(reached, reached, "empty")
    cutoff = votes[rest[min(2 * free, len(rest)) - 1]]
    among = tuple(unit for unit in rest if votes[unit] >= cutoff)
    return BallotOutcome(reached, reached, "second-round", among)


def _select_winners(
    reached: tuple[str, ...],
    votes: Mapping[str, int],
    ballot: Ballot,
    ranks: RanksByUnit,
    *,
    rounds_remain: bool,
    version: int,
) -> BallotOutcome:
    """Select the winners when more nominees reached the threshold than there are places."""
    places = ballot.places
    cutoff = votes[reached[places - 1]] if places else 0
    if not places or votes[reached[places]] < cutoff:
        return BallotOutcome(reached, reached[:places], "done")
    clear_winners = tuple(unit for unit in reached if votes[unit] > cutoff)
    tied = tuple(unit for unit in reached if votes[unit] == cutoff)
    if rounds_remain:
        return BallotOutcome(reached, clear_winners, "revote", tied)
    if ballot.question.tie == "empty":
        return BallotOutcome(reached, clear_winners, "empty")
    cutoff = ranks[reached[places - 1]]
    if version < TIE_NOT_BROKEN_BY_CODE_SINCE or ranks[reached[places]] != cutoff:
        # Judge version 1 broke a tie in both votes and ranking by unit code.
        return BallotOutcome(reached, reached[:places], "done", tie_by="ranking")
    equal = tuple(unit for unit in tied if ranks[unit] == cutoff)
    higher = tuple(unit for unit in tied if ranks[unit] < cutoff)
    tie_by: Literal["ranking"] | None = "ranking" if len(equal) < len(tied) else None
    return BallotOutcome(reached, (*clear_winners, *higher), "empty", tie_by=tie_by, equal=equal)


def conclude_ballot(
    ballot: Ballot,
    cycle: Cycle,
    holders: OfficeHoldersAndSeats,
    reason: Literal["deadline", "all-voted", "counted"],
    count: BallotCount | None = None,
    *,
    version: int,
) -> tuple[DerivedEvent, ...]:
    """
    Return the events that end *ballot*: they close it, publish its vote counts, and apply or void its outcome.

    If people counted the votes, the argument *count* holds their confirmed figures. For an election,
    *holders* says who holds the office now. A nominee that has meanwhile taken the other office
    or, from judge version 12, left the cluster drops out, and a filled office is not filled again.
    """
    subject = cycle.frame.subject
    tally = build_tally(ballot, cycle, count, version)
    participant_count = count_participants(ballot, count)
    events: list[EventData] = [
        b.BallotClosed(ballot=ballot.name, reason=reason),
        tally,
        *build_ballot_outcome_events(
            ballot, cycle, holders, tally, participant_count, version=version
        ),
    ]
    return tuple(DerivedEvent(data, subject) for data in events)


def build_ballot_outcome_events(
    ballot: Ballot,
    cycle: Cycle,
    holders: OfficeHoldersAndSeats,
    tally: b.TallyPublished,
    participant_count: int,
    *,
    version: int,
) -> list[EventData]:
    """
    Return the events that follow once a ballot's votes are counted, in any voting mode.

    They either record the outcome and its effects or declare the ballot void.
    """
    if participant_count < ballot.quorum:
        no_quorum_reason = f"Không đủ túc số khi kết thúc: {participant_count} đơn vị tham gia, cần {ballot.quorum}"
        return [b.BallotVoided(ballot=ballot.name, reason=no_quorum_reason)]
    if (holder := holders.blocking_holder(ballot.places)) is not None:
        filled_reason = f"Chức danh đã có đơn vị đảm nhiệm: {holder}"
        return [b.BallotVoided(ballot=ballot.name, reason=filled_reason)]
    barred = holders.barred | holders.departed | {*holders.held}
    return build_events_for_outcome(ballot, cycle, tally, participant_count, barred, version)


def build_events_for_outcome(
    ballot: Ballot,
    cycle: Cycle,
    tally: b.TallyPublished,
    participant_count: int,
    barred: frozenset[str],
    version: int,
) -> list[EventData]:
    """Return the outcome of a valid ballot and its effects. The *barred* nominees cannot win."""
    ranks = current_ranks(cycle)
    votes = {unit: tally.marks[unit].yes for unit in ballot.nominees}
    bases = {
        "members": len(ballot.roll),
        "present": count_units_able_to_vote(ballot, cycle, version),
        "valid": tally.valid,
    }
    base = bases[ballot.question.base]
    eligible_votes = {unit: number for unit, number in votes.items() if unit not in barred}
    outcome = compute_outcome(ballot, eligible_votes, base, ranks, version=version)
    events: list[EventData] = [
        b.OutcomeDecided(
            ballot=ballot.name,
            about=ballot.about,
            rulebook=ballot.rulebook,
            round=ballot.round,
            members=len(ballot.roll),
            participants=participant_count,
            quorum=ballot.quorum,
            base_of=ballot.question.base,
            base=base,
            share=ballot.question.threshold,
            needed=ballot.question.threshold.needed(base),
            places=ballot.places,
            votes=votes,
            reached=outcome.reached,
            passed=outcome.passed,
            tie_by=outcome.tie_by,
            next=outcome.next,
        )
    ]
    running = {*outcome.among, *outcome.equal}
    events += build_events_for_winners(
        ballot,
        cycle,
        _number_winners_in_order(outcome.passed, votes, ranks, version),
        votes,
        running,
    )
    if outcome.next in ("revote", "second-round"):
        events.append(
            b.RevoteOrdered(
                ballot=ballot.name,
                among=outcome.among,
                places=ballot.places - len(outcome.passed),
                round=ballot.round + 1,
                reason="tie" if outcome.next == "revote" else "too-few",
            )
        )
    if outcome.equal:
        events.append(
            b.TieLeftOpen(
                ballot=ballot.name,
                among=outcome.equal,
                places=ballot.places - len(outcome.passed),
                left_to=_final_tie_breaker(ballot, cycle),
            )
        )
    return events


def _final_tie_breaker(ballot: Ballot, cycle: Cycle) -> Literal["conference", "lots"] | None:
    """Return the rulebook's final tie-breaker, used when nominees are equal in both votes and ranking."""
    last: set[str] = {step.by for step in cycle.frame.rulebooks[ballot.rulebook].ties[-1:]}
    if "lots" in last:
        return "lots"
    return "conference" if "conference" in last else None


def _number_winners_in_order(
    passed: Sequence[str], votes: Mapping[str, int], ranks: RanksByUnit, version: int
) -> list[tuple[int, str]]:
    """
    Return (position, unit) for each winner of a ballot.

    From version 2 of the decision rules, units with equal votes and equal rank share a position.
    """
    if version < EQUAL_WINNERS_SHARE_PLACE_SINCE:
        return list(enumerate(passed, 1))
    places = [(votes[unit], ranks[unit]) for unit in passed]
    return [(places.index(place) + 1, unit) for place, unit in zip(places, passed, strict=True)]


def build_events_for_winners(
    ballot: Ballot,
    cycle: Cycle,
    numbered: Sequence[tuple[int, str]],
    votes: Mapping[str, int],
    running: Collection[str] = (),
) -> list[EventData]:
    """
    Return the events that elect a ballot's winners to an office or propose them, in order, for an award title.

    The argument *running* lists the nominees whose result is still open. They do not count as passed over.
    """
    if ballot.about in OFFICES:
        return elect_officers(ballot, cycle.frame.year, [unit for _, unit in numbered], votes)
    ranks = current_ranks(cycle)
    earlier_proposals = sum(proposal.title == ballot.about for proposal in cycle.proposals)
    passed = {unit for _, unit in numbered} | {
        proposal.unit for proposal in cycle.proposals if proposal.ballot == ballot.name
    }
    passed_over = [unit for unit in ballot.nominees if unit not in passed and unit not in running]
    return [
        b.ProposalRecorded(
            title=ballot.about,
            unit=unit,
            order=earlier_proposals + number,
            ballot=ballot.name,
            votes=votes[unit],
            against_ranking=any(ranks[other] < ranks[unit] for other in passed_over),
        )
        for number, unit in numbered
    ]


def build_tally(
    ballot: Ballot, cycle: Cycle, count: BallotCount | None, version: int
) -> b.TallyPublished:
    """Build the ballot's tally; written opinions are included in the totals and also counted separately."""
    written = len(ballot.written_opinions)
    opinions = tuple(ballot.written_opinions.values())
    if count is None:
        votes = (*ballot.votes.values(), *opinions)
        return b.TallyPublished(
            ballot=ballot.name,
            mode=ballot.mode,
            issued=count_units_able_to_vote(ballot, cycle, version),
            returned=len(votes),
            valid=len(votes),
            written=written,
            marks={unit: _count_answers(unit, votes) for unit in ballot.nominees},
        )
    marks = {}
    for unit in ballot.nominees:
        box, written_answers = count.marks[unit], _count_answers(unit, opinions)
        marks[unit] = b.Answers(
            yes=box.yes + written_answers.yes,
            no=box.no + written_answers.no,
            none=box.none + written_answers.none,
        )
    return b.TallyPublished(
        ballot=ballot.name,
        mode=ballot.mode,
        issued=count.issued + written,
        returned=count.returned + written,
        valid=count.valid + written,
        invalid=count.invalid,
        written=written,
        marks=marks,
    )


def _count_answers(unit: str, votes: Sequence[b.Marks]) -> b.Answers:
    answers = [marks.get(unit, "none") for marks in votes]
    return b.Answers(yes=answers.count("yes"), no=answers.count("no"), none=answers.count("none"))


def count_units_able_to_vote(ballot: Ballot, cycle: Cycle, version: int) -> int:
    """
    Count the units that had the opportunity to vote.

    These are the attendees, those that voted and then left, and those whose written opinion was counted.
    From judge version 8, a unit that left a roll call without voting counts too, because it can still vote.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    attending = ballot.roll if conference is None else ballot.roll & conference.attending
    if version >= ATTENDANCE_HISTORY_SINCE:
        attending |= ballot.roll & ballot.left
    voted = ballot.votes.keys() | ballot.written_opinions.keys() | (ballot.issued or frozenset())
    return len(attending | voted)


def count_participants(ballot: Ballot, count: BallotCount | None = None) -> int:
    """Count a ballot's participants: votes cast or paper slips issued, plus written opinions."""
    if count is None:
        return len(ballot.votes.keys() | ballot.written_opinions.keys())
    return count.issued + len(ballot.written_opinions)
