"""Rules for units' reports, their evidence files, and the points for punctual reporting."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_publisher,
    check_scoring_open,
    first_duplicate,
)
from services.units.domain.scoring.scoring_table import points_for_delay
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts.base import Deadline, Evidence
from thidua.contracts.rulebook import Deadlines, Ladder
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.registry import Frame, Registry, regulation_in_force
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

EVIDENCE_STORE_SOURCE: Final = Fact.DOOR_SOURCE
"""The event source that publishes on behalf of the evidence store."""


def validate_report_submitted_event(data: u.ReportSubmittedV3, context: CycleContext) -> Judgement:
    """
    Validate a unit's report; it may replace the previous one until the unit is cross-checked.

    A late report is accepted but earns fewer points. A correction keeps the report's original date, so it
    changes no points and is accepted after the cross-check too. The exception is a correction by someone who
    entered the report on the unit's behalf: it may change the date, which that person may have mistyped.
    """
    if refusal := check_publisher(context, data, data.unit):
        return refusal
    if context.event.correction is None:
        refusal = check_reports_open(context, data.unit)
    elif context.event.onbehalfof:
        refusal = _check_restated_date(data, context)
    if refusal:
        return refusal
    if twice := first_duplicate(tuple(evidence.sha256 for evidence in data.evidence)):
        return Refused(Code.OVERLAP, {"what": Fact.OTHER_EVIDENCE, "given": twice})
    for evidence in data.evidence:
        if refusal := _check_evidence_criterion(context, evidence):
            return refusal
    return Recorded()


def validate_report_withdrawn_event(data: u.ReportWithdrawn, context: CycleContext) -> Judgement:
    """Validate a report's withdrawal before the cross-check; the report that it had replaced becomes current again."""
    if refusal := check_publisher(context, data, data.unit) or check_reports_open(
        context, data.unit
    ):
        return refusal
    if context.cycle.report_arrival_time(data.unit, data.kind, context.version) is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.REPORT_OF_KIND(data.kind), "given": data.unit}
        )
    return Recorded()


def validate_evidence_stored_event(data: u.EvidenceStoredV2, context: CycleContext) -> Judgement:
    """
    Validate the record of a stored evidence file, once per file, owner and cycle.

    Only the evidence store at the door (ingestion gateway) publishes it, never the uploader. From judge
    version 2, the cluster's authority may also own files, such as its decisions.
    """
    if context.version > 1 and data.unit == context.shared_cycle_state.authority:
        refusal = check_publisher(context, data)
    else:
        refusal = check_publisher(context, data, data.unit) or check_membership(context, data.unit)
    if refusal:
        return refusal
    if context.event.source != EVIDENCE_STORE_SOURCE:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]},
        )
    if (data.unit, data.evidence.sha256) in context.cycle.evidence:
        return Refused(Code.ALREADY_DONE, {"what": Fact.EVIDENCE(data.evidence.sha256)})
    return _check_evidence_criterion(context, data.evidence) or Recorded()


def validate_evidence_checked_event(data: u.EvidenceChecked, context: CycleContext) -> Judgement:
    """Validate the result of checking the digital signatures in a stored file. It is accepted even after the year is closed."""
    if context.event.source != EVIDENCE_STORE_SOURCE:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]},
        )
    if (data.unit, data.sha256) not in context.cycle.evidence:
        return Refused(
            Code.STATE_FORBIDS,
            {"state": Fact.EVIDENCE(data.sha256), "needed": u.EvidenceStoredV2.word()},
        )
    return Recorded()


def points_for_report_punctuality(context: CycleContext, unit: str, ladder: Ladder) -> Decimal:
    """
    Return the points that *unit* earns for submitting its report on time.

    The argument *ladder* maps the number of days late to points. A unit that has not reported gets the
    minimum.
    """
    arrived = context.cycle.report_arrival_time(unit, ladder.report, context.version)
    if arrived is None:
        return ladder.beyond
    deadline = report_deadline(context.registry, context.shared_cycle_state, ladder.report)
    return points_for_delay(
        ladder, 0 if deadline is None else deadline.days_late(local_day(arrived))
    )


def report_deadline(registry: Registry, frame: Frame, kind: str) -> Deadline | None:
    """Return the year's deadline for reports of *kind*, or ``None`` if the regulation sets none."""
    regulation = regulation_in_force(registry, frame)
    deadlines = Deadlines() if regulation is None else regulation.deadlines
    return deadlines.yearly_report if kind == "yearly" else deadlines.half_year_report


def check_reports_open(context: CycleContext, unit: str) -> Refused | None:
    """
    Refuse to replace or withdraw a report of *unit* after its cross-check or the close of scoring.

    By then, the unit's points may depend on the report's date.
    """
    closed, checked = check_scoring_open(context), check_not_cross_checked(context, unit)
    return (closed or checked) if context.supports_corrections else (checked or closed)


def check_not_cross_checked(context: CycleContext, unit: str) -> Refused | None:
    """
    Refuse the event if the scores of *unit* have already been cross-checked.

    From version 3 of the decision rules, the refusal explains how to proceed.
    """
    if unit not in context.cycle.checks:
        return None
    needed = (
        Fact.CROSS_CHECK_WITHDRAWN_FIRST if context.supports_corrections else Fact.NOT_CROSS_CHECKED
    )
    return state_fault(Fact.CROSS_CHECKED(unit), needed(unit))


def _check_restated_date(data: u.ReportSubmittedV3, context: CycleContext) -> Refused | None:
    """
    Refuse to change a report's submission date once other results depend on that date.

    The date can determine the unit's cross-checked points for punctuality, and can break ties in the ranking.
    """
    arrived = context.cycle.report_arrival_time(data.unit, data.kind, context.version)
    if arrived is None or local_day(arrived) == context.day:
        return None
    rulebook = context.shared_cycle_state.rulebook
    deadline = report_deadline(context.registry, context.shared_cycle_state, data.kind)
    changes_points = deadline is not None and any(
        points_for_delay(line.ladder, deadline.days_late(context.day))
        != points_for_report_punctuality(context, data.unit, line.ladder)
        for line in (rulebook.scoring.lines.values() if rulebook else ())
        if line.ladder is not None and line.ladder.report == data.kind
    )
    return check_reports_open(context, data.unit) if changes_points else check_scoring_open(context)


def _check_evidence_criterion(context: CycleContext, evidence: Evidence) -> Refused | None:
    rulebook = context.shared_cycle_state.rulebook
    if (
        evidence.criterion is None
        or rulebook is None
        or evidence.criterion in rulebook.scoring.lines
    ):
        return None
    return Refused(Code.CRITERION_UNKNOWN, {"criterion": evidence.criterion})
