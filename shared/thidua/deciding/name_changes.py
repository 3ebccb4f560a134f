"""The names that units and titles have given up. Results are decided about codes, but readers see only names."""

from collections.abc import Iterator
from datetime import datetime
from typing import NamedTuple

from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
lazy from thidua.contracts import Event
lazy from thidua.deciding.registry import Registry


class NameChange(NamedTuple):
    """The names that a unit, or a title of a year's regulation for a group of clusters, had until *rx*."""

    rx: datetime
    code: str
    before: frozenset[str]
    regulation: tuple[int, str | None] | None = None


def name_changes(before: Registry, after: Registry, event: Event) -> Iterator[NameChange]:
    """Yield the changes of names that *event* made between two states of a registry."""
    data = event.data
    match withdrawn_event_data(data) if isinstance(data, u.RegistryEventWithdrawn) else data:
        case u.UnitRegisteredV2(unit=code) | u.UnitRenamedV2(unit=code):
            names = unit_names(before, code)
            if names and names != unit_names(after, code):
                yield NameChange(event.rx, code, names)
        case u.RegulationIssuedV4(year=year, group=group):
            current = title_names(_regulation(after, year, group))
            for code, names in title_names(_regulation(before, year, group)).items():
                if names != current.get(code):
                    yield NameChange(event.rx, code, names, (year, group))
        case _:
            pass


def unit_names(registry: Registry, code: str) -> frozenset[str]:
    """Return a unit's full, short and English names of all dates."""
    names = registry.units[code].names if code in registry.units else ()
    return frozenset(
        text for name in names for text in (name.name_vi, name.short_vi, name.name_en) if text
    )


def title_names(regulation: u.RegulationIssuedV4 | None) -> dict[str, frozenset[str]]:
    """Return each title's names in both languages, by its code."""
    titles = regulation.titles if regulation else ()
    return {title.code: frozenset((title.name_vi, title.name_en)) for title in titles}


def _regulation(registry: Registry, year: int, group: str | None) -> u.RegulationIssuedV4 | None:
    if group is None:
        return registry.regulations.get(year)
    return registry.group_regulations.get((year, group))
