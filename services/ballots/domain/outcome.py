"""
What a ballot decided: one function for all modes, in whole numbers, from frozen rules and a tally.

Highest votes first and only those that reach the threshold; more than places → the highest; a tie
across the last place → one re-vote among the tied, then the ranking, and what it leaves equal stays open;
too few → a second round.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import Seat
from services.ballots.domain.state import Ballot, Cycle
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.deciding import Own


@dataclass(frozen=True)
class Decided:
    """Who reached the threshold, who passed, what comes next among whom, and who is still equal for the last places."""

    reached: tuple[str, ...]
    passed: tuple[str, ...]
    next: Literal["done", "revote", "second-round", "empty"]
    among: tuple[str, ...] = ()
    tie_by: Literal["ranking"] | None = None
    equal: tuple[str, ...] = ()


class Ranks(dict[str, int]):
    """The ranks of units by code; all that have none are last, and equal."""

    def __missing__(self, unit: str) -> int:
        return len(self) + 1


def ranks_of(cycle: Cycle) -> Ranks:
    """The ranking in force."""
    ranking = cycle.considered.ranking
    return Ranks(ranking.ranks if ranking is not None else {})


def decide(
    ballot: Ballot, votes: Mapping[str, int], base: int, ranks: Ranks, *, version: int
) -> Decided:
    """The outcome of *votes* on *base* by judge *version*; a unit's code orders a list and decides nothing."""

    def order(unit: str) -> tuple[int, int, str]:
        return -votes[unit], ranks[unit], unit

    share = ballot.question.threshold
    ordered = sorted(votes, key=order)
    reached = tuple(unit for unit in ordered if ballot.tie or share.reached(votes[unit], base))
    again = ballot.round < ballot.question.rounds
    if len(reached) > ballot.places:
        return _cut(reached, votes, ballot, ranks, again=again, version=version)
    free = ballot.places - len(reached)
    competes = ballot.question.form == "choose" or ballot.about in OFFICES
    if not free or not competes:
        return Decided(reached, reached, "done")
    rest = [unit for unit in ordered if unit not in reached and votes[unit] > 0]
    if not again or not rest:
        return Decided(reached, reached, "empty")
    edge = votes[rest[min(2 * free, len(rest)) - 1]]
    among = tuple(unit for unit in rest if votes[unit] >= edge)
    return Decided(reached, reached, "second-round", among)


def _cut(
    reached: tuple[str, ...],
    votes: Mapping[str, int],
    ballot: Ballot,
    ranks: Ranks,
    *,
    again: bool,
    version: int,
) -> Decided:
    """More reached the threshold than there are places."""
    places = ballot.places
    edge = votes[reached[places - 1]] if places else 0
    if not places or votes[reached[places]] < edge:
        return Decided(reached, reached[:places], "done")
    sure = tuple(unit for unit in reached if votes[unit] > edge)
    tied = tuple(unit for unit in reached if votes[unit] == edge)
    if again:
        return Decided(reached, sure, "revote", tied)
    if ballot.question.tie == "empty":
        return Decided(reached, sure, "empty")
    edge = ranks[reached[places - 1]]
    if version == 1 or ranks[reached[places]] != edge:
        # The first version took whose code comes first where the ranking, too, left units equal.
        return Decided(reached, reached[:places], "done", tie_by="ranking")
    equal = tuple(unit for unit in tied if ranks[unit] == edge)
    higher = tuple(unit for unit in tied if ranks[unit] < edge)
    tie_by: Literal["ranking"] | None = "ranking" if len(equal) < len(tied) else None
    return Decided(reached, (*sure, *higher), "empty", tie_by=tie_by, equal=equal)


def conclude(
    ballot: Ballot,
    cycle: Cycle,
    seat: Seat,
    reason: Literal["deadline", "all-voted", "counted"],
    count: b.CountRecorded | None = None,
    *,
    version: int,
) -> tuple[Own, ...]:
    """
    All that closing *ballot* comes to: closed, tally, outcome, and what follows from it; or void.

    *count* is the board's confirmed count of a paper ballot, *seat* the office that is voted on as it is
    now: whoever came into the other one meanwhile drops out, and one that was filled is not filled twice.
    """
    subject = cycle.frame.subject
    tally = _tally(ballot, cycle, count)
    took_part = participants(ballot, count)
    told: list[EventData] = [
        b.BallotClosed(ballot=ballot.name, reason=reason),
        tally,
        *decided(ballot, cycle, seat, tally, took_part, version=version),
    ]
    return tuple(Own(data, subject) for data in told)


def decided(
    ballot: Ballot,
    cycle: Cycle,
    seat: Seat,
    tally: b.TallyPublished,
    took_part: int,
    *,
    version: int,
) -> list[EventData]:
    """What a tally of any mode comes to: its outcome and what follows, or that the ballot is void."""
    if took_part < ballot.quorum:
        few = f"Không đủ túc số khi kết thúc: {took_part} đơn vị tham gia, cần {ballot.quorum}"
        return [b.BallotVoided(ballot=ballot.name, reason=few)]
    if (holder := seat.taken(ballot.places)) is not None:
        filled = f"Chức danh đã có đơn vị đảm nhiệm: {holder}"
        return [b.BallotVoided(ballot=ballot.name, reason=filled)]
    return _decided(ballot, cycle, tally, took_part, seat.barred | {*seat.held}, version)


