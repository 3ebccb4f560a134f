"""
The decider (judge) of the ballots service.

It passes each submitted event to the rule that validates it. It also produces the events that the service
derives itself, such as the closing of an expired ballot.
"""

from __future__ import annotations

from datetime import date, datetime
from typing import Final, assert_never, cast

from services.ballots.domain import commendations, officers
from services.ballots.domain import dossiers as dossier
from services.ballots.domain.awards import conferring as awards
from services.ballots.domain.awards import council
from services.ballots.domain.conference.meeting import (
    validate_conference_event,
    validate_ranking_approved_event,
)
from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    build_event_context,
    office_occupancy,
)
from services.ballots.domain.evolve import STATE_EVENT_TYPES, evolve_cycle_state
from services.ballots.domain.nominations import nominating as nominations
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.nominations.eligibility_rules import pending_eligibility_events
from services.ballots.domain.offers import available_actions
from services.ballots.domain.remedies import judge_correction, judge_withdrawal
from services.ballots.domain.secret_ballots.drafting import validate_election_drafted_event
from services.ballots.domain.secret_ballots.secret_count import (
    close_secret_ballot,
    decryption_deadline,
    void_undecrypted_ballot,
)
from services.ballots.domain.secret_ballots.secret_voting import (
    open_election,
    validate_credential_registered_event,
    validate_secret_vote_cast_event,
    validate_voter_confirmation_of_vote,
)
from services.ballots.domain.secret_ballots.trustees import validate_trustee_event
from services.ballots.domain.show_of_hands import validate_show_of_hands
from services.ballots.domain.state import Ballot, Cycle, initial_cycle
from services.ballots.domain.voting.consensus import validate_award_consensus
from services.ballots.domain.voting.counting import validate_counting_board_event
from services.ballots.domain.voting.opening import validate_ballot_opened_event
from services.ballots.domain.voting.outcome import conclude_ballot
from services.ballots.domain.voting.recorded_votes import validate_vote_recorded_event
from services.ballots.domain.voting.roll_call import (
    validate_absentee_written_vote,
    validate_ballot_extended_event,
    validate_ballot_voided_event,
    validate_vote_cast_event,
)
from services.ballots.domain.voting.ties import validate_tie_break_decision
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import secret_ballots as s
from thidua.contracts.base import OwnEvent, next_year
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import (
    Judge,
    Judgement,
    Own,
    Refused,
    View,
    merged_fault,
    naming_officers,
    role_fault,
    role_required,
)
from thidua.deciding._recording import with_on_behalf_recording
from thidua.deciding.corrections import check_correction_allowed
from thidua.deciding.frozen import replace
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import Registry, heirs, local_day, roles_held
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_ALLOWED_AFTER_CLOSE: Final = (
    b.AwardDecided,
    b.AwardRefused,
    b.AwardRevoked,
    b.AwardDowngraded,
    b.ResultNotified,
    b.OfficerRecognised,
    b.RecognitionRefused,
    c.CommendationDecided,
    c.CommendationRefused,
    c.CommendationRevoked,
    s.KeyShareDestroyed,
)
"""The events allowed after the year is closed: the authority's later decisions and the destruction of key shares."""
_UNIT_DOSSIER_EVENTS: Final = b.DossierSubmitted | b.DossierCompleted
"""The dossier events that a unit publishes on its own behalf."""


