"""The context in which an event is validated, and checks that many rules share."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Final

from services.ballots.domain.nominations.eligibility import OFFICES, EligibilityFacts
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.contracts.organisation import Organisation
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.rulebook import Holder, TitleV3
from thidua.deciding import Refused, View, stale_fault, state_fault
from thidua.deciding.dated_officers import with_promotions
from thidua.deciding.frozen import replace
from thidua.deciding.officers import former_officers
from thidua.deciding.registry import (
    Frame,
    Registry,
    acting_chair,
    active_members,
    cycle_date_range,
    heirs,
    local_day,
    members_in_cycle_year,
    members_since,
    more_deputies,
    regulation_in_force,
)
from thidua.deciding.rule_versions import (
    CHAIR_SUCCESSION_SINCE,
    COMMENDATIONS_USE_QUOTA_SINCE,
    DEPARTED_NOMINEE_DROPS_OUT_SINCE,
    DEPUTY_PROMOTED_SINCE,
    MEMBERS_OF_THE_CYCLE_YEAR_SINCE,
    RANKED_FORMER_MEMBERS_CONTEND_SINCE,
    REFUSED_PROPOSAL_FREES_PLACE_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.awards import is_answered, needs_council, uses_quota
lazy from services.ballots.domain.conference.meeting import Conference
lazy from services.ballots.domain.state import AwardProcessState, Cycle
lazy from services.ballots.domain.voting.ballot import Ballot, Proposal

UnitTitle = tuple[str, str]
"""A pair of unit code and title code."""
DECISION_FIELDS: Final = frozenset({"decision", "decided_on"})
_OFFICER_ROLES: Final = frozenset({Role.CHAIR, Role.DEPUTY, Role.PRESIDING, Role.AUTHORITY})
_NOT_FOR: Final = {
    "unit": Phrase.NOT_FOR_A_UNIT,
    "division": Phrase.NOT_FOR_A_DIVISION,
    "individual": Phrase.NOT_FOR_AN_INDIVIDUAL,
}


@dataclass(frozen=True)
class EventContext:
    """
    The state needed to validate one event, as of the local date of its arrival.

    ``cycle`` is the state of the cluster's year, with the presiding units and counting boards of that date.
    ``acting`` is the unit that acts as chair, ``version`` the
    version of the decision rules, and ``roles`` the publisher's roles.
    """

    event: Event
    day: date
    registry: Registry
    cycle: Cycle
    previous_year: Frame
    acting: str | None
    version: int
    view: View[Cycle]
    roles: frozenset[Role] = frozenset()

    @property
    def frame(self) -> Frame:
        """The cycle state that all services share, such as its year, officers and rulebook."""
        return self.cycle.frame

    @property
    def eligibility_facts(self) -> EligibilityFacts:
        """The facts that determine the units' eligibility for titles."""
        return self.cycle.considered

    @property
    def decisions(self) -> AwardProcessState:
        """Nominations, dossiers and the authority's decisions."""
        return self.cycle.decisions

    @property
    def regulation(self) -> u.RegulationIssuedV4 | None:
        """The authority's regulation for the year, if issued."""
        return regulation_in_force(self.registry, self.frame)

    @property
    def cluster_organisation(self) -> Organisation:
        """The cluster's organisational settings for the year."""
        return self.registry.organised(self.frame.cluster, self.frame.year)

    @property
    def titles(self) -> Mapping[str, TitleV3]:
        """The year's titles by code."""
        regulation = self.regulation
        return {title.code: title for title in regulation.titles} if regulation is not None else {}

    @property
    def election_years(self) -> tuple[Frame, Frame]:
        """The years for which officers may be elected: this one and the next."""
        frame = self.frame
        return frame, self.view.cycle(next_year(frame.subject, frame.year + 1)).frame

    @property
    def is_officer(self) -> bool:
        """Whether the publisher is the chair, a deputy, a presiding unit or the authority."""
        return bool(self.roles & _OFFICER_ROLES)

    @property
    def members(self) -> tuple[str, ...]:
        """
        The member units that can take part today.

        From version 3 of the decision rules, membership is determined for the cycle's year.
        """
        return active_members(self.registry, self.frame, self.day, self.version)

    def members_in_year(self, year: int | None) -> tuple[str, ...]:
        """
        Return the cluster's member units for *year*.

        Only this year and the next are distinguished: any other value gives this year's members.
        """
        if year != self.frame.year + 1:
            return self.members
        frame = Frame(next_year(self.frame.subject, self.frame.year + 1))
        return active_members(self.registry, frame, self.day, self.version)

    @property
    def former_officers(self) -> frozenset[str]:
        """The units that have lost an officer's role because their term was ended. They no longer preside."""
        return former_officers(
            self.registry, self.frame, self.previous_year, self.day, self.version
        )

    @property
    def is_meeting(self) -> bool:
        """Whether a conference of the cycle is in session."""
        return any(one.state == "open" for one in self.cycle.conferences.values())

    @property
    def undecided_proposals(self) -> set[UnitTitle]:
        """The proposals that still await the authority's decision. The award of a title that excludes one answers it."""
        awards = self.decisions.awards
        titles = self.titles
        return {
            (unit, title)
            for unit, title in set(self.active_proposals) - awards.keys()
            if not is_answered(titles, title, (held for code, held in awards if code == unit))
        }

    def is_decided(self, unit: str) -> bool:
        """Return whether the authority has decided on all that was proposed for *unit*, so that its dossier no longer matters."""
        return unit in self.decisions.decided and all(
            proposed != unit for proposed, _ in self.undecided_proposals
        )

    @property
    def active_proposals(self) -> list[UnitTitle]:
        """
        The award proposals that count towards their title's quota.

        From version 3 of the decision rules, a proposal that the authority refused no longer counts.
        """
        proposals = [(proposal.unit, proposal.title) for proposal in self.cycle.proposals]
        released = self.decisions.refused | self.decisions.ended.keys()
        return [
            pair
            for pair in proposals
            if not (self.version >= REFUSED_PROPOSAL_FREES_PLACE_SINCE and pair in released)
        ]

    def units_competing_for_title(self, title: str) -> frozenset[str]:
        """Return the units that are currently proposed for *title* or are still competing for it in a ballot."""
        proposed = {unit for unit, code in self.active_proposals if code == title}
        return self.cycle.units_competing_for(title) | proposed

    def required_documents(self, titles: Collection[str]) -> tuple[u.RequiredPaper, ...]:
        """Return the documents that the authority requires in an application (dossier) for the given awards; empty if it lists none."""
        requirements = self.registry.papers.get(self.frame.year)
        papers = requirements.papers if requirements is not None else ()
        return tuple(paper for paper in papers if not paper.titles or {*paper.titles} & {*titles})

    def office_holders(
        self, ballot: Ballot | b.BallotOpened | b.VoteRecorded | s.ElectionDrafted | None
    ) -> OfficeHoldersAndSeats:
        """Return the current holders and the seats of the office that *ballot* fills, if it fills one."""
        return current_office_holders(self.view, self.event.subject, ballot, self.day)

    def occupancy(self, office: str, year: Frame) -> OfficeHoldersAndSeats:
        """Return the holders and the seats of an *office* of *year*, for a vote in this cycle."""
        return office_occupancy(
            office, year, self.registry, self.day, self.version, voted_in=self.frame.subject
        )

    def with_proposals(self, proposals: tuple[Proposal, ...]) -> EventContext:
        """Return a copy of this context with the cycle's award proposals replaced."""
        return replace(self, cycle=replace(self.cycle, proposals=proposals))

    def quota(self, title: str) -> int | None:
        """
        Return the maximum number of awards of *title*.

        The latest quota that the authority set for this cluster takes precedence over the regulation's.
        """
        definition = self.titles.get(title)
        return self.decisions.quotas.get(title, None if definition is None else definition.quota)

    def needs_council(self, title: str) -> bool:
        """Return whether the council must approve each award of *title*."""
        return needs_council(self.regulation, title)

    def count_awards(self, title: str) -> int:
        """Return the number of awards and commendations in force that count towards the quota of *title*."""
        return sum(held == title for _, held in self.decisions.awards) + self.count_commendations(
            title
        )

    def count_commendations(self, title: str) -> int:
        """
        Return the number of ad hoc commendations with *title* that count towards its quota.

        This is zero before version 3 of the decision rules.
        """
        granted = (
            self.decisions.commendations.values()
            if self.version >= COMMENDATIONS_USE_QUOTA_SINCE
            else ()
        )
        return sum(
            (item.answer, item.award) == ("decided", title)
            and self.uses_quota(title, item.proposed.who)
            for item in granted
        )

    def uses_quota(self, title: str, who: Holder) -> bool:
        """Return whether commending a recipient of the kind *who* takes a place in the quota of *title*."""
        return uses_quota(self.titles.get(title), who, self.version)

    @property
    def contenders(self) -> tuple[str, ...]:
        """The units that can stand for a title: the year's members and, from version 4, ranked units that have since left."""
        members = members_in_cycle_year(self.registry, self.frame, self.day, self.version)
        ranking = self.eligibility_facts.ranking
        if ranking is None or self.version < RANKED_FORMER_MEMBERS_CONTEND_SINCE:
            return members
        return tuple(sorted({*members, *ranking.order}))


