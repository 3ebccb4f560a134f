"""What can be mended after an event was signed, and until when: said on each form."""

from __future__ import annotations

from typing import Final

MENDING: Final[dict[str, tuple[str, str]]] = {
    "pledge-signed": (
        "Chữ ký đã ghi thì không rút lại được. Chỉ tiêu của giao ước có thể được điều chỉnh sau, khi các đơn vị đã được thông báo.",
        "A recorded signature cannot be taken back. Targets may be revised later, once the units were told.",
    ),
    "pledge-declined": (
        "Câu trả lời đã ghi thì không thay đổi được.",
        "A recorded answer cannot be changed.",
    ),
    "participation-registered": (
        "Mỗi đơn vị đăng ký một lần trong năm; đã ghi thì không thay đổi được.",
        "A unit registers once a year; what is recorded cannot be changed.",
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
        "It can be reported anew at any time of the year; figures of a later day replace earlier ones.",
    ),
    "example-reported": (
        "Báo cáo lại được trong năm; bản sau thay bản trước.",
        "It can be reported anew within the year; a later one replaces it.",
    ),
    "unit-classed": (
        "Xếp lại được, có nêu lý do, cho đến khi kết thúc năm thi đua.",
        "It can be decided anew, with a reason, until the year is closed.",
    ),
    "commendation-proposed": (
        "Đề nghị lại được cho đến khi cơ quan chủ trì quyết định.",
        "It can be proposed anew until the authority has decided.",
    ),
    "vote-cast": (
        "Thay đổi được cho đến khi cuộc bỏ phiếu kết thúc, có nêu lý do.",
        "It can be changed, with a reason, until the ballot closes.",
    ),
    "hands-recorded": (
        "Ghi lại được, có nêu lý do, cho đến khi cuộc bỏ phiếu kết thúc. Đến lúc đó mỗi đơn vị cũng tự thay đổi được biểu quyết của mình.",
        "It can be recorded anew, with a reason, until the ballot closes. Until then each unit can also change its own vote.",
    ),
    "conference-closed": (
        "Hội nghị đã bế mạc thì không mở lại được: việc bỏ phiếu còn dở phải biểu quyết ngoài hội nghị, không dùng được phiếu giấy. Biên bản vẫn gửi được.",
        "A closed conference is not opened again: what is unfinished is voted on outside it, and not on paper. The minutes can still be sent.",
    ),
    "clock-advanced": (
        "Đồng hồ không lùi lại được.",
        "The clock never goes back.",
    ),
    "dossier-submitted": (
        "Bổ sung được khi cơ quan chủ trì trả lại hồ sơ và nêu văn bản còn thiếu.",
        "It can be completed when the authority returns it and names what is missing.",
    ),
}
"""What can be mended after an event was signed, and until when."""
_FOR_GOOD: Final = (
    "Muốn đính chính phải ghi thêm một văn bản mới.",
    "A correction is a new entry.",
)


def mending(event: str, *, english: bool) -> str:
    """What can be mended after *event*, such as ``pledge-signed``, was signed."""
    return MENDING.get(event, _FOR_GOOD)[english]
