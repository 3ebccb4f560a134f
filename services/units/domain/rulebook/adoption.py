"""Validation of a cluster's rulebook: version order, scoring table, tie-break rules and voting rules."""

from collections.abc import Iterator
from decimal import Decimal
from itertools import pairwise
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_publisher,
    check_scoring_open,
    first_duplicate,
)
from services.units.domain.reports import report_deadline
from services.units.domain.scoring.score_checks import (
    check_criterion_points,
    check_measured_points,
    check_points_prescribed_by_rules,
)
from services.units.domain.scoring.score_sheets import check_self_assessed_points
from services.units.domain.scoring.scoring_table import ZERO, is_same_scoring_table
from services.units.domain.topic import Topic
from thidua.contracts import units as u
from thidua.contracts.base import Share, format_points
from thidua.contracts.rulebook import (
    Band,
    CriterionV3,
    Ladder,
    Question,
    Requirements,
    ScoringTableV5,
    TieRule,
    VotingRules,
    parents,
)
from thidua.deciding import Judgement, Recorded, Refused, stale_fault, state_fault
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import regulation_in_force
from thidua.deciding.rule_versions import (
    OFFICE_PLACES_LIMITED_SINCE,
    SCORED_CRITERION_KEEPS_NUMBER_SINCE,
    SCORES_FIT_TABLE_AT_CLOSING_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.revised_tables import first_reassigned
lazy from services.units.domain.state import Cycle

_FULL_PERCENT: Final = Decimal(100)
_MAX_POINTS: Final = {1: Decimal(10_000), 2: Decimal(50_000)}
"""Maximum total of a scoring table under judge version 1 and from version 2; with bonus points it must still fit the points type."""
MAX_GROUPS: Final = {1: 12, 2: 16}
"""Maximum criterion groups, likewise; with more, the largest cluster's ranking might not fit in a log entry."""
_TOTAL_POINTS: Final = Decimal(100)
_MORE_THAN_HALF: Final = Share(num=1, den=2, op="more-than")
_MINIMAL_RULEBOOK: Final = {
    "basis": TEXT,
    "scoring": ScoringTableV5(
        total=_TOTAL_POINTS,
        step=Decimal("0.5"),
        criteria=(CriterionV3(code="I", group="I", name_vi=TEXT, maximum=_TOTAL_POINTS),),
    ),
    "ties": (),
    "voting": VotingRules(
        quorum=_MORE_THAN_HALF,
        self_vote=True,
        written_opinions=True,
        suspended_vote=True,
        questions=(
            Question(
                about="chair", form="agree", threshold=_MORE_THAN_HALF, base="members", places=1
            ),
        ),
    ),
    "requirements": Requirements(),
}
"""Fields of the minimal valid rulebook, used to prefill the form for a cluster that has never had one."""


def decide_rulebook_adopted(data: u.RulebookAdoptedV5, context: CycleContext) -> Judgement:
    """
    Validate a cluster's rulebook.

    It must be the next version or a correction of the current one, and be consistent with the scores already
    submitted.
    """
    if refusal := check_publisher(context, data):
        return refusal
    current = context.frame.rulebook.version if context.frame.rulebook else 0
    if data.version <= current and context.event.correction is None:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.RULEBOOK_VERSION(data.version)})
    if data.version > current + 1:
        return state_fault(
            Phrase.RULEBOOK_VERSION(current), Phrase.RULEBOOK_VERSION(data.version - 1)
        )
    if context.cycle.sheets and not context.supports_corrections:
        return state_fault(Phrase.SCORE_SHEETS_STAND, Phrase.NO_SCORE_SHEET)
    if data.adopted_on > context.day:
        return Refused(
            Code.DATE_INVALID,
            {"given": str(data.adopted_on), "expected": Phrase.UNTIL_DAY(context.day)},
        )
    if refusal := stale_fault(
        data.adopted_on, context.frame.year, context.version
    ) or _check_criterion_point_sums(data.scoring):
        return refusal
    error = (
        _find_table_error(data.scoring, context.version)
        or _find_cap_or_bonus_error(data.scoring)
        or _find_item_error(data.scoring)
        or _find_exemption_error(data.scoring, context)
        or _find_tie_break_error(data.ties, data.scoring)
        or _find_voting_error(data, context)
    )
    error = error or _find_deadline_error(data.scoring, context)
    if error:
        return Refused(Code.RULEBOOK_INVALID, {"fault": error})
    return _check_existing_scores_remain_valid(data, context) or Recorded()


