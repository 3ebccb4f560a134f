"""Events that change a unit's points apart from its self-assessment and the check by other units."""

from __future__ import annotations

from typing import ClassVar

from thidua.contracts.base import (
    Code,
    CriterionLabel,
    EventData,
    LegalBasis,
    Points,
    Reason,
    Role,
    Sha256,
    Slug,
)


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


class BonusApproved(EventData):
    """
    Another officer or the authority approves a bonus that an officer gave its own unit.

    *points* repeats the bonus, so that the approval cannot apply to a value that was changed in the meantime.
    """

    TYPE: ClassVar[str] = "thidua.units.bonus-approved.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    unit: Code
    adjustment: Slug
    points: Points


class ScoreReviewed(EventData):
    """
    The authority reviews a cross-checked unit's points on one criterion and sets them; the cluster cannot change them.

    If scoring is closed, the next version of the ranking follows at once.
    """

    TYPE: ClassVar[str] = "thidua.units.score-reviewed.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    criterion: CriterionLabel
    points: Points
    reason: Reason
    basis: LegalBasis


class PointsDeducted(EventData):
    """
    The authority deducts points from a unit's total; they count as minus points.

    If scoring is closed, the next version of the ranking follows at once.
    """

    TYPE: ClassVar[str] = "thidua.units.points-deducted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    deduction: Slug
    points: Points
    reason: Reason
    basis: LegalBasis


ScoringEvent = AdjustmentProtested | BonusApproved | ScoreReviewed | PointsDeducted
