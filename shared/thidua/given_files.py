"""Reading of the files that a user names, which may be of any size: a video chosen by mistake, or a device."""

import errno
from pathlib import Path
from typing import BinaryIO, Final

from thidua.language import both

SMALL_FILE: Final = 1_000_000
"""Ample for a key, a token, a certificate, a receipt or settings."""
LARGE_FILE: Final = 64_000_000
"""The limit of a file of many events, receipts or rows."""


def read_file(path: Path, limit: int = SMALL_FILE) -> bytes:
    """Return a file's content. Raise ``OSError`` if it cannot be read or has more than *limit* bytes."""
    if path.stat().st_size > limit:
        raise _too_large(limit, path)
    with path.open("rb") as file:
        return read_stream(file, limit)


def read_stream(stream: BinaryIO, limit: int = SMALL_FILE) -> bytes:
    """Return the content of a pipe or device, whose size is unknown until it is read."""
    content = stream.read(limit + 1)
    if len(content) > limit:
        raise _too_large(limit, getattr(stream, "name", "-"))
    return content


def _too_large(limit: int, name: object) -> OSError:
    megabytes = f"{limit / 1e6:g}"
    reason = both(
        f"tệp lớn hơn {megabytes} MB; hãy xem có chọn nhầm tệp không, hoặc chia nhỏ tệp",
        f"the file is larger than {megabytes} MB; check that it is the right one, or split it",
    )
    return OSError(errno.EFBIG, reason, str(name))