def judge_event(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """
    Decide whether to record or refuse an event.

    Every event gets one of these two results, whatever the state of the cluster's year.
    """
    if refusal := check_correction_allowed(event):
        return refusal
    frame = view.cycle(event.subject).frame
    if not frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": event.subject})
    if frame.closed and not isinstance(_target_event_data(event), _ALLOWED_AFTER_CLOSE):
        facts = {"given": event.subject, "date": str(frame.closed_on)}
        return Refused(Code.CYCLE_CLOSED, facts)
    context, version = build_event_context(event, view, rx), view.version
    cycle, registry, before, day = context.cycle, context.registry, context.before, context.day
    roles = _publisher_roles(
        event, cycle, roles_held(event.source, registry, frame, before, day, version)
    )
    if version > 1 and _is_dossier_of_unit_or_predecessor(event, registry, day):
        roles |= {Role.MEMBER}
    context = replace(context, roles=roles)
    judgement = _check_publisher(context) or _run_validation_rule(context, view)
    presiding = _presiding_unit(event, cycle)
    return naming_officers(judgement, registry, frame, before, day, version, presiding)


def _target_event_data(event: Event) -> EventData | None:
    """Return the data of the event that a withdrawal refers to; for any other event, return its own data."""
    return (
        withdrawn_event_data(event.data)
        if isinstance(event.data, b.BallotEventWithdrawn)
        else event.data
    )


def _run_validation_rule(context: EventContext, view: View[Cycle]) -> Judgement:
    def run_rule(state: EventContext) -> Judgement:
        return _dispatch_to_validator(state.event, state, state.cycle, view)

    return (
        run_rule(context)
        if context.event.correction is None
        else judge_correction(context, run_rule)
    )


def _check_publisher(context: EventContext) -> Refused | None:
    """
    Check that the publishing unit or authority may publish this event.

    The event is refused if the publisher has merged into another unit, lacks the required role, or submits
    the dossier of an unrelated unit.
    """
    event, roles, registry = context.event, context.roles, context.registry
    if refusal := merged_fault(event, registry, context.day) or role_fault(
        event, roles, context.shared_cycle_state.year
    ):
        return refusal
    unit = getattr(event.data, "unit", None)
    if (
        Role.AUTHORITY in roles
        or not isinstance(event.data, _UNIT_DOSSIER_EVENTS)
        or unit == event.unit
    ):
        return None
    if context.version > 1 and _is_dossier_of_unit_or_predecessor(event, registry, context.day):
        return None
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Fact.UNIT_SOURCE(unit)], "held": [event.source]}
    )


def _is_dossier_of_unit_or_predecessor(event: Event, registry: Registry, day: date) -> bool:
    """
    Return whether the event is about the publisher's own award dossier or one that it inherited in a merger.

    Only events that submit or complete a dossier qualify. The publisher need not still be a member of the
    cluster.
    """
    data = _target_event_data(event)
    return isinstance(data, _UNIT_DOSSIER_EVENTS) and event.unit in heirs(registry, data.unit, day)


def _presiding_unit(event: Event, cycle: Cycle) -> str | None:
    """Return the unit that presides over the conference which *event* concerns, directly or through a ballot."""
    ballot = cycle.ballots.get(getattr(event.data, "ballot", ""))
    name = getattr(event.data, "conference", None) or (ballot.conference if ballot else None)
    conference = cycle.conferences.get(name or "")
    return None if conference is None else conference.presiding


def _publisher_roles(event: Event, cycle: Cycle, general_roles: frozenset[Role]) -> frozenset[Role]:
    """Return the publisher's general roles plus any presiding, counting board and trustee roles in this cycle."""
    roles = set(general_roles)
    unit = event.unit
    for conference in cycle.conferences.values():
        if unit is not None and conference.presiding == unit:
            roles.add(Role.PRESIDING)
        if any(member.unit == unit for member in conference.board):
            roles.add(Role.BOARD)
    if any(
        event.source == seat.source
        for election in cycle.elections.values()
        for seat in election.keys.seats
    ):
        roles.add(Role.TRUSTEE)
    return frozenset(roles)


