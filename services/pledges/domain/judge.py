"""The judge (decider) of the pledges service: rules for movements and pledges, and the events derived from them."""

from __future__ import annotations

from datetime import datetime
from typing import Final, assert_never, cast

from services.pledges.domain import movement, pledge, remedies
from services.pledges.domain.derived_events import (
    due_derived_events,
    next_timer_deadline,
    pledge_members,
)
from services.pledges.domain.offers import available_actions
from services.pledges.domain.state import (
    TRACKED_EVENTS,
    Cycle,
    cycle_with_targets,
    cycle_without_event,
    evolve_cycle_state,
    initial_cycle,
)
from thidua.contracts import Event
from thidua.contracts import pledges as p
from thidua.contracts.base import OwnEvent
from thidua.deciding import (
    Judge,
    Judgement,
    Recorded,
    Refused,
    View,
    merged_fault,
    naming_officers,
    role_fault,
    role_required,
    stale_fault,
)
from thidua.deciding._recording import with_on_behalf_recording
from thidua.deciding.corrections import check_correction_allowed, unknown_item_refusal
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import (
    Registry,
    local_day,
    roles_held,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse *event*.

    Every event gets one of these two results, whatever the state of the cluster's year.
    """
    if refusal := check_correction_allowed(event):
        return refusal
    registry = view.registry(event.subject)
    data = cast("p.PledgesEvent", event.data)
    if isinstance(data, p.MovementApproved):
        roles = roles_held(event.source, registry, None, None, local_day(rx))
        return role_fault(event, roles, None) or _validate_campaign_approval(
            data, event, registry, rx, view.version
        )
    cycle = cycle_with_targets(view, event.subject)
    if not cycle.frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": event.subject})
    if cycle.frame.closed:
        facts = {"given": event.subject, "date": str(cycle.frame.closed_on)}
        return Refused(Code.CYCLE_CLOSED, facts)
    before, day, version = view.cycle(cycle.frame.before).frame, local_day(rx), view.version
    roles = roles_held(event.source, registry, cycle.frame, before, day, version)
    judgement: Judgement | None = (
        merged_fault(event, registry, day)
        or role_fault(event, roles, cycle.frame.year)
        or _check_publisher_acts_for_own_unit(event)
    )
    if isinstance(data, p.PledgeEventWithdrawn):
        judgement = judgement or remedies.judge_withdrawal(data, event, cycle, roles)
    else:
        rule = _validate_cycle_event if event.correction is None else _validate_correction
        judgement = judgement or rule(data, cycle, view, rx)
    return naming_officers(judgement, registry, cycle.frame, before, day, version)


def _validate_campaign_approval(
    data: p.MovementApproved, event: Event, registry: Registry, rx: datetime, version: int
) -> Judgement:
    if event.correction is not None and data.year not in registry.movements:
        return unknown_item_refusal(data)
    if event.correction is None and data.year in registry.movements:
        return Refused(Code.ALREADY_DONE, {"what": Fact.MOVEMENT_OF_YEAR(data.year)})
    return (
        pledge.check_date_not_in_future(data.decided_on, rx)
        or stale_fault(data.decided_on, data.year, version)
        or Recorded()
    )


def _validate_correction(
    data: p.PledgesCycleEvent, cycle: Cycle, view: View[Cycle], rx: datetime
) -> Judgement:
    """Validate a correction like a new event of its type, as if the event that it corrects had not been recorded."""
    rest = cycle_without_event(cycle, data)
    if rest is None:
        return unknown_item_refusal(data)
    if isinstance(data, p.PledgeSent) and data.version == cycle.pledge_version:
        # The original was already checked against the deadline and the answers.
        return Recorded()
    judgement = remedies.check_inspection_has_no_dependent_events(
        data, cycle
    ) or _validate_cycle_event(data, rest, view, rx)
    # A corrected answer does not conclude the pledge a second time.
    return Recorded() if isinstance(judgement, Recorded) else judgement


def _validate_cycle_event(  # noqa: PLR0911 - one line per event
    data: p.PledgesCycleEvent, cycle: Cycle, view: View[Cycle], rx: datetime
) -> Judgement:
    registry, version = view.registry(cycle.frame.subject), view.version
    match data:
        case p.MovementLaunched():
            return _duplicate_action_refusal(Fact.MOVEMENT) if cycle.launched else Recorded()
        case p.PledgeDraftedV2():
            return pledge.validate_pledge_draft(data, cycle, view, rx)
        case p.PledgeSigned() | p.PledgeDeclined():
            return pledge.validate_pledge_signature_or_decline(data, cycle, registry, rx, version)
        case p.PledgeSent():
            return pledge.validate_pledge_submission(data, cycle, registry, rx, version)
        case p.TargetRevisedV2():
            return pledge.validate_target_revision(data, cycle, registry, rx, version)
        case p.TargetResultReportedV2():
            return pledge.validate_target_result(data, cycle, registry, rx, version)
        case p.ExampleReported():
            return movement.validate_good_practice_report(data, cycle)
        case p.ExampleFollowed() | p.ExampleAdopted():
            return movement.validate_good_practice_follow_up(data, cycle)
        case p.InspectionPlanned():
            members = pledge_members(registry, cycle.frame, local_day(rx), version)
            return movement.validate_inspection_planned_event(data, cycle, members)
        case p.InspectionRecorded():
            return movement.validate_inspection_recorded_event(data, cycle, local_day(rx))
        case p.ShortcomingMended():
            return movement.validate_shortcoming_fixed_event(data, cycle)
        case OwnEvent() | p.PledgeEventWithdrawn():
            return role_required(data.ROLES, frozenset())
        case _:
            assert_never(data)


def _check_publisher_acts_for_own_unit(event: Event) -> Refused | None:
    """Refuse an event that a member publishes on behalf of another unit."""
    unit = getattr(event.data, "unit", None)
    if unit is None or unit == event.unit:
        return None
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Fact.UNIT_SOURCE(unit)], "held": [event.source]}
    )


def _duplicate_action_refusal(what: str) -> Refused:
    return Refused(Code.ALREADY_DONE, {"what": what})


def is_cycle_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the cycle."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        "pledges",
        NEWEST,
        initial_cycle,
        judge_event,
        evolve_cycle_state,
        due_derived_events,
        next_timer_deadline,
        TRACKED_EVENTS,
        available_actions,
        is_cycle_closed,
    )
)
"""The pure decision logic of the pledges service."""
