"""Rules for protests against cross-checked points and for their resolution by another unit."""

from __future__ import annotations

from decimal import Decimal

from services.units.domain.event_context import CycleContext, check_publisher
from services.units.domain.scoring.score_checks import (
    check_criterion_points,
    check_not_own_unit,
    check_not_reviewed,
    check_points_set_by_decision,
    check_unit_can_be_scored,
)
from services.units.domain.scoring.score_sheets import check_adjusted_points
from services.units.domain.state import Protest
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_score_protest(data: u.ScoreProtestedV3, context: CycleContext) -> Judgement:
    """
    Validate a unit's protest against the points that the cross-check gave it.

    A unit may have only one open protest per criterion, and may protest only until scoring closes.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    rulebook = context.shared_cycle_state.rulebook
    if data.unit not in context.cycle.checks or rulebook is None:
        return state_fault(Fact.NOT_CROSS_CHECKED(data.unit), Fact.CROSS_CHECKED(data.unit))
    return (
        _check_protest_identifier_unused(
            context, data.unit, data.protest, Protest(criterion=data.criterion)
        )
        or check_criterion_points(rulebook.scoring, data.unit, data.criterion, data.claimed)
        or check_not_reviewed(context, data.unit, data.criterion)
        or _check_no_duplicate_protest(data, context, Protest(criterion=data.criterion))
        or Recorded()
    )


def validate_adjustment_protest(data: s.AdjustmentProtested, context: CycleContext) -> Judgement:
    """
    Validate a unit's protest against bonus or penalty points.

    Each bonus or penalty may have only one open protest, and a unit may protest only until scoring closes.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    protest = Protest(adjustment=data.adjustment)
    return (
        _check_protest_identifier_unused(context, data.unit, data.protest, protest)
        or _check_adjustment_points(context, data.unit, data.adjustment, data.claimed)
        or _check_no_duplicate_protest(data, context, protest)
        or Recorded()
    )


def _check_protest_identifier_unused(
    context: CycleContext, unit: str, name: str, protest: Protest
) -> Refused | None:
    """
    Refuse a score protest whose identifier the unit has already used.

    A correction reuses the identifier, but it cannot change which points an already answered protest is
    about.
    """
    earlier = context.cycle.protests.get((unit, name))
    if earlier is None:
        return None
    if context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": Fact.PROTEST_NAMED(name, unit)})
    is_moved = (earlier.criterion, earlier.adjustment) != (protest.criterion, protest.adjustment)
    return check_protest_unanswered(context, unit, name) if is_moved else None


def _check_no_duplicate_protest(
    data: u.ScoreProtestedV3 | s.AdjustmentProtested, context: CycleContext, protest: Protest
) -> Refused | None:
    for (unit, name), other in context.cycle.protests.items():
        if (unit, other) == (data.unit, protest) and name != data.protest:
            what = (
                Fact.PROTEST_NAMED(name, unit)
                if protest.criterion is None
                else Fact.OPEN_PROTEST_ON(name, protest.criterion)
            )
            return Refused(Code.ALREADY_DONE, {"what": what})
    return None


def _check_adjustment_points(
    context: CycleContext, unit: str, name: str, points: Decimal
) -> Refused | None:
    adjustment, rulebook = (
        context.cycle.adjustments.get((unit, name)),
        context.shared_cycle_state.rulebook,
    )
    if adjustment is None or rulebook is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.ADJUSTMENT, "given": name})
    rest = replace(context.cycle, adjustments=omit(context.cycle.adjustments, (unit, name)))
    others = rest.adjusted_points(unit, adjustment.kind)
    return check_adjusted_points(adjustment.kind, points, rulebook.scoring.step, others=others)


def check_protest_unanswered(context: CycleContext, unit: str, name: str) -> Refused | None:
    """
    Refuse the event if the protest that it refers to has already been answered.

    The arguments *unit* and *name* identify the protest.
    """
    if context.cycle.protests[unit, name].open:
        return None
    return state_fault(Fact.ANSWER_TO_PROTEST_OF(name, unit), Fact.ANSWER_WITHDRAWN_FIRST(name))


def check_no_open_protest(context: CycleContext, unit: str, *, adjustment: str) -> Refused | None:
    """
    Refuse the event while *unit* has an unanswered protest against a bonus or penalty.

    The argument *adjustment* is the identifier of that bonus or penalty.
    """
    for (owner, name), protest in context.cycle.protests.items():
        if (owner, protest) == (unit, Protest(adjustment=adjustment)):
            return state_fault(Fact.OPEN_PROTESTS(f"{unit} {name}"), Fact.ALL_PROTESTS_ANSWERED)
    return None


def validate_protest_resolved_event(data: u.ProtestResolved, context: CycleContext) -> Judgement:
    """
    Validate a protest's resolution by the chair, or by the deputy if the chair's unit protested.

    An upheld protest must state the new points; a rejected one must not.
    """
    if (
        refusal := check_publisher(context, data)
        or check_unit_can_be_scored(context, data.unit)
        or check_not_own_unit(context, data.unit)
    ):
        return refusal
    protest = context.cycle.protests.get((data.unit, data.protest))
    if protest is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.PROTEST_OF(data.unit), "given": data.protest}
        )
    if not protest.open:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.ANSWER_TO_PROTEST_OF(data.protest, data.unit)}
        )
    if data.outcome == "rejected":
        return (
            Recorded()
            if data.points is None
            else state_fault(Fact.REJECTED, Fact.UPHELD_TO_SET_POINTS)
        )
    rulebook, code = context.shared_cycle_state.rulebook, protest.criterion or ""
    if data.points is None or rulebook is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [protest.adjustment or code]})
    if protest.adjustment is not None:
        return (
            _check_adjustment_points(context, data.unit, protest.adjustment, data.points)
            or Recorded()
        )
    return (
        check_points_set_by_decision(context, rulebook.scoring, data.unit, code, data.points)
        or Recorded()
    )
