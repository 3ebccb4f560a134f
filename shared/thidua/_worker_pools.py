"""The error for a pool of verifying processes that has lost one of them."""

from __future__ import annotations

from concurrent.futures.process import BrokenProcessPool
from contextlib import contextmanager
from typing import TYPE_CHECKING

from thidua._language import both
from thidua.errors import RetryError

if TYPE_CHECKING:
    from collections.abc import Iterator


class WorkerLostError(RetryError):
    """A worker process was killed, so nothing is known about what it was checking."""

    remedy = both(
        "Hãy giải phóng bộ nhớ rồi chạy lại; với thidua verify, thêm --jobs 1.",
        "Free some memory and run it again; for thidua verify, add --jobs 1.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "Chưa kiểm xong vì một tiến trình kiểm tra bị dừng, có thể do thiếu bộ nhớ.",
                "The check did not finish: a worker process was killed, perhaps for lack of memory.",
            )
        )


@contextmanager
def reporting_lost_workers() -> Iterator[None]:
    """Raise :class:`WorkerLostError` if a process of a pool dies inside the block."""
    try:
        yield
    except BrokenProcessPool:
        raise WorkerLostError from None
