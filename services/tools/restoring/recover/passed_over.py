"""The backups that a machine knows beside the one that the operator has named, and whose entries she gives up."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from services.backups.manifest import check_files
from services.tools.restoring.recover.choice import read_backups
from services.tools.restoring.recover.histories import (
    Backup,
    Damaged,
    History,
    begins_with,
    read_histories,
    read_unsealed,
)
from services.tools.restoring.recover.remains import DAMAGE
from thidua.cli.answers import note
from thidua.errors import ThiduaError
lazy from services.tools.restoring.recover.keys_copy import KeysCopy
lazy from services.tools.restoring.recover.sources import Source


class PassedOver(NamedTuple):
    """The longest backup of each history that has ``further`` entries, and the ``damaged`` ones that may have some; and those ``histories``."""

    further: tuple[Backup, ...] = ()
    damaged: tuple[Damaged, ...] = ()
    histories: tuple[History, ...] = ()


def find_passed_over(
    sources: Iterable[Source],
    keys: KeysCopy,
    history: History,
    position: int,
    scratch: Path,
    now: datetime,
) -> PassedOver:
    """
    Return the backups with entries that *history* lacks up to *position*, and that no earlier restore gave up.

    Only the files of those in folders are checked. A place that cannot be read is named and skipped, because the recovery does not need it.
    """
    leaves = history.leaves[:position]
    further: dict[bytes, Backup] = {}
    damaged: dict[str, Damaged] = {}
    lost: list[History] = []
    for source in sources:
        try:
            backups, unreadable = read_backups(source, keys)
            others = [one for one in backups if not _is_part_of(leaves, source, one)]
            histories, broken = read_histories(source, others, scratch, now)
            for other in (one for one in histories if not history.supersedes(one)):
                lost.append(other)
                for backup in other.backups:
                    if (fault := _find_fault(backup)) is None:
                        further.setdefault(other.leaves[backup.position - 1], backup)
                        break
                    broken.append(other.as_damaged(backup, fault))
            damaged.update(
                (one.name, one) for one in (*unreadable, *broken) if not history.has_given_up(one)
            )
        except (ThiduaError, OSError) as error:
            note(error)
    return PassedOver(tuple(further.values()), tuple(damaged.values()), tuple(lost))


def _find_fault(backup: Backup) -> Exception | None:
    # A name in the bucket is no path, and its files would have to be downloaded.
    if (folder := Path(backup.name)).is_absolute():
        try:
            check_files(folder, backup.manifest.files)
        except DAMAGE as fault:
            return fault
    return None


def _is_part_of(leaves: Sequence[bytes], source: Source, backup: Backup) -> bool:
    if begins_with(leaves, backup.end, ()):
        return True
    with suppress(*DAMAGE):
        return begins_with(leaves, backup.end, read_unsealed(source, backup))
    return False
