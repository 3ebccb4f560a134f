"""Calculation of a cluster's ranking with tie-breaks, and the rules for closing scoring and correcting scores."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from types import MappingProxyType
from typing import TYPE_CHECKING, Final, cast, get_args

from services.units.domain.event_context import CycleContext, check_publisher, check_scoring_open
from services.units.domain.recording import check_no_open_dispute
from services.units.domain.scoring.entrants import (
    Entrants,
    entrants_at_closing,
    entrants_by_facts,
    entrants_of_next_version,
)
from services.units.domain.scoring.points import with_points_change
from services.units.domain.scoring.score_checks import (
    check_criterion_points,
    check_not_own_unit,
    check_points_set_by_decision,
)
from services.units.domain.scoring.scoring_table import ZERO, sum_points_by_group
from services.units.domain.topic import SharedState, Topic
from thidua.clock import local_day, to_ms
from thidua.contracts import Event, EventData, in_oldest
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.rulebook import TieRule, TieStepV2
from thidua.deciding import Judgement, Own, Recorded, Refused, View, role_required, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Frame, regulation_in_force
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from services.units.domain.state import Cycle


WOMEN_SHARE: Final = Decimal(70)
"""Minimum percentage of women that ranks a unit ahead of units with equal points: NĐ 91/2017 Art 3(2)."""
MANUAL_TIE_BREAKS: Final = frozenset({"conference", "lots"})
"""Tie-break rules that people settle at the conference and that cannot be calculated."""
_NO_PAST_CHAIRS: Final[Mapping[str, int]] = MappingProxyType({})
_SortKey = tuple[Decimal, ...]
_Events = u.ScoringClosed | u.RankingConsolidatedV3 | u.ScoreCorrectedV4


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The ranking, and the good examples that can break a tie in it.

    ``examples`` maps each good example to its unit, and ``learned`` lists the other units that adopted it.
    """

    ranking: u.RankingConsolidatedV3 | None = None
    examples: Mapping[str, str] = field(default_factory=dict)
    learned: frozenset[tuple[str, str]] = frozenset()


def _decide(data: _Events, context: CycleContext) -> Judgement:
    match data:
        case u.ScoringClosed():
            return validate_scoring_closed_event(data, context, context.view)
        case u.ScoreCorrectedV4():
            return validate_score_corrected_event(data, context, context.view)
        case u.RankingConsolidatedV3():
            return role_required(data.ROLES, frozenset())


def validate_scoring_closed_event(
    data: u.ScoringClosed, context: CycleContext, view: View[Cycle]
) -> Judgement:
    """
    Validate the close of scoring and publish the ranking as a derived event.

    Every participating unit must be cross-checked, and no protest or dispute may be open.
    """
    if refusal := check_publisher(context, data):
        return refusal
    rulebook = context.shared_cycle_state.rulebook
    if rulebook is None:
        return state_fault(Fact.NO_RULEBOOK, Fact.RULEBOOK)
    if context.cycle.scoring_closed:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.END_OF_SCORING(context.shared_cycle_state.year)}
        )
    entrants, missing = entrants_at_closing(context)
    considered = entrants.ranked
    if missing or not considered:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": missing})
    open_protests = sorted(
        f"{unit} {name}"
        for (unit, name), protest in context.cycle.protests.items()
        if protest.open and unit in considered
    )
    if open_protests:
        return state_fault(Fact.OPEN_PROTESTS(", ".join(open_protests)), Fact.ALL_PROTESTS_ANSWERED)
    if context.supports_corrections and (
        refusal := check_no_open_dispute(context.cycle)
        or _check_points_final(context.cycle, rulebook, considered)
    ):
        return refusal
    return _record_with_ranking(
        compute_ranking(
            context.cycle,
            rulebook,
            entrants,
            version=1 if context.cycle.ranking is None else context.cycle.ranking.version + 1,
            judge=context.version,
            led=last_year_as_chair_by_unit(context.cycle.frame, rulebook, view),
        ),
        context,
    )


