"""Explanation of a unit's rank, which recomputes its points from its self-assessment and every later change."""

from __future__ import annotations

from decimal import Decimal
from itertools import pairwise
from typing import TYPE_CHECKING, Any, Final

from services.tools.auditing.chain import (
    BilingualText,
    Explanation,
    add_triggering_event,
    format_points_text,
)
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import proportional_points
from thidua.words.codes import WORDS

if TYPE_CHECKING:
    from services.tools.auditing.facts import CycleEvents, RecordedEvent
    from thidua.contracts.rulebook import ScoringTableV4

ZERO: Final = Decimal(0)


def explain_ranking(
    facts: CycleEvents, chain: Explanation, *, version: int | None = None, unit: str | None = None
) -> RecordedEvent[u.RankingConsolidatedV3] | None:
    """
    Add to the explanation the log entries that a ranking depends on, and return the ranking.

    By default, the latest version of the ranking is explained for all units. The arguments *version* and
    *unit* select another version or a single unit.
    """
    ranking = facts.last_of_type(
        u.RankingConsolidatedV3, lambda data: version is None or data.version == version
    )
    if ranking is None:
        chain.add_finding(None, "chưa có bảng xếp hạng như vậy", "there is no such ranking")
        return None
    chain.add_event(
        ranking,
        f"bảng xếp hạng, bản {ranking.data.version}",
        f"ranking, version {ranking.data.version}",
    )
    earlier = facts.events_before_position(ranking.position)
    add_triggering_event(chain, ranking, facts.find_by_hash(ranking.event.cause))
    rules = earlier.last_of_type(
        u.RulebookAdoptedV4, lambda data: data.version == ranking.data.rulebook
    )
    if not chain.add_required_event(
        rules,
        f"quy chế bản {ranking.data.rulebook}: bảng điểm và cách xếp khi bằng điểm",
        f"rulebook version {ranking.data.rulebook}: scoring table and ties",
    ):
        return ranking
    chain.add_figure(rules, f"căn cứ: {rules.data.basis}", f"basis: {rules.data.basis}")
    for row in ranking.data.rows:
        if unit in (None, row.unit):
            _check_ranking_row(earlier, chain, ranking, rules.data, row)
    _check_ranking_order(chain, ranking)
    for other, reason in ranking.data.left_out_reasons.items():
        if unit in (None, other):
            why = WORDS["left out"][reason]
            chain.add_figure(
                ranking, f"{other}: không xếp hạng, {why.vi}", f"{other}: not ranked, {why.en}"
            )
    for reopening in facts.all_of_type(
        u.CycleEventWithdrawn, lambda data: data.event == u.ScoringClosed.word()
    ):
        chain.add_event(
            reopening, "cơ quan chủ trì mở lại việc chấm điểm", "the authority reopened scoring"
        )
    if unit is not None and unit not in {row.unit for row in ranking.data.rows}:
        chain.add_finding(
            ranking, f"{unit} không có trong bảng xếp hạng", f"{unit} is not in the ranking"
        )
    return ranking


def _check_ranking_row(
    earlier: CycleEvents,
    chain: Explanation,
    ranking: RecordedEvent[u.RankingConsolidatedV3],
    rules: u.RulebookAdoptedV4,
    row: u.Standing,
) -> None:
    unit = row.unit
    table = rules.scoring
    verified = _verified_points(earlier, chain, table, unit)
    if verified is None:
        return
    self_score, marks = verified
    groups: dict[str, Decimal] = {}
    for code, criterion in rules.scoring.lines.items():
        groups[criterion.group] = groups.get(criterion.group, ZERO) + marks.get(code, ZERO)
    bonus, minus = _sum_adjustments(earlier, chain, unit)
    cap = rules.scoring.bonus_cap
    counted = bonus if cap is None else min(bonus, cap)
    earned = sum(groups.values(), ZERO)
    base, self_score = (
        table.scale_to_table_total(unit, earned),
        table.scale_to_table_total(unit, self_score),
    )
    if (maximum := table.maximum_points_for_unit(unit)) != table.total:
        exempt = ", ".join(
            code for code in table.lines if code not in table.criteria_for_unit(unit)
        )
        vi, en = _format_formula(earned, table.total, maximum, base)
        chain.add_figure(
            ranking,
            f"{unit}: không áp dụng {exempt}, quy đổi {vi}",
            f"{unit}: exempt from {exempt}, scaled {en}",
        )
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
        f"{unit}: {format_points_text(base)} + {format_points_text(counted)} − {format_points_text(minus)} = {format_points_text(total)}, hạng {row.rank}",
        f"{unit}: {format_points_text(base, english=True)} + {format_points_text(counted, english=True)} − "
        f"{format_points_text(minus, english=True)} = {format_points_text(total, english=True)}, rank {row.rank}",
    )


def _format_formula(
    first: Decimal, factor: Decimal, divisor: Decimal, result: Decimal
) -> BilingualText:
    """Format the calculation ``first × factor ÷ divisor → result`` in Vietnamese and in English number format."""
    vi, en = (
        "{} × {} ÷ {} → {}".format(
            *(
                format_points_text(number, english=english)
                for number in (first, factor, divisor, result)
            )
        )
        for english in (False, True)
    )
    return BilingualText(vi, en)


def _events_about_unit(
    earlier: CycleEvents, unit: str, *kinds: type[Any]
) -> list[RecordedEvent[Any]]:
    """Return the events of the given types about *unit* that were not replaced or withdrawn, in log order."""
    events = (
        event
        for kind in kinds
        for event in earlier.events_in_force(kind)
        if event.data.unit == unit
    )
    return sorted(events, key=lambda event: event.position)


