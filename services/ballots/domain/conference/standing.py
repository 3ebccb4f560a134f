"""The standing of a cycle's meetings and seats, from the ballots service's state."""

from thidua_server.rules.meetings import MeetingKind, had_vacancy, meeting_kind
from thidua_server.rules.seats import Seat, seats_on
lazy from services.ballots.domain.conference.meeting import Conference
lazy from services.ballots.domain.event_context import EventContext


def kind_of(conference: Conference, context: EventContext) -> MeetingKind:
    """Return whether a meeting is the year-end conference."""

    def was_for_vacancy() -> bool:
        convening = conference.convening
        if convening is None or convening.is_ranked:
            return False
        return had_vacancy(
            context.registry,
            context.frame,
            context.previous_year,
            convening.day,
            context.version,
            convening.officer_events,
        )

    votes = (
        (ballot.about, ballot.for_year, ballot.state == "voided")
        for ballot in context.cycle.ballots.values()
        if ballot.conference == conference.name
    )
    has_accepted = conference.accepted is not None
    return meeting_kind(
        context.frame.year, votes, was_for_vacancy, has_accepted_scores=has_accepted
    )


def meetings_of_kind(kind: MeetingKind, context: EventContext) -> list[Conference]:
    """Return the cycle's meetings of one *kind*, in the order of their convening."""
    return [one for one in context.cycle.conferences.values() if kind_of(one, context) == kind]


def may_review_year(conference: Conference, context: EventContext) -> bool:
    """Return whether a meeting is the year-end conference, or can become it because a ranking awaits one."""
    year_end = meetings_of_kind("year-end", context)
    if year_end:
        return any(one.name == conference.name for one in year_end)
    return context.eligibility_facts.ranking is not None


def seats_of(context: EventContext) -> list[Seat]:
    """Return the standing of the cycle's seats."""
    has_met = any(one.state == "closed" for one in meetings_of_kind("year-end", context))
    return seats_on(
        context.registry,
        context.frame,
        context.previous_year,
        context.day,
        context.version,
        has_met=has_met,
    )
