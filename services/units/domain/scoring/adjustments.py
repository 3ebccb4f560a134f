"""Bonus and penalty points."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, check_scoring_open
from services.units.domain.scoring.score_checks import (
    check_no_open_protest,
    check_not_own_unit,
    check_unit_can_be_scored,
    is_correction_in_place,
)
from services.units.domain.scoring.scoring_table import ZERO
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.rule_versions import ADJUSTMENTS_REDATED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle
lazy from thidua.contracts.rulebook import ScoringTableV5

_MAX_POINTS: Final = Decimal(10_000)


@dataclass(frozen=True)
class Adjustment:
    """
    Bonus or penalty points given to a unit.

    ``by`` is the unit of the officer who gave them. ``approved`` is true once a second party has approved
    them.
    """

    kind: str
    points: Decimal
    reason: str
    evidence: tuple[str, ...]
    by: str | None
    approved: bool = field(default=False, compare=False)


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """The bonuses and penalties, and the bonus points that units claim, by unit and the name that the publisher chose."""

    adjustments: Mapping[tuple[str, str], Adjustment] = field(default_factory=dict)
    claims: Mapping[tuple[str, str], Decimal] = field(default_factory=dict)

    def unanswered_claims(self) -> list[tuple[str, str]]:
        """Return the unit and name of each claim for which no bonus is recorded."""
        return [key for key in self.claims if key not in self.adjustments]

    def unapproved_bonuses(self) -> dict[tuple[str, str], Adjustment]:
        """Return the bonuses that officers gave their own units and that still await approval by a second party."""
        rulebook = self.frame.rulebook
        if rulebook is None or not rulebook.scoring.own_bonus_approval:
            return {}
        return {
            (unit, name): adjustment
            for (unit, name), adjustment in self.adjustments.items()
            if adjustment.kind == "bonus" and adjustment.by == unit and not adjustment.approved
        }


def decide_points_adjusted(data: u.PointsAdjusted, context: CycleContext) -> Judgement:
    """
    Validate bonus or penalty points for a unit.

    From version 3 of the decision rules, they replace earlier points with the same identifier.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    if earlier := context.cycle.adjustments.get((data.unit, data.adjustment)):
        repeated = Adjustment(data.kind, data.points, data.reason, data.evidence, earlier.by)
        # The correction of a record may change only its date.
        is_redated = (
            context.version >= ADJUSTMENTS_REDATED_SINCE
            and is_correction_in_place(context)
            and context.event.stated
        )
        if not context.supports_corrections or (repeated == earlier and not is_redated):
            return Refused(
                Code.ALREADY_DONE, {"what": Phrase.ADJUSTMENT_OF(data.adjustment, data.unit)}
            )
        keeps_answers = is_correction_in_place(context) and data.kind == earlier.kind
        if refusal := (
            None if keeps_answers else _check_not_settled(context, data.unit, data.adjustment)
        ) or _check_not_own_penalty(context, data.unit, data.adjustment):
            return refusal
    table, is_claimed = rulebook.scoring, (data.unit, data.adjustment) in context.cycle.claims
    is_item = any(item.code == data.adjustment for item in table.bonus_items)
    if data.kind == "minus" and (is_claimed or is_item):
        return Refused(Code.OVERLAP, {"what": Phrase.BONUS, "given": data.adjustment})
    rest = _undo(context.cycle, data) or context.cycle
    others = rest.adjusted_points(data.unit, data.kind, context.version)
    least = ZERO if is_claimed else table.step
    return (
        check_adjusted_points(data.kind, data.points, table.step, least=least, others=others)
        or check_item(table, data.kind, data.adjustment, data.points)
        or Recorded()
    )


def check_item(table: ScoringTableV5, kind: str, name: str, points: Decimal) -> Refused | None:
    """Refuse bonus or minus *points* that the item called *name* does not allow, if the table has one."""
    item = next((item for item in table.adjustment_items if item.code == name), None)
    if item is None:
        return _check_fixed_bonus(table, name, points)
    if item.kind != kind:
        what = Phrase.BONUS if item.kind == "bonus" else Phrase.MINUS
        return Refused(Code.OVERLAP, {"what": what, "given": name})
    if item.allows(points):
        return None
    facts = {"criterion": name, "given": format_points(points)}
    if item.maximum is not None and points > item.maximum:
        bounds = {"min": "0", "max": format_points(item.maximum)}
        return Refused(Code.CRITERION_OUT_OF_RANGE, facts | bounds)
    return Refused(Code.SCORE_STEP_WRONG, facts | {"step": format_points(item.points or ZERO)})


