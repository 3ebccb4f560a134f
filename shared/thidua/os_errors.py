"""The operating system's reasons for a failed file operation, which Python gives only in English."""

import errno
from typing import Final

from thidua.language import Message, english

_VIETNAMESE: Final[dict[int | None, str]] = {
    errno.ENOENT: "không có tệp hoặc thư mục này",
    errno.EEXIST: "tệp hoặc thư mục này đã có",
    errno.EACCES: "không có quyền truy cập",
    errno.EPERM: "không được phép thực hiện",
    errno.EISDIR: "đây là thư mục, không phải tệp",
    errno.ENOTDIR: "không phải thư mục",
    errno.ENOSPC: "đĩa đã đầy",
    errno.EROFS: "đĩa chỉ cho phép đọc",
    errno.ELOOP: "các liên kết trỏ vòng vào nhau",
    errno.ESTALE: "thư mục mạng cần được gắn lại",
    errno.EIO: "lỗi đọc hoặc ghi đĩa",
}


def os_reason(error: OSError) -> str:
    """Return the reason for *error* as a message. An uncommon reason stays in English."""
    reason = error.strerror or str(error)
    if isinstance(reason, Message):
        return reason
    return english(reason, vi_alone=_VIETNAMESE.get(error.errno, reason))
