"""The rules for closing scoring, which publishes the ranking, and for correcting scores afterwards."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, check_scoring_open
from services.units.domain.recheck import is_published_ranking
from services.units.domain.recording import check_no_open_dispute
from services.units.domain.registry.clusters import MAX_MEMBERS
from services.units.domain.scoring.adjustments import check_item
from services.units.domain.scoring.crosscheck import measured_examples
from services.units.domain.scoring.entrants import entrants_at_closing, entrants_of_next_version
from services.units.domain.scoring.points import with_decision
from services.units.domain.scoring.score_checks import (
    check_criterion_points,
    check_not_own_unit,
    check_points_set_by_decision,
    verified_points,
    verified_scores,
)
from services.units.domain.scoring.score_sheets import is_time_for_sheets_over
from services.units.domain.scoring.scoring_table import ZERO, check_points_range
from services.units.domain.scoring.standings import rank
from services.units.domain.topic import SharedState, Topic
from services.units.domain.typing_errors import is_retyped_ranking
from thidua.contracts import Event, EventData, in_oldest
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.rulebook import ScoringTableV5
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.derived_events import fits_an_entry
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import regulation_in_force
from thidua.deciding.rule_versions import (
    POINTS_COMPUTED_SINCE,
    RANKING_LISTS_EVERY_MEMBER_SINCE,
    RANKING_WITH_SAME_FIGURES_KEPT_SINCE,
    SCORES_FIT_TABLE_AT_CLOSING_SINCE,
    UNCHANGED_RANKING_KEPT_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.points import Score, is_measured
from thidua_server.rules.topic import only_generated
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The ranking, and the good examples that can break a tie in it.

    ``examples`` maps each good example to its unit, and ``learned`` lists the other units that adopted it.
    """

    ranking: u.RankingConsolidatedV3 | None = None
    examples: Mapping[str, str] = field(default_factory=dict)
    learned: frozenset[tuple[str, str]] = frozenset()


def decide_scoring_closed(data: u.ScoringClosed, context: CycleContext) -> Judgement:
    """
    Validate the close of scoring and publish the ranking as a derived event.

    Every participating unit must be cross-checked or have agreed scores, and no protest or dispute may be open.
    """
    if refusal := check_publisher(context, data):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, Phrase.RULEBOOK)
    if context.cycle.scoring_closed:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.END_OF_SCORING(context.frame.year)})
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
        return state_fault(
            Phrase.OPEN_PROTESTS(", ".join(open_protests)), Phrase.ALL_PROTESTS_ANSWERED
        )
    if context.supports_corrections and (
        refusal := check_no_open_dispute(context.cycle)
        or _check_points_final(context, rulebook.scoring, considered)
    ):
        return refusal
    ranking, last = rank(context, rulebook, entrants), context.cycle.ranking
    # An unchanged ranking keeps its version, so that its approval and the votes on it stay current.
    if context.version >= UNCHANGED_RANKING_KEPT_SINCE and last is not None:
        same = ranking.model_copy(update={"version": last.version})
        is_same = same == last or (
            context.version >= RANKING_WITH_SAME_FIGURES_KEPT_SINCE
            and is_published_ranking(context.view, context.cycle, same)
        )
        ranking = same if is_same or is_retyped_ranking(context, last, ranking) else ranking
    return _record_with_ranking(ranking, context)


def _check_points_final(
    context: CycleContext, table: ScoringTableV5, units: tuple[str, ...]
) -> Refused | None:
    """
    Refuse to rank *units* while their points are not final.

    That is the case if a claim awaits its answer or a bonus its approval, or if points are missing or do not
    fit the scoring table, which may have been corrected since they were given.
    """
    cycle = context.cycle
    for unit, name in cycle.unanswered_claims():
        if unit in units:
            return state_fault(Phrase.CLAIM_UNANSWERED(name, unit), Phrase.CLAIM_ANSWERED_FIRST)
    for unit, name in cycle.unapproved_bonuses():
        if unit in units:
            return state_fault(
                Phrase.BONUS_AWAITS_APPROVAL(name, unit), Phrase.BONUS_APPROVED_FIRST
            )
    if context.version >= SCORES_FIT_TABLE_AT_CLOSING_SINCE:
        return next(
            filter(None, (_check_unit_fits_table(context, table, unit) for unit in units)), None
        )
    for (unit, ground, _), (code, _, points, *_) in cycle.changes.items():
        if unit not in units or ground == "adjustment" or points is None:
            continue
        counts = verified_points(context, unit)[code] == points
        if counts and (refusal := check_criterion_points(table, unit, code, points)):
            return refusal
    return None


