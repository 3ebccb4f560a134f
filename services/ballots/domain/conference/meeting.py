"""Rules for a conference (*hội nghị*): convening, opening, attendance, the counting board and the minutes."""

from __future__ import annotations

from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_scoring_closed,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.state import Conference, Cycle
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

ConferenceEvent = (
    b.ConferenceConvened
    | b.ConferenceOpened
    | b.ConferenceAdjourned
    | b.ConferenceTakenOver
    | b.AttendanceRecorded
    | b.CountingBoardElected
    | b.ScoresAccepted
    | b.MinutesIssued
    | b.ProceedingsRecorded
    | b.ConferenceClosed
)


def validate_conference_event(  # noqa: C901, PLR0911 - one return per rule
    data: ConferenceEvent, context: EventContext, cycle: Cycle
) -> Judgement:
    """Validate a conference event against the conference's state and presiding unit."""
    conference = cycle.conferences.get(data.conference)
    if isinstance(data, b.ConferenceConvened):
        if conference is not None:
            return Refused(Code.ALREADY_DONE, {"what": Fact.CONFERENCE_NAMED(data.conference)})
        return Recorded()
    if conference is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CONFERENCE, "given": data.conference})
    if isinstance(data, b.ConferenceOpened):
        return _validate_conference_opening(data, context, conference)
    if isinstance(data, b.ConferenceTakenOver):
        return _validate_presiding_unit_change(data, context, conference)
    if context.event.unit != conference.presiding:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(context.roles)}
        )
    if isinstance(data, b.MinutesIssued):
        return _validate_minutes(data, cycle, conference)
    if isinstance(data, b.ProceedingsRecorded):
        has_met = conference.state in ("open", "closed")
        return Recorded() if has_met else _wrong_state_refusal(conference, "open")
    if conference.state != "open" and context.event.correction is None:
        return _wrong_state_refusal(conference, "open")
    match data:
        case b.ConferenceAdjourned():
            return _check_no_running_ballot(cycle, conference) or Recorded()
        case b.AttendanceRecorded():
            return _validate_attendance(data, context)
        case b.CountingBoardElected():
            return _validate_counting_board_election(data, context, cycle, conference)
        case b.ScoresAccepted():
            return check_current_ranking(data.ranking, cycle) or Recorded()
        case b.ConferenceClosed():
            return _check_no_running_ballot(cycle, conference) or Recorded()


def validate_ranking_approved_event(
    data: b.RankingApproved, context: EventContext, cycle: Cycle
) -> Judgement:
    """
    Validate the approval of the current ranking.

    At a conference the presiding unit approves it; otherwise the chair or a deputy does.
    """
    if data.conference is not None:
        conference = cycle.conferences.get(data.conference)
        if conference is None:
            return Refused(
                Code.REFERENCE_UNKNOWN, {"what": Fact.CONFERENCE, "given": data.conference}
            )
        if context.event.unit != conference.presiding:
            return Refused(
                Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(context.roles)}
            )
    elif not {Role.CHAIR, Role.DEPUTY} & context.roles:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Fact.CHAIR, Fact.DEPUTY], "held": sorted(context.roles)},
        )
    if cycle.approved == data.ranking:
        return Refused(Code.ALREADY_DONE, {"what": Fact.RANKING_VERSION(data.ranking)})
    return check_current_ranking(data.ranking, cycle) or Recorded()


def check_current_ranking(version: int, cycle: Cycle) -> Refused | None:
    """Refuse a ranking version that is not the current one, and any version while scoring is reopened."""
    if refusal := check_scoring_closed(cycle):
        return refusal
    ranking = cycle.considered.ranking
    current = ranking.version if ranking is not None else 0
    if version == current:
        return None
    return Refused(Code.RANKING_OUTDATED, {"given": version, "expected": current})


def find_proposals_that_skip_ranking_order(cycle: Cycle) -> frozenset[tuple[str, str, str]]:
    """
    Return the award proposals in which a unit was preferred to a better-ranked nominee.

    Each item is (title, proposed unit, better-ranked unit). Nominees in an unresolved tie are ignored.
    """
    ranking = cycle.considered.ranking
    ranks = ranking.ranks if ranking is not None else {}
    last = len(ranks) + 1
    nominees: dict[str, set[str]] = {}
    for ballot in cycle.ballots.values():
        if ballot.about not in OFFICES and ballot.outcome is not None:
            decided = set(ballot.nominees).difference(ballot.tied_nominees)
            nominees.setdefault(ballot.about, set()).update(decided)
    return frozenset(
        (proposal.title, proposal.unit, other)
        for proposal in cycle.proposals
        for other in nominees.get(proposal.title, ())
        if (other, proposal.title) not in cycle.proposed_unit_titles
        and ranks.get(other, last) < ranks.get(proposal.unit, last)
    )


