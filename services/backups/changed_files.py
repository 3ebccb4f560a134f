"""The quick search for files that have changed in a backup since it was verified."""

from pathlib import Path

from services.backups.evidence_copy import CONTENTS
from services.backups.manifest import (
    MANIFEST,
    ManifestFile,
    read_manifest,
    size_and_sha256,
)
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError

type _Version = tuple[str, int, int]


class FileInspector:
    """
    A comparison of backups with their manifests, which reads a file only once while it stays the same.

    Evidence is most of a backup, so it is read only if it was written after the manifest.
    """

    def __init__(self) -> None:
        self._intact: set[_Version] = set()
        self._earlier: set[_Version] = set()

    def next_round(self) -> None:
        """Forget the files that were not met since the last call."""
        self._earlier, self._intact = self._intact, set()

    def is_damaged(self, backup: Path) -> bool:
        """Return whether a listed file is missing or differs. Other errors of the disk prove nothing, and propagate."""
        try:
            files = read_manifest(backup).files
            made_ns = (backup / MANIFEST).stat().st_mtime_ns
            return not all(self._is_intact(backup / file.path, file, made_ns) for file in files)
        except ArchiveFaultError, ArchiveUnreadableError, FileNotFoundError, NotADirectoryError:
            return True

    def _is_intact(self, path: Path, file: ManifestFile, made_ns: int) -> bool:
        state = path.stat()
        if state.st_size != file.bytes:
            return False
        if file.path.startswith(CONTENTS) and state.st_mtime_ns <= made_ns:
            return True
        # Not the time of the last change, which each new backup's hard link moves.
        version = (file.sha256, state.st_ino, state.st_mtime_ns)
        is_known = version in self._intact or version in self._earlier
        if not is_known and size_and_sha256(path) != (file.bytes, file.sha256):
            return False
        self._intact.add(version)
        return True
