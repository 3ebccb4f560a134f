"""Queries for the standing of a year's seats, and for the list of its officers that follows from it."""

from dataclasses import dataclass, replace
from datetime import date

from services.reporting.read_models.conference.standing import has_held_year_end
from services.reporting.read_models.officers.leadership import (
    officers_day,
    read_judge_version,
    read_seat_facts,
)
from services.reporting.read_models.officers.officers import (
    OfficerStep,
    list_officer_steps,
    officer_steps,
)
from services.reporting.read_models.registry.members import read_registry
from thidua.contracts import ballots as b
from thidua.deciding.officers import STATUS_AFTER
from thidua.deciding.registry import Frame
from thidua_server.rules.seats import Seat, Term, seats_on
lazy from services.reporting.engine.snapshot import ReadSnapshot


def read_seats(read: ReadSnapshot, cycle: str, day: date | None = None) -> list[Seat]:
    """Return the standing of a year's seats on *day*, by default on :func:`officers_day`."""
    registry, frame, before = read_seat_facts(read, cycle)
    day = day or officers_day(read, frame)
    version = read_judge_version(read)
    seats = seats_on(registry, frame, before, day, version, has_met=False)
    # Few years have a vacancy, and the others need no query for their conferences.
    if any(seat.is_vacated for seat in seats) and has_held_year_end(read, cycle):
        return seats_on(registry, frame, before, day, version, has_met=True)
    return seats


@dataclass(frozen=True, slots=True)
class Officers:
    """
    The chair and deputies of one year, with the history of their appointment.

    ``chair`` and ``deputy`` are ``None`` while the office is vacant. ``deputy`` is the most recently
    appointed deputy, and ``deputies`` lists all of them in order of appointment. A unit that left or
    merged before the year ended is only in ``history``, and so is one whose term was ``ended`` or whose
    recognition was ``refused``.
    """

    cycle: str
    year: int
    chair: OfficerStep | None
    deputy: OfficerStep | None
    history: list[OfficerStep]
    deputies: list[OfficerStep]

    @staticmethod
    def is_recognition(step: OfficerStep) -> bool:
        return step.status == STATUS_AFTER[b.OfficerRecognised]

    def latest_step(self, office: str, term: Term) -> OfficerStep:
        """Return the last step of a *term*."""
        by = (term.end or term.recognition or term.naming).by
        return next(one for one in self.history if (one.office, one.hash) == (office, by))


def read_officers(read: ReadSnapshot, cycle: str) -> Officers:
    """Return the chair and deputies that were named for a cycle, without those that have vacated their seats."""
    seats = read_seats(read, cycle)
    year = Frame(cycle).year
    officers = Officers(cycle, year, None, None, _history(read, cycle, seats), [])
    named = sorted(
        ((seat.office, seat.term) for seat in seats if seat.term and seat.holder),
        key=lambda one: _position_of(officers, one[1]),
    )
    steps = [officers.latest_step(office, term) for office, term in named]
    latest = {step.office: step for step in steps}
    deputies = [step for step in steps if step.office == "deputy"]
    return replace(
        officers, chair=latest.get("chair"), deputy=latest.get("deputy"), deputies=deputies
    )


def _position_of(officers: Officers, term: Term) -> int:
    return next(step.position for step in officers.history if step.hash == term.naming.by)


def _history(read: ReadSnapshot, cycle: str, seats: list[Seat]) -> list[OfficerStep]:
    """Return the recorded steps with the status to display, and the end of a deputy's term before its promotion."""
    frame = Frame(cycle)
    leadership = read_registry(read, cycle).organised(frame.cluster, frame.year).leadership
    terms = [term for seat in seats for term in seat.terms]
    shown = {term.naming.by: "appointment" for term in terms if term.how == "appointment"}
    if leadership != "vote":
        shown |= {term.naming.by: leadership for term in terms if term.how == "entry"}
    promotions = {term.end.by for term in terms if term.end and term.ended_as == "promoted"}
    history = []
    for step in list_officer_steps(read, cycle):
        if step.hash in promotions:
            history.append(replace(step, office="deputy", status="ended"))
        history.append(replace(step, status=shown.get(step.hash, step.status)))
    return history


def officers_by_year(read: ReadSnapshot, authority: str, cluster: str) -> list[Officers]:
    """Return a cluster's officers for every year, newest first."""
    prefix = f"{authority}/{cluster}/"
    cycles = {row["cycle"] for row in read.rows(officer_steps)}
    by_year = [read_officers(read, cycle) for cycle in cycles if cycle.startswith(prefix)]
    return sorted(by_year, key=lambda officers: -officers.year)
