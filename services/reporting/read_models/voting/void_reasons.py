"""The English for the reasons with which the judge voids a ballot. The log has them only as Vietnamese text."""

import re
from typing import Final

_ENGLISH: Final = {
    r"Không đủ túc số khi kết thúc: (\d+) đơn vị tham gia, cần (\d+)": (
        "No quorum at the close: {} took part, and {} were needed"
    ),
    r"Chức danh đã có đơn vị đảm nhiệm: ([A-Z0-9-]+)": "The office is already held by {}",
    r"Không đủ số phiếu để kiểm khi kết thúc: (\d+) phiếu, cần (\d+)": (
        "Too few votes to count at the close: {} cast, and {} needed"
    ),
    r"Không đủ người giữ khóa kiểm phiếu trong (\d+) giờ sau khi kết thúc": (
        "Too few trustees decrypted within {} hours of the close"
    ),
}


def translate_void_reason(reason: str) -> str | None:
    """Return one of the judge's reasons in English, or ``None`` for what a person wrote."""
    for pattern, english in _ENGLISH.items():
        if found := re.fullmatch(pattern, reason):
            return english.format(*found.groups())
    return None
