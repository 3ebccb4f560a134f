"""The Scores tab: a grid of criteria and units with totals and ranks, and the closing of scoring."""

from __future__ import annotations

from decimal import Decimal
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from services.ballots import queries as ballots
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields, format_value
from services.portal.core.workspace.editor import OFFICER
from services.portal.core.workspace.tabs import Tab
from services.portal.features.scoring.score_column import (
    AGREED,
    BONUS,
    MINUS,
    AdjustmentRow,
    ScoreColumn,
)
from services.reporting.projections.scoring.ranking import find_ranking
from services.units import queries as units
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import parents
from thidua.deciding._points import is_measured, points_of
from thidua.deciding.offers import said

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.core.workspace.planner import Planner
    from thidua.contracts.rulebook import CriterionV3, ScoringTableV4

SCORED_ON, CLOSED_ON = "diem/ngay-cham", "diem/ngay-chot"


class _Points(NamedTuple):
    """A unit's column with its points by criterion, and its line of the provisional ranking."""

    column: ScoreColumn
    own: dict[str, Decimal]
    agreed: dict[str, Decimal]
    line: u.StandingV2 | None


def _build(year: Planner) -> list[Table]:
    t, rulebook = year.t, year.frame.rulebook
    if rulebook is None:
        return []
    table, closing = rulebook.scoring, year.recorded.find(u.ScoringClosed)
    closed_on = year.act(
        CLOSED_ON, t("Chốt điểm và xếp hạng ngày", "Scoring closed and ranked on"), OFFICER, closing
    )
    if year.is_authority and year.is_editable:
        closed_on.lock = ""
    records = [old for old in year.recorded.all(s.ScoresAgreed) if old.signer is None]
    label = t("Ngày chấm điểm, nếu trước ngày chốt", "Date of the scores, if before the closing")
    scored_on = year.cell(
        SCORED_ON, "day", label, max((old.day for old in records), default=None), year.lock(OFFICER)
    )
    adjustments = _adjustment_rows(year, table)
    columns = [ScoreColumn(year, table, unit, adjustments) for unit in year.members]
    day = scored_on.value or closed_on.value
    if (
        day is None
        and year.span[1] < year.today
        and any(column.has_new_record for column in columns)
    ):
        year.fail(
            [scored_on],
            t(
                "Năm này đã qua: hãy ghi ngày chấm điểm hoặc ngày chốt điểm.",
                "This year is over, so enter the date of the scores or of the closing.",
            ),
        )
    if (
        closed_on.is_changed
        and closing is not None
        and not year.reopen([closed_on], u.ScoringClosed)
        and not year.reopened
    ):
        year.fail(
            [closed_on],
            t(
                "Chỉ cơ quan chủ trì mở lại được việc chấm điểm.",
                "Only the authority can reopen scoring.",
            ),
        )
    # Scores cannot be later than the closing, so an earlier closing dates them too.
    is_earlier = (
        closed_on.is_changed
        and closed_on.value
        and day
        and closed_on.value < day
        and not scored_on.is_changed
    )
    for column in columns:
        column.plan(
            closed_on.value if is_earlier else day,
            is_redated=bool(is_earlier or (scored_on.is_changed and day)),
        )
    _plan_closing(year, closed_on)
    if units.published_ranking(year.plan.ledger.folds["units"], year.cycle) is not None:
        year.results.append((t("Bảng xếp hạng", "Ranking"), year.public_url("xep-hang")))
    points = _points_by_unit(year, columns)
    dates = [
        closed_on,
        *([scored_on] if not scored_on.lock and year.actor(OFFICER) != year.request.code else []),
    ]
    return [
        _grid(year, table, adjustments, points),
        fields(t("Chốt điểm", "Closing"), *dates, links=_ranking_link(year)),
        *_sheet_dates(year, columns),
    ]


def _sheet_dates(year: Planner, columns: list[ScoreColumn]) -> list[Table]:
    t = year.t
    rows = [
        Row(year.formatter.name(column.unit), [column.received])
        for column in columns
        if column.received and year.unit in {None, column.unit}
    ]
    headings = [[Heading(t("Đơn vị", "Unit")), Heading(t("Ngày nhận", "Received on"), fills=True)]]
    return [Table(t("Bảng tự chấm điểm", "Self-assessments"), rows, headings)] if rows else []


def _ranking_link(year: Planner) -> list[tuple[str, str]]:
    is_ranked = units.published_ranking(year.request.ledger.folds["units"], year.cycle) is not None
    return (
        [
            (
                year.t("Xem bảng xếp hạng đã công bố", "See the published ranking"),
                year.public_url("xep-hang"),
            )
        ]
        if is_ranked
        else []
    )


