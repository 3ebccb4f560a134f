"""The rules for correcting or withdrawing each event type of the ballots service."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import secret_ballots as s
from thidua.contracts.base import Role
from thidua.contracts.remedies.remedy import Bilingual, NoRemedy, Remedy

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.contracts.base import EventData

_AUTHORITY: Final = (Role.AUTHORITY,)
_PRESIDING: Final = (Role.PRESIDING, Role.AUTHORITY)
_OFFICERS: Final = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
_MEMBER: Final = (Role.MEMBER, Role.AUTHORITY)
_BOARD: Final = (Role.BOARD,)

# fmt: off
_ALWAYS: Final = Bilingual("Bất cứ lúc nào, kể cả sau khi kết thúc năm thi đua.", "At any time, even after the year is closed.")
_YEAR_OPEN: Final = Bilingual("Đến khi kết thúc năm thi đua.", "Until the year is closed.")
_BALLOT_OPEN: Final = Bilingual(
    "Đến khi cuộc bỏ phiếu kết thúc; sau đó cơ quan chủ trì phải hủy kết quả để bỏ phiếu lại.",
    "Until the ballot closes; afterwards the authority must annul the ballot so that it can be held again.",
)
_NOT_APPRAISED: Final = Bilingual(
    "Khi hồ sơ chưa được thẩm định, hoặc kết quả thẩm định đã được rút lại.",
    "While the dossier is not appraised, or after the appraisal is withdrawn.",
)
_NOT_COUNTED: Final = Bilingual("Khi chưa ghi lần kiểm phiếu nào.", "While no count is recorded.")
_NO_EFFECT: Final = Bilingual("Không kết quả nào thay đổi.", "No result changes.")
_LATEST_VOTE: Final = Bilingual("Phiếu sửa lại được tính thay cho phiếu trước.", "The corrected vote counts instead of the earlier one.")
_STEP_AGAIN: Final = Bilingual("Ban kiểm phiếu thực hiện lại bước này.", "The counting board repeats the step.")
_RESULT_FALLS: Final = Bilingual(
    "Các đề nghị và kết quả bầu theo đó hết hiệu lực. Quyết định khen thưởng đã ban hành vẫn còn, nhưng được đánh dấu "
    "cần xem lại đến khi cụm đề nghị lại hoặc cơ quan chủ trì thu hồi, rút lại.",
    "The resulting proposals and elected officers lapse. An award already conferred stays, but is flagged as outdated "
    "until the unit is proposed again or the authority revokes or withdraws the award.",
)
_RESTORED: Final = Bilingual(
    "Rút lại thì quyết định khen thưởng ban đầu có hiệu lực trở lại.", "A withdrawal puts the original award back in force."
)
_QUOTA_HAS_ROOM: Final = Bilingual(
    "Bất cứ lúc nào; chỉ rút lại được khi chỉ tiêu khen thưởng vẫn còn.", "At any time; a withdrawal needs a free place in the quota."
)
_KEY_STEP: Final = NoRemedy(Bilingual(
    "Bước mật mã này do máy tính ra và được kiểm chứng khi ghi; các bước sau dựa vào nó. Nếu có sai sót, hủy cuộc bỏ phiếu và chuẩn bị lại.",
    "This cryptographic step is computed, verified when recorded, and later steps build on it. To start again, void the ballot and draft a new one.",
))

_CONFERENCES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    b.ConferenceConvened: Remedy(
        key=("conference",), correctable=True, withdrawn_by=_OFFICERS,
        until=Bilingual(
            "Đính chính đến khi kết thúc năm thi đua; rút lại khi hội nghị chưa khai mạc và chưa có phiếu kín đang chuẩn bị.",
            "Correct it until the year is closed; withdraw it while the conference is not opened and has no secret ballot in preparation.",
        ),
        effect=_NO_EFFECT,
    ),
    b.ConferenceOpened: Remedy(
        key=("conference",), withdrawn_by=_PRESIDING, superseded_by=(b.ConferenceAdjourned, b.ConferenceTakenOver),
        until=Bilingual(
            "Khi hội nghị chưa làm việc gì ngoài điểm danh. Hội nghị họp lại sau khi tạm hoãn thì ghi tạm hoãn lần nữa.",
            "While the conference has done nothing but record attendance. A resumed conference is adjourned again instead.",
        ),
        effect=Bilingual("Hội nghị trở lại trạng thái đã triệu tập; phải điểm danh lại.", "The conference is only convened again, and its attendance list lapses."),
    ),
    b.ConferenceAdjourned: Remedy(
        key=("conference",), correctable=True, withdrawn_by=_PRESIDING, superseded_by=(b.ConferenceOpened,),
        until=Bilingual("Khi hội nghị còn tạm hoãn.", "While the conference is adjourned."),
        effect=Bilingual("Rút lại thì hội nghị họp tiếp với danh sách điểm danh cũ.", "After a withdrawal, the conference continues with the same attendance."),
    ),
    b.ConferenceTakenOver: Remedy(
        key=("conference",), superseded_by=(b.ConferenceTakenOver,), until=_YEAR_OPEN,
        effect=Bilingual("Đơn vị đúng nhận lại việc chủ trì; các việc đã làm vẫn có giá trị.", "The right officer takes over again; what was done meanwhile stays valid."),
    ),
    b.AttendanceRecorded: Remedy(
        key=("conference",), correctable=True, superseded_by=(b.AttendanceRecorded,), until=_YEAR_OPEN,
        effect=Bilingual("Kết quả các cuộc bỏ phiếu đã kiểm không thay đổi.", "Ballots that are already counted keep their results."),
    ),
    b.CountingBoardElected: Remedy(
        key=("conference",), correctable=True, withdrawn_by=_PRESIDING, superseded_by=(b.CountingBoardElected,),
        until=Bilingual(
            "Đính chính khi không có cuộc bỏ phiếu đang mở; rút lại khi hội nghị chưa bỏ phiếu giấy.",
            "Correct it while no ballot is running; withdraw it while the conference has no paper ballot.",
        ),
        effect=Bilingual("Các lần kiểm phiếu đã ký vẫn có giá trị.", "Counts that are already signed stay valid."),
    ),
    b.ScoresAccepted: Remedy(
        key=("conference", "ranking"), withdrawn_by=_PRESIDING, superseded_by=(b.ScoresAccepted,),
        until=Bilingual("Khi hội nghị chưa bình xét danh hiệu nào theo bảng xếp hạng đó.", "While the conference has not voted or agreed on a title under that ranking."),
        effect=Bilingual("Hội nghị phải chấp nhận bảng xếp hạng trước khi bình xét.", "The conference must accept a ranking before it votes on titles."),
    ),
    b.RankingApproved: Remedy(
        key=("ranking",), withdrawn_by=(Role.PRESIDING, *_OFFICERS), superseded_by=(b.RankingApproved,),
        until=Bilingual("Khi cụm chưa gửi báo cáo theo bảng xếp hạng đó.", "While no cluster report cites that ranking."),
        effect=Bilingual("Bảng xếp hạng phải được thông qua lại.", "The ranking must be approved again."),
    ),
    b.MinutesIssued: Remedy(
        key=("conference",), correctable=True, withdrawn_by=_PRESIDING, superseded_by=(b.MinutesIssued,),
        until=_YEAR_OPEN, effect=_NO_EFFECT,
    ),
    b.ProceedingsRecorded: Remedy(key=("conference",), superseded_by=(b.ProceedingsRecorded,), until=_YEAR_OPEN, effect=_NO_EFFECT),
    b.ConferenceClosed: Remedy(
        key=("conference",), withdrawn_by=_PRESIDING, until=_YEAR_OPEN,
        effect=Bilingual("Hội nghị họp tiếp; kết quả đã có không thay đổi.", "The conference is open again; its results do not change."),
    ),
    b.ClusterReportSubmitted: Remedy(
        correctable=True, withdrawn_by=_OFFICERS, superseded_by=(b.ClusterReportSubmitted,), until=_YEAR_OPEN,
        effect=Bilingual(
            "Bản đính chính giữ ngày gửi ban đầu; báo cáo gửi sau khi rút lại được tính theo ngày gửi mới.",
            "A correction keeps the original date; a report sent after a withdrawal counts from its own date.",
        ),
    ),
}

_BALLOTS: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    b.NominationSubmitted: Remedy(
        key=("about", "nominee", "for_year"), correctable=True, withdrawn_by=(Role.MEMBER, Role.PRESIDING, *_OFFICERS), until=_YEAR_OPEN,
        effect=Bilingual("Danh sách của cuộc bỏ phiếu đã mở không thay đổi.", "A ballot that is already opened keeps its nominees."),
    ),
    b.BallotOpened: Remedy(
        key=("ballot",), withdrawn_by=_AUTHORITY, superseded_by=(b.BallotVoided,),
        until=Bilingual(
            "Người chủ trì hủy cuộc bỏ phiếu khi chưa đủ số phiếu. Sau đó chỉ cơ quan chủ trì hủy được, bắt đầu từ vòng cuối.",
            "The presiding unit voids the ballot before the votes are in. Afterwards only the authority annuls it, last round first.",
        ),
        effect=_RESULT_FALLS,
    ),
    b.BallotExtended: Remedy(
        key=("ballot",), correctable=True, superseded_by=(b.BallotVoided,),
        until=Bilingual("Khi cuộc bỏ phiếu còn mở và chưa đủ số đơn vị tham gia.", "While the ballot is open and has no quorum."),
        effect=Bilingual("Hạn mới được áp dụng và không tính thêm một lần gia hạn.", "The new closing time applies and is not counted as another extension."),
    ),
    b.BallotVoided: Remedy(
        key=("ballot",), superseded_by=(b.BallotOpened,), until=_YEAR_OPEN,
        effect=Bilingual("Mở cuộc bỏ phiếu mới; phiếu của cuộc đã hủy không được tính.", "A new ballot is opened; the votes of the voided one do not count."),
    ),
    b.VoteCast: Remedy(key=("ballot",), superseded_by=(b.VoteCorrected,), until=_BALLOT_OPEN, effect=_LATEST_VOTE),
    b.VoteCorrected: Remedy(key=("ballot",), superseded_by=(b.VoteCorrected,), until=_BALLOT_OPEN, effect=_LATEST_VOTE),
    b.HandsRecorded: Remedy(key=("ballot",), superseded_by=(b.HandsRecorded, b.VoteCorrected), until=_BALLOT_OPEN, effect=_LATEST_VOTE),
    b.WrittenOpinionReceived: Remedy(
        key=("ballot", "member"), correctable=True, withdrawn_by=(Role.MEMBER, Role.PRESIDING, Role.CHAIR, Role.DEPUTY),
        until=Bilingual(
            "Đến khi mở hòm phiếu hoặc kết thúc bỏ phiếu. Ý kiến do đơn vị tự gửi thì chỉ đơn vị đó sửa được.",
            "Until the box is opened or the ballot closes. An opinion that a member published itself is changed only by that member.",
        ),
        effect=Bilingual("Chỉ ý kiến còn hiệu lực được tính.", "Only the opinion in force is counted."),
    ),
    b.SlipsIssued: Remedy(
        key=("ballot",), correctable=True, withdrawn_by=_BOARD,
        until=Bilingual(
            "Đính chính khi chưa có lần kiểm phiếu nào còn hiệu lực; rút lại khi chưa niêm phong hòm phiếu.",
            "Correct it while no count is in force; withdraw it while the box is not sealed.",
        ),
        effect=Bilingual("Các lần kiểm phiếu phải khớp với số phiếu phát ra đã sửa.", "Counts must match the corrected number of slips."),
    ),
    b.BoxSealed: Remedy(
        key=("ballot",), withdrawn_by=_BOARD, until=Bilingual("Khi chưa mở hòm phiếu.", "While the box is not opened."), effect=_STEP_AGAIN
    ),
    b.BoxOpened: Remedy(key=("ballot",), withdrawn_by=_BOARD, until=_NOT_COUNTED, effect=_STEP_AGAIN),
    b.CountRecorded: Remedy(
        key=("ballot", "count"), withdrawn_by=_BOARD, superseded_by=(b.CountRecorded,), until=_BALLOT_OPEN,
        effect=Bilingual("Các chữ ký của lần kiểm đó hết giá trị; lần kiểm mới mang số khác.", "The count's signatures lapse, and a new count takes another number."),
    ),
    b.CountSigned: Remedy(
        key=("ballot", "count", "member"), withdrawn_by=_BOARD, until=_BALLOT_OPEN,
        effect=Bilingual("Chữ ký không còn được tính.", "The signature no longer counts."),
    ),
    b.CountDisputed: Remedy(key=("ballot", "count", "member"), correctable=True, withdrawn_by=_BOARD, until=_BALLOT_OPEN, effect=_NO_EFFECT),
    b.VoteRecorded: NoRemedy(Bilingual(
        "Kết quả đã ghi được xử lý như mọi cuộc bỏ phiếu đã kiểm: cơ quan chủ trì hủy cuộc bỏ phiếu (rút lại việc mở bỏ phiếu), rồi cụm ghi lại số phiếu đúng.",
        "It is remedied like any counted ballot: the authority annuls the ballot by withdrawing its opening, and the right count is then recorded.",
    )),
    b.TieDecided: Remedy(key=("ballot",), withdrawn_by=_AUTHORITY, until=_YEAR_OPEN, effect=_RESULT_FALLS),
    b.TitleAgreed: Remedy(key=("ballot",), withdrawn_by=_AUTHORITY, until=_YEAR_OPEN, effect=_RESULT_FALLS),
}

_SECRET_BALLOTS: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    s.ElectionDrafted: Remedy(
        key=("ballot",), superseded_by=(b.BallotVoided,), until=_BALLOT_OPEN,
        effect=Bilingual("Hủy rồi chuẩn bị phiếu kín mới; có thể dùng lại các khóa đã lập.", "Void it and draft a new secret ballot, which may reuse the keys."),
    ),
    s.TrusteeCommitted: _KEY_STEP,
    s.TrusteePublished: _KEY_STEP,
    s.TrusteeSharesSealed: _KEY_STEP,
    s.TrusteeKeyConfirmed: _KEY_STEP,
    s.TrusteeDrillPassed: _KEY_STEP,
    s.PartiallyDecrypted: _KEY_STEP,
    s.CredentialRegistered: Remedy(
        key=("ballot",), superseded_by=(s.CredentialRegistered,),
        until=Bilingual("Đến khi mở cuộc bỏ phiếu.", "Until the ballot opens."),
        effect=Bilingual("Khóa bỏ phiếu đăng ký sau thay cho khóa trước.", "The later credential replaces the earlier one."),
    ),
    s.SecretVoteCast: NoRemedy(Bilingual(
        "Không ai đọc được phiếu kín nên không ai sửa được, và rút một phiếu khỏi kết quả sẽ làm lộ phiếu đó.",
        "Nobody can read a secret vote in order to correct it, and removing one vote from a result would reveal it.",
    )),
    s.TrackerChecked: NoRemedy(Bilingual(
        "Sự kiện chỉ ghi rằng đã tìm thấy mã theo dõi phiếu; không kết quả nào dựa vào nó.",
        "It only records that a tracker was found, and no result depends on it.",
    )),
    s.KeyShareDestroyed: NoRemedy(Bilingual(
        "Mảnh khóa đã hủy thì không khôi phục được; cuộc bỏ phiếu sau phải lập khóa mới.",
        "A destroyed key share cannot be restored; later ballots generate new keys.",
    )),
}

_DOSSIERS: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    b.DossierSubmitted: Remedy(
        key=("unit",), correctable=True, withdrawn_by=_MEMBER,
        until=Bilingual(
            "Đính chính khi hồ sơ chưa được thẩm định; rút lại khi cơ quan chủ trì chưa tiếp nhận.",
            "Correct it while the dossier is not appraised; withdraw it while the authority has not received it.",
        ),
        effect=Bilingual("Bản đính chính giữ ngày gửi và ngày tiếp nhận ban đầu.", "A correction keeps the original dates of sending and receipt."),
    ),
    b.DossierReceived: Remedy(
        key=("unit",), correctable=True, withdrawn_by=_AUTHORITY,
        until=Bilingual(
            "Đính chính đến khi kết thúc năm thi đua; rút lại khi hồ sơ chưa bị trả lại và chưa được thẩm định.",
            "Correct it until the year is closed; withdraw it while the dossier is neither returned nor appraised.",
        ),
        effect=Bilingual("Các thời hạn được tính theo ngày đã sửa.", "Deadlines follow the corrected dates."),
    ),
    b.DossierReturned: Remedy(
        key=("unit",), correctable=True, withdrawn_by=_AUTHORITY,
        until=Bilingual("Khi hồ sơ chưa được bổ sung và chưa được thẩm định.", "While the dossier is neither completed nor appraised."),
        effect=Bilingual(
            "Đính chính không làm thay đổi hạn bổ sung; rút lại thì đơn vị không phải bổ sung.",
            "A correction keeps the time limit; after a withdrawal, the unit has nothing to add.",
        ),
    ),
    b.DossierCompleted: Remedy(
        key=("unit",), correctable=True, withdrawn_by=_MEMBER, until=_NOT_APPRAISED,
        effect=Bilingual("Bản đính chính giữ ngày bổ sung; rút lại thì hồ sơ vẫn chờ bổ sung.", "A correction keeps the date; after a withdrawal, the dossier is incomplete again."),
    ),
    b.DossierAppraised: Remedy(
        key=("unit",), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.DossierAppraised,),
        until=Bilingual("Khi việc sửa không làm mất căn cứ của quyết định khen thưởng đang có hiệu lực.", "While no award in force loses its basis."),
        effect=Bilingual("Chỉ hồ sơ đủ điều kiện mới được xét khen thưởng.", "Only a qualified dossier leads to an award."),
    ),
}

_DECISIONS: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    b.OfficerCarriedOver: Remedy(
        key=("office", "unit"), correctable=True, withdrawn_by=_AUTHORITY, until=_YEAR_OPEN,
        effect=Bilingual(
            "Rút lại thì đơn vị thôi giữ chức danh, kể cả khi đã được công nhận; các việc đơn vị đã làm vẫn có giá trị.",
            "After a withdrawal, the unit no longer holds the office, even if it was recognised; what it did meanwhile stays valid.",
        ),
    ),
    b.OfficerRecognised: Remedy(
        key=("office", "unit"), correctable=True, withdrawn_by=_AUTHORITY, until=_ALWAYS,
        effect=Bilingual("Rút lại thì đơn vị lại chờ được công nhận.", "After a withdrawal, the officer awaits recognition again."),
    ),
    b.RecognitionRefused: Remedy(
        key=("office", "unit"), correctable=True, withdrawn_by=_AUTHORITY,
        until=Bilingual("Đính chính bất cứ lúc nào; rút lại khi chưa có đơn vị thay thế.", "Correct it at any time; withdraw it while the office has not been filled again."),
        effect=Bilingual("Rút lại thì đơn vị lại chờ được công nhận.", "After a withdrawal, the officer awaits recognition again."),
    ),
    b.QuotaSet: Remedy(
        key=("title",), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.QuotaSet,),
        until=Bilingual("Khi chỉ tiêu mới không thấp hơn số đã khen thưởng.", "While the resulting quota covers the awards in force."),
        effect=Bilingual(
            "Rút lại thì áp dụng chỉ tiêu trong quy định của năm. Số lượng còn trống được bình xét tiếp.",
            "After a withdrawal, the regulation's quota applies. Places that become free can be voted on.",
        ),
    ),
    b.StateTitleProposed: Remedy(
        key=("unit", "title"), correctable=True, withdrawn_by=(Role.MEMBER, *_OFFICERS), until=_YEAR_OPEN,
        effect=Bilingual("Rút lại thì đơn vị được xét các danh hiệu mà đề nghị này loại trừ.", "After a withdrawal, the unit may receive the titles that this one excludes."),
    ),
    b.CouncilVoted: Remedy(
        key=("title",), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.CouncilVoted,),
        until=Bilingual("Khi việc sửa không làm mất căn cứ của quyết định khen thưởng đang có hiệu lực.", "While no award in force loses its basis."),
        effect=Bilingual(
            "Áp dụng cho lần biểu quyết gần nhất về danh hiệu; rút lại thì lần trước đó có hiệu lực.",
            "It applies to the latest vote on the title; after a withdrawal, the previous vote is in force.",
        ),
    ),
    b.AwardDecided: Remedy(
        key=("unit", "award"), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.AwardRevoked, b.AwardDowngraded),
        until=Bilingual("Khi quyết định còn hiệu lực, kể cả sau khi kết thúc năm thi đua.", "While the award is in force, even after the year is closed."),
        effect=Bilingual(
            "Rút lại dùng cho quyết định nhập nhầm: đề nghị lại chờ quyết định. Quyết định đã ban hành thật thì phải thu hồi.",
            "A withdrawal is for an award entered by mistake: the proposal awaits a decision again. A real award is revoked instead.",
        ),
    ),
    b.AwardRefused: Remedy(
        key=("unit", "title"), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.AwardDecided,), until=_QUOTA_HAS_ROOM,
        effect=Bilingual("Rút lại thì đề nghị lại chờ quyết định.", "After a withdrawal, the proposal awaits a decision again."),
    ),
    b.AwardRevoked: Remedy(key=("unit", "award"), correctable=True, withdrawn_by=_AUTHORITY, until=_QUOTA_HAS_ROOM, effect=_RESTORED),
    b.AwardDowngraded: Remedy(key=("unit", "award", "to"), correctable=True, withdrawn_by=_AUTHORITY, until=_QUOTA_HAS_ROOM, effect=_RESTORED),
    b.ResultNotified: Remedy(
        key=("notified_on",), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(b.ResultNotified,), until=_ALWAYS,
        effect=Bilingual(
            "Áp dụng cho mọi thông báo của ngày đó; đơn vị không còn trong danh sách được coi là chưa nhận thông báo.",
            "It applies to all notices of that date; units that are no longer listed count as not notified.",
        ),
    ),
    c.CommendationProposed: Remedy(
        key=("unit", "commendation"), correctable=True, withdrawn_by=_MEMBER, superseded_by=(c.CommendationProposed,),
        until=Bilingual("Khi cơ quan chủ trì chưa quyết định khen thưởng.", "While the commendation is not granted."),
        effect=Bilingual("Bản đính chính giữ ngày đề nghị ban đầu.", "A correction keeps the date of the proposal."),
    ),
    c.CommendationDecided: Remedy(
        key=("unit", "commendation"), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(c.CommendationRevoked,),
        until=Bilingual("Khi quyết định còn hiệu lực, kể cả sau khi kết thúc năm thi đua.", "While the commendation is in force, even after the year is closed."),
        effect=Bilingual("Rút lại thì đề nghị lại chờ quyết định.", "After a withdrawal, the proposal awaits a decision again."),
    ),
    c.CommendationRefused: Remedy(
        key=("unit", "commendation"), correctable=True, withdrawn_by=_AUTHORITY, superseded_by=(c.CommendationDecided,), until=_ALWAYS,
        effect=Bilingual("Rút lại thì đề nghị lại chờ quyết định.", "After a withdrawal, the proposal awaits a decision again."),
    ),
    c.CommendationRevoked: Remedy(key=("unit", "commendation"), correctable=True, withdrawn_by=_AUTHORITY, until=_QUOTA_HAS_ROOM, effect=_RESTORED),
    b.BallotEventWithdrawn: NoRemedy(Bilingual(
        "Rút lại nhầm thì gửi lại sự kiện gốc; cuộc bỏ phiếu đã hủy thì phải bỏ phiếu lại.",
        "After a mistaken withdrawal, publish the original event again; an annulled ballot must be held again.",
    )),
}
# fmt: on

REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    **_CONFERENCES,
    **_BALLOTS,
    **_SECRET_BALLOTS,
    **_DOSSIERS,
    **_DECISIONS,
}
