"""The judge of the units service: calls the one function that decides about each type of event."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, assert_never, cast

from services.units.domain import (
    classes,
    clusters,
    crosscheck,
    departments,
    keys,
    log,
    papers,
    periods,
    persons,
    protests,
    ranking,
    regulation,
    reports,
    rulebook,
    sheets,
    year,
)
from services.units.domain.event_context import (
    CycleCase,
    RegistryCase,
    cycle_case,
    registry_case,
    registry_fault,
)
from services.units.domain.offers import offers
from services.units.domain.state import BELIEVED, Cycle, evolve, start
from thidua.contracts import classes as c
from thidua.contracts import units as u
from thidua.contracts.base import OwnEvent
from thidua.deciding import Judge, Judgement, Own, Recorded, View, naming_officers, role_required
from thidua.deciding.judge_versions import NEWEST

if TYPE_CHECKING:
    from datetime import datetime

    from thidua.contracts import Event


def judge(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """The judgement on an event; every event in every state gets one."""
    data = cast("u.UnitsEvent", event.data)
    if isinstance(data, u.RegistryEvent):
        case = registry_case(event, view, rx)
        return registry_fault(case) or _registry(data, case, view)
    year_case = cycle_case(event, view, rx)
    judgement = _cycle(data, year_case, view)
    if isinstance(judgement, Recorded):
        return judgement
    return naming_officers(
        judgement,
        year_case.registry,
        year_case.frame,
        year_case.before,
        year_case.day,
        view.version,
    )


def _registry(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsRegistryEvent, case: RegistryCase, view: View[Cycle]
) -> Judgement:
    match data:
        case u.LogOpened():
            return log.log_opened(data, case)
        case u.LogRestored():
            return log.log_restored(data, case)
        case u.JudgeActivatedV2():
            return log.judge_activated(data, case)
        case u.ClockAdvanced():
            return log.clock_advanced(data, case)
        case u.ClockCorrected():
            return log.clock_corrected(case)
        case u.AuthorityEstablished():
            return log.authority_established(data, case)
        case u.CalendarPublishedV2():
            return regulation.calendar_published(data, case)
        case u.BaseSalarySet():
            return regulation.base_salary_set(data, case)
        case u.RegulationIssuedV2():
            return regulation.regulation_issued(data, case, view)
        case u.DossierRequirementsSet():
            return regulation.dossier_requirements_set(data, case)
        case u.UnitRegisteredV2():
            return departments.unit_registered(data, case)
        case u.UnitRenamedV2():
            return departments.unit_renamed(data, case)
        case u.LetterheadSet():
            return departments.letterhead_set(data, case)
        case u.UnitMerged():
            return departments.unit_merged(data, case)
        case u.UnitSplit():
            return departments.unit_split(data, case)
        case u.UnitDissolved():
            return departments.unit_dissolved(data, case)
        case u.KeyRegisteredV2():
            return keys.key_registered(data, case)
        case u.KeyRotated():
            return keys.key_rotated(data, case)
        case u.KeyRevoked():
            return keys.key_revoked(data, case)
        case u.DelegateAppointed():
            return keys.delegate_appointed(data, case)
        case u.PersonalDataErased():
            return persons.personal_data_erased(data, case, view)
        case u.AccessGranted():
            return keys.access_granted(data, case)
        case u.AccessRevoked():
            return keys.access_revoked(data, case)
        case u.ClusterFormed():
            return clusters.cluster_formed(data, case)
        case u.ClusterOrganised():
            return clusters.cluster_organised(data, case)
        case u.MembershipStarted():
            return clusters.membership_started(data, case)
        case u.MembershipEnded():
            return clusters.membership_ended(data, case)
        case _:
            assert_never(data)


def _cycle(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsCycleEvent, case: CycleCase, view: View[Cycle]
) -> Judgement:
    match data:
        case u.CycleOpened():
            return year.cycle_opened(case)
        case u.CycleClosed():
            return year.cycle_closed(case)
        case u.RulebookAdoptedV2():
            return rulebook.rulebook_adopted(data, case)
        case u.ExceptionGranted():
            return year.exception_granted(data, case)
        case u.UnitSuspended():
            return year.unit_suspended(data, case)
        case u.SuspensionLifted():
            return year.suspension_lifted(data, case)
        case u.ParticipationRegistered():
            return year.participation_registered(data, case)
        case u.ReportSubmittedV2():
            return reports.report_submitted(data, case)
        case u.ReportWithdrawn():
            return reports.report_withdrawn(data, case)
        case u.PeriodReported():
            return periods.period_reported(data, case)
        case u.EvidenceStoredV2():
            return reports.evidence_stored(data, case)
        case u.ScoreSheetSubmittedV2():
            return sheets.score_sheet_submitted(data, case)
        case u.CrossCheckPlanned():
            return crosscheck.cross_check_planned(data, case)
        case u.CrossCheckRecordedV2():
            return crosscheck.cross_check_recorded(data, case)
        case u.PointsAdjusted():
            return sheets.points_adjusted(data, case)
        case u.ScoreProtestedV2():
            return protests.score_protested(data, case)
        case u.ProtestResolved():
            return protests.protest_resolved(data, case)
        case u.ScoringClosed():
            return ranking.scoring_closed(data, case, view)
        case OwnEvent():
            return role_required(data.ROLES, frozenset())
        case u.ScoreCorrectedV2():
            return ranking.score_corrected(data, case, view)
        case u.MidYearReviewHeld():
            return year.mid_year_review_held(data, case)
        case u.PaperAttached():
            return papers.paper_attached(data, case)
        case c.ClassesAdopted():
            return classes.classes_adopted(data, case)
        case c.UnitClassed():
            return classes.unit_classed(data, case)
        case _:
            assert_never(data)


def due(_view: View[Cycle], _subject: str, _rx: datetime) -> tuple[Own, ...]:
    """Always empty: deadlines only refuse late events, and the ranking is recorded together with the end of scoring."""
    return ()


def alarm(_view: View[Cycle], _subject: str) -> datetime | None:
    """Always ``None``: nothing becomes due by time alone."""
    return None


def over(cycle: Cycle) -> bool:
    """Whether the authority has closed the year."""
    return cycle.frame.closed


JUDGE: Final = Judge("units", NEWEST, start, judge, evolve, due, alarm, BELIEVED, offers, over)
