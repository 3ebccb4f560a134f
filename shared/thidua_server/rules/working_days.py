"""
Working-day (*ngày làm việc*) arithmetic.

Published holidays are not working days. A Saturday or Sunday is a working day only if it makes up for a day
off (*làm bù*).
"""

from collections.abc import Container
from collections.abc import Set as AbstractSet
from datetime import date, timedelta
from typing import Final

_DAY: Final = timedelta(days=1)
_SATURDAY: Final = 5


def is_weekend(day: date) -> bool:
    """Return whether *day* is a Saturday or a Sunday."""
    return day.weekday() >= _SATURDAY


def is_working_day(
    day: date, holidays: AbstractSet[date], worked: AbstractSet[date] = frozenset()
) -> bool:
    """
    Return whether *day* is a working day.

    A day in *holidays* never is. Any other weekday is, and so is a weekend day listed in the argument
    *worked*.
    """
    return day not in holidays and (not is_weekend(day) or day in worked)


def add_working_days(
    start: date, days: int, holidays: AbstractSet[date], worked: AbstractSet[date] = frozenset()
) -> date:
    """
    Return the last day of a period of working days that began on *start*.

    The argument *days* is the period's length. The first day is excluded (Civil Code 2015, Art 147); a period
    of 0 days ends on *start*.
    """
    day = start
    while days > 0:
        day += _DAY
        if is_working_day(day, holidays, worked):
            days -= 1
    return day


def unpublished_year(start: date, end: date, published: Container[int]) -> int | None:
    """
    Return the first year in a period whose public holidays are not yet published, or ``None`` if all are.

    The period runs from the day after *start* to *end*. The argument *published* holds the years with
    published holidays. While a year is missing, the end of the period cannot be determined.
    """
    years = range((start + _DAY).year, end.year + 1)
    return next((year for year in years if year not in published), None)