def _check_existing_scores_remain_valid(
    data: u.RulebookAdoptedV5, context: CycleContext
) -> Refused | None:
    """
    Refuse a change to the rules that the ranking or the score sheets are based on.

    After the first scores, only a correction changes the scoring table. Before judge version 4, all scores
    must fit the new table at once; from then on, they must fit when scoring is closed. From version 13,
    a number under which something is recorded cannot pass to another criterion.
    """
    current, cycle = context.frame.rulebook, context.cycle
    if current is None or not (cycle.sheets or cycle.checks):
        return None
    same_table = is_same_scoring_table(current.scoring, data.scoring)
    if same_table and _tie_break_criteria(current) == _tie_break_criteria(data):
        return None
    if (refusal := check_scoring_open(context)) or same_table:
        return refusal
    if context.event.correction is None:
        return state_fault(Phrase.SCORE_SHEETS_STAND, Phrase.SAME_TABLE_OR_CORRECTION)
    if current.scoring.own_bonus_approval and not data.scoring.own_bonus_approval:
        return state_fault(Phrase.SCORE_SHEETS_STAND, Phrase.APPROVAL_KEPT)
    if context.version >= SCORED_CRITERION_KEEPS_NUMBER_SINCE and (
        code := first_reassigned(
            current.scoring.criteria, data.scoring.criteria, cycle.criteria_in_use()
        )
    ):
        return Refused(Code.RULEBOOK_INVALID, {"fault": Phrase.CRITERION_NUMBER_REASSIGNED(code)})
    if context.version >= SCORES_FIT_TABLE_AT_CLOSING_SINCE:
        return None
    if misfits := [
        unit
        for unit in sorted(cycle.sheets)
        if not _scores_match_scoring_table(context, data.scoring, unit)
    ]:
        return state_fault(
            Phrase.SCORE_SHEETS_STAND, Phrase.SHEETS_WITHDRAWN_FIRST(", ".join(misfits))
        )
    return None


def _tie_break_criteria(rulebook: u.RulebookAdoptedV5) -> list[tuple[str, str | None]]:
    return [(rule.by, rule.group) for rule in rulebook.ties]


def _scores_match_scoring_table(context: CycleContext, table: ScoringTableV5, unit: str) -> bool:
    """Return whether the score sheet and the cross-check of *unit* would be accepted under *table*."""
    scores = context.cycle.cross_checked_scores(unit)
    checked = {score.criterion: score.points for score in scores if score.points is not None}
    values = {score.criterion: score.value for score in scores if score.value is not None}
    if check_self_assessed_points(table, unit, context.cycle.sheets[unit].values()):
        return False
    return not any(
        check_criterion_points(table, unit, code, points)
        or check_points_prescribed_by_rules(context, unit, table.lines[code], points)
        or check_measured_points(
            table, table.criteria_for_unit(unit)[code], points, values.get(code)
        )
        for code, points in checked.items()
    )


def _check_criterion_point_sums(table: ScoringTableV5) -> Refused | None:
    """Refuse a scoring table whose criteria do not add up to its total or to their parent headings."""
    maxima = {code: line.maximum for code, line in table.lines.items()}
    for criterion in table.criteria:
        below = {code: most for code, most in maxima.items() if criterion.code in parents(code)}
        if below and (actual := _sum_within(table, criterion.code, below)) != criterion.maximum:
            return _wrong_sum_refusal(criterion.maximum, actual, criterion.code)
    actual = table.sum_points(maxima)
    return None if actual == table.total else _wrong_sum_refusal(table.total, actual, "total")


