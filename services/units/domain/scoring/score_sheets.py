"""Units' score sheets."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_publisher,
    check_scoring_open,
    first_duplicate,
)
from services.units.domain.reports import (
    check_not_cross_checked,
    has_cycle_year_started,
    points_for_report_punctuality,
    report_deadline,
)
from services.units.domain.scoring.score_checks import (
    check_measured_points,
    check_unit_can_score_itself,
    unscored_criterion_refusal,
)
from services.units.domain.scoring.scoring_table import (
    ZERO,
    check_points_range,
    is_same_scoring_table,
)
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.contracts.rulebook import Criterion, CriterionV3, ScoringTableV5
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import cycle_date_range
from thidua.deciding.rule_versions import SHEET_CORRECTED_AFTER_CROSS_CHECK_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.joining import owed_since
from thidua_server.rules.points import points_of, scores_in_force
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    sheets: Mapping[str, Mapping[str, u.Mark]] = field(default_factory=dict)


def decide_score_sheet_submitted(data: u.ScoreSheetSubmittedV3, context: CycleContext) -> Judgement:
    """
    Validate a score sheet: it must score every criterion once and cite the required evidence.

    A later sheet replaces it until the unit is cross-checked. From judge version 4, it can still be corrected.
    """
    if refusal := check_publisher(context, data, data.unit) or check_unit_can_score_itself(
        context, data.unit
    ):
        return refusal
    # A correction is judged without the sheet that it replaces.
    is_final = (
        context.version < SHEET_CORRECTED_AFTER_CROSS_CHECK_SINCE
        or data.unit in context.cycle.sheets
    )
    if is_final and (refusal := check_not_cross_checked(context, data.unit)):
        return refusal
    rulebook = context.frame.rulebook
    if rulebook is None or not _uses_current_scoring_table(context, data.rulebook):
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.RULEBOOK_IN_FORCE, "given": str(data.rulebook)}
        )
    return (
        check_self_assessed_points(rulebook.scoring, data.unit, data.marks)
        or _check_no_own_raise(data, context, rulebook.scoring)
        or Recorded()
    )


def _check_no_own_raise(
    data: u.ScoreSheetSubmittedV3, context: CycleContext, table: ScoringTableV5
) -> Refused | None:
    """Refuse a sheet with which a unit raises its own cross-checked points, which nobody else would have seen."""
    is_own = (context.event.signer or context.event.source) == f"/units/{data.unit}"
    if not is_own or data.unit not in context.cycle.checking_teams:
        return None
    reporting = context.cycle.reporting(data.unit, context.registry, context.version)
    before, after = (
        points_of(
            scores_in_force(
                table, data.unit, cycle.cross_checked_scores(data.unit), reporting, context.version
            )
        )
        for cycle in (
            context.view.cycle(context.event.subject),
            _evolve(context.cycle, context.event),
        )
    )
    raised = next((code for code in after if after[code] > before.get(code, ZERO)), None)
    if raised is None:
        return None
    return state_fault(Phrase.POINTS_ACCEPTED_BY_TEAM(raised), Phrase.PROTEST_OR_FINDING)


def _uses_current_scoring_table(context: CycleContext, version: int) -> bool:
    """
    Return whether a score sheet made for rulebook *version* uses the current scoring table.

    Before version 3 of the decision rules, only the current rulebook version qualifies.
    """
    current, named = (
        context.frame.rulebook,
        context.frame.rulebooks.get(version),
    )
    if current is None or named is None:
        return False
    return version == current.version or (
        context.supports_corrections and is_same_scoring_table(named.scoring, current.scoring)
    )


def check_self_assessed_points(
    scoring: ScoringTableV5, unit: str, marks: Collection[u.Mark]
) -> Refused | None:
    """
    Check the self-assessed scores (*marks*) on the score sheet of *unit*.

    Each criterion must be scored once, within its range and with the evidence that it requires.
    """
    marked = tuple([mark.criterion for mark in marks])
    if twice := first_duplicate(marked):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_MARK, "given": twice})
    table = scoring.criteria_for_unit(unit)
    for code, mark in zip(marked, marks, strict=True):
        criterion = table.get(code)
        if criterion is None:
            return unscored_criterion_refusal(scoring, unit, code)
        if refusal := _check_mark(scoring, criterion, mark):
            return refusal
    missing = sorted(table.keys() - marked)
    return Refused(Code.SCORES_INCOMPLETE, {"missing": missing}) if missing else None


def _check_mark(table: ScoringTableV5, line: CriterionV3, mark: u.Mark) -> Refused | None:
    if refusal := check_points_range(line, mark.points, table.step) or _check_evidence(line, mark):
        return refusal
    if line.target is None:
        return None
    return check_measured_points(table, line, mark.points, mark.value)


def _check_evidence(criterion: Criterion, mark: u.Mark) -> Refused | None:
    """
    Refuse a self-assessed score that lacks required evidence.

    A cited file that is missing from the store causes no refusal; the cross-check team is shown that it is
    missing.
    """
    if not criterion.evidence or mark.note is not None or mark.evidence:
        return None
    return Refused(Code.EVIDENCE_MISSING, {"criterion": criterion.code})


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ScoreSheetSubmittedV3(unit=unit, marks=marks):
            sheet = {mark.criterion: mark for mark in marks}
            return replace(cycle, sheets={**cycle.sheets, unit: sheet})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.ScoreSheetSubmittedV3(unit=unit):
            return check_scoring_open(context) or check_not_cross_checked(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.ScoreSheetSubmittedV3(unit=unit) if unit in cycle.sheets:
            return replace(cycle, sheets=omit(cycle.sheets, unit))
        case _:
            return None


def is_time_for_sheets_over(context: CycleContext) -> bool:
    """Return whether the sheets' deadline has passed or, without one, the year has ended."""
    deadline = report_deadline(context.registry, context.frame, "yearly")
    if deadline is not None:
        return context.day > deadline.last_day
    _, last_day = cycle_date_range(context.registry, context.frame)
    return context.day > last_day


