"""The judge of the ballots service: which rule decides about each event, and which events the service itself must add."""

from __future__ import annotations

from datetime import date, datetime
from typing import Final, assert_never, cast

from services.ballots.domain import (
    awards,
    commendations,
    council,
    dossier,
    nominations,
    officers,
)
from services.ballots.domain.conference import judge_conference_event, judge_ranking_approved
from services.ballots.domain.consent import judge_title_agreed
from services.ballots.domain.counting import judge_board_event
from services.ballots.domain.determination import determine
from services.ballots.domain.drafting import judge_election_drafted
from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import Matter, Seat, matter_of, seat_of
from services.ballots.domain.evolve import BELIEVED, evolve
from services.ballots.domain.hands import judge_hands_recorded
from services.ballots.domain.offers import offers
from services.ballots.domain.opening import judge_ballot_opened
from services.ballots.domain.outcome import conclude
from services.ballots.domain.secret_count import close, lapsed, lapses
from services.ballots.domain.secret_voting import (
    judge_credential_registered,
    judge_secret_vote_cast,
    judge_tracker_checked,
    open_election,
)
from services.ballots.domain.state import Ballot, Cycle, start
from services.ballots.domain.ties import judge_tie_decided
from services.ballots.domain.trustees import judge_trustee_event
from services.ballots.domain.voting import (
    judge_ballot_extended,
    judge_ballot_voided,
    judge_vote_cast,
    judge_written_opinion,
)
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import secret_ballots as s
from thidua.contracts.base import OwnEvent, next_year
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
from thidua.deciding.frozen import replace
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import Registry, heirs, local_day, roles_held
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_AFTER_CLOSE: Final = (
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
"""What may still follow when the year is closed: the authority's later decisions, and the end of key shares."""
_OWN_DOSSIER: Final = b.DossierSubmitted | b.DossierCompleted
"""What a unit sends for itself."""


def judge(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """The judgement on an event; every event in every state gets one."""
    frame = view.cycle(event.subject).frame
    if not frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": event.subject})
    if frame.closed and not isinstance(event.data, _AFTER_CLOSE):
        facts = {"given": event.subject, "date": str(frame.closed_on)}
        return Refused(Code.CYCLE_CLOSED, facts)
    matter, version = matter_of(event, view, rx), view.version
    cycle, registry, before, day = matter.cycle, matter.registry, matter.before, matter.day
    held = _roles(event, cycle, roles_held(event.source, registry, frame, before, day, version))
    if version > 1 and _answers_for_it(event, registry, day):
        held |= {Role.MEMBER}
    matter = replace(matter, roles=held)
    judgement = _publisher_fault(matter) or _dispatch(event, matter, cycle, view)
    presiding = _presiding(event, cycle)
    return naming_officers(judgement, registry, frame, before, day, version, presiding)


def _publisher_fault(matter: Matter) -> Refused | None:
    """The refusal if the publisher's unit has merged, lacks the role, or sends a dossier for a unit that it did not take over."""
    event, held, registry = matter.event, matter.roles, matter.registry
    if fault := merged_fault(event, registry, matter.day) or role_fault(
        event, held, matter.frame.year
    ):
        return fault
    unit = getattr(event.data, "unit", None)
    if Role.AUTHORITY in held or not isinstance(event.data, _OWN_DOSSIER) or unit == event.unit:
        return None
    if matter.version > 1 and _answers_for_it(event, registry, matter.day):
        return None
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Fact.UNIT_SOURCE(unit)], "held": [event.source]}
    )


def _answers_for_it(event: Event, registry: Registry, day: date) -> bool:
    """Whether it is a dossier of the publisher's, or of a unit that has gone over into it, still a member or not."""
    data = event.data
    return isinstance(data, _OWN_DOSSIER) and event.unit in heirs(registry, data.unit, day)


def _presiding(event: Event, cycle: Cycle) -> str | None:
    """The unit that presides over the conference that *event* is about, directly or through its ballot."""
    ballot = cycle.ballots.get(getattr(event.data, "ballot", ""))
    name = getattr(event.data, "conference", None) or (ballot.conference if ballot else None)
    conference = cycle.conferences.get(name or "")
    return None if conference is None else conference.presiding


