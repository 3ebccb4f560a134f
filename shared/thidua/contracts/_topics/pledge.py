"""Events of a cluster's pledge and its targets."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    Figure,
    Name,
    OwnEvent,
    Points,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
    Year,
)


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
