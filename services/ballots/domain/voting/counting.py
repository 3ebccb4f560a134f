"""Rules for paper ballots: how the counting board (*ban kiểm phiếu*) issues slips, counts them and signs the count."""

from collections.abc import Callable, Iterator, Mapping
from functools import wraps
from typing import Final

from services.ballots.domain.conference.meeting import Conference
from services.ballots.domain.event_context import (
    EventContext,
    check_responsible_publisher,
    dependent_event_refusal,
)
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.ballot import Ballot, final_ballot_refusal
from services.ballots.domain.voting.outcome import BallotCount, conclude_ballot
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle

Events = (
    b.SlipsIssued | b.BoxSealed | b.BoxOpened | b.CountRecorded | b.CountSigned | b.CountDisputed
)


def _by_counting_board[DataT: Events](
    rule: Callable[[DataT, EventContext, Ballot, Conference], Judgement],
) -> Callable[[DataT, EventContext], Judgement]:
    """Give *rule* the open paper ballot and its conference, if the publisher is the unit of a member of its board."""

    @wraps(rule)
    def decide(data: DataT, context: EventContext) -> Judgement:
        ballot = context.cycle.ballots.get(data.ballot)
        if ballot is None:
            return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
        if ballot.state != "open":
            when = ballot.closed_at.isoformat() if ballot.closed_at is not None else ""
            return Refused(Code.BALLOT_CLOSED, {"ballot": ballot.name, "closed": when})
        if ballot.mode != "paper":
            return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Phrase.PAPER})
        conference = context.cycle.conferences[ballot.conference or ""]
        if context.event.unit not in {member.unit for member in conference.board}:
            return Refused(Code.ROLE_REQUIRED, {"required": [Phrase.COUNTING_BOARD], "held": []})
        return rule(data, context, ballot, conference)

    return decide


@_by_counting_board
def decide_slips_issued(
    data: b.SlipsIssued, _context: EventContext, ballot: Ballot, conference: Conference
) -> Judgement:
    """
    Validate the handing out of paper ballot slips.

    Each slip goes to a different attending member on the voter roll. The prepared slips must equal the issued
    plus the unused ones (rule P1 in ``docs/rules/ballots.md``).
    """
    if ballot.issued is not None:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.SLIPS_OF(ballot.name)})
    if len(set(data.issued_to)) != len(data.issued_to):
        return Refused(Code.OVERLAP, {"what": Phrase.UNITS_WITH_SLIPS})
    for unit in data.issued_to:
        if (
            unit not in ballot.roll
            or unit not in conference.attending
            or unit in ballot.written_opinions
        ):
            return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    if data.prepared != len(data.issued_to) + data.unused:
        return inconsistent_counts_refusal(
            Phrase.P1_PREPARED, len(data.issued_to) + data.unused, data.prepared
        )
    return Recorded()


@_by_counting_board
def decide_box_sealed_or_opened(
    data: b.BoxSealed | b.BoxOpened, _context: EventContext, ballot: Ballot, _conference: Conference
) -> Judgement:
    if isinstance(data, b.BoxSealed):
        is_ready, needed = ballot.issued is not None and ballot.box == "none", b.SlipsIssued.word()
    else:
        is_ready, needed = ballot.box == "sealed", b.BoxSealed.word()
    return Recorded() if is_ready else state_fault(Phrase[f"BOX_{ballot.box.upper()}"], needed)


@_by_counting_board
def decide_count_recorded(
    data: b.CountRecorded, context: EventContext, ballot: Ballot, conference: Conference
) -> Judgement:
    if ballot.box != "opened":
        return state_fault(Phrase[f"BOX_{ballot.box.upper()}"], b.BoxOpened.word())
    members = {member.member: member.unit for member in conference.board}
    unknown = [counter for counter in data.counters if counter not in members]
    if unknown:
        return Refused(Code.BOARD_INVALID, {"fault": Phrase.NOT_ON_THE_BOARD, "given": unknown[0]})
    if context.event.unit not in {members[counter] for counter in data.counters}:
        return Refused(Code.ROLE_REQUIRED, {"required": list(data.counters), "held": []})
    if data.count in ballot.counts or data.count in ballot.replaced:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.COUNT_OF(data.count, ballot.name)})
    if data.replaces is not None and data.replaces not in ballot.counts:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.COUNT_OF_VOTES, "given": data.replaces}
        )
    return check_count_totals(data, ballot, len(ballot.issued or ())) or Recorded()