def _roles(event: Event, cycle: Cycle, standing: frozenset[Role]) -> frozenset[Role]:
    """The roles by *standing*, and those of this service: presiding and counting board."""
    held = set(standing)
    unit = event.unit
    for conference in cycle.conferences.values():
        if unit is not None and conference.presiding == unit:
            held.add(Role.PRESIDING)
        if any(member.unit == unit for member in conference.board):
            held.add(Role.BOARD)
    if any(
        event.source == seat.source
        for election in cycle.elections.values()
        for seat in election.keys.seats
    ):
        held.add(Role.TRUSTEE)
    return frozenset(held)


def _dispatch(  # noqa: C901, PLR0911, PLR0912, PLR0915 - a flat dispatch
    event: Event, matter: Matter, cycle: Cycle, view: View[Cycle]
) -> Judgement:
    data = cast("b.BallotsEvent", event.data)
    match data:
        case OwnEvent():
            return role_required(data.ROLES, matter.roles)
        case s.ElectionDrafted():
            seat = _seat(view, event.subject, data, matter.day)
            return judge_election_drafted(data, matter, cycle, seat)
        case s.CredentialRegistered():
            return judge_credential_registered(data, matter, cycle)
        case s.SecretVoteCast():
            return judge_secret_vote_cast(data, matter, cycle)
        case s.TrackerChecked():
            return judge_tracker_checked(data, matter, cycle)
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
            seat = _seat(view, event.subject, draft, matter.day)
            return judge_trustee_event(data, matter, cycle, seat)
        case (
            b.ConferenceConvened()
            | b.ConferenceOpened()
            | b.ConferenceAdjourned()
            | b.ConferenceTakenOver()
            | b.AttendanceRecorded()
            | b.CountingBoardElected()
            | b.ScoresAccepted()
            | b.MinutesIssued()
            | b.ConferenceClosed()
        ):
            return judge_conference_event(data, matter, cycle)
        case (
            b.SlipsIssued()
            | b.BoxSealed()
            | b.BoxOpened()
            | b.CountRecorded()
            | b.CountSigned()
            | b.CountDisputed()
        ):
            seat = _seat(view, event.subject, cycle.ballots.get(data.ballot), matter.day)
            return judge_board_event(data, matter, cycle, seat)
        case b.BallotOpened():
            seat = _seat(view, event.subject, data, matter.day)
            opened = judge_ballot_opened(data, matter, cycle, seat)
            return open_election(data, opened, matter, cycle) if data.mode == "secret" else opened
        case b.BallotExtended():
            return judge_ballot_extended(data, matter, cycle)
        case b.BallotVoided():
            return judge_ballot_voided(data, matter, cycle)
        case b.VoteCast() | b.VoteCorrected():
            seat = _seat(view, event.subject, cycle.ballots.get(data.ballot), matter.day)
            return judge_vote_cast(data, matter, cycle, seat)
        case b.HandsRecorded():
            return judge_hands_recorded(data, matter, cycle)
        case b.WrittenOpinionReceived():
            seat = _seat(view, event.subject, cycle.ballots.get(data.ballot), matter.day)
            return judge_written_opinion(data, matter, cycle, seat)
        case b.TieDecided():
            seat = _seat(view, event.subject, cycle.ballots.get(data.ballot), matter.day)
            return judge_tie_decided(data, matter, cycle, seat)
        case b.TitleAgreed():
            return judge_title_agreed(data, matter, cycle)
        case b.RankingApproved():
            return judge_ranking_approved(data, matter, cycle)
        case b.NominationSubmitted():
            return nominations.judge_nomination_submitted(data, matter)
        case b.OfficerCarriedOver():
            return officers.judge_officer_carried_over(data, matter)
        case b.OfficerRecognised():
            return officers.judge_officer_recognised(data, matter)
        case b.RecognitionRefused():
            return officers.judge_recognition_refused(data, matter)
        case b.ClusterReportSubmitted():
            return dossier.judge_cluster_report_submitted(data, matter)
        case b.DossierSubmitted():
            return dossier.judge_dossier_submitted(data, matter)
        case b.DossierReceived():
            return dossier.judge_dossier_received(data, matter)
        case b.DossierReturned():
            return dossier.judge_dossier_returned(data, matter)
        case b.DossierCompleted():
            return dossier.judge_dossier_completed(data, matter)
        case b.DossierAppraised():
            return dossier.judge_dossier_appraised(data, matter)
        case b.QuotaSet():
            return council.judge_quota_set(data, matter)
        case b.CouncilVoted():
            return council.judge_council_voted(data, matter)
        case b.StateTitleProposed():
            return awards.judge_state_title_proposed(data, matter)
        case b.AwardDecided():
            return awards.judge_award_decided(data, matter)
        case b.AwardRefused():
            return awards.judge_award_refused(data, matter)
        case b.AwardRevoked():
            return awards.judge_award_revoked(data, matter)
        case b.AwardDowngraded():
            return awards.judge_award_downgraded(data, matter)
        case b.ResultNotified():
            return awards.judge_result_notified(data, matter)
        case c.CommendationProposed():
            return commendations.judge_commendation_proposed(data, matter)
        case c.CommendationDecided():
            return commendations.judge_commendation_decided(data, matter)
        case c.CommendationRefused():
            return commendations.judge_commendation_refused(data, matter)
        case c.CommendationRevoked():
            return commendations.judge_commendation_revoked(data, matter)
        case _:
            assert_never(data)


