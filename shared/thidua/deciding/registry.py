"""
State shared by all services: units, memberships, officers and the rules in force.

Every service computes the same :class:`Registry` (one per authority) and :class:`Frame` (one per cycle) from
the log, so roles are checked the same way everywhere.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import lru_cache
from itertools import pairwise
from typing import Final, Literal, NamedTuple

from thidua.clock import local_day
from thidua.contracts import Role, wire_names
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.organisation import UNSAID, Organisation
from thidua.contracts.rulebook import TitleV3
from thidua.deciding.dated_officers import has_later_steps, steps_until, with_promotions
from thidua.deciding.frozen import replace
from thidua.deciding.name_changes import NameChange
from thidua.deciding.read_tokens import ReadToken
from thidua.deciding.recording_state import RecordingPermissions
from thidua.deciding.rule_versions import (
    CHAIR_SUCCESSION_SINCE,
    DEPUTY_ACTS_UNTIL_RECOGNITION_SINCE,
    MEMBERS_OF_THE_CYCLE_YEAR_SINCE,
    SUCCESSOR_ACTS_FROM_ITS_DAY_SINCE,
)
from thidua.deciding.steps import InForce, StepKey
from thidua.words.terms import Terms, by_name
from thidua.words.years import year_dates

__all__ = [
    "Frame",
    "Invitation",
    "Key",
    "Membership",
    "Name",
    "Officer",
    "Registry",
    "Unit",
    "acting_chair",
    "acting_deputy",
    "active_members",
    "cycle_date_range",
    "heirs",
    "local_day",
    "members_in_cycle_year",
    "more_deputies",
    "regulation_in_force",
    "roles_held",
]


@dataclass(frozen=True)
class Name:
    """A unit's full, short and English names, valid from a given date."""

    name_vi: str
    short_vi: str
    name_en: str | None
    valid_from: date


def name_on(names: Sequence[Name], day: date) -> Name:
    """Return the one of a unit's *names*, oldest first, that it has on *day*. Before it exists, that is the first."""
    for name in reversed(names):
        if name.valid_from <= day:
            return name
    return names[0]


@dataclass(frozen=True)
class Unit:
    """A registered organisation, identified by its code; ``ended`` is the first day on which it no longer exists."""

    code: str
    kind: str
    province: str
    valid_from: date
    names: tuple[Name, ...]
    ended: date | None = None
    into: tuple[str, ...] = ()
    predecessors: tuple[str, ...] = ()

    def exists(self, day: date) -> bool:
        """Return whether the unit exists on *day*."""
        return self.valid_from <= day and (self.ended is None or day < self.ended)


@dataclass(frozen=True)
class Membership:
    """A unit's membership of a cluster; ``last_day`` is inclusive."""

    cluster: str
    unit: str
    valid_from: date
    last_day: date | None = None

    def holds(self, day: date) -> bool:
        """Return whether the membership is in force on *day*."""
        return self.valid_from <= day and (self.last_day is None or day <= self.last_day)


def last_day_as_member(last_day: date | None, unit_ended: date | None) -> date | None:
    """Return the last day of a membership, which also ends when its unit merges or is dissolved."""
    if unit_ended is None:
        return last_day
    return min(last_day or date.max, unit_ended - timedelta(days=1))


Restructuring = u.UnitMerged | u.UnitSplit | u.UnitDissolved

_NO_RECORDING: Final = RecordingPermissions()
_RESTRICTED_KEY_EVENT_TYPES: Final = {
    "prepare": wire_names(u.KeyRotated),
    "accept": wire_names(u.InvitationAccepted),
}


