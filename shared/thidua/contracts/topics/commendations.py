"""Events for ad hoc commendations (*khen thưởng đột xuất, theo chuyên đề*), which are decided without a ballot."""

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, EvidenceV2, LegalBasis, Name, Reason, Role, Slug
from thidua.contracts.remedy import (
    ALWAYS,
    AUTHORITY,
    MEMBER,
    QUOTA_HAS_ROOM,
    RESTORED,
    Bilingual,
    Remedy,
)
from thidua.words.field_words import FieldWords


class CommendationProposed(EventData):
    """
    A unit proposes an ad hoc commendation for itself, one of its divisions, or a person (identified only by role).

    *award* is a title in the year's regulation, and *reason* describes the achievement. A later proposal with
    the same *commendation* name replaces this one until the authority has decided.
    """

    TYPE: ClassVar[str] = "thidua.ballots.commendation-proposed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    commendation: Slug
    kind: Literal["sudden", "thematic"]
    award: Slug
    who: Literal["unit", "division", "individual"]
    name_vi: Name
    reason: Reason
    evidence: tuple[EvidenceV2, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đề nghị khen thưởng đột xuất, theo chuyên đề",
            vi="{unit} đề nghị tặng {name_vi} “{award}”: {reason}",
            en="{unit} proposed “{award}” for {name_vi}: {reason}",
            remedy=Remedy(
                key=("unit", "commendation"),
                correctable=True,
                withdrawn_by=MEMBER,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi cơ quan chủ trì chưa quyết định khen thưởng.",
                    "While the commendation is not granted.",
                ),
                effect=Bilingual(
                    "Bản đính chính giữ ngày đề nghị ban đầu.",
                    "A correction keeps the date of the proposal.",
                ),
            ),
            mending=Bilingual(
                "Đề nghị lại được cho đến khi cơ quan chủ trì quyết định.",
                "It can be proposed again until the authority has decided.",
            ),
            creates="commendation",
            labels={
                "kind": FieldWords("Loại khen thưởng", "Kind", codes="commendation kind"),
                "who": FieldWords("Khen thưởng ai", "Recipient", codes="who"),
                "name_vi": FieldWords(
                    "Tên tập thể, hoặc chức vụ của cá nhân",
                    "Collective, or the person's role",
                    "Cá nhân chỉ ghi chức vụ, không ghi họ tên.",
                    "A person by role, never by name.",
                ),
                "reason": FieldWords(
                    "Thành tích",
                    "What was achieved",
                    "Việc gì, ở đâu, khi nào, kết quả ra sao.",
                    "What was done, where, when and with what result.",
                ),
            },
        )


class CommendationDecided(EventData):
    """
    The authority grants a proposed commendation, with the proposed award or another.

    *commendation* is the proposal's name. The decision is public as soon as it is recorded. *reward*, in
    đồng, is checked like that of a yearly award, except that the factor for collectives does not apply to a
    person.
    """

    TYPE: ClassVar[str] = "thidua.ballots.commendation-decided.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    name_vi: Name
    award: Slug
    decision: LegalBasis
    decided_on: date
    reward: Annotated[int, Field(ge=0)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="khen thưởng đột xuất, theo chuyên đề",
            vi="{who} tặng {name_vi} “{award}” theo đề nghị của {unit}, {decision}, tiền thưởng {reward} đồng",
            en="{who} conferred “{award}” on {name_vi} as {unit} had proposed, by {decision}, reward {reward} đồng",
            remedy=Remedy(
                key=("unit", "commendation"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(CommendationRevoked,),
                until=Bilingual(
                    "Khi quyết định còn hiệu lực, kể cả sau khi kết thúc năm thi đua.",
                    "While the commendation is in force, even after the year is closed.",
                ),
                effect=Bilingual(
                    "Rút lại thì đề nghị lại chờ quyết định.",
                    "After a withdrawal, the proposal awaits a decision again.",
                ),
            ),
            answers=(CommendationProposed,),
            shared_fields=("unit", "commendation"),
        )


class CommendationRefused(EventData):
    """The authority rejects a proposed commendation; it may still grant it later."""

    TYPE: ClassVar[str] = "thidua.ballots.commendation-refused.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="không khen thưởng đột xuất, theo chuyên đề",
            vi="{who} không khen thưởng theo đề nghị của {unit}: {reason}",
            en="{who} refused the commendation that {unit} proposed: {reason}",
            remedy=Remedy(
                key=("unit", "commendation"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(CommendationDecided,),
                until=ALWAYS,
                effect=Bilingual(
                    "Rút lại thì đề nghị lại chờ quyết định.",
                    "After a withdrawal, the proposal awaits a decision again.",
                ),
            ),
            answers=(CommendationProposed,),
            shared_fields=("unit", "commendation"),
        )


class CommendationRevoked(EventData):
    """The authority revokes a commendation, possibly years later, and its reward is recovered (NĐ 91/2017 Art 78)."""

    TYPE: ClassVar[str] = "thidua.ballots.commendation-revoked.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    commendation: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thu hồi khen thưởng đột xuất, theo chuyên đề",
            vi="{who} thu hồi khen thưởng theo đề nghị của {unit} theo {decision}: {reason}",
            en="{who} revoked a commendation that {unit} had proposed by {decision}: {reason}",
            remedy=Remedy(
                key=("unit", "commendation"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=QUOTA_HAS_ROOM,
                effect=RESTORED,
            ),
            answers=(CommendationDecided,),
            shared_fields=("unit", "commendation"),
        )
