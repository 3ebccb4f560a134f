"""The names of scheduled backups, and the rule that selects which of them to delete."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Final, Self

from thidua.clock import local_day

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable
    from datetime import date

_TIME_FORMAT: Final = "%Y-%m-%dT%H%M%SZ"
_NAME: Final = re.compile(r"(\d{4}-\d\d-\d\dT\d{6}Z)-([0-9a-f]{8})", re.ASCII)


@dataclass(frozen=True, slots=True, order=True)
class BackupName:
    """
    The name of a scheduled backup, such as ``2026-11-24T190000Z-5c1e9a07``.

    The *series* is a random identifier of one log's backups on one machine. A machine deletes backups of its
    own series only, so several machines can share a bucket.
    """

    made: datetime
    series: str

    @classmethod
    def parse(cls, text: str) -> Self | None:
        """Parse a name, or return ``None`` if it is not the name of a scheduled backup."""
        if (match := _NAME.fullmatch(text)) is None:
            return None
        try:
            return cls(datetime.strptime(match[1], _TIME_FORMAT).replace(tzinfo=UTC), match[2])
        except ValueError:
            return None

    def __str__(self) -> str:
        return f"{self.made.astimezone(UTC).strftime(_TIME_FORMAT)}-{self.series}"


def parse_backup_names(texts: Iterable[str]) -> list[BackupName]:
    """Return the names of scheduled backups among *texts*, oldest first."""
    return sorted(name for text in texts if (name := BackupName.parse(text)) is not None)


@dataclass(frozen=True, slots=True)
class Retention:
    """The numbers of calendar days, weeks and months, including the current ones, whose last backup is kept."""

    days: int
    weeks: int
    months: int

    def select_expired(
        self, names: Iterable[BackupName], last_good: BackupName, now: datetime
    ) -> list[BackupName]:
        """
        Return the backups to delete, oldest first. Only backups in the series of *last_good* are considered.

        Periods are counted back from *now*, whether or not they have a backup, which limits the age of the
        personal data in backups. Always kept are *last_good*, the backups of the last 24 hours, and those
        dated in the future, since the clock may be the one that is wrong.
        """
        own = sorted(name for name in names if name.series == last_good.series)
        kept = {last_good, *(name for name in own if name.made > now - timedelta(days=1))}
        periods: tuple[tuple[int, Callable[[date], int]], ...] = (
            (self.days, lambda day: day.toordinal()),
            # Day 1 of the calendar is a Monday.
            (self.weeks, lambda day: (day.toordinal() - 1) // 7),
            (self.months, lambda day: 12 * day.year + day.month),
        )
        for count, period_of in periods:
            last_in_period = {period_of(local_day(name.made)): name for name in own}
            first_period = period_of(local_day(now)) - count + 1
            kept |= {name for period, name in last_in_period.items() if period >= first_period}
        return [name for name in own if name not in kept]

    def select_expired_extras(
        self, extras: Iterable[BackupName], now: datetime
    ) -> list[BackupName]:
        """Return the extra backups that are too old, even if nothing has replaced them. None outlasts a daily backup."""
        oldest = now - timedelta(days=max(self.days - 1, 1))
        return [name for name in extras if name.made <= oldest]
