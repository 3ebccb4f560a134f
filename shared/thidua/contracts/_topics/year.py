"""Events about a cluster's year and who takes part in it."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    LegalBasis,
    Name,
    Points,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
)
from thidua.contracts.rulebook import (
    Rule,
)


class CycleOpened(EventData):
    """A cycle (one year of a cluster) is opened for events; this may happen in the previous year."""

    TYPE: ClassVar[str] = "thidua.units.cycle-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    basis: LegalBasis | None = None


class CycleClosed(EventData):
    """A cycle (one year of a cluster) is closed; only corrections of awards and officers may follow."""

    TYPE: ClassVar[str] = "thidua.units.cycle-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    reason: Reason | None = None


class ExceptionGranted(EventData):
    """The authority exempts one unit from one eligibility rule and gives the reason."""

    TYPE: ClassVar[str] = "thidua.units.exception-granted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    rule: Rule
    reason: Reason
    basis: LegalBasis | None = None


class UnitSuspended(EventData):
    """A unit is suspended, for example during an inspection: its consideration is deferred (*chưa xét*), not rejected."""

    TYPE: ClassVar[str] = "thidua.units.unit-suspended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis


class SuspensionLifted(EventData):
    """A unit's suspension is lifted, so it may be considered for titles again."""

    TYPE: ClassVar[str] = "thidua.units.suspension-lifted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis


class Aim(Value):
    """
    An award title that a unit competes for.

    The field *who* is the intended recipient: the unit, one of its divisions or an individual.
    """

    title: Slug
    who: Literal["unit", "division", "individual"] = "unit"
    number: Annotated[int, Field(ge=1, le=10_000)] = 1


class ParticipationRegistered(EventData):
    """A unit registers for the year's emulation, which is a precondition for any title (TT 07/2019 Art 3(1)b)."""

    TYPE: ClassVar[str] = "thidua.units.participation-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    aims: Annotated[tuple[Aim, ...], Field(min_length=1)]
    goals: tuple[Text, ...] = ()
    women_percent: Points | None = None


class MidYearReviewHeld(EventData):
    """The half-year review conference was held."""

    TYPE: ClassVar[str] = "thidua.units.mid-year-review-held.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    held_on: date
    place: Name
    present: Annotated[tuple[Code, ...], Field(min_length=1)]
    reports: Count
    document: Sha256 | None = None
