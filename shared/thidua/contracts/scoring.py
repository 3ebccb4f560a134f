"""Events about a unit's points that go beyond the self-score and the cross-check."""

from __future__ import annotations

from typing import ClassVar

from thidua.contracts.base import Code, EventData, Points, Reason, Role, Sha256, Slug


class AdjustmentProtested(EventData):
    """
    A unit protests against bonus or penalty points that it was given; ``protest-resolved`` answers it.

    *claimed* is the number of points that the unit considers right, which may be zero.
    """

    TYPE: ClassVar[str] = "thidua.units.adjustment-protested.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    protest: Slug
    adjustment: Slug
    claimed: Points
    reason: Reason
    evidence: tuple[Sha256, ...] = ()


ScoringEvent = AdjustmentProtested
