"""Actions available to officers for opening, extending and voiding ballots and for resolving ties."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from typing import Final

from services.ballots.domain.conference.meeting import conference_presided_by_unit
from services.ballots.domain.conference.standing import may_review_year, meetings_of_kind, seats_of
from services.ballots.domain.event_context import EventContext, check_candidate
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.nominations.nominating import nominated_or_all
from services.ballots.domain.voting.agenda import without_leavers
from services.ballots.domain.voting.places import (
    check_nominee_not_already_voted_on,
    next_round_nominees,
)
from thidua.contracts import ballots as b
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.rule_versions import (
    FREE_PLACES_VOTED_AGAIN_SINCE,
    NOMINEE_VOTED_ON_ONCE_SINCE,
)
lazy from services.ballots.domain.state import Cycle
lazy from services.ballots.domain.voting.ballot import Ballot

_DAY: Final = timedelta(days=1)
_CONFERENCE_ROLL_CALL_DURATION: Final = timedelta(minutes=5)
"""
The suggested length of a roll call at a conference.

It is short because attendees wait for the result, and a ballot in which the last vote counts ends only at its
closing time.
"""


def chair_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield the actions with which the unit that presides over a conference opens and manages ballots.

    If there is no conference, the actions are those of a cluster officer.
    """
    cycle, conference = context.cycle, conference_presided_by_unit(context)
    followed = {other.previous for other in cycle.ballots.values() if other.state != "voided"}
    for ballot in cycle.ballots.values():
        if ballot.state == "open":
            yield from _available_extend_and_void_actions(ballot, context)
        if ballot.tied is not None and ballot.settled is None:
            chosen = ballot.tied.among[: ballot.tied.places]
            decided = b.TieDecided(
                ballot=ballot.name, conference=conference, chosen=chosen, reason=TEXT
            )
            input_fields = frozenset({"chosen", "reason"})
            yield Offer(decided, context.frame.subject, input_fields, is_required=True)
        if ballot.name not in followed and (among := next_round_nominees(ballot, context)):
            yield _available_roll_call_action(
                context, cycle, conference, ballot.about, among, ballot.for_year, ballot
            )
    yield from _available_first_round_actions(context, cycle, conference)
    yield from _available_consensus_actions(context, cycle, conference)


def _available_first_round_actions(
    context: EventContext, cycle: Cycle, conference: str | None
) -> Iterator[Offer]:
    rulebook, nominations = context.frame.rulebook, context.decisions.nominations
    if rulebook is None:
        return
    for question in rulebook.voting.questions:
        if question.about not in OFFICES:
            if nominees := _title_nominees(question.about, context):
                opened = _available_roll_call_action(
                    context, cycle, conference, question.about, nominees
                )
                # A further ballot for places that stayed free is possible, but never required.
                held = any(x.about == question.about and x.outcome for x in cycle.ballots.values())
                agreed = context.version >= FREE_PLACES_VOTED_AGAIN_SINCE and any(
                    x.title == question.about for x in cycle.proposals
                )
                yield replace(opened, is_required=opened.is_required and not held and not agreed)
            continue
        for frame in context.election_years:
            holders = context.occupancy(question.about, frame)
            nominees = _office_nominees(
                question.about, frame.year, holders.barred | {*holders.held}, context
            )
            if holders.blocking_holder() is None and nominees:
                opened = _available_roll_call_action(
                    context, cycle, conference, question.about, nominees, frame.year
                )
                # Opening an election is not required until a unit has been nominated.
                named = any((question.about, unit, frame.year) in nominations for unit in nominees)
                is_required = opened.is_required and named
                if frame is context.frame:
                    is_required = is_required or _owes_by_election(question.about, context)
                elif conference is not None:
                    is_required = is_required and may_review_year(
                        cycle.conferences[conference], context
                    )
                yield replace(opened, is_required=is_required)