def _check_points_final(
    cycle: Cycle, rulebook: u.RulebookAdoptedV4, units: tuple[str, ...]
) -> Refused | None:
    """
    Refuse to rank *units* while their points are not final.

    That is the case if a bonus awaits approval, or if points decided earlier do not fit the current scoring
    table.
    """
    for unit, name in cycle.unapproved_bonuses():
        if unit in units:
            return state_fault(Fact.BONUS_AWAITS_APPROVAL(name, unit), Fact.BONUS_APPROVED_FIRST)
    # The table may have been corrected since a decision set the points.
    for (unit, ground, _), (code, points) in cycle.changes.items():
        counts = (
            unit in units and ground != "adjustment" and cycle.verified_points(unit)[code] == points
        )
        if counts and (refusal := check_criterion_points(rulebook.scoring, unit, code, points)):
            return refusal
    return None


def validate_score_corrected_event(
    data: u.ScoreCorrectedV4, context: CycleContext, view: View[Cycle]
) -> Judgement:
    """
    Validate the correction of a score after the ranking was published; no unit may correct its own score.

    From version 3 of the decision rules, the authority must first reopen scoring, and the new ranking is
    published when scoring closes again. Earlier versions publish the new ranking at once.
    """
    if refusal := check_publisher(context, data) or check_not_own_unit(context, data.unit):
        return refusal
    ranking, rulebook = context.cycle.ranking, context.shared_cycle_state.rulebook
    if ranking is None or rulebook is None:
        return state_fault(Fact.NO_RANKING, Fact.RANKING)
    if context.supports_corrections and (refusal := check_scoring_open(context)):
        return refusal
    is_ranked = context.supports_corrections or any(row.unit == data.unit for row in ranking.rows)
    if not is_ranked or data.unit not in context.cycle.checks:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.UNIT_IN_THE_RANKING, "given": data.unit}
        )
    if refusal := check_points_set_by_decision(
        context, rulebook.scoring, data.unit, data.criterion, data.points
    ):
        return refusal
    is_unchanged = context.cycle.verified_points(data.unit).get(data.criterion) == data.points
    if is_unchanged and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.unit} {data.criterion}"})
    return record_and_recompute_ranking(context, view)


def record_and_recompute_ranking(context: CycleContext, view: View[Cycle]) -> Recorded:
    """
    Return the decision to record an event that changes points.

    If scoring is closed, the decision includes a new version of the ranking for the same units.
    """
    ranking = context.cycle.ranking
    if ranking is None or not context.cycle.scoring_closed:
        return Recorded()
    rulebook = context.shared_cycle_state.rulebooks[ranking.rulebook]
    return _record_with_ranking(
        compute_ranking(
            context.cycle.after(context.event),
            rulebook,
            entrants_of_next_version(context),
            version=ranking.version + 1,
            judge=context.version,
            led=last_year_as_chair_by_unit(context.cycle.frame, rulebook, view),
        ),
        context,
    )


def last_year_as_chair_by_unit(
    frame: Frame, rulebook: u.RulebookAdoptedV4, view: View[Cycle]
) -> Mapping[str, int]:
    """
    Return the last year in which each unit chaired the cluster.

    Earlier years are read only if a tie-break rule needs them.
    """
    led: dict[str, int] = {}
    if all(rule.by != "led-longest-ago" for rule in rulebook.ties):
        return led
    while frame.opened or frame.chair is not None:
        if frame.chair is not None and frame.chair.status != "refused":
            led.setdefault(frame.chair.unit, frame.year)
        frame = view.cycle(frame.before).frame
    return led


def ranking_by_facts(context: CycleContext) -> u.RankingConsolidatedV3 | None:
    """Return the ranking that the facts in force give from judge version 4, or ``None`` without a rulebook."""
    cycle, rulebook = context.cycle, context.shared_cycle_state.rulebook
    if rulebook is None:
        return None
    return compute_ranking(
        cycle,
        rulebook,
        entrants_by_facts(context.registry, cycle),
        version=1,
        judge=context.version,
        led=last_year_as_chair_by_unit(cycle.frame, rulebook, context.view),
    )


