"""Events of an emulation movement and its good examples."""

from datetime import date
from typing import ClassVar, Literal

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    EvidenceV2,
    Figure,
    LegalBasis,
    Name,
    Role,
    Scope,
    Slug,
    Text,
    Value,
    Year,
)
from thidua.contracts.remedy import (
    MEMBER,
    NO_EFFECT,
    OFFICERS,
    WITHDRAWN_WHILE_SCORING_OPEN,
    Bilingual,
    Remedy,
    correctable_by_publisher,
)
from thidua.words.field_words import FieldWords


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="phê duyệt phong trào",
            vi="{who} phê duyệt phong trào thi đua năm {year}: “{theme}”",
            en="{who} approved the emulation movement of {year}: “{theme}”",
            remedy=Remedy(
                key=("year",),
                correctable=True,
                withdrawn_by=(Role.AUTHORITY,),
                withdrawable_since=4,
                until=Bilingual("Bất cứ lúc nào.", "At any time."),
                effect=NO_EFFECT,
            ),
        )


class MovementLaunched(EventData):
    """The chair launches the emulation movement in the cluster; the authority's approval is not a precondition."""

    TYPE: ClassVar[str] = "thidua.pledges.movement-launched.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    theme: Text
    contents: tuple[Text, ...]
    waves: tuple[Text, ...] = ()
    place: Name | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="phát động phong trào",
            vi="{who} phát động phong trào thi đua “{theme}”",
            en="{who} launched the emulation movement “{theme}”",
            remedy=correctable_by_publisher(OFFICERS),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="báo cáo điển hình tiên tiến",
            vi="{unit} báo cáo điển hình tiên tiến: {name_vi}",
            en="{unit} reported a good example: {name_vi}",
            remedy=correctable_by_publisher(
                MEMBER,
                "unit",
                "example",
                until=Bilingual(
                    "Đến khi kết thúc năm thi đua. Chỉ rút lại khi không còn đơn vị nào ghi là đã học tập điển hình.",
                    "Until the year is closed. Withdraw it once no adoption of the example remains.",
                ),
                effect=Bilingual(
                    "Các ghi chú theo dõi điển hình được rút lại cùng với điển hình.",
                    "The follow-up notes are withdrawn with the example.",
                ),
            ),
            mending=Bilingual(
                "Báo cáo lại được trong năm; bản sau thay bản trước.",
                "It can be reported again within the year; a later one replaces it.",
            ),
            creates="example",
            labels={
                "name_vi": FieldWords(
                    "Tên điển hình",
                    "The example",
                    "Ví dụ Làng văn hóa du lịch cộng đồng Tả Van.",
                    "In a few words.",
                ),
                "field": FieldWords(
                    "Lĩnh vực",
                    "Field",
                    "Ví dụ du lịch, di sản, thể thao, gia đình.",
                    "Such as tourism, heritage, sports.",
                ),
                "place": FieldWords(
                    "Địa bàn", "Place", "Xã, huyện hoặc tỉnh.", "Commune, district or province."
                ),
                "who": FieldWords(
                    "Tập thể, hoặc chức vụ của cá nhân",
                    "Collective, or the person's role",
                    "Cá nhân chỉ ghi chức vụ, không ghi họ tên.",
                    "A person by role, never by name.",
                ),
                "done": FieldWords("Đã làm gì", "What was done"),
                "result": FieldWords("Kết quả", "Result"),
            },
        )


class ExampleFollowed(EventData):
    """The chair records the follow-up of a good example: noted, supported, or recommended to all members."""

    TYPE: ClassVar[str] = "thidua.pledges.example-followed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    example: Slug
    stage: Literal["noted", "supported", "recommended"]
    note: Text

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="theo dõi điển hình tiên tiến",
            vi="{who} theo dõi một điển hình tiên tiến: {note}",
            en="{who} followed up on a good example: {note}",
            remedy=correctable_by_publisher(OFFICERS, "example", "stage"),
            answers=(ExampleReported,),
            shared_fields=("example",),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="học tập điển hình tiên tiến",
            vi="{unit} học tập một điển hình tiên tiến: {done}",
            en="{unit} adopted a good example: {done}",
            remedy=correctable_by_publisher(
                MEMBER,
                "unit",
                "example",
                until=WITHDRAWN_WHILE_SCORING_OPEN,
                effect=Bilingual(
                    "Việc học tập đã rút lại không được tính khi phân định bằng điểm.",
                    "A withdrawn adoption no longer counts in a tie-break.",
                ),
            ),
            dated_after=(ExampleReported,),
            answers=(ExampleReported,),
            shared_fields=("example",),
            labels={
                "done": FieldWords("Đã học tập, áp dụng thế nào", "How it was adopted"),
                "result": FieldWords("Kết quả", "Result"),
            },
        )
