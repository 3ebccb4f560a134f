"""Events about a cluster's year and who takes part in it."""

from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    LegalBasis,
    Name,
    Points,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
)
from thidua.contracts.remedy import (
    AUTHORITY,
    NOTHING_DEPENDS,
    OFFICERS,
    YEAR_OPEN,
    Bilingual,
    Remedy,
)
from thidua.contracts.rulebook import Rule

_ELIGIBILITY: Final = Bilingual(
    "Điều kiện xét được xác định lại; kết quả bỏ phiếu và khen thưởng đã có không tự thay đổi.",
    "Eligibility is determined again; counted ballots and awards do not change by themselves.",
)


class CycleOpened(EventData):
    """A cycle (one year of a cluster) is opened for events; this may happen in the previous year."""

    TYPE: ClassVar[str] = "thidua.units.cycle-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    basis: LegalBasis | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở năm thi đua",
            vi="{who} mở năm thi đua của cụm",
            en="{who} opened the cluster's year",
            remedy=Remedy(
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Khi năm thi đua chưa kết thúc. Chỉ rút lại được khi chưa có quy chế, đăng ký hoặc báo cáo.",
                    "While the year is open. It can be withdrawn only before any rulebook, registration or report.",
                ),
                effect=Bilingual(
                    "Sau khi rút lại, năm thi đua không nhận sự kiện cho đến khi được mở lại.",
                    "After a withdrawal, the year accepts no events until it is opened again.",
                ),
            ),
        )


class CycleClosed(EventData):
    """A cycle (one year of a cluster) is closed; only corrections of awards and officers may follow."""

    TYPE: ClassVar[str] = "thidua.units.cycle-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    SETTLES: ClassVar[bool] = True
    reason: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kết thúc năm thi đua",
            vi="{who} kết thúc năm thi đua của cụm",
            en="{who} closed the cluster's year",
            remedy=Remedy(
                withdrawn_by=AUTHORITY,
                until=Bilingual("Bất cứ lúc nào.", "At any time."),
                effect=Bilingual(
                    "Năm thi đua được mở lại; các kết quả giữ nguyên.",
                    "The year is open again, with its results unchanged.",
                ),
            ),
        )


class ExceptionGranted(EventData):
    """The authority exempts one unit from one eligibility rule and gives the reason."""

    TYPE: ClassVar[str] = "thidua.units.exception-granted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    rule: Rule
    reason: Reason
    basis: LegalBasis | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cho hưởng ngoại lệ",
            vi="{who} cho {unit} hưởng ngoại lệ đối với điều kiện “{rule}”: {reason}",
            en="{who} granted {unit} an exception from “{rule}”: {reason}",
            remedy=Remedy(
                key=("unit", "rule"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Khi năm thi đua chưa kết thúc. Nếu đơn vị được chấm điểm nhờ ngoại lệ này thì phải rút bảng tự chấm trước.",
                    "While the year is open. If the unit is scored only by this exception, its score sheet must be withdrawn first.",
                ),
                effect=_ELIGIBILITY,
            ),
        )


class UnitSuspended(EventData):
    """A unit is suspended, for example during an inspection: its consideration is deferred (*chưa xét*), not rejected."""

    TYPE: ClassVar[str] = "thidua.units.unit-suspended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tạm dừng xét",
            vi="{who} tạm dừng xét đối với {unit}: {reason}",
            en="{who} suspended {unit}: {reason}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(SuspensionLifted,),
                until=Bilingual(
                    "Khi đơn vị còn bị tạm dừng xét và năm thi đua chưa kết thúc.",
                    "While the unit is suspended and the year is open.",
                ),
                effect=_ELIGIBILITY,
            ),
        )


class SuspensionLifted(EventData):
    """A unit's suspension is lifted, so it may be considered for titles again."""

    TYPE: ClassVar[str] = "thidua.units.suspension-lifted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cho xét lại",
            vi="{who} cho xét lại đối với {unit}: {reason}",
            en="{who} lifted the suspension of {unit}: {reason}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=YEAR_OPEN,
                effect=Bilingual(
                    "Sau khi rút lại, đơn vị tiếp tục bị tạm dừng xét.",
                    "After a withdrawal, the unit is suspended again.",
                ),
            ),
            answers=(UnitSuspended,),
            shared_fields=("unit",),
        )


class Aim(Value):
    """
    An award title that a unit competes for.

    The field *who* is the intended recipient: the unit, one of its divisions or an individual.
    """

    title: Slug
    who: Literal["unit", "division", "individual"] = "unit"
    number: Annotated[int, Field(ge=1, le=10_000)] = 1


class ParticipationRegistered(EventData):
    """A unit registers for the year's emulation, which is a precondition for any title (TT 07/2019 Art 3(1)b)."""

    TYPE: ClassVar[str] = "thidua.units.participation-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    aims: Annotated[tuple[Aim, ...], Field(min_length=1)]
    goals: tuple[Text, ...] = ()
    women_percent: Points | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đăng ký thi đua",
            vi="{unit} đăng ký thi đua",
            en="{unit} registered for emulation",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=(Role.MEMBER, Role.AUTHORITY),
                until=Bilingual(
                    "Khi năm thi đua chưa kết thúc; tỷ lệ nữ chỉ sửa được khi việc chấm điểm đang mở. "
                    "Muốn rút đăng ký thì phải rút bảng tự chấm trước.",
                    "While the year is open; the share of women only while scoring is open. "
                    "A withdrawal requires that of the score sheet first.",
                ),
                effect=Bilingual(
                    "Bản đính chính giữ ngày đăng ký ban đầu. Đơn vị đã rút đăng ký không được xếp hạng, "
                    "trừ khi quy chế không yêu cầu đăng ký hoặc đơn vị có điểm cụm thống nhất.",
                    "A correction keeps the original date. A unit whose registration is withdrawn is not ranked, "
                    "unless the rulebook requires none or the unit has agreed scores.",
                ),
            ),
            mending=Bilingual(
                "Mỗi đơn vị đăng ký một lần trong năm; đã ghi thì không thay đổi được.",
                "A unit registers once a year; a recorded registration cannot be changed.",
            ),
            document=Bilingual("Bản đăng ký thi đua", "Registration"),
        )


class MidYearReviewHeld(EventData):
    """The half-year review conference was held."""

    TYPE: ClassVar[str] = "thidua.units.mid-year-review-held.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    held_on: date
    place: Name
    present: Annotated[tuple[Code, ...], Field(min_length=1)]
    reports: Count
    document: Sha256 | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="sơ kết sáu tháng",
            vi="{who} tổ chức sơ kết sáu tháng ngày {held_on} tại {place}",
            en="{who} held the half-year review on {held_on} at {place}",
            remedy=Remedy(
                correctable=True, withdrawn_by=OFFICERS, until=YEAR_OPEN, effect=NOTHING_DEPENDS
            ),
        )