@dataclass(frozen=True)
class Key:
    """A registered public key; ``status`` shows whether it may still sign, and ``use`` what it is for."""

    kid: str
    owner: str
    alg: str
    spki: str
    status: Literal["active", "rotated", "revoked"] = "active"
    use: u.KeyUse | Literal["accept"] = "sign"
    expires: datetime | None = None
    suspect_from: date | None = field(default=None, kw_only=True)

    def has_expired(self, now: datetime) -> bool:
        """Return whether the key has expired. Only the one-time key of an invitation can expire."""
        return self.expires is not None and now >= self.expires

    def may_sign(self, wire_type: str) -> bool:
        """
        Return whether the key may sign events of the type named *wire_type*.

        A key that is only for preparing drafts (``prepare``) may sign only the event that replaces it, and an
        invitation's one-time key (``accept``) only the event that accepts the invitation.
        """
        return self.use == "sign" or wire_type in _RESTRICTED_KEY_EVENT_TYPES[self.use]


@dataclass(frozen=True)
class Invitation:
    """
    An invitation to register a signing key for the purpose given in ``use``.

    The invitation has a one-time key, whose status becomes ``rotated`` once it is used. ``issued_with`` is
    the id of the inviter's key. ``requested`` is the id of the invitee's key, if that key needs the inviter's
    confirmation.
    """

    key: Key
    use: u.KeyUse
    issued_with: str
    requested: str | None = None


class _CycleMembers(NamedTuple):
    ranked: tuple[str, ...]
    active: tuple[str, ...]


