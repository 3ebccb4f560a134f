"""The Scores tab: a grid of criteria and units with totals and ranks, and the closing of scoring."""

from collections import defaultdict
from collections.abc import Iterator
from functools import partial
from statistics import mode
from typing import Final

from services.portal.core.desk.task_cells import BONUS, MINUS
from services.portal.core.signing.findings import Information
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields
from services.portal.core.workspace.editor import AUTHORITY, OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.tabs import Link, Note, Part, Tab
from services.portal.features.scoring.ranking_effects import class_effects, ranking_effects
from services.portal.features.scoring.score_column import Adjustment, AdjustmentRow, ScoreColumn
from services.portal.features.scoring.score_grid import (
    EVERY_COLUMN,
    score_grid,
    self_score_page,
    unit_choice,
)
from services.portal.features.scoring.score_reasons import NO_REASON, ask_for_reasons, reason_tables
from services.portal.features.scoring.unit_pages import needed_units, shown_units
from services.units import queries as units
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.words.codes import Word
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts.rulebook import ScoringTableV5

SCORED_ON, CLOSED_ON = "diem/ngay-cham", "diem/ngay-chot"


def _parts(year: YearEditor) -> Iterator[Part]:
    t, rulebook = year.t, year.frame.rulebook
    if rulebook is None:
        return
    table, closing = rulebook.scoring, year.recorded.find(u.ScoringClosed)
    label = t("Chốt điểm và xếp hạng ngày", "Scoring closed and ranked on")
    closed_on = year.action_cell(
        CLOSED_ON,
        label,
        OFFICER,
        closing,
        checkbox_label=t("Chốt điểm và xếp hạng", "Close scoring and rank"),
        is_final=True,
    )
    scored_on = _scored_on(year, closed_on)
    rows = _adjustment_rows(year, table)
    columns = [
        ScoreColumn(year, table, unit, rows, scored_on)
        for unit in needed_units(year, (SCORED_ON, CLOSED_ON))
    ]
    is_past = year.date_range[1] < year.today
    is_dated = scored_on.is_changed or (is_past and any(_has_new_record(year, x) for x in columns))
    if is_dated and scored_on.value is None:
        message = Word(
            "Hãy ghi ngày chấm điểm hoặc ngày chốt điểm.",
            "Enter the date of the scores or of the closing.",
        )
        if is_past:
            message = Word(
                "Năm này đã qua: hãy ghi ngày chấm điểm hoặc ngày chốt điểm.",
                "This year is over, so enter the date of the scores or of the closing.",
            )
        yield Part("date", lambda: [Fault(scored_on, message)])
    for column in columns:
        yield Part(column.unit, column.facts)
        yield Part(
            f"{column.unit} approvals", partial(_approvals, _bonuses_to_approve(year, column))
        )
    if not year.invalid_cells:
        yield Part("closing", partial(_closing, closed_on, is_stale=_is_ranking_stale(year)))
    dates = [closed_on, *([] if scored_on.lock_reason or closed_on.kind == "yes" else [scored_on])]
    yield Part(
        tables=lambda: [
            score_grid(year, table, rows, columns),
            *_reason_tables(year, columns),
            *_evidence_table(year, table, rows, columns),
            fields(t("Chốt điểm", "Closing"), *dates, links=_ranking_link(year)),
            *_sheet_dates(year, columns),
        ],
        notes=lambda: _notes(year, columns),
    )
    for own in (column for column in columns if column.unit == year.request.code):
        yield Part(
            pages={"tu-cham": partial(self_score_page, year, table, rows, own)},
            done_by={"tu-cham": [*own.sheet.cells.values()]},
        )


