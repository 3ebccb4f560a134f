"""
The actions that the units service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.units.domain.authority_offers import authority_offers
from services.units.domain.event_context import cycle_context, registry_context
from services.units.domain.member_offers import member_offers
from services.units.domain.officer_offers import officer_offers
from services.units.domain.recording import recording_offers
from services.units.domain.registry_offers import (
    erasure_offer,
    general_registry_offers,
    offers_for_cluster,
    registry_offers,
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


def offers(view: View[Cycle], subject: str, source: str, rx: datetime) -> Iterator[Offer]:
    """Yield the actions that the unit or authority *source* might take in the cycle or registry *subject*."""
    event = said(source, subject, rx, NOTHING)
    if "/" not in subject:
        yield from registry_offers(registry_context(event, view, rx))
        return
    context = cycle_context(event, view, rx)
    for unit, commitment in sorted(
        context.cycle.persons(context.version) - context.registry.erased
    ):
        yield erasure_offer(context.registry.authority, unit, commitment, subject)
    if not context.frame.opened:
        return
    yield from recording_offers(context)
    if context.frame.closed:
        return
    if event.unit is None:
        yield from authority_offers(context)
    else:
        yield from member_offers(context, event.unit)
        chair = acting_chair(
            context.registry, context.frame, context.before, context.day, context.version
        )
        yield from officer_offers(context, chair)


def scoped_offers(view: View[Cycle], subject: str, source: str, rx: datetime) -> Iterator[Offer]:
    """
    Yield actions like :func:`offers`, at a cost that does not grow with the number of clusters.

    The registry's actions on one cluster are listed with that cluster's cycle, and units' first keys are left out.
    """
    authority, _, rest = subject.partition("/")
    if not rest:
        context = registry_context(said(source, subject, rx, NOTHING), view, rx)
        yield from general_registry_offers(context)
        return
    yield from offers(view, subject, source, rx)
    if source == f"/authorities/{authority}":
        cluster = rest.partition("/")[0]
        for offer in offers_for_cluster(view.registry(subject), cluster, local_day(rx)):
            if offer.subject in {subject, authority}:
                yield offer
