"""The context in which an event is validated, and checks that many rules share."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import date, datetime

from services.ballots.domain.decisions import Decisions
from services.ballots.domain.eligibility import EligibilityFacts
from services.ballots.domain.state import Conference, Cycle, Proposal
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.rulebook import TitleV3
from thidua.deciding import Refused, View, stale_fault, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.registry import (
    Frame,
    Registry,
    acting_chair,
    heirs,
    local_day,
    more_deputies,
    regulation_of,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


@dataclass(frozen=True)
class EventContext:
    """
    The state needed to validate one event, as of the local date of its arrival.

    ``cycle`` has the conferences' presiding units and counting boards as of that date, and ``before`` is the
    previous year's frame. ``acting`` is the acting chair, ``version`` the judge version, and ``roles`` the
    publisher's roles.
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
        """The cycle state that all services share, such as its year, officers and rulebook."""
        return self.cycle.frame

    @property
    def considered(self) -> EligibilityFacts:
        """The facts that determine the units' eligibility for titles."""
        return self.cycle.considered

    @property
    def decisions(self) -> Decisions:
        """Nominations, dossiers and the authority's decisions."""
        return self.cycle.decisions

    @property
    def regulation(self) -> u.RegulationIssuedV3 | None:
        """The authority's regulation for the year, if issued."""
        return regulation_of(self.registry, self.frame)

    @property
    def organisation(self) -> Organisation:
        """The cluster's organisational settings for the year."""
        return self.registry.organised(self.frame.cluster, self.frame.year)

    @property
    def titles(self) -> Mapping[str, TitleV3]:
        """The year's titles by code."""
        regulation = self.regulation
        return {title.code: title for title in regulation.titles} if regulation is not None else {}

    def papers(self, titles: Collection[str]) -> tuple[u.RequiredPaper, ...]:
        """Return the documents that the authority requires in a dossier for *titles*; empty if it has set no list."""
        requirements = self.registry.papers.get(self.frame.year)
        papers = requirements.papers if requirements is not None else ()
        return tuple(paper for paper in papers if not paper.titles or {*paper.titles} & {*titles})

    def with_proposals(self, proposals: tuple[Proposal, ...]) -> EventContext:
        """Return this context with other proposals."""
        return replace(self, cycle=replace(self.cycle, proposals=proposals))

    def quota(self, title: str) -> int | None:
        """Return the quota in force for *title*: the authority's latest for this cluster, else the regulation's."""
        definition = self.titles.get(title)
        return self.decisions.quotas.get(title, None if definition is None else definition.quota)

    def awarded(self, title: str) -> int:
        """Return the number of awards of *title* that are in force."""
        return sum(held == title for _, held in self.decisions.awards)


def build_event_context(event: Event, view: View[Cycle], rx: datetime) -> EventContext:
    """Build the context for validating *event* at time *rx*; the judge adds the publisher's roles later."""
    cycle, registry, day = view.cycle(event.subject), view.registry(event.subject), local_day(rx)
    before = view.cycle(cycle.frame.before).frame
    acting = acting_chair(registry, cycle.frame, before, day, view.version)
    if view.version > 1:
        cycle = _with_current_leadership(day, cycle, registry, acting)
    return EventContext(event, day, registry, cycle, before, acting, view.version)


def _with_current_leadership(
    day: date, cycle: Cycle, registry: Registry, acting: str | None
) -> Cycle:
    """
    Return *cycle* with its conferences adjusted for membership changes up to *day*.

    The *acting* chair replaces a presiding unit that is no longer a member. A counting board member whose
    unit has merged publishes through the successor unit.
    """
    members = registry.members(cycle.frame.cluster, day)
    conferences = {
        name: _replace_departed_units(conference, registry, members, acting, day)
        for name, conference in cycle.conferences.items()
    }
    return cycle if conferences == cycle.conferences else replace(cycle, conferences=conferences)


def _replace_departed_units(
    conference: Conference,
    registry: Registry,
    members: tuple[str, ...],
    acting: str | None,
    day: date,
) -> Conference:
    presiding = conference.presiding
    if presiding is not None and presiding not in members and acting is not None:
        presiding = acting
    board = tuple(_with_successor_unit(member, registry, day) for member in conference.board)
    return replace(conference, presiding=presiding, board=board)


