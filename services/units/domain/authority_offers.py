"""Actions available to the authority in an open cycle: closing it, granting exceptions, suspending units."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, get_args

from services.units.domain.classes import available_class_actions
from services.units.domain.scoring.reviews import (
    available_approval_actions,
    available_review_actions,
)
from thidua.contracts import units as u
from thidua.contracts.rulebook import Rule
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import regulation_in_force

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.units.domain.event_context import CycleContext


def available_authority_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the authority's candidate actions; the user chooses the unit for an exception or a suspension."""
    subject, cycle = context.shared_cycle_state.subject, context.cycle
    # Closing a year that has not begun can only be a mistake.
    if context.day.year >= context.shared_cycle_state.year:
        yield Offer(u.CycleClosed(), subject, frozenset({"reason"}))
    pairs = ((unit, rule) for unit in context.members for rule in get_args(Rule))
    if (
        ungranted := next((pair for pair in pairs if pair not in cycle.exceptions), None)
    ) is not None:
        granted = u.ExceptionGranted(unit=ungranted[0], rule=ungranted[1], reason=TEXT)
        yield Offer(granted, subject, frozenset({"unit", "rule", "reason", "basis"}))
    for unit in [unit for unit in context.members if unit not in cycle.suspended][:1]:
        suspended = u.UnitSuspended(unit=unit, reason=TEXT, basis=TEXT)
        yield Offer(suspended, subject, frozenset({"unit", "reason", "basis"}))
    for unit in sorted(cycle.suspended):
        lifted = u.SuspensionLifted(unit=unit, reason=TEXT, basis=TEXT)
        yield Offer(lifted, subject, frozenset({"reason", "basis"}))
    yield from _available_extension_actions(context)
    yield from available_approval_actions(context)
    yield from available_review_actions(context)
    yield from available_class_actions(context, None)


def _available_extension_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the actions that extend a deadline, each prefilled with one more day; the user can change the date."""
    regulation = regulation_in_force(context.registry, context.shared_cycle_state)
    for name, deadline in regulation.deadlines if regulation is not None else ():
        if deadline is not None:
            fields = {"deadline": name, "last_day": deadline.last_day + timedelta(days=1)}
            extended = u.DeadlineExtended.model_validate({**fields, "reason": TEXT})
            yield Offer(
                extended,
                context.shared_cycle_state.subject,
                frozenset({*fields, "reason", "basis"}),
            )
