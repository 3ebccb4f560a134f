"""The voting agenda of a cluster's year: for each award or office, the ballots held so far and the step that may follow."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from services.ballots.domain.conference.standing import seats_of
from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    check_candidate,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.nominations.nominating import check_eligibility, nominated_or_all
from services.ballots.domain.voting.opening import (
    check_no_exclusive_title,
    number_of_winners_allowed,
)
from services.ballots.domain.voting.outcome import current_ranks
from services.ballots.domain.voting.places import (
    check_nominee_not_already_voted_on,
    next_round_nominees,
)
from thidua.contracts import ballots as b
from thidua.deciding import Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.voting.ballot import Ballot
lazy from thidua.contracts.rulebook import Question
lazy from thidua.deciding.registry import Frame


class Candidate(NamedTuple):
    """A unit that could be a candidate in a ballot, with the reason why it is not eligible, if there is one."""

    unit: str
    obstacle: Refused | None = None


class NextVote(NamedTuple):
    """A ballot that may be held now. If it is a further round, ``previous`` is the ballot whose result made it necessary."""

    candidates: tuple[Candidate, ...]
    places: int
    round: int = 1
    previous: str | None = None
    tie: bool = False
    """Whether the round is among tied units that all reached the threshold."""


@dataclass(frozen=True)
class AgendaItem:
    """
    The voting state of one award title or office. Officers are elected for ``for_year``: the next year or, in a by-election, this one.

    ``ballots`` includes the void ones, and ``sitting`` lists the units that already hold the office. At most
    one of ``next_vote`` and ``open_tie`` is set.
    """

    question: Question
    for_year: int | None
    ballots: tuple[Ballot, ...]
    sitting: tuple[str, ...] = ()
    next_vote: NextVote | None = None
    open_tie: Ballot | None = None

    @property
    def awaited_vote(self) -> NextVote | None:
        """The next vote, unless it is optional: a title's places may stay free, but a vacant office is voted on again."""
        vote = self.next_vote
        is_held = any(ballot.outcome for ballot in self.ballots)
        if vote and is_held and vote.previous is None and self.for_year is None:
            return None
        return vote


def agenda_item(context: EventContext, question: Question, year: Frame) -> AgendaItem:
    """Return the voting state of one award title or office; the officers of *year* determine which offices are vacant."""
    about, cycle = question.about, context.cycle
    for_year = year.year if about in OFFICES else None
    holders = context.occupancy(about, year)
    sitting = holders.held if for_year else ()
    ballots = tuple(
        item for item in cycle.ballots.values() if item.ballot_topic_key == (about, for_year)
    )
    held = [ballot for ballot in ballots if ballot.state != "voided"]
    last = held[-1] if held else None
    if any(ballot.is_in_progress for ballot in held) or (for_year and holders.vacant_seats <= 0):
        return AgendaItem(question, for_year, ballots, sitting)
    if last and last.tied_nominees and last.tied and last.tied.left_to:
        return AgendaItem(question, for_year, ballots, sitting, open_tie=last)
    if last and last.ordered and (among := next_round_nominees(last, context)):
        candidates = tuple(map(Candidate, among))
        ordered = last.ordered
        # The quota may have changed since the round was ordered.
        places = _places(context, question, holders, among, last.name)
        further = NextVote(candidates, places, ordered.round, last.name, ordered.reason == "tie")
        return AgendaItem(question, for_year, ballots, sitting, further)
    candidates = (
        _office_candidates(context, holders, for_year)
        if for_year
        else candidates_for_award_title(context, about)
    )
    nominees = tuple(candidate.unit for candidate in candidates if candidate.obstacle is None)
    places = _places(context, question, holders, nominees)
    first = NextVote(candidates, places) if places or not held else None
    return AgendaItem(question, for_year, ballots, sitting, first)


def _places(
    context: EventContext,
    question: Question,
    holders: OfficeHoldersAndSeats,
    nominees: tuple[str, ...],
    previous: str | None = None,
) -> int:
    opened = b.BallotOpened.model_construct(
        ballot="", mode="paper", about=question.about, nominees=nominees, previous=previous
    )
    return number_of_winners_allowed(opened, context, context.cycle, question, holders)


def suggested_nominees(context: EventContext, item: AgendaItem, vote: NextVote) -> tuple[str, ...]:
    """Return the units to put to *vote*: those of a further round or an earlier secret draft, or else the nominated ones."""
    about = item.question.about
    eligible = tuple(one.unit for one in vote.candidates if one.obstacle is None)
    if vote.previous:
        return eligible
    if item.for_year:
        eligible = without_leavers(context, about, item.for_year, eligible)
    drafts = [
        one.draft
        for one in context.cycle.elections.values()
        if one.draft.about == about and item.for_year in {None, one.draft.for_year}
    ]
    if drafts:
        return tuple(unit for unit in eligible if unit in drafts[-1].nominees) or eligible
    return nominated_or_all(context, about, item.for_year, eligible)


def without_leavers(
    context: EventContext, office: str, year: int, eligible: Sequence[str]
) -> tuple[str, ...]:
    """Return the *eligible* units to suggest for an office. One that has just left it may stand, but is not suggested."""
    if year != context.frame.year:
        return tuple(eligible)
    leavers = {seat.leaver for seat in seats_of(context) if seat.office == office}
    return tuple(unit for unit in eligible if unit not in leavers) or tuple(eligible)


def candidates_for_award_title(context: EventContext, title: str) -> tuple[Candidate, ...]:
    """Return the year's member units as candidates for the award *title*, in the order of the ranking."""
    definition, ranks = context.titles.get(title), current_ranks(context.cycle)
    if definition is None:
        return ()
    members = context.contenders
    return tuple(
        Candidate(
            unit,
            check_candidate(context, unit, title)
            or check_eligibility(unit, title, context)
            or check_no_exclusive_title(unit, definition, context)
            or check_nominee_not_already_voted_on(unit, title, context),
        )
        for unit in sorted(members, key=ranks.__getitem__)
    )


def _office_candidates(
    context: EventContext, holders: OfficeHoldersAndSeats, year: int
) -> tuple[Candidate, ...]:
    def ineligibility_refusal(unit: str) -> Refused | None:
        if unit in holders.barred:
            return Refused(Code.OVERLAP, {"what": Phrase.BOTH_OFFICES(unit, year)})
        if unit in context.cycle.counting_board_units:
            return Refused(
                Code.BOARD_INVALID, {"fault": Phrase.NOMINEE_ON_THE_BOARD, "given": unit}
            )
        return None

    members = sorted(context.members_in_year(year), key=current_ranks(context.cycle).__getitem__)
    return tuple(
        Candidate(unit, ineligibility_refusal(unit)) for unit in members if unit not in holders.held
    )
