"""Events about scores: self-scoring, cross-checks, adjustments, protests and the ranking."""

import operator
from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field, SerializeAsAny

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    CriterionCode,
    CriterionLabel,
    CriterionNumber,
    DerivedEventData,
    EventData,
    Figure,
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
from thidua.contracts.remedy import AUTHORITY, OFFICERS, YEAR_OPEN, Bilingual, Remedy
from thidua.contracts.rulebook import TieStepV2
from thidua.contracts.topics.year import ParticipationRegistered
from thidua.words.field_words import FieldWords

_SCORING_OPEN: Final = Bilingual(
    "Khi chưa chốt chấm điểm, hoặc sau khi cơ quan chủ trì mở lại việc chấm điểm.",
    "Until scoring is closed, or after the authority has reopened it.",
)
_NEXT_RANKING: Final = Bilingual(
    "Bảng xếp hạng lần sau tính theo điểm mới.", "The next ranking uses the new points."
)
_DECISIONS_KEPT: Final = Bilingual(
    "Bảng xếp hạng lần sau tính theo điểm mới. Điểm do trả lời kiến nghị, đính chính hoặc thẩm định vẫn giữ nguyên.",
    "The next ranking uses the new points. Points set by a protest, a score correction or a review are kept.",
)
_RANKED_AGAIN: Final = Bilingual(
    "Nếu đã chốt chấm điểm thì bảng xếp hạng có ngay phiên bản mới.",
    "If scoring is closed, the next version of the ranking follows at once.",
)
_CORRECTED_VALUE: Final = {
    "value": FieldWords(
        "Số liệu đúng",
        "Corrected figure",
        "Chỉ ghi với tiêu chí tính điểm theo số liệu. Điểm phải khớp với số liệu này.",
        "Only for a criterion that is computed from a figure. The points must match it.",
    )
}
_PROTEST: Final = Remedy(
    key=("unit", "protest"),
    correctable=True,
    withdrawn_by=(Role.MEMBER,),
    until=Bilingual(
        "Khi việc chấm điểm đang mở. Muốn rút kiến nghị đã được trả lời thì phải rút lại trả lời trước.",
        "While scoring is open. An answered protest can be withdrawn only after its answer is.",
    ),
    effect=Bilingual(
        "Kiến nghị đã rút không cần trả lời trước khi chốt chấm điểm.",
        "A withdrawn protest needs no answer before scoring is closed.",
    ),
)


class Mark(Value):
    """
    A unit's self-assessed score on one criterion.

    If the points depend on the range in which a measured value lies, the field *value* holds that value.
    """

    criterion: CriterionCode
    points: Points
    value: Points | None = None
    note: Text | None = None
    evidence: tuple[Sha256, ...] = ()


class ScoreSheetSubmitted(EventData):
    """A unit's self-score on every criterion of the table."""

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    rulebook: Annotated[int, Field(ge=1)]
    marks: Annotated[tuple[Mark, ...], Field(min_length=1)]


class MarkV2(Mark):
    """A unit's self-assessed score on one criterion; the criterion code may look like ``2.1a``."""

    criterion: CriterionNumber