@dataclass(frozen=True)
class Registry:
    """
    One authority's units, clusters, keys and rules, computed from the events whose subject is its code.

    ``genesis`` is the authority that established this one. It is empty for the authority that initialised the
    log, whose registry alone has ``origin``, ``sandbox`` and ``authorities``.

    ``delegates`` holds commitments by unit and delegate name, and ``erased`` the units' commitments whose
    personal data was erased. ``direct`` lists the units that may publish directly to Redis. ``papers`` holds
    each year's required dossier documents, ``calendars`` its holidays and ``worked`` its working weekend
    days. ``organisations`` is keyed by cluster and first year of validity. ``judges`` holds each service's
    active judge version, and ``binding`` the services whose version applies from the very next entry.
    ``regulations`` holds each year's general regulation and ``group_regulations`` those for groups of
    clusters, by year and group; :func:`regulation_in_force` returns the one that applies to a cycle.
    ``restructurings`` lists the mergers, splits and dissolutions in force, and ``letterheads`` the units that
    have one. ``former_delegates`` keeps the commitments of withdrawn delegates, so that they can be erased.

    ``shared`` holds the consents (unit, second authority) for this authority's units. ``referenced`` maps
    each unit of another authority that appears in ``units`` to that authority.
    """

    authority: str
    genesis: str = ""
    origin: str = ""
    sandbox: bool = False
    authorities: Mapping[str, str] = field(default_factory=dict)
    units: Mapping[str, Unit] = field(default_factory=dict)
    clusters: Mapping[str, str] = field(default_factory=dict)
    memberships: tuple[Membership, ...] = ()
    calendars: Mapping[int, frozenset[date]] = field(default_factory=dict)
    salaries: tuple[tuple[date, int], ...] = ()
    regulations: Mapping[int, u.RegulationIssuedV4] = field(default_factory=dict)
    keys: Mapping[str, Key] = field(default_factory=dict)
    delegates: Mapping[tuple[str, str], str] = field(default_factory=dict)
    erased: frozenset[tuple[str, str]] = frozenset()
    direct: frozenset[str] = frozenset()
    judges: Mapping[str, int] = field(default_factory=dict)
    movements: Mapping[int, p.MovementApproved] = field(default_factory=dict)
    clock: datetime | None = None
    _members: dict[tuple[str, date], tuple[str, ...]] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    worked: Mapping[int, frozenset[date]] = field(default_factory=dict)
    binding: frozenset[str] = frozenset()
    papers: Mapping[int, u.DossierRequirementsSet] = field(default_factory=dict)
    organisations: Mapping[tuple[str, int], Organisation] = field(default_factory=dict)
    group_regulations: Mapping[tuple[int, str], u.RegulationIssuedV4] = field(default_factory=dict)
    restructurings: tuple[Restructuring, ...] = ()
    letterheads: frozenset[str] = frozenset()
    former_delegates: frozenset[tuple[str, str]] = frozenset()
    invitations: Mapping[str, Invitation] = field(default_factory=dict)
    """Invitations by the id of their one-time key. These keys are not in ``keys``, because they represent nobody."""
    shared: frozenset[tuple[str, str]] = frozenset()
    referenced: Mapping[str, str] = field(default_factory=dict)
    read_tokens: Mapping[str, ReadToken] = field(default_factory=dict)
    """Read tokens by digest, including revoked ones."""
    imported_awards: frozenset[tuple[str, int, str]] = frozenset()
    """The unit, year and reference of each award that was imported from earlier records."""
    restores: tuple[tuple[int, datetime], ...] = ()
    """The last position that each restore kept, and the time at which its announcement was signed."""
    withheld_entries: frozenset[int] = frozenset()
    files_taken_down: frozenset[str] = frozenset()
    offices: tuple[u.RecordingOfficeNamed, ...] = ()
    """The offices that have kept the records with the authority's key. The last one does so now."""
    # Not a cached property: replace() would copy its value into a registry with other organisations.
    _organised_years: dict[str, list[int]] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    activated: Mapping[tuple[str, int], datetime] = field(default_factory=dict, compare=False)
    """The time at which each service's judge versions were activated."""
    cycle_members: dict[tuple[str, date, int], _CycleMembers] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    members_since: dict[tuple[str, date], tuple[str, ...]] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    joining_days: dict[str, Mapping[str, date]] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )

    honour_rules: Mapping[tuple[str, int], u.HonourRulesSetV2] = field(default_factory=dict)
    """The rules for the titles of staff and divisions, by office and year."""
    honours: Mapping[tuple[str, int], u.HonoursDecidedV2] = field(default_factory=dict)
    """The first decision on those titles, by office and year."""
    honour_roots: frozenset[str] = frozenset()
    """The root of every such decision, including those that were corrected or withdrawn."""
    further_honours: Mapping[tuple[str, int, int], u.HonoursDecidedV2] = field(default_factory=dict)
    """The other decisions, by office, year and running number."""
    past_honours: tuple[tuple[u.HonoursDecidedV2, u.HonourRulesSetV2], ...] = ()
    """Every decision that was ever recorded, oldest first, with the rules that it cites."""
    recent_rules: tuple[tuple[datetime, Registry], ...] = field(
        default=(), repr=False, compare=False
    )
    """The time of each recent change of the regulations or organisations, with a registry of only those before it."""
    name_changes: tuple[NameChange, ...] = field(default=(), repr=False, compare=False)
    key_offices: Mapping[str, str | None] = field(default_factory=dict)
    """The unit that holds each of the authority's keys and invitations. The others belong to the last of ``offices``."""
    former_key_offices: Mapping[str, Mapping[str, datetime]] = field(
        default_factory=dict, compare=False
    )
    """The units that each key belonged to earlier, with the time until which it did."""
    in_force: Mapping[StepKey, InForce] = field(default_factory=dict, repr=False, compare=False)
    """The latest version of each item that can be corrected or withdrawn."""

    def honours_in_force(self) -> list[u.HonoursDecidedV2]:
        """Return the decisions on staff titles, ordered by office, year and running number."""
        decisions = (*self.honours.values(), *self.further_honours.values())
        return sorted(decisions, key=lambda each: (each.unit, each.year, each.part or 1))

    def honour_rules_of(self, office: str, year: int) -> u.HonourRulesSetV2 | None:
        """Return an office's own rules for *year*, or else those of the authority."""
        rules = self.honour_rules
        return rules.get((office, year)) or rules.get((self.authority, year))

    def event_key(self, kid: str) -> Key | None:
        """Return the key with the id *kid* for checking an event's signature: a registered key or an invitation's one-time key."""
        invitation = self.invitations.get(kid)
        return self.keys.get(kid) if invitation is None else invitation.key

    @property
    def directly_registered_units(self) -> Mapping[str, Unit]:
        """The units that this authority registered itself, and whose keys, names and status it keeps."""
        if not self.referenced:
            return self.units
        return {code: unit for code, unit in self.units.items() if code not in self.referenced}

    def home_authority(self, unit: str) -> str:
        """Return the authority that registered *unit* and holds its keys; *unit* must be in this registry's ``units``."""
        return self.referenced.get(unit, self.authority)

    def members(self, cluster: str, day: date) -> tuple[str, ...]:
        """Return the sorted codes of a cluster's member units on *day*."""
        # Cached because every cycle event needs this, usually for the same registry and day.
        members = self._members.get((cluster, day))
        if members is None:
            members = self._members[cluster, day] = tuple(
                sorted(
                    m.unit
                    for m in self.memberships
                    if m.cluster == cluster
                    and m.holds(day)
                    and m.unit in self.units
                    and self.units[m.unit].exists(day)
                )
            )
        return members

    def organised(self, cluster: str, year: int) -> Organisation:
        """Return the organisational settings of *cluster* in *year*: the latest ones set for that year or an earlier one."""
        if not self._organised_years:
            index: dict[str, list[int]] = {}
            for code, since in self.organisations:
                index.setdefault(code, []).append(since)
            self._organised_years.update(index)
        start_years = [since for since in self._organised_years.get(cluster, ()) if since <= year]
        return self.organisations[cluster, max(start_years)] if start_years else UNSAID

    def titles(self, year: int) -> tuple[TitleV3, ...]:
        """Return the titles of all regulations of *year*: the general one and those for groups of clusters."""
        regulations = (*self.regulations.values(), *self.group_regulations.values())
        return tuple(title for rules in regulations if rules.year == year for title in rules.titles)

    def terms(self, cluster: str, year: int) -> Terms:
        """
        Return the words that *cluster* uses for itself and its officers.

        If the cluster has no organisational settings, the words are inferred from its name.
        """
        organised = self.organised(cluster, year)
        return by_name(self.clusters.get(cluster, "")) if organised is UNSAID else organised.terms

    def salary(self, day: date) -> int | None:
        """Return the base salary in đồng on *day*, or ``None`` if none is set."""
        in_force = [amount for since, amount in self.salaries if since <= day]
        return in_force[-1] if in_force else None

    def holidays(self) -> frozenset[date]:
        """Return the published holidays of all years."""
        return frozenset().union(*self.calendars.values())

    def worked_days(self) -> frozenset[date]:
        """Return the weekend days of all years that are worked to make up for a day off."""
        return frozenset().union(*self.worked.values())


