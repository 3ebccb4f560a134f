"""
The result that a vote or an agreement has under the present facts.

The counts never change. The facts around them are replaced one kind at a time, and the first kind that gives
another result is its cause.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    departed_nominees,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.recheck.circumstances import Occasion, attending
from services.ballots.domain.voting.ballot import Ballot, Proposal
from services.ballots.domain.voting.consensus import consensus_proposals
from services.ballots.domain.voting.counting import check_count_totals
from services.ballots.domain.voting.opening import number_of_winners_allowed
from services.ballots.domain.voting.outcome import (
    build_events_for_outcome,
    build_events_for_winners,
    build_tally,
    count_units_able_to_vote,
)
from services.ballots.domain.voting.places import count_awards_proposed_or_reserved
from services.ballots.domain.voting.recorded_votes import MODES, check_voters
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame, active_members
from thidua.deciding.rule_versions import DEPARTED_NOMINEE_DROPS_OUT_SINCE
lazy from services.ballots.domain.state import Cycle
lazy from thidua.contracts.topics.voting import RecheckCause


@dataclass(frozen=True)
class Recount:
    """
    A vote or an agreement under the present facts; ``cause`` is ``None`` if its result is the same.

    ``proposals`` holds those that it gives, by unit. ``places_left`` is for the round that follows it.
    """

    cause: RecheckCause | None
    proposals: Mapping[str, b.ProposalRecorded] = field(default_factory=dict)
    figures: b.BallotFigures | None = None
    places_left: int = 0


class _Facts(NamedTuple):
    """What a count is judged on. ``barred`` holds the nominees that cannot take the office."""

    ballot: Ballot
    cycle: Cycle
    barred: frozenset[str]
    is_permitted: bool = True


def recount_vote(
    occasion: Occasion, context: EventContext, version: int, previous: Recount | None
) -> Recount:
    """Recount a vote that was decided under the judge *version*. *previous* is the recount of the round before it."""
    ballot = context.cycle.ballots[occasion.opening.ballot]
    tally, outcome = occasion.tally, ballot.outcome
    if tally is None or outcome is None:
        return Recount(None)
    if previous is not None and previous.cause is not None:
        return Recount(previous.cause, previous.proposals)
    original = _original_facts(occasion, context.cycle, outcome)
    if version >= DEPARTED_NOMINEE_DROPS_OUT_SINCE:
        # The outcome does not show that a nominee with too few votes had dropped out.
        departed = _departed_nominees(occasion, ballot, context, version)
        original = original._replace(barred=original.barred | (departed - {*outcome.reached}))
    facts = original

    def events_of(facts: _Facts) -> list[EventData]:
        return build_events_for_outcome(
            facts.ballot, facts.cycle, tally, outcome.participants, facts.barred, version
        )

    events = events_of(original)
    published, cause, is_valid = _result(events, ballot, context.cycle), None, True
    count = context.cycle.rechecks.counts.get(ballot.name)
    for kind, change in _changes(occasion, context, version, previous):
        if (changed := change(facts)) == facts:
            continue
        facts = changed
        is_valid = _is_valid(facts, original, count, outcome.participants - tally.written)
        events = events_of(facts) if is_valid else []
        is_same = is_valid and _result(events, ballot, context.cycle) == published
        cause = None if is_same else cause or kind
    proposals = _proposals(events, facts)
    if cause is not None:
        return Recount(cause, {**(previous.proposals if previous else {}), **proposals})
    (restated,) = _of_type(b.OutcomeDecided, events)
    is_by_attendance = ballot.mode == "roll-call" and count is None
    issued = (
        count_units_able_to_vote(facts.ballot, facts.cycle, version)
        if is_by_attendance
        else tally.issued
    )
    figures = b.BallotFigures(
        roll=tuple(sorted(facts.ballot.roll)), issued=issued, outcome=restated
    )
    return Recount(None, proposals, figures, restated.places - len(restated.passed))


def _original_facts(occasion: Occasion, cycle: Cycle, outcome: b.OutcomeDecided) -> _Facts:
    ballot = cycle.ballots[occasion.opening.ballot]
    then = _with_attendance(replace(occasion.then, frame=cycle.frame), occasion.attending)
    # Only the other office or a departure bars a nominee that has enough votes.
    enough = 1 if ballot.tie else outcome.needed
    barred = {unit for unit, votes in outcome.votes.items() if votes >= enough} - {*outcome.reached}
    return _Facts(ballot, then, frozenset(barred))


def retyped_count(
    count: b.VoteRecorded, context: EventContext
) -> tuple[b.TallyPublished, b.OutcomeDecided] | None:
    """Return the figures that the corrected *count* gives, or ``None`` if it changes the result or the order of the proposals."""
    cycle, version = context.cycle, context.version
    ballot, occasion = cycle.ballots[count.ballot], cycle.rechecks.occasions[count.ballot]
    if ballot.outcome is None or occasion.tally is None or count.issued < ballot.quorum:
        return None
    facts = _original_facts(occasion, cycle, ballot.outcome)
    now = _with_attendance(facts.cycle, attending(occasion.opening, cycle))
    tally = build_tally(replace(ballot, mode=MODES[count.method]), cycle, count, version)
    old = build_events_for_outcome(
        ballot, facts.cycle, occasion.tally, ballot.outcome.participants, facts.barred, version
    )
    new = build_events_for_outcome(ballot, now, tally, count.issued, facts.barred, version)

    def outcome_of(events: list[EventData]) -> object:
        orders = {unit: one.order for unit, one in _proposals(events, facts).items()}
        (decided,) = _of_type(b.OutcomeDecided, events)
        return _result(events, ballot, cycle), orders, decided.passed, decided.tie_by

    return (
        (tally, _of_type(b.OutcomeDecided, new)[0]) if outcome_of(old) == outcome_of(new) else None
    )


def _changes(
    occasion: Occasion, context: EventContext, version: int, previous: Recount | None
) -> Iterator[tuple[RecheckCause, Callable[[_Facts], _Facts]]]:
    """Yield each kind of fact, with a function that brings it up to date."""
    cycle = context.cycle
    ballot, rulebook = (
        cycle.ballots[occasion.opening.ballot],
        cycle.frame.rulebooks[occasion.rulebook],
    )
    question = next((q for q in rulebook.voting.questions if q.about == ballot.about), None)
    count = cycle.rechecks.counts.get(ballot.name)
    is_permitted = (
        question is not None
        and (ballot.about in OFFICES or ballot.about in context.titles)
        and (count is None or count.method == "paper" or ballot.about in rulebook.by_hands)
    )

    def with_ranking(facts: _Facts) -> _Facts:
        considered = replace(facts.cycle.considered, ranking=cycle.considered.ranking)
        return facts._replace(cycle=replace(facts.cycle, considered=considered))

    def with_members(facts: _Facts) -> _Facts:
        roll = _roll(occasion, context, version, ballot.rules.suspended_vote)
        barred = facts.barred
        if version >= DEPARTED_NOMINEE_DROPS_OUT_SINCE:
            # A nominee that held no office was barred by its departure, which may have been withdrawn.
            barred &= _named_officers(ballot, context)
        barred |= _departed_nominees(occasion, ballot, context, version)
        return facts._replace(ballot=replace(facts.ballot, roll=roll), barred=barred)

    def with_attendance(facts: _Facts) -> _Facts:
        return facts._replace(cycle=_with_attendance(facts.cycle, _attending(occasion, cycle)))

    def with_rules(facts: _Facts) -> _Facts:
        roll = _roll(occasion, context, version, rulebook.voting.suspended_vote)
        changed = replace(
            facts.ballot, question=question or ballot.question, rules=rulebook.voting, roll=roll
        )
        return facts._replace(ballot=changed, is_permitted=is_permitted)

    def with_places(facts: _Facts) -> _Facts:
        if not is_permitted:
            return facts
        if previous is not None:
            places = _places_of_further_round(occasion, ballot, context, version, previous)
        elif ballot.about in OFFICES:
            places = _seats(ballot, facts.ballot, context)
        else:
            places = _places(occasion, facts.ballot, context, version)
        return facts._replace(ballot=replace(facts.ballot, places=places))

    yield "ranking", with_ranking
    yield "membership", with_members
    yield "attendance", with_attendance
    yield "rules", with_rules
    yield "rules" if ballot.about in OFFICES else "quota", with_places


def _result(events: list[EventData], ballot: Ballot, cycle: Cycle) -> tuple[object, ...]:
    """Return who wins, and who goes on to compete for how many places."""
    (outcome,) = _of_type(b.OutcomeDecided, events)
    is_followed = any(
        other.previous == ballot.name and other.outcome is not None
        for other in cycle.ballots.values()
    )
    return (
        set(outcome.passed),
        # A further round that was held is recounted with its own places.
        [
            (set(again.among), again.reason, is_followed or again.places)
            for again in _of_type(b.RevoteOrdered, events)
        ],
        [(set(tie.among), tie.places) for tie in _of_type(b.TieLeftOpen, events)],
    )


def _is_valid(facts: _Facts, original: _Facts, count: b.VoteRecorded | None, cast: int) -> bool:
    """Return whether a vote in which *cast* units took part in person could have been held on *facts*."""
    ballot = facts.ballot
    voters, earlier = _voters(facts), _voters(original)
    named = {*ballot.votes, *(ballot.issued or ())}
    if not facts.is_permitted or cast + len(ballot.written_opinions) < ballot.quorum:
        return False
    if (earlier - voters) & named or ballot.written_opinions.keys() & (
        original.ballot.roll - ballot.roll
    ):
        return False
    # A unit may have voted and then left, so only a loss of voters counts against the vote.
    if len(voters) < min(len(earlier), ballot.quorum) or len(voters | named) < cast:
        return False
    if ballot.written_opinions and not ballot.rules.written_opinions:
        return False
    if original.ballot.rules.self_vote and not ballot.rules.self_vote:
        answers = {**ballot.written_opinions, **ballot.votes}
        if any(marks.get(unit) == "yes" for unit, marks in answers.items()):
            return False
    return count is None or not (
        check_count_totals(count, ballot, count.issued) or check_voters(count, ballot, voters)
    )


def _voters(facts: _Facts) -> frozenset[str]:
    ballot = facts.ballot
    conference = facts.cycle.conferences.get(ballot.conference or "")
    return ballot.roll if conference is None else ballot.roll & conference.attending


def _proposals(events: list[EventData], facts: _Facts) -> dict[str, b.ProposalRecorded]:
    """Return the proposals among *events*, and those of a decision on the tie if the same tie remains."""
    ballot, proposals = facts.ballot, _of_type(b.ProposalRecorded, events)
    chosen = ballot.settled.chosen if ballot.settled else ()
    for tie in _of_type(b.TieLeftOpen, events):
        if {*tie.among} == {*(ballot.tied.among if ballot.tied else ())} and len(
            chosen
        ) <= tie.places:
            (outcome,) = _of_type(b.OutcomeDecided, events)
            cycle = replace(facts.cycle, proposals=(*facts.cycle.proposals, *map(_held, proposals)))
            decided = build_events_for_winners(
                ballot, cycle, [*enumerate(chosen, 1)], outcome.votes
            )
            proposals += _of_type(b.ProposalRecorded, decided)
    return {proposal.unit: proposal for proposal in proposals}


def _held(data: b.ProposalRecorded) -> Proposal:
    return Proposal(data.title, data.unit, data.order, data.ballot)


def _of_type[Data: EventData](kind: type[Data], events: list[EventData]) -> list[Data]:
    return [data for data in events if isinstance(data, kind)]


def _attending(occasion: Occasion, cycle: Cycle) -> frozenset[str]:
    return occasion.final_attendance or attending(occasion.opening, cycle)


def _with_attendance(cycle: Cycle, units: frozenset[str]) -> Cycle:
    conferences = {name: replace(one, attending=units) for name, one in cycle.conferences.items()}
    return replace(cycle, conferences=conferences)


def _roll(
    occasion: Occasion, context: EventContext, version: int, suspended_vote: bool
) -> frozenset[str]:
    """Return the units that could vote on the day. Of that day's suspensions, only those entered earlier count."""
    members = frozenset(
        active_members(context.registry, context.cycle.frame, occasion.day, version)
    )
    if suspended_vote:
        return members
    facts, day = context.eligibility_facts, occasion.day
    known = {unit for unit, one in occasion.then.considered.suspended.items() if one.day <= day}
    upheld = known & {*facts.suspended, *facts.ended_suspensions}
    return members - upheld - {unit for unit, one in facts.suspended.items() if one.day < day}


