"""
Roll-call votes (*biểu quyết*) and written opinions.

In a show of hands (*biểu quyết giơ tay*), the presiding unit records the members' roll-call votes.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Final, cast

from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    check_responsible_publisher,
)
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.attendance import closes_by_itself, end_of_wait
from services.ballots.domain.voting.ballot import (
    Ballot,
    ballot_closed_refusal,
    final_ballot_refusal,
    find_ballot_presided_by_publisher,
    find_open_ballot,
)
from services.ballots.domain.voting.outcome import conclude_ballot
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.late_deliveries import check_not_overtaken, check_same_ballot
from thidua.deciding.offers import HASH, TEXT, Offer
from thidua.deciding.rule_versions import ATTENDANCE_HISTORY_SINCE
from thidua.deciding.steps import Signing
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle

Events = b.VoteCast | b.VoteCorrected | b.HandsRecorded | b.WrittenOpinionReceived
"""The non-secret vote events, which change only their own ballot."""


def decide_vote_cast_or_corrected(
    data: b.VoteCast | b.VoteCorrected, context: EventContext
) -> Judgement:
    """
    Validate a roll-call vote by a member on the voter roll that has attended at any time during it.

    The rulebook determines whether a member's first or last vote counts. A vote that arrives late does not
    replace the member's newer one.
    """
    judgement = _decide_vote(data, context)
    if isinstance(judgement, Refused):
        return judgement
    ballot, event = context.cycle.ballots[data.ballot], context.event
    return (
        check_same_ballot(event, data.ballot, context.view)
        or check_not_overtaken(event, ballot.signings.get(event.unit or ""), context.view)
        or judgement
    )


def _decide_vote(data: b.VoteCast | b.VoteCorrected, context: EventContext) -> Judgement:
    cycle = context.cycle
    holders = context.office_holders(cycle.ballots.get(data.ballot))
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = find_open_ballot(data.ballot, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if refusal := check_roll_call_open(ballot, context):
        return refusal
    unit = context.event.unit or ""
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is None or context.version < ATTENDANCE_HISTORY_SINCE:
        return _decide_by_current_attendance(data, ballot, context, holders)
    if unit not in ballot.roll or unit not in conference.attending | ballot.left:
        return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    if refusal := check_vote_choices(data.marks, unit, ballot):
        return refusal
    has_answer = unit in ballot.votes or unit in ballot.written_opinions
    if isinstance(data, b.VoteCorrected):
        if not has_answer:
            return state_fault(Phrase.NO_VOTE_TO_CORRECT, b.VoteCast.word())
    elif has_answer and ballot.question.repeat == "first" and unit not in ballot.entered_by_others:
        return Refused(Code.ALREADY_COUNTED, {"unit": unit})
    return Recorded(_close_if_all_voted(_apply_vote(ballot, data, unit), context, holders))


def _decide_by_current_attendance(
    data: b.VoteCast | b.VoteCorrected,
    ballot: Ballot,
    context: EventContext,
    holders: OfficeHoldersAndSeats,
) -> Judgement:
    """Validate a vote outside a conference, or one before judge version 8, when only the latest attendance counted."""
    unit = context.event.unit or ""
    conference = context.cycle.conferences.get(ballot.conference or "")
    if unit not in ballot.roll or (conference is not None and unit not in conference.attending):
        return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    if refusal := check_vote_choices(data.marks, unit, ballot):
        return refusal
    if isinstance(data, b.VoteCorrected):
        if unit not in ballot.votes:
            return state_fault(Phrase.NO_VOTE_TO_CORRECT, b.VoteCast.word())
    elif unit in ballot.written_opinions or (
        unit in ballot.votes and ballot.question.repeat == "first"
    ):
        return Refused(Code.ALREADY_COUNTED, {"unit": unit})
    if ballot.question.repeat == "first" and isinstance(data, b.VoteCast):
        after = replace(ballot, votes={**ballot.votes, unit: data.marks})
        return Recorded(_close_if_all_voted(after, context, holders))
    return Recorded()


def decide_written_opinion_received(
    data: b.WrittenOpinionReceived, context: EventContext
) -> Judgement:
    """Validate an absent member's written opinion; a late opinion is recorded but not counted."""
    cycle = context.cycle
    holders = context.office_holders(cycle.ballots.get(data.ballot))
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/marks"})
    ballot = cycle.ballots.get(data.ballot)
    if ballot is None or ballot.state == "voided":
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    officers = {Role.PRESIDING, Role.CHAIR, Role.DEPUTY}
    if not officers & context.roles and context.event.unit != data.member:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Phrase.PRESIDING, data.member], "held": sorted(context.roles)},
        )
    if data.member not in ballot.roll:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.member})
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is not None and data.member in conference.attending:
        return state_fault(Phrase.UNIT_ATTENDS(data.member), Phrase.ABSENT)
    if data.member in {*ballot.written_opinions, *ballot.votes, *(ballot.issued or ())}:
        return Refused(Code.ALREADY_COUNTED, {"unit": data.member})
    if refusal := check_vote_choices(data.marks, data.member, ballot):
        return refusal
    if (
        is_written_opinion_counted(ballot)
        and ballot.mode == "roll-call"
        and ballot.question.repeat == "first"
    ):
        after = _apply_vote(ballot, data, context.event.unit or "")
        return Recorded(_close_if_all_voted(after, context, holders))
    return Recorded()


