"""The delays between delivery attempts."""

from datetime import timedelta
from typing import Final

FIRST_SECONDS: Final = 1
LONGEST_SECONDS: Final = 3600


def retry_delay(failures: int, requested_seconds: float = 0) -> timedelta:
    """Return the delay after a number of consecutive failures. It doubles each time, up to an hour."""
    doubled = FIRST_SECONDS * 2 ** min(failures - 1, 20)
    return timedelta(seconds=min(max(doubled, requested_seconds), LONGEST_SECONDS))
