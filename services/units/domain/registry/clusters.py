"""Rules for forming clusters and for starting and ending their memberships."""

from __future__ import annotations

from typing import Final

from services.units.domain.event_context import RegistryContext, check_unit_exists
from services.units.domain.registry.departments import check_unit_changeable
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

MAX_MEMBERS: Final = 64
"""Maximum members per cluster: the ranking of all members, with its details, must fit in one log entry."""


def validate_cluster_formed_event(data: u.ClusterFormed, context: RegistryContext) -> Judgement:
    """Validate a new cluster: its code must be unique under its authority."""
    if data.cluster in context.registry.clusters:
        return Refused(Code.ALREADY_DONE, {"what": Fact.CLUSTER_NAMED(data.cluster)})
    return Recorded()


def validate_cluster_organisation_settings(
    data: u.ClusterOrganised, context: RegistryContext
) -> Judgement:
    """Validate a cluster's organisational settings for a year; a later event for the same year replaces them."""
    if data.cluster not in context.registry.clusters:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CLUSTER, "given": data.cluster})
    if context.registry.organisations.get((data.cluster, data.year)) == data.organisation:
        return Refused(Code.ALREADY_DONE, {"what": Fact.ORGANISATION_OF(data.cluster, data.year)})
    return Recorded()


def validate_membership_started_event(
    data: u.MembershipStarted, context: RegistryContext
) -> Judgement:
    """Validate a new membership: the unit must exist on the start date and not already belong to the cluster."""
    if data.cluster not in context.registry.clusters:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CLUSTER, "given": data.cluster})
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
        return Refused(Code.OVERLAP, {"what": Fact.MEMBERSHIP_IN(data.cluster), "given": data.unit})
    if len({membership.unit for membership in overlapping}) >= MAX_MEMBERS:
        return state_fault(Fact.MEMBER_COUNT(MAX_MEMBERS), Fact.FEWER_MEMBERS_THAN(MAX_MEMBERS))
    return Recorded()


def validate_membership_ended_event(data: u.MembershipEnded, context: RegistryContext) -> Judgement:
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
            {"what": Fact.LASTING_MEMBERSHIP_IN(data.cluster), "given": data.unit},
        )
    start = open_ended[0].valid_from
    if data.last_day < start:
        return Refused(
            Code.DATE_INVALID, {"given": str(data.last_day), "expected": Fact.FROM_DAY(start)}
        )
    return Recorded()