def is_written_opinion_counted(ballot: Ballot) -> bool:
    """
    Return whether a written opinion arriving now would be counted.

    The rulebook must allow it, the ballot must be open, and the ballot box must not have been opened.
    """
    return ballot.rules.written_opinions and ballot.state == "open" and ballot.box != "opened"


def check_roll_call_open(ballot: Ballot, context: EventContext) -> Refused | None:
    """Refuse a roll-call vote if the ballot uses another mode or its closing time has passed."""
    if ballot.mode != "roll-call":
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Phrase.ROLL_CALL})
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
    ballot: Ballot, context: EventContext, holders: OfficeHoldersAndSeats
) -> tuple[DerivedEvent, ...]:
    """
    Return the events that close a ballot early because everyone has voted and votes cannot be changed.

    A ballot with a recorded show of hands stays open, so that members can correct the record.
    """
    cycle, version = context.cycle, context.version
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is not None and version >= ATTENDANCE_HISTORY_SINCE:
        end = end_of_wait(ballot, version)
        is_waiting = end is not None and context.event.rx < end
        closes = closes_by_itself(ballot, conference, version) and not is_waiting
    else:
        expected = ballot.roll if conference is None else ballot.roll & conference.attending
        answered = ballot.votes.keys() | ballot.written_opinions.keys()
        closes = not ballot.by_hand and expected <= answered
    return conclude_ballot(ballot, cycle, holders, "all-voted", version=version) if closes else ()


def decide_hands_recorded(data: b.HandsRecorded, context: EventContext) -> Judgement:
    """
    Validate a recorded show of hands by the usual voting rules.

    It never replaces a vote that a member signed itself. It does not close the ballot either: until the
    closing time, each member may correct the vote recorded for it.
    """
    cycle = context.cycle
    if data.ballot in cycle.elections:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/yes"})
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    if refusal := check_roll_call_open(ballot, context):
        return refusal
    if ballot.conference is None:
        return state_fault(Phrase.NO_HANDS_IN_WRITING, b.VoteCast.word())
    if ballot.about not in cycle.frame.rulebooks[ballot.rulebook].by_hands:
        return state_fault(Phrase.NOT_BY_HANDS(ballot.about), b.VoteCast.word())
    if ballot.by_hand and data.reason is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/reason"})
    return _check_voters(data, ballot, cycle) or _check_raised_hands(data, ballot) or Recorded()


