"""Events of a cluster's conference and its papers."""

from typing import Annotated, ClassVar, Final

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    Moment,
    Name,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
)
from thidua.contracts.remedy import NOTHING_CHANGES, OFFICERS, UNTIL_YEAR_CLOSED, Bilingual, Remedy
from thidua.contracts.topics.scoring import RankingConsolidatedV3
from thidua.words.field_words import FieldWords

_PRESIDING: Final = (Role.PRESIDING, Role.AUTHORITY)

Version = Annotated[int, Field(ge=1)]


class ConferenceConvened(EventData):
    """The chair convenes a conference, giving its time, place and agenda."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-convened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    starts: Moment
    place: Name
    agenda: tuple[Text, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="triệu tập hội nghị",
            vi="{who} triệu tập hội nghị tại {place}, bắt đầu {starts}",
            en="{who} convened the conference at {place}, beginning {starts}",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                withdrawn_by=OFFICERS,
                until=Bilingual(
                    "Đính chính đến khi kết thúc năm thi đua; rút lại khi hội nghị chưa khai mạc và chưa có phiếu kín đang chuẩn bị.",
                    "Correct it until the year is closed; withdraw it while the conference is not opened and has no secret ballot in preparation.",
                ),
                effect=NOTHING_CHANGES,
            ),
            creates="conference",
            labels={
                "starts": FieldWords(
                    "Bắt đầu", "Starts", "Ví dụ 08:00 21/11/2020.", "Such as 08:00 2020-11-21."
                )
            },
        )


class ConferenceOpened(EventData):
    """A conference opens with the publishing unit presiding; a deputy must give the reason for the chair's absence."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="khai mạc hội nghị",
            vi="{who} khai mạc và chủ trì hội nghị",
            en="{who} opened the conference and presides",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                correctable_since=5,
                withdrawn_by=_PRESIDING,
                superseded_by=(ConferenceAdjourned, ConferenceTakenOver),
                until=Bilingual(
                    "Đính chính (từ bộ quy tắc 5) đến khi kết thúc năm thi đua; rút lại khi hội nghị chưa làm việc gì ngoài điểm danh. Hội nghị họp lại sau khi tạm hoãn thì ghi tạm hoãn lần nữa.",
                    "Correct it (from judge version 5) until the year is closed; withdraw it while the conference has done nothing but record attendance. A resumed conference is adjourned again instead.",
                ),
                effect=Bilingual(
                    "Đính chính bản nhập thay thì đổi được đơn vị chủ trì và ngày họp; các việc nhập thay của ngày đó chuyển theo. Rút lại thì hội nghị trở lại trạng thái đã triệu tập; phải điểm danh lại.",
                    "Correcting a record can change who presided and the date, and that day's recorded acts move along. After a withdrawal, the conference is only convened again, and its attendance list lapses.",
                ),
            ),
        )


