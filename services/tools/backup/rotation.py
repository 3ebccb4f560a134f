"""Deletion of the expired backups, by one rule for the folder and the bucket."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Protocol

from services.tools.backup.history import LogEnd
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.tools.backup.history import History
    from services.tools.backup.manifest import Manifest
    from services.tools.backup.retention import BackupName, Retention

KEPT_EXTRAS: Final = 3


class BackupPlace(Protocol):
    """A folder or a bucket with scheduled backups."""

    def names(self) -> list[BackupName]:
        """Return the names of the backups of all series, oldest first."""

    def extra_names(self) -> list[BackupName]:
        """Return the names that are marked as extra backups, whether or not the backup exists."""

    def read_manifest(self, name: BackupName) -> Manifest:
        """Return a backup's manifest."""

    def delete(self, series: str, names: Iterable[BackupName]) -> None:
        """Delete some backups of a *series*, and whatever interrupted tasks have left of it."""


def select_expired(
    place: BackupPlace, retention: Retention, last_good: BackupName, now: datetime
) -> list[BackupName]:
    """Return the backups in the series of *last_good* that are too old. Extra backups never take another's place."""
    extras = _list_extras(place, last_good.series)
    others = set(place.names()) - set(extras)
    return [
        *retention.select_expired(others, last_good, now),
        *retention.select_expired_extras(extras, now),
    ]


def select_superseded(
    place: BackupPlace, new: BackupName, history: History, kept_extras: int = KEPT_EXTRAS
) -> list[BackupName]:
    """
    Return the extra backups that the *new* backup, which holds *history*, makes unnecessary.

    After a new extra backup, *kept_extras* remain, including that one. An extra backup with entries that the new
    one lacks is never returned: after a return to a snapshot, it may be their only copy.
    """
    extras = _list_extras(place, new.series)
    superseded = [name for name in extras if name <= new and not _has_more(place, name, history)]
    if new in extras:
        return superseded[:-kept_extras]
    return superseded


def _list_extras(place: BackupPlace, series: str) -> list[BackupName]:
    marked = set(place.extra_names())
    return [name for name in place.names() if name.series == series and name in marked]


def _has_more(place: BackupPlace, name: BackupName, history: History) -> bool:
    try:
        manifest = place.read_manifest(name)
    except (ArchiveFaultError, ArchiveUnreadableError):
        return False
    return not history.continues(LogEnd.of_backup(manifest))
