"""Rules for a proposed unit's award dossier (*hồ sơ*), from submission to appraisal, and for the cluster's report."""

from __future__ import annotations

from datetime import date

from services.ballots.domain.decisions import Dossier
from services.ballots.domain.event_context import (
    EventContext,
    check_past_date,
    check_scoring_closed,
    missing_prerequisites_refusal,
)
from thidua.contracts import ballots as b
from thidua.contracts.base import Deadline
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.deadlines import missed_deadline_refusal
from thidua.deciding.working_days import add_working_days, unpublished_year
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_dossier_submitted_event(data: b.DossierSubmitted, context: EventContext) -> Judgement:
    """
    Validate a unit's single dossier, which may only cover titles for which the unit is proposed.

    Lateness is not checked here, because it depends on the postmark that the authority records.
    """
    for title in data.titles:
        if (data.unit, title) not in context.cycle.proposed_unit_titles:
            return missing_prerequisites_refusal(data.unit, title, b.ProposalRecorded.word())
    if data.unit in context.decisions.dossiers:
        return Refused(Code.ALREADY_DONE, {"what": Fact.DOSSIER_OF(data.unit)})
    return Recorded()


def validate_dossier_received_event(data: b.DossierReceived, context: EventContext) -> Judgement:
    """
    Validate the authority's record of when a dossier was posted and received.

    The receipt is recorded only once. It is accepted even if the dossier is late.
    """
    dossier = _find_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.received_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierReceived.word(), data.unit)}
        )
    if data.postmark > data.received_on:
        facts = {"given": str(data.postmark), "expected": Fact.DAY_OR_EARLIER(data.received_on)}
        return Refused(Code.DATE_INVALID, facts)
    return (
        check_past_date(context, data.received_on)
        or check_past_date(context, data.postmark)
        or Recorded()
    )


def validate_dossier_returned_event(data: b.DossierReturned, context: EventContext) -> Judgement:
    """
    Validate the authority's return of an incomplete dossier to its unit.

    The return is accepted even if the authority has exceeded its own time limit.
    """
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierReturned.word(), data.unit)}
        )
    if dossier.result is not None:
        return state_fault(b.DossierAppraised.word(), b.DossierReceived.word())
    return Recorded()


def validate_dossier_completed_event(data: b.DossierCompleted, context: EventContext) -> Judgement:
    """Check that a unit completes its returned dossier within the working days that the regulation allows."""
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is None:
        return state_fault(b.DossierReceived.word(), b.DossierReturned.word())
    limit = dossier_completion_deadline(dossier.returned_on, context)
    if (
        limit is None
        or context.event.correction is not None
        or context.day <= limit
        or _year_without_holiday_calendar(dossier.returned_on, limit, context)
    ):
        return Recorded()
    return _late_completion_refusal(limit, context)


def validate_dossier_appraised_event(data: b.DossierAppraised, context: EventContext) -> Judgement:
    """
    Validate the appraisal of a dossier; a changed result or "not qualified" requires a reason.

    A returned dossier cannot be appraised while the unit may still complete it, or before the holidays for
    that period are published. A dossier that was submitted late or not completed in time cannot qualify.
    """
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.result == data.result:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierAppraised.word(), data.unit)}
        )
    if data.reason is None and (data.result == "not-qualified" or dossier.result is not None):
        return Refused(Code.REASON_REQUIRED, {})
    if refusal := _check_returned_dossier_completed(dossier, data, context):
        return refusal
    if data.result == "qualified":
        return check_submitted_in_time(dossier, context) or Recorded()
    if any(code == data.unit for code, _ in context.decisions.awards):
        return state_fault(b.AwardDecided.word(), b.AwardRevoked.word())
    return Recorded()


def dossier_completion_deadline(returned_on: date, context: EventContext) -> date | None:
    """
    Return the last day on which a unit may complete a dossier that was sent back on *returned_on*.

    Return ``None`` if the year has no regulation to set the time limit.
    """
    if context.regulation is None:
        return None
    within = context.regulation.working_days.complete_within
    registry = context.registry
    return add_working_days(returned_on, within, registry.holidays(), registry.worked_days())


