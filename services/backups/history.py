"""The end of the log in a backup, and the test of whether another copy of the log continues from there."""

from dataclasses import dataclass
from pathlib import Path
from typing import Self

from services.backups.manifest import ARCHIVE, Manifest
from thidua.tlog.tiles import TileFolder


@dataclass(frozen=True, slots=True)
class LogEnd:
    """A log's last position, and the number and the Merkle root of its sealed entries."""

    position: int
    sealed: int
    root: str

    @classmethod
    def of_backup(cls, manifest: Manifest) -> Self:
        return cls(manifest.log.position, manifest.log.sealed, manifest.log.root)


@dataclass(frozen=True, slots=True)
class History:
    """A log with the last position ``position``, whose sealed entries are in ``archive``."""

    position: int
    archive: TileFolder

    @classmethod
    def of_backup(cls, folder: Path, manifest: Manifest) -> Self:
        return cls(manifest.log.position, TileFolder(folder / ARCHIVE, manifest.log.sealed))

    def continues(self, end: LogEnd) -> bool:
        """
        Return whether this log begins with the one that has the given *end*.

        Positions alone cannot tell, because other entries fill them after a restore or a return to a snapshot.
        """
        return (
            end.position <= self.position
            and end.sealed <= self.archive.size
            and self.archive.root(end.sealed).hex() == end.root
        )
