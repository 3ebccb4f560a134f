"""The folder of the scheduled backups: its backups, its lock and its space for unfinished work."""

import fcntl
import os
import shutil
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import structlog

from services.backup_schedule.backup_state import DAMAGED_FOLDER, WORK_FOLDER
from services.backups.evidence_copy import content_name
from services.backups.history import History, LogEnd
from services.backups.manifest import ARCHIVE, Manifest, read_manifest
from services.backups.marker import EXTRA_SUFFIX, extra_marker_path, is_replayed
from services.backups.retention import BackupName, parse_backup_names
from services.backups.rotation import ExtraSummary
from thidua.errors import RetryError
from thidua.language import both, concat
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import TileFolder
lazy from services.backups.backup_marker import BackupMarker

log = structlog.get_logger(__name__)

PRIVATE: Final = 0o700
MIB: Final = 1 << 20


class BackupRunningError(RetryError):
    """Another process is running a backup task in the same folder."""

    def __init__(self, folder: Path) -> None:
        super().__init__(
            concat(f"{folder}: ", both("đang có một lần sao lưu khác", "another backup is running"))
        )


@dataclass(frozen=True, slots=True)
class BackupFolder:
    """The scheduled backups in the folder ``path``."""

    path: Path

    def names(self) -> list[BackupName]:
        """Return the names of the backups of all series, by date."""
        return parse_backup_names(
            entry.name for entry in self._list() if entry.is_dir(follow_symlinks=False)
        )

    def extra_names(self) -> list[BackupName]:
        """Return the names that are marked as extra backups. An interrupted task leaves one without a backup."""
        markers = (entry.name for entry in self._list() if entry.name.endswith(EXTRA_SUFFIX))
        return parse_backup_names(marker.removesuffix(EXTRA_SUFFIX) for marker in markers)

    def summarise_extra(self, name: BackupName) -> ExtraSummary:
        end = LogEnd.of_backup(self.read_manifest(name))
        return ExtraSummary(end, is_replayed(self.path / str(name)))

    def read_manifest(self, name: BackupName) -> Manifest:
        return read_manifest(self.path / str(name))

    def read_end(self, marker: BackupMarker) -> LogEnd:
        """Return the end of a backup's log without its manifest, which may be large or damaged."""
        root = TileFolder(self.path / marker.folder / ARCHIVE, marker.sealed).root().hex()
        return LogEnd(marker.position, marker.sealed, root)

    def find_evidence(self, sha256: str) -> BackupName | None:
        """Return the newest backup that has an evidence file."""
        names = reversed(self.names())
        return next(
            (one for one in names if (self.path / str(one) / content_name(sha256)).is_file()), None
        )

    def delete(self, series: str, names: Iterable[BackupName]) -> None:
        """Delete backups, and the markers of a *series* that describe no backup."""
        for name in sorted(set(names)):
            # Renamed first, so that an interruption leaves no incomplete folder with a backup's name.
            doomed = self.path / WORK_FOLDER
            shutil.rmtree(doomed, ignore_errors=True)
            shutil.rmtree((self.path / str(name)).rename(doomed))
            log.info("backup_deleted", name=str(name))
        for name in set(self.extra_names()) - set(self.names()):
            if name.series == series:
                extra_marker_path(self.path / str(name)).unlink()

    @property
    def damaged(self) -> BackupFolder:
        """The backups that were set aside."""
        return BackupFolder(self.path / DAMAGED_FOLDER)

    def set_aside(self, marker: BackupMarker, successor: History) -> None:
        """Move a damaged backup out of the way, unless it has entries that its *successor* lacks."""
        backup = self.path / marker.folder
        if not backup.is_dir() or marker.position > successor.position:
            return
        with suppress(ArchiveFaultError, ArchiveUnreadableError):
            if not successor.continues(self.read_end(marker)):
                return
        self.damaged.create()
        backup.rename(self.damaged.path / backup.name)
        log.warning("backup_set_aside", name=backup.name)

    def describe_shortage(self, reserve: int) -> str | None:
        """Return a message if the folder's disk has fewer than *reserve* bytes free."""
        if (free := shutil.disk_usage(self.path).free) >= reserve:
            return None
        return concat(
            f"{self.path}: ",
            both(
                f"đĩa còn {free // MIB} MiB, dưới mức dự trữ; hãy dọn chỗ",
                f"the disk has {free // MIB} MiB free, less than the reserve; free some space",
            ),
            f" (THIDUA_BACKUP_RESERVE: {reserve // MIB} MiB)",
        )

    def create(self) -> None:
        self.path.mkdir(mode=PRIVATE, parents=True, exist_ok=True)

    @contextmanager
    def lock(self) -> Iterator[int]:
        """Create and lock the folder, and yield the descriptor that holds the lock. Raises :class:`BackupRunningError`."""
        self.create()
        descriptor = os.open(self.path, os.O_RDONLY)
        try:
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise BackupRunningError(self.path) from None
            yield descriptor
        finally:
            os.close(descriptor)

    @contextmanager
    def work_folder(self) -> Iterator[Path]:
        """Yield an empty subfolder for unfinished work, and delete it afterwards."""
        work = self.path / WORK_FOLDER
        shutil.rmtree(work, ignore_errors=True)
        work.mkdir(mode=PRIVATE)
        try:
            yield work
        finally:
            shutil.rmtree(work, ignore_errors=True)

    def _list(self) -> list[os.DirEntry[str]]:
        """List the folder. A read error propagates, because an extra backup would otherwise pass for a nightly one."""
        try:
            with os.scandir(self.path) as entries:
                return list(entries)
        except FileNotFoundError, NotADirectoryError:
            return []
