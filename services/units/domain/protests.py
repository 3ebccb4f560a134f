"""Rules for protests against cross-checked points and for their resolution by another unit."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext, check_publisher
from services.units.domain.score_checks import (
    check_criterion_points,
    check_not_own_unit,
    check_prescribed_points,
    check_scorable,
)
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def score_protested(data: u.ScoreProtestedV2, context: CycleContext) -> Judgement:
    """Validate a protest: a cross-checked unit may have one open protest per criterion until scoring closes."""
    if refusal := check_publisher(context, data, data.unit) or check_scorable(context, data.unit):
        return refusal
    rulebook = context.frame.rulebook
    if data.unit not in context.cycle.checks or rulebook is None:
        return state_fault(Fact.NOT_CROSS_CHECKED(data.unit), Fact.CROSS_CHECKED(data.unit))
    if (data.unit, data.protest) in context.cycle.protests:
        return Refused(Code.ALREADY_DONE, {"what": Fact.PROTEST_NAMED(data.protest, data.unit)})
    if refusal := check_criterion_points(rulebook.scoring, data.criterion, data.claimed):
        return refusal
    for (unit, name), protest in context.cycle.protests.items():
        if (unit, protest.criterion, protest.open) == (data.unit, data.criterion, True):
            return Refused(Code.ALREADY_DONE, {"what": Fact.OPEN_PROTEST_ON(name, data.criterion)})
    return Recorded()


def protest_resolved(data: u.ProtestResolved, context: CycleContext) -> Judgement:
    """
    Validate a protest's resolution by the chair, or by the deputy if the chair's unit protested.

    An upheld protest must state the new points; a rejected one must not.
    """
    if (
        refusal := check_publisher(context, data)
        or check_scorable(context, data.unit)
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
    rulebook = context.frame.rulebook
    if data.points is None or rulebook is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [protest.criterion]})
    criterion = rulebook.scoring.lines.get(protest.criterion)
    refusal = check_criterion_points(rulebook.scoring, protest.criterion, data.points)
    if refusal is None and criterion is not None:
        refusal = check_prescribed_points(context, data.unit, criterion, data.points)
    return refusal or Recorded()
