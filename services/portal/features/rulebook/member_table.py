"""The table of a year's members, in which the authority corrects when they joined and left."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.core.workspace.cells import Cell, Heading, Row, Table
from services.portal.core.workspace.editor import AUTHORITY
from thidua.contracts import units as u
from thidua.deciding.registry_items import latest_membership

if TYPE_CHECKING:
    from services.portal.core.workspace.planner import Planner

_MAX_CHOICES: Final = 200
"""With more units than this, a member is added from the registry's page, which has a search box."""


def member_table(year: Planner) -> Table:
    """Return the members with their first and last day, and plan the changes to them."""
    t, lock, name = year.t, year.lock(AUTHORITY), year.formatter.name
    registry, cluster, rows = year.registry, year.frame.cluster, []
    first_label, last_label = t("Thành viên từ ngày", "Member from"), t("Đến hết ngày", "Until")
    # A unit that joined after this year is listed too, so that a mistyped date can be corrected.
    units = {
        m.unit
        for m in registry.memberships
        if m.cluster == cluster and m.last_day is None and registry.units[m.unit].ended is None
    }
    listed = year.formatter.sort_by_name({*year.members, *(() if lock else units)})
    for unit in listed:
        membership = latest_membership(registry, cluster, unit)
        if membership is None:
            continue
        first = year.cell(
            f"thanh-vien/{unit}/tu",
            "day",
            f"{name(unit)}: {first_label}",
            membership.valid_from,
            lock,
        )
        last = year.cell(
            f"thanh-vien/{unit}/den",
            "day",
            f"{name(unit)}: {last_label}",
            membership.last_day,
            lock,
        )
        if first.is_changed and year.require(first):
            _publish(year, first, u.MembershipStarted, unit, valid_from=first.value)
        if last.is_changed and last.value is None:
            item = {"cluster": cluster, "unit": unit}
            year.publish(
                [last],
                u.RegistryEventWithdrawn(
                    event=u.MembershipEnded.word(), item=item, reason=year.reason
                ),
                AUTHORITY,
            )
        elif last.is_changed:
            _publish(year, last, u.MembershipEnded, unit, last_day=last.value)
        rows.append(Row(name(unit), [first, last]))
    others = [
        code for code, unit in registry.units.items() if code not in listed and unit.ended is None
    ]
    if not lock and 0 < len(others) <= _MAX_CHOICES and not _is_added(year, listed):
        names = {code: name(code) for code in year.formatter.sort_by_name(others)}
        added = year.cell(
            "thanh-vien/+/don-vi",
            "choice",
            t("Thêm thành viên", "Add a member"),
            None,
            lock,
            options=names,
        )
        since = year.cell("thanh-vien/+/tu", "day", f"{added.label}: {first_label}", None, lock)
        if (added.value or since.value) and year.require(added, since):
            _publish(year, since, u.MembershipStarted, added.value, valid_from=since.value)
        rows.append(Row(added.label, [since, added]))
    headings = [[Heading(t("Đơn vị", "Unit")), Heading(first_label), Heading(last_label)]]
    links = (
        []
        if lock
        else [
            (t("Nhập danh sách đơn vị", "Import the list of units"), year.desk_url("nhap/don-vi"))
        ]
    )
    return Table(t("Thành viên", "Members"), rows, headings, links=links)


def _is_added(year: Planner, listed: list[str]) -> bool:
    """Return whether the unit that the draft adds is a member already, as it is when an interrupted batch resumes."""
    change = year.draft.get("thanh-vien/+/don-vi")
    return change is not None and change.typed in listed


def _publish(
    year: Planner,
    cell: Cell,
    kind: type[u.MembershipStarted | u.MembershipEnded],
    unit: str,
    **day: object,
) -> None:
    values = {"cluster": year.frame.cluster, "unit": unit, "basis": year.source, **day}
    if data := year.build([cell], kind, values):
        year.publish([cell], data, AUTHORITY, is_correction=bool(cell.recorded))