def build_event_context(event: Event, view: View[Cycle], rx: datetime) -> EventContext:
    """
    Build the context for validating *event*, which arrived at the time *rx*.

    The publisher's roles are not filled in; the caller adds them later.
    """
    cycle, registry, day = view.cycle(event.subject), view.registry(event.subject), local_day(rx)
    before = view.cycle(cycle.frame.before).frame
    acting = acting_chair(registry, cycle.frame, before, day, view.version)
    if view.version >= CHAIR_SUCCESSION_SINCE:
        cycle = _with_current_officers(day, cycle, registry, acting, view.version)
    return EventContext(event, day, registry, cycle, before, acting, view.version, view)


def _with_current_officers(
    day: date, cycle: Cycle, registry: Registry, acting: str | None, version: int
) -> Cycle:
    """
    Return *cycle* with its conferences adjusted for membership changes up to *day*.

    The *acting* chair replaces a presiding unit that is no longer a member. A counting board member whose
    unit has merged publishes through the successor unit.
    """
    members = active_members(registry, cycle.frame, day, version)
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
class OfficeHoldersAndSeats:
    """
    The units that hold the office of chair or deputy, and the number of seats in that office.

    It also lists the units that cannot be elected because they hold the other of the two offices
    (``barred``), and the nominees that have ``departed`` from the cluster.
    """

    held: tuple[str, ...] = ()
    barred: frozenset[str] = frozenset()
    seats: int = 1
    departed: frozenset[str] = frozenset()

    @property
    def vacant_seats(self) -> int:
        """The number of vacant seats in the office."""
        return self.seats - len(self.held)

    def blocking_holder(self, places: int = 1) -> str | None:
        """
        Return a current office holder whose seat prevents the election of more officers.

        The argument *places* is the number of officers to elect. Return ``None`` if enough seats are vacant.
        """
        return self.held[0] if self.held and self.vacant_seats < places else None


