"""Events about the authority's decisions on awards."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    LegalBasis,
    Reason,
    Role,
    Slug,
)


class QuotaSet(EventData):
    """The authority sets the number of awards of a title that the cluster may receive this year."""

    TYPE: ClassVar[str] = "thidua.ballots.quota-set.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    quota: Count
    basis: LegalBasis


class CouncilVoted(EventData):
    """The authority's council has voted on one title: the number present and the votes in favour of each unit."""

    TYPE: ClassVar[str] = "thidua.ballots.council-voted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    held_on: date
    present: Count
    votes: dict[Code, Count]
    chair_agrees: tuple[Code, ...] = ()


class AwardDecided(EventData):
    """
    The authority confers a title, which may differ from the cluster's proposal.

    *reward*, in đồng, must equal multiple x base salary on *decided_on* x factor, rounded up to the
    regulation's reward step.
    """

    TYPE: ClassVar[str] = "thidua.ballots.award-decided.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    decision: LegalBasis
    decided_on: date
    reward: Annotated[int, Field(ge=0)]


class AwardRefused(EventData):
    """The authority rejects the proposal of a unit for a title."""

    TYPE: ClassVar[str] = "thidua.ballots.award-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    title: Slug
    reason: Reason


class AwardRevoked(EventData):
    """The authority revokes an award, and its reward must be repaid (NĐ 91/2017 Art 78)."""

    TYPE: ClassVar[str] = "thidua.ballots.award-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason


class AwardDowngraded(EventData):
    """The authority replaces an award with a lower one."""

    TYPE: ClassVar[str] = "thidua.ballots.award-downgraded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    to: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason
    reward: Annotated[int, Field(ge=0)]


class ResultNotified(EventData):
    """The authority has notified the listed units of its award decisions."""

    TYPE: ClassVar[str] = "thidua.ballots.result-notified.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    units: Annotated[tuple[Code, ...], Field(min_length=1)]
    notified_on: date