def _owes_by_election(office: str, context: EventContext) -> bool:
    """Return whether the publisher has to open the vote on a vacated seat, because no other step leads to it."""
    if not any(one.office == office and one.requires("election") for one in seats_of(context)):
        return False
    for ballot in context.cycle.ballots.values():
        is_same = ballot.ballot_topic_key == (office, context.frame.year)
        if is_same and ballot.tied_nominees and ballot.tied and ballot.tied.left_to:
            return False
    if conference_presided_by_unit(context) is not None:
        return True
    is_called = any(one.state != "closed" for one in meetings_of_kind("by-election", context))
    return not is_called and not context.is_meeting


def _available_consensus_actions(
    context: EventContext, cycle: Cycle, conference: str | None
) -> Iterator[Offer]:
    """
    Yield the actions that propose eligible units for titles awarded by consensus instead of a ballot.

    The action is a required task until a unit has been proposed for the title.
    """
    if conference is None:
        return
    proposed = cycle.proposed_unit_titles
    used_names = {*cycle.ballots, *cycle.elections, *cycle.consents}
    for title in context.cluster_organisation.by_consent:
        eligible = tuple(
            unit for unit in _title_nominees(title, context) if (unit, title) not in proposed
        )
        if eligible:
            name = free_name("thong-nhat", used_names)
            agreed = b.TitleAgreed(conference=conference, ballot=name, title=title, units=eligible)
            first = all(item != title for _, item in proposed)
            yield Offer(agreed, context.frame.subject, frozenset({"units"}), is_required=first)


def _available_roll_call_action(
    context: EventContext,
    cycle: Cycle,
    conference: str | None,
    about: str,
    nominees: tuple[str, ...],
    year: int | None = None,
    previous: Ballot | None = None,
) -> Offer:
    """
    Return the action that opens a roll-call vote.

    Outside a conference, the vote stays open for one day. In a further round, the nominees cannot be changed.
    """
    opened = b.BallotOpened(
        ballot=free_name("phieu", {*cycle.ballots, *cycle.elections, *cycle.consents}),
        conference=conference,
        about=about,
        mode="roll-call",
        nominees=nominees,
        for_year=year,
        closes=context.event.rx + (_DAY if conference is None else _CONFERENCE_ROLL_CALL_DURATION),
        previous=None if previous is None else previous.name,
    )
    input_fields = {"mode", "closes"} if previous is not None else {"mode", "closes", "nominees"}
    is_required = conference is not None or previous is not None
    return Offer(opened, context.frame.subject, frozenset(input_fields), is_required=is_required)


def _title_nominees(title: str, context: EventContext) -> tuple[str, ...]:
    """Return the eligible units nominated for *title*, or all eligible units if none is nominated."""
    definition = context.titles.get(title)
    if definition is None:
        return ()
    others = (other for other in context.titles.values() if title in other.excludes)
    codes = {*definition.excludes, *(other.code for other in others)}
    excluded = {unit for code in codes for unit in context.units_competing_for_title(code)}
    determined = context.eligibility_facts.determined
    rows = () if determined is None else determined.rows
    eligible = [row.unit for row in rows if row.title == title and row.eligible]
    eligible = [
        unit
        for unit in eligible
        if unit not in excluded
        and not check_candidate(context, unit, title)
        and not (
            context.version >= NOMINEE_VOTED_ON_ONCE_SINCE
            and check_nominee_not_already_voted_on(unit, title, context)
        )
    ]
    return nominated_or_all(context, title, None, eligible)


def _office_nominees(
    office: str, year: int, barred: frozenset[str], context: EventContext
) -> tuple[str, ...]:
    """Return the eligible units nominated for *office*, or all eligible members if none is nominated."""
    members = context.members_in_year(year)
    eligible = [
        unit
        for unit in members
        if unit not in barred and unit not in context.cycle.counting_board_units
    ]
    return nominated_or_all(context, office, year, without_leavers(context, office, year, eligible))


def _available_extend_and_void_actions(ballot: Ballot, context: EventContext) -> Iterator[Offer]:
    subject = context.frame.subject
    if ballot.closes is not None:
        extended = b.BallotExtended(ballot=ballot.name, closes=ballot.closes + _DAY, reason=TEXT)
        yield Offer(extended, subject, frozenset({"closes", "reason"}), ballot.closes)
    voided = b.BallotVoided(ballot=ballot.name, reason=TEXT)
    yield Offer(voided, subject, frozenset({"reason"}))