def show_of_hands_voters(ballot: Ballot, cycle: Cycle) -> frozenset[str]:
    """
    Return the units whose votes may be recorded by show of hands.

    These are attending members on the voter roll that have not voted themselves, and members whose hands were
    already recorded, even if they have since left.
    """
    there = ballot.roll & cycle.conferences[ballot.conference or ""].attending
    return there.difference(ballot.votes, ballot.written_opinions) | ballot.by_hand


def _check_voters(data: b.HandsRecorded, ballot: Ballot, cycle: Cycle) -> Refused | None:
    allowed_voters = show_of_hands_voters(ballot, cycle)
    for unit in data.voters:
        if unit not in allowed_voters:
            answered = unit in ballot.votes or unit in ballot.written_opinions
            return Refused(Code.ALREADY_COUNTED if answered else Code.NOT_ON_ROLL, {"unit": unit})
    return _check_no_duplicates(data.voters)


def _check_raised_hands(data: b.HandsRecorded, ballot: Ballot) -> Refused | None:
    for nominee in sorted({*data.yes, *data.no}):
        if nominee not in ballot.nominees:
            return Refused(Code.NOT_A_NOMINEE, {"given": nominee})
        hands = (*data.yes.get(nominee, ()), *data.no.get(nominee, ()))
        if others := set(hands).difference(data.voters):
            return Refused(
                Code.REFERENCE_UNKNOWN, {"what": Phrase.HAND_VOTER, "given": min(others)}
            )
        if refusal := _check_no_duplicates(hands):
            return refusal
    for voter, marks in data.votes().items():
        if refusal := check_vote_choices(marks, voter, ballot):
            return Refused(refusal.code, {**refusal.facts, "voter": voter})
    return None


def _check_no_duplicates(units: tuple[str, ...]) -> Refused | None:
    duplicates = [unit for unit, times in Counter(units).items() if times > 1]
    return Refused(Code.OVERLAP, {"what": Phrase.HANDS_OF(duplicates[0])}) if duplicates else None


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = cast("Events", event.data)
    ballot = _apply_vote(cycle.ballots[data.ballot], data, event.unit or "")
    signings = ballot.signings
    if isinstance(data, b.VoteCast | b.VoteCorrected):
        signings = {**signings, event.unit or "": Signing.of(event)}
    return cycle.with_ballot(replace(ballot, last_vote_at=event.rx, signings=signings))


def _apply_vote(ballot: Ballot, data: Events, publisher: str) -> Ballot:
    match data:
        case b.VoteCast(marks=marks) | b.VoteCorrected(marks=marks):
            votes = {**ballot.votes, publisher: marks}
            written = omit(ballot.written_opinions, publisher)
            by_hand = ballot.by_hand - {publisher}
            return replace(ballot, votes=votes, by_hand=by_hand, written_opinions=written)
        case b.HandsRecorded(voters=voters):
            self_cast = {
                unit: vote for unit, vote in ballot.votes.items() if unit not in ballot.by_hand
            }
            return replace(ballot, votes={**self_cast, **data.votes()}, by_hand=frozenset(voters))
        case b.WrittenOpinionReceived(member=member, marks=marks):
            ballot = replace(ballot, opinion_senders={**ballot.opinion_senders, member: publisher})
            if not is_written_opinion_counted(ballot):
                return ballot
            return replace(ballot, written_opinions={**ballot.written_opinions, member: marks})


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    ballot = cycle.ballots.get(item.ballot)
    if (
        ballot is None
        or not isinstance(item, b.WrittenOpinionReceived)
        or item.member not in ballot.opinion_senders
    ):
        return None
    written, senders = (
        omit(ballot.written_opinions, item.member),
        omit(ballot.opinion_senders, item.member),
    )
    return cycle.with_ballot(replace(ballot, written_opinions=written, opinion_senders=senders))