def check_count_totals(data: BallotCount, ballot: Ballot, issued: int) -> Refused | None:
    """
    Check that the totals of a count add up, given the number of slips *issued*.

    Return a refusal for the first wrong total, or ``None`` if all are right. For example, the returned slips
    must equal the valid plus the invalid ones (rules P1 to P3 in ``docs/rules/ballots.md``).
    """
    invalid = sum(data.invalid.values())
    if data.issued != issued:
        return inconsistent_counts_refusal(Phrase.P1_ISSUED, issued, data.issued)
    if data.returned > data.issued:
        return inconsistent_counts_refusal(Phrase.P1_RETURNED, data.issued, data.returned)
    if data.returned != data.valid + invalid:
        return inconsistent_counts_refusal(Phrase.P2_RETURNED, data.valid + invalid, data.returned)
    if data.marks.keys() != set(ballot.nominees):
        given = ", ".join(sorted(data.marks))
        return Refused(Code.NOT_A_NOMINEE, {"given": given, "expected": ", ".join(ballot.nominees)})
    for answers in data.marks.values():
        answer_count = answers.yes + answers.no + answers.none
        if ballot.question.form == "agree" and answer_count != data.valid:
            return inconsistent_counts_refusal(Phrase.P3_ANSWERS, data.valid, answer_count)
        if answer_count > data.valid:
            return inconsistent_counts_refusal(Phrase.P3_MARKS_OF_NOMINEE, data.valid, answer_count)
    chosen = sum(answers.yes for answers in data.marks.values())
    if ballot.question.form == "choose" and chosen > data.valid * ballot.places:
        return inconsistent_counts_refusal(Phrase.P3_MARKS, data.valid * ballot.places, chosen)
    return None


def _check_board_member_and_count_exist(
    data: b.CountSigned | b.CountDisputed, event: Event, ballot: Ballot, conference: Conference
) -> Refused | None:
    """
    Check the counting board member and the paper ballot count that an event refers to.

    The publisher must be that member's unit. The count must exist and must not have been replaced.
    """
    units = {member.member: member.unit for member in conference.board}
    if units.get(data.member) != event.unit:
        return Refused(Code.ROLE_REQUIRED, {"required": [data.member], "held": []})
    if data.count not in ballot.counts:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.COUNT_OF_VOTES, "given": data.count})
    return None


@_by_counting_board
def decide_count_disputed(
    data: b.CountDisputed, context: EventContext, ballot: Ballot, conference: Conference
) -> Judgement:
    return (
        _check_board_member_and_count_exist(data, context.event, ballot, conference) or Recorded()
    )


@_by_counting_board
def decide_count_signed(
    data: b.CountSigned, context: EventContext, ballot: Ballot, conference: Conference
) -> Judgement:
    """
    Validate a counting board member's signature on a count of paper ballots.

    A count can be signed only if other counters have recorded the same figures. The ballot concludes once a
    majority of the board, including its head, has signed (rules P4 and P5 in ``docs/rules/ballots.md``).
    """
    if refusal := _check_board_member_and_count_exist(data, context.event, ballot, conference):
        return refusal
    signed = ballot.signed.get(data.count, frozenset())
    if data.member in signed:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.SIGNATURE_OF(data.member)})
    count = ballot.counts[data.count]
    others = [other for number, other in ballot.counts.items() if number != data.count]
    if not any(
        extract_count_figures(other) == extract_count_figures(count)
        and not set(other.counters) & set(count.counters)
        for other in others
    ):
        facts = {"first": data.count, "second": ", ".join(str(other.count) for other in others)}
        return Refused(Code.COUNTS_DIFFER, facts)
    signed |= {data.member}
    heads = {member.member for member in conference.board if member.head}
    if 2 * len(signed) <= len(conference.board) or not heads <= signed:
        return Recorded()
    after = replace(ballot, signed={**ballot.signed, data.count: signed})
    cycle, holders = context.cycle, context.office_holders(ballot)
    return Recorded(
        conclude_ballot(after, cycle, holders, "counted", count, version=context.version)
    )


