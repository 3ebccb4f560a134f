"""The judge (decider) of the units service: dispatches each event type to the function that validates it."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final, assert_never, cast

from services.units.domain import classes, erasure, periods, recording, remedies, reports, takedowns
from services.units.domain import evidence as signed_documents
from services.units.domain import log as log_administration
from services.units.domain import year as cycle_lifecycle
from services.units.domain.event_context import (
    CycleContext,
    RegistryContext,
    check_registry_publisher,
    cycle_context,
    registry_context,
)
from services.units.domain.keys import invitations
from services.units.domain.keys import signing_keys as keys
from services.units.domain.offers import available_actions
from services.units.domain.registry import clusters, departments, shared_units
from services.units.domain.registry import remedies as registry_remedies
from services.units.domain.rulebook import adoption as rulebook
from services.units.domain.rulebook import regulation
from services.units.domain.scoring import crosscheck, protests, ranking, reviews, score_sheets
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
            or _validate_registry_change(data, context, view)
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
    judgement = (
        checked if isinstance(checked, Refused) else _validate_cycle_event(data, checked, view)
    )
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


def _validate_registry_change(
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    """
    Decide whether to record or refuse a registry event, which may be a correction of an earlier one.

    An amended regulation or cluster organisation is refused if it would contradict a published ranking.
    """
    if context.event.correction is not None:
        rule = partial(_validate_registry_event, data, view=view)
        return registry_remedies.judge_correction(data, context, view, rule)
    judgement = _validate_registry_event(data, context, view)
    is_amendment = type(data) in {u.RegulationIssuedV3, u.ClusterOrganised}
    if is_amendment and isinstance(judgement, Recorded) and context.version >= Withdrawal.SINCE:
        return (
            registry_remedies.check_published_rankings_unaffected(data, context, view) or judgement
        )
    return judgement


def _validate_registry_event(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsRegistryEvent, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    match data:
        case u.LogOpened():
            return log_administration.validate_log_opened_event(data, context)
        case u.LogRestored():
            return log_administration.validate_log_restored_event(data, context)
        case u.JudgeActivatedV2():
            return log_administration.validate_rules_version_activated_event(data, context)
        case u.ClockAdvanced():
            return log_administration.validate_clock_advanced_event(data, context)
        case u.ClockCorrected():
            return log_administration.validate_clock_corrected_event(context)
        case u.AuthorityEstablished():
            return log_administration.validate_authority_established_event(data, context)
        case u.CalendarPublishedV2():
            return regulation.validate_calendar_published_event(data, context)
        case u.BaseSalarySet():
            return regulation.validate_base_salary_change(data, context)
        case u.RegulationIssuedV3():
            return regulation.validate_regulation_issued_event(data, context, view)
        case u.DossierRequirementsSet():
            return regulation.validate_dossier_requirements_change(data, context)
        case u.UnitRegisteredV2():
            return departments.validate_unit_registered_event(data, context)
        case u.UnitRenamedV2():
            return departments.validate_unit_renamed_event(data, context)
        case u.AwardImported():
            return departments.validate_award_imported_event(data, context)
        case u.LetterheadSet():
            return departments.validate_letterhead_change(data, context)
        case u.UnitMerged():
            return departments.validate_unit_merged_event(data, context)
        case u.UnitSplit():
            return departments.validate_unit_split_event(data, context)
        case u.UnitDissolved():
            return departments.validate_unit_dissolved_event(data, context)
        case u.KeyRegisteredV2():
            return keys.validate_key_registered_event(data, context)
        case u.KeyRotated():
            return keys.validate_key_rotated_event(data, context)
        case u.KeyRevoked():
            return keys.validate_key_revoked_event(data, context)
        case u.InvitationIssued():
            return invitations.validate_invitation_issued_event(data, context)
        case u.InvitationAccepted():
            return invitations.validate_invitation_accepted_event(data, context)
        case u.InvitationRevoked():
            return invitations.validate_invitation_revoked_event(data, context)
        case u.ReadTokenIssued():
            return keys.validate_read_token_issued_event(data, context)
        case u.ReadTokenRevoked():
            return keys.validate_read_token_revoked_event(data, context)
        case u.DelegateAppointed():
            return keys.validate_delegate_appointed_event(data, context)
        case u.PersonalDataErased():
            return erasure.validate_personal_data_erased_event(data, context, view)
        case u.TextWithheld():
            return takedowns.validate_text_takedown(data, context)
        case u.FileTakenDown():
            return takedowns.validate_file_taken_down_event(data, context)
        case u.AccessGranted():
            return keys.validate_access_granted_event(data, context)
        case u.AccessRevoked():
            return keys.validate_access_revoked_event(data, context)
        case u.ClusterFormed():
            return clusters.validate_cluster_formed_event(data, context)
        case u.ClusterOrganised():
            return clusters.validate_cluster_organisation_settings(data, context)
        case u.UnitShared():
            return shared_units.validate_unit_shared_with_authority_event(data, context)
        case u.UnitReferenced() | u.UnitReferenceEnded():
            return role_required(data.ROLES, frozenset())
        case u.MembershipStarted():
            return clusters.validate_membership_started_event(data, context)
        case u.MembershipEnded():
            return clusters.validate_membership_ended_event(data, context)
        case u.RegistryEventWithdrawn():
            return registry_remedies.judge_withdrawal(data, context, view)
        case _:
            assert_never(data)


def _validate_cycle_event(  # noqa: C901, PLR0911, PLR0912 - one line per event
    data: u.UnitsCycleEvent, context: CycleContext, view: View[Cycle]
) -> Judgement:
    match data:
        case u.CycleOpened():
            return cycle_lifecycle.validate_cycle_opened_event(context)
        case u.CycleClosed():
            return cycle_lifecycle.validate_cycle_closed_event(context)
        case u.RulebookAdoptedV3():
            return rulebook.validate_rulebook_adopted_event(data, context)
        case u.DeadlineExtended():
            return regulation.validate_deadline_extended_event(data, context)
        case u.ExceptionGranted():
            return cycle_lifecycle.validate_rule_exemption_granted_event(data, context)
        case u.UnitSuspended():
            return cycle_lifecycle.validate_unit_suspended_event(data, context)
        case u.SuspensionLifted():
            return cycle_lifecycle.validate_suspension_lifted_event(data, context)
        case u.ParticipationRegistered():
            return cycle_lifecycle.validate_participation_registered_event(data, context)
        case u.ReportSubmittedV3():
            return reports.validate_report_submitted_event(data, context)
        case u.ReportWithdrawn():
            return reports.validate_report_withdrawn_event(data, context)
        case u.PeriodReportedV2():
            return periods.validate_periodic_report(data, context)
        case u.EvidenceStoredV2():
            return reports.validate_evidence_stored_event(data, context)
        case u.EvidenceChecked():
            return reports.validate_evidence_checked_event(data, context)
        case u.EvidenceDeleted():
            return takedowns.validate_evidence_deleted_event(data, context)
        case u.ScoreSheetSubmittedV3():
            return score_sheets.validate_score_sheet_submitted_event(data, context)
        case u.CrossCheckPlanned():
            return crosscheck.validate_cross_check_planned_event(data, context)
        case u.CrossCheckRecordedV3():
            return crosscheck.validate_cross_check_recorded_event(data, context)
        case u.PointsAdjusted():
            return score_sheets.validate_points_adjusted_event(data, context)
        case u.ScoreProtestedV3():
            return protests.validate_score_protest(data, context)
        case s.AdjustmentProtested():
            return protests.validate_adjustment_protest(data, context)
        case s.BonusApproved():
            return reviews.validate_bonus_approved_event(data, context)
        case s.ScoreReviewed():
            return reviews.validate_score_reviewed_event(data, context, view)
        case s.PointsDeducted():
            return reviews.validate_points_deducted_event(data, context, view)
        case u.ProtestResolved():
            return protests.validate_protest_resolved_event(data, context)
        case u.ScoringClosed():
            return ranking.validate_scoring_closed_event(data, context, view)
        case OwnEvent():
            return role_required(data.ROLES, frozenset())
        case u.ScoreCorrectedV3():
            return ranking.validate_score_corrected_event(data, context, view)
        case u.MidYearReviewHeld():
            return cycle_lifecycle.validate_mid_year_review_held_event(data, context)
        case u.PaperAttached():
            return signed_documents.validate_signed_document_attached_event(data, context)
        case c.ClassesAdopted():
            return classes.validate_performance_classes_adopted_event(data, context)
        case c.UnitClassed():
            return classes.validate_unit_classification(data, context)
        case r.RecordingGranted():
            return recording.validate_recording_permission_granted_event(data, context)
        case r.RecordingEnded():
            return recording.validate_recording_permission_ended_event(data, context)
        case r.RecordConfirmed() | r.RecordDisputed():
            return recording.validate_paper_record_response(data, context)
        case r.DisputeAnswered():
            return recording.validate_dispute_answered_event(data, context)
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