def _scored_on(year: YearEditor, closed_on: Cell) -> Cell:
    """Return the date that most of the recorded scores bear."""
    agreed = year.recorded.all(s.ScoresAgreed)
    records: list[RecordedItem[s.ScoresAgreed | s.BonusClaimed]] = [
        old for old in agreed if old.step.is_dated_by_record
    ]
    is_signed = bool(agreed) and not records
    if is_signed:
        # An officer's own scores bear the day of signing, so only the claims that it recorded have the typed date.
        claims = (old for old in year.recorded.all(s.BonusClaimed) if old.step.is_dated_by_record)
        records = sorted(claims, key=lambda old: old.day, reverse=True)
    day = mode(old.day for old in records) if records else None
    usual = next((old for old in records if old.day == day), None)
    # The scores keep their date when scoring is reopened.
    source = Cell(label=closed_on.label, value=closed_on.value or (closed_on.recorded_item and day))
    label = year.t(
        "Ngày chấm điểm, nếu trước ngày chốt", "Date of the scores, if before the closing"
    )
    by = usual.data.unit if usual and is_signed else OFFICER
    return year.date_cell(SCORED_ON, label, by, usual, source)


def _has_new_record(year: YearEditor, column: ScoreColumn) -> bool:
    """Return whether a change needs the date of the scores, because it records a new item on somebody's behalf."""
    sides = ((column.own, column.unit), (column.agreed, year.actor_code(OFFICER)))
    return any(
        cell.is_changed and cell.recorded_item is None
        for cells, by in sides
        if by != year.request.code
        for cell in cells.values()
    )


def _adjustment_rows(year: YearEditor, table: ScoringTableV5) -> list[AdjustmentRow]:
    """Return a row for each item of the table, for other bonus and minus points, and for each further name in the log."""
    rows = {
        item.code: AdjustmentRow(item.code, item.kind, item.name_vi, item.maximum)
        for item in table.adjustments.values()
    }
    labels = {
        "bonus": year.t("Điểm thưởng", "Bonus points"),
        "minus": year.t("Điểm trừ", "Minus points"),
    }
    rows[BONUS] = AdjustmentRow(BONUS, "bonus", labels["bonus"], is_general=True)
    rows[MINUS] = AdjustmentRow(MINUS, "minus", labels["minus"], is_general=True)
    kinds: dict[str, str] = {}
    reasons: dict[str, dict[str, str]] = defaultdict(dict)
    for given in year.recorded.all(u.PointsAdjusted):
        kinds.setdefault(given.data.adjustment, given.data.kind)
        reasons[given.data.adjustment][given.data.unit] = given.data.reason
    for claim in year.recorded.all(s.BonusClaimed):
        kinds.setdefault(claim.data.adjustment, "bonus")
        of_units = reasons[claim.data.adjustment]
        if of_units.get(claim.data.unit, NO_REASON) == NO_REASON:
            of_units[claim.data.unit] = claim.data.reason
    for name, kind in kinds.items():
        reason, *others = dict.fromkeys(reasons[name].values())
        row = AdjustmentRow(name, kind, reason)
        if others:
            # The label stands beside every unit's points, so it cannot be the reason of only some.
            row = AdjustmentRow(name, kind, f"{labels[kind]} ({name})", is_general=True)
        rows.setdefault(name, row)
    return sorted(rows.values(), key=lambda row: row.kind)


def _bonuses_to_approve(year: YearEditor, column: ScoreColumn) -> list[tuple[Adjustment, bool]]:
    """Return each bonus that the authority itself entered and has to approve, with whether it awaited that before the draft."""
    if not (year.is_authority and year.draft):
        return []
    before, after = year.request.ledger.units, year.ledger.units
    bonuses = []
    for name, adjustment in column.adjustments.items():
        is_given = adjustment.given.value is not None
        if is_given and units.awaits_approval(after, year.cycle, column.unit, name):
            # A correction of its date or reason makes an approval lapse, although the points stay.
            was_pending = units.awaits_approval(before, year.cycle, column.unit, name)
            if adjustment.given.key in year.draft or not was_pending:
                bonuses.append((adjustment, was_pending))
    return bonuses


def _approvals(bonuses: list[tuple[Adjustment, bool]]) -> Iterator[Fact]:
    for bonus, was_pending in bonuses:
        values = bonus.item | {"points": bonus.given.value}
        yield Fact(
            [bonus.given], s.BonusApproved, AUTHORITY, values, lapses_in_batch=not was_pending
        )


def _is_ranking_stale(year: YearEditor) -> bool:
    """Return whether the authority has to close scoring again, because the draft changes what the ranking rests on."""
    is_affected = year.ledger is not year.request.ledger or year.is_resuming
    return (
        year.is_authority
        and is_affected
        and units.is_ranking_outdated(year.ledger.units, year.cycle, year.request.now)
    )


