"""The judge (decider) of the units service: dispatches each event type to the function that validates it."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final, assert_never, cast

from services.units.domain import (
    classes,
    clusters,
    crosscheck,
    cycle_lifecycle,
    departments,
    erasure,
    invitations,
    keys,
    log_administration,
    periods,
    protests,
    ranking,
    recording,
    registry_remedies,
    regulation,
    remedies,
    reports,
    reviews,
    rulebook,
    score_sheets,
    shared_units,
    signed_documents,
    takedowns,
)
from services.units.domain.event_context import (
    CycleContext,
    RegistryContext,
    check_registry_publisher,
    cycle_context,
    registry_context,
)
from services.units.domain.offers import available_actions
from services.units.domain.state import TRACKED_EVENTS, Cycle, evolve_cycle_state, initial_cycle
from thidua.contracts import classes as c
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import OwnEvent
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding import (
    Judge,
    Judgement,
    Own,
    Recorded,
    Refused,
    View,
    naming_officers,
    role_required,
)
from thidua.deciding._recording import with_on_behalf_recording
from thidua.deciding.corrections import check_correction_allowed
from thidua.deciding.judge_versions import NEWEST

if TYPE_CHECKING:
    from datetime import datetime

    from thidua.contracts import Event


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse *event*.

    Every event gets one of these two results, whatever the current state.
    """
    if refusal := check_correction_allowed(event):
        return refusal
    data = cast("u.UnitsEvent", event.data)
    if isinstance(data, u.RegistryEvent):
        context = registry_context(event, view, rx)
        decision = (
            check_registry_publisher(context)
            or shared_units.check_other_authorities_units(context)
            or _judge_registry_change(data, context, view)
        )
        if isinstance(decision, Refused):
            return decision
        return Recorded((*decision.follows, *shared_units.shared_unit_update_events(context)))
    year_context = cycle_context(event, view, rx)
    checked = (
        year_context
        if event.correction is None
        else remedies.correction_context(data, year_context)
    )
    judgement = checked if isinstance(checked, Refused) else _judge_cycle_event(data, checked, view)
    if isinstance(judgement, Recorded):
        return judgement
    return naming_officers(
        judgement,
        year_context.registry,
        year_context.shared_cycle_state,
        year_context.before,
        year_context.day,
        view.version,
    )


