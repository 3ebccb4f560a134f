"""The Rules tab: opening a year, its officers and members, and the authority's regulation."""

from __future__ import annotations

from datetime import date, timedelta
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final, get_args

from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields
from services.portal.core.workspace.editor import AUTHORITY, OFFICER
from services.portal.core.workspace.tabs import Tab
from services.portal.features.rulebook.default_rules import default_regulation
from services.portal.features.rulebook.member_table import member_table
from services.portal.features.rulebook.organisation_table import organisation_tables
from services.portal.features.rulebook.rulebook_tables import rulebook_tables
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingEnded, RecordingGranted
from thidua.contracts.rulebook import DeadlineName
from thidua.deciding.registry import Frame, more_deputies, regulation_in_force
from thidua.law import in_force as law

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.workspace.planner import Planner
    from thidua.contracts import EventData


def _build(year: Planner) -> list[Table]:
    """Plan the year's set-up in the order that the judges need, and return the tables in the order that a reader expects."""
    t, lock = year.t, year.lock(AUTHORITY)
    # Without extensions, which have their own column.
    current = regulation_in_force(year.registry, Frame(year.cycle))
    last_year = regulation_in_force(year.registry, Frame(year.frame.before))
    is_starting = not lock and (current is None or not year.frame.opened)
    basis = year.cell(
        "quy-che/can-cu",
        "line",
        t("Văn bản căn cứ (số, ngày)", "Legal basis (number and date)"),
        current and current.basis,
        lock,
        suggested=None if current else last_year and last_year.basis,
    )
    template, organisation = organisation_tables(year, basis) if is_starting else (None, [])
    rulebook = year.recorded.find(u.RulebookAdoptedV4, version=_version(year))
    named = next(iter(year.recorded.all(b.OfficerCarriedOver)), None)
    day = year.cell(
        "quy-che/ngay",
        "day",
        t(
            "Ngày thông qua quy chế, cử Cụm trưởng",
            "Date on which the rules were adopted and the chair named",
        ),
        rulebook.data.adopted_on if rulebook else named and named.data.elected_on,
        year.lock(OFFICER, rulebook),
        version=rulebook,
        suggested=min(year.span[0], year.today) if is_starting and last_year else None,
    )
    general = [basis, day]
    if is_starting:
        year.require(*general)
    members = member_table(year)
    regulation = _regulation_tables(year, current, last_year, basis, template)
    if is_starting and basis.value and not year.errors:
        for data in (
            *_statutory_values(year),
            *([] if year.frame.opened else [u.CycleOpened(basis=basis.value)]),
        ):
            year.publish([basis], data, AUTHORITY)
    general += [
        *_officer_cells(year, basis, day, is_starting=is_starting),
        _recorder_cell(year, is_starting=is_starting),
    ]
    if named and day.is_changed and rulebook is None and year.require(day):
        year.replace([day], named, b.OfficerCarriedOver, AUTHORITY, elected_on=day.value)
    return [
        fields(t("Thông tin chung", "General"), *general),
        *organisation,
        *rulebook_tables(year, basis, day, is_starting=is_starting),
        *regulation,
        members,
    ]


def _version(year: Planner) -> int:
    return year.frame.rulebook.version if year.frame.rulebook else 1


