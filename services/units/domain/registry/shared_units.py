"""
Rules for a unit that belongs to the clusters of a second authority.

Each authority has a separate registry of units, and the rules for a cluster's year read only one registry.
The service therefore copies the unit's details into the second registry, in the same append as the event that
changes them. Keys are never copied.
"""

from collections.abc import Iterable, Iterator
from dataclasses import asdict
from itertools import islice, product
from typing import Final

from services.units.domain.event_context import RegistryContext, build_action_with_editable_fields
from services.units.domain.registry.clusters import MAX_MEMBERS
from services.units.domain.topic import RegistryTopic
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.evolve import evolve_registry
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Unit
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.topic import only_generated


def decide_unit_shared(data: u.UnitShared, context: RegistryContext) -> Judgement:
    """
    Validate the consent that lets a unit join the clusters of a second authority.

    Only the unit itself or its own authority may give it.
    """
    registry, source = context.registry, context.event.source
    allowed = [Phrase.AUTHORITY_SOURCE(registry.authority), Phrase.UNIT_SOURCE(data.unit)]
    if source not in allowed:
        return Refused(Code.ROLE_REQUIRED, {"required": allowed, "held": [source]})
    if data.unit not in registry.units:
        return Refused(Code.UNIT_UNKNOWN, {"given": data.unit, "date": str(context.day)})
    if data.authority not in context.root.authorities:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.AUTHORITY, "given": data.authority})
    if data.authority == registry.authority or (data.unit, data.authority) in registry.shared:
        what = Phrase.HAS_SECOND_AUTHORITY(data.unit, data.authority)
        return Refused(Code.ALREADY_DONE, {"what": what})
    return Recorded()


def check_other_authorities_units(context: RegistryContext) -> Refused | None:
    """
    Refuse a registry event that would change another authority's unit.

    The second authority manages only the unit's memberships of its own clusters, while the consent lasts, and
    the personal data in its own cycles.
    """
    registry, data = context.registry, context.event.data
    if not registry.referenced:
        return None
    item = (
        withdrawn_event_data(data) if isinstance(data, u.RegistryEventWithdrawn) else None
    ) or data
    unit = next((code for code in _unit_codes_in_event(item) if code in registry.referenced), None)
    if unit is None or (isinstance(item, u.PersonalDataErased) and item.cycle is not None):
        return None
    home = registry.referenced[unit]
    if not isinstance(item, u.MembershipStarted | u.MembershipEnded):
        facts = {"required": [Phrase.AUTHORITY_SOURCE(home)], "held": [context.event.source]}
        return Refused(Code.ROLE_REQUIRED, facts)
    removes_membership = item is not data and isinstance(item, u.MembershipStarted)
    has_consent = any((unit, registry.authority) in other.shared for other in context.all)
    if has_consent or removes_membership:
        return None
    return state_fault(Phrase.NO_CONSENT_OF(unit), Phrase.CONSENT)


def shared_unit_update_events(context: RegistryContext) -> Iterator[DerivedEvent]:
    """Yield the derived events that bring other authorities' registries up to date with an accepted registry event."""
    before, home = context.registry, context.registry.authority
    holders = [other for other in context.all if home in other.referenced.values()]
    if not holders and not isinstance(context.event.data, u.UnitShared):
        return
    after = evolve_registry(before, context.event)
    changed = {
        (code, other.authority)
        for other in holders
        for code, authority in other.referenced.items()
        if authority == home
        and _build_unit_reference(after.units[code], home)
        != _build_unit_reference(other.units[code], home)
    }
    for code, second in sorted(changed | (after.shared - before.shared)):
        yield DerivedEvent(_build_unit_reference(after.units[code], home), second)
    for code, second in sorted(before.shared - after.shared):
        yield DerivedEvent(u.UnitReferenceEnded(unit=code, last_day=context.day), second)


def _build_unit_reference(unit: Unit, authority: str) -> u.UnitReferenced:
    """
    Build the event that copies a unit's details into another authority's registry.

    Only the unit's latest names and predecessors are included, because the event must fit in one log entry.
    """
    return u.UnitReferenced(
        unit=unit.code,
        authority=authority,
        kind=unit.kind,
        province=unit.province,
        valid_from=unit.valid_from,
        names=tuple(u.DatedName(**asdict(name)) for name in unit.names[-12:]),
        ended=unit.ended,
        into=unit.into,
        predecessors=unit.predecessors[-MAX_MEMBERS:],
    )


def _unit_codes_in_event(data: EventData) -> Iterator[str]:
    """Yield the codes of the units that a registry event is about, whatever its type."""
    for field in ("unit", "units", "into", "receiving", "owner"):
        value = getattr(data, field, None) or ()
        for name in (value,) if isinstance(value, str) else value:
            yield name.removeprefix("/units/")


def available_unit_sharing_actions(
    context: RegistryContext, units: Iterable[str], *fixed_fields: str
) -> Iterator[Offer]:
    """Yield the action that lets one of *units* join the clusters of a second authority, if the log has one."""
    registry = context.registry
    others = [code for code in context.root.authorities if code != registry.authority]
    unshared = (pair for pair in product(units, others) if pair not in registry.shared)
    for unit, authority in islice(unshared, 1):
        consent = u.UnitShared(unit=unit, authority=authority, basis=TEXT)
        yield build_action_with_editable_fields(consent, context, *fixed_fields)


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.UnitShared: decide_unit_shared,
        **only_generated(u.UnitReferenced, u.UnitReferenceEnded),
    }
)
