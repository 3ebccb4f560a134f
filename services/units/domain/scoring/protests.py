"""Rules for protests against cross-checked points and for their resolution by another unit."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, check_scoring_open
from services.units.domain.scoring.adjustments import check_adjusted_points, check_item
from services.units.domain.scoring.points import Ground, with_decision
from services.units.domain.scoring.score_checks import (
    check_criterion_points,
    check_not_own_unit,
    check_not_reviewed,
    check_points_set_by_decision,
    check_unit_can_be_scored,
    is_correction_in_place,
    verified_points,
)
from services.units.domain.scoring.scoring_table import ZERO
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.rule_versions import POINTS_COMPUTED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score, is_measured
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True)
class Protest:
    """
    A unit's protest against its points for one criterion, or against a bonus or penalty.

    ``open`` is true until the protest is resolved.
    """

    criterion: str | None = None
    adjustment: str | None = None
    open: bool = True


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """The protests, by unit and the name that the publisher chose."""

    protests: Mapping[tuple[str, str], Protest] = field(default_factory=dict)


def decide_score_protested(data: u.ScoreProtestedV3, context: CycleContext) -> Judgement:
    """
    Validate a unit's protest against the points that the cross-check gave it.

    A unit may have only one open protest per criterion, and may protest only until scoring closes.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_be_scored(
        context, data.unit
    ):
        return refusal
    rulebook = context.frame.rulebook
    if data.unit not in context.cycle.checks or rulebook is None:
        return state_fault(Phrase.NOT_CROSS_CHECKED(data.unit), Phrase.CROSS_CHECKED(data.unit))
    return (
        _check_protest_identifier_unused(
            context, data.unit, data.protest, Protest(criterion=data.criterion)
        )
        or check_criterion_points(rulebook.scoring, data.unit, data.criterion, data.claimed)
        or check_not_reviewed(context, data.unit, data.criterion)
        or _check_no_duplicate_protest(data, context, Protest(criterion=data.criterion))
        or Recorded()
    )


def decide_adjustment_protested(data: s.AdjustmentProtested, context: CycleContext) -> Judgement:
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
        return Refused(Code.ALREADY_DONE, {"what": Phrase.PROTEST_NAMED(name, unit)})
    is_moved = (earlier.criterion, earlier.adjustment) != (protest.criterion, protest.adjustment)
    return check_protest_unanswered(context, unit, name) if is_moved else None


def _check_no_duplicate_protest(
    data: u.ScoreProtestedV3 | s.AdjustmentProtested, context: CycleContext, protest: Protest
) -> Refused | None:
    if is_correction_in_place(context) and not context.cycle.protests[data.unit, data.protest].open:
        return None
    for (unit, name), other in context.cycle.protests.items():
        if (unit, other) == (data.unit, protest) and name != data.protest:
            what = (
                Phrase.PROTEST_NAMED(name, unit)
                if protest.criterion is None
                else Phrase.OPEN_PROTEST_ON(name, protest.criterion)
            )
            return Refused(Code.ALREADY_DONE, {"what": what})
    return None


def _check_adjustment_points(
    context: CycleContext, unit: str, name: str, points: Decimal
) -> Refused | None:
    adjustment, rulebook = (
        context.cycle.adjustments.get((unit, name)),
        context.frame.rulebook,
    )
    if adjustment is None or rulebook is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.ADJUSTMENT, "given": name})
    rest = replace(context.cycle, adjustments=omit(context.cycle.adjustments, (unit, name)))
    others = rest.adjusted_points(unit, adjustment.kind, context.version)
    return check_adjusted_points(
        adjustment.kind, points, rulebook.scoring.step, others=others
    ) or check_item(rulebook.scoring, adjustment.kind, name, points)


def check_protest_unanswered(context: CycleContext, unit: str, name: str) -> Refused | None:
    """
    Refuse the event if the protest that it refers to has already been answered.

    The arguments *unit* and *name* identify the protest.
    """
    if context.cycle.protests[unit, name].open:
        return None
    return state_fault(Phrase.ANSWER_TO_PROTEST_OF(name, unit), Phrase.ANSWER_WITHDRAWN_FIRST(name))