def _regulation_tables(
    year: Planner,
    current: u.RegulationIssuedV4 | None,
    last_year: u.RegulationIssuedV4 | None,
    basis: Cell,
    template: str | None,
) -> list[Table]:
    """Return the tables of deadlines and titles, and plan the regulation that they describe."""
    t, lock, model = year.t, year.lock(AUTHORITY), current or last_year
    if current is None and lock:
        return []
    data = (
        model.model_dump(exclude_none=True) if model else default_regulation(template or law.USUAL)
    )

    def cell(key: str, kind: Any, label: str, value: object) -> Cell:
        return year.cell(
            key, kind, label, value if current else None, lock, suggested=None if current else value
        )

    deadlines, cells = [], [basis]
    for name in get_args(DeadlineName):
        label, old = (
            year.formatter.label("deadline", name).capitalize(),
            model and getattr(model.deadlines, name),
        )
        last_day = old and (old.last_day if current else _a_year_later(old.last_day))
        cells.append(
            due := cell(f"han/{name}", "day", f"{t('Hạn', 'Deadline')}: {label}", last_day)
        )
        settings = data["deadlines"].pop(name, {})
        if due.value and (current is None or due.is_changed):
            settings |= {"date": due.value, "kind": "at-latest"}
        data["deadlines"] |= {name: settings} if due.value else {}
        deadlines.append(
            Row(label, [due, _extension_cell(year, name, label)] if current else [due])
        )
    titles = []
    for title in data["titles"]:
        name, key = title["name_vi"], f"danh-hieu/{title['code']}"
        quota = _quota_set_later(year, title) or cell(
            f"{key}/so-luong", "whole", f"{name}: {t('số lượng', 'number')}", title.get("quota")
        )
        multiple = cell(
            f"{key}/he-so",
            "number",
            f"{name}: {t('hệ số tiền thưởng', 'reward multiple')}",
            Decimal(title.get("multiple", 0)) or None,
        )
        title["multiple"] = multiple.value or Decimal(0)
        title.update({} if quota.version else {"quota": quota.value})
        cells += [multiple, *([] if quota.version else [quota])]
        titles.append(Row(name, [quota, multiple]))
    agreed = cell(
        "quy-che/diem-thong-nhat",
        "yes",
        t(
            "Ghi thẳng điểm Cụm thống nhất, không cần kế hoạch chấm chéo",
            "Record the cluster's agreed scores without a cross-check plan",
        ),
        data.get("agreed_scores"),
    )
    cells.append(agreed)
    if (current is None or any(one.is_changed for one in cells)) and year.require(basis):
        data |= {"year": year.frame.year, "basis": basis.value, "agreed_scores": bool(agreed.value)}
        data["titles"] = [
            {name: value for name, value in title.items() if value is not None}
            for title in data["titles"]
        ]
        if regulation := year.build(cells, u.RegulationIssuedV4, data):
            year.publish(cells, regulation, AUTHORITY, is_correction=current is not None)
    for row in deadlines if current else ():
        _plan_extension(year, row.cells[1])
    note = (
        t(
            "Áp dụng chung cho các cụm của cơ quan chủ trì.",
            "These apply to all of the authority's clusters.",
        )
        if len(year.registry.clusters) > 1
        else ""
    )
    money = t(
        "Tiền thưởng bằng hệ số nhân mức lương cơ sở.",
        "The reward is the multiple times the base salary.",
    )
    if (
        current is None
        and model
        and law.regime(date(model.year, 12, 31)) != law.regime(date(year.frame.year, 12, 31))
    ):
        money += t(
            " Quy định của pháp luật đã thay đổi từ năm trước: hãy kiểm tra các hệ số.",
            " The law has changed since last year, so check the multiples.",
        )
    extended = [Heading(t("Gia hạn cho Cụm đến", "Extended to"))] if current else []
    return [
        Table(
            t("Danh hiệu", "Titles"),
            titles,
            [
                [
                    Heading(t("Danh hiệu", "Title")),
                    Heading(t("Số lượng", "Number")),
                    Heading(t("Hệ số tiền thưởng", "Reward multiple")),
                ]
            ],
            f"{money} {note}",
        ),
        Table(
            t("Thời hạn", "Deadlines"),
            deadlines,
            [[Heading(t("Việc", "Step")), Heading(t("Hạn cuối", "Last day")), *extended]],
            note,
        ),
        fields(t("Cách chấm điểm", "How scores are given"), agreed),
    ]


def _a_year_later(day: date) -> date:
    """Return the same day of the next year; 29 February becomes the 28th."""
    return (day - timedelta(days=(day.month, day.day) == (2, 29))).replace(year=day.year + 1)


def _quota_set_later(year: Planner, title: dict[str, Any]) -> Cell | None:
    """Return the cell of the quota that the authority set for this cluster alone, if there is one, and plan its change."""
    if (old := year.recorded.find(b.QuotaSet, title=title["code"])) is None:
        return None
    label = f"{title['name_vi']}: {year.t('số lượng', 'number')}"
    cell = year.cell(
        f"danh-hieu/{title['code']}/so-luong",
        "whole",
        label,
        old.data.quota,
        year.lock(AUTHORITY),
        version=old,
    )
    if cell.is_changed and cell.value is None:
        year.withdraw([cell], old)
    elif cell.is_changed:
        year.record([cell], b.QuotaSet, AUTHORITY, title=title["code"], quota=cell.value)
    return cell


def _extension_cell(year: Planner, name: str, label: str) -> Cell:
    return year.cell(
        f"gia-han/{name}",
        "day",
        f"{year.t('Gia hạn', 'Extension')}: {label}",
        year.frame.extensions.get(name),
        year.lock(AUTHORITY),
        version=year.recorded.find(u.DeadlineExtended, deadline=name),
    )


def _plan_extension(year: Planner, cell: Cell) -> None:
    if cell.is_changed and year.require(cell):
        values = {
            "deadline": cell.key.partition("/")[2],
            "last_day": cell.value,
            "reason": year.reason,
        }
        if data := year.build([cell], u.DeadlineExtended, values):
            year.publish([cell], data, AUTHORITY)