def _dispatch_to_validator(  # noqa: C901, PLR0911, PLR0912, PLR0915 - a flat dispatch
    event: Event, context: EventContext, cycle: Cycle, view: View[Cycle]
) -> Judgement:
    data = cast("b.BallotsEvent", event.data)
    match data:
        case OwnEvent():
            return role_required(data.ROLES, context.roles)
        case b.BallotEventWithdrawn():
            return judge_withdrawal(data, context)
        case s.ElectionDrafted():
            seat = _current_office_holders(view, event.subject, data, context.day)
            return validate_election_drafted_event(data, context, cycle, seat)
        case s.CredentialRegistered():
            return validate_credential_registered_event(data, context, cycle)
        case s.SecretVoteCast():
            return validate_secret_vote_cast_event(data, context, cycle)
        case s.TrackerChecked():
            return validate_voter_confirmation_of_vote(data, context, cycle)
        case (
            s.TrusteeCommitted()
            | s.TrusteePublished()
            | s.TrusteeSharesSealed()
            | s.TrusteeKeyConfirmed()
            | s.TrusteeDrillPassed()
            | s.PartiallyDecrypted()
            | s.KeyShareDestroyed()
        ):
            election = cycle.elections.get(data.ballot)
            draft = None if election is None else election.draft
            seat = _current_office_holders(view, event.subject, draft, context.day)
            return validate_trustee_event(data, context, cycle, seat)
        case (
            b.ConferenceConvened()
            | b.ConferenceOpened()
            | b.ConferenceAdjourned()
            | b.ConferenceTakenOver()
            | b.AttendanceRecorded()
            | b.CountingBoardElected()
            | b.ScoresAccepted()
            | b.MinutesIssued()
            | b.ProceedingsRecorded()
            | b.ConferenceClosed()
        ):
            return validate_conference_event(data, context, cycle)
        case (
            b.SlipsIssued()
            | b.BoxSealed()
            | b.BoxOpened()
            | b.CountRecorded()
            | b.CountSigned()
            | b.CountDisputed()
        ):
            seat = _current_office_holders(
                view, event.subject, cycle.ballots.get(data.ballot), context.day
            )
            return validate_counting_board_event(data, context, cycle, seat)
        case b.BallotOpened():
            seat = _current_office_holders(view, event.subject, data, context.day)
            opened = validate_ballot_opened_event(data, context, cycle, seat)
            return open_election(data, opened, context, cycle) if data.mode == "secret" else opened
        case b.BallotExtended():
            return validate_ballot_extended_event(data, context, cycle)
        case b.BallotVoided():
            return validate_ballot_voided_event(data, context, cycle)
        case b.VoteCast() | b.VoteCorrected():
            seat = _current_office_holders(
                view, event.subject, cycle.ballots.get(data.ballot), context.day
            )
            return validate_vote_cast_event(data, context, cycle, seat)
        case b.VoteRecorded():
            seat = _current_office_holders(view, event.subject, data, context.day)
            return validate_vote_recorded_event(data, context, cycle, seat)
        case b.HandsRecorded():
            return validate_show_of_hands(data, context, cycle)
        case b.WrittenOpinionReceived():
            seat = _current_office_holders(
                view, event.subject, cycle.ballots.get(data.ballot), context.day
            )
            return validate_absentee_written_vote(data, context, cycle, seat)
        case b.TieDecided():
            seat = _current_office_holders(
                view, event.subject, cycle.ballots.get(data.ballot), context.day
            )
            return validate_tie_break_decision(data, context, cycle, seat)
        case b.TitleAgreed():
            return validate_award_consensus(data, context, cycle)
        case b.RankingApproved():
            return validate_ranking_approved_event(data, context, cycle)
        case b.NominationSubmitted():
            return nominations.validate_nomination_submitted_event(data, context)
        case b.OfficerCarriedOver():
            return officers.validate_incumbent_officer_registration(data, context)
        case b.OfficerRecognised():
            return officers.validate_officer_recognised_event(data, context)
        case b.RecognitionRefused():
            return officers.validate_officer_recognition_refusal(data, context)
        case b.ClusterReportSubmitted():
            return dossier.validate_cluster_report_submitted_event(data, context)
        case b.DossierSubmitted():
            return dossier.validate_dossier_submitted_event(data, context)
        case b.DossierReceived():
            return dossier.validate_dossier_received_event(data, context)
        case b.DossierReturned():
            return dossier.validate_dossier_returned_event(data, context)
        case b.DossierCompleted():
            return dossier.validate_dossier_completed_event(data, context)
        case b.DossierAppraised():
            return dossier.validate_dossier_appraised_event(data, context)
        case b.QuotaSet():
            return council.validate_quota_change(data, context)
        case b.CouncilVoted():
            return council.validate_council_vote(data, context)
        case b.StateTitleProposed():
            return awards.validate_national_title_proposal(data, context)
        case b.AwardDecided():
            return awards.validate_award_decision(data, context)
        case b.AwardRefused():
            return awards.validate_award_refusal(data, context)
        case b.AwardRevoked():
            return awards.validate_award_revoked_event(data, context)
        case b.AwardDowngraded():
            return awards.validate_award_downgraded_event(data, context)
        case b.ResultNotified():
            return awards.validate_result_notification(data, context)
        case c.CommendationProposed():
            return commendations.validate_commendation_proposed_event(data, context)
        case c.CommendationDecided():
            return commendations.validate_commendation_decided_event(data, context)
        case c.CommendationRefused():
            return commendations.validate_commendation_refusal(data, context)
        case c.CommendationRevoked():
            return commendations.validate_commendation_revoked_event(data, context)
        case _:
            assert_never(data)


