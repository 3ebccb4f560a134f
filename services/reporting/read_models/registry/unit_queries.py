"""Queries on the units read model: a unit with its history, names on a given date, and a cluster's members."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from math import inf
from operator import itemgetter
from typing import Any, Final

lazy from sqlalchemy import Table

from services.reporting.engine.name_order import name_key
from services.reporting.engine.projected_entry import format_log_time
from services.reporting.read_models.log.corrections import replacements_at_positions
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.registry.unit_kinds import kinds_of_units
from services.reporting.read_models.registry.units import (
    authorities,
    clusters,
    delegates,
    memberships,
    unit_changes,
    unit_names,
    units,
)
from thidua.contracts.subject import parse_subject
from thidua.deciding.namesakes import is_listed_on, tell_apart
from thidua.deciding.registry import Name, last_day_as_member, name_on
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_MAX_PARTIAL_LOADS: Final = 3
_NAME_COLUMNS: Final = ("unit", "valid_from", "name_vi", "short_vi", "name_en")


@dataclass(frozen=True, slots=True)
class UnitName:
    """A unit's names, valid from a given date."""

    name_vi: str
    short_vi: str
    name_en: str | None
    valid_from: str
    basis: str
    position: int


@dataclass(frozen=True, slots=True)
class UnitChange:
    """One change in a unit's history, such as a merger. *others* lists the other units involved."""

    change: str
    on: str
    basis: str
    others: list[str]
    position: int


@dataclass(frozen=True, slots=True)
class Membership:
    """A unit's membership of a cluster. ``last_day`` is ``None`` until the unit leaves, merges or is dissolved."""

    authority: str
    cluster: str
    unit: str
    valid_from: str
    last_day: str | None
    position: int


@dataclass(frozen=True, slots=True)
class Unit:
    """A unit (an organisation that can join a cluster) with its names, changes, memberships and delegates."""

    unit: str
    authority: str
    kind: str
    province: str
    valid_from: str
    ended: str | None
    into: list[str]
    predecessors: list[str]
    names: list[UnitName]
    changes: list[UnitChange]
    memberships: list[Membership]
    delegates: list[dict[str, Any]]
    kind_vi: str | None = None


