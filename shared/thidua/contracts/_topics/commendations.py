"""Events for ad hoc commendations (*khen thưởng đột xuất, theo chuyên đề*), which are decided without a ballot."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    EventData,
    EvidenceV2,
    LegalBasis,
    Name,
    Reason,
    Role,
    Slug,
)


class CommendationProposed(EventData):
    """
    A unit proposes an ad hoc commendation for itself, one of its divisions, or a person (identified only by role).

    *award* is a title in the year's regulation, and *reason* describes the achievement. A later proposal with
    the same *commendation* name replaces this one until the authority has decided.
    """

    TYPE: ClassVar[str] = "thidua.ballots.commendation-proposed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    commendation: Slug
    kind: Literal["sudden", "thematic"]
    award: Slug
    who: Literal["unit", "division", "individual"]
    name_vi: Name
    reason: Reason
    evidence: tuple[EvidenceV2, ...] = ()


class CommendationDecided(EventData):
    """
    The authority grants a proposed commendation, with the proposed award or another.

    *commendation* is the proposal's name. The decision is public as soon as it is recorded. *reward*, in
    đồng, is checked like that of a yearly award, except that the factor for collectives does not apply to a
    person.
    """

    TYPE: ClassVar[str] = "thidua.ballots.commendation-decided.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    name_vi: Name
    award: Slug
    decision: LegalBasis
    decided_on: date
    reward: Annotated[int, Field(ge=0)]


class CommendationRefused(EventData):
    """The authority rejects a proposed commendation; it may still grant it later."""

    TYPE: ClassVar[str] = "thidua.ballots.commendation-refused.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    reason: Reason


class CommendationRevoked(EventData):
    """The authority revokes a commendation, possibly years later, and its reward is recovered (NĐ 91/2017 Art 78)."""

    TYPE: ClassVar[str] = "thidua.ballots.commendation-revoked.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason
