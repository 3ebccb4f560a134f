"""A delegate's own part of the conference's screen: what her unit voted, and how long it can still vote."""

from datetime import datetime
from typing import NamedTuple

from services.ballots import queries as ballots
from thidua.contracts.ballots import RollCallClosed
lazy from services.portal.features.conference.steps.step import Screen


class OwnVote(NamedTuple):
    """
    A unit's answers in a roll call.

    ``change_url`` is the form that changes them, if there is one. ``may_close_at`` is the earliest closing, once
    nobody's answer is awaited.
    """

    ballot: ballots.Ballot
    answers: dict[str, str]
    change_url: str | None
    may_close_at: datetime | None


def own_votes(screen: Screen) -> list[OwnVote]:
    """Return the visitor's votes in the open roll calls and in this meeting's latest ballot. A secret vote is never among them."""
    ballots_here = screen.state.ballots_at(screen.conference)
    held = [one for one in screen.state.ballots if one.state == "open" or one in ballots_here]
    votes = []
    for ballot in held:
        is_shown = ballot.state == "open" or (ballot is held[-1] and ballot.state == "closed")
        marks = ballot.votes.get(screen.code, ballot.written_opinions.get(screen.code))
        # The presiding unit has just entered its own hand, which is listed with the others.
        is_own_hand = screen.presides and screen.code in ballot.by_hand
        if ballot.mode != "roll-call" or not is_shown or marks is None or is_own_hand:
            continue
        answers = {unit: str(marks[unit]) for unit in marks if marks[unit] != "none"}
        tasks = screen.voting_tasks(ballot)
        url = screen.year.desk_url(tasks[0].name) if tasks else None
        votes.append(OwnVote(ballot, answers, url, _early_closing(screen, ballot)))
    return votes


def _early_closing(screen: Screen, ballot: ballots.Ballot) -> datetime | None:
    version = screen.year.judge_version
    if ballot not in screen.state.ballots_at(screen.conference):
        return None
    if version < RollCallClosed.SINCE or ballots.units_awaited(ballot, screen.conference, version):
        return None
    earliest = ballots.earliest_closing(ballot, version)
    return earliest and min(earliest, ballot.closes or earliest)


def time_to_vote_after_leaving(screen: Screen) -> datetime | None:
    """Return the time until which a visitor that was marked as leaving during a roll call is sure to be able to vote."""
    for ballot in screen.state.ballots_at(screen.conference):
        end = ballots.end_of_wait(ballot, screen.year.judge_version)
        if end and ballot.state == "open" and screen.code in ballot.left & ballot.roll:
            return min(end, ballot.closes or end)
    return None
