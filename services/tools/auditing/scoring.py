"""Explanation of a unit's rank, recomputed from its score sheet, cross-check, protests, corrections and adjustments."""

from __future__ import annotations

from decimal import Decimal
from itertools import pairwise
from typing import TYPE_CHECKING, Any, Final

from services.tools.auditing.chain import BilingualText, Chain, add_cause, points
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.tools.auditing.facts import CycleEvents, RecordedEvent

ZERO: Final = Decimal(0)


def explain_ranking(
    facts: CycleEvents, chain: Chain, *, version: int | None = None, unit: str | None = None
) -> RecordedEvent[u.RankingConsolidatedV2] | None:
    """
    Add the entries that explain a ranking to *chain* and return the ranking.

    By default this covers the latest version and all units; *version* and *unit* narrow it.
    """
    ranking = facts.last(
        u.RankingConsolidatedV2, lambda data: version is None or data.version == version
    )
    if ranking is None:
        chain.add_finding(None, "chưa có bảng xếp hạng như vậy", "there is no such ranking")
        return None
    chain.add(
        ranking,
        f"bảng xếp hạng, bản {ranking.data.version}",
        f"ranking, version {ranking.data.version}",
    )
    earlier = facts.before(ranking.position)
    add_cause(chain, ranking, facts.by_hash(ranking.event.cause))
    rules = earlier.last(u.RulebookAdoptedV2, lambda data: data.version == ranking.data.rulebook)
    if not chain.require(
        rules,
        f"quy chế bản {ranking.data.rulebook}: bảng điểm và cách xếp khi bằng điểm",
        f"rulebook version {ranking.data.rulebook}: scoring table and ties",
    ):
        return ranking
    chain.add_figure(rules, f"căn cứ: {rules.data.basis}", f"basis: {rules.data.basis}")
    for row in ranking.data.rows:
        if unit in (None, row.unit):
            _check_ranking_row(earlier, chain, ranking, rules.data, row)
    _check_order(chain, ranking)
    if unit is not None and unit not in {row.unit for row in ranking.data.rows}:
        chain.add_finding(
            ranking, f"{unit} không có trong bảng xếp hạng", f"{unit} is not in the ranking"
        )
    return ranking


def _check_ranking_row(
    earlier: CycleEvents,
    chain: Chain,
    ranking: RecordedEvent[u.RankingConsolidatedV2],
    rules: u.RulebookAdoptedV2,
    row: u.Standing,
) -> None:
    unit = row.unit
    verified = _verified_points(earlier, chain, unit)
    if verified is None:
        return
    self_score, marks = verified
    groups: dict[str, Decimal] = {}
    for code, criterion in rules.scoring.lines.items():
        groups[criterion.group] = groups.get(criterion.group, ZERO) + marks.get(code, ZERO)
    bonus, minus = _sum_adjustments(earlier, chain, unit)
    cap = rules.scoring.bonus_cap
    counted = bonus if cap is None else min(bonus, cap)
    base = sum(groups.values(), ZERO)
    total = max(ZERO, base + counted - minus)
    for name, english, computed, recorded in (
        ("tự chấm", "self-score", self_score, row.self_score),
        ("điểm chấm chéo", "verified points", base, row.base),
        ("điểm thưởng được tính", "bonus counted", counted, row.bonus),
        ("điểm trừ", "minus points", minus, row.minus),
        ("tổng điểm", "total", total, row.total),
    ):
        chain.check_equal(
            ranking, BilingualText(f"{unit}: {name}", f"{unit}: {english}"), computed, recorded
        )
    chain.check_equal(
        ranking,
        BilingualText(f"{unit}: điểm theo nhóm", f"{unit}: by group"),
        groups,
        dict(row.groups),
    )
    chain.add_figure(
        ranking,
        f"{unit}: {points(base)} + {points(counted)} − {points(minus)} = {points(total)}, hạng {row.rank}",
        f"{unit}: {points(base, english=True)} + {points(counted, english=True)} − "
        f"{points(minus, english=True)} = {points(total, english=True)}, rank {row.rank}",
    )


def _verified_points(
    earlier: CycleEvents, chain: Chain, unit: str
) -> tuple[Decimal, dict[str, Decimal]] | None:
    """Recompute a unit's self-score total and its verified points per criterion from the log entries."""
    check = earlier.last(u.CrossCheckRecordedV2, lambda data: data.unit == unit)
    if not chain.require(check, f"chấm điểm chéo của {unit}", f"cross-check of {unit}"):
        return None
    sheet = earlier.before(check.position).last(
        u.ScoreSheetSubmittedV2, lambda data: data.unit == unit
    )
    marks: dict[str, Decimal] = {}
    if sheet is not None:
        chain.add(sheet, f"tự chấm điểm của {unit}", f"self-score of {unit}")
        marks = {mark.criterion: mark.points for mark in sheet.data.marks}
    self_score = sum(marks.values(), ZERO)
    for finding in check.data.findings:
        before = marks.get(finding.criterion)
        if before != finding.points:
            shown = "–" if before is None else points(before)
            chain.add_figure(
                check,
                f"{finding.criterion}: {shown} → {points(finding.points)} ({finding.reason or '–'})",
                f"{finding.criterion}: {shown} → {points(finding.points, english=True)}",
            )
        marks[finding.criterion] = finding.points
    for change in earlier.events:
        if change.position > check.position:
            _apply_score_change(earlier, chain, change, unit, marks)
    return self_score, marks


def _apply_score_change(
    earlier: CycleEvents,
    chain: Chain,
    change: RecordedEvent[Any],
    unit: str,
    marks: dict[str, Decimal],
) -> None:
    data = change.data
    if isinstance(data, u.ProtestResolved) and data.unit == unit:
        protest = earlier.last(
            u.ScoreProtestedV3, lambda event: (event.unit, event.protest) == (unit, data.protest)
        )
        if chain.require(
            protest, f"kiến nghị {data.protest} của {unit}", f"protest {data.protest}"
        ):
            chain.add(change, f"trả lời kiến nghị của {unit}", f"answer to the protest of {unit}")
            if data.outcome == "upheld" and data.points is not None:
                marks[protest.data.criterion] = data.points
    elif isinstance(data, u.ScoreCorrectedV2) and data.unit == unit:
        chain.add(change, f"đính chính điểm của {unit}", f"correction of {unit}")
        marks[data.criterion] = data.points


def _sum_adjustments(earlier: CycleEvents, chain: Chain, unit: str) -> tuple[Decimal, Decimal]:
    sums = {"bonus": ZERO, "minus": ZERO}
    for adjustment in earlier.all(u.PointsAdjusted, lambda data: data.unit == unit):
        chain.add(
            adjustment, f"điểm thưởng, điểm trừ của {unit}", f"bonus or minus points of {unit}"
        )
        sums[adjustment.data.kind] += adjustment.data.points
    return sums["bonus"], sums["minus"]


def _check_order(chain: Chain, ranking: RecordedEvent[u.RankingConsolidatedV2]) -> None:
    """Check that the ranking is ordered by total points and that equal ranks have equal totals."""
    for place, (first, second) in enumerate(pairwise(ranking.data.rows), 2):
        fits = first.total >= second.total and first.rank <= second.rank
        tied = first.rank == second.rank
        if (
            not fits
            or (tied and first.total != second.total)
            or (not tied and second.rank != place)
        ):
            chain.add_finding(
                ranking,
                f"thứ tự {first.unit}, {second.unit} không theo tổng điểm",
                f"{first.unit} and {second.unit} are not in the order of totals",
            )