class ScoreSheetSubmittedV2(ScoreSheetSubmitted):
    """A unit's self-assessed score on every criterion; criterion codes may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v2"
    SINCE: ClassVar[int] = 2
    marks: Annotated[tuple[SerializeAsAny[MarkV2], ...], Field(min_length=1)]


class MarkV3(MarkV2):
    """
    A unit's self-assessed score on one criterion.

    If the points are calculated from a measured value, by ranges or against a target, the field *value* holds
    that value.
    """

    criterion: CriterionLabel
    value: Figure | None = None


class ScoreSheetSubmittedV3(ScoreSheetSubmittedV2):
    """
    A unit's self-assessed score on every criterion that applies to it.

    Criterion codes may contain the Vietnamese letter *đ*.
    """

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v3"
    SINCE: ClassVar[int] = 3
    marks: Annotated[tuple[SerializeAsAny[MarkV3], ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tự chấm điểm",
            vi="{unit} tự chấm điểm",
            en="{unit} submitted its self-score",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=(Role.MEMBER, *OFFICERS),
                superseded_by=(cls,),
                until=Bilingual(
                    "Đính chính khi việc chấm điểm đang mở. Nộp lại hoặc rút lại khi đơn vị chưa được chấm điểm chéo.",
                    "Correct it while scoring is open. Replace or withdraw it while the unit is not cross-checked.",
                ),
                effect=Bilingual(
                    "Tiêu chí mà tổ chấm chéo không sửa thì tính theo bảng mới; đơn vị không tự nâng được điểm đã chấm chéo.",
                    "Criteria without a finding follow the new sheet; a unit cannot raise its own cross-checked points.",
                ),
            ),
            dated_after=(ParticipationRegistered,),
            mending=Bilingual(
                "Chấm lại được cho đến khi đơn vị được chấm chéo; bản sau thay bản trước.",
                "It can be replaced until the unit is cross-checked.",
            ),
            document=Bilingual("Bảng tự chấm điểm", "Self-score sheet"),
            labels={"marks": FieldWords("Bảng tự chấm điểm", "Self-score")},
        )


class Team(Value):
    """A cross-check team: its lead, its member units and the other units whose scores it verifies."""

    team: Slug
    lead: Code
    members: Annotated[tuple[Code, ...], Field(min_length=1)]
    checks: Annotated[tuple[Code, ...], Field(min_length=1)]


class CrossCheckPlanned(EventData):
    """The cross-check plan: which team verifies which units, where and when; no unit checks itself."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-planned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    teams: Annotated[tuple[Team, ...], Field(min_length=1)]
    starts: date
    ends: date
    place: Name | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kế hoạch chấm điểm chéo",
            vi="{who} công bố kế hoạch chấm điểm chéo từ {starts} đến {ends}",
            en="{who} planned the cross-check from {starts} to {ends}",
            remedy=Remedy(
                correctable=True,
                withdrawn_by=OFFICERS,
                superseded_by=(cls,),
                until=_SCORING_OPEN,
                effect=Bilingual(
                    "Đơn vị đã được chấm giữ nguyên tổ chấm, trừ khi kết quả chấm được rút lại trước.",
                    "A unit that was checked keeps its team, unless its cross-check is withdrawn first.",
                ),
            ),
            labels={
                "teams/lead": FieldWords("Tổ trưởng", "Lead", known="scorer"),
                "teams/members": FieldWords("Thành viên", "Members", known="scorer"),
            },
        )


class Finding(Value):
    """Verified points on one criterion; a reason is required if they differ from the self-score."""

    criterion: CriterionCode
    points: Points
    value: Points | None = None
    reason: Reason | None = None


class CrossCheckRecorded(EventData):
    """
    A team's verified points for one unit, published by a member of that team.

    Criteria that are not listed keep the self-score.
    """

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TEAM,)
    unit: Code
    team: Slug
    findings: tuple[Finding, ...]


class FindingV2(Finding):
    """The points that a checking team verified for one criterion; the criterion code may look like ``2.1a``."""

    criterion: CriterionNumber


class CrossCheckRecordedV2(CrossCheckRecorded):
    """The points that a checking team verified for one unit; criterion codes may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v2"
    SINCE: ClassVar[int] = 2
    findings: tuple[SerializeAsAny[FindingV2], ...]


class FindingV3(FindingV2):
    """
    The points that a checking team verified for one criterion.

    The criterion code may contain the Vietnamese letter *đ*, and the measured *value* has up to 15 digits.
    """

    criterion: CriterionLabel
    value: Figure | None = None


class CrossCheckRecordedV3(CrossCheckRecordedV2):
    """The points that a checking team verified for one unit; criterion codes may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v3"
    SINCE: ClassVar[int] = 3
    findings: tuple[SerializeAsAny[FindingV3], ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kết quả chấm điểm chéo",
            vi="{who} ghi kết quả chấm điểm chéo của {unit}",
            en="{who} recorded the cross-check of {unit}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=(Role.TEAM, *OFFICERS),
                until=_SCORING_OPEN,
                effect=_DECISIONS_KEPT,
            ),
            dated_after=(ScoreSheetSubmittedV3,),
            document=Bilingual("Kết quả chấm chéo", "Cross-check findings"),
        )


class AgreedScore(Value):
    """
    The cluster's score on one criterion: its *points*, or the measured *value* from which they are computed.

    *scorer* names the office outside the cluster that gave the score. A line without points and value is blank.
    """

    criterion: CriterionLabel
    points: Points | None = None
    value: Figure | None = None
    reason: Reason | None = None
    scorer: Name | None = None

    @property
    def is_blank(self) -> bool:
        """Whether the line gives neither points nor a measured value."""
        return self.points is None and self.value is None


