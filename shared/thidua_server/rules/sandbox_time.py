"""The limits of the arrival times that publishers choose in a sandbox."""

from datetime import UTC, datetime
from typing import Final

from thidua.clock import format_ms, to_ms

LAST_ARRIVAL_MS: Final = to_ms(datetime(2201, 1, 1, tzinfo=UTC))
"""
The end of the last year that an event can name.

From the year 2242, a judge's floating-point arrival time can be a millisecond early, and near 9999 its
deadlines overflow.
"""


def too_early(rx_ms: int, least_ms: int) -> dict[str, object]:
    """Return the facts of ``CLOCK_BACKWARD`` for an arrival at *rx_ms*, which is before *least_ms*."""
    return {"given": format_ms(rx_ms), "expected": f">= {format_ms(least_ms)}"}
