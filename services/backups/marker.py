"""
The marker files beside the backups, which record how each was verified.

One file describes the latest backup that is not an extra one. Each extra backup has a file of its own, which is
also the only sign of its kind: release 0.11.0 refuses any addition to a manifest or a name.
"""

from datetime import datetime
from pathlib import Path
from typing import Final

from services.backups.backup_marker import FILE, BackupMarker, Proof, read_marker
from thidua.atomic_files import write_whole
from thidua.clock import format_instant
from thidua.file_presence import exists
lazy from services.backups.manifest import Manifest

EXTRA_SUFFIX: Final = ".extra.json"


def record_backup(target: Path, manifest: Manifest, sha256: str) -> None:
    """Record *target* as the latest backup."""
    _write_marker(target.parent / FILE, _new_marker(target, manifest, sha256))


def record_extra_backup(target: Path, manifest: Manifest, sha256: str) -> None:
    """Record *target* as an extra backup."""
    _write_marker(extra_marker_path(target), _new_marker(target, manifest, sha256))


def extra_marker_path(target: Path) -> Path:
    """Return the path of the marker that the backup *target* has if it is an extra one."""
    return target.parent / f"{target.name}{EXTRA_SUFFIX}"


def read_backup_marker(target: Path) -> BackupMarker | None:
    """Return the marker of *target*, if it is the latest backup or an extra one."""
    marker = read_marker(_marker_path(target))
    if marker is None or marker.folder != target.name:
        return None
    return marker


def is_replayed(target: Path) -> bool:
    """Return whether the extra backup *target* has passed a full verification. It may have, if its marker is unreadable."""
    marker = read_backup_marker(target)
    return marker is None or marker.proof == "whole"


def record_verification(target: Path, proof: Proof, now: datetime) -> None:
    """Record the result of verifying *target*, if it has a marker."""
    if (marker := read_backup_marker(target)) is not None:
        proven = {"proof": proof, "proved": format_instant(now)}
        _write_marker(_marker_path(target), marker.model_copy(update=proven))


def _marker_path(target: Path) -> Path:
    if exists(extra_marker_path(target)):
        return extra_marker_path(target)
    return target.parent / FILE


def _new_marker(target: Path, manifest: Manifest, sha256: str) -> BackupMarker:
    return BackupMarker(
        folder=target.name,
        made=manifest.made,
        position=manifest.log.position,
        sealed=manifest.log.sealed,
        sha256=sha256,
        proof="tree",
        proved=manifest.made,
    )


def _write_marker(path: Path, marker: BackupMarker) -> None:
    write_whole(path, marker.model_dump_json(indent=1).encode())
