"""
Detection of jumps in the wall clock that timestamps incoming events.

Redis timestamps arrivals with its wall clock, which a person, a dead battery or a faulty time server can
change. Arrival times never decrease, so one that is months ahead would make every later event late. Comparing
the wall clock with a monotonic clock reveals such a jump, and no events are admitted until the two agree
again.
"""

import time
from collections.abc import Callable
from typing import Final

MOST_APART_MS: Final = 60_000
"""The largest wall clock step that is tolerated, in milliseconds. Normal time server corrections are smaller."""
CHECK_SECONDS: Final = 5
# CLOCK_BOOTTIME, where available, keeps counting while the machine is suspended.
_MONOTONIC_CLOCK: Final = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)


def running_ms() -> int:
    """Return the time of a monotonic clock in milliseconds."""
    return time.clock_gettime_ns(_MONOTONIC_CLOCK) // 1_000_000


class ClockWatch:
    """
    A monitor that detects wall clock jumps by comparing successive readings with a monotonic clock.

    Each reading within tolerance becomes the new baseline, so slow drift does not count as a jump. After a
    permanent jump, restarting the process accepts the clock's new time.
    """

    def __init__(self, running: Callable[[], int] = running_ms) -> None:
        self._running = running
        self._baseline_offset: int | None = None
        self.apart_ms = 0
        """The size of the detected jump in milliseconds, or 0 if there is none."""

    def expected_ms(self) -> int | None:
        """Return the expected wall clock time, or ``None`` before the first reading."""
        return None if self._baseline_offset is None else self._running() + self._baseline_offset

    def saw(self, wall_ms: int) -> None:
        """Record a wall clock reading and check it for a jump."""
        expected = self.expected_ms()
        apart = 0 if expected is None else wall_ms - expected
        if abs(apart) > MOST_APART_MS:
            self.apart_ms = apart
        else:
            self.apart_ms = 0
            self._baseline_offset = wall_ms - self._running()

    def fault(self) -> str | None:
        """Return a message that describes the clock jump, or ``None`` if there is none."""
        if not self.apart_ms:
            return None
        direction = "ahead" if self.apart_ms > 0 else "back"
        seconds = abs(self.apart_ms) // 1000
        return f"the clock jumped {direction} by {seconds} s, arrivals are held: date -u"
