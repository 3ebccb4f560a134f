"""Events that define a year's performance classes (*xếp loại*) and assign units to them."""

from decimal import Decimal
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, LegalBasis, Name, Points, Reason, Role, Value
from thidua.contracts.remedy import OFFICERS, YEAR_OPEN, Bilingual, Remedy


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quy định các mức xếp loại",
            vi="{who} quy định các mức xếp loại đơn vị của năm: {basis}",
            en="{who} set the year's performance classes: {basis}",
            remedy=Remedy(
                correctable=True,
                withdrawn_by=OFFICERS,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi năm thi đua chưa kết thúc; mức điểm đã quy định chỉ sửa được khi việc chấm điểm đang mở.",
                    "While the year is open; existing point thresholds change only while scoring is open.",
                ),
                effect=Bilingual(
                    "Các đơn vị được xếp loại theo mức mới. Mức đã dùng trong một quyết định xếp loại phải được giữ lại.",
                    "Units are classified by the new classes. A class that a decision names must be kept.",
                ),
            ),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xếp loại đơn vị",
            vi="{who} xếp loại {unit}: {unit_class}. Lý do: {reason}",
            en="{who} put {unit} into the class “{unit_class}”: {reason}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=OFFICERS,
                superseded_by=(cls,),
                until=YEAR_OPEN,
                effect=Bilingual(
                    "Sau khi rút lại, đơn vị được xếp loại theo điểm.",
                    "After a withdrawal, the unit is classified by its points.",
                ),
            ),
            mending=Bilingual(
                "Xếp lại được, có nêu lý do, cho đến khi kết thúc năm thi đua.",
                "It can be decided again, with a reason, until the year is closed.",
            ),
        )