@dataclass(frozen=True)
class Officer:
    """
    The unit that is a cluster's chair or deputy for one year, with the status of its appointment.

    The unit was either named by the authority without a ballot (carried over) or elected. The authority then
    recognises an elected unit or refuses to do so, and may end the term early.
    """

    unit: str
    status: Literal["carried-over", "elected", "recognised", "refused", "ended"]
    by: str
    ended_on: date | None = field(default=None, kw_only=True)
    """The first day out of office, if the term was ended."""
    day: date | None = field(default=None, kw_only=True, compare=False, repr=False)
    """The day of the election or decision that gave the unit this status."""

    @property
    def is_naming(self) -> bool:
        return self.status in {"elected", "carried-over"}

    @property
    def is_in_office(self) -> bool:
        """Whether the authority has neither refused the unit nor ended its term."""
        return self.status not in {"refused", "ended"}


@dataclass(frozen=True)
class Frame:
    """
    The state of a cycle that every service tracks: whether it is open, its rulebook and its officers.

    ``deputy`` is the most recently named deputy and ``further`` lists the deputies named earlier;
    :func:`more_deputies` returns those still in office. ``extensions`` holds the last day of each extended
    deadline.
    """

    subject: str
    opened: bool = False
    closed_on: date | None = None
    rulebook: u.RulebookAdoptedV5 | None = None
    rulebooks: Mapping[int, u.RulebookAdoptedV5] = field(default_factory=dict)
    chair: Officer | None = None
    deputy: Officer | None = None
    further: tuple[Officer, ...] = ()
    extensions: Mapping[str, date] = field(default_factory=dict)
    appointments: tuple[tuple[str, Officer], ...] = field(default=(), compare=False)
    """Each office and officer status in force, in log order, from which the officers are rebuilt after a withdrawal."""
    recording: RecordingPermissions = _NO_RECORDING
    """The grants to record on a unit's behalf, and the authors of the items that the service decides."""
    opened_at: datetime | None = field(default=None, compare=False)
    """When the year was first opened. Withdrawing the opening does not reset it."""
    undone: tuple[tuple[str, str, str], ...] = field(default=(), compare=False, repr=False)
    """The office and unit of each appointment or election that was withdrawn or annulled, with the hash of that event."""

    def with_officer(self, office: str, officer: Officer) -> Frame:
        frame = replace(self, appointments=(*self.appointments, (office, officer)))
        if office == "chair":
            return replace(frame, chair=officer)
        last, further = frame.deputy, frame.further
        if last is None or last.unit == officer.unit:
            return replace(frame, deputy=officer)
        if officer.status in {"recognised", "refused", "ended"} and any(
            deputy.unit == officer.unit for deputy in further
        ):
            changed = tuple(
                officer if deputy.unit == officer.unit else deputy for deputy in further
            )
            return replace(frame, further=changed)
        others = tuple(deputy for deputy in further if deputy.unit != officer.unit)
        return replace(frame, deputy=officer, further=(*others, last))

    def with_only(self, appointments: Iterable[tuple[str, Officer]]) -> Frame:
        """Return a copy whose officers result from these *appointments* alone."""
        frame = replace(self, chair=None, deputy=None, further=(), appointments=())
        for office, officer in appointments:
            frame = frame.with_officer(office, officer)
        return frame

    def on(self, day: date) -> Frame:
        """
        Return this state without the terms' ends after *day*, and without the officers named for those seats.

        A paper of an earlier day is entered, and corrected, in the name of that day's officers.
        """
        if not any(one.ended_on and day < one.ended_on for _, one in self.appointments):
            return self
        kept: list[tuple[str, Officer]] = []
        unvacated = set()
        for office, officer in self.appointments:
            is_known = any((held, one.unit) == (office, officer.unit) for held, one in kept)
            if officer.ended_on and day < officer.ended_on:
                unvacated.add(office)
            elif office not in unvacated or (is_known and not officer.is_naming):
                kept.append((office, officer))
        return self.with_only(kept)

    def ended_terms(self, *offices: str) -> frozenset[str]:
        """Return the units whose term in one of these *offices* was ended, even if they have been named again."""
        return frozenset(
            officer.unit
            for office, officer in self.appointments
            if officer.status == "ended" and office in offices
        )

    @property
    def closed(self) -> bool:
        """Whether the authority has closed the cycle; only corrections follow."""
        return self.closed_on is not None

    @property
    def authority(self) -> str:
        """Code of the authority that runs the cluster."""
        return self.subject.split("/")[0]

    @property
    def cluster(self) -> str:
        """Code of the cluster."""
        return self.subject.split("/")[1]

    @property
    def year(self) -> int:
        """The emulation year."""
        return int(self.subject.split("/")[2])

    @property
    def before(self) -> str:
        """The event subject that identifies the same cluster's previous year."""
        return _previous_cycle_subject(self.subject)


