"""The Reports tab: when each unit's reports arrived, their files, and the results for the pledge's targets."""

from collections.abc import Generator, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Final

from services.pledges import queries as pledges
from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Row,
    Table,
    format_value,
    is_row_filled,
)
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.tabs import Part, Tab
from services.portal.features.reports.figures import PAPER_REPORT_SUMMARY
from services.reporting.read_models.reports.report_queries import find_report
from services.units.queries import is_scoring_closed
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.pass_fail import FAILED, PASSED, is_pass_fail
from thidua.contracts.rulebook import Deadlines
from thidua.words.codes import Word
from thidua.words.plurals import format_count
from thidua_server.rules.joining import fell_due_before, joining_days
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts.base import Deadline, Evidence

_ReportData = u.ReportSubmittedV3 | u.PeriodReportedV2

_NOT_OWED: Final = (
    "Không phải nộp: hết hạn trước khi đơn vị tham gia",
    "Not needed: it was due before the unit joined",
)


def _labels(year: YearEditor) -> tuple[str, str, str]:
    return year.t("Ngày nhận", "Received on"), year.t("Tệp", "File"), year.t("Tóm tắt", "Summary")


class _Report:
    """One unit's report of the kind or period that *item* names."""

    def __init__(self, year: YearEditor, unit: str, title: str, item: Mapping[str, str]) -> None:
        self._kind: type[_ReportData] = (
            u.ReportSubmittedV3 if "kind" in item else u.PeriodReportedV2
        )
        self._item, self._is_own = {"unit": unit, **item}, unit == year.request.code
        old: RecordedItem[_ReportData] | None = year.recorded.find(self._kind, **self._item)
        [name] = item.values()
        key, data, lock_reason = (
            f"bao-cao/{name}/{unit}",
            old and old.data,
            year.lock_reason(unit, old),
        )
        labels = [f"{year.formatter.name(unit)}, {title}: {label}" for label in _labels(year)]
        files: Sequence[Evidence] = data.evidence if data else ()
        first, self._other_files = next(iter(files), None), files[1:]
        self.day = year.action_cell(
            f"{key}/ngay",
            labels[0],
            unit,
            old,
            checkbox_label=f"{year.formatter.name(unit)}, {title}: {year.t('Nộp báo cáo này', 'Submit it')}",
            implied_by=(f"{key}/tep", f"{key}/tom-tat"),
        )
        self.file = year.cell(
            f"{key}/tep", "file", labels[1], first, lock_reason, recorded_item=old
        )
        is_paper_only = self.day.value and not (
            self.file.value or self._other_files or self._is_own
        )
        self.summary = year.cell(
            f"{key}/tom-tat",
            "text",
            labels[2],
            data.summary if data and data.summary != PAPER_REPORT_SUMMARY else None,
            lock_reason,
            recorded_item=old,
            default=PAPER_REPORT_SUMMARY if is_paper_only and not lock_reason else "",
            needs_tick=False,
        )
        self.cells = [self.day, self.file, self.summary]
        self._awaits_content = self._is_own and "kind" in item and _awaits_content(year, unit, name)

    def facts(self) -> Iterator[Fact]:
        if not is_row_filled(*self.cells):
            return
        evidence = (*([self.file.value] if self.file.value else []), *self._other_files)
        is_paper_only = not evidence and not self._is_own
        content = {
            "evidence": evidence,
            "summary": self.summary.value or (PAPER_REPORT_SUMMARY if is_paper_only else None),
        }
        day, unit = self.day, self._item["unit"]
        yield Fact(
            self.cells,
            self._kind,
            unit,
            self._item | content,
            day.recorded_item,
            day.value,
            required_cells=[day],
            is_resubmitted=self._awaits_content,
        )


def _awaits_content(year: YearEditor, unit: str, kind: str) -> bool:
    """Return whether a report has no content and can still be replaced."""
    report = find_report(year.request.read, year.cycle, unit, kind)
    if report is None or is_scoring_closed(year.request.ledger.units, year.cycle):
        return False
    return bool(report["empty"])


