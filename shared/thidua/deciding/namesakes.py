"""The names by which units with one short name are told apart."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from datetime import date, timedelta
from typing import Final

from thidua.deciding.registry import name_on
lazy from thidua.deciding.registry import Name, Registry

_STILL_LISTED: Final = timedelta(days=366)


def tell_apart(names: Mapping[str, Name]) -> dict[str, Name]:
    """Return the names by code. Where short names are equal, the full name takes their place, with the code if that is equal too."""
    short = Counter(name.short_vi for name in names.values())
    namesakes = {code: name for code, name in names.items() if short[name.short_vi] > 1}
    full = Counter(name.name_vi for name in namesakes.values())
    english = Counter(name.name_en for name in namesakes.values() if name.name_en)
    distinct = dict(names)
    for code, name in namesakes.items():
        suffix = f" ({code})" if full[name.name_vi] > 1 else ""
        distinct[code] = replace(
            name,
            name_vi=name.name_vi + suffix,
            short_vi=name.short_vi + suffix if suffix else name.name_vi,
            name_en=f"{name.name_en} ({code})" if english[name.name_en or ""] > 1 else name.name_en,
        )
    return distinct


def is_listed_on(day: date, valid_from: date, ended: date | None) -> bool:
    """Return whether a unit can stand beside its namesake on *day*. One that has ended is still in that year's tables."""
    return valid_from <= day and (ended is None or day - ended < _STILL_LISTED)


def distinct_name(registry: Registry, code: str, day: date) -> Name:
    """Return a unit's names on *day*, told apart from those of the other members of its clusters."""
    clusters = {one.cluster for one in registry.memberships if one.unit == code}
    peers = (
        registry.units[one.unit]
        for one in registry.memberships
        if one.cluster in clusters and one.unit in registry.units
    )
    listed = [unit for unit in peers if is_listed_on(day, unit.valid_from, unit.ended)]
    names = {unit.code: name_on(unit.names, day) for unit in (*listed, registry.units[code])}
    return tell_apart(names)[code]
