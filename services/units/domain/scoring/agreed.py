"""The scores that a cluster agreed on, which need neither a cross-check plan nor a self-assessment."""

from collections.abc import Iterator
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_publisher,
    check_scoring_open,
    first_duplicate,
)
from services.units.domain.scoring.crosscheck import measured_examples, with_assessment
from services.units.domain.scoring.score_checks import check_score, unscored_criterion_refusal
from services.units.domain.scoring.score_sheets import is_time_for_sheets_over
from services.units.domain.scoring.scoring_table import ZERO
from services.units.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import scoring as s
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import Offer
from thidua.deciding.registry import regulation_in_force
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score, is_measured
lazy from services.units.domain.state import Cycle
lazy from thidua.contracts.rulebook import ScoringTableV5


def decide_scores_agreed(data: s.ScoresAgreed, context: CycleContext) -> Judgement:
    """
    Validate the cluster's scores for one unit. They may be partial, because closing checks that none is missing.

    An officer also publishes those of its own unit, since they are the cluster's decision.
    """
    if (
        refusal := check_publisher(context, data, data.unit)
        or check_scoring_open(context)
        or check_membership(context, data.unit)
        or _check_regulation_allows(data, context)
    ):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    if context.cycle.has_agreed_scores(data.unit):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.AGREED_SCORES_OF(data.unit)})
    return _check_lines(data, context, rulebook.scoring) or Recorded()


def _check_regulation_allows(data: s.ScoresAgreed, context: CycleContext) -> Refused | None:
    """Refuse what the regulation does not provide for. Scores that it allowed earlier can still be corrected."""
    if context.event.correction is not None:
        return None
    regulation = regulation_in_force(context.registry, context.frame)
    if regulation is None or not regulation.agreed_scores:
        return state_fault(Phrase.CROSS_CHECK_REQUIRED, Phrase.AGREED_SCORES_ALLOWED)
    if any(line.scorer for line in data.scores) and not regulation.outside_scorers:
        return state_fault(Phrase.ONLY_MEMBERS_SCORE, Phrase.OUTSIDE_SCORERS_ALLOWED)
    return None


def _check_lines(
    data: s.ScoresAgreed, context: CycleContext, table: ScoringTableV5
) -> Refused | None:
    if twice := first_duplicate(tuple(line.criterion for line in data.scores)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_MARK, "given": twice})
    lines, scores = table.criteria_for_unit(data.unit), _scores(data)
    if not scores and (missing := [code for code, line in lines.items() if not line.ladder]):
        return Refused(Code.SCORES_INCOMPLETE, {"missing": missing})
    checked = [
        score for score in context.cycle.assessed_scores(data.unit) if score.value is not None
    ]
    values = {score.criterion: score.value for score in checked}
    for score in scores:
        if (line := lines.get(score.criterion)) is None:
            return unscored_criterion_refusal(table, data.unit, score.criterion)
        if refusal := check_score(context, table, data.unit, line, score, values.get(line.code)):
            return refusal
    return None


def _scores(data: s.ScoresAgreed) -> tuple[Score, ...]:
    return tuple(
        Score(line.criterion, "agreed", line.points, line.value)
        for line in data.scores
        if not line.is_blank
    )


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case s.ScoresAgreed() as data:
            return with_assessment(cycle, data.unit, agreed=_scores(data))
        case _:
            return cycle


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case s.ScoresAgreed(unit=unit) if cycle.has_agreed_scores(unit):
            return with_assessment(cycle, unit, agreed=None)
        case _:
            return None


def _available_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield an action for each member without agreed scores, with a row for each criterion that people score."""
    frame = context.frame
    if frame.rulebook is None or not context.allows_agreed_scores:
        return
    if context.cycle.scoring_closed:
        return
    rows = {
        line.code: s.AgreedScore(criterion=line.code, value=measured_examples(line)[0][1])
        if is_measured(line)
        else s.AgreedScore(criterion=line.code, points=ZERO)
        for line in frame.rulebook.scoring.criteria
        if line.ladder is None
    }
    awaited = _units_awaiting_scores(context)
    for unit in context.members:
        codes = frame.rulebook.scoring.criteria_for_unit(unit)
        scores = tuple(rows[code] for code in codes if code in rows)
        agreed = s.ScoresAgreed(unit=unit, scores=scores)
        yield Offer(agreed, frame.subject, frozenset({"scores"}), is_required=unit in awaited)


def _units_awaiting_scores(context: CycleContext) -> set[str]:
    """Return the members that the chair has to score now, in a year without a cross-check."""
    cycle = context.cycle
    if cycle.plan is not None or context.event.unit != context.acting:
        return set()
    awaited = set(cycle.sheets)
    if is_time_for_sheets_over(context):
        # A cluster in which nobody scores itself still has to be scored.
        awaited.update(context.scored_members or awaited or context.members)
    return awaited - cycle.checks.keys()


TOPIC: Final[Topic[s.ScoresAgreed]] = Topic[s.ScoresAgreed](
    rules={s.ScoresAgreed: decide_scores_agreed},
    evolve=_evolve,
    check_withdrawable=lambda _item, context: check_scoring_open(context),
    undo=_undo,
    chair_actions=_available_actions,
)
