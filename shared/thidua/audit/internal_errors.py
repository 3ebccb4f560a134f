"""The naming of a mistake in this program, so that an auditor never takes it for a finding about the log."""

import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from thidua.errors import ThiduaError
from thidua.language import both, concat

UNEXPECTED_ERRORS: Final = (LookupError, ValueError, TypeError, AttributeError, ArithmeticError)
"""What code raises for data that it did not expect."""


class InternalError(ThiduaError):
    """The program failed in a way that says nothing about the log."""

    remedy = both(
        "Hãy gửi thông báo này cùng kết quả của lệnh thidua --version cho bộ phận hỗ trợ phần mềm.",
        "Send this message and the output of thidua --version to those who maintain the software.",
    )

    def __init__(self, cause: Exception) -> None:
        frame = traceback.extract_tb(cause.__traceback__)[-1]
        file = "/".join(Path(frame.filename).parts[-2:])
        summary = both(
            "Lỗi của chính phần mềm thidua, không phải kết luận về sổ",
            "An error in thidua itself, not a finding about the log",
        )
        super().__init__(concat(summary, f": {type(cause).__name__}, {file}:{frame.lineno}"))


@contextmanager
def naming_internal_errors() -> Iterator[None]:
    """Raise :class:`InternalError` in place of an error that nothing raises on purpose."""
    try:
        yield
    except UNEXPECTED_ERRORS as error:
        raise InternalError(error) from error
