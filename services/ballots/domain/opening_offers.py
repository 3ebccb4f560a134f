"""What officers may say of a ballot: to open it, put off its end, void it, and decide a tie that it left."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Final

from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import seat_of
from services.ballots.domain.opening import still_standing
from thidua.contracts import ballots as b
from thidua.deciding.offers import TEXT, Offer, free_name

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import Matter
    from services.ballots.domain.state import Ballot, Cycle
    from thidua.deciding.registry import Frame

_DAY: Final = timedelta(days=1)
_AT_TABLE: Final = timedelta(minutes=5)
"""Those who sit at a conference wait for the end of a roll call: where the last vote counts, its hour alone ends it."""


def opening_offers(
    matter: Matter, cycle: Cycle, conference: str | None, years: tuple[Frame, ...]
) -> Iterator[Offer]:
    """Candidates of who presides over *conference*, or of an officer in writing where there is none."""
    followed = {one.previous for one in cycle.ballots.values() if one.state != "voided"}
    for ballot in cycle.ballots.values():
        if ballot.state == "open":
            yield from _running(ballot, matter)
        if ballot.tied is not None and ballot.settled is None:
            chosen = ballot.tied.among[: ballot.tied.places]
            decided = b.TieDecided(
                ballot=ballot.name, conference=conference, chosen=chosen, reason=TEXT
            )
            asked = frozenset({"chosen", "reason"})
            yield Offer(decided, matter.frame.subject, asked, owed=True)
        if ballot.name not in followed and (among := still_standing(ballot, matter)):
            yield _opened(matter, cycle, conference, ballot.about, among, ballot.for_year, ballot)
    rulebook, known = matter.frame.rulebook, matter.decisions.nominations
    for question in () if rulebook is None else rulebook.voting.questions:
        if question.about not in OFFICES:
            if nominees := _nominees(question.about, matter, cycle):
                yield _opened(matter, cycle, conference, question.about, nominees)
            continue
        for frame in years:
            seat = seat_of(question.about, frame, matter.registry, matter.day)
            nominees = _candidates(question.about, frame.year, seat.barred | {*seat.held}, matter)
            if seat.taken() is None and nominees:
                opened = _opened(matter, cycle, conference, question.about, nominees, frame.year)
                # Nobody has to be elected before somebody is named.
                named = any((question.about, unit, frame.year) in known for unit in nominees)
                yield replace(opened, owed=opened.owed and named)


def consent_offers(matter: Matter, cycle: Cycle, conference: str | None) -> Iterator[Offer]:
    """Titles that the cluster gives by consent, for all who may still be proposed; owed while nobody is."""
    if conference is None:
        return
    proposed = cycle.proposed
    taken = {*cycle.ballots, *cycle.elections, *(one.ballot for one in cycle.proposals)}
    for title in matter.organisation.by_consent:
        able = tuple(
            unit for unit in _nominees(title, matter, cycle) if (unit, title) not in proposed
        )
        if able:
            name = free_name("thong-nhat", taken)
            agreed = b.TitleAgreed(conference=conference, ballot=name, title=title, units=able)
            first = all(one != title for _, one in proposed)
            yield Offer(agreed, matter.frame.subject, frozenset({"units"}), owed=first)


def _opened(
    matter: Matter,
    cycle: Cycle,
    conference: str | None,
    about: str,
    nominees: tuple[str, ...],
    year: int | None = None,
    previous: Ballot | None = None,
) -> Offer:
    """A roll call, in writing for a day; in a further round its nominees are known."""
    opened = b.BallotOpened(
        ballot=free_name("phieu", {*cycle.ballots, *cycle.elections}),
        conference=conference,
        about=about,
        mode="roll-call",
        nominees=nominees,
        for_year=year,
        closes=matter.event.rx + (_DAY if conference is None else _AT_TABLE),
        previous=None if previous is None else previous.name,
    )
    asked = {"mode", "closes"} if previous is not None else {"mode", "closes", "nominees"}
    owed = conference is not None or previous is not None
    return Offer(opened, matter.frame.subject, frozenset(asked), owed=owed)


def _nominees(title: str, matter: Matter, cycle: Cycle) -> tuple[str, ...]:
    """Who was nominated for *title* and may stand for it; else all who may."""
    known = matter.titles.get(title)
    if known is None:
        return ()
    others = (one for one in matter.titles.values() if title in one.excludes)
    codes = {*known.excludes, *(one.code for one in others)}
    taken = {unit for code in codes for unit in cycle.standing_for(code)}
    determined = matter.considered.determined
    rows = () if determined is None else determined.rows
    able = [row.unit for row in rows if row.title == title and row.eligible]
    members = matter.registry.members(matter.frame.cluster, matter.day)
    able = [unit for unit in able if unit in members and unit not in taken]
    named = {unit for about, unit, _ in matter.decisions.nominations if about == title}
    return tuple(unit for unit in able if unit in named) or tuple(able)


def _candidates(office: str, year: int, barred: frozenset[str], matter: Matter) -> tuple[str, ...]:
    """Who was nominated for *office*; else every member that may stand for it."""
    members = matter.registry.members(matter.frame.cluster, matter.day)
    able = [unit for unit in members if unit not in barred and unit not in matter.cycle.boards]
    named = [unit for unit in able if (office, unit, year) in matter.decisions.nominations]
    return tuple(named or able)


def _running(ballot: Ballot, matter: Matter) -> Iterator[Offer]:
    subject = matter.frame.subject
    if ballot.closes is not None:
        extended = b.BallotExtended(ballot=ballot.name, closes=ballot.closes + _DAY, reason=TEXT)
        yield Offer(extended, subject, frozenset({"closes", "reason"}), ballot.closes)
    voided = b.BallotVoided(ballot=ballot.name, reason=TEXT)
    yield Offer(voided, subject, frozenset({"reason"}))
