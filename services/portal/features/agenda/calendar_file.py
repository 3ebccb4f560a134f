"""iCalendar files (RFC 5545)."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Final
from uuid import NAMESPACE_URL, uuid5

# Lazy because it is slow to load and only calendar requests need it.
lazy from icalendar import Alarm, Calendar, Event, Timezone, vDuration, vText

MEDIA_TYPE: Final = "text/calendar; charset=utf-8"
_REFRESH_INTERVAL: Final = timedelta(hours=6)
_ALARM_BEFORE: Final = timedelta(days=2, hours=16)
"""For an all-day entry, this is 08:00 three days earlier."""
_TIME_ZONE: Final = """BEGIN:VTIMEZONE
TZID:Asia/Ho_Chi_Minh
BEGIN:STANDARD
DTSTART:19750613T000000
TZOFFSETFROM:+0800
TZOFFSETTO:+0700
END:STANDARD
END:VTIMEZONE"""
_LINE_BREAK: Final = re.compile(r"\r\n|[\r\v\f\x85\u2028\u2029]")
_CONTROL: Final = re.compile(r"[\x00-\x08\x0e-\x1f\x7f]")


@dataclass(frozen=True, slots=True)
class CalendarEntry:
    """
    A deadline or a meeting in a calendar file.

    ``key`` must stay the same when the date changes, so that calendar apps update the entry.

    An entry that starts on a date lasts whole days, up to and including ``last_day``.
    """

    key: str
    title: str
    starts: date | datetime
    path: str
    last_day: date | None = None
    place: str = ""
    details: str = ""
    has_alarm: bool = False


def write_calendar(
    name: str, entries: Iterable[CalendarEntry], *, owner: str, site: str, changed: datetime
) -> bytes:
    """Return an iCalendar file. *owner* is used to make the entries' ids globally unique, and *site* is the base URL of links."""
    calendar = Calendar()
    calendar.add("prodid", "-//thidua//calendar//VI")
    calendar.add("version", "2.0")
    for field in ("name", "x-wr-calname"):
        # The library does not know that these are text, and would not escape a plain string.
        calendar.add(field, vText(_strip_control_characters(name)))
    calendar.add("refresh-interval", vDuration(_REFRESH_INTERVAL), {"VALUE": "DURATION"})
    # A calendar needs at least one component (RFC 5545, section 3.6), also before it has entries.
    calendar.add_component(Timezone.from_ical(_TIME_ZONE))
    for entry in entries:
        event = Event()
        event.add("uid", str(uuid5(NAMESPACE_URL, f"{owner}/{entry.key}")))
        event.add("dtstamp", changed.astimezone(UTC))
        event.add("summary", _strip_control_characters(entry.title))
        event.add("url", site + entry.path)
        if isinstance(entry.starts, datetime):
            event.add("dtstart", entry.starts.astimezone(UTC))
        else:
            event.add("dtstart", entry.starts)
            event.add("dtend", (entry.last_day or entry.starts) + timedelta(days=1))
            event.add("transp", "TRANSPARENT")
        if entry.place:
            event.add("location", _strip_control_characters(entry.place))
        if entry.details:
            # Some calendar programs display a description as HTML.
            event.add(
                "description",
                _strip_control_characters(entry.details).replace(
                    "<", "\N{FULLWIDTH LESS-THAN SIGN}"
                ),
            )
        if entry.has_alarm:
            alarm = Alarm()
            alarm.add("action", "DISPLAY")
            alarm.add("description", _strip_control_characters(entry.title))
            alarm.add("trigger", -_ALARM_BEFORE)
            event.add_component(alarm)
        calendar.add_component(event)
    return bytes(calendar.to_ical())


def _strip_control_characters(text: str) -> str:
    """Return *text* without the characters that the iCalendar format cannot escape."""
    plain = _CONTROL.sub("", _LINE_BREAK.sub("\n", text))
    # The library would turn the backslash and N in a path such as D:\Nop into a line break.
    return plain.replace("\\N", "\\\N{WORD JOINER}N")
