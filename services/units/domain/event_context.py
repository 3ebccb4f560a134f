"""The context in which the units service validates an event, and the checks common to all its events."""

from datetime import date, datetime
from typing import NamedTuple

from services.units.domain.scoring.entrants import scored_as_members
from thidua.clock import LOCAL, local_day
from thidua.contracts import Event, EventData, Role
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding import Refused, View, check_required_role, state_fault
from thidua.deciding.offers import Offer
from thidua.deciding.registry import (
    Frame,
    Registry,
    acting_chair,
    members_in_cycle_year,
    regulation_in_force,
    roles_held,
)
from thidua.deciding.rule_versions import CLOSING_DAY_IRRELEVANT_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.joining import joining_days
lazy from services.units.domain.state import Cycle


class RegistryContext(NamedTuple):
    """
    An event that changes an authority's registry of units and keys, with the state needed to validate it.

    ``root`` is the registry of the authority that initialised the log; ``all`` lists every authority's
    registry.
    """

    event: Event
    registry: Registry
    root: Registry
    all: tuple[Registry, ...]
    rx: datetime
    day: date
    version: int
    view: View[Cycle]

    @property
    def is_from_root_authority(self) -> bool:
        """Whether the event's subject is the authority that initialised the log."""
        return self.registry.authority == self.root.authority


class CycleContext(NamedTuple):
    """
    An event in a cluster's year (cycle), with the state needed to validate it.

    That state is the authority's registry, this year, the previous year and the version of the decision
    rules.
    """

    event: Event
    registry: Registry
    cycle: Cycle
    previous_year: Frame
    rx: datetime
    day: date
    version: int
    view: View[Cycle]

    def joining_day(self, unit: str) -> date | None:
        """Return the day on which the duties of *unit* began, or ``None`` if it has those of the whole year."""
        return joining_days(self.registry, self.frame).get(unit)

    @property
    def supports_corrections(self) -> bool:
        """Whether the version of the decision rules in force accepts corrections and withdrawals."""
        return self.version >= Withdrawal.SINCE

    @property
    def frame(self) -> Frame:
        """The cycle state that all services share: status, rulebook and officers."""
        return self.cycle.frame

    @property
    def members(self) -> tuple[str, ...]:
        """
        The codes of the cluster's members in the cycle's year, as known on the day the event was received.

        From judge version 4, this includes the units that left after they were scored.
        """
        frame = self.frame
        members = members_in_cycle_year(self.registry, frame, self.day, self.version)
        if self.version < CLOSING_DAY_IRRELEVANT_SINCE or self.cycle.scored_on.keys() <= set(
            members
        ):
            return members
        return tuple(sorted(scored_as_members(self.registry, self.cycle).union(members)))

    @property
    def acting(self) -> str | None:
        """The code of the unit that acts as chair."""
        frame = self.frame
        return acting_chair(self.registry, frame, self.previous_year, self.day, self.version)

    @property
    def allows_outside_scorers(self) -> bool:
        """Whether the regulation lets units outside the cluster score its members."""
        regulation = regulation_in_force(self.registry, self.frame)
        return regulation is not None and regulation.outside_scorers

    @property
    def allows_agreed_scores(self) -> bool:
        """Whether the regulation lets the cluster score its members without a cross-check."""
        regulation = regulation_in_force(self.registry, self.frame)
        return regulation is not None and regulation.agreed_scores

    @property
    def scored_members(self) -> tuple[str, ...]:
        """The codes of the cluster members that take part in scoring."""
        return tuple(
            unit for unit in self.members if self.cycle.takes_part_in_scoring(unit, self.version)
        )


def registry_context(event: Event, view: View[Cycle], rx: datetime) -> RegistryContext:
    """
    Build the context for validating an event that changes an authority's registry.

    Every authority's registry is read, because unit codes and keys must be unique across all of them.
    """
    registry = view.registry(event.subject)
    root = view.registry(registry.genesis) if registry.genesis else registry
    others = sorted(set(root.authorities) - {registry.authority, root.authority})
    registries = {
        item.authority: item for item in (registry, root, *(view.registry(code) for code in others))
    }
    return RegistryContext(
        event, registry, root, tuple(registries.values()), rx, local_day(rx), view.version, view
    )


def cycle_context(event: Event, view: View[Cycle], rx: datetime) -> CycleContext:
    """Build the context for validating a cycle event."""
    cycle = view.cycle(event.subject)
    before = view.cycle(cycle.frame.before).frame
    registry = view.registry(event.subject)
    return CycleContext(event, registry, cycle, before, rx, local_day(rx), view.version, view)


def check_unit_exists(registry: Registry, unit: str, day: date) -> Refused | None:
    """Refuse *unit* if it does not exist on *day*: not registered, not started, or merged into another unit."""
    record = registry.units.get(unit)
    if record is not None and record.exists(day):
        return None
    if record is None or record.ended is None or day < record.valid_from or not record.into:
        return Refused(Code.UNIT_UNKNOWN, {"given": unit, "date": str(day)})
    into = ", ".join(record.into)
    return Refused(Code.UNIT_MERGED, {"given": unit, "into": into, "date": str(record.ended)})


