"""Units' claims to bonus points. A claim gives no points; an officer answers it with a bonus of the same name."""

from collections.abc import Iterator
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, check_scoring_open
from services.units.domain.scoring.adjustments import check_adjusted_points, check_item
from services.units.domain.scoring.score_checks import check_unit_can_score_itself
from services.units.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle


def decide_bonus_claimed(data: s.BonusClaimed, context: CycleContext) -> Judgement:
    """Validate a unit's claim to bonus points; a later claim of the same name replaces it."""
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_score_itself(
        context, data.unit
    ):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    given = context.cycle.adjustments.get((data.unit, data.adjustment))
    if given is not None and given.kind == "minus":
        return Refused(Code.OVERLAP, {"what": Phrase.MINUS, "given": data.adjustment})
    table = rulebook.scoring
    return (
        check_adjusted_points("bonus", data.points, table.step, least=table.step)
        or check_item(table, "bonus", data.adjustment, data.points)
        or Recorded()
    )


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case s.BonusClaimed(unit=unit, adjustment=name, points=points):
            return replace(cycle, claims={**cycle.claims, (unit, name): points})
        case _:
            return cycle


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case s.BonusClaimed(unit=unit, adjustment=name) if (unit, name) in cycle.claims:
            return replace(cycle, claims=omit(cycle.claims, (unit, name)))
        case _:
            return None


def _available_claim_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """Yield an action to claim each bonus item that the unit has neither claimed nor got, and one for any other bonus."""
    frame, cycle = context.frame, context.cycle
    if frame.rulebook is None:
        return
    table = frame.rulebook.scoring
    used = {name for owner, name in (*cycle.claims, *cycle.adjustments) if owner == unit}
    examples = {
        item.code: item.points or table.step
        for item in table.adjustments.values()
        if item.kind == "bonus"
    }
    examples[free_name("de-nghi-thuong", {*used, *table.adjustments})] = table.step
    for name, points in examples.items():
        if name not in used:
            claim = s.BonusClaimed(unit=unit, adjustment=name, points=points, reason=TEXT)
            yield Offer(claim, frame.subject, frozenset({"points", "reason", "evidence"}))


def _available_answer_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield a task to answer each open claim. Its example rejects the claim, which always fits the table."""
    for unit, name in context.cycle.unanswered_claims():
        answer = u.PointsAdjusted.model_validate(
            {"unit": unit, "adjustment": name, "kind": "bonus", "points": "0", "reason": TEXT}
        )
        asked = frozenset({"points", "reason", "evidence"})
        yield Offer(answer, context.frame.subject, asked, is_required=True)


TOPIC: Final[Topic[s.BonusClaimed]] = Topic[s.BonusClaimed](
    rules={s.BonusClaimed: decide_bonus_claimed},
    evolve=_evolve,
    check_withdrawable=lambda _item, context: check_scoring_open(context),
    undo=_undo,
    member_actions=_available_claim_actions,
    chair_actions=_available_answer_actions,
)
