"""The counts of all awards in force, from every read model that has some."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from services.reporting.read_models.awards.awards import awards
from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.honours import honour_decisions
from services.reporting.read_models.registry.imported_awards import (
    ImportedAward,
    imported_awards,
    list_imported_awards,
)
from services.reporting.read_models.registry.units import units
from services.reporting.read_models.registry.year_kinds import (
    YearReading,
    cluster_year_kind,
    imported_award_year,
    staff_year,
)
from services.reporting.read_models.rulebook.rules import title_names
from services.reporting.read_models.scoring.ranking import standings
from thidua.deciding.same_name import is_same_name, name_identity
from thidua.words.years import CALENDAR, YearKind
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


class AwardCount(NamedTuple):
    """
    Awards of one title to an office, or to its divisions or persons (*who*). An unknown *reward* is ``None``.

    A count without a title says that the log has the office's year, so that what it does not list is zero.
    An office's own awards (*is_staff*) are known apart from those that it receives. *year* is the calendar
    year in which a year of that *kind* begins. *assumed_at* is the position of the entry, if its number could
    also mean another year.
    """

    authority: str
    office: str
    year: int
    title: str
    who: str
    number: int
    reward: int | None
    is_imported: bool = False
    is_staff: bool = False
    kind: YearKind = CALENDAR
    assumed_at: int | None = None


@dataclass(slots=True)
class StatisticsLine:
    """The number and reward money of an office's awards of one title and kind, in a year and the year before. ``None`` is unknown."""

    office: str
    title: str
    who: str
    count: int | None = None
    count_before: int | None = None
    reward: int | None = None
    reward_before: int | None = None


def awards_in_force(read: ReadSnapshot, **equals: str) -> list[tuple[AwardCount, Row]]:
    """Return each award in force with its row. An imported award that the log also decided is left to the log."""
    decided = list(_decided_awards(read, **equals))
    in_force = [(one, row) for one, row in decided if row["state"] == "decided"]
    unmatched = defaultdict(list)
    for one, row in decided:
        if one.who == "unit":
            unmatched[one.office].append((one, row))
    authority_of = {row["unit"]: row["authority"] for row in read.rows(units, **equals)}
    for row in read.rows(imported_awards, **equals):
        unit, reading = row["unit"], imported_award_year(read, row)
        one = _count_of(authority_of.get(unit, ""), row, reading)
        if twin := next(
            (pair for pair in unmatched[unit] if _is_same_award(row, one.year, *pair)), None
        ):
            unmatched[unit].remove(twin)
        else:
            imported = one._replace(title=row["title_vi"], who="unit", number=1, is_imported=True)
            in_force.append((imported, row))
    return in_force


def award_counts(read: ReadSnapshot) -> list[AwardCount]:
    """Return the awards in force of all years, with the offices' own."""
    counts = [one for one, _ in awards_in_force(read)]
    conferred = read.values(awards, "cycle", "decision")
    for cycle in sorted({cycle for cycle, decision in conferred if decision is not None}):
        authority, cluster, year = cycle.split("/")
        kind = cluster_year_kind(read, authority, cluster, int(year))
        ranked = sorted({row["unit"] for row in read.rows(standings, cycle=cycle)})
        counts += (
            AwardCount(authority, unit, int(year), "", "", 0, None, kind=kind) for unit in ranked
        )
    return [*counts, *_staff_titles(read)]


def awards_only_imported(read: ReadSnapshot, unit: str) -> list[ImportedAward]:
    """Return a unit's imported awards, except those that the log has decided too."""
    decided = [
        (one, row) for one, row in _decided_awards(read) if (one.office, one.who) == (unit, "unit")
    ]
    return [
        award
        for award in list_imported_awards(read, unit)
        if not any(_is_same_award(award._asdict(), award.start, *pair) for pair in decided)
    ]


def _staff_titles(read: ReadSnapshot) -> Iterator[AwardCount]:
    """Yield the counts of the offices' own decisions. The log has only their total reward, which gets no title."""
    for row in read.rows(honour_decisions):
        reading = staff_year(read, row["authority"], row["unit"], row["year"])
        empty = _count_of(row["authority"], row, reading)._replace(is_staff=True)
        for one in row["counts"]:
            yield empty._replace(title=one["name_vi"], who=one["recipient"], number=one["granted"])
        yield empty._replace(reward=row["reward"] or None)


def _count_of(authority: str, row: Row, reading: YearReading) -> AwardCount:
    """Return an empty count for the office and year of a *row* that does not belong to a cycle."""
    year, position = (
        reading.kind.start(row["year"]),
        row["position"] if reading.is_assumed else None,
    )
    return AwardCount(
        authority,
        row["unit"],
        year,
        "",
        "",
        0,
        None,
        kind=reading.kind.by_start,
        assumed_at=position,
    )


def compare_years(counts: Iterable[AwardCount], year: int) -> list[StatisticsLine]:
    """Add up the *counts* of a year and of the year before. Titles match by name, because only some have a code."""
    lines: dict[tuple[object, ...], StatisticsLine] = {}
    own = [one for one in counts if one.year in (year, year - 1)]
    known = {(one.office, one.year, one.is_staff) for one in own}
    for one in (one for one in own if one.number or one.reward):
        key = (one.office, name_identity(one.title), one.who)
        line = lines.setdefault(key, StatisticsLine(one.office, one.title, one.who))
        if (one.office, year, one.is_staff) in known:
            line.count = _add(line.count, one.number * (one.year == year))
        if (one.office, year - 1, one.is_staff) in known:
            line.count_before = _add(line.count_before, one.number * (one.year != year))
        if one.year == year:
            line.reward = _add(line.reward, one.reward)
        else:
            line.reward_before = _add(line.reward_before, one.reward)
    return list(lines.values())


def _add(total: int | None, amount: int | None) -> int | None:
    return total if amount is None else (total or 0) + amount


def _decided_awards(read: ReadSnapshot, **equals: str) -> Iterator[tuple[AwardCount, Row]]:
    """Yield each yearly award and commendation that was conferred, even if it has ended since, with its row."""
    names: dict[str, dict[str, str]] = {}
    for row in (*read.rows(awards, **equals), *read.rows(commendations, **equals)):
        if row["decision"] is not None:
            cycle, code = row["cycle"], row["award"]
            if cycle not in names:
                names[cycle] = title_names(read, cycle)
            authority, cluster, year = cycle.split("/")
            kind = cluster_year_kind(read, authority, cluster, int(year))
            title, who = names[cycle].get(code, code), row.get("who", "unit")
            # A title without a rate is recorded with a reward of 0.
            reward = row["reward"] or None
            yield (
                AwardCount(authority, row["unit"], int(year), title, who, 1, reward, kind=kind),
                row,
            )


def _is_same_award(imported: Row, year: int, decided: AwardCount, row: Row) -> bool:
    """
    Return whether an imported award of *year* is one that the log decided for the same unit.

    Records word things freely. If both have a decision's number, it decides, with the title's first word
    (``Cờ``, ``Bằng``) and the year or the day of the decision. Otherwise the year and the title decide.
    """
    is_same_year = year == decided.year
    theirs, ours = (re.search(r"\d+", each["decision"] or "") for each in (imported, row))
    if theirs is None or ours is None:
        return is_same_year and is_same_name(imported["title_vi"], decided.title)
    return (
        int(theirs[0]) == int(ours[0])
        and (is_same_year or imported["decided_on"] == row["decided_on"])
        and name_identity(imported["title_vi"])[:1] == name_identity(decided.title)[:1]
    )
