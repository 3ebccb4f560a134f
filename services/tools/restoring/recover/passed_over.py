"""The backups that a machine knows beside the one that the operator has named, and whose entries she gives up."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, NamedTuple

from services.tools.restoring.recover.choice import read_backups
from services.tools.restoring.recover.histories import (
    DAMAGE,
    begins_with,
    read_histories,
    read_unsealed,
)
from thidua.cli.answers import note
from thidua.errors import ThiduaError

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from datetime import datetime
    from pathlib import Path

    from services.tools.restoring.recover.histories import Backup, Damaged, History
    from services.tools.restoring.recover.keys_copy import KeysCopy
    from services.tools.restoring.recover.sources import Source


class PassedOver(NamedTuple):
    """The longest backup of each history that has ``further`` entries, and the ``damaged`` ones that may have some."""

    further: tuple[Backup, ...] = ()
    damaged: tuple[Damaged, ...] = ()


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

    They are not verified. A place that cannot be read is named and skipped, because the recovery does not need it.
    """
    leaves = history.leaves[:position]
    further: dict[bytes, Backup] = {}
    damaged: dict[str, Damaged] = {}
    for source in sources:
        try:
            backups, unreadable = read_backups(source, keys)
            others = [one for one in backups if not _is_part_of(leaves, source, one)]
            histories, broken = read_histories(source, others, scratch, now)
            damaged.update((one.name, one) for one in (*unreadable, *broken))
            for other in histories:
                if not history.supersedes(other):
                    further.setdefault(other.leaves[-1], other.backups[0])
        except (ThiduaError, OSError) as error:
            note(error)
    return PassedOver(tuple(further.values()), tuple(damaged.values()))


def _is_part_of(leaves: Sequence[bytes], source: Source, backup: Backup) -> bool:
    if begins_with(leaves, backup.end, ()):
        return True
    with suppress(*DAMAGE):
        return begins_with(leaves, backup.end, read_unsealed(source, backup))
    return False
