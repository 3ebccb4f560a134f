"""Events judged by the pledges service: movements, the pledge (*giao ước thi đua*), its targets and their results."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    EvidenceV2,
    Figure,
    LegalBasis,
    Name,
    OwnEvent,
    Points,
    Reason,
    Role,
    Scope,
    Sha256,
    Slug,
    Text,
    Value,
    Year,
)


class MovementApproved(EventData):
    """The authority's decision on the year's emulation movement (subject: the authority)."""

    TYPE: ClassVar[str] = "thidua.pledges.movement-approved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    SCOPE: ClassVar[Scope] = Scope.REGISTRY
    year: Year
    theme: Text
    contents: tuple[Text, ...]
    basis: LegalBasis
    decided_on: date


class MovementLaunched(EventData):
    """The chair launches the movement in the cluster; it does not wait for the authority's approval."""

    TYPE: ClassVar[str] = "thidua.pledges.movement-launched.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    theme: Text
    contents: tuple[Text, ...]
    waves: tuple[Text, ...] = ()
    place: Name | None = None


class Target(Value):
    """A measurable target; *each* unit answers for it, unless *of* names those who do."""

    target: Slug
    name_vi: Text
    measure: Name
    value: Points
    sense: Literal["at-least", "at-most"]
    of: tuple[Code, ...] = ()


class PledgeDrafted(EventData):
    """The pledge's text and targets; a later draft replaces an earlier one until it is opened for signing."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-drafted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    version: Annotated[int, Field(ge=1)]
    theme: Text
    text: Text
    targets: Annotated[tuple[Target, ...], Field(min_length=1)]


class TargetV2(Target):
    """
    A measurable target, of millions too.

    Of a pledge over several years, *years* says what is held against the value: the result of ``each`` year, the ``sum``
    of all, or that of the ``last``.
    """

    value: Figure
    years: Literal["each", "sum", "last"] = "each"


class PledgeDraftedV2(PledgeDrafted):
    """
    The pledge's text and targets, which may count what a province counts by the million.

    A pledge over several years holds until the end of the year *until*; each of them has results of its own.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-drafted.v2"
    SINCE: ClassVar[int] = 2
    targets: Annotated[tuple[TargetV2, ...], Field(min_length=1)]
    until: Year | None = None

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """What a draft of the first version says; its targets are of that version too."""
        return cls._with_newer(data, "targets", TargetV2)


class PledgeOpened(OwnEvent):
    """The service opens a draft for signing once the year has a chair: which text (its event hash) and who may sign."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-opened.v1"
    version: Annotated[int, Field(ge=1)]
    draft: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    chair: Code
    members: tuple[Code, ...]


class PledgeContinued(OwnEvent):
    """
    A pledge over several years holds in this one, too: signed in the year *first*, until the year *until*.

    *signed* are the members whose signature stands; the others of *members* may sign now.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-continued.v1"
    SINCE: ClassVar[int] = 2
    version: Annotated[int, Field(ge=1)]
    draft: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    first: Year
    until: Year
    members: tuple[Code, ...]
    signed: tuple[Code, ...]


class PledgeSigned(EventData):
    """A member signs the opened version; the signature is the event's own."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-signed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    signer_role: Name
    signer: Commitment | None = None


class PledgeDeclined(EventData):
    """A member will not sign the opened version, with its reason."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-declined.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    reason: Reason


class PledgeConcluded(OwnEvent):
    """Every member has signed or declined; computed by the pledges service."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-concluded.v1"
    version: Annotated[int, Field(ge=1)]
    signed: tuple[Code, ...]
    declined: tuple[Code, ...] = ()


class PledgeSent(EventData):
    """The chair sends the concluded pledge and the scoring table to the authority (TT 07/2019 Art 9(2))."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-sent.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    version: Annotated[int, Field(ge=1)]
    document: Sha256 | None = None


class TargetRevised(EventData):
    """A target of the concluded pledge is changed, with reason and all members' notice."""

    TYPE: ClassVar[str] = "thidua.pledges.target-revised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    target: Slug
    value: Points
    reason: Reason
    noticed: Annotated[tuple[Code, ...], Field(min_length=1)]


class TargetRevisedV2(TargetRevised):
    """A target of the concluded pledge is changed; its value may have up to 15 digits."""

    TYPE: ClassVar[str] = "thidua.pledges.target-revised.v2"
    SINCE: ClassVar[int] = 2
    value: Figure


class TargetResultReported(EventData):
    """A unit's result against one target; a later report replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.pledges.target-result-reported.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    target: Slug
    value: Points
    as_of: date
    note: Text | None = None
    evidence: tuple[Sha256, ...] = ()


class TargetResultReportedV2(TargetResultReported):
    """A unit's result against one target, a number of up to 15 digits."""

    TYPE: ClassVar[str] = "thidua.pledges.target-result-reported.v2"
    SINCE: ClassVar[int] = 2
    value: Figure


class ExampleFigure(Value):
    """What a good example brought, as a name and a number."""

    name_vi: Name
    value: Figure


class ExampleReported(EventData):
    """
    A unit's good example (*điển hình tiên tiến, nhân tố mới*): what was done, where, and what came of it.

    Told again under the same name it is replaced. A collective is named; a person stands here by role and commitment.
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
    """The chair follows a good example through the year: noted, supported, or recommended to all members."""

    TYPE: ClassVar[str] = "thidua.pledges.example-followed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    example: Slug
    stage: Literal["noted", "supported", "recommended"]
    note: Text


class ExampleAdopted(EventData):
    """A unit took over the good example of another: how, and what came of it; told again, it is replaced."""

    TYPE: ClassVar[str] = "thidua.pledges.example-adopted.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    example: Slug
    done: Text
    result: Text | None = None
    figures: tuple[ExampleFigure, ...] = ()
    evidence: tuple[EvidenceV2, ...] = ()


class InspectionPlanned(EventData):
    """Which members the cluster visits to inspect the movement, by whom, when and where; no team visits its own unit."""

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
    """What an inspection found wanting in a unit, what it recommends, and until when."""

    shortcoming: Slug
    of: Code
    found: Text
    recommended: Text
    until: date | None = None


class InspectionRecorded(EventData):
    """A member of the team tells what the inspection found; told again, it is replaced until something was mended."""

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
    """An inspected unit tells what it did about a shortcoming."""

    TYPE: ClassVar[str] = "thidua.pledges.shortcoming-mended.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    inspection: Slug
    shortcoming: Slug
    done: Text
    evidence: tuple[EvidenceV2, ...] = ()


PledgesCycleEvent = (
    MovementLaunched
    | PledgeDraftedV2
    | PledgeOpened
    | PledgeContinued
    | PledgeSigned
    | PledgeDeclined
    | PledgeConcluded
    | PledgeSent
    | TargetRevisedV2
    | TargetResultReportedV2
    | ExampleReported
    | ExampleFollowed
    | ExampleAdopted
    | InspectionPlanned
    | InspectionRecorded
    | ShortcomingMended
)
PledgesEvent = MovementApproved | PledgesCycleEvent
