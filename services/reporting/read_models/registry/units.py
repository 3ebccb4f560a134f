"""The units read model: names over time, predecessors and successors, cluster memberships and delegates."""

from datetime import date
from operator import itemgetter
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    digest_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from thidua.deciding.registry import Restructuring

authorities = define_table(
    "authorities",
    "Cơ quan chủ trì",
    "Authorities that run clusters",
    code_column("authority", key=True),
    text_column("name_vi"),
    text_column("name_en"),
    position_column(),
)
clusters = define_table(
    "clusters",
    "Cụm thi đua",
    "Emulation clusters",
    code_column("authority", key=True),
    code_column("cluster", key=True),
    text_column("name_vi"),
    text_column("name_en"),
    date_column("valid_from"),
    text_column("basis"),
    position_column(),
)
units = define_table(
    "units",
    "Đơn vị",
    "Units",
    code_column("unit", key=True),
    code_column("authority"),
    code_column("kind"),
    text_column("province", "tỉnh", "province"),
    date_column("valid_from"),
    date_column("ended", "ngày kết thúc", "date on which the unit ceased to exist"),
    json_column("into", "đơn vị tiếp nhận", "successor units"),
    json_column("predecessors", "đơn vị tiền thân", "predecessors"),
    position_column(),
)
unit_names = define_table(
    "unit_names",
    "Tên đơn vị qua thời gian",
    "Names of units through time",
    code_column("unit", key=True),
    date_column("valid_from", key=True),
    text_column("name_vi"),
    text_column("short_vi", "tên ngắn", "short name"),
    text_column("name_en"),
    text_column("basis"),
    position_column(),
)
unit_changes = define_table(
    "unit_changes",
    "Thay đổi của đơn vị: sáp nhập, chia tách",
    "Changes to units: mergers, splits",
    code_column("unit", key=True),
    position_column(key=True),
    code_column("change", "loại thay đổi", "kind of change"),
    date_column("on"),
    text_column("basis"),
    json_column("others", "đơn vị liên quan", "other units concerned"),
)
memberships = define_table(
    "memberships",
    "Đơn vị thuộc cụm nào, từ ngày nào",
    "Which unit belongs to which cluster, from when",
    code_column("authority", key=True),
    code_column("cluster", key=True),
    code_column("unit", key=True),
    date_column("valid_from", key=True),
    date_column("last_day", "ngày cuối cùng", "last day"),
    text_column("basis"),
    position_column(),
)
delegates = define_table(
    "delegates",
    "Người đại diện, chỉ theo vai trò",
    "Delegates, by role only",
    code_column("unit", key=True),
    code_column("delegate", "người đại diện, mã", "delegate's code", key=True),
    text_column("role_vi", "vai trò", "role"),
    digest_column("commitment", "cam kết thay cho họ tên", "commitment stored instead of the name"),
    date_column("valid_from"),
    date_column("valid_to", "có giá trị đến ngày", "valid to"),
    position_column(),
    position_column(
        "erased_at",
        "mục ghi đã xóa dữ liệu cá nhân",
        "log position of the erasure of the personal data",
    ),
)

UNITS = Projection(
    "units",
    "Đơn vị",
    "Units",
    3,
    authorities,
    clusters,
    units,
    unit_names,
    unit_changes,
    memberships,
    delegates,
)
UNITS.copy(u.AuthorityEstablished, authorities)
UNITS.mirror(u.ClusterFormed, clusters)
UNITS.mirror(u.DelegateAppointed, delegates)


@UNITS.on(u.UnitRegisteredV2)
def _on_unit_registered(
    entry: ProjectedEntry, data: u.UnitRegisteredV2, rows: BufferedRows
) -> None:
    if entry.correction is None:
        rows.put(units, unit=data.unit, into=[], predecessors=[])
    for change in rows.where(unit_changes, unit=data.unit, change="registered"):
        _delete_name(rows, change)
    rows.upsert(
        units,
        data.unit,
        authority=entry.subject,
        kind=data.kind,
        province=data.province,
        valid_from=format_log_time(data.valid_from),
        position=entry.position,
    )
    # A renaming from the unit's first day takes precedence over a corrected registration.
    if rows.get(unit_names, data.unit, format_log_time(data.valid_from)) is None:
        _put_unit_name(entry, data, rows)
    _put_unit_change(entry, rows, data.unit, "registered", data.valid_from, data.basis)