def _with_successor_unit(member: b.BoardMember, registry: Registry, day: date) -> b.BoardMember:
    successors = heirs(registry, member.unit, day)
    if len(successors) != 1 or successors[0] == member.unit:
        return member
    return member.model_copy(update={"unit": successors[0]})


@dataclass(frozen=True)
class OfficeOccupancy:
    """The occupancy of an office: its holders, its number of seats, and the units barred by holding the other office."""

    held: tuple[str, ...] = ()
    barred: frozenset[str] = frozenset()
    seats: int = 1

    @property
    def free(self) -> int:
        """The number of vacant seats in the office."""
        return self.seats - len(self.held)

    def taken(self, places: int = 1) -> str | None:
        """Return a current holder if the office has no room for *places* more units, otherwise ``None``."""
        return self.held[0] if self.held and self.free < places else None


def office_occupancy(about: str, year: Frame, registry: Registry, day: date) -> OfficeOccupancy:
    """
    Return the occupancy of the office *about* in the given year.

    A unit does not count as a holder if its recognition was refused or it has left the cluster.
    """
    chair, deputy = (
        (officer.unit,) if officer is not None and officer.status != "refused" else ()
        for officer in (year.chair, year.deputy)
    )
    deputies = (*deputy, *more_deputies(registry, year, day))
    holders, other_holders = (chair, deputies) if about == "chair" else (deputies, chair)
    members = registry.members(year.cluster, day)
    seats = 1 if about == "chair" else registry.organised(year.cluster, year.year).deputies
    return OfficeOccupancy(
        tuple(unit for unit in holders if unit in members), frozenset(other_holders), seats
    )


def find_title(context: EventContext, code: str, *, state_level: bool = False) -> TitleV3 | Refused:
    """Return the year's title with the given code and level, or a refusal if there is none."""
    title = context.titles.get(code)
    if title is None or title.state_level is not state_level:
        what = Fact.STATE_LEVEL_TITLE if state_level else Fact.TITLE
        return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": code})
    return title


def check_past_date(context: EventContext, day: date) -> Refused | None:
    """Refuse a date that is in the future or too far before the cycle."""
    if day <= context.day:
        return stale_fault(day, context.frame.year, context.version)
    return Refused(
        Code.DATE_INVALID, {"given": str(day), "expected": Fact.DAY_OR_EARLIER(context.day)}
    )


def check_membership(context: EventContext, unit: str) -> Refused | None:
    """Refuse a unit that does not exist or is not currently a member of the cluster."""
    registered = context.registry.units.get(unit)
    if registered is None or context.day < registered.valid_from:
        return Refused(Code.UNIT_UNKNOWN, {"given": unit, "date": str(context.day)})
    if not registered.exists(context.day) and registered.into:
        facts = {"given": unit, "into": ", ".join(registered.into), "date": str(registered.ended)}
        return Refused(Code.UNIT_MERGED, facts)
    if unit in context.registry.members(context.frame.cluster, context.day):
        return None
    facts = {"unit": unit, "cycle": context.frame.subject, "year": str(context.frame.year)}
    return Refused(Code.NOT_MEMBER, facts)


def undo_first_refusal(kind: type[EventData]) -> Refused:
    """Return the refusal for a remedy that an event of the type *kind* blocks, naming who can withdraw that event."""
    remedy = REMEDIES[kind]
    by_authority = isinstance(remedy, Remedy) and remedy.withdrawn_by == (Role.AUTHORITY,)
    needed = Fact.UNDONE_BY_THE_AUTHORITY if by_authority else Fact.UNDONE_BY_ITS_PUBLISHER
    return state_fault(kind.word(), needed(kind.word()))


def missing_prerequisites_refusal(unit: str, title: str, *missing: str) -> Refused:
    """Return the refusal for a decision whose prerequisites are missing from the log."""
    facts = {"unit": unit, "title": title, "missing": list(missing)}
    return Refused(Code.DECISION_UNFOUNDED, facts)
