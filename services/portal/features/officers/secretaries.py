"""The units whose secretaries hold an authority's keys."""

from operator import itemgetter
from typing import NamedTuple

from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.year.cycles import cycles
from thidua.clock import local_day
from thidua.deciding.key_offices import units_of_office
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from thidua.deciding.registry import Registry


class FormerSecretary(NamedTuple):
    """A *unit* that still holds the authority's keys *kids*, although it has closed its last year, *cycle*."""

    authority: str
    unit: str
    successor: str
    cycle: str
    kids: list[str]


def unit_of_key(registry: Registry, kid: str) -> str | None:
    """Return the unit to which the records of an authority's key are credited, if it is one unit."""
    units = units_of_office(registry, registry.units, kid)
    return units[0] if len(units) == 1 else None


def has_secretary(registry: Registry) -> bool:
    """Return whether the authority has one cluster, and a unit keeps the records with its key."""
    return len(registry.clusters) == 1 and unit_of_key(registry, "") is not None


def secretary_keys(request: DeskRequest, authority: str) -> dict[str, str]:
    """Return the unit that holds each active key of the authority, in the order of joining. The root key is the server's, and is left out."""
    registry = request.ledger.registry(authority)
    if not has_secretary(registry):
        return {}
    owner = f"/authorities/{authority}"
    rows = {row["kid"]: row for row in request.read.rows(keys, owner=owner)}
    holders = {}
    for first in sorted(rows.values(), key=itemgetter("position")):
        if first["replaces"] or first["spki"] == request.ledger.root_spki:
            continue
        kid = first["kid"]
        while rows[kid]["replaced_by"]:
            kid = rows[kid]["replaced_by"]
        is_active = kid in registry.keys and registry.keys[kid].status == "active"
        if is_active and (unit := unit_of_key(registry, kid)):
            holders[kid] = unit
    return holders


def former_secretaries(request: DeskRequest, authority: str) -> list[FormerSecretary]:
    """Return the units whose keys to the authority should now be revoked."""
    holders = secretary_keys(request, authority)
    units = set(holders.values())
    if len(units) <= 1:
        return []
    successor = last_year = ""
    for (cycle,) in sorted(request.read.values(cycles, "cycle", authority=authority)):
        chair = request.ledger.seats(cycle, local_day(request.now))[0].holder
        if chair and chair in units - {successor}:
            successor = chair
            last_year = request.ledger.frame(cycle).before
    if not successor or not request.ledger.frame(last_year).closed:
        return []
    # Whoever joined after the chair's unit did not hand over to it.
    joined = list(holders.values())
    latest = max(place for place, unit in enumerate(joined) if unit == successor)
    return [
        FormerSecretary(
            authority, unit, successor, last_year, [kid for kid in holders if holders[kid] == unit]
        )
        for unit in sorted(set(joined[:latest]) - {successor})
    ]
