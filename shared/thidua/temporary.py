"""The location of temporary files that grow with the log."""

import os
import tempfile
from typing import Final

from thidua.errors import StopError
from thidua.language import both, concat

_ON_DISK: Final = "/var/tmp"  # noqa: S108 - only the parent of files that tempfile names


class TemporaryFileError(StopError):
    """A temporary file cannot be written, usually because its disk is full."""

    remedy = both(
        "Đặt TMPDIR là một thư mục còn chỗ trống.", "Set TMPDIR to a folder with enough free space."
    )

    def __init__(self, reason: object) -> None:
        folder = temporary_folder()
        super().__init__(
            concat(
                both(
                    f"không ghi được tệp tạm trong {folder} (TMPDIR)",
                    f"cannot write a temporary file in {folder} (TMPDIR)",
                ),
                ": ",
                reason,
            )
        )


def temporary_folder() -> str:
    """Return ``TMPDIR`` if it is set. Otherwise prefer ``/var/tmp``, because ``/tmp`` is often kept in memory."""
    if chosen := os.environ.get("TMPDIR"):  # noqa: TID251 - the variable that tempfile reads too
        return chosen
    return (
        _ON_DISK if os.name == "posix" and os.access(_ON_DISK, os.W_OK) else tempfile.gettempdir()
    )