def _named_officers(ballot: Ballot, context: EventContext) -> set[str]:
    """Return the units that have ever been named to an office of the year for which *ballot* elects."""
    year = ballot.for_year or context.cycle.frame.year
    term = context.view.cycle(next_year(context.cycle.frame.subject, year)).frame
    return {step.unit for _, step in term.appointments} | {unit for _, unit, _ in term.undone}


def _departed_nominees(
    occasion: Occasion, ballot: Ballot, context: EventContext, version: int
) -> frozenset[str]:
    """Return the nominees for an office that are no longer members when its term begins."""
    if ballot.about not in OFFICES or ballot.for_year is None:
        return frozenset()
    term = Frame(next_year(context.cycle.frame.subject, ballot.for_year))
    day = occasion.day
    if version >= DEPARTED_NOMINEE_DROPS_OUT_SINCE:
        day = occasion.counted_on or day
    return departed_nominees(context.registry, term, ballot.nominees, day)


def _seats(ballot: Ballot, now: Ballot, context: EventContext) -> int:
    """Return the places of an election. The seats that were filled before it stay filled."""
    frame = context.cycle.frame
    organised = context.registry.organised(frame.cluster, ballot.for_year or frame.year)
    wanted, earlier = now.question.places or 1, ballot.question.places or 1
    seats = 1 if ballot.about == "chair" else organised.deputies
    return max(1, min(ballot.places + max(0, wanted - earlier), wanted, seats))