def _validate_conference_opening(
    data: b.ConferenceOpened, context: EventContext, conference: Conference
) -> Judgement:
    """Validate the opening of a conference; a deputy must give the reason for the chair's absence."""
    if conference.state in ("open", "closed"):
        return _wrong_state_refusal(conference, Fact.CONVENED)
    if Role.CHAIR not in context.roles and data.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return Recorded()


def _validate_presiding_unit_change(
    data: b.ConferenceTakenOver, context: EventContext, conference: Conference
) -> Judgement:
    """
    Validate a change of the presiding unit.

    The chair may take over at any time. A deputy must declare that the chair is absent.
    """
    if conference.state not in ("open", "closed"):
        return _wrong_state_refusal(conference, "open")
    if context.event.unit == conference.presiding:
        return Refused(Code.ALREADY_DONE, {"what": Fact.PRESIDING_UNIT(conference.presiding)})
    if Role.CHAIR not in context.roles and data.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return Recorded()


def _validate_attendance(data: b.AttendanceRecorded, context: EventContext) -> Judgement:
    """Check that every member, and no other unit, is listed exactly once as present, remote or absent."""
    listed = (*data.present, *data.remote, *data.absent)
    if len(set(listed)) != len(listed):
        return Refused(Code.OVERLAP, {"what": Fact.ATTENDANCE})
    members = context.members
    for unit in listed:
        if refusal := check_membership(context, unit):
            return refusal
    missing = sorted(set(members) - set(listed))
    if missing:
        return Refused(Code.SCHEMA_INVALID, {"path": "/data/absent", "expected": missing})
    return Recorded()


def _validate_counting_board_election(
    data: b.CountingBoardElected, context: EventContext, cycle: Cycle, conference: Conference
) -> Judgement:
    rulebook = cycle.frame.rulebook
    size = rulebook.voting.board_size if rulebook is not None else 3
    members = data.members
    if len(members) != size or not size % 2:
        return _invalid_counting_board_refusal(Fact.ODD_NUMBER(size), str(len(members)))
    if sum(member.head for member in members) != 1:
        return _invalid_counting_board_refusal(
            Fact.ONE_HEAD, str(sum(member.head for member in members))
        )
    if len({member.member for member in members}) != len(members):
        return Refused(Code.OVERLAP, {"what": Fact.BOARD_MEMBERS})
    for member in members:
        if refusal := check_membership(context, member.unit):
            return refusal
        if any(
            about in OFFICES and nominee == member.unit
            for about, nominee, _ in context.decisions.nominations
        ):
            return _invalid_counting_board_refusal(Fact.NO_NOMINEE_ON_THE_BOARD, member.unit)
    if any(
        ballot.conference == conference.name and ballot.is_in_progress
        for ballot in cycle.ballots.values()
    ):
        return state_fault(Fact.BALLOT_OPEN, b.BallotClosed.word())
    return Recorded()


def _validate_minutes(data: b.MinutesIssued, cycle: Cycle, conference: Conference) -> Judgement:
    """
    Validate the minutes of a conference.

    The minutes must list exactly those award proposals in which a unit was preferred to a better-ranked one.
    """
    if conference.state not in ("open", "closed"):
        return _wrong_state_refusal(conference, "open")
    if refusal := _check_no_running_ballot(cycle, conference):
        return refusal
    stated = {(d.title, d.proposed, d.passed_over) for d in data.divergences}
    actual = find_proposals_that_skip_ranking_order(cycle)
    if stated == actual:
        return Recorded()
    missing = sorted(
        Fact.PROPOSED_BELOW(title, unit, other) for title, unit, other in actual ^ stated
    )
    return Refused(Code.MINUTES_INCOMPLETE, {"missing": missing})


def _check_no_running_ballot(cycle: Cycle, conference: Conference) -> Refused | None:
    for ballot in cycle.ballots.values():
        if ballot.conference == conference.name and ballot.is_in_progress:
            return state_fault(Fact.BALLOT_NAMED_OPEN(ballot.name), b.BallotClosed.word())
    return None


def _wrong_state_refusal(conference: Conference, needed: str) -> Refused:
    return state_fault(Fact[f"CONFERENCE_{conference.state.upper()}"], needed)


def _invalid_counting_board_refusal(expected: str, given: str) -> Refused:
    return Refused(Code.BOARD_INVALID, {"fault": expected, "given": given})
