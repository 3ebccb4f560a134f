"""When a unit's duties in a cluster's year begin. The judges, the read models and ``explain`` all use it."""

from collections.abc import Container, Mapping
from dataclasses import replace
from datetime import date

from thidua.contracts.base import Deadline
from thidua.deciding.registry import Frame, Registry, cycle_date_range
from thidua.deciding.rule_versions import DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE
lazy from thidua.deciding.offers import Offer


def joining_days(registry: Registry, frame: Frame) -> Mapping[str, date]:
    """
    Return the units that first became members after the year began, each with its first day.

    A unit that leaves and returns keeps its first day. The successor of a merger during the year is left
    out, because a merger must not cancel a duty.
    """
    # Cached because every score and offer asks, and a registry can have a thousand memberships.
    cache = registry.joining_days
    if frame.subject not in cache:
        cache[frame.subject] = _find_joining_days(registry, frame)
    return cache[frame.subject]


def _find_joining_days(registry: Registry, frame: Frame) -> dict[str, date]:
    first, last = cycle_date_range(registry, frame)
    days: dict[str, date] = {}
    for membership in registry.memberships:
        if membership.cluster != frame.cluster or membership.unit not in registry.units:
            continue
        day = max(first, membership.valid_from)
        if day <= last and membership.holds(day):
            days[membership.unit] = min(day, days.get(membership.unit, day))
    return {
        unit: day
        for unit, day in days.items()
        if day > first and not _succeeds_merged_unit(registry, frame, unit, days)
    }


def _succeeds_merged_unit(
    registry: Registry, frame: Frame, unit: str, members: Container[str]
) -> bool:
    first, last = cycle_date_range(registry, frame)
    for code in registry.units[unit].predecessors:
        # Of another authority's units, only the members are sure to be in this registry.
        if code not in members and code not in registry.directly_registered_units:
            continue
        former = registry.units[code]
        if former.into == (unit,) and former.ended and first <= former.ended <= last:
            return True
    return False


def exempting_days(registry: Registry, frame: Frame, version: int) -> Mapping[str, date]:
    """Return the joining days before which judge *version* penalises no missed deadline."""
    if version < DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE:
        return {}
    return joining_days(registry, frame)


def fell_due_before(deadline: Deadline | None, joined: date | None) -> bool:
    """Return whether *deadline* had passed on the day that a unit *joined*, which is ``None`` unless it is new."""
    return deadline is not None and joined is not None and deadline.last_day < joined


def owed_since(joined: date | None, offer: Offer, *, is_needed: bool = False) -> Offer:
    """
    Return a member's *offer* without a deadline that passed before the member *joined*.

    Such a step stays a task only if it *is_needed*: for a rank, for a title, or by others who wait for it.
    """
    if isinstance(offer.due, Deadline) and fell_due_before(offer.due, joined):
        return replace(offer, due=None, is_required=offer.is_required and is_needed)
    return offer
