"""Events of an emulation movement and its good examples."""

from __future__ import annotations

from datetime import date
from typing import ClassVar, Literal

from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    EvidenceV2,
    Figure,
    LegalBasis,
    Name,
    Role,
    Scope,
    Slug,
    Text,
    Value,
    Year,
)


class MovementApproved(EventData):
    """The authority approves the year's emulation movement (campaign); the subject is the authority's code."""

    TYPE: ClassVar[str] = "thidua.pledges.movement-approved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    SCOPE: ClassVar[Scope] = Scope.REGISTRY
    year: Year
    theme: Text
    contents: tuple[Text, ...]
    basis: LegalBasis
    decided_on: date


class MovementLaunched(EventData):
    """The chair launches the emulation movement in the cluster; the authority's approval is not a precondition."""

    TYPE: ClassVar[str] = "thidua.pledges.movement-launched.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    theme: Text
    contents: tuple[Text, ...]
    waves: tuple[Text, ...] = ()
    place: Name | None = None


class ExampleFigure(Value):
    """A named number that quantifies the result of a good example."""

    name_vi: Name
    value: Figure


class ExampleReported(EventData):
    """
    A unit reports a good example (*điển hình tiên tiến, nhân tố mới*): what was done, where, and with what result.

    A later event with the same *example* name replaces it. A collective is identified by name, a person only
    by role and hash commitment.
    """

    TYPE: ClassVar[str] = "thidua.pledges.example-reported.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    example: Slug
    name_vi: Name
    field: Name
    place: Name
    who: Name
    person: Commitment | None = None
    done: Text
    result: Text
    figures: tuple[ExampleFigure, ...] = ()
    evidence: tuple[EvidenceV2, ...] = ()


class ExampleFollowed(EventData):
    """The chair records the follow-up of a good example: noted, supported, or recommended to all members."""

    TYPE: ClassVar[str] = "thidua.pledges.example-followed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    example: Slug
    stage: Literal["noted", "supported", "recommended"]
    note: Text


class ExampleAdopted(EventData):
    """A unit reports how it adopted another unit's good example and with what result; a later report replaces it."""

    TYPE: ClassVar[str] = "thidua.pledges.example-adopted.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    example: Slug
    done: Text
    result: Text | None = None
    figures: tuple[ExampleFigure, ...] = ()
    evidence: tuple[EvidenceV2, ...] = ()