def _seat(
    view: View[Cycle],
    subject: str,
    ballot: Ballot | b.BallotOpened | s.ElectionDrafted | None,
    day: date,
) -> Seat:
    """The office that *ballot* is about, as it is on *day*; an empty one where it is about a title."""
    if ballot is None or ballot.about not in OFFICES or ballot.for_year is None:
        return Seat()
    year = view.cycle(next_year(subject, ballot.for_year)).frame
    return seat_of(ballot.about, year, view.registry(subject), day)


def due(view: View[Cycle], subject: str, rx: datetime) -> tuple[Own, ...]:
    """Ballots to close or void by time, and eligibility to determine again after its facts have changed."""
    cycle = view.cycle(subject)
    if not cycle.frame.opened:
        return ()
    for ballot in cycle.ballots.values():
        ends = _ends(ballot, cycle)
        if ends is not None and ends <= rx:
            ending = _ended(ballot, cycle, view, rx)
            return tuple(replace(own, cause=ballot.opened_by) for own in ending)
    return determine(view, subject)


def alarm(view: View[Cycle], subject: str) -> datetime | None:
    """When the next roll call or secret ballot closes, or a secret count becomes void because trustees are missing."""
    cycle = view.cycle(subject)
    ends = (_ends(ballot, cycle) for ballot in cycle.ballots.values())
    return min((moment for moment in ends if moment is not None), default=None)


def _ends(ballot: Ballot, cycle: Cycle) -> datetime | None:
    """When time alone does something to *ballot*."""
    if ballot.state == "open" and ballot.mode != "paper":
        return ballot.closes
    election = cycle.elections.get(ballot.name)
    return None if election is None else lapses(ballot, election)


def _ended(ballot: Ballot, cycle: Cycle, view: View[Cycle], rx: datetime) -> tuple[Own, ...]:
    """What time does to *ballot*."""
    if ballot.mode != "secret":
        seat = _seat(view, cycle.frame.subject, ballot, local_day(rx))
        return conclude(ballot, cycle, seat, "deadline", version=view.version)
    election = cycle.elections[ballot.name]
    if ballot.state == "open":
        return close(ballot, election, cycle, "deadline")
    return lapsed(ballot, election, cycle)


def over(cycle: Cycle) -> bool:
    """Whether the authority has closed the year."""
    return cycle.frame.closed


JUDGE: Final = Judge("ballots", NEWEST, start, judge, evolve, due, alarm, BELIEVED, offers, over)
"""The ballots service's pure half."""