def _verified_points(
    earlier: CycleEvents, chain: Explanation, table: ScoringTableV4, unit: str
) -> tuple[Decimal, dict[str, Decimal]] | None:
    """Recompute a unit's self-score total and its verified points per criterion from the log entries."""
    check = next(iter(_events_about_unit(earlier, unit, u.CrossCheckRecordedV3)), None)
    if not chain.add_required_event(check, f"chấm điểm chéo của {unit}", f"cross-check of {unit}"):
        return None
    scores: list[u.Mark | u.Finding] = []
    for sheet in _events_about_unit(earlier, unit, u.ScoreSheetSubmittedV3):
        chain.add_event(sheet, f"tự chấm điểm của {unit}", f"self-score of {unit}")
        scores += sheet.data.marks
    marks = {mark.criterion: mark.points for mark in scores}
    self_score = sum(marks.values(), ZERO)
    for finding in check.data.findings:
        before = marks.get(finding.criterion)
        if before != finding.points:
            shown = "–" if before is None else format_points_text(before)
            chain.add_figure(
                check,
                f"{finding.criterion}: {shown} → {format_points_text(finding.points)} ({finding.reason or '–'})",
                f"{finding.criterion}: {shown} → {format_points_text(finding.points, english=True)}",
            )
        marks[finding.criterion] = finding.points
    scores += check.data.findings
    values = {score.criterion: score.value for score in scores if score.value is not None}
    for code, line in table.criteria_for_unit(unit).items():
        if line.target is not None and code in values:
            share = proportional_points(
                line.maximum, line.target, values[code], table.step, table.rounding
            )
            vi, en = _format_formula(line.maximum, values[code], line.target, share)
            chain.check_equal(
                check,
                BilingualText(f"{code}: {vi}; điểm", f"{code}: {en}; points"),
                share,
                marks[code],
            )
    for change in _events_about_unit(earlier, unit, u.ProtestResolvedV2, u.ScoreCorrectedV4):
        _apply_score_change(earlier, chain, change, unit, marks)
    for review in _events_about_unit(earlier, unit, s.ScoreReviewedV2):
        chain.add_event(
            review,
            f"cơ quan chủ trì thẩm định điểm của {unit}",
            f"the authority's review of {unit}",
        )
        marks[review.data.criterion] = review.data.points
    return self_score, marks


def _apply_score_change(
    earlier: CycleEvents,
    chain: Explanation,
    change: RecordedEvent[Any],
    unit: str,
    marks: dict[str, Decimal],
) -> None:
    data = change.data
    if isinstance(data, u.ScoreCorrectedV4):
        chain.add_event(change, f"đính chính điểm của {unit}", f"correction of {unit}")
        marks[data.criterion] = data.points
        return
    protest = _find_protest_for_resolution(earlier, data)
    if chain.add_required_event(
        protest, f"kiến nghị {data.protest} của {unit}", f"protest {data.protest}"
    ):
        chain.add_event(change, f"trả lời kiến nghị của {unit}", f"answer to the protest of {unit}")
        if data.points is not None and isinstance(protest.data, u.ScoreProtestedV3):
            marks[protest.data.criterion] = data.points


def _find_protest_for_resolution(
    earlier: CycleEvents, answer: u.ProtestResolvedV2
) -> RecordedEvent[Any] | None:
    protests = _events_about_unit(earlier, answer.unit, u.ScoreProtestedV3, s.AdjustmentProtested)
    return next((protest for protest in protests if protest.data.protest == answer.protest), None)


def _sum_adjustments(
    earlier: CycleEvents, chain: Explanation, unit: str
) -> tuple[Decimal, Decimal]:
    """Return a unit's total bonus and penalty points, including successful appeals and the authority's deductions."""
    upheld: dict[str, Decimal] = {}
    for answer in _events_about_unit(earlier, unit, u.ProtestResolvedV2):
        protest = _find_protest_for_resolution(earlier, answer.data)
        if (
            protest
            and isinstance(protest.data, s.AdjustmentProtested)
            and answer.data.points is not None
        ):
            upheld[protest.data.adjustment] = answer.data.points
    sums, given_at = {"bonus": ZERO, "minus": ZERO}, {}
    for adjustment in _events_about_unit(earlier, unit, u.PointsAdjusted):
        chain.add_event(
            adjustment, f"điểm thưởng, điểm trừ của {unit}", f"bonus or minus points of {unit}"
        )
        name = adjustment.data.adjustment
        sums[adjustment.data.kind] += upheld.get(name, adjustment.data.points)
        given_at[name] = adjustment.position
    for approval in _events_about_unit(earlier, unit, s.BonusApproved):
        if approval.position > given_at.get(approval.data.adjustment, approval.position):
            chain.add_event(
                approval, f"duyệt điểm thưởng của {unit}", f"approval of a bonus of {unit}"
            )
    for deduction in _events_about_unit(earlier, unit, s.PointsDeducted):
        chain.add_event(
            deduction,
            f"cơ quan chủ trì trừ điểm của {unit}",
            f"the authority's deduction for {unit}",
        )
        sums["minus"] += deduction.data.points
    return sums["bonus"], sums["minus"]


def _check_ranking_order(
    chain: Explanation, ranking: RecordedEvent[u.RankingConsolidatedV3]
) -> None:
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