def _adjustment_rows(year: Planner, table: ScoringTableV4) -> list[AdjustmentRow]:
    """Return a row for each fixed bonus item, for other bonus and minus points, and for each further name in the log."""
    rows = {
        item.code: AdjustmentRow(item.code, "bonus", item.name_vi) for item in table.bonus_items
    }
    rows[BONUS] = AdjustmentRow(BONUS, "bonus", year.t("Điểm thưởng", "Bonus points"))
    rows[MINUS] = AdjustmentRow(MINUS, "minus", year.t("Điểm trừ", "Minus points"))
    for old in (*year.recorded.all(u.PointsAdjusted), *year.recorded.all(s.BonusClaimed)):
        data = old.data
        rows.setdefault(
            data.adjustment,
            AdjustmentRow(data.adjustment, getattr(data, "kind", "bonus"), data.reason),
        )
    return sorted(rows.values(), key=lambda row: row.kind)


def _plan_closing(year: Planner, closed_on: Cell) -> None:
    """Close scoring if the draft asks for it, and close it again if the draft changes what the ranking rests on."""
    before = units.published_ranking(year.request.ledger.folds["units"], year.cycle)
    if (
        year.plan.events
        and closed_on.value
        and units.is_ranking_outdated(year.plan.ledger.folds["units"], year.cycle, year.request.now)
    ):
        year.reopen([closed_on], u.ScoringClosed)
    is_reopened = u.ScoringClosed in year.reopened
    if (
        closed_on.value is None
        or not (is_reopened or (closed_on.is_changed and closed_on.version is None))
        or year.errors
    ):
        return
    day = closed_on.value
    if is_reopened and not closed_on.is_changed:
        question = year.ask(
            "ky/ngay-chot", "day", year.t("Ngày chốt lại điểm", "Date of the new closing"), day
        )
        day = question.value or day
    year.keep(closed_on, day)
    if year.publish([closed_on], u.ScoringClosed(), OFFICER, day, closed_on.version):
        _note_effects(year, before)


def _note_effects(year: Planner, before: u.RankingConsolidatedV3 | None) -> None:
    """Give the review the ranking before and after, and the results that rest on the old one."""
    t, name = year.t, year.formatter.name
    after = units.published_ranking(year.plan.ledger.folds["units"], year.cycle)
    if after == before:
        note = t("Không thay đổi.", "It stays the same.")
        year.effects.append(Table(t("Bảng xếp hạng", "The ranking"), [], note=note))
        return
    old = (
        {line.unit: f"{line.rank} ({_text(line.total)})" for line in before.rows} if before else {}
    )
    rows = [
        Row(
            name(line.unit),
            [
                *map(_number, (line.base, line.bonus, line.minus, line.total, Decimal(line.rank))),
                *([Cell(old.get(line.unit, "–"), "number")] if before else []),
            ],
        )
        for line in (after.rows if after else ())
    ]
    labels = [
        t("Đơn vị", "Unit"),
        t("Cụm chấm", "Agreed score"),
        t("Thưởng", "Bonus"),
        t("Trừ", "Minus"),
        t("Tổng", "Total"),
        t("Hạng", "Rank"),
    ]
    labels += [t("Hạng (tổng) trước khi sửa", "Rank (total) before")] if before else []
    left_out = ", ".join(map(name, after.left_out)) if after else ""
    note = f"{t('Không xếp hạng', 'Not ranked')}: {left_out}." if left_out else ""
    for line in after.rows if after else ():
        if line.tie is not None:
            rule = year.formatter.inline_label("tie", line.tie)
            note += t(
                f" {name(line.unit)} bằng điểm đơn vị xếp trên: {rule}.",
                f" {name(line.unit)} ties with the unit above: {rule}.",
            )
    year.effects.append(
        Table(
            t("Bảng xếp hạng sau khi ký", "The ranking after signing"),
            rows,
            [[*map(Heading, labels)]],
            note,
        )
    )
    conference = ballots.YearEndState(
        year.request.ledger.folds["ballots"], year.cycle, year.request.now
    )
    if before and conference.approved_ranking_version is not None:
        year.warnings.append(
            t(
                "Hội nghị đã thông qua bảng xếp hạng cũ; bảng mới cần được thông qua lại.",
                "The conference approved the old ranking; the new one needs its approval.",
            )
        )
    if before and (proposed := ", ".join(map(name, conference.proposals))):
        year.warnings.append(
            t(
                f"Đề nghị khen thưởng {proposed} dựa vào bảng xếp hạng cũ, sẽ được đánh dấu cần xem lại.",
                f"The proposals for {proposed} rest on the old ranking, and will be marked as outdated.",
            )
        )


def _points_by_unit(year: Planner, columns: list[ScoreColumn]) -> list[_Points]:
    now = year.request.now
    refused = (
        said(year.request.source, year.cycle, now, data)
        for column in columns
        for data in column.refused
    )
    standings = units.standings(year.plan.ledger.folds["units"], year.cycle, now, refused)
    lines = {line.unit: line for line in standings.ranking.rows} if standings else {}
    scores = standings.scores if standings else {}
    points = [
        _Points(
            column,
            column.own_points(),
            points_of(scores.get(column.unit, {})),
            lines.get(column.unit),
        )
        for column in columns
    ]
    for one in points:
        one.column.note_computed_points(one.own, one.agreed)
    return points