def _record_with_ranking(ranking: u.RankingConsolidatedV3, context: CycleContext) -> Recorded:
    return Recorded(follows=(Own(in_oldest(ranking), context.shared_cycle_state.subject),))


def compute_ranking(
    cycle: Cycle,
    rulebook: u.RulebookAdoptedV4,
    entrants: Entrants,
    *,
    version: int,
    judge: int,
    led: Mapping[str, int] = _NO_PAST_CHAIRS,
) -> u.RankingConsolidatedV3:
    """
    Rank the *entrants* by their verified points, applying every tie-break rule of *rulebook*.

    The argument *judge* is the version of the decision rules. The argument *led* maps each unit to the last
    year in which it was chair.
    """
    standings = {unit: _compute_unit_totals(cycle, rulebook, unit) for unit in entrants.ranked}
    keys = {
        unit: (
            -line.total,
            *(_tie_break_key(cycle, rule, line, judge, led) for rule in rulebook.ties),
        )
        for unit, line in standings.items()
    }
    rows: list[u.StandingV2] = []
    previous: u.StandingV2 | None = None
    for place, unit in enumerate(sorted(standings, key=lambda code: (keys[code], code)), start=1):
        line = standings[unit]
        if previous is not None:
            tie = _deciding_tie_break(rulebook.ties, keys[previous.unit], keys[unit])
            rank = previous.rank if keys[previous.unit] == keys[unit] else place
            line = line.model_copy(update={"rank": rank, "tie": tie})
        rows.append(line)
        previous = line
    return u.RankingConsolidatedV3(
        version=version,
        rulebook=rulebook.version,
        rows=tuple(rows),
        left_out=entrants.left_out,
        left_out_reasons=entrants.reasons,
    )


def _compute_unit_totals(cycle: Cycle, rulebook: u.RulebookAdoptedV4, unit: str) -> u.StandingV2:
    groups = sum_points_by_group(rulebook.scoring, cycle.verified_points(unit))
    base = rulebook.scoring.scale_to_table_total(unit, sum(groups.values(), ZERO))
    bonus = cycle.adjusted_points(unit, "bonus")
    if rulebook.scoring.bonus_cap is not None:
        bonus = min(bonus, rulebook.scoring.bonus_cap)
    minus = cycle.adjusted_points(unit, "minus")
    self_score = sum((mark.points for mark in cycle.sheets.get(unit, {}).values()), ZERO)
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


def _tie_break_key(  # noqa: PLR0911 - one return per step
    cycle: Cycle, rule: TieRule, line: u.StandingV2, judge: int, led: Mapping[str, int]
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
            return -cycle.verified_points(line.unit).get(rule.group or "", ZERO)
        case "minus":
            return line.minus
        case "examples":
            return Decimal(-sum(cycle.examples.get(name) == line.unit for name, _ in cycle.learned))
        case "women-share":
            participation = cycle.participations.get(line.unit)
            women = participation.women if participation is not None else None
            return Decimal(0 if women is not None and women >= WOMEN_SHARE else 1)
        case "report-date":
            arrived = cycle.report_arrival_time(line.unit, "yearly", judge)
            if arrived is None:
                return Decimal("Infinity")
            # Only the date counts. Judge version 1 ordered reports of the same day by millisecond.
            return Decimal(to_ms(arrived) if judge == 1 else local_day(arrived).toordinal())
        case "led-longest-ago":
            return Decimal(led.get(line.unit, 0))
        case "conference" | "lots":
            return ZERO


def _deciding_tie_break(ties: tuple[TieRule, ...], before: _SortKey, after: _SortKey) -> str | None:
    """Return the tie-break rule that separated two adjacent units, or ``None`` if their totals differ."""
    if before[0] != after[0]:
        return None
    for rule, first, second in zip(ties, before[1:], after[1:], strict=True):
        if first != second:
            return rule.by
    return next((rule.by for rule in ties if rule.by in MANUAL_TIE_BREAKS), "equal")


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=True)
        case u.RankingConsolidatedV3() as ranking:
            return replace(cycle, ranking=ranking)
        case u.ScoreCorrectedV4(unit=unit, criterion=criterion, points=points):
            return with_points_change(cycle, (unit, "correction", criterion), criterion, points)
        case p.ExampleAdopted(unit=unit, example=name):
            return replace(cycle, learned=cycle.learned | {(name, unit)})
        case p.PledgeEventWithdrawn() as withdrawal:
            return _remove_good_practice_example(cycle, withdrawn_event_data(withdrawal))
        case p.ExampleReported(unit=unit, example=name):
            return replace(cycle, examples={**cycle.examples, name: unit})
        case _:
            return cycle