def _sum_within(table: ScoringTableV5, heading: str, points: dict[str, Decimal]) -> Decimal:
    """Return the sum of the *points* below a *heading*, ignoring the caps of the headings above it."""
    capped = tuple(code for code in table.capped if code not in parents(heading))
    return table.model_copy(update={"capped": capped}).sum_points(points)


def _wrong_sum_refusal(expected: Decimal, actual: Decimal, of: str) -> Refused:
    return Refused(
        Code.TABLE_SUM_WRONG, {"expected": format_points(expected), "given": str(actual), "of": of}
    )


def _find_table_error(table: ScoringTableV5, version: int) -> str | None:
    """Return a description of the first error in the scoring table, or ``None``; sums are checked separately."""
    version = min(version, max(MAX_GROUPS))
    if table.step <= ZERO:
        return Phrase.STEP_OUT_OF_RANGE
    if table.total > _MAX_POINTS[version] or table.total <= ZERO:
        return Phrase.TOTAL_OUT_OF_RANGE(_MAX_POINTS[version])
    if table.bonus_cap is not None and table.bonus_cap < ZERO:
        return Phrase.BONUS_CAP_BELOW_ZERO
    if twice := first_duplicate(tuple(criterion.code for criterion in table.criteria)):
        return Phrase.CRITERION_STANDS_TWICE(twice)
    scored = table.lines
    for criterion in table.criteria:
        if criterion.group not in (criterion.code, *parents(criterion.code)):
            return Phrase.CRITERION_IN_OTHER_GROUP(criterion.code, criterion.group)
        if error := _find_criterion_error(
            criterion, table.step, heading=criterion.code not in scored
        ):
            return Phrase.CRITERION_FAULT(criterion.code, error)
    if len({criterion.group for criterion in scored.values()}) > MAX_GROUPS[version]:
        return Phrase.TOO_MANY_GROUPS(MAX_GROUPS[version])
    return None


def _find_criterion_error(criterion: CriterionV3, step: Decimal, *, heading: bool) -> str | None:
    fixed = (criterion.ladder is not None) + bool(criterion.bands)
    if criterion.maximum < ZERO or criterion.maximum % step:
        return Phrase.MAXIMUM_OFF_STEP(criterion.maximum, step)
    if heading and (fixed or criterion.evidence or criterion.target is not None):
        return Phrase.HEADING_WITH_POINTS
    if fixed > 1:
        return Phrase.LADDER_AND_BANDS_AT_ONCE
    if criterion.target is not None and (fixed or criterion.target <= ZERO):
        return Phrase.TARGET_WITH_LADDER_OR_BANDS if fixed else Phrase.TARGET_NOT_POSITIVE
    possible_points = [band.points for band in criterion.bands]
    if criterion.ladder is not None:
        possible_points += [
            *(rung.points for rung in criterion.ladder.steps),
            criterion.ladder.beyond,
        ]
    for points in possible_points:
        if not ZERO <= points <= criterion.maximum or points % step:
            return Phrase.POINTS_OFF_STEP(points, step)
    return (
        _find_lateness_scale_error(criterion.ladder)
        if criterion.ladder is not None
        else _find_score_bands_error(criterion.bands)
    )


def _find_cap_or_bonus_error(table: ScoringTableV5) -> str | None:
    headings = {criterion.code for criterion in table.criteria} - table.lines.keys()
    if stray := [code for code in table.capped if code not in headings]:
        return Phrase.CRITERION_FAULT(stray[0], Phrase.CAP_WITHOUT_ROWS)
    if twice := first_duplicate(tuple(item.code for item in table.bonus_items)):
        return Phrase.BONUS_ITEM_STANDS_TWICE(twice)
    for item in table.bonus_items:
        if item.points <= ZERO or item.points % table.step:
            return Phrase.BONUS_ITEM_OFF_STEP(item.code)
    return None


