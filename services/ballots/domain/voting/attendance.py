"""
The attendance of an open roll call at a conference.

Only the presiding unit says who attends. From judge version 8, each roll call therefore keeps its own history,
so that changing the list takes no right or protection from a unit.
"""

from datetime import datetime, timedelta
from typing import Final

from services.ballots.domain.voting.outcome import count_participants
from thidua.contracts import ballots as b
from thidua.deciding.frozen import replace
from thidua.deciding.rule_versions import ATTENDANCE_HISTORY_SINCE
lazy from services.ballots.domain.conference.meeting import Conference
lazy from services.ballots.domain.state import Cycle
lazy from services.ballots.domain.voting.ballot import Ballot

Changes = b.AttendanceRecorded | b.ConferenceTakenOver | b.ConferenceOpened
"""The events that, also when corrected or withdrawn, can change who attends or presides."""
CHECKING_TIME: Final = timedelta(seconds=30)
"""The time in which a unit can react to what the presiding unit recorded about it."""


def note_change(before: Conference, cycle: Cycle, rx: datetime) -> Cycle:
    """Return *cycle* with a change to the conference noted in its open roll calls. *before* is the conference without it."""
    attending = cycle.conferences[before.name].attending
    for ballot in cycle.ballots.values():
        if (ballot.conference, ballot.mode, ballot.state) == (before.name, "roll-call", "open"):
            noted = replace(
                ballot,
                left=(ballot.left | before.attending) - attending,
                were_remote=ballot.were_remote | before.remote,
                attendance_changed_at=rx,
            )
            cycle = cycle.with_ballot(noted)
    return cycle


def units_awaited(ballot: Ballot, conference: Conference, version: int) -> frozenset[str]:
    """
    Return the units without whose own answer the roll call cannot close early.

    A remote unit may not see the hall's screen, so nothing that another unit entered for it is enough.
    """
    attending = ballot.roll & conference.attending
    if version < ATTENDANCE_HISTORY_SINCE:
        answered = ballot.votes.keys() | ballot.written_opinions.keys()
        return (attending - answered) | (ballot.by_hand & conference.remote)
    answered = ballot.votes.keys() | (ballot.written_opinions.keys() - ballot.entered_by_others)
    remote = ballot.were_remote | conference.remote
    return (attending - answered) | (ballot.entered_by_others & remote)


def closes_by_itself(ballot: Ballot, conference: Conference, version: int) -> bool:
    """
    Return whether a roll call in which first votes count has every vote that it waits for, from judge version 8.

    It stays open while a unit that attended has not confirmed what was entered for it. It also stays open
    without a quorum, so that striking voters off cannot void it.
    """
    return (
        version >= ATTENDANCE_HISTORY_SINCE
        and ballot.question.repeat == "first"
        and count_participants(ballot) >= ballot.quorum
        and not ballot.entered_by_others & (conference.attending | ballot.left)
        and not units_awaited(ballot, conference, version)
    )


def end_of_wait(ballot: Ballot, version: int) -> datetime | None:
    """Return the time before which the latest change to who attends or presides forbids an early closing."""
    if version < ATTENDANCE_HISTORY_SINCE or ballot.attendance_changed_at is None:
        return None
    return ballot.attendance_changed_at + CHECKING_TIME


def held_closing_time(ballot: Ballot, cycle: Cycle, version: int) -> datetime | None:
    """Return when an open roll call closes that only such a wait holds back, if that is before its closing time."""
    end = end_of_wait(ballot, version)
    if end is None or (ballot.closes is not None and ballot.closes <= end):
        return None
    conference = cycle.conferences[ballot.conference or ""]
    return end if closes_by_itself(ballot, conference, version) else None