def _is_in_force(cycle: Cycle, item: EventData) -> bool:
    match item:
        case u.ScoringClosed():
            return cycle.scoring_closed
        case u.ScoreCorrectedV4(unit=unit, criterion=criterion):
            return (unit, "correction", criterion) in cycle.changes
        case _:
            return False


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.ScoreCorrectedV4(unit=unit):
            return check_scoring_open(context) or check_not_own_unit(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle:
    match item:
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=False)
        case u.ScoreCorrectedV4(unit=unit, criterion=criterion):
            return replace(cycle, changes=omit(cycle.changes, (unit, "correction", criterion)))
        case _:
            return cycle


def _remove_good_practice_example(cycle: Cycle, item: EventData | None) -> Cycle:
    """
    Return *cycle* with a good-practice example or its adoption removed.

    The hash commitments to personal names stay, so that the names can still be erased.
    """
    match item:
        case p.ExampleReported(example=name):
            return replace(cycle, examples=omit(cycle.examples, name))
        case p.ExampleAdopted(unit=unit, example=name):
            return replace(cycle, learned=cycle.learned - {(name, unit)})
        case _:
            return cycle


def _chair_actions(context: CycleContext) -> Iterator[Offer]:
    regulation = regulation_in_force(context.registry, context.shared_cycle_state)
    # Scoring must close before the cluster reports, so it has the same deadline.
    report = None if regulation is None else regulation.deadlines.cluster_report
    subject = context.shared_cycle_state.subject
    yield Offer(u.ScoringClosed(), subject, frozenset({"note"}), report, owed=True)
    yield from _available_correction_actions(context)


def _available_correction_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield an action that corrects a score after the ranking was published.

    It is prefilled with the first manually scored criterion of another unit.
    """
    ranking = context.cycle.ranking
    rulebook = context.shared_cycle_state.rulebook
    if ranking is None or rulebook is None:
        return
    unit = next((row.unit for row in ranking.rows if row.unit != context.event.unit), None)
    manually_scored = (
        criterion
        for code, criterion in rulebook.scoring.criteria_for_unit(unit or "").items()
        if not criterion.ladder
        and not criterion.bands
        and (unit, "review", code) not in context.cycle.changes
    )
    line = next(manually_scored, None)
    if line is None or unit is None:
        return
    points = ZERO if context.cycle.verified_points(unit).get(line.code) else line.maximum
    corrected = u.ScoreCorrectedV4(
        unit=unit, criterion=line.code, points=points, reason=TEXT, reference=TEXT
    )
    yield Offer(
        corrected, context.shared_cycle_state.subject, frozenset(u.ScoreCorrectedV4.model_fields)
    )


TOPIC: Final = Topic(
    get_args(_Events),
    decide=_decide,
    evolve=_evolve,
    is_in_force=_is_in_force,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    follows=(p.ExampleReported, p.ExampleAdopted, p.PledgeEventWithdrawn),
    chair_actions=_chair_actions,
)