@lru_cache(maxsize=256)
def _previous_cycle_subject(subject: str) -> str:
    cluster, _, year = subject.rpartition("/")
    return f"{cluster}/{int(year) - 1}"


def cycle_date_range(registry: Registry, frame: Frame) -> tuple[date, date]:
    """Return the first and the last day of a cycle's year, which begins in its cluster's first month."""
    year = frame.year
    return year_dates(year, registry.organised(frame.cluster, year).first_month)


def nearest_day_of_year(registry: Registry, frame: Frame, day: date) -> date:
    """Return *day* if it lies in a cycle's year, or else the year's first or last day."""
    first, last = cycle_date_range(registry, frame)
    return min(max(day, first), last)


def members_in_cycle_year(
    registry: Registry, frame: Frame, day: date, version: int
) -> tuple[str, ...]:
    """
    Return the sorted codes of the units that are ranked in a cycle: the cluster's members on *day*.

    From *version* 3 of the decision rules, a day outside the cycle's year is replaced by that year's first or
    last day. Earlier versions use *day* itself.
    """
    return _cycle_members(registry, frame, day, version).ranked


def active_members(registry: Registry, frame: Frame, day: date, version: int) -> tuple[str, ...]:
    """Return the cycle's member units that exist on *day*; only they can act, hold office and vote."""
    return _cycle_members(registry, frame, day, version).active


