"""What the review of a draft says about the ranking."""

from collections.abc import Iterator
from decimal import Decimal

from services.portal.core.signing.findings import Question
from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Row,
    Table,
    format_value,
    number_cell,
)
from services.portal.features.scoring.exemption_checks import exemption_sentence
from services.units import queries as units
from thidua.contracts import units as u
from thidua.deciding.steps import step_key
lazy from services.portal.core.workspace.editor import YearEditor


def ranking_effects(year: YearEditor) -> Iterator[Table | Question]:
    """Yield the ranking before and after, and a question about each unranked member, if the draft closes scoring."""
    t, name = year.t, year.formatter.name
    ledgers = year.request.ledger, year.ledger
    before, after = (units.published_ranking(ledger.units, year.cycle) for ledger in ledgers)
    old_closing, closing = (
        ledger.steps(year.cycle, u.ScoringClosed).get(step_key(u.ScoringClosed()))
        for ledger in ledgers
    )
    if closing in (None, old_closing):
        return
    if after == before:
        note = t("Không thay đổi.", "It stays the same.")
        yield Table(t("Bảng xếp hạng", "The ranking"), [], note=note)
        return
    if after:
        yield from _unranked_questions(year, after)
    old = (
        {line.unit: f"{line.rank} ({format_value('number', line.total)})" for line in before.rows}
        if before
        else {}
    )
    standings = after.rows if after else ()
    rows = [
        Row(
            name(line.unit),
            [
                *map(
                    number_cell, (line.base, line.bonus, line.minus, line.total, Decimal(line.rank))
                ),
                *([Cell(old.get(line.unit, "–"), "number")] if before else []),
            ],
        )
        for line in standings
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
    note = ""
    for line in standings:
        if line.tie is not None:
            rule = year.formatter.inline_label("tie", line.tie)
            note += t(
                f" {name(line.unit)} bằng điểm đơn vị xếp trên: {rule}.",
                f" {name(line.unit)} ties with the unit above: {rule}.",
            )
    for exemption in units.exemptions(year.ledger.units, year.cycle):
        if any(line.unit == exemption.unit for line in standings):
            note += f" {exemption_sentence(year.formatter, exemption)}"
    yield (
        Table(
            t("Bảng xếp hạng sau khi ký", "The ranking after signing"),
            rows,
            [[*map(Heading, labels)]],
            note,
        )
    )


def _unranked_questions(year: YearEditor, ranking: u.RankingConsolidatedV3) -> Iterator[Question]:
    formatter = year.formatter
    heading = year.t("Không xếp hạng", "Not ranked")
    for unit, reason in ranking.left_out_reasons.items():
        remedy = formatter.label("remedy if left out", reason)
        yield Question(
            f"{heading}: {formatter.name(unit)} ({formatter.label('left out', reason)}). {remedy}"
        )


def class_effects(year: YearEditor) -> Iterator[Table]:
    """Yield the units whose class the draft changes, through their points or the classes' thresholds."""
    t = year.t
    before = units.classes_by_unit(year.request.ledger.units, year.cycle)
    after = units.classes_by_unit(year.ledger.units, year.cycle)
    rows = [
        Row(year.formatter.name(unit), [Cell(before.get(unit, "–")), Cell(after.get(unit, "–"))])
        for unit in after | before
        if before.get(unit) != after.get(unit)
    ]
    if rows:
        labels = t("Đơn vị", "Unit"), t("Hiện nay", "Now"), t("Sau khi ký", "After signing")
        yield Table(t("Xếp loại thay đổi", "Classes that change"), rows, [[*map(Heading, labels)]])
