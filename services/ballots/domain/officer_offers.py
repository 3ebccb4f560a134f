"""The actions with which the authority names and recognises a year's officers, or ends their terms."""

from collections.abc import Iterator

from services.ballots.domain.conference.standing import seats_of
from services.ballots.domain.event_context import DECISION_FIELDS, EventContext
from thidua.contracts import ballots as b
from thidua.deciding.offers import TEXT, Offer
from thidua_server.rules.seats import OFFICES, Seat, seats_on


def authority_actions(context: EventContext) -> Iterator[Offer]:
    """Yield the actions that recognise, reject or appoint a cluster's officers, or end their terms."""
    seats = seats_of(context)
    holders = {seat.holder for seat in seats}
    leavers = {seat.leaver for seat in seats}
    # In a cluster of two, only a former officer may be left to appoint.
    free = sorted((one for one in context.members if one not in holders), key=leavers.__contains__)
    for office in OFFICES:
        own = [seat for seat in seats if seat.office == office]
        for unit in free[:1]:
            named = b.OfficerCarriedOver(
                office=office, unit=unit, elected_on=context.day, basis=TEXT
            )
            yield Offer(
                named,
                context.frame.subject,
                frozenset({"unit", "elected_on", "basis"}),
                is_required=any(seat.requires("appointment") for seat in own),
            )
        for seat in reversed(own):
            yield from _holder_actions(seat, context)


def _holder_actions(seat: Seat, context: EventContext) -> Iterator[Offer]:
    subject = context.frame.subject
    today = context.day
    if seat.term is None:
        return
    office = seat.office
    unit = seat.term.unit
    recognised = b.OfficerRecognised(office=office, unit=unit, decision=TEXT, decided_on=today)
    yield Offer(recognised, subject, DECISION_FIELDS, is_required=seat.requires("recognition"))
    refused = b.RecognitionRefused(office=office, unit=unit, reason=TEXT, decided_on=today)
    yield Offer(refused, subject, frozenset({"reason", "decided_on"}))
    if _may_still_act(context):
        ended = b.OfficerTermEnded(
            office=office, unit=unit, ended_on=today, decision=TEXT, reason=TEXT
        )
        yield Offer(ended, subject, frozenset({"ended_on", "decision", "reason"}))


def _may_still_act(context: EventContext) -> bool:
    """Return whether the year's officers may still act: in their own year, or until the next one's chair is confirmed."""
    frame, following = context.election_years
    if not frame.closed:
        return True
    chair, *_ = seats_on(
        context.registry, following, frame, context.day, context.version, has_met=False
    )
    return not any(term.recognition or term.how != "election" for term in chair.terms)
