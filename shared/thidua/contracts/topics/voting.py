"""Events of a ballot, from its opening to its outcome."""

from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Count,
    DerivedEventData,
    EventData,
    Moment,
    Name,
    Reason,
    Role,
    Sha256,
    Share,
    Slug,
    Value,
    Year,
)
from thidua.contracts.remedy import (
    AUTHORITY,
    BALLOT_OPEN,
    NOTHING_CHANGES,
    UNTIL_YEAR_CLOSED,
    Bilingual,
    Remedy,
)
from thidua.contracts.topics.conference import ConferenceOpened, Version
from thidua.words.field_words import FieldWords

_BOARD: Final = (Role.BOARD,)
_NOT_COUNTED: Final = Bilingual("Khi chưa ghi lần kiểm phiếu nào.", "While no count is recorded.")
_LATEST_VOTE: Final = Bilingual(
    "Phiếu sửa lại được tính thay cho phiếu trước.",
    "The corrected vote counts instead of the earlier one.",
)
_STEP_AGAIN: Final = Bilingual(
    "Ban kiểm phiếu thực hiện lại bước này.", "The counting board repeats the step."
)
_RESULT_FALLS: Final = Bilingual(
    "Các đề nghị và kết quả bầu theo đó hết hiệu lực. Quyết định khen thưởng đã ban hành vẫn còn, nhưng được đánh dấu "
    "cần xem lại đến khi cụm đề nghị lại hoặc cơ quan chủ trì thu hồi, rút lại.",
    "The resulting proposals and elected officers lapse. An award already conferred stays, but is flagged as outdated "
    "until the unit is proposed again or the authority revokes or withdraws the award.",
)

Mode = Literal["paper", "roll-call", "secret"]
Answer = Literal["yes", "no", "none"]
Marks = dict[Code, Answer]
"""A voter's answer per nominee; choosing at most k names means marking at most k of them ``yes``."""
CountNumber = Annotated[int, Field(ge=1, le=9)]


class BallotOpened(EventData):
    """
    A question is put to the vote, which freezes its voter roll, rules and nominees.

    *about* is a title's code, ``chair`` or ``deputy``; for an office, *for_year* is the year of office.
    Without *conference*, the ballot is a written one among all members (roll call only). *closes* is required
    for a roll call.
    """

    TYPE: ClassVar[str] = "thidua.ballots.ballot-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    conference: Slug | None = None
    about: Slug
    mode: Mode
    nominees: Annotated[tuple[Code, ...], Field(min_length=1)]
    for_year: Year | None = None
    closes: Moment | None = None
    previous: Slug | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở bỏ phiếu",
            vi="{who} mở bỏ phiếu “{about}” ({mode}) đối với {nominees}",
            en="{who} opened the ballot “{about}” ({mode}) on {nominees}",
            remedy=Remedy(
                key=("ballot",),
                withdrawn_by=AUTHORITY,
                superseded_by=(BallotVoided,),
                until=Bilingual(
                    "Người chủ trì hủy cuộc bỏ phiếu khi chưa đủ số phiếu. Sau đó chỉ cơ quan chủ trì hủy được, bắt đầu từ vòng cuối.",
                    "The presiding unit voids the ballot before the votes are in. Afterwards only the authority annuls it, last round first.",
                ),
                effect=_RESULT_FALLS,
            ),
            dated_after=(ConferenceOpened,),
            creates="ballot",
            labels={
                "closes": FieldWords(
                    "Kết thúc lúc",
                    "Closes at",
                    "Biểu quyết công khai kết thúc đúng giờ này; nếu giơ tay, thư ký phải ghi xong trước đó. Phiếu giấy: để trống cũng được.",
                    "A roll call ends at this hour; a show of hands has to be recorded before. Not needed for paper ballots.",
                ),
                "mode": FieldWords(
                    "Cách bỏ phiếu",
                    "Mode of voting",
                    "Phiếu giấy: bầu ban kiểm phiếu trước. Công khai: từng đơn vị ký bằng khóa của mình, trên điện thoại cũng được, hoặc giơ tay nếu quy chế cho phép.",
                    "Paper needs a counting board first. In a roll call each unit signs with its own key, also on a phone, or raises a hand where the rulebook allows.",
                    codes="mode",
                ),
            },
        )