class ScoresAgreed(EventData):
    """
    The scores that the cluster agreed on for one unit, if the regulation has ``agreed_scores``.

    They need no registration, self-score or cross-check, and take precedence over a cross-check's findings.
    Points for punctuality are computed, so their criteria can be left out.
    """

    TYPE: ClassVar[str] = "thidua.units.scores-agreed.v1"
    SINCE: ClassVar[int] = 4
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    scores: tuple[AgreedScore, ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="điểm cụm thống nhất",
            vi="{who} ghi điểm cụm thống nhất cho {unit}",
            en="{who} recorded the cluster's agreed scores for {unit}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=OFFICERS,
                until=_SCORING_OPEN,
                effect=_DECISIONS_KEPT,
            ),
            labels={
                "scores": FieldWords(
                    "Điểm cụm thống nhất",
                    "Agreed scores",
                    "Tiêu chí tính theo số liệu thì chỉ cần ghi số liệu. Tiêu chí để trống có thể bổ sung sau, trước khi chốt.",
                    "For a criterion that is computed from a figure, enter only the figure. Blank rows can be added before closing.",
                ),
                "scores/criterion": FieldWords(
                    "Tiêu chí", "Criterion", known="criterion", given=True
                ),
                "scores/scorer": FieldWords("Cơ quan ngoài cụm chấm", "Outside scorer"),
            },
        )


class BonusClaimed(EventData):
    """
    A unit claims bonus points. An officer answers with ``points-adjusted`` under the same *adjustment*.

    Only that answer gives points; zero rejects the claim. For a fixed bonus item, *adjustment* is its code.
    """

    TYPE: ClassVar[str] = "thidua.units.bonus-claimed.v1"
    SINCE: ClassVar[int] = 4
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    adjustment: Slug
    points: Points
    reason: Reason
    evidence: tuple[Sha256, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đề nghị điểm thưởng",
            vi="{unit} đề nghị {points} điểm thưởng: {reason}",
            en="{unit} claimed a bonus of {points}: {reason}",
            remedy=Remedy(
                key=("unit", "adjustment"),
                correctable=True,
                withdrawn_by=(Role.MEMBER,),
                superseded_by=(cls,),
                until=_SCORING_OPEN,
                effect=Bilingual(
                    "Điểm thưởng đã ghi vẫn giữ nguyên. Đề nghị đã rút không cần trả lời.",
                    "A bonus that was already given is kept. A withdrawn claim needs no answer.",
                ),
            ),
            creates="adjustment",
        )


class PointsAdjusted(EventData):
    """The cluster's secretariat gives a unit bonus or penalty points, with the reason."""

    TYPE: ClassVar[str] = "thidua.units.points-adjusted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    adjustment: Slug
    kind: Literal["bonus", "minus"]
    points: Points
    reason: Reason
    evidence: tuple[Sha256, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="điểm thưởng, điểm trừ",
            vi="{who} ghi {kind} {points} cho {unit}: {reason}",
            en="{who} recorded {kind} {points} for {unit}: {reason}",
            remedy=Remedy(
                key=("unit", "adjustment"),
                correctable=True,
                withdrawn_by=OFFICERS,
                superseded_by=(cls,),
                until=_SCORING_OPEN,
                effect=_NEXT_RANKING,
            ),
            creates="adjustment",
            answers=(BonusClaimed,),
            shared_fields=("unit", "adjustment"),
            labels={
                "kind": FieldWords("Loại điểm", "Kind", codes="ground"),
                "points": FieldWords(
                    "Điểm",
                    "Points",
                    "Ví dụ 2 hoặc 0,5. Điểm trừ cũng ghi số dương, không gõ dấu trừ.",
                    "Such as 2 or 0.5. Enter minus points without the minus sign.",
                ),
            },
        )


class ScoreProtested(EventData):
    """A unit protests against its verified points on one criterion."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    protest: Slug
    criterion: CriterionCode
    claimed: Points
    reason: Reason


class ScoreProtestedV2(ScoreProtested):
    """A unit protests against its verified points on one criterion; the criterion code may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v2"
    SINCE: ClassVar[int] = 2
    criterion: CriterionNumber


class ScoreProtestedV3(ScoreProtestedV2):
    """A unit protests against its verified points on one criterion; *evidence* lists supporting files."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v3"
    SINCE: ClassVar[int] = 3
    criterion: CriterionLabel
    evidence: tuple[Sha256, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kiến nghị về điểm",
            vi="{unit} kiến nghị về điểm tiêu chí {criterion}: {reason}",
            en="{unit} protested against its points on {criterion}: {reason}",
            remedy=_PROTEST,
            dated_after=(CrossCheckRecordedV3, ScoresAgreed),
            document=Bilingual("Kiến nghị về điểm", "Protest"),
            creates="protest",
        )


class ProtestResolved(EventData):
    """The decision on a protest; an upheld protest sets the criterion's *points*."""

    TYPE: ClassVar[str] = "thidua.units.protest-resolved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    protest: Slug
    outcome: Literal["upheld", "rejected"]
    points: Points | None = None
    reason: Reason


