"""The delay that a server asks for before a request is repeated."""

from collections.abc import Mapping
from email.utils import mktime_tz, parsedate_tz

from thidua.clock import WallClock


def parse_retry_after(headers: Mapping[str, str]) -> float:
    """Return a response's ``Retry-After`` in seconds (RFC 9110, section 10.2.3), or 0 if it is missing or invalid."""
    text = headers.get("retry-after", "").strip()
    if text.isdecimal():
        return float(text[:6])
    until = _parse_date(text)
    if until is None:
        return 0.0
    # The server's own date comes first, because this machine's clock may be wrong.
    now = _parse_date(headers.get("date", "")) or WallClock().now_ms() / 1000
    return max(0.0, until - now)


def _parse_date(text: str) -> float | None:
    parts = parsedate_tz(text)
    if parts is None:
        return None
    try:
        return float(mktime_tz(parts))
    except ValueError, OverflowError:
        return None
