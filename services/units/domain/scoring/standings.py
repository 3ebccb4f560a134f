"""Calculation of a cluster's ranking, with tie-breaks. It accepts incomplete scores and refuses nothing."""

from collections import Counter
from collections.abc import Callable, Mapping
from decimal import Decimal
from functools import partial
from typing import Final, cast

from services.units.domain.event_context import CycleContext, cycle_context
from services.units.domain.scoring.entrants import Entrants, entrants_by_facts
from services.units.domain.scoring.scoring_table import ZERO
from thidua.clock import to_ms
from thidua.contracts import units as u
from thidua.contracts.rulebook import TieRule, TieStepV2
from thidua.deciding import View
from thidua.deciding.offers import NOTHING, hypothetical_event
from thidua.deciding.officers import has_chaired
from thidua.deciding.registry import Frame, Registry
from thidua.deciding.rule_versions import (
    DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE,
    REPORTS_OF_ONE_DAY_EQUAL_SINCE,
)
from thidua_server.rules.points import points_of, sum_for_unit, sum_points_by_group
lazy from services.units.domain.state import Cycle

WOMEN_SHARE: Final = Decimal(70)
"""Minimum percentage of women that ranks a unit ahead of units with equal points: NĐ 91/2017 Art 3(2)."""
MANUAL_TIE_BREAKS: Final = frozenset({"conference", "lots"})
"""Tie-break rules that people settle at the conference and that cannot be calculated."""
_SortKey = tuple[Decimal, ...]


def rank(
    context: CycleContext, rulebook: u.RulebookAdoptedV5, entrants: Entrants
) -> u.RankingConsolidatedV3:
    """Return the next version of the ranking of *entrants*, from the facts in force. Missing points count as zero."""
    cycle = context.cycle
    return compute_ranking(
        cycle,
        rulebook,
        entrants,
        version=1 if cycle.ranking is None else cycle.ranking.version + 1,
        judge=context.version,
        registry=context.registry,
        led=partial(_last_year_as_chair, cycle.frame, context.view),
    )


def ranking_by_facts(context: CycleContext) -> u.RankingConsolidatedV3 | None:
    """Return the ranking that the facts in force give from judge version 4, or ``None`` without a rulebook."""
    rulebook = context.frame.rulebook
    if rulebook is None:
        return None
    return rank(context, rulebook, entrants_by_facts(context))


def scoring_version(view: View[Cycle], subject: str) -> int:
    """
    Return the judge version under which a cycle's scores stand.

    A ranking from before version 9 keeps the earlier rules until it is replaced or scoring is reopened, so
    that the activation does not outdate it.
    """
    since = DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE
    cycle = view.cycle(subject)
    ranked_at = cycle.ranked_at
    if view.version < since or not cycle.scoring_closed or not cycle.ranking or not ranked_at:
        return view.version
    root = view.registry(view.registry(subject).genesis or subject)
    activated = root.activated.get(("units", since))
    if activated is None or activated < ranked_at:
        return view.version
    if activated == ranked_at:
        # Events can share an instant. Then only the rows tell which came first.
        event = hypothetical_event("", subject, ranked_at, NOTHING)
        now = ranking_by_facts(cycle_context(event, view, ranked_at))
        if now is not None and [*map(dict, now.rows)] == [*map(dict, cycle.ranking.rows)]:
            return view.version
    return since - 1


def _last_year_as_chair(frame: Frame, view: View[Cycle], unit: str) -> int:
    """Return the last year in which *unit* chaired the cluster, or 0 if it never did."""
    while frame.opened or frame.chair is not None:
        if has_chaired(frame, unit):
            return frame.year
        frame = view.cycle(frame.before).frame
    return 0


def depends_on_earlier_years(
    rulebook: u.RulebookAdoptedV5, ranking: u.RankingConsolidatedV3
) -> bool:
    """Return whether a change to an earlier year could change *ranking*."""
    is_tied = any(row.tie for row in ranking.rows)
    return is_tied and any(rule.by == "led-longest-ago" for rule in rulebook.ties)