def _check_fixed_bonus(table: ScoringTableV5, name: str, points: Decimal) -> Refused | None:
    item = next((item for item in table.bonus_items if item.code == name), None)
    if item is None or (points % item.points == 0 and points <= item.points * item.times):
        return None
    allowed = (format_points(item.points * times) for times in range(1, item.times + 1))
    facts = {"criterion": name, "expected": " / ".join(allowed), "given": format_points(points)}
    return Refused(Code.LADDER_MISMATCH, facts)


def _check_not_settled(context: CycleContext, unit: str, name: str) -> Refused | None:
    """Refuse to change bonus or penalty points that were settled by a protest."""
    for (owner, ground, protest), score in context.cycle.changes.items():
        if (owner, ground, score.criterion) == (unit, "adjustment", name):
            return state_fault(
                Phrase.ANSWER_TO_PROTEST_OF(protest, unit), Phrase.ANSWER_WITHDRAWN_FIRST(protest)
            )
    return None


def _check_not_own_penalty(context: CycleContext, unit: str, name: str) -> Refused | None:
    """Refuse an officer's change to a penalty that another officer gave its unit."""
    adjustment = context.cycle.adjustments[unit, name]
    if adjustment.kind == "minus" and adjustment.by != unit:
        return check_not_own_unit(context, unit)
    return None


def check_adjusted_points(
    kind: str, points: Decimal, step: Decimal, *, least: Decimal = ZERO, others: Decimal = ZERO
) -> Refused | None:
    """
    Refuse bonus or penalty *points* that are out of range or not a multiple of *step*.

    The argument *least* is the minimum. The argument *others* is the sum of the unit's other such points;
    together with it, the points must not exceed the maximum.
    """
    if not least <= points <= _MAX_POINTS - others:
        bounds = {"min": format_points(least), "max": format_points(_MAX_POINTS - others)}
        return Refused(
            Code.CRITERION_OUT_OF_RANGE,
            {"criterion": kind, **bounds, "given": format_points(points)},
        )
    if points % step:
        facts = {"criterion": kind, "step": format_points(step), "given": format_points(points)}
        return Refused(Code.SCORE_STEP_WRONG, facts)
    return None


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.PointsAdjusted(unit=unit, adjustment=name) as data:
            adjustment = Adjustment(data.kind, data.points, data.reason, data.evidence, event.unit)
            return replace(cycle, adjustments={**cycle.adjustments, (unit, name): adjustment})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.PointsAdjusted(unit=unit, adjustment=name):
            return (
                check_scoring_open(context)
                or _check_not_settled(context, unit, name)
                or _check_not_own_penalty(context, unit, name)
                or check_no_open_protest(context, unit, adjustment=name)
            )
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.PointsAdjusted(unit=unit, adjustment=name) if (unit, name) in cycle.adjustments:
            return replace(cycle, adjustments=omit(cycle.adjustments, (unit, name)))
        case _:
            return None


def _available_adjustment_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the actions that give bonus points and penalty points under an unused identifier, and each item of the table."""
    rulebook = context.frame.rulebook
    if rulebook is None:
        return
    used_names = {name for _, name in (*context.cycle.adjustments, *context.cycle.claims)}
    used_names |= rulebook.scoring.adjustments.keys()
    input_fields = frozenset({"unit", "points", "reason", "evidence"})
    for unit in context.scored_members[:1]:
        for kind, stem in (("bonus", "thuong"), ("minus", "tru")):
            fields = {"unit": unit, "adjustment": free_name(stem, used_names), "kind": kind}
            adjusted = u.PointsAdjusted.model_validate(
                {**fields, "points": rulebook.scoring.step, "reason": TEXT}
            )
            yield Offer(adjusted, context.frame.subject, input_fields)
    for item in rulebook.scoring.adjustments.values():
        given = context.cycle.adjustments
        for unit in [unit for unit in context.scored_members if (unit, item.code) not in given][:1]:
            adjusted = u.PointsAdjusted(
                unit=unit,
                adjustment=item.code,
                kind=item.kind,
                points=item.points or rulebook.scoring.step,
                reason=TEXT,
            )
            yield Offer(adjusted, context.frame.subject, input_fields)


TOPIC: Final[Topic[u.PointsAdjusted]] = Topic[u.PointsAdjusted](
    rules={u.PointsAdjusted: decide_points_adjusted},
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    replacing=(u.PointsAdjusted,),
    chair_actions=_available_adjustment_actions,
)
