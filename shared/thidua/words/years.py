"""The conversion between the name of a year, such as *năm học 2025–2026*, and the number under which it is stored."""

import re
from collections.abc import Iterable
from datetime import date, timedelta
from typing import Final, NamedTuple

_NAME: Final = re.compile(r"\D*((?:19|20)\d\d)(?:\s*[-–—/]\s*(\d{4}|\d\d))?\s*", re.ASCII)


class YearKind(NamedTuple):
    """
    A kind of year, and how its years are numbered.

    A year that *is_split* lies in two calendar years, and *word* says what it is called: *học* for a school
    year. A cluster stores 2025–2026 as 2025, while staff titles and imported awards store it as 2026. So
    numbers of different kinds can be compared only through :meth:`start`.
    """

    is_split: bool = False
    word: str = ""
    is_numbered_by_end: bool = False

    def start(self, number: int) -> int:
        """Return the calendar year in which the year *number* begins."""
        return number - self.is_numbered_by_end

    def span(self, number: int) -> str:
        """Return the name that stands alone or in English: ``2025`` or ``2025–2026``."""
        start = self.start(number)
        return f"{start}–{start + 1}" if self.is_split else f"{start}"

    def name(self, number: int, *, english: bool = False) -> str:
        """Return the name that follows the word *năm* (year): ``2025`` or ``học 2025–2026``."""
        return self.span(number) if english else f"{self.word} {self.span(number)}".lstrip()

    def number(self, name: str) -> int | None:
        """Return the number of the year that a user named, or ``None`` if that is not a year of this kind."""
        found = _NAME.fullmatch(name)
        if found is None or bool(found[2]) != self.is_split:
            return None
        start = int(found[1])
        return start + self.is_numbered_by_end if f"{start + 1}".endswith(found[2] or "") else None

    @property
    def by_start(self) -> YearKind:
        """The same kind of year, numbered as a cluster numbers it."""
        return self._replace(is_numbered_by_end=False)


CALENDAR: Final = YearKind()
SCHOOL: Final = YearKind(is_split=True, word="học", is_numbered_by_end=True)
"""School years as staff titles and imported awards number them."""
SCHOOL_FIRST_MONTH: Final = 9
YEAR_KINDS: Final = {"calendar": CALENDAR, "school": SCHOOL, "school-by-start": SCHOOL.by_start}
"""The kinds by the codes that events use."""


def joint_span(kinds: Iterable[YearKind], number: int) -> str:
    """Name the years of several *kinds* where the name stands alone: ``2025 / 2025–2026``."""
    return joint_name(kinds, number, english=True)


def joint_name(kinds: Iterable[YearKind], number: int, *, english: bool = False) -> str:
    """Name the years of several *kinds* that are shown together: ``2025 và năm học 2025–2026``."""
    names = dict.fromkeys(kind.name(number, english=english) for kind in sorted(kinds))
    return (" / " if english else " và năm ").join(names) or f"{number}"


def year_dates(year: int, first_month: int) -> tuple[date, date]:
    """Return the first and the last day of the year that begins in *first_month* of *year*."""
    return date(year, first_month, 1), date(year + 1, first_month, 1) - timedelta(days=1)