class _Result:
    """A unit's result for one target. It bears the date of the unit's yearly report, and is removed with that."""

    def __init__(
        self, year: YearEditor, unit: str, target: str, pledged: p.Target | None, reported: Cell
    ) -> None:
        self._item, self._today, self._last = (
            {"unit": unit, "target": target},
            year.today,
            year.date_range[1],
        )
        old, key = year.recorded.find(p.TargetResultReportedV2, **self._item), f"{unit}/{target}"
        label, lock_reason = (
            f"{year.formatter.name(unit)}: {pledged.name_vi if pledged else target}",
            year.lock_reason(unit, old),
        )
        self._is_own = unit == year.request.code
        recorded = old and old.data.value
        name = f"ket-qua/{key}"
        if pledged is None:
            self.value = year.orphaned_cell(name, "number", label, recorded, lock_reason, old)
        elif is_pass_fail(pledged) and recorded in {None, PASSED, FAILED}:
            verdicts = {str(one): year.formatter.pass_or_fail(one) for one in (PASSED, FAILED)}
            chosen = format_value("number", recorded) or None
            self.value = year.cell(
                name, "choice", label, chosen, lock_reason, recorded_item=old, options=verdicts
            )
        else:
            self.value = year.cell(
                name,
                "number",
                label,
                recorded,
                lock_reason,
                recorded_item=old,
                measure=pledged.measure or "",
            )
        label = f"{label}, {year.t('ngày báo cáo', 'reported on')}"
        self._day = year.date_cell(f"ngay-ket-qua/{key}", label, unit, old, reported)

    def facts(self) -> Iterator[Fact | Fault]:
        value, day = self.value, self._day.value
        if value.value is None or (day is None and value.recorded_item and not value.is_changed):
            return
        # A unit's own result bears the day of signing, so only one from paper needs a date.
        if day is None and self._last < self._today and not self._is_own:
            message = Word(
                "Hãy ghi ngày nhận báo cáo năm của đơn vị trước.",
                "Enter the date of the unit's yearly report first.",
            )
            yield Fault(value, message)
        values = self._item | {
            "value": Decimal(value.value),
            "as_of": min(day or self._today, self._last),
        }
        unit = self._item["unit"]
        yield Fact(
            [value, self._day], p.TargetResultReportedV2, unit, values, value.recorded_item, day
        )


def _parts(year: YearEditor) -> Iterator[Part]:
    t, frame, regulation = year.t, year.frame, year.regulation
    if not frame.opened:
        return
    due = regulation.deadlines if regulation else Deadlines()
    yearly = yield from _report_parts(
        year, t("Báo cáo năm", "Yearly report"), due.yearly_report, kind="yearly"
    )
    yield from _result_parts(year, yearly)
    title = t("Báo cáo 6 tháng", "Half-year report")
    yield from _report_parts(year, title, due.half_year_report, kind="half-year")
    organised = year.registry.organised(frame.cluster, frame.year)
    for period in organised.periods:
        title, deadline = (
            year.formatter.terms.period(period.code),
            organised.due(period, frame.year),
        )
        yield from _report_parts(year, title, deadline, period=period.code)


def _report_parts(
    year: YearEditor, title: str, deadline: Deadline | None, **item: str
) -> Generator[Part, None, dict[str, _Report]]:
    """Yield the parts of one kind of report, and return each unit's."""
    reports = {unit: _Report(year, unit, title, item) for unit in year.members}
    yield from (Part(report.day.key, report.facts) for report in reports.values())
    yield Part(tables=lambda: [_report_table(year, title, deadline, reports)])
    if own := reports.get(year.request.code):
        [name] = item.values()
        yield Part(
            pages={f"nop-{name}": lambda: [_report_page(year, title, deadline, own)]},
            done_by={f"nop-{name}": [own.day]},
        )
    return reports


