"""Events of an inspection: its plan, its findings and the corrective actions."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar

from pydantic import Field

from thidua.contracts.base import (
    Code,
    EventData,
    EvidenceV2,
    Name,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
)


class InspectionPlanned(EventData):
    """The plan for an inspection of the movement: inspected units, team, date and place; no team inspects its own unit."""

    TYPE: ClassVar[str] = "thidua.pledges.inspection-planned.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    inspection: Slug
    inspected: Annotated[tuple[Code, ...], Field(min_length=1)]
    lead: Code
    members: Annotated[tuple[Code, ...], Field(min_length=1)]
    starts: date
    place: Name
    contents: tuple[Text, ...] = ()


class Shortcoming(Value):
    """A deficiency that an inspection found in a unit, with the recommended fix and its deadline."""

    shortcoming: Slug
    of: Code
    found: Text
    recommended: Text
    until: date | None = None


class InspectionRecorded(EventData):
    """A team member records an inspection's findings; a later event replaces them until a fix has been reported."""

    TYPE: ClassVar[str] = "thidua.pledges.inspection-recorded.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    inspection: Slug
    held_on: date
    result: Text
    shortcomings: tuple[Shortcoming, ...] = ()
    document: Sha256 | None = None


class ShortcomingMended(EventData):
    """An inspected unit reports how it fixed a shortcoming."""

    TYPE: ClassVar[str] = "thidua.pledges.shortcoming-mended.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    inspection: Slug
    shortcoming: Slug
    done: Text
    evidence: tuple[EvidenceV2, ...] = ()