def _check_unit_fits_table(
    context: CycleContext, table: ScoringTableV5, unit: str
) -> Refused | None:
    misfits = [
        code
        for code, score in verified_scores(context, unit).items()
        if score.points is None or check_points_range(table.lines[code], score.points, table.step)
    ]
    if misfits:
        return state_fault(
            Phrase.POINTS_DO_NOT_FIT(unit, ", ".join(misfits)), Phrase.SCORES_CORRECTED_FIRST
        )
    # A penalty was never compared with a fixed bonus item of the same name.
    fixed = {item.code for item in table.bonus_items}
    refusals = (
        check_item(table, kind, name, points)
        for kind in ("bonus", "minus")
        for name, points in context.cycle.adjustment_points(unit, kind, context.version).items()
        if kind == "bonus" or name not in fixed
    )
    return next(filter(None, refusals), None)


def decide_score_corrected(data: u.ScoreCorrectedV4, context: CycleContext) -> Judgement:
    """
    Validate the correction of a score after the ranking was published; no unit may correct its own score.

    From version 3 of the decision rules, the authority must first reopen scoring, and the new ranking is
    published when scoring closes again. Earlier versions publish the new ranking at once.
    """
    if refusal := check_publisher(context, data) or check_not_own_unit(context, data.unit):
        return refusal
    ranking, rulebook = context.cycle.ranking, context.frame.rulebook
    if ranking is None or rulebook is None:
        return state_fault(Phrase.NO_RANKING, Phrase.RANKING)
    if context.supports_corrections and (refusal := check_scoring_open(context)):
        return refusal
    is_ranked = context.supports_corrections or any(row.unit == data.unit for row in ranking.rows)
    if not is_ranked or data.unit not in context.cycle.checks:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.UNIT_IN_THE_RANKING, "given": data.unit}
        )
    if refusal := check_points_set_by_decision(
        context, rulebook.scoring, data.unit, _score(data), data.points
    ):
        return refusal
    current = verified_scores(context, data.unit).get(data.criterion)
    is_unchanged = (
        current is not None
        and current.points == data.points
        and data.value in {None, current.value}
    )
    if is_unchanged and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.unit} {data.criterion}"})
    return record_and_recompute_ranking(context)


def _score(data: u.ScoreCorrectedV4) -> Score:
    return Score(data.criterion, "correction", data.points, data.value)


def record_and_recompute_ranking(context: CycleContext) -> Judgement:
    """
    Return the decision to record an event that changes points.

    If scoring is closed, the decision includes a new version of the ranking for the same units.
    """
    ranking = context.cycle.ranking
    if ranking is None or not context.cycle.scoring_closed:
        return Recorded()
    rulebook = context.frame.rulebooks[ranking.rulebook]
    after = context._replace(cycle=context.cycle.after(context.event))
    return _record_with_ranking(rank(after, rulebook, entrants_of_next_version(context)), context)


def _record_with_ranking(ranking: u.RankingConsolidatedV3, context: CycleContext) -> Judgement:
    # From judge version 4, former members are listed too, so the limit on members does not bound a ranking.
    if context.version >= RANKING_LISTS_EVERY_MEMBER_SINCE and not is_publishable(ranking):
        return state_fault(Phrase.RANKING_TOO_LARGE(MAX_MEMBERS), Phrase.FEWER_MEMBERS)
    return Recorded(follows=(DerivedEvent(in_oldest(ranking), context.frame.subject),))


