"""The unit whose secretary holds a key of an authority, now and earlier. A new key inherits this from the key that it came from."""

from collections.abc import Callable, Collection, Iterable, Mapping
from datetime import datetime
from typing import Final, Protocol

from thidua.contracts import units as u
from thidua.deciding.same_name import is_same_name
lazy from thidua.contracts import Event, EventData
lazy from thidua.deciding.registry import Frame, Registry

KEY_OFFICE_EVENTS: Final = (
    u.KeyOfficeNamed,
    u.InvitationIssued,
    u.InvitationAccepted,
    u.KeyRegisteredV2,
    u.KeyRotated,
)


def key_office_changes(
    data: EventData, source: str, signing_kid: str, unit_of: Callable[[str], str | None]
) -> dict[str, str | None]:
    """Return the keys to which an event gives another office, each with its unit. *unit_of* returns a key's unit so far."""
    if isinstance(data, u.KeyOfficeNamed):
        return {data.kid: data.unit}
    new_kid, unit = _inheriting_key(data, source, unit_of), unit_of(signing_kid)
    return {} if new_kid is None or unit is None else {new_kid: unit}


def _inheriting_key(
    data: EventData, source: str, unit_of: Callable[[str], str | None]
) -> str | None:
    match data:
        case u.KeyRotated():
            return data.new_kid
        case u.InvitationAccepted():
            return data.kid
        # A key that is being confirmed keeps the office of its invitation, whoever confirms it.
        case u.InvitationIssued() | u.KeyRegisteredV2() if (
            data.owner == source and unit_of(data.kid) is None
        ):
            return data.kid
        case _:
            return None


def units_of_office(registry: Registry, codes: Iterable[str], kid: str = "") -> list[str]:
    """Return those of the units *codes* that are the office which keeps the records with the authority's key *kid*."""
    office = None
    if registry.offices:
        office = registry.offices[-1]

    def spellings(code: str) -> list[str]:
        if code not in registry.units:
            return []
        names = registry.units[code].names
        return [text for name in names for text in (name.name_vi, name.short_vi)]

    return match_office(codes, registry.key_offices.get(kid), office, spellings)


class NamedOffice(Protocol):
    """An authority's recording office: its name, and its unit if that was stated."""

    @property
    def name_vi(self) -> str: ...

    @property
    def unit(self) -> str | None: ...


def match_office(
    codes: Iterable[str],
    holder: str | None,
    office: NamedOffice | None,
    spellings: Callable[[str], Iterable[str]],
) -> list[str]:
    """
    Return those of the units *codes* that are the office which records with a key.

    That is the key's *holder* if it has one, and otherwise the authority's recording *office*. An office whose unit
    was not stated is recognised by its name, among all *spellings* that a unit's name has had.
    """
    if holder:
        return sorted({holder}.intersection(codes))
    if office is None:
        return []
    if office.unit is not None:
        return sorted({office.unit}.intersection(codes))
    return sorted(
        code
        for code in codes
        if any(is_same_name(office.name_vi, text) for text in spellings(code))
    )


def units_in_year(registry: Registry, frame: Frame, codes: Collection[str], kid: str) -> list[str]:
    """Return those of the units *codes* that have been the office of the key *kid* at any time since the year was opened."""
    former = {
        unit
        for unit, until in registry.former_key_offices.get(kid, {}).items()
        if unit in codes and frame.opened_at is not None and until >= frame.opened_at
    }
    return sorted(former.union(units_of_office(registry, codes, kid)))


def former_office_changes(
    before: Registry, after: Registry, event: Event
) -> dict[str, Mapping[str, datetime]]:
    """Return the keys whose former units an event changes, each with those units and the time until which it had them."""
    former = before.former_key_offices
    if new_kid := _inheriting_key(event.data, event.source, before.key_offices.get):
        return {new_kid: former[event.kid]} if event.kid in former else {}
    if isinstance(event.data, u.KeyOfficeNamed) and event.data.kid in before.invitations:
        # Nobody holds an invitation yet, so naming it says whose it will be.
        return {event.data.kid: {}}
    naming = ("key_offices", "offices", "name_changes")
    if all(getattr(before, name) is getattr(after, name) for name in naming):
        return {}
    changes: dict[str, Mapping[str, datetime]] = {}
    owner = f"/authorities/{before.authority}"
    # A dry run that does not know the signer's key gives an empty id, which has the recording office.
    for kid in ("", *(kid for kid, key in before.keys.items() if key.owner == owner)):
        held = units_of_office(before, before.units, kid)
        if ended := set(held).difference(units_of_office(after, held, kid)):
            changes[kid] = {**former.get(kid, {}), **dict.fromkeys(ended, event.rx)}
    return changes