def extract_count_figures(count: b.CountRecorded) -> tuple[object, ...]:
    """Return the figures that must match between two counts of the same ballot box."""
    invalid = {reason: number for reason, number in count.invalid.items() if number}
    return count.issued, count.returned, count.valid, invalid, count.marks


def inconsistent_counts_refusal(rule: str, expected: int, given: int) -> Refused:
    """Return the refusal for a count that breaks the counting *rule*."""
    return Refused(Code.COUNT_ARITHMETIC, {"rule": rule, "expected": expected, "given": given})


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = event.data
    match data:
        case b.SlipsIssued(ballot=name, issued_to=issued_to):
            return cycle.with_ballot(replace(cycle.ballots[name], issued=frozenset(issued_to)))
        case b.BoxSealed(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], box="sealed"))
        case b.BoxOpened(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], box="opened"))
        case b.CountRecorded(ballot=name, count=number, replaces=replaced):
            ballot = cycle.ballots[name]
            counts = {n: count for n, count in ballot.counts.items() if n != replaced}
            replaced_numbers = ballot.replaced if replaced is None else ballot.replaced | {replaced}
            return cycle.with_ballot(
                replace(ballot, counts={**counts, number: data}, replaced=replaced_numbers)
            )
        case b.CountSigned(ballot=name, count=number, member=member):
            ballot = cycle.ballots[name]
            signed: Mapping[int, frozenset[str]] = {
                **ballot.signed,
                number: ballot.signed.get(number, frozenset()) | {member},
            }
            return cycle.with_ballot(replace(ballot, signed=signed))
        case b.CountDisputed(ballot=name, count=number, member=member):
            ballot = cycle.ballots[name]
            return cycle.with_ballot(replace(ballot, disputed=ballot.disputed | {(number, member)}))
        case _:
            return cycle


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    ballot = cycle.ballots.get(item.ballot)
    if ballot is None:
        return None
    match item:
        case b.SlipsIssued() if ballot.issued is not None:
            earlier = replace(ballot, issued=None)
        case b.BoxSealed() if ballot.box != "none":
            earlier = replace(ballot, box="none")
        case b.BoxOpened() if ballot.box == "opened":
            earlier = replace(ballot, box="sealed")
        case b.CountRecorded(count=number) if number in ballot.counts:
            counts = omit(ballot.counts, number)
            earlier = replace(ballot, counts=counts, replaced=ballot.replaced | {number})
        case b.CountSigned(count=number, member=member) if (
            number in ballot.counts and member in ballot.signed.get(number, ())
        ):
            signed = {**ballot.signed, number: ballot.signed[number] - {member}}
            earlier = replace(ballot, signed=signed)
        case b.CountDisputed(count=number, member=member) if (
            number in ballot.counts and (number, member) in ballot.disputed
        ):
            earlier = replace(ballot, disputed=ballot.disputed - {(number, member)})
        case _:
            return None
    return cycle.with_ballot(earlier)


def check_change(item: Events, context: EventContext) -> Refused | None:
    ballot = context.cycle.ballots[item.ballot]
    owners = _responsible_counting_board_units(item, ballot, context.cycle)
    if refusal := check_responsible_publisher(owners, context):
        return refusal
    if ballot.state != "open":
        return final_ballot_refusal(ballot)
    if isinstance(item, b.SlipsIssued) and ballot.counts:
        return dependent_event_refusal(b.CountRecorded)
    return None


