"""Events of an inspection: its plan, its findings and the corrective actions."""

from datetime import date
from typing import Annotated, ClassVar

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, EvidenceV2, Name, Role, Sha256, Slug, Text, Value
from thidua.contracts.remedy import MEMBER, OFFICERS, Bilingual, correctable_by_publisher
from thidua.words.field_words import FieldWords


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="lập kế hoạch kiểm tra phong trào",
            vi="{who} lập kế hoạch kiểm tra phong trào thi đua tại {place}, từ ngày {starts}",
            en="{who} planned an inspection of the movement at {place} from {starts}",
            remedy=correctable_by_publisher(
                OFFICERS,
                "inspection",
                until=Bilingual(
                    "Khi chưa ghi kết quả kiểm tra, hoặc kết quả đã được rút lại.",
                    "While the inspection has no result, or its result is withdrawn.",
                ),
            ),
            creates="inspection",
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi kết quả kiểm tra phong trào",
            vi="{unit} ghi kết quả kiểm tra phong trào thi đua: {result}",
            en="{unit} recorded an inspection of the movement: {result}",
            remedy=correctable_by_publisher(
                MEMBER,
                "unit",
                "inspection",
                until=Bilingual(
                    "Khi chưa có báo cáo khắc phục, hoặc các báo cáo đó đã được rút lại.",
                    "While no fix is reported, or those reports are withdrawn.",
                ),
            ),
            answers=(InspectionPlanned,),
            shared_fields=("inspection",),
            labels={"result": FieldWords("Kết quả kiểm tra", "What was found")},
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="báo cáo khắc phục sau kiểm tra",
            vi="{unit} báo cáo khắc phục sau kiểm tra: {done}",
            en="{unit} corrected a shortcoming found by an inspection: {done}",
            remedy=correctable_by_publisher(MEMBER, "unit", "inspection", "shortcoming"),
            dated_after=(InspectionRecorded,),
            answers=(InspectionRecorded,),
            shared_fields=("inspection",),
            labels={"done": FieldWords("Đã khắc phục thế nào", "What was done about it")},
        )
