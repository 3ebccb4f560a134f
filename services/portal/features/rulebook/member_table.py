"""The table of a year's members, in which the authority corrects their names and when they joined and left."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Final, NamedTuple

from services.portal.core.workspace.cells import Cell, Heading, Row, Table, is_row_filled
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import AskedInReview, Fact
from services.portal.core.workspace.tabs import Part
from services.portal.features.rulebook.name_cells import NameCells, name_labels
from thidua.contracts import units as u
from thidua.deciding.registry_items import latest_membership

_MAX_CHOICES: Final = 200
"""With more units than this, a member is added from the registry's page, which has a search box."""


class _Member(NamedTuple):
    first: Cell
    last: Cell
    name: NameCells


class _NewMember(NamedTuple):
    first: Cell
    unit: Cell


def member_part(year: YearEditor) -> Part:
    members = _member_cells(year)
    new = _new_member_cells(year, members)
    facts = partial(_facts, year.frame.cluster, members, new)
    return Part("members", facts, lambda: [_table(year, members, new)])


def _labels(year: YearEditor) -> tuple[str, str]:
    return year.t("Thành viên từ ngày", "Member from"), year.t("Đến hết ngày", "Until")


def _member_cells(year: YearEditor) -> dict[str, _Member]:
    lock, registry, cluster = year.lock_reason(AUTHORITY), year.registry, year.frame.cluster
    # A unit that joined after this year is listed too, so that a mistyped date can be corrected.
    units = {
        m.unit
        for m in registry.memberships
        if m.cluster == cluster and m.last_day is None and registry.units[m.unit].ended is None
    }
    members, (since, until) = {}, _labels(year)
    for unit in year.formatter.sort_as_listed({*year.members, *(() if lock else units)}):
        if membership := latest_membership(registry, cluster, unit):
            key, name = f"thanh-vien/{unit}", year.formatter.name(unit)
            members[unit] = _Member(
                year.cell(f"{key}/tu", "day", f"{name}: {since}", membership.valid_from, lock),
                year.cell(f"{key}/den", "day", f"{name}: {until}", membership.last_day, lock),
                NameCells(year, unit),
            )
    return members


def _new_member_cells(year: YearEditor, members: Mapping[str, _Member]) -> _NewMember | None:
    units, change = year.registry.units, year.draft.get("thanh-vien/+/don-vi")
    others = [code for code, unit in units.items() if code not in members and unit.ended is None]
    # The unit is a member already when an interrupted batch resumes.
    is_added = change is not None and change.typed in members
    if year.lock_reason(AUTHORITY) or is_added or not 0 < len(others) <= _MAX_CHOICES:
        return None
    names = {code: year.formatter.name(code) for code in year.formatter.sort_by_name(others)}
    label = year.t("Thêm thành viên", "Add a member")
    unit = year.cell("thanh-vien/+/don-vi", "choice", label, None, "", options=names)
    first = year.cell("thanh-vien/+/tu", "day", f"{label}: {_labels(year)[0]}", None, "")
    return _NewMember(first, unit)


def _facts(cluster: str, members: Mapping[str, _Member], new: _NewMember | None) -> Iterator[Fact]:
    item = {"cluster": cluster, "basis": AskedInReview.SOURCE}
    for unit, (first, last, name) in members.items():
        yield name.fact()
        if not is_row_filled(first, last):
            continue
        values = item | {"unit": unit, "valid_from": first.value}
        yield Fact([first], u.MembershipStarted, AUTHORITY, values, required_cells=[first])
        if last.value:
            values = item | {"unit": unit, "last_day": last.value}
            yield Fact([last], u.MembershipEnded, AUTHORITY, values)
    if new and is_row_filled(*new):
        values = item | {"unit": new.unit.value, "valid_from": new.first.value}
        yield Fact(new, u.MembershipStarted, AUTHORITY, values, required_cells=new)


def _table(year: YearEditor, members: Mapping[str, _Member], new: _NewMember | None) -> Table:
    t = year.t
    rows = [
        Row(year.formatter.name(unit), (x.first, x.last, *x.name.cells))
        for unit, x in members.items()
    ]
    rows += [Row(new.unit.label, (*new, Cell(), Cell()))] if new else []
    headings = [[*map(Heading, (t("Đơn vị", "Unit"), *_labels(year), *name_labels(year)))]]
    link = t("Nhập danh sách đơn vị", "Import the list of units"), year.desk_url("nhap/don-vi")
    links = [] if year.lock_reason(AUTHORITY) else [link]
    return Table(t("Thành viên", "Members"), rows, headings, links=links)
