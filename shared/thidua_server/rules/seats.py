"""
The standing of a year's seats on a day: who holds each, who acts meanwhile, and what has to happen next.

Tasks, pages, papers and mail read a :class:`Seat`, and never an officer's status. They match its closed sets
exhaustively, so that the type check names every place that a new state concerns.
"""

from dataclasses import dataclass, replace
from datetime import date
from typing import Final, Literal, NamedTuple, assert_never

from thidua.deciding.dated_officers import with_promotions
from thidua.deciding.officers import years_as_of
from thidua.deciding.registry import (
    Frame,
    Officer,
    Registry,
    acting_chair,
    cycle_date_range,
    members_since,
)
lazy from thidua.contracts.ballots import Office

OFFICES: Final[tuple[Office, ...]] = ("chair", "deputy")

SeatState = Literal[
    "unfilled", "elected", "held", "refused", "ended", "promoted", "departed", "undone"
]
"""
``unfilled``: the year has named nobody. ``elected``: the holder awaits recognition. ``held``: it needs nothing more.

In the other states the seat was vacated. Its holder was ``refused`` recognition, had its term ``ended``, was
``promoted`` to chair or has ``departed`` from the cluster, or its naming was ``undone`` by a withdrawal or an annulment.
"""


@dataclass(frozen=True, slots=True)
class Term:
    """
    One unit's time in a seat, with the steps that began, confirmed and ended it.

    One event records both an appointment and an election that the log does not hold. ``how`` calls it an
    ``appointment`` if the seat had an earlier holder, and otherwise an ``entry``, which claims neither.
    """

    unit: str
    how: Literal["election", "appointment", "entry"]
    naming: Officer
    recognition: Officer | None = None
    end: Officer | None = None
    """The refusal of recognition or the end of the term. A promotion has the event that made the unit chair."""
    ended_as: Literal["refused", "ended", "promoted"] | None = None

    @property
    def named_on(self) -> date | None:
        return self.naming.day

    @property
    def left_on(self) -> date | None:
        """The first day out of office, unless the unit still holds it or has left the cluster."""
        return None if self.end is None else self.end.day


class NextStep(NamedTuple):
    """What a seat needs, and the code of the unit or authority that owes it."""

    kind: Literal["recognition", "election", "appointment"]
    owed_by: str
    is_required: bool


@dataclass(frozen=True, slots=True)
class Seat:
    """
    The standing of the chair's seat, or of one deputy's.

    ``terms`` lists its holders so far, oldest first. ``acting`` is the unit that acts as the cluster's chair.
    """

    office: Office
    state: SeatState
    terms: tuple[Term, ...]
    acting: str | None
    next_step: NextStep | None = None
    undone_unit: str | None = None

    @property
    def term(self) -> Term | None:
        """The term of the holder, or else of the last one."""
        return self.terms[-1] if self.terms else None

    @property
    def holder(self) -> str | None:
        return None if self.is_vacated or self.term is None else self.term.unit

    @property
    def is_vacated(self) -> bool:
        """Whether the seat has had a holder, and has none now."""
        match self.state:
            case "unfilled" | "elected" | "held":
                return False
            case "refused" | "ended" | "promoted" | "departed" | "undone":
                return True
            case _:
                assert_never(self.state)

    @property
    def leaver(self) -> str | None:
        """The unit that vacated the seat, while nobody has followed it."""
        return self.term.unit if self.is_vacated and self.term else self.undone_unit

    def awaits(self, kind: Literal["recognition", "election", "appointment"]) -> bool:
        """Return whether the seat's next step, required or not, is of this *kind*."""
        return self.next_step is not None and self.next_step.kind == kind

    def requires(self, kind: Literal["recognition", "election", "appointment"]) -> bool:
        """Return whether somebody has to take a step of this *kind*."""
        return self.awaits(kind) and self.next_step is not None and self.next_step.is_required


def seats_on(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int, *, has_met: bool
) -> list[Seat]:
    """
    Return the standing of a year's seats on *day*: the chair's, then the deputies'.

    *before* is the previous year. *has_met* says whether the year-end conference has closed.
    """
    frame, before = years_as_of(registry, frame, before, day, version)
    acting = acting_chair(registry, frame, before, day, version)
    members = members_since(registry, frame, day)
    seats = []
    for office in OFFICES:
        undone = [unit for held, unit, _ in frame.undone if held == office]
        for terms in terms_by_seat(registry, frame, office, version):
            if terms:
                seat = Seat(office, _state_of(terms[-1], members), terms, acting)
            elif undone:
                seat = Seat(office, "undone", (), acting, undone_unit=undone[-1])
            else:
                seat = Seat(office, "unfilled", (), acting)
            step = _next_step(seat, registry, frame, day, has_met=has_met)
            seats.append(replace(seat, next_step=step))
    return seats


