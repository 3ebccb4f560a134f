"""The layout of the score grid: criteria against units, with totals and provisional ranks."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from decimal import Decimal
from functools import partial
from itertools import takewhile
from typing import Final, NamedTuple

from services.portal.core.desk.task_cells import BONUS, MINUS
from services.portal.core.desk.tasks import available_tasks
from services.portal.core.field_names import with_fields
from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Row,
    Table,
    format_value,
    number_cell,
)
from services.portal.features.scoring.protests import lowered_scores, protest_tasks
from services.portal.features.scoring.score_column import (
    AGREED,
    AdjustmentRow,
    ScoreColumn,
)
from services.portal.features.scoring.unit_pages import shown_units, unit_pages
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import read_unit_scores
from services.reporting.read_models.scoring.self_scores import SelfScore, self_score
from services.reporting.read_models.scoring.total_parts import (
    Line,
    TotalPart,
    unlisted_parts,
)
from services.units import queries as units
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import CriterionV3, ScoringTableV5, parents
from thidua.deciding.offers import hypothetical_event
from thidua_server.rules.points import is_measured, points_of, sum_for_unit
lazy from services.portal.core.workspace.editor import YearEditor

type _PartsByUnit = Mapping[str, tuple[list[TotalPart], list[TotalPart]]]

EVERY_COLUMN: Final = "tat-ca"
"""The choice of unit that shows the self-score columns even while they are empty."""


class _Points(NamedTuple):
    """A unit's column with its points by criterion, and its line of the provisional ranking."""

    column: ScoreColumn
    own: dict[str, Decimal]
    agreed: dict[str, Decimal]
    line: u.StandingV2 | None
    deducted: Decimal


def _points_by_unit(year: YearEditor, columns: list[ScoreColumn]) -> list[_Points]:
    now = year.request.now
    # The valid points of refused scores still count in the provisional totals.
    refused = (
        hypothetical_event(year.request.source, year.cycle, now, data)
        for data in year.refused_events
        if isinstance(data, s.ScoresAgreed)
    )
    standings = units.standings(year.ledger.units, year.cycle, now, refused)
    lines = {line.unit: line for line in standings.ranking.rows} if standings else {}
    scores = standings.scores if standings else {}
    return [
        _Points(
            column,
            _own_points(column),
            points_of(scores.get(column.unit, {})),
            None if _is_withheld(column) else lines.get(column.unit),
            units.deducted_points(year.ledger.units, year.cycle, column.unit),
        )
        for column in columns
    ]


def _is_withheld(column: ScoreColumn) -> bool:
    """Return whether a unit's sum so far would pass for its total. Only whoever enters the scores needs that sum."""
    return bool(column.unscored) and all(x.lock_reason for x in column.scores.cells.values())


def _total_cell(year: YearEditor, one: _Points) -> Cell:
    if _is_withheld(one.column):
        count = len(one.column.unscored)
        return Cell(year.t(f"còn {count} tiêu chí", f"{count} left"), "number")
    return number_cell(one.line.total if one.line else None)


def _own_points(column: ScoreColumn) -> dict[str, Decimal]:
    """Return the self-assessed points by criterion, as far as they are entered."""
    marks = column.sheet.marks() if column.sheet.is_filled else []
    return {
        mark["criterion"]: mark["points"]
        for mark in marks
        if "points" in mark and mark["criterion"] in column.lines
    }


