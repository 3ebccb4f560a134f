"""
Rules for correcting and withdrawing recorded events of the ballots service.

They determine who may change an event, which later events must be undone first, and which results are
cancelled with it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, cast

from services.ballots.domain.awards.award_basis import check_existing_awards_remain_valid
from services.ballots.domain.decisions import Dossier, nomination_key
from services.ballots.domain.event_context import (
    EventContext,
    check_past_date,
    dependent_event_refusal,
)
from services.ballots.domain.evolve import evolve_cycle_state, is_written_opinion_counted
from services.ballots.domain.inverses import cycle_without_event
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.state import Ballot, Conference, Cycle
from services.ballots.domain.voting.places import check_quota_not_exhausted
from services.ballots.domain.voting.roll_call import ballot_closed_refusal
from thidua.contracts import EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import secret_ballots as s
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.deciding.corrections import check_publisher_may_withdraw, unknown_item_refusal
from thidua.deciding.frozen import replace
from thidua.deciding.registry import heirs
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

_OfficerStep = b.OfficerCarriedOver | b.OfficerRecognised | b.RecognitionRefused
_BoardStep = (
    b.SlipsIssued | b.BoxSealed | b.BoxOpened | b.CountRecorded | b.CountSigned | b.CountDisputed
)
_OFFICER_STATUS: Final = {
    b.OfficerCarriedOver: "carried-over",
    b.OfficerRecognised: "recognised",
    b.RecognitionRefused: "refused",
}
_OFFICER_ROLES: Final = frozenset({Role.CHAIR, Role.DEPUTY, Role.PRESIDING, Role.AUTHORITY})


def judge_withdrawal(data: b.BallotEventWithdrawn, context: EventContext) -> Judgement:
    """
    Validate the withdrawal of a recorded event.

    Withdrawing a ballot also derives the events that void it if it is running, or that remove the officers it
    elected.
    """
    item = cast("EventData", withdrawn_event_data(data))
    if not _is_dossier_of_predecessor_unit(item, context) and (
        refusal := check_publisher_may_withdraw(context.event, item, context.roles)
    ):
        return refusal
    if isinstance(item, _OfficerStep):
        return _check_officer_event_changeable(item, context, withdrawing=True) or Recorded()
    after = cycle_without_event(context.cycle, item)
    if after is None:
        return unknown_item_refusal(item)
    refusal = (
        _check_responsible_publisher(item, context)
        or _check_event_changeable(item, context)
        or _check_no_dependent_event(item, context.cycle)
        or _check_proposal_can_be_reinstated(item, context)
        or check_existing_awards_remain_valid(context, replace(context, cycle=after))
    )
    derived = (
        Own(event, context.shared_cycle_state.subject)
        for event in _annulment_events(item, data, context.cycle)
    )
    return refusal or Recorded(tuple(derived))


def judge_correction(context: EventContext, rule: Callable[[EventContext], Judgement]) -> Judgement:
    """
    Validate a correction as if it were a new event and the original had never been recorded.

    The argument *rule* is the function that validates events of this type.
    """
    item = context.event.data
    if isinstance(item, _OfficerStep):
        day = item.elected_on if isinstance(item, b.OfficerCarriedOver) else item.decided_on
        refusal = _check_officer_event_changeable(item, context, withdrawing=False)
        return refusal or check_past_date(context, day) or Recorded()
    before = cycle_without_event(context.cycle, item)
    if before is None:
        return unknown_item_refusal(item)
    if refusal := _check_responsible_publisher(item, context) or _check_event_changeable(
        item, context
    ):
        return refusal
    judgement = rule(replace(context, cycle=before))
    if isinstance(judgement, Refused):
        return judgement
    after = replace(context, cycle=evolve_cycle_state(context.cycle, context.event))
    return check_existing_awards_remain_valid(context, after) or judgement


def _is_dossier_of_predecessor_unit(item: EventData, context: EventContext) -> bool:
    return isinstance(item, b.DossierSubmitted | b.DossierCompleted) and (
        context.event.unit in heirs(context.registry, item.unit, context.day)
    )


def _check_officer_event_changeable(
    item: _OfficerStep, context: EventContext, *, withdrawing: bool
) -> Refused | None:
    """
    Check the correction or withdrawal of an event that appoints, recognises or rejects an officer.

    The original event must still be in force. A rejection cannot be withdrawn once the office has been filled
    again.
    """
    steps = [
        officer
        for office, officer in context.shared_cycle_state.appointments
        if office == item.office
    ]
    step = (item.unit, _OFFICER_STATUS[type(item)])
    matches = [index for index, held in enumerate(steps) if (held.unit, held.status) == step]
    if not matches:
        return unknown_item_refusal(item)
    if withdrawing and isinstance(item, b.RecognitionRefused):
        later = {officer.status for officer in steps[matches[-1] :]}
        if "elected" in later:
            return dependent_event_refusal(b.BallotOpened)
        if "carried-over" in later:
            return dependent_event_refusal(b.OfficerCarriedOver)
    return None


def _check_responsible_publisher(item: EventData, context: EventContext) -> Refused | None:
    """
    Refuse a publisher that has the right role but is not responsible for this particular event.

    For example, a counting board member cannot withdraw another member's signature.
    """
    cycle = context.cycle
    ballot = cycle.ballots.get(getattr(item, "ballot", ""))
    is_officer = bool(context.roles & _OFFICER_ROLES)
    owners: set[str]
    if isinstance(item, b.NominationSubmitted) and not is_officer:
        owners = {
            cycle.decisions.nominations[nomination_key(item, context.shared_cycle_state.year)]
        }
    elif isinstance(item, b.WrittenOpinionReceived) and ballot is not None:
        if is_officer and ballot.opinion_senders[item.member] != item.member:
            return None
        owners = {item.member}
    elif isinstance(item, _BoardStep) and ballot is not None:
        owners = _responsible_counting_board_units(item, ballot, cycle)
    elif Role.AUTHORITY not in context.roles and (presiding := _presiding_unit(item, cycle)):
        owners = {presiding}
    else:
        return None
    if context.event.unit in owners:
        return None
    required = [Fact.UNIT_SOURCE(unit) for unit in sorted(owners)] or [Fact.COUNTING_BOARD]
    return Refused(Code.ROLE_REQUIRED, {"required": required, "held": [context.event.source]})


def _responsible_counting_board_units(item: _BoardStep, ballot: Ballot, cycle: Cycle) -> set[str]:
    """
    Return the units that are responsible for a logged step of counting paper ballots (*item*), and so may change it.

    They are the units whose members of the counting board performed that step.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    units = {member.member: member.unit for member in conference.board} if conference else {}
    if isinstance(item, b.CountRecorded):
        return {units[name] for name in ballot.counts[item.count].counters if name in units}
    if isinstance(item, b.CountSigned | b.CountDisputed):
        return {unit for name, unit in units.items() if name == item.member}
    return set(units.values())


