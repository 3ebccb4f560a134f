"""Rules for forming clusters and for starting and ending their memberships."""

from collections.abc import Iterator
from datetime import date
from itertools import islice
from typing import Final

from services.units.domain.event_context import (
    RegistryContext,
    build_action_with_editable_fields,
    check_unit_exists,
)
from services.units.domain.registry.departments import check_unit_changeable
from services.units.domain.topic import RegistryTopic
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.registry import Registry
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase

MAX_MEMBERS: Final = 64
"""Maximum members per cluster: the ranking of all members, with its details, must fit in one log entry."""
_MEMBERSHIP_CANDIDATES: Final = 3


def decide_cluster_formed(data: u.ClusterFormed, context: RegistryContext) -> Judgement:
    """Validate a new cluster: its code must be unique under its authority."""
    if data.cluster in context.registry.clusters:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CLUSTER_NAMED(data.cluster)})
    return Recorded()


def decide_cluster_organised(data: u.ClusterOrganised, context: RegistryContext) -> Judgement:
    """Validate a cluster's organisational settings for a year; a later event for the same year replaces them."""
    if data.cluster not in context.registry.clusters:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CLUSTER, "given": data.cluster})
    if context.registry.organisations.get((data.cluster, data.year)) == data.organisation:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.ORGANISATION_OF(data.cluster, data.year)})
    return Recorded()


def decide_membership_started(data: u.MembershipStarted, context: RegistryContext) -> Judgement:
    """Validate a new membership: the unit must exist on the start date and not already belong to the cluster."""
    if data.cluster not in context.registry.clusters:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CLUSTER, "given": data.cluster})
    if refusal := check_unit_exists(
        context.registry, data.unit, data.valid_from
    ) or check_unit_changeable(context.registry, data.unit, data.valid_from):
        return refusal
    overlapping = [
        membership
        for membership in context.registry.memberships
        if membership.cluster == data.cluster
        and (membership.last_day is None or membership.last_day >= data.valid_from)
    ]
    if any(membership.unit == data.unit for membership in overlapping):
        return Refused(
            Code.OVERLAP, {"what": Phrase.MEMBERSHIP_IN(data.cluster), "given": data.unit}
        )
    if len({membership.unit for membership in overlapping}) >= MAX_MEMBERS:
        return state_fault(Phrase.MEMBER_COUNT(MAX_MEMBERS), Phrase.FEWER_MEMBERS_THAN(MAX_MEMBERS))
    return Recorded()


def decide_membership_ended(data: u.MembershipEnded, context: RegistryContext) -> Judgement:
    """Validate the end of an open-ended membership: it cannot end before it started."""
    open_ended = [
        membership
        for membership in context.registry.memberships
        if (membership.cluster, membership.unit, membership.last_day)
        == (data.cluster, data.unit, None)
    ]
    if not open_ended:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Phrase.LASTING_MEMBERSHIP_IN(data.cluster), "given": data.unit},
        )
    start = open_ended[0].valid_from
    if data.last_day < start:
        return Refused(
            Code.DATE_INVALID, {"given": str(data.last_day), "expected": Phrase.FROM_DAY(start)}
        )
    return Recorded()


def available_cluster_actions(context: RegistryContext) -> Iterator[Offer]:
    registry = context.registry
    formed = u.ClusterFormed(
        cluster=free_name("CUM", registry.clusters),
        name_vi=TEXT,
        valid_from=context.day,
        basis=TEXT,
    )
    yield build_action_with_editable_fields(formed, context)
    open_ended = [membership for membership in registry.memberships if membership.last_day is None]
    # A unit can belong to several clusters, so any pair that is not a membership yet will do.
    placed = {(membership.cluster, membership.unit) for membership in open_ended}
    free_pairs = (
        (cluster, unit)
        for cluster in reversed(list(registry.clusters))
        for unit in registry.units.values()
        if unit.ended is None and (cluster, unit.code) not in placed
    )
    for cluster, unit in islice(free_pairs, _MEMBERSHIP_CANDIDATES):
        started = u.MembershipStarted(
            cluster=cluster,
            unit=unit.code,
            valid_from=max(context.day, unit.valid_from),
            basis=TEXT,
        )
        yield build_action_with_editable_fields(started, context)
    for membership in open_ended[:1]:
        ended = u.MembershipEnded(
            cluster=membership.cluster,
            unit=membership.unit,
            last_day=max(context.day, membership.valid_from),
            basis=TEXT,
        )
        yield build_action_with_editable_fields(ended, context)


def available_actions_for_cluster(registry: Registry, cluster: str, day: date) -> Iterator[Offer]:
    """
    Yield the authority's actions that organise one cluster and open its cycles of this year and the next.

    Opening is listed with the registry because an unopened cycle has no events under its own subject.
    """
    organisation = registry.organised(cluster, day.year)
    organised = u.ClusterOrganised(
        cluster=cluster, year=day.year, basis=TEXT, organisation=organisation
    )
    input_fields = frozenset(u.ClusterOrganised.model_fields) - {"cluster"}
    yield Offer(organised, registry.authority, input_fields)
    for year in (day.year, day.year + 1):
        subject = f"{registry.authority}/{cluster}/{year}"
        yield Offer(u.CycleOpened(), subject, frozenset({"basis"}), is_required=year == day.year)


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.ClusterFormed: decide_cluster_formed,
        u.ClusterOrganised: decide_cluster_organised,
        u.MembershipStarted: decide_membership_started,
        u.MembershipEnded: decide_membership_ended,
    }
)