def check_registry_publisher(context: RegistryContext) -> Refused | None:
    """Check that a registry event's publisher exists and has a required role."""
    if context.event.unit is not None and (
        refusal := check_unit_exists(context.registry, context.event.unit, context.day)
    ):
        return refusal
    return check_required_role(
        context.event,
        roles_held(context.event.source, context.registry, None, None, context.day),
        None,
    )


def check_root_authority(context: RegistryContext) -> Refused | None:
    """Refuse the event unless it belongs to the authority that initialised the log."""
    if context.is_from_root_authority:
        return None
    roles = [str(Role.AUTHORITY)]
    return Refused(
        Code.ROLE_REQUIRED,
        {"required": [Phrase.AUTHORITY_NAMED(context.root.authority)], "held": roles},
    )


def check_cycle_open(context: CycleContext) -> Refused | None:
    """Refuse the event unless its cycle has been opened and is not closed."""
    frame = context.frame
    subject = frame.subject
    if not frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": subject, "subject": subject})
    if frame.closed:
        return Refused(Code.CYCLE_CLOSED, {"given": subject, "date": str(frame.closed_on)})
    return None


def check_scoring_open(context: CycleContext) -> Refused | None:
    """
    Refuse the event if scoring is closed.

    From version 3 of the decision rules, the refusal explains how to proceed.
    """
    if not context.cycle.scoring_closed:
        return None
    needed = Phrase.SCORING_REOPENED_FIRST if context.supports_corrections else Phrase.SCORING_OPEN
    return state_fault(Phrase.SCORING_CLOSED, needed)


def check_publisher(context: CycleContext, data: EventData, *units: str) -> Refused | None:
    """
    Run the checks common to all events in a cluster's year, before the rules for the event's type.

    The year must be open. The publisher's unit and every unit in the argument *units* must exist. The
    publisher must have a role that the event requires, and a member may act only for its own unit.
    """
    if refusal := check_cycle_open(context):
        return refusal
    publisher = context.event.unit
    source = () if publisher is None else (publisher,)
    if publisher and (refusal := check_unit_exists(context.registry, publisher, context.day)):
        return refusal
    if units != source:
        for unit in units:
            if refusal := check_named_unit(context, unit):
                return refusal
    # For a member, skip the lookup of the acting chair and deputy.
    acts_as_member = Role.MEMBER in data.ROLES and publisher in context.members
    if not acts_as_member and (
        refusal := check_required_role(context.event, publisher_roles(context), context.frame.year)
    ):
        return refusal
    if data.ROLES == (Role.MEMBER,) and units != source:
        return Refused(
            Code.ROLE_REQUIRED,
            {
                "required": [f"{Role.MEMBER} {unit}" for unit in units],
                "held": sorted(map(str, publisher_roles(context))),
            },
        )
    return None


def check_named_unit(context: CycleContext, unit: str) -> Refused | None:
    """
    Refuse an event that refers to a unit that does not exist.

    A member of the cycle's year is accepted even if it has since merged or been dissolved.
    """
    if unit in context.members:
        return None
    return check_unit_exists(context.registry, unit, context.day)


def publisher_roles(context: CycleContext) -> frozenset[Role]:
    """Return the roles of the event's publisher, including the team role if it belongs to a cross-check team."""
    roles = roles_held(
        context.event.source,
        context.registry,
        context.frame,
        context.previous_year,
        context.day,
        context.version,
    )
    plan = context.cycle.plan
    if (
        plan is not None
        and any(context.event.unit in team.members for team in plan.teams)
        and (Role.MEMBER in roles or context.allows_outside_scorers)
    ):
        roles |= {Role.TEAM}
    return roles


def check_membership(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a unit that is not a member of the cycle's year."""
    if unit in context.members:
        return None
    facts = {
        "unit": unit,
        "cycle": context.frame.subject,
        "year": context.frame.year,
    }
    return Refused(Code.NOT_MEMBER, facts)


def check_participation(context: CycleContext, unit: str) -> Refused | None:
    """Refuse a unit that lacks a registration that its scores need."""
    if context.cycle.can_be_scored(unit, context.version):
        return None
    return Refused(Code.NOT_REGISTERED, {"unit": unit})


def format_local_time(moment: datetime) -> str:
    """Format *moment* in Vietnamese local time, such as ``2020-03-25 00:10:00``."""
    return moment.astimezone(LOCAL).replace(tzinfo=None).isoformat(" ", "seconds")


def first_duplicate[T](items: tuple[T, ...]) -> T | None:
    """Return the first item that occurs twice, or ``None``."""
    if len(set(items)) == len(items):
        return None
    seen: set[T] = set()
    for item in items:
        if item in seen:
            return item
        seen.add(item)
    return None


def build_action_with_editable_fields(
    data: EventData, context: RegistryContext, *fixed_fields: str, is_required: bool = False
) -> Offer:
    """Return an action in which the user fills in every field of *data* except *fixed_fields*."""
    input_fields = frozenset(type(data).model_fields) - set(fixed_fields)
    return Offer(data, context.registry.authority, input_fields, is_required=is_required)
