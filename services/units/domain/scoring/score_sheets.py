"""Rules for units' score sheets and for bonus and penalty points."""

from __future__ import annotations

from collections.abc import Collection
from decimal import Decimal
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, first_duplicate
from services.units.domain.reports import check_not_cross_checked
from services.units.domain.scoring.score_checks import (
    check_measured_points,
    check_not_own_unit,
    check_unit_can_be_scored,
    unscored_criterion_refusal,
)
from services.units.domain.scoring.scoring_table import (
    ZERO,
    check_points_range,
    is_same_scoring_table,
)
from services.units.domain.state import Adjustment, cycle_without_event
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Criterion, ScoringTableV3
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_MAX_POINTS: Final = Decimal(10_000)


def validate_score_sheet_submitted_event(
    data: u.ScoreSheetSubmittedV3, context: CycleContext
) -> Judgement:
    """
    Validate a score sheet: it must score every criterion once and cite the required evidence.

    A later sheet replaces it until the unit is cross-checked.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    if refusal := check_not_cross_checked(context, data.unit):
        return refusal
    rulebook = context.shared_cycle_state.rulebook
    if rulebook is None or not _uses_current_scoring_table(context, data.rulebook):
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.RULEBOOK_IN_FORCE, "given": str(data.rulebook)}
        )
    return check_self_assessed_points(rulebook.scoring, data.unit, data.marks) or Recorded()


def _uses_current_scoring_table(context: CycleContext, version: int) -> bool:
    """
    Return whether a score sheet made for rulebook *version* uses the current scoring table.

    Before version 3 of the decision rules, only the current rulebook version qualifies.
    """
    current, named = (
        context.shared_cycle_state.rulebook,
        context.shared_cycle_state.rulebooks.get(version),
    )
    if current is None or named is None:
        return False
    return version == current.version or (
        context.supports_corrections and is_same_scoring_table(named.scoring, current.scoring)
    )


def check_self_assessed_points(
    scoring: ScoringTableV3, unit: str, marks: Collection[u.Mark]
) -> Refused | None:
    """
    Check the self-assessed scores (*marks*) on the score sheet of *unit*.

    Each criterion must be scored once, within its range and with the evidence that it requires.
    """
    marked = tuple([mark.criterion for mark in marks])
    if twice := first_duplicate(marked):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_MARK, "given": twice})
    table, step = scoring.criteria_for_unit(unit), scoring.step
    for code, mark in zip(marked, marks, strict=True):
        criterion = table.get(code)
        if criterion is None:
            return unscored_criterion_refusal(scoring, unit, code)
        if refusal := check_points_range(criterion, mark.points, step) or _check_evidence(
            criterion, mark
        ):
            return refusal
        if criterion.target is not None and (
            refusal := check_measured_points(scoring, criterion, mark.points, mark.value)
        ):
            return refusal
    missing = sorted(table.keys() - marked)
    return Refused(Code.SCORES_INCOMPLETE, {"missing": missing}) if missing else None


def _check_evidence(criterion: Criterion, mark: u.Mark) -> Refused | None:
    """
    Refuse a self-assessed score that lacks required evidence.

    A cited file that is missing from the store causes no refusal; the cross-check team is shown that it is
    missing.
    """
    if not criterion.evidence or mark.note is not None or mark.evidence:
        return None
    return Refused(Code.EVIDENCE_MISSING, {"criterion": criterion.code})


def validate_points_adjusted_event(data: u.PointsAdjusted, context: CycleContext) -> Judgement:
    """
    Validate bonus or penalty points for a unit.

    From version 3 of the decision rules, they replace earlier points with the same identifier.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    rulebook = context.shared_cycle_state.rulebook
    if rulebook is None:
        return state_fault(Fact.NO_RULEBOOK, Fact.RULEBOOK)
    if earlier := context.cycle.adjustments.get((data.unit, data.adjustment)):
        repeated = Adjustment(data.kind, data.points, data.reason, data.evidence, earlier.by)
        if not context.supports_corrections or repeated == earlier:
            return Refused(
                Code.ALREADY_DONE, {"what": Fact.ADJUSTMENT_OF(data.adjustment, data.unit)}
            )
        if refusal := check_adjustment_changeable(context, data.unit, data.adjustment):
            return refusal
    step = rulebook.scoring.step
    others = cycle_without_event(context.cycle, data).adjusted_points(data.unit, data.kind)
    return (
        check_adjusted_points(data.kind, data.points, step, least=step, others=others) or Recorded()
    )


def check_adjustment_changeable(context: CycleContext, unit: str, name: str) -> Refused | None:
    """
    Refuse to change bonus or penalty points that were settled by a protest.

    Also refuse an officer's change to a penalty that another officer gave its unit.
    """
    for (owner, ground, protest), (target, _) in context.cycle.changes.items():
        if (owner, ground, target) == (unit, "adjustment", name):
            return state_fault(
                Fact.ANSWER_TO_PROTEST_OF(protest, unit), Fact.ANSWER_WITHDRAWN_FIRST(protest)
            )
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
