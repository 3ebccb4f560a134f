"""
Rules for electing, appointing and recognising a year's chair and deputy (*Cụm trưởng, Cụm phó*), and ending their terms.

Officers belong to the state that all services share, so :mod:`thidua.deciding.evolve` applies and undoes
these events.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import Final, cast

from services.ballots.domain import officer_offers
from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_past_date,
    dependent_event_refusal,
    may_promote,
    office_occupancy,
)
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.ballot import Ballot
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.dated_officers import with_promotions
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.officers import STATUS_AFTER, OfficerDecision, day_of
from thidua.deciding.registry import Frame, Officer, members_since, more_deputies
from thidua.deciding.rule_versions import (
    DEPUTY_PROMOTED_SINCE,
    FORMER_MEMBER_ENTERED_AS_OFFICER_SINCE,
    REFILLED_SEAT_KEEPS_ELECTION_SINCE,
    RESTORED_OFFICER_HOLDS_ONE_OFFICE_SINCE,
    ROLE_FOLLOWS_CORRECTED_ELECTION_SINCE,
    TERM_ENDS_AFTER_NAMING_SINCE,
    VACATED_OFFICE_REFILLED_SINCE,
)
from thidua.deciding.steps import Steps
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import unknown_item_refusal
from thidua_server.rules.seats import OFFICES, Term, terms_by_seat
lazy from services.ballots.domain.state import Cycle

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

    An office whose holder's term was ended is vacant too. From version 11, the year's deputy can be appointed
    chair once the year has begun.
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
    is_promotable = data.office == "chair" and may_promote(
        context.registry, context.frame, context.day, context.version
    )
    return (
        (None if has_served else check_membership(context, data.unit))
        or (None if is_promotable else _check_not_in_other_office(data.office, data.unit, context))
        or check_past_date(context, data.elected_on)
        or _check_terms_end_after_naming(data, context)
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
    # From version 11, a deputy that has won the chair holds both offices until it is recognised as chair.
    may_hold_both = context.version >= DEPUTY_PROMOTED_SINCE
    return (
        check_membership(context, data.unit)
        or (None if may_hold_both else _check_not_in_other_office(data.office, data.unit, context))
        or check_past_date(context, data.decided_on)
        or _check_terms_end_after_naming(data, context)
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
        or _check_terms_end_after_naming(data, context)
        or Recorded()
    )


def _check_terms_end_after_naming(item: Events, context: EventContext) -> Refused | None:
    """Refuse a date that would end a term before its holder was named, from version 11 of the decision rules."""
    if context.version < TERM_ENDS_AFTER_NAMING_SINCE:
        return None
    elections = (context.view.cycle(context.frame.before), context.cycle)
    before = _with_days_of_votes(context.frame, elections)
    after = evolve_frame(before, context.event)
    reversed_terms = _reversed_terms(after, context) - _reversed_terms(before, context)
    if not reversed_terms:
        return None
    named_on, left_on = min(reversed_terms)
    expected = Phrase.DAY_OR_LATER(named_on)
    if day_of(item) == named_on:
        expected = Phrase.DAY_OR_EARLIER(left_on)
    return Refused(Code.DATE_INVALID, {"given": str(day_of(item)), "expected": expected})


def check_moved_elections(context: EventContext, moved: Cycle) -> Refused | None:
    """Refuse a conference's new date if a term that it began had ended by then. *moved* is its cycle with that date."""
    if context.version < TERM_ENDS_AFTER_NAMING_SINCE:
        return None
    previous = context.view.cycle(context.frame.before)
    for year in context.election_years:
        before, after = (
            _reversed_terms(_with_days_of_votes(year, (previous, cycle)), context)
            for cycle in (context.cycle, moved)
        )
        if ends := {left_on for named_on, left_on in after - before if named_on == context.day}:
            expected = Phrase.DAY_OR_EARLIER(min(ends))
            return Refused(Code.DATE_INVALID, {"given": str(context.day), "expected": expected})
    return None


def redate_elections(context: EventContext, moved: Cycle) -> Iterator[DerivedEvent]:
    """Yield an event for each election that a correction moves to its own day. *moved* is the cycle after it."""
    if context.version < ROLE_FOLLOWS_CORRECTED_ELECTION_SINCE:
        return
    previous = context.view.cycle(context.frame.before)
    for year in context.election_years:
        dated = _with_days_of_votes(year, (previous, moved))
        for (office, old), (_, new) in zip(year.appointments, dated.appointments, strict=True):
            if old.day != new.day == context.day:
                redated = b.OfficerElectionRedated(
                    office=cast("b.Office", office),
                    unit=old.unit,
                    for_year=year.year,
                    election=old.by,
                    elected_on=context.day,
                )
                yield DerivedEvent(redated, context.frame.subject)