class RollFrozen(DerivedEventData):
    """The voter roll, quorum and number of places of a ballot, fixed when the ballot opens."""

    TYPE: ClassVar[str] = "thidua.ballots.roll-frozen.v1"
    ballot: Slug
    rulebook: Version
    roll: tuple[Code, ...]
    quorum: Count
    places: Count
    round: Annotated[int, Field(ge=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chốt danh sách biểu quyết",
            vi="Danh sách biểu quyết về {ballot} được chốt: {roll}",
            en="The roll of the ballot {ballot} was fixed: {roll}",
        )


class BallotExtended(EventData):
    """An open ballot's closing time is postponed; the rulebook limits the number of extensions."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-extended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    closes: Moment
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gia hạn bỏ phiếu",
            vi="{who} gia hạn bỏ phiếu {ballot} đến {closes}: {reason}",
            en="{who} extended the ballot {ballot} to {closes}: {reason}",
            remedy=Remedy(
                key=("ballot",),
                correctable=True,
                superseded_by=(BallotVoided,),
                until=Bilingual(
                    "Khi cuộc bỏ phiếu còn mở và chưa đủ số đơn vị tham gia.",
                    "While the ballot is open and has no quorum.",
                ),
                effect=Bilingual(
                    "Hạn mới được áp dụng và không tính thêm một lần gia hạn.",
                    "The new closing time applies and is not counted as another extension.",
                ),
            ),
        )


class BallotVoided(EventData):
    """A ballot is voided, by the presiding unit with a reason or by the service if there is no quorum at closing."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-voided.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY, Role.SERVICE)
    ballot: Slug
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hủy bỏ phiếu",
            vi="Việc bỏ phiếu {ballot} bị hủy: {reason}",
            en="The ballot {ballot} is void: {reason}",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(BallotOpened,),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Mở cuộc bỏ phiếu mới; phiếu của cuộc đã hủy không được tính.",
                    "A new ballot is opened; the votes of the voided one do not count.",
                ),
            ),
        )


class VoteCast(EventData):
    """
    A member's vote in an open (roll-call) ballot.

    If the member votes more than once, the rulebook's ``repeat`` setting selects the vote that counts.
    """

    TYPE: ClassVar[str] = "thidua.ballots.vote-cast.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    marks: Marks

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="biểu quyết",
            vi="{who} biểu quyết về {ballot}",
            en="{who} voted in the ballot {ballot}",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(VoteCorrected,),
                until=BALLOT_OPEN,
                effect=_LATEST_VOTE,
            ),
            mending=Bilingual(
                "Thay đổi được cho đến khi cuộc bỏ phiếu kết thúc, có nêu lý do.",
                "It can be changed, with a reason, until the ballot closes.",
            ),
        )


class VoteCorrected(EventData):
    """A member replaces its own vote before closing and gives a reason; the replaced vote stays visible."""

    TYPE: ClassVar[str] = "thidua.ballots.vote-corrected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    marks: Marks
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thay đổi biểu quyết",
            vi="{who} thay đổi biểu quyết của mình về {ballot}: {reason}",
            en="{who} corrected its vote in the ballot {ballot}: {reason}",
            remedy=Remedy(
                key=("ballot",), superseded_by=(cls,), until=BALLOT_OPEN, effect=_LATEST_VOTE
            ),
        )


