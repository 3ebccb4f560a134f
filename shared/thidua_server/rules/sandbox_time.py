"""The limits of the arrival times that publishers choose in a sandbox."""

from datetime import UTC, datetime
from typing import Final

from thidua.clock import format_ms, to_ms

YEAR_MS: Final = 366 * 86_400_000
LAST_ARRIVAL_MS: Final = to_ms(datetime(2201, 1, 1, tzinfo=UTC))
"""
The end of the last year that an event can name.

From the year 2242, a judge's floating-point arrival time can be a millisecond early, and near 9999 its
deadlines overflow.
"""


def too_early(rx_ms: int, least_ms: int) -> dict[str, object]:
    """Return the facts of ``CLOCK_BACKWARD`` for an arrival at *rx_ms*, which is before *least_ms*."""
    return {"given": format_ms(rx_ms), "expected": f">= {format_ms(least_ms)}"}


def simulated_arrival_ms(event_ms: int, *, clock_ms: int, advanced_ms: int) -> int:
    """
    Return when an event with the time *event_ms* arrives in a sandbox, unless its sender chooses the arrival.

    An event that is more than a year ahead of the sandbox's clock comes from a user who simulates a past year, and
    would make every open deadline overdue. None arrives before *advanced_ms*, to which its authority moved the clock.
    """
    is_of_today = clock_ms and event_ms - clock_ms > YEAR_MS
    return max(clock_ms if is_of_today else event_ms, advanced_ms)