def members_since(registry: Registry, frame: Frame, day: date) -> tuple[str, ...]:
    """Return the units that belong to the cluster at any time from *day* to the end of the cycle's year; a later day stands for its last."""
    _, last = cycle_date_range(registry, frame)
    day = nearest_day_of_year(registry, frame, day)
    members = registry.members_since.get((frame.subject, day))
    if members is None:
        # A unit's time in the cluster starts on one of these days.
        starts = {
            max(day, m.valid_from, registry.units[m.unit].valid_from)
            for m in registry.memberships
            if m.cluster == frame.cluster and m.unit in registry.units
        }
        units = {u for on in starts if on <= last for u in registry.members(frame.cluster, on)}
        members = registry.members_since[frame.subject, day] = tuple(sorted(units))
    return members


def _cycle_members(registry: Registry, frame: Frame, day: date, version: int) -> _CycleMembers:
    # Cached because deciding one event asks up to three times, usually with the same registry and day.
    cache, key = registry.cycle_members, (frame.subject, day, version)
    members = cache.get(key)
    if members is None:
        ranking_day = day
        if version >= MEMBERS_OF_THE_CYCLE_YEAR_SINCE:
            ranking_day = nearest_day_of_year(registry, frame, day)
        ranked = registry.members(frame.cluster, ranking_day)
        active = tuple(unit for unit in ranked if registry.units[unit].exists(day))
        members = cache[key] = _CycleMembers(ranked, active)
    return members


def regulation_in_force(registry: Registry, frame: Frame) -> u.RegulationIssuedV4 | None:
    """
    Return the regulation in force for a cycle, with any deadline extensions applied.

    A regulation for the cluster's group takes precedence over the authority's general one.
    """
    year, cluster = frame.year, frame.cluster
    regulation = registry.regulations.get(year)
    for candidate in registry.group_regulations.values():
        if candidate.year == year and cluster in candidate.clusters:
            regulation = candidate
    if regulation is None or not frame.extensions:
        return regulation
    extended = {
        name: deadline.model_copy(update={"date": frame.extensions[name], "kind": "at-latest"})
        for name, deadline in regulation.deadlines
        if deadline is not None and frame.extensions.get(name, date.min) > deadline.last_day
    }
    deadlines = regulation.deadlines.model_copy(update=extended)
    return regulation.model_copy(update={"deadlines": deadlines})


def heirs(registry: Registry, unit: str, day: date) -> tuple[str, ...]:
    """
    Return the units responsible for *unit* on *day*: the unit itself while it exists, otherwise its successors.

    A unit that was split has several successors. The result is empty if the unit ended without a successor.
    """
    record = registry.units.get(unit)
    if record is None or record.exists(day):
        return () if record is None else (unit,)
    return tuple(dict.fromkeys(heir for into in record.into for heir in heirs(registry, into, day)))


def officers_until(
    registry: Registry, frame: Frame, day: date, version: int, *, keeps_first: bool
) -> Frame:
    """Return a year's officers on *day*, as :func:`steps_until` gives them."""
    if not has_later_steps(frame, day):
        return with_promotions(frame, version)
    deputies = registry.organised(frame.cluster, frame.year).deputies
    members = members_since(registry, frame, day)
    return steps_until(frame, day, version, deputies, members, keeps_first=keeps_first)


