"""The search for a later backup beside the one that is being restored."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from services.backups.history import History, LogEnd
from services.backups.manifest import Manifest, check_files, read_manifest
from services.backups.marker import read_backup_marker
from services.backups.retention import parse_backup_names
from thidua.language import both
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError


def describe_newer_backup(backup: Path, manifest: Manifest) -> str | None:
    """Return a warning if an intact scheduled backup in the same folder continues the log of *backup*."""
    longest_first = sorted(_find_continuations(backup.absolute().parent, manifest), reverse=True)
    newest = next((one for one in longest_first if _is_intact(one[1])), None)
    if newest is None:
        return None
    position, folder = newest
    own = manifest.log.position
    return both(
        f"Bản sao lưu này dừng ở mục {own}, trong khi bản {folder} có đến mục {position}. Nếu không cố ý chọn bản cũ, hãy làm trống bản cài đặt rồi khôi phục bản kia, trước khi khởi động.",
        f"This backup ends at entry {own}, but {folder} reaches entry {position}. Unless you chose the older one on purpose, empty the installation and restore that one before you start.",
    )


def _is_intact(folder: Path) -> bool:
    with suppress(ArchiveFaultError, ArchiveUnreadableError, OSError):
        check_files(folder, read_manifest(folder).files)
        marker = read_backup_marker(folder)
        return marker is None or marker.proof != "fails"
    return False


def _find_continuations(parent: Path, manifest: Manifest) -> Iterator[tuple[int, Path]]:
    names = []
    with suppress(OSError):
        names = parse_backup_names(child.name for child in parent.iterdir())
    for name in names:
        folder = parent / str(name)
        with suppress(ArchiveFaultError, ArchiveUnreadableError, OSError):
            other = History.of_backup(folder, read_manifest(folder))
            is_longer = other.position > manifest.log.position
            if is_longer and other.continues(LogEnd.of_backup(manifest)):
                yield other.position, folder