class ConferenceAdjourned(EventData):
    """A conference is adjourned, for example for lack of a quorum; it may be opened again."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-adjourned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    reason: Reason
    resumes: Moment | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hoãn hội nghị",
            vi="{who} hoãn hội nghị: {reason}",
            en="{who} adjourned the conference: {reason}",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                withdrawn_by=_PRESIDING,
                superseded_by=(ConferenceOpened,),
                until=Bilingual("Khi hội nghị còn tạm hoãn.", "While the conference is adjourned."),
                effect=Bilingual(
                    "Rút lại thì hội nghị họp tiếp với danh sách điểm danh cũ.",
                    "After a withdrawal, the conference continues with the same attendance.",
                ),
            ),
        )


class ConferenceTakenOver(EventData):
    """
    Another officer takes over presiding at a conference.

    A deputy must give the reason for the chair's absence (TT 07/2019 Art 6(2)); a returning chair needs no
    reason.
    """

    TYPE: ClassVar[str] = "thidua.ballots.conference-taken-over.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thay người chủ trì hội nghị",
            vi="{who} chủ trì hội nghị từ lúc này",
            en="{who} presides over the conference from now on",
            remedy=Remedy(
                key=("conference",),
                superseded_by=(cls,),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Đơn vị đúng nhận lại việc chủ trì; các việc đã làm vẫn có giá trị.",
                    "The right officer takes over again; what was done meanwhile stays valid.",
                ),
            ),
        )


class AttendanceRecorded(EventData):
    """A conference's attendance list (present, remote and absent units); a later list replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.attendance-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    present: tuple[Code, ...]
    remote: tuple[Code, ...] = ()
    absent: tuple[Code, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="điểm danh",
            vi="{who} điểm danh hội nghị: có mặt {present}",
            en="{who} recorded attendance: present {present}",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                superseded_by=(cls,),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Nếu đính chính làm cuộc bỏ phiếu đã kiểm có kết quả khác, cuộc bỏ phiếu đó được đánh dấu cần xem lại. Danh sách mới ghi ngay tại hội nghị chỉ áp dụng từ lúc ghi.",
                    "A correction marks the counted votes that it would change as outdated. A new list made during the conference applies only from then on.",
                ),
            ),
            dated_after=(ConferenceOpened,),
        )


class BoardMember(Value):
    """
    A member of the board that counts paper ballots; *unit* publishes events on the member's behalf.

    The person is identified only by role and by a hash commitment to the name.
    """

    member: Slug
    unit: Code
    head: bool = False
    commitment: Commitment | None = None


class CountingBoardElected(EventData):
    """
    The conference elects the board that counts paper ballots.

    The board has an odd number of members and one head. No member may come from a unit that is running for
    office.
    """

    TYPE: ClassVar[str] = "thidua.ballots.counting-board-elected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    members: Annotated[tuple[BoardMember, ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bầu ban kiểm phiếu",
            vi="Hội nghị bầu ban kiểm phiếu: {members}",
            en="The conference elected the counting board: {members}",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                withdrawn_by=_PRESIDING,
                superseded_by=(cls,),
                until=Bilingual(
                    "Đính chính khi không có cuộc bỏ phiếu đang mở; rút lại khi hội nghị chưa bỏ phiếu giấy.",
                    "Correct it while no ballot is running; withdraw it while the conference has no paper ballot.",
                ),
                effect=Bilingual(
                    "Các lần kiểm phiếu đã ký vẫn có giá trị.",
                    "Counts that are already signed stay valid.",
                ),
            ),
            labels={"members": FieldWords("Ban kiểm phiếu", "Counting board")},
        )


class ScoresAccepted(EventData):
    """The conference accepts a version of the ranking as the basis for its ballots."""

    TYPE: ClassVar[str] = "thidua.ballots.scores-accepted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    SETTLES: ClassVar[bool] = True
    conference: Slug
    ranking: Version

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thông qua kết quả chấm điểm",
            vi="Hội nghị thông qua kết quả chấm điểm theo bảng xếp hạng phiên bản {ranking}",
            en="The conference accepted the scores of ranking version {ranking}",
            remedy=Remedy(
                key=("conference", "ranking"),
                withdrawn_by=_PRESIDING,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi hội nghị chưa bình xét danh hiệu nào theo bảng xếp hạng đó.",
                    "While the conference has not voted or agreed on a title under that ranking.",
                ),
                effect=Bilingual(
                    "Hội nghị phải chấp nhận bảng xếp hạng trước khi bình xét.",
                    "The conference must accept a ranking before it votes on titles.",
                ),
            ),
            dated_after=(ConferenceOpened, RankingConsolidatedV3),
        )