class HandsRecorded(EventData):
    """
    A show of hands (*biểu quyết giơ tay*) in a roll-call ballot at a conference, recorded by the secretary.

    It is allowed only for questions listed in the rulebook's ``by_hands``. *voters* lists the participants;
    *yes* and *no* list, for each nominee, those who voted for or against. Until the ballot closes, a member
    may override its recorded hand by casting its own vote, and a later record with a *reason* replaces this
    one.
    """

    TYPE: ClassVar[str] = "thidua.ballots.hands-recorded.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    ballot: Slug
    voters: Annotated[tuple[Code, ...], Field(min_length=1)]
    yes: dict[Code, tuple[Code, ...]] = {}
    no: dict[Code, tuple[Code, ...]] = {}
    reason: Reason | None = None

    def votes(self) -> dict[str, Marks]:
        """Return each voter's marks, omitting nominees for whom the voter raised no hand."""
        return {
            voter: {
                **{nominee: "yes" for nominee, hands in self.yes.items() if voter in hands},
                **{nominee: "no" for nominee, hands in self.no.items() if voter in hands},
            }
            for voter in self.voters
        }

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi biểu quyết giơ tay",
            vi="{who} ghi biểu quyết giơ tay về {ballot} của {voters}",
            en="{who} recorded the show of hands of {voters} in the ballot {ballot}",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(cls, VoteCorrected),
                until=BALLOT_OPEN,
                effect=_LATEST_VOTE,
            ),
            mending=Bilingual(
                "Ghi lại được, có nêu lý do, cho đến khi cuộc bỏ phiếu kết thúc. Đến lúc đó mỗi đơn vị cũng tự thay đổi được biểu quyết của mình.",
                "It can be recorded again, with a reason, until the ballot closes. Until then each unit can also change its own vote.",
            ),
            labels={
                "voters": FieldWords(
                    "Đơn vị tham gia biểu quyết giơ tay",
                    "Units that take part by hand",
                    "Đơn vị tham gia mà không giơ tay được ghi là không có ý kiến.",
                    "A unit that takes part but raises no hand is recorded as having no opinion.",
                    known="unit",
                ),
                "yes": FieldWords("Giơ tay tán thành", "Hands for", known="unit"),
                "no": FieldWords("Giơ tay không tán thành", "Hands against", known="unit"),
            },
        )


class RollCallClosed(EventData):
    """
    The presiding unit closes a conference's roll call before its closing time.

    Every attending unit must have answered, and one that attends remotely must have signed its own vote. Thirty
    seconds must have passed since the last vote, record of hands or change to who attends or presides.
    """

    TYPE: ClassVar[str] = "thidua.ballots.roll-call-closed.v1"
    SINCE: ClassVar[int] = 7
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    SETTLES: ClassVar[bool] = True
    ballot: Slug

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kết thúc biểu quyết trước giờ",
            vi="{who} kết thúc biểu quyết về {ballot} khi mọi đơn vị dự họp đã có ý kiến",
            en="{who} closed the roll call {ballot} after everybody present had answered",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(BallotOpened,),
                until=Bilingual(
                    "Cơ quan chủ trì hủy kết quả để bỏ phiếu lại, đến khi kết thúc năm thi đua.",
                    "Until the year is closed, the authority can annul the ballot so that it can be held again.",
                ),
                effect=_RESULT_FALLS,
            ),
        )


class WrittenOpinionReceived(EventData):
    """
    An absent member's written opinion on a ballot; *document* is the hash of the scan.

    It counts if the rulebook allows written opinions and it arrives before the box is opened or the roll call
    closes. Later opinions are recorded but not counted.
    """

    TYPE: ClassVar[str] = "thidua.ballots.written-opinion-received.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY, Role.MEMBER)
    ballot: Slug
    member: Code
    document: Sha256
    marks: Marks

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="nhận ý kiến bằng văn bản",
            vi="Nhận ý kiến bằng văn bản của {member} về {ballot}",
            en="The written opinion of {member} for the ballot {ballot} was received",
            remedy=Remedy(
                key=("ballot", "member"),
                correctable=True,
                withdrawn_by=(Role.MEMBER, Role.PRESIDING, Role.CHAIR, Role.DEPUTY),
                until=Bilingual(
                    "Đến khi mở hòm phiếu hoặc kết thúc bỏ phiếu. Ý kiến do đơn vị tự gửi thì chỉ đơn vị đó sửa được.",
                    "Until the box is opened or the ballot closes. An opinion that a member published itself is changed only by that member.",
                ),
                effect=Bilingual(
                    "Chỉ ý kiến còn hiệu lực được tính.", "Only the opinion in force is counted."
                ),
            ),
            labels={"member": FieldWords("Đơn vị gửi ý kiến", "Whose opinion", known="unit")},
        )