def _contexts_by_quota(
    occasion: Occasion, context: EventContext, version: int
) -> Iterator[EventContext]:
    """Yield the year as it was before the occasion, with each quota that binds it. A later quota adds no places."""
    for quotas in (context.decisions.quotas, occasion.final_quotas):
        if quotas is not None:
            decisions = replace(occasion.then.decisions, quotas=quotas)
            then = replace(occasion.then, frame=context.cycle.frame, decisions=decisions)
            yield replace(context, cycle=then, day=occasion.day, version=version)


def _places(occasion: Occasion, now: Ballot, context: EventContext, version: int) -> int:
    opening = b.BallotOpened.model_construct(
        ballot=now.name, mode=now.mode, about=now.about, nominees=now.nominees
    )
    places = min(
        number_of_winners_allowed(opening, then, then.cycle, now.question, OfficeHoldersAndSeats())
        for then in _contexts_by_quota(occasion, context, version)
    )
    cycle = context.cycle
    proposed, released = _proposed_and_released(occasion, context)
    if places <= now.places:
        # The authority can meet a lower quota by refusing any of the proposals.
        return min(now.places, places + released) if proposed > places else places
    # A place that a later vote has filled is not this vote's to give.
    rounds = {now.name}
    for ballot in cycle.ballots.values():
        rounds |= {ballot.name} if ballot.previous in rounds else set()
    later = {*cycle.rechecks.occasions} - {*occasion.then.ballots, *occasion.then.consents} - rounds
    filled = sum(one.title == now.about and one.ballot in later for one in cycle.proposals)
    return max(now.places, places - filled)


