"""Events that define a year's performance classes (*xếp loại*) and assign units to them."""

from __future__ import annotations

from decimal import Decimal
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import Code, EventData, LegalBasis, Name, Points, Reason, Role, Value


class UnitClass(Value):
    """
    A performance class, which is a rating category for units.

    The field *least* is the minimum total score for the class. If it is absent, units enter the class only by
    an explicit decision.
    """

    name_vi: Name
    least: Points | None = None


class ClassesAdopted(EventData):
    """
    The year's performance classes (rating categories for units) are adopted, from highest to lowest.

    The event also states who assigns a unit's class when its points do not determine it. A later event
    replaces the classes, but their point thresholds cannot change once a score sheet has been submitted.
    """

    TYPE: ClassVar[str] = "thidua.units.classes-adopted.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    basis: LegalBasis
    decided_by: Literal["cluster", "authority"] = "cluster"
    classes: Annotated[tuple[UnitClass, ...], Field(min_length=1, max_length=20)]

    def reached(self, total: Decimal) -> str | None:
        """Return the name of the highest performance class that a score of *total* qualifies for, or ``None``."""
        reached = (
            unit_class.name_vi
            for unit_class in self.classes
            if unit_class.least is not None and total >= unit_class.least
        )
        return next(reached, None)


class UnitClassed(EventData):
    """
    A decision that assigns a unit to a performance class regardless of its points.

    A later decision replaces it until the year is closed.
    """

    TYPE: ClassVar[str] = "thidua.units.unit-classed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    unit: Code
    unit_class: Name
    reason: Reason
