"""Events about the units' reports."""

from typing import ClassVar, Literal

from pydantic import SerializeAsAny

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    DerivedEventData,
    EventData,
    Evidence,
    EvidenceV2,
    EvidenceV3,
    Figure,
    Moment,
    Points,
    Reason,
    Role,
    Slug,
    Text,
)
from thidua.contracts.remedy import NOTHING_DEPENDS, YEAR_OPEN, Bilingual, Remedy
from thidua.words.field_words import FieldWords


class ReportSubmitted(EventData):
    """A unit's half-year or yearly report; a later one of the same kind replaces it until scoring is closed."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    kind: Literal["half-year", "yearly"]
    summary: Text | None = None
    figures: dict[Slug, Points] = {}
    evidence: tuple[Evidence, ...] = ()


class ReportSubmittedV2(ReportSubmitted):
    """A unit's half-year or yearly report; ``figures`` maps names to numbers of up to 15 digits."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v2"
    SINCE: ClassVar[int] = 2
    figures: dict[Slug, Figure] = {}
    evidence: tuple[SerializeAsAny[EvidenceV2], ...] = ()


class ReportSubmittedV3(ReportSubmittedV2):
    """A unit's half-year or yearly report; an evidence file's criterion code may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v3"
    SINCE: ClassVar[int] = 3
    evidence: tuple[SerializeAsAny[EvidenceV3], ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="nộp báo cáo",
            vi="{unit} nộp báo cáo {kind}",
            en="{unit} submitted its {kind} report",
            remedy=Remedy(
                key=("unit", "kind"),
                correctable=True,
                superseded_by=(ReportWithdrawn, cls),
                until=Bilingual(
                    "Đính chính khi năm thi đua chưa kết thúc; rút hoặc nộp lại khi việc chấm điểm đang mở.",
                    "Corrected while the year is open; withdrawn or submitted again while scoring is open.",
                ),
                effect=Bilingual(
                    "Bản đính chính, và bản nộp lại thay cho bản có nội dung của chính đơn vị, giữ ngày nộp ban đầu. Riêng bên nhập thay sửa được ngày nhận đã ghi, khi chưa chốt chấm điểm.",
                    "A correction keeps the original date, and so does a report that replaces the unit's own one with content. Only a recorder can correct the date that it stated, while scoring is open.",
                ),
            ),
            mending=Bilingual(
                "Nộp lại hoặc rút được cho đến khi chốt chấm điểm; bản sau thay bản trước.",
                "It can be replaced or withdrawn until scoring is closed.",
            ),
            labels={
                "evidence": FieldWords(
                    "Báo cáo và phụ lục",
                    "Report and annexes",
                    "Tệp PDF, ảnh, Word, Excel; chọn nhiều tệp cùng lúc được.",
                    "PDF, pictures, Word, Excel; several at once.",
                ),
                "kind": FieldWords("Kỳ báo cáo", "Kind", codes="report kind"),
            },
        )


class ReportWithdrawn(EventData):
    """A unit withdraws its latest report while scoring is open; the report that it replaced, if any, is current again."""

    TYPE: ClassVar[str] = "thidua.units.report-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    kind: Literal["half-year", "yearly"]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="rút báo cáo",
            vi="{unit} rút báo cáo {kind}: {reason}",
            en="{unit} withdrew its {kind} report: {reason}",
            remedy=Remedy(
                key=("unit", "kind"),
                withdrawn_by=(Role.MEMBER,),
                until=Bilingual(
                    "Khi đơn vị chưa nộp báo cáo khác và việc chấm điểm đang mở.",
                    "Until the unit submits another report or scoring is closed.",
                ),
                effect=Bilingual(
                    "Báo cáo có hiệu lực trở lại, với ngày nộp ban đầu.",
                    "The report is current again, with its original date.",
                ),
            ),
            labels={"kind": FieldWords("Kỳ báo cáo", "Kind", codes="report kind")},
        )


class PeriodReported(EventData):
    """A unit's report on a reporting period of its cluster, such as a quarter; a later report replaces it."""

    TYPE: ClassVar[str] = "thidua.units.period-reported.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    period: Slug
    summary: Text | None = None
    figures: dict[Slug, Figure] = {}
    evidence: tuple[EvidenceV2, ...] = ()


class PeriodReportedV2(PeriodReported):
    """A unit's report on a period such as a quarter; an evidence file's criterion code may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.period-reported.v2"
    SINCE: ClassVar[int] = 3
    evidence: tuple[SerializeAsAny[EvidenceV3], ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="báo cáo theo kỳ",
            vi="{unit} gửi báo cáo {period}",
            en="{unit} sent its report on {period}",
            remedy=Remedy(
                key=("unit", "period"),
                correctable=True,
                withdrawn_by=(Role.MEMBER,),
                until=YEAR_OPEN,
                effect=NOTHING_DEPENDS,
            ),
        )


class ReportDateKept(DerivedEventData):
    """
    A unit has replaced its own report, and the new one keeps the date of the old.

    *period* is given if that is the report's *kind*. *sent_at* is the time of the unit's first report with content.
    """

    TYPE: ClassVar[str] = "thidua.units.report-date-kept.v1"
    SINCE: ClassVar[int] = 13
    unit: Code
    kind: Literal["half-year", "yearly", "period"]
    period: Slug | None = None
    sent_at: Moment

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giữ ngày nộp báo cáo",
            vi="Báo cáo nộp lại của {unit} giữ ngày nộp ban đầu",
            en="The report that {unit} submitted again keeps its first date",
            labels={
                "kind": FieldWords("Loại báo cáo", "Kind", codes="dated report"),
                "sent_at": FieldWords("Tính là nộp lúc", "Counts as sent at"),
            },
        )