def _judge_registry_change(
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    """
    Decide whether to record or refuse a registry event, which may be a correction of an earlier one.

    An amended regulation or cluster organisation is refused if it would contradict a published ranking.
    """
    if context.event.correction is not None:
        rule = partial(_judge_registry_event, data, view=view)
        return registry_remedies.judge_correction(data, context, view, rule)
    judgement = _judge_registry_event(data, context, view)
    is_amendment = type(data) in {u.RegulationIssuedV3, u.ClusterOrganised}
    if is_amendment and isinstance(judgement, Recorded) and context.version >= Withdrawal.SINCE:
        return (
            registry_remedies.check_published_rankings_unaffected(data, context, view) or judgement
        )
    return judgement


def _judge_registry_event(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    match data:
        case u.LogOpened():
            return log_administration.judge_log_opened(data, context)
        case u.LogRestored():
            return log_administration.judge_log_restored(data, context)
        case u.JudgeActivatedV2():
            return log_administration.judge_version_activated(data, context)
        case u.ClockAdvanced():
            return log_administration.judge_clock_advanced(data, context)
        case u.ClockCorrected():
            return log_administration.judge_clock_corrected(context)
        case u.AuthorityEstablished():
            return log_administration.judge_authority_established(data, context)
        case u.CalendarPublishedV2():
            return regulation.judge_calendar_published(data, context)
        case u.BaseSalarySet():
            return regulation.judge_base_salary_change(data, context)
        case u.RegulationIssuedV3():
            return regulation.judge_regulation_issued(data, context, view)
        case u.DossierRequirementsSet():
            return regulation.judge_dossier_requirements_change(data, context)
        case u.UnitRegisteredV2():
            return departments.judge_unit_registered(data, context)
        case u.UnitRenamedV2():
            return departments.judge_unit_renamed(data, context)
        case u.AwardImported():
            return departments.judge_award_imported(data, context)
        case u.LetterheadSet():
            return departments.judge_letterhead_change(data, context)
        case u.UnitMerged():
            return departments.judge_unit_merged(data, context)
        case u.UnitSplit():
            return departments.judge_unit_split(data, context)
        case u.UnitDissolved():
            return departments.judge_unit_dissolved(data, context)
        case u.KeyRegisteredV2():
            return keys.judge_key_registered(data, context)
        case u.KeyRotated():
            return keys.judge_key_rotated(data, context)
        case u.KeyRevoked():
            return keys.judge_key_revoked(data, context)
        case u.InvitationIssued():
            return invitations.judge_invitation_issued(data, context)
        case u.InvitationAccepted():
            return invitations.judge_invitation_accepted(data, context)
        case u.InvitationRevoked():
            return invitations.judge_invitation_revoked(data, context)
        case u.ReadTokenIssued():
            return keys.judge_read_token_issued(data, context)
        case u.ReadTokenRevoked():
            return keys.judge_read_token_revoked(data, context)
        case u.DelegateAppointed():
            return keys.judge_delegate_appointed(data, context)
        case u.PersonalDataErased():
            return erasure.judge_personal_data_erased(data, context, view)
        case u.TextWithheld():
            return takedowns.judge_text_takedown(data, context)
        case u.FileTakenDown():
            return takedowns.judge_file_taken_down(data, context)
        case u.AccessGranted():
            return keys.judge_access_granted(data, context)
        case u.AccessRevoked():
            return keys.judge_access_revoked(data, context)
        case u.ClusterFormed():
            return clusters.judge_cluster_formed(data, context)
        case u.ClusterOrganised():
            return clusters.judge_cluster_organisation_settings(data, context)
        case u.UnitShared():
            return shared_units.judge_unit_shared_with_authority(data, context)
        case u.UnitReferenced() | u.UnitReferenceEnded():
            return role_required(data.ROLES, frozenset())
        case u.MembershipStarted():
            return clusters.judge_membership_started(data, context)
        case u.MembershipEnded():
            return clusters.judge_membership_ended(data, context)
        case u.RegistryEventWithdrawn():
            return registry_remedies.judge_withdrawal(data, context, view)
        case _:
            assert_never(data)


def _judge_cycle_event(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsCycleEvent, context: CycleContext, view: View[Cycle]
) -> Judgement:
    match data:
        case u.CycleOpened():
            return cycle_lifecycle.judge_cycle_opened(context)
        case u.CycleClosed():
            return cycle_lifecycle.judge_cycle_closed(context)
        case u.RulebookAdoptedV3():
            return rulebook.judge_rulebook_adopted(data, context)
        case u.DeadlineExtended():
            return regulation.judge_deadline_extended(data, context)
        case u.ExceptionGranted():
            return cycle_lifecycle.judge_exception_granted(data, context)
        case u.UnitSuspended():
            return cycle_lifecycle.judge_unit_suspended(data, context)
        case u.SuspensionLifted():
            return cycle_lifecycle.judge_suspension_lifted(data, context)
        case u.ParticipationRegistered():
            return cycle_lifecycle.judge_participation_registered(data, context)
        case u.ReportSubmittedV3():
            return reports.judge_report_submitted(data, context)
        case u.ReportWithdrawn():
            return reports.judge_report_withdrawn(data, context)
        case u.PeriodReportedV2():
            return periods.judge_periodic_report(data, context)
        case u.EvidenceStoredV2():
            return reports.judge_evidence_stored(data, context)
        case u.EvidenceChecked():
            return reports.judge_evidence_checked(data, context)
        case u.EvidenceDeleted():
            return takedowns.judge_evidence_deleted(data, context)
        case u.ScoreSheetSubmittedV3():
            return score_sheets.judge_score_sheet_submitted(data, context)
        case u.CrossCheckPlanned():
            return crosscheck.judge_cross_check_planned(data, context)
        case u.CrossCheckRecordedV3():
            return crosscheck.judge_cross_check_recorded(data, context)
        case u.PointsAdjusted():
            return score_sheets.judge_points_adjusted(data, context)
        case u.ScoreProtestedV3():
            return protests.judge_score_protest(data, context)
        case s.AdjustmentProtested():
            return protests.judge_adjustment_protest(data, context)
        case s.BonusApproved():
            return reviews.judge_bonus_approved(data, context)
        case s.ScoreReviewed():
            return reviews.judge_score_reviewed(data, context, view)
        case s.PointsDeducted():
            return reviews.judge_points_deducted(data, context, view)
        case u.ProtestResolved():
            return protests.judge_protest_resolved(data, context)
        case u.ScoringClosed():
            return ranking.judge_scoring_closed(data, context, view)
        case OwnEvent():
            return role_required(data.ROLES, frozenset())
        case u.ScoreCorrectedV3():
            return ranking.judge_score_corrected(data, context, view)
        case u.MidYearReviewHeld():
            return cycle_lifecycle.judge_mid_year_review_held(data, context)
        case u.PaperAttached():
            return signed_documents.judge_signed_document_attached(data, context)
        case c.ClassesAdopted():
            return classes.judge_performance_classes_adopted(data, context)
        case c.UnitClassed():
            return classes.judge_unit_classification(data, context)
        case r.RecordingGranted():
            return recording.judge_recording_permission_granted(data, context)
        case r.RecordingEnded():
            return recording.judge_recording_permission_ended(data, context)
        case r.RecordConfirmed() | r.RecordDisputed():
            return recording.judge_record_response(data, context)
        case r.DisputeAnswered():
            return recording.judge_dispute_answered(data, context)
        case u.CycleEventWithdrawn():
            return remedies.judge_withdrawal(data, context, view)
        case _:
            assert_never(data)


def due_derived_events(_view: View[Cycle], _subject: str, _rx: datetime) -> tuple[Own, ...]:
    """
    Return an empty tuple, because the units service never derives events on its own initiative.

    Deadlines only cause late events to be refused, and the ranking is recorded together with the close of
    scoring.
    """
    return ()


def next_timer_deadline(_view: View[Cycle], _subject: str) -> datetime | None:
    """Return ``None``: the units service has no time-triggered events."""
    return None


def is_cycle_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the cycle."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        "units",
        NEWEST,
        initial_cycle,
        judge_event,
        evolve_cycle_state,
        due_derived_events,
        next_timer_deadline,
        TRACKED_EVENTS,
        available_actions,
        is_cycle_closed,
    )
)
