"""Actions available to the counting board of a paper ballot: issuing slips, handling the box, counting and signing."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain.voting.counting import extract_count_figures
from thidua.contracts import ballots as b
from thidua.deciding.offers import TEXT, Offer

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.state import Ballot, Conference, Cycle


def available_counting_actions(cycle: Cycle, unit: str) -> Iterator[Offer]:
    """Yield the actions that *unit* might take in each open paper ballot, if it has a member on the counting board."""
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
    recipients = tuple(sorted((ballot.roll & conference.attending) - ballot.written.keys()))
    slips = b.SlipsIssued(ballot=name, prepared=len(recipients), issued_to=recipients, unused=0)
    yield Offer(slips, subject, frozenset({"prepared", "issued_to", "unused"}), owed=True)
    yield Offer(b.BoxSealed(ballot=name), subject, owed=True)
    yield Offer(b.BoxOpened(ballot=name), subject, owed=True)
    agreed = _confirmed_counts(ballot)
    yield _available_next_count_action(ballot, board_members[0], subject, owed=not agreed)
    signed = {member for signatures in ballot.signed.values() for member in signatures}
    for number in ballot.counts:
        for member in board_members:
            signature = b.CountSigned(ballot=name, count=number, member=member)
            yield Offer(signature, subject, owed=agreed[:1] == [number] and member not in signed)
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
    ballot: Ballot, counter: str, subject: str, *, owed: bool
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
    return Offer(recorded, subject, input_fields, owed=owed and counter not in counted)