def _closing(closed_on: Cell, *, is_stale: bool) -> Iterator[Fact]:
    if closed_on.value:
        old, day = closed_on.recorded_item, closed_on.value
        yield Fact([closed_on], u.ScoringClosed, OFFICER, {}, old, day, replace_if_changed=is_stale)


def _notes(year: YearEditor, columns: list[ScoreColumn]) -> Iterator[Note]:
    if units.published_ranking(year.ledger.units, year.cycle) is not None:
        yield Link(year.t("Bảng xếp hạng", "Ranking"), year.public_url("xep-hang"))
    yield from ranking_effects(year)
    yield from class_effects(year)
    yield from ask_for_reasons(year, [one for column in columns for one in column.differences()])
    yield from _partly_scored(year, columns)
    # Only the unit can change a sheet that it signed.
    for cell, message in (fault for column in columns for fault in column.sheet.misfits()):
        if cell.lock_reason and year.frame.rulebook != year.unedited.frame.rulebook:
            yield Information(f"{year.locked_warning(cell)} {year.t(*message[:2])}")


def _partly_scored(year: YearEditor, columns: list[ScoreColumn]) -> Iterator[Information]:
    """Say that a blank is not the unit's own score, as it is in a cross-check."""
    counts = "; ".join(
        f"{year.formatter.name(column.unit)} ({len(column.unscored)})"
        for column in columns
        if column.unscored and any(cell.is_changed for cell in column.scores.cells.values())
    )
    if counts:
        text = year.t(
            "Ô Cụm chấm để trống không lấy điểm tự chấm. Các đơn vị sau còn tiêu chí chưa chấm nên chưa có tổng điểm",
            "A blank agreed score does not take the self-score. These units have criteria left, and so no total yet",
        )
        yield Information(f"{text}: {counts}.")


def _reason_tables(year: YearEditor, columns: list[ScoreColumn]) -> list[Table]:
    shown = shown_units(year)
    differences = [
        one
        for column in columns
        for one in column.differences()
        if column.unit in shown or year.error_of(one.reason)
    ]
    return reason_tables(year, differences)


def _evidence_table(
    year: YearEditor, table: ScoringTableV5, rows: list[AdjustmentRow], columns: list[ScoreColumn]
) -> list[Table]:
    """Return the files of the unit that is shown alone at the desk. A column of the grid would not fit on a phone."""
    t = year.t
    names = {code: f"{code}  {line.name_vi}" for code, line in table.lines.items()}
    names |= {row.name: row.label for row in rows}
    files = [
        Row(names[name], [cell])
        for column in columns
        for name, cell in column.evidence.items()
        if year.request.code and (cell.text or year.error_of(cell) or not cell.lock_reason)
        if column.unit == year.unit
    ]
    headings = [[Heading(t("Tiêu chí", "Criterion")), Heading(t("Tệp", "File"))]]
    return [Table(t("Minh chứng", "Evidence"), files, headings)] if files else []


def _sheet_dates(year: YearEditor, columns: list[ScoreColumn]) -> list[Table]:
    t, choice, shown = year.t, unit_choice(year, columns), shown_units(year)
    rows = [
        Row(year.formatter.name(column.unit), [column.sheet.received])
        for column in columns
        if column.sheet.is_filled and column.unit != year.request.code
        if (choice in {EVERY_COLUMN, column.unit} and column.unit in shown)
        or year.error_of(column.sheet.received)
    ]
    headings = [
        [
            Heading(t("Đơn vị", "Unit")),
            Heading(t("Ngày nhận", "Received on"), offers_fill_down=True),
        ]
    ]
    return [Table(t("Bảng tự chấm điểm", "Self-assessments"), rows, headings)] if rows else []


def _ranking_link(year: YearEditor) -> list[tuple[str, str]]:
    is_ranked = units.published_ranking(year.request.ledger.units, year.cycle) is not None
    label = year.t("Xem bảng xếp hạng đã công bố", "See the published ranking")
    return [(label, year.public_url("xep-hang"))] if is_ranked else []


TAB: Final = Tab("diem", _parts)
