"""
The actions that the units service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from collections.abc import Iterator
from datetime import datetime

from services.units.domain.event_context import (
    RegistryContext,
    build_action_with_editable_fields,
    cycle_context,
    registry_context,
)
from services.units.domain.honours import available_honour_actions
from services.units.domain.keys.signing_keys import (
    available_delegate_action,
    available_first_key_actions,
    available_key_actions,
    available_own_key_actions,
    key_registration,
)
from services.units.domain.recording import available_recording_actions
from services.units.domain.registry.clusters import (
    available_actions_for_cluster,
    available_cluster_actions,
)
from services.units.domain.registry.departments import available_unit_actions
from services.units.domain.registry.shared_units import available_unit_sharing_actions
from services.units.domain.rulebook.regulation import available_yearly_rule_actions
from services.units.domain.state import TOPICS, Cycle
from services.units.domain.takedowns import available_erasure_action
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.deciding import View
from thidua.deciding.offers import NOTHING, TEXT, Offer, hypothetical_event
from thidua_server.rules.topic import actions_of_topics


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterator[Offer]:
    """Yield the actions that the unit or authority *source* might take in the cycle or registry *subject*."""
    event = hypothetical_event(source, subject, rx, NOTHING)
    if "/" not in subject:
        yield from available_registry_actions(registry_context(event, view, rx))
        return
    context = cycle_context(event, view, rx)
    # Erasure and recording are not listed by their topics, because they do not need an open year.
    for unit, commitment in sorted(
        context.cycle.personal_name_commitments(context.version) - context.registry.erased
    ):
        yield available_erasure_action(context.registry.authority, unit, commitment, subject)
    if not context.frame.opened:
        return
    yield from available_recording_actions(context)
    if context.frame.closed:
        return
    is_chair = event.unit is not None and event.unit == context.acting
    yield from actions_of_topics(TOPICS, context, event.unit, is_chair=is_chair)


def available_actions_in_scope(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterator[Offer]:
    """
    Yield the actions that *source* might take in one cycle or registry, at a cost independent of the number of clusters.

    Unlike in :func:`available_actions`, a registry action that concerns one cluster is listed under that
    cluster's cycle, and the actions that register each unit's first key are left out.
    """
    authority, _, rest = subject.partition("/")
    if not rest:
        context = registry_context(hypothetical_event(source, subject, rx, NOTHING), view, rx)
        yield from available_general_registry_actions(context)
        return
    yield from available_actions(view, subject, source, rx)
    if source == f"/authorities/{authority}":
        cluster = rest.partition("/")[0]
        for offer in available_actions_for_cluster(view.registry(subject), cluster, local_day(rx)):
            if offer.subject in {subject, authority}:
                yield offer


def available_registry_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the candidate registry actions of a key owner or of the authority."""
    yield from available_general_registry_actions(context)
    if context.event.unit is None:
        for cluster in context.registry.clusters:
            yield from available_actions_for_cluster(context.registry, cluster, context.day)
        yield from available_first_key_actions(context)


def available_general_registry_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that might change an authority's registry, except those that are repeated for every cluster or unit."""
    yield from available_own_key_actions(context)
    yield from available_honour_actions(context)
    delegates = [(unit, commitment) for (unit, _), commitment in context.registry.delegates.items()]
    for unit, commitment in (*delegates, *sorted(context.registry.former_delegates)):
        if (unit, commitment) not in context.registry.erased:
            yield available_erasure_action(context.registry.authority, unit, commitment)
    if context.event.unit is not None:
        yield build_action_with_editable_fields(
            key_registration(context.event.unit, context.registry.keys), context, "owner"
        )
        yield available_delegate_action(context, context.event.unit)
        letterhead = u.LetterheadSet(unit=context.event.unit, parent=TEXT, place=TEXT)
        yield build_action_with_editable_fields(letterhead, context, "unit")
        yield from available_unit_sharing_actions(context, [context.event.unit], "unit")
        return
    yield from available_yearly_rule_actions(context)
    yield from available_unit_actions(context)
    yield from available_unit_sharing_actions(context, context.registry.directly_registered_units)
    yield from available_cluster_actions(context)
    yield from available_key_actions(context)
    if context.root.sandbox:
        yield build_action_with_editable_fields(
            u.ClockAdvanced(to=max(context.rx, context.registry.clock or context.rx)), context
        )
