"""
The standing of a meeting: whether it is the year-end conference, and when it sits.

No event says what a meeting is for. Its kind is derived from what it has done, so it is right for stored logs too.
"""

from collections.abc import Callable, Container, Iterable
from datetime import date
from typing import Literal

from thidua.deciding.frozen import replace
from thidua_server.rules.seats import OFFICES, Seat, seats_on
lazy from thidua.deciding.registry import Frame, Registry

MeetingKind = Literal["year-end", "by-election"]


def meeting_kind(
    year: int,
    votes: Iterable[tuple[str, int | None, bool]],
    was_for_vacancy: Callable[[], bool],
    *,
    has_accepted_scores: bool,
) -> MeetingKind:
    """
    Return the kind of a meeting of *year*.

    Each of its *votes* has the title or office, the year of office, and whether it is void. *was_for_vacancy*
    says whether the meeting was convened for a vacant seat before any ranking existed.
    """
    has_by_election = False
    for about, for_year, is_void in votes:
        if is_by_election(about, for_year, year):
            has_by_election = True
        elif not is_void:
            return "year-end"
    if has_accepted_scores:
        return "year-end"
    return "by-election" if has_by_election or was_for_vacancy() else "year-end"


def is_by_election(about: str, for_year: int | None, year: int) -> bool:
    """Return whether a vote that is held in *year* fills one of that year's own seats."""
    return about in OFFICES and for_year == year


def is_put_to_meeting(seat: Seat) -> bool:
    """Return whether a meeting would elect to *seat*: it awaits a by-election, or the year has yet to elect its chair."""
    is_missing = seat.office == "chair" and seat.term is None and seat.next_step is None
    return seat.awaits("election") or is_missing


def had_vacancy(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int, known: Container[str]
) -> bool:
    """Return whether a seat awaited election on *day*, after the officers' events whose hashes are *known*."""
    then = frame.with_only(one for one in frame.appointments if one[1].by in known)
    undone = tuple(one for one in frame.undone if one[2] in known)
    then = replace(then, undone=undone, closed_on=None)
    seats = seats_on(registry, then, before, day, version, has_met=False)
    return any(map(is_put_to_meeting, seats))
