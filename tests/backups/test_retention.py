"""Which scheduled backups are kept."""

from datetime import UTC, datetime, timedelta

import pytest

from services.backups.retention import BackupName, Retention, parse_backup_names
from thidua.clock import LOCAL, local_day

NOW = datetime(2026, 11, 25, 2, tzinfo=LOCAL)  # a Wednesday
DEFAULT = Retention(days=7, weeks=4, months=0)


def made(days_ago, series="0000000a"):
    return BackupName(NOW - timedelta(days=days_ago), series)


def kept(retention, names, last_good, now=NOW):
    return sorted(set(names) - set(retention.select_expired(names, last_good, now)))


def test_the_last_backup_of_each_recent_day_week_and_month_is_kept():
    names = [made(days) for days in range(100)]
    days = [f"{local_day(name.made):%m-%d}" for name in kept(Retention(3, 3, 3), names, made(0))]
    assert days == ["09-30", "10-31", "11-15", "11-22", "11-23", "11-24", "11-25"]


def test_by_default_no_backup_lives_for_30_days():
    names, oldest = [], timedelta()
    for days in range(120, -1, -1):
        latest = made(days)
        names = kept(DEFAULT, [*names, latest], latest, latest.made)
        oldest = max(oldest, latest.made - names[0].made)
    assert timedelta(days=21) <= oldest < timedelta(days=29)


def test_the_last_good_backup_is_kept_however_old_it_is():
    assert kept(Retention(0, 0, 0), [made(400), made(401)], made(400)) == [made(400)]


def test_backups_of_the_last_day_and_from_a_clock_that_was_ahead_are_kept():
    names = [made(0.5), made(0.25), made(0), made(-900)]
    assert kept(Retention(0, 0, 0), names, made(0)) == names


def test_another_series_is_never_expired():
    assert DEFAULT.select_expired([made(400, "0000000b"), made(0)], made(0), NOW) == []


def test_a_name_is_written_in_utc_and_read_back():
    assert str(made(0)) == "2026-11-24T190000Z-0000000a"
    assert BackupName.parse(str(made(0))) == BackupName(NOW.astimezone(UTC), "0000000a")


@pytest.mark.parametrize(
    "text", ["2026-11-25", "2026-13-24T190000Z-0000000a", "2026-11-24T190000Z-0000000a-copy", ""]
)
def test_other_names_are_not_those_of_scheduled_backups(text):
    assert parse_backup_names([text]) == []
