"""
The actions that the units service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.units.domain.authority_offers import available_authority_actions
from services.units.domain.event_context import cycle_context, registry_context
from services.units.domain.member_offers import available_member_actions
from services.units.domain.officer_offers import available_officer_actions
from services.units.domain.recording import available_recording_actions
from services.units.domain.registry_offers import (
    available_actions_for_cluster,
    available_erasure_action,
    available_general_registry_actions,
    available_registry_actions,
)
from thidua.clock import local_day
from thidua.deciding.offers import NOTHING, said
from thidua.deciding.registry import acting_chair

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import datetime

    from services.units.domain.state import Cycle
    from thidua.deciding import View
    from thidua.deciding.offers import Offer


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterator[Offer]:
    """Yield the actions that the unit or authority *source* might take in the cycle or registry *subject*."""
    event = said(source, subject, rx, NOTHING)
    if "/" not in subject:
        yield from available_registry_actions(registry_context(event, view, rx))
        return
    context = cycle_context(event, view, rx)
    for unit, commitment in sorted(
        context.cycle.personal_name_commitments(context.version) - context.registry.erased
    ):
        yield available_erasure_action(context.registry.authority, unit, commitment, subject)
    if not context.shared_cycle_state.opened:
        return
    yield from available_recording_actions(context)
    if context.shared_cycle_state.closed:
        return
    if event.unit is None:
        yield from available_authority_actions(context)
    else:
        yield from available_member_actions(context, event.unit)
        chair = acting_chair(
            context.registry,
            context.shared_cycle_state,
            context.before,
            context.day,
            context.version,
        )
        yield from available_officer_actions(context, chair)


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
        context = registry_context(said(source, subject, rx, NOTHING), view, rx)
        yield from available_general_registry_actions(context)
        return
    yield from available_actions(view, subject, source, rx)
    if source == f"/authorities/{authority}":
        cluster = rest.partition("/")[0]
        for offer in available_actions_for_cluster(view.registry(subject), cluster, local_day(rx)):
            if offer.subject in {subject, authority}:
                yield offer