def _decided(
    ballot: Ballot,
    cycle: Cycle,
    tally: b.TallyPublished,
    took_part: int,
    barred: frozenset[str],
    version: int,
) -> list[EventData]:
    ranks = ranks_of(cycle)
    votes = {unit: tally.marks[unit].yes for unit in ballot.nominees}
    bases = {"members": len(ballot.roll), "present": _present(ballot, cycle), "valid": tally.valid}
    base = bases[ballot.question.base]
    standing = {unit: number for unit, number in votes.items() if unit not in barred}
    found = decide(ballot, standing, base, ranks, version=version)
    told: list[EventData] = [
        b.OutcomeDecided(
            ballot=ballot.name,
            about=ballot.about,
            rulebook=ballot.rulebook,
            round=ballot.round,
            members=len(ballot.roll),
            participants=took_part,
            quorum=ballot.quorum,
            base_of=ballot.question.base,
            base=base,
            share=ballot.question.threshold,
            needed=ballot.question.threshold.needed(base),
            places=ballot.places,
            votes=votes,
            reached=found.reached,
            passed=found.passed,
            tie_by=found.tie_by,
            next=found.next,
        )
    ]
    running = {*found.among, *found.equal}
    told += chosen(ballot, cycle, _numbered(found.passed, votes, ranks, version), votes, running)
    if found.next in ("revote", "second-round"):
        told.append(
            b.RevoteOrdered(
                ballot=ballot.name,
                among=found.among,
                places=ballot.places - len(found.passed),
                round=ballot.round + 1,
                reason="tie" if found.next == "revote" else "too-few",
            )
        )
    if found.equal:
        told.append(
            b.TieLeftOpen(
                ballot=ballot.name,
                among=found.equal,
                places=ballot.places - len(found.passed),
                left_to=_left_to(ballot, cycle),
            )
        )
    return told


def _left_to(ballot: Ballot, cycle: Cycle) -> Literal["conference", "lots"] | None:
    """What decides between those whom votes and ranking leave equal, by the last step of the ballot's rulebook."""
    last: set[str] = {step.by for step in cycle.frame.rulebooks[ballot.rulebook].ties[-1:]}
    if "lots" in last:
        return "lots"
    return "conference" if "conference" in last else None


def _numbered(
    passed: Sequence[str], votes: Mapping[str, int], ranks: Ranks, version: int
) -> list[tuple[int, str]]:
    """Who passed with its place in the order; units of equal votes and rank share theirs."""
    if version == 1:
        return list(enumerate(passed, 1))
    places = [(votes[unit], ranks[unit]) for unit in passed]
    return [(places.index(place) + 1, unit) for place, unit in zip(places, passed, strict=True)]


def chosen(
    ballot: Ballot,
    cycle: Cycle,
    numbered: Sequence[tuple[int, str]],
    votes: Mapping[str, int],
    running: Collection[str] = (),
) -> list[EventData]:
    """
    What passing comes to: an office for the one unit, or a proposal for each in its order.

    *running* are nominees of whom nothing is decided yet, so that nobody has passed them over.
    """
    if ballot.about in OFFICES:
        elected = b.ChairElected if ballot.about == "chair" else b.DeputyElected
        year = ballot.for_year if ballot.for_year is not None else cycle.frame.year
        return [
            elected(unit=unit, for_year=year, ballot=ballot.name, votes=votes[unit])
            for _, unit in numbered
        ]
    ranks = ranks_of(cycle)
    before = sum(proposal.title == ballot.about for proposal in cycle.proposals)
    passed = {unit for _, unit in numbered} | {
        proposal.unit for proposal in cycle.proposals if proposal.ballot == ballot.name
    }
    left = [unit for unit in ballot.nominees if unit not in passed and unit not in running]
    return [
        b.ProposalRecorded(
            title=ballot.about,
            unit=unit,
            order=before + number,
            ballot=ballot.name,
            votes=votes[unit],
            against_ranking=any(ranks[other] < ranks[unit] for other in left),
        )
        for number, unit in numbered
    ]


def _tally(ballot: Ballot, cycle: Cycle, count: b.CountRecorded | None) -> b.TallyPublished:
    """The figures of all voters; written opinions are part of them and shown apart too."""
    written = len(ballot.written)
    opinions = tuple(ballot.written.values())
    if count is None:
        votes = (*ballot.votes.values(), *opinions)
        return b.TallyPublished(
            ballot=ballot.name,
            mode=ballot.mode,
            issued=_present(ballot, cycle),
            returned=len(votes),
            valid=len(votes),
            written=written,
            marks={unit: _answers(unit, votes) for unit in ballot.nominees},
        )
    marks = {}
    for unit in ballot.nominees:
        box, own = count.marks[unit], _answers(unit, opinions)
        marks[unit] = b.Answers(yes=box.yes + own.yes, no=box.no + own.no, none=box.none + own.none)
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


def _answers(unit: str, votes: Sequence[b.Marks]) -> b.Answers:
    given = [marks.get(unit, "none") for marks in votes]
    return b.Answers(yes=given.count("yes"), no=given.count("no"), none=given.count("none"))


def _present(ballot: Ballot, cycle: Cycle) -> int:
    """Who could vote: those there, those who voted and left, and those whose written opinion counts."""
    conference = cycle.conferences.get(ballot.conference or "")
    there = ballot.roll if conference is None else ballot.roll & conference.attending
    voted = ballot.votes.keys() | ballot.written.keys() | (ballot.issued or frozenset())
    return len(there | voted)


def participants(ballot: Ballot, count: b.CountRecorded | None = None) -> int:
    """How many took part: votes or slips handed out, and written opinions."""
    if count is None:
        return len(ballot.votes.keys() | ballot.written.keys())
    return count.issued + len(ballot.written)
