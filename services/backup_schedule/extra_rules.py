"""Pure rules of the extra backups, which follow a change within minutes: when one is due, and what to report."""

from datetime import datetime, timedelta
from typing import Final

from services.backup_schedule.backup_rules import is_waiting_to_retry
lazy from services.backup_schedule.backup_state import Contents, Schedule, TaskState
lazy from services.backup_schedule.live_log import LiveContents

PAUSE_RATIO: Final = 5
"""The ratio of the pause to the CPU time before it, which keeps the extra backups below a fifth of a core."""


def newest_backup(schedule: Schedule) -> TaskState:
    """Return the state of the task that made the newest backup in the folder, whatever the dates say."""
    extra = schedule.extra_tasks.get("extra-backup")
    # A regular backup clears the state of the extra ones.
    if extra is None or extra.saved is None:
        return schedule.tasks["backup"]
    return extra


def has_grown(live: LiveContents, saved: Contents | None) -> bool:
    """Return whether the system holds something that a backup with the *saved* contents lacks."""
    return (
        saved is None
        or live.history.position != saved.end.position
        or live.waiting > saved.waiting
        or live.files > saved.files
        or not live.history.continues(saved.end)
    )


def last_duration(schedule: Schedule) -> timedelta:
    """Return the time that the last extra backup took, with its upload."""
    return timedelta(seconds=sum(state.seconds for state in schedule.extra_tasks.values()))


def pause_after_backup(schedule: Schedule) -> timedelta:
    """Return the pause after the last extra backup. The time for which it gave way to others or waited does not count."""
    cpu_seconds = sum(state.cpu_seconds for state in schedule.extra_tasks.values())
    return PAUSE_RATIO * timedelta(seconds=cpu_seconds)


def is_extra_backup_due(
    schedule: Schedule, grown_at: datetime, delay: timedelta, now: datetime
) -> bool:
    """
    Return whether to back up a change that was first seen at *grown_at*.

    The delay counts from the first change, not the latest, so that steady writing cannot postpone the backup.
    """
    state = schedule.extra_tasks["extra-backup"]
    if schedule.tasks["backup"].saved is None or is_waiting_to_retry(state, now):
        return False
    # A time in the future was recorded while the clock was ahead.
    if state.ended is not None and state.ended <= now < state.ended + pause_after_backup(schedule):
        return False
    return not grown_at <= now < grown_at + delay


def is_extra_upload_due(schedule: Schedule, now: datetime) -> bool:
    """Return whether the newest backup is an extra one that the bucket lacks. It waits for the bucket's first backup."""
    state = schedule.extra_tasks["extra-bucket"]
    if schedule.tasks["bucket"].saved is None or is_waiting_to_retry(state, now):
        return False
    backup = schedule.extra_tasks["extra-backup"]
    return newest_backup(schedule) is backup and backup.saved != state.saved
