"""The judge of the units service: the checks common to all events, after which their topic decides."""

from datetime import datetime
from functools import partial
from typing import Final, cast

from services.units.domain import recheck, remedies
from services.units.domain.event_context import (
    CycleContext,
    RegistryContext,
    check_registry_publisher,
    cycle_context,
    registry_context,
)
from services.units.domain.offers import available_actions
from services.units.domain.registry import remedies as registry_remedies
from services.units.domain.registry import shared_units
from services.units.domain.state import (
    REGISTRY_TOPIC_OF,
    TOPIC_OF,
    TRACKED_EVENTS,
    Cycle,
    initial_cycle,
)
from thidua.contracts import Event
from thidua.contracts import units as u
from thidua.deciding import Judge, Judgement, Recorded, Refused, View, with_officer_names
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.rule_versions import AMENDMENT_KEEPS_PUBLISHED_RANKINGS_SINCE
from thidua_server.rules.corrections import check_correction_allowed
from thidua_server.rules.last_checks import after_last_checks
from thidua_server.rules.recording import with_on_behalf_recording


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse *event*.

    Every event gets one of these two results, whatever the current state.
    """
    decision = _reach_verdict(event, view, rx)
    if isinstance(decision, Refused) or not isinstance(event.data, u.RegistryEvent):
        return decision
    context = registry_context(event, view, rx)
    copies = tuple(shared_units.shared_unit_update_events(context))
    marks = recheck.rechecks_of_closed_years(context, copies)
    return Recorded((*decision.follows, *copies, *marks))


def _reach_verdict(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """Decide *event*, without what a change to the registry causes in other registries and in closed years."""
    if refusal := check_correction_allowed(event, view.version):
        return refusal
    data = cast("u.UnitsEvent", event.data)
    if isinstance(data, u.RegistryEvent):
        context = registry_context(event, view, rx)
        decision = (
            check_registry_publisher(context)
            or shared_units.check_other_authorities_units(context)
            or _decide_registry_change(data, context, view)
        )
        return after_last_checks(decision, event, view)
    year_context = cycle_context(event, view, rx)
    judgement = _decide_cycle_event(data, year_context)
    judgement = after_last_checks(judgement, event, view)
    if isinstance(judgement, Recorded):
        return judgement
    return with_officer_names(
        judgement,
        year_context.registry,
        year_context.frame,
        year_context.previous_year,
        year_context.day,
        view.version,
    )


def _decide_registry_change(
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    """
    Decide whether to record or refuse a registry event, which may be a correction of an earlier one.

    An amended regulation or cluster organisation is refused if it would contradict a published ranking.
    """
    if context.event.correction is not None:
        rule = partial(_decide_registry_event, data, view=view)
        return registry_remedies.judge_correction(data, context, view, rule)
    judgement = _decide_registry_event(data, context, view)
    is_amendment = type(data) in {u.RegulationIssuedV4, u.ClusterOrganised}
    if (
        is_amendment
        and isinstance(judgement, Recorded)
        and context.version >= AMENDMENT_KEEPS_PUBLISHED_RANKINGS_SINCE
    ):
        return (
            registry_remedies.check_published_rankings_unaffected(data, context, view) or judgement
        )
    return judgement


def _decide_registry_event(
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    if isinstance(data, u.RegistryEventWithdrawn):
        return registry_remedies.judge_withdrawal(data, context, view)
    return REGISTRY_TOPIC_OF[type(data)].rules[type(data)](data, context)


def _decide_cycle_event(data: u.UnitsCycleEvent, context: CycleContext) -> Judgement:
    if isinstance(data, u.CycleEventWithdrawn):
        return remedies.judge_withdrawal(data, context)
    if context.event.correction is not None:
        return remedies.judge_correction(data, context)
    return TOPIC_OF[type(data)].rules[type(data)](data, context)


def is_cycle_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the cycle."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        service="units",
        version=NEWEST,
        start=initial_cycle,
        judge=judge_event,
        evolve=Cycle.after,
        due=recheck.due_recheck,
        parsed_event_types=TRACKED_EVENTS,
        offers=available_actions,
        is_finished=is_cycle_closed,
        verdict=_reach_verdict,
    ),
    remedies.remove_upheld_record,
)