def _statutory_values(year: Planner) -> Iterator[EventData]:
    """Yield the public holidays and base salaries that the software knows and the registry lacks."""
    number = year.frame.year
    calendar = law.calendar(number)
    if calendar is not None and number not in year.registry.calendars:
        holidays, worked = (
            tuple(day.day for day in days) for days in (calendar.holidays, calendar.worked)
        )
        yield u.CalendarPublishedV2(
            year=number, holidays=holidays, worked=worked, basis=calendar.basis
        )
    if not year.registry.salaries:
        days = (date(number, 1, 1), date(number, 12, 31), year.today)
        for salary in dict.fromkeys(filter(None, map(law.salary, sorted(days)))):
            yield u.BaseSalarySet(amount=salary.amount, valid_from=salary.since, basis=salary.basis)


def _officer_cells(year: Planner, basis: Cell, day: Cell, *, is_starting: bool) -> list[Cell]:
    """Return the cells of the chair and the deputies. All withdrawals are planned first, so that two units can swap offices."""
    frame, before = year.frame, year.plan.ledger.shared_cycle_state(year.frame.before)
    names = {unit: year.formatter.name(unit) for unit in year.members}
    held = {
        office: officer.unit
        for office, officer in (("chair", frame.chair), ("deputy", frame.deputy))
        if officer and officer.status != "refused"
    }
    further = more_deputies(
        year.registry, frame, year.today, year.plan.ledger.folds["units"].version()
    )
    seats = [
        ("chair", held.get("chair"), before.chair),
        ("deputy", held.get("deputy"), before.deputy),
    ]
    count = year.registry.organised(frame.cluster, frame.year).deputies
    seats += [
        ("deputy", further[index] if index < len(further) else None, None)
        for index in range(count - 1)
    ]
    cells = []
    for index, (office, unit, earlier) in enumerate(seats):
        old = year.recorded.find(b.OfficerCarriedOver, office=office, unit=unit)
        lock = year.lock(AUTHORITY)
        if unit and old is None:
            lock = lock or year.t(
                "Do hội nghị năm trước bầu; sửa ở thẻ Hội nghị của năm đó.",
                "Last year's conference elected this unit; change it there.",
            )
        suggested = (
            earlier.unit if is_starting and not held and earlier and earlier.unit in names else None
        )
        label = year.t("Cụm trưởng", "Chair") if office == "chair" else year.t("Cụm phó", "Deputy")
        cells.append(
            year.cell(
                f"lanh-dao/{index}",
                "choice",
                label,
                unit,
                lock,
                version=old,
                options=names,
                suggested=suggested,
            )
        )
    if is_starting or cells[0].is_changed:
        year.require(cells[0])
    changed = [
        (office, cell) for (office, *_), cell in zip(seats, cells, strict=True) if cell.is_changed
    ]
    for _, cell in changed:
        year.withdraw([cell], cell.version)
    for office, cell in changed if year.frame.opened else ():
        old = cell.version and cell.version.data
        if cell.value and (old or year.require(basis, day)):
            values = (
                {"elected_on": old.elected_on, "basis": old.basis}
                if old
                else {"elected_on": day.value, "basis": basis.value}
            )
            year.replace(
                [cell],
                None,
                b.OfficerCarriedOver,
                AUTHORITY,
                office=office,
                unit=cell.value,
                **values,
            )
    return cells


def _recorder_cell(year: Planner, *, is_starting: bool) -> Cell:
    """Return the choice of a member that records for the others, and plan the change of its grant."""
    frames = (year.frame, year.plan.ledger.shared_cycle_state(year.frame.before))
    now, before = (
        next((code for code in frame.recording.recorders if code != frame.authority), None)
        for frame in frames
    )
    names = {unit: year.formatter.name(unit) for unit in year.members}
    label = year.t(
        "Đơn vị được nhập thay các đơn vị khác, nếu có", "Unit that records for the others, if any"
    )
    suggested = before if is_starting and now is None and before in names else None
    cell = year.cell(
        "quy-che/nhap-thay",
        "choice",
        label,
        now,
        year.lock(AUTHORITY),
        options=names,
        suggested=suggested,
    )
    if cell.is_changed and now:
        year.publish(
            [cell],
            RecordingEnded(recorder=now, units=year.frame.recording.units_granted_to(now)),
            AUTHORITY,
        )
    if cell.is_changed and cell.value and year.frame.opened:
        year.publish(
            [cell], RecordingGranted(recorder=cell.value, units=tuple(sorted(names))), AUTHORITY
        )
    return cell


TAB: Final = Tab("quy-che", _build)
