"""Who holds each title of a cluster now: a rotating flag stays with a unit until it is conferred anew."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from services.reporting.projections.awards import awards
from services.reporting.projections.rules import regulation

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.reporting.projections.cycles import Cycle
    from services.reporting.reading import Reading


@dataclass(frozen=True, slots=True)
class Held:
    """A title, the cycle for which it was conferred last, and the units whose award stands; none once it is taken back."""

    name_vi: str
    name_en: str
    cycle: str
    units: list[str]


def titles_held(read: Reading, cycles: Iterable[Cycle]) -> list[Held]:
    """The titles conferred in the *cycles* of one cluster; certificates and other commendations pass to nobody."""
    held: dict[str, Held] = {}
    for one in sorted(cycles, key=lambda each: -each.year):
        rules = regulation(read, one.authority, one.year)
        conferred = [row for row in read.rows(awards, cycle=one.cycle) if row["state"] != "refused"]
        for title in rules.titles if rules else ():
            rows = [row for row in conferred if row["award"] == title.code]
            if rows and title.kind == "title":
                units = [row["unit"] for row in rows if row["state"] == "decided"]
                held.setdefault(title.code, Held(title.name_vi, title.name_en, one.cycle, units))
    return list(held.values())
