"""
Rules for breaking a tie between nominees that have the same number of votes and the same rank.

The conference, the chair or a deputy makes the decision.
"""

from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    check_candidate,
    check_scoring_closed,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.nominations.nominating import check_eligibility
from services.ballots.domain.voting.ballot import Ballot
from services.ballots.domain.voting.opening import voter_roll
from services.ballots.domain.voting.outcome import build_events_for_winners
from services.ballots.domain.voting.places import (
    check_nominee_not_already_voted_on,
    check_quota_not_exhausted,
)
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.dated_officers import with_promotions
from thidua.deciding.registry import heirs, more_deputies
from thidua.deciding.rule_versions import (
    FREE_PLACES_VOTED_AGAIN_SINCE,
    TIE_DECISION_CHECKED_LIKE_BALLOT_SINCE,
    TIE_DECISION_NEEDS_QUORUM_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle


def decide_tie_decided(data: b.TieDecided, context: EventContext) -> Judgement:
    """
    Validate the decision that breaks a tie, and generate the events that elect or propose the chosen units.

    A tie can be decided only once.
    """
    cycle = context.cycle
    holders = context.office_holders(cycle.ballots.get(data.ballot))
    ballot = cycle.ballots.get(data.ballot)
    if ballot is None or ballot.tied is None or ballot.outcome is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TIE_LEFT_OPEN, "given": data.ballot})
    if ballot.settled is not None or _is_ballot_superseded(ballot, context):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.TIE_OF(ballot.name)})
    refusal = (
        _check_publisher_may_resolve_tie(data, ballot.tied, context, cycle)
        or _check_quorum(data, ballot, context)
        or _check_chosen_units(data, ballot, ballot.tied, context)
        or _check_office_available(data, ballot, holders)
        or _check_title_eligibility(data, ballot, context)
    )
    if refusal is not None:
        return refusal
    events = build_events_for_winners(
        ballot, cycle, list(enumerate(data.chosen, 1)), ballot.outcome.votes
    )
    return Recorded(tuple(DerivedEvent(derived, cycle.frame.subject) for derived in events))


def _is_ballot_superseded(ballot: Ballot, context: EventContext) -> bool:
    """
    Return whether a later ballot on the same question has replaced *ballot*; voided ballots are ignored.

    From version 3 of the decision rules, this applies only to offices. A later ballot on a title allocates
    additional awards instead.
    """
    if context.version >= FREE_PLACES_VOTED_AGAIN_SINCE and ballot.about not in OFFICES:
        return False
    cycle = context.cycle
    same_question = [
        other
        for other in cycle.ballots.values()
        if other.ballot_topic_key == ballot.ballot_topic_key
    ]
    return any(
        other.state != "voided" for other in same_question[same_question.index(ballot) + 1 :]
    )