class SlipsIssued(EventData):
    """The counting board issues paper ballots: the number prepared, the recipients, and the number unused and destroyed."""

    TYPE: ClassVar[str] = "thidua.ballots.slips-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    prepared: Count
    issued_to: tuple[Code, ...]
    unused: Count

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="phát phiếu",
            vi="Ban kiểm phiếu phát phiếu {ballot} cho {issued_to}",
            en="The counting board issued slips of {ballot} to {issued_to}",
            remedy=Remedy(
                key=("ballot",),
                correctable=True,
                withdrawn_by=_BOARD,
                until=Bilingual(
                    "Đính chính khi chưa có lần kiểm phiếu nào còn hiệu lực; rút lại khi chưa niêm phong hòm phiếu.",
                    "Correct it while no count is in force; withdraw it while the box is not sealed.",
                ),
                effect=Bilingual(
                    "Các lần kiểm phiếu phải khớp với số phiếu phát ra đã sửa.",
                    "Counts must match the corrected number of slips.",
                ),
            ),
        )


class BoxSealed(EventData):
    """The counting board has shown the empty ballot box and sealed it."""

    TYPE: ClassVar[str] = "thidua.ballots.box-sealed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    SETTLES: ClassVar[bool] = True
    ballot: Slug

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="niêm phong hòm phiếu",
            vi="Hòm phiếu {ballot} được niêm phong",
            en="The box of the ballot {ballot} was sealed",
            remedy=Remedy(
                key=("ballot",),
                withdrawn_by=_BOARD,
                until=Bilingual("Khi chưa mở hòm phiếu.", "While the box is not opened."),
                effect=_STEP_AGAIN,
            ),
        )


class BoxOpened(EventData):
    """The counting board opens the ballot box, which ends voting; no count is accepted before this."""

    TYPE: ClassVar[str] = "thidua.ballots.box-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở hòm phiếu",
            vi="Hòm phiếu {ballot} được mở để kiểm phiếu",
            en="The box of the ballot {ballot} was opened for counting",
            remedy=Remedy(
                key=("ballot",), withdrawn_by=_BOARD, until=_NOT_COUNTED, effect=_STEP_AGAIN
            ),
        )


class Answers(Value):
    """The numbers of yes, no and blank votes for one nominee."""

    yes: Count
    no: Count = 0
    none: Count = 0


InvalidReason = Literal[
    "not-issued", "too-many", "off-list", "marked", "unreadable", "blank", "unclear"
]


class CountRecorded(EventData):
    """
    One count of the paper ballots by members of the counting board.

    Two counts by different members are required, and a third if they differ. *replaces* is the number of the
    count that this one corrects. The figures (issued, returned, valid, invalid, marks) are checked against
    counting rules P1-P8.
    """

    TYPE: ClassVar[str] = "thidua.ballots.count-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    counters: Annotated[tuple[Slug, ...], Field(min_length=1)]
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    marks: dict[Code, Answers]
    replaces: CountNumber | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi kết quả kiểm phiếu",
            vi="Ban kiểm phiếu ghi kết quả kiểm phiếu {ballot}, lần kiểm {count}: phát {issued}, thu {returned}, hợp lệ {valid}",
            en="The counting board recorded count {count} of {ballot}: issued {issued}, returned {returned}, valid {valid}",
            remedy=Remedy(
                key=("ballot", "count"),
                withdrawn_by=_BOARD,
                superseded_by=(cls,),
                until=BALLOT_OPEN,
                effect=Bilingual(
                    "Các chữ ký của lần kiểm đó hết giá trị; lần kiểm mới mang số khác.",
                    "The count's signatures lapse, and a new count takes another number.",
                ),
            ),
            labels={
                "marks": FieldWords(
                    "Số phiếu của từng đơn vị", "Votes for each nominee", known="unit"
                )
            },
        )