def may_promote(registry: Registry, year: Frame, day: date, version: int) -> bool:
    """Return whether a deputy of *year* can become its chair on *day*."""
    return version >= DEPUTY_PROMOTED_SINCE and day >= cycle_date_range(registry, year)[0]


def office_occupancy(
    about: str, year: Frame, registry: Registry, day: date, version: int, *, voted_in: str = ""
) -> OfficeHoldersAndSeats:
    """
    Return the holders and the number of seats of an office in the given year.

    The argument *about* names the office: ``chair`` or ``deputy``. A unit does not count as a holder if the
    authority refused to recognise it or ended its term, or if it has left the cluster. A deputy can stand
    for chair only in a vote of its own year, so *voted_in* names the cycle of the vote.
    """
    year = with_promotions(year, version)
    chair, deputy = (
        (officer.unit,) if officer is not None and officer.is_in_office else ()
        for officer in (year.chair, year.deputy)
    )
    deputies = (*deputy, *more_deputies(registry, year, day, version))
    holders, other_holders = (chair, deputies) if about == "chair" else (deputies, chair)
    if about == "chair" and voted_in == year.subject and may_promote(registry, year, day, version):
        other_holders = ()
    members = active_members(registry, year, day, version)
    seats = 1 if about == "chair" else registry.organised(year.cluster, year.year).deputies
    return OfficeHoldersAndSeats(
        tuple(unit for unit in holders if unit in members), frozenset(other_holders), seats
    )


def current_office_holders(
    view: View[Cycle],
    subject: str,
    ballot: Ballot | b.BallotOpened | b.VoteRecorded | s.ElectionDrafted | None,
    day: date,
) -> OfficeHoldersAndSeats:
    """
    Return which units hold the office that *ballot* fills (chair or deputy) on *day*, and how many seats the office has.

    If the ballot is about an award title instead, the result is empty.
    """
    if ballot is None or ballot.about not in OFFICES or ballot.for_year is None:
        return OfficeHoldersAndSeats()
    year = view.cycle(next_year(subject, ballot.for_year)).frame
    registry = view.registry(subject)
    holders = office_occupancy(ballot.about, year, registry, day, view.version, voted_in=subject)
    if view.version < DEPARTED_NOMINEE_DROPS_OUT_SINCE:
        return holders
    nominees = ballot.marks if isinstance(ballot, b.VoteRecorded) else ballot.nominees
    return replace(holders, departed=departed_nominees(registry, year, nominees, day))