def is_publishable(ranking: u.RankingConsolidatedV3) -> bool:
    """Return whether a ranking, and the eligibility that follows from it, each fit in a log entry."""
    return len(ranking.rows) <= MAX_MEMBERS and fits_an_entry(ranking)


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=True)
        case u.RankingConsolidatedV3() as ranking:
            return replace(cycle, ranking=ranking)
        case u.ScoreCorrectedV4(unit=unit, criterion=criterion) as data:
            return with_decision(cycle, event, (unit, "correction", criterion), _score(data))
        case p.ExampleAdopted(unit=unit, example=name):
            return replace(cycle, learned=cycle.learned | {(name, unit)})
        case p.PledgeEventWithdrawn() as withdrawal:
            return _remove_example(cycle, withdrawn_event_data(withdrawal))
        case p.ExampleReported(unit=unit, example=name):
            return replace(cycle, examples={**cycle.examples, name: unit})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.ScoreCorrectedV4(unit=unit):
            return check_scoring_open(context) or check_not_own_unit(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.ScoringClosed() if cycle.scoring_closed:
            return replace(cycle, scoring_closed=False)
        case u.ScoreCorrectedV4(unit=unit, criterion=criterion) if (
            unit,
            "correction",
            criterion,
        ) in cycle.changes:
            return replace(cycle, changes=omit(cycle.changes, (unit, "correction", criterion)))
        case _:
            return None


def _remove_example(cycle: Cycle, item: EventData | None) -> Cycle:
    """
    Return *cycle* with a good example or its adoption removed.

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
    regulation = regulation_in_force(context.registry, context.frame)
    # Scoring must close before the cluster reports, so it has the same deadline.
    report = None if regulation is None else regulation.deadlines.cluster_report
    subject = context.frame.subject
    is_required = context.event.unit == context.acting and not _would_cut_off_a_member(context)
    yield Offer(u.ScoringClosed(), subject, frozenset({"note"}), report, is_required=is_required)
    yield from _available_correction_actions(context)


def _would_cut_off_a_member(context: CycleContext) -> bool:
    """Return whether a first closing is possible now, but would leave out a member that still has time to take part."""
    if context.cycle.ranking is not None:
        return False
    entrants, awaited = entrants_at_closing(context)
    if awaited or is_time_for_sheets_over(context):
        return False
    return any(entrants.reasons.get(unit) != "left" for unit in entrants.left_out)


def _available_correction_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield an action that corrects a score after the ranking was published.

    It is prefilled with the first correctable criterion of another unit.
    """
    ranking = context.cycle.ranking
    rulebook = context.frame.rulebook
    if ranking is None or rulebook is None:
        return
    unit = next((row.unit for row in ranking.rows if row.unit != context.event.unit), None)
    if unit is None:
        return
    current = verified_scores(context, unit)
    # A computed criterion is corrected through its measured value, which earlier judge versions lack.
    correctable = (
        criterion
        for code, criterion in rulebook.scoring.criteria_for_unit(unit).items()
        if not criterion.ladder
        and (not criterion.bands or context.version >= POINTS_COMPUTED_SINCE)
        and (unit, "review", code) not in context.cycle.changes
    )
    line = next(correctable, None)
    if line is None:
        return
    score = current.get(line.code, Score(line.code, "self", None))
    points, value = ZERO if score.points else line.maximum, None
    if is_measured(line) and context.version >= POINTS_COMPUTED_SINCE:
        examples = measured_examples(line)
        points, value = next((one for one in examples if one[1] != score.value), examples[0])
    corrected = u.ScoreCorrectedV4(
        unit=unit, criterion=line.code, points=points, value=value, reason=TEXT, reference=TEXT
    )
    yield Offer(corrected, context.frame.subject, frozenset(u.ScoreCorrectedV4.model_fields))


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.ScoringClosed: decide_scoring_closed,
        u.ScoreCorrectedV4: decide_score_corrected,
        **only_generated(u.RankingConsolidatedV3),
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    follows=(p.ExampleReported, p.ExampleAdopted, p.PledgeEventWithdrawn),
    chair_actions=_chair_actions,
)