def decide_protest_resolved(data: u.ProtestResolvedV2, context: CycleContext) -> Judgement:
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
            Code.REFERENCE_UNKNOWN, {"what": Phrase.PROTEST_OF(data.unit), "given": data.protest}
        )
    if not protest.open:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.ANSWER_TO_PROTEST_OF(data.protest, data.unit)}
        )
    if data.outcome == "rejected":
        return (
            Recorded()
            if data.points is None and data.value is None
            else state_fault(Phrase.REJECTED, Phrase.UPHELD_TO_SET_POINTS)
        )
    rulebook, code = context.frame.rulebook, protest.criterion or ""
    if data.points is None or rulebook is None:
        return Refused(Code.SCORES_INCOMPLETE, {"missing": [protest.adjustment or code]})
    if protest.adjustment is not None:
        return (
            _check_adjustment_points(context, data.unit, protest.adjustment, data.points)
            or Recorded()
        )
    score = Score(code, "protest", data.points, data.value)
    return (
        check_points_set_by_decision(context, rulebook.scoring, data.unit, score, data.points)
        or Recorded()
    )


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ScoreProtestedV3(unit=unit, protest=name, criterion=criterion):
            return _with_protest(cycle, (unit, name), Protest(criterion=criterion))
        case s.AdjustmentProtested(unit=unit, protest=name, adjustment=contested):
            return _with_protest(cycle, (unit, name), Protest(adjustment=contested))
        case u.ProtestResolvedV2() as resolved:
            return _apply_protest_resolution(cycle, event, resolved)
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            return check_scoring_open(context) or check_protest_unanswered(
                context, item.unit, item.protest
            )
        case u.ProtestResolvedV2(unit=unit):
            return check_scoring_open(context) or check_not_own_unit(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            protest = cycle.protests.get((item.unit, item.protest))
            about_adjustment = isinstance(item, s.AdjustmentProtested)
            if protest is None or (protest.adjustment is not None) != about_adjustment:
                return None
            # An upheld dispute also removes a protest that has been answered.
            cycle = _without_protest_answer(cycle, item.unit, item.protest, is_open=True)
            return replace(cycle, protests=omit(cycle.protests, (item.unit, item.protest)))
        case u.ProtestResolvedV2(unit=unit, protest=name) if (
            unit,
            name,
        ) in cycle.protests and not cycle.protests[unit, name].open:
            return _without_protest_answer(cycle, unit, name, is_open=True)
        case _:
            return None


def _with_protest(cycle: Cycle, key: tuple[str, str], protest: Protest) -> Cycle:
    """Return a copy of *cycle* with *protest* added; if the protest corrects an earlier one, the answer is kept."""
    is_open = cycle.protests.get(key, protest).open
    return replace(cycle, protests={**cycle.protests, key: replace(protest, open=is_open)})


def _apply_protest_resolution(cycle: Cycle, event: Event, resolved: u.ProtestResolvedV2) -> Cycle:
    unit, name = resolved.unit, resolved.protest
    protest = cycle.protests.get((unit, name))
    if protest is None:
        return cycle
    cycle = _without_protest_answer(cycle, unit, name, is_open=False)
    ground, target = _protest_change_kind(protest), protest.criterion or protest.adjustment or ""
    is_upheld = resolved.outcome == "upheld" and resolved.points is not None
    score = Score(target, ground, resolved.points, resolved.value) if is_upheld else None
    return with_decision(cycle, event, (unit, ground, name), score)


def _without_protest_answer(cycle: Cycle, unit: str, name: str, *, is_open: bool) -> Cycle:
    """Return the state *cycle* with the effect on points of an earlier answer to a score protest undone."""
    protest = cycle.protests.get((unit, name))
    if protest is None:
        return cycle
    return replace(
        cycle,
        protests={**cycle.protests, (unit, name): replace(protest, open=is_open)},
        changes=omit(cycle.changes, (unit, _protest_change_kind(protest), name)),
    )


def _protest_change_kind(protest: Protest) -> Ground:
    return "protest" if protest.adjustment is None else "adjustment"


def _available_protest_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions with which a unit can protest against its cross-checked points, bonuses and penalties.

    A protest is prefilled with what the unit itself claimed, and one against a penalty with no points.
    """
    cycle, subject = context.cycle, context.frame.subject
    used_names = {name for owner, name in cycle.protests if owner == unit}
    name, sheet = free_name(f"kn-{unit.lower()}", used_names), cycle.sheets.get(unit, {})
    input_fields = frozenset(
        {"claimed", "reason"} | ({"evidence"} if context.supports_corrections else set())
    )
    for code, checked_points in verified_points(context, unit).items():
        points = sheet[code].points if code in sheet else checked_points
        protest = u.ScoreProtestedV3(
            unit=unit, protest=name, criterion=code, claimed=points, reason=TEXT
        )
        yield Offer(protest, subject, input_fields)
    for (owner, contested), adjustment in cycle.adjustments.items():
        if owner == unit:
            claimed = cycle.claims.get((unit, contested), adjustment.points)
            if adjustment.kind == "minus":
                claimed = ZERO
            against = s.AdjustmentProtested(
                unit=unit, protest=name, adjustment=contested, claimed=claimed, reason=TEXT
            )
            yield Offer(against, subject, input_fields)


def _available_protest_resolution_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield an action to resolve each open protest."""
    rulebook = context.frame.rulebook
    lines = (
        rulebook.scoring.criteria if rulebook and context.version >= POINTS_COMPUTED_SINCE else ()
    )
    measured = {line.code for line in lines if is_measured(line)}
    for (unit, name), protest in context.cycle.protests.items():
        if protest.open:
            rejected = u.ProtestResolvedV2(unit=unit, protest=name, outcome="rejected", reason=TEXT)
            input_fields = frozenset({"outcome", "points", "reason"})
            if protest.criterion in measured:
                input_fields |= {"value"}
            is_required = (unit == context.acting) != (context.event.unit == context.acting)
            yield Offer(rejected, context.frame.subject, input_fields, is_required=is_required)


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.ScoreProtestedV3: decide_score_protested,
        s.AdjustmentProtested: decide_adjustment_protested,
        u.ProtestResolvedV2: decide_protest_resolved,
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    replacing=(u.ScoreProtestedV3, s.AdjustmentProtested),
    member_actions=_available_protest_actions,
    officer_actions=_available_protest_resolution_actions,
)
