"""
The interface that each service's decision rules implement, and the types of their results.

The rules, called a judge, accept or refuse events and have no side effects.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any, Protocol

from thidua.contracts import Event, EventData, Role
from thidua.deciding.registry import Frame, Registry, acting_chair, acting_deputies, acting_deputy
from thidua.deciding.rule_versions import (
    EARLY_DATES_REFUSED_SINCE,
    REFUSAL_NAMES_EVERY_DEPUTY_SINCE,
    REFUSAL_NAMES_OFFICERS_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from thidua.deciding.offers import Offer

RefusalFacts = Mapping[str, object]
"""The public details of a refusal, stored in the log: strings, integers and lists of them."""


@dataclass(frozen=True)
class DerivedEvent:
    """
    An event that the service itself generates and adds to the log.

    ``cause`` is the hash of the event that triggered it; if it is empty, the trigger is the event being
    decided. The new event's id is computed from its cause, type and ordinal number, so this combination must
    be unique.
    """

    data: EventData
    subject: str
    cause: str = ""
    stated: date | None = None
    """The stated date of the record from which the event follows."""


@dataclass(frozen=True, slots=True)
class Recorded:
    """The decision to accept an event; ``follows`` lists the events that the service generates as a consequence."""

    follows: tuple[DerivedEvent, ...] = ()


@dataclass(frozen=True, slots=True)
class Refused:
    """The decision to reject an event, with an error code from the catalogue and public details."""

    code: Code
    facts: RefusalFacts = field(default_factory=dict)


Judgement = Recorded | Refused


def state_fault(state: str, needed: str) -> Refused:
    """Return the refusal for an event that is not allowed in the current *state*, only in the *needed* one."""
    return Refused(Code.STATE_FORBIDS, {"state": state, "needed": needed})


def check_required_role(event: Event, held: frozenset[Role], year: int | None) -> Refused | None:
    """
    Return a refusal if the roles *held* by the publisher include none that *event* requires, else ``None``.

    If the publisher is a unit that was not a member of the cluster in *year*, the refusal reports that instead.
    """
    required = event.data.ROLES
    if held.intersection(required):
        return None
    if Role.MEMBER in required and event.unit is not None and Role.MEMBER not in held:
        return Refused(Code.NOT_MEMBER, {"unit": event.unit, "year": year})
    return role_required(required, held)


def role_required(required: tuple[Role, ...], held: frozenset[Role]) -> Refused:
    """Return a refusal that lists the required roles and the publisher's actual roles."""
    facts = {"required": [role.value for role in required], "held": sorted(held)}
    return Refused(Code.ROLE_REQUIRED, facts)


def with_officer_names(
    judgement: Judgement,
    registry: Registry,
    frame: Frame,
    before: Frame,
    day: date,
    version: int,
    presiding: str | None = None,
) -> Judgement:
    """
    Add to a "missing role" refusal the name of the unit that holds the required office.

    If the event's conference has a *presiding* unit, only that unit is named.
    """
    if (
        version < REFUSAL_NAMES_OFFICERS_SINCE
        or not isinstance(judgement, Refused)
        or judgement.code != Code.ROLE_REQUIRED
    ):
        return judgement
    required = judgement.facts["required"]
    roles: list[str] = required if isinstance(required, list) else [str(required)]
    has_presiding = Role.PRESIDING in roles and presiding is not None
    chair = acting_chair(registry, frame, before, day, version)
    deputies: tuple[str | None, ...] = (
        acting_deputies(registry, frame, before, day, version)
        if version >= REFUSAL_NAMES_EVERY_DEPUTY_SINCE
        else (acting_deputy(registry, frame, before, day, version),)
    )
    elected_chairs = {
        officer.unit for officer in (frame.chair, before.chair) if officer is not None
    }
    role_labels: list[str] = []
    for role in roles:
        if role == Role.PRESIDING and has_presiding:
            role_labels.append(Phrase.PRESIDING_UNIT(presiding))
        elif role == Role.CHAIR and not has_presiding:
            is_elected = chair in elected_chairs
            acting = (
                Phrase.OFFICE_OF_UNIT(role, chair) if is_elected else Phrase.ACTING_CHAIR(chair)
            )
            role_labels.append(Phrase.VACANT_CHAIR if chair is None else acting)
        elif role == Role.DEPUTY and not has_presiding:
            role_labels += [
                Phrase.OFFICE_OF_UNIT(role, unit) for unit in deputies if unit not in {None, chair}
            ]
        elif role not in {Role.CHAIR, Role.DEPUTY, Role.SERVICE}:
            role_labels.append(role)
    return Refused(judgement.code, {**judgement.facts, "required": role_labels or roles})


