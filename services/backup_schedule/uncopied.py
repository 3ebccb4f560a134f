"""What losing the machine would cost: the entries of which no copy is known elsewhere."""

from collections.abc import Iterator
from datetime import UTC, datetime
from typing import NamedTuple

lazy from services.backup_schedule.backup_state import Copies, Schedule, TaskState
lazy from services.backup_schedule.live_log import LiveContents
lazy from services.backups.history import LogEnd


class _Copy(NamedTuple):
    made: datetime
    end: LogEnd | None


def last_copied_position(
    live: LiveContents, schedule: Schedule, copies: Copies, *, is_folder_elsewhere: bool
) -> int | None:
    """
    Return the position up to which the log exists on other hardware too.

    Return ``None`` if release 0.11.0 or an earlier one recorded the newest copy, and so not what it contains.
    """
    if live.has_commit_point:
        return live.history.position
    known = list(_list_copies(schedule, copies, is_folder_elsewhere=is_folder_elsewhere))
    if known and max(known, key=lambda copy: copy.made).end is None:
        return None
    ends = (copy.end for copy in known if copy.end is not None)
    return max((end.position for end in ends if live.history.continues(end)), default=0)


def last_copy_time(
    schedule: Schedule, now: datetime, *, is_folder_elsewhere: bool
) -> datetime | None:
    """
    Return when a scheduled backup last left the machine, or else since when one should have.

    Return ``None`` unless extra backups should leave it.
    """
    states = _list_copying_tasks(schedule, is_folder_elsewhere=is_folder_elsewhere)
    if not schedule.extra_tasks or not states:
        return None
    times = (state.saved or state.since for state in states)
    # A time in the future was recorded while the clock was ahead.
    return max((time for time in times if time <= now), default=datetime.min.replace(tzinfo=UTC))


def _list_copying_tasks(schedule: Schedule, *, is_folder_elsewhere: bool) -> list[TaskState]:
    tasks = ["bucket", "extra-bucket"]
    if is_folder_elsewhere:
        tasks += ["backup", "extra-backup"]
    return [state for task, state in schedule.all_tasks.items() if task in tasks]


def _list_copies(
    schedule: Schedule, copies: Copies, *, is_folder_elsewhere: bool
) -> Iterator[_Copy]:
    if copies.backup is not None:
        yield _Copy(copies.backup.made, copies.backup.end)
    for state in _list_copying_tasks(schedule, is_folder_elsewhere=is_folder_elsewhere):
        if state.saved is not None:
            end = None
            if state.contents is not None:
                end = state.contents.end
            yield _Copy(state.saved, end)
