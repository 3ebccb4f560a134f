"""Deletion of the expired backups, by one rule for the folder and the bucket."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Final, Protocol

from services.backups.history import History, LogEnd
from services.backups.retention import BackupName, ExpiryTime, Retention, oldest_first
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
lazy from services.backups.manifest import Manifest

KEPT_EXTRAS: Final = 3


@dataclass(frozen=True, slots=True)
class ExtraSummary:
    """The end of an extra backup's log, and whether that backup was verified in full."""

    end: LogEnd
    is_replayed: bool


class BackupPlace(Protocol):
    """A folder or a bucket with scheduled backups."""

    def names(self) -> list[BackupName]:
        """Return the names of the backups of all series, by date."""

    def extra_names(self) -> list[BackupName]:
        """Return the names that are marked as extra backups, whether or not the backup exists."""

    def read_manifest(self, name: BackupName) -> Manifest:
        """Return a backup's manifest."""

    def summarise_extra(self, name: BackupName) -> ExtraSummary:
        """Return what decides whether an extra backup is still needed. Raises the errors of :meth:`read_manifest`."""


def select_expired(
    place: BackupPlace, retention: Retention, last_good: BackupName, time: ExpiryTime
) -> list[BackupName]:
    """Return the backups in the series of *last_good* that are too old. Extra backups never take another's place."""
    extras = _list_extras(place, last_good.series)
    others = [
        name for name in place.names() if name.series == last_good.series and name not in extras
    ]
    by_date = retention.select_expired(others, last_good, time.now)
    expired = time.select(others, by_date, retention.longest)
    expired += time.select_older_than(extras, retention.longest_for_extras)
    return [name for name in expired if name != last_good]


def select_superseded(
    place: BackupPlace,
    new: BackupName,
    history: History,
    now: datetime,
    kept_extras: int = KEPT_EXTRAS,
) -> Iterator[BackupName]:
    """
    Yield the extra backups that the *new* backup, which holds *history*, makes unnecessary, oldest first.

    After a new extra backup, the newest *kept_extras* remain, including that one. After a regular backup, the one
    just before it remains, so that damage to the new one does not cost a day. So does every backup that may have
    something that the new one lacks: entries, of which it may be the only copy after a return to a snapshot, or a
    full verification.
    """
    extras = oldest_first(_list_extras(place, new.series), now)
    earlier = [name for name in extras if name < new or (name != new and name.is_future(now))]
    is_replayed = True
    if new in extras:
        earlier = [*earlier, new][:-kept_extras]
        is_replayed = place.summarise_extra(new).is_replayed
    else:
        before = (name for name in place.names() if name.series == new.series and name < new)
        spare = max(before, default=None)
        earlier = [name for name in earlier if name != spare]
    for name in earlier:
        try:
            summary = place.summarise_extra(name)
        except ArchiveFaultError, ArchiveUnreadableError:
            continue
        if history.continues(summary.end) and (is_replayed or not summary.is_replayed):
            yield name


def _list_extras(place: BackupPlace, series: str) -> list[BackupName]:
    marked = set(place.extra_names())
    return [name for name in place.names() if name.series == series and name in marked]