class CountSigned(EventData):
    """A member of the counting board signs one count of the paper ballots; the field *count* is that count's number."""

    TYPE: ClassVar[str] = "thidua.ballots.count-signed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    member: Slug

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ký biên bản kiểm phiếu",
            vi="{who} ký biên bản kiểm phiếu {ballot}, lần kiểm {count}",
            en="{who} signed count {count} of {ballot} as board member {member}",
            remedy=Remedy(
                key=("ballot", "count", "member"),
                withdrawn_by=_BOARD,
                until=BALLOT_OPEN,
                effect=Bilingual("Chữ ký không còn được tính.", "The signature no longer counts."),
            ),
            answers=(CountRecorded,),
            shared_fields=("ballot", "count"),
        )


class CountDisputed(EventData):
    """A member of the counting board refuses to sign a count and gives the reason."""

    TYPE: ClassVar[str] = "thidua.ballots.count-disputed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    member: Slug
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="không ký biên bản kiểm phiếu",
            vi="{who} không ký biên bản kiểm phiếu {ballot}, lần kiểm {count}: {reason}",
            en="{who} disputed count {count} of {ballot} as board member {member}: {reason}",
            remedy=Remedy(
                key=("ballot", "count", "member"),
                correctable=True,
                withdrawn_by=_BOARD,
                until=BALLOT_OPEN,
                effect=NOTHING_CHANGES,
            ),
            answers=(CountRecorded,),
            shared_fields=("ballot", "count"),
        )


class VoteRecorded(EventData):
    """
    The count of a vote that a conference has already taken, by show of hands or on paper.

    The service opens, closes and decides the ballot in one step, under the usual rules. The nominees are the
    keys of *marks*, and *issued* is the number of units that took part. A show of hands is allowed only for
    the questions in the rulebook's ``by_hands``. A paper ballot cites its signed counting record, by number
    and date (*record*), by the hash of its scan (*document*), or both.
    """

    TYPE: ClassVar[str] = "thidua.ballots.vote-recorded.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    ballot: Slug
    conference: Slug
    about: Slug
    method: Literal["hands", "paper"]
    for_year: Year | None = None
    previous: Slug | None = None
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    marks: Annotated[dict[Code, Answers], Field(min_length=1)]
    record: Name | None = None
    document: Sha256 | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi kết quả biểu quyết",
            vi="{who} ghi số phiếu về “{about}” ({method}) đối với {marks}",
            en="{who} recorded the count on “{about}” ({method}) for {marks}",
            remedy=Remedy(
                key=("ballot",),
                correctable=True,
                correctable_since=5,
                until=Bilingual(
                    "Chỉ đính chính được số và bản chụp của biên bản kiểm phiếu (từ bộ quy tắc 5), đến khi kết thúc năm thi đua.",
                    "Only the counting record's number and scan can be corrected (from judge version 5), until the year is closed.",
                ),
                effect=Bilingual(
                    "Kết quả không đổi. Nếu số phiếu sai, cơ quan chủ trì hủy cuộc bỏ phiếu (rút lại việc mở bỏ phiếu), rồi cụm ghi lại số phiếu đúng. Sau khi khai lỗi đánh máy, cơ quan chủ trì đính chính được số phiếu không làm đổi kết quả.",
                    "The result stays. If the count is wrong, the authority annuls the ballot by withdrawing its opening, and the right count is then recorded. After stating a typing error, it can instead correct a count that gives the same result.",
                ),
            ),
            dated_after=(ConferenceOpened,),
            labels={"marks": FieldWords("Số phiếu của từng đơn vị", "Votes of each nominee")},
        )


