"""
Rules for electing, appointing and recognising a year's chair and deputy (*Cụm trưởng, Cụm phó*), and ending their terms.

Officers belong to the state that all services share, so :mod:`thidua.deciding.evolve` applies and undoes
these events.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import Final

from services.ballots.domain.event_context import (
    DECISION_FIELDS,
    EventContext,
    check_membership,
    check_past_date,
    dependent_event_refusal,
    office_occupancy,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.ballot import Ballot
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding._officers import STATUS_AFTER, OfficerDecision
from thidua.deciding._rule_versions import (
    FORMER_MEMBER_ENTERED_AS_OFFICER_SINCE,
    RESTORED_OFFICER_HOLDS_ONE_OFFICE_SINCE,
    VACATED_OFFICE_REFILLED_SINCE,
)
from thidua.deciding.corrections import unknown_item_refusal
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Officer, members_since, more_deputies
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase

Events = OfficerDecision


def elect_officers(
    ballot: Ballot, year: int, winners: Sequence[str], votes: Mapping[str, int]
) -> list[EventData]:
    """
    Return *chair elected* or *deputy elected* for each winner of an election held in the cycle of *year*.

    Nobody publishes these events: they follow from a ballot that had its quorum, or from the decision that breaks
    its tie. The winners have the required share and the most votes (``voting.outcome.compute_outcome``).
    """
    elected = b.ChairElected if ballot.about == "chair" else b.DeputyElected
    for_year = ballot.for_year if ballot.for_year is not None else year
    return [
        elected(unit=winner, for_year=for_year, ballot=ballot.name, votes=votes[winner])
        for winner in winners
    ]


def decide_officer_carried_over(data: b.OfficerCarriedOver, context: EventContext) -> Judgement:
    """
    Validate the authority's appointment of a chair or deputy without a ballot; the office must be vacant.

    From version 2 of the decision rules, an office also counts as vacant in two more cases:

    - Its holder has merged or left.
    - The authority refused to recognise the holder, and no acting chair can call a new election.

    An office whose holder's term was ended is vacant too.
    """
    officer = _office_holder(data.office, context)
    seat = office_occupancy(
        data.office, context.frame, context.registry, context.day, context.version
    )
    if officer is not None and officer.status == "ended":
        if data.unit in seat.held:
            return Refused(
                Code.ALREADY_DONE, {"what": Phrase.OFFICE_OF_UNIT(data.office, data.unit)}
            )
        officer = None
    joins = bool(seat.held) and seat.vacant_seats > 0 and data.unit not in seat.held
    if officer is not None and not joins and not _has_vacated_office(officer, context):
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.OFFICE_OF_UNIT(data.office, officer.unit)}
        )
    has_served = context.version >= FORMER_MEMBER_ENTERED_AS_OFFICER_SINCE and (
        data.unit in members_since(context.registry, context.frame, data.elected_on)
    )
    return (
        (None if has_served else check_membership(context, data.unit))
        or _check_not_in_other_office(data.office, data.unit, context)
        or check_past_date(context, data.elected_on)
        or Recorded()
    )


def decide_officer_recognised(data: b.OfficerRecognised, context: EventContext) -> Judgement:
    """Check that the authority recognises only the officer whom the members elected (TT 07/2019 Art 6(2))."""
    officer = _find_officer(data.office, data.unit, context)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "recognised":
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.OFFICER_RECOGNISED(data.office, data.unit)}
        )
    if officer.status == "refused":
        return state_fault(b.RecognitionRefused.word(), Phrase.ELECTED)
    return (
        check_membership(context, data.unit)
        or _check_not_in_other_office(data.office, data.unit, context)
        or check_past_date(context, data.decided_on)
        or Recorded()
    )


def decide_recognition_refused(data: b.RecognitionRefused, context: EventContext) -> Judgement:
    """Validate the authority's refusal to recognise a newly elected officer, after which the members vote again."""
    officer = _find_officer(data.office, data.unit, context)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "refused":
        return Refused(Code.ALREADY_DONE, {"what": Phrase.RECOGNITION_REFUSED_TO(data.office)})
    if officer.status != "elected":
        return state_fault(officer.status, Phrase.ELECTED)
    return check_past_date(context, data.decided_on) or Recorded()


