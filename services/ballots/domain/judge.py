"""
The judge of the ballots service: the checks common to all events, after which their topic decides.

It also produces the events that the service derives itself, such as the closing of an expired ballot.
"""

from collections.abc import Iterable
from datetime import date, datetime
from typing import Final, cast

from services.ballots.domain import officers
from services.ballots.domain.awards.award_basis import check_existing_awards_remain_valid
from services.ballots.domain.conference import amendments, meeting
from services.ballots.domain.event_context import EventContext, build_event_context
from services.ballots.domain.nominations.eligibility_rules import (
    pending_eligibility_events,
    without_later_suspensions,
)
from services.ballots.domain.recheck.comparison import due_rechecks
from services.ballots.domain.state import (
    TOPIC_OF,
    TOPICS,
    TRACKED_EVENTS,
    Cycle,
    evolve_cycle_state,
    initial_cycle,
)
from services.ballots.domain.voting import lifecycle
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import secret_ballots as s
from thidua.contracts.base import DerivedEventData
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import (
    DerivedEvent,
    Judge,
    Judgement,
    Recorded,
    Refused,
    View,
    role_required,
    with_officer_names,
)
from thidua.deciding.frozen import replace
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import NOTHING, Offer, hypothetical_event
from thidua.deciding.registry import Registry, heirs, roles_held
from thidua.deciding.rule_versions import (
    FORMER_MEMBER_OR_SUCCESSOR_SENDS_DOSSIER_SINCE,
    LATER_SUSPENSIONS_DISREGARDED_SINCE,
)
from thidua_server.rules.corrections import (
    check_correction_allowed,
    check_publisher_may_withdraw,
)
from thidua_server.rules.last_checks import after_last_checks
from thidua_server.rules.publisher_checks import check_cycle_open, check_own_unit, check_publisher
from thidua_server.rules.recording import with_on_behalf_recording
from thidua_server.rules.topic import actions_of_topics

