"""Actions available to officers for a conference, from convening it to the minutes and the cluster's report."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain.conference.meeting import find_proposals_that_skip_ranking_order
from services.ballots.domain.nominations.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.deciding.offers import HASH, TEXT, Offer, free_name

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import EventContext
    from services.ballots.domain.state import Conference, Cycle


def available_conference_actions(context: EventContext, cycle: Cycle) -> Iterator[Offer]:
    """
    Yield the actions with which an officer runs a conference, approves the ranking and submits the cluster's report.

    The actions that must precede the report have the same deadline as the report.
    """
    subject, regulation = context.shared_cycle_state.subject, context.regulation
    until = None if regulation is None else regulation.deadlines.cluster_report
    ranking = context.eligibility_facts.ranking
    convened = b.ConferenceConvened(
        conference=free_name("hoi-nghi", cycle.conferences), starts=context.event.rx, place=TEXT
    )
    owed = ranking is not None and not cycle.conferences
    yield Offer(convened, subject, frozenset({"starts", "place", "agenda"}), until, owed=owed)
    for conference in cycle.conferences.values():
        yield from _available_open_or_take_over_actions(conference, context)
        if context.event.unit == conference.presiding:
            yield from _available_agenda_actions(conference, context)
    if ranking is None:
        return
    approved = b.RankingApproved(
        conference=conference_presided_by_unit(context, cycle), ranking=ranking.version
    )
    yield Offer(approved, subject, frozenset(), until, owed=True)
    reported = b.ClusterReportSubmitted(ranking=ranking.version, document=HASH)
    yield Offer(reported, subject, frozenset({"document"}), until, owed=True)


def conference_presided_by_unit(context: EventContext, cycle: Cycle) -> str | None:
    """Return the name of the open conference that the event's publisher presides over, or ``None``."""
    open_conferences = (
        conference for conference in cycle.conferences.values() if conference.state == "open"
    )
    return next(
        (
            conference.name
            for conference in open_conferences
            if conference.presiding == context.event.unit
        ),
        None,
    )


def _available_open_or_take_over_actions(
    conference: Conference, context: EventContext
) -> Iterator[Offer]:
    """Yield actions to open or take over a conference; a deputy must explain the chair's absence."""
    is_chair = context.event.unit == context.acting
    absent, input_fields = (None, ()) if is_chair else (TEXT, ("chair_absent",))
    name, subject = conference.name, context.shared_cycle_state.subject
    opened = b.ConferenceOpened(conference=name, chair_absent=absent)
    yield Offer(opened, subject, frozenset(input_fields), conference.starts, owed=is_chair)
    takeover = b.ConferenceTakenOver(conference=name, chair_absent=absent)
    yield Offer(takeover, subject, frozenset(input_fields))


def _available_agenda_actions(conference: Conference, context: EventContext) -> Iterator[Offer]:
    """Yield the presiding unit's actions during a conference, in agenda order."""
    name, subject, ranking = (
        conference.name,
        context.shared_cycle_state.subject,
        context.eligibility_facts.ranking,
    )
    members = context.members
    attending = b.AttendanceRecorded(conference=name, present=members)
    lists = frozenset({"present", "remote", "absent"})
    yield Offer(attending, subject, lists, owed=not conference.attending)
    if ranking is not None and conference.accepted != ranking.version:
        accepted = b.ScoresAccepted(conference=name, ranking=ranking.version)
        yield Offer(accepted, subject, owed=True)
    yield from _available_counting_board_actions(conference, context, members)
    adjourned = b.ConferenceAdjourned(conference=name, reason=TEXT)
    yield Offer(adjourned, subject, frozenset({"reason", "resumes"}))


def available_conference_closing_actions(context: EventContext, cycle: Cycle) -> Iterator[Offer]:
    """
    Yield actions to issue the minutes and close each conference over which the publisher presides.

    These are separate from the other conference actions so that they can be listed after the ballots.
    """
    for conference in cycle.conferences.values():
        if context.event.unit == conference.presiding:
            yield from _available_minutes_and_closing_actions(
                conference, context.shared_cycle_state.subject, cycle
            )


def _available_minutes_and_closing_actions(
    conference: Conference, subject: str, cycle: Cycle
) -> Iterator[Offer]:
    name = conference.name
    ranking_divergences = tuple(
        b.Divergence(title=title, proposed=proposed, passed_over=passed_over)
        for title, proposed, passed_over in sorted(find_proposals_that_skip_ranking_order(cycle))
    )
    minuted = conference.minuted_at is not None
    decided = any(
        ballot.conference == name and ballot.outcome is not None
        for ballot in cycle.ballots.values()
    )
    minutes = b.MinutesIssued(conference=name, document=HASH, divergences=ranking_divergences)
    yield Offer(minutes, subject, frozenset({"document"}), owed=decided and not minuted)
    # The minutes may be issued before or after the conference closes.
    yield Offer(b.ConferenceClosed(conference=name), subject, owed=decided)


def _available_counting_board_actions(
    conference: Conference, context: EventContext, members: tuple[str, ...]
) -> Iterator[Offer]:
    """
    Yield the action that elects the board that counts paper ballots.

    The rulebook sets the board's size. The suggested members are the attending units that are not nominated
    for an office, with the presiding unit last.
    """
    size = (
        3
        if context.shared_cycle_state.rulebook is None
        else context.shared_cycle_state.rulebook.voting.board_size
    )
    office_nominees = {unit for about, unit, _ in context.decisions.nominations if about in OFFICES}
    attending = [unit for unit in members if unit in conference.attending] or members
    available = [unit for unit in attending if unit not in office_nominees]
    available.sort(key=lambda unit: unit == conference.presiding)
    if available:
        board = tuple(
            b.BoardMember(
                member=f"uy-vien-{place}", unit=available[place % len(available)], head=place == 0
            )
            for place in range(size)
        )
        elected = b.CountingBoardElected(conference=conference.name, members=board)
        yield Offer(elected, context.shared_cycle_state.subject, frozenset({"members"}))
