"""The rows of the tables that list a registry's units, clusters and keys, in name order."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date
from functools import lru_cache
from typing import Annotated, Final, NamedTuple

from fastapi import Query

from services.reporting.engine.name_order import name_key
from thidua.deciding.registry import Key, Membership, Registry, Unit, last_day_as_member, name_on
from thidua.text import search_form

SearchText = Annotated[str, Query(alias="tim", max_length=100)]
_folded: Final = lru_cache(maxsize=8192)(search_form)


class ClusterMembers(NamedTuple):
    """A cluster, given as ``<authority>/<cluster>``, and the codes of its members."""

    cluster: str
    members: list[str]


class UnitRow(NamedTuple):
    """A table row for a unit, with the clusters that it currently belongs to and its active signing keys."""

    unit: Unit
    clusters: list[str]
    keys: list[Key]


def matches_search(search: str, *texts: str) -> bool:
    """Return whether the texts contain every word of *search*, ignoring case and diacritics."""
    folded = " ".join(map(_folded, texts))
    return all(word in folded for word in _folded(search).split())


def _unit_matches(search: str, unit: Unit) -> bool:
    return any(
        matches_search(search, unit.code, name.name_vi, name.short_vi) for name in unit.names
    )


def _unended_memberships(registry: Registry, day: date) -> Iterator[Membership]:
    for membership in registry.memberships:
        last_day = last_day_as_member(membership.last_day, registry.units[membership.unit].ended)
        if last_day is None or day <= last_day:
            yield membership


def cluster_members(registries: Iterable[Registry], day: date, search: str) -> list[ClusterMembers]:
    """
    Return the clusters with their current and future members.

    If there is a search text, only the clusters and members that match it are returned.
    """
    found = []
    for registry in registries:
        members: dict[str, list[str]] = defaultdict(list)
        for membership in _unended_memberships(registry, day):
            members[membership.cluster].append(membership.unit)
        for cluster, name in registry.clusters.items():
            units = [registry.units[code] for code in dict.fromkeys(members[cluster])]
            if search and not matches_search(search, cluster, name):
                units = [unit for unit in units if _unit_matches(search, unit)]
                if not units:
                    continue
            codes = [unit.code for unit in units]
            found.append((name_key(name), ClusterMembers(f"{registry.authority}/{cluster}", codes)))
    return [row for _, row in sorted(found)]


def matching_units(units: Iterable[Unit], search: str, day: date) -> list[Unit]:
    """Return the units that match a search text. Units that no longer exist are listed last."""
    return sorted(
        (unit for unit in units if not search or _unit_matches(search, unit)),
        key=lambda unit: (unit.ended is not None, name_key(name_on(unit.names, day).short_vi)),
    )


def unit_rows(registry: Registry, units: Iterable[Unit], day: date) -> list[UnitRow]:
    """Return a table row for each given unit, with its clusters and signing keys."""
    rows = {unit.code: UnitRow(unit, [], []) for unit in units}
    for membership in _unended_memberships(registry, day):
        if membership.unit in rows:
            rows[membership.unit].clusters.append(membership.cluster)
    for row in rows.values():
        row.clusters.sort(key=lambda cluster: name_key(registry.clusters.get(cluster, cluster)))
    by_source = {f"/units/{code}": row for code, row in rows.items()}
    for key in registry.keys.values():
        if key.owner in by_source and key.status == "active":
            by_source[key.owner].keys.append(key)
    return list(rows.values())