def _responsible_counting_board_units(item: Events, ballot: Ballot, cycle: Cycle) -> set[str]:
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


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    ballot = context.cycle.ballots[item.ballot]
    match item:
        case b.BoxOpened() if ballot.counts or ballot.replaced:
            # The board knows the figures, so voting must not resume even if its counts are withdrawn.
            return dependent_event_refusal(b.BallotOpened)
        case b.SlipsIssued() if ballot.box != "none":
            return dependent_event_refusal(b.BoxSealed)
        case b.BoxSealed() if ballot.box == "opened":
            return dependent_event_refusal(b.BoxOpened)
        case _:
            return None


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """Yield the actions that *unit* might take in each open paper ballot, if it has a member on the counting board."""
    cycle = context.cycle
    for ballot in cycle.ballots.values():
        conference = cycle.conferences.get(ballot.conference or "")
        if ballot.state != "open" or ballot.mode != "paper" or conference is None:
            continue
        board_members = tuple(member.member for member in conference.board if member.unit == unit)
        if board_members:
            yield from _available_board_member_actions(
                ballot, conference, board_members, cycle.frame.subject
            )


def _available_board_member_actions(
    ballot: Ballot, conference: Conference, board_members: tuple[str, ...], subject: str
) -> Iterator[Offer]:
    name = ballot.name
    recipients = tuple(
        sorted((ballot.roll & conference.attending) - ballot.written_opinions.keys())
    )
    slips = b.SlipsIssued(ballot=name, prepared=len(recipients), issued_to=recipients, unused=0)
    yield Offer(slips, subject, frozenset({"prepared", "issued_to", "unused"}), is_required=True)
    yield Offer(b.BoxSealed(ballot=name), subject, is_required=True)
    yield Offer(b.BoxOpened(ballot=name), subject, is_required=True)
    agreed = _confirmed_counts(ballot)
    yield _available_next_count_action(ballot, board_members[0], subject, is_required=not agreed)
    signed = {member for signatures in ballot.signed.values() for member in signatures}
    for number in ballot.counts:
        for member in board_members:
            signature = b.CountSigned(ballot=name, count=number, member=member)
            yield Offer(
                signature, subject, is_required=agreed[:1] == [number] and member not in signed
            )
            disputed = b.CountDisputed(ballot=name, count=number, member=member, reason=TEXT)
            yield Offer(disputed, subject, frozenset({"reason"}))


def _confirmed_counts(ballot: Ballot) -> list[int]:
    """
    Return the sequence numbers of the paper ballot counts whose figures match another count.

    The counting board should sign the first of them.
    """
    counts = ballot.counts
    return [
        number
        for number, count in counts.items()
        if any(
            extract_count_figures(other) == extract_count_figures(count)
            for other_number, other in counts.items()
            if other_number != number
        )
    ]


def _available_next_count_action(
    ballot: Ballot, counter: str, subject: str, *, is_required: bool
) -> Offer:
    """
    Return the action that records another count of the paper ballots, with all figures preset to zero.

    The action is optional for a board member who has already counted.
    """
    counted = {member for count in ballot.counts.values() for member in count.counters}
    recorded = b.CountRecorded(
        ballot=ballot.name,
        count=min(set(range(1, 10)) - ballot.counts.keys() - ballot.replaced, default=9),
        counters=(counter,),
        issued=len(ballot.issued or ()),
        returned=0,
        valid=0,
        marks={unit: b.Answers(yes=0) for unit in ballot.nominees},
    )
    input_fields = frozenset({"counters", "returned", "valid", "invalid", "marks", "replaces"})
    return Offer(
        recorded, subject, input_fields, is_required=is_required and counter not in counted
    )


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.SlipsIssued: decide_slips_issued,
        b.BoxSealed: decide_box_sealed_or_opened,
        b.BoxOpened: decide_box_sealed_or_opened,
        b.CountRecorded: decide_count_recorded,
        b.CountSigned: decide_count_signed,
        b.CountDisputed: decide_count_disputed,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    check_withdrawable=check_withdrawable,
    member_actions=member_actions,
)
