"""Events of the pledges service: emulation movements, the pledge (*giao ước thi đua*), its targets and their results."""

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
from thidua.contracts.withdrawal import Withdrawal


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


class Target(Value):
    """A measurable target of the pledge; it applies to every unit unless the field *of* lists specific units."""

    target: Slug
    name_vi: Text
    measure: Name
    value: Points
    sense: Literal["at-least", "at-most"]
    of: tuple[Code, ...] = ()


class PledgeDrafted(EventData):
    """The pledge's text and targets; a later draft replaces an earlier one, whose signatures then lapse."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-drafted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    version: Annotated[int, Field(ge=1)]
    theme: Text
    text: Text
    targets: Annotated[tuple[Target, ...], Field(min_length=1)]


class TargetV2(Target):
    """
    A measurable target of the pledge, with a value of up to 15 digits.

    For a multi-year pledge, *years* selects the result that is compared with the value: that of ``each``
    year, the ``sum`` of all years, or that of the ``last`` year.
    """

    value: Figure
    years: Literal["each", "sum", "last"] = "each"


class PledgeDraftedV2(PledgeDrafted):
    """
    The pledge's text and targets, with target values of up to 15 digits.

    A multi-year pledge is valid until the end of the year *until*; results are reported separately for each
    year.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-drafted.v2"
    SINCE: ClassVar[int] = 2
    targets: Annotated[tuple[TargetV2, ...], Field(min_length=1)]
    until: Year | None = None

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert a version 1 draft, including its targets, to this version."""
        return cls._with_newer(data, "targets", TargetV2)


class PledgeOpened(OwnEvent):
    """
    The service opens a pledge draft for signing once the year has a chair.

    *draft* is the hash of the draft's event, and *members* lists the units that may sign.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-opened.v1"
    version: Annotated[int, Field(ge=1)]
    draft: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    chair: Code
    members: tuple[Code, ...]


class PledgeContinued(OwnEvent):
    """
    A pledge that covers several years continues into this year.

    The field *first* is the year in which it was signed, and *until* is its last year. The field *signed*
    lists the members whose signature remains valid; the other *members* may sign now.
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
    """A member signs the open version of the pledge; the event's digital signature serves as its signature."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-signed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    signer_role: Name
    signer: Commitment | None = None


class PledgeDeclined(EventData):
    """A member declines to sign the open version of the pledge and gives its reason."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-declined.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    reason: Reason


class PledgeConcluded(OwnEvent):
    """The service concludes the pledge because every member has signed or declined."""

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
    """A target of the concluded pledge is revised; the field *noticed* lists the signatories that were notified."""

    TYPE: ClassVar[str] = "thidua.pledges.target-revised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    target: Slug
    value: Points
    reason: Reason
    noticed: Annotated[tuple[Code, ...], Field(min_length=1)]


class TargetRevisedV2(TargetRevised):
    """A target of the concluded pledge is revised; its value may have up to 15 digits."""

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


class PledgeEventWithdrawn(Withdrawal):
    """
    An event of the pledges service that should not have been published, such as a signature, is withdrawn.

    *event* is the short name of its type, and *item* gives the fields that identify it. The original stays in
    the log.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)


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
    | PledgeEventWithdrawn
)
PledgesEvent = MovementApproved | PledgesCycleEvent
