"""The Reports tab: when each unit's reports arrived, their files, and the results for the pledge's targets."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from services.pledges import queries as pledges
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, format_value
from services.portal.core.workspace.tabs import Tab
from services.portal.features.reports.figures import ON_PAPER
from thidua.contracts import pledges as p
from thidua.contracts import units as u

if TYPE_CHECKING:
    from datetime import date

    from services.portal.core.workspace.planner import Planner


def _build(year: Planner) -> list[Table]:
    t, frame, regulation = year.t, year.frame, year.regulation
    if not frame.opened:
        return []
    due = regulation and regulation.deadlines
    yearly, days = _report_table(
        year, t("Báo cáo năm", "Yearly report"), due and due.yearly_report, kind="yearly"
    )
    half_year, _ = _report_table(
        year,
        t("Báo cáo 6 tháng", "Half-year report"),
        due and due.half_year_report,
        kind="half-year",
    )
    organised = year.registry.organised(frame.cluster, frame.year)
    periods = (
        _report_table(
            year,
            year.formatter.terms.period(period.code),
            organised.due(period, frame.year),
            period=period.code,
        )[0]
        for period in organised.periods
    )
    return [yearly, *_result_tables(year, days), half_year, *periods]


def _report_table(
    year: Planner, title: str, deadline: Any, **item: str
) -> tuple[Table, dict[str, date]]:
    """Return the table of one kind of report and the dates in it, and plan its changes."""
    t, [name] = year.t, item.values()
    kind = u.ReportSubmittedV3 if "kind" in item else u.PeriodReportedV2
    labels = t("Ngày nhận", "Received on"), t("Tệp", "File"), t("Tóm tắt", "Summary")
    rows, days = [], {}
    for unit in year.members:
        old, key = year.recorded.find(kind, unit=unit, **item), f"bao-cao/{name}/{unit}"
        data, lock, about = (
            old and old.data,
            year.lock(unit, old),
            f"{year.formatter.name(unit)}, {title}",
        )
        files = data.evidence if data else ()
        day = year.act(f"{key}/ngay", f"{about}: {labels[0]}", unit, old)
        file = year.cell(
            f"{key}/tep",
            "file",
            f"{about}: {labels[1]}",
            next(iter(files), None),
            lock,
            version=old,
        )
        summary = year.cell(
            f"{key}/tom-tat",
            "line" if not (data and "\n" in (data.summary or "")) else "text",
            f"{about}: {labels[2]}",
            data.summary if data and data.summary != ON_PAPER else None,
            lock,
            version=old,
        )
        cells = [day, file, summary]
        if day.is_changed and day.value is None:
            year.withdraw(cells, old)
        elif any(cell.is_changed for cell in cells) and year.require(day):
            content: dict[str, object] = {}
            if old is None or file.is_changed or summary.is_changed:
                evidence = (*([file.value] if file.value else []), *files[1:])
                is_bare = not evidence and unit != year.request.code
                content = {
                    "evidence": evidence,
                    "summary": summary.value or (ON_PAPER if is_bare else None),
                }
            year.record(cells, kind, unit, day.value, unit=unit, **item, **content)
        if day.value:
            days[unit] = day.value
            late = deadline.days_late(day.value) if deadline else 0
            day.note = t(f"muộn {late} ngày", f"{late} days late") if late else day.note
        rows.append(Row(year.formatter.name(unit), cells, hint=year.departure(unit)))
    headings = [
        [
            Heading(t("Đơn vị", "Unit")),
            Heading(labels[0], fills=True),
            Heading(labels[1]),
            Heading(labels[2]),
        ]
    ]
    note = f"{t('Hạn', 'Due')}: {format_value('day', deadline.last_day)}" if deadline else ""
    return Table(title, rows, headings, note), days


def _result_tables(year: Planner, reported: dict[str, date]) -> list[Table]:
    """Return the table of each unit's result for each target. A new result bears the date of the unit's yearly report."""
    t, name, units = year.t, year.formatter.name, year.members
    rows = []
    for target in pledges.targets_in_force(year.plan.ledger.folds["pledges"], year.cycle):
        cells = []
        for unit in units:
            if target.of and unit not in target.of:
                cells.append(Cell("–"))
                continue
            old = year.recorded.find(p.TargetResultReportedV2, unit=unit, target=target.target)
            cell = year.cell(
                f"ket-qua/{unit}/{target.target}",
                "number",
                f"{name(unit)}: {target.name_vi}",
                old and old.data.value,
                year.lock(unit, old),
                version=old,
            )
            day = None if old else reported.get(unit, year.today)
            if cell.is_changed and cell.value is None:
                year.withdraw([cell], old)
            elif (
                cell.is_changed and day is not None and unit not in reported and year.span[1] < day
            ):
                year.fail(
                    [cell],
                    t(
                        "Hãy ghi ngày nhận báo cáo năm của đơn vị trước.",
                        "Enter the date of the unit's yearly report first.",
                    ),
                )
            elif cell.is_changed:
                dated = {} if day is None else {"as_of": min(day, year.span[1])}
                year.record(
                    [cell],
                    p.TargetResultReportedV2,
                    unit,
                    day,
                    unit=unit,
                    target=target.target,
                    value=cell.value,
                    **dated,
                )
            cells.append(cell)
        rows.append(
            Row(
                target.name_vi,
                cells,
                hint=year.formatter.format_pledge_target(
                    target.sense, str(target.value), target.measure
                ),
            )
        )
    headings = [[Heading(t("Chỉ tiêu", "Target")), *(Heading(name(unit)) for unit in units)]]
    return (
        [
            Table(
                t("Kết quả thực hiện chỉ tiêu giao ước", "Results for the pledge's targets"),
                rows,
                headings,
            )
        ]
        if rows
        else []
    )


TAB: Final = Tab("bao-cao", _build)
