"""Pools of verifying processes: how many a machine allows, and the error for a pool that has lost one."""

import math
import os
import sys
from collections.abc import Iterator
from concurrent.futures.process import BrokenProcessPool
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from thidua.errors import RetryError
from thidua.language import both

MOST_WINDOWS_WORKERS: Final = 61
"""``ProcessPoolExecutor`` refuses more on Windows."""
CGROUPS: Final = Path("/sys/fs/cgroup")
OWN_CGROUPS: Final = Path("/proc/self/cgroup")


def limit_workers(wanted: int) -> int:
    """Return the size of the largest pool, up to *wanted*, that the operating system allows."""
    if sys.platform == "win32":
        return min(wanted, MOST_WINDOWS_WORKERS)
    return wanted


def usable_cores() -> int:
    """Return the number of workers that this process can keep busy, which can be fewer than the machine's cores."""
    if sys.platform == "linux":
        return min([len(os.sched_getaffinity(0)), *_read_cpu_quotas()])
    return limit_workers(os.cpu_count() or 1)


def _read_cpu_quotas() -> Iterator[int]:
    """Yield the cores, rounded up, that each control group of this process allows, as a container's limit does."""
    groups = [Path()]
    with suppress(OSError):
        for line in OWN_CGROUPS.read_text(encoding="utf-8").splitlines():
            _, controllers, name = line.split(":", 2)
            if not controllers or "cpu" in controllers.split(","):
                group = Path(name.lstrip("/"))
                groups += [group, *group.parents]
    for group in groups:
        first_version = CGROUPS / "cpu" / group
        for files in (
            [CGROUPS / group / "cpu.max"],
            [first_version / "cpu.cfs_quota_us", first_version / "cpu.cfs_period_us"],
        ):
            # Without a quota, version 2 has "max" and version 1 has -1.
            with suppress(OSError, ValueError):
                quota, period = (int(word) for file in files for word in file.read_bytes().split())
                if quota > 0:
                    yield math.ceil(quota / period)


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
