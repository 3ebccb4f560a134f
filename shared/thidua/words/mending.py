"""Notes shown on each form that explain whether a signed event can be corrected, and until when."""

from __future__ import annotations

from typing import Final

MENDING: Final[dict[str, tuple[str, str]]] = {
    "pledge-signed": (
        "Chữ ký đã ghi thì không rút lại được. Chỉ tiêu của giao ước có thể được điều chỉnh sau, khi các đơn vị đã được thông báo.",
        "A recorded signature cannot be withdrawn. Targets may be revised later, after the units have been notified.",
    ),
    "pledge-declined": (
        "Câu trả lời đã ghi thì không thay đổi được.",
        "A recorded answer cannot be changed.",
    ),
    "participation-registered": (
        "Mỗi đơn vị đăng ký một lần trong năm; đã ghi thì không thay đổi được.",
        "A unit registers once a year; a recorded registration cannot be changed.",
    ),
    "report-submitted": (
        "Nộp lại hoặc rút được cho đến khi đơn vị được chấm chéo; bản sau thay bản trước.",
        "It can be replaced or withdrawn until the unit is cross-checked.",
    ),
    "score-sheet-submitted": (
        "Chấm lại được cho đến khi đơn vị được chấm chéo; bản sau thay bản trước.",
        "It can be replaced until the unit is cross-checked.",
    ),
    "target-result-reported": (
        "Báo cáo lại được bất cứ lúc nào trong năm; số liệu của ngày mới hơn thay số liệu cũ.",
        "It can be reported again at any time of the year; figures of a later day replace earlier ones.",
    ),
    "example-reported": (
        "Báo cáo lại được trong năm; bản sau thay bản trước.",
        "It can be reported again within the year; a later one replaces it.",
    ),
    "unit-classed": (
        "Xếp lại được, có nêu lý do, cho đến khi kết thúc năm thi đua.",
        "It can be decided again, with a reason, until the year is closed.",
    ),
    "commendation-proposed": (
        "Đề nghị lại được cho đến khi cơ quan chủ trì quyết định.",
        "It can be proposed again until the authority has decided.",
    ),
    "vote-cast": (
        "Thay đổi được cho đến khi cuộc bỏ phiếu kết thúc, có nêu lý do.",
        "It can be changed, with a reason, until the ballot closes.",
    ),
    "hands-recorded": (
        "Ghi lại được, có nêu lý do, cho đến khi cuộc bỏ phiếu kết thúc. Đến lúc đó mỗi đơn vị cũng tự thay đổi được biểu quyết của mình.",
        "It can be recorded again, with a reason, until the ballot closes. Until then each unit can also change its own vote.",
    ),
    "conference-closed": (
        "Hội nghị đã bế mạc thì không mở lại được: việc bỏ phiếu còn dở phải biểu quyết ngoài hội nghị, không dùng được phiếu giấy. Biên bản vẫn gửi được.",
        "A closed conference cannot be reopened: unfinished ballots must be held outside the conference, and not on paper. The minutes can still be sent.",
    ),
    "clock-advanced": (
        "Đồng hồ không lùi lại được.",
        "The clock cannot be moved back.",
    ),
    "dossier-submitted": (
        "Bổ sung được khi cơ quan chủ trì trả lại hồ sơ và nêu văn bản còn thiếu.",
        "It can be completed when the authority returns it and names what is missing.",
    ),
}
"""The Vietnamese and English note on how a signed event can be corrected, keyed by event name."""
_DEFAULT_NOTE: Final = (
    "Muốn đính chính phải ghi thêm một văn bản mới.",
    "To correct it, submit a new entry.",
)


def mending(event: str, *, english: bool) -> str:
    """Return the note on how *event*, such as ``pledge-signed``, can be corrected after it is signed."""
    return MENDING.get(event, _DEFAULT_NOTE)[english]
