"""The dossier (*hồ sơ*) of a proposed unit up to its appraisal, and the cluster's report."""

from __future__ import annotations

from datetime import date

from services.ballots.domain.decisions import Dossier
from services.ballots.domain.event_context import Matter, day_fault, deadline_fault, unfounded
from thidua.contracts import ballots as b
from thidua.contracts.base import Deadline
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.working_days import add_working_days, unpublished_year
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_dossier_submitted(data: b.DossierSubmitted, matter: Matter) -> Judgement:
    """A unit sends one dossier for titles it is proposed for; its postmark says whether in time."""
    for title in data.titles:
        if (data.unit, title) not in matter.cycle.proposed:
            return unfounded(data.unit, title, b.ProposalRecorded.word())
    if data.unit in matter.decisions.dossiers:
        return Refused(Code.ALREADY_DONE, {"what": Fact.DOSSIER_OF(data.unit)})
    return Recorded()


def judge_dossier_received(data: b.DossierReceived, matter: Matter) -> Judgement:
    """The authority attests postmark and arrival once, of a late dossier too."""
    dossier = _dossier(data.unit, matter)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.received_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierReceived.word(), data.unit)}
        )
    if data.postmark > data.received_on:
        facts = {"given": str(data.postmark), "expected": Fact.DAY_OR_EARLIER(data.received_on)}
        return Refused(Code.DATE_INVALID, facts)
    return day_fault(matter, data.received_on) or day_fault(matter, data.postmark) or Recorded()


def judge_dossier_returned(data: b.DossierReturned, matter: Matter) -> Judgement:
    """The authority asks for what is missing; to be late with that is a fact, no fault."""
    dossier = _received(data.unit, matter)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierReturned.word(), data.unit)}
        )
    if dossier.result is not None:
        return state_fault(b.DossierAppraised.word(), b.DossierReceived.word())
    return Recorded()


def judge_dossier_completed(data: b.DossierCompleted, matter: Matter) -> Judgement:
    """The unit completes what was returned, within the regulation's working days of the return."""
    dossier = _received(data.unit, matter)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is None:
        return state_fault(b.DossierReceived.word(), b.DossierReturned.word())
    limit = completion_limit(dossier.returned_on, matter)
    if (
        limit is None
        or matter.day <= limit
        or _calendar_missing(dossier.returned_on, limit, matter)
    ):
        return Recorded()
    return _too_late_to_complete(limit, matter)


def judge_dossier_appraised(data: b.DossierAppraised, matter: Matter) -> Judgement:
    """
    The result of the appraisal; a changed one needs a reason, as does "not qualified".

    While the unit may still complete a returned dossier there is none, nor before the holidays of that time
    are published; once it failed to, or was late in the first place, the dossier cannot be qualified.
    """
    dossier = _received(data.unit, matter)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.result == data.result:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EVENT_NAMED(b.DossierAppraised.word(), data.unit)}
        )
    if data.reason is None and (data.result == "not-qualified" or dossier.result is not None):
        return Refused(Code.REASON_REQUIRED, {})
    if fault := _incomplete(dossier, data, matter):
        return fault
    if data.result == "qualified":
        return _lateness(dossier, matter) or Recorded()
    if any(code == data.unit for code, _ in matter.decisions.awards):
        return state_fault(b.AwardDecided.word(), b.AwardRevoked.word())
    return Recorded()


def completion_limit(returned_on: date, matter: Matter) -> date | None:
    """The last day to complete a dossier returned on that day; ``None`` without a regulation."""
    if matter.regulation is None:
        return None
    within = matter.regulation.working_days.complete_within
    registry = matter.registry
    return add_working_days(returned_on, within, registry.holidays(), registry.worked_days())


def judge_cluster_report_submitted(data: b.ClusterReportSubmitted, matter: Matter) -> Judgement:
    """
    The chair's report with the ranking in force, which must be approved.

    The first one keeps the deadline; a later one, of a corrected ranking, replaces it at any time.
    """
    current = matter.considered.ranking.version if matter.considered.ranking is not None else None
    if current is None or matter.cycle.approved is None:
        open_ranking = Fact.RANKING_VERSION_NOT_APPROVED
        state = Fact.RANKING_NOT_APPROVED if current is None else open_ranking(current)
        return state_fault(state, b.RankingApproved.word())
    if data.ranking != current:
        facts = {"given": data.ranking, "expected": current}
        return Refused(Code.RANKING_OUTDATED, facts)
    if matter.cycle.approved != current:
        return state_fault(
            Fact.RANKING_VERSION_APPROVED(matter.cycle.approved),
            Fact.RANKING_VERSION_APPROVED(current),
        )
    reported = matter.decisions.reported
    if reported == data.ranking:
        return Refused(Code.ALREADY_DONE, {"what": Fact.CLUSTER_REPORT_OF_RANKING(current)})
    deadline = matter.regulation.deadlines.cluster_report if matter.regulation is not None else None
    return (deadline_fault(deadline, matter.day) if reported is None else None) or Recorded()


def _dossier(unit: str, matter: Matter) -> Dossier | Refused:
    dossier = matter.decisions.dossiers.get(unit)
    return state_fault(Fact.NO_DOSSIER, b.DossierSubmitted.word()) if dossier is None else dossier


def _received(unit: str, matter: Matter) -> Dossier | Refused:
    dossier = _dossier(unit, matter)
    if isinstance(dossier, Dossier) and dossier.received_on is None:
        return state_fault(b.DossierSubmitted.word(), b.DossierReceived.word())
    return dossier


def _incomplete(dossier: Dossier, data: b.DossierAppraised, matter: Matter) -> Refused | None:
    if dossier.returned_on is None:
        return None
    limit = completion_limit(dossier.returned_on, matter)
    if limit is None or matter.day <= limit:
        return state_fault(b.DossierReturned.word(), b.DossierCompleted.word())
    if year := _calendar_missing(dossier.returned_on, limit, matter):
        return state_fault(b.DossierReturned.word(), Fact.CALENDAR_OF_YEAR(year))
    return _too_late_to_complete(limit, matter) if data.result == "qualified" else None


def _calendar_missing(returned_on: date, limit: date, matter: Matter) -> int | None:
    """The year whose holidays must be published before it can be said that *limit* has passed."""
    # The first version took every weekday of such a year for a working day.
    if matter.version == 1:
        return None
    return unpublished_year(returned_on, limit, matter.registry.calendars)


def _too_late_to_complete(limit: date, matter: Matter) -> Refused:
    within = matter.regulation.working_days.complete_within if matter.regulation is not None else 0
    facts = Deadline(date=limit, kind="at-latest").passed(str(matter.day))
    return Refused(
        Code.DEADLINE_PASSED, {**facts, "rule": f"{facts['rule']}, {within} working days"}
    )


def _lateness(dossier: Dossier, matter: Matter) -> Refused | None:
    """The refusal of a dossier that is late by the day that counts, postmark or arrival."""
    deadline = matter.regulation.deadlines.dossier if matter.regulation is not None else None
    if deadline is None:
        return None
    day = dossier.postmark if deadline.counts == "sent" else dossier.received_on
    return deadline_fault(deadline, day)
