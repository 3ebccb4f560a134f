"""Errors that this package raises on purpose, grouped by what the operator must do: retry, reject or stop."""

from typing import Any

from thidua.language import both, concat, english
lazy from thidua.refusals import Code


class ThiduaError(Exception):
    """Base class of all errors that this package raises on purpose."""

    remedy = both("Hãy làm theo thông báo trên.", "Follow the message above.")
    """One sentence of advice for the user on how to resolve the error."""

    def __reduce__(self) -> tuple[Any, ...]:
        """Support pickling and copying without the constructor, whose arguments are not those in ``args``."""
        return _without_constructor, (type(self), self.args), vars(self)

    def diagnostics(self) -> str:
        """Return advice on how to resolve the error. Subclasses override this if it depends on the details."""
        return str(self._advice())

    def _advice(self) -> str:
        return self.remedy

    def printed_advice(self) -> str:
        """Return :meth:`diagnostics` with its wording in each language, unless a subclass has replaced it."""
        advice, kept = self.diagnostics(), self._advice()
        return kept if kept == advice else advice


def _without_constructor(kind: type[ThiduaError], args: tuple[object, ...]) -> ThiduaError:
    return kind.__new__(kind, *args)


class RetryError(ThiduaError):
    """A temporary error: the same call may succeed later."""

    remedy = both("Thử lại sau ít phút.", "Try again in a moment.")


class RejectError(ThiduaError):
    """A permanent error: the input is invalid and its sender must correct it."""

    remedy = both(
        "Bên gửi phải sửa rồi ký lại; gửi lại y nguyên cũng vô ích.",
        "Have the sender correct and sign it again; trying the same bytes again is useless.",
    )


class StopError(ThiduaError):
    """A fatal error: continuing could cause damage, so the process stops and an operator must investigate."""

    remedy = both(
        "Để tiến trình dừng và so sổ với kho lưu.",
        "Keep the process stopped and compare the log with its archive.",
    )


class GateClosedError(RetryError):
    """The log is closed for writing until the archive service has verified it."""

    remedy = both(
        "Kho lưu mở sổ sau khi so xong; xem tiến trình của kho lưu có chạy không.",
        "The archive opens the log after comparing it; check that the archive is running.",
    )

    def __init__(self, reason: str) -> None:
        super().__init__(
            concat(
                english("the log is closed for writing", vi_alone="sổ đang đóng, chưa ghi được"),
                ": ",
                reason,
            )
        )
        self.reason = reason


class MalformedError(RejectError):
    """The input cannot be parsed. Every kind of malformed input raises this error."""

    def __init__(self, code: Code, path: str, given: str, expected: str) -> None:
        where = path or "the whole input"
        super().__init__(f"{code} at {where}: expected {expected}, given {given}")
        self.code = code
        self.path = path
        self.given = given
        self.expected = expected


class SignatureError(RejectError):
    """The signature does not match the named key."""

    def __init__(self, given: str, expected: str) -> None:
        super().__init__(f"signature: expected {expected}, given {given}")
        self.path = "signature"
        self.given = given
        self.expected = expected


class LogCorruptError(StopError):
    """The log is inconsistent, or differs from its archive."""

    def __init__(self, position: int, expected: str, given: str = "something else") -> None:
        super().__init__(f"position {position}: expected {expected}, given {given}")
        self.position = position
        self.expected = expected
        self.given = given


class LogShrunkError(StopError):
    """The log is shorter than what was already read: it was truncated, emptied or restored from an old copy."""

    remedy = both(
        "Khôi phục sổ từ kho lưu rồi chạy lại các dịch vụ.",
        "Restore the log from its archive, then start the services again.",
    )

    def __init__(self, followed: int, tail: int) -> None:
        super().__init__(f"the log ends at position {tail}, but was followed to {followed}")
        self.followed = followed
        self.tail = tail


class LogTrimmedError(StopError):
    """The oldest log entries were removed from Redis, and no archive is configured from which to read them."""

    remedy = both(
        "Đặt THIDUA_ARCHIVE_URL (/archive/ của trang báo cáo) hoặc THIDUA_ARCHIVE_DIR rồi chạy lại.",
        "Set THIDUA_ARCHIVE_URL (the pages' /archive/) or THIDUA_ARCHIVE_DIR and start again.",
    )

    def __init__(self, begins: int, fault: str = "no archive is set") -> None:
        super().__init__(
            f"the log begins at position {begins}, earlier entries are in the archive: {fault}"
        )
        self.begins = begins


class SettingsError(StopError):
    """A setting is missing or invalid."""

    def __init__(self, name: str, fault: str) -> None:
        super().__init__(concat(english("setting", vi_alone="thiết lập"), f" {name}: ", fault))
        self.name = name
        self.fault = fault

    def _advice(self) -> str:
        """Return advice that names the environment variable to correct."""
        return both(
            f"Sửa {self.name} trong biến môi trường rồi chạy lại.",
            f"Correct {self.name} in the environment and start again.",
        )
