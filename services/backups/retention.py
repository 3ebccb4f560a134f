"""The names of scheduled backups, and the rule that selects which of them to delete."""

import re
from collections.abc import Callable, Container, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from typing import Final, Self

from thidua.clock import local_day

_TIME_FORMAT: Final = "%Y-%m-%dT%H%M%SZ"
_NAME: Final = re.compile(r"(\d{4}-\d\d-\d\dT\d{6}Z)-([0-9a-f]{8})", re.ASCII)
_CLOCK_TOLERANCE: Final = timedelta(minutes=5)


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

    def is_future(self, now: datetime) -> bool:
        """Return whether the backup is dated after *now*, so that either its clock or the present one is wrong."""
        return self.made > now + _CLOCK_TOLERANCE

    def __str__(self) -> str:
        return f"{self.made.astimezone(UTC).strftime(_TIME_FORMAT)}-{self.series}"


def parse_backup_names(texts: Iterable[str]) -> list[BackupName]:
    """Return the names of scheduled backups among *texts*, by date."""
    return sorted(name for text in texts if (name := BackupName.parse(text)) is not None)


def oldest_first(names: Iterable[BackupName], now: datetime) -> list[BackupName]:
    """Sort backups by date, except that those dated in the future come first, and so never pass for the newest."""
    return sorted(names, key=lambda name: (not name.is_future(now), name))


@dataclass(frozen=True, slots=True)
class ExpiryTime:
    """
    The time by which backups expire. While ``is_held``, the date is in doubt and none does.

    ``ages`` has the age, in running time, of each backup that was ever dated in the future.
    """

    now: datetime
    is_held: bool = False
    ages: Mapping[BackupName, timedelta] = field(default_factory=dict)

    def select(
        self, names: Iterable[BackupName], by_date: Container[BackupName], longest: timedelta
    ) -> list[BackupName]:
        """Return the backups that have expired *by_date*, or have reached the age *longest* in running time."""
        if self.is_held:
            return []
        return [
            name for name in names if name in by_date or self.ages.get(name, timedelta()) >= longest
        ]

    def select_older_than(self, names: list[BackupName], longest: timedelta) -> list[BackupName]:
        """Return the backups that have reached the age *longest*."""
        return self.select(
            names, {name for name in names if self.now - name.made >= longest}, longest
        )


@dataclass(frozen=True, slots=True)
class Retention:
    """The numbers of calendar days, weeks and months, including the current ones, whose last backup is kept."""

    days: int
    weeks: int
    months: int

    @property
    def longest(self) -> timedelta:
        """The age that no backup but the last good one exceeds."""
        return timedelta(days=max(1, self.days, 7 * self.weeks - 6, 31 * self.months - 30))

    @property
    def longest_for_extras(self) -> timedelta:
        """The age at which an extra backup expires even if nothing has replaced it. None outlasts a daily backup."""
        return timedelta(days=max(1, self.days - 1))

    def select_expired(
        self, names: Iterable[BackupName], last_good: BackupName, now: datetime
    ) -> list[BackupName]:
        """
        Return the backups to delete, oldest first. Only backups in the series of *last_good* are considered.

        Periods are counted back from *now*, whether or not they have a backup, which limits the age of the
        personal data in backups. Always kept are *last_good*, the backups of the last 24 hours, and those
        dated in the future, which take no other's place either.
        """
        own = sorted(
            name for name in names if name.series == last_good.series and not name.is_future(now)
        )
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