def _presiding_unit(item: EventData, cycle: Cycle) -> str | None:
    """Return the presiding unit of the conference that the recorded event *item* belongs to."""
    conference = cycle.conferences.get(getattr(item, "conference", None) or "")
    is_step = conference is not None and not isinstance(item, b.ConferenceConvened)
    return conference.presiding if conference is not None and is_step else None


def _check_event_changeable(item: EventData, context: EventContext) -> Refused | None:
    """Refuse to correct or withdraw an event whose content was already counted, appraised or decided on."""
    decisions = context.decisions
    ballot = context.cycle.ballots.get(getattr(item, "ballot", ""))
    if ballot is not None:
        return _check_ballot_not_yet_counted(item, ballot)
    dossier = decisions.dossiers.get(getattr(item, "unit", ""))
    blocking: type[EventData] | None = None
    match item:
        case b.DossierSubmitted() | b.DossierReturned() | b.DossierCompleted() if (
            dossier is not None and dossier.result is not None
        ):
            blocking = b.DossierAppraised
        case b.DossierReturned() if dossier is not None and dossier.returned_on is None:
            blocking = b.DossierCompleted
        case b.AwardDecided(unit=unit, award=title) | b.AwardDowngraded(unit=unit, to=title):
            if ended := decisions.ended.get((unit, title)):
                blocking = b.AwardDowngraded if ended.replaced_by else b.AwardRevoked
        case c.CommendationProposed() if decisions.commendations[item.commendation].was_granted:
            blocking = c.CommendationDecided
        case c.CommendationDecided():
            if decisions.commendations[item.commendation].answer == "revoked":
                blocking = c.CommendationRevoked
        case _:
            pass
    return None if blocking is None else dependent_event_refusal(blocking)


def _check_ballot_not_yet_counted(item: EventData, ballot: Ballot) -> Refused | None:
    if isinstance(item, b.WrittenOpinionReceived):
        is_final = item.member in ballot.written and not is_written_opinion_counted(ballot)
    else:
        is_final = isinstance(item, _BoardStep) and ballot.state != "open"
    if is_final and ballot.state == "voided":
        return ballot_closed_refusal(ballot, ballot.closed_at)
    if is_final:
        return dependent_event_refusal(b.BoxOpened if ballot.state == "open" else b.BallotOpened)
    if isinstance(item, b.SlipsIssued) and ballot.counts:
        return dependent_event_refusal(b.CountRecorded)
    return None


def _check_proposal_can_be_reinstated(item: EventData, context: EventContext) -> Refused | None:
    """Refuse to reinstate a rejected award proposal if the cluster has since proposed another unit instead."""
    return (
        check_quota_not_exhausted(item.title, 1, context)
        if isinstance(item, b.AwardRefused)
        else None
    )


