"""Rules for roll-call votes (*biểu quyết*) and written opinions, and for extending or voiding a ballot."""

from __future__ import annotations

from datetime import datetime

from services.ballots.domain.event_context import EventContext, OfficeHoldersAndSeats
from services.ballots.domain.evolve import is_written_opinion_counted
from services.ballots.domain.secret_ballots.drafting import check_publisher_presides
from services.ballots.domain.state import Ballot, Cycle
from services.ballots.domain.voting.outcome import conclude_ballot, count_participants
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.registry import heirs
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_ballot_extended_event(
    data: b.BallotExtended, context: EventContext, cycle: Cycle
) -> Judgement:
    """
    Validate an extension of a ballot's closing time, up to the number of extensions that the rulebook allows.

    An extension is refused once the quorum has voted, so that nobody can wait for a favourable count.
    """
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if ballot.mode == "paper" or ballot.closes is None:
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Fact.ROLL_CALL_SECRET})
    if ballot.extensions >= ballot.rules.extensions:
        return Refused(
            Code.ALREADY_DONE, {"what": Fact.EXTENSIONS_OF(ballot.extensions, ballot.name)}
        )
    if count_participants(ballot) >= ballot.quorum:
        return state_fault(Fact.QUORUM_REACHED, Fact.QUORUM_NOT_REACHED)
    if data.closes <= ballot.closes:
        return _invalid_date_refusal("/data/closes", data.closes, f"> {ballot.closes.isoformat()}")
    return Recorded()


def validate_ballot_voided_event(
    data: b.BallotVoided, context: EventContext, cycle: Cycle
) -> Judgement:
    """
    Validate the presiding unit's voiding of an open ballot, or of a secret ballot that has no result yet.

    An officer must not be able to discard an unfavourable count. From version 2 of the decision rules, an
    officer therefore cannot void another officer's ballot once it has enough votes. From version 3, an
    officer cannot void its own ballot then either, unless the votes are secret.
    """
    election = cycle.elections.get(data.ballot)
    if election is not None:
        if election.is_voided or election.result is not None:
            return Refused(Code.BALLOT_CLOSED, {"ballot": data.ballot, "closed": Fact.VOID_COUNTED})
        opened = cycle.ballots.get(data.ballot)
        return (
            check_publisher_presides(election.draft.conference, context, cycle)
            or (
                None if opened is None else _check_publisher_may_void_ballot(opened, context, cycle)
            )
            or Recorded()
        )
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    return _check_publisher_may_void_ballot(ballot, context, cycle) or Recorded()


def _check_publisher_may_void_ballot(
    ballot: Ballot, context: EventContext, cycle: Cycle
) -> Refused | None:
    """
    Refuse to void a ballot that already has enough votes to conclude.

    The officer who opened a secret ballot may still void it. Older versions of the decision rules allow more.
    """
    registry, day = context.registry, context.day
    votes_are_visible = context.is_version_3 and ballot.mode != "secret"
    is_own = ballot.by == context.event.unit or ballot.by not in context.members
    if context.version == 1 or (is_own and not votes_are_visible):
        return None
    if ballot.mode == "paper":
        board = cycle.conferences[ballot.conference or ""].board
        board_intact = all(member.unit in heirs(registry, member.unit, day) for member in board)
        too_late = board_intact and bool(ballot.counts or ballot.replaced)
    else:
        too_late = count_participants(ballot) >= ballot.quorum
    if too_late and context.is_version_3:
        return state_fault(Fact.QUORUM_REACHED, Fact.UNDONE_BY_THE_AUTHORITY(b.BallotOpened.word()))
    return state_fault(Fact.QUORUM_REACHED, Fact.QUORUM_NOT_REACHED) if too_late else None


