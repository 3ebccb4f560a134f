"""Dates and times as official documents write them."""

from datetime import date
from typing import Final

from thidua.clock import LOCAL, local_day, parse_instant, start_of_local_day
from thidua.text import document_date
from thidua_server.rules.body_names import SHORT_BLANK

NO_TIME: Final = f"{SHORT_BLANK} giờ {SHORT_BLANK}"


def to_day(moment: date | str) -> date:
    """Return the local date of an ISO date or a log timestamp."""
    if not isinstance(moment, str):
        return moment
    return local_day(parse_instant(moment)) if "T" in moment else date.fromisoformat(moment)


def format_date(day: date | str | None) -> str:
    """Format a date or timestamp as ``ngày 05 tháng 02 năm 2021``, with blanks for ``None``."""
    if day is None:
        return f"ngày {SHORT_BLANK} tháng {SHORT_BLANK} năm {SHORT_BLANK}"
    return document_date(to_day(day))


def format_period(first: str, last: str) -> str:
    """Format the days from *first* to *last*, which may be the same."""
    days = format_date(first), format_date(last)
    return days[0] if days[0] == days[1] else f"từ {days[0]} đến {days[1]}"


def format_time(moment: str | None) -> str:
    """Format a timestamp as official documents do: ``08 giờ 00, ngày 21 tháng 11 năm 2020``."""
    if moment is None:
        return f"{SHORT_BLANK} giờ {SHORT_BLANK}, {format_date(None)}"
    local = parse_instant(moment).astimezone(LOCAL)
    if local == start_of_local_day(local.date()):
        # An act that was recorded from paper has a date but no time.
        return f"{SHORT_BLANK} giờ {SHORT_BLANK}, {format_date(local.date())}"
    return f"{local:%H} giờ {local:%M}, {format_date(local.date())}"
