"""Events of a cluster's pledge and its targets."""

from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Commitment,
    DerivedEventData,
    EventData,
    Figure,
    Name,
    Points,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
    Year,
)
from thidua.contracts.remedy import (
    MEMBER,
    OFFICERS,
    WITHDRAWN_WHILE_SCORING_OPEN,
    Bilingual,
    Remedy,
    correctable_by_publisher,
)
from thidua.words.field_words import FieldWords

_ANSWER_AGAIN: Final = Bilingual(
    "Sau khi rút lại, đơn vị được ký hoặc từ chối lại; điều kiện xét danh hiệu tính theo lần trả lời mới.",
    "After a withdrawal the unit can sign or decline again, and its eligibility follows the new answer.",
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
    year, the ``sum`` of all years, or that of the ``last`` year. A target of at least 1 in the measure
    ``đạt/không đạt`` is pass/fail, and its result is 1 or 0.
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


class PledgeDraftedV3(PledgeDraftedV2):
    """The pledge's text, with or without numeric targets."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-drafted.v3"
    SINCE: ClassVar[int] = 4
    targets: tuple[TargetV2, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="dự thảo giao ước",
            vi="{who} dự thảo giao ước thi đua, phiên bản {version}",
            en="{who} drafted the pledge, version {version}",
            remedy=Remedy(
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi giao ước chưa gửi (hoặc đã rút lại việc gửi), chưa chuyển tiếp sang một năm đang mở và việc chấm điểm đang mở.",
                    "While the pledge is not sent (or the sending is withdrawn), has not continued into a year that is open, and scoring is open.",
                ),
                effect=Bilingual(
                    "Chữ ký và điều chỉnh chỉ tiêu của bản cũ hết hiệu lực; các đơn vị ký lại. Kết quả của chỉ tiêu không đổi mã được giữ.",
                    "Signatures and revisions of the old text lapse, and every member signs again. Results stay for targets that keep their code.",
                ),
            ),
            labels={
                "text": FieldWords("Toàn văn giao ước", "Text of the pledge"),
                "until": FieldWords(
                    "Có hiệu lực đến hết năm",
                    "In force until the year",
                    "Chỉ ghi khi giao ước kéo dài nhiều năm.",
                    "For a pledge over several years only.",
                ),
            },
        )


class PledgeOpened(DerivedEventData):
    """
    The service opens a pledge draft for signing once the year has a chair.

    *draft* is the hash of the draft's event, and *members* lists the units that may sign.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-opened.v1"
    version: Annotated[int, Field(ge=1)]
    draft: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    chair: Code
    members: tuple[Code, ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở ký giao ước",
            vi="Giao ước thi đua phiên bản {version} được mở để ký",
            en="Version {version} of the pledge was opened for signing",
        )


class PledgeContinued(DerivedEventData):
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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giao ước tiếp tục có hiệu lực",
            vi="Giao ước thi đua ký năm {first} tiếp tục có hiệu lực, đến hết năm {until}",
            en="The pledge signed in {first} remains in force until the end of {until}",
        )


class PledgeDiscontinued(DerivedEventData):
    """The pledge that had continued into this year was redrafted in an earlier year, so its signatures lapse here too."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-discontinued.v1"
    SINCE: ClassVar[int] = 4
    version: Annotated[int, Field(ge=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giao ước không còn chuyển tiếp",
            vi="Giao ước phiên bản {version} của năm trước đã được thay nên không còn hiệu lực trong năm nay",
            en="Version {version} of an earlier year's pledge was replaced, and no longer holds in this year",
        )


class PledgeSigned(EventData):
    """A member signs the open version of the pledge; the event's digital signature serves as its signature."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-signed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    signer_role: Name
    signer: Commitment | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ký giao ước",
            vi="{unit} ký giao ước thi đua",
            en="{unit} signed the pledge",
            remedy=correctable_by_publisher(
                MEMBER, "unit", until=WITHDRAWN_WHILE_SCORING_OPEN, effect=_ANSWER_AGAIN
            ),
            mending=Bilingual(
                "Chữ ký đã ghi thì không rút lại được. Chỉ tiêu của giao ước có thể được điều chỉnh sau, khi các đơn vị đã được thông báo.",
                "A recorded signature cannot be withdrawn. Targets may be revised later, after the units have been notified.",
            ),
            labels={
                "signer_role": FieldWords(
                    "Chức vụ người ký",
                    "Signer's position",
                    "Ví dụ Giám đốc. Không ghi họ tên: sổ công khai vĩnh viễn.",
                    "Such as Director. Do not enter a name: the log is permanently public.",
                )
            },
        )