def _check_publisher_may_resolve_tie(
    data: b.TieDecided, tied: b.TieLeftOpen, context: EventContext, cycle: Cycle
) -> Refused | None:
    if tied.left_to is None:
        return state_fault(Phrase.NOBODY_DECIDES_A_TIE, Phrase.CONFERENCE_AS_TIE_STEP)
    if data.conference is None:
        if not {Role.CHAIR, Role.DEPUTY} & context.roles:
            return _wrong_role_refusal(context, Phrase.CHAIR, Phrase.DEPUTY)
        if tied.left_to == "lots":
            return state_fault(Phrase.LOTS_ARE_DRAWN, Phrase.DECISION_OF_THE_CONFERENCE)
        frame = with_promotions(cycle.frame, context.version)
        named = (frame.chair, frame.deputy)
        officers = [officer for officer in named if officer and officer.status != "ended"]
        deputies = more_deputies(context.registry, cycle.frame, context.day, context.version)
        leading = (*(officer.unit for officer in officers), *deputies, context.acting)
        tied_officer = next((unit for unit in leading if unit in tied.among), None)
        if tied_officer is None:
            return None
        return state_fault(
            Phrase.AMONG_THE_EQUAL_UNITS(tied_officer), Phrase.DECISION_OF_THE_CONFERENCE
        )
    conference = cycle.conferences.get(data.conference)
    if conference is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.CONFERENCE, "given": data.conference}
        )
    if conference.state != "open":
        return state_fault(
            Phrase[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    return (
        None
        if context.event.unit == conference.presiding
        else _wrong_role_refusal(context, Phrase.PRESIDING)
    )


def _check_quorum(data: b.TieDecided, ballot: Ballot, context: EventContext) -> Refused | None:
    """
    Refuse a conference's decision on a tie if too few members attend.

    A presiding unit that is itself in the tie cannot decide alone. This applies from version 3 of the
    decision rules.
    """
    if context.version < TIE_DECISION_NEEDS_QUORUM_SINCE or data.conference is None:
        return None
    roll = voter_roll(context, context.cycle)
    present = context.cycle.conferences[data.conference].attending & roll
    needed = ballot.rules.quorum.needed(len(roll))
    presiding = context.event.unit
    is_party = any(
        presiding in heirs(context.registry, unit, context.day) for unit in ballot.tied_nominees
    )
    if is_party and present <= {presiding}:
        needed = max(needed, len(present) + 1)
    if len(present) >= needed:
        return None
    return Refused(Code.NO_QUORUM, {"present": len(present), "needed": needed})


def _check_chosen_units(
    data: b.TieDecided, ballot: Ballot, tied: b.TieLeftOpen, context: EventContext
) -> Refused | None:
    """
    Check the units that were chosen to win a tie.

    They must be distinct, must have been in the tie, and must not outnumber the places to fill. A merged unit
    may still win a title, which its successor receives, but not an office.
    """
    if len(set(data.chosen)) != len(data.chosen):
        return Refused(Code.OVERLAP, {"what": Phrase.CHOSEN})
    for unit in data.chosen:
        if unit not in tied.among:
            expected = ", ".join(tied.among)
            return Refused(Code.NOT_A_NOMINEE, {"given": unit, "expected": expected})
        received = ballot.about not in OFFICES and heirs(context.registry, unit, context.day)
        if not received and (
            refusal := check_candidate(context, unit, ballot.about, ballot.for_year)
        ):
            return refusal
    if len(data.chosen) > tied.places:
        facts = {"allowed": tied.places, "given": len(data.chosen)}
        return Refused(Code.TOO_MANY_CHOICES, facts)
    return None


def _check_office_available(
    data: b.TieDecided, ballot: Ballot, holders: OfficeHoldersAndSeats
) -> Refused | None:
    """Check that the office is still vacant and that no chosen unit has since taken the other office."""
    if (holder := holders.blocking_holder(len(data.chosen))) is not None:
        what = Phrase.OFFICE_OF_YEAR(ballot.about, ballot.for_year, holder)
        return Refused(Code.ALREADY_DONE, {"what": what})
    both = next((unit for unit in data.chosen if unit in holders.barred), None)
    if both is not None:
        return Refused(Code.OVERLAP, {"what": Phrase.BOTH_OFFICES(both, ballot.for_year)})
    return None


def _check_title_eligibility(
    data: b.TieDecided, ballot: Ballot, context: EventContext
) -> Refused | None:
    if ballot.about in OFFICES:
        return None
    refusals = [check_eligibility(unit, ballot.about, context) for unit in data.chosen]
    if context.version >= TIE_DECISION_CHECKED_LIKE_BALLOT_SINCE:
        proposed = [
            unit
            for unit in data.chosen
            if (unit, ballot.about) in context.cycle.proposed_unit_titles
        ]
        refusals += [
            check_scoring_closed(context.cycle),
            *(check_nominee_not_already_voted_on(unit, ballot.about, context) for unit in proposed),
            check_quota_not_exhausted(ballot.about, len(data.chosen), context, ballot.name),
        ]
    return next((refusal for refusal in refusals if refusal is not None), None)


def _wrong_role_refusal(context: EventContext, *required: str) -> Refused:
    facts = {"required": list(required), "held": sorted(context.roles)}
    return Refused(Code.ROLE_REQUIRED, facts)
