"""The current holders of a cluster's titles, such as a flag that passes from one year's winner to the next."""

from collections.abc import Iterable
from dataclasses import dataclass

from services.reporting.read_models.awards.awards import awards
from services.reporting.read_models.rulebook.rules import cycle_regulation
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.year.cycles import Cycle


@dataclass(frozen=True, slots=True)
class TitleHolders:
    """A title, the last cycle in which it was awarded, and the units that hold it (none if it was revoked)."""

    name_vi: str
    name_en: str
    cycle: str
    units: list[str]


def current_title_holders(read: ReadSnapshot, cycles: Iterable[Cycle]) -> list[TitleHolders]:
    """
    Return the current holders of the titles awarded in one cluster's *cycles*.

    Certificates and other commendations are excluded, because they do not pass from one holder to the next.
    """
    holders: dict[str, TitleHolders] = {}
    for cycle in sorted(cycles, key=lambda candidate: -candidate.year):
        rules = cycle_regulation(read, cycle.cycle)
        conferred = [
            row for row in read.rows(awards, cycle=cycle.cycle) if row["state"] != "refused"
        ]
        if not rules:
            continue
        for title in rules.titles:
            rows = [row for row in conferred if row["award"] == title.code]
            if rows and title.kind == "title":
                units = [row["unit"] for row in rows if row["state"] == "decided"]
                holders.setdefault(
                    title.code, TitleHolders(title.name_vi, title.name_en, cycle.cycle, units)
                )
    return list(holders.values())
