"""Archive errors: failed verification and unreadable files."""

from thidua.errors import RejectError, RetryError, StopError
from thidua.language import both, concat


class ArchiveFaultError(RejectError):
    """
    The archive failed verification: it contradicts itself, its signatures or the trust policy.

    *where* names the file, line or position.
    """

    remedy = both("So sánh với một bản sao khác.", "Compare with another copy.")

    def __init__(self, where: str, expected: str, given: str) -> None:
        super().__init__(
            concat(
                where,
                ": ",
                both("cần", "expected"),
                " ",
                expected,
                ", ",
                both("nhận được", "given"),
                " ",
                given,
            )
        )
        self.where = where
        self.expected = expected
        self.given = given


class ArchiveUnreadableError(StopError):
    """An archive file is missing, truncated or unreadable, so verification can neither pass nor fail."""

    remedy = both("Lấy lại bản sao đầy đủ của kho lưu.", "Get a complete copy of the archive.")

    def __init__(self, where: str, fault: str) -> None:
        super().__init__(concat(f"{where}: ", fault))
        self.where = where
        self.fault = fault


class GivenFileUnreadableError(ArchiveUnreadableError):
    """A file that the auditor wants to compare with the archive is unreadable. The archive itself may be whole."""

    remedy = both(
        "Hãy kiểm tra đường dẫn và tệp cần đối chiếu, rồi chạy lại lệnh.",
        "Check the path and the file to compare, and run the command again.",
    )


class FileNotServedError(RetryError):
    """A request for an archive file got no answer, or one that is not the file."""


class ArchiveCutError(ArchiveUnreadableError):
    """An archive file is truncated. If it is a bundle of log entries, ``entries`` holds those that are complete."""

    def __init__(self, where: str, expected: str, entries: tuple[bytes, ...] = ()) -> None:
        super().__init__(where, concat(both("bị cắt", "is cut"), ": ", expected))
        self.entries = entries
