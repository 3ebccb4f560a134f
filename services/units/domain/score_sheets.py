"""Rules for units' score sheets and for bonus and penalty points."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, first_duplicate
from services.units.domain.ranking import adjustment_total
from services.units.domain.score_checks import check_scorable
from services.units.domain.scoring_table import check_points_range
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Criterion
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_MAX_POINTS: Final = Decimal(10_000)


def score_sheet_submitted(data: u.ScoreSheetSubmittedV2, context: CycleContext) -> Judgement:
    """
    Validate a score sheet: it must score every criterion once and cite the required evidence.

    A later sheet replaces it until the unit is cross-checked.
    """
    if refusal := check_publisher(context, data, data.unit) or check_scorable(context, data.unit):
        return refusal
    if data.unit in context.cycle.checks:
        return state_fault(Fact.CROSS_CHECKED(data.unit), Fact.NOT_CROSS_CHECKED(data.unit))
    rulebook = context.frame.rulebook
    if rulebook is None or data.rulebook != rulebook.version:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.RULEBOOK_IN_FORCE, "given": str(data.rulebook)}
        )
    marked = tuple([mark.criterion for mark in data.marks])
    if twice := first_duplicate(marked):
        return Refused(Code.OVERLAP, {"what": Fact.ANOTHER_MARK, "given": twice})
    table, step = rulebook.scoring.lines, rulebook.scoring.step
    for code, mark in zip(marked, data.marks, strict=True):
        criterion = table.get(code)
        if criterion is None:
            return Refused(Code.CRITERION_UNKNOWN, {"criterion": code})
        if refusal := check_points_range(criterion, mark.points, step) or _check_evidence(
            criterion, mark
        ):
            return refusal
    missing = sorted(table.keys() - marked)
    return Refused(Code.SCORES_INCOMPLETE, {"missing": missing}) if missing else Recorded()


def _check_evidence(criterion: Criterion, mark: u.Mark) -> Refused | None:
    """
    Refuse a mark that lacks required evidence.

    A cited file that is missing from the store causes no refusal; the cross-check team is shown that it is
    missing.
    """
    if not criterion.evidence or mark.note is not None or mark.evidence:
        return None
    return Refused(Code.EVIDENCE_MISSING, {"criterion": criterion.code})


def points_adjusted(data: u.PointsAdjusted, context: CycleContext) -> Judgement:
    """Validate bonus or penalty points: a multiple of the scoring step, under a name that is new for the unit."""
    if refusal := check_publisher(context, data, data.unit) or check_scorable(context, data.unit):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None:
        return state_fault(Fact.NO_RULEBOOK, Fact.RULEBOOK)
    if (data.unit, data.adjustment) in context.cycle.adjustments:
        return Refused(Code.ALREADY_DONE, {"what": Fact.ADJUSTMENT_OF(data.adjustment, data.unit)})
    step = rulebook.scoring.step
    others = adjustment_total(context.cycle.adjustments.values(), data.unit, data.kind)
    if not step <= data.points <= _MAX_POINTS - others:
        bounds = {"min": format_points(step), "max": format_points(_MAX_POINTS - others)}
        return Refused(
            Code.CRITERION_OUT_OF_RANGE,
            {"criterion": data.kind, **bounds, "given": format_points(data.points)},
        )
    if data.points % step:
        facts = {
            "criterion": data.kind,
            "step": format_points(step),
            "given": format_points(data.points),
        }
        return Refused(Code.SCORE_STEP_WRONG, facts)
    return Recorded()