def validate_cluster_report_submitted_event(
    data: b.ClusterReportSubmitted, context: EventContext
) -> Judgement:
    """
    Validate the cluster's report, which must cite the current, approved ranking.

    Only the first report must meet the deadline. A report on a corrected ranking may replace it at any time.
    """
    if refusal := check_scoring_closed(context.cycle):
        return refusal
    current = context.eligibility_facts.ranking_version
    if current is None or context.cycle.approved is None:
        open_ranking = Fact.RANKING_VERSION_NOT_APPROVED
        state = Fact.RANKING_NOT_APPROVED if current is None else open_ranking(current)
        return state_fault(state, b.RankingApproved.word())
    if data.ranking != current:
        facts = {"given": data.ranking, "expected": current}
        return Refused(Code.RANKING_OUTDATED, facts)
    if context.cycle.approved != current:
        return state_fault(
            Fact.RANKING_VERSION_APPROVED(context.cycle.approved),
            Fact.RANKING_VERSION_APPROVED(current),
        )
    reported = context.decisions.reported
    if reported == data.ranking:
        return Refused(Code.ALREADY_DONE, {"what": Fact.CLUSTER_REPORT_OF_RANKING(current)})
    if reported is not None or context.event.correction is not None:
        return Recorded()
    return missed_deadline_refusal(context.regulation, "cluster_report", context.day) or Recorded()


def _find_dossier(unit: str, context: EventContext) -> Dossier | Refused:
    dossier = context.decisions.dossiers.get(unit)
    return state_fault(Fact.NO_DOSSIER, b.DossierSubmitted.word()) if dossier is None else dossier


def _find_received_dossier(unit: str, context: EventContext) -> Dossier | Refused:
    dossier = _find_dossier(unit, context)
    if isinstance(dossier, Dossier) and dossier.received_on is None:
        return state_fault(b.DossierSubmitted.word(), b.DossierReceived.word())
    return dossier


def _check_returned_dossier_completed(
    dossier: Dossier, data: b.DossierAppraised, context: EventContext
) -> Refused | None:
    if dossier.returned_on is None:
        return None
    limit = dossier_completion_deadline(dossier.returned_on, context)
    if limit is None or context.day <= limit:
        return state_fault(b.DossierReturned.word(), b.DossierCompleted.word())
    if year := _year_without_holiday_calendar(dossier.returned_on, limit, context):
        return state_fault(b.DossierReturned.word(), Fact.CALENDAR_OF_YEAR(year))
    return _late_completion_refusal(limit, context) if data.result == "qualified" else None


def _year_without_holiday_calendar(
    returned_on: date, limit: date, context: EventContext
) -> int | None:
    """
    Return the year whose holiday calendar is still needed to calculate a working-day deadline.

    Unpublished holidays could postpone the deadline given as *limit*. Return ``None`` if no calendar is
    missing.
    """
    # Judge version 1 treated every weekday of a year without a calendar as a working day.
    if context.version == 1:
        return None
    return unpublished_year(returned_on, limit, context.registry.calendars)


def _late_completion_refusal(limit: date, context: EventContext) -> Refused:
    within = (
        context.regulation.working_days.complete_within if context.regulation is not None else 0
    )
    facts = Deadline(date=limit, kind="at-latest").passed(str(context.day))
    return Refused(
        Code.DEADLINE_PASSED, {**facts, "rule": f"{facts['rule']}, {within} working days"}
    )


def check_submitted_in_time(dossier: Dossier, context: EventContext) -> Refused | None:
    """Refuse a dossier that missed the deadline, by its postmark or receipt date as the regulation specifies."""
    deadline = context.regulation.deadlines.dossier if context.regulation is not None else None
    if deadline is None:
        return None
    day = dossier.postmark if deadline.counts == "sent" else dossier.received_on
    return missed_deadline_refusal(context.regulation, "dossier", day)