def _check_no_dependent_event(item: EventData, cycle: Cycle) -> Refused | None:
    """Refuse to withdraw an event that a later event depends on."""
    blocking: type[EventData] | None = None
    if isinstance(item, b.RankingApproved):
        if cycle.decisions.reported == item.ranking:
            blocking = b.ClusterReportSubmitted
    elif ballot := cycle.ballots.get(getattr(item, "ballot", "")):
        if isinstance(item, b.BoxOpened) and (ballot.counts or ballot.replaced):
            # The board knows the figures, so voting must not resume even if its counts are withdrawn.
            return dependent_event_refusal(b.BallotOpened)
        blocking = _find_dependent_ballot_event(item, ballot, cycle)
    elif conference := cycle.conferences.get(getattr(item, "conference", "")):
        if isinstance(item, b.ConferenceOpened) and conference.resumed:
            return state_fault(Fact.CONFERENCE_RESUMED, b.ConferenceAdjourned.word())
        blocking = _find_dependent_conference_event(item, conference, cycle)
    elif dossier := cycle.decisions.dossiers.get(getattr(item, "unit", "")):
        blocking = _find_dependent_dossier_event(item, dossier)
    if blocking is s.ElectionDrafted:
        return state_fault(s.ElectionDrafted.word(), b.BallotVoided.word())
    return None if blocking is None else dependent_event_refusal(blocking)


def _find_dependent_ballot_event(
    item: EventData, ballot: Ballot, cycle: Cycle
) -> type[EventData] | None:
    match item:
        case b.SlipsIssued() if ballot.box != "none":
            return b.BoxSealed
        case b.BoxSealed() if ballot.box == "opened":
            return b.BoxOpened
        case b.BallotOpened() | b.TieDecided():
            names = list(cycle.ballots)
            later = (cycle.ballots[name] for name in names[names.index(ballot.name) + 1 :])
            blocked = any(
                _is_follow_up_ballot(other, ballot) for other in later if other.state != "voided"
            )
            return b.BallotOpened if blocked else None
        case _:
            return None


def _is_follow_up_ballot(later: Ballot, ballot: Ballot) -> bool:
    """Return whether *later* is a further round of *ballot* or a new election for the same office."""
    same_office = ballot.about in OFFICES and later.ballot_topic_key == ballot.ballot_topic_key
    return same_office or later.previous == ballot.name


def _find_dependent_conference_event(
    item: EventData, conference: Conference, cycle: Cycle
) -> type[EventData] | None:
    name = conference.name
    live = [ballot for ballot in cycle.ballots.values() if ballot.state != "voided"]
    ballots = [ballot for ballot in live if ballot.conference == name]
    consents = [
        consent
        for consent in cycle.consents.values()
        if consent.conference == name and not consent.annulled
    ]
    steps: dict[type[EventData], object] = {}
    match item:
        case b.ConferenceConvened():
            drafts = (election for election in cycle.elections.values() if not election.is_voided)
            steps[b.ConferenceOpened] = conference.state != "convened"
            steps[s.ElectionDrafted] = any(draft.draft.conference == name for draft in drafts)
        case b.ConferenceOpened():
            steps = {
                b.ConferenceClosed: conference.state == "closed",
                b.ConferenceAdjourned: conference.state == "adjourned",
                b.MinutesIssued: conference.minuted_at,
                b.RankingApproved: cycle.approved and cycle.approved_at == name,
                b.TieDecided: any(x.settled and x.settled.conference == name for x in live),
                b.TitleAgreed: consents,
                b.BallotOpened: ballots,
                b.CountingBoardElected: conference.board,
                b.ScoresAccepted: conference.accepted,
            }
        case b.CountingBoardElected():
            steps[b.BallotOpened] = any(ballot.mode == "paper" for ballot in ballots)
        case b.ScoresAccepted(ranking=ranking):
            steps[b.TitleAgreed] = any(consent.ranking == ranking for consent in consents)
            steps[b.BallotOpened] = any(
                ballot.about not in OFFICES and ballot.ranking == ranking for ballot in ballots
            )
        case _:
            pass
    return next((kind for kind, exists in steps.items() if exists), None)


def _find_dependent_dossier_event(item: EventData, dossier: Dossier) -> type[EventData] | None:
    match item:
        case b.DossierSubmitted() if dossier.received_on is not None:
            return b.DossierReceived
        case b.DossierReceived() if dossier.result is not None:
            return b.DossierAppraised
        case b.DossierReceived() if dossier.returned_on or dossier.answered:
            return b.DossierReturned
        case _:
            return None


def _annulment_events(
    item: EventData, data: b.BallotEventWithdrawn, cycle: Cycle
) -> list[EventData]:
    """
    Return the events that the service generates when a ballot is annulled.

    A ballot in progress is voided, and any officers that it elected lose their office.
    """
    if not isinstance(item, b.BallotOpened | b.TieDecided):
        return []
    ballot = cycle.ballots[item.ballot]
    if ballot.outcome is None:
        return [b.BallotVoided(ballot=ballot.name, reason=data.reason)]
    if ballot.about not in OFFICES:
        return []
    elected = ballot.outcome.passed if isinstance(item, b.BallotOpened) else ()
    chosen = () if ballot.settled is None else ballot.settled.chosen
    return [
        b.OfficerElectionAnnulled(
            office=cast("b.Office", ballot.about),
            unit=unit,
            for_year=ballot.for_year or cycle.frame.year,
            ballot=ballot.name,
        )
        for unit in (*elected, *chosen)
    ]