def departed_nominees(
    registry: Registry, term: Frame, nominees: Iterable[str], day: date
) -> frozenset[str]:
    """Return the nominees for an office in the year *term* that are no members of it from *day* on."""
    return frozenset(nominees).difference(members_since(registry, term, day))


def find_title(context: EventContext, code: str, *, state_level: bool = False) -> TitleV3 | Refused:
    """Return the year's title with the given code and level, or a refusal if there is none."""
    title = context.titles.get(code)
    if title is None or title.state_level is not state_level:
        what = Phrase.STATE_LEVEL_TITLE if state_level else Phrase.TITLE
        return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": code})
    return title


def check_past_date(context: EventContext, day: date) -> Refused | None:
    """Refuse a date that is in the future or too long before the cluster's year."""
    if day <= context.day:
        return stale_fault(day, context.frame.year, context.version)
    return Refused(
        Code.DATE_INVALID, {"given": str(day), "expected": Phrase.DAY_OR_EARLIER(context.day)}
    )


def check_candidate(
    context: EventContext, unit: str, about: str, for_year: int | None = None
) -> Refused | None:
    """
    Refuse a candidate that is not a member of the cluster.

    The argument *about* names the title or office. Version 3 of the decision rules adds two refinements. A
    unit that stands for chair or deputy must be a member in the year in which it would serve. A unit that
    merged after the year ended may still stand for a title, which its successor receives.
    """
    if context.version < MEMBERS_OF_THE_CYCLE_YEAR_SINCE:
        return check_membership(context, unit)
    if about in OFFICES:
        return check_membership(context, unit, for_year)
    if unit in context.contenders and heirs(context.registry, unit, context.day):
        return None
    return check_membership(context, unit)


def check_recipient_kind(title: TitleV3, holder: Holder) -> Refused | None:
    """Refuse an award of *title* to a kind of recipient, individual or collective, that the regulation does not allow."""
    if title.may_be_held_by(holder):
        return None
    return state_fault(_NOT_FOR[holder](title.code), Phrase.TITLE_FOR_THE_RECIPIENT)


def check_scoring_closed(cycle: Cycle) -> Refused | None:
    """Refuse an event that relies on the ranking while the authority has reopened scoring."""
    reopened = cycle.considered.reopened
    return state_fault(Phrase.SCORING_REOPENED, Phrase.SCORING_CLOSED) if reopened else None


def check_membership(context: EventContext, unit: str, year: int | None = None) -> Refused | None:
    """Refuse a unit that does not exist or is not a member in *year*, by default the cycle's year."""
    registered = context.registry.units.get(unit)
    if registered is None or context.day < registered.valid_from:
        return Refused(Code.UNIT_UNKNOWN, {"given": unit, "date": str(context.day)})
    if not registered.exists(context.day) and registered.into:
        facts = {"given": unit, "into": ", ".join(registered.into), "date": str(registered.ended)}
        return Refused(Code.UNIT_MERGED, facts)
    if unit in context.members_in_year(year):
        return None
    facts = {
        "unit": unit,
        "cycle": context.frame.subject,
        "year": str(year or context.frame.year),
    }
    return Refused(Code.NOT_MEMBER, facts)


def check_responsible_publisher(owners: set[str], context: EventContext) -> Refused | None:
    """
    Refuse a publisher that has the right role but is not one of the *owners* of the event that it changes.

    For example, a counting board member cannot withdraw another member's signature.
    """
    if context.event.unit in owners:
        return None
    required = [Phrase.UNIT_SOURCE(unit) for unit in sorted(owners)] or [Phrase.COUNTING_BOARD]
    return Refused(Code.ROLE_REQUIRED, {"required": required, "held": [context.event.source]})


def dependent_event_refusal(kind: type[EventData]) -> Refused:
    """
    Return the refusal for a correction or withdrawal that is blocked by a later event.

    The argument *kind* is the type of that later event. The refusal names who can withdraw it.
    """
    remedy = REMEDIES[kind]
    by_authority = isinstance(remedy, Remedy) and remedy.withdrawn_by == (Role.AUTHORITY,)
    needed = Phrase.UNDONE_BY_THE_AUTHORITY if by_authority else Phrase.UNDONE_BY_ITS_PUBLISHER
    return state_fault(kind.word(), needed(kind.word()))


def missing_prerequisites_refusal(unit: str, title: str, *missing: str) -> Refused:
    """Return the refusal for a decision whose prerequisites are missing from the log."""
    facts = {"unit": unit, "title": title, "missing": list(missing)}
    return Refused(Code.DECISION_UNFOUNDED, facts)