def _places_of_further_round(
    occasion: Occasion, ballot: Ballot, context: EventContext, version: int, previous: Recount
) -> int:
    """Return what the round before leaves, within the quota."""
    if ballot.about in OFFICES:
        return previous.places_left
    free = _free_places(occasion, context, version, ballot.previous)
    return previous.places_left if free is None else min(previous.places_left, max(free, 0))


def _free_places(
    occasion: Occasion, context: EventContext, version: int, continued: str | None = None
) -> int | None:
    """Return how many units the present quota let the occasion propose, or ``None`` without a quota."""
    then, title = next(_contexts_by_quota(occasion, context, version)), occasion.about
    if (quota := then.quota(title)) is None:
        return None
    taken = count_awards_proposed_or_reserved(title, then, continued)
    _, released = _proposed_and_released(occasion, context)
    return quota - taken - then.count_commendations(title) + released


def _proposed_and_released(occasion: Occasion, context: EventContext) -> tuple[int, int]:
    """Count the proposals of an occasion, and those of them that the authority refused or revoked."""
    name, active = occasion.opening.ballot, context.active_proposals
    own = [(one.unit, one.title) for one in context.cycle.proposals if one.ballot == name]
    return len(own), sum(pair not in active for pair in own)


def recount_agreement(
    data: b.TitleAgreed, occasion: Occasion, context: EventContext, version: int
) -> Recount:
    """Check an agreement by consensus that was recorded under the judge *version*."""
    cycle = context.cycle
    rulebook = cycle.frame.rulebooks.get(occasion.rulebook)
    roll = _roll(occasion, context, version, rulebook is None or rulebook.voting.suspended_vote)
    present = len(_attending(occasion, cycle) & roll)
    if (
        data.title not in context.cluster_organisation.by_consent
        or data.title not in context.titles
    ):
        return Recount("rules")
    if rulebook is not None and present < (quorum := rulebook.voting.quorum.needed(len(roll))):
        return Recount("attendance" if len(occasion.attending & roll) >= quorum else "rules")
    free = _free_places(occasion, context, version)
    if free is not None and len(data.units) > free:
        return Recount("quota")
    then = replace(occasion.then, considered=cycle.considered)
    return Recount(None, {one.unit: one for one in consensus_proposals(data, then, present)})