def _find_item_error(table: ScoringTableV5) -> str | None:
    codes = {item.code for item in table.bonus_items}
    for item in table.adjustment_items:
        if item.code in codes:
            return Phrase.ITEM_STANDS_TWICE(item.code)
        codes.add(item.code)
        figures = [one for one in (item.points, item.maximum) if one is not None]
        if any(one <= ZERO or one % table.step for one in figures):
            return Phrase.ITEM_OFF_STEP(item.name_vi)
        if figures != sorted(figures):
            return Phrase.ITEM_ABOVE_MAXIMUM(item.name_vi)
    return None


def _find_exemption_error(table: ScoringTableV5, context: CycleContext) -> str | None:
    for criterion in table.criteria:
        for unit in criterion.exempt:
            if unit not in context.registry.units:
                return Phrase.CRITERION_FAULT(criterion.code, Phrase.EXEMPT_UNIT_UNKNOWN(unit))
            if not table.maximum_points_for_unit(unit):
                return Phrase.NO_CRITERION_APPLIES(unit)
    return None


def _find_lateness_scale_error(ladder: Ladder) -> str | None:
    days = [rung.days for rung in ladder.steps]
    if any(later <= earlier for earlier, later in pairwise(days)):
        return Phrase.LADDER_ITS_DAYS_DO_NOT_RISE
    points = [*(rung.points for rung in ladder.steps), ladder.beyond]
    if any(later > earlier for earlier, later in pairwise(points)):
        return Phrase.LADDER_LATER_GIVES_MORE
    return None


def _find_score_bands_error(bands: tuple[Band, ...]) -> str | None:
    """
    Describe the first gap or overlap in a criterion's scoring ranges (*bands*), or return ``None``.

    Each value from 0 to 100 must lie in exactly one range.
    """
    ordered = sorted(bands, key=lambda band: (band.low, band.high))
    for band in ordered:
        if band.low > band.high or (
            band.low == band.high and not (band.low_belongs and band.high_belongs)
        ):
            return Phrase.BAND_IS_EMPTY(band.low, band.high)
    for below, above in pairwise(ordered):
        meeting = below.high_belongs + above.low_belongs
        if above.low > below.high or (above.low == below.high and not meeting):
            return Phrase.GAP_BETWEEN(below.high, above.low)
        if above.low < below.high or meeting > 1:
            return Phrase.OVERLAP_BETWEEN(above.low, below.high)
    if ordered and (
        ordered[0].low > ZERO or (ordered[0].low == ZERO and not ordered[0].low_belongs)
    ):
        return Phrase.GAP_BETWEEN(0, ordered[0].low)
    if ordered and (
        ordered[-1].high < _FULL_PERCENT
        or (ordered[-1].high == _FULL_PERCENT and not ordered[-1].high_belongs)
    ):
        return Phrase.GAP_BETWEEN(ordered[-1].high, 100)
    return None


def _find_tie_break_error(ties: tuple[TieRule, ...], table: ScoringTableV5) -> str | None:
    """Return a description of the first error in the tie-break rules, or ``None``."""
    if twice := first_duplicate(tuple((rule.by, rule.group) for rule in ties)):
        return Phrase.TIE_STEP_STANDS_TWICE(twice[0])
    groups = {criterion.group for criterion in table.lines.values()}
    for place, rule in enumerate(ties, start=1):
        step: str = rule.by
        if step == "criterion" and rule.group not in table.lines:
            return Phrase.TIE_STEP_LINE_UNKNOWN(rule.group or "–")
        if step == "lots" and place < len(ties):
            return Phrase.TIE_STEP_LOTS_NOT_LAST
        if step == "criterion":
            continue
        if (rule.by == "group") != (rule.group is not None):
            return Phrase.TIE_STEP_WITH_STRAY_GROUP(rule.by)
        if rule.group is not None and rule.group not in groups:
            return Phrase.TIE_STEP_GROUP_UNKNOWN(rule.group)
        if rule.by == "conference" and place < len(ties):
            return Phrase.TIE_STEP_CONFERENCE_NOT_LAST
    return None