class ProtestResolvedV2(ProtestResolved):
    """The decision on a protest; if the points are computed from a measured value, it corrects that *value*."""

    TYPE: ClassVar[str] = "thidua.units.protest-resolved.v2"
    SINCE: ClassVar[int] = 4
    value: Figure | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="trả lời kiến nghị",
            vi="{who} trả lời kiến nghị của {unit}: {outcome} – {reason}",
            en="{who} answered the protest of {unit}: {outcome} – {reason}",
            remedy=Remedy(
                key=("unit", "protest"),
                correctable=True,
                withdrawn_by=OFFICERS,
                until=_SCORING_OPEN,
                effect=Bilingual(
                    "Điểm theo trả lời cũ không còn được tính. Sau khi rút lại, kiến nghị cần được trả lời lại.",
                    "The points of the earlier answer no longer count. After a withdrawal, the protest needs a new answer.",
                ),
            ),
            dated_after=(ScoreProtestedV3, AdjustmentProtested),
            answers=(ScoreProtestedV3, AdjustmentProtested),
            shared_fields=("unit", "protest"),
            labels=_CORRECTED_VALUE,
        )


class ScoringClosed(EventData):
    """The cluster's secretariat closes scoring, and the service computes the ranking from the recorded scores."""

    TYPE: ClassVar[str] = "thidua.units.scoring-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    SETTLES: ClassVar[bool] = True
    note: Text | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chốt chấm điểm",
            vi="{who} chốt việc chấm điểm",
            en="{who} closed scoring",
            remedy=Remedy(
                withdrawn_by=AUTHORITY,
                until=YEAR_OPEN,
                effect=Bilingual(
                    "Việc chấm điểm được mở lại. Khi chốt lại, bảng xếp hạng có phiên bản mới và hội nghị phải thông qua lại.",
                    "Scoring is open again. Closing it gives the next version of the ranking, which needs a new approval.",
                ),
            ),
            dated_after=(CrossCheckRecordedV3, ScoresAgreed, ProtestResolvedV2),
        )


class Standing(Value):
    """
    One unit's row in the ranking: total = base + bonus - minus.

    ``rank`` applies every tie-break rule, so units share a rank only if no rule separates them. ``tie`` names
    the rule that separated the unit from the previous one.
    """

    unit: Code
    self_score: Points
    base: Points
    bonus: Points
    minus: Points
    total: Points
    rank: Annotated[int, Field(ge=1)]
    groups: dict[CriterionCode, Points]
    tie: (
        Literal["base", "group", "minus", "women-share", "report-date", "conference", "equal"]
        | None
    ) = None


class RankingConsolidated(DerivedEventData):
    """The ranking, computed by the units service; each score correction produces a new version."""

    TYPE: ClassVar[str] = "thidua.units.ranking-consolidated.v1"
    version: Annotated[int, Field(ge=1)]
    rulebook: Annotated[int, Field(ge=1)]
    rows: tuple[Standing, ...]
    left_out: tuple[Code, ...] = ()


class StandingV2(Standing):
    """One unit's row in the ranking; the criterion code of each group of criteria may look like ``2.1a``."""

    groups: dict[CriterionNumber, Points]
    tie: TieStepV2 | Literal["equal"] | None = None  # type: ignore[assignment]  # a later version knows more steps


