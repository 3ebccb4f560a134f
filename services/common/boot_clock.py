"""
The wait for the clock's synchronisation after a boot.

A machine boots with the time of its hardware clock, which is hours ahead if that keeps local time, and arbitrary
if its battery is dead. Arrival times never decrease, so one event at that moment would close ballots early and
make the following events late.
"""

import ctypes
import sys
import time
from collections.abc import Callable
from typing import Final

from thidua.language import both

BOOT_SECONDS: Final = 120.0
"""The uptime at which the wait ends anyway, so that a machine without a time server starts too."""
_POLL_SECONDS: Final = 0.5
_TIME_ERROR: Final = 5
"""What adjtimex(2) returns while no time server has set the clock."""
_TIMEX_BYTES: Final = 512
"""More than the size of ``struct timex`` on any architecture."""


def _uptime() -> float:
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def is_clock_unsynchronised() -> bool:
    """Return whether Linux says that the clock is not synchronised. A container gets its host's answer."""
    # A structure of zeros only reads, which needs no privilege.
    return sys.platform == "linux" and bool(
        ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(_TIMEX_BYTES)) == _TIME_ERROR
    )


def wait_for_clock(
    say: Callable[[str], object],
    is_unsynchronised: Callable[[], bool] = is_clock_unsynchronised,
    uptime: Callable[[], float] = _uptime,
    sleep: Callable[[float], None] = time.sleep,
) -> None:
    """Wait until the clock is synchronised, or the machine has run for :data:`BOOT_SECONDS`."""

    def is_in_doubt() -> bool:
        return uptime() < BOOT_SECONDS and is_unsynchronised()

    if is_in_doubt():
        say(
            both(
                "Máy vừa khởi động; chờ đồng bộ giờ, tối đa hai phút.",
                "The machine has just booted; waiting up to two minutes for its clock to be synchronised.",
            )
        )
    while is_in_doubt():
        sleep(_POLL_SECONDS)
