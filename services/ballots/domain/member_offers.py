"""What a member may say around the conference: nominations, State-level titles, and its dossier."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.conference_offers import led_by
from services.ballots.domain.dossier import completion_limit
from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import seat_of
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts.base import Deadline
from thidua.deciding.offers import HASH, TEXT, Offer, free_name
from thidua.deciding.registry import heirs

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import Matter
    from services.ballots.domain.state import Cycle
    from thidua.deciding.registry import Frame

_PAPERS: Final = (b.Document(kind="to-trinh", name=TEXT, sha256=HASH),)


def member_offers(
    matter: Matter, cycle: Cycle, unit: str, years: tuple[Frame, ...]
) -> Iterator[Offer]:
    """Candidates of *unit*; *years* are the cycles whose officers may be elected."""
    yield from _nominations(matter, cycle, unit, years)
    for title in matter.titles.values():
        if title.state_level:
            proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
            yield Offer(proposed, matter.frame.subject, frozenset({"basis"}))
    yield from _dossiers(matter, cycle, unit)
    yield from _commendations(matter, unit)


def _nominations(
    matter: Matter, cycle: Cycle, unit: str, years: tuple[Frame, ...]
) -> Iterator[Offer]:
    """
    One for each title and each vacant office, with the first unit that may still be named, itself before others.

    Whoever presides over a conference owes it a first name for an office: without one nobody is elected.
    """
    subject, asked = matter.frame.subject, frozenset({"nominee", "reason"})
    members = matter.registry.members(matter.frame.cluster, matter.day)
    named = matter.decisions.nominations
    units = sorted(members, key=lambda code: (code != unit, code))
    determined = matter.considered.determined
    rows = () if determined is None else determined.rows
    eligible = {(row.unit, row.title) for row in rows if row.eligible}
    year = matter.frame.year
    for title in matter.titles:
        able = (one for one in units if (one, title) in eligible)
        free = next((one for one in able if (title, one, year) not in named), None)
        if free is not None:
            yield Offer(b.NominationSubmitted(about=title, nominee=free), subject, asked)
    by_vote = matter.organisation.leadership == "vote"
    presides = by_vote and led_by(matter, cycle) is not None
    for frame in years:
        for office in OFFICES:
            seat = seat_of(office, frame, matter.registry, matter.day)
            if seat.taken() is not None:
                continue
            # Nobody is elected to both offices.
            elsewhere = {one for about, one, of in named if about != office and of == frame.year}
            able = (
                one
                for one in sorted(units, key=elsewhere.__contains__)
                if one not in matter.cycle.boards and one not in seat.barred | {*seat.held}
            )
            free = next((one for one in able if (office, one, frame.year) not in named), None)
            if free is not None:
                nominated = b.NominationSubmitted(about=office, nominee=free, for_year=frame.year)
                first = not any((office, one, frame.year) in named for one in members)
                yield Offer(nominated, subject, asked, owed=presides and first)


def _commendations(matter: Matter, unit: str) -> Iterator[Offer]:
    """A new commendation outside the yearly ones, and those of the unit that are to be proposed anew."""
    subject, known = matter.frame.subject, matter.decisions.commendations
    asked = frozenset(c.CommendationProposed.model_fields) - {"unit", "commendation"}
    # A commendation rather than a title: those are won by competing through the year.
    usual = sorted(matter.titles.values(), key=lambda title: title.kind != "commendation")
    for title in (one for one in usual if not one.state_level):
        new = c.CommendationProposed(
            unit=unit, commendation=free_name(f"kt-{unit.lower()}", known), kind="sudden",
            award=title.code, who="division", name_vi=TEXT, reason=TEXT,
        )  # fmt: skip
        yield Offer(new, subject, asked)
        break
    for one in known.values():
        if one.proposed.unit == unit:
            yield Offer(one.proposed, subject, asked)


def _dossiers(matter: Matter, cycle: Cycle, unit: str) -> Iterator[Offer]:
    """The dossier of a proposed unit, sent by itself or by the unit that it went over into."""
    subject, regulation = matter.frame.subject, matter.regulation
    until = None if regulation is None else regulation.deadlines.dossier
    titles: dict[str, list[str]] = {}
    for proposal in cycle.proposals:
        titles.setdefault(proposal.unit, []).append(proposal.title)
    for of, proposed in titles.items():
        if unit != of and unit not in heirs(matter.registry, of, matter.day):
            continue
        papers = tuple(
            b.Document(kind=one.kind, name=one.name_vi, sha256=HASH)
            for one in matter.papers(proposed)
        )
        sent = b.DossierSubmitted(unit=of, titles=tuple(proposed), documents=papers or _PAPERS)
        yield Offer(sent, subject, frozenset({"documents"}), until, owed=True)
        dossier = matter.decisions.dossiers.get(of)
        if dossier is not None and dossier.returned_on is not None:
            limit = completion_limit(dossier.returned_on, matter)
            last = None if limit is None else Deadline(date=limit, kind="at-latest")
            missing = tuple(one for one in papers if one.kind not in dossier.kinds)
            completed = b.DossierCompleted(unit=of, documents=missing or papers or _PAPERS)
            yield Offer(completed, subject, frozenset({"documents"}), last, owed=True)