def _available_score_sheet_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the action with which a unit submits its self-assessed scores.

    It has the same deadline as the yearly report and is prefilled with the unit's current score sheet.
    """
    rulebook = context.frame.rulebook
    if rulebook is None:
        # The refusal of this sheet tells the unit what it is waiting for.
        example = u.MarkV3(criterion="1", points=ZERO)
        sheet = u.ScoreSheetSubmittedV3(unit=unit, rulebook=1, marks=(example,))
        yield Offer(sheet, context.frame.subject, is_required=has_cycle_year_started(context))
        return
    current_sheet = context.cycle.sheets.get(unit)
    lines = rulebook.scoring.criteria_for_unit(unit).values()
    marks = (
        u.MarkV3(**dict(current_sheet[line.code]))
        if current_sheet
        and line.code in current_sheet
        and not _check_mark(rulebook.scoring, line, current_sheet[line.code])
        else _prefilled_self_score(context, unit, line)
        for line in lines
    )
    offer = Offer(
        u.ScoreSheetSubmittedV3(unit=unit, rulebook=rulebook.version, marks=tuple(marks)),
        context.frame.subject,
        frozenset({"marks"}),
        report_deadline(context.registry, context.frame, "yearly"),
        is_required=has_cycle_year_started(context)
        and current_sheet is None
        and unit not in context.cycle.checks,
    )
    yield owed_since(context.joining_day(unit), offer, is_needed=True)


def _prefilled_self_score(context: CycleContext, unit: str, line: CriterionV3) -> u.MarkV3:
    """
    Return the prefilled self-score for a criterion.

    It is zero, unless the criterion scores punctual reporting; the points then follow from the report's
    submission date.
    """
    points = (
        ZERO if line.ladder is None else points_for_report_punctuality(context, unit, line.ladder)
    )
    return u.MarkV3(
        criterion=line.code,
        points=points,
        value=None if line.target is None else ZERO,
        note=TEXT if line.evidence else None,
    )


TOPIC: Final[Topic[u.ScoreSheetSubmittedV3]] = Topic[u.ScoreSheetSubmittedV3](
    rules={u.ScoreSheetSubmittedV3: decide_score_sheet_submitted},
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    member_actions=_available_score_sheet_actions,
)