def terms_by_seat(
    registry: Registry, frame: Frame, office: Office, version: int
) -> list[tuple[Term, ...]]:
    """Return the terms of each seat of an *office*, oldest first."""
    count = 1 if office == "chair" else registry.organised(frame.cluster, frame.year).deputies
    seats: list[list[Term]] = [[] for _ in range(count)]
    chair_steps = {(step.unit, step.by) for held, step in frame.appointments if held == "chair"}
    for held, step in with_promotions(frame, version).appointments:
        if held != office:
            continue
        if step.is_naming:
            terms = _seat_for(step, seats, registry, frame)
            how: Literal["appointment", "entry"] = "appointment" if terms else "entry"
            terms.append(Term(step.unit, "election" if step.status == "elected" else how, step))
            continue
        is_promotion = office == "deputy" and (step.unit, step.by) in chair_steps
        for terms in seats:
            if terms and terms[-1].unit == step.unit and terms[-1].end is None:
                terms[-1] = _after_step(terms[-1], step, is_promotion=is_promotion)
    return [tuple(terms) for terms in seats]


def _seat_for(
    naming: Officer, seats: list[list[Term]], registry: Registry, frame: Frame
) -> list[Term]:
    """Return the seat that a unit takes: its own, a vacated one, an unfilled one, or else one whose holder leaves later."""
    if len(seats) == 1:
        return seats[0]
    members = members_since(registry, frame, naming.day or date.min)
    ever = members_since(registry, frame, date.min)
    staying = members_since(registry, frame, date.max)

    def order(terms: list[Term]) -> tuple[bool, ...]:
        if not terms:
            return True, True, False, False
        last = terms[-1]
        # A unit whose membership was withdrawn left on no day, so it held its seat beside the others.
        is_held = last.end is None and (last.unit in members or last.unit not in ever)
        return last.unit != naming.unit, is_held, True, last.unit in staying

    return min(seats, key=order)


def _after_step(term: Term, step: Officer, *, is_promotion: bool) -> Term:
    match step.status:
        case "recognised":
            return replace(term, recognition=step)
        case "refused":
            return replace(term, end=step, ended_as="refused")
        case "ended":
            return replace(term, end=step, ended_as="promoted" if is_promotion else "ended")
        case "elected" | "carried-over":
            return term
        case _:
            assert_never(step.status)


def _state_of(term: Term, members: tuple[str, ...]) -> SeatState:
    if term.ended_as is not None:
        return term.ended_as
    if term.unit not in members:
        return "departed"
    return "elected" if term.how == "election" and term.recognition is None else "held"


def _next_step(
    seat: Seat, registry: Registry, frame: Frame, day: date, *, has_met: bool
) -> NextStep | None:
    by_vote = registry.organised(frame.cluster, frame.year).leadership == "vote"
    is_leaderless = seat.office == "chair" and seat.acting is None
    match seat.state:
        case "held":
            return None
        case "elected":
            return NextStep("recognition", frame.authority, is_required=True)
        case "unfilled":
            # Last year's conference elects to this seat, and a cluster need not name all of its deputies.
            is_first = seat.office == "chair" or frame.deputy is None
            is_owed = is_leaderless or (is_first and not by_vote)
            return NextStep("appointment", frame.authority, is_required=True) if is_owed else None
        case "refused":
            # The judge refuses an appointment while somebody can call a new election.
            is_voted = True
            is_urgent = not has_met
        case "ended" | "promoted" | "departed":
            is_voted = by_vote and _has_question(frame, seat.office)
            is_urgent = not has_met
        case "undone":
            is_voted = by_vote and _has_question(frame, seat.office)
            # Until the year begins, the conference whose election was annulled repeats it.
            is_urgent = not has_met and day >= cycle_date_range(registry, frame)[0]
        case _:
            assert_never(seat.state)
    if frame.closed:
        return None
    if is_voted and seat.acting is not None:
        return NextStep("election", seat.acting, is_urgent)
    # Once there is a chair again, it holds the deputy's election.
    return NextStep("appointment", frame.authority, is_leaderless or (is_urgent and not is_voted))


def _has_question(frame: Frame, office: Office) -> bool:
    """Return whether the rulebook provides for an election to *office*, or has yet to be adopted."""
    rulebook = frame.rulebook
    return rulebook is None or any(one.about == office for one in rulebook.voting.questions)