def _grid(
    year: Planner, table: ScoringTableV4, adjustments: list[AdjustmentRow], everyone: list[_Points]
) -> Table:
    """Return the grid: two columns for each unit, or one unit's columns with its notes. A phone shows only the first unit."""
    t, name = year.t, year.formatter.name
    shown = [one for one in everyone if one.column.unit == year.unit] or everyone
    # Without the units' own columns, a range of agreed scores can be pasted as it is.
    is_single, first = shown is not everyone, int(year.unit == AGREED)

    end = 3 if is_single else 2

    def row(
        heading: str,
        maximum: Decimal | None,
        pair: Callable[[_Points], tuple[Cell, Cell]],
        key: str = "",
        **style: str,
    ) -> Row:
        cells = [_number(maximum)]
        for index, one in enumerate(shown):
            own, agreed = pair(one)
            own.is_wide_only = agreed.is_wide_only = index > 0
            cells += [own, agreed, one.column.notes.get(key) or Cell()][first:end]
        return Row(heading, cells, **style)  # type: ignore[arg-type]  # the style is one of the literals

    rows = []
    for line in table.criteria:
        rows += [Row(line.section, [], "section")] if line.section else []
        style = "" if line.code in table.lines else "section"
        pair, hint = partial(_criterion_cells, table, line), _hint(year, line, is_single=is_single)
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
    for item in adjustments:
        cap = table.bonus_cap if item.name == BONUS else None
        rows.append(row(item.label, cap, partial(_adjustment_cells, item.name), item.name))
    earlier = find_ranking(year.request.read, year.frame.before)
    last_year = {line.unit: f" ({line.rank})" for line in earlier.rows} if earlier else {}
    is_final = (
        units.is_scoring_closed(year.request.ledger.folds["units"], year.cycle) and not year.changes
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
                _number(_own_total(table, adjustments, one)),
                _number(one.line.total if one.line else None),
            ),
            style="total",
        ),
        row(
            rank,
            None,
            lambda one: (
                Cell(),
                Cell(
                    f"{one.line.rank}{last_year.get(one.column.unit, '')}" if one.line else "",
                    "number",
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
        not cell.lock
        for one in shown
        for cell in (*one.column.own.values(), *one.column.agreed.values())
    )
    links = (
        [(t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/diem/{year.cycle}"))]
        if may_edit
        else []
    )
    return Table(t("Điểm của các đơn vị", "Scores"), rows, headings, links=links, by_unit=True)


def _hint(year: Planner, line: CriterionV3, *, is_single: bool) -> str:
    if line.ladder is not None:
        return year.t("Tính theo ngày nhận báo cáo", "Computed from the report's date")
    measured = (
        year.t("Ghi số liệu thực hiện. ", "Enter the measured value. ") if is_measured(line) else ""
    )
    return f"{measured}{(is_single and line.guidance) or ''}"


def _criterion_cells(table: ScoringTableV4, line: CriterionV3, one: _Points) -> tuple[Cell, Cell]:
    """Return a unit's two cells in a criterion's row; those of a heading show the sum of its rows."""
    column, code = one.column, line.code
    if code in column.own:
        return column.own[code], column.agreed[code]
    if code in table.lines and code not in column.lines:
        return Cell("–", "number"), Cell("–", "number")
    caps = (
        table.model_copy(
            update={"capped": tuple(cap for cap in table.capped if cap not in parents(code))}
        )
        if table.capped
        else table
    )
    prefix = f"{code}."
    own, agreed = (
        {key: value for key, value in points.items() if key == code or key.startswith(prefix)}
        for points in (one.own, one.agreed)
    )
    return _number(caps.sum_points(own) if own else None), _number(
        caps.sum_points(agreed) if agreed else None
    )


def _adjustment_cells(name: str, one: _Points) -> tuple[Cell, Cell]:
    return one.column.own.get(name) or Cell(), one.column.agreed[name]


def _own_total(
    table: ScoringTableV4, adjustments: list[AdjustmentRow], one: _Points
) -> Decimal | None:
    """Return the self-assessed points together with the bonus that the unit claims."""
    if not one.own:
        return None
    claimed = sum(
        (one.column.own[row.name].value or 0 for row in adjustments if row.kind == "bonus"),
        Decimal(0),
    )
    bonus = claimed if table.bonus_cap is None else min(claimed, table.bonus_cap)
    return table.scale_to_table_total(one.column.unit, table.sum_points(one.own)) + bonus


def _text(points: Decimal | None) -> str:
    return format_value("number", points)


def _number(points: Decimal | None) -> Cell:
    return Cell(_text(points), "number")


TAB: Final = Tab("diem", _build)
