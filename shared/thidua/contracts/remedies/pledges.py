"""The rules for correcting or withdrawing each event type of the pledges service."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.contracts import pledges as p
from thidua.contracts.base import Role
from thidua.contracts.remedies.remedy import Bilingual, NoRemedy, Remedy

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.contracts.base import EventData

_OFFICERS: Final = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
_MEMBER: Final = (Role.MEMBER, Role.AUTHORITY)
_YEAR_OPEN: Final = Bilingual("Đến khi kết thúc năm thi đua.", "Until the year is closed.")
_NO_EFFECT: Final = Bilingual("Không làm thay đổi kết quả nào.", "No result changes.")
_SCORING_OPEN: Final = Bilingual(
    "Đính chính đến khi kết thúc năm thi đua. Chỉ rút lại khi chưa kết thúc chấm điểm hoặc đã mở lại việc chấm điểm.",
    "Correct it until the year is closed. Withdraw it while scoring is open or reopened.",
)
_ANSWER_AGAIN: Final = Bilingual(
    "Sau khi rút lại, đơn vị được ký hoặc từ chối lại; điều kiện xét danh hiệu tính theo lần trả lời mới.",
    "After a withdrawal the unit can sign or decline again, and its eligibility follows the new answer.",
)


def _correctable_by_publisher(
    by: tuple[Role, ...], *key: str, until: Bilingual = _YEAR_OPEN, effect: Bilingual = _NO_EFFECT
) -> Remedy:
    """
    Build the rule for an event type that its own publisher can correct.

    The argument *by* lists the roles that can withdraw such an event.
    """
    return Remedy(key=key, correctable=True, withdrawn_by=by, until=until, effect=effect)


REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    p.MovementApproved: Remedy(
        key=("year",),
        correctable=True,
        until=Bilingual("Bất cứ lúc nào.", "At any time."),
        effect=_NO_EFFECT,
    ),
    p.MovementLaunched: _correctable_by_publisher(_OFFICERS),
    p.PledgeDraftedV2: Remedy(
        superseded_by=(p.PledgeDraftedV2,),
        until=Bilingual(
            "Khi giao ước chưa gửi (hoặc đã rút lại việc gửi), chưa chuyển tiếp sang năm sau và việc chấm điểm đang mở.",
            "While the pledge is not sent (or the sending is withdrawn), has not continued into the next year, and scoring is open.",
        ),
        effect=Bilingual(
            "Chữ ký và điều chỉnh chỉ tiêu của bản cũ hết hiệu lực; các đơn vị ký lại. Kết quả của chỉ tiêu không đổi mã được giữ.",
            "Signatures and revisions of the old text lapse, and every member signs again. Results stay for targets that keep their code.",
        ),
    ),
    p.PledgeSigned: _correctable_by_publisher(
        _MEMBER, "unit", until=_SCORING_OPEN, effect=_ANSWER_AGAIN
    ),
    p.PledgeDeclined: _correctable_by_publisher(
        _MEMBER, "unit", until=_SCORING_OPEN, effect=_ANSWER_AGAIN
    ),
    p.PledgeSent: _correctable_by_publisher(
        _OFFICERS,
        effect=Bilingual(
            "Đính chính không làm thay đổi ngày gửi. Sau khi rút lại, lần gửi mới được xét theo thời hạn.",
            "A correction keeps the day of sending. After a withdrawal, the deadline applies to the new sending.",
        ),
    ),
    p.TargetRevisedV2: _correctable_by_publisher(
        _OFFICERS,
        "target",
        effect=Bilingual(
            "Áp dụng cho lần điều chỉnh gần nhất trong năm. Kết quả được so với mức chỉ tiêu còn hiệu lực, kể cả các năm sau.",
            "It applies to the year's latest revision. Results are compared with the value then in force, in later years too.",
        ),
    ),
    p.TargetResultReportedV2: _correctable_by_publisher(
        _MEMBER,
        "unit",
        "target",
        effect=Bilingual(
            "Sau khi rút lại, đơn vị không có kết quả của chỉ tiêu này cho đến khi báo cáo lại.",
            "After a withdrawal the unit has no result for the target until it reports again.",
        ),
    ),
    p.ExampleReported: _correctable_by_publisher(
        _MEMBER,
        "unit",
        "example",
        until=Bilingual(
            "Đến khi kết thúc năm thi đua. Chỉ rút lại khi không còn đơn vị nào ghi là đã học tập điển hình.",
            "Until the year is closed. Withdraw it once no adoption of the example remains.",
        ),
        effect=Bilingual(
            "Các ghi chú theo dõi điển hình được rút lại cùng với điển hình.",
            "The follow-up notes are withdrawn with the example.",
        ),
    ),
    p.ExampleFollowed: _correctable_by_publisher(_OFFICERS, "example", "stage"),
    p.ExampleAdopted: _correctable_by_publisher(
        _MEMBER,
        "unit",
        "example",
        until=_SCORING_OPEN,
        effect=Bilingual(
            "Việc học tập đã rút lại không được tính khi phân định bằng điểm.",
            "A withdrawn adoption no longer counts in a tie-break.",
        ),
    ),
    p.InspectionPlanned: _correctable_by_publisher(
        _OFFICERS,
        "inspection",
        until=Bilingual(
            "Khi chưa ghi kết quả kiểm tra, hoặc kết quả đã được rút lại.",
            "While the inspection has no result, or its result is withdrawn.",
        ),
    ),
    p.InspectionRecorded: _correctable_by_publisher(
        _MEMBER,
        "unit",
        "inspection",
        until=Bilingual(
            "Khi chưa có báo cáo khắc phục, hoặc các báo cáo đó đã được rút lại.",
            "While no fix is reported, or those reports are withdrawn.",
        ),
    ),
    p.ShortcomingMended: _correctable_by_publisher(_MEMBER, "unit", "inspection", "shortcoming"),
    p.PledgeEventWithdrawn: NoRemedy(
        Bilingual(
            "Nếu rút nhầm, gửi lại nội dung gốc thành sự kiện mới.",
            "To undo a withdrawal, publish the original again as a new event.",
        )
    ),
}
