"""Formatting of the dates and times in refusal messages, in the style of Vietnamese official documents."""

import re
from contextlib import suppress
from datetime import date, datetime, timedelta, timezone
from typing import Final

# Defined here because the library's clock and error modules depend on this package.
_VIETNAM: Final = timezone(timedelta(hours=7))
_DATE_PATTERN: Final = re.compile(r"\d{4}-\d\d-\d\d")
_MIDNIGHT: Final = re.compile(r"(\d{4}-\d\d-\d\d) (00|24):00")
_MINUTE_FORMAT: Final = "%H giờ %M ngày %d/%m/%Y"
_LOCAL_TIME_PATTERN: Final = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)?")
_TIMESTAMP_PATTERN: Final = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)")


def in_document_form(text: str, *, limit: bool = False) -> str | None:
    """
    Format a date or timestamp in Vietnam time as official documents do; return ``None`` if *text* is neither.

    If the argument *limit* is true, the value is a deadline. A deadline at midnight is shown as the day that
    ends at that time.
    """
    # A publisher's value may look like a date without being a valid one.
    with suppress(ValueError, OverflowError):
        if _DATE_PATTERN.fullmatch(text):
            return f"{date.fromisoformat(text):%d/%m/%Y}"
        if midnight := _MIDNIGHT.fullmatch(text):
            return _format_midnight(date.fromisoformat(midnight[1]), midnight[2], limit=limit)
        if _LOCAL_TIME_PATTERN.fullmatch(text):
            return f"{datetime.fromisoformat(text):{_MINUTE_FORMAT}}"
        if _TIMESTAMP_PATTERN.fullmatch(text):
            return f"{datetime.fromisoformat(text).astimezone(_VIETNAM):{_MINUTE_FORMAT}}"
    return None


def _format_midnight(day: date, hour: str, *, limit: bool) -> str:
    if not limit:
        return f"ngày {day:%d/%m/%Y}"
    if hour == "24":
        return f"hết ngày {day:%d/%m/%Y}"
    return f"trước ngày {day:%d/%m/%Y} (hết ngày {day - timedelta(days=1):%d/%m})"