_ALLOWED_AFTER_CLOSE: Final = (
    b.AwardDecidedV2,
    b.AwardRefused,
    b.AwardRevoked,
    b.AwardDowngraded,
    b.ResultNotified,
    b.OfficerRecognised,
    b.RecognitionRefused,
    b.OfficerTermEnded,
    b.TypingErrorConfirmed,
    c.CommendationDecided,
    c.CommendationRefused,
    c.CommendationRevoked,
    s.KeyShareDestroyed,
)
"""The events allowed after the year is closed: the authority's later decisions and the destruction of key shares."""
_UNIT_DOSSIER_EVENTS: Final = b.DossierSubmitted | b.DossierCompleted
"""The dossier events that a unit publishes on its own behalf."""


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse an event.

    Every event gets one of these two results, whatever the state of the cluster's year.
    """
    if refusal := check_correction_allowed(event, view.version):
        return refusal
    frame = view.cycle(event.subject).frame
    refusal = check_cycle_open(frame)
    if refusal and not (
        frame.opened and isinstance(_target_event_data(event), _ALLOWED_AFTER_CLOSE)
    ):
        return refusal
    context, version = build_event_context(event, view, rx), view.version
    if event.stated is not None and version >= LATER_SUSPENSIONS_DISREGARDED_SINCE:
        then = without_later_suspensions(context.cycle, context.registry, event.stated, version)
        context = replace(context, cycle=then)
    cycle, registry, before, day = (
        context.cycle,
        context.registry,
        context.previous_year,
        context.day,
    )
    roles = _publisher_roles(
        event, cycle, roles_held(event.source, registry, frame, before, day, version)
    )
    if (
        version >= FORMER_MEMBER_OR_SUCCESSOR_SENDS_DOSSIER_SINCE
        and _is_dossier_of_unit_or_predecessor(event, registry, day)
    ):
        roles |= {Role.MEMBER}
    if event.onbehalfof is None and cycle.typing_errors.is_own_count(event, version):
        # Another unit may have taken over the conference since.
        roles |= {Role.PRESIDING}
    former_officers = context.former_officers
    if event.unit in former_officers:
        roles -= {Role.PRESIDING}
    context = replace(context, roles=roles)
    judgement = _check_publisher(context) or _decide_by_topic(context)
    judgement = after_last_checks(judgement, event, view)
    if isinstance(judgement, Recorded):
        return judgement
    presiding = _presiding_unit(event, cycle)
    if presiding in former_officers:
        presiding = None
    return with_officer_names(judgement, registry, frame, before, day, version, presiding)


def _target_event_data(event: Event) -> EventData | None:
    """Return the data of the event that a withdrawal refers to; for any other event, return its own data."""
    return (
        withdrawn_event_data(event.data)
        if isinstance(event.data, b.BallotEventWithdrawn)
        else event.data
    )


def _decide_by_topic(context: EventContext) -> Judgement:
    match data := context.event.data:
        case DerivedEventData():
            # Only the service itself generates these, so no topic has a rule for them.
            return role_required(data.ROLES, context.roles)
        case b.BallotEventWithdrawn():
            return _decide_withdrawal(data, context)
        case _ if context.event.correction is not None:
            return _decide_correction(data, context)
        case _:
            return TOPIC_OF[type(data)].rules[type(data)](data, context)


def _decide_withdrawal(data: b.BallotEventWithdrawn, context: EventContext) -> Judgement:
    """
    Validate the withdrawal of a recorded event.

    Withdrawing a ballot also derives the events that void it if it is running, or that remove the officers it
    elected.
    """
    item = cast("EventData", withdrawn_event_data(data))
    if not _is_dossier_of_unit_or_predecessor(context.event, context.registry, context.day) and (
        refusal := check_publisher_may_withdraw(context.event, item, context.roles)
    ):
        return refusal
    # Officers are in the frame, which thidua.deciding undoes for all services, so their topic has no undo.
    if isinstance(item, officers.Events):
        return (
            officers.check_officer_event_changeable(item, context, withdrawing=True) or Recorded()
        )
    topic = TOPIC_OF[type(item)]
    if refusal := topic.check_withdrawal(item, context.cycle, context):
        return refusal
    after = replace(context, cycle=topic.undo(context.cycle, item) or context.cycle)
    refusal = check_existing_awards_remain_valid(context, after)
    effects = lifecycle.annulment_events(item, data, context.cycle)
    for effect in effects:
        if isinstance(effect, b.OfficerElectionAnnulled):
            refusal = refusal or officers.check_election_annullable(effect, context)
    return refusal or Recorded(tuple(DerivedEvent(one, context.frame.subject) for one in effects))


def _decide_correction(item: EventData, context: EventContext) -> Judgement:
    """Validate a correction as if it were a new event and the original had never been recorded."""
    # These cannot be decided as new events: later events rest on the original, and only some fields may change.
    if isinstance(item, officers.Events):
        return officers.judge_correction(item, context)
    if isinstance(item, amendments.Events):
        return amendments.judge_correction(item, context)
    judgement = TOPIC_OF[type(item)].decide_correction(
        item, context.cycle, context, lambda cycle: replace(context, cycle=cycle)
    )
    if isinstance(judgement, Refused):
        return judgement
    after = replace(context, cycle=evolve_cycle_state(context.cycle, context.event))
    return check_existing_awards_remain_valid(context, after) or judgement


def _check_publisher(context: EventContext) -> Refused | None:
    """
    Check that the publishing unit or authority may publish this event.

    The event is refused if the publisher has merged into another unit, lacks the required role, or submits
    the dossier of an unrelated unit.
    """
    event, roles, registry = context.event, context.roles, context.registry
    if refusal := check_publisher(event, registry, roles, context.frame, context.day):
        return refusal
    if Role.AUTHORITY in roles or not isinstance(event.data, _UNIT_DOSSIER_EVENTS):
        return None
    if (
        context.version >= FORMER_MEMBER_OR_SUCCESSOR_SENDS_DOSSIER_SINCE
        and _is_dossier_of_unit_or_predecessor(event, registry, context.day)
    ):
        return None
    return check_own_unit(event)


def _is_dossier_of_unit_or_predecessor(event: Event, registry: Registry, day: date) -> bool:
    """
    Return whether the event is about the publisher's own award dossier or one that it inherited in a merger.

    Only events that submit or complete a dossier qualify. The publisher need not still be a member of the
    cluster.
    """
    data = _target_event_data(event)
    return isinstance(data, _UNIT_DOSSIER_EVENTS) and event.unit in heirs(registry, data.unit, day)


def _presiding_unit(event: Event, cycle: Cycle) -> str | None:
    """Return the unit that presides over the conference which *event* concerns, directly or through a ballot."""
    ballot = cycle.ballots.get(getattr(event.data, "ballot", ""))
    name = getattr(event.data, "conference", None) or (ballot.conference if ballot else None)
    conference = cycle.conferences.get(name or "")
    return None if conference is None else conference.presiding


def _publisher_roles(event: Event, cycle: Cycle, general_roles: frozenset[Role]) -> frozenset[Role]:
    """Return the publisher's general roles plus any presiding, counting board and trustee roles in this cycle."""
    roles = set(general_roles)
    unit = event.unit
    for conference in cycle.conferences.values():
        if unit is not None and conference.presiding == unit:
            roles.add(Role.PRESIDING)
        if any(member.unit == unit for member in conference.board):
            roles.add(Role.BOARD)
    if any(
        event.source == seat.source
        for election in cycle.elections.values()
        for seat in election.keys.seats
    ):
        roles.add(Role.TRUSTEE)
    return frozenset(roles)