class RankingApproved(EventData):
    """A version of the ranking is approved; a corrected ranking must be approved again."""

    TYPE: ClassVar[str] = "thidua.ballots.ranking-approved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    SETTLES: ClassVar[bool] = True
    conference: Slug | None = None
    ranking: Version

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thông qua xếp hạng",
            vi="{who} thông qua bảng xếp hạng phiên bản {ranking}",
            en="{who} approved version {ranking} of the ranking",
            remedy=Remedy(
                key=("ranking",),
                withdrawn_by=(Role.PRESIDING, *OFFICERS),
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi cụm chưa gửi báo cáo theo bảng xếp hạng đó.",
                    "While no cluster report cites that ranking.",
                ),
                effect=Bilingual(
                    "Bảng xếp hạng phải được thông qua lại.", "The ranking must be approved again."
                ),
            ),
            dated_after=(ConferenceOpened, RankingConsolidatedV3),
        )


class Divergence(Value):
    """
    An award proposal that departs from the ranking.

    The unit in the field *proposed* was preferred to the higher-ranked unit in the field *passed_over*.
    """

    title: Slug
    proposed: Code
    passed_over: Code


class MinutesIssued(EventData):
    """
    A conference's minutes are issued; they must list every proposal that departs from the ranking.

    *document* is the hash of the minutes.
    """

    TYPE: ClassVar[str] = "thidua.ballots.minutes-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    document: Sha256
    divergences: tuple[Divergence, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thông qua biên bản",
            vi="{who} thông qua biên bản hội nghị",
            en="{who} issued the minutes of the conference",
            remedy=Remedy(
                key=("conference",),
                correctable=True,
                withdrawn_by=_PRESIDING,
                superseded_by=(cls,),
                until=UNTIL_YEAR_CLOSED,
                effect=NOTHING_CHANGES,
            ),
            dated_after=(ConferenceOpened,),
            document=Bilingual("Biên bản hội nghị", "Conference minutes"),
        )


class ProceedingsRecorded(EventData):
    """A conference's discussion and conclusions, as its minutes print them; a later event replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.proceedings-recorded.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    discussion: Text | None = None
    conclusions: Text | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi thảo luận và kết luận",
            vi="{who} ghi ý kiến thảo luận và kết luận của hội nghị",
            en="{who} recorded the conference's discussion and conclusions",
            remedy=Remedy(
                key=("conference",),
                superseded_by=(cls,),
                until=UNTIL_YEAR_CLOSED,
                effect=NOTHING_CHANGES,
            ),
        )


class ConferenceClosed(EventData):
    """A conference is closed; none of its ballots may still be open."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    SETTLES: ClassVar[bool] = True
    conference: Slug

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bế mạc hội nghị",
            vi="{who} bế mạc hội nghị",
            en="{who} closed the conference",
            remedy=Remedy(
                key=("conference",),
                withdrawn_by=_PRESIDING,
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Hội nghị họp tiếp; kết quả đã có không thay đổi.",
                    "The conference is open again; its results do not change.",
                ),
            ),
            dated_after=(ConferenceOpened,),
            mending=Bilingual(
                "Hội nghị đã bế mạc thì không mở lại được: việc bỏ phiếu còn dở phải biểu quyết ngoài hội nghị, không dùng được phiếu giấy. Biên bản vẫn gửi được.",
                "A closed conference cannot be reopened: unfinished ballots must be held outside the conference, and not on paper. The minutes can still be sent.",
            ),
        )


class ClusterReportSubmitted(EventData):
    """The chair sends the cluster's report and approved ranking to the authority (TT 07/2019 Art 25(1))."""

    TYPE: ClassVar[str] = "thidua.ballots.cluster-report-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    ranking: Version
    document: Sha256

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gửi báo cáo của cụm",
            vi="{who} gửi báo cáo của cụm và bảng xếp hạng phiên bản {ranking}",
            en="{who} submitted the cluster's report with version {ranking} of the ranking",
            remedy=Remedy(
                correctable=True,
                withdrawn_by=OFFICERS,
                superseded_by=(cls,),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Bản đính chính giữ ngày gửi ban đầu; báo cáo gửi sau khi rút lại được tính theo ngày gửi mới.",
                    "A correction keeps the original date; a report sent after a withdrawal counts from its own date.",
                ),
            ),
            dated_after=(RankingApproved,),
            document=Bilingual("Báo cáo tổng kết", "Cluster report"),
        )