def _with_days_of_votes(frame: Frame, cycles: Iterable[Cycle]) -> Frame:
    """
    Return *frame* with its elections on the days that their recorded votes in *cycles* have now.

    After a correction under judge version 11 or earlier, the frame still has the day that was first recorded.
    """
    days: defaultdict[tuple[str, str], list[date | None]] = defaultdict(list)
    for cycle in cycles:
        for ballot in cycle.ballots.values():
            if ballot.state != "voided" and (ballot.for_year or cycle.frame.year) == frame.year:
                for unit, day in _days_of_winners(ballot, cycle.frame.recording.steps):
                    days[ballot.about, unit].append(day)
    steps = []
    for office, step in frame.appointments:
        votes = days[office, step.unit]
        day = votes.pop(0) if votes and step.status == "elected" else None
        steps.append((office, replace(step, day=day or step.day)))
    return frame.with_only(steps)


def _days_of_winners(ballot: Ballot, steps: Steps) -> Iterator[tuple[str, date | None]]:
    """Yield each winner of a ballot, with the day of the act that decided it if that was recorded from paper."""
    acts: dict[type[EventData], Sequence[str]] = {
        b.VoteRecorded: ballot.outcome.passed if ballot.outcome else (),
        b.TieDecided: ballot.settled.chosen if ballot.settled else (),
    }
    for kind, winners in acts.items():
        step = steps.get((kind.word(), (("ballot", ballot.name),)))
        for unit in winners:
            yield unit, step.day if step and step.is_dated_by_record else None


def _reversed_terms(frame: Frame, context: EventContext) -> set[tuple[date, date]]:
    """Return the first day in and out of office of the terms that end before they begin. Earlier versions recorded such terms."""
    return {
        (term.named_on, term.left_on)
        for office in OFFICES
        for terms in terms_by_seat(context.registry, frame, office, context.version)
        for term in terms
        if term.ended_as != "refused" and term.named_on and term.left_on
        if term.left_on < term.named_on
    }


def _office_holder(office: b.Office, context: EventContext) -> Officer | None:
    frame = with_promotions(context.frame, context.version)
    return frame.chair if office == "chair" else frame.deputy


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
    frame = with_promotions(context.frame, context.version)
    steps = [one for held, one in frame.appointments if (held, one.unit) == (office, unit)]
    if steps and steps[-1].status == "ended":
        return state_fault(Phrase.TERM_ENDED, Phrase.ELECTED)
    officer = _office_holder(office, context)
    if office == "deputy" and unit in more_deputies(
        context.registry, context.frame, context.day, context.version
    ):
        officer = next(deputy for deputy in frame.further if deputy.unit == unit)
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
    return (
        refusal
        or check_past_date(context, day_of(item))
        or _check_terms_end_after_naming(item, context)
        or Recorded()
    )


def check_officer_event_changeable(
    item: Events, context: EventContext, *, withdrawing: bool
) -> Refused | None:
    """
    Check the correction or withdrawal of an event that appoints, recognises or rejects an officer, or ends its term.

    The original event must still be in force. A rejection or a term's end cannot be withdrawn once the office has
    been filled again or, from version 8 of the decision rules, while the unit holds the other office. The steps
    of a term cannot be withdrawn once it was ended, because that would undo its end too. Nor can
    a deputy's promotion once its seat has been filled again.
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
    undone = [one for one in steps[matches[-1] :] if one.unit == item.unit]
    return _check_promotion_undoable(item.office, undone, context.frame, context)


def _check_promotion_undoable(
    office: b.Office, undone: Sequence[Officer], frame: Frame, context: EventContext
) -> Refused | None:
    """Refuse to undo steps in *office* that promoted a deputy whose seat is refilled, or that its promotion rests on."""
    for terms in terms_by_seat(context.registry, frame, "deputy", context.version):
        for term in terms:
            if term.ended_as != "promoted" or term.end is None:
                continue
            if office == "deputy" and term.naming in undone:
                is_appointed = any(
                    step.by == term.end.by and step.is_naming for _, step in frame.appointments
                )
                kind = b.OfficerCarriedOver if is_appointed else b.OfficerRecognised
                return dependent_event_refusal(kind)
            if term is not terms[-1] and any(step.by == term.end.by for step in undone):
                return _later_holder_refusal(terms[-1])
    return None


def _later_holder_refusal(term: Term) -> Refused:
    kind = b.BallotOpened if term.how == "election" else b.OfficerCarriedOver
    return dependent_event_refusal(kind)


def check_election_annullable(
    annulled: b.OfficerElectionAnnulled, context: EventContext
) -> Refused | None:
    """Refuse to annul an election once its seat has a later holder, from version 11 of the decision rules."""
    if context.version < REFILLED_SEAT_KEEPS_ELECTION_SINCE:
        return None
    frame = context.view.cycle(next_year(context.frame.subject, annulled.for_year)).frame
    for terms in terms_by_seat(context.registry, frame, annulled.office, context.version):
        won = [one for one in terms if (one.unit, one.how) == (annulled.unit, "election")]
        if not won:
            continue
        if won[-1] is not terms[-1]:
            return _later_holder_refusal(terms[-1])
        undone = [step for step in (won[-1].naming, won[-1].recognition) if step]
        if refusal := _check_promotion_undoable(annulled.office, undone, frame, context):
            return refusal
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


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.OfficerCarriedOver: decide_officer_carried_over,
        b.OfficerRecognised: decide_officer_recognised,
        b.RecognitionRefused: decide_recognition_refused,
        b.OfficerTermEnded: decide_officer_term_ended,
    },
    authority_actions=officer_offers.authority_actions,
)
