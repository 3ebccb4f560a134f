"""What an event is judged on: the cycle and its offices on the day of its arrival, and refusals that many rules share."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import date, datetime

from services.ballots.domain.decisions import Decisions
from services.ballots.domain.eligibility import Considered
from services.ballots.domain.state import Conference, Cycle
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Title
from thidua.deciding import Refused, View, stale_fault
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame, Registry, acting_chair, heirs, local_day, more_deputies
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


@dataclass(frozen=True)
class Matter:
    """
    One event's surroundings on the local day of its arrival.

    ``cycle`` has its conferences as they are led on that day, ``before`` is the year before. ``acting`` is the unit
    that acts as chair, ``version`` the judge version that decides, ``roles`` what the publisher may speak as.
    """

    event: Event
    day: date
    registry: Registry
    cycle: Cycle
    before: Frame
    acting: str | None
    version: int
    roles: frozenset[Role] = frozenset()

    @property
    def frame(self) -> Frame:
        """The cycle's frame."""
        return self.cycle.frame

    @property
    def considered(self) -> Considered:
        """Who may be considered for a title."""
        return self.cycle.considered

    @property
    def decisions(self) -> Decisions:
        """Nominations, dossiers and the authority's decisions."""
        return self.cycle.decisions

    @property
    def regulation(self) -> u.RegulationIssuedV2 | None:
        """The authority's rules of the year."""
        return self.registry.regulations.get(self.frame.year)

    @property
    def organisation(self) -> Organisation:
        """How the cluster is organised in the year."""
        return self.registry.organised(self.frame.cluster, self.frame.year)

    @property
    def titles(self) -> Mapping[str, Title]:
        """The year's titles by code."""
        regulation = self.regulation
        return {title.code: title for title in regulation.titles} if regulation is not None else {}

    def papers(self, titles: Collection[str]) -> tuple[u.RequiredPaper, ...]:
        """The papers that the authority asks for in a dossier for *titles*; none where it has set no list."""
        known = self.registry.papers.get(self.frame.year)
        papers = known.papers if known is not None else ()
        return tuple(one for one in papers if not one.titles or {*one.titles} & {*titles})

    def awarded(self, title: str) -> int:
        """How many awards of *title* are in force."""
        return sum(held == title for _, held in self.decisions.awards)


def matter_of(event: Event, view: View[Cycle], rx: datetime) -> Matter:
    """The surroundings of *event* at *rx*, without roles: the judge adds those."""
    cycle, registry, day = view.cycle(event.subject), view.registry(event.subject), local_day(rx)
    before = view.cycle(cycle.frame.before).frame
    acting = acting_chair(registry, cycle.frame, before, day, view.version)
    if view.version > 1:
        cycle = _led_on(day, cycle, registry, acting)
    return Matter(event, day, registry, cycle, before, acting, view.version)


def _led_on(day: date, cycle: Cycle, registry: Registry, acting: str | None) -> Cycle:
    """
    *cycle* with its conferences as they are led on *day*.

    Where the presiding unit is no member any more, the *acting* chair presides. A member of the counting
    board publishes through the unit that its own went over into.
    """
    members = registry.members(cycle.frame.cluster, day)
    led = {
        name: _led(conference, registry, members, acting, day)
        for name, conference in cycle.conferences.items()
    }
    return cycle if led == cycle.conferences else replace(cycle, conferences=led)


def _led(
    conference: Conference,
    registry: Registry,
    members: tuple[str, ...],
    acting: str | None,
    day: date,
) -> Conference:
    presiding = conference.presiding
    if presiding is not None and presiding not in members and acting is not None:
        presiding = acting
    board = tuple(_seated(member, registry, day) for member in conference.board)
    return replace(conference, presiding=presiding, board=board)


def _seated(member: b.BoardMember, registry: Registry, day: date) -> b.BoardMember:
    found = heirs(registry, member.unit, day)
    if len(found) != 1 or found[0] == member.unit:
        return member
    return member.model_copy(update={"unit": found[0]})


@dataclass(frozen=True)
class Seat:
    """A year's office at one moment: the units that hold it, how many may, and those that hold the other office."""

    held: tuple[str, ...] = ()
    barred: frozenset[str] = frozenset()
    seats: int = 1

    @property
    def free(self) -> int:
        """How many units may still come into it."""
        return self.seats - len(self.held)

    def taken(self, places: int = 1) -> str | None:
        """Who holds it already, when it has no room for *places* more."""
        return self.held[0] if self.held and self.free < places else None


def seat_of(about: str, year: Frame, registry: Registry, day: date) -> Seat:
    """
    The office *about* of *year*.

    Nobody holds it whose recognition was refused or whose unit has left the cluster.
    """
    chair, deputy = (
        (officer.unit,) if officer is not None and officer.status != "refused" else ()
        for officer in (year.chair, year.deputy)
    )
    deputies = (*deputy, *more_deputies(registry, year, day))
    own, other = (chair, deputies) if about == "chair" else (deputies, chair)
    members = registry.members(year.cluster, day)
    seats = 1 if about == "chair" else registry.organised(year.cluster, year.year).deputies
    return Seat(tuple(unit for unit in own if unit in members), frozenset(other), seats)


def title_of(matter: Matter, code: str, *, state_level: bool = False) -> Title | Refused:
    """The year's title of that code and level."""
    title = matter.titles.get(code)
    if title is None or title.state_level is not state_level:
        what = Fact.STATE_LEVEL_TITLE if state_level else Fact.TITLE
        return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": code})
    return title


def day_fault(matter: Matter, day: date) -> Refused | None:
    """The refusal of a day that has not come when it is said to be past, or that lies before the cycle."""
    if day <= matter.day:
        return stale_fault(day, matter.frame.year, matter.version)
    return Refused(
        Code.DATE_INVALID, {"given": str(day), "expected": Fact.DAY_OR_EARLIER(matter.day)}
    )


def member_fault(matter: Matter, unit: str) -> Refused | None:
    """The refusal of a unit that does not exist or is not a member of the cluster today."""
    found = matter.registry.units.get(unit)
    if found is None or matter.day < found.valid_from:
        return Refused(Code.UNIT_UNKNOWN, {"given": unit, "date": str(matter.day)})
    if not found.exists(matter.day) and found.into:
        facts = {"given": unit, "into": ", ".join(found.into), "date": str(found.ended)}
        return Refused(Code.UNIT_MERGED, facts)
    if unit in matter.registry.members(matter.frame.cluster, matter.day):
        return None
    facts = {"unit": unit, "cycle": matter.frame.subject, "year": str(matter.frame.year)}
    return Refused(Code.NOT_MEMBER, facts)


def unfounded(unit: str, title: str, *missing: str) -> Refused:
    """The refusal of a decision whose ground does not stand in the log."""
    facts = {"unit": unit, "title": title, "missing": list(missing)}
    return Refused(Code.DECISION_UNFOUNDED, facts)


def deadline_fault(deadline: Deadline | None, day: date | None) -> Refused | None:
    """The refusal of what came on *day* after *deadline*, with the rule that was applied."""
    if deadline is None or day is None or not deadline.days_late(day):
        return None
    return Refused(Code.DEADLINE_PASSED, deadline.passed(str(day)))