def _report_table(
    year: YearEditor, title: str, deadline: Deadline | None, reports: Mapping[str, _Report]
) -> Table:
    t, (received, *labels) = year.t, _labels(year)
    rows = []
    for unit, report in reports.items():
        day = report.day
        if _is_exempt(year, unit, deadline):
            day = replace(day, note=t(*_NOT_OWED))
        elif deadline and day.value and (late := deadline.days_late(day.value)):
            day = replace(day, note=t(f"muộn {late} ngày", f"{format_count(late, 'day')} late"))
        cells = [day, report.file, report.summary]
        rows.append(Row(year.formatter.name(unit), cells, hint=year.departure_note(unit)))
    headings = [
        [
            Heading(t("Đơn vị", "Unit")),
            Heading(received, offers_fill_down=True),
            *map(Heading, labels),
        ]
    ]
    return Table(title, rows, headings, _due(year, deadline))


def _is_exempt(year: YearEditor, unit: str, deadline: Deadline | None) -> bool:
    return fell_due_before(deadline, joining_days(year.registry, year.frame).get(unit))


def _due(year: YearEditor, deadline: Deadline | None) -> str:
    return f"{year.t('Hạn', 'Due')}: {format_value('day', deadline.last_day)}" if deadline else ""


def _report_page(year: YearEditor, title: str, deadline: Deadline | None, own: _Report) -> Table:
    t, (received, file, summary) = year.t, _labels(year)
    rows = [
        Row(file, [own.file]),
        Row(summary, [own.summary], hint=t("Không bắt buộc nếu đã có tệp", "Optional with a file")),
        Row(t("Nộp báo cáo này", "Submit it") if own.day.kind == "yes" else received, [own.day]),
    ]
    if _is_exempt(year, year.request.code, deadline):
        return Table(title, rows, note=t(*_NOT_OWED))
    return Table(title, rows, note=_due(year, deadline))


def _result_parts(year: YearEditor, reports: Mapping[str, _Report]) -> Iterator[Part]:
    targets = pledges.targets_in_force(year.ledger.pledges, year.cycle)
    pledged: dict[tuple[str, str], p.Target | None] = {
        (old.data.unit, old.data.target): None
        for old in year.recorded.all(p.TargetResultReportedV2)
        if old.data.unit in reports
    }
    for target in targets:
        pledged |= {(unit, target.target): target for unit in target.of or reports}
    results = {
        (unit, name): _Result(year, unit, name, target, reports[unit].day)
        for (unit, name), target in pledged.items()
        if unit in reports
    }
    yield from (Part(result.value.key, result.facts) for result in results.values())
    if targets:
        yield Part(tables=lambda: [_result_table(year, targets, results)])
    code = year.request.code
    if own := [
        _target_row(year, target, [results[code, target.target].value])
        for target in targets
        if (code, target.target) in results and code in (target.of or reports)
    ]:
        pages = ["ket-qua"]
        if pledges.may_report_results(year.ledger.pledges, year.cycle, code, year.request.now):
            pages.append("nop-yearly")
        yield Part(
            pages=dict.fromkeys(pages, lambda: [Table(_result_title(year), own)]),
            done_by={"ket-qua": [cell for row in own for cell in row.cells]},
        )


def _result_title(year: YearEditor) -> str:
    return year.t("Kết quả thực hiện chỉ tiêu giao ước", "Results for the pledge's targets")


def _target_row(year: YearEditor, target: p.TargetV2, cells: Sequence[Cell]) -> Row:
    hint = year.target_wording.target(target)
    return Row(target.name_vi, cells, hint="" if is_pass_fail(target) else hint)


def _result_table(
    year: YearEditor, targets: Sequence[p.TargetV2], results: Mapping[tuple[str, str], _Result]
) -> Table:
    t, formatter, units = year.t, year.formatter, year.members
    rows = [
        _target_row(
            year,
            target,
            [
                results[unit, target.target].value if unit in (target.of or units) else Cell("–")
                for unit in units
            ],
        )
        for target in targets
    ]
    headings = [[Heading(t("Chỉ tiêu", "Target")), *(Heading(formatter.name(x)) for x in units)]]
    return Table(_result_title(year), rows, headings)


TAB: Final = Tab("bao-cao", _parts)