def _find_voting_error(data: u.RulebookAdoptedV5, context: CycleContext) -> str | None:
    voting = data.voting
    if not _is_threshold_reachable(voting.quorum):
        return Phrase.QUORUM_OUT_OF_RANGE
    if twice := first_duplicate(tuple(question.about for question in voting.questions)):
        return Phrase.QUESTION_STANDS_TWICE(twice)
    regulation = regulation_in_force(context.registry, context.frame)
    titles = {} if regulation is None else {title.code: title for title in regulation.titles}
    for question in voting.questions:
        if error := _find_question_error(question):
            return Phrase.QUESTION_FAULT(question.about, error)
        if question.about in {"chair", "deputy"}:
            # Judge version 1 accepted more places, but still elected only one unit.
            organised = context.registry.organised(context.frame.cluster, context.frame.year)
            max_places = organised.deputies if question.about == "deputy" else 1
            if (
                context.version >= OFFICE_PLACES_LIMITED_SINCE
                and (question.places or 1) > max_places
            ):
                return Phrase.QUESTION_FAULT(question.about, Phrase.OFFICE_WITH_FURTHER_PLACES)
            continue
        title = titles.get(question.about)
        if title is None:
            return Phrase.QUESTION_FAULT(question.about, Phrase.TITLE_NOT_IN_REGULATION)
        if title.state_level:
            return Phrase.QUESTION_FAULT(question.about, Phrase.STATE_TITLE_NOT_BALLOTED)
    if without_question := set(data.by_hands) - {question.about for question in voting.questions}:
        return Phrase.QUESTION_FAULT(min(without_question), Phrase.HANDS_WITHOUT_QUESTION)
    minimum = data.requirements.minimum_total
    return Phrase.MINIMUM_TOTAL_BELOW_ZERO if minimum is not None and minimum < ZERO else None


def _find_question_error(question: Question) -> str | None:
    if not _is_threshold_reachable(question.threshold):
        return Phrase.THRESHOLD_OUT_OF_RANGE
    if question.form == "choose" and question.places is None:
        return Phrase.CHOICES_MISSING
    return None


def _is_threshold_reachable(share: Share) -> bool:
    if share.op == "more-than":
        return share.num < share.den
    return 0 < share.num <= share.den


def _find_deadline_error(table: ScoringTableV5, context: CycleContext) -> str | None:
    for code, criterion in table.lines.items():
        ladder = criterion.ladder
        if (
            ladder is not None
            and report_deadline(context.registry, context.frame, ladder.report) is None
        ):
            return Phrase.CRITERION_FAULT(code, Phrase.NO_DEADLINE_FOR_REPORT(ladder.report))
    return None


def _undo(cycle: Cycle, item: u.RulebookAdoptedV5) -> Cycle | None:
    return cycle if item.version == max(cycle.frame.rulebooks, default=0) else None


def _available_rulebook_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the actions that adopt the next version of the cluster's rulebook.

    Each is prefilled with the current rulebook, last year's, or a minimal one.
    """
    regulation = regulation_in_force(context.registry, context.frame)
    # The rulebook must precede the pledge, so it has the same deadline.
    until = None if regulation is None else regulation.deadlines.pledge_sent
    current = context.frame.rulebook
    version = 1 if current is None else current.version + 1
    # Its questions concern the regulation's titles, so it is not asked for before there are any.
    is_required = current is None and regulation is not None
    new_fields = {"version": version, "adopted_on": context.day}
    input_fields = frozenset(u.RulebookAdoptedV5.model_fields) - {"version"}
    for base in (current, context.previous_year.rulebook):
        if base is not None:
            adopted = base.model_copy(update=new_fields)
            yield Offer(
                adopted,
                context.frame.subject,
                input_fields,
                until,
                is_required=is_required,
            )
    minimal = u.RulebookAdoptedV5.model_validate({**_MINIMAL_RULEBOOK, **new_fields})
    yield Offer(
        minimal,
        context.frame.subject,
        input_fields,
        until,
        is_required=is_required,
    )


TOPIC: Final[Topic[u.RulebookAdoptedV5]] = Topic[u.RulebookAdoptedV5](
    rules={u.RulebookAdoptedV5: decide_rulebook_adopted},
    undo=_undo,
    replacing=(u.RulebookAdoptedV5,),
    chair_actions=_available_rulebook_actions,
)