def decide_officer_term_ended(data: b.OfficerTermEnded, context: EventContext) -> Judgement:
    """Validate the authority's decision to end the term of a member that holds the office."""
    officer = _find_officer(data.office, data.unit, context)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "refused":
        return state_fault(b.RecognitionRefused.word(), Phrase.ELECTED)
    return (
        check_membership(context, data.unit)
        or check_past_date(context, data.ended_on)
        or Recorded()
    )


def _office_holder(office: b.Office, context: EventContext) -> Officer | None:
    return context.frame.chair if office == "chair" else context.frame.deputy


def _steps_of(office: b.Office, context: EventContext) -> list[Officer]:
    """Return the changes of status in *office* that are in force, oldest first."""
    return [officer for held, officer in context.frame.appointments if held == office]


def _has_vacated_office(officer: Officer, context: EventContext) -> bool:
    if context.version < VACATED_OFFICE_REFILLED_SINCE:
        return False
    if officer.status == "refused":
        return context.acting is None
    return officer.unit not in context.members


def _find_officer(office: b.Office, unit: str, context: EventContext) -> Officer | Refused:
    """Return the officer record of *unit* for *office*, or a refusal if the unit does not hold that office."""
    steps = [one for one in _steps_of(office, context) if one.unit == unit]
    if steps and steps[-1].status == "ended":
        return state_fault(Phrase.TERM_ENDED, Phrase.ELECTED)
    officer = _office_holder(office, context)
    if office == "deputy" and unit in more_deputies(
        context.registry, context.frame, context.day, context.version
    ):
        officer = next(deputy for deputy in context.frame.further if deputy.unit == unit)
    if officer is None:
        elected = b.ChairElected if office == "chair" else b.DeputyElected
        return state_fault(Phrase.NO_OFFICER(office), elected.word())
    if officer.unit != unit:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.OFFICE_ELECTED(office), "given": unit}
        )
    return officer


def _check_not_in_other_office(
    office: b.Office, unit: str, context: EventContext
) -> Refused | None:
    """Refuse a unit that already holds the year's other office."""
    other: b.Office = "deputy" if office == "chair" else "chair"
    holder = _office_holder(other, context)
    further = (
        more_deputies(context.registry, context.frame, context.day, context.version)
        if other == "deputy"
        else ()
    )
    if unit not in further and (holder is None or not holder.is_in_office or holder.unit != unit):
        return None
    return Refused(Code.OVERLAP, {"what": other, "given": unit})


def judge_correction(item: Events, context: EventContext) -> Judgement:
    """Validate a correction, which can change the date and the documents cited but not who holds the office."""
    refusal = check_officer_event_changeable(item, context, withdrawing=False)
    return refusal or check_past_date(context, _stated_day(item)) or Recorded()


def _stated_day(item: Events) -> date:
    if isinstance(item, b.OfficerCarriedOver):
        return item.elected_on
    if isinstance(item, b.OfficerTermEnded):
        return item.ended_on
    return item.decided_on