def check_change(item: Events, context: EventContext) -> Refused | None:
    if not isinstance(item, b.WrittenOpinionReceived):
        return None
    ballot = context.cycle.ballots[item.ballot]
    is_relayed = context.is_officer and ballot.opinion_senders[item.member] != item.member
    if not is_relayed and (refusal := check_responsible_publisher({item.member}, context)):
        return refusal
    is_final = item.member in ballot.written_opinions and not is_written_opinion_counted(ballot)
    return final_ballot_refusal(ballot) if is_final else None


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """Yield the candidate voting actions of *unit* in every open ballot that is not secret."""
    cycle, subject = context.cycle, context.frame.subject
    for ballot in cycle.ballots.values():
        if ballot.state == "open" and ballot.name not in cycle.elections:
            yield from _available_roll_call_actions(ballot, subject, unit)
            yield from _available_show_of_hands_actions(ballot, cycle, subject, unit)
            yield from _available_written_opinion_actions(ballot, cycle, subject, unit)


def _available_roll_call_actions(ballot: Ballot, subject: str, unit: str) -> Iterator[Offer]:
    """Yield actions to cast or correct a roll-call vote, prefilled with the unit's current vote."""
    current_vote = ballot.votes.get(unit, ballot.written_opinions.get(unit))
    marks = _build_blank_vote(ballot) | (current_vote or {})
    vote = b.VoteCast(ballot=ballot.name, marks=marks)
    yield Offer(
        vote, subject, frozenset({"marks"}), ballot.closes, is_required=current_vote is None
    )
    corrected = b.VoteCorrected(ballot=ballot.name, marks=marks, reason=TEXT)
    yield Offer(corrected, subject, frozenset({"marks", "reason"}), ballot.closes)


def _available_show_of_hands_actions(
    ballot: Ballot, cycle: Cycle, subject: str, unit: str
) -> Iterator[Offer]:
    """Yield the presiding unit's action to record a show of hands, prefilled with the current record."""
    conference = cycle.conferences.get(ballot.conference or "")
    if conference is None or conference.presiding != unit:
        return
    if voters := show_of_hands_voters(ballot, cycle):
        recorded = b.HandsRecorded(
            ballot=ballot.name,
            voters=tuple(sorted(voters)),
            yes=_show_of_hands_voters_by_nominee(ballot, "yes"),
            no=_show_of_hands_voters_by_nominee(ballot, "no"),
            reason=TEXT if ballot.by_hand else None,
        )
        input_fields = {"voters", "yes", "no", *(("reason",) if ballot.by_hand else ())}
        yield Offer(recorded, subject, frozenset(input_fields), ballot.closes)


def _show_of_hands_voters_by_nominee(
    ballot: Ballot, answer: b.Answer
) -> dict[str, tuple[str, ...]]:
    voters = sorted(ballot.by_hand)
    return {
        nominee: tuple(unit for unit in voters if ballot.votes[unit].get(nominee) == answer)
        for nominee in ballot.nominees
    }


def _available_written_opinion_actions(
    ballot: Ballot, cycle: Cycle, subject: str, unit: str
) -> Iterator[Offer]:
    """
    Yield the actions that record the written opinion of an absent member.

    The member itself or the unit that presides over the conference may record it.
    """
    conference = cycle.conferences.get(ballot.conference or "")
    attending = frozenset() if conference is None else conference.attending
    absent = sorted(ballot.roll - attending - ballot.written_opinions.keys() - ballot.votes.keys())
    for member in absent:
        opinion = b.WrittenOpinionReceived(
            ballot=ballot.name, member=member, document=HASH, marks=_build_blank_vote(ballot)
        )
        input_fields = {"document", "marks"} if member == unit else {"document", "marks", "member"}
        yield Offer(opinion, subject, frozenset(input_fields), ballot.closes)


def _build_blank_vote(ballot: Ballot) -> b.Marks:
    return dict.fromkeys(ballot.nominees, "none")


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.VoteCast: decide_vote_cast_or_corrected,
        b.VoteCorrected: decide_vote_cast_or_corrected,
        b.HandsRecorded: decide_hands_recorded,
        b.WrittenOpinionReceived: decide_written_opinion_received,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    member_actions=member_actions,
)
