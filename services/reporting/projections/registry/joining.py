"""The query for the units that joined a cluster during its year."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from services.reporting.projections.registry.organisations import find_cluster_organisation
from services.reporting.projections.registry.units import memberships, units
from thidua.contracts.organisation import UNSAID
from thidua.deciding._joining import joining_days
from thidua.deciding.registry import Frame, Membership, Registry, Unit

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot


def read_joining_days(read: ReadSnapshot, cycle: str) -> Mapping[str, date]:
    """Return the first day of each new member, by the judges' own rule."""
    frame = Frame(cycle)
    authority = frame.authority
    rows = [
        row
        for row in read.rows(memberships, cluster=frame.cluster)
        if row["authority"] == authority
    ]
    if all(row["valid_from"] <= f"{frame.year}-01-01" for row in rows):
        return {}
    members = read.preload(units, "unit", [row["unit"] for row in rows])
    former = read.preload(units, "unit", [code for row in members for code in row["predecessors"]])
    known = [*members, *former]
    organisation = find_cluster_organisation(read, frame.cluster, frame.year, authority) or UNSAID
    registry = Registry(
        authority,
        units={row["unit"]: _unit(row) for row in known},
        memberships=tuple(map(_membership, rows)),
        organisations={(frame.cluster, frame.year): organisation},
        referenced={
            row["unit"]: row["authority"] for row in known if row["authority"] != authority
        },
    )
    return joining_days(registry, frame)


def _unit(row: Row) -> Unit:
    return Unit(
        row["unit"],
        row["kind"],
        row["province"],
        date.fromisoformat(row["valid_from"]),
        names=(),
        ended=row["ended"] and date.fromisoformat(row["ended"]),
        into=tuple(row["into"]),
        predecessors=tuple(row["predecessors"]),
    )


def _membership(row: Row) -> Membership:
    last_day = row["last_day"] and date.fromisoformat(row["last_day"])
    return Membership(row["cluster"], row["unit"], date.fromisoformat(row["valid_from"]), last_day)
