"""Time handling: wire timestamps (UTC, milliseconds, ``Z``), local dates (+07:00), and the system clock."""

import re
from datetime import UTC, date, datetime, time, timedelta, timezone
from functools import lru_cache
from time import time_ns
from typing import Final

_UTC_OFFSET: Final = timedelta(hours=7)
LOCAL: Final = timezone(_UTC_OFFSET, "Asia/Ho_Chi_Minh")
"""Vietnam's time zone as a fixed +07:00 offset, so that replaying the log needs no time zone database."""

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_MILLISECOND: Final = timedelta(milliseconds=1)
_MINUTE_MS: Final = 60_000
_INSTANT: Final = re.compile(r"\d{4}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}Z", re.ASCII)
_ZONE_SUFFIX_START: Final = -len("+00:00")
_INVALID_INSTANT_MESSAGE: Final = "an instant is written as 2020-11-21T01:00:00.000Z"
_RFC3339: Final = re.compile(
    r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)", re.ASCII
)


def format_instant(moment: datetime) -> str:
    """Format *moment* as a log timestamp, truncated to milliseconds: ``2020-11-21T01:00:00.000Z``."""
    return f"{moment.astimezone(UTC).isoformat(timespec='milliseconds')[:_ZONE_SUFFIX_START]}Z"


def parse_instant(text: str) -> datetime:
    """Parse a timestamp written by `format_instant`, raising ValueError for any other text."""
    if not _INSTANT.fullmatch(text):
        raise ValueError(_INVALID_INSTANT_MESSAGE)
    return datetime.fromisoformat(text)


@lru_cache(maxsize=16)
def parse_rfc3339(text: str) -> datetime:
    """
    Parse an RFC 3339 timestamp into UTC, dropping digits beyond microseconds.

    Raise ValueError if the text is not RFC 3339 with a time zone.
    """
    match = _RFC3339.fullmatch(text)
    if match is None:
        msg = "a time is written as in RFC 3339, such as 2020-11-21T01:00:00Z"
        raise ValueError(msg)
    seconds, fraction, zone = match.groups()
    written = f"{seconds}.{(fraction or '')[:6]:0<6}{zone}"
    try:
        return datetime.fromisoformat(written).astimezone(UTC)
    except OverflowError:
        msg = "a time lies between the years 1 and 9999"
        raise ValueError(msg) from None


def to_ms(moment: datetime) -> int:
    """Convert a datetime to whole milliseconds since the Unix epoch, rounding down."""
    return (moment - _EPOCH) // _MILLISECOND


def from_ms(ms: int) -> datetime:
    """Convert milliseconds since the Unix epoch to a UTC datetime."""
    return _EPOCH + timedelta(milliseconds=ms)


# Cached because all events of one request share an arrival time.
@lru_cache(maxsize=16)
def format_ms(ms: int) -> str:
    """Format milliseconds since the Unix epoch as a log timestamp."""
    minute, rest = divmod(ms, _MINUTE_MS)
    return f"{_format_minute_prefix(minute)}{_SECONDS[rest // 1000]}{_MILLISECONDS[rest % 1000]}"


# Cached because entries are processed in bulk and consecutive ones usually share a minute.
@lru_cache(maxsize=256)
def _format_minute_prefix(minute: int) -> str:
    return f"{_EPOCH + timedelta(minutes=minute):%Y-%m-%dT%H:%M:}"


@lru_cache(maxsize=16)
def parse_ms(text: str) -> int:
    """Parse a log timestamp into milliseconds since the Unix epoch, raising ValueError for any other text."""
    try:
        rest = _SECOND_MS[text[17:20]] + _MILLISECOND_MS[text[20:]]
    except KeyError:
        raise ValueError(_INVALID_INSTANT_MESSAGE) from None
    return _parse_minute_prefix_ms(text[:17]) + rest


@lru_cache(maxsize=256)
def _parse_minute_prefix_ms(minute: str) -> int:
    return to_ms(parse_instant(f"{minute}00.000Z"))


_SECONDS: Final = [f"{second:02}." for second in range(60)]
_MILLISECONDS: Final = [f"{ms:03}Z" for ms in range(1000)]
_SECOND_MS: Final = {text: second * 1000 for second, text in enumerate(_SECONDS)}
_MILLISECOND_MS: Final = {text: ms for ms, text in enumerate(_MILLISECONDS)}


def local_day(moment: datetime) -> date:
    """Return the date in Vietnam at *moment*."""
    if moment.tzinfo is UTC:
        return (moment + _UTC_OFFSET).date()
    return moment.astimezone(LOCAL).date()


def start_of_local_day(day: date) -> datetime:
    """Return the UTC time at which *day* begins in Vietnam."""
    return datetime.combine(day, time.min, LOCAL).astimezone(UTC)


def end_of_local_day(day: date) -> datetime:
    """Return the UTC time at which *day* ends in Vietnam. The bound is exclusive."""
    return start_of_local_day(day) + timedelta(days=1)


class WallClock:
    """The system clock. Only a program's start-up code creates one; all other code receives the time from its caller."""

    def now(self) -> datetime:
        """Return the current UTC time, truncated to milliseconds."""
        return from_ms(self.now_ms())

    def now_ms(self) -> int:
        """Return the current time in milliseconds since the Unix epoch."""
        return to_ms(datetime.now(UTC))

    def now_ns(self) -> int:
        """Return the current time in nanoseconds since the Unix epoch, for span timestamps."""
        return time_ns()
