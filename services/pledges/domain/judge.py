"""The judge of the pledges service: the checks common to all events, after which their topic decides."""

from collections.abc import Iterator
from datetime import datetime
from typing import Final, cast

from services.pledges.domain import movement
from services.pledges.domain.context import Context
from services.pledges.domain.pledge.derived_events import due_derived_events, next_timer_deadline
from services.pledges.domain.pledge.targets import cycle_with_targets
from services.pledges.domain.state import (
    TOPIC_OF,
    TOPICS,
    TRACKED_EVENTS,
    Cycle,
    evolve_cycle_state,
    initial_cycle,
)
from thidua.clock import local_day
from thidua.contracts import Event, EventData, Role
from thidua.contracts import pledges as p
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import (
    Judge,
    Judgement,
    Recorded,
    View,
    check_required_role,
    with_officer_names,
)
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import Offer
from thidua.deciding.registry import acting_chair, roles_held
from thidua_server.rules.corrections import (
    check_correction_allowed,
    check_publisher_may_withdraw,
    unknown_item_refusal,
)
from thidua_server.rules.last_checks import after_last_checks
from thidua_server.rules.publisher_checks import check_cycle_open, check_own_unit, check_publisher
from thidua_server.rules.recording import with_on_behalf_recording
from thidua_server.rules.topic import actions_of_topics


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse *event*.

    Every event gets one of these two results, whatever the state of the cluster's year.
    """
    if refusal := check_correction_allowed(event):
        return refusal
    registry = view.registry(event.subject)
    data = cast("p.PledgesEvent", event.data)
    # The approval belongs to the registry, so there is no cycle from which to build a topic's context.
    if isinstance(data, p.MovementApproved):
        roles = roles_held(event.source, registry, None, None, local_day(rx))
        decision = check_required_role(event, roles, None) or movement.decide_movement_approved(
            data, event, registry, rx, view.version
        )
        return after_last_checks(decision, event, view)
    cycle = cycle_with_targets(view, event.subject)
    if refusal := check_cycle_open(cycle.frame):
        return refusal
    before, day, version = view.cycle(cycle.frame.before).frame, local_day(rx), view.version
    roles = roles_held(event.source, registry, cycle.frame, before, day, version)
    judgement = (
        check_publisher(event, registry, roles, cycle.frame, day)
        or check_own_unit(event)
        or _decide_by_topic(event, Context(cycle, view, rx), roles)
    )
    judgement = after_last_checks(judgement, event, view)
    return with_officer_names(judgement, registry, cycle.frame, before, day, version)


def _decide_by_topic(event: Event, context: Context, roles: frozenset[Role]) -> Judgement:
    data = event.data
    if isinstance(data, p.PledgeEventWithdrawn):
        return _decide_withdrawal(data, event, context, roles)
    if event.correction is not None:
        return _decide_correction(data, context)
    return TOPIC_OF[type(data)].rules[type(data)](data, context)


def _decide_correction(data: EventData, context: Context) -> Judgement:
    """Validate a correction like a new event of its type, as if the event that it corrects had not been recorded."""
    judgement = TOPIC_OF[type(data)].decide_correction(
        data,
        context.cycle,
        context,
        lambda cycle: Context(cycle, context.view, context.rx, is_correction=True),
    )
    # A corrected answer does not conclude the pledge a second time.
    return Recorded() if isinstance(judgement, Recorded) else judgement


def _decide_withdrawal(
    data: p.PledgeEventWithdrawn, event: Event, context: Context, roles: frozenset[Role]
) -> Judgement:
    """
    Validate the withdrawal of a recorded event.

    The event must still be in force. It cannot be withdrawn if the ranking or a later event depends on it.
    """
    item = cast("EventData", withdrawn_event_data(data))
    if refusal := check_publisher_may_withdraw(event, item, roles):
        return refusal
    topic = TOPIC_OF.get(type(item))
    if topic is None:
        return unknown_item_refusal(item)
    return topic.check_withdrawal(item, context.cycle, context) or Recorded()


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterator[Offer]:
    """Yield the actions that the unit or authority *source* might take in the cycle or registry *subject*."""
    if "/" not in subject:
        yield from movement.available_approval_actions(subject, local_day(rx))
        return
    cycle = cycle_with_targets(view, subject)
    if not cycle.frame.opened or cycle.frame.closed:
        return
    context = Context(cycle, view, rx)
    unit = source.removeprefix("/units/") if source.startswith("/units/") else None
    is_chair = unit is not None and unit == _acting_chair(context)
    yield from actions_of_topics(TOPICS, context, unit, is_chair=is_chair)


def _acting_chair(context: Context) -> str | None:
    frame, view = context.cycle.frame, context.view
    previous_year = view.cycle(frame.before).frame
    return acting_chair(context.registry, frame, previous_year, context.day, view.version)


def is_cycle_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the cycle."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        service="pledges",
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
"""The pure decision logic of the pledges service."""
