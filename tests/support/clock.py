"""
The tests' only reading of the machine's clock, and the calendar that they use instead of today's.

Redis, Chromium and the services stamp events with the machine's clock, so tests need it for instants: an
arrival, an expiry. Years and days are fixed, because the law's figures, holidays and leap days go with them.
In an in-process test, these functions and the product read the clock of `tests.support.fixed_date`.
"""

import time
from datetime import UTC, datetime

from thidua.clock import local_day

LAST_YEAR = 2025
"""A year that is over on every day on which the tests can run."""


def real_now():
    """Return the current instant. Never take a year or a day from it."""
    return datetime.now(UTC)


def unix_time(seconds_ahead=0):
    """Return the whole seconds since the Unix epoch, as in the ``exp`` of a signed statement."""
    return int(time.time()) + seconds_ahead


def this_year():
    """Return the current year in Vietnam, for the few tests of what the product offers or allows in it."""
    return local_day(real_now()).year
