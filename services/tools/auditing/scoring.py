"""Explanation of a unit's rank, which recomputes its points from its self-assessment and every later change."""

from collections.abc import Collection
from decimal import Decimal
from itertools import combinations, pairwise
from typing import Final

from services.tools.auditing.chain import Explanation, add_triggering_event, format_points_text
from services.tools.auditing.equal_totals import Entrant, explain_equal_totals
from services.tools.auditing.points import (
    explain_exemptions,
    explain_points,
    format_formula,
    sum_adjustments,
)
from thidua.contracts import units as u
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua_server.rules.points import sum_for_unit, sum_points_by_group
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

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
    earlier = facts.events_before_position(ranking.position)
    explain_standings(earlier, chain, ranking, None if unit is None else {unit})
    add_triggering_event(chain, ranking, facts.find_by_hash(ranking.event.cause))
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


def explain_standings(
    earlier: CycleEvents,
    chain: Explanation,
    ranking: RecordedEvent[u.RankingConsolidatedV3],
    units: Collection[str] | None,
) -> None:
    """Recompute from *earlier* the rows of *units* (default: all) and of the units that tied with them, and explain each tie."""
    data = ranking.data
    chain.add_event(
        ranking, f"bảng xếp hạng, bản {data.version}", f"ranking, version {data.version}"
    )
    rules = earlier.last_of_type(u.RulebookAdoptedV5, lambda one: one.version == data.rulebook)
    if not chain.add_required_event(
        rules,
        f"quy chế bản {data.rulebook}: bảng điểm và cách xếp khi bằng điểm",
        f"rulebook version {data.rulebook}: scoring table and ties",
    ):
        return
    chain.add_figure(rules, f"căn cứ: {rules.data.basis}", f"basis: {rules.data.basis}")
    totals = {row.total for row in data.rows if units is None or row.unit in units}
    entrants = [
        Entrant(row, points)
        for row in data.rows
        if row.total in totals
        and (points := _check_ranking_row(earlier, chain, ranking, rules.data, row)) is not None
    ]
    for first, second in pairwise(entrants) if units is None else combinations(entrants, 2):
        is_asked = units is None or first.row.unit in units or second.row.unit in units
        if is_asked and first.row.total == second.row.total:
            explain_equal_totals(earlier, chain, ranking, rules.data.ties, (first, second))


def _check_ranking_row(
    earlier: CycleEvents,
    chain: Explanation,
    ranking: RecordedEvent[u.RankingConsolidatedV3],
    rules: u.RulebookAdoptedV5,
    row: u.Standing,
) -> dict[str, Decimal] | None:
    """Recompute a row, and return the unit's points by criterion, or ``None`` if nobody scored it."""
    unit = row.unit
    table = rules.scoring
    verified = explain_points(earlier, chain, table, unit, ranking.judge)
    if verified is None:
        return None
    own, points = verified
    explain_exemptions(earlier, chain, rules, unit, ranking.judge)
    groups = sum_points_by_group(table, points)
    bonus, minus = sum_adjustments(earlier, chain, unit, ranking.judge)
    cap = rules.scoring.bonus_cap
    counted = bonus if cap is None else min(bonus, cap)
    earned, self_score = sum_for_unit(table, unit, points), sum_for_unit(table, unit, own)
    if earned < (uncapped := sum(points.values(), ZERO)):
        headings = ", ".join(table.capped)
        vi, en = (
            f"{format_points_text(uncapped, english=english)} → {format_points_text(earned, english=english)}"
            for english in (False, True)
        )
        chain.add_figure(
            ranking,
            f"{unit}: giới hạn điểm mục {headings}, {vi}",
            f"{unit}: cap on {headings}, {en}",
        )
    base, self_score = (
        table.scale_to_table_total(unit, earned),
        table.scale_to_table_total(unit, self_score),
    )
    if (maximum := table.maximum_points_for_unit(unit)) != table.total:
        exempt = ", ".join(
            code for code in table.lines if code not in table.criteria_for_unit(unit)
        )
        vi, en = format_formula(earned, table.total, maximum, base)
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
            ranking, Bilingual(f"{unit}: {name}", f"{unit}: {english}"), computed, recorded
        )
    chain.check_equal(
        ranking,
        Bilingual(f"{unit}: điểm theo nhóm", f"{unit}: by group"),
        groups,
        dict(row.groups),
    )
    chain.add_figure(
        ranking,
        f"{unit}: {format_points_text(base)} + {format_points_text(counted)} − {format_points_text(minus)} = {format_points_text(total)}, hạng {row.rank}",
        f"{unit}: {format_points_text(base, english=True)} + {format_points_text(counted, english=True)} − "
        f"{format_points_text(minus, english=True)} = {format_points_text(total, english=True)}, rank {row.rank}",
    )
    return points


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