def role_holders(registry: Registry, frame: Frame, day: date, version: int) -> Frame:
    """Return the officers from whom judge *version* takes the roles of *day*."""
    if version < SUCCESSOR_ACTS_FROM_ITS_DAY_SINCE:
        return frame.on(day)
    # A year's pledge is signed, and a past year is entered, before the day on which its first chair is named.
    return officers_until(registry, frame, day, version, keeps_first=True)


def _previous_role_holders(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> Frame:
    """Return the officers of the year *before*, or none if they can no longer act in the year *frame*."""
    if is_refilling_chair(registry, frame, version):
        return before.with_only(())
    return role_holders(registry, before, day, version)


def is_refilling_chair(registry: Registry, frame: Frame, version: int) -> bool:
    """Return whether a chair was named during the year, after another had left office. A refused unit never took office."""
    if version < DEPUTY_ACTS_UNTIL_RECOGNITION_SINCE:
        return False
    steps = [step for office, step in frame.appointments if office == "chair"]
    days = [
        following.day
        for step, following in pairwise(steps)
        if following.is_naming and following.day and step.status != "refused"
    ]
    return bool(days) and max(days) >= cycle_date_range(registry, frame)[0]


def acting_chair(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int = 1
) -> str | None:
    """
    Return the unit that acts as chair of a cycle on *day*, or ``None`` if there is none.

    A chair acts if the authority has recognised it or carried it over. Before recognition, the year's
    regulation decides between the elected unit and the chair of the previous year (*before*). If no chair was
    elected, the previous chair acts.

    If the chair's unit has ended or left the cluster, the deputy acts immediately. From *version* 2 of the
    decision rules, the deputy also acts when there is no chair. If both are gone, the successor of one of
    them acts.

    The deputy also acts for a chair whose term was ended. The previous year's officers then do not return.
    From version 11, the deputy is the outgoing unit for a seat that was vacated during its year.
    """
    frame = role_holders(registry, frame, day, version)
    before = _previous_role_holders(registry, frame, before, day, version)
    if (
        version >= CHAIR_SUCCESSION_SINCE
        or frame.ended_terms("chair")
        or before.ended_terms("chair")
    ):
        return _acting_chair_v2(registry, frame, before, day, version)
    chair = frame.chair
    if chair is None or chair.status == "refused":
        outgoing = before.chair
        chair = outgoing if outgoing is not None and outgoing.status != "refused" else None
    elif chair.status == "elected" and before.chair is not None:
        regulation = regulation_in_force(registry, frame)
        if regulation is not None and regulation.acting == "outgoing":
            chair = before.chair
    if chair is not None and chair.unit in registry.members(frame.cluster, day):
        return chair.unit
    return acting_deputy(registry, frame, before, day) if chair is not None else None


def _acting_chair_v2(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> str | None:
    """
    Return the acting chair under version 2 and later of the decision rules.

    This is the chair if it is a member on *day*, or else the first deputy that is. If none is, it is the
    first member that is the only successor of one of them.
    """
    current_chair, regulation = frame.chair, regulation_in_force(registry, frame)
    outgoing_chair = before.chair
    if frame.ended_terms("chair"):
        outgoing_chair = None
    chairs: tuple[Officer | None, ...] = (current_chair,)
    last_resort: list[str] = []
    if current_chair is None or current_chair.status == "refused":
        chairs = (outgoing_chair,)
    elif (
        current_chair.status == "elected"
        and regulation is not None
        and regulation.acting == "outgoing"
    ):
        chairs = (outgoing_chair, current_chair)
        # After a withdrawal or an annulment, last year's chair acts again if there is one.
        is_undone = version >= DEPUTY_ACTS_UNTIL_RECOGNITION_SINCE and any(
            office == "chair" for office, _, _ in frame.undone
        )
        if is_refilling_chair(registry, frame, version) or (is_undone and outgoing_chair is None):
            chairs = ()
            last_resort = [current_chair.unit]
    officers = [
        officer.unit
        for officer in (*chairs, _current_deputy(frame, before))
        if officer is not None and officer.is_in_office
    ]
    members = active_members(registry, frame, day, version)
    officers += _earlier_deputies_in_office(
        registry, _cycle_of_current_deputies(frame, before), members
    )
    officers += last_resort
    for unit in officers:
        if unit in members:
            return unit
    for unit in officers:
        successors = [heir for heir in heirs(registry, unit, day) if heir in members]
        if len(successors) == 1:
            return successors[0]
    return None


def acting_deputy(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int = 1
) -> str | None:
    """
    Return the unit that is deputy of *frame*'s cycle on *day*, or ``None`` if there is none.

    If no deputy was elected, the deputy of the previous year (*before*) stays in office as long as that
    year's chair does.
    """
    frame = role_holders(registry, frame, day, version)
    deputy = _current_deputy(frame, _previous_role_holders(registry, frame, before, day, version))
    if deputy is None or not deputy.is_in_office:
        return None
    return deputy.unit if deputy.unit in active_members(registry, frame, day, version) else None


def more_deputies(registry: Registry, frame: Frame, day: date, version: int = 1) -> tuple[str, ...]:
    """Return a cycle's deputies other than the most recently named one, for a cluster that has several."""
    return _earlier_deputies_in_office(
        registry, with_promotions(frame, version), active_members(registry, frame, day, version)
    )


def acting_deputies(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> tuple[str, ...]:
    """Return every unit that has the role of deputy on *day*, in order of appointment."""
    members = active_members(registry, frame, day, version)
    in_office = _cycle_of_current_deputies(
        role_holders(registry, frame, day, version), role_holders(registry, before, day, version)
    )
    earlier = _earlier_deputies_in_office(registry, in_office, members)[::-1]
    latest = acting_deputy(registry, frame, before, day, version)
    if latest is None:
        return earlier
    return (*earlier, latest)


def _earlier_deputies_in_office(
    registry: Registry, frame: Frame, members: tuple[str, ...]
) -> tuple[str, ...]:
    if not frame.further:
        return ()
    in_office = [
        officer.unit
        for officer in reversed(frame.further)
        if officer.is_in_office and officer.unit in members
    ]
    return tuple(in_office[: registry.organised(frame.cluster, frame.year).deputies - 1])


def _cycle_of_current_deputies(frame: Frame, before: Frame) -> Frame:
    """Return the year whose deputies are in office: this year or, until this year has officers, the previous one."""
    return before if frame.chair is None and frame.deputy is None else frame


def _current_deputy(frame: Frame, before: Frame) -> Officer | None:
    deputy, chair = frame.deputy, frame.chair
    if deputy is None or deputy.status == "refused":
        outgoing = chair is None or chair.status == "refused"
        if outgoing and not frame.ended_terms("chair", "deputy"):
            return before.deputy
        return None
    return deputy


def roles_held(
    source: str,
    registry: Registry,
    frame: Frame | None,
    before: Frame | None,
    day: date,
    version: int = 1,
) -> frozenset[Role]:
    """
    Return the roles that the publisher *source* has on *day* under *version* of the decision rules.

    ``PRESIDING``, ``BOARD`` and ``TEAM`` are not included; each is added by the one service that tracks it.
    Every unit or authority with a registered key has the role ``OWNER``.
    """
    if source.startswith("/services/"):
        return frozenset({Role.SERVICE})
    if source == f"/authorities/{registry.authority}":
        return frozenset({Role.AUTHORITY, Role.OWNER})
    roles = {Role.OWNER}
    unit = source.removeprefix("/units/")
    if frame is not None and before is not None and source.startswith("/units/"):
        members = active_members(registry, frame, day, version)
        if unit in members:
            roles.add(Role.MEMBER)
        if unit == acting_chair(registry, frame, before, day, version):
            roles.add(Role.CHAIR)
        if unit in acting_deputies(registry, frame, before, day, version):
            roles.add(Role.DEPUTY)
    return frozenset(roles)
