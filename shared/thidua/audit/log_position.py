"""Parsing of a point in the log's history, which a user gives as either a log position or a time."""

import re
from collections.abc import Iterable
from datetime import date, datetime
from typing import Final

from thidua.clock import LOCAL, end_of_local_day, parse_rfc3339, to_ms
from thidua.errors import RejectError
from thidua.language import both
from thidua.log.entry import read_entry

_POSITION: Final = re.compile(r"[1-9][0-9]{0,15}", re.ASCII)
_DAY: Final = re.compile(r"\d{4}-\d\d-\d\d", re.ASCII)
_VIETNAMESE_DAY: Final = re.compile(r"(\d{1,2})/(\d{1,2})/(\d{4})(?: (?=\d\d:\d\d)(.*))?", re.ASCII)
_MINUTE: Final = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)", re.ASCII)
_MILLISECOND: Final = 1


class MomentError(RejectError):
    """The text is neither a log position nor a time."""

    def __init__(self, given: str) -> None:
        super().__init__(
            f"{given[:40]!a}: "
            + both(
                "cần vị trí (131), ngày (21/11/2020) hoặc thời điểm (21/11/2020 17:00)",
                "a position, a day (2020-11-21) or a time (2020-11-21T17:00+07:00) is needed",
            )
        )
        self.given = given


class BeyondError(MomentError):
    """The requested position is past the end of the log."""

    def __init__(self, position: int, size: int) -> None:
        super(MomentError, self).__init__(
            both(
                f"vị trí {position}: bản sao này chỉ có {size} mục",
                f"position {position}: this copy holds {size} entries",
            )
        )
        self.given = str(position)


def read_moment(text: str) -> int | datetime:
    """
    Parse *text* as a log position or a time. A date means the end of that day; the default zone is Vietnam's.

    A date may also be in Vietnamese format, ``21/11/2020``, optionally followed by ``17:00``. Raises
    :class:`MomentError` for any other text.
    """
    value = text.strip()
    if _POSITION.fullmatch(value):
        return int(value)
    if match := _VIETNAMESE_DAY.fullmatch(value):
        day = f"{match[3]}-{int(match[2]):02}-{int(match[1]):02}"
        value = f"{day} {match[4]}" if match[4] else day
    try:
        if _DAY.fullmatch(value):
            day_ms = to_ms(end_of_local_day(date.fromisoformat(value))) - _MILLISECOND
            return datetime.fromtimestamp(day_ms / 1000, LOCAL)
        # A plus sign in a URL is decoded as a space.
        zoned = re.sub(r" (?=\d\d:\d\d$)", "+", value) if "T" in value else value
        zoned = re.sub(r"(T\d\d:\d\d)(?=Z|[+-]\d\d:\d\d$)", r"\1:00", zoned)
        if match := _MINUTE.fullmatch(value):
            return datetime.fromisoformat(f"{match[1]}T{match[2]}").replace(tzinfo=LOCAL)
        return parse_rfc3339(zoned)
    except ValueError, OverflowError:
        raise MomentError(text) from None


def position_before(entries: Iterable[tuple[int, bytes]], moment: datetime) -> int:
    """Convert a time to a log position: the position just before the first entry that arrived after that time."""
    last, limit = 0, to_ms(moment)
    for position, raw in entries:
        if read_entry(position, raw).rx_ms > limit:
            break
        last = position
    return last
