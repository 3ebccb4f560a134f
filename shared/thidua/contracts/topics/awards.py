"""Events about the authority's decisions on awards."""

from datetime import date
from typing import Annotated, ClassVar

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, Count, EventData, LegalBasis, Reason, Role, Sha256, Slug
from thidua.contracts.remedy import ALWAYS, AUTHORITY, QUOTA_HAS_ROOM, RESTORED, Bilingual, Remedy
from thidua.contracts.topics.dossiers import DossierAppraised
from thidua.words.field_words import FieldWords


class QuotaSet(EventData):
    """The authority sets the number of awards of a title that the cluster may receive this year."""

    TYPE: ClassVar[str] = "thidua.ballots.quota-set.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    quota: Count
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quy định số lượng",
            vi="{who} quy định tối đa {quota} “{title}” cho cụm",
            en="{who} set the cluster's quota of “{title}” to {quota}",
            remedy=Remedy(
                key=("title",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi chỉ tiêu mới không thấp hơn số đã khen thưởng.",
                    "While the resulting quota covers the awards in force.",
                ),
                effect=Bilingual(
                    "Rút lại thì áp dụng chỉ tiêu trong quy định của năm. Số lượng còn trống được bình xét tiếp.",
                    "After a withdrawal, the regulation's quota applies. Places that become free can be voted on.",
                ),
            ),
        )


class CouncilVoted(EventData):
    """The authority's council has voted on one title: the number present and the votes in favour of each unit."""

    TYPE: ClassVar[str] = "thidua.ballots.council-voted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    held_on: date
    present: Count
    votes: dict[Code, Count]
    chair_agrees: tuple[Code, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hội đồng biểu quyết",
            vi="Hội đồng biểu quyết “{title}” ngày {held_on}, có mặt {present}",
            en="The council voted on “{title}” on {held_on}, {present} present",
            remedy=Remedy(
                key=("title",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi việc sửa không làm mất căn cứ của quyết định khen thưởng đang có hiệu lực.",
                    "While no award in force loses its basis.",
                ),
                effect=Bilingual(
                    "Áp dụng cho lần biểu quyết gần nhất về danh hiệu; rút lại thì lần trước đó có hiệu lực.",
                    "It applies to the latest vote on the title; after a withdrawal, the previous vote is in force.",
                ),
            ),
            labels={"present": FieldWords("Số thành viên có mặt", "Members present")},
        )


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


class AwardDecidedV2(AwardDecided):
    """
    The authority confers a title, or a superior's decision to confer it is recorded.

    *document* is the hash of that decision's file. With it, the award needs only the cluster's proposal: the
    dossier and the council's counts stay with the superior.
    """

    TYPE: ClassVar[str] = "thidua.ballots.award-decided.v2"
    SINCE: ClassVar[int] = 4
    document: Sha256 | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tặng khen thưởng",
            vi="{who} tặng {unit} “{award}” theo {decision}, tiền thưởng {reward} đồng",
            en="{who} conferred “{award}” on {unit} by {decision}, reward {reward} đồng",
            remedy=Remedy(
                key=("unit", "award"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(AwardRevoked, AwardDowngraded),
                until=Bilingual(
                    "Khi quyết định còn hiệu lực, kể cả sau khi kết thúc năm thi đua.",
                    "While the award is in force, even after the year is closed.",
                ),
                effect=Bilingual(
                    "Rút lại dùng cho quyết định nhập nhầm: đề nghị lại chờ quyết định. Quyết định đã ban hành thật thì phải thu hồi.",
                    "A withdrawal is for an award entered by mistake: the proposal awaits a decision again. A real award is revoked instead.",
                ),
            ),
            answers=(DossierAppraised,),
            shared_fields=("unit",),
            labels={
                "document": FieldWords(
                    "Tệp quyết định của cấp trên",
                    "File of the superior's decision",
                    "Có tệp này thì không cần nhập hồ sơ và số phiếu của Hội đồng.",
                    "With this file, the dossier and the council's counts need not be entered.",
                )
            },
        )


class AwardRefused(EventData):
    """The authority rejects the proposal of a unit for a title."""

    TYPE: ClassVar[str] = "thidua.ballots.award-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    title: Slug
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="không tặng khen thưởng",
            vi="{who} không tặng {unit} “{title}”: {reason}",
            en="{who} refused “{title}” to {unit}: {reason}",
            remedy=Remedy(
                key=("unit", "title"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(AwardDecidedV2,),
                until=QUOTA_HAS_ROOM,
                effect=Bilingual(
                    "Rút lại thì đề nghị lại chờ quyết định.",
                    "After a withdrawal, the proposal awaits a decision again.",
                ),
            ),
            answers=(DossierAppraised,),
            shared_fields=("unit",),
        )


class AwardRevoked(EventData):
    """The authority revokes an award, and its reward must be repaid (NĐ 91/2017 Art 78)."""

    TYPE: ClassVar[str] = "thidua.ballots.award-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thu hồi khen thưởng",
            vi="{who} thu hồi “{award}” của {unit} theo {decision}: {reason}",
            en="{who} revoked “{award}” of {unit} by {decision}: {reason}",
            remedy=Remedy(
                key=("unit", "award"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=QUOTA_HAS_ROOM,
                effect=RESTORED,
            ),
            answers=(AwardDecidedV2,),
            shared_fields=("unit", "award"),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thay hình thức khen thưởng",
            vi="{who} thay “{award}” của {unit} bằng “{to}” theo {decision}: {reason}",
            en="{who} downgraded “{award}” of {unit} to “{to}” by {decision}: {reason}",
            remedy=Remedy(
                key=("unit", "award", "to"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=QUOTA_HAS_ROOM,
                effect=RESTORED,
            ),
            answers=(AwardDecidedV2,),
            shared_fields=("unit", "award"),
        )


class ResultNotified(EventData):
    """The authority has notified the listed units of its award decisions."""

    TYPE: ClassVar[str] = "thidua.ballots.result-notified.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    units: Annotated[tuple[Code, ...], Field(min_length=1)]
    notified_on: date

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thông báo kết quả",
            vi="{who} thông báo kết quả cho {units} ngày {notified_on}",
            en="{who} notified {units} of the results on {notified_on}",
            remedy=Remedy(
                key=("notified_on",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(cls,),
                until=ALWAYS,
                effect=Bilingual(
                    "Áp dụng cho mọi thông báo của ngày đó; đơn vị không còn trong danh sách được coi là chưa nhận thông báo.",
                    "It applies to all notices of that date; units that are no longer listed count as not notified.",
                ),
            ),
        )