def due_derived_events(view: View[Cycle], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
    """
    Return the events that the service must now generate itself.

    They close or void a ballot whose time has run out, update the units' eligibility for titles, or mark
    the results that the facts have changed.
    """
    cycle = view.cycle(subject)
    if not cycle.frame.opened:
        return ()
    for ballot in cycle.ballots.values():
        expires_at = lifecycle.ballot_expiry_time(ballot, cycle, view.version)
        if expires_at is not None and expires_at <= rx:
            expiry_events = lifecycle.expire_ballot(ballot, cycle, view, rx)
            return tuple(replace(derived, cause=ballot.opened_by) for derived in expiry_events)
    return pending_eligibility_events(view, subject) or due_rechecks(view, subject, rx)


def next_timer_deadline(view: View[Cycle], subject: str) -> datetime | None:
    """Return the next time at which a ballot closes, or at which a secret ballot's decryption deadline passes."""
    cycle = view.cycle(subject)
    ends = (
        lifecycle.ballot_expiry_time(ballot, cycle, view.version)
        for ballot in cycle.ballots.values()
    )
    return min((moment for moment in ends if moment is not None), default=None)


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime, kind: type[EventData] | None = None
) -> Iterable[Offer]:
    """
    Return the actions that the unit or authority *source* might take in the cycle *subject*.

    If the event type *kind* is given, actions of other types may be left out.
    """
    if "/" not in subject or not view.cycle(subject).frame.opened:
        return ()
    context = build_event_context(hypothetical_event(source, subject, rx, NOTHING), view, rx)
    unit = context.event.unit
    # The authority still decides on awards after the year is closed.
    if unit is not None and context.frame.closed:
        return ()
    leads = unit is not None and (
        meeting.conference_presided_by_unit(context) is not None or unit == context.acting
    )
    # A topic offers the authority only its own events, whereas the chair's actions cross topics.
    topics = (TOPIC_OF[kind],) if unit is None and kind in TOPIC_OF else TOPICS
    return actions_of_topics(topics, context, unit, is_chair=leads)


def is_cycle_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the year."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        service="ballots",
        version=NEWEST,
        start=initial_cycle,
        judge=judge_event,
        evolve=evolve_cycle_state,
        due=due_derived_events,
        next_deadline=next_timer_deadline,
        parsed_event_types=TRACKED_EVENTS,
        offers=available_actions,
        is_finished=is_cycle_closed,
    )
)
"""The pure decision logic of the ballots service."""