class UnitNameLookup:
    """
    A lookup of the display names of units, clusters and authorities. An unregistered code is returned unchanged.

    Names are loaded when first asked for, a cluster's units at a time. A page that names units of many
    clusters gets all names with one query.
    """

    def __init__(self, read: ReadSnapshot) -> None:
        self._read = read
        self._units: dict[str, list[Name]] = {}
        self._loads = 0
        self._holders: dict[str, set[str]] = {}
        """The units that have ever had each short name, as far as that has been looked up."""
        self._places: dict[tuple[str, str], dict[str, int]] = {}

    @cached_property
    def _authority_and_cluster_names(self) -> dict[str, tuple[str, str | None]]:
        formed = self._read.values(clusters, "authority", "cluster", "name_vi", "name_en")
        uses = Counter(row[1] for row in formed)
        rows = (
            *((f"{authority}/{code}", vi, en) for authority, code, vi, en in formed),
            *((code, vi, en) for _, code, vi, en in formed if uses[code] == 1),
            *self._read.values(authorities, "authority", "name_vi", "name_en"),
        )
        return {code: (vietnamese, english) for code, vietnamese, english in rows}

    def load(self, codes: Iterable[str]) -> None:
        """Load the names of several units with one query."""
        missing = [code for code in codes if code not in self._units]
        self._units |= {code: [] for code in missing}
        for row in self._read.preload(unit_names, "unit", missing):
            self._add(*(row[column] for column in _NAME_COLUMNS))

    def load_all(self) -> list[str]:
        """Load the names of all units with one query, and return their codes."""
        self._units = {}
        for row in sorted(self._read.values(unit_names, *_NAME_COLUMNS), key=itemgetter(1)):
            self._add(*row)
            self._holders.setdefault(row[3], set()).add(row[0])
        return list(self._units)

    def _add(
        self, unit: str, valid_from: str, name_vi: str, short_vi: str, name_en: str | None
    ) -> None:
        name = Name(name_vi, short_vi, name_en, date.fromisoformat(valid_from))
        self._units.setdefault(unit, []).append(name)

    def _load_names_of_related_units(self, code: str) -> None:
        self._loads += 1
        if self._loads > _MAX_PARTIAL_LOADS:
            self.load_all()
            return
        joined = {row["cluster"] for row in self._read.rows(memberships, unit=code)}
        peers = self._read.preload(memberships, "cluster", joined)
        self.load({code, *(row["unit"] for row in peers)})

    def _find_name(self, code: str, day: date | None) -> Name | None:
        if "/" in code:
            return None
        if code not in self._units and self._loads <= _MAX_PARTIAL_LOADS:
            # A cluster can have the same code as a unit, in which case the unit's name is meant.
            if code in self._authority_and_cluster_names:
                self.load(other for other in self._authority_and_cluster_names if "/" not in other)
            else:
                self._load_names_of_related_units(code)
        names = self._units.get(code)
        if not names:
            return None
        # Few units were ever renamed, so most pages need no query for the date.
        name = name_on(names, day or snapshot_day(self._read)) if names[1:] else names[0]
        if others := self._holders_of(name.short_vi) - {code}:
            return self._told_apart(code, others, day or snapshot_day(self._read))
        return name

    def _holders_of(self, short: str) -> set[str]:
        if short not in self._holders:
            loaded = {name.short_vi for names in self._units.values() for name in names}
            wanted = loaded - self._holders.keys()
            self._holders |= {text: set() for text in wanted}
            for unit, text in self._read.values(unit_names, "unit", "short_vi", short_vi=wanted):
                self._holders.setdefault(text, set()).add(unit)
        return self._holders[short]

    def _told_apart(self, code: str, others: set[str], day: date) -> Name:
        """Return a unit's names on *day*, told apart from the *others* that are members of its clusters."""
        joined: defaultdict[str, set[tuple[str, str]]] = defaultdict(set)
        for row in self._read.preload(memberships, "unit", {code, *others}):
            joined[row["unit"]].add((row["authority"], row["cluster"]))
        peers = {unit for unit in others if joined[unit] & joined[code]}
        listed = [
            row["unit"]
            for row in self._read.preload(units, "unit", peers)
            if is_listed_on(
                day,
                date.fromisoformat(row["valid_from"]),
                row["ended"] and date.fromisoformat(row["ended"]),
            )
        ]
        self.load(listed)
        return tell_apart({unit: name_on(self._units[unit], day) for unit in (code, *listed)})[code]

    def full_name(self, code: str, day: date | None = None, *, english: bool = False) -> str:
        """Return the full name on *day*, by default the day of the last log entry."""
        name = self._find_name(code, day)
        if name is None:
            return self.authority_or_cluster_name(code, english=english)
        return (english and name.name_en) or name.name_vi

    def short_name(self, code: str, day: date | None = None) -> str:
        """Return the short Vietnamese name on *day*, by default the day of the last log entry."""
        name = self._find_name(code, day)
        if name is None:
            return self.authority_or_cluster_name(code)
        return name.short_vi

    def name_in_text(self, code: str, day: date | None = None, *, english: bool) -> str:
        """Return the short Vietnamese name, or in an English text the English name if there is one."""
        if english and self.has_english_name(code):
            return self.full_name(code, day, english=True)
        return self.short_name(code, day)

    def has_english_name(self, code: str) -> bool:
        return self.full_name(code, english=True) != self.full_name(code)

    def sort_by_name(self, codes: Iterable[str]) -> list[str]:
        """Return the codes of units or clusters, sorted by their present short names."""
        codes = list(codes)
        self.load(codes)
        return sorted(codes, key=lambda code: (name_key(self.short_name(code)), code))

    def load_listings(self, cycles: Iterable[str]) -> None:
        """Load the order of the members of several cycles' clusters at once."""
        wanted = {(one.authority, one.cluster) for one in map(parse_subject, cycles)}
        if missing := wanted - self._places.keys():
            self._places |= _first_listings(self._read, missing)

    def sort_as_listed(self, codes: Iterable[str], cycle: str) -> list[str]:
        """Return the codes of units in the order in which the office listed the members of a cycle's cluster."""
        authority, cluster, *_ = cycle.split("/")
        self.load_listings([cycle])
        places = self._places[authority, cluster]
        return sorted(self.sort_by_name(codes), key=lambda code: places.get(code, inf))

    def authority_or_cluster_name(self, code: str, *, english: bool = False) -> str:
        """
        Return the name of an authority, or of a cluster given as ``<authority>/<cluster>``.

        A cluster's code alone is understood only if no other authority uses it. Other text is returned whole,
        because callers also pass free text, such as the decision number ``12/QĐ-BNV``.
        """
        known = self._authority_and_cluster_names
        fallback = code.rpartition("/")[2] if code.partition("/")[0] in known else code
        vietnamese, in_english = known.get(code, (fallback, None))
        return (english and in_english) or vietnamese


def _first_listings(
    read: ReadSnapshot, wanted: set[tuple[str, str]]
) -> dict[tuple[str, str], dict[str, int]]:
    """Return, by authority and cluster, the log position at which each unit was first listed as a member, before any correction."""
    rows = read.preload(memberships, "cluster", {cluster for _, cluster in wanted})
    rows = [row for row in rows if (row["authority"], row["cluster"]) in wanted]
    originals = {
        one.position: one.original
        for one in replacements_at_positions(read, [row["position"] for row in rows])
        if one.change == "corrected"
    }
    listings: dict[tuple[str, str], dict[str, int]] = {key: {} for key in wanted}
    for row in rows:
        places, position = listings[row["authority"], row["cluster"]], row["position"]
        while position in originals:
            position = originals[position]
        first: int = position
        places[row["unit"]] = min(first, places.get(row["unit"], first))
    return listings


