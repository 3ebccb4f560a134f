"""The figures that a cluster's members reported, with totals and the comparison with the previous year."""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from datetime import date
from decimal import ROUND_CEILING, ROUND_FLOOR, ROUND_HALF_UP, Decimal
from typing import Final

from services.portal.core.rendering.formatting import NOTHING
from services.portal.features.reports.earlier_results import values_until
from services.portal.papers.blocks import Block, Column, Paragraph, Table
from services.portal.papers.names import slug
from services.reporting.read_models.pledge.pledge_queries import PledgeTarget, find_pledge
from services.reporting.read_models.pledge.target_results import (
    ReportedValue,
    carried_over,
    declining_units,
    reported_values,
)
from thidua.excel.wording import comparable
from thidua_server.rules.pledge import target_applies
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.read_models.pledge.counted_results import CountedResult

PAPER_REPORT_SUMMARY: Final = "Báo cáo được gửi bằng văn bản giấy."
"""The text of a recorded report without a file. Otherwise its unit would be asked for the content."""
_HUNDREDTH: Final = Decimal("0.01")
_NUMBERED_CODE: Final = re.compile(r"(ct|chi-tieu)-\d+")
"""The desk numbers each year's targets by their rows, so such a code may have stood for another target last year."""


@dataclass(frozen=True, slots=True)
class ReportedFigure:
    """One figure, with each unit's value this year and last year. *target* is set if the pledge defines it."""

    name: str
    target: PledgeTarget | None
    values: Mapping[str, Decimal]
    previous: Mapping[str, Decimal]
    carried_over: Mapping[str, Decimal]
    """What each unit's earlier years add towards a cumulative target."""
    is_summed: bool = False
    """Whether the units' values add up. Neither a name nor a measure tells a count from an average."""

    @property
    def is_rate(self) -> bool:
        """Whether the figure is a percentage, which cannot be added up."""
        return self.target is not None and "%" in self.target.measure

    @property
    def is_pass_fail(self) -> bool:
        """Whether the values are verdicts, which have no total."""
        return self.target is not None and self.target.is_pass_fail

    @property
    def has_total(self) -> bool:
        """Whether the whole cluster has a value."""
        return self.is_summed or (self.is_rate and not self.is_pass_fail)

    def sum_or_mean(self, values: Collection[Decimal]) -> Decimal | None:
        """Return the mean of a rate's *values*, their sum if they add up, or else ``None``."""
        if not values or not self.has_total:
            return None
        total = sum(values, Decimal(0))
        return (total / len(values)).quantize(_HUNDREDTH, ROUND_HALF_UP) if self.is_rate else total

    @property
    def overall(self) -> Decimal | None:
        """The whole cluster's value this year. A mean that misses the target is not rounded onto it."""
        shown = self.sum_or_mean(self.values.values())
        if (
            shown is None
            or self.target is None
            or not self.is_rate
            or shown != Decimal(self.target.value)
        ):
            return shown
        mean = sum(self.values.values(), Decimal(0)) / len(self.values)
        return mean.quantize(
            _HUNDREDTH, ROUND_FLOOR if self.target.sense == "at-least" else ROUND_CEILING
        )

    @property
    def year_on_year_change(self) -> Decimal | None:
        """The overall change, counting only the units that reported in both years."""
        both = self.values.keys() & self.previous.keys()
        return self.sum_or_mean([self.values[unit] - self.previous[unit] for unit in both])


def figure_name(code: str, target: PledgeTarget | None) -> str:
    """Return the name of a reported figure: that of its pledge target, or else its code written as words."""
    return target.name_vi if target else code.replace("-", " ").capitalize()


def collect_reported_figures(data: DocumentData) -> list[ReportedFigure]:
    """Return the pledge's targets, followed by the other figures in the members' yearly reports."""
    last_year = data.cycle_at_year_offset(-1)
    targets = _targets(data, data.cycle)
    values = _by_figure(values_until(data, data.signed_on or date.max))
    old_targets = _targets(data, last_year)
    old_values = _by_figure(reported_values(data.read, last_year))
    figures = []
    for code in dict.fromkeys([*targets, *values]):
        target = targets.get(code)
        old_code = comparable_code(target, old_targets) if target else code
        previous = old_values.get(old_code, {}) if old_code else {}
        earlier = carried_over(data.read, data.cycle, code)
        figure = ReportedFigure(
            figure_name(code, target), target, values.get(code, {}), previous, earlier
        )
        figures.append(replace(figure, is_summed=_adds_up(data, code, figure)))
    return figures


def _adds_up(data: DocumentData, code: str, figure: ReportedFigure) -> bool:
    """Ask whether a figure's values add up, if there is anything to add."""
    if figure.is_rate or figure.is_pass_fail:
        return False
    if not (figure.values or figure.previous):
        return True
    heading = _figure_heading(figure)
    # A corrected pledge may give the code to another target.
    key = f"cong-{code}-{slug(heading)}"
    return data.details.is_ticked(key, f"Cộng số liệu của các đơn vị: {heading}")