class BallotClosed(DerivedEventData):
    """A ballot closes because its deadline passed, everyone voted or the count was signed; no later vote counts."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-closed.v1"
    ballot: Slug
    reason: Literal["deadline", "all-voted", "counted"]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kết thúc bỏ phiếu",
            vi="Việc bỏ phiếu {ballot} kết thúc: {reason}",
            en="The ballot {ballot} closed: {reason}",
        )


class TallyPublished(DerivedEventData):
    """The tally of a closed ballot; ``written`` opinions are included in ``returned`` and ``valid``."""

    TYPE: ClassVar[str] = "thidua.ballots.tally-published.v1"
    ballot: Slug
    mode: Mode
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    written: Count
    marks: dict[Code, Answers]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="công bố kết quả kiểm phiếu",
            vi="Kết quả bỏ phiếu {ballot}: {returned} phiếu, hợp lệ {valid}",
            en="The tally of {ballot}: issued {issued}, returned {returned}, valid {valid}",
        )


class RevoteOrdered(DerivedEventData):
    """A ballot needs another round, with the nominees, the number of places and the reason."""

    TYPE: ClassVar[str] = "thidua.ballots.revote-ordered.v1"
    ballot: Slug
    among: Annotated[tuple[Code, ...], Field(min_length=1)]
    places: Count
    round: Annotated[int, Field(ge=2)]
    reason: Literal["tie", "too-few"]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bỏ phiếu lại",
            vi="{ballot}: phải bỏ phiếu vòng {round} giữa {among}: {reason}",
            en="The ballot {ballot} needs round {round} among {among}: {reason}",
        )


class OutcomeDecided(DerivedEventData):
    """
    The outcome of a ballot under the rules that were frozen when it opened.

    ``needed`` is the threshold, in votes out of ``base``. ``reached`` lists every nominee that met it.
    ``passed`` lists the winners, at most one per place, ordered by votes and then by ranking. ``next`` is
    ``done``, a further round, or ``empty`` if places stay unfilled.
    """

    TYPE: ClassVar[str] = "thidua.ballots.outcome-decided.v1"
    ballot: Slug
    about: Slug
    rulebook: Version
    round: Annotated[int, Field(ge=1)]
    members: Count
    participants: Count
    quorum: Count
    base_of: Literal["members", "present", "valid"]
    base: Count
    share: Share
    needed: Count
    places: Count
    votes: dict[Code, Count]
    reached: tuple[Code, ...]
    passed: tuple[Code, ...]
    tie_by: Literal["ranking"] | None = None
    next: Literal["done", "revote", "second-round", "empty"]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kết quả bỏ phiếu",
            vi="Kết quả {ballot}: cần {needed} phiếu, đạt: {passed}",
            en="The ballot {ballot}: {needed} votes needed, passed: {passed}",
        )


class TieLeftOpen(DerivedEventData):
    """
    A ballot ends in a tie: more units have equal votes and equal rank than there are places to fill.

    None of the tied units has won yet. The field *left_to* is the rulebook's last tie-break rule, which
    decides the tie; without it the places stay empty.
    """

    TYPE: ClassVar[str] = "thidua.ballots.tie-left-open.v1"
    SINCE: ClassVar[int] = 2
    ballot: Slug
    among: Annotated[tuple[Code, ...], Field(min_length=2)]
    places: Annotated[int, Field(ge=1)]
    left_to: Literal["conference", "lots"] | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bằng phiếu, chưa phân định",
            vi="{ballot}: {among} bằng phiếu và đồng hạng, còn {places} vị trí chưa phân định",
            en="The ballot {ballot}: {among} are equal in votes and rank, {places} places are left open",
        )


class TieDecided(EventData):
    """
    The resolution of a tied ballot: the units that pass, in order, and the reason.

    *conference* is the conference that decided. If it is omitted, the chair and deputy decided, which is
    allowed only if neither is among the tied units and no lots are to be drawn.
    """

    TYPE: ClassVar[str] = "thidua.ballots.tie-decided.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    conference: Slug | None = None
    chosen: Annotated[tuple[Code, ...], Field(min_length=1)]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quyết định khi bằng phiếu",
            vi="{ballot}, các đơn vị bằng phiếu: chọn {chosen}; cách quyết định: {reason}",
            en="The tie of the ballot {ballot}: {chosen} chosen; how it was decided: {reason}",
            remedy=Remedy(
                key=("ballot",),
                withdrawn_by=AUTHORITY,
                until=UNTIL_YEAR_CLOSED,
                effect=_RESULT_FALLS,
            ),
        )


class TitleAgreed(EventData):
    """
    The conference agrees by consent, without a ballot, to propose units for a title (*thống nhất đề nghị*).

    This is allowed only for titles in the cluster organisation's ``by_consent``. The proposals are recorded
    under the name *ballot*, which no actual ballot may have.
    """

    TYPE: ClassVar[str] = "thidua.ballots.title-agreed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    ballot: Slug
    title: Slug
    units: Annotated[tuple[Code, ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thống nhất đề nghị, không bỏ phiếu",
            vi="Hội nghị thống nhất đề nghị tặng {units} “{title}”, không bỏ phiếu",
            en="The conference agreed without a ballot to propose {units} for “{title}”",
            remedy=Remedy(
                key=("ballot",),
                withdrawn_by=AUTHORITY,
                until=UNTIL_YEAR_CLOSED,
                effect=_RESULT_FALLS,
            ),
            dated_after=(ConferenceOpened,),
            labels={"units": FieldWords("Đề nghị tặng", "Proposed", known="unit")},
        )


class ProposalRecorded(DerivedEventData):
    """
    The cluster proposes a unit for a title; it becomes an award only through the authority's decision.

    *order* is the proposal's position among those for the title; units with equal votes and rank share a
    position.
    """

    TYPE: ClassVar[str] = "thidua.ballots.proposal-recorded.v1"
    title: Slug
    unit: Code
    order: Annotated[int, Field(ge=1)]
    ballot: Slug
    votes: Count
    against_ranking: bool

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đề nghị khen thưởng",
            vi="Cụm đề nghị tặng {unit} “{title}” ({votes} phiếu)",
            en="The cluster proposes {unit} for “{title}” ({votes} votes)",
        )


RecheckCause = Literal[
    "ranking", "eligibility", "quota", "rules", "attendance", "membership", "reward"
]


class BallotFigures(Value):
    """The figures of a decided ballot that follow from the rules, the members and the attendance."""

    roll: tuple[Code, ...]
    issued: Count
    outcome: OutcomeDecided


class ResultRechecked(DerivedEventData):
    """
    The ballots service compared a vote, a proposal or an award with the one that the facts now give.

    *name* is the ballot or the title. With a *cause*, the result is outdated and keeps its published figures.
    Without one it is current, and *figures* or *proposal* hold what the facts give, such as the votes needed.
    """

    TYPE: ClassVar[str] = "thidua.ballots.result-rechecked.v1"
    SINCE: ClassVar[int] = 5
    kind: Literal["ballot", "proposal", "award"]
    name: Slug
    unit: Code | None = None
    cause: RecheckCause | None = None
    figures: BallotFigures | None = None
    proposal: ProposalRecorded | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đối chiếu lại kết quả",
            vi="Kết quả “{name}” được đối chiếu lại với số liệu hiện tại",
            en="The result “{name}” was compared with the present facts",
            labels={
                "kind": FieldWords("Loại kết quả", "Kind of result", codes="outdated result"),
                "name": FieldWords("Cuộc bỏ phiếu hoặc danh hiệu", "Ballot or title"),
                "cause": FieldWords(
                    "Lý do cần xem lại", "Why it is outdated", codes="outdated cause"
                ),
                "figures": FieldWords("Số liệu của cuộc bỏ phiếu", "Figures of the ballot"),
                "outcome": FieldWords("Kết quả bỏ phiếu", "Outcome"),
                "proposal": FieldWords("Đề nghị khen thưởng", "Proposal"),
            },
        )