def validate_vote_cast_event(
    data: b.VoteCast | b.VoteCorrected,
    context: EventContext,
    cycle: Cycle,
    seat: OfficeHoldersAndSeats,
) -> Judgement:
    """
    Validate a roll-call vote by an attending member on the voter roll.

    The rulebook determines whether a member's first or last vote counts.
    """
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = _find_open_ballot(data.ballot, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if refusal := check_roll_call_open(ballot, context):
        return refusal
    unit = context.event.unit or ""
    conference = cycle.conferences.get(ballot.conference or "")
    if unit not in ballot.roll or (conference is not None and unit not in conference.attending):
        return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    if refusal := check_vote_choices(data.marks, unit, ballot):
        return refusal
    if isinstance(data, b.VoteCorrected):
        if unit not in ballot.votes:
            return state_fault(Fact.NO_VOTE_TO_CORRECT, b.VoteCast.word())
    elif unit in ballot.written or (unit in ballot.votes and ballot.question.repeat == "first"):
        return Refused(Code.ALREADY_COUNTED, {"unit": unit})
    if ballot.question.repeat == "first" and isinstance(data, b.VoteCast):
        after = replace(ballot, votes={**ballot.votes, unit: data.marks})
        return Recorded(_close_if_all_voted(after, cycle, seat, context.version))
    return Recorded()


def validate_absentee_written_vote(
    data: b.WrittenOpinionReceived, context: EventContext, cycle: Cycle, seat: OfficeHoldersAndSeats
) -> Judgement:
    """Validate an absent member's written opinion; a late opinion is recorded but not counted."""
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = cycle.ballots.get(data.ballot)
    if ballot is None or ballot.state == "voided":
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    officers = {Role.PRESIDING, Role.CHAIR, Role.DEPUTY}
    if not officers & context.roles and context.event.unit != data.member:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Fact.PRESIDING, data.member], "held": sorted(context.roles)},
        )
    if data.member not in ballot.roll:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.member})
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is not None and data.member in conference.attending:
        return state_fault(Fact.UNIT_ATTENDS(data.member), Fact.ABSENT)
    if data.member in {*ballot.written, *ballot.votes, *(ballot.issued or ())}:
        return Refused(Code.ALREADY_COUNTED, {"unit": data.member})
    if refusal := check_vote_choices(data.marks, data.member, ballot):
        return refusal
    if (
        is_written_opinion_counted(ballot)
        and ballot.mode == "roll-call"
        and ballot.question.repeat == "first"
    ):
        after = replace(ballot, written={**ballot.written, data.member: data.marks})
        return Recorded(_close_if_all_voted(after, cycle, seat, context.version))
    return Recorded()


def check_roll_call_open(ballot: Ballot, context: EventContext) -> Refused | None:
    """Refuse a roll-call vote if the ballot uses another mode or its closing time has passed."""
    if ballot.mode != "roll-call":
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Fact.ROLL_CALL})
    if ballot.closes is not None and context.event.rx >= ballot.closes:
        return ballot_closed_refusal(ballot, ballot.closes)
    return None


def check_vote_choices(marks: b.Marks, voter: str, ballot: Ballot) -> Refused | None:
    """
    Check the choices marked in a vote.

    The vote is refused if it marks a unit that is not a nominee or marks too many nominees. A vote for the
    voter's own unit is refused where the rules forbid it.
    """
    for nominee in marks:
        if nominee not in ballot.nominees:
            return Refused(Code.NOT_A_NOMINEE, {"given": nominee})
    chosen = [nominee for nominee, answer in marks.items() if answer == "yes"]
    if not ballot.rules.self_vote and voter in chosen:
        return Refused(Code.NOT_A_NOMINEE, {"given": voter})
    if ballot.question.form == "choose" and len(chosen) > ballot.places:
        return Refused(Code.TOO_MANY_CHOICES, {"allowed": ballot.places, "given": len(chosen)})
    return None


def _close_if_all_voted(
    ballot: Ballot, cycle: Cycle, seat: OfficeHoldersAndSeats, version: int
) -> tuple[Own, ...]:
    """
    Return the events that close a ballot early because everyone has voted and votes cannot be changed.

    A ballot with a recorded show of hands stays open until its closing time, so that members can correct the
    record.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    expected = ballot.roll if conference is None else ballot.roll & conference.attending
    if ballot.by_hand or not expected <= ballot.votes.keys() | ballot.written.keys():
        return ()
    return conclude_ballot(ballot, cycle, seat, "all-voted", version=version)


def find_ballot_presided_by_publisher(
    name: str, context: EventContext, cycle: Cycle
) -> Ballot | Refused:
    """
    Return the open ballot with the given name, if the event's publisher may manage it.

    Return a refusal if the ballot belongs to a conference that the publisher does not preside over.
    """
    ballot = _find_open_ballot(name, cycle)
    if isinstance(ballot, Refused) or ballot.conference is None:
        return ballot
    if context.event.unit == cycle.conferences[ballot.conference].presiding:
        return ballot
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(context.roles)}
    )


def _find_open_ballot(name: str, cycle: Cycle) -> Ballot | Refused:
    ballot = cycle.ballots.get(name)
    if ballot is None:
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": name})
    if ballot.state != "open":
        return ballot_closed_refusal(ballot, ballot.closed_at)
    return ballot


def ballot_closed_refusal(ballot: Ballot, when: datetime | None) -> Refused:
    """Return the refusal for an event that arrives after *ballot* has closed."""
    facts = {"ballot": ballot.name, "closed": when.isoformat() if when is not None else ""}
    return Refused(Code.BALLOT_CLOSED, facts)


def _invalid_date_refusal(path: str, given: datetime | None, expected: str) -> Refused:
    text = given.isoformat() if given is not None else ""
    return Refused(Code.DATE_INVALID, {"path": path, "given": text, "expected": expected})