def check_not_merged(event: Event, registry: Registry, day: date) -> Refused | None:
    """
    Return a refusal if the publishing unit has been merged into another by *day*, else ``None``.

    The refusal names the successor and the date of the merger.
    """
    unit = registry.units.get(event.unit or "")
    if unit is None or unit.exists(day) or not unit.into:
        return None
    facts = {"given": unit.code, "into": ", ".join(unit.into), "date": str(unit.ended)}
    return Refused(Code.UNIT_MERGED, facts)


def stale_fault(day: date, year: int, version: int) -> Refused | None:
    """
    Return a refusal if *day* is too early for the cycle of *year*, else ``None``.

    The earliest valid day is 1 January of the previous year, when a cycle may be prepared. Version 1 of the
    decision rules accepted any past day.
    """
    first = date(year - 1, 1, 1)
    if version < EARLY_DATES_REFUSED_SINCE or day >= first:
        return None
    return Refused(Code.DATE_INVALID, {"given": str(day), "expected": Phrase.DAY_OR_LATER(first)})


class View[S](Protocol):
    """
    A read-only view of the log's state at one moment, queried by subject.

    The view records every subject that is read. If any of them has a new log entry by the time the decision
    is appended, the append is rejected. A decision is thus recorded only on the state that it was based on
    (optimistic concurrency control).
    """

    @property
    def version(self) -> int:
        """The version of the decision rules in force, for rules that differ between versions."""

    def registry(self, subject: str) -> Registry:
        """Return the registry of the authority that owns *subject*, which is a cycle or the authority itself."""

    def cycle(self, subject: str) -> S:
        """Return the service's state of a cycle, or the initial state if the cycle has no events."""


def _no_deadline(_view: View[Any], _subject: str) -> None:
    return None


def _offer_no_actions(
    _view: View[Any], _subject: str, _source: str, _rx: datetime
) -> tuple[Offer, ...]:
    return ()


def _never_treat_cycle_as_finished(_cycle: Any) -> bool:
    return False


@dataclass(frozen=True, slots=True)
class Judge[S]:
    """
    A service's pure decision functions, used both by the running service and by an auditor replaying the log.

    ``version`` is the newest judge version that this code supports; ``view.version`` is the one in force.

    ``judge(event, view, rx)`` returns a decision for every event of the service's types and never raises.

    ``evolve(state, event)`` applies a recorded event of any service to a cycle's state, without validating it
    again. The state holds facts that are the same in all versions; the rules draw the conclusions.

    ``due(view, subject, rx)`` returns the derived events that are due at *rx*, such as closings at a
    deadline, and ``()`` once they are recorded. ``next_deadline(view, subject)`` returns when an event
    next becomes due through time alone.

    ``parsed_event_types`` must include every type whose data ``evolve`` uses, besides those of
    :mod:`thidua.deciding.evolve`. Other events are skipped when the log is read.

    ``offers(view, subject, source, rx)`` returns candidates for :func:`thidua.deciding.offers.offers`: events
    that *source* might publish under *subject*, possibly more than would be accepted.

    ``verdict(event, view, rx)`` accepts and refuses exactly as ``judge`` does, but may leave out the events that
    follow. A service sets it if those are costly, because an offer does not need them.

    ``is_finished(state)`` allows a cycle's state to be evicted from memory. Such a cycle must derive no event
    before its next deadline.
    """

    service: str
    version: int
    start: Callable[[str], S]
    judge: Callable[[Event, View[S], datetime], Judgement]
    evolve: Callable[[S, Event], S]
    due: Callable[[View[S], str, datetime], tuple[DerivedEvent, ...]]
    next_deadline: Callable[[View[S], str], datetime | None] = _no_deadline
    parsed_event_types: frozenset[type[EventData]] = frozenset()
    offers: Callable[[View[S], str, str, datetime], Iterable[Offer]] = _offer_no_actions
    is_finished: Callable[[S], bool] = _never_treat_cycle_as_finished
    verdict: Callable[[Event, View[S], datetime], Judgement] | None = None