class RankingConsolidatedV2(RankingConsolidated):
    """The ranking, computed by the units service; the criterion code of each group of criteria may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.ranking-consolidated.v2"
    SINCE: ClassVar[int] = 2
    rows: tuple[SerializeAsAny[StandingV2], ...]


LeftOutReason = Literal["left", "not-registered", "not-scored"]


class RankingConsolidatedV3(RankingConsolidatedV2):
    """
    The ranking, computed by the units service; *left_out_reasons* says why each other member is not ranked.

    The unit left the cluster or ended before it was scored, did not register, or has no scores.
    """

    TYPE: ClassVar[str] = "thidua.units.ranking-consolidated.v3"
    SINCE: ClassVar[int] = 4
    # Omitted when empty, so that the ranking is published in the oldest version that can hold it.
    left_out_reasons: dict[Code, LeftOutReason] = Field({}, exclude_if=operator.not_)

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tổng hợp xếp hạng",
            vi="Bảng xếp hạng phiên bản {version} được tổng hợp",
            en="Version {version} of the ranking was consolidated",
        )


class RankingRechecked(DerivedEventData):
    """
    The units service found that the facts now give the listed units other points or ranks than the published ranking.

    The ranking is then outdated. An empty list says that it matches the facts again.
    """

    TYPE: ClassVar[str] = "thidua.units.ranking-rechecked.v1"
    SINCE: ClassVar[int] = 4
    version: Annotated[int, Field(ge=1)]
    units: tuple[Code, ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đối chiếu lại bảng xếp hạng",
            vi="Bảng xếp hạng phiên bản {version} được đối chiếu lại với số liệu; đơn vị có kết quả khác: {units}",
            en="Version {version} of the ranking was compared with the facts; units whose result differs: {units}",
        )


class ScoreCorrected(EventData):
    """A unit's verified points on one criterion are corrected after the ranking, with a reason and a reference."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    criterion: CriterionCode
    points: Points
    reason: Reason
    reference: LegalBasis


class ScoreCorrectedV2(ScoreCorrected):
    """A unit's verified points on one criterion are corrected after the ranking; the criterion code may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v2"
    SINCE: ClassVar[int] = 2
    criterion: CriterionNumber


class ScoreCorrectedV3(ScoreCorrectedV2):
    """A unit's verified points on one criterion are corrected after the authority has reopened scoring."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v3"
    SINCE: ClassVar[int] = 3
    criterion: CriterionLabel


class ScoreCorrectedV4(ScoreCorrectedV3):
    """A unit's verified points on one criterion are corrected, with the measured *value* from which they are computed."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v4"
    SINCE: ClassVar[int] = 4
    value: Figure | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đính chính điểm",
            vi="{who} đính chính điểm tiêu chí {criterion} của {unit} thành {points}: {reason}",
            en="{who} corrected the points of {unit} on {criterion} to {points}: {reason}",
            remedy=Remedy(
                key=("unit", "criterion"),
                correctable=True,
                withdrawn_by=OFFICERS,
                until=_SCORING_OPEN,
                effect=_NEXT_RANKING,
            ),
            dated_after=(CrossCheckRecordedV3, ScoresAgreed),
            labels=_CORRECTED_VALUE,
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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kiến nghị về điểm thưởng, điểm trừ",
            vi="{unit} kiến nghị về điểm thưởng, điểm trừ {adjustment}: {reason}",
            en="{unit} protested against the bonus or minus points {adjustment}: {reason}",
            remedy=_PROTEST,
            dated_after=(PointsAdjusted,),
            document=Bilingual("Kiến nghị về điểm thưởng, điểm trừ", "Protest"),
            creates="protest",
            answers=(PointsAdjusted,),
            shared_fields=("unit", "adjustment"),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="duyệt điểm thưởng",
            vi="{who} duyệt {points} điểm thưởng của {unit}",
            en="{who} approved a bonus of {points} for {unit}",
            remedy=Remedy(
                key=("unit", "adjustment"),
                withdrawn_by=OFFICERS,
                until=_SCORING_OPEN,
                effect=Bilingual(
                    "Điểm thưởng phải được duyệt lại hoặc rút lại trước khi chốt chấm điểm.",
                    "The bonus must be approved again or withdrawn before scoring is closed.",
                ),
            ),
            dated_after=(PointsAdjusted,),
            answers=(PointsAdjusted,),
            shared_fields=("unit", "adjustment"),
        )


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


class ScoreReviewedV2(ScoreReviewed):
    """The authority sets a unit's points on one criterion, with the measured *value* from which they are computed."""

    TYPE: ClassVar[str] = "thidua.units.score-reviewed.v2"
    SINCE: ClassVar[int] = 4
    value: Figure | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thẩm định điểm",
            vi="{who} thẩm định, chấm tiêu chí {criterion} của {unit} {points} điểm: {reason}",
            en="{who} reviewed the points of {unit} on {criterion} and set {points}: {reason}",
            remedy=Remedy(
                key=("unit", "criterion"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=YEAR_OPEN,
                effect=_RANKED_AGAIN,
            ),
            labels=_CORRECTED_VALUE,
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="trừ điểm khi thẩm định",
            vi="{who} trừ {points} điểm của {unit}: {reason}",
            en="{who} deducted {points} from the points of {unit}: {reason}",
            remedy=Remedy(
                key=("unit", "deduction"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=YEAR_OPEN,
                effect=_RANKED_AGAIN,
            ),
            creates="deduction",
        )