def compute_ranking(
    cycle: Cycle,
    rulebook: u.RulebookAdoptedV5,
    entrants: Entrants,
    *,
    version: int,
    judge: int,
    registry: Registry,
    led: Callable[[str], int] = lambda _unit: 0,
) -> u.RankingConsolidatedV3:
    """
    Rank the *entrants* by their verified points, applying every tie-break rule of *rulebook*.

    The argument *judge* is the version of the decision rules. The function *led* returns the last year in
    which a unit was chair. It may load closed years from the log, so it is called only for equal totals.
    """
    points = {
        unit: points_of(cycle.verified_scores(rulebook.scoring, unit, registry, judge))
        for unit in entrants.ranked
    }
    standings = {
        unit: _compute_unit_totals(cycle, rulebook, unit, points[unit], judge) for unit in points
    }
    totals = Counter(line.total for line in standings.values())
    keys = {
        unit: (
            -line.total,
            *(
                _tie_break_key(
                    cycle, rule, line, points[unit], judge=judge, registry=registry, led=led
                )
                for rule in rulebook.ties
                if totals[line.total] > 1
            ),
        )
        for unit, line in standings.items()
    }
    rows: list[u.StandingV2] = []
    previous: u.StandingV2 | None = None
    for place, unit in enumerate(sorted(standings, key=lambda code: (keys[code], code)), start=1):
        line = standings[unit]
        if previous is not None:
            tie = _deciding_tie_break(rulebook.ties, keys[previous.unit], keys[unit])
            shared = previous.rank if keys[previous.unit] == keys[unit] else place
            line = line.model_copy(update={"rank": shared, "tie": tie})
        rows.append(line)
        previous = line
    return u.RankingConsolidatedV3(
        version=version,
        rulebook=rulebook.version,
        rows=tuple(rows),
        left_out=entrants.left_out,
        left_out_reasons=entrants.reasons,
    )


def _compute_unit_totals(
    cycle: Cycle,
    rulebook: u.RulebookAdoptedV5,
    unit: str,
    points: Mapping[str, Decimal],
    judge: int,
) -> u.StandingV2:
    groups = sum_points_by_group(rulebook.scoring, points)
    base = rulebook.scoring.scale_to_table_total(unit, sum_for_unit(rulebook.scoring, unit, points))
    bonus = cycle.adjusted_points(unit, "bonus", judge)
    if rulebook.scoring.bonus_cap is not None:
        bonus = min(bonus, rulebook.scoring.bonus_cap)
    minus = cycle.adjusted_points(unit, "minus", judge)
    marks = {code: mark.points for code, mark in cycle.sheets.get(unit, {}).items()}
    self_score = sum_for_unit(rulebook.scoring, unit, marks)
    total = max(ZERO, base + bonus - minus)
    return u.StandingV2(
        unit=unit,
        self_score=rulebook.scoring.scale_to_table_total(unit, self_score),
        base=base,
        bonus=bonus,
        minus=minus,
        total=total,
        rank=1,
        groups=groups,
    )


def _tie_break_key(
    cycle: Cycle,
    rule: TieRule,
    line: u.StandingV2,
    points: Mapping[str, Decimal],
    *,
    judge: int,
    registry: Registry,
    led: Callable[[str], int],
) -> Decimal:
    """Return a unit's sort key for one tie-break rule; a lower value ranks higher."""
    match cast("TieStepV2", rule.by):
        case "base":
            return -line.base
        case "bonus":
            return -line.bonus
        case "group":
            return -line.groups.get(rule.group or "", ZERO)
        case "criterion":
            return -points.get(rule.group or "", ZERO)
        case "minus":
            return line.minus
        case "examples":
            return Decimal(-sum(cycle.examples.get(name) == line.unit for name, _ in cycle.learned))
        case "women-share":
            participation = cycle.participations.get(line.unit)
            women = participation.women if participation is not None else None
            return Decimal(0 if women is not None and women >= WOMEN_SHARE else 1)
        case "report-date":
            return _report_date_key(cycle, registry, line.unit, judge)
        case "led-longest-ago":
            return Decimal(led(line.unit))
        case "conference" | "lots":
            return ZERO


def _report_date_key(cycle: Cycle, registry: Registry, unit: str, judge: int) -> Decimal:
    arrived = cycle.report_arrival_time(unit, "yearly", judge)
    if arrived is not None and judge < REPORTS_OF_ONE_DAY_EQUAL_SINCE:
        # Judge version 1 ordered reports of the same day by millisecond.
        return Decimal(to_ms(arrived))
    day = cycle.reporting(unit, registry, judge).counted_day("yearly")
    if day is None:
        return Decimal("Infinity")
    return Decimal(day.toordinal())


def _deciding_tie_break(ties: tuple[TieRule, ...], before: _SortKey, after: _SortKey) -> str | None:
    """Return the tie-break rule that separated two adjacent units, or ``None`` if their totals differ."""
    if before[0] != after[0]:
        return None
    for rule, first, second in zip(ties, before[1:], after[1:], strict=True):
        if first != second:
            return rule.by
    return next((rule.by for rule in ties if rule.by in MANUAL_TIE_BREAKS), "equal")