def score_grid(
    year: YearEditor,
    table: ScoringTableV5,
    adjustments: list[AdjustmentRow],
    columns: list[ScoreColumn],
) -> Table:
    """Return the grid: two columns for each unit, or one unit's columns with its notes. A phone shows only the first unit."""
    t, name, codes_shown = year.t, year.formatter.name, shown_units(year)
    shown = _points_by_unit(year, [column for column in columns if column.unit in codes_shown])
    choice = unit_choice(year, columns)
    # Without the units' own columns, a range of agreed scores can be pasted as it is.
    is_single, first = year.unit in codes_shown, int(choice == AGREED)

    end = 3 if is_single else 2
    protests = _protest_buttons(year)

    def row(
        heading: str,
        maximum: Decimal | None,
        pair: Callable[[_Points], tuple[Cell, Cell]],
        key: str = "",
        **style: str,
    ) -> Row:
        cells = [number_cell(maximum)]
        for one in shown:
            own, agreed = pair(one)
            cells += [
                own,
                _with_button(agreed, protests.get((one.column.unit, key))),
                one.column.notes.get(key) or Cell(),
            ][first:end]
        return Row(heading, cells, **style)  # type: ignore[arg-type]  # the style is one of the literals

    rows = []
    for line in table.criteria:
        if line.section:
            codes = _section_criteria(table, line)
            most = _sum_within(
                table, line.code, {code: table.lines[code].maximum for code in codes}
            )
            rows.append(
                row(
                    line.section,
                    most,
                    partial(_subtotals, table, line.code, codes),
                    style="section",
                )
            )
        style = "" if line.code in table.lines else "section"
        pair, hint = (
            partial(_criterion_cells, year, table, line),
            _hint(year, line, is_single=is_single),
        )
        rows.append(
            row(
                f"{line.code}  {line.name_vi}",
                line.maximum,
                pair,
                line.code,
                style=style,
                hint=hint,
            )
        )
    parts = {one.column.unit: _unlisted_parts(table, adjustments, one) for one in shown}

    def part_rows(column: str) -> list[Row]:
        return [
            row(name, None, partial(_part_cells, parts, column, reason))
            for reason, name in _part_names(year, table, parts, column).items()
        ]

    rows += part_rows("base")
    has_heading = len(adjustments) > len({BONUS, MINUS}) or any(row.style for row in rows)
    if has_heading:
        pair = partial(_bonus_cells, table, adjustments)
        heading = t("Phần điểm thưởng", "Bonus")
        rows.append(row(heading, table.bonus_cap, pair, style="section"))
    penalties = [item for item in adjustments if item.kind == "minus"]
    for item in adjustments:
        if penalties and item is penalties[0]:
            rows += part_rows("bonus")
        if len(penalties) > 1 and item is penalties[0]:
            rows.append(row(t("Phần điểm trừ", "Minus"), None, _minus_cells, style="section"))
        most = table.bonus_cap if item.name == BONUS and not has_heading else item.maximum
        hint = (
            t("Chỉ ghi điểm ngoài các mục trên", "Only for points outside the items above")
            if _is_beside_items(table, item)
            else ""
        )
        rows.append(
            row(item.label, most, partial(_adjustment_cells, item.name), item.name, hint=hint)
        )
    if not penalties:
        rows += part_rows("bonus")
    rows += [*part_rows("minus"), *part_rows("total")]
    earlier = find_ranking(year.request.read, year.frame.before)
    last_year = {line.unit: f" ({line.rank})" for line in earlier.rows} if earlier else {}
    is_final = (
        units.is_scoring_closed(year.request.ledger.units, year.cycle) and not year.changed_cells
    )
    rank = (
        t("Hạng", "Rank")
        + ("" if is_final else t(" tạm tính", ", provisional"))
        + (t(" (năm trước)", " (last year)") if last_year else "")
    )
    rows += [
        row(
            t("Tổng", "Total"),
            table.total,
            lambda one: (
                number_cell(_self_score(table, adjustments, one).total),
                _total_cell(year, one),
            ),
            style="total",
            hint=_excess_hint(year, table, adjustments, shown[0]) if is_single else "",
        ),
        row(
            rank,
            None,
            lambda one: (
                Cell(),
                Cell(
                    f"{one.line.rank}{last_year.get(one.column.unit, '')}" if one.line else "",
                    "number",
                    value=one.line.rank if one.line and one.column.unit not in last_year else None,
                ),
            ),
            style="total",
        ),
    ]
    tab = year.desk_url(f"nam/{year.cycle}/diem") if year.request.code else year.public_url("diem")
    top = [
        Heading(
            name(one.column.unit),
            end - first,
            f"{tab}?don-vi={one.column.unit}",
            is_wide_only=index > 0,
        )
        for index, one in enumerate(shown)
    ]
    labels = [t("Tự chấm", "Self"), t("Cụm chấm", "Agreed"), t("Thuyết minh", "Note")][first:end]
    below = [
        Heading(label, is_wide_only=heading.is_wide_only) for heading in top for label in labels
    ]
    headings = [
        [Heading(""), Heading(""), *top],
        [Heading(t("Tiêu chí", "Criterion")), Heading(t("Chuẩn", "Maximum")), *below],
    ]
    may_edit = any(
        not cell.lock_reason
        for one in shown
        for cell in (*one.column.own.values(), *one.column.agreed.values())
    )
    links = (
        [(t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/diem/{year.cycle}"))]
        if may_edit
        else []
    )
    return Table(
        t("Điểm của các đơn vị", "Scores"),
        rows,
        headings,
        links=links,
        unit_choice=choice,
        pages=unit_pages(year),
    )


def _with_button(cell: Cell, button: tuple[str, str] | None) -> Cell:
    return replace(cell, button=button) if button else cell


def _protest_buttons(year: YearEditor) -> dict[tuple[str, str], tuple[str, str]]:
    """Return a button for each lowered score against which the signer's unit can protest, by unit and row."""
    request = year.request
    if request.code not in year.members:
        return {}
    lowered = lowered_scores(read_unit_scores(request.read, year.cycle, request.code))
    if not lowered:
        return {}
    tasks = available_tasks(
        request.ledger,
        request.source,
        request.now,
        year.cycle,
        only=lambda offer: isinstance(offer.data, u.ScoreProtestedV3 | s.AdjustmentProtested),
    )
    criteria, adjustments = protest_tasks(tasks)
    offered = criteria | adjustments
    label = year.t("Kiến nghị", "Protest")
    return {
        (request.code, key): (label, year.desk_url(offered[key].name))
        for key in lowered & offered.keys()
    }


def unit_choice(year: YearEditor, columns: list[ScoreColumn]) -> str:
    """Return whose columns to show. Whoever enters the cluster's scores sees those alone until a unit has a self-score."""
    if year.unit is not None:
        return year.unit
    own = (cell for column in columns for cell in column.own.values())
    agreed = (cell for column in columns for cell in column.scores.cells.values())
    # These may be of a unit on another page.
    sheets, claims = year.recorded.all(u.ScoreSheetSubmittedV3), year.recorded.all(s.BonusClaimed)
    is_agreed_only = (
        any(not cell.lock_reason for cell in agreed)
        and not any(cell.text or year.error_of(cell) or cell.key in year.draft for cell in own)
        and not (sheets or claims)
    )
    return AGREED if is_agreed_only else EVERY_COLUMN


def self_score_page(
    year: YearEditor, table: ScoringTableV5, adjustments: list[AdjustmentRow], column: ScoreColumn
) -> list[Table]:
    """Return a unit's own points as a list of fields, with its notes and evidence folded below."""
    t, [one] = year.t, _points_by_unit(year, [column])

    def limit(maximum: Decimal | None) -> str:
        return "" if maximum is None else f"{t('Tối đa', 'At most')} {_text(maximum)}. "

    rows, names = [], {}
    for line in table.criteria:
        rows += [Row(line.section, [], "section")] if line.section else []
        name = names[line.code] = f"{line.code}  {line.name_vi}"
        needs = (
            t("Cần thuyết minh hoặc minh chứng. ", "Needs a note or evidence. ")
            if line.evidence
            else ""
        )
        hint = f"{limit(line.maximum)}{needs}{_hint(year, line, is_single=True)}"
        if line.code not in table.lines:
            rows.append(Row(name, [], "section"))
        elif line.code in column.lines:
            rows.append(Row(name, [_criterion_cells(year, table, line, one)[0]], hint=hint))
    for item in (item for item in adjustments if item.name in column.own):
        cells = (column.own[item.name], column.notes[item.name])
        if _is_beside_items(table, item) and not any(x.text or x.key in year.draft for x in cells):
            continue
        names[item.name] = item.label
        most = table.bonus_cap if item.name == BONUS else item.maximum
        rows.append(Row(item.label, [column.own[item.name]], hint=limit(most)))
        if reason := column.notes.get(item.name):
            rows.append(Row(t("Lý do", "Reason"), [reason], hint=item.label))
    total = number_cell(_self_score(table, adjustments, one).total)
    remarks = [
        Row(name, [cell], hint=label)
        for key, name in names.items()
        for label, cell in (
            (t("Thuyết minh", "Note"), column.sheet.notes.get(key)),
            (t("Minh chứng", "Evidence"), column.evidence.get(key)),
        )
        if cell and (cell.text or not cell.lock_reason)
    ]
    link = t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/diem/{year.cycle}")
    rows.append(
        Row(t("Tổng", "Total"), [total], "total", _excess_hint(year, table, adjustments, one))
    )
    return [
        Table(t("Tự chấm điểm", "Self-score"), rows, links=[link]),
        Table(
            t("Thuyết minh, minh chứng", "Notes and evidence"),
            remarks,
            is_folded=not any(line.evidence for line in table.criteria),
        ),
    ]


def _is_beside_items(table: ScoringTableV5, row: AdjustmentRow) -> bool:
    """Return whether a row is the general one of a kind for which the table lists its own items."""
    kinds = {item.kind for item in table.adjustments.values()}
    return row.name in {BONUS, MINUS} and row.kind in kinds


def _excess_hint(
    year: YearEditor, table: ScoringTableV5, adjustments: list[AdjustmentRow], one: _Points
) -> str:
    """Return a warning if a self-score exceeds the table's total, which a bonus may rightly cause."""
    score = _self_score(table, adjustments, one)
    if score.total is None or score.total <= table.total:
        return ""
    most = _text(table.total)
    bonus = _text(score.bonus)
    return year.t(
        f"⚠ Tự chấm vượt thang điểm {most}, trong đó có {bonus} điểm thưởng đề nghị.",
        f"⚠ The self-score exceeds the scale of {most}; it includes {bonus} claimed bonus points.",
    )


def _hint(year: YearEditor, line: CriterionV3, *, is_single: bool) -> str:
    if line.ladder is not None:
        return year.t("Tính theo ngày nhận báo cáo", "Computed from the report's date")
    measured = (
        year.t("Ghi số liệu thực hiện. ", "Enter the measured value. ") if is_measured(line) else ""
    )
    return f"{measured}{(is_single and line.guidance) or ''}"


def _criterion_cells(
    year: YearEditor, table: ScoringTableV5, line: CriterionV3, one: _Points
) -> tuple[Cell, Cell]:
    """Return a unit's two cells in a criterion's row; those of a heading show the sum of its rows."""
    column, code = one.column, line.code
    if code in column.own:
        own, agreed = column.own[code], column.agreed[code]
        if not is_measured(line):
            return own, agreed
        return _with_points(year, own, one.own.get(code)), _with_points(
            year, agreed, one.agreed.get(code)
        )
    if code in table.lines and code not in column.lines:
        return Cell("–", "number"), Cell("–", "number")
    below = [key for key in table.lines if key == code or key.startswith(f"{code}.")]
    return _subtotals(table, code, below, one)


def _with_points(year: YearEditor, measured: Cell, points: Decimal | None) -> Cell:
    note = "" if points is None else f"= {_text(points)} {year.t('điểm', 'points')}"
    return replace(measured, note=note)


def _section_criteria(table: ScoringTableV5, first: CriterionV3) -> list[str]:
    """Return the scored criteria from *first* to the next section's heading, or to the end of the rows that contain it."""
    above = {line.code for line in table.criteria}.intersection(parents(first.code))
    following = takewhile(
        lambda line: not line.section and above <= set(parents(line.code)),
        table.criteria[table.criteria.index(first) + 1 :],
    )
    return [line.code for line in (first, *following) if line.code in table.lines]


def _sum_within(table: ScoringTableV5, code: str, points: dict[str, Decimal]) -> Decimal | None:
    """Return the sum of *points* without the caps of the rows above *code*, or ``None`` if there are none."""
    capped = tuple(cap for cap in table.capped if cap not in parents(code))
    within = table if capped == table.capped else with_fields(table, {"capped": capped})
    return within.sum_points(points) if points else None


def _subtotals(
    table: ScoringTableV5, code: str, codes: list[str], one: _Points
) -> tuple[Cell, Cell]:
    own, agreed = (
        number_cell(_sum_within(table, code, {key: points[key] for key in codes if key in points}))
        for points in (one.own, one.agreed)
    )
    return own, agreed


def _bonus_cells(
    table: ScoringTableV5, adjustments: list[AdjustmentRow], one: _Points
) -> tuple[Cell, Cell]:
    claimed = _self_score(table, adjustments, one).bonus
    return number_cell(claimed or None), number_cell((one.line and one.line.bonus) or None)


def _minus_cells(one: _Points) -> tuple[Cell, Cell]:
    return Cell(), number_cell((one.line and one.line.minus) or None)


def _unlisted_parts(
    table: ScoringTableV5, adjustments: list[AdjustmentRow], one: _Points
) -> tuple[list[TotalPart], list[TotalPart]]:
    """Return what a unit's own total and its agreed total have besides the cells above them."""

    def listed(points: dict[str, Decimal], cells: Mapping[str, Cell]) -> Line:
        sums = dict.fromkeys(("bonus", "minus"), Decimal(0))
        for item in adjustments:
            if item.name in cells:
                sums[item.kind] += cells[item.name].value or 0
        return Line(sum_for_unit(table, one.column.unit, points), sums["bonus"], sums["minus"])

    own: list[TotalPart] = []
    score = _self_score(table, adjustments, one)
    if score.total is not None:
        counted = Line(score.total - score.bonus, score.bonus, Decimal(0))
        claimed = listed(one.own, one.column.own)._replace(minus=Decimal(0))
        own = unlisted_parts(counted, claimed, table.bonus_cap)
    if one.line is None:
        return own, []
    agreed = unlisted_parts(
        Line(one.line.base, one.line.bonus, one.line.minus),
        listed(one.agreed, one.column.agreed),
        table.bonus_cap,
        deducted=one.deducted,
    )
    return own, agreed


def _part_names(
    year: YearEditor, table: ScoringTableV5, parts: _PartsByUnit, column: str
) -> dict[str, str]:
    """Return the headings of the rows for those parts of a column that any unit has."""
    names: dict[str, str] = {}
    for part in (part for pair in parts.values() for side in pair for part in side):
        if part.column == column:
            name = year.formatter.name_total_part(part, table)
            if part.reason in {"cap", "change"}:
                name = f"{year.formatter.label('ground', column).capitalize()}: {name.lower()}"
            names[part.reason] = name
    return names


def _part_cells(
    parts: _PartsByUnit,
    column: str,
    reason: str,
    one: _Points,
) -> tuple[Cell, Cell]:
    own, agreed = (
        number_cell(next((part.points for part in side if part[:2] == (column, reason)), None))
        for side in parts[one.column.unit]
    )
    return own, agreed


def _adjustment_cells(name: str, one: _Points) -> tuple[Cell, Cell]:
    return one.column.own.get(name) or Cell(), one.column.agreed[name]


def _self_score(table: ScoringTableV5, adjustments: list[AdjustmentRow], one: _Points) -> SelfScore:
    claims = (one.column.own[row.name].value for row in adjustments if row.kind == "bonus")
    return self_score(table, one.column.unit, one.own, filter(None, claims))


def _text(points: Decimal | None) -> str:
    return format_value("number", points)
