"""
The names of units and titles that changed after a year's first result.

No judge can tell every slip from another name, so readers are shown the former name too.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select

from services.reporting.engine.columns import (
    code_column,
    define_table,
    json_column,
    position_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.registry.units import memberships
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts import wire_names
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

name_versions = define_table(
    "name_versions",
    "Các lần ghi tên đơn vị và danh hiệu",
    "Every entry that names a unit or the titles",
    position_column(key=True),
    code_column("authority"),
    code_column(
        "named",
        "đơn vị, hoặc cơ quan và năm của quy định",
        "a unit, or a regulation's authority and year",
        index=True,
    ),
    code_column(
        "variant", "ngày đổi tên, hoặc nhóm cụm", "the day of a renaming, or a group of clusters"
    ),
    json_column("clusters", "các cụm áp dụng", "the clusters of the group"),
    json_column(
        "names", "các tên theo mã; trống nếu đã rút lại", "the names by code; empty if withdrawn"
    ),
    appended=True,
)

NAME_VERSIONS = Projection(
    "name_versions", "Các lần ghi tên", "Versions of names", 1, name_versions
)

_RESULT_TYPES: Final = wire_names(u.RankingConsolidatedV3, b.OutcomeDecided, b.AwardDecidedV2)
_Naming = u.UnitRegisteredV2 | u.UnitRenamedV2 | u.RegulationIssuedV4


def _on_unit_named(
    entry: ProjectedEntry, data: u.UnitRegisteredV2 | u.UnitRenamedV2, rows: BufferedRows
) -> None:
    names = {data.unit: [data.name_vi, data.short_vi, data.name_en or data.name_vi]}
    rows.put(name_versions, **_identity(entry, data), clusters=[], names=names)


@NAME_VERSIONS.on(u.RegulationIssuedV4)
def _on_titles_named(entry: ProjectedEntry, data: u.RegulationIssuedV4, rows: BufferedRows) -> None:
    names = {title.code: [title.name_vi, title.name_en] for title in data.titles}
    rows.put(name_versions, **_identity(entry, data), clusters=list(data.clusters), names=names)


def _on_withdrawn(entry: ProjectedEntry, item: _Naming, rows: BufferedRows) -> None:
    rows.put(name_versions, **_identity(entry, item), clusters=[], names={})


NAME_VERSIONS.on(u.UnitRegisteredV2)(_on_unit_named)
NAME_VERSIONS.on(u.UnitRenamedV2)(_on_unit_named)
NAME_VERSIONS.on_withdrawn(u.UnitRenamedV2)(_on_withdrawn)
NAME_VERSIONS.on_withdrawn(u.RegulationIssuedV4)(_on_withdrawn)


def _identity(entry: ProjectedEntry, data: _Naming) -> dict[str, object]:
    if isinstance(data, u.RegulationIssuedV4):
        named = f"{entry.subject}/{data.year}"
        variant = data.group or ""
    else:
        named = data.unit
        variant = data.valid_from.isoformat() if isinstance(data, u.UnitRenamedV2) else ""
    return {
        "position": entry.position,
        "authority": entry.subject,
        "named": named,
        "variant": variant,
    }


@dataclass(frozen=True, slots=True, order=True)
class ChangedName:
    """The entry at *position* gave the unit or title *code* a *name* instead of its *former* one."""

    position: int
    code: str
    name: str
    former: str


def changed_names(read: ReadSnapshot, cycle: str) -> list[ChangedName]:
    """Return the changes of the members' and titles' names since a year's first result, in log order."""
    if not read.has_table(name_versions):
        return []
    authority, cluster, year = cycle.split("/")
    members = {row["unit"] for row in read.rows(memberships, authority=authority, cluster=cluster)}
    histories: dict[str, list[Row]] = defaultdict(list)
    for row in read.preload(name_versions, "named", {*members, f"{authority}/{year}"}):
        histories[row["named"]].append(row)

    def applies(row: Row) -> bool:
        return bool(row["names"]) and (not row["clusters"] or cluster in row["clusters"])

    changes = sorted(
        change for history in histories.values() for change in _changes(history, applies)
    )
    first = _first_result_position(read, cycle) if changes else None
    return [change for change in changes if first is not None and change.position > first]


def _changes(history: Iterable[Row], applies: Callable[[Row], bool]) -> Iterator[ChangedName]:
    variants: dict[str, Row] = {}
    shown: dict[str, list[str]] = {}
    for row in sorted(history, key=lambda row: row["position"]):
        corrected = variants.get(row["variant"])
        variants[row["variant"]] = row
        # A renaming takes precedence over the registration, and a group's regulation over the general one.
        latest = max((variant for variant, one in variants.items() if applies(one)), default=None)
        if latest is None:
            continue
        yield from _differences(row["position"], variants[latest]["names"], shown)
        shown |= variants[latest]["names"]
        # A unit's earlier name still stands on the papers of its time.
        if corrected and row["variant"] != latest and row["named"] in row["names"]:
            yield from _differences(row["position"], row["names"], corrected["names"])


def _differences(
    position: int, now: Mapping[str, list[str]], before: Mapping[str, list[str]]
) -> Iterator[ChangedName]:
    for code, names in now.items():
        for name, former in dict.fromkeys(zip(names, before.get(code, names), strict=True)):
            if name != former:
                yield ChangedName(position, code, name, former)


def _first_result_position(read: ReadSnapshot, cycle: str) -> int | None:
    columns = read.table(timeline).c
    position: int | None = read.connection.scalar(
        select(func.min(columns.position)).where(
            columns.subject == cycle, columns.outcome == "recorded", columns.type.in_(_RESULT_TYPES)
        )
    )
    return position