class PledgeDeclined(EventData):
    """A member declines to sign the open version of the pledge and gives its reason."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-declined.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    version: Annotated[int, Field(ge=1)]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="không ký giao ước",
            vi="{unit} không ký giao ước thi đua: {reason}",
            en="{unit} declined the pledge: {reason}",
            remedy=correctable_by_publisher(
                MEMBER, "unit", until=WITHDRAWN_WHILE_SCORING_OPEN, effect=_ANSWER_AGAIN
            ),
            mending=Bilingual(
                "Câu trả lời đã ghi thì không thay đổi được.",
                "A recorded answer cannot be changed.",
            ),
        )


class PledgeConcluded(DerivedEventData):
    """The service concludes the pledge because every member has signed or declined."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-concluded.v1"
    version: Annotated[int, Field(ge=1)]
    signed: tuple[Code, ...]
    declined: tuple[Code, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giao ước được ký kết",
            vi="Giao ước thi đua đã được ký kết: {signed}",
            en="The pledge was concluded: {signed}",
        )


class PledgeSent(EventData):
    """The chair sends the concluded pledge and the scoring table to the authority (TT 07/2019 Art 9(2))."""

    TYPE: ClassVar[str] = "thidua.pledges.pledge-sent.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    SETTLES: ClassVar[bool] = True
    version: Annotated[int, Field(ge=1)]
    document: Sha256 | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gửi giao ước",
            vi="{who} gửi giao ước thi đua và bảng điểm về cơ quan chủ trì",
            en="{who} sent the pledge and the scoring table to the authority",
            remedy=correctable_by_publisher(
                OFFICERS,
                effect=Bilingual(
                    "Đính chính không làm thay đổi ngày gửi. Sau khi rút lại, lần gửi mới được xét theo thời hạn.",
                    "A correction keeps the day of sending. After a withdrawal, the deadline applies to the new sending.",
                ),
            ),
            dated_after=(PledgeSigned,),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="điều chỉnh chỉ tiêu",
            vi="{who} điều chỉnh chỉ tiêu “{target}” thành {value}: {reason}",
            en="{who} revised the target “{target}” to {value}: {reason}",
            remedy=correctable_by_publisher(
                OFFICERS,
                "target",
                effect=Bilingual(
                    "Áp dụng cho lần điều chỉnh gần nhất trong năm. Kết quả được so với mức chỉ tiêu còn hiệu lực, kể cả các năm sau.",
                    "It applies to the year's latest revision. Results are compared with the value then in force, in later years too.",
                ),
            ),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="báo cáo kết quả chỉ tiêu",
            vi="{unit} báo cáo kết quả chỉ tiêu “{target}”: {value}",
            en="{unit} reported its result on the target “{target}”: {value}",
            remedy=correctable_by_publisher(
                MEMBER,
                "unit",
                "target",
                effect=Bilingual(
                    "Sau khi rút lại, đơn vị không có kết quả của chỉ tiêu này cho đến khi báo cáo lại.",
                    "After a withdrawal the unit has no result for the target until it reports again.",
                ),
            ),
            mending=Bilingual(
                "Báo cáo lại được bất cứ lúc nào trong năm; số liệu của ngày mới hơn thay số liệu cũ.",
                "It can be reported again at any time of the year; figures of a later day replace earlier ones.",
            ),
            labels={
                "value": FieldWords(
                    "Số liệu",
                    "Figure",
                    "Ví dụ 1250 hoặc 12,5. Chỉ tiêu đạt/không đạt: ghi 1 nếu đạt, 0 nếu không.",
                    "Such as 1250 or 12.5. For a pass/fail target, 1 is a pass and 0 a fail.",
                )
            },
        )