def _current_office_holders(
    view: View[Cycle],
    subject: str,
    ballot: Ballot | b.BallotOpened | b.VoteRecorded | s.ElectionDrafted | None,
    day: date,
) -> OfficeHoldersAndSeats:
    """
    Return which units hold the office that *ballot* fills (chair or deputy) on *day*, and how many seats the office has.

    If the ballot is about an award title instead, the result is empty.
    """
    if ballot is None or ballot.about not in OFFICES or ballot.for_year is None:
        return OfficeHoldersAndSeats()
    year = view.cycle(next_year(subject, ballot.for_year)).frame
    return office_occupancy(ballot.about, year, view.registry(subject), day, view.version)


def due_derived_events(view: View[Cycle], subject: str, rx: datetime) -> tuple[Own, ...]:
    """
    Return the events that the service must now generate itself.

    They close or void a ballot whose time has run out, or update the units' eligibility for titles.
    """
    cycle = view.cycle(subject)
    if not cycle.frame.opened:
        return ()
    for ballot in cycle.ballots.values():
        expires_at = _ballot_expiry_time(ballot, cycle)
        if expires_at is not None and expires_at <= rx:
            expiry_events = _expire_ballot(ballot, cycle, view, rx)
            return tuple(replace(derived, cause=ballot.opened_by) for derived in expiry_events)
    return pending_eligibility_events(view, subject)


def next_timer_deadline(view: View[Cycle], subject: str) -> datetime | None:
    """Return the next time at which a ballot closes, or at which a secret ballot's decryption deadline passes."""
    cycle = view.cycle(subject)
    ends = (_ballot_expiry_time(ballot, cycle) for ballot in cycle.ballots.values())
    return min((moment for moment in ends if moment is not None), default=None)


def _ballot_expiry_time(ballot: Ballot, cycle: Cycle) -> datetime | None:
    """Return the time at which *ballot* automatically closes or becomes void, or ``None`` if it has no such time."""
    if ballot.state == "open" and ballot.mode != "paper":
        return ballot.closes
    election = cycle.elections.get(ballot.name)
    return None if election is None else decryption_deadline(ballot, election)


def _expire_ballot(
    ballot: Ballot, cycle: Cycle, view: View[Cycle], rx: datetime
) -> tuple[Own, ...]:
    """Return the derived events that close or void *ballot* when its time runs out."""
    if ballot.mode != "secret":
        seat = _current_office_holders(view, cycle.frame.subject, ballot, local_day(rx))
        return conclude_ballot(ballot, cycle, seat, "deadline", version=view.version)
    election = cycle.elections[ballot.name]
    if ballot.state == "open":
        return close_secret_ballot(ballot, election, cycle, "deadline")
    return void_undecrypted_ballot(ballot, election, cycle)


def is_year_closed(cycle: Cycle) -> bool:
    """Return whether the authority has closed the year."""
    return cycle.frame.closed


JUDGE: Final = with_on_behalf_recording(
    Judge(
        "ballots",
        NEWEST,
        initial_cycle,
        judge_event,
        evolve_cycle_state,
        due_derived_events,
        next_timer_deadline,
        STATE_EVENT_TYPES,
        available_actions,
        is_year_closed,
    )
)
"""The pure decision logic of the ballots service."""
