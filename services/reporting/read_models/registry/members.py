"""A cluster's members and the dates of its years. The judges' own functions answer, from a snapshot's rows."""

from collections.abc import Mapping
from datetime import date

from services.reporting.read_models.registry.organisations import cluster_organisations
from services.reporting.read_models.registry.units import memberships, units
from thidua.deciding.registry import (
    Frame,
    Membership,
    Registry,
    Unit,
    cycle_date_range,
    last_day_as_member,
    members_since,
    nearest_day_of_year,
)
from thidua_server.rules.joining import joining_days
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


def read_registry(read: ReadSnapshot, subject: str) -> Registry:
    """
    Return the part of the judges' registry that decides who belongs to a cluster. It has no names, keys or rules.

    The argument *subject* is ``<authority>/<cluster>`` or one of the cluster's years.
    """
    authority, cluster, *_ = subject.split("/")
    registries = read.memoise(_new_cache)
    if (authority, cluster) not in registries:
        registries[authority, cluster] = _build_registry(read, authority, cluster)
    return registries[authority, cluster]


def read_year_dates(read: ReadSnapshot, cycle: str) -> tuple[date, date]:
    """Return the first and the last day of a cycle's year."""
    return cycle_date_range(read_registry(read, cycle), Frame(cycle))


def day_within_year(read: ReadSnapshot, cycle: str, day: date) -> date:
    """Return *day* if it lies in a cycle's year, or else the year's first or last day."""
    return nearest_day_of_year(read_registry(read, cycle), Frame(cycle), day)


def list_cluster_members(read: ReadSnapshot, authority: str, cluster: str, day: date) -> list[str]:
    """Return the sorted codes of the units that exist and belong to the cluster on *day*."""
    return list(read_registry(read, f"{authority}/{cluster}").members(cluster, day))


def list_year_members(read: ReadSnapshot, cycle: str, day: date) -> list[str]:
    """Return a year's members on *day*. A year that has ended keeps those of its last day, even if they merge later."""
    frame = Frame(cycle)
    return list_cluster_members(
        read, frame.authority, frame.cluster, day_within_year(read, cycle, day)
    )


def list_members_at_any_time(read: ReadSnapshot, cycle: str) -> list[str]:
    """Return the units that are members on at least one day of a cycle's year."""
    return list(members_since(read_registry(read, cycle), Frame(cycle), date.min))


def read_joining_days(read: ReadSnapshot, cycle: str) -> Mapping[str, date]:
    """Return the first day of each member that joined after the year began."""
    return joining_days(read_registry(read, cycle), Frame(cycle))


def read_leaving_days(
    read: ReadSnapshot, cycle: str, day: date, codes: set[str]
) -> dict[str, date]:
    """Return those of the units *codes* that had left a year for good by *day*, each with its last day."""
    registry = read_registry(read, cycle)
    frame = Frame(cycle)
    # A unit whose membership was withdrawn has no last day of its own.
    days = dict.fromkeys(codes.difference(members_since(registry, frame, day)), date.min)
    for one in registry.memberships:
        if one.unit in days and one.valid_from <= nearest_day_of_year(registry, frame, day):
            days[one.unit] = last_day_as_member(one.last_day, registry.units[one.unit].ended) or day
    return days


def _new_cache(_read: ReadSnapshot) -> dict[tuple[str, str], Registry]:
    return {}


def _build_registry(read: ReadSnapshot, authority: str, cluster: str) -> Registry:
    rows = [row for row in read.rows(memberships, cluster=cluster) if row["authority"] == authority]
    related = _related_units(read, {row["unit"] for row in rows})
    return Registry(
        authority,
        units={row["unit"]: _unit(row) for row in related},
        memberships=tuple(map(_membership, rows)),
        organisations=cluster_organisations(read, authority, cluster),
        referenced={
            row["unit"]: row["authority"] for row in related if row["authority"] != authority
        },
    )


def _related_units(read: ReadSnapshot, codes: set[str]) -> list[Row]:
    """Return the rows of units and of all their predecessors and successors, through which offices and duties pass."""
    rows = read.preload(units, "unit", codes)
    related = {
        code for row in rows for link in ("into", "predecessors") for code in row[link] or ()
    }
    if related <= codes:
        return rows
    return _related_units(read, codes | related)


def _unit(row: Row) -> Unit:
    return Unit(
        row["unit"],
        row["kind"],
        row["province"],
        date.fromisoformat(row["valid_from"]),
        names=(),
        ended=row["ended"] and date.fromisoformat(row["ended"]),
        into=tuple(row["into"] or ()),
        predecessors=tuple(row["predecessors"] or ()),
    )


def _membership(row: Row) -> Membership:
    last_day = row["last_day"] and date.fromisoformat(row["last_day"])
    return Membership(row["cluster"], row["unit"], date.fromisoformat(row["valid_from"]), last_day)


def list_clusters_of_unit(read: ReadSnapshot, unit: str) -> list[tuple[str, str]]:
    """Return the authority and the code of each cluster that *unit* has ever belonged to, sorted."""
    rows = read.rows(memberships, unit=unit)
    return sorted({(row["authority"], row["cluster"]) for row in rows})


def list_units_ever_in_cluster(read: ReadSnapshot, authority: str, cluster: str) -> list[str]:
    """Return a cluster's present and former members, sorted by code."""
    rows = read.rows(memberships, authority=authority, cluster=cluster)
    return sorted({row["unit"] for row in rows})