def get_name_lookup(read: ReadSnapshot) -> UnitNameLookup:
    """Return the snapshot's lookup of display names."""
    return read.memoise(UnitNameLookup)


def find_unit(read: ReadSnapshot, code: str) -> Unit | None:
    """Return a unit with its history, or ``None`` if it was never registered."""
    return next(iter(_read_units(read, unit=code)), None)


def all_units(read: ReadSnapshot) -> list[Unit]:
    """Return every unit ever registered, sorted by its present short name."""
    names = get_name_lookup(read)
    names.load_all()
    return sorted(_read_units(read), key=lambda unit: name_key(names.short_name(unit.unit)))


def unit_codes(read: ReadSnapshot) -> list[str]:
    """Return the code of every unit ever registered, sorted by its present short name."""
    names = get_name_lookup(read)
    return names.sort_by_name(names.load_all())


def unit_summaries(read: ReadSnapshot, codes: Iterable[str]) -> list[Row]:
    """Return the database rows of the given units, in the given order, each with the name of the unit's kind."""
    kinds = kinds_of_units(read)
    return [
        {**row, "kind_vi": kinds.get(row["unit"])} for row in read.preload(units, "unit", codes)
    ]


def _read_units(read: ReadSnapshot, **equals: str) -> list[Unit]:
    """Return the matching units, with one query per table however many units there are."""

    def rows_by_unit(table: Table) -> defaultdict[str, list[Row]]:
        grouped = defaultdict(list)
        for row in read.rows(table, **equals):
            grouped[row["unit"]].append(row)
        return grouped

    name_rows, changes, joined, appointed = map(
        rows_by_unit, (unit_names, unit_changes, memberships, delegates)
    )
    kinds = kinds_of_units(read)
    columns = ("name_vi", "short_vi", "name_en", "valid_from", "basis", "position")
    return [
        Unit(
            unit=row["unit"],
            authority=row["authority"],
            kind=row["kind"],
            province=row["province"],
            valid_from=row["valid_from"],
            ended=row["ended"],
            into=row["into"] or [],
            predecessors=row["predecessors"] or [],
            names=[UnitName(*(n[c] for c in columns)) for n in name_rows[row["unit"]]],
            changes=[
                UnitChange(c["change"], c["on"], c["basis"], c["others"], c["position"])
                for c in changes[row["unit"]]
            ],
            memberships=[_build_membership(one, row["ended"]) for one in joined[row["unit"]]],
            delegates=[dict(delegate) for delegate in appointed[row["unit"]]],
            kind_vi=kinds.get(row["unit"]),
        )
        for row in read.rows(units, **equals)
    ]


def all_clusters(read: ReadSnapshot, **equals: str) -> list[dict[str, Any]]:
    """Return every cluster, or those with the given column values, with its names and memberships, sorted by name."""
    rows = read.rows(memberships, **equals)
    ended = dict(read.values(units, "unit", "ended", unit={row["unit"] for row in rows}))
    joined = defaultdict(list)
    for row in rows:
        joined[row["authority"], row["cluster"]].append(
            _build_membership(row, ended.get(row["unit"]))
        )
    return [
        {**row, "memberships": joined[row["authority"], row["cluster"]]}
        for row in sorted(read.rows(clusters, **equals), key=lambda row: name_key(row["name_vi"]))
    ]


def _build_membership(row: Row, unit_ended: str | None) -> Membership:
    last_day = last_day_as_member(_parse_day(row["last_day"]), _parse_day(unit_ended))
    return Membership(
        row["authority"],
        row["cluster"],
        row["unit"],
        row["valid_from"],
        format_log_time(last_day),
        row["position"],
    )


def _parse_day(text: str | None) -> date | None:
    if text is None:
        return None
    return date.fromisoformat(text)


def is_registered_unit(read: ReadSnapshot, code: str) -> bool:
    """Return whether a unit with this code was ever registered."""
    return read.first(units, unit=code) is not None


def count_units(read: ReadSnapshot) -> int:
    """Return the number of units ever registered."""
    return read.count(units)


def count_ended_units(read: ReadSnapshot) -> int:
    """Return the number of units whose dissolution, merger or split is recorded."""
    return read.count(units) - read.count(units, ended=None)


def units_ended_by(read: ReadSnapshot, day: date, unit: str | None = None) -> dict[str, str]:
    """Return the day on which each unit ended, for those that had by *day*. Pass *unit* to ask about one."""
    filters = {}
    if unit is not None:
        filters["unit"] = unit
    ends = read.values(units, "unit", "ended", **filters)
    return {code: ended for code, ended in ends if ended and ended <= day.isoformat()}
