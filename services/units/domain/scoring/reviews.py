"""Rules for the authority's review and deduction of points, and for approving a bonus that an officer gave itself."""

from collections.abc import Iterator
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_participation,
    check_publisher,
    check_scoring_open,
)
from services.units.domain.scoring.adjustments import check_adjusted_points
from services.units.domain.scoring.points import with_decision
from services.units.domain.scoring.ranking import record_and_recompute_ranking
from services.units.domain.scoring.score_checks import (
    check_not_own_unit,
    check_points_set_by_decision,
    check_unit_can_be_scored,
    verified_points,
)
from services.units.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import scoring as s
from thidua.contracts.base import format_points
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score
lazy from services.units.domain.state import Cycle


def decide_bonus_approved(data: s.BonusApproved, context: CycleContext) -> Judgement:
    """
    Validate the approval of bonus points that an officer gave its own unit.

    Only another officer or the authority may approve them.
    """
    if (
        refusal := check_publisher(context, data, data.unit)
        or check_unit_can_be_scored(context, data.unit)
        or check_not_own_unit(context, data.unit)
    ):
        return refusal
    bonus = context.cycle.unapproved_bonuses().get((data.unit, data.adjustment))
    if bonus is None or bonus.points != data.points:
        what = Phrase.UNAPPROVED_BONUS(format_points(data.points))
        return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": data.adjustment})
    return Recorded()


def decide_score_reviewed(data: s.ScoreReviewedV2, context: CycleContext) -> Judgement:
    """Validate the authority's points for one criterion of a cross-checked unit; a later review replaces them."""
    if refusal := check_publisher(context, data, data.unit) or _check_scored_unit(
        context, data.unit
    ):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None or data.unit not in context.cycle.checks:
        return state_fault(Phrase.NOT_CROSS_CHECKED(data.unit), Phrase.CROSS_CHECKED(data.unit))
    score = _score(data)
    if context.cycle.changes.get((data.unit, "review", data.criterion)) == score:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.REVIEW_OF(data.criterion, data.unit)})
    return check_points_set_by_decision(
        context, rulebook.scoring, data.unit, score, data.points
    ) or record_and_recompute_ranking(context)


def _score(review: s.ScoreReviewedV2) -> Score:
    return Score(review.criterion, "review", review.points, review.value)


def decide_points_deducted(data: s.PointsDeducted, context: CycleContext) -> Judgement:
    """
    Validate the authority's deduction of points from a unit.

    The points must be a multiple of the smallest score increment. The deduction's identifier must be new for
    that unit.
    """
    if refusal := check_publisher(context, data, data.unit) or _check_scored_unit(
        context, data.unit
    ):
        return refusal
    if context.frame.rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    if (data.unit, data.deduction) in context.cycle.deductions:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.DEDUCTION_OF(data.deduction, data.unit)})
    step, others = (
        context.frame.rulebook.scoring.step,
        context.cycle.adjusted_points(data.unit, "minus", context.version),
    )
    return check_adjusted_points(
        "minus", data.points, step, least=step, others=others
    ) or record_and_recompute_ranking(context)


def _check_scored_unit(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a unit that does not take part in scoring or, once scoring is closed, is not ranked."""
    ranking = context.cycle.ranking
    if ranking is None or not context.cycle.scoring_closed:
        return check_membership(context, unit) or check_participation(context, unit)
    if any(row.unit == unit for row in ranking.rows):
        return None
    return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.UNIT_IN_THE_RANKING, "given": unit})


def available_approval_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield an action to approve each bonus that an officer gave its own unit.

    For the other officers, the action is a required task.
    """
    for (unit, name), bonus in context.cycle.unapproved_bonuses().items():
        approved = s.BonusApproved(unit=unit, adjustment=name, points=bonus.points)
        yield Offer(
            approved,
            context.frame.subject,
            frozenset(),
            is_required=context.event.unit is not None,
        )


def available_review_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the authority's actions to review a criterion and to deduct points; the user chooses the unit."""
    cycle, rulebook, subject = (
        context.cycle,
        context.frame.rulebook,
        context.frame.subject,
    )
    if rulebook is None:
        return
    unreviewed = (
        s.ScoreReviewedV2(unit=unit, criterion=code, points=points, reason=TEXT, basis=TEXT)
        for unit in context.scored_members
        for code, points in verified_points(context, unit).items()
        if (unit, "review", code) not in cycle.changes
    )
    if reviewed := next(unreviewed, None):
        yield Offer(reviewed, subject, frozenset(s.ScoreReviewedV2.model_fields))
    name = free_name("tham-dinh", {name for _, name in cycle.deductions})
    if unit := next(
        (unit for unit in context.scored_members if not _check_scored_unit(context, unit)), None
    ):
        deducted = s.PointsDeducted(
            unit=unit, deduction=name, points=rulebook.scoring.step, reason=TEXT, basis=TEXT
        )
        yield Offer(deducted, subject, frozenset({"unit", "points", "reason", "basis"}))


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case s.BonusApproved(unit=unit, adjustment=name):
            return _set_bonus_approval(cycle, (unit, name), approved=True)
        case s.ScoreReviewedV2(unit=unit, criterion=criterion) as review:
            return with_decision(cycle, event, (unit, "review", criterion), _score(review))
        case s.PointsDeducted(unit=unit, deduction=name, points=points):
            return replace(cycle, deductions={**cycle.deductions, (unit, name): points})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case s.BonusApproved(unit=unit):
            return check_scoring_open(context) or check_not_own_unit(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case s.BonusApproved(unit=unit, adjustment=name) if (
            unit,
            name,
        ) in cycle.adjustments and cycle.adjustments[unit, name].approved:
            return _set_bonus_approval(cycle, (unit, name), approved=False)
        case s.ScoreReviewedV2(unit=unit, criterion=criterion) if (
            unit,
            "review",
            criterion,
        ) in cycle.changes:
            return replace(cycle, changes=omit(cycle.changes, (unit, "review", criterion)))
        case s.PointsDeducted(unit=unit, deduction=name) if (unit, name) in cycle.deductions:
            return replace(cycle, deductions=omit(cycle.deductions, (unit, name)))
        case _:
            return None


def _set_bonus_approval(cycle: Cycle, key: tuple[str, str], *, approved: bool) -> Cycle:
    if key not in cycle.adjustments:
        return cycle
    adjustment = replace(cycle.adjustments[key], approved=approved)
    return replace(cycle, adjustments={**cycle.adjustments, key: adjustment})


def _authority_actions(context: CycleContext) -> Iterator[Offer]:
    yield from available_approval_actions(context)
    yield from available_review_actions(context)


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        s.BonusApproved: decide_bonus_approved,
        s.ScoreReviewedV2: decide_score_reviewed,
        s.PointsDeducted: decide_points_deducted,
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    officer_actions=available_approval_actions,
    authority_actions=_authority_actions,
)