def check_officer_event_changeable(
    item: Events, context: EventContext, *, withdrawing: bool
) -> Refused | None:
    """
    Check the correction or withdrawal of an event that appoints, recognises or rejects an officer, or ends its term.

    The original event must still be in force. A rejection or a term's end cannot be withdrawn once the office has
    been filled again or, from version 8 of the decision rules, while the unit holds the other office. The steps
    of a term cannot be withdrawn once it was ended, because that would undo its end too.
    """
    steps = _steps_of(item.office, context)
    step = (item.unit, STATUS_AFTER[type(item)])
    matches = [index for index, held in enumerate(steps) if (held.unit, held.status) == step]
    if not matches:
        return unknown_item_refusal(item)
    if not withdrawing:
        return None
    later = steps[matches[-1] + 1 :]
    if isinstance(item, b.RecognitionRefused | b.OfficerTermEnded):
        return _check_seat_can_be_restored(item, later, context)
    if any((one.unit, one.status) == (item.unit, "ended") for one in later):
        return dependent_event_refusal(b.OfficerTermEnded)
    return None


def _check_seat_can_be_restored(
    item: Events, later: Sequence[Officer], context: EventContext
) -> Refused | None:
    statuses = {officer.status for officer in later}
    if "elected" in statuses:
        return dependent_event_refusal(b.BallotOpened)
    if "carried-over" in statuses:
        return dependent_event_refusal(b.OfficerCarriedOver)
    if context.version >= RESTORED_OFFICER_HOLDS_ONE_OFFICE_SINCE:
        return _check_not_in_other_office(item.office, item.unit, context)
    return None


def authority_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield the actions that recognise, reject or appoint a cluster's officers, or end their terms.

    Appointing an officer is a required task while no unit acts as chair.
    """
    subject, today = context.frame.subject, context.day
    by_vote = context.cluster_organisation.leadership == "vote"
    further = {holder.unit: holder for holder in context.frame.further}
    deputies = more_deputies(context.registry, context.frame, today, context.version)
    officers = {holder.unit for holder in (context.frame.chair, context.frame.deputy) if holder}
    officers.update(deputies)
    members = context.members
    free = [unit for unit in members if unit not in officers]
    # In a cluster of two, only a former officer may be left to appoint.
    free += [
        holder.unit
        for holder in (context.frame.deputy, context.frame.chair)
        if holder and holder.status == "ended" and holder.unit in members
    ]
    for office in OFFICES:
        officer = context.frame.chair if office == "chair" else context.frame.deputy
        for unit in free[:1]:
            carried = b.OfficerCarriedOver(office=office, unit=unit, elected_on=today, basis=TEXT)
            vacant = office == "chair" and context.acting is None
            vacant = vacant or (officer is None and not by_vote)
            input_fields = frozenset({"unit", "elected_on", "basis"})
            yield Offer(carried, subject, input_fields, is_required=vacant)
        others = [further[unit] for unit in deputies] if office == "deputy" else []
        for holder in (*([officer] if officer else []), *others):
            recognised = b.OfficerRecognised(
                office=office, unit=holder.unit, decision=TEXT, decided_on=today
            )
            yield Offer(
                recognised, subject, DECISION_FIELDS, is_required=holder.status == "elected"
            )
            refused = b.RecognitionRefused(
                office=office, unit=holder.unit, reason=TEXT, decided_on=today
            )
            yield Offer(refused, subject, frozenset({"reason", "decided_on"}))
            if _may_still_act(context):
                ended = b.OfficerTermEnded(
                    office=office, unit=holder.unit, ended_on=today, decision=TEXT, reason=TEXT
                )
                yield Offer(ended, subject, frozenset({"ended_on", "decision", "reason"}))


def _may_still_act(context: EventContext) -> bool:
    """Return whether the year's officers may still act: in their own year, or until the next one's chair is confirmed."""
    frame = context.frame
    successor = context.view.cycle(next_year(frame.subject, frame.year + 1)).frame.chair
    return not frame.closed or successor is None or successor.status in {"elected", "refused"}


TOPIC: Final = Topic[Events](
    rules={
        b.OfficerCarriedOver: decide_officer_carried_over,
        b.OfficerRecognised: decide_officer_recognised,
        b.RecognitionRefused: decide_recognition_refused,
        b.OfficerTermEnded: decide_officer_term_ended,
    },
    authority_actions=authority_actions,
)
