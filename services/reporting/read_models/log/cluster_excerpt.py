"""The log entries on which the pages of one cluster depend, so that its past can be replayed without the other clusters."""

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

from sqlalchemy import select

from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.parked import parked
from services.reporting.read_models.registry.units import authorities
from thidua.contracts import units as u
from thidua.contracts import wire_names
from thidua.log.entry import read_entry
from thidua.signing import payload_of
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.tlog.tiles import TileFolder

_ABOUT_ONE_UNIT: Final = wire_names(
    u.UnitRegisteredV2,
    u.UnitRenamedV2,
    u.MembershipStarted,
    u.MembershipEnded,
    u.KeyRegisteredV2,
    u.InvitationIssued,
    u.InvitationAccepted,
    u.DelegateAppointed,
    u.LetterheadSet,
    u.AwardImportedV2,
)
"""The registry's events that a province has for each of its units. Every other type is always replayed."""
_JOINING: Final = wire_names(u.MembershipStarted)
_RESTRUCTURING: Final = wire_names(u.UnitMerged, u.UnitSplit, u.UnitDissolved)
_CODE: Final = re.compile(rb'["/]([A-Z0-9][A-Z0-9-]{1,15})(?=")')


class ClusterExcerpt(NamedTuple):
    """Some entries in log order, and the timeline's row of the position up to which they were chosen."""

    entries: Iterator[tuple[int, bytes]]
    last: Row


def read_cluster_excerpt(
    read: ReadSnapshot, cluster: str, until: int, files: TileFolder
) -> ClusterExcerpt | None:
    """
    Return the entries up to position *until* that concern *cluster*, which is ``<authority>/<cluster>``.

    These are its years, and those of the other clusters of its members and their predecessors, because a title
    can depend on a unit's earlier awards. Of the registries, only the entries about units that none of the
    others mentions are left out. Return ``None`` if the read models lack an entry, and so cannot tell.
    """
    last = read.first(timeline, position=until)
    if last is None or read.count(parked):
        return None
    columns = read.table(timeline).c
    registries = [code for (code,) in read.values(authorities, "authority")]
    rows = read.connection.execute(
        select(columns.position, columns.type, columns.subject, columns.unit, columns.facts).where(
            columns.subject.in_(registries), columns.position + 0 <= until
        )
    )
    general, restructurings = [], set()
    of_unit: dict[str, list[int]] = {}
    memberships: set[tuple[str, str]] = set()
    for position, kind, subject, unit, facts in rows:
        named = facts or {}
        owner = named.get("owner") or f"/units/{unit or ''}"
        if kind in _ABOUT_ONE_UNIT and owner.startswith("/units/") and owner != "/units/":
            of_unit.setdefault(owner.removeprefix("/units/"), []).append(position)
        else:
            general.append(position)
        if kind in _JOINING and "cluster" in named:
            memberships.add((unit, f"{subject}/{named['cluster']}"))
        elif kind in _RESTRUCTURING:
            restructurings.add(position)
    members = _with_relatives(
        {unit for unit, joined in memberships if joined == cluster},
        [_codes_in(*entry) & of_unit.keys() for entry in files.entries_at(restructurings)],
    )
    clusters = {cluster, *(joined for unit, joined in memberships if unit in members)}
    positions = [*general, *_positions_in_years(read, clusters, until)]
    concerned = {unit for unit, joined in memberships if joined in clusters}
    for entry in files.entries_at(positions):
        concerned |= _codes_in(*entry)
    positions += (position for unit in concerned for position in of_unit.get(unit, ()))
    return ClusterExcerpt(files.entries_at(positions), last)


def _positions_in_years(read: ReadSnapshot, clusters: set[str], until: int) -> Iterator[int]:
    columns = read.table(timeline).c
    for cluster in clusters:
        # A list of subjects uses the index under any collation, unlike a prefix or a range.
        years = [f"{cluster}/{year}" for year in range(1900, 2200)]
        yield from read.connection.execute(
            select(columns.position).where(
                columns.subject.in_(years), columns.position + 0 <= until
            )
        ).scalars()


def _with_relatives(units: set[str], restructurings: list[set[str]]) -> set[str]:
    """Return *units* with all that are linked to them by a chain of mergers, splits or dissolutions."""
    units = set(units)
    while more := set().union(*(codes for codes in restructurings if codes & units)) - units:
        units |= more
    return units


def _codes_in(position: int, raw: bytes) -> set[str]:
    """Return every text in an entry that could be a unit's code, so that no list of fields has to be kept."""
    jws = read_entry(position, raw).jws
    found = _CODE.findall(payload_of(jws) if jws else raw)
    return {code.decode() for code in found}
