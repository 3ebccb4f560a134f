"""The rules for correcting or withdrawing the units service's events within a cycle, such as reports and scores."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.contracts import classes as c
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.remedies.remedy import Bilingual, NoRemedy, Remedy

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.contracts.base import EventData

_AUTHORITY: Final = (Role.AUTHORITY,)
_OFFICERS: Final = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)

_YEAR_OPEN: Final = Bilingual("Khi năm thi đua chưa kết thúc.", "While the year is open.")
_SCORING_OPEN: Final = Bilingual(
    "Khi chưa chốt chấm điểm, hoặc sau khi cơ quan chủ trì mở lại việc chấm điểm.",
    "Until scoring is closed, or after the authority has reopened it.",
)
_NOTHING_DEPENDS: Final = Bilingual("Không ảnh hưởng đến kết quả nào.", "No result depends on it.")
_NEXT_RANKING: Final = Bilingual(
    "Bảng xếp hạng lần sau tính theo điểm mới.", "The next ranking uses the new points."
)
_RANKED_AGAIN: Final = Bilingual(
    "Nếu đã chốt chấm điểm thì bảng xếp hạng có ngay phiên bản mới.",
    "If scoring is closed, the next version of the ranking follows at once.",
)
_ELIGIBILITY: Final = Bilingual(
    "Điều kiện xét được xác định lại; kết quả bỏ phiếu và khen thưởng đã có không tự thay đổi.",
    "Eligibility is determined again; counted ballots and awards do not change by themselves.",
)
_UNANSWERED: Final = Bilingual("Khi kiến nghị chưa được trả lời.", "Until a dispute is answered.")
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

REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    u.CycleOpened: Remedy(
        correctable=True,
        withdrawn_by=_AUTHORITY,
        until=Bilingual(
            "Khi năm thi đua chưa kết thúc. Chỉ rút lại được khi chưa có quy chế, đăng ký hoặc báo cáo.",
            "While the year is open. It can be withdrawn only before any rulebook, registration or report.",
        ),
        effect=Bilingual(
            "Sau khi rút lại, năm thi đua không nhận sự kiện cho đến khi được mở lại.",
            "After a withdrawal, the year accepts no events until it is opened again.",
        ),
    ),
    u.CycleClosed: Remedy(
        withdrawn_by=_AUTHORITY,
        until=Bilingual("Bất cứ lúc nào.", "At any time."),
        effect=Bilingual(
            "Năm thi đua được mở lại; các kết quả giữ nguyên.",
            "The year is open again, with its results unchanged.",
        ),
    ),
    u.RulebookAdoptedV3: Remedy(
        key=("version",),
        correctable=True,
        superseded_by=(u.RulebookAdoptedV3,),
        until=Bilingual(
            "Đính chính bản đang áp dụng. Bảng điểm và cách phân định khi bằng điểm chỉ sửa được khi việc chấm điểm đang mở.",
            "While the version is current. The scoring table and tie-breaks change only while scoring is open.",
        ),
        effect=Bilingual(
            "Phải rút trước các bảng tự chấm không khớp với bảng điểm mới. Cuộc bỏ phiếu đã mở giữ quy định cũ.",
            "Score sheets that do not fit the corrected table must be withdrawn first. Opened ballots keep their rules.",
        ),
    ),
    u.ExceptionGranted: Remedy(
        key=("unit", "rule"),
        correctable=True,
        withdrawn_by=_AUTHORITY,
        until=Bilingual(
            "Khi năm thi đua chưa kết thúc. Nếu đơn vị được chấm điểm nhờ ngoại lệ này thì phải rút bảng tự chấm trước.",
            "While the year is open. If the unit is scored only by this exception, its score sheet must be withdrawn first.",
        ),
        effect=_ELIGIBILITY,
    ),
    u.UnitSuspended: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=_AUTHORITY,
        superseded_by=(u.SuspensionLifted,),
        until=Bilingual(
            "Khi đơn vị còn bị tạm dừng xét và năm thi đua chưa kết thúc.",
            "While the unit is suspended and the year is open.",
        ),
        effect=_ELIGIBILITY,
    ),
    u.SuspensionLifted: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=_AUTHORITY,
        until=_YEAR_OPEN,
        effect=Bilingual(
            "Sau khi rút lại, đơn vị tiếp tục bị tạm dừng xét.",
            "After a withdrawal, the unit is suspended again.",
        ),
    ),
    u.ParticipationRegistered: Remedy(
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
            "Bản đính chính giữ ngày đăng ký ban đầu. Đơn vị đã rút đăng ký không được xếp hạng.",
            "A correction keeps the original date. A unit whose registration is withdrawn is not ranked.",
        ),
    ),
    u.ReportSubmittedV3: Remedy(
        key=("unit", "kind"),
        correctable=True,
        superseded_by=(u.ReportWithdrawn, u.ReportSubmittedV3),
        until=Bilingual(
            "Đính chính khi năm thi đua chưa kết thúc; rút hoặc nộp lại khi đơn vị chưa được chấm điểm chéo.",
            "Corrected while the year is open; withdrawn or submitted again until the unit is cross-checked.",
        ),
        effect=Bilingual(
            "Bản đính chính giữ ngày nộp ban đầu. Riêng bên nhập thay sửa được ngày nhận đã ghi, khi chưa chốt chấm điểm.",
            "A correction keeps the original date. Only a recorder can correct the date that it stated, while scoring is open.",
        ),
    ),
    u.ReportWithdrawn: Remedy(
        key=("unit", "kind"),
        withdrawn_by=(Role.MEMBER,),
        until=Bilingual(
            "Khi đơn vị chưa nộp báo cáo khác và chưa được chấm điểm chéo.",
            "Until the unit submits another report or is cross-checked.",
        ),
        effect=Bilingual(
            "Báo cáo có hiệu lực trở lại, với ngày nộp ban đầu.",
            "The report is current again, with its original date.",
        ),
    ),
    u.PeriodReportedV2: Remedy(
        key=("unit", "period"),
        correctable=True,
        withdrawn_by=(Role.MEMBER,),
        until=_YEAR_OPEN,
        effect=_NOTHING_DEPENDS,
    ),
    u.EvidenceChecked: NoRemedy(
        Bilingual(
            "Sự kiện do kho tài liệu ghi. Lần kiểm tra sau thay cho lần trước.",
            "The evidence store publishes it. A later check replaces the result.",
        )
    ),
    u.EvidenceDeleted: NoRemedy(
        Bilingual(
            "Do kho tệp công bố. Tệp xóa nhầm thì gửi lại.",
            "The evidence store publishes it. Upload a wrongly deleted file again.",
        )
    ),
    u.EvidenceStoredV2: NoRemedy(
        Bilingual(
            "Sự kiện do kho tài liệu ghi. Nếu gửi nhầm tệp, hãy đính chính sự kiện dẫn đến tệp đó.",
            "The evidence store publishes it. To replace a wrong file, correct the event that cites it.",
        )
    ),
    u.ScoreSheetSubmittedV3: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=(Role.MEMBER, *_OFFICERS),
        superseded_by=(u.ScoreSheetSubmittedV3,),
        until=Bilingual(
            "Khi đơn vị chưa được chấm điểm chéo, hoặc sau khi kết quả chấm điểm chéo được rút lại.",
            "Until the unit is cross-checked, or after its cross-check is withdrawn.",
        ),
        effect=Bilingual(
            "Tổ chấm điểm chéo chấm theo bảng mới.", "The cross-check is based on the new sheet."
        ),
    ),
    u.CrossCheckPlanned: Remedy(
        correctable=True,
        withdrawn_by=_OFFICERS,
        superseded_by=(u.CrossCheckPlanned,),
        until=_SCORING_OPEN,
        effect=Bilingual(
            "Đơn vị đã được chấm giữ nguyên tổ chấm, trừ khi kết quả chấm được rút lại trước.",
            "A unit that was checked keeps its team, unless its cross-check is withdrawn first.",
        ),
    ),
    u.CrossCheckRecordedV3: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=(Role.TEAM, *_OFFICERS),
        until=_SCORING_OPEN,
        effect=Bilingual(
            "Bảng xếp hạng lần sau tính theo điểm mới. Điểm do trả lời kiến nghị, đính chính hoặc thẩm định vẫn giữ nguyên.",
            "The next ranking uses the new points. Points set by a protest, a score correction or a review are kept.",
        ),
    ),
    u.PointsAdjusted: Remedy(
        key=("unit", "adjustment"),
        correctable=True,
        withdrawn_by=_OFFICERS,
        superseded_by=(u.PointsAdjusted,),
        until=_SCORING_OPEN,
        effect=_NEXT_RANKING,
    ),
    s.BonusApproved: Remedy(
        key=("unit", "adjustment"),
        withdrawn_by=_OFFICERS,
        until=_SCORING_OPEN,
        effect=Bilingual(
            "Điểm thưởng phải được duyệt lại hoặc rút lại trước khi chốt chấm điểm.",
            "The bonus must be approved again or withdrawn before scoring is closed.",
        ),
    ),
    s.ScoreReviewed: Remedy(
        key=("unit", "criterion"),
        correctable=True,
        withdrawn_by=_AUTHORITY,
        until=_YEAR_OPEN,
        effect=_RANKED_AGAIN,
    ),
    s.PointsDeducted: Remedy(
        key=("unit", "deduction"),
        correctable=True,
        withdrawn_by=_AUTHORITY,
        until=_YEAR_OPEN,
        effect=_RANKED_AGAIN,
    ),
    u.ScoreProtestedV3: _PROTEST,
    s.AdjustmentProtested: _PROTEST,
    u.ProtestResolved: Remedy(
        key=("unit", "protest"),
        correctable=True,
        withdrawn_by=_OFFICERS,
        until=_SCORING_OPEN,
        effect=Bilingual(
            "Điểm theo trả lời cũ không còn được tính. Sau khi rút lại, kiến nghị cần được trả lời lại.",
            "The points of the earlier answer no longer count. After a withdrawal, the protest needs a new answer.",
        ),
    ),
    u.ScoringClosed: Remedy(
        withdrawn_by=_AUTHORITY,
        until=_YEAR_OPEN,
        effect=Bilingual(
            "Việc chấm điểm được mở lại. Khi chốt lại, bảng xếp hạng có phiên bản mới và hội nghị phải thông qua lại.",
            "Scoring is open again. Closing it gives the next version of the ranking, which needs a new approval.",
        ),
    ),
    u.ScoreCorrectedV3: Remedy(
        key=("unit", "criterion"),
        correctable=True,
        withdrawn_by=_OFFICERS,
        until=_SCORING_OPEN,
        effect=_NEXT_RANKING,
    ),
    u.MidYearReviewHeld: Remedy(
        correctable=True, withdrawn_by=_OFFICERS, until=_YEAR_OPEN, effect=_NOTHING_DEPENDS
    ),
    u.PaperAttached: Remedy(
        key=("event", "document"),
        withdrawn_by=(Role.MEMBER, *_OFFICERS),
        until=_YEAR_OPEN,
        effect=Bilingual(
            "Tệp không còn được nêu là bản đã ký.", "The file is no longer listed as a signed copy."
        ),
    ),
    c.ClassesAdopted: Remedy(
        correctable=True,
        withdrawn_by=_OFFICERS,
        superseded_by=(c.ClassesAdopted,),
        until=Bilingual(
            "Khi năm thi đua chưa kết thúc; mức điểm đã quy định chỉ sửa được khi việc chấm điểm đang mở.",
            "While the year is open; existing point thresholds change only while scoring is open.",
        ),
        effect=Bilingual(
            "Các đơn vị được xếp loại theo mức mới. Mức đã dùng trong một quyết định xếp loại phải được giữ lại.",
            "Units are classified by the new classes. A class that a decision names must be kept.",
        ),
    ),
    c.UnitClassed: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=_OFFICERS,
        superseded_by=(c.UnitClassed,),
        until=_YEAR_OPEN,
        effect=Bilingual(
            "Sau khi rút lại, đơn vị được xếp loại theo điểm.",
            "After a withdrawal, the unit is classified by its points.",
        ),
    ),
    r.RecordingGranted: Remedy(
        key=("recorder",),
        superseded_by=(r.RecordingEnded,),
        until=Bilingual("Bất cứ lúc nào.", "At any time."),
        effect=Bilingual(
            "Các nội dung đã nhập thay vẫn có hiệu lực.", "What was recorded stays in force."
        ),
    ),
    r.RecordingEnded: Remedy(
        key=("recorder",),
        superseded_by=(r.RecordingGranted,),
        until=_YEAR_OPEN,
        effect=_NOTHING_DEPENDS,
    ),
    r.RecordConfirmed: Remedy(
        key=("unit", "record"),
        superseded_by=(r.RecordDisputed,),
        until=_UNANSWERED,
        effect=Bilingual(
            "Kiến nghị phải được trả lời trước khi chốt chấm điểm.",
            "The dispute needs an answer before scoring is closed.",
        ),
    ),
    r.RecordDisputed: Remedy(
        key=("unit", "record"),
        superseded_by=(r.RecordConfirmed,),
        until=_UNANSWERED,
        effect=Bilingual("Kiến nghị không cần trả lời nữa.", "The dispute needs no answer."),
    ),
    r.DisputeAnswered: Remedy(
        key=("unit", "record"),
        superseded_by=(r.DisputeAnswered,),
        until=Bilingual(
            "Bất cứ lúc nào; chỉ cơ quan chủ trì trả lời lại được.",
            "At any time; only the authority can answer again.",
        ),
        effect=_NOTHING_DEPENDS,
    ),
    u.CycleEventWithdrawn: NoRemedy(
        Bilingual(
            "Nếu rút nhầm, hãy gửi lại sự kiện đã rút.",
            "To undo a withdrawal, publish the withdrawn event again.",
        )
    ),
}