@UNITS.on(u.UnitRenamedV2)
def _on_unit_renamed(entry: ProjectedEntry, data: u.UnitRenamedV2, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _undo_unit_rename(entry, data, rows)
    _put_unit_name(entry, data, rows)
    _put_unit_change(entry, rows, data.unit, "renamed", data.valid_from, data.basis)


@UNITS.on(u.UnitMerged)
def _on_unit_merged(entry: ProjectedEntry, data: u.UnitMerged, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _undo_restructuring(entry, data, rows)
    for merged in data.units:
        rows.upsert(units, merged, ended=format_log_time(data.on), into=[data.into])
        _put_unit_change(entry, rows, merged, "merged", data.on, data.basis, (data.into,))
    _add_predecessors(rows, data.into, data.units)
    _put_unit_change(entry, rows, data.into, "took-over", data.on, data.basis, data.units)


@UNITS.on(u.UnitSplit)
def _on_unit_split(entry: ProjectedEntry, data: u.UnitSplit, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _undo_restructuring(entry, data, rows)
    parent: dict[str, Any] = {"into": list(data.into)}
    if not data.continues:
        parent["ended"] = format_log_time(data.on)
    rows.upsert(units, data.unit, **parent)
    _put_unit_change(entry, rows, data.unit, "split", data.on, data.basis, data.into)
    for part in data.into:
        _add_predecessors(rows, part, (data.unit,))
        _put_unit_change(entry, rows, part, "split-from", data.on, data.basis, (data.unit,))


@UNITS.on(u.UnitDissolved)
def _on_unit_dissolved(entry: ProjectedEntry, data: u.UnitDissolved, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _undo_restructuring(entry, data, rows)
    into = [data.receiving] if data.receiving else []
    rows.upsert(units, data.unit, ended=format_log_time(data.on), into=into)
    _put_unit_change(entry, rows, data.unit, "dissolved", data.on, data.basis, tuple(into))


@UNITS.on(u.MembershipStarted)
def _on_membership_started(
    entry: ProjectedEntry, data: u.MembershipStarted, rows: BufferedRows
) -> None:
    original = None if entry.correction is None else _delete_membership(entry, data, rows)
    rows.put(
        memberships,
        authority=entry.subject,
        cluster=data.cluster,
        unit=data.unit,
        valid_from=format_log_time(data.valid_from),
        last_day=None if original is None else original["last_day"],
        basis=data.basis,
        position=entry.position,
    )


@UNITS.on(u.MembershipEnded)
def _on_membership_ended(
    entry: ProjectedEntry, data: u.MembershipEnded, rows: BufferedRows
) -> None:
    if entry.correction is not None:
        _reopen_membership(entry, data, rows)
    open_memberships = rows.where(
        memberships, authority=entry.subject, cluster=data.cluster, unit=data.unit, last_day=None
    )
    for row in open_memberships:
        rows.put(memberships, **{**row, "last_day": format_log_time(data.last_day)})


@UNITS.on(u.UnitReferenceEnded)
def _on_unit_sharing_ended(
    entry: ProjectedEntry, data: u.UnitReferenceEnded, rows: BufferedRows
) -> None:
    last_day = data.last_day.isoformat()
    for row in rows.where(memberships, authority=entry.subject, unit=data.unit):
        rows.put(memberships, **{**row, "last_day": min(row["last_day"] or last_day, last_day)})


@UNITS.on(u.PersonalDataErased)
def _on_personal_data_erased(
    entry: ProjectedEntry, data: u.PersonalDataErased, rows: BufferedRows
) -> None:
    if data.cycle is not None:
        return
    for row in rows.where(delegates, unit=data.unit, commitment=data.commitment):
        rows.put(delegates, **{**row, "erased_at": entry.position})


@UNITS.on_withdrawn(u.UnitRegisteredV2)
def _on_unit_withdrawn(
    _entry: ProjectedEntry, item: u.UnitRegisteredV2, rows: BufferedRows
) -> None:
    for change in rows.where(unit_changes, unit=item.unit):
        _delete_name(rows, change)
    rows.delete(units, item.unit)


@UNITS.on_withdrawn(u.MembershipStarted)
def _on_membership_withdrawn(
    entry: ProjectedEntry, item: u.MembershipStarted, rows: BufferedRows
) -> None:
    _delete_membership(entry, item, rows)


def _undo_unit_rename(_entry: ProjectedEntry, item: u.UnitRenamedV2, rows: BufferedRows) -> None:
    on = format_log_time(item.valid_from)
    for change in rows.where(unit_changes, unit=item.unit, change="renamed", on=on):
        _delete_name(rows, change)


def _delete_name(rows: BufferedRows, change: Row) -> None:
    """Delete a registration or renaming from a unit's history, together with the name that it introduced."""
    rows.delete(unit_changes, change["unit"], change["position"])
    name = rows.get(unit_names, change["unit"], change["on"])
    if name is not None and name["position"] == change["position"]:
        rows.delete(unit_names, change["unit"], change["on"])


def _undo_restructuring(_entry: ProjectedEntry, item: Restructuring, rows: BufferedRows) -> None:
    match item:
        case u.UnitMerged():
            key = {"unit": item.into, "change": "took-over", "on": format_log_time(item.on)}
        case u.UnitSplit():
            key = {"unit": item.unit, "change": "split", "on": format_log_time(item.on)}
        case _:
            key = {"unit": item.unit, "change": "dissolved"}
    for original in rows.where(unit_changes, **key):
        for change in rows.where(unit_changes, position=original["position"]):
            rows.delete(unit_changes, change["unit"], change["position"])
            _restore_predecessor_links(rows, change)


def _restore_predecessor_links(rows: BufferedRows, undone: Row) -> None:
    """Recompute a unit's end date, successors and predecessors after a restructuring, such as a merger, is withdrawn."""
    unit = undone["unit"]
    if undone["change"] in {"merged", "split", "dissolved"} and rows.where(
        units, unit=unit, ended=undone["on"]
    ):
        rows.upsert(units, unit, ended=None)
    rows.upsert(units, unit, into=[], predecessors=[])
    for change in sorted(rows.where(unit_changes, unit=unit), key=itemgetter("position")):
        match change["change"]:
            case "merged" | "dissolved":
                rows.upsert(units, unit, ended=change["on"], into=change["others"])
            case "split":
                rows.upsert(units, unit, into=change["others"])
            case "took-over" | "split-from":
                _add_predecessors(rows, unit, change["others"])
            case _:
                pass


def _delete_membership(
    entry: ProjectedEntry, item: u.MembershipStarted | u.MembershipEnded, rows: BufferedRows
) -> Row:
    """Delete and return the unit's latest membership of the cluster."""
    latest = rows.where(memberships, authority=entry.subject, cluster=item.cluster, unit=item.unit)[
        -1
    ]
    rows.delete(memberships, entry.subject, item.cluster, item.unit, latest["valid_from"])
    return latest


def _reopen_membership(entry: ProjectedEntry, item: u.MembershipEnded, rows: BufferedRows) -> None:
    rows.put(memberships, **{**_delete_membership(entry, item, rows), "last_day": None})


UNITS.on_withdrawn(u.UnitRenamedV2)(_undo_unit_rename)
UNITS.on_withdrawn(u.UnitMerged)(_undo_restructuring)
UNITS.on_withdrawn(u.UnitSplit)(_undo_restructuring)
UNITS.on_withdrawn(u.UnitDissolved)(_undo_restructuring)
UNITS.on_withdrawn(u.MembershipEnded)(_reopen_membership)


def _put_unit_name(
    entry: ProjectedEntry, data: u.UnitRegisteredV2 | u.UnitRenamedV2, rows: BufferedRows
) -> None:
    rows.put(
        unit_names,
        unit=data.unit,
        valid_from=format_log_time(data.valid_from),
        name_vi=data.name_vi,
        short_vi=data.short_vi,
        name_en=data.name_en,
        basis=data.basis,
        position=entry.position,
    )


def _add_predecessors(rows: BufferedRows, heir: str, from_units: tuple[str, ...]) -> None:
    row = rows.get(units, heir)
    before = list(row["predecessors"] or []) if row else []
    rows.upsert(units, heir, predecessors=[*before, *from_units])


def _put_unit_change(
    entry: ProjectedEntry,
    rows: BufferedRows,
    unit: str,
    change: str,
    on: date,
    basis: str,
    others: tuple[str, ...] = (),
) -> None:
    rows.put(
        unit_changes,
        unit=unit,
        position=entry.position,
        change=change,
        on=format_log_time(on),
        basis=basis,
        others=list(others),
    )
