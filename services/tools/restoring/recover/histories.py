"""
The histories that a set of backups hold, and the one to continue.

Names and dates may come from a wrong clock. After a restore, the old machine's last backups are longer than the
new one's first, but hold a history that was given up.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from itertools import chain, islice
from pathlib import Path
from tempfile import mkdtemp
from typing import NamedTuple

from services.archive.restores import announced_positions, announced_restores
from services.backups.history import LogEnd
from services.backups.manifest import (
    ARCHIVE,
    MANIFEST,
    InvalidBackupError,
    Manifest,
    check_paths,
)
from services.backups.redis_state import FILE as REDIS
from services.backups.redis_state import parse_snapshot
from services.tools.restoring.recover.remains import DAMAGE, Remains, salvage
from services.tools.restoring.recover.sources import Source, read_checked
from thidua.clock import parse_instant
from thidua.language import both
from thidua.tlog.merkle import leaf_hash, root_of
from thidua.tlog.tiles import TileFolder


class Backup(NamedTuple):
    name: str
    manifest: Manifest

    @property
    def position(self) -> int:
        return self.manifest.log.position

    @property
    def end(self) -> LogEnd:
        return LogEnd.of_backup(self.manifest)

    @property
    def made(self) -> datetime:
        return parse_instant(self.manifest.made)


class Damaged(NamedTuple):
    """A backup that cannot be used, with the ``remains`` and the ``end`` of its log and its ``unsealed`` entries as far as they can be read."""

    name: str
    fault: Exception
    remains: Remains
    end: LogEnd | None = None
    unsealed: Sequence[bytes] = ()

    def is_part_of(self, leaves: Sequence[bytes]) -> bool:
        """Return whether it is proven that the log with these *leaves* has every entry of this backup."""
        return self.end is not None and begins_with(leaves, self.end, self.unsealed)


def begins_with(leaves: Sequence[bytes], end: LogEnd, unsealed: Sequence[bytes]) -> bool:
    """Return whether the log with these *leaves* begins with the one that has this *end* and these *unsealed* entries."""
    if end.position > len(leaves):
        return False
    if list(leaves[end.sealed : end.position]) != list(map(leaf_hash, unsealed)):
        return False
    return root_of(list(leaves[: end.sealed])).hex() == end.root


@dataclass(slots=True)
class History:
    """The log of the first of ``backups``, which the others begin."""

    archive: TileFolder
    unsealed: Sequence[bytes]
    backups: list[Backup] = field(default_factory=list)
    leaves: list[bytes] = field(init=False)

    def __post_init__(self) -> None:
        self.leaves = [leaf_hash(raw) for _, raw in self.entries(0)]

    def entries(self, after: int) -> Iterator[tuple[int, bytes]]:
        size = self.archive.size
        unsealed = islice(enumerate(self.unsealed, size + 1), max(0, after - size), None)
        return chain(self.archive.entries(min(after, size)), unsealed)

    def as_damaged(self, backup: Backup, fault: Exception) -> Damaged:
        """Describe one of ``backups`` that has failed verification."""
        end = backup.end
        unsealed = [raw for _, raw in islice(self.entries(end.sealed), end.position - end.sealed)]
        remains = Remains(
            self.archive, self.unsealed, self.leaves[: end.position], end.position, backup.made
        )
        return Damaged(backup.name, fault, remains, end, unsealed)

    def supersedes(self, other: History) -> bool:
        """Return whether this history records a restore to where the two part, and the *other* none since."""
        shared = self._parting(other.leaves)
        if shared is None or any(True for _ in announced_positions(other.entries(shared))):
            return False
        return any(position <= shared for position in announced_positions(self.entries(shared)))

    def has_given_up(self, damaged: Damaged) -> bool:
        """
        Return whether a *damaged* backup is proven to hold a history that this one supersedes.

        Entries that cannot be read might record a later restore, so such a backup must also predate this history's.
        """
        remains = damaged.remains
        shared = self._parting(remains.leaves)
        if shared is None or any(True for _ in announced_positions(remains.entries(shared))):
            return False
        times = [at for kept, at in announced_restores(self.entries(shared)) if kept <= shared]
        if not times:
            return False
        return remains.has_all_entries(shared) or (
            remains.made is not None and remains.made < times[0]
        )

    def _parting(self, leaves: Sequence[bytes]) -> int | None:
        """Return the number of entries before the first that differs from *leaves*, if one does."""
        pairs = zip(self.leaves, leaves, strict=False)
        return next((at for at, (ours, theirs) in enumerate(pairs) if ours != theirs), None)


def read_histories(
    source: Source, backups: Sequence[Backup], scratch: Path, now: datetime
) -> tuple[list[History], list[Damaged]]:
    """Sort *backups* into histories, in each of which the best comes first. Nothing is verified yet."""

    def preference(backup: Backup) -> tuple[int, bool, datetime]:
        return backup.position, backup.made <= now, backup.made

    histories: list[History] = []
    damaged = []
    for backup in sorted(backups, key=preference, reverse=True):
        try:
            unsealed = read_unsealed(source, backup)
            continuing = [one for one in histories if begins_with(one.leaves, backup.end, unsealed)]
            if not continuing:
                continuing = [History(_copy_archive(source, backup, scratch), unsealed)]
                histories += continuing
        except DAMAGE as fault:
            remains = salvage(source, backup.name, backup.manifest, scratch)
            damaged.append(Damaged(backup.name, fault, remains, backup.end, remains.unsealed))
            continue
        for history in continuing:
            history.backups.append(backup)
    return histories, damaged


def current_history(histories: Sequence[History]) -> History | None:
    """Return the history that supersedes all others, or ``None`` if none does."""
    for history in histories:
        if all(history.supersedes(other) for other in histories if other is not history):
            return history
    return None


def read_unsealed(source: Source, backup: Backup) -> list[bytes]:
    file = next((one for one in backup.manifest.files if one.path == REDIS), None)
    if file is None:
        raise InvalidBackupError(MANIFEST, REDIS, both("không có", "is missing"))
    return parse_snapshot(read_checked(source, backup.name, file)).entries


def _copy_archive(source: Source, backup: Backup, scratch: Path) -> TileFolder:
    folder = Path(mkdtemp(dir=scratch))
    check_paths(backup.manifest.files)
    for file in backup.manifest.files:
        if file.path.startswith(f"{ARCHIVE}/"):
            path = folder / file.path
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(read_checked(source, backup.name, file))
    return TileFolder(folder / ARCHIVE, backup.manifest.log.sealed)