def comparable_code(target: PledgeTarget, old_targets: Mapping[str, PledgeTarget]) -> str | None:
    """Return the code under which last year reported the same figure as *target*, if it can have."""
    namesakes = [
        code
        for code, old in old_targets.items()
        if (comparable(old.name_vi), old.measure) == (comparable(target.name_vi), target.measure)
    ]
    if target.target in namesakes:
        return target.target
    if _NUMBERED_CODE.fullmatch(target.target):
        return namesakes[0] if len(namesakes) == 1 else None
    old_target = old_targets.get(target.target)
    return None if old_target and old_target.measure != target.measure else target.target


def _targets(data: DocumentData, cycle: str) -> dict[str, PledgeTarget]:
    agreed = find_pledge(data.read, cycle)
    if agreed is None:
        return {}
    return {target.target: target for target in agreed.targets}


def _by_figure(reported: Mapping[tuple[str, str], ReportedValue]) -> dict[str, dict[str, Decimal]]:
    values: dict[str, dict[str, Decimal]] = {}
    for one in reported.values():
        values.setdefault(one.code, {})[one.unit] = one.value
    return values


def summary_table(data: DocumentData, figures: list[ReportedFigure]) -> list[Block]:
    """Return the table with one row for each figure of the whole cluster, and a note on how it is computed."""
    compares = any(figure.previous and figure.has_total for figure in figures)
    rows = []
    for number, figure in enumerate(figures, 1):
        target = figure.target
        comparison = (
            _format_number(data, figure.sum_or_mean(figure.previous.values())),
            _format_change(data, figure.year_on_year_change),
        )
        rows.append(
            (
                f"{number}",
                _figure_heading(figure),
                data.format_target(target) if target else NOTHING,
                _format_number(data, figure.overall) if figure.values else NOTHING,
                *(comparison if compares else ()),
                _share_on_target(data, figure),
            )
        )
    earlier = (Column("Năm trước", 20, figures=True), Column("Tăng, giảm", 19, figures=True))
    columns = (
        Column("TT", 11, figures=True),
        Column("Chỉ tiêu", 45 if compares else 65),
        Column("Mức phấn đấu của mỗi đơn vị", 26 if compares else 36),
        Column(data.apply_cluster_terms("Toàn Cụm"), 21 if compares else 24, figures=True),
        *(earlier if compares else ()),
        Column("Số đơn vị đạt", 18 if compares else 24, figures=True),
    )
    note = data.apply_cluster_terms("Số liệu toàn Cụm là tổng của các đơn vị đã báo cáo.")
    if not any(figure.is_summed for figure in figures):
        note = data.apply_cluster_terms("Tỷ lệ toàn Cụm là số bình quân của các đơn vị đã báo cáo.")
    elif any(figure.is_rate for figure in figures):
        note += " Tỷ lệ phần trăm là số bình quân của các đơn vị."  # fmt: skip
    if any(f.previous and f.previous.keys() != f.values.keys() for f in figures):
        note += " Mức tăng, giảm chỉ tính các đơn vị có số liệu cả hai năm."
    table = Table("Kết quả từng chỉ tiêu", columns, tuple(rows), is_introduced=True)
    has_totals = any(figure.values and figure.has_total for figure in figures)
    return [table, Paragraph(note)] if has_totals else [table]


def detail_table(data: DocumentData, figure: ReportedFigure) -> Table:
    """Return the table of one figure with a row for each unit."""
    if figure.is_pass_fail:
        return _verdict_table(data, figure)

    def comparison_cells(now: str, before: Decimal | None, change: Decimal | None) -> list[str]:
        comparison = (
            [_format_number(data, before), _format_change(data, change)] if figure.previous else []
        )
        return [now, *comparison]

    expected = _expected_units(data, figure)
    rows = []
    for number, unit in enumerate(
        data.sort_as_listed({*expected, *figure.values, *figure.previous}), 1
    ):
        now, before = figure.values.get(unit), figure.previous.get(unit)
        change = None if now is None or before is None else now - before
        verdict = "Chưa báo cáo" if unit in expected else ""
        if now is not None:
            verdict = _target_status_text(data, figure, unit)
        rows.append(
            (
                f"{number}",
                data.unit_full_name(unit),
                *comparison_cells(_result_text(data, figure, unit), before, change),
                verdict,
            )
        )
    overall = (
        _format_number(data, figure.overall),
        figure.sum_or_mean(figure.previous.values()),
    )
    if figure.has_total:
        rows.append(("", "Bình quân" if figure.is_rate else "Tổng cộng", *comparison_cells(*overall, figure.year_on_year_change), ""))  # fmt: skip
    earlier = (
        Column(f"Năm {data.formatter.year(data.year - 1)}", 24, figures=True),
        Column("Tăng, giảm", 22, figures=True),
    )
    columns = (
        Column("TT", 11, figures=True),
        Column("Đơn vị", 51 if figure.previous else 81),
        Column(f"Năm {data.year_label}", 24 if figure.previous else 34, figures=True),
        *(earlier if figure.previous else ()),
        Column("Đánh giá", 28 if figure.previous else 34),
    )
    return Table(_figure_heading(figure), columns, tuple(rows), has_total=figure.has_total)


def _expected_units(data: DocumentData, figure: ReportedFigure) -> set[str]:
    if figure.target is None:
        return set(data.units)
    bound = {unit for unit in data.units if target_applies(figure.target.of, unit)}
    return bound - declining_units(data.read, data.cycle)


def _verdict_table(data: DocumentData, figure: ReportedFigure) -> Table:
    expected = _expected_units(data, figure)
    verdicts = {unit: _result_text(data, figure, unit) for unit in figure.values}
    rows = tuple(
        (f"{number}", data.unit_full_name(unit), verdicts.get(unit, "Chưa báo cáo"))
        for number, unit in enumerate(data.sort_as_listed({*expected, *verdicts}), 1)
    )
    columns = (Column("TT", 11, figures=True), Column("Đơn vị", 115), Column("Kết quả", 34))
    return Table(figure.name, columns, rows)


def describe_missed_targets(data: DocumentData, figures: list[ReportedFigure], unit: str) -> str:
    """Say how many of the targets with a result *unit* met, and name the others. Return nothing if it missed none."""
    reported = [figure for figure in figures if figure.target and unit in figure.values]
    unmet = [figure for figure in reported if not _is_target_met(data, figure, unit)]
    if not unmet:
        return ""
    by_status: dict[str, list[str]] = {}
    for figure in unmet:
        by_status.setdefault(_target_status_text(data, figure, unit), []).append(figure.name)
    others = (f"{status.lower()}: {'; '.join(names)}" for status, names in by_status.items())
    met = f"đạt {len(reported) - len(unmet)}/{len(reported)} chỉ tiêu đã báo cáo"
    return f"{met} ({'; '.join(others)})"


def describe_units_on_target(data: DocumentData, figures: list[ReportedFigure]) -> list[Paragraph]:
    """Return one sentence on the units that met every due target for which they have a result, if any did."""
    due = [figure for figure in figures if figure.target and not figure.target.ahead]
    reporting = {unit for figure in due for unit in figure.values}
    units = data.sort_as_listed(
        unit for unit in reporting if not describe_missed_targets(data, due, unit)
    )
    targets = "chỉ tiêu đã báo cáo"
    if any(figure.target and figure.target.ahead and figure.values for figure in figures):
        targets = "chỉ tiêu đã đến hạn và đã báo cáo"
    text = f"Có {len(units):02} đơn vị đạt tất cả {targets}: {data.join_unit_names(units)}."
    if units and {*units} == {*data.units}:
        text = f"Cả {len(units):02} đơn vị đều đạt các {targets}."
    return [Paragraph(text)] if units else []


def _count(data: DocumentData, figure: ReportedFigure, unit: str) -> CountedResult | None:
    target = figure.target
    if target is None:
        return None
    earlier = figure.carried_over.get(unit, 0)
    return target.count(figure.values[unit], earlier, data.target_value(target))


def _result_text(data: DocumentData, figure: ReportedFigure, unit: str) -> str:
    if unit in figure.values and figure.target and (result := _count(data, figure, unit)):
        return data.target_wording.result(figure.target, result)
    return _format_number(data, figure.values.get(unit))


def _target_status_text(data: DocumentData, figure: ReportedFigure, unit: str) -> str:
    result = _count(data, figure, unit)
    if result is None:
        return ""
    return data.formatter.label("target verdict", result.verdict).capitalize()


def _is_target_met(data: DocumentData, figure: ReportedFigure, unit: str) -> bool:
    result = _count(data, figure, unit)
    return result is not None and result.verdict == "met"


def _share_on_target(data: DocumentData, figure: ReportedFigure) -> str:
    if figure.target is None or not figure.values:
        return NOTHING
    met = sum(_is_target_met(data, figure, unit) for unit in figure.values)
    return data.target_wording.share_on_target(figure.target, met, len(figure.values))


def _figure_heading(figure: ReportedFigure) -> str:
    measure = figure.target.measure if figure.target and not figure.is_pass_fail else ""
    is_said = not measure or f" {measure} ".casefold() in f" {figure.name} ".casefold()
    return figure.name if is_said else f"{figure.name} ({measure})"


def _format_number(data: DocumentData, value: Decimal | None) -> str:
    return NOTHING if value is None else data.formatter.number(f"{value.normalize():f}")


def _format_change(data: DocumentData, change: Decimal | None) -> str:
    return f"{'+' if change and change > 0 else ''}{_format_number(data, change)}"
